# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A trial tells how long a migration locks tables and fails the running version, and a long time needs consent."""

from __future__ import annotations

import itertools
import threading
from unittest import mock

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill import candidate_trial, planned
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill.downtime import Downtime, Spells
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill.sandbox_pages import ProbeResult, SandboxProber
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill.sandbox_pods import Original
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._data.schema.locks import Barred
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.tried import ServiceTrial
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import visiting
from support import site

_LEVELS = {"R": list(Barred), "W": [Barred.WRITES, Barred.ROWS], "r": [Barred.ROWS], ".": []}


def sampled(looks):
    """Take a look each second."""
    spells = Spells(mock.Mock(side_effect=looks), itertools.count().__next__)
    for _ in looks:
        spells.sample()
    return spells


@pytest.mark.parametrize(
    ("seen", "harms", "notes"),
    [
        (".R.R.R.R.R.R.", [], []),
        (".RRR.", [], ["against reads and writes for about 2 s"]),
        ("R" * 38, ["against reads and writes for about 37 s"], []),
        ("WWWWWWRR", ["against writes for about 7 s"], ["against reads and writes for about 1 s"]),
        ("r" * 10, [], ["rows of articles for about 9 s"]),
    ],
)
def test_only_a_long_lock_needs_consent(seen, harms, notes):
    looks = [[("articles", level) for level in _LEVELS[letter]] for letter in seen]
    found, told = Downtime({"db": sampled(looks)}).told()
    assert [harm.name for harm in found] == ["locks:db/articles"] * len(harms)
    assert all(text.endswith(end) for text, end in zip([*(harm.text for harm in found), *told], [*harms, *notes], strict=True))


def test_a_failed_look_is_a_gap_and_ends_no_failure():
    downtime = Downtime(failures={"news": sampled([[True], Unreachable("gone"), *[[True]] * 6, []])})
    [harm], _ = downtime.told()
    assert (harm.name, harm.text) == ("breaks:news:migration", "the running version of news fails for about 6 s during the migration")
    assert downtime.gaps() == ["some answers of news during the migration"]


@pytest.mark.parametrize(("phase", "gaps"), [("Running", []), ("Failed", ["the answers of news during the migration"])])
def test_the_running_version_is_asked_while_the_migration_runs(phase, gaps):
    asked, pod = threading.Event(), {"status": {"phase": "Running"}}
    box, twin = mock.Mock(), Original("news", "news", {})
    box.client.get.return_value = pod
    trial = candidate_trial.CandidateTrial(mock.Mock(), box, {}, {}, {}, 60, mock.Mock(services=[twin]))
    trial._running_asker = mock.Mock(watcher=lambda *_: lambda: asked.set() or True)

    def migrate(*_):
        assert asked.wait(10)
        pod["status"]["phase"] = phase

    trial._run_to_its_end = migrate
    findings = candidate_trial.Findings("news", [mock.Mock(services=["news"])])
    trial._run_watched(findings, {}, planned.Migration(twin, 60), {"news": ProbeResult()})
    assert (findings.gaps, bool(findings.downtime.failures)) == (gaps, not gaps)


def test_a_linked_page_that_begins_to_fail_is_heard(monkeypatch):
    html = {"Content-Type": "text/html"}
    pages = {"/": (200, b'<a href="/articles">Articles</a>', html), "/articles": (200, b"<h1>Pears</h1>", html)}
    with site.in_a_pod(monkeypatch) as (asker, server):
        monkeypatch.setattr(SandboxProber, "_asking", lambda *_: (asker, [site.REQUEST]))
        server.site, twin = site.Site(pages), SandboxProber(None, None, (), print)
        before = ProbeResult(survey=visiting.visit(asker, "shop", [site.REQUEST], follow_links=True))
        fails = twin.watcher("shop", before)
        assert not fails()
        server.site = site.Site(pages | {"/articles": (500, b"no such column", html)})
        assert fails()


def test_notes_are_signed_and_an_older_trial_has_none():
    signed = ServiceTrial("news", "d", 2.0, notes=("the migration locks rows of articles for about 2 s",))
    stored = signed.to_json()
    assert ServiceTrial.from_json(stored) == signed
    del stored["notes"]
    assert ServiceTrial.from_json(stored).notes == ()
