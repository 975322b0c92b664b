# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Convert the options of ``cloudwatch_alarm`` and ``cloudwatch_dashboard`` to requests."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import repeated
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.tags import texts
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import ANYBODY, Owner

_HOUR, _DAY = 3600, 86400
_DASHBOARD = re.compile(r"[A-Za-z0-9_-]{1,255}")  # API reference, PutDashboard
_WIDGETS = 500  # CloudWatch user guide, "Dashboard Body Structure and Syntax"


@dataclass(frozen=True)
class Request:
    """``alarms``: the settings of each by its whole name."""

    prefix: str
    alarms: Mapping[str, Mapping[str, Any]]
    tags: Mapping[str, str]
    purge_tags: bool = False
    owner: Owner = ANYBODY


def request(params: Mapping[str, Any]) -> Request:
    """Return the request. Raises ``InvalidInput``."""
    prefix = params["prefix"]
    if len(prefix) < 3 or not prefix.endswith("/"):
        raise InvalidInput(f"prefix: {prefix!r} could match alarms of others; write a name that ends with a slash, such as shop/prod/")
    if twice := repeated([item["name"] for item in params["alarms"]]):
        raise InvalidInput(f"alarms: {', '.join(twice)} is listed twice; list each alarm once")
    for item in params["alarms"]:
        if fault := _fault(prefix, item):
            raise InvalidInput(f"alarms: {item['name']}.{fault}")
    owner = Owner.of(params)
    return Request(
        prefix,
        {prefix + item["name"]: _settings(item) for item in params["alarms"]},
        owner.tags,
        params["purge_tags"],
        owner,
    )


def _settings(item: Mapping[str, Any]) -> dict[str, Any]:
    """Return the settings as CloudWatch keeps them. An alarm on a metric counts whole periods, and ends with the first good one."""
    settings = {key: item[key] for key in item if key not in ("name", "metric")}
    if not (metric := item.get("metric")):
        return settings
    periods = max(1, -(-item["pending"] // item["interval"]))
    return settings | {"metric": {**metric, "dimensions": texts(metric["dimensions"])}, "pending": periods * item["interval"], "recovery": 0}


def _fault(prefix: str, item: Mapping[str, Any]) -> str:
    """Return the first value that CloudWatch would refuse (API reference, PutMetricAlarm), or ""."""
    if not item["name"] or len(prefix + item["name"]) > 255:
        return "name: write 1 to 255 characters, including the prefix"
    metric = item.get("metric")
    if metric and item["query"]:
        return "metric: an alarm has a query or a metric; remove one"
    if not metric and not 1 <= len(item["query"]) <= 10_000:
        return f"query: has {len(item['query'])} characters; CloudWatch accepts 1 to 10000"
    for key in ("pending", "recovery"):
        if not 0 <= item[key] <= _DAY:
            return f"{key}: {item[key]} is not possible; write 0 to {_DAY} seconds"
    longest = _DAY if metric else _HOUR
    if item["interval"] not in (10, 20, 30, *range(60, longest + 1, 60)):
        return f"interval: {item['interval']} is not possible; write 10, 20, 30 or a multiple of 60 seconds, up to {longest}"
    if len(item["description"]) > 1024:
        return "description: is longer than 1024 characters; shorten it"
    return "actions: CloudWatch accepts five at most" if len(item["actions"]) > 5 else ""


@dataclass(frozen=True)
class Dashboards:
    """``bodies``: that of each dashboard by its whole name."""

    prefix: str
    bodies: Mapping[str, Mapping[str, Any]]
    tags: Mapping[str, str]
    purge_tags: bool = False
    owner: Owner = ANYBODY


def dashboards(params: Mapping[str, Any]) -> Dashboards:
    """Return the request. Raises ``InvalidInput``."""
    prefix = params["prefix"]
    if len(prefix) < 3 or not prefix.endswith("_") or not _DASHBOARD.fullmatch(prefix):
        raise InvalidInput(f"prefix: {prefix!r} is not possible; write letters, digits, - and _, and end with _, such as shop_prod_")
    for name, body in params["dashboards"].items():
        if not name or not _DASHBOARD.fullmatch(f"{prefix}{name}"):
            raise InvalidInput(f"dashboards: {name!r} is not possible; write letters, digits, - and _, at most 255 including the prefix")
        widgets = body.get("widgets") if isinstance(body, Mapping) else None
        if not isinstance(widgets, list) or len(widgets) > _WIDGETS or not all(isinstance(each, Mapping) for each in widgets):
            raise InvalidInput(f"dashboards.{name}: write a mapping whose key widgets lists at most {_WIDGETS} mappings")
    owner = Owner.of(params)
    bodies = {f"{prefix}{name}": body for name, body in params["dashboards"].items()}
    return Dashboards(prefix, bodies, owner.tags, params["purge_tags"], owner)
