# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A browser opens the start page through the real login, over real stores with made-up series. ``tests/observe`` opens it on a cluster."""

from __future__ import annotations

import json
import random
import re
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import asleep
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.alert import PAGE, TICKET, alert
from support.browser import SCHEMES, SIZES, Browser, browser
from support.observability import scene, service
from support.start_page import StartPage
from support.stores import PASSWORD, USER, Series, Stores, stores
from support.tree import CHECKOUT
from support.waiting import until

PICTURES = CHECKOUT / ".slipway/pages"
BEATS = {'ALERTS{alertname="DeadMansSwitch"}': 1.0}
UP = {f'up{{job="{job}"}}': 1.0 for job in ("objects", "ingress", "logs")} | BEATS
OBJECTIVE = {"objectives": {"availability": 99.9}}
MARKUP = '<img src=x onerror="document.title=1"><b>bold</b>'


def labels(kind: str, name: str, component: str, process: str = "", version: str = "") -> str:
    ours = {"name": name, "component": component, "version": version, "managed_by": "slipway"}
    known = ",".join(f'label_app_kubernetes_io_{key}="{value}"' for key, value in ours.items())
    return f'kube_{kind}_labels{{{workload(kind, name, process or component)},{known},label_slipway_platform_process="{process}"}}'


def workload(kind: str, name: str, part: str) -> str:
    return f'namespace="hello",{kind}="{name}{"" if part == "service" else f"-{part}"}"'


def pods(name: str, ready: int = 2, wanted: int = 2, old: int = 0, part: str = "service", version: str = "v1.4.0") -> dict[str, float]:
    counts = {"spec_replicas": wanted, "status_replicas": wanted + old, "status_replicas_ready": ready, "status_replicas_updated": wanted}
    about = labels("deployment", name, part, version=version) if part in ("service", "next") else labels("deployment", name, "process", part)
    return {about: 1, **{f"kube_deployment_{metric}{{{workload('deployment', name, part)}}}": number for metric, number in counts.items()}}


def job(name: str) -> dict[str, float]:
    return {labels("cronjob", name, "cron", "tidy"): 1, f"kube_cronjob_status_last_successful_time{{{workload('cronjob', name, 'tidy')}}}": 1e9}


def traffic(name: str, rate: float = 20, failed: float = 0) -> dict[str, float]:
    of = f'service="{name}"'
    codes = {f'traefik_router_requests_total{{{of},code="{code}"}}': rate * share for code, share in (("200", 1 - failed), ("503", failed))}
    buckets = {f'traefik_router_request_duration_seconds_bucket{{{of},le="{limit}"}}': rate for limit in ("0.1", "+Inf")}
    return codes | buckets | {f"service:requests:rate5m{{{of}}}": rate, f"service:failures:rate5m{{{of}}}": rate * failed}


def canary(name: str) -> dict[str, float]:
    shares = {f'traefik_service_requests_total{{service="{name}",backend="hello-{name}{end}-http-80@k8s"}}': rate for end, rate in (("", 18), ("-next", 2))}
    return pods(name, 1, 1, part="next", version="v1.5.0") | shares


@dataclass(frozen=True)
class Case:
    """``cells``: the beginnings of those that matter. ``declared``: what score.yaml says, or None for a service that the role has not seen."""

    series: Series
    cells: dict[str, str]
    declared: dict[str, Any] | None = field(default_factory=dict)


