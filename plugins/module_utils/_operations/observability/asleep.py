# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the alerts of a sleeping environment from firing, with whichever program evaluates and sends them."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._infra.state.sleep_record import MARKER
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import expression, objectives

_MORNING = "5m"
"""Time after the end of the sleep: the window of the recorded rates, which would otherwise have requests of the night."""


def series(namespace: str) -> str:
    """Return the selector of a series that exists while the environment sleeps. ``namespace``: that of its services."""
    return f'kube_deployment_spec_replicas{{namespace="{namespace}",deployment="{MARKER}"}}'


def muting(namespace: str) -> str:
    """Return a query that has a result while alerts rest."""
    return f"max_over_time({series(namespace)}[{_MORNING}])"


def muted(group: dict[str, Any], namespace: str) -> dict[str, Any]:
    """Let the alerts of a group rest, and the rates of objectives: requests to a sleeping service use none of its error budget."""
    night = f"unless on () {muting(namespace)}"
    return {**group, "rules": [{**rule, "expr": f"({_closed(rule['expr'])}) {night}"} if _rests(rule) else rule for rule in group["rules"]]}


def _rests(rule: dict[str, Any]) -> bool:
    """An alert that reads no metric is a heartbeat, whose silence would be the alarm."""
    if "alert" not in rule:
        return rule["record"] in objectives.RECORDED
    return "{" in rule["expr"] or bool(expression.metrics(rule["expr"]))


def _closed(expr: str) -> str:
    """End a comment, which would swallow the bracket."""
    return f"{expr}\n" if "#" in expr else expr
