# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The query by which rollouts count requests gives the exact number, in Prometheus and in VictoriaMetrics."""

from __future__ import annotations

import json
import random
import subprocess

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.metrics import Metrics
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.traffic import Gateway
from support.go import program
from support.prometheus_operator import promtool
from support.tree import CHECKOUT

SCRAPES = 30


def gateway(dice, instance, environment):
    """Return the series of a pod that restarts and misses scrapes, and the requests that each scrape finds. Its counter appears with the first one."""
    counter, up, found, total, unseen, restarted = ["_"], ["1"], [0], 0, 0, False
    for _ in range(SCRAPES):
        if dice.random() < 0.15:
            counter.append("stale" if counter[-1].isdecimal() else "_")
            up.append("0")
            found.append(0)
            unseen += dice.randrange(20)
            continue
        restarted = total > 30 and not unseen and dice.random() < 0.2
        new = dice.randrange(1, 20) if restarted else unseen + dice.choice((0, 0, 5, 400))
        total, unseen = new if restarted else total + new, 0
        counter.append(str(total) if total else "_")
        up.append("1")
        found.append(new)
    labels = f'{{job="ingress",instance="{instance}",environment="{environment}"}}'
    return [{"series": f"requests{labels}", "values": " ".join(counter)}, {"series": f"up{labels}", "values": " ".join(up)}], found


def cases(key):
    metrics, tests = Metrics(None, "dev"), []
    for seed in range(4):
        dice = random.Random(seed)
        pods = [gateway(dice, *each) for each in (("a", "dev"), ("b", "dev"), ("c", "stage"))]
        asked = []
        for end in range(1, SCRAPES + 1):
            query = f"sum({Gateway(metrics, 'shop')._growth('requests{' + metrics.own('') + '}', 5)}) or vector(0)"
            asked.append({"expr": query, "eval_time": f"{5 * end}s", "exp_samples": [{"labels": "{}", "value": pods[0][1][end] + pods[1][1][end]}]})
        tests.append({"interval": "5s", "input_series": [each for series, _ in pods for each in series], key: asked})
    return json.dumps({"rule_files": ["none.rules"], "evaluation_interval": "5s", "tests": tests})


@pytest.mark.slow
@pytest.mark.parametrize("engine", ["promql", "metricsql"])
def test_each_request_counts_once(tmp_path, engine):
    file = tmp_path / "test.yml"
    file.write_text(cases(f"{engine}_expr_test"))
    (tmp_path / "none.rules").write_text("groups: [{name: none, rules: [{record: none, expr: vector(0)}]}]")
    if engine == "promql":
        done = promtool("test", "rules", file)
    else:
        tool = program(CHECKOUT / "roles/observability/files/victoria", "vmalert-tool", "github.com/VictoriaMetrics/VictoriaMetrics/app/vmalert-tool")
        done = subprocess.run([tool, "unittest", f"--files={file}"], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=300, check=False)
    assert done.returncode == 0, done.stdout
