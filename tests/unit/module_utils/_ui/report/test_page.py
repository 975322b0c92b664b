# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The HTML of the pages. ``tests/pages`` opens them in a browser."""

from __future__ import annotations

import base64
import hashlib
import re
from dataclasses import replace
from html.parser import HTMLParser
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.html.page import duration
from ansible_collections.slipway.platform.plugins.module_utils._ui.report import page
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.board import board
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.run import Ended, Outcome, Service, Stage, Told
from support.calls import calls
from support.sample_runs import AT, outcomes, run, runs, sample_board, status

HOSTILE = "<img src=x onerror=alert(1)>\u202e\x1b[2J\"'"


class Elements(HTMLParser):
    """Collects the elements of a page with their attributes, and its texts."""

    def __init__(self, html: str) -> None:
        super().__init__()
        self.found: list[tuple[str, dict[str, str | None]]] = []
        self.text = ""
        self.feed(html)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.found.append((tag, dict(attrs)))

    def handle_data(self, data: str) -> None:
        if self.found[-1:] != [("style", {})]:
            self.text += data


def all_pages() -> dict[str, str]:
    return {name: page.of_run(one) for name, one in runs().items()} | {"board": page.of_board(sample_board())}


def test_headlines_say_how_it_went() -> None:
    headlines = {name: page.headline(one).text for name, one in runs().items()}
    assert headlines == {
        "quiet": "Nothing to change",
        "changed": "4 changes made",
        "check": "4 changes planned",
        "failed": "Failed after 1 min 25 s",
        "verified": "2 verdicts need attention",
    }
    assert page.headline(run(waits=True)).text == "Waits for a gate"
    assert page.headline_of_board(sample_board()).text == "1 service not as intended"


def test_pages_need_nothing_but_themselves() -> None:
    for name, html in all_pages().items():
        elements = Elements(html).found
        assert not {tag for tag, _ in elements} & {"script", "link", "img", "iframe", "object", "base"}, name
        assert not {key for _, attributes in elements for key in attributes if key.startswith("on") or key in ("src", "style")}, name
        [policy] = [attributes["content"] or "" for _, attributes in elements if attributes.get("http-equiv") == "Content-Security-Policy"]
        [style] = re.findall(r"<style>(.*?)</style>", html, re.DOTALL)
        digest = base64.b64encode(hashlib.sha256(style.encode()).digest()).decode()
        assert policy == f"default-src 'none'; style-src 'sha256-{digest}'; base-uri 'none'; form-action 'none'", name


def hostile(value: Any) -> Any:
    """Replace each text in the status of the environments, except those that a program chose."""
    if isinstance(value, dict):
        return {key: one if key in ("as_intended", "outcome") else hostile(one) for key, one in value.items()}
    return [hostile(one) for one in value] if isinstance(value, list) else HOSTILE if isinstance(value, str) and value else value


def test_texts_of_others_are_text() -> None:
    tasks = [(HOSTILE, HOSTILE, HOSTILE, 1.0, outcome) for outcome in (Outcome.CHANGED, Outcome.FAILED)]
    told = Told((Service(HOSTILE, "javascript:alert(1)", HOSTILE),), {HOSTILE: HOSTILE}, HOSTILE, (HOSTILE,), (HOSTILE,))
    written = [page.of_run(run(tasks, failed=HOSTILE)), page.of_run(run(tasks[:1], told=told)), page.of_board(board(hostile(status()), AT, HOSTILE))]
    for html in written:
        elements = Elements(html)
        assert "img" not in {tag for tag, _ in elements.found}
        assert not [attributes for _, attributes in elements.found if "javascript:" in (attributes.get("href") or "")]
        assert "<img src=x onerror=alert(1)>\\u202e\\x1b[2J" in elements.text
        assert "\u202e" not in html
        assert "\x1b" not in html


def test_a_failure_shows_its_cause_and_the_next_step() -> None:
    text = Elements(page.of_run(runs()["failed"])).text
    assert "its readiness probe gets status 500 from /readyz" in text
    assert "ansible-playbook site.yml -i local --diff" in text
    hidden = replace(runs()["failed"].tasks[-1], results=(Ended("localhost", Outcome.FAILED),))
    assert "the task hides its output (no_log)" in Elements(page.of_run(run(stages=(Stage("deploy", (hidden,)),)))).text


def test_the_board_leads_to_its_own_environment() -> None:
    made = sample_board()
    assert made.names == ("dev", "stage", "prod")
    hello = next(row for row in made.rows if row.service == "hello")
    assert [cell.running and cell.running["version"] for cell in hello.cells] == ["v1.5.0-rc.3", "v1.5.0-rc.2", "v1.4.0"]
    assert [gate["gate"] for gate in hello.cells[-1].waiting["v1.5.0"]] == ["approvals", "window"]
    text = Elements(page.of_board(made)).text
    assert "v1.5.0 waits" in text
    assert "since 21 Dec 2026, 14:02 UTC" in text


@pytest.mark.parametrize(("seconds", "text"), [(0.04, "0.0 s"), (9.96, "10 s"), (59.4, "59 s"), (59.7, "1 min"), (3599.6, "1 h"), (7260, "2 h 1 min")])
def test_durations_are_short(seconds: float, text: str) -> None:
    assert duration(seconds) == text


def test_the_time_line_has_round_marks() -> None:
    assert [page.tick(at, (0, 20, 40, 60)) for at in (0, 20, 60)] == ["0 s", "20 s", "60 s"]
    assert [page.tick(at, (0, 60, 120)) for at in (0, 120)] == ["0 min", "2 min"]


def test_the_page_of_a_run_without_changes_costs_little() -> None:
    tasks = [(f"stage {number // 40}", f"role {number // 10}", f"task {number}", 0.1, Outcome.OK) for number in range(120)]
    quiet = run(tasks)
    page.of_run(quiet)  # the first page also compiles Jinja's regular expressions
    assert calls(lambda: page.of_run(quiet)) < 200_000


def test_check_mode_promises_and_claims_nothing() -> None:
    text = Elements(page.of_run(run(outcomes(Outcome.PLANNED), check_mode=True, real_command="ansible-playbook site.yml -i local"))).text
    assert "nothing was changed" in text
    assert "To carry this out: ansible-playbook site.yml -i local" in text
    assert "changed" not in text.replace("nothing was changed", "")
