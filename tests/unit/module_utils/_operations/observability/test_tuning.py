# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""observability_alerts changes the named alerts of each provider, and nothing else."""

from __future__ import annotations

import random
from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import seconds_in
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import rules, scrape, tuning
from support.actions import run
from support.observability import scene
from support.runs import PlaybookRun
from support.tree import CHECKOUT

SHOP = scene(objectives={"availability": 99.9, "latency": {"quantile": 0.99, "milliseconds": 300}})
OWN = {"own.rules.yml": {"groups": [{"name": "own", "rules": [{"alert": "PodPending", "expr": "up", "labels": {}}]}]}}
DATABASE = {"instance_arn": "arn:aws:rds:r:1:db:shop", "size": {"storage_gib": 100, "instance_class": "db.m7g.large"}}
LOCAL = {"environment": "prod", "namespace": "shop", "services": {}}
ON_AWS = {"cluster": "prod", "services": {}, "database": DATABASE, "certificate": "arn"}


def generated(seed: int) -> dict[str, Any]:
    dice = random.Random(seed)
    values = [False, True, {"for": "0s"}, {"for": "1h 30min"}, {"severity": "page"}]
    values += [{"for": "1d", "severity": "ticket"}]
    return {name: dice.choice(values) for name in dice.sample(tuning.NAMES, 25)}


def expected(built_in: list[tuple[str, str, int]], given: dict[str, Any]) -> list[tuple[str, str, int | None]]:
    """Apply the manual to the name, severity and seconds of each rule."""
    tuned = []
    for name, severity, seconds in built_in:
        change = given.get(name, True)
        values = change if isinstance(change, dict) else {}
        if change is not False and not ("severity" in values and (name, severity) == ("VolumeAlmostFull", "page")):
            tuned.append((name, values.get("severity", severity), seconds_in(values.get("for", f"{seconds}s"))))
    return tuned


def built(given: dict[str, Any]) -> dict[str, Any]:
    return rules.files(replace(SHOP, tunings=tuning.read(given, "alerts")), scrape.targets(SHOP, True), OWN)


def of_platform(files: dict[str, Any]) -> list[Any]:
    groups = [group for name, content in files.items() if name not in OWN for group in content["groups"]]
    assert all(group["rules"] for group in groups)
    return [rule for group in groups for rule in group["rules"]]


def test_each_runbook_has_an_alert_to_tune() -> None:
    assert {*tuning.NAMES, "DeadMansSwitch"} == {path.stem for path in (CHECKOUT / "docs/runbooks").glob("*.md")}


@pytest.mark.parametrize("given", [*map(generated, range(6)), dict.fromkeys(tuning.NAMES, False)])
def test_only_the_named_rules_of_the_platform_change(given: dict[str, Any]) -> None:
    def alerts(files: dict[str, Any]) -> list[Any]:
        listed = [rule for rule in of_platform(files) if "alert" in rule]
        return [(rule["alert"], rule["labels"]["severity"], seconds_in(rule.get("for", "0s"))) for rule in listed]

    def recorded(files: dict[str, Any]) -> list[Any]:
        return [rule for rule in of_platform(files) if "record" in rule]

    before, after = built({}), built(given)
    assert alerts(after) == expected(alerts(before), given)
    assert (recorded(after), after["own.rules.yml"]) == (recorded(before), before["own.rules.yml"])


@pytest.mark.parametrize("seed", range(4))
def test_only_the_named_alarms_change(seed: int) -> None:
    def alarms(**more: Any) -> list[Any]:
        listed = run("cloudwatch_config", **ON_AWS, **more)["alarms"]
        return [(alarm["name"].partition("-")[0], alarm["severity"], alarm["pending"]) for alarm in listed]

    assert alarms(alerts=generated(seed)) == expected(alarms(), generated(seed))


def test_a_description_names_the_new_duration() -> None:
    [rule] = (rule for rule in of_platform(built({"PodPending": {"for": "30m"}})) if rule.get("alert") == "PodPending")
    assert rule["annotations"]["description"].endswith("for 30 min.")


def test_the_rules_for_an_own_prometheus_follow() -> None:
    given = {"NodeNotReady": False, "PodPending": {"for": "30m"}}
    result = run("observability_config", **LOCAL, alerts=given, stack={"labels": {}, "programs": []})
    groups = [group for item in result["objects"] for group in item.get("spec", {}).get("groups", ())]
    waits = {rule.get("alert"): rule.get("for") for group in groups for rule in group["rules"]}
    assert ("NodeNotReady" in waits, waits["PodPending"]) == (False, "1800s")


@pytest.mark.parametrize(("module", "options"), [("observability_config", LOCAL), ("cloudwatch_config", ON_AWS)])
def test_a_run_names_the_alerts_that_are_off_or_absent(module: str, options: dict[str, Any]) -> None:
    result = run(module, **options, alerts={"PodPending": False, "BackupShrank": {"for": "1h"}, "NodeNotReady": True})
    assert list(result["alerts_off"]) == ["PodPending"]
    assert any("no effect on BackupShrank:" in warning for warning in result["warnings"])


@pytest.mark.parametrize(
    ("given", "message"),
    [
        ({"PodPendng": False}, "observability_alerts.PodPendng: unknown key; did you mean `PodPending`?"),
        ({"PodPending": "off"}, "observability_alerts.PodPending: write false without quotes"),
        ({"PodPending": None}, "observability_alerts.PodPending: write false without quotes"),
        ({"PodPending": {"fro": "1h"}}, "observability_alerts.PodPending.fro: unknown key"),
        ({"PodPending": {"for": 30}}, "observability_alerts.PodPending.for is '30': write a whole number with s, m"),
        ({"PodPending": {"for": "25h"}}, "an alarm of CloudWatch waits for a day at most"),
        ({"PodPending": {"severity": ["page"]}}, "observability_alerts.PodPending.severity: write page or ticket"),
        ({"DeadMansSwitch": False}, "it shows that alerts work"),
    ],
)
def test_the_first_check_names_a_mistake(given: Any, message: str) -> None:
    checks = PlaybookRun("provision", "prod", observability_alerts=given).option("preflight", "problems")
    assert message in " ".join(check["message"] for check in checks)


def test_the_first_check_names_all_wrong_alerts_at_once() -> None:
    given = {"DeadMansSwitch": False, "podpending": False, "PageDown": False, "RedisDown": {"for": "soon"}}
    checks = PlaybookRun("provision", "prod", observability_alerts=given).option("preflight", "problems")
    said = " ".join(check["message"] for check in checks)
    assert [name for name in given if name not in said] == ["PageDown"]
