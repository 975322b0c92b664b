# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A team's rules arrive as they were written, whatever form their file has, and harm no other alert. Each one that can't arrive is named."""

from __future__ import annotations

import json
import random
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.task import service_rules_info
from support.actions import run
from support.go import program
from support.tree import CHECKOUT

HOOK = {"name": "people", "type": "webhook", "url": "https://alerts.example.org/hook"}
RULE = "groups:\n  - name: orders\n    rules:\n      - alert: Fine\n        expr: up == 0\n      - alert: Lost\n        expr: lost > 0\n"
TEXTS = ('{"a":{"b":true}}', "%{HOSTNAME}", "\\%{PATH} %{", "{{ $labels.job }} 🔥", "---\nno", "a\x85b\u2028", "{% raw %} #", '{{ "{{" }}', "~")


def services(folder: Path, **files: str) -> dict[str, Any]:
    """A service of each name, with this file of rules."""
    for name, text in files.items():
        (folder / name / "observability").mkdir(parents=True, exist_ok=True)
        (folder / name / "observability/own.rules.yml").write_text(text)
    return {name: {"source": str(folder / name), "ports": {}, "routes": [], "replicas": 1, "objectives": {}} for name in files}


def config(found: dict[str, Any], **more: Any) -> dict[str, Any]:
    return run("observability_config", **{"environment": "dev", "namespace": "shop", "services": found, "receivers": [HOOK], **more})


def generated(chance: random.Random) -> tuple[str, list[Any]]:
    """Return a file in one of the usual forms, and its rules. Groups of several documents have the same names."""
    documents, rules = [], []
    for _ in range(chance.randint(1, 3)):
        groups: list[Any] = [{"name": "empty", **chance.choice([{}, {"rules": None}, {"rules": []}])}]
        for name in chance.sample(["pods", "monitoring", "orders", "no"], 2):
            made = [{"alert": f"Alert{number}", "expr": "up == 0", "annotations": {"summary": chance.choice(TEXTS)}} for number in range(chance.randint(1, 2))]
            groups.append({"name": name, "rules": made})
            rules += made
        wrapped = {"apiVersion": "monitoring.coreos.com/v1", "kind": "PrometheusRule", "metadata": {"name": "a"}, "spec": {"groups": groups}}
        documents += [chance.choice([{"groups": groups}, wrapped, {"kind": "List", "items": [wrapped]}]), *chance.choice([[], [None], [{"groups": []}]])]
    return yaml.safe_dump_all(documents, default_flow_style=chance.choice([False, None]), explicit_start=chance.random() < 0.5), rules


@pytest.mark.parametrize("seed", range(5))
def test_every_rule_arrives_unchanged_and_apart_from_all_others(tmp_path: Path, seed: int) -> None:
    chance = random.Random(seed)
    files = {name: generated(chance) for name in ("shop", "till")}
    made = config(services(tmp_path, **{name: text for name, (text, _) in files.items()}))
    assert made["warnings"] == []
    assert "%{" not in "".join(made["rule_files"].values()), "vmalert would replace it"
    groups = {name: yaml.load(text, yaml.CSafeLoader)["groups"] for name, text in made["rule_files"].items()}
    for name, (_, rules) in files.items():
        assert [rule for group in groups[f"{name}.own.rules.yml"] for rule in group["rules"]] == rules
    names = [group["name"] for each in groups.values() for group in each]
    assert len(names) == len(set(names))
    assert all("alertgroup" in rule["equal"] for rule in made["alertmanager"]["inhibit_rules"])


def test_an_expression_may_subtract_on_its_next_line(tmp_path: Path) -> None:
    assert config(services(tmp_path, shop=RULE.replace("lost > 0", "sent\n          - arrived > 0")))["warnings"] == []


def test_numbers_stay_as_they_are_written(tmp_path: Path) -> None:
    made = config(
        services(
            tmp_path,
            shop=RULE.replace("lost > 0", "1")
            + "        for: 0\n        labels: {tier: 1.10, paid: true}\n        annotations:\n        keep_firing_for: ''\n",
        )
    )
    assert made["rules"]["shop.own.rules.yml"]["groups"][0]["rules"][1] == {
        "alert": "Lost",
        "expr": "1",
        "for": "0",
        "labels": {"tier": "1.10", "paid": "true"},
    }


@pytest.mark.parametrize("name", ["up", "service:failures:rate5m", "traefik_router_requests_total", "kube_node_status_allocatable", "ALERTS_FOR_STATE"])
def test_a_metric_of_the_platform_is_not_overwritten(tmp_path: Path, name: str) -> None:
    made = config(services(tmp_path, shop=RULE.replace("alert: Lost", f"record: {name}")))
    assert f"own.rules.yml:6:17: groups[0].rules[1].record: would overwrite `{name}`" in made["msg"]


def test_two_teams_that_record_one_series_are_refused(tmp_path: Path) -> None:
    text = RULE.replace("alert: Lost", "record: job:lost")
    refusal = config(services(tmp_path, shop=text, till=text.replace("> 0", "> 1"), ware=text))["msg"]
    assert "till/observability/own.rules.yml:6:17: groups[0].rules[1].record: shop records `job:lost`, too" in refusal


