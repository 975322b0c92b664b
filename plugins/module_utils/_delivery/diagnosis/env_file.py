# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell whether a program insists on a file .env, which images leave out. Pure functions."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import replace

from ansible_collections.slipway.platform.plugins.module_utils._delivery.diagnosis.sight import Fault, Fix, Sight

WORKDIR = "."
_FILE = re.compile(r"(?i)(?<!\w)\.env(?![\w.])|\benv file")
_ABSENT = re.compile(r"(?i)no such file|ENOENT|(?:failed|error|unable|could ?n[o']t).{0,12}(?:load|read|open|find)")


def is_missed(sight: Sight) -> bool:
    """Only the last lines count: many programs mention the file, and go on without it."""
    last = replace(sight, log=sight.log[-3:]).messages
    return any(_FILE.search(message) and _ABSENT.search(message) for message in last)


def faults(sight: Sight) -> Iterator[Fault]:
    if is_missed(sight):
        workdir = sight.folders[WORKDIR].path.rstrip("/") if WORKDIR in sight.folders else "<WORKDIR>"
        empty_file = sight.in_container(files={f"{workdir}/.env": {"content": "# The variables have all settings."}})
        yield Fault("the program needs a file .env", [Fix("To give it an empty one", empty_file)])
