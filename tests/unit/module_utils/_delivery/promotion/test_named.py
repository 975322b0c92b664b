# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The words of a command agree with its plan, or the run refuses and names them."""

import random
from dataclasses import replace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.versions.tags import Scheme
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import named, waiting
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Change, Plan, Saved, State

DIGEST = "sha256:" + "a" * 64
SHOP = Change("shop", "r.io/stage/shop:one", DIGEST, "r.io/prod/shop", "v1.2.0-rc.1", {})
PLAN = Plan("prod", "stage", "mia", DIGEST, (SHOP,), State())
SAVED = Saved(PLAN, "2026-11-21T12:00:00Z", "allow", (), commit="1a2b3c4d5e")
WORDS = {
    "environment": (["prod"], ["stage"]),
    "version": (["v1.2.0-rc.1"], ["v1.2.0-rc.10", "1.2.0-rc.1", "v1.2.0"]),
    "candidate": (["one", f"one@{DIGEST}"], ["two", "on", "one@sha256:" + "b" * 64]),
    "service": (["shop"], ["stock"]),
    "commit": (["1a2b3c4d5e", "1a2b3c4"], ["1a2b3c5"]),
    "requester": (["mia"], ["tom"]),
    "plan_hash": ([PLAN.hash], [DIGEST, ""]),
    "rollback": ([False], [True]),
}


def test_each_word_that_differs_is_named():
    dice = random.Random(1)
    for _ in range(300):
        wrong = dice.sample(sorted(WORDS), dice.choice([0, 1, 1, 2]))
        typed = {name: dice.choice(pair[1] if name in wrong else [*pair[0], None]) for name, pair in WORDS.items()}
        if not wrong:
            named.check(typed, SAVED, "the plan")
            continue
        with pytest.raises(InvalidInput) as refused:
            named.check(typed, SAVED, "the plan")
        assert all(str(name if name == "rollback" else typed[name]) in refused.value.message for name in wrong)
        assert refused.value.message.count("but the plan") == len(wrong)


def test_a_service_is_all_that_a_promotion_changes_but_only_chooses_an_approvers_plan():
    back = {"version": "v1.2.0-rc.1", "service": "", "removes": ["stock"]}
    both = replace(PLAN, changes=(SHOP, replace(SHOP, service="stock")))
    for planned in (both, replace(PLAN, changes=(replace(SHOP, rollback=True),), way_back=back)):
        named.check({"service": "shop"}, replace(SAVED, plan=planned), "the plan", whole=False)
        with pytest.raises(InvalidInput, match="the plan has shop, stock"):
            named.check({"service": "shop"}, replace(SAVED, plan=planned), "the plan")


@pytest.mark.parametrize("typed", ["1.2.0-rc.1", "V1.2.0-RC.1", "v1.2.0-rc.1 "])
def test_another_spelling_of_a_waiting_version_gets_the_right_one(typed):
    with pytest.raises(InvalidInput, match=rf"`{typed}`.* write v1\.2\.0-rc\.1\Z"):
        waiting.check_spelling([PLAN], typed, None)


def test_only_the_policy_knows_the_spelling_of_other_versions():
    waiting.check_spelling([PLAN], "2026.5.1", None)
    with pytest.raises(InvalidInput, match=r"write v1\.3\.0"):
        waiting.check_spelling([PLAN], "1.3.0", Scheme())
