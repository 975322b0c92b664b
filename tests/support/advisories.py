# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write a small database that stands in for grype's real one, so that scans need no network. Name the file in slipway_scan_database.

As a program, it takes a folder and prints the file's path.
"""

from __future__ import annotations

import sys
from collections.abc import Sequence
from datetime import UTC, datetime, timedelta
from pathlib import Path

if __name__ == "__main__":
    sys.path.insert(0, str(Path(__file__).absolute().parents[2] / "collections"))

from ansible_collections.slipway.platform.plugins.module_utils._addons.scan import advisories, sample

Advisory = advisories.Advisory
CONTROLS = sample.ADVISORIES


def write(folder: Path, extra: Sequence[Advisory] = (), age: timedelta = timedelta(), controls: Sequence[Advisory] = CONTROLS) -> Path:
    """Write or replace the database in this folder, and return its path."""
    folder.mkdir(parents=True, exist_ok=True)
    return advisories.write(folder / "advisories.db", (*controls, *extra), datetime.now(UTC) - age, "tests")


if __name__ == "__main__":
    print(write(Path(sys.argv[1]).absolute()))
