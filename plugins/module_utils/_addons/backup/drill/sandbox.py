# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The drill's namespace. It is closed before its first pod, serves one drill at a time, and is deleted however the drill ends."""

from __future__ import annotations

import secrets
import shlex
import threading
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from datetime import datetime, timedelta

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill.sandbox_pods import CLOSED, FENCE, OPEN_PORT, POD_LABEL, isolation_failure
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store import access
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock, stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.command import afterwards
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NOT_YET, Busy, Conflict, NotReady, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing, Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import NAMESPACE, NETWORK_POLICY, POD, Object, kind_of
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kubectl import Kubectl
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.wait import gone_within, ready_within
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import MANAGED_BY
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.store import RESTRICTED

DRILL = "slipway.platform/drill"
"""Label of the namespace, with a random name for each drill."""
ALIVE = "slipway.platform/alive"
SILENCE = timedelta(minutes=2)
"""After this time without a sign of life, the drill that made the namespace is gone with its machine."""
_SIGN_SECONDS, _DELETION_SECONDS = 15.0, 300
_ISOLATE = (
    "check that the cluster's network plugin enforces network policies as they are written; to start no copy of a "
    "service, name it in slipway_backups.drill.skip_start, and in skip of the gate tried if your policy has that gate"
)


@dataclass(frozen=True)
class Sandbox:
    client: Client
    namespace: str
    progress: Progress

    def put(self, manifest: Object) -> Object:
        """Apply an object. This is the drill's only way to write one, so nothing gets into another namespace."""
        kind = kind_of(manifest)
        return self.client.apply(kind, manifest | {"metadata": manifest["metadata"] | {"namespace": self.namespace}}).object

    def stop(self) -> None:
        """Delete the pods of ``sandbox_pods``, which keep the copies' claims from being deleted."""
        self.client.map(lambda pod: self.client.delete(POD, self.namespace, pod["metadata"]["name"]), self.client.find(POD, self.namespace, POD_LABEL))

    def remove(self, names: Sequence[str], patient: bool = True) -> None:
        """Delete these pods. ``patient``: return when their names and their claims are free."""
        self.client.map(lambda name: self.client.delete(POD, self.namespace, name), names)
        for name in names if patient else ():
            if not gone_within(self.client, _DELETION_SECONDS, POD, self.namespace, name):
                raise NotReady(f"the pod {self.namespace}/{name} is still being deleted: check its node")

    def run(self, pods: Sequence[Object], seconds: float) -> list[Object]:
        """Start pods of ``sandbox_pods``, and return them when they are ready. Raise ``NotReady`` with the cause."""
        started = self.client.map(self.put, pods)
        try:
            return ready_within(self.client, seconds, started, POD_LABEL, self.progress)
        except NotReady as error:
            if error.facts.get("container") == CLOSED:
                self._check_isolation(error)
            raise

    def _check_isolation(self, error: NotReady) -> None:
        """Blame the pod network if a sandbox pod's probe has failed: the advice for a crashed program can't help."""
        pod = self.client.get(POD, self.namespace, error.facts["pod"])
        if cause := isolation_failure(pod or {}):
            facts = error.facts | {"next_step": _ISOLATE}
            raise NotReady(f"{cause}\n  next:  {_ISOLATE}", **facts) from None


def policy() -> Object:
    """Permit only connections within the namespace. A kind adds a policy for the store, or for a copy outside the cluster."""
    inside = {"podSelector": {"matchExpressions": [{"key": POD_LABEL, "operator": "NotIn", "values": [FENCE]}]}}
    egress = [
        {"to": [inside]},
        {"to": [{"podSelector": {"matchLabels": {POD_LABEL: FENCE}}}], "ports": [{"port": OPEN_PORT, "protocol": "TCP"}]},
    ]
    spec = {"podSelector": {}, "policyTypes": ["Ingress", "Egress"], "ingress": [{"from": [{"podSelector": {}}]}], "egress": egress}
    return NETWORK_POLICY.manifest("closed", spec=spec)


@contextmanager
def opened(client: Client, kubectl: Kubectl, clock: Clock, progress: Progress) -> Iterator[Sandbox]:
    """Create the namespace of ``kubectl``. Raise ``Busy`` while another drill has it."""
    name, own = kubectl.namespace, secrets.token_hex(8)
    _clear(client, name, clock, progress)
    delete = _deleting(kubectl, own)
    with afterwards(delete, lambda: progress(f"the namespace {name} may still hold the copies: delete it with kubectl, or let the next drill do that")):
        metadata = {"name": name, "labels": {**MANAGED_BY, **RESTRICTED, DRILL: own}, "annotations": {ALIVE: stamp(clock.now())}}
        try:
            client.create(NAMESPACE, {"apiVersion": "v1", "kind": "Namespace", "metadata": metadata})
        except Conflict:
            raise _busy(name) from None
        with _alive(client, name, clock):
            sandbox = Sandbox(client, name, progress)
            sandbox.put(policy())
            yield sandbox
        progress(Passing(f"deleting the namespace {name}"))


def _deleting(kubectl: Kubectl, own: str) -> str:
    """Return the command that deletes the namespace and its ways to the store. It goes by the label, because the next drill may have the name by then."""
    ours = ("namespace", f"--selector={DRILL}={own}")
    volumes = ("persistentvolume", f"--selector={access.LABEL},{access.FOR_NAMESPACE}={kubectl.namespace}", "--wait=false")
    calls = (("get", *ours, "--output=name"), ("delete", *volumes), ("delete", *ours, f"--timeout={_DELETION_SECONDS}s"))
    exists, revoke, delete = (shlex.join(kubectl.argv(*words)) for words in calls)
    return shlex.join(["sh", "-c", f'[ -z "$({exists})" ] || {revoke}; {delete}'])


def _clear(client: Client, name: str, clock: Clock, progress: Progress) -> None:
    """Delete the namespace of a drill that has ended, and wait until it is gone."""
    for _ in clock.poll(_DELETION_SECONDS, 0.5):
        if not (found := client.get(NAMESPACE, None, name)):
            return
        metadata = found["metadata"]
        if DRILL not in labels.of(found):
            raise Conflict(f"the namespace {name} exists, and no drill made it. A drill deletes its namespace, so move its content elsewhere, and delete it")
        if not metadata.get("deletionTimestamp"):
            sign = (metadata.get("annotations") or {}).get(ALIVE)
            if sign and clock.now() - datetime.fromisoformat(sign) < SILENCE:
                raise _busy(name)
            progress(f"deleting the namespace {name}, which a drill has left behind")
            client.delete(NAMESPACE, None, name, uid=metadata["uid"])
    step = f"see why with: kubectl describe namespace {name}"
    raise NotReady(f"the namespace {name} of an earlier drill is still being deleted; {step}")


def _busy(name: str) -> Busy:
    return Busy(f"another drill runs in the namespace {name}: repeat this command when it has ended, or two minutes after its machine went away", **NOT_YET)


@contextmanager
def _alive(client: Client, name: str, clock: Clock) -> Iterator[None]:
    ended = threading.Event()

    def tell() -> None:
        while not ended.wait(_SIGN_SECONDS):
            with suppress(SlipwayError):  # the next sign may get through
                client.merge(NAMESPACE, None, name, {"metadata": {"annotations": {ALIVE: stamp(clock.now())}}})

    thread = threading.Thread(target=tell, daemon=True)
    thread.start()
    try:
        yield
    finally:
        ended.set()
        thread.join()
