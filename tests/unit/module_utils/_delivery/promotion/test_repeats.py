# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A year of merges, scans and nights leaves few statements, and the gates say the same of these as of all."""

from __future__ import annotations

import random
from dataclasses import replace
from datetime import UTC, datetime, timedelta

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import excuses, findings, policy, scans, soak, verified
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.evaluate import evaluate
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import Candidate, Facts, Release, Stay
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import environments, repeats, signed_specs
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.attestations import Fact

START = datetime(2027, 1, 1, tzinfo=UTC)
DIGEST, OTHER = (f"sha256:{each * 64}" for each in "ab")
CANDIDATE = Candidate("shop", "shop", DIGEST, "prod", "stage", "v1.0.0", "mia", "plan")
POLICY = """
environment: prod
from: stage
keys: {stage: stage.pub, ada: ada.pub}
gates:
  verified: {by: [stage], max_age: 2d}
  soak: 10d
  attestations: [{type: scanned, by: [stage], max_age: 2d}]
"""


class Year:
    """The statements at an image. ``rate``: of the events that break a series, in a day.

    ``trouble``: the further rate of those that leave no record: findings, failed verifications and failed releases.
    """

    def __init__(self, seed, rate, trouble=0):
        self.dice, self.rate, self.trouble = random.Random(seed), rate, trouble
        self.all, self.kept, self.elsewhere, self.findings = [], [], [], []
        self.now, self.description, self.release = START, "d0", 0
        self.porter = "stage"

    def happens(self):
        return self.dice.random() < self.rate

    def goes_wrong(self):
        return self.dice.random() < self.rate + self.trouble

    def say(self, kind, by="stage", **fields):
        self.now += timedelta(seconds=self.dice.choice([0, 1, 600]))
        fact = Fact(kind, DIGEST, "" if kind == "scanned" else "stage", self.now, by, fields, f"{len(self.all):06}")
        self.all.append(fact)
        if kind in repeats.LINKED:
            fact = replace(fact, predicate=repeats.linked(fact, [each for each in self.kept if each.type == kind]))
        self.kept.append(fact)

    def day(self, number):
        self.now = START + timedelta(days=number, hours=8)
        for _ in range(self.dice.randint(0, 3)):
            self.merge()
        if self.goes_wrong():
            found = {"id": f"CVE-{number}", "severity": "High", "package": "A", "aliases": [f"ghsa-{number}"]}
            self.findings = [each | {"fixed": "2"} for each in self.findings[-2:]]
            self.findings += [found | {"fixed": self.dice.choice(["", "2"])}]
        listed = [each | {"epss": number / 1000} for each in self.findings]
        self.say("scanned", scanner="grype", findings=listed, **{"unknown": "no database"} if self.goes_wrong() else {})
        night = {"since": stamp(START + timedelta(days=number, hours=19))}
        self.now = START + timedelta(days=number, hours=19)
        self.say("slept", self.porter, **night)
        if not self.happens():
            self.now += timedelta(hours=12)
            night |= {"until": stamp(self.now)}
            self.say("slept", self.porter, **night)

    def merge(self):
        if self.happens():
            self.release += 1
            self.now += timedelta(seconds=5)
            self.elsewhere += [Fact("deployed", OTHER, "stage", self.now, "stage", {"release": str(self.release)}, "")]
            self.now += timedelta(seconds=5)
        self.release += 2 if self.goes_wrong() else 1
        self.say("deployed", release=str(self.release))
        if self.happens():
            self.description = self.dice.choice(["d0", "d1", "d2"])
            self.say("running", order=self.release, release=str(self.release), description=self.description)
        self.say("verified", passed=not self.goes_wrong(), description=self.description)
        if self.happens():
            self.say("verified", by="ada", passed=self.dice.random() < 0.5, description=self.description)

    def tidy(self):
        gone = repeats.outdated(self.kept)
        self.kept = [each for each in self.kept if each.reference not in gone]


def said(rules, year, facts):
    """Return the verdicts for each description, and the times that they rest on."""
    facts = repeats.with_earlier_deployments(facts)
    stage = environments.Environment("stage", environments.Verified(()))
    release = environments.release_of(stage, "shop", [*facts, *year.elsewhere]) or Release("", OTHER, START)
    own = [each.time for each in facts if each.type == "deployed"]
    found = [release, [min((time for time in own if time > each.time), default=None) for each in year.elsewhere]]
    for stays in ({}, {DIGEST: Stay(START)}):
        for description in ("d0", "d1", "d2"):
            known = Facts((*facts, *year.elsewhere), releases={"stage": release}, stays=stays)
            known = signed_specs.about(rules, known, DIGEST, description)
            found += evaluate(rules, CANDIDATE, known, year.now)
            found += [verified.standing(rules.part(soak.Soak).verified, DIGEST, known, year.now)]
    # Another image has all findings that this one ever had, and is to replace it.
    every = [finding for each in year.all if each.type == "scanned" for finding in findings.read(each).findings]
    every = [replace(each, fixed="2") for each in every]
    known = Facts(tuple(facts), releases={"prod": Release("v0.9.0", DIGEST, START)})
    rule = excuses.Rule("", timedelta(days=9), (), ())
    compared = scans.Comparison(rule, frozenset({"stage"}), replace(CANDIDATE, digest=OTHER), known, year.now)
    return [*found, compared.fixes(every), *(compared.judge([each]) for each in set(every))]


@pytest.fixture
def rules(tmp_path):
    (tmp_path / "policy.yml").write_text(POLICY)
    return policy.load(tmp_path / "policy.yml", keys=False)


@pytest.mark.parametrize("seed", range(10))
def test_the_gates_say_the_same(rules, seed, monkeypatch):
    monkeypatch.setattr(repeats, "NEWEST", 1)
    year = Year(seed, [0.02, 0.1][seed % 2], [0, 0, 0.2][seed % 3])
    for day in range(36):
        year.day(day)
        if day % 4 == 3:
            year.tidy()
            assert said(rules, year, year.kept) == said(rules, year, year.all), day
    assert len(year.kept) < len(year.all) * 0.7


def test_mornings_stay_if_another_key_signs_the_nights(rules, monkeypatch):
    monkeypatch.setattr(repeats, "NEWEST", 1)
    year = Year(1, 0)
    year.porter = "ada"
    for day in range(repeats.OPEN_NIGHTS):
        year.day(day)
    year.tidy()
    assert said(rules, year, year.kept) == said(rules, year, year.all)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("rate", "trouble", "most"),
    [(0, 0, 30), (0.003, 0, 100), (0, 0.3, 40)],
    ids=["calm", "with failures and returns", "with trouble every third day"],
)
def test_a_year_leaves_few(rules, rate, trouble, most):
    year = Year(1, rate, trouble)
    for day in range(365):
        year.day(day)
        if day % 7 == 0:
            year.tidy()
    assert len(year.all) > 2000
    assert len(year.kept) < most
    assert said(rules, year, year.kept) == said(rules, year, year.all)
