# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a module of another collection as one step of the core's work, such as a restore that the core then waits for."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import fence
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, Missing


@dataclass
class Modules:
    """``execute`` takes the full name of a module and its options, and returns its result."""

    execute: Callable[[str, dict[str, Any]], Mapping[str, Any]] | None = None

    def run(self, name: str, /, **options: Any) -> Mapping[str, Any]:
        """Run a module that writes. Options that are None are left out."""
        fence.RUN.check(writes=True)
        return self.read(name, **options)

    def read(self, name: str, /, **options: Any) -> Mapping[str, Any]:
        """Run a module that only reads."""
        if self.execute is None:
            raise Missing(f"{name} can only run within a playbook")
        result = self.execute(name, {key: value for key, value in options.items() if value is not None})
        if result.get("failed"):
            raise CommandFailed(f"{name}: {result.get('msg') or 'it failed without a message'}")
        return result


RUN = Modules()
"""The modules of this process. The bridge to Ansible gives it the way to execute them."""
