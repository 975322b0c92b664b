# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of ansible-playbook and of ``-e`` that hold for every playbook."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._base.switches import is_on
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.needs import TAKES
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Value


@dataclass(frozen=True)
class CommandLine:
    """``checks``: it has ``--check``. ``backup_key``: the file with a person's key for the backups."""

    tags: Sequence[str] = ("all",)
    skipped: Sequence[str] = ()
    checks: bool = False
    backup_key: str = ""
    refresh: Sequence[str] = ()
    migrate_again: Sequence[str] = ()

    @classmethod
    def read(cls, value: Value) -> CommandLine:
        is_signing_key = value("signer") is not None
        return cls(
            tags=value("ansible_run_tags") or ("all",),
            skipped=value("ansible_skip_tags") or (),
            checks=is_on(value("ansible_check_mode")),
            backup_key="" if is_signing_key else str(value("key") or ""),
            refresh=_names(value("refresh")),
            migrate_again=_names(value("migrate_again")),
        )

    @property
    def roles(self) -> list[str]:
        """The roles that the tags select."""
        return list(filter(self._selects, TAKES))

    def _selects(self, role: str) -> bool:
        """Tell whether Ansible runs a task whose only tag is the role's name. A test compares this with Ansible."""
        matching = {role, "all", "tagged"}
        return not matching.isdisjoint(self.tags) and matching.isdisjoint(self.skipped)


def _names(value: object) -> tuple[str, ...]:
    """Read a list, or names between commas."""
    items = value if isinstance(value, list | tuple) else [value or ""]
    names = (name.strip() for item in items for name in str(item).split(","))
    return tuple(filter(None, names))
