# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prices, sums, and whether advice saves a node."""

from __future__ import annotations

import random
from dataclasses import asdict
from datetime import date
from decimal import Decimal
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs import prices, say
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.estimate import estimate, options
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.report import Result
from ansible_collections.slipway.platform.plugins.module_utils._base.ansible import to_json
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._ui.report import page
from support.costs import SHOP, costs, node, pod, released, sample, use
from support.sample_runs import AT
from support.score import write

TYPE, REGION = "node.kubernetes.io/instance-type", "topology.kubernetes.io/region"
FRANKFURT = {TYPE: "c5a.large", REGION: "eu-central-1"}
AUTO = {"eks.amazonaws.com/compute-type": "auto"}
WEB = "apiVersion: score.dev/v1b1\nmetadata: {name: web}\ncontainers: {web: {image: .}}\n"


def web(folder: Path, nodes: list[Any], replicas: int = 1, cpu: int = 1000, used: int | None = None, own: Any = None, **more: Any) -> Result:
    items = [
        write(folder, WEB) | {"replicas": replicas, "resources": {"requests": {"cpu": f"{cpu}m", "memory": "1Gi"}, "limits": {"cpu": "16", "memory": "1Gi"}}}
    ]
    return costs(items, list(released(items, nodes)), {} if used is None else {("web", "web"): use(used, 100)}, own, **more)


def summed(values: Any) -> Decimal:
    return sum((Decimal(str(each.monthly)) for each in values), Decimal(0))


@pytest.mark.parametrize("seed", range(12))
def test_the_sums_add_up_to_the_cent(tmp_path: Path, seed: int) -> None:
    dice = random.Random(seed)
    nodes = [node(f"n{at}", cpu=dice.choice(["940m", "8"]), memory=dice.choice(["3Gi", "31.5Gi"]), labels={TYPE: f"t{at}"}) for at in range(dice.randint(1, 4))]
    items = [write(tmp_path / "shop", SHOP), write(tmp_path / "web", WEB)]
    others = [pod(dice.choice(["postgres", "ingress", "theirs"]), f"p{at}", "n0", f"{dice.randint(0, 900)}m", "200M") for at in range(dice.randint(0, 9))]
    claim = {"kind": "PersistentVolumeClaim", "metadata": {"namespace": "postgres"}, "spec": {}, "status": {"phase": "Bound", "capacity": {"storage": "7Gi"}}}
    own = {"node_types": {f"t{at}": dice.uniform(0, 300) for at in range(4)}, "volume_gib": 0.0952}
    result = costs(items, [*released(items, nodes), *others, claim], {("web", "web"): use(dice.choice([5, 30_000]), 90)}, own, shared=seed % 2 == 0)
    assert summed(result.parts) == summed([result.nodes])
    assert all(each.monthly is not None and each.monthly >= 0 for each in result.parts)
    assert summed(result.services) == summed(result.parts[:1]) == summed(each for service in result.services for each in service.workloads)
    assert Decimal(str(result.total)) == summed([result.nodes]) + Decimal("0.67")


def test_a_service_pays_for_the_greater_of_request_and_mean_use(tmp_path: Path) -> None:
    # 2 cores and 8 GiB weigh 26. A core and a GiB weigh 10.
    assert web(tmp_path, [node("n")], own={"node": 260}).services[0].monthly == pytest.approx(100, abs=0.011)
    assert web(tmp_path, [node("n")], used=4000, own={"node": 260}).services[0].monthly == pytest.approx(190, abs=0.011)


def test_a_job_pays_for_the_time_that_it_runs(tmp_path: Path) -> None:
    job = next(each for service in sample(tmp_path).services for each in service.workloads if each.kind == "cron")
    assert job.pods == pytest.approx(0.1, rel=0.001)  # a minute in ten


