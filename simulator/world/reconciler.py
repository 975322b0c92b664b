# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the real cluster's bindings of access policies in line with EKS's access entries."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

from simulator.application import Simulator
from simulator.world import bindings
from simulator.world.cluster import NAMESPACE, Cluster, Kind, Object
from simulator.world.eks import Adopted
from simulator.world.threads import looking

_KINDS = [Kind(f"{bindings.RBAC}/v1", name) for name in ("ClusterRole", "ClusterRoleBinding", "RoleBinding")]
_SELECTOR = ",".join(f"{name}={value}" for name, value in bindings.LABELS.items())
_AGAIN = 15  # passes between comparisons while no entry changes: somebody may have changed the cluster or created a namespace
_SECONDS = 20.0


class Reconciler:
    """Reconciles the bindings. ``look()`` runs once and returns the names of the objects that it wrote. It is not thread-safe."""

    def __init__(self, simulator: Simulator, adopted: Adopted, report: Callable[[str], None]) -> None:
        self._simulator, self._adopted, self._report = simulator, adopted, report
        self._done: Any = None
        self._looks = 0

    @contextmanager
    def running(self) -> Iterator[None]:
        """Call ``look`` in a thread about once a second."""
        with looking(self.look, "entries", lambda why: self._report(f"access entries are not in the cluster yet: {why}")):
            yield

    def look(self) -> list[str]:
        """Reconcile the bindings if that is due. Raises WorldError if the cluster doesn't answer; the next call tries again."""
        with self._simulator.lock:
            held = self._adopted.held
            # Copy the policies without resolving their namespaces; _reconcile asks the cluster for those.
            entries = None if held is None else {arn: [dict(each) for each in found.values()] for arn, found in held[1].policies.items()}
        self._looks += 1
        if (entries == self._done and self._looks % _AGAIN) or (entries is None and self._done is None):
            return []
        written = self._reconcile(held is not None)
        self._done = entries
        return written

    def _reconcile(self, stands: bool) -> list[str]:
        cluster = Cluster(self._adopted.kubeconfig)
        cluster.limit(_SECONDS)
        there = {_key(each): each for kind in _KINDS for each in cluster.find(kind, _SELECTOR)}
        spaces = [str(each["metadata"]["name"]) for each in cluster.find(NAMESPACE)] if stands else []
        with self._simulator.lock:
            held = self._adopted.held
            wanted = bindings.wanted(held[1], spaces) if held else []
            unknown = bindings.not_enforced(held[1]) if held else []
        if unknown:
            self._report(f"these access policies are accepted but have no effect in the real cluster: {', '.join(unknown)}")
        written = [_apply(cluster, each) for each in wanted if not _same(there.get(_key(each)), each)]
        keys = {_key(each) for each in wanted}
        return written + [_delete(cluster, each) for key, each in there.items() if key not in keys]


def _key(manifest: Object) -> tuple[str, str, str]:
    return str(manifest["kind"]), str(manifest["metadata"].get("namespace", "")), str(manifest["metadata"]["name"])


def _same(live: Object | None, manifest: Object) -> bool:
    return live is not None and all(live.get(member) == manifest[member] for member in ("roleRef", "subjects", "rules") if member in manifest)


def _apply(cluster: Cluster, manifest: Object) -> str:
    cluster.apply(manifest)
    return f"{manifest['kind']} {manifest['metadata']['name']}"


def _delete(cluster: Cluster, live: Object) -> str:
    cluster.delete(live)
    return f"{live['kind']} {live['metadata']['name']} removed"
