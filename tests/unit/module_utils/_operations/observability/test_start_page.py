# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of the start page. ``tests/pages`` opens it in a browser."""

from __future__ import annotations

import json
import random
import re
from dataclasses import replace

from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import rules, start_page
from support.observability import scene, service
from support.tree import CHECKOUT

SCRIPTS = "".join(path.read_text() for path in sorted((CHECKOUT / "roles/observability/files/otlp/page").rglob("*.js")))


def test_the_scripts_have_no_query_and_make_no_markup() -> None:
    assert re.findall(r"\b(?:kube|traefik|container)_\w+|service:\w+:|innerHTML|outerHTML|insertAdjacentHTML", SCRIPTS) == []


def test_the_scripts_get_every_icon_and_part_of_the_plan_that_they_name() -> None:
    files = start_page.files(scene())
    assert set(re.findall(r"\bplan\.(\w+)", SCRIPTS)) == set(json.loads(files["start.json"]))
    assert set(re.findall(r'icon: "(\w+)"', SCRIPTS)) == set(re.findall(r"<symbol id='(\w+)'><svg[^>]*><(?:path|circle)", files["icons.svg"]))


def test_each_alert_of_the_platform_has_its_runbook_on_the_page() -> None:
    environment = scene(objectives={"availability": 99.9, "latency": {"quantile": 0.99, "milliseconds": 300}})
    named = set(re.findall(r"'runbook': '([^']+)'", str(rules.files(environment, [], {}))))
    assert len(named) > 30
    assert named <= set(start_page.plan(environment)["runbooks"])


def test_many_services_fit_into_a_config_map_and_a_query() -> None:
    choose = random.Random(6)
    objectives = ({"availability": round(choose.uniform(90, 99.99), 2), "window": f"{choose.choice((7, 28, 30, 90))}d"} for _ in range(200))
    environment = replace(scene(), services=tuple(service(f"{'s' * 50}{number}", objectives=each) for number, each in enumerate(objectives)))
    plan = start_page.plan(environment)
    assert len(json.dumps(start_page.files(environment))) < 256 << 10
    assert max(len(plan["figures"]), len(plan["budgets"])) < 16 << 10, "victoria-metrics refuses longer queries"
