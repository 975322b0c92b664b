# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let a renamed service keep its data.

Databases, servers, volumes and secrets are named after the service's *origin*: the name under which it was first released. Each release records it, so it
outlives the line ``renamed_from`` and further renames.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import dangers, declaration
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import Context
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.sharing import Released


def settle(found: Sequence[Context], released: Released) -> list[Context]:
    """Return the contexts with their origins. Raise ``InvalidInput`` if two services would have the same data."""
    origins = {name: str(each.get("origin") or name) for name, each in (released or {}).items()}
    listed = {context.name for context in found}
    settled = [_settled(context, origins, listed) for context in found]
    heirs: dict[str, str] = {}
    for context in sorted(settled, key=lambda each: each.name not in origins):
        if (first := heirs.setdefault(context.origin, context.name)) != context.name:
            step = "remove its `renamed_from`" if context.service.renamed_from else "choose another name"
            raise InvalidInput(f"service {context.name} would get the data of {first}, which was once called {context.origin}; {step}", service=context.name)
    return settled


def _settled(context: Context, origins: dict[str, str], listed: set[str]) -> Context:
    name, old = context.name, context.service.renamed_from
    if old in listed:
        raise InvalidInput(f"slipway_services ({name}): renamed_from is {old}, but that service is still listed; name its earlier name, or remove {old}")
    origin = origins.get(name) or origins.get(old, old) or name
    warning = ""
    if old and origin == name and name in origins:
        warning = (
            f"service {name} was released before it had `renamed_from: {old}`, so it keeps its own data. Remove that line; or, for the data of {old}, "
            f"call the service {old} for one run, and then rename it with that line"
        )
    elif old and name not in origins and old not in origins and (gone := origins.keys() - listed):
        cause = f"service {name} has `renamed_from: {old}`, but the last release has no such service, so it may start without data"
        warning = dangers.of_inventory(f"{cause}; {did_you_mean(old, gone)}", declaration.RENAMED_WITHOUT_DATA, name)
    if origin == name and not warning:
        return context
    return replace(context, earlier_name=origin, warnings=(*context.warnings, *filter(None, [warning])))
