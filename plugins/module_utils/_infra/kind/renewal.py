# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan which certificates to renew and which programs to restart, and describe the result. Pure functions.

No state is stored between runs. If a program is older than one of its certificate files, or serves another certificate than the one in its file, it was
not restarted after a renewal, no matter who renewed the certificate and where that run ended.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.certificate import Certificate
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import model
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.certificates import (
    ADMIN,
    KUBELET_CLIENT,
    KUBELET_ROTATED,
    KUBELET_SERVING,
    Held,
    Node,
    due,
    newest,
    serial,
)

LEFT = 1 / 3
# A kubelet requests its next certificate after 70 to 90 % of the lifetime (client-go, util/certificate). If less is left, it did not get one.
LAPSED = 1 / 10


@dataclass(frozen=True)
class Request:
    """Requested renewal. ``renew``: none (only report), due (at most a third of the lifetime is left) or all. ``directory``: that of kind_cluster, or None."""

    name: str
    renew: str
    kubeconfig: Path
    directory: Path | None
    cache: Path
    timeout: float


@dataclass(frozen=True)
class Seen:
    """Observed state. ``served``: (node, path) -> the served certificate, None without an answer. ``administrator``: the kubeconfig's certificate."""

    nodes: tuple[Node, ...]
    served: Mapping[tuple[str, str], Certificate | None]
    administrator: Certificate | None


@dataclass(frozen=True)
class Plan:
    """Steps by node, in this order. ``kubeadm``: paths of the certificates that kubeadm renews. ``restart``: static pods."""

    repair: tuple[str, ...] = ()
    kubeadm: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    serving: tuple[str, ...] = ()
    kubelets: tuple[str, ...] = ()
    clients: tuple[str, ...] = ()
    restart: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    kubeconfig: bool = False

    def renews(self, node: str, path: str) -> bool:
        kubelet = (path == KUBELET_SERVING and node in self.serving) or (path == KUBELET_CLIENT and node in self.clients)
        return kubelet or path in self.kubeadm.get(node, ())


def plan(seen: Seen, renew: str, now: datetime) -> Plan:
    """Return the plan. Certificates that the kubelets rotate themselves are renewed only if that has clearly failed."""
    if renew == "none":
        return Plan()
    kubeadm = {node.name: paths for node in seen.nodes if node.controls and (paths := _for_kubeadm(node, renew, now))}
    serving = tuple(node.name for node in seen.nodes if _serving(node, renew, now))
    old = {node.name: pods for node in seen.nodes if (pods := old_pods(seen, node, kubeadm.get(node.name, ())))}
    return Plan(
        repair=tuple(node.name for node in seen.nodes if node.unfinished),
        kubeadm=kubeadm,
        serving=serving,
        # Also restart the kubelet before static pods: after recent restarts it delays the next one, longer each time, and its own restart resets that delay.
        kubelets=tuple(node.name for node in seen.nodes if node.name in serving or node.name in old or _kubelet_is_stale(seen, node)),
        clients=tuple(node.name for node in seen.nodes if _client_has_lapsed(node, now)),
        restart=old,
        kubeconfig=_kubeconfig_is_stale(seen) or any(ADMIN in paths for paths in kubeadm.values()),
    )


def _wanted(held: Held, renew: str, now: datetime) -> bool:
    return renew == "all" or due(held, now, LEFT)


def _for_kubeadm(node: Node, renew: str, now: datetime) -> tuple[str, ...]:
    return tuple(path for path, held in node.held.items() if held.kubeadm and _wanted(held, renew, now))


def _client_has_lapsed(node: Node, now: datetime) -> bool:
    return KUBELET_CLIENT not in node.held or due(node.held[KUBELET_CLIENT], now, LAPSED)


def _serving(node: Node, renew: str, now: datetime) -> bool:
    """Return whether the kubelet needs a new serving certificate. It signs one only if there is none; those signed by the cluster are rotated."""
    return KUBELET_ROTATED not in node.held and (KUBELET_SERVING not in node.held or _wanted(node.held[KUBELET_SERVING], renew, now))


def old_pods(seen: Seen, node: Node, renewed: Sequence[str] = ()) -> tuple[str, ...]:
    """Return the static pods that have an old certificate in memory, or will have after the paths in ``renewed`` are renewed, in order of restart."""
    return tuple(
        pod.name
        for pod in node.pods
        if pod.older_than(newest(node.held, pod.keeps))
        or not set(pod.keeps).isdisjoint(renewed)
        or any(_serves_another(seen, node, serving.path) for serving in pod.serves)
    )