@pytest.mark.parametrize(
    ("labels", "own", "monthly", "said"),
    [
        (FRANKFURT, None, 63.51, "list price of AWS in eu-central-1"),
        (FRANKFURT | AUTO, None, 78.75, "with Auto Mode"),
        (FRANKFURT, {"node": 1, "node_types": {"c5a.large": 40}}, 40, "from slipway_prices"),
        (FRANKFURT | {"karpenter.sh/capacity-type": "spot"}, None, None, "slipway_prices: {node_types: {c5a.large: DOLLARS}}"),
        ({}, None, None, "slipway_prices: {node: DOLLARS}"),
        ({}, {"node": 0}, 0, "from slipway_prices"),
        (FRANKFURT, {"node": 1, "node_types": {"c5a.lage": 40}}, 1, "names c5a.lage, but no node has such a type"),
    ],
)
def test_a_price_names_its_source_or_is_unknown(tmp_path: Path, labels: dict[str, str], own: Any, monthly: float | None, said: str) -> None:
    result = web(tmp_path, [node("n", labels=labels)], own=own)
    assert (result.total, result.complete, result.services[0].monthly is None) == (monthly, monthly is not None, monthly is None)
    assert said in " ".join([*result.method, *result.warnings])
    assert ("The costs are unknown" in page.of_costs(to_json(result), AT, "")) is (monthly is None)


def test_an_unknown_price_makes_the_total_a_minimum(tmp_path: Path) -> None:
    result = web(tmp_path, [node("a", labels=FRANKFURT), node("b", labels={TYPE: "x9.huge"})])
    assert any(line.split() == ["total,", "at", "least", "63.51"] for line in say.lines(result))


def test_the_embedded_cluster_costs_the_same_on_every_machine(tmp_path: Path) -> None:
    small, large = (web(tmp_path, [node("n", cpu=cpu, memory=memory)], embedded=True) for cpu, memory in (("2", "4Gi"), ("64", "512Gi")))
    assert small.parts == large.parts
    assert "assumed" in " ".join(small.method)


def test_the_estimate_adds_all_but_its_nodes(tmp_path: Path) -> None:
    group = options.NodeGroup("main", "m6a.large", 2, 20, False)
    request = options.Request("prod", "eu-central-1", cluster=options.Cluster("1.35", 3, 1, 0, (group,), ""))
    result = web(tmp_path, [node("n", labels=FRANKFURT)], estimate=asdict(estimate.estimate(request, date(2026, 12, 1))))
    assert [each.item for each in result.apart] == ["EKS control plane", "NAT gateways", "public IPv4 addresses", "KMS keys"]


@pytest.mark.parametrize("wrong", [-1, "$70", "nan", True, [1], 1e300])
def test_a_wrong_price_is_refused(wrong: Any) -> None:
    with pytest.raises(InvalidInput, match=r"slipway_prices\.node_types\.big: .* is not a price"):
        prices.given({"node_types": {"big": wrong}})


@pytest.mark.parametrize(
    ("zones", "replicas", "used", "saved", "said"),
    [
        ("abc", 3, 20, (0, 0), "would save no node: the replicas of a service need a node in each of 3 zones"),
        ("aaa", 3, 20, (2, 100), "could save 2 nodes, about $100.00 a month"),
        ("aaa", 3, 1100, (0, 0), "would save no node: the pods need 3 with it and without it"),
        ("aaa", 3, None, (0, 0), "No advice changes a request"),
        ("aaa", 1, 20, (0, 0), "already fit on 1 of the 3 nodes"),
    ],
)
def test_advice_saves_only_whole_nodes(tmp_path: Path, zones: str, replicas: int, used: int | None, saved: tuple[int, int], said: str) -> None:
    saving = web(tmp_path, [node(f"n{at}", zone) for at, zone in enumerate(zones)], replicas, 1500, used, {"node": 50}).saving
    assert (saving.nodes, saving.monthly) == saved
    assert said in saving.text


def test_advice_may_need_more_nodes(tmp_path: Path) -> None:
    saving = web(tmp_path, [node("a"), node("b")], 2, 100, 1500, {"node": 50}).saving
    assert (saving.nodes, saving.monthly) == (-1, -50)


def test_auto_mode_may_take_smaller_nodes(tmp_path: Path) -> None:
    nodes = [node(zone, zone, "4", labels=FRANKFURT | AUTO | {TYPE: "c5a.xlarge"}) for zone in "ab"]
    assert "Auto Mode could choose smaller ones" in web(tmp_path, nodes, 2, 3000, 20).saving.text


def test_the_page_shows_foreign_text_as_text(tmp_path: Path) -> None:
    text = page.of_costs(to_json(web(tmp_path, [node("n", labels={TYPE: "<b>"})], unknown="<script>\x1b[2J")), AT, "")
    assert "&lt;script&gt;\\x1b[2J" in text
    assert "&lt;b&gt;" in text
