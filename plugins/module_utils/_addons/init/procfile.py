# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a Procfile. Source: https://devcenter.heroku.com/articles/procfile."""

from __future__ import annotations

import re

from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Word
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import Problem, refuse

_LINE = re.compile(r"([\w-]+)\s*:\s*(\S.*)")


def read(text: str, file: str) -> dict[str, Word]:
    """Return the command of each process. No error quotes a line."""
    found: dict[str, Word] = {}
    problems = []
    for number, line in enumerate(text.split("\n"), 1):
        line = line.replace("\ufeff", "").replace("\xa0", " ").strip()
        if not line or line.startswith(("#", "//")) or line in ("---", "\x1a"):
            continue
        if not (match := _LINE.fullmatch(line)):
            problems.append(Problem(file, number, 1, "", "is no process", "write `NAME: COMMAND` on one line"))
        elif (name := match[1].lower()) in found:
            problems.append(Problem(file, number, 1, name, f"is also at {found[name].where}", "keep one"))
        else:
            found[name] = Word(match[2], f"{file}:{number}")
    if problems:
        raise refuse(problems)
    return found
