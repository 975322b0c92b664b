# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of teams: what fits is passed on unchanged, and each mistake is reported with its line."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import own_files
from support.observability import service

RULES = """\
groups:
  - name: orders
    interval: 1m
    rules:
      - record: shop:orders:rate5m
        expr: sum(rate(orders_total[5m]))
      - alert: NoOrders
        expr: shop:orders:rate5m == 0
        for: 1h30m
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.job }} has no orders"}
"""
DASHBOARD = """\
title: Orders
rows:
  - panels:
      - {title: Orders, expr: ["sum(rate(orders_total[5m]))"], unit: 1/s, width: 12}
"""


def load(folder: Path, **files: str) -> own_files.OwnFiles:
    """Load files of the service ``hello``, with ``__`` for each dot in their names."""
    (folder / "observability").mkdir(exist_ok=True)
    for name, text in files.items():
        (folder / "observability" / name.replace("__", ".")).write_text(text)
    return own_files.load([service(folder=folder)])


def test_files_are_passed_on_under_the_name_of_their_service(tmp_path: Path) -> None:
    found = load(tmp_path, orders__rules__yml=RULES, orders__dashboard__yml=DASHBOARD, README__md="Ask the shop's team.")
    assert found.rules == {"hello.orders.rules.yml": yaml.safe_load(RULES)}
    (board,) = found.dashboards
    assert (board.name, board.title, board.rows[0].panels[0].width) == ("hello.orders", "Orders", 12)


def test_a_key_of_prometheus_gets_its_name_in_vmalert(tmp_path: Path) -> None:
    found = load(tmp_path, orders__rules__yml=RULES.replace("interval:", "query_offset:"))
    assert found.rules == {"hello.orders.rules.yml": yaml.safe_load(RULES.replace("interval:", "eval_delay:"))}


def test_a_service_without_files(tmp_path: Path) -> None:
    assert own_files.load([service(folder=tmp_path)]) == own_files.OwnFiles({}, (), ())


def test_json_may_be_indented_with_tabs(tmp_path: Path) -> None:
    text = '{\n\t"title": "Orders",\n\t"rows": [{"panels": [{"title": "a", "expr": ["up"]}]}]\n}'
    assert load(tmp_path, orders__dashboard__json=text).dashboards[0].rows[0].panels[0].queries[0].expr == "up"


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("expr: shop", "epxr: shop", "orders.rules.yml:8:9: groups[0].rules[1].epxr: unknown key; did you mean `expr`?"),
        ("interval: 1m", "interval: 1 minute", "orders.rules.yml:3:15: groups[0].interval: `1 minute` is not a duration, for example 5m"),
        ("for: 1h30m", "for: 5", "orders.rules.yml:9:14: groups[0].rules[1].for: `5` is not a duration, for example 5m"),
        ("(orders_total[5m]))", "(orders_total[5m])", "orders.rules.yml:6:15: groups[0].rules[0].expr: `(` is not closed"),
        ("shop:orders:rate5m\n", "shop-orders\n", "orders.rules.yml:5:17: groups[0].rules[0].record: `shop-orders` is not the name of a metric"),
        ("- record: shop:orders:rate5m", "- for: 1m", "orders.rules.yml:5:9: groups[0].rules[0]: needs `record` or `alert`"),
        ("alert: NoOrders", "alert: DeadMansSwitch", "is the alert of the platform that always fires; choose another name"),
        ("    interval: 1m", "    query_offset: 1m\n    eval_delay: 2m", "orders.rules.yml:3:5: groups[0].query_offset: means the same as `eval_delay`"),
        ("$labels.job }}", "$labels.job }", "annotations.summary: has a placeholder without `}}`"),
        ("- alert: NoOrders", "- record: no_orders", "rules[1].for: belongs to alerts, but this rule records a metric; remove it"),
        ("interval: 1m", "interval: 1m\n    interval: 2m", "orders.rules.yml:4:5: groups[0].interval: is written twice, first on line 3"),
    ],
)
def test_a_mistake_in_rules_has_its_line(tmp_path: Path, old: str, new: str, message: str) -> None:
    assert old in RULES
    with pytest.raises(InvalidInput) as error:
        load(tmp_path, orders__rules__yml=RULES.replace(old, new, 1))
    assert message in error.value.message


def test_groups_and_rules_are_unique(tmp_path: Path) -> None:
    groups: list[Any] = yaml.safe_load(RULES)["groups"]
    groups[0]["rules"].append(groups[0]["rules"][0])
    with pytest.raises(InvalidInput) as error:
        load(tmp_path, orders__rules__yml=yaml.safe_dump({"groups": groups * 2}))
    assert "`orders` is already the name of groups[0]" in error.value.message
    assert "groups[0].rules[2]: repeats rules[0] of this group; remove it" in error.value.message


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("title: a\nrows: [{panels: [{title: b, expr: up}]}]", "rows[0].panels[0].expr: is a text, not a list"),
        ("title: a\nrows: [{panels: [{title: b, expr: ['sum(up']}]}]", "rows[0].panels[0].expr[0]: `(` is not closed"),
        ("title: a\nrows: [{panels: [{title: b, expr: [up], alias: [a, b]}]}]", "alias: has more texts than `expr` has expressions"),
        ("title: a\npanels: [{title: b, expr: [up]}]", "panels: unknown key"),
        ("", "orders.dashboard.yml:1:1: is empty; start with `title:`"),
    ],
)
def test_a_mistake_in_a_dashboard(tmp_path: Path, text: str, message: str) -> None:
    with pytest.raises(InvalidInput) as error:
        load(tmp_path, orders__dashboard__yml=text)
    assert message in error.value.message


def test_problems_of_all_files_are_reported_together(tmp_path: Path) -> None:
    (tmp_path / "observability").mkdir()
    (tmp_path / "observability/latin.rules.yml").write_bytes(b"groups: \xe4")
    with pytest.raises(InvalidInput) as error:
        load(tmp_path, b__dashboard__yml=DASHBOARD, b__dashboard__json="{}", c__rules__yml="groups: [")
    assert error.value.message.startswith("3 problems in ")
    for text in (
        "b.dashboard.json:1:1: is the same dashboard as b.dashboard.yml; remove one of them",
        "c.rules.yml:1:10: is not YAML",
        "latin.rules.yml:1:9: is not UTF-8 text",
    ):
        assert text in error.value.message


def test_no_file_with_rules_is_left_out_in_silence(tmp_path: Path) -> None:
    (tmp_path / "observability/more").mkdir(parents=True)
    (tmp_path / "observability/more/a.rules.yml").write_text(RULES)
    found = load(tmp_path, b__rules=RULES, c__rules__YML=RULES, d__rules__yaml=RULES, e__rules__yml="# later")
    assert list(found.rules) == ["hello.d.rules.yml", "hello.e.rules.yml"]
    assert [Path(warning.split()[0]).name for warning in found.warnings] == ["b.rules", "c.rules.YML", "a.rules.yml", "e.rules.yml:1:1:"]


def test_a_misspelt_name_is_mentioned(tmp_path: Path) -> None:
    """It is no error, because a folder with this name may have existed before."""
    found = load(tmp_path, a__rule__yml=RULES)
    assert found.rules == {}
    assert found.warnings == (
        f"{tmp_path}/observability/a.rule.yml is ignored: its name says neither rules nor dashboard; name it <topic>.rules.yml or <topic>.dashboard.yml",
    )
