# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that a service answers on each of its routes."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Verdict
from ansible_collections.slipway.platform.plugins.module_utils._delivery.answers import judge
from ansible_collections.slipway.platform.plugins.module_utils._delivery.answers.asking import THOROUGH, Asker
from ansible_collections.slipway.platform.plugins.module_utils._delivery.answers.requests import Request
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.busy import NEVER
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.evidence import FAIL, PASS, UNKNOWN, Judgement

CLAIM = "it answers on each of its routes, and not with 5xx"
ASKED = ("requested each address, and the same path from its pods, until three rounds in a row were answered",)
_VERDICTS = {Verdict.GOOD: PASS, Verdict.BAD: FAIL, Verdict.UNKNOWN: UNKNOWN}


def check(asker: Asker, service: str, requests: Sequence[Request]) -> tuple[Judgement, dict[str, Any]]:
    answers = asker.ask({service: requests}, THOROUGH)[service]
    seen = {"answers": [answer.to_json(service) for answer in answers]}
    gaps = [f"the request to {answer.request.url} (switched off)" for answer in answers if answer.request.off]
    verdict = judge.worst(answers)
    if verdict is None:
        why = "score.yaml switches its requests off" if answers else "it has no route"
        return Judgement(UNKNOWN, f"not tried, because {why}", tried=False, gaps=tuple(gaps)), seen
    telling = [answer for answer in answers if answer.verdict is verdict and not answer.request.off]
    gaps += [gap for answer in telling for gap in answer.coverage.unexamined]
    reason = "; ".join(answer.line for answer in telling)
    return Judgement(_VERDICTS[verdict], reason, stall=NEVER, gaps=tuple(gaps), log=telling[0].log), seen
