# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No sequence of commands gives users an image that was rejected, or that a promoted environment did not admit."""

import json
import random
from contextlib import suppress
from functools import partial

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import spec_store
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.released import History
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.served import versions
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store
from support import kube_api, registry, score, signing
from support.repository import Repository
from support.rollout import SCORE, Town
from support.team import NAMES, PLAIN, Refused, Team


@pytest.fixture
def new(tmp_path, monkeypatch):
    with kube_api.running() as api, registry.serve() as fake, signing.connect(fake) as client:
        yield Team(tmp_path, Town(api, tmp_path, past_polls=True), fake, client, monkeypatch)


@pytest.fixture
def team(new):
    new.site()
    return new


@pytest.fixture
def promoted(team):
    """Version 2 is promoted, and the checkout has version 3."""
    team.edit(2)
    team.promote()
    team.edit(3)
    return team


def test_before_a_promotion_the_checkout_is_released(team):
    team.edit(2)
    assert (team.site(), team.site(), team.runs("shop")) == (True, False, 2)


def test_a_sidecar_before_the_main_container_is_not_taken_for_the_service(tmp_path):
    item = score.write(tmp_path, PLAIN.replace("containers:\n", f"containers:\n  cache: {{image: 'example.com/redis@sha256:{'1' * 64}'}}\n"))
    images = score.images("shop")
    assert versions(score.render([item], images=images, bindings=[], secrets=[]).definitions)["shop"].image == images["shop"]["reference"]


def test_a_fresh_clone_keeps_what_was_promoted_and_applies_the_inventory(promoted):
    promoted.forget()
    assert not promoted.site()
    promoted.items["shop"]["replicas"] = 5
    del promoted.items["stock"]
    promoted.edit(3, ["fresh"])
    promoted.site()
    assert (promoted.runs("shop"), promoted.live("shop")["spec"]["replicas"], promoted.runs("stock"), promoted.live("fresh")) == (2, 5, 2, None)


@pytest.mark.slow
def test_a_checkout_needs_a_bypass_that_the_policy_accepts(promoted):
    def bypass():
        store = Store.of(promoted.store)
        return History(history.read(store.client, "hello", "hello"), spec_store.entries(store)).bypass("shop")

    promoted.bypass(by="ci")
    promoted.bypass(by="eve")
    promoted.bypass(gates=["soak"])
    with pytest.raises(Refused, match=r"(?s)ci: may not bypass.*bypass\.yml.* -e images=.*shop@sha256:.* -e gates=promotion .*-e checkout=true"):
        promoted.site("checkout")
    promoted.bypass()
    promoted.site()
    assert promoted.runs("shop") == 2, "a bypass alone releases nothing"
    promoted.policy(more="stop: {reason: audit, by: ada, since: '2020-01-01T00:00:00Z'}")
    with pytest.raises(Refused, match="No bypass opens stop here"):
        promoted.site("checkout")
    promoted.policy()
    promoted.site("checkout")
    promoted.site()
    assert (promoted.runs("shop"), bypass()["by"]) == (3, "ada")
    promoted.promote()
    assert bypass() == {}


@pytest.mark.slow
def test_each_way_back_has_the_description_of_its_image(promoted):
    promoted.promote("shop")
    assert (promoted.runs("shop"), promoted.runs("stock")) == (3, 2)
    promoted.rollback()
    promoted.forget()
    promoted.site()
    assert promoted.runs("shop") == 2
    promoted.promote("shop")
    promoted.promote("shop", back=2)
    assert promoted.runs("shop") == 2


@pytest.mark.slow
@pytest.mark.parametrize("sign", ["ledger", "registry"])
def test_an_environment_without_kept_descriptions_is_taken_over_from_the_promoted_commit(team, sign):
    team.edit(2)
    team.site(admits=False)
    if sign == "ledger":
        (team.folder / "state/ledger.jsonl").write_text("damaged")
    else:
        team.sign("promoted", "shop", 2, "ci", plan="p", gates=[], approvals=[], before={}, after={})
    team.edit(3)
    with pytest.raises(Refused, match=r"no score.yaml of shop, stock was kept"):
        team.site()
    team.edit(2)
    team.items["shop"]["replicas"] = 1
    team.site()
    team.edit(3)
    team.forget()
    assert (team.site(), team.runs("shop")) == (False, 2)