def cases(n: str) -> dict[str, Case]:
    """Return the kinds of services, each with the name ``n``."""
    worker: dict[str, Any] = {"routes": (), "addresses": (), "processes": {"worker": 1}, "jobs": ("tidy",)}
    figures = {"Version": "v1.4.0", "Requests": "20/s", "Errors": "0.02 %", "Duration": "99 ms", "Budget left": "80 %"}
    return {
        "busy": Case(pods(n) | traffic(n, failed=0.0002), {"Health": "healthy; 2 of 2 pods ready", **figures}, OBJECTIVE),
        "idle": Case(pods(n), {"Health": "healthy", "Requests": "0/s", "Budget left": "no data yet"}, OBJECTIVE),
        "background": Case(
            pods(n) | pods(n, 1, 1, part="worker") | job(n),
            {"Health": "healthy; 2 of 2 pods ready; worker: 1 of 1 pod ready; tidy: last succeeded", "Requests": "no route"},
            worker,
        ),
        "dead-worker": Case(pods(n) | pods(n, 0, 1, part="worker") | job(n), {"Health": "down; worker: 0 of 1 pod ready"}, worker),
        "lost-job": Case(pods(n) | pods(n, 1, 1, part="worker"), {"Health": "unknown; tidy: not found"}, worker),
        "paused-worker": Case(pods(n) | pods(n, 0, 0, part="worker"), {"Health": "healthy"}, {"processes": {"worker": 0}}),
        "crashed": Case(pods(n, 0) | traffic(n, failed=1), {"Health": "down; 0 of 2", "Errors": "100 %", "Budget left": "used up"}, OBJECTIVE),
        "stopped": Case(pods(n, 0, 0), {"Health": "down; scaled to 0 pods"}),
        "limping": Case(pods(n, 1), {"Health": "degraded; 1 of 2 pods ready"}),
        "strict": Case(pods(n) | traffic(n, failed=0.03), {"Health": "failing; 3 % of its requests fail"}, OBJECTIVE),
        "lenient": Case(pods(n) | traffic(n, failed=0.03), {"Health": "healthy", "Errors": "3 %", "Budget left": "no objective"}),
        "few-errors": Case(pods(n) | traffic(n, 0.02, 0.5), {"Health": "degraded; 50 %"}),
        "canary": Case(pods(n) | traffic(n) | canary(n), {"Health": "rolling out; the new version gets 10 %", "Version": "v1.4.0; → v1.5.0"}),
        "updating": Case(pods(n, old=1), {"Health": "rolling out; 2 of 3 pods new"}),
        "absent": Case({}, {"Health": "unknown; not found in the cluster", "Version": "unknown"}),
        "only-traffic": Case(traffic(n), {"Health": "unknown"}),
        "unobserved": Case(pods(n), {"Health": "unknown; its requests are not measured", "Requests": "unknown"}, None),
    }


@pytest.fixture(scope="module")
def tab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Browser]:
    with browser(tmp_path_factory.mktemp("chromium"), USER, PASSWORD) as opened:
        yield opened


@contextmanager
def environment(
    tab: Browser, folder: Path, kinds: dict[str, str], rules: Sequence[dict[str, Any]] = (), more: Series = UP, heartbeat: bool = True, **about: Any
) -> Iterator[tuple[StartPage, Stores]]:
    """``kinds``: that of each service, by name."""
    chosen = {name: cases(name)[kind] for name, kind in kinds.items()}
    services = tuple(service(name, **{"addresses": (f"{name}.localhost/",), **case.declared}) for name, case in chosen.items() if case.declared is not None)
    with stores(folder, replace(scene(), services=services, **about), rules, heartbeat) as running:
        running.write({**more, **{name: value for case in chosen.values() for name, value in case.series.items()}})
        tab.emulate()
        yield StartPage(tab, running.url), running
        tab.open("about:blank")


def fires(name: str, severity: str, wait: str = "", **labels: str) -> dict[str, Any]:
    return alert(name, severity, "vector(1)", (f"the summary of {name}", "Its description."), wait, labels)


def test_each_of_200_services_is_judged_by_its_own_series(tab: Browser, tmp_path: Path) -> None:
    """Many names begin with another one."""
    choose, known = random.Random(6), list(cases(""))
    names = choose.sample([f"s{first}{end}" for first in range(80) for end in ("", "-api", "-api-v2")], 200)
    kinds = dict(zip(names, known + choose.choices(known, k=200 - len(known)), strict=True))
    with environment(tab, tmp_path, kinds) as (page, _):
        assert re.fullmatch(r"\d+ of 200 services are down or failing\.", page.open())
        rows = page.rows()
        expected = [(name, title, text) for name, kind in kinds.items() for title, text in cases(name)[kind].cells.items()]
        assert [(kinds[name], rows[name][title]) for name, title, text in expected if not rows[name][title].startswith(text)] == []
        assert tab.value("[...document.querySelectorAll('.state')].map(each => each.innerText).filter((word, at, all) => word !== all[at - 1])") == [
            *("down", "failing", "degraded", "unknown", "rolling out", "healthy")
        ]


