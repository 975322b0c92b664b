# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A verification and its soak count for the description that it signs, and nothing but a safe description is unpacked."""

import base64
import json
import random
from dataclasses import replace
from datetime import UTC, datetime, timedelta

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import policy, soak, verified
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import Candidate, Facts, Release, Stay
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import bundle, signed_specs, spec_store
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.attestations import Fact
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.spec_store import ServiceSpec
from support.tree import CHECKOUT

DIGEST, START = f"sha256:{'a' * 64}", datetime(2026, 1, 1, tzinfo=UTC)
CANDIDATE = Candidate("shop", "shop", DIGEST, "prod", "stage", "v1.0.0", "mia", "plan")


@pytest.fixture(scope="module")
def rules(tmp_path_factory):
    path = tmp_path_factory.mktemp("policy") / "policy.yml"
    path.write_text("environment: prod\nfrom: stage\nkeys: {stage: s.pub, ada: a.pub}\ngates: {upstream: {by: [stage]}, verified: {by: [stage]}, soak: 3h}\n")
    return policy.load(path, keys=False)


def at(hour):
    return START + timedelta(hours=hour)


def checked(hour, description, version="", by="stage", passed=True, environment="stage"):
    signed = {"description": description, "versions": [version or "other"]} if description else {}
    return Fact("verified", DIGEST, environment, at(hour), by, {"passed": passed, **signed}, f"verified at {hour}")


def promoted(hour, description, version):
    return Fact("promoted", DIGEST, "stage", at(hour), "stage", {"after": {"version": version, "description": description}}, f"promoted at {hour}")


BOTH = [checked(1, "A", "rc.1"), checked(2, "B", "rc.2")]


@pytest.mark.parametrize(
    ("facts", "tag", "checkout", "waits", "wanted"),
    [
        (BOTH, "rc.1", "B", False, ("A", "")),
        (BOTH, "rc.2", "A", True, ("B", "")),
        ([*BOTH, checked(3, "C", "rc.1")], "rc.1", "A", False, ("C", "")),
        ([*BOTH, checked(3, "C", "rc.1", by="ada")], "rc.1", "C", False, ("A", "")),
        ([*BOTH, checked(3, "C", "rc.1", environment="dev")], "rc.1", "C", False, ("A", "")),
        ([*BOTH, checked(99, "C", "rc.1")], "rc.1", "C", False, ("A", "")),
        ([*BOTH, promoted(3, "C", "rc.3")], "rc.3", "B", False, ("", "")),
        ([*BOTH, promoted(3, "A", "rc.3")], "rc.3", "B", False, ("A", "")),
        (BOTH, "by-hand", "A", True, ("A", "")),
        (BOTH, "by-hand", "C", False, ("B", "rc.2")),
        (BOTH, "next-commit", "C", True, ("", "")),
        ([checked(1, "")], "rc.1", "C", False, ("", "")),
    ],
)
def test_the_description_of_a_candidate(rules, facts, tag, checkout, waits, wanted):
    assert signed_specs.signed(rules, facts, tag, lambda each: each == checkout, waits, at(10)) == signed_specs.Signed(*wanted)


@pytest.mark.parametrize("seed", range(60))
def test_only_the_time_with_a_description_counts_for_it(rules, seed):
    chance = random.Random(seed)
    hours = [chance.choice("AAB") for _ in range(chance.randint(1, 8))]  # what stage ran and verified in each hour
    stays = chance.choice([{}, {DIGEST: Stay(START)}])
    facts = Facts(tuple(checked(hour, each) for hour, each in enumerate(hours)), releases={"stage": Release("rc", DIGEST, START)}, stays=stays)
    for description in ("A", "B", "C", ""):
        counted = signed_specs.about(rules, facts, DIGEST, description)
        runs = "".join(each if each == description else " " for each in hours).split()
        assert (verified.gate(rules.part(verified.Verified), CANDIDATE, counted, at(len(hours))).outcome == "allow") == bool(runs)
        wanted = "allow" if runs and len(runs[-1]) >= 3 else "defer" if hours[-1] == description else "deny"
        assert soak.gate(rules.part(soak.Soak), CANDIDATE, counted, at(len(hours))).outcome == wanted, (hours, description)


