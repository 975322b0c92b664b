# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds without root, and for another architecture."""

from __future__ import annotations

import itertools
import os
import platform
import subprocess
from dataclasses import replace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import elf, platforms
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients import podman
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.transport import Pool, trust
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import names
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import Layout
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.push import push_layout
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Registry
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import ability, buildah, debian, services
from ansible_collections.slipway.platform.plugins.module_utils._images.builder.ability import Attempt
from support.registry import serve

REFUSED = "Error during unshare(CLONE_NEWUSER): Operation not permitted"


@pytest.mark.parametrize(
    ("attempt", "remedy"),
    [
        (Attempt("ada", ids=1), "usermod --add-subuids"),
        (Attempt("ada", ids=1001), "usermod --add-subuids"),
        (Attempt("root", REFUSED, confined=True), "--cap-add SYS_ADMIN"),
        (Attempt("ada", REFUSED, confined=True), "--privileged"),
        (Attempt("ada", REFUSED, settings={"user.max_user_namespaces": "0"}), "sysctl user.max_user_namespaces="),
        (Attempt("ada", "'overlay' is not supported over overlayfs"), "XDG_DATA_HOME"),
        (Attempt("ada", "something new"), "(something new)"),
    ],
)
def test_each_obstacle_has_its_remedy(attempt, remedy):
    assert remedy in ability.explain(attempt)
    assert ability.explain(replace(attempt, error="", ids=65537)) == ""


def test_an_ordinary_user_gets_only_folders_of_slipway(tmp_path, monkeypatch):
    monkeypatch.setattr(os, "geteuid", lambda: 1000)
    (tmp_path / "login/containers").mkdir(parents=True)
    (tmp_path / "login/containers/auth.json").write_text("{}")
    own = {"HOME": str(tmp_path), "XDG_RUNTIME_DIR": str(tmp_path / "login")}
    machine = replace(podman.detect(), runtimes=("runc",))
    given, data = podman.environment(tmp_path / "cache", own, machine), podman.data_dir(own)
    places = [given["XDG_RUNTIME_DIR"], given["XDG_DATA_HOME"], *podman.storage_conf(data).split('"')[3::2]]
    assert [place for place in places if not place.startswith(str(data))] == []
    assert "rootless_storage_path" in podman.storage_conf(data)
    assert (podman.run_dir(data) / "containers/auth.json").read_text() == "{}"


def test_the_probe_for_emulators_is_a_program(tmp_path):
    for architecture in platforms.TARGETS:
        (tmp_path / architecture).write_bytes(elf.smallest_program(architecture))
        assert elf.architecture_of(tmp_path / architecture) == architecture
    (own := tmp_path / platforms.architecture()).chmod(0o700)
    assert subprocess.run([own], check=False).returncode == 0
    assert not elf.is_refused(platforms.architecture())


def test_no_image_gets_a_program_of_another_architecture(tmp_path, monkeypatch):
    monkeypatch.setattr(debian.apt, "architecture", lambda: "amd64")
    (tmp_path / "server").write_bytes(elf.smallest_program("amd64"))
    files = [{"src": str(tmp_path / "server"), "dest": "/server"}]
    image = debian.Image.from_params({"name": "a", "repository": "a", "packages": ["tzdata"], "files": files})
    with pytest.raises(InvalidInput, match=r"is for arm64, but .*server is a program for amd64"):
        debian.build(image, tmp_path, tmp_path / "log", tmp_path / "archives", "arm64")


@pytest.mark.parametrize(("built_for", "is_earlier", "by_key"), [*itertools.product(platforms.TARGETS, *[(True, False)] * 2)])
def test_an_image_is_reused_only_for_its_architecture(tmp_path, monkeypatch, built_for, is_earlier, by_key):
    """``is_earlier``: its key lacks the architecture. ``by_key``: it has the tag with that key."""
    (source := tmp_path / "shop").mkdir()
    (source / "Containerfile").write_text("FROM scratch\n")
    service = services.Service("shop", source, "Containerfile", "", "shop", {}, "")
    with serve() as fake, Registry(fake.host, Pool(lambda: trust(None)), scheme="http") as registry:

        def request(architecture):
            access = buildah.Access(fake.host, None, None)
            return services.Request([service], {}, registry, access, dict, tmp_path, True, architecture=architecture)

        [spec] = services.unbuilt(request(built_for))
        key = spec.earlier_key if is_earlier else spec.key
        layout = Layout.create(tmp_path / "layout")
        layout.add_image({"os": "linux", "architecture": built_for}, [], {names.INPUTS: key})
        push_layout(registry, layout, "shop", [f"{spec.source.tag}-{key[:8]}" if by_key else spec.source.tag])
        for machine, named in itertools.product(platforms.TARGETS, ("", *platforms.TARGETS)):
            monkeypatch.setattr(platform, "machine", lambda machine=machine: platforms.kernel_name(machine))
            assert (services.unbuilt(request(named)) == []) == ((named or machine) == built_for)
