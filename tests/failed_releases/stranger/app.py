# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A program that was written for a developer's machine. FAULTS names the habits that it shows."""

from __future__ import annotations

import os
import signal
import socket
import struct
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

FAULTS = os.environ["FAULTS"].split()


def write():
    Path("uploads").mkdir(exist_ok=True)


def write_beside_the_code():
    Path("app.pid").write_text("1")


def log_in_without_tls():
    """Send PostgreSQL's StartupMessage, and hide the answer."""
    body = struct.pack("!I", 3 << 16) + b"user\0shop\0\0"
    with socket.create_connection((os.environ["DB_HOST"], 5432), 5) as connection:
        connection.sendall(struct.pack("!I", len(body) + 4) + body)
        connection.recv(1024)


def call_outside():
    """The address is reserved for documentation, and the pod's network policy drops the packets."""
    while True:
        with socket.socket() as connection:
            connection.connect_ex(("192.0.2.7", 8443))
        threading.Event().wait(1)


def fill_memory():
    return b"x" * (400 << 20)


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        is_refused = "host" in FAULTS and self.headers["Host"].partition(":")[0] not in os.environ["ALLOWED_HOSTS"]
        self.send_response(400 if is_refused else 200)
        self.send_header("Content-Length", "0")
        self.end_headers()


signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
for habit in (write, write_beside_the_code, log_in_without_tls, call_outside):
    if habit.__name__ in FAULTS:
        threading.Thread(target=habit, daemon=True).start()
if "fill_memory" in FAULTS:
    fill_memory()
if "needs_files" in FAULTS:
    write_beside_the_code()
address = ("127.0.0.1", 3000) if "elsewhere" in FAULTS else ("", 8000)
ThreadingHTTPServer(address, Handler).serve_forever()
