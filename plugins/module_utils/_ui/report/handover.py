# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of a playbook for ``ship``. The callback ``terminal`` writes them when the playbook ends."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

CLOSES = "__slipway_closes"
"""The variable of a task whose message is the result of its playbook."""


@dataclass
class Handover:
    """``plan``: the document of a promotion whose gates were asked, and ``brief`` its lines for people.

    ``failure``: all that failed tasks have said; ``failed_module``: the last of them. ``closing``: the lines with the
    result. ``statistics``: those of ``set_stats``.
    """

    plan: Mapping[str, Any] | None = None
    brief: Sequence[str] = ()
    failure: list[str] = field(default_factory=list)
    failed_module: str = ""
    warnings: Sequence[str] = ()
    closing: Sequence[str] = ()
    statistics: Mapping[str, Any] = field(default_factory=dict)