@pytest.mark.parametrize(
    ("facts", "description", "code"),
    [([checked(1, "")], "", "ok"), ([checked(1, "")], "A", "not_verified"), ([checked(1, "A"), checked(2, "B", passed=False)], "A", "verification_failed")],
)
def test_statements_without_a_description_and_failures(rules, facts, description, code):
    assert verified.gate(rules.part(verified.Verified), CANDIDATE, signed_specs.about(rules, Facts(tuple(facts)), DIGEST, description), at(3)).code == code


def test_a_return_to_another_description_ends_the_soak_without_a_verification(rules):
    back = Fact("running", DIGEST, "stage", at(2), "stage", {"description": "A"}, "running")
    facts = Facts((checked(0, "A"), checked(1, "B"), back), stays={DIGEST: Stay(START)})
    assert soak.gate(rules.part(soak.Soak), CANDIDATE, signed_specs.about(rules, facts, DIGEST, "B"), at(9)).code == "replaced"


def packed(*paths, **more):
    files = dict.fromkeys(("score.yaml", *paths), base64.b64encode(b"x").decode())
    return json.dumps({"score": "score.yaml", "files": files, "images": {}, **more}).encode()


def test_a_description_keeps_its_hash():
    found = bundle.Bundle(ServiceSpec("score.yaml", {"score.yaml": b"a", "./config/ä": bytes(range(256))}), {"redis:7": DIGEST})
    assert (bundle.decode(found.content), bundle.decode(found.content).hash) == (found, found.hash)


def test_stored_descriptions_open_and_keep_their_hash(tmp_path):
    documents, attached = (json.loads((CHECKOUT / f"tests/fixtures/stored/{name}-1.json").read_text()) for name in ("services", "description"))
    spec_store.put(tmp_path, {name: text.encode() for name, text in documents.items()})
    found = spec_store.Kept(None, tmp_path)
    (entry,) = found.entries
    assert bundle.Bundle.of(entry, found.description(entry)).hash == bundle.decode(attached["content"].encode()).hash == attached["hash"]
    found.add([replace(entry, alias="build-1", order=2.0)], [])
    assert [each.alias for each in spec_store.Kept(None, tmp_path).entries] == ["", "build-1"]
    before, after = (json.loads(text)["entries"][-1] for text in (documents["index"], (tmp_path / "services/index.json").read_text()))
    assert after.keys() == before.keys(), "readers of this format refuse other fields"


@pytest.mark.parametrize("spelling", ["state", "playbooks/../state", "playbooks/.././state/", "link/state"])
def test_a_description_stays_in_the_state_folder_however_that_is_spelt(tmp_path, spelling):
    (tmp_path / "playbooks").mkdir()
    (tmp_path / "link").symlink_to(tmp_path)
    documents = json.loads((CHECKOUT / "tests/fixtures/stored/services-1.json").read_text())
    spec_store.put(tmp_path / spelling, {name: text.encode() for name, text in documents.items()})
    kept = spec_store.Kept(None, tmp_path / spelling)
    [entry] = kept.entries
    assert kept.source(entry).resolve().is_relative_to(tmp_path / "state")

    escaping = ServiceSpec("score.yaml", {"score.yaml": b"", "../beside": b""})
    escaping_entry = replace(entry, description=escaping.name, order=2.0)
    kept.add([escaping_entry], [escaping])
    with pytest.raises(SlipwayError, match="outside its folder"):
        kept.source(escaping_entry)


@pytest.mark.parametrize(
    "content",
    [
        *(packed(path) for path in ("../x", "a/../../x", "/x", "", ".", "a\0b", "score.yaml/x", "x" * 300)),
        *(packed(score=name) for name in ("other.yaml", "../score.yaml", 1)),
        *(packed(files={"score.yaml": "?"}), packed(files=[]), packed(images={"redis:7": "latest"}), packed(format=2), b"[]", b"{"),
    ],
)
def test_a_damaged_description_is_refused(content):
    with pytest.raises(SlipwayError):
        bundle.decode(content)
