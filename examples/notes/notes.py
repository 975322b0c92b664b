# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep notes: the web process stores and lists them, a worker counts their words, and a scheduled job counts the notes."""

import json
import os
import signal
import sys
import threading
from collections.abc import Iterable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import psycopg
from psycopg_pool import ConnectionPool

VERSION = "1.0.0"
ENCODING = "utf-8"


def login() -> dict[str, str]:
    """Read the binding for each new connection, so that a rotated password needs no restart."""
    binding = Path(os.environ["SERVICE_BINDING_ROOT"], "db")
    version = (binding / "..data").resolve()  # Kubernetes moves this link, and name and password must belong together
    names = {"host": "host", "port": "port", "dbname": "database", "user": "username", "password": "password"}
    found = {option: (version / name).read_text().strip() for option, name in names.items()}
    return found | {"sslmode": "verify-full", "sslrootcert": str(binding / "ca.crt"), "connect_timeout": "5"}


pool = ConnectionPool(kwargs=login, min_size=1, max_size=3, max_lifetime=20, check=ConnectionPool.check_connection, open=False)
stopped = threading.Event()


def query(statement: str, *values: object) -> list[Any]:
    with pool.connection() as connection:
        cursor = connection.execute(statement, values)
        return cursor.fetchall() if cursor.description else []


def page(schema: int, notes: Iterable[tuple[str, int | None, str]], reports: Iterable[tuple[int, str]]) -> bytes:
    lines = [f"notes {VERSION}, schema {schema}"]
    lines += [f"- {text} ({'new' if words is None else f'{words} words, by worker {by}'})" for text, words, by in notes]
    lines += [f"{count} in all, by job {by}" for count, by in reports]
    return "\n".join([*lines, ""]).encode(ENCODING)


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        try:
            [(schema,)] = query("SELECT count(*) FROM migrations")
            if self.path in ("/readyz", "/health"):
                self.answer(200, b"ready\n")
                return
            notes = query("SELECT text, words, counted_by FROM notes ORDER BY id DESC LIMIT 50")
            self.answer(200, page(schema, notes, query("SELECT notes, made_by FROM reports ORDER BY made DESC LIMIT 1")))
        except (psycopg.Error, UnicodeError) as error:
            self.answer(500, f"{type(error).__name__}\n".encode())

    def do_POST(self) -> None:
        query("INSERT INTO notes (text) VALUES (%s)", self.rfile.read(int(self.headers.get("Content-Length", 0))).decode(errors="replace"))
        self.answer(201, b"stored\n")

    def answer(self, status: int, body: bytes) -> None:
        self.send_response(status)
        self.send_header("Content-Type", f"text/plain; charset={ENCODING}")
        self.send_header("Content-Length", str(len(body)))
        self.send_header("X-Version", VERSION)
        self.send_header("X-Image", os.environ.get("IMAGE_DIGEST", ""))
        self.end_headers()
        self.wfile.write(body)

    def log_request(self, code: int | str = "-", *_: object) -> None:
        """Log the request's id, by which the logs can be searched. Leave out the probes."""
        if self.path != "/readyz":
            print(json.dumps({"path": self.path, "status": int(code), "request_id": self.headers.get("X-Request-Id", "")}))


class Server(ThreadingHTTPServer):
    daemon_threads = False  # finish open requests before the end
    request_queue_size = 128


def serve() -> None:
    with Server(("", 8080), Handler) as server:
        threading.Thread(target=server.serve_forever).start()
        stopped.wait()
        server.shutdown()


def migrate() -> None:
    """Apply the new files of migrations/, all or none."""
    with pool.connection() as connection:
        connection.execute("CREATE TABLE IF NOT EXISTS migrations (name text PRIMARY KEY)")
        for file in sorted(Path(__file__).with_name("migrations").glob("*.sql")):
            if connection.execute("INSERT INTO migrations VALUES (%s) ON CONFLICT DO NOTHING", [file.name]).rowcount:
                connection.execute(file.read_bytes())
                print(f"applied {file.name}")


def work() -> None:
    while not stopped.wait(1):
        try:
            query(r"UPDATE notes SET words = cardinality(regexp_split_to_array(text, '\s+')), counted_by = %s WHERE words IS NULL", VERSION)
        except psycopg.OperationalError as error:  # such as during a restore; the next round makes up for it
            print(error)


def report() -> None:
    query("INSERT INTO reports (notes, made_by) SELECT count(*), %s FROM notes", VERSION)


if __name__ == "__main__":
    # Use a thread: the code that the signal interrupts may hold the event's lock.
    signal.signal(signal.SIGTERM, lambda *_: threading.Thread(target=stopped.set).start())
    with pool:
        {"serve": serve, "migrate": migrate, "work": work, "report": report}[sys.argv[1]]()
