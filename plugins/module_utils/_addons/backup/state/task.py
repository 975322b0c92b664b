# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules ``backup_state``, ``backup_start``, ``backup_region`` and ``backup_rebuild``."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.notes import Plan
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import Given
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state import rebuild, region, save, start
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state.cluster_access import ClusterAccess
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, LeaseLost, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import CheckModeMessage, Progress
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.backend import StateBackend


def backup_state(params: dict[str, Any], check_mode: bool, progress: Progress) -> save.Result:
    place, last = _place(params, progress), params["before"] == "teardown"
    try:
        return save.save(place, _saving(params), check_mode, f"teardown-{utc_now():%Y%m%d-%H%M%S}" if last else "")
    except LeaseLost:
        raise
    except SlipwayError as error:
        if last:
            loses = f"{place.command('teardown', save='false')}  # or lose the changes since the last backup"
            said = f"nothing was removed, because the data can't be saved first: {error.message}\n  next:  fix that, and repeat this command\n  next:  {loses}"
        else:
            said = f"the run's changes are made, but not all are in the backups: {error.message}\n  next:  fix that, and run {place.command('backup')}"
        if params["required"] or last:
            raise type(error)(said, **error.facts) from None
        return save.Result(warnings=[said])


def backup_start(params: dict[str, Any], check_mode: bool, progress: Progress) -> start.Result:
    request = start.Request(params["start"] == start.EMPTY, params["whole"], params["begins"], params["snapshot"])
    return start.check(_place(params, progress), request, check_mode)


def backup_region(params: dict[str, Any], check_mode: bool, progress: Progress) -> region.Result:
    place, given = _place(params, progress), Given.of(params["environment"]["backups"])
    if check_mode and params["step"] in ("leave", "move"):
        return region.Result(True)
    return {
        "check": lambda: region.check(given, progress, params.get("provisions", False)),
        "choose": lambda: region.choose(given, params["zones"], params["registry_provider"]),
        "plan": lambda: region.plan(place, params["to"].strip(), params["environment"].get("history") or ""),
        "leave": lambda: region.leave(place),
        "move": lambda: region.move(place.given, params["zones"], progress),
    }[params["step"]]()


def backup_rebuild(params: dict[str, Any], check_mode: bool, progress: Progress) -> rebuild.Result:
    place, step = _place(params, progress), params["step"]
    if step == "plan":
        planned = rebuild.plan(place, params["to"].strip(), params["environment"].get("history") or "")
        if check_mode and planned.change:
            progress(CheckModeMessage(f"Would {planned.change}"))
        return planned
    if check_mode:
        return rebuild.Result()
    if not params["plan"]:
        raise InvalidInput(f"the step {step} needs plan: pass the result of the step plan")
    steps, scope, services = rebuild.Rebuild(place, Plan(**params["plan"])), params["scope"], params["services"]
    accepted = rebuild.Accepted(params["start"] == start.EMPTY, params["damaged"])
    by_name: dict[str, Callable[[], rebuild.Result]] = {
        "files": lambda: steps.files(_saving(params), scope, services, params["registry_dir"], accepted),
        "records": steps.records,
        "data": lambda: steps.data(accepted),
        "images": lambda: steps.images(_saving(params), scope, services),
        "finish": lambda: steps.finish(_saving(params)),
    }
    return by_name[step]()


def _place(params: Mapping[str, Any], progress: Progress) -> ClusterAccess:
    return ClusterAccess(params["environment"], StateBackend.of(params["state_backend"]), progress)


def _saving(params: Mapping[str, Any]) -> save.Request:
    return save.Request.of(params["environment"], params.get("point", ""))
