# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The registry tells what an environment runs, whatever way a version came or left: soaks end, and tags follow."""

import random
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed import task
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import policy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.evaluate import evaluate
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import Candidate
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attest, soak_times
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.environments import Environment
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.gate_facts import ImageRepository, gather
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.ledger import Verified
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.rejections import images_of
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import running
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.public import pem
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store
from cryptography.hazmat.primitives import serialization as form
from support import actions, kube_api, registry, revisions, signing

KEYS = {name: signing.key(name) for name in ("stage", "ada")}
HOUR, SOAK = timedelta(hours=1), timedelta(hours=3)
POLICY = "environment: prod\nfrom: stage\nkeys: {stage: stage.pub, ada: ada.pub}\ngates: {upstream: {by: [stage]}, verified: {by: [stage]}, soak: 3h}\n"
IMAGES = (("shop", 1), ("shop", 2), ("shop", 3), ("store", 1))


class Stage:
    """An environment that calls the module as the playbooks do. ``truth``: the times in which each image really ran."""

    def __init__(self, folder, api, fake, client, monkeypatch):
        self.folder, self.api, self.fake, self.registry = folder, api, fake, client
        self.now, self.options, self.warnings, self.truth = datetime(2026, 11, 21, tzinfo=UTC), {}, [], {each: [] for each in IMAGES}
        monkeypatch.setattr(task, "utc_now", lambda: self.now)
        api.on_write, self._created = self._date, {}
        self.store = {"kubeconfig": str(api.kubeconfig(folder)), "namespace": "default", "environment": "stage"}
        asked = {"environment": "stage", "registries": [fake.host], "plain_http": [fake.host]}
        self.scope = {"namespace": "default", "state_dir": str(folder), "ledger": str(folder / "ledger.jsonl"), "rejections": asked}
        self.place = (Store.of(self.store).client, "default", "default")
        for name, key in KEYS.items():
            (folder / f"{name}.pub").write_text(pem(key.public_key))
            (folder / f"{name}.key").write_bytes(key._key.private_bytes(form.Encoding.PEM, form.PrivateFormat.PKCS8, form.NoEncryption()))
            (folder / f"{name}.key").chmod(0o600)
        (folder / "policy.yml").write_text(POLICY)
        self.rules = policy.load(folder / "policy.yml")
        self.digests = {(name, number): str(signing.push(client, name, f"build{number}").digest) for name, number in IMAGES}
        for each in IMAGES:
            self.say("verified", *each, passed=True)

    def _date(self, _api, path, live):
        if "/secrets/release-" in path:
            live["metadata"]["creationTimestamp"] = self._created.setdefault(live["metadata"]["uid"], stamp(self.now))

    def image(self, name, number):
        return f"{self.fake.host}/{name}@{self.digests[name, number]}"

    def say(self, kind, name, number, **fields):
        attest.attest(
            [attest.AttestationSpec(kind, self.image(name, number), {"environment": "stage", **fields})], KEYS["stage"], lambda _: self.registry, self.now
        )

    def manifests(self, services):
        labels = {name: {"app.kubernetes.io/name": name, "app.kubernetes.io/version": f"v{number}"} for name, number in services.items()}
        pods = {name: {"template": {"spec": {"containers": [{"name": "web", "image": self.image(name, number)}]}}} for name, number in services.items()}
        return [{"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": name, "labels": labels[name]}, "spec": pods[name]} for name in services]

    def publish(self, step="after", by="stage", scope=None, **options):
        signer = {"signer": {"name": by, "key_file": str(self.folder / f"{by}.key")}} if by else {}
        done = actions.run("deployed_publish", step=step, store=self.store, scope=self.scope | (scope or {}), **signer, **self.options, **options)
        self.warnings += done.get("warnings", ())
        return done

    def release(self, by="stage", ends="well", tells=True, **services):
        """``ends``: well, badly, later (it stays pending), or killed (the new pods serve, and nothing follows)."""
        if tells:
            self.publish("before", "", definitions=self.manifests(services))
        revision = history.begin(*self.place, history.read(*self.place), self.manifests(services), 0)
        if ends == "badly":
            history.fail(*self.place, revision, "broken")
        elif ends != "later":
            history.finish(*self.place, revision)
            self._runs(services)
        if tells and ends != "killed":
            self.publish(by=by)

    def teardown(self):
        self.publish("teardown", "")
        history.put(*self.place, [])
        self._runs({})

    def _runs(self, services):
        for (name, number), times in self.truth.items():
            if self.runs(name, number) and services.get(name) != number:
                times[-1][1] = self.now
            elif not self.runs(name, number) and services.get(name) == number:
                times.append([self.now, None])

    def runs(self, name, number):
        return any(until is None for _, until in self.truth[name, number])

    @contextmanager
    def locked_out(self):
        self.fake.faults += [registry.Fault(method, ".*", 403, times=10_000) for method in ("GET", "HEAD", "PUT", "POST")]
        yield
        self.fake.faults.clear()

    def verdicts(self, name, number, wanted=None, rollback=False):
        """The answers of prod's gates, which only read the registry."""
        candidate = Candidate(name, name, self.digests[name, number], "prod", "stage", "v1.0.0", "mia", "", rollback)
        looked = [Environment("stage", Verified(()), wanted=wanted)]
        facts = gather(candidate, [ImageRepository(self.registry, name)], looked, Trust.from_files(self.rules.keys), self.rules).facts
        return {each.gate: each for each in evaluate(self.rules, candidate, facts, self.now)}

    def soak(self, name, number, **more):
        return self.verdicts(name, number, **more)["soak"].code

    def tagged(self, name):
        return next((number for (service, number), digest in self.digests.items() if service == name and self.fake.tagged.get((name, "stable")) == digest), 0)


