# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster that Slipway never touched and in which every item that reads can answer holds."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from datetime import UTC, datetime, timedelta
from typing import Any, cast

import yaml
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit import people, result, run
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import Answer, Fact, State
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.items import BY_KEY
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.snapshot import AuditContext, Snapshot
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import BUILT_IN, split_api_version
from support.kube_api import KubeApi, Object, whole
from support.tree import CHECKOUT

NOW = datetime(2026, 12, 24, 12, tzinfo=UTC)
DIGEST = "sha256:" + "ab" * 32
ENFORCE, ZONE = "pod-security.kubernetes.io/enforce", "topology.kubernetes.io/zone"


class Api(KubeApi):
    """Finds objects by kind and name, and is its own transport."""

    host = "https://cluster.example.org"

    def add(self, one: Object, namespace: str = "shop") -> None:
        group, version = split_api_version(one["apiVersion"])
        known = BUILT_IN.get((group, version, one["kind"]))
        plural = known.plural if known else one["kind"].lower() + "s"
        inside = "" if known and not known.namespaced else f"/namespaces/{one['metadata'].setdefault('namespace', namespace)}"
        self.put(f"/{'apis' if group else 'api'}/{one['apiVersion']}{inside}/{plural}/{one['metadata']['name']}", one)

    def find(self, kind: str, name: str = "web") -> Object:
        return next(one for one in self.objects.values() if (one["kind"], one["metadata"]["name"]) == (kind, name))

    def remove(self, kind: str) -> None:
        self.objects = {path: one for path, one in self.objects.items() if one["kind"] != kind}

    def send(self, method: str, path: str, *, headers: Mapping[str, str], body: bytes | None, timeout: float) -> connect.Answer:
        status, answer = self.answer(method, path, {key.lower(): value for key, value in headers.items()}, json.loads(body or "{}"))
        return connect.Answer(status, json.dumps(answer).encode())


def thing(api_version: str, kind: str, name: str, metadata: Object | None = None, **fields: Any) -> Object:
    return {"apiVersion": api_version, "kind": kind, "metadata": {"name": name, **(metadata or {})}, **fields}


def pod_spec(name: str) -> Object:
    container = {
        "name": "main",
        "image": f"registry.invalid/{name}@{DIGEST}",
        "ports": [{"containerPort": 8080}],
        "env": [{"name": "DB_PASSWORD", "valueFrom": {"secretKeyRef": {"name": "db", "key": "password"}}}],
        "resources": {"requests": {"cpu": "10m", "memory": "16Mi"}, "limits": {"memory": "32Mi"}},
        "readinessProbe": {"httpGet": {"path": "/ready", "port": 8080}},
        "livenessProbe": {"httpGet": {"path": "/live", "port": 8080}},
        "securityContext": {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}},
    }
    spread = {"maxSkew": 1, "whenUnsatisfiable": "ScheduleAnyway", "labelSelector": {"matchLabels": {"app": name}}}
    return {
        "serviceAccountName": name,
        "containers": [container],
        "securityContext": {"runAsNonRoot": True, "seccompProfile": {"type": "RuntimeDefault"}},
        "topologySpreadConstraints": [{"topologyKey": ZONE, **spread}],
    }


