# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write amounts and dollars in the same way for the terminal, the page and the lines to paste."""

from __future__ import annotations

from collections.abc import Mapping
from math import ceil

MIB = 2**20
UNKNOWN, NONE = "unknown", "-"


def amount(resource: str, value: int) -> str:
    """Return an amount as Kubernetes and Score write it."""
    return f"{value}m" if resource == "cpu" else f"{ceil(value / MIB)}Mi"


def cell(amounts: Mapping[str, int] | None, resource: str, otherwise: str = NONE) -> str:
    return amount(resource, amounts[resource]) if amounts else otherwise


def dollars(value: float | None) -> str:
    return UNKNOWN if value is None else f"{value:,.2f}"


def hours(value: float) -> str:
    """Round down, so that a little less than a day never reads as a day."""
    return f"{int(value)} h" if value >= 1 else f"{int(value * 60)} min" if value else NONE


def pods(value: float | None) -> str:
    return "?" if value is None else f"{value:.0f}" if value == int(value) else f"{value:.2f}" if value >= 0.01 else "<0.01"


def days(number: int) -> str:
    return "day" if number == 1 else f"{number} days"


def nodes(number: int, word: str = "") -> str:
    return f"{number} {word}node{'' if number == 1 else 's'}"


def total(monthly: float | None, complete: bool) -> str:
    return "total" if complete or monthly is None else "total, at least"


def label(service: str, workload: str, kind: str, container: str, containers: int) -> str:
    """Name a container within its service, such as ``worker``, ``job rank`` or ``main: proxy``."""
    own = workload.removeprefix(f"{service}-")
    name = {"service": "main", "next": "new version", "cron": f"job {own}"}.get(kind, own)
    return f"{name}: {container}" if containers > 1 else name
