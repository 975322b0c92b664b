# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Advice is pasted into the files as text, and the services are rendered again."""

from __future__ import annotations

import random
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.advice import Paste
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.report import Result
from support.costs import MIB, SHOP, costs, node, read, released, use
from support.score import write

NODES = [node("n1")]
HELPER = "docker.io/library/nginx@sha256:" + "0" * 64


def advice_of(result: Result) -> dict[tuple[str, str], Any]:
    return {(group.name, row.name): row.advice for service in result.services for group in service.workloads for row in group.containers}


def shop(folder: Path, uses: dict[tuple[str, str], Any], **item: Any) -> Result:
    items = [write(folder, SHOP) | {"autoscaling": False} | item]
    return costs(items, list(released(items, NODES)), uses)


def pasted(text: str, after: str, paste: Paste) -> str:
    """Put the lines below a line, and remove the keys of the same name there, as the person is told to."""
    head, _, rest = text.partition(after + "\n")
    kept, within, dropping = [], True, False
    for line in rest.splitlines():
        within = within and line.startswith("    ")
        dropping = within and (dropping if line.startswith("     ") else line[4:].split(":")[0] + ":" in paste.lines)
        kept += [] if dropping else [line]
    return "\n".join([head + after, *(f"    {line}" for line in paste.lines), *kept, ""])


def amounts(dice: random.Random) -> dict[str, Any]:
    cpu, memory = dice.choice([20, 100, 900]), dice.choice([32, 128, 700])
    both = {"requests": {"cpu": f"{cpu}m", "memory": f"{memory}Mi"}, "limits": {"cpu": f"{cpu * 2}m", "memory": f"{memory * 2}Mi"}}
    chosen = {kind: part for kind, values in both.items() if (part := {name: text for name, text in values.items() if dice.random() < 0.6})}
    return {"resources": chosen} if chosen and dice.random() < 0.7 else {}


def generated(dice: random.Random, folder: Path) -> tuple[str, str]:
    """Return a score.yaml and an inventory."""
    containers: dict[str, Any] = {"web": {"image": ".", **amounts(dice)}}
    for name, more in (("proxy", {"image": HELPER}), ("tunnel", {"image": HELPER, "before": {"web": {"ready": "started"}}}), ("twin", {"image": "."})):
        containers |= {name: more | amounts(dice)} if dice.random() < 0.5 else {}
    ours: dict[str, Any] = {"processes": {"worker": {"command": ["work"], **amounts(dice)}, "mail": {"command": ["mail"]}}}
    ours |= {"cron": {"rank": {"schedule": "0 3 * * *", "command": ["rank"], **amounts(dice)}}}
    ours |= {"autoscaling": {"max": 4}} if dice.random() < 0.3 else {}
    score = {"apiVersion": "score.dev/v1b1", "metadata": {"name": "shop", "slipway": ours}, "containers": containers}
    item = {"name": "shop", "source": str(folder), **amounts(dice)}
    item |= {"processes": {"worker": {"replicas": 3, **amounts(dice)}}, "cron": {"rank": {"schedule": "* 4 * * *"}}} if dice.random() < 0.5 else {}
    return yaml.safe_dump(score, sort_keys=False), "slipway_services:\n" + "".join(
        f"  {line}\n" for line in yaml.safe_dump([item], sort_keys=False).splitlines()
    )


@pytest.mark.parametrize("seed", [*range(12), *(pytest.param(each, marks=pytest.mark.slow) for each in range(12, 100))])
def test_pasted_lines_give_each_container_its_advice_and_change_nothing_else(tmp_path: Path, seed: int) -> None:
    dice = random.Random(seed)
    score, inventory = generated(dice, tmp_path)

    def release() -> tuple[list[Any], list[Any]]:
        write(tmp_path, score)
        items = yaml.safe_load(inventory)["slipway_services"]
        return items, list(released(items, NODES))

    items, objects = release()
    before = {(one.name, each.name): (one.pods, each) for one in read(objects).workloads for each in one.containers}
    uses = {key: use(dice.randint(0, 1500), dice.uniform(1, 900), dice.choice([3, 24, 168])) for key in before if dice.random() < 0.8}
    result = costs(items, objects, uses)
    for paste in result.paste:
        if paste.file == "inventory":
            inventory = pasted(inventory, "  - name: shop", paste)
        else:
            score = pasted(score, f"\n  {paste.where.removeprefix('containers.').split(',')[0]}:", paste)
    items, objects = release()
    for workload in read(objects).workloads:
        for new in workload.containers:
            pods, old = before[workload.name, new.name]
            assert new.requests == (advice_of(result)[workload.name, new.name] or old.requests), (workload.name, new.name)
            assert all(new.limits[name] >= max(old.limits[name], new.requests[name]) for name in ("cpu", "memory")), (workload.name, new.name)
            assert workload.pods == pods
    assert costs(items, objects, uses).paste == ()


@pytest.mark.parametrize(("hours", "advice"), [(23.99, None), (24, {"cpu": 37, "memory": 115 * MIB})])
def test_advice_needs_a_day_of_data(tmp_path: Path, hours: float, advice: Any) -> None:
    result = shop(tmp_path, {("shop", "web"): use(37, 100, hours)})
    assert advice_of(result)["shop", "web"] == advice
    assert bool(result.paste) is bool(advice)


def test_an_autoscaler_keeps_its_threshold(tmp_path: Path) -> None:
    result = shop(tmp_path, {("shop", "web"): use(37, 100), ("shop", "proxy"): use(1, 20), ("shop-worker", "web"): use(37, 100)}, autoscaling=True)
    assert {key: each["cpu"] for key, each in advice_of(result).items() if each} == {("shop", "web"): 500, ("shop", "proxy"): 50, ("shop-worker", "web"): 37}
    assert "above 70 % of it (385m)" in " ".join(result.notes)


def test_a_kill_for_memory_counts_as_a_peak_at_the_limit(tmp_path: Path) -> None:
    items = [write(tmp_path, SHOP)]
    objects = list(released(items, NODES))
    killed = next(each for each in objects if each["kind"] == "Pod" and each["metadata"]["name"].startswith("shop-worker"))
    killed["status"]["containerStatuses"] = [{"name": "web", "lastState": {"terminated": {"reason": "OOMKilled"}}}]
    assert "shop-worker, container web, was killed for memory at its limit of 512Mi" in " ".join(costs(items, objects, {}).notes)
    (paste,) = costs(items, objects, {("shop-worker", "web"): use(1, 60)}).paste
    assert yaml.safe_load("\n".join(paste.lines)) == {
        "processes": {"worker": {"resources": {"requests": {"cpu": "10m", "memory": "589Mi"}, "limits": {"memory": "589Mi"}}}}
    }


def test_use_at_the_limit_of_cpu_is_named(tmp_path: Path) -> None:
    assert "runs at its CPU limit of 1000m" in " ".join(shop(tmp_path, {("shop", "web"): use(990, 100)}).notes)
