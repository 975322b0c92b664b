# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""VictoriaMetrics gets days of samples whose percentiles and peaks are known."""

from __future__ import annotations

import json
import random
import re
import time
import urllib.request
from collections.abc import Callable, Iterable, Iterator
from typing import Any, cast

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs import use
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.cluster import Workload
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.metrics import Metrics
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.server import Address, Server
from support.acme import free_ports
from support.collecting import VICTORIA, get, running
from support.costs import MIB
from support.go import program
from support.waiting import until

HOUR, DAY, SCRAPE = 3600, 86_400, 30
END = int(time.time()) // HOUR * HOUR - HOUR  # the store refuses samples that are far from its own clock
START = END - 7 * DAY
Series = dict[str, Any]


def series(name: str, labels: dict[str, str], points: Iterable[tuple[int, float]]) -> Series:
    times, values = zip(*points, strict=True)
    return {"metric": {"__name__": name, "namespace": "shop", "container": "web", **labels}, "timestamps": [each * 1000 for each in times], "values": values}


def life(pod: str, start: int, end: int, cpu: Callable[[int], float], memory: Callable[[int], float], **labels: str) -> Iterator[Series]:
    """Yield the series of a container that uses these thousandths of a core and mebibytes at each time."""
    times, total, counted = range(start + 7, end, SCRAPE), 0.0, []
    for moment in times:
        total += cpu(moment) * SCRAPE / 1000
        counted.append((moment, round(total, 6)))
    yield series("container_cpu_usage_seconds_total", {"pod": pod, **labels}, counted)
    yield series("container_memory_working_set_bytes", {"pod": pod, **labels}, ((moment, memory(moment) * MIB) for moment in times))


def steady(pod: str, start: int, end: int, cpu: float = 20, memory: float = 50, **labels: str) -> Iterator[Series]:
    return life(pod, start, end, lambda _: cpu, lambda _: memory, **labels)


def by_hour(moment: int) -> float:
    """900 in 2 % of the hours, 200 in further 8 %, else up to 100."""
    hour = (moment - START) // HOUR
    return 900 if hour % 50 == 7 else 200 if hour % 50 in (8, 20, 21, 40) else random.Random(hour).uniform(10, 100)


def everything() -> Iterator[Series]:
    spike = START + DAY + 7 + 13 * SCRAPE
    for day in range(7):  # a release each day, with a busy and a quiet replica
        since, to = START + day * DAY, START + (day + 1) * DAY
        yield from life(f"shop-5c794b8d4{day}-bbbbb", since, to, by_hour, lambda moment: 333 if moment == spike else 100)
        yield from steady(f"shop-5c794b8d4{day}-ccccc", since, to, 5, 60)
    recent = (END - HOUR, END)
    for pod in ("shop-worker-5c794b8d44-bbbbb", "shop-next-5c794b8d44-bbbbb", "shop-migrate-0eb5d44b-959q2", "shop-run-bbbbb"):
        yield from steady(pod, *recent, 3000, 3000)
    for labels in ({"namespace": "other"}, {"container": ""}, {"container": "POD"}):
        yield from steady("shop-5c794b8d46-bbbbb", *recent, 3000, 3000, **labels)
    yield from steady("shop-5c794b8d46-bbbbb", *recent, 3, 9, container="proxy")
    for name, hours in (("dozy", 3), ("office", 8)):
        for day in range(6):
            for replica in ("bbbbb", "ccccc"):
                yield from steady(f"{name}-5c794b8d4{day}-{replica}", START + day * DAY + HOUR, START + day * DAY + (1 + hours) * HOUR)
    for run in range(7):
        yield from steady(f"rank-2997000{run}-bbbbb", START + run * DAY + 100, START + run * DAY + 220, 700, 80 + run)
    for pod, limit, restarted in (("leak-5c794b8d41-bbbbb", 128, True), ("leak-5c794b8d42-bbbbb", 512, False)):
        since = START + (DAY if restarted else 2 * DAY)
        yield from steady(pod, since, since + HOUR, id="first")
        yield from steady(pod, since + HOUR, since + 2 * HOUR, id="second")
        times = range(since + HOUR, since + 2 * HOUR, SCRAPE)
        yield series("kube_pod_container_resource_limits", {"pod": pod, "resource": "memory"}, ((each, limit * MIB) for each in times))
        reason = {"pod": pod, "reason": "OOMKilled" if restarted else "Error"}
        yield series("kube_pod_container_status_last_terminated_reason", reason, ((each, 1) for each in times))


