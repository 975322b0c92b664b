# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import json
import os
import pwd
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Busy, Denied
from ansible_collections.slipway.platform.plugins.module_utils._base.lock import Holder, acquire, describe, held, holder_of, take


@pytest.fixture
def other() -> Iterator[subprocess.Popen[bytes]]:
    with subprocess.Popen([sys.executable, "-c", "input()"], stdin=subprocess.PIPE) as process:
        yield process
        process.kill()


def test_a_living_holder_is_named_with_what_to_do(tmp_path: Path, other: subprocess.Popen[bytes]) -> None:
    take(tmp_path / "lock", other.pid, "environment local")
    with pytest.raises(Busy) as caught:
        take(tmp_path / "lock", os.getpid(), "environment local")
    assert f"process {other.pid}" in caught.value.message
    assert f"kill {other.pid}" in caught.value.message


def test_the_holder_may_take_it_again(tmp_path: Path) -> None:
    take(tmp_path / "lock", os.getpid(), "environment local")
    take(tmp_path / "lock", os.getpid(), "environment local")
    assert json.loads((tmp_path / "lock").read_text())["pid"] == os.getpid()


def test_a_killed_holder_does_not_block(tmp_path: Path, other: subprocess.Popen[bytes]) -> None:
    take(tmp_path / "lock", other.pid, "environment local")
    other.kill()
    other.wait()
    take(tmp_path / "lock", os.getpid(), "environment local")
    assert json.loads((tmp_path / "lock").read_text())["pid"] == os.getpid()


def test_a_reused_process_id_is_another_process(tmp_path: Path, other: subprocess.Popen[bytes]) -> None:
    holder = holder_of(other.pid)
    assert holder is not None
    (tmp_path / "lock").write_text(json.dumps({"pid": other.pid, "started": holder.started - 1, "command": "an earlier run"}))
    take(tmp_path / "lock", os.getpid(), "environment local")
    assert json.loads((tmp_path / "lock").read_text())["pid"] == os.getpid()


@pytest.mark.parametrize("content", ["", "{", "[]", '{"pid": 1}'])
def test_what_a_crash_left_behind_holds_nothing(tmp_path: Path, content: str) -> None:
    (tmp_path / "lock").write_text(content)
    take(tmp_path / "lock", os.getpid(), "environment local")
    assert json.loads((tmp_path / "lock").read_text())["pid"] == os.getpid()


def hold(path: Path) -> subprocess.Popen[str]:
    """Another process that has locked the file, as anybody can who may read it."""
    script = "import fcntl, sys; file = open(sys.argv[1]); fcntl.flock(file, fcntl.LOCK_SH); print('held', flush=True); input()"
    process = subprocess.Popen([sys.executable, "-c", script, str(path)], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
    assert process.stdout is not None
    assert process.stdout.readline() == "held\n"
    return process


def test_a_reader_of_the_runs_lock_keeps_nobody_waiting(tmp_path: Path, other: subprocess.Popen[bytes]) -> None:
    take(tmp_path / "lock", os.getpid(), "environment local")
    assert [path for path in tmp_path.iterdir() if path.stat().st_mode & 0o077] == []
    (tmp_path / "lock").chmod(0o644)  # world-readable
    with hold(tmp_path / "lock") as reader:
        take(tmp_path / "lock", os.getpid(), "environment local")
        reader.kill()


def test_only_its_user_can_open_a_lock_also_a_world_readable_one(tmp_path: Path) -> None:
    (tmp_path / "old").touch(mode=0o644)
    for name in ("old", "new"):
        with held(tmp_path / name):
            assert (tmp_path / name).stat().st_mode & 0o777 == 0o600


def test_whoever_waits_says_once_for_whom_and_how_to_go_on(tmp_path: Path) -> None:
    (tmp_path / "lock").touch()
    told: list[str] = []
    with hold(tmp_path / "lock") as holder, (tmp_path / "lock").open() as handle:
        naps = iter([lambda: None, lambda: None, lambda: (holder.kill(), holder.wait())])
        acquire(handle, tmp_path / "lock", told.append, sleep=lambda _: next(naps)())
    (line,) = told
    user = pwd.getpwuid(os.getuid()).pw_name
    assert re.match(rf"waiting for process {holder.pid} of {user}, started \d{{4}}-\d\d-\d\d \d\d:\d\d UTC \(.*python", line)
    assert line.endswith(f"; to stop it: kill {holder.pid}")


def test_waiting_has_an_end_where_one_is_given(tmp_path: Path) -> None:
    (tmp_path / "lock").touch()
    ticks = iter(range(9))
    with hold(tmp_path / "lock") as holder, (tmp_path / "lock").open() as handle:
        with pytest.raises(Busy, match=f"locked for more than 3 s by process {holder.pid} of"):
            acquire(handle, tmp_path / "lock", seconds=3, clock=lambda: float(next(ticks)), sleep=lambda _: None)
        holder.kill()


def test_a_holders_command_neither_writes_on_the_terminal_nor_tells_a_password() -> None:
    said = describe(Holder(os.getpid(), 1, "ansible-playbook \x1b[2J site.yml -e password=hunter2"))
    assert said.endswith("(ansible-playbook \\x1b[2J site.yml)")


def test_a_lock_that_cannot_be_written_is_named_with_what_to_do() -> None:
    with pytest.raises(Denied, match=r"lock of environment dev, /sys/lock \(.+\): run it as root"):
        take(Path("/sys/lock"), os.getpid(), "environment dev")
