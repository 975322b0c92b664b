# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The node's root file system and the images of its components, as far as they are text and archives."""

from __future__ import annotations

import importlib
import json
import os
import tarfile
import tomllib
from pathlib import Path

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import components, node_image, node_parts, node_root, volumes
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.work import kind_step
from support.tree import CHECKOUT

UNIT = """[Service]
ExecStart=/usr/local/bin/containerd
LimitNPROC=infinity
LimitNOFILE=infinity
TasksMax=infinity
OOMScoreAdjust=-999
"""


def test_containerd_starts_where_limits_may_not_be_raised() -> None:
    assert node_root.containerd_unit(UNIT) == "[Service]\nExecStart=/usr/local/bin/containerd\nTasksMax=infinity\n"


@pytest.mark.parametrize("packaged", [False, True])
def test_containerd_reads_registries_from_folders(packaged: bool) -> None:
    text = node_root.containerd_config("  restrict_oom_score_adj = false\n", packaged)
    assert ('bin_dir = "/opt/cni/bin"' in text) == packaged
    assert "restrict_oom_score_adj = true" in text
    assert 'config_path = "/etc/containerd/certs.d"' in text


def test_containerd_dials_no_snapshotter_that_the_node_lacks() -> None:
    kinds = '[proxy_plugins]\n# rootless\n[proxy_plugins."fuse-overlayfs"]\n  type = "snapshot"\n  address = "/run/fuse.sock"\n\n[debug]\n  level = "info"\n'
    settings = tomllib.loads(node_root.containerd_config(kinds, packaged=True))
    assert (settings["proxy_plugins"], settings["debug"]) == ({}, {"level": "info"})


@pytest.mark.parametrize(
    ("config", "image"), [('  sandbox_image = "registry.k8s.io/pause:3.9"\n', "registry.k8s.io/pause:3.9"), ("", "registry.k8s.io/pause:3.10")]
)
def test_the_sandbox_image_is_what_containerd_says(config: str, image: str) -> None:
    assert node_root.sandbox_image(config) == image


def test_libraries_are_those_with_a_path() -> None:
    printed = "\tlinux-vdso.so.1 (0x0001)\n\tlibmnl.so.0 => /lib/libmnl.so.0 (0x0002)\n\t/lib64/ld-linux-x86-64.so.2 (0x0003)\n"
    assert node_root.libraries(printed) == ["/lib/libmnl.so.0", "/lib64/ld-linux-x86-64.so.2"]


@pytest.mark.parametrize(
    ("reference", "program", "layers"),
    [
        ("registry.k8s.io/kube-proxy:v1.35.4", "kube-proxy", ("kubernetes", "nftables")),
        ("registry.k8s.io/coredns/coredns:v1.13.1", "coredns", ("kubernetes",)),
        ("registry.k8s.io/pause:3.10", "pause", ("pause",)),
        ("slipway.platform/pod-network:a", "pod-network", ("agents", "nftables")),
        ("slipway.platform/volume-provisioner:a", "volume-provisioner", ("agents",)),
    ],
)
def test_every_component_has_an_image(reference: str, program: str, layers: tuple[str, ...]) -> None:
    assert node_root.component(reference) == components.Component(reference, f"/usr/local/bin/{program}", layers)


@pytest.mark.parametrize("repository", [node_root.PROVISIONER, node_root.SNAPSHOTS])
def test_a_manifest_runs_the_image_that_was_built(repository: str) -> None:
    objects = [each for each in yaml.safe_load_all(node_root.manifest(CHECKOUT / "roles/kind/files/node", f"{repository}:a")) if each]
    [deployment] = [each for each in objects if each["kind"] == "Deployment"]
    assert deployment["spec"]["template"]["spec"]["containers"][0]["image"] == f"{repository}:a"
    assert deployment["metadata"]["name"] in (volumes.PROVISIONER, volumes.SNAPSHOTS)
    assert "StorageClass" not in {each["kind"] for each in objects}, "a cluster that stands keeps its own choice of a default"


