# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Alarms on an RDS instance and on a certificate of ACM.

They compare CloudWatch's own metrics with a threshold: PromQL lacks those of ACM, and has those of RDS only if the account offers them.

Sources: CloudWatch user guide, "Recommended alarms", section RDS (names, dimension, and the thresholds of CPU and transaction IDs); RDS user guide,
"Maximum number of database connections" and "Managing capacity automatically with storage autoscaling"; ACM user guide, "Supported CloudWatch metrics".
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.alert import PAGE, TICKET
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.cloudwatch import Alarm, Metric, described

_MINUTE, _DAY, _GIB = 60, 86400, 2**30
_CLASS = re.compile(r"db\.([tmr])\d\w*\.(micro|small|medium|large|(\d*)xlarge)")
_LARGE_GIB = {"t": 8, "m": 8, "r": 16}
_OF_LARGE = {"micro": 1 / 8, "small": 1 / 4, "medium": 1 / 2, "large": 1}
_BYTES_FOR_A_CONNECTION, _MOST_CONNECTIONS = 9531392, 5000
_USABLE = 0.85  # an assumption: RDS keeps a part of the memory for itself, and does not publish how much


def on_database(database: Mapping[str, Any]) -> Iterator[Alarm]:
    """Yield the alarms on an instance. ``database``: the result of the role postgres."""
    if not database.get("instance_arn"):
        return
    name, size = database["instance_arn"].rpartition(":")[2], database.get("size") or {}

    def alarm(title: str, severity: str, minutes: int, summary: str, *condition: Any) -> Alarm:
        metric = Metric("AWS/RDS", condition[0], {"DBInstanceIdentifier": name}, *condition[1:])
        return Alarm(title, severity, "", minutes * _MINUTE, _MINUTE, described(f"the RDS instance {name} {summary}", title.partition("-")[0]), metric)

    yield alarm("PostgresDown", PAGE, 5, "reports nothing", "DatabaseConnections", "SampleCount", "below", 1.0, "breaching")
    yield alarm("PostgresSaturated", TICKET, 15, "uses more than 90 % of its CPU", "CPUUtilization", "Average", "above", 90.0)
    yield alarm("PostgresTransactionIds", TICKET, 5, "has used half of its transaction IDs", "MaximumUsedTransactionIDs", "Maximum", "above", 1e9)
    if limit := _connections(size):
        yield alarm("PostgresConnections", TICKET, 5, f"uses most of its about {limit} connections", "DatabaseConnections", "Average", "above", limit * 4 // 5)
    # RDS enlarges the storage at 10 %, so less means that it can't.
    for severity, percent in ((PAGE, 3), (TICKET, 8)) if size else ():
        least = int(size["storage_gib"]) * _GIB * percent // 100
        yield alarm(f"VolumeAlmostFull-{severity}", severity, 5, f"has less than {least / _GIB:.1f} GiB free", "FreeStorageSpace", "Minimum", "below", least)


def _connections(size: Mapping[str, Any]) -> int:
    """Return the number of connections that the instance accepts; 0 if it is unknown."""
    if given := str(size.get("max_connections") or ""):
        return int(given) if given.isdecimal() else 0
    if not (found := _CLASS.fullmatch(size.get("instance_class", ""))):
        return 0
    gib = _LARGE_GIB[found[1]] * (_OF_LARGE.get(found[2]) or 2 * int(found[3] or 1))
    return min(int(gib * _GIB * _USABLE / _BYTES_FOR_A_CONNECTION), _MOST_CONNECTIONS)


def warnings(database: Mapping[str, Any]) -> Iterator[str]:
    if not database.get("instance_arn"):
        return
    if not database.get("size"):
        yield "no alarm watches the storage and connections of RDS, because its size is not known yet; run `site.yml --tags postgres,observability`"
    elif not _connections(database["size"]):
        yield "no alarm watches the connections to RDS, because their limit is not known; write a number for max_connections in postgres_parameters"


def on_certificate(arn: str) -> Iterator[Alarm]:
    """Yield the alarms on a certificate. ACM reports it twice a day until it expires, so an alarm keeps its state without values."""
    for name, severity, days in (("CertificateExpiresSoon", TICKET, 30), ("ServedCertificateExpiresSoon", PAGE, 3)) if arn else ():
        metric = Metric("AWS/CertificateManager", "DaysToExpiry", {"CertificateArn": arn}, "Minimum", "below", days)
        yield Alarm(name, severity, "", _DAY, _DAY, described(f"the certificate of the load balancer expires within {days} days", name), metric)
