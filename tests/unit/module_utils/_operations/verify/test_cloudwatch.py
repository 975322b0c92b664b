# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdicts of the check observability on AWS. tests/rehearsal runs it against the simulator."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import cloudwatch, observed
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.evidence import FAIL, PASS, UNKNOWN

MADE = {
    "alarms": "slipway/prod/",
    "log_groups": ["application"],
    "cloudwatch": {"alarms": ["Down"], "dashboards": "prod_", "load_balancer": "arn:loadbalancer/app/a/1", "target_groups": {"hello": "targetgroup/hello-.+"}},
}
WELL = {
    "MetricAlarms": [{"AlarmName": "slipway/prod/Down"}],
    "logGroups": [{"logGroupName": "application", "retentionInDays": 7}],
    "DashboardEntries": [{"DashboardName": "prod_hello", "DashboardArn": "arn"}],
    "TargetGroups": [{"TargetGroupArn": "arn:targetgroup/hello-1"}],
    "MetricDataResults": [{"Values": [12, 8]}],
    "stored": ["application", "aws/spans"],
    "Destination": "CloudWatchLogs",
}


@pytest.mark.parametrize(
    ("differs", "verdict", "reason"),
    [
        ({}, PASS, "a trace has its spans; 1 alarms and its dashboard exist; not checked: that alarms fire"),
        ({"Destination": "XRay"}, PASS, "traces, which AWS refuses until Transaction Search is on"),
        ({"stored": ["application"]}, UNKNOWN, "but not in aws/spans"),
        ({"stored": []}, FAIL, "no log line of its pods is stored"),
        ({"stored": [], "output": b""}, UNKNOWN, "no log line, so"),
        ({"MetricDataResults": [{"Values": [19]}]}, FAIL, "did not rise"),
        ({"MetricAlarms": [], "DashboardEntries": []}, FAIL, "lacks the alarm slipway/prod/Down, the dashboard prod_hello"),
        ({"logGroups": [{"logGroupName": "application"}]}, FAIL, "lacks the retention of application"),
        ({"TargetGroups": []}, UNKNOWN, "nothing counts its requests"),
        ({"TargetGroups": [{"TargetGroupArn": "arn:targetgroup/other-1"}]}, UNKNOWN, "no dashboard selects its target groups"),
    ],
)
def test_only_what_cloudwatch_shows_passes(monkeypatch: pytest.MonkeyPatch, differs: dict[str, Any], verdict: str, reason: str) -> None:
    has, sent = {**WELL, "TargetHealthDescriptions": [{"Target": {"Id": "10.0.0.1"}}], **differs}, []
    monkeypatch.setattr(observed, "send", lambda _site, *headers: sent.append(str(headers)) or 20)

    def events(*_: str, **asked: Any) -> Any:
        return iter([{}] if asked["logGroupName"] in has["stored"] and asked["filterPattern"].strip('"') in sent[0] else [])

    aws = SimpleNamespace(listed=lambda _service, _operation, key, **_: has[key], call=lambda *_, **__: has, each=events)
    client = SimpleNamespace(output=lambda *_: has.get("output", b"GET /\n"))
    cluster = SimpleNamespace(wait=lambda condition, *_: 1.0 if condition() else None, client=client)
    pod = {"metadata": {"name": "hello-1"}, "spec": {"containers": [{"name": "web"}]}, "status": {"podIP": "10.0.0.1"}}
    subject = SimpleNamespace(service="hello", namespace="hello", pods=[pod])
    found, _ = cloudwatch.check(cluster, subject, "http://127.0.0.1:9/", None, cloudwatch.CloudWatch(aws, MADE), guarded=False)
    assert (found.verdict, reason in found.reason) == (verdict, True), found.reason
