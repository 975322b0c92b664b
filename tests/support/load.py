# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Users who send requests while a test does something else."""

from __future__ import annotations

import json
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from support.tree import CHECKOUT


@contextmanager
def load(url: str, authority: Path | str, *options: str) -> Iterator[dict[str, Any]]:
    """Send requests during this block. Afterwards, the result has what benchmarks/load/load.py reports."""
    argv = [sys.executable, CHECKOUT / "benchmarks/load/load.py", url, "--ca", authority, "--json", *options]
    result: dict[str, Any] = {}
    with subprocess.Popen(argv, stdout=subprocess.PIPE, text=True) as process:
        try:
            yield result
        finally:
            process.send_signal(signal.SIGTERM)
            try:
                result |= json.loads(process.communicate(timeout=60)[0])
            finally:
                process.kill()  # Popen would wait for ever for a load that hangs
