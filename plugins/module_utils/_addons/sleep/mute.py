# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Mute the alerts of a sleeping environment: those on metrics by a marker in the cluster, those of CloudWatch by their actions."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import DEPLOYMENT
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import ASLEEP
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.admission import NOTHING
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.cloudwatch import ensure as cloudwatch
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import Owner
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.sleep_record import MARKER

_AT_ONCE = 100  # names that DisableAlarmActions and EnableAlarmActions accept


def mark(client: Client, namespace: str) -> bool:
    """Create the marker, and return whether it was missing. It never has a pod, but must pass the namespace's admission."""
    if client.get(DEPLOYMENT, namespace, MARKER):
        return False
    labels = {ASLEEP: "true"}
    security = {"allowPrivilegeEscalation": False, "runAsNonRoot": True, "capabilities": {"drop": ["ALL"]}, "seccompProfile": {"type": "RuntimeDefault"}}
    container = {"name": "none", "image": NOTHING, "securityContext": security}
    spec = {"replicas": 0, "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": {"containers": [container]}}}
    client.create(DEPLOYMENT, DEPLOYMENT.manifest(MARKER, namespace, labels, spec=spec))
    return True


def unmark(client: Client, namespace: str) -> None:
    client.delete(DEPLOYMENT, namespace, MARKER)


@dataclass(frozen=True)
class Alarms:
    """Our alarms of CloudWatch whose names begin with ``prefix``."""

    aws: Aws
    prefix: str

    def loud(self) -> list[str]:
        """If no alarm has our tags, they all count as ours, created untagged."""
        alarms = self._listed()
        resources = self.aws.together(lambda alarm: cloudwatch.as_resource(self.aws, alarm), alarms)
        tagged = {resource.name for resource in resources if Owner(only_own=True).owns(self.aws, resource)}
        enabled = [alarm["AlarmName"] for alarm in alarms if alarm.get("ActionsEnabled", True)]
        return [name for name in enabled if name in tagged or not tagged]

    def mute(self, names: Sequence[str]) -> None:
        self._call("disable_alarm_actions", names)

    def unmute(self, names: Sequence[str]) -> list[str]:
        """Return those that fire. CloudWatch acts only on a change of state, so it will tell nobody of them."""
        found = [each for each in self._listed() if each["AlarmName"] in names]
        self._call("enable_alarm_actions", [each["AlarmName"] for each in found])
        return [each["AlarmName"] for each in found if each.get("StateValue") == "ALARM"]

    def _listed(self) -> list[dict[str, str]]:
        return self.aws.listed("cloudwatch", "describe_alarms", "MetricAlarms", AlarmNamePrefix=self.prefix)

    def _call(self, operation: str, names: Sequence[str]) -> None:
        for start in range(0, len(names), _AT_ONCE):
            self.aws.call("cloudwatch", operation, AlarmNames=list(names[start : start + _AT_ONCE]))
