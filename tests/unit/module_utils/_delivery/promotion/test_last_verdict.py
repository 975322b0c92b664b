# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A failed verification stays a failure, and its advice names a version that is worth returning to."""

import random
from datetime import UTC, datetime, timedelta
from types import SimpleNamespace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Rejected
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import last_verdict
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.attestations import Fact

NOON = datetime(2027, 1, 1, 12, tzinfo=UTC)
STARTED = SimpleNamespace(command=lambda playbook, **variables: " ".join(map(str, [playbook, *variables.values()])))


def record(version, digest, service="shop"):
    return SimpleNamespace(service=service, digest=digest, release={"version": version})


def verification(second, passed, **more):
    return Fact("verified", "", "prod", NOON + timedelta(seconds=second), "prod", {"passed": passed, **more}, "")


def check(records, facts):
    digests = {received.service: received.digest for received in records}
    return last_verdict.check(digests, records, lambda _service, digest: facts.get(digest, []), STARTED)


def test_only_a_later_pass_ends_a_failure():
    chance = random.Random(91)
    for _ in range(200):
        facts = [verification(chance.randrange(4), chance.random() < 0.6) for _ in range(chance.randrange(5))]
        passes, failures = ([fact.time for fact in facts if fact.predicate["passed"] is side] for side in (True, False))
        stands = bool(failures) and not any(time > max(failures) for time in passes)
        assert bool(last_verdict.failure(facts)) == stands


def test_the_advice_skips_versions_that_have_failed_too():
    records = [record("v1", "a"), record("v2", "b"), record("v3", "c")]
    with pytest.raises(Rejected, match="shop v3 is released and recorded") as raised:
        check(records, {"a": [verification(0, True)], "b": [verification(1, False)], "c": [verification(2, False)]})
    assert "to roll back, run: promote True v1\n" in raised.value.message


def test_a_version_with_the_same_image_is_a_way_back():
    facts = [verification(0, True, versions=["v1"]), verification(1, False, versions=["v2"])]
    with pytest.raises(Rejected, match="promote True v1"):
        check([record("v1", "a"), record("v2", "a")], {"a": facts})


def test_only_the_failed_service_is_rolled_back_and_a_first_version_has_no_way_back():
    records = [record("v1", "a"), record("v2", "b"), record("v2", "m", "mail")]
    with pytest.raises(Rejected, match="promote True v1 shop"):
        check(records, {"b": [verification(0, False)]})
    with pytest.raises(Rejected, match="there is no earlier one to return to"):
        check(records, {"m": [verification(0, False)]})
    assert check(records, {"b": [verification(0, True)]}).unverified == ["mail"]
