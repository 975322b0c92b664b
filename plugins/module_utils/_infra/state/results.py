# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of an environment's roles (facts ``<role>_result``), and the parts that the roles declare in them."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

OWNED = ("certificates", "metrics", "logs", "dashboards", "backups", "charts")
"""Keys of a result that declare parts of the environment, most of them to monitor or to back up. Each kind is collected from all roles."""

_NAME = re.compile(r"([a-z][a-z0-9]*)_result")


@dataclass(frozen=True)
class Results:
    """Results by role. A role that has not run has an empty result."""

    by_role: Mapping[str, Mapping[str, Any]]

    @classmethod
    def among(cls, variables: Mapping[str, Any]) -> Results:
        named = {match[1]: value for name, value in variables.items() if (match := _NAME.fullmatch(name))}
        return cls({role: value for role, value in named.items() if isinstance(value, Mapping)})

    def __contains__(self, role: str) -> bool:
        return role in self.by_role

    def of(self, role: str) -> Mapping[str, Any]:
        return self.by_role.get(role, {})

    def owned(self, kind: str) -> Iterator[tuple[str, Any]]:
        """Yield every role that declares parts of this kind, with its declaration."""
        for role, result in sorted(self.by_role.items()):
            if result.get(kind):
                yield role, result[kind]

    def parts(self) -> list[tuple[str, str, str]]:
        """Return role, kind and description of each part that the roles declare."""
        rows = []
        for kind in OWNED:
            for role, declared in self.owned(kind):
                groups = declared.items() if isinstance(declared, Mapping) else [("", declared)]
                rows += [(role, kind, " ".join(filter(None, (group, _described(part))))) for group, parts in groups for part in parts]
        return rows


def _described(part: Any) -> str:
    if isinstance(part, Mapping):
        return ", ".join(f"{key} {_described(value)}" for key, value in part.items())
    return " ".join(map(str, part)) if isinstance(part, list) else str(part)
