# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each selector of an expression gets the environment's condition, and nothing else changes."""

from __future__ import annotations

import json
import random
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.promql import scoped, scoped_loosely
from support.prometheus_operator import promtool

OURS = 'environment="dev"'
SELECTORS = (
    ("up", f"up{{{OURS}}}"),
    ("a:b:rate5m{}", f"a:b:rate5m{{{OURS}}}"),
    ("order_by {on='}', }", f"order_by{{{OURS},on='}}', }}"),
    ('{__name__=~"a|b"}', f'{{{OURS},__name__=~"a|b"}}'),
    ('info_total{text="environment=\\"x\\""}', f'info_total{{{OURS},text="environment=\\"x\\""}}'),
    ("offsets{a=`\\` # it's }\n}", f"offsets{{{OURS},a=`\\` # it's }}\n}}"),
    ('kube_pod_info{pod="a"}', 'kube_pod_info{namespace=~"db|shop",pod="a"}'),
    ('kube_pod_info{namespace="shop"}', 'kube_pod_info{namespace="shop"}'),
)
AROUND_A_SELECTOR = ("§", "rate(§[5m])", "§ offset 1h30m", "§ @ end()", "max_over_time (§ [1d] offset -5m)")
AROUND_ANYTHING = (
    "sum by (job, le) (§)",
    "SUM(§) WITHOUT(pod)",
    "count # of up\n by(a)(§)",
    "(§) > bool 1e3 * 0x1F + .5 - Inf",
    "(§) and on (job) (§)",
    "(§) or(§)",
    "(§) / ignoring(a) group_left(b) (§)",
    "1 * (§) * on() group_right rate(§[1m])",
    'label_replace(§, "up", "$1", "b", "(c){2}")',
    "max_over_time((§)[1h:5m])",
    "time() - (§) unless vector(NaN)",
)


def generated(chance: random.Random, depth: int = 3) -> tuple[str, str]:
    """Return an expression, and the same with its conditions."""
    first, *rest = chance.choice(AROUND_ANYTHING if depth else AROUND_A_SELECTOR).split("§")
    before = after = first
    for text in rest:
        plain, limited = generated(chance, depth - 1) if depth and not text.startswith("[") else chance.choice(SELECTORS)
        before, after = before + plain + text, after + limited + text
    return before, after


def test_only_selectors_change() -> None:
    for seed in range(300):
        before, after = generated(random.Random(seed))
        assert scoped(before, "dev", ("shop", "db")) == after
        assert scoped(after, "dev").count(OURS) == after.count(OURS)


@pytest.mark.slow
def test_the_generated_expressions_are_promql(tmp_path: Path) -> None:
    rules = [{"record": f"r{seed}", "expr": generated(random.Random(seed))[1]} for seed in range(300)]
    (tmp_path / "rules").write_text(json.dumps({"groups": [{"name": "a", "rules": rules}]}))
    done = promtool("check", "rules", tmp_path / "rules")
    assert done.returncode == 0, done.stdout


def test_a_team_loses_only_the_series_of_other_environments() -> None:
    assert scoped_loosely("sum(orders_total)", "dev") == 'sum(orders_total{environment=~"dev|"})'
    for chosen in ('orders_total{environment!=""}', "kube_pod_info", "all:orders"):
        assert scoped_loosely(chosen, "dev", {"all:orders"}) == chosen