def add_service(api: Api, name: str) -> None:
    """Add a Deployment with two pods, and all that belongs to it."""
    labels, ready = {"app": name}, {"conditions": [{"type": "Ready", "status": "True"}]}
    flux = {"labels": {"helm.toolkit.fluxcd.io/name": "shop", "helm.toolkit.fluxcd.io/namespace": "shop"}}
    selector = {"selector": {"matchLabels": labels}}
    wanted = {"replicas": 2, **selector, "template": {"metadata": {"labels": labels}, "spec": pod_spec(name)}}
    api.add(thing("apps/v1", "Deployment", name, flux, spec=wanted))
    api.add(thing("apps/v1", "ReplicaSet", f"{name}-1", {"ownerReferences": [{"kind": "Deployment", "name": name, "controller": True}]}, spec=wanted))
    for zone in "ab":
        owned = {"labels": labels, "ownerReferences": [{"kind": "ReplicaSet", "name": f"{name}-1", "controller": True}]}
        spec = pod_spec(name) | {"nodeName": zone, "initContainers": [pod_spec(name)["containers"][0] | {"name": "linkerd-proxy", "restartPolicy": "Always"}]}
        api.add(thing("v1", "Pod", f"{name}-1-{zone}", owned, spec=spec, status=ready))
    api.add(thing("v1", "Service", name, {"annotations": {"prometheus.io/scrape": "true"}}, spec={"selector": labels}))
    api.add(thing("policy/v1", "PodDisruptionBudget", name, spec={**selector, "maxUnavailable": 1}))
    scaling = {"scaleTargetRef": {"kind": "Deployment", "name": name}, "minReplicas": 2, "maxReplicas": 4}
    api.add(thing("autoscaling/v2", "HorizontalPodAutoscaler", name, spec=scaling))
    report = {"artifact": {"repository": name, "digest": DIGEST}, "updateTimestamp": "2026-12-24T09:00:00Z"}
    api.add(thing("aquasecurity.github.io/v1alpha1", "VulnerabilityReport", name, report=report))


def _tools(api: Api) -> None:
    for kind, name in (("DaemonSet", "fluent-bit"), *(("Deployment", name) for name in ("prometheus", "grafana", "alertmanager", "kong", "pinniped-server"))):
        spec = {"template": {"spec": {"containers": [{"name": name, "image": f"registry.invalid/tools/{name}:1.0.0"}]}}}
        spec["template"]["spec"]["volumes"] = [{"name": "logs", "hostPath": {"path": "/var/log"}}]
        status = {"numberReady": 2, "desiredNumberScheduled": 2} if kind == "DaemonSet" else {"readyReplicas": 1}
        api.add(thing("apps/v1", kind, name, spec=spec, status=status), "tools")
    board = {"shop.json": json.dumps({"panels": [{"targets": [{"expr": 'up{namespace="shop"}'}]}]})}
    api.add(thing("v1", "ConfigMap", "board", {"labels": {"grafana_dashboard": "1"}}, data=board), "tools")
    rules = {"groups": [{"rules": [{"alert": "Down", "expr": "up == 0"}]}]}
    api.add(thing("monitoring.coreos.com/v1", "PrometheusRule", "rules", spec=rules))
    api.add(thing("configuration.konghq.com/v1", "KongPlugin", "limit", plugin="rate-limiting"))
    api.add(thing("authentication.concierge.pinniped.dev/v1alpha1", "JWTAuthenticator", "company"))
    api.add(thing("velero.io/v1", "Schedule", "daily", spec={"template": {"includedNamespaces": ["sh*"]}}), "velero")
    api.add(thing("velero.io/v1", "Backup", "daily-1", spec={}, status={"phase": "Completed", "completionTimestamp": "2026-12-22T12:00:00Z"}), "velero")
    check = {"failureAction": "Enforce", "imageReferences": ["registry.invalid/*"], "attestors": [{"count": 1}]}
    rule = {"match": {"any": [{"resources": {"kinds": ["Pod"]}}]}, "verifyImages": [check]}
    api.add(thing("kyverno.io/v1", "ClusterPolicy", "signed", spec={"rules": [rule]}))
    api.add(thing("helm.toolkit.fluxcd.io/v2", "HelmRelease", "shop", spec={"upgrade": {"remediation": {"retries": 1}}}))
    api.add(thing("external-secrets.io/v1", "ExternalSecret", "from-vault", spec={"target": {"name": "db"}}))
    api.add(thing("kro.run/v1alpha1", "ResourceGraphDefinition", "database", spec={"schema": {"kind": "Queue"}}))
    api.add(thing("kro.run/v1alpha1", "Queue", "orders"))


def empty() -> Api:
    api = Api()
    api.add(thing("v1", "Namespace", "shop"))
    for zone in "ab":
        api.add(thing("v1", "Node", zone, {"labels": {ZONE: zone}}, status={"conditions": [{"type": "Ready", "status": "True"}]}))
    api.add(thing("storage.k8s.io/v1", "StorageClass", "standard"))
    return api


