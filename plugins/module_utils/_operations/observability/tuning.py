# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Switch built-in alerts off, or change their duration and severity (``observability_alerts``). Pure functions."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import periods
from ansible_collections.slipway.platform.plugins.module_utils._base.document.variable import check_keys
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.alert import PAGE, TICKET, Rule

NAMES = (
    "AmqpBlocked",
    "BackupDamagedPage",
    "BackupFailed",
    "BackupLogBehind",
    "BackupLogFillsVolume",
    "BackupMissing",
    "BackupShrank",
    "BackupTooOld",
    "CertificateExpired",
    "CertificateExpiresSoon",
    "CertificateRefused",
    "CertificateRenewalOverdue",
    "CertificateUnknown",
    "CertificatesNotLookedAt",
    "ContainerCrashLoop",
    "CronJobFailed",
    "CronJobMissed",
    "DrillFailed",
    "DrillOverdue",
    "ErrorBudgetBurn",
    "ImagePullFailing",
    "LatencyBudgetBurn",
    "MysqlConnections",
    "NodeNotReady",
    "NodePressure",
    "NodeSaturated",
    "NotificationsFailing",
    "PageDown",
    "PodPending",
    "PostgresConnections",
    "PostgresDown",
    "PostgresSaturated",
    "PostgresTransactionIds",
    "RedisConnections",
    "RedisDown",
    "RedisMemory",
    "ReleaseStuck",
    "RolloutWaits",
    "RulesFailing",
    "ServedCertificateExpiresSoon",
    "ServerDown",
    "TargetDown",
    "TargetMissing",
    "TargetOverLimit",
    "VolumeAlmostFull",
)
"""The alerts of all providers, so that environments can share the setting."""
LONGEST_ON_AWS = 86_400
"""Seconds that an alarm can wait: CloudWatch API reference, PutMetricAlarm."""
_HEARTBEAT = "DeadMansSwitch"
_GRADED = "VolumeAlmostFull"
"""Its page and its ticket differ only in threshold and severity. With a single severity, the earlier one will do."""


@dataclass(frozen=True)
class Tuning:
    """``seconds``: how long the condition must last. None and "" keep the built-in values."""

    is_off: bool = False
    seconds: int | None = None
    severity: str = ""

    def keeps(self, name: str, severity: str) -> bool:
        """Tell whether a rule with this name and built-in severity stays."""
        return not self.is_off and not (self.severity and (name, severity) == (_GRADED, PAGE))


Tunings = Mapping[str, Tuning]


def read(given: object, where: str, on_aws: bool = False) -> dict[str, Tuning]:
    """Return the tuning of each named alert. Raise ``InvalidInput`` with the place of the first mistake."""
    if not isinstance(given, Mapping):
        raise InvalidInput(f"{where}: is not a map; write for example {{NodeSaturated: false}}")
    if _HEARTBEAT in given:
        raise InvalidInput(f"{where}.{_HEARTBEAT}: it shows that alerts work, and reaches only heartbeats; remove it")
    check_keys(given, NAMES, where)
    return {name: _tuning(value, f"{where}.{name}", on_aws) for name, value in given.items()}


def _tuning(value: object, where: str, on_aws: bool) -> Tuning:
    if isinstance(value, bool):
        return Tuning(is_off=not value)
    if not isinstance(value, Mapping):
        raise InvalidInput(f"{where}: write false without quotes, or a map such as {{for: 30m, severity: {TICKET}}}")
    check_keys(value, ("for", "severity"), where)
    if value.get("severity", PAGE) not in (PAGE, TICKET):
        raise InvalidInput(f"{where}.severity: write {PAGE} or {TICKET}")
    seconds = None
    if "for" in value:
        seconds = int(periods.period(str(value["for"]), f"{where}.for", zero=True).total_seconds())
        if on_aws and seconds > LONGEST_ON_AWS:
            raise InvalidInput(f"{where}.for: an alarm of CloudWatch waits for a day at most; write 1d or less")
    return Tuning(seconds=seconds, severity=value.get("severity", ""))


def switched_off(tunings: Tunings) -> list[str]:
    return sorted(name for name, tuning in tunings.items() if tuning.is_off)


def wait_in_words(tunings: Tunings, name: str, built_in: str) -> str:
    """Return the duration of an alert for its description."""
    seconds = tunings.get(name, Tuning()).seconds
    return built_in if seconds is None else periods.exact(seconds)


def without_effect(tunings: Tunings, present: Collection[str]) -> list[str]:
    """Return a warning if an alert that the environment lacks is given a duration or a severity."""
    changed = (name for name, tuning in tunings.items() if tuning.seconds is not None or tuning.severity)
    absent = ", ".join(sorted(name for name in changed if name not in present))
    return [f"observability_alerts has no effect on {absent}: this environment has no such alert"] if absent else []


def groups(built_in: Iterable[Mapping[str, Any]], tunings: Tunings) -> list[dict[str, Any]]:
    """Return groups of rules with the tunings applied. A group whose rules are all off goes."""
    tuned = ({**group, "rules": _rules(group["rules"], tunings)} for group in built_in)
    return [group for group in tuned if group["rules"]]


def _rules(rules: Iterable[Rule], tunings: Tunings) -> list[Rule]:
    kept = []
    for rule in rules:
        tuning = tunings.get(rule.get("alert", ""))
        if tuning is None:
            kept.append(rule)
        elif tuning.keeps(rule["alert"], rule["labels"]["severity"]):
            kept.append(_tuned(rule, tuning))
    return kept


def _tuned(rule: Rule, tuning: Tuning) -> Rule:
    tuned = {**rule, "labels": {**rule["labels"], "severity": tuning.severity or rule["labels"]["severity"]}}
    return tuned if tuning.seconds is None else {**tuned, "for": f"{tuning.seconds}s"}
