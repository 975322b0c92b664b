# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Building blocks for the JSON schema of a policy. Each gate has its own part, and ``policy`` joins them."""

from __future__ import annotations

from collections.abc import Sequence

from ansible_collections.slipway.platform.plugins.module_utils._base import periods
from ansible_collections.slipway.platform.plugins.module_utils._base.document.schema import Schema, text

_LENGTH = "a length of time: a whole number and s, m, h, d or w, for example 30s, 90m, 24h or 7d"
DURATION = text(_LENGTH, pattern=periods.PATTERN)
DATE = text("a date, for example 2026-12-24", pattern=r"^[0-9]{4}-[0-9]{2}-[0-9]{2}$")
MOMENT = text(
    "a moment with its offset from UTC, for example 2026-12-24T12:00:00Z",
    pattern=r"^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}(:[0-9]{2})?(Z|[+-][0-9]{2}:[0-9]{2})$",
)
LOCAL = text("a local date and time, for example 2026-12-24T18:00", pattern=r"^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}$")
TIME = text("a time of day from 00:00 to 24:00, with two digits for the hour", pattern=r"^([01][0-9]|2[0-3]):[0-5][0-9]$|^24:00$")
DIGEST = text("a digest, for example sha256: and 64 of 0-9 and a-f", pattern=r"^sha256:[0-9a-f]{64}$|^sha512:[0-9a-f]{128}$")
NAME = text("a name", minLength=1, maxLength=200)
ENVIRONMENT = text("the name of an environment: 1 to 63 of a-z, 0-9 and -", pattern=r"^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$")
_DAY = "(mon|tue|wed|thu|fri|sat|sun)"
DAY = text("mon, tue, wed, thu, fri, sat, sun, or a range such as mon-fri", pattern=f"^{_DAY}(-{_DAY})?$")
REASON = text("a reason", minLength=1)


def list_of(items: Schema, expected: str) -> Schema:
    return {"type": "array", "items": items, "minItems": 1, "x-expected": expected}


def choices(words: Sequence[str]) -> Schema:
    return list_of({"enum": list(words)}, f"a list of {', '.join(words)}")


NAMES = list_of(NAME, "a list of names of keys")
