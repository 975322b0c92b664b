# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Upgrade Kubernetes in an existing cluster, node by node, while its pods keep running.

The order is kubeadm's: the control plane, then the kubelet of each node. Containers do not belong to the kubelet or to containerd, so both can be replaced
below them. Each node's /kind/version is written last: an interrupted upgrade continues with the nodes that have the old version there.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._base.versions import semver
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import image_name
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.engine import Engine

RECORDED = "kubernetes_version"
"""Field of a cluster's record. Clusters that were never upgraded have the version of their nodes' image."""

_VERSION = "cat kind/version"
_IMPORT = "ctr --namespace k8s.io images import - >&2"
_STORE = 'cat > "$1.new"; chmod 0755 "$1.new"'
_KUBEADM = """
ln -sf ../usr/bin/hyperkube.new run/kubeadm
run/kubeadm upgrade "$@" >&2
rm run/kubeadm
"""
# Nodes from before containerd was part of the build have Debian's.
_REPLACE = r"""
for program; do if [ -e "$program.new" ]; then mv "$program.new" "$program"; fi; done
sed -i 's|^ExecStart=/usr/bin/containerd$|ExecStart=/usr/local/bin/containerd|' etc/systemd/system/containerd.service
systemctl daemon-reload
systemctl restart containerd kubelet
"""
_JOINED = """
until [ "$(kubectl get node "$1" --output 'jsonpath={.status.nodeInfo.kubeletVersion}')" = "$2" ]; do sleep 0.5; done
"""
_DONE = 'printf %s "$1" > kind/version'


@dataclass(frozen=True)
class Release:
    """Kubernetes of this release. ``images``: the archive with the components' images. ``programs``: path on a node -> file here."""

    version: str
    images: Path
    programs: Mapping[str, Path]


def current(record: Mapping[str, Any]) -> str:
    """Return the version of the cluster with this record; empty if its nodes have an image that was not built here."""
    return str(record.get(RECORDED) or image_name.version(image_name.recorded(record)))


def needed(cluster: str, record: Mapping[str, Any], wanted: str) -> bool:
    """Return whether the cluster has an older version. Raise ``Conflict`` if there is no way from its version to the wanted one."""
    now = current(record)
    if now in ("", wanted):
        return False
    before, after = semver.parse(now).core, semver.parse(wanted).core
    if before > after:
        raise Conflict(f"cluster {cluster} has Kubernetes {now}, and can't go back to {wanted}: use the release of slipway.platform that upgraded it")
    if after[:2] > (before[0], before[1] + 1):
        step = f"v{before[0]}.{before[1] + 1}"
        raise Conflict(
            f"cluster {cluster} has Kubernetes {now}, and can't skip {step} on the way to {wanted}: first run a release of slipway.platform with {step}"
        )
    return True


def apply(engine: Engine, nodes: Sequence[str], release: Release, progress: Callable[[str], None], ready: Callable[[], object]) -> None:
    """Upgrade the nodes, the control plane's first. ``ready`` waits until the cluster is."""
    left = [node for node in nodes if engine.shell(node, "reading its version", _VERSION).strip() != release.version]
    images = release.images.read_bytes()
    for node in left:  # DNS and the Service proxies of all nodes are replaced together with the control plane
        progress(f"copying the images of {release.version} to {node}")
        engine.shell(node, "importing the images of the components", _IMPORT, deadline=600, stdin=images)
    for node in left:
        progress(f"upgrading {node} to {release.version}")
        for path, file in release.programs.items():
            engine.shell(node, f"copying /{path}", _STORE, path, deadline=300, stdin=file.read_bytes())
        step = ("apply", release.version, "--yes", "--certificate-renewal=false") if node == nodes[0] else ("node",)
        engine.shell(node, "kubeadm upgrade", _KUBEADM, *step, "--skip-phases=preflight", deadline=600)
        engine.shell(node, "replacing the kubelet and containerd", _REPLACE, *release.programs, deadline=120)
        engine.kubectl(nodes[0], f"waiting for the kubelet of {node}", _JOINED, node, release.version, deadline=180)
        ready()
        engine.shell(node, "recording its version", _DONE, release.version)
