# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A ledger, a plan with its approvals, and statements in a registry as version 1 wrote them (tests/fixtures/stored).

The second line of the ledger is dated a minute before the first; the plan was made, approved and saved when there was only the first.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Registry
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import tried
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.approvals import Approvals
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import Candidate, Facts
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.pages import Survey
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations, data_facts, ledger, plan, sent, summary
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.environments import Source
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.prepare import Prepared, Request, Service, prepare
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import running
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import attached, dsse
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.statement import PAYLOAD_TYPE, Statement, Subject, decode, encode
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Document
from support import signing, stored
from support.registry import FakeRegistry, serve

THEN = datetime(2026, 11, 22, 12, tzinfo=UTC)
LEDGER = (stored.STORED / "ledger-1.jsonl").read_bytes()


@pytest.fixture
def trust(tmp_path: Path) -> Trust:
    stored.unpack(stored.read("policy-1.json"), tmp_path)
    return Trust.from_files({path.stem: path for path in (tmp_path / "keys").iterdir()})


@pytest.fixture(params=[True, False], ids=["referrers by API", "referrers by tag"])
def registry(request: pytest.FixtureRequest) -> Iterator[Registry]:
    with serve(FakeRegistry(referrers_api=request.param)) as fake, signing.connect(fake) as client:
        stored.registry(fake, "registry-1.json")
        yield client


def test_the_ledger_opens_and_goes_on(tmp_path: Path, trust: Trust) -> None:
    path = tmp_path / "ledger.jsonl"
    path.write_bytes(LEDGER)
    found = ledger.verify(path, trust, "prod")
    assert (found.problem, [one.release["version"] for one in found.records]) == ("", ["v1.4.0", "v1.5.0"])
    key = signing.key("new")
    fields = {**found.records[1].statement.predicate, "plan": "sha256:3", "before": found.records[1].release}
    said = attestations.predicate("promoted", {name: fields.get(name) for name in attestations.FIELDS["promoted"]}, "new", THEN)
    envelope = dsse.envelope(PAYLOAD_TYPE, encode(replace(found.records[1].statement, predicate=said)), key)
    ledger.append(path, [envelope], Trust({**trust.keys, "new": key.public_key}), "prod")
    assert path.read_bytes().startswith(LEDGER)


