# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A service with planted faults. A fault hits all requests, or only those to the path ONLY_PATH or with the header ONLY_HEADER.

FAILS: the share that gets status 500. SLOW: seconds that each request takes longer, or a share of them, SLOW_SHARE. ENDS: the program ends after so many
requests. GROWS: memory in KiB that each request leaves behind. CLOSES: the share that closes its connection. ANSWER: another text in the response.
AFTER, UNTIL: seconds from the start until the faults begin, and until they end. WORK: seconds of computing for each request. STARTS: seconds until the
program serves requests. TRACES: it reports a span for each request that the gateway traces.
LOGS: it prints the id of each request that has one.
"""

from __future__ import annotations

import asyncio
import json
import os
import random
import re
import signal
import time
import urllib.request

VERSION, ANSWER = os.environ["VERSION"], os.environ.get("ANSWER", "all is well")
ONLY_PATH, ONLY_HEADER = os.environ.get("ONLY_PATH", ""), os.environ.get("ONLY_HEADER", "").lower()
FAILS, SLOW, ENDS, GROWS, CLOSES, AFTER, WORK, STARTS = (
    float(os.environ.get(name, 0)) for name in ("FAILS", "SLOW", "ENDS", "GROWS", "CLOSES", "AFTER", "WORK", "STARTS")
)
SLOW_SHARE, UNTIL = float(os.environ.get("SLOW_SHARE", 1)), float(os.environ.get("UNTIL", "inf"))
STARTED = time.monotonic()
kept: list[bytes] = []
served = 0


async def connection(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    try:
        while head := await reader.readuntil(b"\r\n\r\n"):
            path = head.split(b" ", 2)[1].decode()
            status = 200 if path == "/readyz" else await answer(path, head.decode("latin-1").lower())
            body, closes = ANSWER.encode(), random.random() < CLOSES
            reason = "OK" if status == 200 else "Internal Server Error"
            headers = f"Content-Length: {len(body)}\r\nX-Version: {VERSION}\r\nConnection: {'close' if closes else 'keep-alive'}"
            writer.write(f"HTTP/1.1 {status} {reason}\r\n{headers}\r\n\r\n".encode() + body)
            await writer.drain()
            if "LOGS" in os.environ and (request_id := re.search(rb"(?i)x-request-id: (\S+)", head)):
                print(request_id[1].decode())
            if "TRACES" in os.environ and (parent := re.search(r"traceparent: 00-(\w+)-(\w+)-01", head.decode("latin-1").lower())):
                await asyncio.to_thread(report, *parent.groups())
            if closes:
                break
    except (asyncio.IncompleteReadError, ConnectionError):
        pass
    finally:
        writer.close()


def report(trace: str, parent: str) -> None:
    """Send a span in OTLP's encoding as JSON."""
    now = str(time.time_ns())
    span = {"traceId": trace, "parentSpanId": parent, "spanId": os.urandom(8).hex(), "name": "GET", "startTimeUnixNano": now, "endTimeUnixNano": now}
    resource = {"attributes": [{"key": "service.name", "value": {"stringValue": os.environ["OTEL_SERVICE_NAME"]}}]}
    body = json.dumps({"resourceSpans": [{"resource": resource, "scopeSpans": [{"spans": [span]}]}]}).encode()
    request = urllib.request.Request(f"{os.environ['OTEL_EXPORTER_OTLP_ENDPOINT']}/v1/traces", body, {"Content-Type": "application/json"})
    urllib.request.urlopen(request, timeout=10).close()


async def answer(path: str, head: str) -> int:
    """Return the status of the response."""
    global served
    served += 1
    until = time.process_time() + WORK
    while time.process_time() < until:
        pass
    if not path.startswith(ONLY_PATH) or ONLY_HEADER not in head or not AFTER <= time.monotonic() - STARTED < UNTIL:
        return 200
    if ENDS and served > ENDS:
        os._exit(3)
    kept.append(b"x" * int(GROWS * 1024))
    if SLOW and random.random() < SLOW_SHARE:
        await asyncio.sleep(SLOW)
    return 500 if random.random() < FAILS else 200


async def main() -> None:
    stop = asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, stop.set)
    await asyncio.sleep(STARTS)
    async with await asyncio.start_server(connection, "", 8080):
        await stop.wait()
        await asyncio.sleep(1)


asyncio.run(main())
