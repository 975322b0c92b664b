# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Walk docs/start/production.md on a real cluster, while users send requests to prod. Each test is a section of the page.

    make path-test                          all steps
    make path-test ARGS=--resume            go on with the command or check that failed
    make path-test ARGS="--from hotfix"     go on with the first command of a step; hotfix:7 names a later one
    make path-test ARGS="-k removal"        a single step; this one removes what a failure has left

Every run but the first merges your changes into the two checkouts. They are in slipway-path in the folder for temporary files, with each command's output.
"""

from __future__ import annotations

import re
import shutil
import socket
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
from path import place
from path.page import Step
from path.place import FIRST, PLACE, SECOND
from path.truth import PROD, STAGE, Environment, setting
from support import default_backups
from support.installed import PORTS
from support.load import load

pytestmark = pytest.mark.in_order

SCREEN, LAST_LINES = 40, 15
PAUSE = 30
"""The most seconds for which a restore may lose requests."""
WRITTEN = PLACE / "notes"


@pytest.fixture(scope="module")
def _checkouts(request: pytest.FixtureRequest) -> None:
    begins = request.session.items[0].name == "test_creation" and ":" not in request.config.option.begin
    (place.create if begins else place.update)()


@pytest.fixture
def step(request: pytest.FixtureRequest, _checkouts: None) -> Step:
    name, (first, _, number) = request.node.name.removeprefix("test_"), request.config.option.begin.partition(":")
    return Step(name, int(number or 0) if name == first else 0)


# --- what holds for every step


@contextmanager
def users(lose: bool = False) -> Iterator[dict[str, Any]]:
    """Send requests to prod. None may fail, unless the caller judges those that it may ``lose``."""
    with load(PROD.url, PROD.authority, "--rate=10", "--seconds=3600", "--tally-header=X-Version") as got:
        yield got
    print(f"\n users: {got['outcomes']} in {got['seconds']:.0f} s", end=" ")
    assert got["requests"] >= 5 * got["seconds"] > 0, got
    assert lose or got["failed"] == 0, got


def readable(line: str, output: str) -> None:
    """A plan fits on a screen, and a promotion ends with the address and the digest of the image."""
    words = line.split()
    if words[0] != "./slipway" or words[2] not in ("promote", "approve", "rollback", "ship"):
        return
    if words[2] == "approve" or "The promotion waits for" in output:
        assert len(output.splitlines()) <= SCREEN, f"`{line}` printed {len(output.splitlines())} lines:\n{output}"
    elif "exits with status" not in line:
        environment, end = Environment(words[1].removeprefix("local-")), "\n".join(output.splitlines()[-LAST_LINES:])
        assert environment.url in end, output
        assert environment.ask()[1]["X-Image"][:19] in end, output


def assert_printed_approvals(said: dict[str, str]) -> None:
    """The commands that opened the gate are those that the waiting promotion has printed."""
    waiting = next(output for line, output in said.items() if line.endswith("exits with status 2"))
    assert re.findall(r"\./slipway local-prod approve .*", waiting) == [line for line in said if " approve " in line], waiting


def status_is_true(step: Step, environment: Environment, service: str, version: str) -> str:
    """Compare `status` with what runs and what answers. Return its output."""
    shown = step.types(f"./slipway {environment.name} status", f"status-{environment.level}", SECOND)
    lines = [re.split(r" {2,}", line.strip()) for line in shown.splitlines()]
    head = next(cells for cells in lines if cells[:2] == ["environment", "service"])
    rows = {cells[1]: dict(zip(head, cells, strict=True)) for cells in lines if cells[0] == environment.name and len(cells) == len(head)}
    runs = environment.digests()
    assert {name: {row["digest"]} for name, row in rows.items()} == {name: {each[:19] for each in found} for name, found in runs.items()}, shown
    assert {(row["as intended"], row["healthy"]) for row in rows.values()} == {("yes", "yes")}, shown
    headers = environment.ask()[1]
    assert (rows[service]["version"], {headers["X-Image"]}) == (version, runs[service]), shown
    assert headers["X-Version"] == version.removeprefix("v").partition("-")[0]
    for name, row in rows.items():
        assert {environment.tagged(name, row["version"])} == runs[name]
    return shown


def all_is_well(step: Step, prod: str, stage: str, service: str = "notes") -> str:
    """Check both environments for these versions, and that prod's worker, job and data are there. Return the status of prod."""
    earlier = WRITTEN.read_text().split() if WRITTEN.exists() else []
    note, version = f"{step.name}-{time.time():.0f}", prod.removeprefix("v")
    PROD.ask(note)
    WRITTEN.write_text(" ".join([*earlier, note]))
    shown = status_is_true(step, PROD, service, prod)
    status_is_true(step, STAGE, service, stage)
    assert {PROD.tagged(service, "stable")} == PROD.digests()[service]
    wanted = [f"- {note} (1 words, by worker {version})", f"{len(earlier) + 2} in all, by job {version}", *(f"- {each} (" for each in earlier)]
    deadline = time.monotonic() + 180
    while missing := [each for each in wanted if each not in PROD.ask()[0]]:
        assert time.monotonic() < deadline, f"prod's page lacks {missing}:\n{PROD.ask()[0]}"
        time.sleep(2)
    return shown


# --- the steps


def test_creation(step: Step) -> None:
    said = step.walk("Create the environments")
    assert "./slipway " in "".join(said["make local-prod"].splitlines()[-LAST_LINES:])
    assert subprocess.run(["git", "status", "--porcelain"], cwd=FIRST, capture_output=True, text=True, check=True).stdout == ""
    step.types("make local", "settle", FIRST)  # the first run as the dev of its guests has changes
    again = step.types("SLIPWAY_OUTPUT=ansible make local", "again", FIRST)
    assert re.findall(r"changed=(\d+) .* skipped=", again) == ["0"], again


