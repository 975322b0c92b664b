# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the core of certificate_expiry_info in a separate process, with the module's arguments on standard input and the result on standard output, as JSON.

``seconds`` is the time to find and judge all certificates, without the start of Python, since Ansible's Python runs anyway. ``memory`` is the number of
bytes by which the process grew. With ``keep``, the module's whole result is created instead of only counting rows.
"""

from __future__ import annotations

import json
import os
import sys
import time
from collections import Counter
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "collections"))

from ansible_collections.slipway.platform.plugins.module_utils._base import documented
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry import inventory, plan, run
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.options import Request


def request(params: dict[str, Any]) -> Request:
    """Fill in the defaults of missing options, as Ansible does."""
    defaults = documented.defaults(documented.options("certificate_expiry_info"))
    kubernetes = [documented.defaults(documented.options("certificate_expiry_info")["kubernetes"]["options"]) | each for each in params.get("kubernetes", [])]
    return Request.from_params(defaults | params | {"kubernetes": kubernetes})


def memory(name: str) -> int:
    """Return VmRSS or VmHWM (its peak) in bytes (proc_pid_status(5))."""
    lines = [line for line in Path("/proc/self/status").read_text().splitlines() if line.startswith(f"{name}:")]
    return int(lines[0].split()[1]) * 1024


def processor_time() -> float:
    """Return the processor time of this process and its ended children, in seconds."""
    times = os.times()
    return times.user + times.system + times.children_user + times.children_system


def main() -> int:
    job = json.load(sys.stdin)
    asked, context = request(job["params"]), plan.Context()
    before, started, cpu = memory("VmRSS"), time.monotonic(), processor_time()
    verdicts: Counter[str] = Counter()
    last = 0.0
    if job.get("keep"):
        result = run.look(asked, context)
        verdicts.update(row["verdict"] for row in result.certificates)
    else:
        for row in inventory.take(asked, context):
            verdicts[str(row.verdict)] += 1
            last = time.monotonic() - started if row.certificates else last
    seconds = time.monotonic() - started
    print(json.dumps({"seconds": seconds, "last": last, "cpu": processor_time() - cpu, "memory": memory("VmHWM") - before, "verdicts": verdicts}))
    return 0


if __name__ == "__main__":
    sys.exit(main())
