# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules of the toolbox's programs that need no container."""

from __future__ import annotations

import errno
import json
import os
import random
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold import files, generated
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import plays
from support import toolbox
from support.tree import CHECKOUT

ROUTES = """Iface Destination Gateway Flags RefCnt Use Metric Mask MTU Window IRTT
eth0 00000000 010011AC 0003 0 0 0 00000000 0 0 0
eth0 000011AC 00000000 0001 0 0 0 0000FFFF 0 0 0
"""


def test_the_image_has_each_package_that_an_environment_needs() -> None:
    rows = [line.split() for line in (CHECKOUT / "scripts/debian-packages.txt").read_text().splitlines()]
    needed = {row[0] for row in rows if row[1:2] in (["python"], ["base"], ["cluster"]) and row[0] != "#"}
    assert needed - set((toolbox.SOURCE / "Containerfile").read_text().split()) == set()


def test_every_project_gets_the_same_toolbox_and_upgrade_renews_it() -> None:
    written = {file.path: file.text for file in files.small(files.files(CHECKOUT, "shop"))}
    own = [path for path in (CHECKOUT / ".devcontainer").rglob("*") if path.is_file() and path.suffix != ".pyc"]
    texts = {str(path.relative_to(CHECKOUT)): path.read_text() for path in own}
    assert texts.items() <= written.items()
    assert all(map(generated.is_generated, texts))
    build = json.loads(texts[".devcontainer/devcontainer.json"])["build"]
    assert f".devcontainer/{build['dockerfile']}" in texts


@pytest.mark.parametrize("owner", [0, 1, 2, 501, 1000, 2**31])
def test_only_root_and_the_owner_change_places(owner: int) -> None:
    ranges = [tuple(map(int, line.split())) for line in toolbox.program("project").swapped(owner).splitlines()]
    for stored in {0, 1, 2, max(owner - 1, 0), owner, owner + 1, 65532, 2**32 - 2}:
        shown = [to + stored - start for start, to, count in ranges if start <= stored < start + count]
        assert shown == [{0: owner, owner: 0}.get(stored, stored)]


def test_the_relay_refuses_only_other_containers() -> None:
    peers = ("172.17.0.1", "172.17.0.3", "172.17.255.9", "192.168.65.1")
    assert [toolbox.program("start").is_neighbour(peer, ROUTES) for peer in peers] == [False, True, True, False]


def test_cgroup_v2_gets_controllers_once_no_process_is_left(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The stand-in follows the kernel's cgroup-v2.rst: a write takes one process, and a group with any is busy."""
    write, late, moved = Path.write_text, ["9"], []
    write(tmp_path / "cgroup.controllers", "cpu memory pids\n")
    write(tmp_path / "cgroup.procs", "1\n7\n")

    def as_the_kernel(path: Path, text: str) -> None:
        left = (tmp_path / "cgroup.procs").read_text().split()
        if path == tmp_path / "init/cgroup.procs":
            moved.append(int(text))
            write(tmp_path / "cgroup.procs", "\n".join(pid for pid in left if pid != text))
        elif left or late:
            write(tmp_path / "cgroup.procs", "\n".join(left or [late.pop()]))
            raise OSError(errno.EBUSY, "busy")
        else:
            write(path, text)

    monkeypatch.setattr(Path, "write_text", as_the_kernel)
    toolbox.program("start").delegate_cgroups(tmp_path)
    assert (moved, (tmp_path / "cgroup.subtree_control").read_text()) == ([1, 7, 9], "+cpu +memory +pids")


@pytest.mark.parametrize("seed", range(5))
def test_copies_follow_their_originals_and_spare_the_hosts_files(tmp_path: Path, seed: int) -> None:
    chance, state, copies = random.Random(seed), tmp_path / "state", tmp_path / "copies"
    public = ["local/tls/ca.crt", "local/kubeconfig", "local/reports/a b.html", "suites/lint/x.log"]
    private = ["local/tls/ca.key", "local/kind/volumes/x.log", "local/secrets/a"]
    originals: dict[str, str] = {}
    of_the_host: dict[str, str] = {}
    for step in range(1, 40):
        name, action = chance.choice([*public, *private]), chance.choice(["write", "write", "write", "delete", "host"])
        folder, texts, moment = (copies, of_the_host, 2**32) if action == "host" else (state, originals, step)
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(texts.setdefault(name, "") + str(step))
        os.utime(folder / name, (moment, moment))
        texts[name] += str(step)
        if action == "delete":
            (state / name).unlink()
            del originals[name]
        taken = toolbox.program("project").copy_out(state, copies)
        seen = {name: (copies / name).read_text() for name in (*public, *private) if (copies / name).exists()}
        assert seen == {name: text for name, text in originals.items() if name in public} | of_the_host
        assert taken == [state / name for name in sorted({*public} & {*originals} & {*of_the_host})]


def test_a_kubeconfig_with_a_login_program_stays_inside(tmp_path: Path) -> None:
    (tmp_path / "state/prod").mkdir(parents=True)
    (tmp_path / "state/prod/kubeconfig").write_text("users:\n- user:\n    exec:\n      command: python\n")
    toolbox.program("project").copy_out(tmp_path / "state", tmp_path / "copies")
    assert not (tmp_path / "copies").exists()


def test_a_verb_refuses_a_path_that_the_host_does_not_share(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("_SLIPWAY_HOST_FOLDERS", f"{tmp_path}/shop\n{tmp_path}/sources")
    for path in (f"{tmp_path}/shop/a.dump", f"{tmp_path}/sources/a", "/dev/stdout", "~/.slipway/keys/a.key"):
        assert plays.absolute(path) == os.path.expanduser(path)  # noqa: PTH111
    for path in (f"{tmp_path}/shop2/a.dump", f"{tmp_path}/shop/../a.dump"):
        with pytest.raises(InvalidInput, match="SLIPWAY_TOOLBOX_FOLDERS"):
            plays.absolute(path)