@pytest.fixture
def stage(request, tmp_path, monkeypatch):
    fake = registry.FakeRegistry(referrers_api=getattr(request, "param", True))
    with kube_api.running() as api, registry.serve(fake), signing.connect(fake) as client:
        yield Stage(tmp_path, api, fake, client, monkeypatch)


def test_no_run_signs_the_soak_of_a_revision_that_somebody_else_stored(stage):
    stage.release(shop=1)
    revisions.store(stage.api, stage.place[1], 2, stage.manifests({"shop": 2}), "deployed")
    assert not [line for line in stage.publish()["published"] if stage.image("shop", 2) in line]
    stage.release(shop=2)
    assert stage.soak("shop", 2) != stage.soak("shop", 3)


WAYS_OUT = {
    "a successor": lambda stage: stage.release(shop=2),
    "a rollback without a key": lambda stage: stage.release("", shop=2),
    "a rename": lambda stage: stage.release(store=1),
    "a teardown": Stage.teardown,
}


@pytest.mark.slow
@pytest.mark.parametrize("stage", [True, False], ids=["referrers by API", "referrers by tag"], indirect=True)
@pytest.mark.parametrize(("hours", "code"), [(2, "replaced"), (3, "ok")])
@pytest.mark.parametrize("way", WAYS_OUT)
def test_a_soak_ends_when_the_version_leaves(stage, way, hours, code):
    stage.release(shop=1)
    stage.now += hours * HOUR
    assert stage.verdicts("shop", 1)["upstream"].reason.startswith("runs in stage")
    WAYS_OUT[way](stage)
    stage.now += 24 * HOUR
    found = stage.verdicts("shop", 1)
    assert (found["soak"].code, found["upstream"].outcome, found["upstream"].reason[:12]) == (code, "allow", "ran in stage")
    stage.release(shop=1)
    assert stage.verdicts("shop", 1)["soak"].next_time == stage.now + SOAK
    assert (stage.publish()["changed"], stage.warnings) == (False, [])


def test_an_unfinished_release_denies_until_a_key_says_that_the_version_stayed(stage):
    stage.release(shop=1)
    end = stage.now + SOAK
    stage.now += HOUR
    stage.release(ends="later", shop=2)
    found = stage.verdicts("shop", 1)["soak"]
    assert (found.outcome, found.code, "verify stage again" in found.reason) == ("deny", "end_unknown", True)
    stage.release("", "badly", shop=2)
    stage.publish(by="ada")
    assert stage.soak("shop", 1) == "end_unknown", "prod does not trust ada to record in stage"
    stage.publish()
    assert stage.verdicts("shop", 1)["soak"].next_time == end


@pytest.mark.slow
def test_statements_without_an_end_are_mended_from_the_history(stage):
    for number, hours in ((1, 3), (2, 1), (3, 2)):
        stage.release(tells=False, shop=number)
        stage.say("deployed", "shop", number, release=str(number))
        stage.now += hours * HOUR
    assert [stage.soak("shop", number) for number in (1, 2, 3)] == ["end_unknown"] * 3
    assert not any("runs in" in stage.verdicts("shop", number)["upstream"].reason for number in (1, 2, 3))
    stage.publish()
    assert [stage.soak("shop", number) for number in (1, 2, 3)] == ["ok", "replaced", "soaking"]


