# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The decisions of ship, against environments in memory. test_playbooks.py has the real playbooks."""

import json
import random
from contextlib import contextmanager
from dataclasses import asdict, replace
from datetime import UTC, datetime, timedelta
from types import SimpleNamespace

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._addons.scan.model import VULNERABLE, Image
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship import glance, obstacles
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.cli import environments, needs
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.cli.display import Display
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.cli.options import Options
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.cli.run import Shipment
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.cli.runner import Ran, Runner
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.commit import Checkout, Commit
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.obstacles import Needs
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.route import Hop, Route
from ansible_collections.slipway.platform.plugins.module_utils._base import hints
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock, stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.timestamps import parse
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import policy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.saved_scan import Finding
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import waiting
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Change, Plan, Saved, State, document
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Shipment as Words
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.trial_on_copy import DENIES
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.session import EnvironmentSession
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import interrupted, programs
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.handover import Handover

SERVICES = ("shop", "mail")
EVIDENCE = {"verified": {}, "attestations": [{"type": "scanned"}]}
STRICT = {**EVIDENCE, "soak": "2m", "restored": {}, "approvals": {"quorum": 1, "from": ["ada"]}}
THREE = {"stage": (["rc", "release"], EVIDENCE), "prod": (["release"], STRICT)}
SCAN = {"playbook": "scan", "before": True, "routine": True}
WAYS = [THREE, {"prod": THREE["prod"]}, {"qa": THREE["stage"], **THREE}]


class Place:
    """An environment with its folder of the registry."""

    def __init__(self, world, name):
        self.world, self.name, self.images = world, name, self
        self.session = EnvironmentSession(world.folder, "ansible-playbook", world.folder / "inventories" / name, None)
        self.tagged, self.records, self.evidence, self.plan = {}, [], {}, None
        self.runs, self.has_key, self.is_open = "", True, True
        self.verdicts, self.needs = [], Needs()

    def digests(self, services, tag):
        if not self.is_open:
            raise Denied(f"no access to {self.name}")
        return {name: f"{name}@{self.tagged[tag]}" for name in services if tag in self.tagged}

    def tags(self, _service):
        return list(self.tagged)

    def facts(self, _service, _digest, _environment, kind, _trust):
        if kind == "approved":
            return [SimpleNamespace(predicate={"plan": each}) for each in self.world.approvals()]
        if kind == "bypassed":
            return ["a bypass"] if self.world.is_bypassed else []
        if kind == "tested":
            return self.world.test_results
        if kind == "verified":
            return [SimpleNamespace(time=at, predicate={"passed": passed}) for at, passed in enumerate(self.verdicts)]
        return [SimpleNamespace(predicate={"after": each}) for each in self.records]

    def waiting(self):
        return [self.plan] if self.plan else []

    def serves(self, _services, build):
        return self.runs == self.tagged.get(build)

    def versions(self):
        return {name: each["version"] for each in self.records for name in SERVICES}

    def add_tag(self, _services, build, tag):
        self.tagged[tag] = self.tagged[build]


