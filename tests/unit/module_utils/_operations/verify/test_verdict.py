# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict that is signed, for all outcomes of the checks."""

import itertools

from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Verdict
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import verdict
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.evidence import FAIL, PASS, UNKNOWN, Judgement

GOOD, BAD, OPEN = Judgement(PASS, "a"), Judgement(FAIL, "a cause"), Judgement(UNKNOWN, "c")
NOT_TRIED = Judgement(UNKNOWN, "d", tried=False)


def test_a_pass_needs_the_service_itself_and_names_what_had_no_result():
    names = ("answer", "uptime", "network", "admission")
    for outcomes in itertools.product((GOOD, BAD, OPEN, NOT_TRIED, None), repeat=len(names)):
        checks = {name: judgement for name, judgement in zip(names, outcomes, strict=True) if judgement}
        signed = verdict.of("shop", "image", checks)
        answer, uptime = outcomes[:2]
        is_examined = GOOD in (answer, uptime) and answer != OPEN and uptime in (GOOD, None)
        without_failure = Verdict.GOOD if is_examined else Verdict.UNKNOWN
        assert signed.verdict == (Verdict.BAD if BAD in outcomes else without_failure), checks
        assert ("network" in signed.coverage.unexamined) == (checks.get("network") in (OPEN, NOT_TRIED))
        assert ("network" in signed.coverage.examined) == (checks.get("network") == GOOD)


def test_a_failure_that_a_busy_machine_may_have_caused_is_never_a_pass():
    checks = {"answer": GOOD, "uptime": GOOD, "readiness": OPEN}
    assert verdict.of("shop", "image", checks, ["readiness"]).verdict is Verdict.UNKNOWN
    assert verdict.of("shop", "image", checks | {"network": BAD}, ["readiness"]).verdict is Verdict.BAD


def test_a_request_that_is_switched_off_is_named():
    off = Judgement(UNKNOWN, "off", tried=False, gaps=("the request (switched off)",))
    signed = verdict.of("shop", "image", {"answer": off, "uptime": GOOD})
    assert signed.reason == "examined: uptime; not examined: the request (switched off)"
