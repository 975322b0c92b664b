# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follow a task to the files that it may bring in, also through a list of steps."""

from __future__ import annotations

import re
from pathlib import Path

from ansible_collections.slipway.platform.plugins.filter.in_stage import in_stage
from ansible_collections.slipway.platform.plugins.module_utils._data.servers.types import SERVERS

POSSIBLE = {
    "cluster": ["kind", "eks"],
    "ingress": ["mesh_needed", "ingress_network", "ingress", "dns_owner"],
    "postgres": ["rds_name", "postgres"],
    "servers": list(SERVERS),
    "secrets": ["secrets"],
    "charts": ["charts", "flux"],
    "velero": ["velero"],
    "observability": ["observability_facts", "mesh_needed", "observability", "unread_rules"],
    "backup": ["backup_image", "backup_admitted", "backup"],
}
"""All files that ``slipway.steps`` may name."""
POSSIBLE["starts"] = ["ingress", "redis"]
POSSIBLE["gateway_and_postgres"] = ["start_together", *POSSIBLE["ingress"], *POSSIBLE["postgres"]]
POSSIBLE["keeping"] = [name for role in ("ingress", "postgres", "servers", "secrets", "charts", "observability") for name in POSSIBLE[role]]


def brought_in(path: Path, task: dict, stage: str = "") -> list[Path]:
    """Return the files that a task of the playbook or file of tasks at ``path`` may import or include, in their order.

    With ``stage``, leave out the steps of begin.yml and end.yml that it does not have.
    """
    given = task.get("ansible.builtin.import_tasks") or task.get("ansible.builtin.include_tasks")
    if not given:
        return []
    if step := re.fullmatch(r"\{\{ '(\S+)' \| slipway\.platform\.in_stage\(slipway_stage\) \}\}", str(given)):
        return [path.parent / (in_stage(step[1], stage) if stage else step[1])]
    if "slipway.platform.when_listed" in str(given):  # no run has these tasks
        return []
    folder, variable, _ = (given if isinstance(given, str) else given["file"]).partition("{{")
    if not variable:
        return [path.parent / folder]
    steps = [next(iter(step)) if isinstance(step, dict) else step for step in task.get("vars", {}).get("__steps") or [task["loop"]]]
    derived = {step: re.fullmatch(r"\{\{ slipway\.steps\.(\w+) \}\}", step) for step in steps}
    names = [name for step, role in derived.items() for name in ([f"{each}.yml" for each in POSSIBLE[role[1]]] if role else [step])]
    return [path.parent / folder / name for name in names]