class World:
    def __init__(self, folder, monkeypatch, way=THREE, soak=2):
        self.folder, self.way, self.soak = folder, way, timedelta(minutes=soak)
        self.seconds, self.ended, self.approve_at, self.stop, self.verdict = 0.0, [], None, None, None
        self.untested, self.test_results, self.lacking_commits, self.changes, self.warnings = [], [], set(), [], []
        self.trial, self.found_by_trial, self.trial_report = None, None, ""
        self.is_bypassed, self.plans_of_prod = False, 0
        self.sessions, self.report, self.verbose = {}, folder / "report.log", False
        self.places = {name: Place(self, name) for name in ("dev", *way)}
        self.policies = [self._policy(name, before) for before, name in zip(self.places, way, strict=False)]
        (folder / "slipway").touch()
        self.sessions = {name: place.session for name, place in self.places.items()}
        monkeypatch.setattr(needs, "read", lambda _runner, names: {name: self.places[name].needs for name in names})
        monkeypatch.setattr(environments, "policy_file", lambda _session: folder / "policy.yml")
        monkeypatch.setattr(Checkout, "changes", lambda _checkout: self.changes)
        monkeypatch.setattr(Commit, "contains", lambda _commit, other: other not in self.lacking_commits)
        monkeypatch.setattr(interrupted, "lines", lambda *_: ())

    def _policy(self, name, before):
        for each in (name, before):
            (self.folder / "inventories" / each).mkdir(parents=True, exist_ok=True)
            (self.folder / "inventories" / each / "hosts.yml").touch()
        accept, gates = self.way[name]
        data = {"environment": name, "from": before, "keys": {"ada": "a", "ci": "c"}, "versions": {"accept": accept}}
        (self.folder / "policy.yml").write_text(yaml.safe_dump({**data, "gates": gates}))
        return policy.load(self.folder / "policy.yml", keys=False)

    def now(self):
        return datetime(2027, 1, 1, tzinfo=UTC) + timedelta(seconds=self.seconds)

    def approvals(self):
        plan = self.places["prod"].plan
        return [plan.plan.hash] if plan and self.approve_at is not None and self.approve_at <= self.seconds else []

    def ship(self, at="a", version="v1.0.0", to="prod", tags=None, **options):
        places = list(self.places.values())[: list(self.places).index(to) + 1]
        hops = list(map(Hop, places, places[1:], self.policies))
        route = Route(version, Commit(at * 40, tags or {}), SERVICES, hops, ends=to == "prod")
        clock = Clock(lambda: self.seconds, lambda more: setattr(self, "seconds", self.seconds + more), self.now)
        checkout = Checkout(self.folder, route.commit)
        return Shipment(route, checkout, self.untested, self, Options(**options), Display(clock)).run()

    def step(self, environment, playbook, variables, progress):
        self.handed = handed = Handover(warnings=self.warnings)
        status = self._play(self.places[environment], playbook, variables)
        progress("verifying")
        return Ran(status, handed)

    @contextmanager
    def aside(self, environment, playbook, variables):
        """The step takes no time of its own."""
        background = SimpleNamespace(has_started=False, seconds=5, result=lambda: None)

        def start():
            began = self.seconds
            ran = self.step(environment, playbook, variables, lambda _line: None)
            self.seconds, background.has_started, background.result = began, True, lambda: ran

        background.start = start
        yield background

    def _play(self, place, playbook, given):
        self.seconds += 5
        if "not_before" in given:
            self.seconds += max((parse(given["not_before"]) - self.now()).total_seconds(), 0)
        if playbook == "site":  # the tag comes before the release
            place.tagged[given["tag"]] = given["tag"]
        if self.stop and self.stop():
            return programs.INTERRUPTED
        if playbook == "promote" and (status := self._promote(place, given)):
            return status
        if playbook == "drill" and "version" in given and self.trial_report:
            self.handed.failure = [self.trial_report]
            return 2
        if playbook == "site":
            place.runs = given["tag"]
        elif playbook != "promote" and place.has_key:
            place.evidence[playbook, "" if playbook == "drill" else place.runs] = self.now()
        if playbook == "drill" and "version" in given:
            self.trial = self.found_by_trial
        self.ended.append((place.name, playbook, *filter(None, [given.get("version")])))
        return 0

    def _promote(self, place, given):
        before = self.places[next(each.upstream_name for each in self.policies if each.environment == place.name)]
        image, version = before.tagged[given["candidate"]], given["version"]
        changes = tuple(Change(name, f"r.io/{name}:x", image, f"r.io/{name}", version, {}) for name in SERVICES)
        plan = Plan(place.name, before.name, "mia", "", changes, State())
        place.plan = Saved(plan, "", "", ())
        verdicts = [
            {"service": "shop", "gate": gate, "code": code, "outcome": outcome, "next_time": until, "reason": "", **more}
            for gate, code, outcome, until, more in self._closed(place, before, image)
        ]
        outcome = min((each["outcome"] for each in verdicts), key=["deny", "defer"].index, default="allow")
        place.plan = Saved(plan, stamp(self.now()), outcome, verdicts, commit=given["commit"])
        if verdicts:
            self.handed.plan, self.handed.brief = document(place.plan), ["the plan"]
            return 2 if outcome == "deny" else 75
        place.tagged[version], place.runs, place.plan = image, image, None
        place.evidence["verify", image] = self.now()
        place.records.append({"version": version, "commit": given["commit"]})
        return 0

    def _closed(self, place, before, image):
        verified = before.evidence.get(("verify", image))
        if self.verdict and place.name == "prod":
            yield *self.verdict, "", {}
        if not verified:
            yield "verified", "not_verified", "defer", "", {}
        if ("scan", image) not in before.evidence:
            yield "attestations", "missing", "defer", "", {"remedy": SCAN, "lacks": ["scanned"]}
        if place.name != "prod":
            return
        self.plans_of_prod += 1
        if verified and self.now() < verified + self.soak and not self.is_bypassed:
            yield "soak", "soaking", "defer", stamp(verified + self.soak), {}
        if ("drill", "") not in place.evidence:
            yield "restored", "not_restored", "defer", "", {}
        if self.trial:
            yield "tried", self.trial[0], "defer", "", self.trial[1]
        if not self.approvals():
            yield "approvals", "quorum", "defer", "", {}


