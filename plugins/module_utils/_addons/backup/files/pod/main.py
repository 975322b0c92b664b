# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the task in the variable ``TASK``. The last line of the output is JSON: the result, or the ``error``."""

from __future__ import annotations

import json
import os
import signal
import sys
from functools import partial
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.pod.steps import Task, run
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json


def main() -> int:
    # The first process of a container ignores every signal for which it has no handler.
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    task = Task(**read_json(os.environ["TASK"], "TASK"))
    try:
        result = run(task, Clock(), partial(print, flush=True))
    except (SlipwayError, OSError) as error:
        print(json.dumps({"error": str(error), "empty": getattr(error, "facts", {}).get("empty", False)}))
        return 1
    if "bytes" in result:
        Path(task.root, "dev/termination-log").write_text(json.dumps(result))  # for the alert on a backup that shrank
    print(json.dumps(result))
    return 0


if __name__ == "__main__":
    sys.exit(main())
