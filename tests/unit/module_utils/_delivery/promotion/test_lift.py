# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A signed statement lifts exactly the rejections that it names, if its key may."""

import random
from datetime import UTC, datetime

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import rejected
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import Candidate
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.gate_facts import ImageRepository, gather
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.lift import lift
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.rejections import Rejections
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.public import pem
from support import registry, signing

NOW = datetime(2026, 11, 21, 12, tzinfo=UTC)
KEYS = {name: signing.key(name) for name in ("prod", "ada", "bob")}
POLICY = "environment: prod\nfrom: stage\nkeys: {prod: prod.pub, ada: ada.pub, bob: bob.pub}\nbypass: {from: [ada]}\ngates: {}\n"


class Prod:
    """An image in stage/shop and prod/shop. The clock stands still."""

    def __init__(self, folder, fake, client):
        self.policy, self.host, self.client = folder / "policy.yml", fake.host, client
        for name, key in KEYS.items():
            (folder / f"{name}.pub").write_text(pem(key.public_key))
        self.policy.write_text(POLICY)
        (self.digest,) = {str(signing.push(client, name).digest) for name in ("stage/shop", "prod/shop")}

    @property
    def asked(self):
        places = {"registries": [f"{self.host}/prod"], "source": f"{self.host}/stage", "plain_http": [self.host]}
        return Rejections.of({"environment": "prod", "policy": str(self.policy), **places})

    def say(self, kind, key, where="stage", /, **fields):
        return attest.attest([attest.AttestationSpec(kind, f"{self.host}/{where}/shop@{self.digest}", fields)], key, lambda _: self.client, NOW)

    def reject(self, by, environment="prod", where="stage"):
        return self.say("rejected", KEYS[by], where, reason="loses orders", environment=environment or None)

    def lift(self, key, everywhere=False, reason="the test was wrong", **more):
        return lift(f"{self.host}/stage/shop:one", reason, everywhere, self.asked, KEYS.get(key, key), lambda _: self.client, NOW, **more)

    def refuses(self):
        """The answer for site.yml, rollback.yml and rollouts."""
        return bool(self.asked.verdicts([f"{self.host}/prod/shop@{self.digest}"], NOW))

    def gate(self, *places):
        asked, candidate = self.asked, Candidate("shop", "prod/shop", self.digest, "prod", "stage", "v1.0.0", "mia", "")
        found = gather(candidate, [ImageRepository(self.client, f"{each}/shop") for each in places or ("stage", "prod")], [], asked.trust, asked.rules)
        return rejected.gate(asked.rules.rejected, candidate, found.facts, NOW)


@pytest.fixture
def prod(tmp_path):
    with registry.serve(registry.FakeRegistry(referrers_api=True)) as fake, signing.connect(fake) as client:
        yield Prod(tmp_path, fake, client)


def test_the_verdict_shows_both_and_a_later_rejection_counts(prod):
    prod.reject("prod", where="prod")
    assert (prod.lift("ada", check_mode=True).changed, prod.refuses()) == (True, True)
    assert [prod.lift("ada").changed for _ in range(2)] == [True, False]
    verdict = prod.gate("prod")  # a rollback by version reads only this one
    assert (verdict.outcome, verdict.code, prod.refuses()) == ("allow", "lifted", False)
    assert verdict.reason == "was rejected for prod at 2026-11-21 12:00 UTC by prod: loses orders; lifted at 2026-11-21 12:00 UTC by ada: the test was wrong"
    assert [prod.reject("prod", where="prod").changed for _ in range(2)] == [True, False]
    assert (prod.gate().outcome, prod.refuses()) == ("deny", True)


@pytest.mark.slow
def test_a_lift_that_would_not_count_is_refused(prod):
    prod.reject("bob", "dev")
    with pytest.raises(InvalidInput, match=r"nothing to lift.*everywhere=true"):
        prod.lift("bob")
    named = prod.reject("prod").statements[0].reference.partition("@")[2]
    with pytest.raises(InvalidInput, match=r"bob can lift no rejection.*only the key of ada, prod"):
        prod.lift("bob")
    with pytest.raises(InvalidInput, match="has another key under that name"):
        prod.lift(signing.key("ada"))
    with pytest.raises(InvalidInput, match=r"'reason'.* is blank"):
        prod.lift("ada", reason=" ")
    assert "stays rejected for prod" in prod.lift("bob", everywhere=True).warnings[0]
    prod.say("lifted", KEYS["bob"], reason="by hand", rejections=[named])
    assert (prod.refuses(), prod.gate().reason.endswith("not counted: bob may not lift it")) == (True, True)
    prod.lift("prod")
    prod.policy.write_text(POLICY.replace("{}", f"{{rejected: [{{digest: '{prod.digest}', reason: old, by: ada}}]}}"))
    with pytest.raises(InvalidInput, match=r"remove it from gates\.rejected"):
        prod.lift("ada")


@pytest.mark.slow
def test_without_a_policy_only_the_key_of_the_rejection_lifts_it(prod):
    prod.policy.unlink()
    named, namesake = prod.reject("bob", "").statements[0].reference.partition("@")[2], signing.key("bob")
    for key in (namesake, "ada"):
        with pytest.raises(InvalidInput, match="can lift no rejection"):
            prod.lift(key)
    for key in (None, "no key", pem(namesake.public_key), pem(KEYS["bob"].public_key)):
        prod.say("lifted", namesake, reason="by hand", rejections=[named], key=key)
    assert prod.refuses()
    prod.lift("bob")
    assert not prod.refuses()


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(4))
def test_all_readers_agree_after_any_rejections_and_lifts(prod, seed):
    dice, standing, lifted = random.Random(seed), set(), False
    for _ in range(10):
        by = dice.choice(sorted(KEYS))
        if dice.random() < 0.5:
            prod.reject(by, dice.choice(["prod", "stage", ""]), dice.choice(["stage", "prod"]))
            standing.add(by)
        elif lifts := standing if by == "ada" else standing & {by}:
            prod.lift(by)
            standing, lifted = standing - lifts, True
        elif lifted and not standing:
            assert not prod.lift(by).changed
        else:
            with pytest.raises(InvalidInput):
                prod.lift(by)
        assert prod.refuses() == (prod.gate().outcome == "deny") == bool(standing)