@pytest.mark.parametrize(
    ("kinds", "rules", "answer"),
    [
        ({"a": "busy", "b": "background"}, [fires("ReleaseStuck", TICKET, "1h")], "Everything is well."),
        ({"a": "busy", "b": "canary"}, [], "Everything is well, and b is rolling out."),
        ({"a": "busy", "b": "absent"}, [], "The health of b is unknown."),
        ({"a": "busy"}, [fires("PostgresDown", PAGE, "1h")], "PostgresDown is about to fire."),
        ({"a": "busy"}, [fires("Ours", "Critical")], "Ours needs somebody now."),
        ({"a": "busy"}, [fires("PodPending", TICKET, namespace="other", pod="a-1")], "No service fails, but PodPending fires."),
        ({"a": "busy", "a-b": "background"}, [fires("CronJobFailed", TICKET, namespace="hello", cronjob="a-b-tidy")], "a-b is degraded."),
        ({}, [], "There is no service yet."),
    ],
)
def test_the_answer_is_the_most_urgent_fact(tab: Browser, tmp_path: Path, kinds: dict[str, str], rules: list[dict[str, Any]], answer: str) -> None:
    with environment(tab, tmp_path, kinds, rules) as (page, _):
        assert page.open() == answer


def test_nothing_is_healthy_without_fresh_answers(tab: Browser, tmp_path: Path) -> None:
    with environment(tab, tmp_path, {"a": "absent"}, more={}) as (page, running):

        def seen() -> tuple[str, str]:
            return page.open().removeprefix("Unknown: "), page.states()["a"]

        running.write(UP | pods("a"), minutes=(-10, -1))
        assert seen() == ("the state of the pods is not up to date.", "unknown")
        running.write({'up{job="objects"}': 1} | BEATS | pods("a"))
        assert seen() == ("the figures of requests are not up to date.", "unknown")
        running.write({'up{job="ingress"}': 1, 'up{job="logs"}': 0})
        assert seen() == ("the log database does not answer.", "healthy")
        running.stop("alerts")
        assert seen() == ("the alerts can't be read.", "unknown")
        running.stop("metrics")
        assert seen() == ("the metrics database does not answer.", "unknown")
        assert "No alert fires" not in page.text()


@pytest.mark.parametrize(("heartbeat", "stored"), [(False, UP), (True, {name: 1 for name in UP if name not in BEATS})])
def test_alerts_that_nobody_evaluates_are_unknown(tab: Browser, tmp_path: Path, heartbeat: bool, stored: Series) -> None:
    with environment(tab, tmp_path, {"a": "busy"}, more=stored, heartbeat=heartbeat) as (page, _):
        assert page.open() == "Unknown: the alerts are not evaluated."


def test_ready_pods_behind_a_load_balancer_are_not_called_healthy(tab: Browser, tmp_path: Path) -> None:
    with environment(tab, tmp_path, {"a": "idle"}, more=UP | {'up{job="ingress"}': 0}, endpoints=()) as (page, _):
        assert page.open() == "All pods are ready, but requests are not counted here."
        assert (page.states(), page.rows()["a"]["Requests"], page.rows()["a"]["Budget left"]) == ({"a": "running"}, "unknown", "unknown")


def test_an_open_page_follows_the_environment_and_keeps_a_runbook_open(tab: Browser, tmp_path: Path) -> None:
    with environment(tab, tmp_path, {"a": "absent"}, [fires("PodPending", TICKET)]) as (page, running):
        page.open()
        tab.value("document.querySelector('summary').focus(); document.activeElement.click()")
        running.write(pods("a", 0))
        until(lambda: page.text("h1") == "a is down.")
        assert tab.value("document.activeElement.parentElement.open")
        running.stop("front")
        until(lambda: page.text("h1") == "Unknown: the environment does not answer.")
        assert page.rows() == {}


def test_a_sleeping_environment_is_neither_well_nor_down(tab: Browser, tmp_path: Path) -> None:
    marker = {asleep.series("hello"): 0}
    with environment(tab, tmp_path, {"a": "stopped"}, more=UP | marker) as (page, _):
        assert (page.open(), page.states()) == ("The environment is asleep.", {"a": "asleep"})
        assert "muted" in page.text("#alerts")
        tab.picture(PICTURES / "start-asleep.png")


def test_texts_of_others_stay_text(tab: Browser, tmp_path: Path) -> None:
    addresses = ("https://wiki.example.org/a?b=c", "javascript:alert(1)", " JavaScript:alert('https://')", "data:text/html,x", "//example.org", "constructor")
    rules = [
        {"alert": f"{MARKUP}{number}", "expr": "vector(1)", "annotations": {"summary": f"{MARKUP}\u202e" + "x" * 300, "runbook_url": address}}
        for number, address in enumerate(addresses)
    ]
    with environment(tab, tmp_path, {"a": "absent"}, rules, UP | pods("a", version="<i>1</i>") | pods("constructor")) as (page, _):
        tab.emulate(size="phone")
        page.open()
        assert page.text("#alerts").count(f"{MARKUP}\\u202e") == len(addresses)
        assert (page.rows()["a"]["Version"], page.states()["constructor"]) == ("<i>1</i>", "unknown")
        assert tab.value("[...document.querySelectorAll('#alerts a')].map(each => each.href)") == [addresses[0]]
        assert tab.value("document.querySelectorAll('img, i, b').length") == 0
        tab.check_look("light")
        assert page.open('?service=a"}') == "This service is not known."


