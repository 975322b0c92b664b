# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import os
import random
import shlex
import subprocess
import sys
import time
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import command
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, Missing
from support.waiting import until


def sh(script: str, **arguments: object) -> command.Completed:
    return command.run(["/bin/sh", "-c", script], deadline=10, **arguments)  # type: ignore[arg-type]


def alive(pid: int) -> bool:
    """Whether there is such a process that is more than an entry waiting to be read."""
    try:
        return (Path("/proc") / str(pid) / "stat").read_text().rpartition(")")[2].split()[0] != "Z"
    except (FileNotFoundError, ProcessLookupError):
        return False


def test_standard_output_is_the_result() -> None:
    assert sh("echo out; echo err >&2").stdout == "out\n"


def test_each_line_of_standard_error_is_heard_and_both_streams_are_logged(tmp_path: Path) -> None:
    heard: list[str] = []
    log = tmp_path / "log"
    sh("echo one >&2; echo out; echo two >&2", on_line=heard.append, log=log)
    assert heard == ["one", "two"]
    assert sorted(log.read_text().splitlines()) == ["one", "out", "two"]


def test_environment_and_folder_are_added(tmp_path: Path) -> None:
    assert sh('echo "$WORD $HOME" | cut -d" " -f1; pwd', env={"WORD": "hello"}, cwd=tmp_path).stdout == f"hello\n{tmp_path}\n"


def test_more_than_a_pipe_holds_goes_through_both_ways() -> None:
    content = b"x" * 2_000_000
    assert len(sh("cat", stdin=content).stdout) == len(content)


def test_a_program_need_not_read_its_input() -> None:
    assert sh("exec true", stdin=b"x" * 2_000_000).stdout == ""


@pytest.mark.parametrize(
    ("script", "status", "last"),
    [
        ("echo out; echo why >&2; exit 3", 3, ["why"]),
        ("echo only out; exit 4", 4, ["only out"]),
        ("kill -9 $$", -9, []),
        ("i=0; while [ $i -lt 60 ]; do i=$((i+1)); echo $i >&2; done; exit 1", 1, [str(n) for n in range(21, 61)]),
    ],
)
def test_a_failure_carries_status_and_last_lines(script: str, status: int, last: list[str]) -> None:
    with pytest.raises(CommandFailed) as caught:
        sh(script)
    assert caught.value.facts["status"] == status
    assert caught.value.facts["last_lines"] == last
    assert caught.value.message.startswith(f"sh ended with status {status}: /bin/sh -c")


def test_the_deadline_ends_the_program_and_its_children() -> None:
    started = time.monotonic()
    with pytest.raises(CommandFailed, match=r"did not finish within 0 s"):
        command.run(["/bin/sh", "-c", "sleep 30 & wait"], deadline=0.05)
    assert time.monotonic() - started < 5


def test_a_missing_program_names_its_package() -> None:
    with pytest.raises(Missing, match="apt-get install no-such-package"):
        command.find("no-such-program", "no-such-package")


def test_a_program_ends_with_who_started_it(tmp_path: Path) -> None:
    pid = tmp_path / "pid"
    shell = f"echo $$ >{pid}.new; mv {pid}.new {pid}; exec sleep 60"
    script = f"from {command.__name__} import run; run(['/bin/sh', '-c', '{shell}'], deadline=60)"
    with subprocess.Popen([sys.executable, "-c", script], env={**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)}) as starter:
        until(pid.exists, 10)
        starter.kill()
    until(lambda: not alive(int(pid.read_text())), 10)


def test_a_machine_without_setpriv_starts_programs_as_they_are() -> None:
    assert command.tethered(["true"], which=lambda _: None) == ["true"]


def test_podman_may_finish_what_it_began() -> None:
    assert command.tethered(["/usr/bin/podman", "run"], which=lambda name: f"/usr/bin/{name}") == ["/usr/bin/podman", "run"]
    assert command.tethered(["/usr/bin/buildah", "bud"], which=lambda name: f"/usr/bin/{name}")[0] == "/usr/bin/setpriv"


def test_a_failed_command_can_be_pasted() -> None:
    with pytest.raises(CommandFailed) as failed:
        command.run(["false", "a b", "it's"], deadline=10)
    assert shlex.split(failed.value.message.partition(": ")[2]) == ["false", "a b", "it's"]


@pytest.mark.parametrize("stream", ["", ">&2"])
def test_the_login_of_a_url_reaches_no_error_and_no_log(tmp_path, stream):
    chance = random.Random(1)
    passwords = ["S3" + "".join(chance.choices("aZ9%:@#!$&=+'()", k=chance.randint(1, 12))) for _ in range(30)]
    printed = "".join(f'E: "{chance.choice(["http", "https", "tor+http"])}://bob:{each}@mirror:81/a@b" 401\n' for each in passwords)
    heard = []
    with pytest.raises(CommandFailed) as failed:
        command.run(["sh", "-c", f"cat {stream}; exit 1"], deadline=10, stdin=printed.encode(), log=tmp_path / "log", on_line=heard.append)
    for shown in (failed.value.message, str(failed.value.facts), (tmp_path / "log").read_text()):
        assert shown.count('://mirror:81/a@b" 401') == len(passwords)
    assert "S3" not in "".join(heard)
