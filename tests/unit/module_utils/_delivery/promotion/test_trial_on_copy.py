# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The gate ``tried`` through its modules: who gets a trial, what it signs, and what the approvers must accept."""

from __future__ import annotations

import json
import random
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import DEPLOYMENT
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import policy, tried
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.approvals import Approvals
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import Candidate, Facts
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.tried import BreakingChange, ServiceTrial
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import data_facts
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store
from support import actions
from support.prod import Prod, running_prod

VERSION = "v1.0.0-rc.1"
LOSS = BreakingChange("loses:shop-db/orders.note", "the migration drops orders.note, which has 3 values")
BREAK = BreakingChange("breaks:shop:/", "the running version of shop breaks: / answers 500")
GATES = {"verified": {}, "signatures": {"by": ["ci"]}, "tried": {}, "approvals": {"quorum": 2, "from": ["ada", "bob"]}}


def workload(kind: str, name: str, secret: str = "shop-db") -> dict[str, Any]:
    component = "migration" if kind == "Job" else "service"
    own = {labels.MANAGED: "slipway", labels.NAME: "shop", labels.COMPONENT: component}
    volumes = [{"name": "db", "secret": {"secretName": secret}}]
    pod = {"metadata": {"labels": own}, "spec": {"containers": [{"name": "main", "image": name}], "volumes": volumes}}
    metadata = {"name": name, "namespace": "shop", "labels": own}
    group = "batch/v1" if kind == "Job" else "apps/v1"
    return {"apiVersion": group, "kind": kind, "metadata": metadata, "spec": {"replicas": 1, "template": pod}}


MIGRATION = workload("Job", "shop-migrate-0a")


class Shop:
    """A prod that runs a service with data, and a candidate for it."""

    def __init__(self, prod: Prod) -> None:
        self.prod, self.reach = prod, {"ca_file": prod.ca_file}
        self.set_gates(GATES)
        self.digest = prod.build(VERSION)
        self.image = f"{prod.host}/shop:{VERSION}"
        store = Store.of({**prod.store, "namespace": "kube-system"})
        assert store
        self.store = store
        namespace = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "shop"}}
        prod.kube.put("/api/v1/namespaces/shop", namespace)
        self.say("deployed", release="1")

    def set_gates(self, gates: dict[str, Any]) -> None:
        self.prod.gates(gates)
        path = self.prod.folder / "policy.yml"
        path.write_text(yaml.safe_dump(yaml.safe_load(path.read_text()) | {"from": "stage"}))

    def release(self) -> None:
        client = self.store.client
        history.finish(client, "shop", "shop", history.begin(client, "shop", "shop", [], [], 0))
        self.prod.kube.put(DEPLOYMENT.path("shop", "shop"), workload("Deployment", "shop"))

    def say(self, kind: str, **fields: Any) -> None:
        said = {"type": kind, "images": [self.image], "fields": {"environment": "stage", **fields}}
        self.prod.module("promotion_statement", statements=[said], signer=self.prod.signer("ci"), **self.reach)

    def sign(self) -> None:
        self.prod.module("image_sign", images=[self.image], signer=self.prod.signer("ci"), **self.reach)

    def promote(self, *manifests: dict[str, Any]) -> Any:
        sent = [{"before": "", "after": json.dumps(list(manifests or [MIGRATION]))}]
        return self.prod.ask(VERSION, VERSION, sent=sent)

    def verdict(self, *manifests: dict[str, Any]) -> Any:
        return next(each for each in self.promote(*manifests)["plan"]["verdicts"] if each["gate"] == "tried")

    def trial(self, **options: Any) -> Any:
        given = {"store": self.prod.store, "namespace": "shop", "policy": str(self.prod.folder / "policy.yml")}
        return actions.run("promotion_trial", **given, version=VERSION, **self.reach, **options)

    def record(self, by: str = "ci", unknown: str = "", **found: Any) -> Any:
        candidates = self.trial()["candidates"]
        results = [ServiceTrial("shop", candidates["digests"]["shop"], 4.0, **found).to_json()]
        outcome = {"plan": candidates["plan"], "finished": stamp(datetime.now(UTC)), "services": results}
        outcome |= {"unknown": unknown, "details": ["Key (mail)=(ada@example.org) is duplicated"]}
        return self.trial(outcome=outcome, signer=self.prod.signer(by))

    def approve(self, by: str, accept: str = "") -> Any:
        approve = {"plan": self.prod.waiting(version=VERSION)["plans"][0], "environment": self.prod.name}
        judged_by = {"environment": self.prod.name, "policy": str(self.prod.folder / "policy.yml")}
        options = {"approve": approve | {"accept": accept}, "judged_by": judged_by, "signer": self.prod.signer(by)}
        return actions.run("promotion_statement", **options, **self.reach)


