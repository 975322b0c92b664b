# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare what a command names with the plan that it carries out or approves, so that no word is dropped."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.approvals import same_person
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import waiting
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Plan, Saved
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.prepare import Request

Named = Mapping[str, Any]
"""The option ``named``. The command does not name what is missing or None."""


def check(named: Named, saved: Saved, which: str, whole: bool = True) -> None:
    """Raise ``InvalidInput`` with all differences. ``which``: the plan, for people.

    ``whole``: a named service must be the plan's only one. For an approver, it only chooses the plan.
    """
    if found := list(_differences(named, saved, whole)):
        start = f"nothing was changed, because the command differs from {which}"
        raise InvalidInput(f"{start}: {'; '.join(found)}. Write what the plan has, or make a new plan")


def check_request(named: Named, request: Request, entries: Sequence[waiting.Entry]) -> None:
    """Check a promotion against its saved plan, and against the waiting plan that it resumes."""
    if request.saved:
        check({**named, "environment": request.environment}, request.saved, "the saved plan")
    elif named.get("plan_hash") is not None and not request.resume:
        raise InvalidInput("plan_hash needs a plan to compare with: add -e plan=<file> or -e resume=true")
    if not request.resume:
        return
    if request.kept:
        own = {"plan_hash": request.saved.plan.hash} if request.saved else {}
        check({**named, **own}, request.kept.saved, "the waiting plan")
        return
    # The request matches no waiting plan. That is no reason to say that its version does not wait.
    for one in (entry.saved for entry in entries if not entry.stopped):
        if any(waiting.is_of(one.plan, tag, each.name) for each in request.services for tag in each.tags):
            check({**named, **_requested(request, one.plan)}, one, "the waiting plan")
            sources = ", ".join(each.source for each in one.plan.changes)
            raise InvalidInput(f"nothing was changed, because the waiting plan has other sources: {sources}")


def _requested(request: Request, planned: Plan) -> Named:
    """Return the request in the words of a command, with the defaults that those have."""
    first, asked = request.services[0], sorted(each.name for each in request.services)
    service = None if asked == _services(planned) else ", ".join(asked)
    candidate = None if first.rollback else waiting.candidate_of(first.source)
    return {"candidate": candidate, "service": service, "rollback": first.rollback}


def _words(plan: Plan, whole: bool) -> dict[str, list[str]]:
    """Return the values that each word may have."""
    services, back = _services(plan), plan.way_back or {}
    # A rollback of all services returns each to the version that it had then.
    versions = [back["version"]] if back and whole else sorted({one.version for one in plan.changes})
    alone = back.get("service") or ", ".join([*services, *back.get("removes", ())])
    return {
        "environment": [plan.environment],
        "version": versions,
        "candidate": sorted({waiting.candidate_of(one.source) for one in plan.changes}),
        "service": [alone] if whole else services,
    }


def _differences(named: Named, saved: Saved, whole: bool) -> Iterator[str]:
    plan, is_back = saved.plan, any(one.rollback for one in saved.plan.changes)
    for name, values in _words(plan, whole).items():
        if named.get(name) and named[name] not in values and not (name == "candidate" and _pins(named[name], plan)):
            yield f"its {name} is {named[name]}, but the plan has {', '.join(values)}"
    if named.get("rollback") not in (None, is_back):
        yield "the plan is a rollback" if is_back else "it asks for a rollback, but the plan is a promotion"
    if not saved.fits(named.get("commit") or ""):
        yield f"its commit is {named['commit']}, but the plan has {saved.commit}"
    if named.get("requester") and not same_person(named["requester"], plan.requester):
        yield f"its requester is {named['requester']}, but the plan has {plan.requester}"
    if named.get("plan_hash") not in (None, plan.hash):
        yield f"its hash is {named['plan_hash'] or 'empty'}, but the plan has {plan.hash}"


def _pins(candidate: str, planned: Plan) -> bool:
    """Tell whether a candidate is the plan's, with or without its digest."""
    tag, _, digest = candidate.partition("@")
    found = [(waiting.candidate_of(one.source).partition("@")[0], one.digest) for one in planned.changes]
    return all(own == tag and digest in ("", resolved) for own, resolved in found)


def _services(planned: Plan) -> list[str]:
    return sorted(one.service for one in planned.changes)
