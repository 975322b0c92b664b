# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Both forms of a dashboard show the same."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import boards, dashboards, expression
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.dashboards import Dashboard

every_board = pytest.mark.parametrize("board", boards.boards("hello", ("mysql", "amqp")), ids=lambda board: str(board.name))


@every_board
def test_vmui_and_grafana_ask_the_same(board: Dashboard) -> None:
    ours, theirs = dashboards.vmui(board, "hello|shop"), dashboards.grafana(board, "hello|shop")
    shown = [(panel["title"], *panel["expr"]) for row in ours["rows"] for panel in row["panels"]]
    charts = [panel for panel in theirs["panels"] if panel["type"] != "row"]
    assert shown == [(panel["title"], *(target["expr"].replace("$service", "hello|shop") for target in panel["targets"])) for panel in charts]
    assert not any("$service" in text or expression.fault(text) for _, *texts in shown for text in texts)


@every_board
def test_charts_do_not_overlap(board: Dashboard) -> None:
    places = [panel["gridPos"] for panel in dashboards.grafana(board, "hello")["panels"]]
    cells = [(x, y) for at in places for x in range(at["x"], at["x"] + at["w"]) for y in range(at["y"], at["y"] + at["h"])]
    assert len(set(cells)) == len(cells)
    assert all(x < 24 for x, _ in cells)


@every_board
def test_grafana_asks_for_what_expressions_need(board: Dashboard) -> None:
    made = dashboards.grafana(board, "hello|shop")
    variables = {item["name"]: item for item in made["templating"]["list"]}
    assert set(variables) == {"datasource"} | ({"service"} if "$service" in str(made["panels"]) else set())
    assert len({panel["id"] for panel in made["panels"]}) == len(made["panels"])
