# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Send 20 requests a second until a file is removed, and check that none failed. Arguments: URL, CA file, and that file."""

from __future__ import annotations

import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "tests"))

from support.load import load

LONGEST = 600  # seconds; stops the load after a scenario was killed


def main(url: str, ca_file: str, marker: str) -> None:
    ends = time.monotonic() + LONGEST
    with load(url, ca_file, "--rate=20", f"--seconds={LONGEST}") as report:
        while time.monotonic() < ends and Path(marker).exists():
            time.sleep(0.5)
    assert report["requests"], report
    assert not report["failed"], report


if __name__ == "__main__":
    main(*sys.argv[1:4])
