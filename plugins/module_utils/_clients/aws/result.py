# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Result of every module for AWS: the state before and after, from which the rest follows."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

import yaml

LATER = "(known after apply)"
"""Value in check mode for a name, ARN or address that AWS has yet to assign. Options may have it, too, from another task in check mode."""


def text(state: Any) -> str:
    """Format a state for a diff. JSON converts Ansible's own string classes, which YAML does not know."""
    return yaml.safe_dump(json.loads(json.dumps(state, default=str)), sort_keys=True, allow_unicode=True, width=160) if state else ""


@dataclass(frozen=True)
class Converged:
    """``before`` and ``after`` map each resource's name to the settings that were compared, {} if it does not exist. They contain no secrets.

    ``actions`` names each step that was done, or would be, in a few words. Modules add fields for tasks that use the resource.
    """

    before: Mapping[str, Any] = field(default_factory=dict)
    after: Mapping[str, Any] = field(default_factory=dict)
    actions: tuple[str, ...] = ()

    @property
    def changed(self) -> bool:
        return self.before != self.after

    @property
    def diff(self) -> dict[str, str]:
        return {"before": text(dict(self.before)), "after": text(dict(self.after))}
