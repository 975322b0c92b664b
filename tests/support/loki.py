# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A stand-in for Loki, written from its documentation: https://grafana.com/docs/loki/latest/reference/loki-http-api/

It needs only the standard library, so that a pod can run it: ``loki.py PORT FOLDER``, with the files password, tls.crt and tls.key.
"""

from __future__ import annotations

import base64
import json
import re
import ssl
import sys
from dataclasses import dataclass, field
from datetime import datetime
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl, urlsplit

USERNAME, TENANT = "slipway", "shop"
_DROP = " | drop detected_level"
_LARGEST = 4 << 20
_TEXT = r'"(?:[^"\\]|\\.)*"'
_QUERY = re.compile(rf"\{{((?:\w+(?:=~?|!~){_TEXT},?)+)\}}(?: \|= ({_TEXT}))?")


def _nanoseconds(text: str) -> int:
    whole, _, fraction = text.removesuffix("Z").partition(".")
    return int(datetime.fromisoformat(f"{whole}Z").timestamp()) * 10**9 + int(fraction.ljust(9, "0"))


@dataclass
class Loki:
    """``lines``: the labels of each line, by its stream, time and text. Loki keeps a repeated one once.

    ``longest``, in seconds, and ``largest`` are max_query_length and max_entries_limit_per_query.
    ``levels``: like Loki 3, it knows the stage drop, and without it answers with a stream for each detected level.
    """

    password: str
    lines: dict[tuple[str, str, str], dict[str, str]] = field(default_factory=dict)
    refused: int = 0
    longest: int = 721 * 3600
    largest: int = 5000
    levels: bool = True

    def push(self, body: bytes) -> tuple[int, Any]:
        if len(body) > _LARGEST:
            return 429, "ingestion rate limit exceeded"
        streams = json.loads(body)["streams"]
        if not streams:
            return 422, "at least one valid stream is required for ingestion"
        for stream in streams:
            for time, text in stream["values"]:
                if not (isinstance(time, str) and time.isdecimal() and all(re.fullmatch(r"[a-zA-Z_]\w*", name) for name in stream["stream"])):
                    return 400, "invalid entry"
                self.lines[json.dumps(stream["stream"]), time, text] = stream["stream"]
        return 204, None

    def query(self, query: str, start="", end="3000-01-01T00:00:00Z", limit="100", direction="backward"):
        first, after = _nanoseconds(start) if start else 0, _nanoseconds(end)
        if after <= first:
            return 400, "the end must be after the start"
        if not (parsed := _QUERY.fullmatch(query.removesuffix(_DROP) if self.levels else query)):
            return 400, "parse error"
        if start and after - first > self.longest * 10**9:
            lengths = f"query length: {(after - first) // 10**9}s, limit: {self.longest}s"
            return 400, f"the query time range exceeds the limit ({lengths})"
        if int(limit) > self.largest:
            numbers = f"limit > max_entries_limit_per_query ({limit} > {self.largest})"
            return 400, f"max entries limit per query exceeded, {numbers}"
        conditions = [(name, test, json.loads(text)) for name, test, text in re.findall(rf"(\w+)(=~?|!~)({_TEXT})", parsed[1])]

        def fits(label: str, test: str, value: str) -> bool:
            return label == value if test == "=" else bool(re.fullmatch(value, label)) == (test == "=~")

        found = [
            (stream, time, text)
            for (stream, time, text), labels in sorted(self.lines.items(), key=lambda each: int(each[0][1]))
            if first <= int(time) < after
            and json.loads(parsed[2] or '""') in text
            and all(fits(labels.get(name, ""), test, value) for name, test, value in conditions)
        ]
        streams: dict[str, list[list[str]]] = {}
        for stream, time, text in (found[::-1] if direction == "backward" else found)[: int(limit)]:
            level = {"detected_level": "error" if "error" in text.lower() else "unknown"}
            labels = json.loads(stream) | (level if self.levels and not query.endswith(_DROP) else {})
            streams.setdefault(json.dumps(labels), []).append([time, text])
        result = [{"stream": json.loads(stream), "values": values} for stream, values in streams.items()]
        return 200, {"status": "success", "data": {"resultType": "streams", "result": result}}

    def handler(self) -> type[BaseHTTPRequestHandler]:
        loki = self

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                parts, body = urlsplit(self.path), self.rfile.read(int(self.headers["Content-Length"] or 0))
                login = "Basic " + base64.b64encode(f"{USERNAME}:{loki.password}".encode()).decode()
                if (self.headers["Authorization"], self.headers["X-Scope-OrgID"]) != (login, TENANT):
                    loki.refused += 1
                    status, answer = 401, f"refused: {self.headers['Authorization']}"  # as a careless proxy would
                elif (self.command, parts.path, self.headers["Content-Type"]) == ("POST", "/loki/api/v1/push", "application/json"):
                    status, answer = loki.push(body)
                else:
                    status, answer = loki.query(**dict(parse_qsl(parts.query))) if parts.path == "/loki/api/v1/query_range" else (404, "not found")
                self.send_response(status)
                self.end_headers()
                self.wfile.write(b"" if answer is None else json.dumps(answer).encode())

            def do_POST(self) -> None:
                self.do_GET()

            def log_message(self, format: str, *args: object) -> None:
                pass

        return Handler


if __name__ == "__main__":
    folder = Path(sys.argv[2])
    server = ThreadingHTTPServer(("", int(sys.argv[1])), Loki((folder / "password").read_text()).handler())
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(folder / "tls.crt", folder / "tls.key")
    server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    server.serve_forever()
