# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The health check of a verification: a service answers on each route, and no worse than the version before."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Verdict
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import CONFIG_MAP, Object
from ansible_collections.slipway.platform.plugins.module_utils._delivery.diagnosis import serving
from ansible_collections.slipway.platform.plugins.module_utils._delivery.diagnosis.observe import Diagnosis
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import examining, judge, standards
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.asking import THOROUGH, Asker
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.judge import Answer
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.pages import Survey
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import Request
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.visiting import SAMPLE, Depth
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.busy import NEVER
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.evidence import FAIL, PASS, UNKNOWN, Judgement

CLAIM = "it answers on each of its routes, not with 5xx, and no worse than the version before"
ASKED = (
    "requested each address, and the same path from its pods, until three rounds in a row were answered",
    f"requested and timed each page {SAMPLE} times with its redirects, and asked for its styles, scripts and images",
    "did the same for the pages of its test account, if it has one",
)
_VERDICTS = {Verdict.GOOD: PASS, Verdict.BAD: FAIL, Verdict.UNKNOWN: UNKNOWN}


@dataclass(frozen=True)
class Question:
    """``upstream``: the answers of this version in the environment before. They count if this one has none yet."""

    deployment: Object
    requests: Sequence[Request]
    upstream: Survey
    follow_links: bool

    @property
    def service(self) -> str:
        return str(self.deployment["metadata"]["name"])


def check(asker: Asker, question: Question) -> tuple[Judgement, dict[str, Any]]:
    """The observations have the pages under ``visits``."""
    assert asker.cluster
    service, image = question.service, standards.image_of(question.deployment)
    record = standards.read(asker.cluster.client, asker.namespace, service)
    standard = record.standard(image) or question.upstream
    depth = Depth(links=question.follow_links)
    answers = examining.examine(asker, {service: question.requests}, THOROUGH, {service: standard}, depth)[service]
    answers = [_diagnosed(asker, question, answer) for answer in answers]
    survey, judgement = examining.survey_of(answers), _judgement(answers)
    if judgement.verdict == PASS and survey:
        _store(asker, service, record.accepting(image, survey))
    elif standard and not record.accepted:  # or a second verification would pass
        _store(asker, service, record.accepting(image, standard))
    seen = {"answers": [answer.to_json(service) for answer in answers], "visits": survey.to_json()}
    return judgement, seen | {"standard": standard.to_json()}


def _judgement(answers: Sequence[Answer]) -> Judgement:
    gaps = [f"the request to {answer.request.url} (switched off)" for answer in answers if answer.request.off]
    unreached = [f"the redirect of {answer.request.url}" for answer in answers if answer.is_out_of_reach]
    gaps += unreached
    verdict = judge.worst(answers)
    if verdict is None:
        why = "score.yaml switches its requests off" if answers else "it has no route"
        why = "this machine can't reach its redirects" if unreached else why
        return Judgement(UNKNOWN, f"not tried, because {why}", tried=False, gaps=tuple(gaps))
    telling = [answer for answer in answers if answer.verdict is verdict and answer.counts]
    gaps += [gap for answer in telling for gap in answer.coverage.unexamined]
    reason = "; ".join(filter(None, [*(answer.line for answer in telling), examining.line_to_write(telling)]))
    log = telling[0].log if verdict is Verdict.BAD else ()
    return Judgement(_VERDICTS[verdict], reason, stall=NEVER, gaps=tuple(gaps), log=log)


def _diagnosed(asker: Asker, question: Question, answer: Answer) -> Answer:
    """Fail an answer for which a release would print a fault, unless a smoke request expects it."""
    assert asker.cluster
    is_suspect = answer.location or answer.status in serving.REFUSALS
    if not is_suspect or answer.request.status or answer.verdict is Verdict.UNKNOWN:
        return answer
    variables = asker.cluster.client.find(CONFIG_MAP, asker.namespace, f"{labels.NAME}={question.service}")
    diagnosis = Diagnosis(asker.cluster, None, asker.namespace, [question.deployment, *variables])
    faults = diagnosis.of_serving(question.service, answer)
    if not faults:
        return answer
    said = answer.reason if answer.bad else f"answers {answer.status}"
    reason = "; ".join([said, *(fault.cause for fault in faults)])
    return replace(answer, verdict=Verdict.BAD, reason=reason, log=tuple(diagnosis.lines(question.service, faults)))


def _store(asker: Asker, service: str, record: standards.Record) -> None:
    assert asker.cluster
    try:
        standards.write(asker.cluster.client, asker.namespace, service, record)
    except Denied as error:
        asker.progress(f"the answers of {service} were not stored for the next version: {error.message}")