@pytest.mark.slow
def test_a_promotion_counts_after_a_rollback_and_the_loss_of_all_documents(team):
    team.edit(2)
    team.site(admits=False)
    team.sign("promoted", "shop", 2, "ci", plan="p", gates=[], approvals=[], before={}, after={})
    team.rollback()
    team.forget()
    store = Store.of(team.store)
    for document in store.read():
        store.delete(document)
    team.edit(3)
    with pytest.raises(Refused, match="receives promotions"):
        team.site()


@pytest.mark.slow
@pytest.mark.parametrize("way", ["statement", "list", "no policy"])
def test_a_rejected_image_stays_with_a_warning_and_does_not_return(team, way):
    if way == "list":
        team.policy(f"{{rejected: [{{digest: '{team.image('shop', 1).partition('@')[2]}', reason: broken, by: ada}}]}}")
    elif way == "no policy":
        (team.folder / "policy.yml").unlink()
    if way != "list":
        team.reject("shop", 1)
    assert (team.site(), "a rejected image runs, and stays" in team.warnings[-1]) == (False, True)
    team.edit(2)
    team.site()
    team.edit(1)
    for command in (team.rollback, team.site):
        with pytest.raises(Refused, match="a rejected image gains no users"):
            command()


@pytest.mark.slow
def test_render_writes_the_revision_that_runs_unless_it_is_rejected(team):
    first = team.module("deployed_info", {"purpose": "render"})["definitions"]
    team.edit(2)
    team.site()
    team.rollback()
    team.forget()
    assert team.module("deployed_info", {"purpose": "render"})["definitions"] == first != []
    team.reject("shop", 1)
    with pytest.raises(Refused, match="a rejected image gains no users"):
        team.module("deployed_admit", {"purpose": "render", "gitops": str(team.folder / "tree")}, definitions=first)


@pytest.mark.slow
def test_a_service_without_a_build_keeps_its_image(team):
    def named(number):
        team.items["mail"] = score.write(
            team.folder / "mail", PLAIN.replace("name: shop", "name: mail").replace("image: .", f"image: {team.image('mail', number)}")
        )

    named(1)
    team.promote()
    named(2)
    assert not team.site()
    with pytest.raises(Refused, match="needs a bypass"):
        team.site("checkout")
    team.promote()
    assert team.live("mail")["spec"]["template"]["spec"]["containers"][0]["image"] == team.image("mail", 2)


@pytest.mark.slow
def test_a_rollback_without_the_registry_needs_a_word(promoted):
    promoted.fake.faults.append(registry.Fault("GET", "", 403, times=1000))
    with pytest.raises(Refused, match=r"could not be read.*-e unchecked=true"):
        promoted.rollback()
    promoted.asked["unchecked"] = True
    promoted.rollback()
    assert (promoted.runs("shop"), "could not be read" in promoted.warnings[-1]) == (1, True)


@pytest.mark.slow
@pytest.mark.parametrize("word", [None, "full", "resume", "pause", "meanwhile"])
def test_a_rollout_takes_a_rejected_image_away(team, word):
    team.edit(2, ["shop"], SCORE)
    team.promote("shop")
    team.site()
    assert team.shares() == {("shop", 1): 95, ("shop", 2): 5, ("stock", 1): 100}
    if word == "meanwhile":
        team.town.meanwhile, word = partial(team.reject, "shop", 2), None
    else:
        team.reject("shop", 2)
    with pytest.raises(SlipwayError, match=r"was rolled back.*was rejected for prod"):
        team.rollout(word, patience=600)
    assert (team.town.weights[-1][1], max(weight for _, weight in team.town.weights), team.runs("shop")) == (0, 5, 1)


@pytest.mark.slow
def test_a_rollout_waits_for_the_registry_but_an_abort_does_not(team):
    team.edit(2, ["shop"], SCORE)
    team.promote("shop")
    team.fake.faults.append(registry.Fault("GET", "", 403, times=1000))
    assert ("could not be read" in team.rollout("full").lines[0], team.town.weight) == (True, 5)
    team.rollout("abort")
    assert (team.town.weight, team.runs("shop")) == (0, 1)