@pytest.fixture
def unproven(tmp_path: Path) -> Iterator[Shop]:
    with running_prod(tmp_path) as prod:
        yield Shop(prod)


@pytest.fixture
def shop(unproven: Shop) -> Shop:
    unproven.release()
    unproven.sign()
    unproven.say("verified", passed=True)
    assert unproven.verdict()["code"] == "not_tried"
    return unproven


@pytest.mark.slow
def test_only_a_signed_and_verified_migration_of_data_in_use_gets_a_trial(unproven: Shop) -> None:
    shop = unproven
    assert shop.verdict()["code"] == "empty"
    shop.release()
    assert shop.verdict(workload("Deployment", "shop"))["code"] == "no_migration"
    assert shop.verdict(workload("Job", "shop-migrate-0a", "new-db"))["code"] == "no_migration"
    for lacking, supply in (("signatures", shop.sign), ("verified", lambda: shop.say("verified", passed=True))):
        assert shop.verdict()["code"] == "not_yet_trusted"
        assert "only signed and verified images" in shop.trial()["msg"], lacking
        supply()
    assert shop.verdict()["code"] == "not_tried"
    assert shop.trial()["candidates"]["definitions"] == [MIGRATION]
    shop.say("verified", passed=False)
    assert "the last verification" in shop.trial()["msg"], "the kept verdicts are not enough"


@pytest.mark.slow
def test_a_failed_migration_denies_until_a_person_has_it_tried_again(shop: Shop) -> None:
    assert "unknown" in shop.record(unknown="the node has gone")["report"]
    assert "does not count" in shop.record(by="ada")["report"]
    assert shop.verdict()["code"] == "not_tried"
    failed = shop.record(by="ada", failure="the migration failed with exit status 1")
    assert ("denies" in failed["report"], "ada@example.org" in failed["report"]) == (True, True)
    assert shop.prod.waiting()["promotions"] == [], "no schedule resumes it"
    denied = shop.promote()
    assert (denied["outcome"], denied["waits"]) == ("deny", False)
    kept = [document.content.decode() for document in shop.store.read()]
    signed = [json.dumps(fact.predicate) for fact in data_facts.TRIAL_SERIES.read(shop.store, Trust({}))]
    assert not [text for text in (*kept, *signed) if "ada@example.org" in text]
    assert shop.record()["report"] == ""
    assert shop.verdict()["reason"].endswith("the migration took 4 s")
    assert shop.verdict(workload("Job", "shop-migrate-0b"))["code"] == "not_tried", "it was for another plan"


@pytest.mark.slow
def test_approvers_must_accept_exactly_the_harm(shop: Shop) -> None:
    assert not shop.approve("ada").get("failed"), "nothing is known yet"
    told = shop.record(harms=(LOSS, BREAK))
    both = f"{BREAK.name},{LOSS.name}"
    assert [both in line for line in told["lines"] if "approve" in line] == [True, True], "ada must sign anew"
    for wrong in ("", LOSS.name, f"{both},loses:other", "all"):
        assert f"--accept {both}" in shop.approve("bob", wrong)["msg"]
    assert "1 of 2 approvals (bob); ada can give the next" in shop.approve("bob", f"{LOSS.name}, {BREAK.name}")["lines"]
    waiting = shop.verdict()
    assert (waiting["code"], LOSS.text in waiting["reason"]) == ("no_consent", True)
    assert not shop.approve("ada", both).get("failed")
    assert shop.promote()["outcome"] == "allow"


