# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure the programs of the role observability under load, without a cluster: lost lines, processor time, memory, and bytes on disk.

    python benchmarks/observability/measure.py [--seconds 120] [--lines 1000] [--series 10000]

Log lines take the whole way: from a container's file through the log agent into the store. Metrics are scraped every 15 seconds, as in a cluster.
"""

from __future__ import annotations

import argparse
import json
import os
import random
import re
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve()
sys.path[:0] = [str(HERE.parents[1]), str(HERE.parents[2] / "collections"), str(HERE.parents[2] / "tests")]

from machine import described  # noqa: E402  the path is set above
from support.acme import free_ports  # noqa: E402
from support.collecting import VICTORIA, Way, get, running  # noqa: E402
from support.go import program  # noqa: E402
from support.serving import Handler, serving  # noqa: E402
from support.waiting import until  # noqa: E402

STEP = 15  # seconds between two scrapes
DAY = 24 * 60 * 60
HISTORY = 300  # series for which a day is imported, to measure the bytes of a sample


@dataclass(frozen=True)
class Used:
    """Processor time in per cent of a core, and the most memory in MiB."""

    cpu: float
    memory: float

    def __str__(self) -> str:
        return f"{self.cpu:.1f} % of a core, {self.memory:.0f} MiB"


@contextmanager
def metered(process: subprocess.Popen[bytes], into: list[Used]) -> Iterator[None]:
    before, started = _processor(process.pid), time.monotonic()
    yield
    cpu = 100 * (_processor(process.pid) - before) / (time.monotonic() - started)
    peak = re.search(r"VmHWM:\s+(\d+)", Path(f"/proc/{process.pid}/status").read_text())
    into.append(Used(cpu, int(peak[1]) / 1024 if peak else 0))


def _processor(pid: int) -> float:
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def size(folder: Path) -> int:
    return sum(path.stat().st_blocks * 512 for path in folder.rglob("*") if path.is_file())


def line(number: int) -> str:
    """Return a line as web services write it, with a new id and duration each time."""
    now = time.time()
    stamp = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(now)) + f".{int(now % 1 * 1e6):06d}Z"
    status = random.choices((200, 404, 500), (97, 2, 1))[0]
    entry = {"time": stamp, "level": "info", "msg": "request", "method": "GET", "path": f"/api/orders/{random.randrange(5000)}", "status": status}
    entry |= {"duration_ms": round(random.lognormvariate(2, 1), 2), "request_id": f"{random.getrandbits(128):032x}", "number": number}
    return f"{stamp} stdout F {json.dumps(entry)}\n"


def logs(folder: Path, rate: int, seconds: int) -> None:
    agent_used: list[Used] = []
    store_used: list[Used] = []
    count, written = rate * seconds, 0
    with Way.made(folder) as way:
        with way.store() as store, way.agent() as agent:
            with metered(agent, agent_used), metered(store, store_used), way.file.open("a") as file:
                started = time.monotonic()
                while written < count:
                    due = min(count, int((time.monotonic() - started) * rate))
                    file.writelines(line(number) for number in range(written, due))
                    file.flush()
                    written = due
                    time.sleep(0.1)
                took = time.monotonic() - started
            time.sleep(15)  # the agent reads a file at least every 10 seconds
            until(lambda: not way.pending())
            found = json.loads(way.found("request | count_uniq(number) as lines"))["lines"]
        print(f"logs: {count - int(found)} of {count} lines lost at {count / took:.0f} lines/s, {way.file.stat().st_size / count:.0f} bytes each")
        print(f"  log agent: {agent_used[0]}\n  logs: {store_used[0]}\n  on disk: {size(way.data) / count:.1f} bytes a line")


def metrics(folder: Path, series: int, seconds: int) -> None:
    """Scrape one target with these series. Then import a day of others, since a few minutes say little about the bytes of a sample."""

    class Target(Handler):
        def body(self) -> bytes:
            lines = (f'orders_total{{shop="{number // 10}",kind="{number % 10}"}} {int(time.time()) * (number % 7)}' for number in range(series))
            return "\n".join([*lines, ""]).encode()

    [port] = free_ports(1)
    address, data = f"http://127.0.0.1:{port}", folder / "metrics"
    argv = [program(VICTORIA, "victoria-metrics", "github.com/VictoriaMetrics/VictoriaMetrics/app/victoria-metrics"), f"-storageDataPath={data}"]
    argv += [f"-httpListenAddr=127.0.0.1:{port}", f"-promscrape.config={folder}/scrape.yml", "-memory.allowedBytes=48MiB", "-search.latencyOffset=5s"]
    used: list[Used] = []
    with serving(Target) as target:
        job = {"job_name": "shop", "static_configs": [{"targets": [target.removeprefix("http://")]}]}
        (folder / "scrape.yml").write_text(json.dumps({"global": {"scrape_interval": f"{STEP}s"}, "scrape_configs": [job]}))
        with running(*argv, GOMEMLIMIT="96MiB") as store:
            until(lambda: get(f"{address}/health") == "OK")
            with metered(store, used):
                time.sleep(seconds)
            stored = json.loads(get(f"{address}/api/v1/query?query=count(orders_total)"))["data"]["result"]
            lost = series - int(stored[0]["value"][1])
        store.wait()
        index = size(data)
        with running(*argv, GOMEMLIMIT="96MiB") as store:
            until(lambda: get(f"{address}/health") == "OK")
            for number in range(HISTORY):
                urllib.request.urlopen(urllib.request.Request(f"{address}/api/v1/import", data=history(number)), timeout=60).close()
        store.wait()
    print(f"metrics: {lost} of {series} series lost, scraped every {STEP} s\n  metrics: {used[0]}")
    print(f"  on disk: {index / series:.0f} bytes a new series, {(size(data) - index) / HISTORY / (DAY / STEP):.2f} bytes a sample")


def history(number: int) -> bytes:
    """Return a day of a counter that rises unevenly."""
    value, values, now = 0, [], int(time.time())
    for _ in range(DAY // STEP):
        value += random.randrange(20) * (random.random() < 0.7)
        values.append(value)
    times = [1000 * (now - DAY + STEP * step) for step in range(len(values))]
    return json.dumps({"metric": {"__name__": "history_total", "number": str(number)}, "values": values, "timestamps": times}).encode()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seconds", type=int, default=120, help="duration of each load")
    parser.add_argument("--lines", type=int, default=1000, help="log lines a second")
    parser.add_argument("--series", type=int, default=10_000, help="series that are scraped")
    options = parser.parse_args()
    urllib.request.install_opener(urllib.request.build_opener(urllib.request.ProxyHandler({})))
    for measure, amount in ((logs, options.lines), (metrics, options.series)):
        with tempfile.TemporaryDirectory() as folder:
            measure(Path(folder), amount, options.seconds)
    print(described())


if __name__ == "__main__":
    main()
