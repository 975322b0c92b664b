# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A statement is signed if its gate will count it, and refused if not. The gates read the registry to tell."""

import random
from datetime import UTC, datetime, timedelta

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import approvals, bypass, policy, rejected
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import Candidate
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import plan, task
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.gate_facts import ImageRepository, gather
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.pairs import ensure_pair
from support import actions, registry, signing

PEOPLE = ("ada", "bob", "mia")
GATES = {"approvals": {"quorum": 1, "from": ["ada", "mia"], "valid": "2d"}}
BYPASS = {"from": ["ada"], "longest": "4h"}


class Prod:
    """An image in stage/shop, with a plan that mia has requested."""

    def __init__(self, folder, fake, client):
        self.folder, self.fake, self.client, self.policy = folder, fake, client, folder / "policy.yml"
        for name in (*PEOPLE, "dave"):
            ensure_pair(folder / f"{name}.key", folder / f"{name}.pub")
        self.digest, self.image = str(signing.push(client, "stage/shop").digest), f"{fake.host}/stage/shop:one"
        self.rule(GATES, BYPASS)

    def rule(self, gates, opened):
        rules = {"environment": "prod", "keys": {each: f"{each}.pub" for each in PEOPLE}, "gates": gates}
        self.policy.write_text(yaml.safe_dump(rules | ({"bypass": opened} if opened else {})))
        change = plan.Change("shop", self.image, self.digest, f"{self.fake.host}/prod/shop", "v1.0.0", {})
        self.plan = plan.Plan("prod", "", "mia", policy.load(self.policy).digest, (change,), plan.State())
        plan.save(plan.document(plan.Saved(self.plan, "2026-11-21T12:00:00Z", "deny", ())), self.folder / "plan.json")

    def sign(self, kind, name="ada", key="", *, period="1", gates=("approvals",), image="", judged=True, **more):
        host, image = self.fake.host, image or self.image
        asked = {"environment": "prod", "policy": str(self.policy), "registries": [f"{host}/prod"]}
        asked |= {"source": f"{host}/stage", "plain_http": [host]}
        fields = {"environment": "prod", "reason": "orders are lost"}
        opening = {"type": "bypassed", "images": [image], "period": period, "fields": fields | {"gates": list(gates)}}
        what = {
            "approve": {"approve": {"plan": str(self.folder / "plan.json"), "environment": "prod", "period": period}},
            "reject": {"statements": [{"type": "rejected", "images": [image], "fields": fields}]},
            "bypass": {"statements": [opening]},
            "lift": {"lift": {"image": image, "reason": "a mistake", "rejections": asked}},
        }[kind]
        signer = {"name": name, "key_file": str(self.folder / f"{key or name}.key")}
        more |= {"judged_by": asked} if judged else {}
        return actions.run("promotion_statement", **what, signer=signer, services=["shop"], plain_http=[host], **more)

    def counts(self, kind, gates=("approvals",), later=timedelta(0)):
        rules, now = policy.load(self.policy), datetime.now(UTC) + later
        candidate = Candidate("shop", "prod/shop", self.digest, "prod", "", "v1.0.0", "mia", self.plan.hash)
        places = [ImageRepository(self.client, "stage/shop")]
        facts = gather(candidate, places, [], Trust.from_files(rules.keys), rules).facts
        if kind == "reject":
            return rejected.gate(rules.rejected, candidate, facts, now).outcome == "deny"
        if kind == "approve":
            part = rules.part(approvals.Approvals)
            return bool(part) and approvals.gate(part, candidate, facts, now).outcome == "allow"
        real = {"promotion", *(gate.name for gate in rules.parts)}
        return set(gates) <= real & set(bypass.read(rules.bypass, candidate, facts, now).gates)