@pytest.fixture
def world(tmp_path, monkeypatch):
    return World(tmp_path, monkeypatch)


def test_it_stops_for_the_approval_and_then_waits_out_the_soak(world, capsys):
    assert world.ship() == 2
    first = [("dev", "site"), ("dev", "scan"), ("dev", "verify"), ("stage", "promote", "v1.0.0-rc.1")]
    assert world.ended == [*first, ("stage", "scan"), ("prod", "drill")]
    last = ["  approvals  ./slipway prod approve v1.0.0 --signer ada", "Then: ./slipway prod ship v1.0.0"]
    assert capsys.readouterr().out.splitlines()[-2:] == last
    world.approve_at = 0
    assert (world.ship(), world.ended[6:]) == (0, [("prod", "promote", "v1.0.0")])
    assert "Waiting for the gate soak of prod: 1 min" in capsys.readouterr().out


@pytest.mark.parametrize(
    ("approves", "bypasses", "status", "waits"),
    [(True, False, 0, True), (False, False, 2, False), (True, True, 0, False)],
)
def test_it_plans_only_once_more_and_waits_only_if_time_alone_is_missing(world, approves, bypasses, status, waits):
    assert world.ship() == 2
    began, world.plans_of_prod = world.seconds, 0
    world.approve_at, world.is_bypassed = (0 if approves else None), bypasses
    assert (world.ship(), world.plans_of_prod, world.seconds - began > 60) == (status, 1, waits)


def test_the_scan_takes_no_time_of_its_own_and_the_last_promotion_none_after_the_soak(world):
    world.approve_at = 0
    assert world.ship() == 0
    verified = {name: world.places[name].evidence["verify", "commit-aaaaaaaaaaaa"] for name in world.places}
    assert verified["dev"] == datetime(2027, 1, 1, second=10, tzinfo=UTC), "after the build and the verification"
    assert verified["prod"] == verified["stage"] + world.soak


def test_the_scan_of_a_promotion_runs_beside_its_verification_and_sees_the_new_images(world):
    assert world.ship() == 2
    evidence = world.places["stage"].evidence
    scanned = {image: at for (step, image), at in evidence.items() if step == "scan"}
    assert list(scanned) == ["commit-aaaaaaaaaaaa"]
    drilled = world.places["prod"].evidence["drill", ""]
    assert drilled - evidence["verify", "commit-aaaaaaaaaaaa"] == timedelta(seconds=10), "a promotion and the drill"


def test_the_tag_of_an_interrupted_promotion_starts_no_scan(world):
    stage = world.places["stage"]
    world.stop = lambda: ("dev", "verify") in world.ended
    assert world.ship() == programs.INTERRUPTED
    world.stop, stage.runs, stage.tagged["v1.0.0-rc.1"] = None, "another image", "commit-aaaaaaaaaaaa"
    assert world.ship() == 2
    assert [image for step, image in stage.evidence if step == "scan"] == ["commit-aaaaaaaaaaaa"]


