# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kubernetes versions that EKS offers (DescribeClusterVersions), how long they are supported, and which upgrades are possible."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws

EXTENDED = "EXTENDED_SUPPORT"
_ANNOUNCED_DAYS = 60
_MINOR = re.compile(r"(\d+)\.(\d+)")


@dataclass(frozen=True)
class Support:
    """Support of a version. ``status``: STANDARD_SUPPORT, EXTENDED_SUPPORT or UNSUPPORTED, "" if unknown. ``standard_days_left`` until standard support
    ends: negative after its end, None if the date is unknown. Dates are ISO 8601, "" if unknown."""

    version: str = ""
    status: str = ""
    default: bool = False
    standard_days_left: int | None = None
    end_of_standard_support: str = ""
    end_of_extended_support: str = ""

    def ending(self, cluster: str, policy: str) -> tuple[str, ...]:
        """Return a warning if standard support ends within 60 days: EKS then acts by itself, as the upgrade policy says."""
        days = self.standard_days_left
        if days is None or not 0 <= days <= _ANNOUNCED_DAYS:
            return ()
        then = "EKS charges for extended support" if policy == "EXTENDED" else "EKS upgrades it by itself, and runs with the old version stop"
        ends = f"standard support of Kubernetes {self.version} ends on {self.end_of_standard_support}, in {days} days"
        return (f"cluster {cluster}: {ends}. After that, {then}: set version to the next one before",)


@dataclass(frozen=True)
class Offered:
    """All versions that EKS offers in a region, newest first."""

    versions: tuple[Support, ...] = field(default_factory=tuple)

    def of(self, version: str) -> Support:
        return next((each for each in self.versions if each.version == version), Support(version))

    @property
    def newest(self) -> str:
        return self.versions[0].version if self.versions else ""

    def checked(self, version: str, region: str) -> str:
        """Return the version if clusters can have it. Raises ``InvalidInput``."""
        if not any(each.version == version for each in self.versions):
            names = ", ".join(each.version for each in self.versions)
            raise InvalidInput(f"version: EKS does not offer Kubernetes {version!r} in {region}; set one of {names}", offered=names)
        return version


def offered(aws: Aws) -> Offered:
    """Return the offered versions, with one call."""
    found = aws.listed("eks", "describe_cluster_versions", "clusterVersions")
    return Offered(tuple(sorted((_support(each, aws.clock.now()) for each in found), key=lambda each: minor(each.version), reverse=True)))


def minor(version: str) -> tuple[int, int]:
    """Return "1.34" as (1, 34). Raises ``InvalidInput`` for anything else."""
    match = _MINOR.fullmatch(version)
    if not match:
        raise InvalidInput(f"version: {version!r} is not a version of Kubernetes; write a version such as '1.35', in quotes and without a patch version")
    return int(match[1]), int(match[2])


def one_up(now: str, wanted: str) -> None:
    """Raise ``Conflict`` unless ``wanted`` is the next minor version after ``now``: EKS upgrades control planes by one version, and never downgrades them."""
    (major, here), (_, there) = minor(now), minor(wanted)
    if there < here:
        raise Conflict(
            f"version: the cluster has {now}, not {wanted}, and this module does not downgrade: set {now}, or, within 7 days of an upgrade, "
            f"roll back by hand (UpdateClusterVersion, after reading the insights of the category ROLLBACK_READINESS)"
        )
    if there > here + 1:
        way = " -> ".join(f"{major}.{each}" for each in range(here, there + 1))
        raise Conflict(
            f"version: the cluster has {now}, not {wanted}, but EKS upgrades by one minor version at a time: {way}, one run for each, "
            f"with node groups and add-ons upgraded in between; set {major}.{here + 1} now"
        )


def _support(found: Mapping[str, Any], now: datetime) -> Support:
    standard, extended = found.get("endOfStandardSupportDate"), found.get("endOfExtendedSupportDate")
    return Support(
        version=str(found.get("clusterVersion", "")),
        status=str(found.get("versionStatus") or "") or str(found.get("status", "")).upper().replace("-", "_"),
        default=bool(found.get("defaultVersion")),
        standard_days_left=(standard - now).days if standard else None,
        end_of_standard_support=standard.date().isoformat() if standard else "",
        end_of_extended_support=extended.date().isoformat() if extended else "",
    )
