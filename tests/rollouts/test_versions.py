# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plant versions with faults, and good ones that only look suspicious, while users send requests."""

from __future__ import annotations

import functools

import pytest
from rollouts.versions import BAD, BEFORE, GOOD, SIMULATED
from rollouts.world import changed, service
from support.rows import few

VERSIONS = GOOD | BAD
ENDS = {"equal": "done", "fails 50 %": "rolled back"}
SHORT = {"requests": 100, "seconds": 10}


def played(table):
    """Return the versions that need real pods, and two of the others."""
    return [name for name in table if name not in SIMULATED] + few((name for name in table if name in SIMULATED), 2)


def failures(users):
    """List the first failed requests as text, since pytest shortens other messages."""
    return "\n".join(f"{failure['time']} {each['url']} {failure['kind']}: {failure['detail']}" for each in users.reports for failure in each["first_failures"])


@pytest.mark.parametrize("name", played(BAD))
def test_a_bad_version_is_rolled_back(name, lane, row):
    before = lane.begin_with()
    with lane.load() as users:
        done = lane.release(service(name, BAD[name]))
    row(name, done, users)
    assert done.outcome == "rolled back", done.shown
    assert max(users.share(name), users.failed / users.requests) <= 0.1
    assert lane.serving() == before


@pytest.mark.parametrize("name", played(GOOD))
def test_a_good_version_reaches_all_users(name, lane, row):
    lane.begin_with(BEFORE.get(name))
    with lane.load() as users:
        done = lane.release(service(name, GOOD[name]))
    row(name, done, users)
    assert done.outcome == "done", done.shown
    assert lane.serving() == name
    planted = {"200", "500"} if "FAILS" in GOOD[name] else {"200"}
    assert {outcome for each in users.reports for outcome in each["outcomes"]} <= planted, failures(users)


@pytest.mark.parametrize("name", ENDS)
def test_two_services_have_the_same_fate(name, lane, row, tmp_path):
    def both(version, variables=None, **rollout):
        return service(version, variables, **rollout), service(version, source=source, **rollout) | {"name": "bystander"}

    source = changed(tmp_path, ("name: suspect", "name: bystander"))
    assert lane.run("playbooks/build.yml", "--tags", "image", services=both("old")).outcome == "done"
    assert lane.release(*both("old", strategy="rolling")).outcome == "done"
    with lane.load(("suspect", "bystander")) as users:
        done = lane.release(*both("new", VERSIONS[name], **SHORT))
    row(f"{name}, with a second service", done, users)
    assert done.outcome == ENDS[name], done.shown
    assert {lane.serving(), lane.serving(name="bystander")} == {"new" if name in GOOD else "old"}


@functools.cache
def undisturbed(lane, name):
    """Return the duration of a run, and the objects after it."""
    lane.begin_with()
    with lane.load():
        done = lane.release(service(f"{name}, undisturbed", VERSIONS[name], **SHORT))
    assert done.outcome == ENDS[name], done.shown
    return done.seconds, lane.objects()


@pytest.mark.parametrize("percent", few(range(15, 100, 9), 2))  # test_run.py kills runs at nine moments, without a cluster
@pytest.mark.parametrize("name", ENDS)
def test_a_killed_run_is_completed_by_the_next(name, percent, lane, row):
    """Kill the run after a part of its time, as a pipeline's runner that goes away does."""
    seconds, objects = undisturbed(lane, name)
    before = lane.begin_with()
    with lane.load() as users:
        for attempt in range(5):
            item = service(f"{name} {percent} {attempt}", VERSIONS[name], **SHORT)
            first = lane.release(item, killed_after=seconds * percent / 100)
            if first.outcome != ENDS[name]:
                break
            seconds = first.seconds  # it was quicker this time
        done = lane.release(item)
    row(f"{name}, killed after {first.seconds:.0f} s", done, users)
    assert (first.outcome, done.outcome) == ("killed", ENDS[name]), first.shown + done.shown
    assert (lane.serving(), lane.objects()) == (done.version if name in GOOD else before, objects)
    assert name in BAD or users.failed == 0, failures(users)
