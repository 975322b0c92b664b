# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pods that read the store, in any namespace: one that lists it, and one that restores a server. Neither may write to the store."""

from __future__ import annotations

import base64
import secrets
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import timedelta
from functools import partial
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres import catalog, recovery, server, wal
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.access import Access
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, NotReady, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MANIFESTS, read_file
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import execute, wait
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import NETWORK_POLICY, POD, SECRET, Kind, Object, kind_of
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import NAME
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.patches import Option, placement_in_set
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pod_spec import RESTRICTED_CONTAINER, RESTRICTED_POD
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.temporary import TemporaryPod
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca import issue

COPY = "slipway.platform/copy"
_OURS, _LISTS = "postgres-copy", "list-"
_SET = _WORKLOAD = "postgres"
_UID, _TLS = 5432, "/etc/postgresql-tls"
_START_SECONDS, _LIST_SECONDS, _LOG_LINES = 300, 900, 200


@dataclass(frozen=True)
class Wish:
    """``volume``: the source of the volume for the data. ``size``: bytes on the node's disk. ``tls``: a key with its certificate, in PEM."""

    label: str
    image: str
    command: Sequence[str]
    seconds: int = server.SECONDS
    volume: Mapping[str, Object] = field(default_factory=lambda: {"emptyDir": {}})
    size: int = 0
    tls: bytes = field(default=b"", repr=False)
    annotations: Mapping[str, str] = field(default_factory=dict)


def name_of(label: str) -> str:
    return f"{_OURS}-{label}"


def objects(wish: Wish, namespace: str, access: Access, pull_secret: bytes, of_roles: Option = None) -> list[Object]:
    """Return the pod last, after all that it needs. ``of_roles``: patches, which place it like the server."""
    own = {NAME: _OURS, COPY: wish.label}
    placement = placement_in_set(of_roles, _SET, _WORKLOAD)
    temporary = TemporaryPod(name_of(wish.label), namespace, own, pull_secret, placement)
    pod = temporary.pod(wish.seconds, access.attach(_spec(wish)))
    pod["metadata"]["annotations"] = dict(wish.annotations)
    tls = [temporary.manifest(SECRET, data={"tls.pem": base64.b64encode(wish.tls).decode()})] if wish.tls else []
    return [temporary.policy({"matchLabels": own}, egress=access.egress), *temporary.pull_secrets(), *tls, pod]


def _spec(wish: Wish) -> Object:
    mounts = {"data": server.VOLUME, "socket": "/var/run/postgresql", "tmp": "/tmp"} | ({"tls": _TLS} if wish.tls else {})
    sources = {"data": wish.volume, "tls": {"secret": {"secretName": name_of(wish.label), "defaultMode": 0o400}}}
    container = {
        "name": "postgres",
        "image": wish.image,
        "command": ["tini", "--", *(word.replace("$", "$$") for word in wish.command)],  # the kubelet expands $(NAME)
        "env": [{"name": "TLS", "value": f"{_TLS}/tls.pem"}] if wish.tls else [],
        "resources": {"requests": {"cpu": "10m", "memory": "64Mi", "ephemeral-storage": str(wish.size)}, "limits": {"memory": "1Gi"}},
        "securityContext": RESTRICTED_CONTAINER,
        "volumeMounts": [{"name": name, "mountPath": path} for name, path in mounts.items()],
    }
    user = {"runAsUser": _UID, "runAsGroup": _UID, "fsGroup": _UID, "fsGroupChangePolicy": "OnRootMismatch"}
    return {
        "securityContext": RESTRICTED_POD | user,
        "containers": [container],
        "volumes": [{"name": name, **sources.get(name, {"emptyDir": {}})} for name in mounts],
    }


def certificate(host: str) -> tuple[bytes, str]:
    """Return a key with its certificate for a copy, and the authority. Services verify the server, but no other client must trust the copy."""
    root_key, key, period = issue.new_key(), issue.new_key(), (utc_now() - timedelta(hours=1), utc_now() + timedelta(seconds=server.SECONDS))
    root = issue.root_ca(root_key, "Restored PostgreSQL", (), *period)
    leaf = issue.leaf(key, root, root_key, "postgres", [host], (), ["server"], *period)
    return issue.key_pem(key) + issue.certificate_pem(leaf), issue.certificate_pem(root).decode()


