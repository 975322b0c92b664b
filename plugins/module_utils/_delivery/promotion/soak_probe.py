# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Probe a candidate in the previous environment at the end of its soak, to see whether it still answers.

Its signed verification names the addresses and their CA, so the run needs no access to that environment.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import Fact, SoakProbeResult
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.verified import passed
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import asking, examining
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.pages import Survey
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import Request
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.visiting import ENTRY_ONLY
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.environments import Source


def probe(service: str, verification: Fact, source: Source | None) -> SoakProbeResult | None:
    """Return None if the verification names no request. ``source``: that environment, if the run knows it."""
    try:
        requests = [Request.from_json(request) for request in verification.predicate.get("requests") or ()]
        verified = Survey.from_json(verification.predicate.get("answers") or ())
        asker = _asker(source)
    except InvalidInput as error:
        return SoakProbeResult(unasked=error.message)
    if not requests:
        return None
    asker = replace(asker, ca=verification.predicate.get("ca") or "")
    answers = examining.examine(asker, {service: requests}, asking.SETTLED, {service: verified}, ENTRY_ONLY)[service]
    # Without its pods, the gateway's errors are all that shows of a service that has died.
    if failing := [answer for answer in answers if answer.bad or answer.down]:
        lines = [answer.line if answer.bad else f"{answer.request.url}: {answer.down}" for answer in failing]
        return SoakProbeResult(failure="; ".join(lines))
    return SoakProbeResult(unasked="; ".join(answer.line for answer in answers if answer.counts and not answer.good))


def signed_answers(verifications: Iterable[Fact]) -> Sequence[Mapping[str, Any]]:
    """Return the pages of the newest pass. A verification without ``answers`` has none."""
    newest = max(filter(passed, verifications), key=lambda fact: fact.time, default=None)
    return newest.predicate.get("answers") or () if newest else ()


def _asker(source: Source | None) -> asking.Asker:
    if source is None or source.kubeconfig is None:
        return asking.Asker(None, "", None)
    return asking.Asker(asking.cluster_of(Client.open(source.kubeconfig)), source.namespace, None)
