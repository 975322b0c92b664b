# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask the judges of each item, and add what people have stated and waived."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit import people
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import Answer, Fact, State, answer, fallback, guarded, unknown
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.items import ITEMS, Item
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.table import JUDGES, OF_TOOLS, Judge
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.records import table as records
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.snapshot import AuditContext
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing


def answers(context: AuditContext, given: people.People) -> tuple[list[Answer], list[str]]:
    """Return the 40 answers, and warnings."""
    found: dict[str, Answer] = {}
    warnings = []
    for item in ITEMS:
        if item.same_as:
            found[item.key] = replace(found[item.same_as], item=replace(item, fix=found[item.same_as].item.fix))
            continue
        context.progress(Passing(f"item {item.number} of {len(ITEMS)}: {item.key}"))
        stated = people.stated(given, item.key, context.now) if item.attestable else None
        found[item.key], more = people.waived(people.attested(judged(context, item), stated), given.waivers, context.now.date())
        warnings += more
    return list(found.values()), warnings


def judged(context: AuditContext, item: Item) -> Answer:
    facts = [list(_asked(table[item.key], context)) for table in (JUDGES, records.JUDGES) if item.key in table]
    if item.key in OF_TOOLS and all(fact.fallback for each in facts for fact in each):
        seen = list(_asked(OF_TOOLS[item.key], context))
        facts.append(seen if any(fact.state is not State.UNKNOWN for fact in seen) else [*map(fallback, seen)])
    if not any(facts) and item.attestable:
        facts = [[fallback(unknown("cluster", "reading the cluster can't tell this"))]]
    return answer(item, facts, context.now)


def _asked(judge: Judge, context: AuditContext) -> Iterator[Fact]:
    """The resources of other tools have no fixed form. A surprise there leaves a single item unknown, and the audit goes on."""
    try:
        yield from guarded("cluster", lambda: judge(context))
    except (AttributeError, LookupError, TypeError, ValueError) as error:
        yield unknown("cluster", f"an object has a form that this judge does not know ({type(error).__name__})", "report this to Slipway's maintainers")
