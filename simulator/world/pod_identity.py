# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""EKS Pod Identity: a webhook gives each new pod the address of its credentials, and an agent hands out those of its role.

EKS User Guide: "Understand how EKS Pod Identity works". Unlike there, the agent is on this machine, and a pod learns to trust the simulator's CA.
A pod without an association gets an address that refuses: else its SDK would ask the metadata service of the machine, which may be a real one.
"""

from __future__ import annotations

import base64
import json
import secrets
import ssl
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any

from simulator.application import Simulator
from simulator.permissions import Permissions
from simulator.world.cluster import Cluster, Object
from simulator.world.eks import Adopted
from simulator.world.eso import access
from simulator.world.eso.pods import NO_CREDENTIALS, URL
from simulator.world.threads import Server, looking

_CREDENTIALS, _MUTATE = "/v1/credentials", "/mutate"
_VOLUME, _FOLDER = "simulated-pod-identity", "/var/run/secrets/simulated.pods.eks.amazonaws.com"
_CA = "simulator.slipway.platform/authority"


class PodIdentity:
    def __init__(self, simulator: Simulator, adopted: Adopted, ca: Path, report: Callable[[str], None]) -> None:
        self._simulator, self._adopted, self._ca, self._report = simulator, adopted, ca.read_text(), report
        self.url, self._registered = "", False

    @contextmanager
    def serving(self, address: str, port: int, context: ssl.SSLContext) -> Iterator[int]:
        """Serve webhook and agent, register the webhook once EKS has the cluster, and yield the port."""
        with Server.running((address, port), type("Handler", (_Handler,), {"identity": self}), context) as number:
            self.url = f"https://{address}:{number}"
            with looking(self._register, "pod identity", lambda why: self._report(f"pods get no credentials yet: {why}")):
                yield number

    def _register(self) -> None:
        with self._simulator.lock:
            self._registered &= self._adopted.held is not None  # the next cluster may be a new one
            if self._registered or self._adopted.held is None:
                return
        webhook = {
            "name": "pod-identity.simulator.slipway.platform",
            "clientConfig": {"url": self.url + _MUTATE, "caBundle": base64.b64encode(self._ca.encode()).decode()},
            "rules": [{"operations": ["CREATE"], "apiGroups": [""], "apiVersions": ["v1"], "resources": ["pods"]}],
            "namespaceSelector": {"matchExpressions": [{"key": "kubernetes.io/metadata.name", "operator": "NotIn", "values": ["kube-system"]}]},
            "admissionReviewVersions": ["v1"],
            "sideEffects": "None",
            "timeoutSeconds": 30,
        }
        kind = {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "MutatingWebhookConfiguration"}
        Cluster(self._adopted.kubeconfig).apply({**kind, "metadata": {"name": "pod-identity-webhook"}, "webhooks": [webhook]})
        self._registered = True

    def patch(self, namespace: str, pod: Object) -> list[Object]:
        """Return the JSON patch for a new pod. An association counts only if it is in effect now, or if the pod names the agent itself."""
        spec, containers = pod["spec"], [(key, each) for key in ("initContainers", "containers") for each in pod["spec"].get(key) or ()]
        with self._simulator.lock:
            held, now = self._adopted.held, self._simulator.world.clock.now()
            associated = bool(held and access.association(held[1], namespace, spec.get("serviceAccountName", "default"), now))
        informed = associated or any(variable["name"] == URL for _, each in containers for variable in each.get("env") or ())
        env = {URL: self.url + NO_CREDENTIALS, "AWS_EC2_METADATA_DISABLED": "true"}
        if informed:
            env |= {URL: self.url + _CREDENTIALS, "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": f"{_FOLDER}/token"}
            env |= dict.fromkeys(("SSL_CERT_FILE", "AWS_CA_BUNDLE"), f"{_FOLDER}/ca.crt")
            token = {"serviceAccountToken": {"audience": "pods.eks.amazonaws.com", "expirationSeconds": 86400, "path": "token"}}
            ca = {"downwardAPI": {"items": [{"path": "ca.crt", "fieldRef": {"fieldPath": f"metadata.annotations['{_CA}']"}}]}}
            spec["volumes"] = [*_without(spec.get("volumes"), {_VOLUME}), {"name": _VOLUME, "projected": {"sources": [token, ca]}}]
            pod["metadata"].setdefault("annotations", {})[_CA] = self._ca
        for _, each in containers:
            each["env"] = [*_without(each.get("env"), set(env)), *({"name": name, "value": value} for name, value in env.items())]
            each["volumeMounts"] = _without(each.get("volumeMounts"), {_VOLUME}) + [{"name": _VOLUME, "mountPath": _FOLDER, "readOnly": True}] * informed
        return [{"op": "replace", "path": f"/{key}", "value": pod[key]} for key in ("metadata", "spec")]

    def credentials(self, token: str) -> Object:
        """Return credentials that are held to the policies of the pod's role. The token's signature is not checked. Raises AccessError."""
        try:
            *_, namespace, account = json.loads(base64.urlsafe_b64decode(f"{token.split('.')[1]}=="))["sub"].split(":")
        except (ValueError, IndexError, KeyError):
            raise access.AccessError("the token is not that of a service account") from None
        key = f"ASIAPOD{secrets.token_hex(7).upper()[:13]}"
        with self._simulator.lock:
            if (held := self._adopted.held) is None:
                raise access.AccessError("there is no such cluster in EKS")
            session = access.of_pod(held[1], namespace, account, self._simulator.world.clock.now())
            statements = [each for policy in session.policies for each in _statements(policy)]
            self._simulator.pods[key] = session.role, Permissions(f"the role {session.role}", statements)
        ends = (datetime.now(UTC) + timedelta(hours=6)).strftime("%Y-%m-%dT%H:%M:%SZ")
        return {"AccessKeyId": key, "SecretAccessKey": secrets.token_urlsafe(30), "Token": "simulated", "AccountId": session.account, "Expiration": ends}


def _without(items: list[Object] | None, names: set[str]) -> list[Object]:
    return [each for each in items or () if each["name"] not in names]


def _statements(policy: Any) -> list[Object]:
    found = (json.loads(policy) if isinstance(policy, str) else policy)["Statement"]
    return found if isinstance(found, list) else [found]


class _Handler(BaseHTTPRequestHandler):
    identity: PodIdentity
    timeout = 60

    def log_message(self, format: str, *args: Any) -> None:
        pass

    def do_GET(self) -> None:
        try:
            if self.path != _CREDENTIALS:
                raise access.AccessError("no association was in effect when this pod was created")
            self._answer(200, self.identity.credentials(self.headers.get("Authorization", "")))
        except access.AccessError as error:
            self._answer(404, {"message": str(error)})

    def do_POST(self) -> None:
        review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        asked = review.pop("request")
        patch = base64.b64encode(json.dumps(self.identity.patch(asked["namespace"], asked["object"])).encode()).decode()
        self._answer(200, review | {"response": {"uid": asked["uid"], "allowed": True, "patchType": "JSONPatch", "patch": patch}})

    def _answer(self, status: int, content: Object) -> None:
        body = json.dumps(content).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)
