# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The check observability against a service and its monitoring in this process."""

from __future__ import annotations

import base64
import json
import random
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.connect import connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.service import Cluster
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import run
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.evidence import FAIL, PASS, UNKNOWN, Evidence
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.request import Request
from support.kube_api import KubeApi, running
from support.serving import serving

PASSWORD = "planted-password"
TARGET = {"job": "hello", "namespace": "hello", "port": 9090, "least": 2, "stage": "deploy", "query": "count(up)"}


class World:
    """The service hello with its pages. The gateway counts requests after ``delay`` seconds of the check's clock, and its pods are up after ``scraped``."""

    def __init__(self, api: KubeApi, url: str, folder: Path) -> None:
        self.api, self.url, self.folder, self.has_lines = api, url, folder, True
        self.now, self.delay, self.up, self.logs = 0.0, 10.0, 2, True
        self.scraped = 0.0
        self.others: dict[str, dict[int, int | None]] = {}  # other pods of the gateway: their count from each second on; None ends a series
        self.ids: list[str] = []
        self.counts, self.password = True, PASSWORD
        self.traces: dict[str, list[str]] = {}
        self.traced, self.guarded = ["gateway", "hello", "store"], False
        metadata = {"name": "hello", "namespace": "hello"}
        api.put("/api/v1/namespaces/kube-system", {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "kube-system"}})
        spec = {"selector": {"matchLabels": {"app": "hello"}}, "template": {"spec": {"containers": [{"name": "hello"}]}}}
        api.put("/apis/apps/v1/namespaces/hello/deployments/hello", {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata, "spec": spec})
        pod = {"metadata": {"name": "hello-1", "namespace": "hello", "labels": {"app": "hello"}}, "status": {}}
        api.put("/api/v1/namespaces/hello/pods/hello-1", {"apiVersion": "v1", "kind": "Pod", **pod})
        login = {"metadata": {"name": "login", "namespace": "store"}, "data": {"password": base64.b64encode(PASSWORD.encode()).decode()}}
        api.put("/api/v1/namespaces/store/secrets/login", {"apiVersion": "v1", "kind": "Secret", **login})
        self.cluster = Cluster(Client(connect(api.kubeconfig(folder))), lambda *_: "", lambda: self.now, self.sleep)  # type: ignore[arg-type]

    def sleep(self, seconds: float) -> None:
        self.now += seconds

    def latest(self, samples: dict[int, int | None], past_ends: bool) -> int | None:
        found = [count for second, count in samples.items() if second <= self.now and not (past_ends and count is None)]
        return found[-1] if found else None

    def answer(self, path: str, query: str) -> Any:
        if path == "/api/v1/query":
            pods = {pod: self.latest(samples, query.startswith("last_over_time(")) for pod, samples in self.others.items()}
            pods["gateway"] = len(self.ids) * (self.counts and self.now >= self.delay)
            if query == TARGET["query"]:
                pods = {"": self.up * (self.now >= self.scraped)}
            return {"data": {"result": [{"metric": {"pod": pod}, "value": [0, str(value)]} for pod, value in pods.items() if value]}}
        if path.startswith("/traces/api/traces/"):
            span = {"tags": [{"key": "db.system.name", "value": "postgresql"}]}
            return {"data": [{"processes": {name: {"serviceName": name} for name in self.traces[path.rpartition("/")[2]]}, "spans": [span]}]}
        has_id = self.logs and query.split('"')[1] in self.ids
        found = has_id or (self.has_lines and query.startswith("kubernetes.pod_name:in"))
        return {"lines": str(int(found))}

    def check(self, **pages: Any) -> Evidence:
        result = {"url": self.url, "login": {"username": "admin", "namespace": "store", "secret": "login"}, "targets": [TARGET], "otlp": {"port": 4318}} | pages
        params = {
            **dict.fromkeys(("peers", "https_port", "break_command", "restore_command"), ()),
            **{"kubeconfig": "unused", "namespace": "hello", "service": "hello", "url": f"{self.url}/", "ca_file": None, "store_namespace": "store"},
            **{"path": self.folder / "evidence", "checks": ["observability"], "observability": result, "calls": ["store"], "guarded": self.guarded},
        }
        (record,) = run.verify([Request.from_params(params)], self.cluster).checks
        assert PASSWORD not in (self.folder / "evidence/hello.hello.observability.json").read_text()
        return record