@pytest.mark.parametrize("starts", [True, False])
def test_a_step_aside_runs_and_is_reported_only_if_it_is_started(tmp_path, starts):
    session = SimpleNamespace(project=tmp_path, playbook=lambda *_: ["sh", "-c", "echo scanned; exit 3"])
    runner = Runner({"stage": session}, Words("prod", "v1.0.0", ""), tmp_path / "ship.log")
    runner.report.touch()
    with runner.aside("stage", "scan", {}) as background:
        if starts:
            background.start()
    expected = (Ran(3, Handover()), "\n==> stage: scan.yml\nscanned\n") if starts else (None, "")
    assert (background.result(), runner.report.read_text()) == expected


@pytest.mark.parametrize("seed", range(30))
def test_interrupted_anywhere_it_converges_and_ends_no_step_twice(tmp_path, monkeypatch, seed):
    chance = random.Random(seed)
    world = World(tmp_path, monkeypatch, chance.choice(WAYS))
    world.approve_at, world.stop = 0, lambda: chance.random() < 0.3
    statuses = []
    while statuses[-1:] != [0]:
        statuses.append(world.ship())
        assert len(statuses) < 60
    assert set(statuses) <= {0, programs.INTERRUPTED}
    assert len(world.ended) == len(set(world.ended))
    assert world.places["prod"].tagged == {"v1.0.0": "commit-aaaaaaaaaaaa"}
    assert {tag for each in world.places.values() for tag in each.tagged if "rc" in tag} == {"v1.0.0-rc.1"}


@pytest.mark.parametrize("way", WAYS)
def test_a_new_commit_becomes_the_next_candidate_and_an_old_one_keeps_its_own(tmp_path, monkeypatch, capsys, way):
    world = World(tmp_path, monkeypatch, way)
    assert [world.ship(at) for at in "ab"] == [2, 2]
    assert "v1.0.0-rc.1 is not of this commit, so it becomes the next candidate, v1.0.0-rc.2" in capsys.readouterr().out
    assert world.ship("a", check=True) == 0
    assert "prod: promote v1.0.0-rc.1 to v1.0.0" in capsys.readouterr().out


@pytest.mark.parametrize(
    ("tags", "name"),
    [({"v1.0.0-rc.7": True}, "v1.0.0-rc.7"), ({"v1.0.0-rc.9": False, "v2.0.0-rc.30": True}, "v1.0.0-rc.10")],
)
def test_tags_in_git_keep_their_commits(world, tags, name):
    assert (world.ship(to="stage", tags=tags), world.ended[-1]) == (0, ("stage", "promote", name))


@pytest.mark.parametrize(
    ("given", "said"),
    [
        ({"version": "1.0.0"}, "write v1.0.0"),
        ({"version": "v2.0.0-rc.1"}, "prod: v2.0.0-rc.1 is a release candidate"),
        ({"version": "v2.0.0", "tags": {"v2.0.0": False}}, "is on another commit"),
        ({"at": "b"}, "can't be reused"),
        ({"at": "b", "version": "v0.9.0"}, "v0.9.0-rc.1 is older than v1.0.0-rc.1, which shop runs in stage"),
    ],
)
def test_a_wrong_version_is_refused_before_any_step(world, given, said):
    world.approve_at = 0
    assert world.ship() == 0
    world.ended.clear()
    with pytest.raises(InvalidInput, match=said):
        world.ship(**given)
    assert world.ended == []


def test_it_says_that_a_version_has_arrived(world, capsys):
    world.approve_at = 0
    assert (world.ship(), "has received" in capsys.readouterr().out) == (0, False)
    assert (world.ship(check=True), "prod has received v1.0.0 already" in capsys.readouterr().out) == (0, True)


def test_only_with_wait_it_stays_for_approvals_and_a_long_soak(tmp_path, monkeypatch):
    world = World(tmp_path, monkeypatch, soak=60)
    world.approve_at = 0
    assert (world.ship(), world.seconds < 100) == (75, True)
    world.approve_at = 7000
    assert (world.ship(wait=True), 7000 < world.seconds < 7100) == (0, True)


def test_a_missing_key_ends_it_with_the_command_and_its_owner_can_go_on(world, capsys):
    world.places["dev"].has_key = False
    assert world.ship() == 2
    assert "./slipway dev verify --no-rollout" in capsys.readouterr().out
    assert world.ended == [("dev", "site"), ("dev", "scan"), ("dev", "verify")]
    world.places["dev"].has_key = True
    assert (world.ship(to="stage"), world.ended.count(("dev", "site"))) == (0, 1)


