# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.transport import Pool, trust
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import names
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Registry
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attest, attestations, audit, plan
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import record as recording
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.environments import Source
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.prepare import Prepared, Request, Service, prepare
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import attached, cosign
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.keys import KeyFile
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.public import pem
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.statement import Statement, Subject
from cryptography.hazmat.primitives.asymmetric import ec
from support import images
from support.registry import FakeRegistry, serve

pytestmark = pytest.mark.slow

NOON = datetime(2026, 11, 21, 12, tzinfo=UTC)
POLICY = """
environment: prod
from: stage
keys: {ci: keys/ci.pub, ada: keys/ada.pub, bob: keys/bob.pub, eve: keys/eve.pub}
gates:
  verified: {by: [ci]}
  soak: 2h
  signatures: {by: [ci]}
  approvals: {quorum: 2, from: [ada, bob, eve], valid: 24h}
rollback: {skip: [approvals]}
"""


@dataclass
class World:
    """A registry with ``stage/hello`` and ``prod/hello``, a policy, the keys that it names, and a clock that a test moves."""

    fake: FakeRegistry
    folder: Path
    now: datetime = NOON
    keys: dict[str, KeyFile] = field(default_factory=dict)
    opened: list[Registry] = field(default_factory=list)

    def __post_init__(self) -> None:
        (self.folder / "keys").mkdir()
        for name in ("ci", "ada", "bob", "eve"):
            self.keys[name] = KeyFile(name, ec.generate_private_key(ec.SECP256R1()))
            (self.folder / f"keys/{name}.pub").write_text(pem(self.keys[name].public_key))
        (self.folder / "policy.yml").write_text(POLICY)
        self.opened.append(Registry(self.fake.host, Pool(lambda: trust(None)), scheme="http", sleep=lambda _: None))

    def connect(self, host: str) -> Registry:
        assert host == self.fake.host
        return self.opened[0]

    @property
    def ledger(self) -> Path:
        return self.folder / "prod/ledger.jsonl"

    @property
    def trust(self) -> Trust:
        return Trust({name: key.public_key for name, key in self.keys.items()})

    def image(self, *tags: str, content: str = "", repository: str = "stage/hello") -> str:
        """An index with one platform, in a repository."""
        child = {"schemaVersion": 2, "mediaType": names.MANIFEST, "layers": [], "annotations": {"content": content or tags[0]}}
        body = self.fake.add_manifest(repository, child)
        size = len(self.fake.manifests[repository, body][1])
        index = {"schemaVersion": 2, "mediaType": names.INDEX, "manifests": [{"mediaType": names.MANIFEST, "digest": body, "size": size}]}
        return self.fake.add_manifest(repository, index, *tags)

    def say(self, digest: str, kind: str, by: str = "ci", repository: str = "stage/hello", **fields: Any) -> attest.Result:
        wanted = attest.AttestationSpec(kind, f"{self.fake.host}/{repository}@{digest}", fields)
        return attest.attest([wanted], self.keys[by], self.connect, self.now)

    def soaked(self, digest: str) -> None:
        """Deployed and verified in stage two hours ago, signed by ci."""
        at, self.now = self.now, self.now - timedelta(hours=2)
        self.say(digest, "deployed", environment="stage", release="1")
        self.say(digest, "running", environment="stage", order=1, release="1", since=stamp(self.now))
        self.say(digest, "verified", environment="stage", passed=True)
        self.now = at
        cosign.sign(self.connect(self.fake.host), "stage/hello", self.connect(self.fake.host).manifest("stage/hello", digest).descriptor, self.keys["ci"])

    def request(self, version: str = "v1.4.0", source: str = "v1.4.0-rc.1", **more: Any) -> Request:
        service = Service("hello", f"{self.fake.host}/stage/hello:{source}", f"{self.fake.host}/prod/hello", (version, "latest"), more.pop("rollback", False))
        request = Request("prod", self.folder / "policy.yml", (service,), "mia", (Source("prod", self.ledger),))
        return replace(request, **more)

    def plan(self, **more: Any) -> Prepared:
        return prepare(self.request(**more), self.connect, self.now)

    def approve(self, digest: str, prepared: Prepared, *people: str) -> None:
        for person in people:
            self.say(digest, "approved", by=person, environment="prod", plan=prepared.hash, expires=stamp(self.now + timedelta(hours=8)))

    def carry(self, prepared: Prepared) -> None:
        """Imitate image_promote as far as a record can tell: put manifests, referrers and tags at the destination."""
        for (repository, digest), content in list(self.fake.manifests.items()):
            if repository == "stage/hello":
                self.fake.manifests["prod/hello", digest] = content
        for (repository, digest), blob in list(self.fake.blobs.items()):
            if repository == "stage/hello":
                self.fake.blobs["prod/hello", digest] = blob
        for change in prepared.plan["changes"]:
            self.fake.tagged |= {("prod/hello", tag): change["digest"] for tag in change["tags"]}

    def record(self, prepared: Prepared, by: str = "ci", **more: Any) -> recording.Result:
        plan.save(prepared.plan, self.folder / "plan.json")
        request = recording.Request(plan.read(self.folder / "plan.json"), self.ledger, self.trust, self.keys[by], **more)
        return recording.record(request, self.connect, self.now)

    def promote(self, digest: str, **more: Any) -> Prepared:
        """All of it, with the approvals that it needs."""
        self.soaked(digest)
        self.approve(digest, self.plan(**more), "ada", "bob")
        prepared = self.plan(**more)
        assert prepared.outcome == "allow", said(prepared)
        self.carry(prepared)
        self.record(prepared)
        return prepared


