# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run an ACME CA until its folder has a file named ``over``, then remove the folder.

Arguments: the folder, and the port on 127.0.0.1 to which the CA sends the challenges for every name.

While the CA runs, the folder has ca.json (URL of its ACME directory) and roots.pem (CA certificates of its own TLS server and of those that it issues).
"""

from __future__ import annotations

import json
import shutil
import sys
import time
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import files

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "tests"))

from support import acme

LONGEST = 900.0  # seconds; stops the CA after a scenario was killed


def main(folder: Path, port: int) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    ends = time.monotonic() + LONGEST
    with acme.running(folder / "pebble", httpPort=port) as ca:
        files.write(folder / "roots.pem", ca.ca_file.read_bytes() + ca.root(), 0o644)
        files.write(folder / "ca.json", json.dumps({"directory": ca.directory}), 0o644)
        while time.monotonic() < ends and not (folder / "over").exists():
            time.sleep(0.5)
    shutil.rmtree(folder)


if __name__ == "__main__":
    main(Path(sys.argv[1]), int(sys.argv[2]))