TESTED = {**THREE, "prod": (["release"], {**STRICT, "attestations": [{"type": "tested"}]})}
LACKS = {
    "prod asks for a test result, but the score.yaml of mail names no tests": lambda world: world.untested.append("mail"),
    "these files differ from it: inventories/prod/all.yml": lambda world: world.changes.append("inventories/prod/all.yml"),
    "stage: no value for shop's KEY": lambda world: lacks(world, "stage", secrets="no value for shop's KEY"),
    "stage lacks mail, which prod gets only through it": lambda world: lacks(world, "stage", services=["shop"]),
    "lock has no digest for nginx:1": lambda world: lacks(world, "prod", lock="lock", unlocked_images=["nginx:1"]),
    "prod: score.yaml, line 3": lambda world: lacks(world, "prod", mistakes="score.yaml, line 3"),
}


def lacks(world, name, **what):
    world.places[name].needs = replace(world.places[name].needs, **what)


@pytest.mark.parametrize("seed", range(20))
def test_all_that_is_known_at_the_start_stops_it_in_one_list(tmp_path, monkeypatch, capsys, seed):
    chance, world = random.Random(seed), World(tmp_path, monkeypatch, TESTED)
    planted = chance.sample(sorted(LACKS), chance.randint(1, len(LACKS)))
    for cause in planted:
        LACKS[cause](world)
    assert (world.ship(check=chance.random() < 0.5), world.seconds) == (2, 0)
    listed = capsys.readouterr().out.partition("Nothing was shipped:")[2]
    assert {cause for cause in LACKS if cause in listed} == set(planted)


def test_a_lock_file_that_environments_share_is_named_once(world, capsys):
    for name in ("stage", "prod"):
        lacks(world, name, lock="lock", unlocked_images=["nginx:1"])
    assert (world.ship(), capsys.readouterr().out.count("lock has no digest")) == (2, 1)


def test_a_test_result_of_another_tool_counts(tmp_path, monkeypatch):
    world = World(tmp_path, monkeypatch, TESTED)
    assert world.ship(to="stage") == 0
    world.untested, world.test_results, world.approve_at = ["mail"], ["signed"], 0
    assert world.ship() == 0


def test_it_goes_as_far_as_its_keys_and_leaves_the_rest_to_the_next_person(world, capsys):
    lacks(world, "prod", missing_key="~/prod.key", secrets="no value for KEY")
    assert (world.ship(), world.ended[-1]) == (2, ("stage", "scan"))
    assert capsys.readouterr().out.endswith("Somebody who has it goes on with: ./slipway prod ship v1.0.0\n")
    before = world.seconds
    assert (world.ship(), world.seconds) == (2, before)
    lacks(world, "dev", missing_key="~/dev.key")
    world.places["prod"].needs, world.approve_at = Needs(), 0
    assert world.ship() == 0


def test_an_edit_between_two_steps_stops_it(world, capsys):
    world.stop = lambda: len(world.ended) == 2 and world.changes.append("shop/app.py")
    assert (world.ship(), world.ended[-1]) == (2, ("dev", "verify"))
    assert "Stopped before stage: promote" in capsys.readouterr().out


def test_it_takes_a_commit_out_of_an_environment_only_on_request(world, capsys):
    world.approve_at = 0
    assert world.ship("a") == 0
    world.lacking_commits, before = {"a" * 40}, world.seconds
    assert (world.ship("b", "v1.1.0"), world.seconds) == (2, before)
    assert "prod runs v1.0.0 from commit aaaaaaaaaaaa, which this checkout does not" in capsys.readouterr().out
    assert world.ship("b", "v1.1.0", replace=True) == 0


def test_it_asks_for_the_running_commit_of_each_repository(world, capsys):
    world.approve_at = 0
    assert world.ship("a") == 0
    for record in world.places["prod"].records:
        record["commits"] = ["c" * 40, "d" * 40]
    world.lacking_commits = {"d" * 40}
    assert world.ship("b", "v1.1.0") == 2
    assert "prod runs v1.0.0 from commit dddddddddddd, which this checkout does not" in capsys.readouterr().out