@pytest.mark.parametrize("seed", [0, *(pytest.param(each, marks=pytest.mark.slow) for each in range(1, 8))])
def test_no_sequence_of_commands_opens_a_side_door(promoted, seed):
    team, chance = promoted, random.Random(seed)
    admitted, rejected, newest = {(name, number) for name in NAMES for number in (1, 2)}, set(), 3

    def checkout():
        return {(name, team.numbers[team.images[name]["reference"]]) for name in NAMES}

    for step in range(14):
        before, name = team.shares(), chance.choice(NAMES)
        command = chance.choice(["edit", "edit", "promote", "promote", "reject", "reject", "site", "checkout", "bypass", "rollback", "rollout"])
        if chance.random() < 0.3:
            team.forget()
        with suppress(Refused, SlipwayError):
            if command == "edit":
                newest += 1
                team.edit(chance.choice([newest, newest, chance.randint(1, newest)]), [name], chance.choice([PLAIN, SCORE]))
            elif command == "promote":
                admitted |= {each for each in checkout() if each[0] == name}
                team.promote(name)
            elif command == "reject":
                rejected.add(chance.choice(sorted({*before, *checkout(), (name, 1)})))
                for each in rejected:
                    team.reject(*each)
            elif command == "bypass":
                team.bypass()
                admitted |= checkout()
                team.site("checkout")
            elif command == "rollout":
                team.rollout(chance.choice([None, "full", "resume"]), patience=chance.choice([0, 70]))
            elif command == "rollback":
                team.rollback(chance.choice(["previous", "1", "2"]))
            else:
                team.site("keep" if command == "site" else command, word=chance.choice([None, "full"]))
        after = team.shares()
        assert set(after) <= admitted, (step, command)
        # The old version of a rollout gets its users back.
        old = {each for each in before if before[each] > 50 or (before[each] == 50 and each[1] == team.runs(each[0]))}
        assert not {each for each in rejected - old if after.get(each, 0) > before.get(each, 0)}, (step, command)


GUARDED = [
    ("{}", "from: stage"),
    ("{approvals: {quorum: 1, from: [ada]}}", ""),
    ("{attestations: [{type: built}]}", ""),
]


@pytest.mark.slow
@pytest.mark.parametrize(("gates", "more"), GUARDED)
def test_a_policy_holds_from_the_first_run(new, gates, more):
    new.policy(gates, more)
    for purpose in ("keep", "render"):
        with pytest.raises(Refused, match=r"(?s)by their first promotion.*`checkout_before_promotion: \[prod\]`"):
            new.site(purpose)
    with pytest.raises(Refused, match="a checkout needs a bypass"):
        new.site("checkout")
    assert new.town.api.writes() == []


@pytest.mark.slow
def test_a_waived_checkout_stays_when_the_waiver_ends(new):
    new.policy(more="from: stage")
    new.admission, new.waivers = {"images": []}, {"checkout_before_promotion": ["stage"]}
    with pytest.raises(Refused, match="first promotion"):
        new.site()
    new.waivers = {"checkout_before_promotion": ["prod"]}
    new.site()
    new.waivers = {}
    new.edit(2)
    new.site()
    assert new.runs("shop") == 1
    new.bypass()
    new.admission = None
    new.site("checkout")
    assert new.runs("shop") == 2


@pytest.mark.slow
def test_a_run_does_not_undo_a_revert(new, tmp_path):
    (tmp_path / "git").mkdir()
    config = Repository(tmp_path / "git")
    tree = {"gitops": str(config.clone), "pulls": True}
    (config.clone / "prod/shop").mkdir(parents=True)
    for number in (1, 2):
        new.edit(number)
        rendered = score.render(list(new.items.values()), images=new.images, bindings=[], secrets=[])
        (config.clone / "prod/shop/deployment.yaml").write_text(json.dumps(score.only(rendered, "Deployment", "shop")))
        config.commit()
    config.git("revert", "--no-edit", "HEAD")
    with pytest.raises(Refused, match="has reverted shop v2, and this run would bring it back"):
        new.site(**tree)
    new.edit(3)
    new.site(**tree)
