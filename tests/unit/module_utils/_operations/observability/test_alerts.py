# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every alert says what it means and what to do, and has a page in docs/runbooks."""

from __future__ import annotations

import re
from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import boards, dashboards, rules, scrape
from support.observability import scene
from support.tree import CHECKOUT

PAGES = CHECKOUT / "docs/runbooks"


def alerts() -> list[dict[str, Any]]:
    environment = scene(objectives={"availability": 99.9, "latency": {"quantile": 0.99, "milliseconds": 300}})
    files = rules.files(environment, scrape.targets(environment, alertmanager=True), {})
    return [rule for content in files.values() for group in content["groups"] for rule in group["rules"] if "alert" in rule]


@pytest.mark.parametrize("rule", alerts(), ids=lambda rule: str(rule["alert"]))
def test_an_alert_says_what_to_do(rule: dict[str, Any]) -> None:
    assert rule["labels"]["severity"] in ("page", "ticket", "none")
    assert set(rule["annotations"]) == {"summary", "description", "runbook"}
    assert (CHECKOUT / rule["annotations"]["runbook"]).stem == rule["alert"]


def test_alerts_and_pages_belong_together() -> None:
    only_on_rds = {"PostgresSaturated", "PostgresTransactionIds"}
    assert {path.stem for path in PAGES.glob("*.md")} == {rule["alert"] for rule in alerts()} | only_on_rds


@pytest.mark.parametrize("path", sorted(PAGES.glob("*.md")), ids=lambda path: path.stem)
def test_a_page_names_cause_and_remedy(path: Any) -> None:
    text = path.read_text()
    assert text.startswith(f"# {path.stem}\n\n**Cause:** ")
    assert re.findall(r"^\*\*(.+)\*\*$", text, re.MULTILINE) == ["Look at", "Do"]
    assert text.count("\n") <= 15


def test_two_alerts_of_a_name_have_different_labels() -> None:
    """Otherwise one of them would end the other. The rules of these alerts are about different objects, or can't be true together."""
    apart = ("ReleaseStuck", "CertificatesNotLookedAt")
    told = [(rule["alert"], *sorted(rule["labels"].items()), rule["expr"] if rule["alert"] in apart else "") for rule in alerts()]
    assert len(set(told)) == len(told)


def test_all_rules_name_their_environment() -> None:
    own = {"hello.orders.rules.yml": {"groups": [{"name": "a", "labels": {"team": "shop"}, "rules": []}]}}
    files = rules.files(scene(), [], own)
    assert all(group["labels"]["environment"] == "local" for content in files.values() for group in content["groups"])
    assert files["hello.orders.rules.yml"]["groups"][0]["labels"] == {"environment": "local", "team": "shop"}


def test_kubestate_has_the_metrics_that_rules_and_dashboards_ask_for() -> None:
    environment = scene()
    shown = [dashboards.vmui(board, "hello") for board in boards.boards("hello", ())]
    asked = set(re.findall(r"\bkube_\w+", str([rules.files(environment, [], {}), shown])))
    assert len(asked) > 10
    source = "".join(path.read_text() for path in (CHECKOUT / "roles/observability/files/kubestate").glob("*.go"))
    containers = {prefix + suffix for prefix in re.findall(r'describeContainers\(to, "(\w+)"', source) for suffix in re.findall(r'prefix\+"(\w+)"', source)}
    assert asked <= containers | set(re.findall(r'"(kube_\w+)"', source))


def test_only_an_environment_with_backups_has_their_alerts() -> None:
    assert rules.files(scene(), [], {}).keys() - rules.files(replace(scene(), backups=None), [], {}).keys() == {"backups.rules.yml"}