def test_it_replaces_an_approved_plan_only_on_request(tmp_path, monkeypatch, capsys):
    world = World(tmp_path, monkeypatch, soak=60)
    world.approve_at = 0
    assert (world.ship("a"), world.ship("b")) == (75, 2)
    shown = capsys.readouterr().out
    assert "git switch --detach aaaaaaaaaaaa && ./slipway prod ship v1.0.0\n" in shown
    assert (world.places["prod"].plan.commit, "ship v1.0.0 --replace" in shown) == ("a" * 40, True)
    assert (world.ship("b", replace=True), world.places["prod"].plan.commit) == (75, "b" * 40)


def test_one_drill_tries_the_version_and_its_losses_reach_the_screen(world, capsys):
    found = {"reason": "the migration drops orders.note", "harms": ["loses:db/orders.note"]}
    world.trial, world.found_by_trial = ("not_tried", {}), ("no_consent", found)
    assert world.ship() == 2
    assert [step for step in world.ended if step[0] == "prod"] == [("prod", "drill", "v1.0.0")]
    shown = capsys.readouterr().out
    assert shown.count(found["reason"]) == 1
    assert shown.count("./slipway prod approve v1.0.0 --signer ada --accept loses:db/orders.note\n") == 1


@pytest.mark.parametrize(("report", "ships"), [(f"{DENIES} v1.0.0", False), ("the outcome of the trial is unknown", True)])
def test_after_a_denied_trial_only_another_drill_helps(world, capsys, report, ships):
    world.trial, world.trial_report = ("not_tried", {}), report
    assert world.ship() == 2
    shown = capsys.readouterr().out
    assert "./slipway prod drill v1.0.0" in shown
    assert ("To go on: ./slipway prod ship" in shown) == ships


def test_approvers_see_the_locks_of_a_trial_that_needs_no_consent():
    passed = {"service": "shop", "gate": "tried", "code": "ok", "outcome": "allow", "reason": "it locks orders"}
    saved = SimpleNamespace(verdicts=[passed, passed | {"service": "mail", "code": "no_migration"}])
    assert [text for label, text in glance._gates(saved) if label == "tried"] == ["shop: it locks orders"]


def test_each_step_has_one_line_and_a_warning_and_the_plan_appear_once(world, capsys):
    world.warnings = ["shop has no probe"]
    assert world.ship() == 2
    shown = capsys.readouterr().out
    assert (shown.count("shop has no probe"), shown.count("Promotion from"), shown.count("==> ")) == (1, 1, 8)
    assert "==> dev: scan the images: done (5 s)\n" in shown
    assert "==> prod: promote v1.0.0-rc.1 to v1.0.0: waits for soak, restored, approvals (5 s)\n" in shown
    assert "waits for soak, approvals (5 s)\n" in shown, "the shown plan is that after the drill"


def test_it_tells_a_colleagues_release_from_a_missing_key(world, capsys):
    dev = world.places["dev"]
    world.stop = lambda: len(world.ended) == 1 and setattr(dev, "runs", "another")
    assert world.ship() == 2
    shown = capsys.readouterr().out
    assert ("Another release came between in dev" in shown, "key" in shown) == (True, False)
    assert world.ship(to="stage") == 0


def test_prod_needs_no_access_to_dev_once_stage_has_the_commit(world):
    world.ship(to="stage")
    world.places["dev"].is_open, world.approve_at = False, 0
    assert world.ship() == 0


@pytest.mark.parametrize(
    ("verdict", "said"),
    [
        (("rejected", "rejected", "deny"), "prod has denied v1.0.0, by: rejected"),
        (("verified", "verification_failed", "deny"), "./slipway stage verify --no-rollout"),
        (("restored", "drill_failed", "defer"), "./slipway prod drill"),
    ],
)
def test_a_denial_or_a_failed_check_is_left_to_a_person(world, capsys, verdict, said):
    world.verdict, world.approve_at = verdict, 0
    world.places["prod"].evidence["drill", ""] = world.now()
    assert (world.ship(wait=True), world.ended[-1]) == (2, ("stage", "scan"))
    assert said in capsys.readouterr().out


