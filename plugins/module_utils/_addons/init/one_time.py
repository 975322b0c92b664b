# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Leave out the steps that run once from an image of their own. As services, they would start again without end."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import compose
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Data, Draft
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import place
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.questions import Answer, Topic


def take(
    by_image: dict[tuple[str, ...], dict[str, Data]],
    application: compose.Application,
    kept: Sequence[str],
) -> dict[str, Data]:
    """Remove the images that have only such steps, and return the steps."""
    ending = set(filter(application.awaits_end_of, application.services)).difference(kept)
    only_steps = [made for made, members in by_image.items() if ending.issuperset(members)]
    if len(only_steps) == len(by_image):
        return {}
    return {name: step for made in only_steps for name, step in by_image.pop(made).items()}


def ask(draft: Draft, steps: Mapping[str, Data]) -> None:
    for name in steps:
        evidence = f"{place(name)} runs once from an image of its own, so it is left out; a service would repeat it"
        ways = "add it as metadata.slipway.migrate, or as a second container with before: {web: {ready: complete}}"
        add = Answer("Yes", do=f"{ways}; that one runs at each start of a pod")
        draft.question(Topic.PROCESSES, f"Does production need the step {name}?", evidence, add, Answer("No"))
