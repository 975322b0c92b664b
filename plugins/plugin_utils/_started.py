# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How this run of Ansible was started."""

from __future__ import annotations

import os
import time
from pathlib import Path

from ansible import context
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import VERBS, Started

BEGAN = time.time() - time.process_time()
"""The start of this run, in seconds since the epoch. Callbacks import this file early; until then, Ansible computes."""


def started() -> Started:
    inventories = tuple(map(str, context.CLIARGS.get("inventory") or ()))
    return Started(Path.cwd(), Path(__file__).parents[2], inventories, by_verb=bool(os.environ.get(VERBS)))