def span(number: int, milliseconds: int, sender: str, address: str = "") -> dict[str, Any]:
    host, _, path = address.partition("/")
    start = time.time_ns() - (100 - number) * 10**9
    attributes = [{"key": key, "value": {"stringValue": value}} for key, value in (("server.address", f"{host}:8443"), ("url.path", f"/{path}"))]
    one = {"traceId": f"{number:032x}", "spanId": f"{number:016x}", "name": "GET", "kind": 2, "attributes": attributes}
    one |= {"startTimeUnixNano": str(start), "endTimeUnixNano": str(start + milliseconds * 10**6)}
    return {"resource": {"attributes": [{"key": "service.name", "value": {"stringValue": sender}}]}, "scopeSpans": [{"spans": [one]}]}


def test_each_link_opens_what_belongs_to_its_service(tab: Browser, tmp_path: Path) -> None:
    cpu = {f'container_cpu_usage_seconds_total{{namespace="hello",pod="{name}-5c-x",container="web"}}': 0.25 for name in ("shop", "shop-api")}
    spans = [span(1, 900, "gateway", "shop.localhost/cart"), span(2, 700, "shop"), span(3, 5000, "gateway", "shop-api.localhost/")]
    spans += [span(number, 5, "shop") for number in range(4, 64)]
    with environment(tab, tmp_path, {"shop": "busy", "shop-api": "busy"}, more=UP | cpu) as (page, running):
        running.post("intake", "/v1/traces", json.dumps({"resourceSpans": spans}))
        for name in ("shop", "shop-api"):
            line = {"_msg": f"said by {name}!", "kubernetes.pod_namespace": "hello", "kubernetes.pod_labels.app.kubernetes.io/instance": name}
            running.post("logs", "/insert/jsonline", json.dumps(line | {"_time": int(time.time()) - 600}))
        running.post("logs", "/internal/force_flush", "")
        dashboard = page.follow("Dashboard of shop", "20 req/s")
        assert ("shop-5c-x" in dashboard, "shop-api" in dashboard) == (True, False)
        assert "said by shop-api" not in page.follow("Logs of shop", "said by shop!")
        assert re.findall(r"([\d.]+) ms", page.follow("Slowest traces of shop", "1 span"))[:3] == ["900.0", "700.0", "5.0"]
        tab.picture(PICTURES / "traces.png")


def test_a_bookmark_of_vmui_still_opens_it(tab: Browser, tmp_path: Path) -> None:
    with environment(tab, tmp_path, {}) as (page, _):
        for bookmark in ("#/dashboards", "#/?g0.expr=up", "?g0.expr=up"):
            tab.open(page.url + bookmark)
            tab.wait(f"location.pathname === '/vmui/' && location.href.includes('{bookmark.lstrip('#/?')}')")


def test_it_can_be_read_during_an_outage(tab: Browser, tmp_path: Path) -> None:
    kinds = {"checkout": "crashed", "shop": "canary", "search": "busy", "mail": "background", "reports": "absent", "images": "limping"}
    rules = [fires("ErrorBudgetBurn", PAGE, service="checkout"), fires("VolumeAlmostFull", TICKET)]
    rules += [fires("ErrorBudgetBurn", severity, service="checkout", window=window) for severity, window in ((PAGE, "6h"), (TICKET, "3d"))]
    with environment(tab, tmp_path, kinds, rules) as (page, _):
        for name, more in (("start", ""), ("start-service", "?service=checkout")):
            for scheme in SCHEMES:
                for size in SIZES:
                    tab.emulate(scheme, size)
                    assert page.open(more) == "checkout is down."
                    until(lambda more=more: not more or "req/s" in page.text())  # type: ignore[misc]
                    assert page.text("#alerts").count("the summary of ErrorBudgetBurn") == 1
                    tab.check_look(scheme)
                    assert "<environment> rollback" in page.text("#alerts"), "the runbook is there"
                    tab.picture(PICTURES / f"{name}-{scheme}-{size}.png", whole=True)
