# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of ``audit``, from which the table, the page, JSON and JUnit are made. Pure functions."""

from __future__ import annotations

import json
import textwrap
from collections.abc import Iterator, Sequence
from dataclasses import asdict, dataclass
from datetime import datetime
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import HOLDS, Answer, State
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.snapshot import AuditContext
from ansible_collections.slipway.platform.plugins.module_utils._base import junit, stored, table
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import duration
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.credentials import without_login

FORMAT = stored.Format("audit")
_SHOWN = 30  # faults of an item in the terminal
_GAPS = 3  # unexamined things of an item in the terminal
_WIDTH = 150
_OUTCOMES = {State.FAILED: "failure", State.UNKNOWN: "error", State.WAIVED: "skipped"}


@dataclass(frozen=True)
class Result:
    environment: str
    server: str
    namespaces: list[str]
    time: str
    probes: list[str]
    requests: int
    counts: dict[str, int]
    holding: int
    answers: list[dict[str, Any]]
    files: Sequence[str] = ()
    warnings: Sequence[str] = ()
    changed: bool = False

    @property
    def summary(self) -> str:
        return f"{self.holding} of {len(self.answers)} items hold: {', '.join(f'{count} {state}' for state, count in self.counts.items() if count)}"


def of(answers: Sequence[Answer], context: AuditContext, environment: str, warnings: Sequence[str]) -> Result:
    return Result(
        environment=environment,
        server=without_login(context.cluster.client.host),
        namespaces=list(context.namespaces),
        time=stamp(context.now),
        probes=sorted(context.probes),
        requests=context.cluster.client.requests,
        counts={str(state): sum(one.state is state for one in answers) for state in reversed(State)},
        holding=sum(one.state in HOLDS for one in answers),
        answers=[_row(one, context.now) for one in answers],
        warnings=list(warnings),
    )


def _row(answer: Answer, now: datetime) -> dict[str, Any]:
    item = answer.item
    evidence = [
        {"state": str(one.state), "object": one.subject, "text": one.text, "fix": one.fix, "time": stamp(one.at or now), "age": age(_since(one.at, now))}
        | _covered(one.coverage)
        for one in answer.facts
    ]
    fix = answer.fix
    if answer.state is State.UNKNOWN and item.attestable and not answer.facts[0].fix:
        fix += f"; if that is done, sign an attestation about {item.key}"
    named = {"number": item.number, "item": item.key, "group": item.group, "title": item.title, "same_as": item.same_as}
    seconds = _since(answer.at, now)
    named |= {"unexamined": list(answer.coverage.unexamined)}
    return named | {"state": str(answer.state), "time": stamp(answer.at), "age_seconds": seconds, "age": age(seconds), "fix": fix, "evidence": evidence}


def _covered(coverage: Coverage) -> dict[str, Any]:
    return {"examined": list(coverage.examined), "unexamined": list(coverage.unexamined)}


def _since(moment: datetime | None, now: datetime) -> int:
    return max(0, int((now - (moment or now)).total_seconds()))


def age(seconds: int) -> str:
    return duration(seconds, units=1) if seconds >= 60 else "now"


def lines(result: Result) -> Iterator[str]:
    """Yield the fixes first, so that the table stays on the screen."""
    own = [one for one in result.answers if not one["same_as"]]
    if gaps := [(str(one["number"]), one["item"], one["fix"]) for one in own if one["state"] == State.UNKNOWN]:
        yield from [*table.lines(("", "UNKNOWN", "FIX"), gaps, right=[0]), ""]
    if held := [one for one in own if one["state"] in HOLDS and one["unexamined"]]:
        yield "These items hold, but not everything was examined:"
        yield from (line for one in held for line in _wrapped(f"{one['number']} {one['item']}: {_gaps(one)}", "    "))
        yield ""
    for one in own:
        if one["state"] == State.FAILED:
            yield from _faults(one)
    rows = [(str(one["number"]), one["item"], one["state"], one["age"], _gist(one)) for one in result.answers]
    yield ""
    yield from table.lines(("", "ITEM", "STATE", "AGE", "EVIDENCE"), rows, _WIDTH, right=[0])
    yield ""
    yield f"{result.summary} (namespaces: {table.cut(', '.join(result.namespaces), 80) or 'none'})"


def _gaps(one: dict[str, Any]) -> str:
    more = len(one["unexamined"]) - _GAPS
    return "; ".join(one["unexamined"][:_GAPS]) + (f"; and {more} more, which the report lists" if more > 0 else "")


def _gist(one: dict[str, Any]) -> str:
    if one["same_as"]:
        return f"see {one['same_as']}"
    first, more = one["evidence"][0], sum(each["state"] == one["state"] for each in one["evidence"]) - 1
    return f"{f'(1 of {more + 1}) ' if more else ''}{first['object']}: {first['text']}"


def _faults(one: dict[str, Any]) -> Iterator[str]:
    facts = [each for each in one["evidence"] if each["state"] == State.FAILED]
    fixes = [each["fix"] or one["fix"] for each in facts[:_SHOWN]]
    yield f"{one['number']} {one['item']}: {one['state']}"
    for each, fix, following in zip(facts, fixes, [*fixes[1:], None], strict=False):
        yield from _wrapped(f"{each['object']}: {each['text']}", "    ")
        if fix != following:
            yield f"      fix: {fix}"
    if len(facts) > _SHOWN:
        yield f"    and {len(facts) - _SHOWN} more, which the report lists"


def _wrapped(text: str, indent: str) -> list[str]:
    return textwrap.wrap(printable(text), _WIDTH, initial_indent=indent, subsequent_indent=indent + "  ", break_long_words=False, break_on_hyphens=False)


def document(result: Result) -> dict[str, Any]:
    return {stored.FIELD: FORMAT.version} | {key: value for key, value in asdict(result).items() if key not in ("files", "changed")}


def as_json(result: Result) -> str:
    return json.dumps(document(result), indent=2) + "\n"


def as_junit(result: Result) -> str:
    """A test case for each item. Unknown is an error, so that no pipeline takes it for a pass; waived is skipped."""
    cases = [_case(one) for one in result.answers]
    totals = junit.totals(cases)
    suite = {"name": printable(f"audit of {result.environment or result.server}"), "timestamp": result.time[:-1]}
    return junit.text(totals, [(totals | suite, cases)])


def _case(one: dict[str, Any]) -> junit.Case:
    named = {"classname": f"audit.{one['group'].lower()}", "name": f"{one['number']:02} {one['item']}: {one['title']}"}
    said = []
    for each in one["evidence"]:
        fix = f"; fix: {each['fix']}" if each["fix"] else ""
        examined = f"; examined: {', '.join(each['examined'])}" if each["examined"] else ""
        said.append(_xml(f"{each['state']} ({each['age']}): {each['object']}: {each['text']}{examined}{fix}"))
    said += [_xml(f"not examined: {name}") for name in one["unexamined"]]
    if outcome := _OUTCOMES.get(one["state"]):
        return junit.Case(named, "\n".join(said), outcome, {"message": _xml(f"{_gist(one)}; fix: {one['fix']}")})
    return junit.Case(named, "\n".join(said))


def _xml(text: str) -> str:
    """XML has no place for control characters, nor for these two."""
    return printable(text).replace("\ufffe", "\\ufffe").replace("\uffff", "\\uffff")
