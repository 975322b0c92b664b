# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module ``backup_clone``."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.clone import databases, files, plan, source
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.context import context_of
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore import tell
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore.choose import chosen
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore.swap import Swaps
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore.task import Prepared
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupContext, declared
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import CheckModeMessage, Progress
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker

PLAYBOOK = "clone"
_CARRIERS: Mapping[str, Callable[[BackupContext, BackupContext, plan.Step, str], None]] = {"postgres": databases.carry}
"""Each makes the masked copy with a label. All other kinds keep their data on a claim."""


def backup_clone(params: dict[str, Any], check_mode: bool, progress: Progress) -> Prepared:
    context, name, project_dir = context_of(params["environment"], progress, with_store=False), params["source"], Path(params["project_dir"])
    plan.check_allowed(context.environment, name, params["settings"])
    swaps, asked = Swaps.of(context), {"from": name, "service": params["service"], "resource": params["resource"]}
    if begun := swaps.interrupted(PLAYBOOK, asked):
        progress(tell.resumed(begun.action, check_mode))
        return Prepared(begun.action, begun.name)
    targets = declared(context.results)
    scripts, wanted = plan.masks(params["settings"], targets, project_dir), chosen(targets, params["service"], params["resource"])
    origin = source.reach(name, project_dir, context, {"backup", "registry", *(target.role for target in targets)})
    steps, lines = plan.steps(wanted, declared(origin.results), scripts, params["settings"]["leave"])
    if not steps:
        raise NotFound("\n".join([f"there is nothing to copy from {name}; if it has these services, run site.yml there, which declares their data", *lines]))
    plan.check_exposure(steps, params["settings"]["unmasked"], bool(params["environment"]["backups"]))
    action = plan.action(name, steps)
    if check_mode:
        for line in (*lines, CheckModeMessage(f"Would {action}")):
            progress(line)
        return Prepared(action)
    with swaps.preparing([step.target for step in steps], action, PLAYBOOK, asked) as swap:
        for step in steps:
            with Ticker(progress).during(f"Copying {step.target.name} from {name}"):
                _CARRIERS.get(plan.family(step.target), files.carry)(origin, context, step, swap.label)
    return Prepared(action, swap.name)
