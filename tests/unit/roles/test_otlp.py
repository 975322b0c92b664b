# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The program otlp of the role observability, compiled, with a stand-in for VictoriaLogs in this process.

The scenario observability of molecule and ``make verify`` test it with the real one.
"""

from __future__ import annotations

import gzip
import json
import re
import subprocess
import urllib.error
import urllib.request
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import UTC, datetime
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import command
from support.acme import free_ports
from support.go import program
from support.serving import serving
from support.tree import CHECKOUT
from support.waiting import until

SOURCE = CHECKOUT / "roles/observability/files/otlp"
TRACE = "0af7651916cd43dd8448eb211c80319c"


@dataclass
class Store:
    """Keeps the lines that it gets. A query finds those of the trace that it names."""

    lines: list[dict[str, str]] = field(default_factory=list)
    away: bool = False
    projects: set[str | None] = field(default_factory=set)


@dataclass
class Program:
    intake: int
    pages: int

    def send(self, body: Any, kind: str = "application/json", **headers: str) -> tuple[int, str]:
        data = body if isinstance(body, bytes) else json.dumps(body).encode()
        return ask(f"http://127.0.0.1:{self.intake}/v1/traces", data, {"Content-Type": kind, **headers})

    def get(self, path: str) -> tuple[int, Any]:
        status, text = ask(f"http://127.0.0.1:{self.pages}{path}")
        return status, json.loads(text) if text.startswith("{") else text


def in_store(line: dict[str, str]) -> dict[str, str]:
    """VictoriaLogs takes nanoseconds since 1970 and returns RFC 3339."""
    moment = datetime.fromtimestamp(int(line["_time"]) // 10**9, UTC)
    return line | {"_time": f"{moment:%Y-%m-%dT%H:%M:%S}.{int(line['_time']) % 10**9:09}Z"}


def ask(url: str, data: bytes | None = None, headers: dict[str, str] | None = None) -> tuple[int, str]:
    try:
        with urllib.request.urlopen(urllib.request.Request(url, data, headers or {}), timeout=20) as answer:
            return answer.status, answer.read().decode(errors="replace")
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()
    except urllib.error.URLError as error:
        return 0, str(error)


@contextmanager
def running(store: Store, *options: str) -> Iterator[Program]:
    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            body, found = self._body().decode(), b""
            store.projects.add(self.headers["ProjectID"])
            if not self.path.startswith("/insert/jsonline"):
                query = parse_qs(body)["query"][0]
                found = b"".join(json.dumps(line).encode() + b"\n" for line in store.lines if line["trace_id"] in query)
            elif not store.away:
                store.lines += [in_store(json.loads(line)) for line in body.splitlines()]
            self.send_response(503 if store.away else 200)
            self.end_headers()
            self.wfile.write(found)

        def _body(self) -> bytes:
            if "Content-Length" in self.headers:
                return self.rfile.read(int(self.headers["Content-Length"]))
            parts = []
            while size := int(self.rfile.readline(), 16):
                parts.append(self.rfile.read(size))
                self.rfile.readline()
            return b"".join(parts)

        def log_message(self, format: str, *args: Any) -> None:
            pass

    with serving(Handler) as url:
        intake, pages = free_ports(2)
        argv = [str(program(SOURCE, "otlp")), "-intake", f"127.0.0.1:{intake}", "-pages", f"127.0.0.1:{pages}", "-logs", url, "-metrics", url, *options]
        process = subprocess.Popen(command.tethered(argv))
        try:
            found = Program(intake, pages)
            until(lambda: found.get("/health")[0] == 200 and ask(f"http://127.0.0.1:{intake}/")[0] == 404, 30)
            yield found
        finally:
            process.terminate()
            assert process.wait(timeout=20) == 0


def span(trace: str = TRACE, **more: Any) -> dict[str, Any]:
    base = {"traceId": trace, "spanId": "b7ad6b7169203331", "name": "GET /", "kind": 2, "startTimeUnixNano": "1798044132120000000"}
    return base | {"endTimeUnixNano": "1798044132125000000"} | more


def spans(*all_of_them: dict[str, Any], service: str = "hello") -> dict[str, Any]:
    resource = {"attributes": [{"key": "service.name", "value": {"stringValue": service}}, {"key": "k8s.pod.name", "value": {"stringValue": "hello-1"}}]}
    return {"resourceSpans": [{"resource": resource, "scopeSpans": [{"spans": list(all_of_them)}]}]}


def test_spans_are_stored_and_shown_as_a_trace() -> None:
    store = Store()
    error = {"timeUnixNano": "1798044132121000000", "name": "exception", "attributes": [{"key": "exception.message", "value": {"stringValue": "<b>"}}]}
    attributes = [{"key": "n", "value": {"intValue": "7"}}, {"key": "list", "value": {"arrayValue": {"values": [{"boolValue": True}]}}}]
    child = span(spanId="00f067aa0ba902b7", parentSpanId="b7ad6b7169203331", attributes=attributes, events=[error], status={"code": 2, "message": "bad"})
    with running(store) as otlp:
        assert otlp.send(gzip.compress(json.dumps(spans(span(), child)).encode()), **{"Content-Encoding": "gzip"}) == (200, "{}")
        status, answer = otlp.get(f"/traces/api/traces/{TRACE}")
        assert (status, answer["errors"]) == (200, None)
        ((root, second),) = [trace["spans"] for trace in answer["data"]]
        assert (root["operationName"], root["startTime"], root["duration"]) == ("GET /", 1798044132120000, 5000)
        assert second["references"] == [{"refType": "CHILD_OF", "traceID": TRACE, "spanID": root["spanID"]}]
        tags = {tag["key"]: tag["value"] for tag in second["tags"]}
        assert (tags["n"], tags["list"], tags["error"], tags["otel.status_description"]) == ("7", "[true]", True, "bad")
        assert second["logs"][0]["fields"][1] == {"key": "exception.message", "type": "string", "value": "<b>"}
        assert [process["serviceName"] for process in answer["data"][0]["processes"].values()] == ["hello"]
        assert 'otlp_spans_total{outcome="stored"} 2' in otlp.get("/metrics")[1]
    assert store.projects == {"1"}, "spans are not among the log lines"


def test_protobuf() -> None:
    def field(number: int, value: bytes) -> bytes:
        return bytes([number << 3 | 2, len(value)]) + value

    store = Store()
    one = field(1, bytes.fromhex(TRACE)) + field(2, b"12345678") + field(5, b"GET /")
    with running(store) as otlp:
        assert otlp.send(field(1, field(2, field(2, one))), "application/x-protobuf") == (200, "")
        status, receipt = otlp.send(field(1, field(2, field(2, field(5, b"no id")))), "application/x-protobuf")
        assert status == 200
        assert "a trace needs an id of 16 bytes" in receipt
    assert [(line["trace_id"], line["_msg"], line["service.name"]) for line in store.lines] == [(TRACE, "GET /", "unknown_service")]


def test_bad_input_gets_a_reason() -> None:
    store = Store()
    with running(store) as otlp:
        assert otlp.send(b"x", "text/plain")[0] == 415
        assert otlp.send(b"{", "application/json")[0] == 400
        assert otlp.send(b"\xff", "application/x-protobuf")[0] == 400
        assert otlp.send(b"x", **{"Content-Encoding": "br"}) == (400, 'the Content-Encoding is "br": use gzip or none\n')
        packed = gzip.compress(b" " * (5 << 20))
        assert otlp.send(packed, **{"Content-Encoding": "gzip"}) == (413, "the request has more than 4 MiB: send fewer spans at once\n")
        status, receipt = otlp.send(spans(span(), span("0" * 32), span("xyz0")))
        assert (status, json.loads(receipt)["partialSuccess"]["rejectedSpans"]) == (200, "2")
        for path, expected in (("traces/x", 400), ("traces/" + "1" * 32, 404), ("traces", 400), ("traces?service=a&minDuration=1", 400)):
            status, answer = otlp.get(f"/traces/api/{path}")
            assert (status, answer["errors"][0]["code"], answer["data"]) == (expected, expected, None), path
    assert len(store.lines) == 1


def test_a_huge_span_is_cut() -> None:
    store = Store()
    attributes = [{"key": f"k{n}", "value": {"stringValue": "ä" * 1000}} for n in range(100)]
    with running(store) as otlp:
        assert otlp.send(spans(span(attributes=attributes)))[0] == 200
    (line,) = store.lines
    assert 60_000 < len(json.dumps(line, ensure_ascii=False).encode()) < 80_000


def test_a_store_that_is_away_lets_senders_come_again() -> None:
    store = Store(away=True)
    with running(store) as otlp:
        assert otlp.send(spans(span())) == (503, "spans can't be stored at the moment\n")
        store.away = False
        assert otlp.send(spans(span()))[0] == 200
    assert len(store.lines) == 1


def test_of_too_many_spans_whole_traces_are_left_out() -> None:
    store = Store()
    selected, other = "0" * 31 + "1", "f" * 32
    with running(store, "-spans-per-second", "20") as otlp:
        until(lambda: otlp.send(spans(*[span(selected)] * 10, *[span(other)] * 10))[0] == 200 and 'outcome="left_out"} 0' not in otlp.get("/metrics")[1], 30)
        count = len(store.lines)
        assert otlp.send(spans(span(selected), span(other)))[0] == 200
        assert [line["trace_id"] for line in store.lines[count:]] == [selected]


def test_the_page_runs_nothing_of_others() -> None:
    with running(Store()) as otlp:
        status, text = otlp.get("/traces/")
        assert (status, "<title>Traces</title>" in text, "<style" in text, re.findall(r"<script[^>]*>(.+)</script>", text)) == (200, True, False, [])
        assert otlp.get("/traces/traces.js")[0] == 200


@pytest.mark.parametrize(
    ("address", "sent"),
    [
        ({}, {"Authorization": "Bearer token", "X-Scope-OrgID": None}),
        ({"username": "shop", "tenant": "dev"}, {"Authorization": "Basic c2hvcDp0b2tlbg==", "X-Scope-OrgID": "dev"}),
        ({"header": "Api-Key"}, {"Api-Key": "token", "Authorization": None}),
    ],
)
def test_a_teams_address_gets_the_data_with_its_credentials(tmp_path: Path, address: dict[str, str], sent: dict[str, str | None]) -> None:
    seen = []

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            seen.append((self.path, self.rfile.read(int(self.headers["Content-Length"])), {name: self.headers[name] for name in sent}))
            self.send_response(200 if len(seen) == 1 else 401)
            self.end_headers()
            self.wfile.write(b"{}" if len(seen) == 1 else b"token is wrong")

    with serving(Handler) as url:
        (tmp_path / "address.json").write_text(json.dumps({"url": f"{url}/otlp", **address}))
        (tmp_path / "secret").write_text("token\n")
        with running(Store(), "-forward", str(tmp_path)) as found:
            answers = [found.send(b"spans", **{"Authorization": "Bearer own", "X-Scope-OrgID": "other"}) for _ in range(2)]
            assert 'otlp_requests_total{outcome="failed"} 1' in found.get("/metrics")[1]
    assert answers == [(200, "{}"), (401, "")]
    assert seen == [("/otlp/v1/traces", b"spans", sent)] * 2