def test_an_archive_is_the_same_every_time_and_shares_its_layers(tmp_path: Path) -> None:
    (tmp_path / "binary").write_bytes(b"ELF")
    layers = {"base": components.Layer({"usr/bin/all": tmp_path / "binary"}, {"usr/bin/a": "all"}, {"tmp": 0o1777})}
    images = [components.Component(f"example.org/{name}:1", f"/usr/bin/{name}", ("base",)) for name in ("a", "b")]
    for name in ("one", "two"):
        components.archive(images, layers, tmp_path / name)
    assert (tmp_path / "one").read_bytes() == (tmp_path / "two").read_bytes()
    with tarfile.open(tmp_path / "one") as tar:
        index = json.load(tar.extractfile("index.json"))  # type: ignore[arg-type]
        manifests = [json.load(tar.extractfile(f"blobs/sha256/{m['digest'][7:]}")) for m in index["manifests"]]  # type: ignore[arg-type]
        layer = tar.extractfile(f"blobs/sha256/{manifests[0]['layers'][0]['digest'][7:]}")
        with tarfile.open(fileobj=layer) as inner:
            assert [(member.name, oct(member.mode), member.linkname) for member in inner] == [
                ("tmp", "0o1777", ""),
                ("usr", "0o755", ""),
                ("usr/bin", "0o755", ""),
                ("usr/bin/all", "0o755", ""),
                ("usr/bin/a", "0o777", "all"),
            ]
    assert [m["annotations"]["io.containerd.image.name"] for m in index["manifests"]] == ["example.org/a:1", "example.org/b:1"]
    assert manifests[0]["layers"] == manifests[1]["layers"]
    assert manifests[0]["config"] != manifests[1]["config"]


@pytest.mark.parametrize(
    ("line", "said"),
    [
        (" • Preparing nodes 📦 📦   ...", "starting the containers"),
        (" ✓ Preparing nodes 📦", ""),
        ("Thanks for using kind! 😊", ""),
        (" • Writing configuration", ""),
    ],
)
def test_steps_of_kind_are_said_in_our_words(line: str, said: str) -> None:
    assert kind_step(line) == said


def test_old_node_images_do_not_fill_the_disk(tmp_path: Path) -> None:
    for age, key in enumerate(["oldest", "older", "latest", "current", ".half"]):
        (tmp_path / key).mkdir()
        os.utime(tmp_path / key, (age, age))
    assert node_image.outdated(tmp_path, "current") == ["oldest", "older"]


def test_a_remark_builds_no_image_anew(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def code(text: str, name: str) -> str:
        (tmp_path / f"{name}.py").write_text(text)
        return node_parts.code_of(importlib.import_module(name))

    monkeypatch.syspath_prepend(str(tmp_path))
    first = code('"""A recipe."""\n\n\ndef make(a: int) -> int:\n    """Make it."""\n    return a\n', "recipe_1")
    assert code("# A recipe in other words.\ndef make(a: int) -> int:\n    return a  # it\n", "recipe_2") == first
    assert code("from os import path\ndef make(a: int) -> int:\n    return a\n", "recipe_4") == first
    assert code("def make(a: int) -> int:\n    return a + 1\n", "recipe_3") != first


def test_layers_leave_var_and_the_binary_exists_once(tmp_path: Path) -> None:
    store = tmp_path / "var/lib/containerd"
    blob, layer = store / "io.containerd.content.v1.content/blobs/sha256/ab", store / "io.containerd.snapshotter.v1.overlayfs/snapshots/1/fs"
    for path in (blob, layer / "usr/local/bin/hyperkube", tmp_path / "usr/bin/hyperkube", tmp_path / "kind/version"):
        path.parent.mkdir(parents=True)
        path.write_text(path.name)
    node_root.share_layers(tmp_path, ["hyperkube"])
    assert (tmp_path / blob.readlink().relative_to("/")).read_text() == "ab"
    assert (tmp_path / layer.readlink().relative_to("/") / "usr/local/bin/hyperkube").samefile(tmp_path / "usr/bin/hyperkube")