def test_the_gate_opens_only_after_a_trusted_trial_whose_harms_a_quorum_has_accepted() -> None:
    dice, now = random.Random(5), datetime(2027, 1, 1, tzinfo=UTC)
    part = tried.Tried(frozenset({"prod"}), approvers=Approvals(2, frozenset({"ada", "bob", "mia"}), timedelta(days=1)))
    candidate = Candidate("shop", "shop", "d", "prod", "stage", "v1", "mia", "p")
    opened = 0
    for _ in range(3000):
        harms = tuple(dice.sample([LOSS, BREAK], dice.randrange(3)))
        found = ServiceTrial("shop", dice.choice("ddddx"), 1.0, dice.choice(["", "", "", "failed"]), harms)
        said = {"plan": dice.choice("ppppq"), "services": [found.to_json()]}
        age = timedelta(days=dice.choice([0, 0, 6, 8, -1]))
        trial = SimpleNamespace(by=dice.choice(["prod", "prod", "ada", ""]), time=now - age, predicate=said)
        accepted = {by: dice.sample([LOSS.name, BREAK.name], dice.randrange(3)) for by in ("ada", "bob", "mia", "eve")}
        common = {"type": "approved", "digest": "d", "environment": "prod", "time": now}
        fields = {"plan": "p", "expires": stamp(now + timedelta(hours=1))}
        signed = [SimpleNamespace(**common, by=by, predicate=fields | {"accepts": accepted[by]}) for by in accepted]
        facts = Facts(tuple(signed), trials=(trial,), migrating=frozenset({"shop"}))

        is_ours = (found.digest, said["plan"], trial.by) == ("d", "p", "prod") and age.days in (0, 6)
        has_consent = all(harm.name in accepted[by] for harm in harms for by in ("ada", "bob"))
        verdict = tried.gate(part, candidate, facts, now)
        assert (verdict.outcome == "allow") == (is_ours and not found.failure and has_consent), verdict
        opened += verdict.outcome == "allow"
    assert opened > 50


@pytest.mark.parametrize(
    ("setting", "known", "rollback", "code"),
    [
        ({}, {}, True, "rollback"),
        ({}, {"same_schema": {"shop"}}, False, "not_tried"),
        ({"only_changed_schemas": True}, {"same_schema": {"shop"}}, False, "skipped"),
        ({"only_changed_schemas": True}, {"same_schema": {"mail"}}, False, "not_tried"),
        ({"skipped": {"shop"}}, {}, False, "skipped"),
        ({}, {"unknown": {"trials": "the cluster is away"}}, False, "unknown"),
    ],
)
def test_exemptions(setting: Any, known: Any, rollback: bool, code: str) -> None:
    candidate = Candidate("shop", "shop", "d", "prod", "stage", "v1", "mia", "p", rollback)
    assert tried.gate(tried.Tried(frozenset(), **setting), candidate, Facts(**known), datetime.now(UTC)).code == code


@pytest.mark.parametrize("lacking", ["verified", "signatures"])
def test_a_policy_cannot_let_unproven_images_near_the_data(tmp_path: Path, lacking: str) -> None:
    gates = {name: {} for name in ("verified", "signatures", "tried") if name != lacking}
    rules = {"environment": "prod", "from": "stage", "keys": {"ci": "ci.pub"}, "gates": gates}
    (tmp_path / "policy.yml").write_text(yaml.safe_dump(rules))
    with pytest.raises(InvalidInput, match=f"needs the gate `{lacking}`"):
        policy.load(tmp_path / "policy.yml", keys=False)
