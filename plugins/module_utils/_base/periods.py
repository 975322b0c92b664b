# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a length of time that a person wrote, and write one for people. Each written text can be read again."""

from __future__ import annotations

import math
import re
from contextlib import suppress
from datetime import timedelta

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput

HINT = "a whole number and s, m, h, d or w, for example 30s, 15min, 1h30m, 7d or 1w"

# Months and years have no fixed length, and `M` or `ms` must not pass for minutes.
_NAMES = {"s": "seconds?|secs?|s", "m": "minutes?|mins?|m", "h": "hours?|h", "d": "days?|d", "w": "weeks?|w"}
_SECONDS = {"s": 1, "m": 60, "h": 3600, "d": 86400, "w": 604800}
_AMOUNT = rf"([0-9]{{1,9}}) ?({'|'.join(_NAMES.values())}) ?"
_DIGITS = {"s": 9, "m": 7, "h": 6, "d": 5, "w": 4}
_BOUNDED = "|".join(f"[0-9]{{1,{_DIGITS[unit]}}} ?({names})" for unit, names in _NAMES.items())

PATTERN = f"^(?=.*[1-9])(({_BOUNDED}) ?){{1,5}}$"
"""For JSON Schema. ``period`` reads each text that matches, and the result can be added to today's date."""
WHOLE_DAYS = "^([1-9][0-9]{0,5} ?(days?|d|weeks?|w) ?){1,2}$"


def seconds_in(text: str) -> int | None:
    """Return the seconds of ``90s``, ``1h30m`` or ``2 weeks``; None for other texts, such as a bare number."""
    text = " ".join(text.split())
    if not re.fullmatch(f"(?:{_AMOUNT})+", text):
        return None
    return sum(int(count) * _SECONDS[unit[0]] for count, unit in re.findall(_AMOUNT, text))


def period(text: str, where: str = "the period", *, zero: bool = False) -> timedelta:
    """Read a length of time. Raise ``InvalidInput`` for other texts, and for 0 unless ``zero`` allows it."""
    seconds = seconds_in(text)
    if seconds is None or not (seconds or zero):
        number = "a whole number" if zero else "a whole number above 0"
        raise InvalidInput(f"{where} is {text!r}: write {number} with s, m, h, d or w, such as 90s, 1h30m or 14d")
    with suppress(OverflowError):
        return timedelta(seconds=seconds)
    raise InvalidInput(f"{where} is {text!r}, which is too long: write a shorter time, such as 52w")


def hours_or_period(text: str, where: str) -> timedelta:
    """Read a period, or a bare number as hours. Raise ``InvalidInput`` for other texts, and below a second."""
    seconds = seconds_in(text)
    with suppress(ValueError, OverflowError):
        length = timedelta(seconds=round(float(text) * 3600) if seconds is None else seconds)
        if length > timedelta(0):
            return length
    if re.fullmatch(r"[0-9]+,[0-9]{1,2}", text):
        raise InvalidInput(f"{where} is {text!r}: write {text.replace(',', '.')}")
    raise InvalidInput(f"{where} is {text!r}: write a number of hours above 0, or a period such as 30m, 1h30m or 1d")


def duration(length: timedelta | float, units: int = 3) -> str:
    """Write a length of time, or seconds, rounded down: ``45 s``, ``3 min 12 s``, ``1 h 2 min``, ``2 d 3 h 5 min``.

    Seconds show only below an hour. ``units`` counts from the largest: 2 gives ``2 d 3 h``, and 1 gives ``2 d``.
    """
    seconds = max(int(length.total_seconds() if isinstance(length, timedelta) else length), 0)
    return _written(seconds if seconds < 3600 else seconds - seconds % 60, units)


def exact(length: timedelta | float) -> str:
    """Write a limit, or a measure beside it: ``1 h 2 min 5 s``. Round up, so that an excess always shows."""
    return _written(max(math.ceil(length.total_seconds() if isinstance(length, timedelta) else length), 0), 4)


def _written(seconds: int, units: int) -> str:
    parts = [(seconds // 86400, "d"), (seconds // 3600 % 24, "h"), (seconds // 60 % 60, "min"), (seconds % 60, "s")]
    while parts and not parts[0][0]:
        del parts[0]
    return " ".join(f"{count} {unit}" for count, unit in parts[:units] if count) or "0 s"