@pytest.fixture
def prod(tmp_path):
    with registry.serve(registry.FakeRegistry(referrers_api=True)) as fake, signing.connect(fake) as client:
        yield Prod(tmp_path, fake, client)


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(45))
def test_a_statement_is_refused_exactly_if_its_gate_would_not_count_it(prod, seed):
    dice, kind = random.Random(seed), ("approve", "reject", "bypass")[seed % 3]
    prod.rule(dice.choice([GATES] * 4 + [{}]), dice.choice([BYPASS, BYPASS | {"also": ["stop"]}] * 3 + [None]))
    name = dice.choice(["ada"] * 6 + ["bob", "mia", "dave"])
    key = dice.choice([name] * 6 + ["ada", "bob", "dave"])
    gates = [dice.choice(["approvals", "promotion"] * 3 + ["approval", "stop", "soak"])]
    given = {"period": dice.choice(["0.5", "30m", "4", "4h", "4h1s", "3d"]), "gates": gates}
    before = dict(prod.fake.manifests)
    checked = prod.sign(kind, name, key, **given, check_mode=True)
    assert prod.fake.manifests == before
    done = prod.sign(kind, name, key, **given)
    assert checked.get("msg") == done.get("msg")
    if done.get("failed"):
        assert (name in done["msg"], prod.fake.manifests) == (True, before)
        prod.sign(kind, name, key, **given, judged=False)
    else:
        assert ("would" in checked["lines"][-1], "would" in "".join(done["lines"])) == (True, False)
    assert prod.counts(kind, gates) == (not done.get("failed")), done


@pytest.mark.parametrize(
    ("kind", "given", "said"),
    [
        ("reject", {"name": "dave"}, "has no key of dave"),
        ("approve", {"name": "dave"}, "and dave to approvals.from, or let one of ada sign"),
        ("bypass", {"name": "dave"}, "and dave to bypass.from, or let one of"),
        ("reject", {"key": "dave"}, "has another key under that name"),
        ("approve", {"name": "dave", "key": "ada"}, "sign as ada"),
        ("approve", {"name": "bob"}, "bob is not an approver; by approvals.from of the policy, ada can"),
        ("bypass", {"gates": ["approvals", "window"]}, "no gate `window`; did you mean `windows`?"),
        ("bypass", {"gates": ["approvals", "stop"]}, "stop can't be bypassed here"),
        ("bypass", {"period": "1d"}, "the limit is 4 h"),
        *(("bypass", {"period": text}, f"hours is {text!r}: write") for text in ("2x", "", "0", "-1", "nan", "inf")),
        ("approve", {"period": "1.5h"}, "hours is '1.5h': write"),
        ("reject", {"image": "one"}, "/stage/shop:one"),
        ("lift", {"image": "shop:one"}, "/stage/shop:one"),
        ("bypass", {"image": "v1.1.0"}, "/stage/shop:<tag>"),
    ],
)
def test_a_refusal_names_the_cause(prod, kind, given, said):
    assert said in prod.sign(kind, **given)["msg"]


def test_a_statement_that_counts_in_part_gets_a_warning(prod):
    assert "has no gate soak" in prod.sign("bypass", gates=["approvals", "soak"])["warnings"][0]
    assert "after 2 d" in prod.sign("approve", period="3d")["warnings"][0]
    assert "under the name ada" in prod.sign("reject", "dave", "ada")["warnings"][0]
    signing.push(prod.client, "dev/shop")
    assert "reads attestations only in" in prod.sign("reject", image=f"{prod.fake.host}/dev/shop:one")["warnings"][0]
    assert not prod.sign("reject").get("warnings")
    prod.policy.write_text(prod.policy.read_text().replace("4h", "5h"))
    assert "another policy" in prod.sign("approve")["warnings"][0]


@pytest.mark.parametrize("kind", ["approve", "reject", "bypass", "lift"])
def test_only_a_policy_that_can_be_read_refuses(prod, kind):
    prod.sign("reject", "bob")
    prod.policy.write_text("keys: [")
    done = prod.sign(kind, "dave")
    assert (done["changed"], "can't be read" in done["warnings"][0]) == (True, True)
    prod.policy.unlink()
    done = prod.sign(kind, "bob")
    assert (done.get("msg"), done["warnings"]) == (None, [])


def test_an_earlier_statement_that_does_not_count_replaces_no_new_one(prod, monkeypatch):
    prod.sign("bypass", period="1d", judged=False)
    assert (prod.sign("bypass", period="2h")["changed"], prod.counts("bypass")) == (True, True)
    assert not prod.sign("bypass", period="1h")["changed"]
    fields = {"environment": "prod", "plan": prod.plan.hash, "expires": stamp(datetime.now(UTC) + timedelta(days=9))}
    with monkeypatch.context() as patch:
        patch.setattr(task, "utc_now", lambda: datetime.now(UTC) - timedelta(hours=47))
        signer = {"name": "ada", "key_file": str(prod.folder / "ada.key")}
        old = [{"type": "approved", "images": [prod.image], "fields": fields}]
        assert actions.run("promotion_statement", statements=old, signer=signer, plain_http=[prod.fake.host])["changed"]
    prod.sign("approve", period="8h")
    assert prod.counts("approve", later=timedelta(hours=7))
