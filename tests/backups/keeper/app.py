# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A service that writes files all the time, and starts only with the key that wrote its first one."""

from __future__ import annotations

import hashlib
import os
import signal
import sys
import threading
import time
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path


def write() -> None:
    while True:
        Path(f"note-{time.time_ns() % 200}").write_bytes(os.urandom(4096))
        time.sleep(0.05)


os.chdir("/data")
seal, mine = Path("seal"), hashlib.sha256(os.environ["KEY"].encode()).hexdigest()
if not seal.exists():
    seal.write_text(mine)
if seal.read_text() != mine:
    sys.exit("another key has written this data")
signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
threading.Thread(target=write, daemon=True).start()
ThreadingHTTPServer(("", 8080), SimpleHTTPRequestHandler).serve_forever()
