# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An existing cluster gets a newer Kubernetes node by node. Nodes are folders here, in which the real scripts run with small programs."""

from __future__ import annotations

import os
import re
from pathlib import Path

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, Conflict
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import node_parts, upgrade
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.engine import Engine
from support.tree import CHECKOUT

NODES = ("c-control-plane", "c-worker", "c-worker2")
PODMAN = """
shift; while [ "$1" != --workdir ]; do shift; done
cd "$3"; shift 3; exec "$@"
"""
KUBEADM = """#!/bin/sh
echo "$(basename "$PWD") $*" >> ../log
if [ -e ../broken-"$(basename "$PWD")" ]; then exit 1; fi
"""
OTHERS = {
    "ctr": 'cat > imported; echo "$(basename "$PWD") images" >> ../log',
    "systemctl": 'echo "$(basename "$PWD") $*" >> ../log',
    "kubectl": "printf v1.36.8",
}


class Cluster:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        for name, script in {"podman": f"cd '{folder}'\n{PODMAN}", **OTHERS}.items():
            (folder / name).write_text(f"#!/bin/sh\nset -eu\n{script}\n")
            (folder / name).chmod(0o755)
        for node in NODES:
            for path, text in {
                "kind/version": "v1.35.4",
                "run/x": "",
                "usr/bin/hyperkube": "old",
                "usr/local/bin/x": "",
                "etc/systemd/system/containerd.service": "[Service]\nExecStart=/usr/bin/containerd\n",
            }.items():
                (folder / node / path).parent.mkdir(parents=True, exist_ok=True)
                (folder / node / path).write_text(text)
        (folder / "hyperkube").write_text(KUBEADM)
        (folder / "images.tar").write_text("images")
        programs = {"usr/bin/hyperkube": folder / "hyperkube", "usr/local/bin/containerd": folder / "images.tar"}
        self.release = upgrade.Release("v1.36.8", folder / "images.tar", programs)

    def upgrade(self) -> list[str]:
        (self.folder / "log").write_text("")
        engine = Engine(str(self.folder / "podman"), {"PATH": f"{self.folder}:{os.environ['PATH']}"})
        upgrade.apply(engine, NODES, self.release, lambda _line: None, lambda: None)
        return (self.folder / "log").read_text().splitlines()


@pytest.fixture
def cluster(tmp_path: Path) -> Cluster:
    return Cluster(tmp_path)


def test_the_control_plane_comes_first_and_every_node_gets_the_programs(cluster: Cluster) -> None:
    log = cluster.upgrade()
    assert log[:3] == [f"{node} images" for node in NODES], "pods of the new version may start on any node as soon as the control plane has it"
    assert log[3].startswith("c-control-plane upgrade apply v1.36.8 --yes")
    assert [line for line in log if " upgrade node " in line] == [f"{node} upgrade node --skip-phases=preflight" for node in NODES[1:]]
    for node in NODES:
        root = cluster.folder / node
        assert (root / "usr/bin/hyperkube").read_text() == KUBEADM
        assert "ExecStart=/usr/local/bin/containerd\n" in (root / "etc/systemd/system/containerd.service").read_text()
        assert (root / "kind/version").read_text() == "v1.36.8"
        assert not list(root.rglob("*.new"))


def test_an_interrupted_upgrade_continues_where_it_stopped(cluster: Cluster) -> None:
    (cluster.folder / "broken-c-worker").touch()
    with pytest.raises(CommandFailed, match="node c-worker: kubeadm upgrade ended with status 1"):
        cluster.upgrade()
    assert (cluster.folder / "c-worker/usr/bin/hyperkube").read_text() == "old"
    (cluster.folder / "broken-c-worker").unlink()
    assert not [line for line in cluster.upgrade() if line.startswith("c-control-plane")]
    assert cluster.upgrade() == []


def record(image: str, **more: str) -> dict[str, object]:
    return {"cluster": {"nodes": [{"image": image}]}, **more}


BUILT = "localhost/slipway-node:v1.35.4-0123456789abcdef"


@pytest.mark.parametrize(
    ("made", "needed"),
    [
        (record(BUILT), True),
        (record(BUILT, kubernetes_version="v1.36.8"), False),
        (record(BUILT, kubernetes_version="v1.36.2"), True),
        (record("docker.io/kindest/node@sha256:ab"), False),
    ],
)
def test_a_cluster_is_upgraded_if_it_is_older(made: dict[str, object], needed: bool) -> None:
    assert upgrade.needed("c", made, "v1.36.8") == needed


@pytest.mark.parametrize(("wanted", "advice"), [("v1.35.2", "can't go back to v1.35.2"), ("v1.37.0", "can.t skip v1.36")])
def test_a_version_without_a_way_is_refused(wanted: str, advice: str) -> None:
    with pytest.raises(Conflict, match=advice):
        upgrade.needed("c", record(BUILT, kubernetes_version="v1.35.4"), wanted)


def test_the_versions_of_kubernetes_agree() -> None:
    """go.mod says which version is built; the role's default is compared with it, and upstream's image has to have the same minor version."""
    built = node_parts.source_version(CHECKOUT / "roles/kind/files")
    assert yaml.safe_load((CHECKOUT / "roles/kind/defaults/main.yml").read_text())["kind_kubernetes_version"] == built
    upstream = yaml.safe_load((CHECKOUT / "roles/kind/vars/main.yml").read_text())["__kind_upstream_image"]
    assert re.search(r":(v\d+\.\d+)\.", upstream)[1] == built.rpartition(".")[0]  # type: ignore[index]