@pytest.mark.slow
def test_a_registry_that_refuses_stops_a_release_but_no_rollback_and_no_teardown(stage):
    stage.release(shop=1)
    stage.release(shop=2)
    stage.now += HOUR
    with stage.locked_out():
        assert "nothing was released" in stage.publish("before", definitions=stage.manifests({"shop": 3}))["msg"]
        for done in (stage.publish("before", revision="previous"), stage.publish("teardown"), stage.publish()):
            assert (done.get("failed", False), len(done["warnings"])) == (False, 1)
        stage.release(shop=1)
    assert "verify" in stage.warnings[-1]
    stage.now += 24 * HOUR
    assert stage.soak("shop", 2, wanted={"shop": stage.digests["shop", 1]}) == "end_unknown", "prod may ask the cluster of stage"
    stage.publish(by="")
    assert stage.soak("shop", 2) == "replaced"


@pytest.mark.slow
def test_a_cluster_that_pulls_soaks_from_its_verification_to_the_next_commit(stage, monkeypatch):
    def commit(step, written, runs):
        live = running.Running(0, [], {"shop": {"image": stage.image("shop", runs)}}, {"shop": {}})
        monkeypatch.setattr(running, "read", lambda _: live)
        released = {"shop": {"image": stage.image("shop", written if step == "after" else runs)}}
        stage.publish(step, scope={"pulls": True}, released=released, definitions=stage.manifests({"shop": written}))

    commit("after", 1, runs=1)
    stage.now += HOUR
    commit("before", 2, runs=1)
    commit("after", 2, runs=1)
    stage.now += 24 * HOUR
    assert (stage.soak("shop", 1), stage.soak("shop", 2)) == ("end_unknown", "not_running")
    commit("after", 2, runs=2)
    assert stage.verdicts("shop", 2)["soak"].next_time == stage.now + SOAK


def test_a_notice_starts_and_prolongs_nothing(stage):
    stage.release(shop=1)
    stage.release(shop=2)
    stage.now += 24 * HOUR
    for number in (1, 3):
        soak_times.give(stage.registry, "shop", stage.digests["shop", number], soak_times.Notice("stage", 99, stage.now, False))
    soak_times.give(stage.registry, "shop", stage.digests["shop", 2], soak_times.Notice("dev", 99, stage.now - 23 * HOUR, True))
    assert [stage.soak("shop", number) for number in (1, 2, 3)] == ["replaced", "ok", "not_running"]


@pytest.mark.slow
@pytest.mark.parametrize("stage", [False], indirect=True)
def test_a_notice_counts_in_a_list_without_annotations_and_denies_if_it_is_lost(stage):
    stage.release(shop=1)
    stage.release(shop=2)
    stage.now += 24 * HOUR
    tag = stage.digests["shop", 1].replace(":", "-")
    index = stage.registry.manifest("shop", tag).json
    index["manifests"] = [{name: each[name] for name in ("mediaType", "digest", "size")} for each in index["manifests"]]
    stage.fake.add_manifest("shop", index, tag)
    assert stage.soak("shop", 1) == "replaced"
    del stage.fake.manifests["shop", index["manifests"][-1]["digest"]]
    assert stage.soak("shop", 1) == "unknown"


@pytest.mark.parametrize("seed", [1, *(pytest.param(seed, marks=pytest.mark.slow) for seed in range(2, 14))])
def test_no_history_lets_a_version_pass_that_has_not_soaked(stage, seed):
    dice, faultless = random.Random(seed), seed % 3 == 0
    for _ in range(6 if seed == 1 else 14):
        services = dict([dice.choice(IMAGES)])
        move = dice.choice(["well"] * 3 + ["teardown"] + ([] if faultless else ["badly", "later", "killed", "keyless", "other key", "locked out"]))
        if move == "teardown":
            stage.teardown()
        elif move == "locked out":
            with stage.locked_out():
                stage.release(**services)
            stage.now += dice.randint(0, 4) * HOUR
            stage.publish(by=dice.choice(["", "stage"]))
        else:
            stage.release({"keyless": "", "other key": "ada"}.get(move, "stage"), move if move in ("badly", "later", "killed") else "well", **services)
        stage.now += dice.randint(0, 4) * HOUR + timedelta(seconds=1)
        for image, times in (each for each in stage.truth.items() if each[1]):
            found, lengths = stage.verdicts(*image), [(until or stage.now) - since for since, until in times]
            assert found["soak"].outcome != "allow" or max(lengths) >= SOAK, (image, move)
            assert stage.runs(*image) or (found["soak"].outcome != "defer" and "runs in" not in found["upstream"].reason), (image, move)
            assert not faultless or (found["soak"].outcome == "allow") == (lengths[-1] >= SOAK), (image, move)
    history.interrupt(*stage.place, history.read(*stage.place), ())
    stage.publish()
    assert all(stage.soak(*image) in ("ok", "soaking") for image in IMAGES if stage.runs(*image)), "verify.yml mends it"
    assert not stage.publish()["changed"]


