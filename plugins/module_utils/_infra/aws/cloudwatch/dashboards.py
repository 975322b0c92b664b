# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Manage dashboards (module ``cloudwatch_dashboard``). They belong to the account, not to a region (API reference, PutDashboard)."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import tags
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.steps import Step, take
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.cloudwatch.ensure import AT_ONCE, Result, State, spared, tagging, tags_of
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.cloudwatch.options import Dashboards
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership import kinds
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import Resource


def listed(aws: Aws, prefix: str = "") -> dict[str, str]:
    """Return the ARNs of the dashboards by name."""
    entries = aws.listed("cloudwatch", "list_dashboards", "DashboardEntries", **({"DashboardNamePrefix": prefix} if prefix else {}))
    return {each["DashboardName"]: each["DashboardArn"] for each in entries}


def ensure(aws: Aws, request: Dashboards, check_mode: bool) -> Result:
    found = listed(aws, request.prefix)
    before: dict[str, State] = dict(zip(found, aws.together(lambda name: _state(aws, name, found[name]), found), strict=True))
    resources = [Resource(kinds.DASHBOARD, name, arn, before[name]["tags"]) for name, arn in found.items()]
    for name in spared(aws, request.owner, resources, request.bodies):
        del before[name]
    after: dict[str, State] = {name: {} for name in before}
    puts, steps = list[Step](), list[Step]()
    for name, body in request.bodies.items():
        now = before.setdefault(name, {})
        after[name] = {"body": _in_region(body, aws.region), "tags": tags.wanted(now.get("tags", {}), request.tags, request.purge_tags)}
        if after[name]["body"] != now.get("body"):
            puts.append(_put(name, after[name], new=not now))
        steps += tagging(f"dashboard {name}", found[name], now, after[name]) if now else ()
    gone = [name for name, wanted in after.items() if not wanted]
    for names in (gone[start : start + AT_ONCE] for start in range(0, len(gone), AT_ONCE)):
        steps.append(Step(f"delete dashboard {', '.join(names)}", "cloudwatch", "delete_dashboards", {"DashboardNames": names}))
    warnings = [] if check_mode else [warning for put in puts for warning in _send(aws, put)]
    if not check_mode:
        take(aws, steps)
    return Result(before, after, tuple(step.text for step in (*puts, *steps)), tuple(warnings))


def _state(aws: Aws, name: str, arn: str) -> State:
    body = aws.call("cloudwatch", "get_dashboard", DashboardName=name)["DashboardBody"]
    return {"body": read_json(body, f"dashboard {name}"), "tags": tags_of(aws, arn)}


def _in_region(body: Mapping[str, Any], region: str) -> dict[str, Any]:
    """Give this region to the widgets with data that name none."""

    def placed(widget: Mapping[str, Any]) -> Mapping[str, Any]:
        has_data = widget.get("type") in ("chart", "log", "metric")
        return {**widget, "properties": {"region": region, **(widget.get("properties") or {})}} if has_data else widget

    return {**body, "widgets": [placed(each) for each in body["widgets"]]}


def _put(name: str, wanted: State, new: bool) -> Step:
    labels = {"Tags": tags.pairs(wanted["tags"])} if new and wanted["tags"] else {}
    parameters = {"DashboardName": name, "DashboardBody": json.dumps(wanted["body"]), **labels}
    return Step(f"{'create' if new else 'change'} dashboard {name}", "cloudwatch", "put_dashboard", parameters)


def _send(aws: Aws, put: Step) -> list[str]:
    """Return CloudWatch's remarks: it stores a dashboard even if it can't draw all of it."""
    remarks = aws.call(put.service, put.operation, **put.parameters).get("DashboardValidationMessages") or ()
    return [f"CloudWatch may not draw {each.get('DataPath', 'all')} of dashboard {put.parameters['DashboardName']}: {each.get('Message')}" for each in remarks]
