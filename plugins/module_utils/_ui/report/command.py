# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command that started a run, without values that may be secret."""

from __future__ import annotations

import shlex
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._base.verbs import spelled

_OURS = "slipway.platform."
_LISTS = {"inventory": "--inventory", "tags": "--tags", "skip_tags": "--skip-tags"}
_FLAGS = {"check": "--check", "diff": "--diff"}


@dataclass(frozen=True)
class Command:
    """``options``: those of ``ansible-playbook`` by name, as Ansible parsed them. Only the harmless ones are read."""

    options: Mapping[str, Any]
    folder: Path

    @property
    def check_mode(self) -> bool:
        return bool(self.options.get("check"))

    @property
    def diff(self) -> bool:
        return bool(self.options.get("diff"))

    def text(self, check_mode: bool = True) -> str:
        """Return the command. Variables may contain passwords, so an ellipsis replaces them. ``check_mode``: keep ``--check``."""
        flags = [flag for name, flag in _FLAGS.items() if self.options.get(name) and (check_mode or name != "check")]
        if verb := self._verb(flags):
            return verb
        text = shlex.join(["ansible-playbook", *map(str, self.options.get("args") or ()), *self._lists(), *flags])
        return f"{text} -e …" if self.options.get("extra_vars") else text

    def _verb(self, flags: Sequence[str]) -> str:
        """Return the verb of ./slipway if the run has the form that the script gives it. No verb takes a password."""
        playbooks, tags = list(self.options.get("args") or ()), [tag for tag in self.options.get("tags") or () if tag != "all"]
        inventories = tuple(map(str, self.options.get("inventory") or ()))
        cli_prefix = Started(self.folder, self.folder, inventories).cli_prefix()
        if not cli_prefix or len(playbooks) != 1 or not playbooks[0].startswith(_OURS) or self.options.get("subset") or self.options.get("skip_tags"):
            return ""
        if (given := self._variables()) is None:
            return ""
        given |= {flag.removeprefix("--"): "true" for flag in flags} | ({"tags": ",".join(tags)} if tags else {})
        if "check" not in given and playbooks[0] == f"{_OURS}promote":  # only a check saves its plan
            given.pop("save", None)
        words = spelled(playbooks[0].removeprefix(_OURS), given)
        return f"{cli_prefix} {shlex.join(words)}" if words else ""

    def _variables(self) -> dict[str, str] | None:
        """Return the variables of ``-e``; None if ./slipway did not write them."""
        try:
            typed = [read_json(text, "-e") for text in self.options.get("extra_vars") or ()]
            return {name: str(each["__ansible_unsafe"]) for one in typed for name, each in one.items()}
        except (ValueError, TypeError, KeyError, AttributeError):
            return None

    def _lists(self) -> Iterator[str]:
        for name, flag in _LISTS.items():
            values = [self._near(str(value)) for value in self.options.get(name) or ()]
            for value in values if values != ["all"] else ():
                yield from ("-i" if name == "inventory" else flag, value)
        if self.options.get("subset"):
            yield from ("--limit", str(self.options["subset"]))

    def _near(self, value: str) -> str:
        return str(Path(value).relative_to(self.folder)) if Path(value).is_relative_to(self.folder) else value
