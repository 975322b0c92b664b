# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read thresholds from options such as ``{warning: {fraction: 0.33, days: 30}, critical: {days: 7}}``. Pure."""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping
from datetime import timedelta
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.variable import check_keys
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import duration
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import Row, Threshold, Thresholds

_NUMBERS = {"fraction": (0.0, 1.0, "a fraction of the lifetime, from 0 to 1"), "days": (0.0, 36500.0, "a number of days, from 0 to 36500")}


def thresholds(written: Any, where: str, base: Thresholds) -> Thresholds:
    """Read thresholds; missing ones come from ``base``. Raise ``InvalidInput``, also if critical would be reached before warning."""
    written = {} if written is None else written
    _known(written, ("warning", "critical"), where)
    found = Thresholds(
        _threshold(written.get("warning"), f"{where}.warning", base.warning), _threshold(written.get("critical"), f"{where}.critical", base.critical)
    )
    for key in _NUMBERS:
        warning, critical = getattr(found.warning, key), getattr(found.critical, key)
        if critical > warning:
            raise InvalidInput(
                f"{where}: {key} is {critical:g} for critical and {warning:g} for warning, so critical would be reached first; give warning the larger value",
                warning=warning,
                critical=critical,
            )
    return found


def _threshold(written: Any, where: str, base: Threshold) -> Threshold:
    written = {} if written is None else written
    _known(written, tuple(_NUMBERS), where)
    numbers = {key: _number(written[key], key, f"{where}.{key}") for key in _NUMBERS if written.get(key) is not None}
    return Threshold(
        numbers.get("fraction", base.fraction),
        numbers.get("days", base.days),
        days_at=where if "days" in numbers else base.days_at,
        has_own_fraction="fraction" in numbers or base.has_own_fraction,
    )


def overridden(rows: Iterable[Row]) -> list[str]:
    """Return a warning for each number of days that the user wrote, and that a default fraction cuts for some row.

    It names no row, so that Ansible prints it once for all hosts.
    """
    warnings = {}
    for row in rows:
        lifetime = timedelta(seconds=row.lifetime_seconds or 0)
        for level, limit in (("warning", row.thresholds.warning), ("critical", row.thresholds.critical)):
            is_by_default = limit.days_at and not limit.has_own_fraction
            if is_by_default and timedelta(0) < limit.left(lifetime) < timedelta(days=limit.days):
                warnings[limit.days_at] = _overridden(level, limit)
    return [warnings[where] for where in sorted(warnings)]


def _overridden(level: str, limit: Threshold) -> str:
    shortest = duration(timedelta(days=round(limit.days / limit.fraction, 6)), units=2)
    levels = "warning" if level == "warning" else "critical and to warning"
    return (
        f"{limit.days_at}: the default fraction of the lifetime ({limit.fraction:.3g}) overrides days: {limit.days:g} "
        f"for certificates that are valid for less than {shortest}, so they reach this threshold later; "
        f"to count days only, add fraction: 1 to {levels}, or write the fraction that you mean"
    )


def _number(written: Any, key: str, where: str) -> float:
    low, high, meaning = _NUMBERS[key]
    try:
        number = math.nan if isinstance(written, bool) else float(written)
    except (TypeError, ValueError):
        number = math.nan
    if not low <= number <= high:
        raise InvalidInput(f"{where}: {written!r} is not {meaning}")
    return number


def _known(written: Any, keys: tuple[str, ...], where: str) -> None:
    if not isinstance(written, Mapping):
        raise InvalidInput(f"{where}: write a mapping with the keys {' and '.join(keys)}")
    check_keys(written, keys, where)
