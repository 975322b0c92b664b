# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Downloads fit the machine, and nothing of the user's own is changed."""

from __future__ import annotations

import itertools
import os
import platform
import random
import subprocess
import sys
from dataclasses import replace
from urllib.request import getproxies_environment

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import command, variables
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Missing, NotFound, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients import git, podman
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import download, fetch, pins
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import source
from ansible_collections.slipway.platform.plugins.module_utils._images.go import toolchain

MACHINES = [
    ("Linux", "x86_64", "linux-amd64"),
    ("Linux", "aarch64", "linux-arm64"),
    ("Darwin", "x86_64", "darwin-amd64"),
    ("Darwin", "arm64", "darwin-arm64"),
]


def imitate(monkeypatch, system, machine):
    monkeypatch.setattr(platform, "system", lambda: system)
    monkeypatch.setattr(platform, "machine", lambda: machine)


@pytest.mark.parametrize(("system", "machine", "wanted"), MACHINES)
def test_go_is_that_of_the_machine(monkeypatch, tmp_path, system, machine, wanted):
    def refuse(url, _target):
        raise NotFound(url)

    imitate(monkeypatch, system, machine)
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr(download, "save", refuse)
    with pytest.raises(Unreachable, match=rf"\.{wanted}\.zip"):
        toolchain.locate(tmp_path)


def test_a_system_without_a_pin_downloads_no_go(monkeypatch, tmp_path):
    imitate(monkeypatch, "FreeBSD", "amd64")
    monkeypatch.setenv("PATH", str(tmp_path))
    with pytest.raises(Missing, match="freebsd/amd64; put go"):
        toolchain.locate(tmp_path)


def test_no_other_system_gets_a_program_for_linux(monkeypatch):
    for system, machine in itertools.product(("Darwin", "FreeBSD"), ("x86_64", "amd64", "arm64")):
        imitate(monkeypatch, system, machine)
        assert [name for name in pins.PACKAGES if fetch.available(name)] == []


@pytest.mark.parametrize("own", [{}, {"HTTPS_PROXY": "http://proxy.test:3128"}, {"no_proxy": "a.test"}])
def test_macos_is_not_asked_for_proxies_and_variables_stay(monkeypatch, own):
    monkeypatch.setattr(os, "environ", dict(own))
    monkeypatch.setattr(sys, "platform", "darwin")
    variables.avoid_system_proxies()
    assert getproxies_environment(), "urllib would ask the system"
    assert not own or os.environ == own


def test_programs_of_administrators_are_found_with_the_path_of_a_user(monkeypatch):
    monkeypatch.setenv("PATH", "/usr/bin:/bin")
    assert command.find("chroot", "coreutils").endswith("bin/chroot")
    assert command.run(["sh", "-c", "command -v chroot"], deadline=10).stdout


def test_questions_to_git_leave_its_folder_as_it_is(tmp_path):
    def state():
        return {path: path.stat().st_ino for path in (tmp_path / ".git").rglob("*")}

    chance, names = random.Random(1), [f"file-{number}" for number in range(12)]
    for name in names:
        (tmp_path / name).write_bytes(chance.choice((b"text\n", b"\0binary")))
    commit = "git init -q && git add . && git -c user.name=a -c user.email=a@a.test commit -qm first"
    subprocess.run(["sh", "-c", commit], cwd=tmp_path, check=True)
    edited = sorted(chance.sample(names, 4))
    for name in edited:
        (tmp_path / name).write_text("changed")
    for name in names:
        os.utime(tmp_path / name, (1, 1))
    before = state()
    assert git.changed_names(tmp_path, "HEAD") == source.uncommitted(tmp_path) == edited
    assert source.identify(tmp_path, "Containerfile").dirty
    assert state() == before


@pytest.mark.parametrize("name", ["CONTAINER_HOST", "CONTAINER_CONNECTION", "STORAGE_DRIVER"])
def test_no_variable_leads_podman_to_the_users_own_containers(tmp_path, monkeypatch, name: str) -> None:
    monkeypatch.setenv(name, "the user's")
    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path))
    machine = replace(podman.detect(), runtimes=("runc",))
    inherited = command.run(["env"], deadline=10, env=podman.environment(tmp_path, machine=machine)).stdout
    assert f"\n{name}=" not in f"\n{inherited}"