@pytest.mark.parametrize(
    ("more", "warning"),
    [
        ("        labels: {severity: critcal}", ":8:28: groups[0].rules[1].labels.severity: `critcal` pages nobody, so Lost is a ticket"),
        ("        labels: {Severity: page}", "labels.Severity: is not the label `severity`"),
        ("        annotations: {severity: critical}", "annotations.severity: is not the label `severity`"),
        ("        labels: {now: '{{ $value }}'}\n        for: 5m", "labels.now: begins a new alert with each value"),
        ("        labels: {our-team: a}", "reaches the receivers as `our_team`"),
        ("        annotations: {summary: 'on { $labels.pod }}'}", "has a placeholder without `{{`"),
        ("        annotations: {summary: '{{ template \"ours\" . }}'}", "names a template that vmalert lacks"),
        ("    interval: 100ms", "interval: is so short"),
        ("    partial_response_strategy: warn", "is ignored, because only Thanos reads it"),
    ],
)
def test_a_rule_that_works_otherwise_than_meant_gives_a_warning(tmp_path: Path, more: str, warning: str) -> None:
    (found,) = config(services(tmp_path, shop=RULE + more))["warnings"]
    assert warning in found


@pytest.mark.parametrize(
    ("environment", "receivers", "severity", "named"),
    [
        ("dev", [HOOK], "Critical", False),
        ("dev", [HOOK | {"severities": ["page"]}], "critical", False),
        ("dev", [HOOK | {"severities": ["page"]}], "warning", True),
        ("dev", [HOOK | {"severities": ["page"]}], "{{ $labels.level }}", True),
        ("dev", [HOOK | {"severities": ["ticket"]}], "critical", True),
        ("dev", [HOOK | {"heartbeat": True}], "page", True),
        ("dev", [], "warning", True),
        ("local", [], "warning", False),
        ("local", [], "critical", True),
    ],
)
def test_an_alert_that_no_receiver_takes_is_named(tmp_path: Path, environment: str, receivers: list[Any], severity: str, named: bool) -> None:
    found = services(tmp_path, shop=f"{RULE}    labels: {{severity: '{severity}'}}")
    assert ("Fine, Lost" in str(config(found, environment=environment, receivers=receivers)["warnings"])) == named


def test_rules_that_nothing_evaluates_are_named(tmp_path: Path) -> None:
    found = services(tmp_path, shop=RULE)
    said, notes = f"never fire in this environment: {tmp_path}/shop/observability/own.rules.yml", list[str]()
    assert said in run("cloudwatch_config", cluster="prod", services=found)["warnings"][0]
    service_rules_info({"services": found, "vmalert": ""}, False, notes.append)
    assert [said in note for note in notes] == [True]


@pytest.mark.slow
def test_rules_that_exceed_the_config_map_are_refused(tmp_path: Path) -> None:
    text = json.dumps({"groups": [{"name": "a", "rules": [{"alert": "A", "expr": "up", "annotations": {"summary": "ä" * 300_000}}]}]}, ensure_ascii=False)
    assert (
        "the largest files are shop.own.rules.yml (586 KiB), till.own.rules.yml"
        in config(services(tmp_path, shop=text, till=text.replace("ää", "ä", 999)))["msg"]
    )


def test_vmalert_accepts_all_forms_and_names_each_rule_that_it_refuses(tmp_path: Path) -> None:
    vmalert = str(program(CHECKOUT / "roles/observability/files/victoria", "vmalert", "github.com/VictoriaMetrics/VictoriaMetrics/app/vmalert"))
    good = services(tmp_path, **{f"good-{seed}": generated(random.Random(seed))[0] for seed in range(10)})
    assert len(run("service_rules_info", services=good, vmalert=vmalert)["files"]) == 10
    bad = services(
        tmp_path,
        shop=RULE.replace("up == 0", "up = 0") + "        annotations: {summary: '{{ $lables.pod }}'}",
        team=RULE + "    labels: {owner: '{{ $lables.team }}'}",
        till=f"{RULE}---\n{RULE}    interval: 1m\n    eval_offset: 2m",
        ware=RULE.replace("lost > 0", "rat(lost[5m])") + "      - {record: a, expr: b, labels: {__name__: c}}",
    )
    problems = run("service_rules_info", services=good | bad, vmalert=vmalert)["problems"]
    assert [(Path(each["file"]).parts[-3], each["line"], each["path"]) for each in problems] == [
        ("shop", 5, "groups[0].rules[0].expr"),
        ("shop", 8, "groups[0].rules[1].annotations.summary"),
        ("team", 8, "groups[0].labels.owner"),
        ("till", 10, "groups[0]"),
        ("ware", 7, "groups[0].rules[1].expr"),
        ("ware", 8, "groups[0].rules[2]"),
    ]
    assert 'undefined variable "$lables"' in problems[1]["message"]
    assert "could not check" in run("service_rules_info", services=good, vmalert="/bin/false")["msg"]


@pytest.mark.parametrize(("more", "said"), [({}, "format: slack"), ({"format": "slack"}, "url_secret")])
def test_an_unsafe_receiver_is_refused_and_not_quoted(tmp_path: Path, more: dict[str, str], said: str) -> None:
    receiver = HOOK | {"url": "https://hooks.slack.com/services/invented", **more}
    refusal = config(services(tmp_path, shop=RULE), receivers=[receiver])["msg"]
    assert (said in refusal, "invented" in refusal) == (True, False)