def denied_for_findings(world, capsys, report):
    """Return the words of each line that ship prints, if this is the report of the last scan in stage."""
    world.verdict = ("attestations", "findings", "deny")
    world.sessions["stage"].note = SimpleNamespace(state_backend={"state_dir": "state"})
    (world.folder / "state/reports").mkdir(parents=True)
    if report is not None:
        (world.folder / "state/reports/scan.json").write_text(report)
    assert world.ship() == 2
    said = capsys.readouterr().out
    assert "prod has denied v1.0.0, by: attestations" in said
    return [line.split() for line in said.splitlines()]


@pytest.mark.parametrize("seed", range(8))
def test_a_denial_for_findings_names_the_lines_to_change(world, capsys, seed):
    chance = random.Random(seed)
    blocking = Finding("CVE-2099-1", "high", "flask", fixed="2.0", version="1.0", file="shop/uv.lock", line=seed + 1)
    unfixed = [Finding(f"CVE-2098-{number}", "critical", "libc", version="2", epss=chance.random(), file="Dockerfile", line=1) for number in range(seed * 3)]
    findings = [*unfixed, blocking, replace(blocking, id="CVE-2097-1", file="")]
    chance.shuffle(findings)
    shipped = Image("shop", (), True, "commit-aaaaaaaaaaaa", VULNERABLE, findings=tuple(findings))
    other = replace(shipped, digest="commit-bbbbbbbbbbbb", findings=(replace(blocking, id="CVE-2096-1"),))
    report = json.dumps({"images": [asdict(image) for image in (other, shipped, shipped)]})

    lines = denied_for_findings(world, capsys, report)

    rows = [words for words in lines if words and words[0].startswith("CVE-")]
    assert rows[0] == ["CVE-2099-1", "flask", "1.0", f"shop/uv.lock:{seed + 1}"]
    assert {words[0] for words in rows[1:]} <= {finding.id for finding in unfixed}
    left_out = sum(int(words[0]) for words in lines if words[1:3] == ["less", "urgent"])
    assert (len(rows), len(rows) + left_out) == (min(len(unfixed) + 1, 10), len(unfixed) + 1)


@pytest.mark.parametrize("report", [None, "", "[]", "{}", '{"images": []}', '{"images": [7]}'])
def test_a_denial_for_findings_needs_no_report_of_a_scan(world, capsys, report):
    assert ["VULNERABILITY", "PACKAGE", "WHERE"] not in denied_for_findings(world, capsys, report)


def test_a_check_runs_nothing(world, capsys):
    assert (world.ship(check=True, service="shop"), world.seconds) == (0, 0)
    assert "--provision --service shop" in capsys.readouterr().out


@pytest.mark.parametrize(("verdicts", "repeats"), [([True, False], True), ([False, True], False)])
def test_it_does_not_pass_an_environment_whose_last_verification_has_failed(world, capsys, verdicts, repeats):
    world.ship()
    world.places["stage"].verdicts = verdicts
    capsys.readouterr()
    world.ship(check=True)
    assert ("stage: promote" in capsys.readouterr().out) == repeats


def test_a_plan_for_one_service_goes_on_beside_an_approved_one_for_all(world):
    prod = world.places["prod"]
    assert world.ship() == 2
    joint, world.approve_at = prod.plan, 0
    single = replace(joint, plan=replace(joint.plan, changes=joint.plan.changes[:1]), commit="b" * 40)
    route = Route("v1.0.0", Commit("b" * 40, {}), ["shop"], [Hop(world.places["stage"], prod, None, tag="v1.0.0")])

    def stops(*plans):
        prod.waiting = lambda: plans
        return bool(list(obstacles.of_approved_plans(route, route.hops, "ship")))

    assert (stops(joint), stops(joint, single)) == (True, False)
    plans = [joint.plan, single.plan]
    assert [waiting.choose(plans, "v1.0.0", service) for service in ("", "shop", "mail")] == [0, 1, 0]


def test_approving_a_version_that_does_not_wait_advises_the_option_for_a_saved_plan():
    with pytest.raises(NotFound) as refusal:
        waiting.choose([], "v1.0.0", "")
    shown = hints.with_options(refusal.value.message, "./slipway prod", "approve")
    assert shown.endswith("name a saved plan with --plan FILE")