@pytest.fixture
def world(tmp_path: Path) -> Iterator[World]:
    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            parts = urlsplit(self.path)
            body, status = b"", 200
            if parts.path == "/":
                made.ids.append(self.headers["X-Request-Id"])
                if parent := self.headers["traceparent"]:
                    made.traces[parent.split("-")[1]] = made.traced
            elif self.headers["Authorization"] != f"Basic {base64.b64encode(f'admin:{made.password}'.encode()).decode()}":
                status = 401
            else:
                body = json.dumps(made.answer(parts.path, parse_qs(parts.query).get("query", [""])[0])).encode()
            self.send_response(status)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_: object) -> None:
            pass

    with running() as api, serving(Handler) as url:
        made = World(api, url, tmp_path)
        yield made


def test_requests_are_found_in_metrics_and_logs(world: World) -> None:
    record = world.check()
    assert (record.verdict, record.reason[:30]) == (PASS, "20 requests were counted after")
    assert (len(world.ids), len(set(world.ids))) == (20, 1)
    assert record.seen["request_id"] == world.ids[0]
    assert "a trace has spans of gateway, hello, postgresql, store after 0 s" in record.reason
    assert record.seen["trace_id"][16:24] == "00000000", "every sampling rate selects it"


@pytest.mark.parametrize("seconds", [11, 30, 50])
def test_new_pods_get_the_time_until_their_first_scrape(world: World, seconds: int) -> None:
    world.scraped = seconds
    record = world.check()
    assert (record.verdict, world.now) == (PASS, seconds), record.reason


def history(chance: random.Random, requests: int) -> dict[int, int | None]:
    """Return the samples of a pod with earlier requests that counts so many more. It misses scrapes, and may restart or end."""
    count = chance.randint(30, 500)
    samples: dict[int, int | None] = {-10: count, -5: chance.choice((count, None))}
    for second in range(1, requests + 1):
        count = samples[2 * second] = 1 if count > 1 and chance.random() < 0.2 else count + 1
        samples[2 * second + 1] = chance.choice((count, None))
    return samples


@pytest.mark.parametrize("requests", [19, 20])
@pytest.mark.parametrize("seed", range(4))
def test_each_request_counts_once_while_gateways_come_and_go(world: World, seed: int, requests: int) -> None:
    chance = random.Random(seed)
    share = chance.randint(1, 18)
    world.counts, world.others = False, {"idle": history(chance, 0), "a": history(chance, share), "b": history(chance, requests - share)}
    assert world.check().verdict == (PASS if requests == 20 else FAIL)


def test_an_environment_without_traces(world: World) -> None:
    record = world.check(otlp={})
    assert (record.verdict, "trace" in record.reason) == (PASS, False)


def test_a_guarded_service_is_tried_up_to_its_login(world: World) -> None:
    world.guarded, world.traced = True, ["gateway"]
    record = world.check()
    assert (record.verdict, "the company's login answered" in record.reason) == (PASS, True), record.reason


@pytest.mark.parametrize(
    ("change", "verdict", "words"),
    [
        ({"counts": False}, FAIL, "did not rise"),
        ({"up": 1}, FAIL, "port 9090"),
        ({"logs": False}, UNKNOWN, "X-Request-Id"),
        ({"traced": []}, FAIL, "the gateway sent no span"),
        ({"traced": ["gateway", "hello"]}, UNKNOWN, "none of store"),
        ({"password": "other"}, UNKNOWN, "refused the password"),
    ],
)
def test_trouble_is_no_success(world: World, change: dict[str, Any], verdict: str, words: str) -> None:
    for name, value in change.items():
        setattr(world, name, value)
    record = world.check()
    assert (record.verdict, words in record.reason) == (verdict, True), record.reason


def test_without_pages_it_is_not_tried(world: World) -> None:
    record = world.check(url="")
    assert (record.verdict, record.asked, world.ids) == (UNKNOWN, (), [])


@pytest.mark.parametrize(
    ("written", "stored", "verdict", "waits"),
    [("", False, UNKNOWN, False), ("started\n", True, UNKNOWN, False), ("started\n", False, FAIL, True)],
)
def test_nobody_waits_for_lines_that_the_service_has_never_written(world, written, stored, verdict, waits):
    world.api.logs["/api/v1/namespaces/hello/pods/hello-1/log"] = written
    world.logs, world.has_lines = False, stored
    assert (world.check().verdict, world.now > 30) == (verdict, waits)
