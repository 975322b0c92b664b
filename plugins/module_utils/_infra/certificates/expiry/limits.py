# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read thresholds from options such as ``{warning: {fraction: 0.33, days: 30}, critical: {days: 7}}``. Pure."""

from __future__ import annotations

import math
from collections.abc import Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.variable import check_keys
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import Threshold, Thresholds

_NUMBERS = {"fraction": (0.0, 1.0, "a fraction of the lifetime, from 0 to 1"), "days": (0.0, 36500.0, "a number of days, from 0 to 36500")}


def thresholds(written: Any, where: str, base: Thresholds) -> Thresholds:
    """Read thresholds; missing ones come from ``base``. Raise ``InvalidInput``, also if critical would be reached before warning."""
    written = {} if written is None else written
    _known(written, ("warning", "critical"), where)
    found = Thresholds(
        _threshold(written.get("warning"), f"{where}.warning", base.warning), _threshold(written.get("critical"), f"{where}.critical", base.critical)
    )
    counts_days_only = found.critical.fraction == 1 and not found.critical.has_own_fraction
    for key in ("days",) if counts_days_only else _NUMBERS:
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
    has_own_fraction = "fraction" in numbers or base.has_own_fraction
    # A default fraction must not delay the days that somebody wrote.
    fraction = 1.0 if "days" in numbers and not has_own_fraction else numbers.get("fraction", base.fraction)
    return Threshold(fraction, numbers.get("days", base.days), has_own_fraction)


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
