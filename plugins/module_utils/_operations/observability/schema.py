# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The JSON schemas of a team's own files: rules in the format of Prometheus, and dashboards in that of vmui.

Sources: https://prometheus.io/docs/prometheus/latest/configuration/recording_rules/, and app/vmalert/config of VictoriaMetrics, which also names its own keys.
"""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._base.document.schema import Schema, mapping, named, text, whole
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.dashboards import COLUMNS

_DURATION = text("a duration, for example 5m", pattern=r"^(0|([0-9]+(ms|[smhdwy]))*)$")
_LABELS = named(text(), r"^[a-zA-Z_][a-zA-Z0-9_./-]*$", "the name of a label: letters, digits and _, not beginning with a digit", type=["object", "null"])
_EXPRESSION = text("an expression in PromQL", minLength=1)
_NAME = text("a name", minLength=1)

_RULE = mapping(
    {
        "record": text("the name of a metric, for example shop:orders:rate5m", pattern=r"^[a-zA-Z_:][a-zA-Z0-9_:]*$"),
        "alert": _NAME,
        "expr": _EXPRESSION,
        "for": _DURATION,
        "keep_firing_for": _DURATION,
        "labels": _LABELS,
        "annotations": _LABELS,
    },
    ("expr",),
    oneOf=[{"required": ["record"]}, {"required": ["alert"]}],
    **{"x-one-of": ["record", "alert"]},
)
_GROUP = mapping(
    {
        "name": _NAME,
        "type": {"enum": ["prometheus"]},
        "interval": _DURATION,
        "eval_delay": _DURATION,
        "query_offset": _DURATION,
        "eval_offset": _DURATION,
        "concurrency": whole(1, 100),
        "limit": whole(0, 1_000_000),
        "labels": _LABELS,
        "partial_response_strategy": text(),
        "rules": {"type": ["array", "null"], "items": _RULE},
    },
    ("name",),
)
RULES = mapping({"groups": {"type": ["array", "null"], "items": _GROUP}}, (), **{"x-expected": "`groups`, each with `name` and `rules`"})
KINDS = ("PrometheusRule", "VMRule")
RULE_OBJECT = mapping({"apiVersion": text(), "kind": text(), "metadata": {"type": "object"}, "spec": RULES, "status": {}}, ("kind", "spec"))

_TEXTS: Schema = {"type": "array", "items": text()}
_PANEL = mapping(
    {
        "title": _NAME,
        "description": text(),
        "unit": text(),
        "expr": {"type": "array", "items": _EXPRESSION, "minItems": 1, "x-expected": "a list of expressions"},
        "alias": _TEXTS,
        "showLegend": {"type": "boolean"},
        "width": whole(1, COLUMNS),
    },
    ("title", "expr"),
)
_ROW = mapping({"title": text(), "panels": {"type": "array", "items": _PANEL, "minItems": 1}}, ("panels",))
DASHBOARD = mapping({"title": _NAME, "rows": {"type": "array", "items": _ROW, "minItems": 1}}, ("title", "rows"))
