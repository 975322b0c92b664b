# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The programs behind the pages of the role observability, on this machine, with made-up series in their store."""

from __future__ import annotations

import json
import subprocess
import time
import urllib.request
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import alerts, start_page
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.inputs import MonitoredEnvironment
from support.acme import free_ports
from support.collecting import VICTORIA, get, running
from support.go import program
from support.roles import variable
from support.waiting import until

USER, PASSWORD = "admin", "secret"
Series = Mapping[str, float]
"""The value of each series; for a counter, its rate."""

_PORTS = {"metrics": 8428, "logs": 9428, "otlp": 8080, "alerts": 8880, "front": 8427, "intake": 4318}


@dataclass(frozen=True)
class Stores:
    addresses: dict[str, str]
    processes: dict[str, subprocess.Popen[bytes]]

    @property
    def url(self) -> str:
        return f"http://{self.addresses['front']}/"

    def post(self, name: str, path: str, body: str) -> None:
        request = urllib.request.Request(f"http://{self.addresses[name]}{path}", body.encode(), {"Content-Type": "application/json"})
        urllib.request.urlopen(request, timeout=60).close()

    def write(self, series: Series, minutes: tuple[int, int] = (-6, 20)) -> None:
        """Write samples between two times. Those of the future keep the series fresh, however long a test takes."""
        now = int(time.time())
        times = range(60 * minutes[0], 60 * minutes[1], 30)
        counters = {name for name in series if name.partition("{")[0].endswith(("_total", "_bucket"))}
        lines = (f"{name} {value * (at - times[0]) if name in counters else value} {1000 * (now + at)}\n" for name, value in series.items() for at in times)
        self.post("metrics", "/api/v1/import/prometheus", "".join(lines) + f"written_{now}_{len(series)} 1 {1000 * (now - 60)}\n")
        query = urlencode({"query": f"last_over_time(written_{now}_{len(series)}[1h])", "nocache": 1})
        store = f"http://{self.addresses['metrics']}"
        until(lambda: "written" in get(f"{store}/internal/force_flush") + get(f"{store}/api/v1/query?{query}"))

    def stop(self, name: str) -> None:
        self.processes[name].terminate()
        self.processes[name].wait(60)


def _victoria(name: str, project: str = "VictoriaMetrics") -> Path:
    return program(VICTORIA, name, f"github.com/VictoriaMetrics/{project}/app/{name}")


def _configure(folder: Path, scene: MonitoredEnvironment, rules: Sequence[dict[str, Any]], addresses: Mapping[str, str]) -> None:
    for name, text in start_page.files(scene).items():
        (folder / name).write_text(text)
    (folder / "rules.yml").write_text(json.dumps({"groups": [{"name": "made-up", "interval": "1s", "rules": rules}]}, ensure_ascii=False))
    login = variable("observability", "__observability_login")["compose"]["auth.yml"].replace("${username}", USER).replace("${password}", PASSWORD)
    for name, port in _PORTS.items():
        login = login.replace(f"//{name}:{port}", f"//{addresses[name]}")
    (folder / "auth.yml").write_text(login)


@contextmanager
def stores(folder: Path, scene: MonitoredEnvironment, rules: Sequence[dict[str, Any]] = (), heartbeat: bool = True) -> Iterator[Stores]:
    """Start all programs, and wait until each of the rules has an alert."""
    at = {name: f"127.0.0.1:{port}" for name, port in zip(_PORTS, free_ports(len(_PORTS)), strict=True)}
    rules = [*rules, *([{"alert": alerts.HEARTBEAT, "expr": "vector(1)"}] if heartbeat else [])]
    _configure(folder, scene, rules, at)
    commands: dict[str, list[object]] = {
        "metrics": [_victoria("victoria-metrics"), f"-storageDataPath={folder}/metrics", f"-vmalert.proxyURL=http://{at['alerts']}", "-search.disableCache"],
        "logs": [_victoria("victoria-logs", "VictoriaLogs"), f"-storageDataPath={folder}/logs"],
        "alerts": [_victoria("vmalert"), f"-rule={folder}/rules.yml", f"-datasource.url=http://{at['metrics']}", "-notifier.blackhole"],
        "front": [_victoria("vmauth"), f"-auth.config={folder}/auth.yml"],
    }
    commands = {name: [*argv, f"-httpListenAddr={at[name]}"] for name, argv in commands.items()}
    otlp = {"start-page": folder, "pages": at["otlp"], "intake": at["intake"], "logs": f"http://{at['logs']}", "metrics": f"http://{at['metrics']}"}
    commands["otlp"] = [program(VICTORIA.parent / "otlp", "otlp"), *(f"-{name}={value}" for name, value in otlp.items())]
    with ExitStack() as stack:
        found = Stores(at, {name: stack.enter_context(running(*argv)) for name, argv in commands.items()})
        until(lambda: all(get(f"http://{at[name]}/metrics") for name in commands))
        until(lambda: len(json.loads(get(f"http://{at['alerts']}/api/v1/alerts"))["data"]["alerts"]) == len(rules))
        yield found
