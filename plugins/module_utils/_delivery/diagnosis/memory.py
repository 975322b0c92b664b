# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell whether a program has too little memory. Pure functions."""

from __future__ import annotations

import math
import re
from collections.abc import Iterator

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MIB
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, values
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pods import OUT_OF_MEMORY, killed_for_memory
from ansible_collections.slipway.platform.plugins.module_utils._delivery.diagnosis.sight import Fault, Fix, Sight, of_slipway

_LEAST_MIB = 1024
"""A limit reserves nothing, and each guess that is too low costs a deployment."""
_SAYS_SO = re.compile(r"(?i)out of memory|OutOfMemory|\bMemoryError\b")


def too_little(sight: Sight, cause: str) -> Iterator[Fault]:
    """``cause``: that of the failed wait. The kernel may also kill a worker, whose parent then logs it."""
    is_killed = killed_for_memory(sight.pod, sight.container) or (sight.is_blamed and cause == OUT_OF_MEMORY)
    limit = ((sight.spec.get("resources") or {}).get("limits") or {}).get("memory")
    if not limit or not (is_killed or any(map(_SAYS_SO.search, sight.messages))):
        return
    doubled_mib = math.ceil(2 * (values.number(limit) or 0) / MIB)
    resources = {"limits": {"memory": f"{max(doubled_mib, _LEAST_MIB)}Mi"}}
    process = labels.of(sight.pod).get(labels.PROCESS)
    if process:
        section = "cron" if sight.component == "cron" else "processes"
        lines = of_slipway(**{section: {process: {"resources": resources}}})
    else:
        lines = sight.in_container(resources=resources)
    yield Fault(f"the program needs more memory than its limit of {limit}", [Fix("", lines)])
