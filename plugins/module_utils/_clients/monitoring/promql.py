# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Limit an expression in PromQL to the series of an environment, for a Prometheus that holds other series, too.

Source: https://prometheus.io/docs/prometheus/latest/querying/basics/
"""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Container, Iterable

_TEXT = r""""(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|`[^`]*`"""
_COMMENT = r"\#[^\n]*+"
_SPACE = rf"(?:\s|{_COMMENT})*+"
_BRACES = rf"""\{{(?:{_TEXT}|{_COMMENT}|[^"'`}}\#])*+\}}"""
_NAME = r"[a-zA-Z_:][\w:]*+"
_GROUPING = r"(?i:by|without|on|ignoring|group_left|group_right)"
_TOKEN = re.compile(
    "|".join(
        (
            _TEXT,
            _COMMENT,
            r"\[[^]]*\]",  # a range
            r"[0-9.][\w.]*",  # a number or a duration
            rf"{_GROUPING}{_SPACE}\((?:{_TEXT}|{_COMMENT}|[^)])*+\)",
            rf"(?i:and|or|unless|atan2|bool|offset|inf|nan|{_GROUPING})(?![\w:])",
            rf"{_NAME}(?={_SPACE}(?:\(|(?i:by|without){_SPACE}\())",  # a function or an aggregation
            rf"(?P<metric>{_NAME})(?:{_SPACE}(?P<conditions>{_BRACES}))?",
            rf"(?P<nameless>{_BRACES})",
        )
    ),
    re.DOTALL | re.ASCII,
)
_CONDITION = re.compile(rf"{_COMMENT}|(?P<label>\w+)\s*(?P<operator>=~|!~|!=|=)|{_TEXT}", re.DOTALL)
_OF_THE_CLUSTER = ("kube_", "kubelet_", "container_")
"""Series of kube-state-metrics and of the kubelets. The cluster's owner collects them, so they lack the label ``environment``."""


def scoped(expression: str, environment: str, namespaces: Iterable[str] = ()) -> str:
    """Select the series of the environment's targets, and those that describe the objects in its ``namespaces``, if there are any."""
    names = "|".join(sorted(set(namespaces)))

    def condition(metric: str, present: Container[tuple[str, str]]) -> str:
        if metric.startswith(_OF_THE_CLUSTER):
            return f'namespace=~"{names}"' if names and ("namespace", "=") not in present else ""
        return "" if ("environment", "=") in present else f"environment={json.dumps(environment)}"

    return _with(expression, condition)


def scoped_loosely(expression: str, environment: str, whole: Container[str] = ()) -> str:
    """Leave out only the series of other environments, since a team's expression may read any series.

    A selector stays as it is if it has a condition on ``environment``, or names one of the metrics in ``whole``.
    """
    ours_or_none = json.dumps(re.sub(r"[^\w-]", lambda sign: re.escape(sign[0]), environment) + "|")

    def condition(metric: str, present: Iterable[tuple[str, str]]) -> str:
        chosen = metric.startswith(_OF_THE_CLUSTER) or metric in whole or any(label == "environment" for label, _ in present)
        return "" if chosen else f"environment=~{ours_or_none}"

    return _with(expression, condition)


def _with(expression: str, condition: Callable[[str, set[tuple[str, str]]], str]) -> str:
    """Add a condition to each selector. ``condition`` gets its metric, and the label and operator of each condition that it has."""

    def changed(token: re.Match[str]) -> str:
        metric, braces = token["metric"] or "", token["conditions"] or token["nameless"] or "{}"
        if not (metric or token["nameless"]):
            return token[0]
        inside = braces[1:-1]
        added = condition(metric, {(each["label"], each["operator"]) for each in _CONDITION.finditer(inside) if each["label"]})
        # It comes first, because the others may end with a comma or a comment.
        return f"{metric}{{{added}{',' if inside.strip() else ''}{inside}}}" if added else token[0]

    return _TOKEN.sub(changed, expression)