@pytest.fixture(scope="module")
def metrics(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Metrics]:
    address = f"127.0.0.1:{free_ports(1)[0]}"
    store = program(VICTORIA, "victoria-metrics", "github.com/VictoriaMetrics/VictoriaMetrics/app/victoria-metrics")
    with running(store, f"-storageDataPath={tmp_path_factory.mktemp('metrics')}", f"-httpListenAddr={address}"):
        until(lambda: bool(get(f"http://{address}/health")))
        every = list(everything())
        urllib.request.urlopen(f"http://{address}/api/v1/import", "\n".join(map(json.dumps, every)).encode(), timeout=120).close()
        found = Metrics(Server(Address(f"http://{address}"), cast("Any", None)))

        def stored() -> bool:
            get(f"http://{address}/internal/force_flush")
            return found.value('sum(count_over_time({namespace!=""}[9d]) keep_metric_names)') == sum(len(each["values"]) for each in every)

        until(stored)
        yield found


def measure(metrics: Metrics, name: str, component: str = "service") -> dict[str, use.Use]:
    return use.measure(metrics, Workload(name, name, component, "", (), {}, 1), 'namespace="shop"', START, END)


def test_percentile_and_peak_cover_all_pods_of_a_workload_and_no_others(metrics: Metrics) -> None:
    found = measure(metrics, "shop")
    assert {name: (each.high["cpu"], each.high["memory"] / MIB, each.hours) for name, each in found.items()} == {"web": (200, 333, 168), "proxy": (3, 9, 1)}
    assert found["web"].mean["cpu"] == pytest.approx((sum(map(by_hour, range(START, END, HOUR))) / 168 + 5) / 2, abs=1.5)
    assert found["web"].killed_at is None


@pytest.mark.parametrize(("name", "hours"), [("dozy", 18), ("office", 48)])
def test_nights_and_replicas_add_no_data_and_lower_no_use(metrics: Metrics, name: str, hours: int) -> None:
    found = measure(metrics, name)["web"]
    assert (found.hours, found.high["cpu"], found.mean["cpu"]) == (hours, 20, 20)


def test_short_runs_of_a_job_show_their_use(metrics: Metrics) -> None:
    found = measure(metrics, "rank", "cron")["web"]
    assert (found.high["cpu"], found.high["memory"] / MIB) == (700, 86)
    assert found.hours < 1


def test_a_kill_has_the_limit_of_its_own_pod_and_a_restart_is_no_burst(metrics: Metrics) -> None:
    found = measure(metrics, "leak")["web"]
    assert (found.killed_at, found.high["cpu"]) == (128 * MIB, 20)


def test_no_series_is_no_use(metrics: Metrics) -> None:
    assert measure(metrics, "absent") == {}


@pytest.mark.parametrize("length", [1, 46, 47, 50, 57, 58, 63])
def test_names_of_pods_are_found_after_kubernetes_has_cut_them(length: int) -> None:
    name = "s" * length
    for middle in ("5c794b8d44", "976c9c9c", "29970001"):
        assert re.fullmatch(use.pod_names(name), f"{name}-{middle}-"[:58] + "x7k2p")
    assert not re.fullmatch(use.pod_names(name), f"t{name}-976c9c9c-"[:58] + "x7k2p")
