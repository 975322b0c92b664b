# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A ready image is refused only if it is known to fit no node."""

from __future__ import annotations

import json
import random
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import elf
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import defaults
from ansible_collections.slipway.platform.plugins.module_utils._images.copy import fitting, lockfile
from support import images
from support.registry import FakeRegistry, serve

PLATFORMS = ("linux/amd64", "linux/arm64", "linux/s390x", "windows/amd64")


@pytest.fixture(scope="module")
def registry() -> Iterator[FakeRegistry]:
    with serve() as running:
        yield running


def push(registry: FakeRegistry, repository: str, platforms: Sequence[str], tag: str = "1") -> str:
    """Push an image, or for several platforms an index."""
    entries = []
    for platform in platforms:
        named = dict(zip(("os", "architecture"), platform.split("/"), strict=True))
        config = images.blob(registry, repository, json.dumps(named).encode(), images.CONFIG)
        manifest = {"schemaVersion": 2, "mediaType": images.MANIFEST, "config": config, "layers": []}
        digest = registry.add_manifest(repository, manifest, tag)
        entries.append(images.described(registry, repository, digest) | {"platform": named})
    if len(entries) == 1:
        return digest
    return registry.add_manifest(repository, {"schemaVersion": 2, "mediaType": images.INDEX, "manifests": entries}, tag)


def check(registry: FakeRegistry, folder: Path, name: str, /, **more: Any) -> fitting.Result:
    repository = "" if "@" in name else "copy"
    image = {"image": f"{registry.host}/{name}", "repository": repository, "services": ["shop"], "digest": ""}
    params = {"images": [image], "architectures": ["amd64"], "embedded": False, "lock": str(folder / "lock.yml")}
    params |= {"refresh": [], "registry": "", "copied_from": "", "plain_http": [registry.host], **more}
    return fitting.check(defaults() | params, fitting.Machine({}, folder, "", folder / "memory"))


@pytest.mark.parametrize("seed", range(24))
def test_an_image_needs_a_platform_of_some_node(registry: FakeRegistry, tmp_path: Path, seed: int) -> None:
    chance = random.Random(seed)
    platforms, nodes = chance.sample(PLATFORMS, chance.randint(1, 2)), chance.sample(("amd64", "arm64"), seed % 3)
    digest = push(registry, f"app{seed}", platforms + chance.choice(([], ["unknown/unknown"])))
    name = f"app{seed}" + chance.choice((":1", f"@{digest}", f":other@{digest}"))
    if nodes and not {f"linux/{node}" for node in nodes}.intersection(platforms):
        with pytest.raises(InvalidInput, match=f"shop runs, is for {', '.join(sorted(platforms))}, but the nodes"):
            check(registry, tmp_path, name, architectures=nodes)
    else:
        assert [*check(registry, tmp_path, name, architectures=nodes).platforms.values()] == [sorted(platforms)]


@pytest.mark.parametrize(
    ("told", "node", "other"),
    [
        *((told, "amd64", "arm64") for told in ("x86_64", "386", "AMD64")),
        *((told, "arm64", "amd64") for told in ("aarch64", "arm")),
    ],
)
def test_a_node_takes_other_spellings_and_32_bits(registry: FakeRegistry, tmp_path: Path, told, node, other) -> None:
    repository = f"for-{told.lower()}"
    push(registry, repository, [f"linux/{told}"])
    assert [*check(registry, tmp_path, f"{repository}:1", architectures=[node]).platforms.values()] == [[f"linux/{told}"]]
    with pytest.raises(InvalidInput, match=f"the nodes are {other}"):
        check(registry, tmp_path, f"{repository}:1", architectures=[other])


def test_unknown_platforms_are_no_misfit(registry: FakeRegistry, tmp_path: Path) -> None:
    images.image(registry, "silent", "1")
    push(registry, "partly", ["linux/arm64", "/"])
    push(registry, "arm", ["linux/arm64"])
    for name, more in (("silent:1", {}), ("partly:1", {}), ("absent:1", {}), ("arm:1", {"plain_http": []})):
        assert [*check(registry, tmp_path, name, **more).platforms.values()] == [[]]


def test_it_judges_the_digest_that_the_import_takes(registry: FakeRegistry, tmp_path: Path) -> None:
    locked = push(registry, "ours/copy", ["linux/arm64"])
    push(registry, "moved", ["linux/amd64"])
    lockfile.write(tmp_path / "lock.yml", {f"{registry.host}/moved:1": locked})
    for option, remedy in (("registry", "-e refresh=shop"), ("copied_from", "the environment before")):
        with pytest.raises(InvalidInput, match=remedy):
            check(registry, tmp_path, "moved:1", **{option: f"{registry.host}/ours"})
        assert not [request for request in registry.requests if "/moved/" in str(request)]
    assert check(registry, tmp_path, "moved:1", refresh=["shop"]).platforms


def test_a_digest_is_read_only_once(registry: FakeRegistry, tmp_path: Path) -> None:
    name = f"once@{push(registry, 'once', ['linux/amd64'])}"
    first = check(registry, tmp_path, name)
    registry.requests.clear()
    assert (check(registry, tmp_path, name), list(registry.requests)) == (first, [])


def test_only_embedded_nodes_have_this_machines_emulator(registry: FakeRegistry, tmp_path: Path, monkeypatch) -> None:
    push(registry, "foreign", ["linux/arm64"])
    monkeypatch.setattr(elf, "is_refused", lambda _architecture: False)
    assert "emulator" in check(registry, tmp_path, "foreign:1", embedded=True).warnings[0]
    with pytest.raises(InvalidInput):
        check(registry, tmp_path, "foreign:1")
    monkeypatch.setattr(elf, "is_refused", lambda _architecture: True)
    with pytest.raises(InvalidInput):
        check(registry, tmp_path, "foreign:1", embedded=True)
