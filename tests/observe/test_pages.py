# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pages show something: each panel's query returns data, and a browser draws them. The pictures are in ``.slipway/observe/pictures``."""

from __future__ import annotations

import json
import re
import time
from collections.abc import Iterator

import pytest
from observe.world import World
from support.browser import SCHEMES, SIZES, Browser, browser
from support.start_page import StartPage
from support.tree import CHECKOUT
from support.waiting import until

PICTURES = CHECKOUT / ".slipway/observe/pictures"
PANELS = "[...document.querySelectorAll('.vm-predefined-panel')]"
IDLE = "Requests to a version that is being rolled out"  # this suite rolls out none; tests/path reads this panel after its canary


@pytest.fixture(scope="module")
def tab(world: World, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Browser]:
    with browser(tmp_path_factory.mktemp("chromium"), world.pages["login"]["username"], world.password) as opened:
        yield opened


def test_each_panel_has_data(world: World) -> None:
    found = json.loads(world.kubectl("get", "configmap", "--namespace=observability", "dashboards", "--output=json"))["data"]
    panels = [
        (board["title"], panel) for board in map(json.loads, found.values()) for row in board["rows"] for panel in row["panels"] if panel["title"] != IDLE
    ]
    assert len(panels) > 20

    def empty() -> list[str]:
        return [f"{board}: {panel['title']}" for board, panel in panels if not any(has_data(world, query) for query in panel["expr"])]

    until(lambda: not empty(), 120, f"all panels have data, except {empty()}")


def has_data(world: World, query: str) -> bool:
    return bool(json.loads(world.page("/api/v1/query", query=query))["data"]["result"])


def test_a_browser_draws_the_dashboards(world: World, tab: Browser) -> None:
    tab.open(f"{world.pages['url']}vmui/#/dashboards")
    tabs = "[...document.querySelectorAll('.vm-predefined-panels-tabs__tab')]"
    until(lambda: tab.value(f"{tabs}.length") > 4, 120, "there are dashboards")
    for number, name in enumerate(tab.value(f"{tabs}.map(tab => tab.textContent)")):
        tab.value(f"{tabs}[{number}].click()")
        until(lambda number=number: "active" in tab.value(f"{tabs}[{number}].className"), 120, f"{name} is open")  # type: ignore[misc]
        tab.value("document.querySelectorAll('.vm-accordion-header:not(.vm-accordion-header_open)').forEach(row => row.click())")
        until(lambda: tab.value(f"{PANELS}.length") > 0 and not without_lines(tab), 120, f"{name} shows lines")
        tab.value("scrollTo(0, 0)")
        tab.picture(PICTURES / f"{name}.png")


def without_lines(tab: Browser) -> list[str]:
    """Return the titles of panels without lines, which have no legend. A panel reads its data once it is in view, so scroll to the first of them."""
    empty = f"{PANELS}.filter(panel => !panel.querySelector('.vm-legend-group') && panel.querySelector('h3').textContent !== '{IDLE}')"
    titles: list[str] = tab.value(f"{empty}.map(panel => panel.querySelector('h3').textContent)")
    tab.value(f"{empty}[0]?.scrollIntoView()")
    return titles


def test_a_browser_shows_the_logs(world: World, tab: Browser) -> None:
    tab.open(f"{world.pages['url']}select/vmui/#/?query=*")
    until(lambda: "kubernetes" in (tab.value("document.body?.innerText") or ""), 120, "there are lines")
    tab.picture(PICTURES / "logs.png")


def test_the_start_page_shows_an_outage_and_leads_to_its_traces(world: World, tab: Browser) -> None:
    """Other tests leave alerts, so this one asks only about its own service."""
    page = StartPage(tab, world.pages["url"])

    def shows(text: str, selector: str) -> bool:
        for _ in range(5):
            world.get("hello.localhost", "/")
        return text in page.text(selector)

    page.open()
    until(lambda: shows("2 of 2 pods ready", "body") and "pods ready" in page.rows()["hello"]["Health"], 120, "hello has its pods")
    assert page.rows()["hello"]["Version"].startswith("sha-")
    world.kubectl("scale", f"--namespace={world.namespace}", "deployment/hello", "--replicas=0")
    try:
        # The alert may still fire from the test that stops PostgreSQL.
        until(lambda: shows("of the requests to hello fail", "#alerts") and "scaled to 0" in page.text("body"), 300, "the open page shows the outage")
        row = page.rows()["hello"]
        assert (row["Health"].partition(";")[0], row["Budget left"]) == ("down", "used up")
        assert re.match(r"hello .*down", page.text("h1"))
        for scheme in SCHEMES:
            for size in SIZES:
                tab.emulate(scheme, size)
                tab.value("document.querySelectorAll('details').forEach(each => each.open = false)")
                tab.picture(PICTURES / f"start-{scheme}-{size}.png", whole=True)
                tab.check_look(scheme)
        assert "<environment> rollback" in page.text("#alerts"), "the runbook is there"
    finally:
        back = int(time.time())
        world.kubectl("scale", f"--namespace={world.namespace}", "deployment/hello", "--replicas=2")
        tab.emulate()
    page.follow("Dashboard of hello", "req/s")
    tab.picture(PICTURES / "start-dashboard.png", whole=True)
    # The page reads only the newest lines, and only once.
    until(lambda: "hello" in world.page("/select/logsql/query", query='"readiness ok"', start=str(back)), 120, "the new pods have logged")
    page.follow("Logs of hello", "readiness ok")
    page.follow("Slowest traces of hello", "gateway, hello")
    tab.picture(PICTURES / "start-traces.png")
    tab.call("Emulation.clearDeviceMetricsOverride")
