# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``last_verdict`` fails a promotion whose last verification failed, and advises a rollback to a version that has not.

The letters "a", "b", "c" and "m" stand for image digests.
"""

import random
from datetime import UTC, datetime, timedelta
from types import SimpleNamespace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Rejected
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import last_verdict
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.attestations import Fact

NOON = datetime(2027, 1, 1, 12, tzinfo=UTC)
# Writes the advised command as its playbook and values: "promote True v1" means promote, rollback=True, version=v1.
STARTED = SimpleNamespace(command=lambda playbook, **variables: " ".join(map(str, [playbook, *variables.values()])))


def record(version, digest, service="shop"):
    """An entry of the ledger: this version was promoted."""
    return SimpleNamespace(service=service, digest=digest, release={"version": version})


def verification(second, *, passed, **more):
    """The signed result of a verification, ``second`` seconds after noon."""
    return Fact(
        type="verified",
        digest="",
        environment="prod",
        time=NOON + timedelta(seconds=second),
        by="prod",
        predicate={"passed": passed, **more},
        reference="",
    )


def check(records, facts):
    """Check the last record of each service. ``facts``: the verifications, by digest."""
    digests = {received.service: received.digest for received in records}
    return last_verdict.check(digests, records, lambda _service, digest: facts.get(digest, []), STARTED)


def test_only_a_later_pass_ends_a_failure():
    chance = random.Random(91)
    for _ in range(200):
        facts = [verification(chance.randrange(4), passed=chance.random() < 0.6) for _ in range(chance.randrange(5))]
        passes, failures = ([fact.time for fact in facts if fact.predicate["passed"] is side] for side in (True, False))
        still_failed = bool(failures) and not any(time > max(failures) for time in passes)
        assert bool(last_verdict.failure(facts)) == still_failed


def test_the_advice_skips_versions_that_have_failed_too():
    records = [record("v1", "a"), record("v2", "b"), record("v3", "c")]
    facts = {
        "a": [verification(0, passed=True)],
        "b": [verification(1, passed=False)],
        "c": [verification(2, passed=False)],
    }
    with pytest.raises(Rejected, match="shop v3 is released and recorded") as raised:
        check(records, facts)
    assert "to roll back, run: promote True v1\n" in raised.value.message


def test_a_version_with_the_same_image_is_a_way_back():
    facts = [verification(0, passed=True, versions=["v1"]), verification(1, passed=False, versions=["v2"])]
    with pytest.raises(Rejected, match="promote True v1"):
        check([record("v1", "a"), record("v2", "a")], {"a": facts})


def test_only_the_failed_service_is_rolled_back_and_a_first_version_has_no_way_back():
    records = [record("v1", "a"), record("v2", "b"), record("v2", "m", service="mail")]
    with pytest.raises(Rejected, match="promote True v1 shop"):
        check(records, {"b": [verification(0, passed=False)]})
    with pytest.raises(Rejected, match="there is no earlier one to return to"):
        check(records, {"m": [verification(0, passed=False)]})
    assert check(records, {"b": [verification(0, passed=True)]}).unverified == ["mail"]
