# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A service that fails as each request asks for it: ``GET /?status=500`` or ``GET /?seconds=1``.

It writes the body of each POST to its log, so the tests also use it as the receiver of alerts. Its metrics have as many users as its argument says.
"""

from __future__ import annotations

import signal
import sys
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread
from urllib.parse import parse_qs, urlsplit

USERS = int(sys.argv[1]) if sys.argv[1:] else 1


class Service(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self) -> None:
        wanted = {name: values[-1] for name, values in parse_qs(urlsplit(self.path).query).items()}
        time.sleep(float(wanted.get("seconds", 0)))
        self.answer(int(wanted.get("status", 200)), "faulty\n")

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        print(f"{self.path} {body}\n", end="", flush=True)  # in one piece, since two notifications may arrive at once
        self.answer(200, "")
        self.close_connection = True  # an open one would outlive the Service that a test deletes

    def answer(self, status: int, text: str) -> None:
        body = text.encode()
        self.send_response(status)
        self.send_header("Content-Type", "text/plain; version=0.0.4")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: object) -> None:
        """Keep requests out of the log, which is for alerts."""


class Metrics(Service):
    def do_GET(self) -> None:
        self.answer(200, "".join(f'faulty_users{{user="{number}"}} 1\n' for number in range(USERS)))


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    Thread(target=ThreadingHTTPServer(("", 9090), Metrics).serve_forever, daemon=True).start()
    ThreadingHTTPServer(("", 8080), Service).serve_forever()