@pytest.fixture
def promoted(stage):
    stage.options = {"moving_tags": ["stable"], "moving_tags_in": stage.fake.host}
    stage.release(shop=1)
    assert not stage.tagged("shop"), "nothing was promoted yet"
    (stage.folder / "ledger.jsonl").write_text("a record")
    stage.publish()
    return stage


@pytest.mark.slow
def test_moving_tags_name_what_serves(promoted):
    for ends, number, tagged in (("badly", 2, 1), ("later", 2, 1), ("well", 2, 2), ("killed", 3, 2)):
        promoted.release(ends=ends, shop=number)
        assert promoted.tagged("shop") == tagged, ends
    promoted.publish(by="")
    assert promoted.tagged("shop") == 3
    promoted.release("", shop=1)
    assert (promoted.tagged("shop"), promoted.warnings) == (1, [])


@pytest.mark.slow
def test_no_tag_moves_to_a_rejected_image_and_one_that_cannot_move_is_named(promoted):
    promoted.say("rejected", "shop", 2, reason="its migration breaks the old version")
    promoted.release(shop=2)
    assert (promoted.tagged("shop"), "did not move" in promoted.warnings[-1]) == (1, True)
    promoted.fake.immutable = True
    promoted.release(shop=3)
    assert (promoted.tagged("shop"), "stable" in promoted.warnings[-1], promoted.soak("shop", 3)) == (1, True, "soaking")


def test_a_copy_gets_its_tags_one_after_the_other(stage):
    digest = stage.digests["shop", 1]
    image = {"source": stage.image("shop", 1), "destination": f"{stage.fake.host}/prod/shop", "tags": ["v1.0.0", "stable"]}
    for publish, tags in (("none", set()), ("fixed", {"v1.0.0"}), ("all", {"v1.0.0", "stable"})):
        assert actions.run("image_promote", images=[image], moving_tags=["stable"], publish=publish, plain_http=[stage.fake.host])["changed"]
        assert {tag for name, tag in stage.fake.tagged if name == "prod/shop"} == {*tags, f"{digest.replace(':', '-')}.copy"}


def build_of(stage, number):
    """Return a release of a build without a version, and its digest."""
    digest = str(signing.push(stage.registry, "shop", f"sha-{number}").digest)
    stage.digests["shop", number] = digest
    [deployment] = stage.manifests({"shop": number})
    deployment["metadata"]["labels"]["app.kubernetes.io/version"] = f"sha-{number}"
    return [deployment], digest


def pinned(stage):
    return {digest for (_, tag), digest in stage.fake.tagged.items() if tag.startswith("sha256-kept.stage.")}


@pytest.mark.slow
@pytest.mark.parametrize("immutable", [False, True])
def test_the_builds_of_all_stored_revisions_have_pins(stage, monkeypatch, immutable):
    monkeypatch.setattr(history, "KEEP", 3)
    dice, builds = random.Random(1), [build_of(stage, number) for number in range(10, 24)]
    stage.fake.immutable = immutable
    for turn in range(20):
        manifests, digest = dice.choice(builds)
        stage.publish("before", "", {"pins": turn > 2}, definitions=manifests)  # at first without pins
        revision = history.begin(*stage.place, history.read(*stage.place), manifests, 0)
        if dice.random() < 0.2:
            history.fail(*stage.place, revision, "broken")
        else:
            history.finish(*stage.place, revision)
        stored = {image for each in history.read(*stage.place) for image in images_of(each.manifests)}
        assert turn <= 2 or {digest, *(image.partition("@")[2] for image in stored)} <= pinned(stage)
    assert not stage.publish("before", "", {"pins": True}, definitions=manifests)["pinned"]
    assert (len(pinned(stage)) <= 3 + history.KEEP_FAILED + 1) != immutable
    assert any("add sha256-* to registry_mutable_tags" in warning for warning in stage.warnings) == immutable


def test_a_version_needs_no_pin_and_a_refused_pin_stops_no_release(stage):
    assert not stage.publish("before", "", {"pins": True}, definitions=stage.manifests({"shop": 1}))["changed"]
    manifests, _ = build_of(stage, 10)
    with stage.locked_out():
        assert not stage.publish("before", "stage", {"pins": True}, definitions=manifests).get("failed")
    assert "may remove builds that a rollback needs" in stage.warnings[-1]
    assert stage.publish("before", "", {"pins": True}, definitions=manifests)["changed"]
