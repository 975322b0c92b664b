# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renew the certificates of a cluster, and verify that the new ones are in use.

A run may be interrupted at any step. kubeadm's files have a copy until it is done, and the next run derives everything else from the cluster's state.
"""

from __future__ import annotations

import ssl
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import command, files
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotFound, NotReady
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients import podman
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import read
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.certificate import Certificate
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import kubeconfig, node_steps, record, reprobing, static_pods
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.certificates import ADMIN, PKI, Node, look_at, serial
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.engine import Engine
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.renewal import Plan, Request, Result, Seen, listed, old_pods, plan, state, unproven

Served = Callable[[str, int], bytes]
_PODS_SECONDS = 60.0


def served(address: str, port: int) -> bytes:
    """Return the served certificate in PEM. A server that requires a client certificate presents its own first."""
    return ssl.get_server_certificate((address, port), timeout=5).encode()


@dataclass(frozen=True)
class World:
    """External functions: the time, a clock for durations (seconds), sleep, and TLS."""

    now: Callable[[], datetime] = utc_now
    clock: Callable[[], float] = time.monotonic
    sleep: Callable[[float], None] = time.sleep
    served: Served = served


def converge(request: Request, progress: Progress, check_mode: bool = False, world: World | None = None, engine: Engine | None = None) -> Result:
    """Renew the certificates, restart the programs that use them, and verify the result. Raise ``NotReady`` with the cause."""
    if request.directory:
        record.opened(request.directory)  # a record that can't be updated at the end must stop the run at its start
    if engine is None:
        if check_mode and not podman.data_dir().exists():
            raise NotFound(f"there is no cluster {request.name} on this machine; create it with the role slipway.platform.kind")
        engine = Engine(command.find("podman", "podman"), podman.environment(request.cache))
    work = Renewal(request, engine, progress, world or World())
    started = work.world.clock()
    before = work.look()
    decided = plan(before, request.renew, work.world.now())
    after = before if check_mode else work.apply(before, decided)
    shown = decided if check_mode else None
    rows = listed(before, after, shown)
    return Result(
        name=request.name,
        kubeconfig=str(request.kubeconfig),
        certificates=rows,
        renewed=[f"{row['name']} on {row['node']}" for row in rows if row["renewed"]],
        restarted=_foreseen(decided) if check_mode else work.restarted,
        seconds=round(work.world.clock() - started, 1),
        before=state(before),
        after=state(after, shown if shown != Plan() else None),
    )


def _foreseen(decided: Plan) -> list[dict[str, Any]]:
    pods = [{"name": pod, "node": node, "seconds": None} for node, names in decided.restart.items() for pod in names]
    kubelets = [{"name": "kubelet", "node": node, "seconds": None} for node in dict.fromkeys((*decided.kubelets, *decided.clients))]
    return kubelets + pods


class Renewal:
    """Renews the certificates of one cluster."""

    def __init__(self, request: Request, engine: Engine, progress: Progress, world: World) -> None:
        self._request = request
        self._steps = node_steps.Steps(engine, world.clock, world.sleep, request.timeout)
        self._engine = engine
        self._progress = progress
        self.world = world
        self.restarted: list[dict[str, Any]] = []

    def look(self) -> Seen:
        """Read all nodes, the certificates that they serve, and the kubeconfig."""
        present = kubeconfig.load(self._request.kubeconfig)
        nodes = look_at(self._engine, self._request.name)
        if not any(self._is_ours(node, present) for node in nodes):
            raise InvalidInput(
                f"kubeconfig: {self._request.kubeconfig} does not trust the CA of cluster {self._request.name}; set the kubeconfig of that cluster"
            )
        shown = {(node.name, serving.path): self._shown(serving.address, serving.port) for node in nodes for serving in node.serves}
        return Seen(nodes, shown, kubeconfig.certificate(present))

    @staticmethod
    def _is_ours(node: Node, present: dict[str, Any]) -> bool:
        held = node.held.get(f"{PKI}/ca.crt")
        trusted = [read.certificate(der).fingerprint for label, der in read.pem_blocks(kubeconfig.trusted_ca(present)) if label == "CERTIFICATE" and der]
        return bool(held and held.chain and held.chain[0].fingerprint in trusted)

    def _shown(self, address: str, port: int) -> Certificate | None:
        with suppress(OSError, InvalidInput):  # ssl.SSLError and time-outs are OSErrors
            for label, der in read.pem_blocks(self.world.served(address, port)):
                if label == "CERTIFICATE" and der:
                    return read.certificate(der)
        return None

    def apply(self, seen: Seen, decided: Plan) -> Seen:
        """Carry out the plan, and return the new state."""
        if decided.repair:
            self._progress(f"cluster {self._request.name}: undoing an interrupted renewal")
            for name in decided.repair:
                self._steps.restore(name)
            seen = self.look()
            decided = plan(seen, self._request.renew, self.world.now())
        if decided == Plan():
            return seen
        for name, paths in decided.kubeadm.items():
            self._kubeadm(next(node for node in seen.nodes if node.name == name), paths)
        controller = next(node.name for node in seen.nodes if node.controls)
        self._kubelets(seen, decided, controller)
        # Read the state again: programs that the plan did not include may now be older than their files, too.
        present = self.look()
        for node in present.nodes:
            self._restart(node, old_pods(present, node))
        self._workers(seen, decided, controller)
        if any(entry["name"] == "kube-apiserver" for entry in self.restarted):
            static_pods.restart_followers(self._engine, controller)
        if decided.kubeconfig:
            self._write_kubeconfig(controller)
        return self._proven(seen, decided)

    def _kubeadm(self, node: Node, paths: tuple[str, ...]) -> None:
        known = [held for held in node.held.values() if held.kubeadm]
        names = [node.held[path].kubeadm for path in paths]
        self._progress(f"cluster {self._request.name}: renewing {len(names)} certificates on {node.name}")
        self._steps.renew(node.name, ["all"] if len(names) == len(known) else names)

    def _kubelets(self, seen: Seen, decided: Plan, controller: str) -> None:
        """Restart the control plane's kubelet first, because static pods need it. Workers get their client certificates later, from the API."""
        for node in seen.nodes:
            client = node.controls and node.name in decided.clients
            if client or node.name in decided.kubelets:
                with self._kubelet_restart(controller, node.name):
                    if client:
                        self._steps.renew_client(node.name)
                    self._steps.restart_kubelet(node.name, anew=node.name in decided.serving)

    def _workers(self, seen: Seen, decided: Plan, controller: str) -> None:
        for node in seen.nodes:
            if node.name in decided.clients and not node.controls:
                with self._kubelet_restart(controller, node.name):
                    self._steps.join_again(controller, node.name)

    def _restart(self, node: Node, names: tuple[str, ...]) -> None:
        for pod in node.pods:
            if pod.name in names:
                with self._timed(pod.name, node.name):
                    self._steps.restart(node.name, pod)

    @contextmanager
    def _kubelet_restart(self, controller: str, node: str) -> Iterator[None]:
        """Wait for the node's pods afterwards. Else the next node takes the last replica, or the API stops before it has learnt that they are back."""
        with self._timed("kubelet", node):
            served = reprobing.serving(self._engine, controller, node)
            yield
            briefly = replace(self._steps, timeout=min(self._steps.timeout, _PODS_SECONDS))
            try:
                briefly.until(lambda: (None, reprobing.missing(self._engine, controller, node, served)), f"node {node}")
            except NotReady as error:  # a sick pod must not let the certificates expire
                self._progress(f"cluster {self._request.name}: going on, although {'; '.join(error.facts['missing'])}")

    @contextmanager
    def _timed(self, name: str, node: str) -> Iterator[None]:
        self._progress(f"cluster {self._request.name}: restarting {name} on {node}")
        started = self.world.clock()
        yield
        self.restarted.append({"name": name, "node": node, "seconds": round(self.world.clock() - started, 1)})

    def _write_kubeconfig(self, controller: str) -> None:
        path = self._request.kubeconfig
        files.write(path, kubeconfig.renewed(kubeconfig.load(path), self._steps.admin(controller, ADMIN)), 0o600)
        if self._request.directory and (made := record.opened(self._request.directory)) is not None:
            record.write(self._request.directory, made, path)

    def _proven(self, before: Seen, decided: Plan) -> Seen:
        """Return the final state. Raise ``NotReady`` if an old certificate still exists or is still in use."""
        seen = self._steps.until(self._in_use, f"cluster {self._request.name}")
        for node, was in zip(seen.nodes, before.nodes, strict=True):
            if node.controls:
                self._steps.administer(node.name, ADMIN)
            left = [held.name for path, held in node.held.items() if decided.renews(node.name, path) and serial(held) == serial(was.held.get(path))]
            if left:
                raise NotReady(f"{', '.join(left)} on {node.name} was not renewed: is the key of its CA on another machine?", node=node.name)
        return seen

    def _in_use(self) -> tuple[Seen, list[str]]:
        seen = self.look()
        return seen, unproven(seen)
