# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The last lines of a verb: its result, whether it changed anything, and the next command."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.verbs import ship_command

Result = Mapping[str, Any]
HEARD = ("environment_status", "promotion_plan", "promotion_statement", "promotion_waiting", "provisioned", "summary")
"""The modules whose last results decide on the ending."""
_NEXT = {
    **dict.fromkeys(("clone", "load", "restore", "rotate"), "verify"),
    **dict.fromkeys(("add_aws", "build_order", "dump", "guests", "teardown", "upgrade"), ""),
    "backup": "restore SERVICE --to MOMENT",
    "sleep": "wake",
    "status": "logs",
}
"""By playbook, the verb that usually follows. After the others, it is ``status``."""
_INTENDED = {
    "yes": "All services run as intended.",
    "no": "Not all services run as intended.",
    "unknown": "It is unknown whether all services run as intended.",
}
_HEALTHY = {"yes": "They are healthy.", "no": "Not all are healthy.", "asleep": "Some are asleep."}


@dataclass(frozen=True)
class Ended:
    """``heard``: the last result of each module. ``changes``: their number. ``noted``: Ansible counted a change.

    ``waits``: for a gate or a rollout. ``foretold``: the command without --check, if that would change anything.
    """

    playbook: str
    heard: Mapping[str, Result]
    changes: int = 0
    noted: bool = False
    failed: bool = False
    waits: bool = False
    check_mode: bool = False
    foretold: str = ""


def result(run: Ended) -> list[str]:
    """Say how the run ended, unless its plan or its check has said so."""
    planned = run.heard.get("promotion_plan", {})
    if run.check_mode:
        is_said = run.failed or run.waits or planned or "summary" in run.heard or not run.foretold
        return [] if is_said else ["This was a check; nothing was changed."]
    if run.waits and planned.get("outcome", "allow") != "allow":
        return []
    count = f", with {run.changes} change{'' if run.changes == 1 else 's'}"
    changed = count if run.changes else "; only records were changed" if run.noted else "; nothing was changed"
    if run.failed:  # the failed task may have made a part of its change
        return [f"Stopped{count} before the failure." if run.changes else "Stopped; the steps before changed nothing."]
    last = f"{'Paused' if run.waits else 'Done'}{changed}."
    if not (found := run.heard.get("environment_status", {}).get("versions")):
        return [last]
    return [f"{_INTENDED[found['as_intended']]} {_HEALTHY.get(found['healthy'], 'Their health is unknown.')}", last]


def after_failure(heard: Mapping[str, Result], command: Callable[..., str]) -> list[str]:
    """Name the full run, if the failed one has trusted an earlier provisioning."""
    if not heard.get("provisioned", {}).get("left_out"):
        return []
    return [f"Provisioning was left out. If the cause lies outside the services, repair it with: {command('site')}"]


def following(run: Ended, cli_prefix: str, command: Callable[..., str]) -> list[str]:
    """Name the next command. A failure, a wait and the summary of a release have named their own."""
    if run.failed or run.waits or not cli_prefix:
        return []
    if run.check_mode and not run.heard.get("promotion_plan", {}).get("stands"):
        return [f"Next: {run.foretold}"] if run.foretold.startswith(cli_prefix) else []
    if step := run.heard.get("promotion_statement", {}).get("follows"):
        if shipment := step.get("shipment"):
            return [f"Next: {ship_command(**shipment)}"]
        return [f"Next: {command(step['playbook'], **step['variables'])}"]
    if run.playbook == "waiting" and (waiting := run.heard.get("promotion_waiting", {}).get("promotions")):
        return [f"Next: {command('approve', version=waiting[0]['version'], check=True)}  # shows its plan"]
    status = run.heard.get("environment_status", {})
    if "summary" in run.heard or status.get("advice"):
        return []
    words = "wake" if status.get("versions", {}).get("healthy") == "asleep" else _NEXT.get(run.playbook, "status")
    return [f"Next: {cli_prefix} {words}"] if words else []