def test_approvals(step: Step) -> None:
    said = step.walk("Promote the first version by approvals", readable)
    assert_printed_approvals(said)
    assert "SAMPLE" in said["./slipway local scan --services-only"]
    with users():
        all_is_well(step, "v1.0.0", "v1.0.0-rc.1")
        elsewhere = step.types(".venv/bin/ansible-playbook site.yml -i local-prod", "elsewhere", SECOND)
    assert " changed=0 " in elsewhere, f"a run from another checkout changes prod:\n{elsewhere}"


def test_migration(step: Step) -> None:
    with users() as got:
        said = step.walk("Add a migration and a service", readable)
        all_is_well(step, "v2.0.0", "v2.0.0-rc.1")
    assert_printed_approvals(said)
    first, second = (re.findall(r"(?m)^==> (\S+): (\w+)", output) for line, output in said.items() if " ship " in line)
    assert ("local-prod", "try") in first or step.skipped, first
    assert set(second) == {("local-prod", "promote")}, "another checkout has repeated a step"
    assert set(PROD.digests()) == {"notes", "hello"}
    if old := got["tally"]["values"].get("1.0.0"):  # a resumed step may begin after the canary
        both = datetime.fromisoformat(old["last"]) - datetime.fromisoformat(got["tally"]["values"]["2.0.0"]["first"])
        assert both > timedelta(seconds=25), "no canary has served beside the old version"
        assert max(PROD.peaks("Requests to a version that is being rolled out", got["seconds"]), default=0) > 0, "the dashboard does not show the canary"


def test_canary(step: Step) -> None:
    with users(lose=True) as got:
        step.walk("Let the canary stop a bad version", readable)
        all_is_well(step, "v2.0.0", "v3.0.0-rc.1")
    bad = got["tally"]["values"].get("3.0.0", {"requests": 0})["requests"]
    assert got["failed"] == bad, got
    assert step.skipped or 0 < bad < got["requests"] / 4, got


def test_hotfix(step: Step) -> None:
    with users():
        step.walk("Release a hotfix while a promotion waits", readable)
        all_is_well(step, "v2.0.1", "v2.0.1-rc.1")


def test_rollback(step: Step) -> None:
    with users():
        assert_printed_approvals(step.walk("Roll back to a version", readable))
        all_is_well(step, "v1.0.0", "v2.0.1-rc.1")


def test_rotation(step: Step) -> None:
    def login(label: str) -> str:
        return step.types("./slipway local-prod psql --confirm local-prod notes -Atc 'SELECT session_user'", label, SECOND).split()[-1]

    with users():
        before = login("before")
        step.walk("Rotate the database's password")
        assert login("after") != before or step.skipped
        all_is_well(step, "v1.0.0", "v2.0.1-rc.1")


def test_restore(step: Step) -> None:
    with users(lose=True) as got:
        step.walk("Drill and restore")
        all_is_well(step, "v1.0.0", "v2.0.1-rc.1")
    if got["failed"]:
        pauses = [times for line, times in step.times.items() if line.startswith("./slipway local-prod restore")]
        assert any(began <= datetime.fromisoformat(got["first_failures"][0]["time"]) <= ended for began, ended in pauses), got
        assert got["failed_within"] <= PAUSE, got


def test_clone(step: Step) -> None:
    assert step.skipped or STAGE.migrations()
    with users():
        said = step.walk("Copy prod's data into stage")
        all_is_well(step, "v1.0.0", "v2.0.1-rc.1")
    assert "WARNING" not in "".join(said.values())
    assert not STAGE.migrations(), "the next release would leave the migration out"
    notes = re.findall(r"^- (.*) \(", STAGE.ask()[0], re.MULTILINE)
    assert len(notes) == len(WRITTEN.read_text().split()), "stage lacks notes of prod"
    assert all(re.fullmatch(r"note \d+", each) for each in notes), notes


def test_rename(step: Step) -> None:
    with users():
        step.walk("Rename the service", readable)
        shown = all_is_well(step, "v4.0.0", "v4.0.0-rc.1", "journal")
    assert set(PROD.digests()) == {"journal", "hello"}
    assert "waits for" not in shown, "v4.0.0 has overtaken the promotion of v3.0.1"
    assert "no service uses" not in shown


def test_sleep(step: Step) -> None:
    def after(line: str, _output: str) -> None:
        if line.endswith(" sleep"):
            with pytest.raises(AssertionError, match=r": (404|50\d) "):
                STAGE.ask()

    with users():
        step.walk("Put stage to sleep", after)
        all_is_well(step, "v4.0.0", "v4.0.0-rc.1", "journal")


def test_vulnerability(step: Step) -> None:
    with users():
        said = step.walk("Plant a vulnerable package")
        all_is_well(step, "v4.0.0", "v4.0.0-rc.1", "journal")
    assert re.search(r"CVE-2019-10906 .* examples/notes/requirements\.lock:\d+", "".join(said.values()))


def test_removal(step: Step) -> None:
    ports = [setting(name) for name in PORTS]
    step.walk("Remove the environments")
    for listing in (["ps", "--all", "--format={{.Names}}"], ["network", "ls", "--format={{.Name}}"]):
        assert f"slipway-{place.PROJECT}-" not in subprocess.run(["podman", *listing], capture_output=True, text=True, check=True).stdout
    for port in ports:
        with socket.socket() as probe:
            assert probe.connect_ex(("127.0.0.1", port)) != 0, f"port {port} is still open"
    assert [line for line in Path("/proc/mounts").read_text().splitlines() if str(PLACE) in line] == []
    for checkout in (FIRST, SECOND):  # the output stays
        shutil.rmtree(checkout)
        default_backups.remove(checkout)