@pytest.fixture(params=[True, False], ids=["referrers by API", "referrers by tag"])
def world(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[World]:
    with serve(FakeRegistry(referrers_api=request.param)) as fake:
        world = World(fake, tmp_path)
        with world.opened[0]:
            yield world


def said(prepared: Prepared) -> dict[str, tuple[str, str]]:
    return {one["gate"]: (one["outcome"], one["reason"]) for one in prepared.plan["verdicts"]}


def stopped(prepared: Prepared) -> set[str]:
    return {gate for gate, (outcome, _) in said(prepared).items() if outcome != "allow"}


def test_a_promotion_from_candidate_to_record(world: World) -> None:
    digest = world.image("v1.4.0-rc.1")
    first = world.plan()
    assert (first.outcome, stopped(first)) == ("deny", {"upstream", "verified", "soak", "signatures", "approvals"})
    world.soaked(digest)
    second = world.plan()
    assert (second.hash, stopped(second)) == (first.hash, {"approvals"})
    world.approve(digest, second, "ada")
    assert "1 of 2 approvals (ada)" in said(world.plan())["approvals"][1]
    world.approve(digest, second, "bob")
    third = world.plan()
    assert (third.hash, third.outcome, third.next_time) == (first.hash, "allow", "")
    assert [one["by"] for one in third.plan["approvals"]] == ["ada", "bob"]
    assert third.images == (
        {"source": f"{world.fake.host}/stage/hello@{digest}", "destination": f"{world.fake.host}/prod/hello", "tags": ["v1.4.0", "latest"]},
    )
    world.carry(third)
    result = world.record(third, containers={"hello": {"web": digest}})
    assert result.changed
    verified = audit.verify(world.ledger, "prod", world.trust, world.connect)
    assert [(line["version"], line["digest"], line["signer"], line["plan"]) for line in verified.lines] == [("v1.4.0", digest, "ci", first.hash)]
    assert verified.head == result.head


@pytest.mark.parametrize(
    ("built_for", "nodes", "is_denied"),
    [
        (["linux/arm64"], ["amd64"], True),
        (["linux/amd64"], ["arm64"], True),
        (["windows/amd64", "linux/arm64", "unknown/unknown"], ["amd64"], True),
        (["linux/amd64", "linux/arm64"], ["arm64"], False),
        (["linux/arm64"], ["amd64", "arm64"], False),
        (["linux/arm64"], [], False),
        (["linux/"], ["amd64"], False),
    ],
)
def test_an_image_that_no_node_runs_is_denied(world: World, built_for: list[str], nodes: list[str], is_denied: bool) -> None:
    entries = []
    for name in built_for:
        platform = dict(zip(("os", "architecture"), name.split("/"), strict=True))
        config = images.blob(world.fake, "stage/hello", json.dumps(platform).encode(), images.CONFIG)
        manifest = {"schemaVersion": 2, "mediaType": images.MANIFEST, "config": config, "layers": []}
        digest = world.fake.add_manifest("stage/hello", manifest, "v1.4.0-rc.1")
        entries.append(images.described(world.fake, "stage/hello", digest) | {"platform": platform})
    if len(entries) > 1:
        index = {"schemaVersion": 2, "mediaType": images.INDEX, "manifests": entries}
        world.fake.add_manifest("stage/hello", index, "v1.4.0-rc.1")
    assert ("nodes" in stopped(world.plan(architectures=nodes))) == is_denied


def test_a_second_run_records_nothing_more(world: World) -> None:
    prepared = world.promote(world.image("v1.4.0-rc.1"))
    before = world.ledger.read_bytes()
    world.now += timedelta(hours=1)
    again = world.record(prepared)
    assert (again.changed, world.ledger.read_bytes()) == (False, before)


def test_a_record_that_was_cut_short_is_finished_with_the_same_statement(world: World) -> None:
    prepared = world.promote(world.image("v1.4.0-rc.1"))
    for store in (world.fake.manifests, world.fake.blobs):
        for key in [key for key in store if key[0] == "prod/hello"]:
            del store[key]  # type: ignore[attr-defined]
    world.fake.tagged = {key: value for key, value in world.fake.tagged.items() if key[0] != "prod/hello"}
    world.carry(prepared)
    with pytest.raises(Conflict, match="line 1 is not attached to"):
        audit.verify(world.ledger, "prod", world.trust, world.connect)
    world.now += timedelta(hours=1)
    assert world.record(prepared).changed
    assert len(audit.verify(world.ledger, "prod", world.trust, world.connect).lines) == 1


def test_a_soak_defers_and_says_when(world: World) -> None:
    digest = world.image("v1.4.0-rc.1")
    world.soaked(digest)
    world.now -= timedelta(minutes=30)
    world.approve(digest, world.plan(), "ada", "bob")
    prepared = world.plan()
    assert (prepared.outcome, stopped(prepared), prepared.next_time) == ("defer", {"soak"}, "2026-11-21T12:00:00Z")


def test_a_saved_plan_holds_or_says_what_changed(world: World) -> None:
    digest = world.image("v1.4.0-rc.1")
    world.soaked(digest)
    first = world.plan()
    plan.save(first.plan, world.folder / "plan.json")
    saved = plan.read(world.folder / "plan.json")
    world.approve(digest, first, "ada", "bob")
    assert world.plan(saved=saved).outcome == "allow"
    (world.folder / "policy.yml").write_text(POLICY.replace("2h", "1h"))
    world.fake.tagged["prod/hello", "latest"] = world.image("v1.3.0", repository="prod/hello")
    moved = world.image("v1.4.0-rc.1", content="another")
    found = world.plan(saved=saved)
    assert found.outcome == "deny"
    assert [text.partition(" ")[0] for text in found.changed_since] == ["the", "hello:", "hello:"]
    assert f"had the digest {digest} and now has {moved}" in " ".join(found.changed_since)
    assert "changed since it was planned: the policy was" in next(one["reason"] for one in found.plan["verdicts"] if one["gate"] == "plan")


def test_a_plan_whose_run_failed_after_the_tags_can_be_carried_out_again(world: World) -> None:
    digest = world.image("v1.4.0-rc.1")
    world.soaked(digest)
    first = world.plan()
    plan.save(first.plan, world.folder / "plan.json")
    world.approve(digest, first, "ada", "bob")
    world.carry(first)
    again = world.plan(saved=plan.read(world.folder / "plan.json"))
    assert (again.outcome, again.hash, again.changed_since) == ("allow", first.hash, ())


def test_a_killed_run_is_gone_on_with_under_the_approvals_of_its_plan(world: World) -> None:
    digest = world.image("v1.4.0-rc.1")
    world.soaked(digest)
    first = world.plan(manifests="- 1\n+ 2")
    world.approve(digest, first, "ada", "bob")
    plan.save(first.plan, world.folder / "plan.json")
    begun = plan.read(world.folder / "plan.json")
    world.carry(first)

    assert world.plan(manifests="- 1\n+ 2").outcome == "deny"  # the tags stand elsewhere now, so this is another plan, which nobody approved
    again = world.plan(manifests="- 1\n+ 2", begun=begun)
    assert (again.hash, again.outcome) == (first.hash, "allow"), said(again)
    world.record(again)
    assert world.plan(begun=begun).recorded
    assert world.plan().stands


@pytest.mark.parametrize("kept", ["saved", "begun"])
def test_a_waiting_rollout_goes_on_with_the_approvals_of_its_plan(world: World, kept: str) -> None:
    digest = world.image("v1.4.0-rc.1")
    world.soaked(digest)
    first = world.plan(manifests="- 1\n+ 2")
    world.approve(digest, first, "ada", "bob")
    plan.save(first.plan, world.folder / "plan.json")
    world.carry(first)
    rest = {"manifests": "- 1\n- weight: 5\n+ 2", kept: plan.read(world.folder / "plan.json")}
    assert world.plan(**rest).outcome == "deny"
    again = world.plan(**rest, rolling_out=True)
    assert (again.hash, again.outcome) == (first.hash, "allow"), said(again)


def test_what_an_earlier_run_planned_is_not_gone_on_with_if_it_no_longer_holds(world: World) -> None:
    digest = world.image("v1.4.0-rc.1")
    world.soaked(digest)
    first = world.plan()
    world.approve(digest, first, "ada", "bob")
    plan.save(first.plan, world.folder / "plan.json")
    begun = plan.read(world.folder / "plan.json")
    assert world.plan(begun=begun).outcome == "allow"
    for other in (world.plan(begun=begun, manifests="+ 3"), world.plan(begun=begun, requester="bob"), world.plan(begun=begun, version="v1.4.1")):
        assert other.hash != first.hash
        assert other.outcome == "deny"


def test_what_stands_needs_no_gate_until_it_is_rejected(world: World) -> None:
    digest = world.image("v1.4.0-rc.1")
    assert not world.plan().stands
    world.promote(digest)
    again = world.plan()
    assert (again.stands, again.outcome) == (True, "deny")  # for its approvals were for the plan before
    assert not world.plan(manifests="+ replicas: 3").stands
    world.say(digest, "rejected", "ci", reason="loses orders")
    assert not world.plan().stands


def test_a_plan_is_good_for_one_promotion(world: World) -> None:
    prepared = world.promote(world.image("v1.4.0-rc.1"))
    saved = plan.read(world.folder / "plan.json")
    assert world.plan(saved=saved).recorded
    # Somebody goes elsewhere and comes back: the old approvals are for a plan that was carried out.
    assert world.plan().hash != prepared.hash


def test_a_rollback_is_a_promotion_of_a_recorded_release(world: World) -> None:
    old = world.image("v1.4.0-rc.1")
    world.promote(old)
    world.now += timedelta(days=1)
    new = world.image("v1.5.0-rc.1")
    world.promote(new, version="v1.5.0", source="v1.5.0-rc.1")
    world.now += timedelta(days=1)
    forward = world.plan()
    assert "is older than the running v1.5.0" in said(forward)["versions"][1]
    back = world.plan(rollback=True)
    assert back.outcome == "allow", said(back)
    world.carry(back)
    assert world.record(back).changed
    assert [line["version"] for line in audit.verify(world.ledger, "prod", world.trust, world.connect).lines] == ["v1.4.0", "v1.5.0", "v1.4.0"]


@pytest.mark.parametrize("behind", [timedelta(seconds=1), timedelta(hours=5), timedelta(days=400)], ids=["a second", "five hours", "more than a year"])
def test_a_clock_that_was_put_back_stops_no_promotion(world: World, behind: timedelta) -> None:
    world.promote(world.image("v1.4.0-rc.1"))
    world.now -= behind
    world.promote(world.image("v1.5.0-rc.1"), version="v1.5.0", source="v1.5.0-rc.1")
    assert "is older than the running v1.5.0" in said(world.plan())["versions"][1]
    world.now += timedelta(minutes=1)
    world.promote(world.image("v1.6.0-rc.1"), version="v1.6.0", source="v1.6.0-rc.1")
    assert [line["version"] for line in audit.verify(world.ledger, "prod", world.trust, world.connect).lines] == ["v1.4.0", "v1.5.0", "v1.6.0"]
    back = world.plan(version="v1.5.0", source="v1.5.0-rc.1", rollback=True)
    assert back.outcome == "allow", said(back)


def test_a_rollback_goes_to_no_rejected_and_no_unrecorded_digest(world: World) -> None:
    old = world.image("v1.4.0-rc.1")
    world.promote(old)
    world.now += timedelta(days=1)
    world.promote(world.image("v1.5.0-rc.1"), version="v1.5.0", source="v1.5.0-rc.1")
    world.say(old, "rejected", by="ada", repository="prod/hello", reason="loses orders")
    back = world.plan(rollback=True)
    assert (back.outcome, stopped(back)) == ("deny", {"rejected"})
    assert "by ada: loses orders" in said(back)["rejected"][1]
    world.image("v1.3.0-rc.1")
    never = world.plan(version="v1.3.0", source="v1.3.0-rc.1", rollback=True)
    assert "was never promoted to prod" in said(never)["versions"][1]


@pytest.mark.parametrize("path", ["/referrers/|sha256-", "/tags/list"])
def test_a_registry_that_does_not_answer_makes_things_unknown_not_absent(world: World, path: str) -> None:
    from support.registry import Fault

    digest = world.image("v1.4.0-rc.1")
    world.soaked(digest)
    world.approve(digest, world.plan(), "ada", "bob")
    assert world.plan().outcome == "allow"
    world.fake.faults.append(Fault("GET", path, 503, times=10_000))
    prepared = world.plan()
    assert prepared.outcome == "deny"
    assert any("could not be read" in reason for _, reason in said(prepared).values())


def test_a_statement_that_cannot_be_fetched_may_be_a_rejection(world: World) -> None:
    digest = world.image("v1.4.0-rc.1")
    world.soaked(digest)
    world.approve(digest, world.plan(), "ada", "bob")
    world.say(digest, "rejected", by="eve", reason="leaks")
    for key, blob in list(world.fake.blobs.items()):
        if b"dsseEnvelope" in blob and b"rejected" in _payload(blob):
            del world.fake.blobs[key]
    prepared = world.plan()
    assert {"rejected", "verified", "approvals"} <= stopped(prepared)


@pytest.mark.parametrize(
    ("kind", "required", "outcome"),
    [
        ("https://spdx.dev/Document", "scanned", "allow"),
        ("https://spdx.dev/Document", "sbom", "deny"),
        ("https://openvex.dev/ns/v0.2.0", "scanned", "deny"),
        ("https://cosign.sigstore.dev/attestation/vuln/v1", "scanned", "deny"),
        ("https://cosign.sigstore.dev/attestation/vuln/v1", "deployed", "allow"),
    ],
)
def test_too_large_an_attachment_denies_only_if_needed(world, monkeypatch, kind, required, outcome) -> None:
    gate = f"  attestations: [{{type: {required}}}]\n"
    (world.folder / "policy.yml").write_text(POLICY.replace("  soak:", f"{gate}  soak:"))
    digest, registry = world.image("v1.4.0-rc.1"), world.connect(world.fake.host)
    world.soaked(digest)
    world.say(digest, "scanned", scanner="grype", findings=[])
    before = world.plan()
    world.approve(digest, before, "ada", "bob")
    subject = registry.manifest("stage/hello", digest).descriptor
    large = Statement(kind, (Subject("hello", subject.digest),), {"padding": "x" * 20_000})
    attached.attach(registry, "stage/hello", subject, large, world.keys["ci"])
    monkeypatch.setattr(attached.discovery, "_LARGEST", 10_000)
    after = world.plan()
    assert (after.outcome, after.hash) == (outcome, before.hash)
    assert "the limit is 10000" in (" ".join(after.ignored) if outcome == "allow" else said(after)["attestations"][1])


def test_a_tampered_ledger_stops_promotion_and_record(world: World) -> None:
    prepared = world.promote(world.image("v1.4.0-rc.1"))
    world.ledger.write_text(world.ledger.read_text().replace('"sequence":1', '"sequence":2'))
    after = world.plan()
    assert "its content was changed" in said(after)["versions"][1]
    with pytest.raises(Conflict, match=r"line 1: its content was changed.*nothing was recorded"):
        world.record(prepared)
    with pytest.raises(Conflict, match="line 1: its content was changed"):
        audit.verify(world.ledger, "prod", world.trust)


def test_lines_cut_off_at_the_end_are_missed_in_the_registry(world: World) -> None:
    world.promote(world.image("v1.4.0-rc.1"))
    world.now += timedelta(days=1)
    world.promote(world.image("v1.5.0-rc.1"), version="v1.5.0", source="v1.5.0-rc.1")
    world.ledger.write_bytes(world.ledger.read_bytes().splitlines(keepends=True)[0])
    assert len(audit.verify(world.ledger, "prod", world.trust).lines) == 1
    with pytest.raises(Conflict, match="missing in the ledger: lines were cut off"):
        audit.verify(world.ledger, "prod", world.trust, world.connect)


def test_what_is_said_twice_is_there_once(world: World) -> None:
    digest = world.image("v1.4.0-rc.1")
    for kind, fields, again in (
        ("built", {"revision": "abc", "source": "git", "builder": "ci"}, False),
        ("deployed", {"environment": "stage", "release": "1"}, False),
        ("rejected", {"reason": "bad"}, False),
        ("approved", {"environment": "prod", "plan": digest, "expires": "2026-11-22T00:00:00Z"}, False),
        ("verified", {"environment": "stage", "passed": True}, True),
        ("tested", {"suite": "unit", "passed": True}, True),
    ):
        assert world.say(digest, kind, **fields).changed
        world.now += timedelta(minutes=1)
        assert world.say(digest, kind, **fields).changed is again, kind
    assert world.say(digest, "approved", environment="prod", plan=digest, expires="2026-11-23T00:00:00Z").changed, "for longer"
    assert world.say(digest, "approved", by="ada", environment="prod", plan=digest, expires="2026-11-22T00:00:00Z").changed, "by another"


def test_an_image_that_was_built_before_gets_its_result_once(world: World) -> None:
    image = f"{world.fake.host}/stage/hello@{world.image('v1.4.0-rc.1')}"
    wanted = [attest.AttestationSpec("tested", image, {"suite": "unit", "passed": True}, once=True)]
    assert [attest.attest(wanted, world.keys[by], world.connect, world.now).changed for by in ("ada", "ci", "ci")] == [True, True, False]


@pytest.mark.parametrize(
    ("change", "problem"),
    [
        ({"environment": "dev"}, "is the policy of 'prod', but the promotion is to 'dev'"),
        ({"services": ()}, "services is empty"),
        ({"sources": ()}, "environments has no ledger for prod"),
        ({"services": (Service("a", "x.io/a:v1", "x.io/a:v1", ("v1.0.0",)),)}, "write the destination as registry/repository"),
        ({"services": (Service("a", "x.io/a:v1", "x.io/a", ("latest",)),)}, "none of its tags (latest) is a version"),
        ({"services": (Service("a", "x.io/a:v1", "x.io/a", ("v1.0.0", "v1.0.1")),)}, "are 2 versions of one image"),
        ({"services": (Service("a", "hello:v1", "x.io/a", ("v1.0.0",)),)}, "is not a full image reference"),
        ({"services": (Service("a", "x.io/a:v1", "x.io/a", ("v1.0.0+1",)),)}, "'+' is written '_' in tags"),
    ],
)
def test_bad_input_is_refused_before_anything_is_read(world: World, change: dict[str, Any], problem: str) -> None:
    with pytest.raises(InvalidInput, match=re.escape(problem)):
        world.plan(**change)
    assert world.fake.requests == []


def _payload(blob: bytes) -> bytes:
    import base64

    return base64.b64decode(json.loads(blob)["dsseEnvelope"]["payload"])


# --- whose word counts


def count_only(world: World, records: str = "", upstream: str = "") -> None:
    text = POLICY.replace("gates:\n", f"gates:\n  upstream: {{by: [{upstream}]}}\n") if upstream else POLICY
    (world.folder / "policy.yml").write_text(text + (f"records: {{by: [{records}]}}\n" if records else ""))


def promoted(world: World, digest: str, by: str) -> None:
    """A record as anybody can make one who has a key, without our modules."""
    nothing: dict[str, Any] = {"gates": [], "approvals": [], "before": {}, "after": {"service": "hello", "version": "v1.3.0"}}
    predicate = attestations.predicate("promoted", {"environment": "prod", "plan": "sha256:" + "0" * 64, **nothing}, by, world.now)
    registry = world.connect(world.fake.host)
    subject = registry.manifest("stage/hello", digest).descriptor
    statement = Statement(attestations.predicate_type("promoted"), (Subject("stage/hello", subject.digest),), predicate)
    attached.attach(registry, "stage/hello", subject, statement, world.keys[by])


def test_a_forged_record_opens_no_way_back(world: World) -> None:
    """Approvers also hold a key of the policy. A rollback skips verification and soak, so such a key must not enable one."""
    count_only(world, records="ci")
    digest = world.image("v1.3.0")
    promoted(world, digest, by="eve")
    asked = world.plan(version="v1.3.0", source="v1.3.0", rollback=True)
    assert [(one["gate"], one["code"]) for one in asked.plan["verdicts"] if one["outcome"] == "deny" and one["gate"] in ("upstream", "versions")] == [
        ("upstream", "skipped"),
        ("versions", "not_recorded"),
    ]
    assert any("eve may not state 'promoted' for prod" in text for text in asked.ignored)
    promoted(world, digest, by="ci")
    asked = world.plan(version="v1.3.0", source="v1.3.0", rollback=True)
    assert not [one for one in asked.plan["verdicts"] if one["outcome"] == "deny" and one["gate"] in ("upstream", "versions")]


def test_only_those_of_upstream_say_what_runs_there(world: World) -> None:
    count_only(world, upstream="ci")
    digest = world.image("v1.4.0-rc.1")
    world.say(digest, "deployed", by="eve", environment="stage", release="1")
    found = {one["gate"]: one["code"] for one in world.plan().plan["verdicts"]}
    assert found["upstream"] == "skipped"
    world.say(digest, "deployed", by="ci", environment="stage", release="1")
    found = {one["gate"]: one["code"] for one in world.plan().plan["verdicts"]}
    assert found["upstream"] == "ok"


def test_a_ledger_holds_lines_of_those_who_may_write_them(world: World) -> None:
    digest = world.image("v1.4.0-rc.1")
    world.soaked(digest)
    prepared = world.plan()
    world.carry(prepared)
    assert world.record(prepared, by="eve").changed
    count_only(world, records="ci")
    again = world.plan(version="v1.5.0")
    assert again.outcome == "deny"
    assert any("which is not trusted (trusted keys: ci)" in one["reason"] for one in again.plan["verdicts"])


@pytest.mark.parametrize(("by", "says"), [("eve", "the trusted signers are ci"), ("ci", "another key has that name")])
def test_whose_record_would_not_count_writes_none(world: World, by: str, says: str) -> None:
    digest = world.image("v1.4.0-rc.1")
    world.soaked(digest)
    prepared = world.plan()
    plan.save(prepared.plan, world.folder / "plan.json")
    signer = world.keys["eve"] if by == "eve" else KeyFile("ci", ec.generate_private_key(ec.SECP256R1()))
    request = recording.Request(plan.read(world.folder / "plan.json"), world.ledger, world.trust.only({"ci"}), signer)
    with pytest.raises(InvalidInput, match=says) as caught:
        recording.record(request, world.connect, world.now)
    assert "may not write records of prod" in caught.value.message
    assert not world.ledger.exists()


@pytest.mark.parametrize("by", ["eve", "mallory"])
def test_whose_record_would_not_count_is_refused_before_anything_is_carried(world: World, by: str) -> None:
    world.soaked(world.image("v1.4.0-rc.1"))
    (world.folder / "policy.yml").write_text(POLICY + "records: {by: [ci]}\n")
    signer = world.keys["eve"] if by == "eve" else KeyFile("ci", ec.generate_private_key(ec.SECP256R1()))
    with pytest.raises(InvalidInput, match="may not write records of prod"):
        world.plan(signer=signer)
    assert world.plan(signer=world.keys["ci"]).hash == world.plan().hash


def test_a_new_digest_does_not_restart_the_grace_of_a_finding(world: World) -> None:
    (world.folder / "policy.yml").write_text("environment: prod\nkeys: {ci: keys/ci.pub}\ngates: {attestations: [{type: scanned}]}\n")
    finding = {"id": "CVE-1", "severity": "High", "package": "zlib", "fixed": "2"}
    outcomes, running = [], ""
    for minor, day in enumerate((0, 10, 25, 39, 40)):
        world.now, version = NOON + timedelta(days=day), f"v1.{minor}.0"
        digest = world.image(f"{version}-rc.1")
        if day == 10:  # the advisory appears
            world.say(running, "scanned", repository="prod/hello", scanner="grype", findings=[finding])
        world.say(digest, "scanned", scanner="grype", findings=[finding] if day else [])
        prepared, running = world.plan(version=version, source=f"{version}-rc.1"), digest
        outcomes.append(prepared.outcome)
        if prepared.outcome == "allow":
            world.carry(prepared)
            world.record(prepared)
    assert outcomes == ["allow"] * 4 + ["deny"], said(prepared)
    assert world.plan(version="v1.1.0", source="v1.1.0-rc.1", rollback=True).outcome == "allow"