def _kubeconfig_is_stale(seen: Seen) -> bool:
    admin = next((node.held[ADMIN] for node in seen.nodes if node.controls and ADMIN in node.held), None)
    return (seen.administrator.serial if seen.administrator else None) != serial(admin)


def _kubelet_is_stale(seen: Seen, node: Node) -> bool:
    return _serves_another(seen, node, node.serves[-1].path)


def _serves_another(seen: Seen, node: Node, path: str) -> bool:
    served = seen.served.get((node.name, path))
    held = node.held.get(path)
    return served is not None and held is not None and served.serial != serial(held)


def unproven(seen: Seen) -> list[str]:
    """Return a line for each certificate file whose certificate is not the one in use. No line means that no old one is in use."""
    lines = []
    for node in seen.nodes:
        for serving in node.serves:
            served, held = seen.served.get((node.name, serving.path)), node.held.get(serving.path)
            where = f"{serving.address}:{serving.port} on {node.name}"
            if served is None:
                lines.append(f"{where} presents no certificate")
            elif served.serial != serial(held):
                lines.append(f"{where} serves the certificate {served.serial}, but /{serving.path} contains {serial(held)}")
        lines += [f"{pod.name} on {node.name} is older than its certificates" for pod in node.pods if pod.older_than(newest(node.held, pod.keeps))]
    return lines


@dataclass(frozen=True)
class Result:
    """``certificates``: node, name, path, serial, dates before and after, renewed. ``restarted``: name, node, seconds until it was healthy again."""

    name: str
    kubeconfig: str
    certificates: list[dict[str, Any]]
    renewed: list[str]
    restarted: list[dict[str, Any]]
    seconds: float
    before: dict[str, Any]
    after: dict[str, Any]

    @property
    def changed(self) -> bool:
        return self.before != self.after

    @property
    def diff(self) -> dict[str, str]:
        return model.diff(self.before, self.after)


def state(seen: Seen, decided: Plan | None = None) -> dict[str, Any]:
    """Return dates and serials, programs with old certificates, and the kubeconfig's serial. With a plan, return the state after it."""
    nodes: dict[str, dict[str, Any]] = {
        node.name: {held.name: _NEW if decided and decided.renews(node.name, path) else dates(held) for path, held in node.held.items()} for node in seen.nodes
    }
    present = {"kubeconfig": seen.administrator.serial if seen.administrator else None, "unfinished": [node.name for node in seen.nodes if node.unfinished]}
    old = {f"{pod} on {node.name}" for node in seen.nodes for pod in old_pods(seen, node)}
    old |= {f"kubelet on {node.name}" for node in seen.nodes if _kubelet_is_stale(seen, node)}
    if decided:
        present |= {"unfinished": [], **({"kubeconfig": _NEW["serial"]} if decided.kubeconfig else {})}
    return {"certificates": nodes, "with_old_certificates": [] if decided else sorted(old), **present}


_NEW = {"serial": "known after the renewal", "not_before": None, "not_after": None}


def dates(held: Held) -> dict[str, Any]:
    """Return serial and dates of the first certificate in a file."""
    first = held.chain[0] if held.chain else None
    return {"serial": serial(held), "not_before": stamp(first.not_before if first else None), "not_after": stamp(first.not_after if first else None)}


def listed(before: Seen, after: Seen, decided: Plan | None) -> list[dict[str, Any]]:
    """Return each certificate with its dates before and after. ``decided``: the plan in check mode, whose certificates count as renewed."""
    earlier = {(node.name, path): held for node in before.nodes for path, held in node.held.items()}
    rows = []
    for node in after.nodes:
        for path, held in node.held.items():
            was = earlier.get((node.name, path))
            planned = decided is not None and decided.renews(node.name, path)
            rows.append(
                {
                    "node": node.name,
                    "name": held.name,
                    "path": f"/{path}",
                    "subject": held.chain[0].subject if held.chain else None,
                    "renewed": planned or _newer(held, was),
                    "before": dates(was) if was else None,
                    "after": None if planned else dates(held),
                }
            )
    return rows


def _newer(held: Held, was: Held | None) -> bool:
    """Return whether the certificate was renewed. A certificate that was restored from an older copy does not count."""
    if serial(held) is None or was is None or serial(was) is None:
        return serial(held) is not None
    begins, began = held.chain[0].not_before, was.chain[0].not_before
    return serial(held) != serial(was) and (begins is None or began is None or begins >= began)