def careful() -> Api:
    api = empty()
    api.find("Namespace", "shop")["metadata"]["labels"] = {ENFORCE: "restricted"}
    add_service(api, "web")
    _tools(api)
    api.add(thing("networking.k8s.io/v1", "NetworkPolicy", "deny", spec={"podSelector": {}, "policyTypes": ["Ingress", "Egress"]}))
    rule = {
        "host": "shop.example.org",
        "http": {"paths": [{"path": "/", "pathType": "Prefix", "backend": {"service": {"name": "web", "port": {"number": 80}}}}]},
    }
    address = {"loadBalancer": {"ingress": [{"ip": "192.0.2.1"}]}}
    limited = {"annotations": {"konghq.com/plugins": "limit"}}
    served = {"rules": [rule], "tls": [{"hosts": ["*.example.org"]}]}
    api.add(thing("networking.k8s.io/v1", "Ingress", "web", limited, spec=served, status=address))
    listeners = [{"name": "http", "port": 80, "protocol": "HTTP"}, {"name": "https", "port": 443, "protocol": "HTTPS"}]
    api.add(thing("gateway.networking.k8s.io/v1", "Gateway", "door", spec={"listeners": listeners}))
    route = {"parentRefs": [{"name": "door", "sectionName": "https"}], "rules": [{"backendRefs": [{"name": "web"}]}]}
    api.add(thing("gateway.networking.k8s.io/v1", "HTTPRoute", "web", limited, spec=route))
    return api


def careless() -> Api:
    api = empty()
    for one in yaml.safe_load_all((CHECKOUT / "tests/fixtures/audit/careless.yml").read_text()):
        api.add(one)
    return api


def audited(api: Api, given: people.People | None = None, now: datetime = NOW, wide: bool = True) -> dict[str, Answer]:
    scene = AuditContext(Snapshot(Client(cast(connect.Transport, api), sleep=lambda _: None), wide), ("shop",), now)
    return {one.item.key: one for one in run.answers(scene, given or people.People())[0]}


class Listed(Snapshot):
    """A cluster without a server, for tests with thousands of variants."""

    def __init__(self, objects: Iterable[Object]) -> None:
        super().__init__(cast(Client, None))
        self.objects = list(objects)
        self.groups = {split_api_version(one["apiVersion"])[0]: ["v1"] for one in self.objects}

    def _read(self, name: str, namespace: str) -> list[Object]:
        kind, _, group = name.partition(".")
        found = [one for one in self.objects if one["kind"] == kind and one["apiVersion"].startswith(group)]
        return [one for one in found if namespace in ("", one["metadata"].get("namespace"))]

    def namespace(self, name: str) -> Object:
        return next((one for one in self._read("Namespace", "") if one["metadata"]["name"] == name), {})


def listed(*objects: Object) -> Listed:
    """Objects without a namespace are in shop."""
    return Listed(whole(one | {"metadata": {"namespace": "shop"} | one["metadata"]}) for one in objects)


def workload(name: str = "web", kind: str = "Deployment", replicas: int = 2, **container: Any) -> Object:
    spec = pod_spec(name)
    spec["volumes"] = container.pop("volumes", [])
    spec["containers"][0] |= container
    template = {"metadata": {"labels": {"app": name}}, "spec": spec}
    return thing("apps/v1", kind, name, spec={"replicas": replicas, "template": template})


def judged(cluster: Snapshot, key: str) -> Answer:
    return run.judged(AuditContext(cluster, ("shop",), NOW), BY_KEY[key])


def sample_audit() -> result.Result:
    """A result with every state."""
    api = careful()
    api.add(careless().find("Deployment", "db"))
    waiver = people.Waiver("service-mesh", ("*",), "ada", "the database has TLS of its own", NOW.date())
    answers = audited(api, people.People(waivers=(waiver,)))
    said, coverage = "ada states: weekly turns", Coverage.of("its signature", without=["whether the attestation is true"])
    stated = Fact(State.ATTESTED, "attestation on-call.json", said, at=NOW - timedelta(days=9), coverage=coverage)
    answers["on-call"] = people.attested(answers["on-call"], stated)
    return result.of(list(answers.values()), AuditContext(Snapshot(Client(cast(connect.Transport, api))), ("shop",), NOW), "prod", ["a waiver has ended"])
