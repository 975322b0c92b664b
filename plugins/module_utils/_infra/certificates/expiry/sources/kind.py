# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the certificates on the nodes of an embedded cluster. They are read on the node, and no key leaves it."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache, command
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Missing, NotFound, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients import podman as _podman
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import ObservedCertificate, Problem, Threshold, Thresholds
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.sources import kubelet
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.certificates import KUBELET_CLIENT, Held, each_node
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.engine import Engine

# A kubelet rotates its client certificate after 70 to 90 % of its lifetime, so the rotation is late only after that.
_ROTATED = Thresholds(Threshold(1 / 10, 30), Threshold(1 / 20, 14))


def engine() -> Engine:
    """Return Slipway's podman on this machine. Raise ``NotFound`` if it was never used, because there can't be a cluster then."""
    if not _podman.data_dir().exists():
        raise NotFound("there is no embedded cluster on this machine")
    return Engine(command.find("podman", "podman"), _podman.environment(build_cache.cache_dir()))


def found(cluster: str, podman: Engine | None = None, thresholds: Thresholds | None = None) -> Iterator[ObservedCertificate]:
    """Yield a row for each certificate on each node, such as ``kube-apiserver on slipway-local-control-plane``, or a row with the problem of a node."""
    try:
        nodes = list(each_node(podman or engine(), cluster))
    except SlipwayError as error:
        code = "missing" if isinstance(error, NotFound) else "unsupported" if isinstance(error, Missing) else "unavailable"
        yield ObservedCertificate(
            "cluster", f"nodes of {cluster}", {"kind": "node", "cluster": cluster}, problems=(Problem(code, error.message),), thresholds=thresholds
        )
        return
    for name, look in nodes:
        labels = {"kind": "node", "cluster": cluster, "node": name}
        try:
            held = look()
        except SlipwayError as error:
            yield ObservedCertificate("cluster", f"all on {name}", labels, problems=(Problem("unavailable", error.message),), thresholds=thresholds)
            continue
        of_kubelet = {path.removeprefix(f"{kubelet.PKI}/") for path in held}
        for path, each in held.items():
            if not kubelet.Serving().left_behind(path.removeprefix(f"{kubelet.PKI}/"), of_kubelet.__contains__):
                yield _row(each, name, labels, thresholds)


def _row(held: Held, node: str, labels: dict[str, str], thresholds: Thresholds | None) -> ObservedCertificate:
    problems = () if held.chain else (Problem("damaged", f"/{held.path} on {node} has no readable certificate"),)
    own = _ROTATED if held.path == KUBELET_CLIENT else None
    return ObservedCertificate("cluster", f"{held.name} on {node}", {**labels, "path": f"/{held.path}"}, held.chain, problems, thresholds=thresholds or own)
