# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Dashboards against the simulated AWS."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import documented
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Access, Aws
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.cloudwatch import dashboards, options
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.sweep.model import Query
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.sweep.sweep import sweep
from support.aws import REGION
from support.aws_core import TAGS, Account, account

BODY = {"widgets": [{"type": "text", "properties": {"markdown": "# a"}}, {"type": "chart", "properties": {"title": "b"}}]}


@pytest.fixture
def boards(monkeypatch: pytest.MonkeyPatch) -> Iterator[Account]:
    with account(monkeypatch, documented.options("cloudwatch_dashboard"), options.dashboards, dashboards.ensure) as found:
        yield found


def run(boards: Account, wanted: dict[str, Any], **more: Any) -> Any:
    return boards.run(dashboards=wanted, **{"prefix": "shop_prod_", "tags": TAGS, **more})


def names(boards: Account) -> set[str]:
    return {each["DashboardName"] for each in boards.client("cloudwatch").list_dashboards()["DashboardEntries"]}


def test_the_set_is_made_repaired_and_pruned(boards: Account) -> None:
    client = boards.client("cloudwatch")
    assert (run(boards, {"a": BODY}, check=True).changed, names(boards)) == (True, set())
    run(boards, {"a": BODY, "b": BODY})
    run(boards, {"a": BODY}, prefix="shop_prod-eu_")
    assert json.loads(client.get_dashboard(DashboardName="shop_prod_a")["DashboardBody"])["widgets"][1]["properties"] == {"region": REGION, "title": "b"}
    assert not run(boards, {"a": BODY, "b": BODY}).changed
    client.put_dashboard(DashboardName="shop_prod_a", DashboardBody='{"widgets": []}')
    assert run(boards, {"a": BODY}, tags={**TAGS, "more": "1"}).actions == (
        "change dashboard shop_prod_a",
        "tag dashboard shop_prod_a",
        "delete dashboard shop_prod_b",
    )
    assert names(boards) == {"shop_prod_a", "shop_prod-eu_a"}


def test_a_sweep_deletes_those_with_its_tags(boards: Account) -> None:
    run(boards, {"a": BODY})
    run(boards, {"a": BODY}, prefix="other_", tags={})
    sweep(Aws(Access(region=REGION)), Query(TAGS), check_mode=False)
    assert names(boards) == {"other_a"}


@pytest.mark.parametrize(
    ("wanted", "prefix", "message"),
    [({}, "shop", "end with _"), ({"a.b": BODY}, "shop_", "'a.b' is not possible"), ({"a": []}, "shop_", "dashboards.a: write a mapping")],
)
def test_bad_input_is_refused(boards: Account, wanted: dict[str, Any], prefix: str, message: str) -> None:
    with pytest.raises(InvalidInput, match=message):
        run(boards, wanted, prefix=prefix)
