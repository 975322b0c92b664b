# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run Anchore's programs, syft and grype, with our settings alone.

Both read settings from the working folder, the home folder and variables, where one line can hide every package or finding. Variables also hold credentials.
"""

from __future__ import annotations

import json
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import command as _command

_DEADLINE = 900.0


def run(program: Path, settings: Mapping[str, Any], arguments: Sequence[str], scratch: Path) -> str:
    """Return the program's output. An empty folder in ``scratch`` is its home, and its working and temporary folder, so paths must be absolute."""
    with tempfile.TemporaryDirectory(dir=scratch.absolute()) as home:
        file = Path(home, "settings.yaml")
        file.write_text(json.dumps({"check-for-app-update": False, **settings}))
        command = [str(program.absolute()), f"--config={file}", *arguments]
        return _command.run(command, deadline=_DEADLINE, env={"HOME": home, "TMPDIR": home}, cwd=Path(home), inherit=False).stdout