@pytest.fixture
def stage(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Source:
    """A cluster that still runs the planned image. The stored statements can't tell that, and their keys are gone."""
    services = {one.service: {"digest": one.digest} for one in plan.read(stored.STORED / "plan-1.json").plan.changes}
    monkeypatch.setattr(running, "read", lambda _: running.Running(1, [], services, {}))
    return Source("stage", None, tmp_path / "kubeconfig", "hello")


def test_an_approved_plan_is_carried_out(tmp_path: Path, trust: Trust, registry: Registry, stage: Source) -> None:
    (tmp_path / "ledger.jsonl").write_bytes(LEDGER.splitlines(keepends=True)[0])
    saved = plan.read(stored.STORED / "plan-1.json")
    assert plan.document(saved) == stored.read("plan-1.json")
    asked = tuple(Service(one.service, one.source, one.destination, tuple(one.tags)) for one in saved.plan.changes)
    sources = (Source("prod", tmp_path / "ledger.jsonl"),)
    request = Request("prod", tmp_path / "policy.yml", asked, "mia", sources, saved.plan.manifests, saved=saved)
    unknown = prepare(request, lambda host: registry, THEN + timedelta(hours=1))
    assert (unknown.hash, [one["code"] for one in unknown.plan["verdicts"] if one["outcome"] != "allow"]) == (saved.plan.hash, ["end_unknown"])
    found: Prepared = prepare(replace(request, sources=(*sources, stage)), lambda host: registry, THEN + timedelta(hours=1))
    assert (found.outcome, found.changed_since, found.hash) == ("allow", (), saved.plan.hash)


@pytest.mark.parametrize("invented", ["", "\n+ controller-uid: 5"], ids=["the same dry run", "a new Job"])
def test_a_plan_of_a_dry_run_keeps_its_approvals_or_says_why_not(tmp_path: Path, trust: Trust, registry: Registry, stage: Source, invented: str) -> None:
    (tmp_path / "ledger.jsonl").write_bytes(LEDGER.splitlines(keepends=True)[0])
    saved = plan.read(stored.STORED / "plan-1.json")
    asked = tuple(Service(one.service, one.source, one.destination, tuple(one.tags)) for one in saved.plan.changes)
    request = Request(
        "prod", tmp_path / "policy.yml", asked, "mia", (Source("prod", tmp_path / "ledger.jsonl"), stage), saved.plan.manifests + invented, sent=[]
    )
    kept: Any = SimpleNamespace(saved=saved, begun=None)
    as_file, waiting = (
        prepare(each, lambda host: registry, THEN + timedelta(hours=1)) for each in (replace(request, saved=saved), replace(request, kept=kept))
    )
    for found, said in ((as_file, as_file.changed_since), (waiting, waiting.replaces)):
        assert (found.outcome, found.hash == saved.plan.hash) == (("deny", False) if invented else ("allow", True))
        assert ["new approvals" in text for text in said] == ([True] if invented else [])


def test_a_plan_of_sent_manifests_opens_with_its_summary() -> None:
    saved = plan.read(stored.STORED / "plan-2.json")
    assert plan.document(saved) == stored.read("plan-2.json")
    told = dict(summary.rows(saved.plan, sent.pairs(saved.plan.manifests)))
    assert (told["variables"], told["changes"]) == ("hello: changed MODE", "Deployment hello (replicas)")


def test_statements_are_facts(tmp_path: Path, trust: Trust, registry: Registry) -> None:
    (tmp_path / "ledger.jsonl").write_bytes(LEDGER)
    recorded = ledger.verify(tmp_path / "ledger.jsonl", trust, "prod").records[0]
    found = attached.read(registry, "prod/hello", Digest.parse(recorded.digest), trust).statements
    assert recorded.statement in [one.statement for one in found]
    about = attached.read(registry, "stage/hello", Digest.parse(recorded.digest), trust).statements
    assert {fact.type for fact in attestations.facts(about)} == set(attestations.FIELDS) - {*attestations.RECORDS, "slept"}  # which sleep-1.json has
    assert attestations.problems(about) == ()


def test_a_statement_of_a_newer_release_may_be_a_rejection(registry: Registry) -> None:
    key = signing.key("new")
    subject = signing.push(registry, "stage/hello")
    said = Statement("https://slipway.platform/attestations/rejected/v2", (Subject("stage/hello", subject.digest),), {"why": "it loses orders"})
    attached.attach(registry, "stage/hello", subject, said, key)
    found = attached.read(registry, "stage/hello", subject.digest, Trust({"new": key.public_key})).statements
    with pytest.raises(Conflict, match="attestations/rejected/v2: this was written by a newer release"):
        attestations.facts(found)


def test_a_trial_with_its_verification_and_consents_opens_the_gate(tmp_path: Path) -> None:
    example = stored.read("trial-1.json")
    trust = Trust.from_files({path.stem: path for path in stored.unpack(example["keys"], tmp_path).iterdir()})
    documents = [Document("trials", name, text.encode(), "") for name, text in example["trials"].items()]
    cluster: Any = SimpleNamespace(environment="prod", read=lambda _group: documents)
    (trial,) = data_facts.TRIAL_SERIES.read(cluster, trust)
    opened = [dsse.check(dsse.parse(json.loads(text)["dsseEnvelope"]), trust) for text in example["attached"]]
    signed = [attached.Signed(decode(each.payload, each.payload_type), each.signer, "") for each in opened]
    facts = Facts(attestations.facts(signed), trials=(trial,))
    assert attestations.problems(signed) == ()

    digest = trial.predicate["services"][0]["digest"]
    (verification,) = facts.of("verified", digest)
    answers = verification.predicate["answers"]
    assert (Survey.from_json(answers).to_json(), answers[0]["pages"][2]["path"]) == (answers, "/orders")

    part = tried.Tried(frozenset({"ci"}), approvers=Approvals(2, frozenset({"ada", "bob"}), timedelta(days=1)))
    candidate = Candidate("shop", "shop", digest, "prod", "stage", "v1.0.0-rc.1", "mia", trial.predicate["plan"])
    verdict = tried.gate(part, candidate, facts, trial.time + timedelta(hours=1))
    assert (verdict.outcome, verdict.harms) == ("allow", ("loses:shop-db/orders.note", "breaks:shop:/"))