def labels(client: Client, namespace: str) -> list[str]:
    """Return the label of each restored server in a namespace."""
    found = (pod["metadata"]["labels"][COPY] for pod in client.find(POD, namespace, labels=f"{NAME}={_OURS}") if not pod["metadata"].get("deletionTimestamp"))
    return [label for label in found if not label.startswith(_LISTS)]


def remove(client: Client, namespace: str, label: str, patient: bool = True) -> None:
    name = name_of(label)
    if client.delete(POD, namespace, name) and patient:
        gone(client, POD, namespace, name)
    needed = [(NETWORK_POLICY, name), (SECRET, name), (SECRET, f"{name}-pull")]
    client.map(lambda each: client.delete(each[0], namespace, each[1]), needed)


def gone(client: Client, kind: Kind, namespace: str, name: str) -> None:
    if not wait.gone_within(client, _START_SECONDS, kind, namespace, name):
        raise NotReady(f"{kind.kind} {namespace}/{name} is still being deleted after {_START_SECONDS} s; check its node, and run this again")


@dataclass(frozen=True)
class Pods:
    """``pull_secret_file``: empty if the nodes pull with their own permissions."""

    client: Client
    run: execute.Execute
    namespace: str
    access: Access
    pull_secret_file: str
    progress: Progress
    patches: Option = None

    def read(self, image: str, exact: bool = False) -> tuple[catalog.Catalog, list[wal.Row]]:
        """Without ``exact``, return no rows."""
        for pod in self.client.find(POD, self.namespace, labels=f"{NAME}={_OURS}", fields="status.phase=Failed"):  # of runs that were killed
            remove(self.client, self.namespace, pod["metadata"]["labels"][COPY], patient=False)
        wish = Wish(_LISTS + secrets.token_hex(3), image, ["sleep", "infinity"], _LIST_SECONDS)
        target = execute.Target(self.namespace, name_of(wish.label), "postgres")

        def run(*argv: str) -> str:
            return self.run(target, argv, _LIST_SECONDS)

        try:
            self._start(wish)
            found = catalog.read(partial(run, "pgbackrest"))
            return found, wal.rows(partial(run, "sh", "-c"), found) if exact else []
        finally:
            remove(self.client, self.namespace, wish.label, patient=False)

    def recover(self, wish: Wish, plan: catalog.Plan) -> str:
        """Run ``recovery.command`` in place of a pod with this label, and return its outcome. Only a pod that succeeded stays."""
        remove(self.client, self.namespace, wish.label)
        try:
            self._start(wish)
            return self._outcome(name_of(wish.label), plan)
        except Exception:
            with suppress(Exception):
                remove(self.client, self.namespace, wish.label, patient=False)
            raise

    def _start(self, wish: Wish) -> None:
        pull_secret = read_file(Path(self.pull_secret_file), MANIFESTS) if self.pull_secret_file else b""
        *needed, pod = objects(wish, self.namespace, self.access, pull_secret, self.patches)
        self.client.map(lambda each: self.client.apply(kind_of(each), each, force=True), needed)
        live = self.client.create(POD, pod)
        try:
            wait.ready_within(self.client, _START_SECONDS, [live], f"{COPY}={wish.label}", self.progress)
        except NotReady:
            if not _ending(self.client.get(POD, self.namespace, name_of(wish.label))):  # otherwise its log tells more
                raise

    def _outcome(self, name: str, plan: catalog.Plan) -> str:
        started = self.client.clock()
        while True:
            pod = self.client.get(POD, self.namespace, name)
            lines = self.client.log(self.namespace, name, "postgres", lines=_LOG_LINES)
            if line := recovery.outcome(lines):
                return line
            if pod is None or pod["status"].get("phase") in ("Failed", "Succeeded") or _ending(pod):
                why = pod["status"].get("message") or _ending(pod) if pod else "it was deleted"
                if pod is None or pod["status"].get("reason") == "Evicted":
                    raise Unreachable(f"the pod {name} ended before its restore did: {why}")
                raise CommandFailed(recovery.failure(lines, plan) + ("" if why == "Error" else f"\nThe pod {name} ended: {why}"))
            self.client.sleep(min(3.0, 0.3 + (self.client.clock() - started) / 50))


def _ending(pod: Object | None) -> str:
    """Return the reason for which a pod's container ended, or ""."""
    states = (each["state"] for each in (pod or {}).get("status", {}).get("containerStatuses", ()))
    return next((state["terminated"].get("reason", "Error") for state in states if "terminated" in state), "")
