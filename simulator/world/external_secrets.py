# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A stand-in for the External Secrets Operator (external-secrets.io/v1, AWS Secrets Manager with Pod Identity). simulator/README.md lists its features.

It follows the operator's version 1.3 in the published schema, conditions, reasons, messages, labels, annotations and field managers.
"""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager

from simulator.application import Simulator
from simulator.eks.state import Cluster as EksCluster
from simulator.world.cluster import NAMESPACE, Cluster, ConflictError, Connection, Kind, Object
from simulator.world.eks import Adopted
from simulator.world.errors import WorldError
from simulator.world.eso import access, status, stores, target
from simulator.world.eso.pods import Pods
from simulator.world.eso.sync import Scene, Synced, finalize, synchronize
from simulator.world.events import event
from simulator.world.parts import STAND_IN, Component
from simulator.world.threads import looking

_EXTERNAL, *_STORES = (Kind(target.API_VERSION, name) for name in ("ExternalSecret", "SecretStore", "ClusterSecretStore"))
_SECRET, _ACCOUNT, _POD = (Kind("v1", name) for name in ("Secret", "ServiceAccount", "Pod"))
_MANAGER = "external-secrets"  # the field manager of statuses
FINALIZER = "externalsecrets.external-secrets.io/externalsecret-cleanup"
_OPERATOR = ("external-secrets", "external-secrets")  # namespace and name of its service account, as its chart has them
_SECONDS = 20.0


class ExternalSecrets:
    """The operator's stand-in. ``look()`` reconciles once and returns the names of the objects that it wrote. It is not thread-safe."""

    def __init__(self, simulator: Simulator, adopted: Adopted, report: Callable[[str], None]) -> None:
        self._simulator, self._adopted, self._report = simulator, adopted, report
        self._told: dict[str, str] = {}
        self._connection = Connection()
        self._pods = Pods()

    @contextmanager
    def running(self) -> Iterator[None]:
        """Call ``look`` in a thread about once a second."""
        with looking(self.look, "external-secrets", lambda why: self._report(f"could not reconcile external secrets: {why}")):
            yield

    def parts(self) -> list[Component]:
        """Return this stand-in's entry for the registry of parts."""
        return [Component("External Secrets Operator", STAND_IN, "the simulator reads Secrets Manager in its place, with Pod Identity and its role's policies")]

    def look(self) -> list[str]:
        """Reconcile stores and ExternalSecrets once. Raises WorldError if the cluster doesn't answer; the next call tries again."""
        with self._simulator.lock:
            held = self._adopted.held
        if held is None:
            return []
        cluster = self._connection.to(self._adopted.kubeconfig)
        cluster.limit(_SECONDS)
        found = [each for kind in _STORES for each in cluster.find(kind)]
        wanted = cluster.find(_EXTERNAL)
        operator = self._operator(cluster, held[1])
        written = [name for each in found for name in self._validate(cluster, each, operator)]
        managed = {_place(each): each for each in cluster.find(_SECRET, f"{target.MANAGED}=true")} if wanted else {}
        spaces = {str(each["metadata"]["name"]): each["metadata"].get("labels") or {} for each in cluster.find(NAMESPACE)} if wanted else {}
        scene = Scene(operator, {_store_key(each): each for each in found}, spaces, self._simulator.world.clock.now())
        return written + [name for each in wanted for name in self._sync(cluster, each, managed, scene)]

    def _operator(self, cluster: Cluster, held: EksCluster) -> stores.Operator:
        now = self._simulator.world.clock.now()
        usual, name = _OPERATOR
        running = cluster.find(_POD, fields=f"spec.serviceAccountName={name}")
        # On a shared cluster, its namespace ends with the name of an environment.
        account = min((pod["metadata"]["namespace"] for pod in running), default=usual), name
        pods = [pod for pod in running if pod["metadata"]["namespace"] == account[0]]
        with self._simulator.lock:
            informed = self._pods.informed(pods, access.association(held, *account, now) is not None)
        return stores.Operator(held, self._simulator.world.regions, account, lambda space, name: cluster.get(_ACCOUNT, space, name), now, informed)

    def _validate(self, cluster: Cluster, store: Object, operator: stores.Operator) -> list[str]:
        if not stores.is_managed(store):
            return []
        with self._simulator.lock:
            ready, reason, message, text = stores.validated(store, operator)
        before = store.get("status") or {}
        after = {**before, **({"capabilities": "ReadWrite"} if ready else {})}
        after["conditions"] = status.with_ready(before.get("conditions") or [], ready, reason, message, self._simulator.world.clock.now())
        store["status"] = after  # so that ExternalSecrets see the new status in this same pass
        if after == before:
            return []
        self._event(cluster, store, reason, text, warning=not ready)
        cluster.merge(store, {"status": after}, manager=_MANAGER, part="status")
        return [f"{store['kind']} {store['metadata']['name']}"]

    def _sync(self, cluster: Cluster, manifest: Object, managed: Mapping[tuple[str, str], Object], scene: Scene) -> list[str]:
        metadata = manifest["metadata"]
        live = managed.get((metadata["namespace"], _target_name(manifest)))
        if metadata.get("deletionTimestamp"):
            return self._finalize(cluster, manifest, live)
        if not scene.is_managed(manifest):
            self._report(f"ExternalSecret {metadata['namespace']}/{metadata['name']}: ignored, because its store belongs to another controller")
            return []
        if live is None:
            live = cluster.get(_SECRET, metadata["namespace"], _target_name(manifest))
        with self._simulator.lock:
            result = synchronize(manifest, live, scene)
        if result is None:
            return []
        if FINALIZER not in (metadata.get("finalizers") or []):
            cluster.merge(manifest, {"metadata": {"finalizers": [*(metadata.get("finalizers") or []), FINALIZER]}})
        try:
            result = self._write(cluster, manifest, live, result, managed)
        except ConflictError:  # another client wrote first; the next pass sees its change
            return []
        after = result.status(manifest.get("status") or {}, metadata, scene.now)
        self._event(cluster, manifest, result.event_reason, result.text, warning=not result.ready)
        if after != (manifest.get("status") or {}):
            cluster.merge(manifest, {"status": after}, manager=_MANAGER, part="status")
        return list(result.written)

    def _write(self, cluster: Cluster, manifest: Object, live: Object | None, result: Synced, managed: Mapping[tuple[str, str], Object]) -> Synced:
        """Write or delete the target Secret, and delete the Secrets that the ExternalSecret owned under other names."""
        space, name = str(manifest["metadata"]["namespace"]), str(manifest["metadata"]["name"])
        manager = target.manager_of(name)
        try:
            if result.owns:
                label = target.owner_label(space, name)
                for place, each in managed.items():
                    if place[0] == space and place[1] != _target_name(manifest) and each["metadata"]["labels"].get(target.CREATED_BY) == label:
                        cluster.delete(each)
            if result.delete and live is not None:
                cluster.delete(live)
                return result.wrote(f"Secret {space}/{live['metadata']['name']} removed")
            if result.secret is None:
                return result
            what = f"Secret {space}/{result.secret['metadata']['name']}"
            if live is None:
                cluster.create(result.secret, manager)
                return result.wrote(what)
            change = target.patch(live, result.secret)
            if not change:
                return result
            change.setdefault("metadata", {})["resourceVersion"] = live["metadata"]["resourceVersion"]
            cluster.merge(live, change, manager=manager)
            return result.wrote(what)
        except ConflictError:
            raise
        except WorldError as error:
            return Synced.failed("could not update secret", str(error))

    def _finalize(self, cluster: Cluster, manifest: Object, live: Object | None) -> list[str]:
        metadata = manifest["metadata"]
        written = []
        if live is not None and finalize(manifest, live):
            cluster.delete(live)
            written.append(f"Secret {metadata['namespace']}/{live['metadata']['name']} removed")
        if FINALIZER in (metadata.get("finalizers") or []):
            rest = [each for each in metadata["finalizers"] if each != FINALIZER]
            cluster.merge(manifest, {"metadata": {"finalizers": rest or None}})
        return written

    def _event(self, cluster: Cluster, about: Object, reason: str, text: str, *, warning: bool) -> None:
        """Create an event, unless the object's last event had the same text. Events carry the details that the operator's conditions omit."""
        metadata = about["metadata"]
        key = str(metadata.get("uid"))
        if not text or self._told.get(key) == text:
            return
        self._told[key] = text
        if warning:
            self._report(f"{about['kind']} {metadata.get('namespace', '')}/{metadata['name']}: {text}".replace(" /", " "))
        moment = self._simulator.world.clock.now()
        with contextlib.suppress(WorldError):  # a terminating namespace accepts no events
            cluster.create(event(about, "external-secrets", reason, text, warning=warning, moment=moment))


def _target_name(manifest: Object) -> str:
    return str((manifest["spec"].get("target") or {}).get("name") or manifest["metadata"]["name"])


def _place(manifest: Object) -> tuple[str, str]:
    return str(manifest["metadata"]["namespace"]), str(manifest["metadata"]["name"])


def _store_key(store: Object) -> tuple[str, str, str]:
    return str(store["kind"]), str(store["metadata"].get("namespace") or ""), str(store["metadata"]["name"])
