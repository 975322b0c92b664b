# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether a change of data needs a confirmation, and check the answer. ``consent`` records the change."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied


@dataclass(frozen=True)
class Change:
    """``action`` is a phrase such as "load a dump into hello.db", and never has a secret. ``policy`` need not exist. ``always``: ask also without it."""

    environment: str
    policy: Path
    action: str
    always: bool = False

    @property
    def guarded(self) -> bool:
        """A link that leads nowhere counts: somebody meant a policy."""
        return self.policy.exists() or self.policy.is_symlink()

    @property
    def question(self) -> str:
        why = "has a policy" if self.guarded else "is about to change"
        return f"{self.environment} {why}. Type its name to {self.action}; any other answer changes nothing"

    def check(self, typed: str, option: str = "-e confirm={}") -> None:
        """Raise ``Denied`` unless the answer is the environment's name. ``option`` gives the answer without a terminal."""
        if typed.strip() != self.environment:
            said = "that is not the name of this environment" if typed.strip() else "nothing was typed"
            raise Denied(
                f"{said}, so nothing was changed{f': {self.environment} has a policy' if self.guarded else ''}. "
                f"Type {self.environment} when asked, or, without a terminal, add {option.format(self.environment)}"
            )
