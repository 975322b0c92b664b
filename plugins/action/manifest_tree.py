# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gitops import task
from ansible_collections.slipway.platform.plugins.plugin_utils import _habits, _shown
from ansible_collections.slipway.platform.plugins.plugin_utils._action import CoreAction, spec_of
from ansible_collections.slipway.platform.plugins.plugin_utils._encrypted import Tracer, scalars
from ansible_collections.slipway.platform.plugins.plugin_utils._started import started

_WRITTEN = (
    *("slipway_services", "slipway_resources", "slipway_charts", "slipway_patches"),
    *("release_services", "release_resources", "release_patches", "release_settings", "release_definitions"),
    *("release_tree_charts", "release_tree_objects"),
)
"""The variables of the inventory and of the role release whose values reach the files."""


class ActionModule(CoreAction):
    """A relative path begins in the folder of this run, which only Ansible knows."""

    argument_spec = spec_of("manifest_tree", {"encrypted": {"no_log": True}})
    _traced: Sequence[str] = ()

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Only here do values still tell that they were encrypted."""
        variables, arguments = task_vars or {}, self._task.args
        found = {str(each) for each in scalars(arguments.get("charts")) if _shown.ciphertext(each)}
        search_path = variables.get("ansible_search_path", ())
        folders = [Path(place, below) for place in (".", *search_path) for below in ("", "files", "templates")]
        tracer = Tracer(
            variables,
            lambda value: self._templar.template(value),
            lambda word: any(_habits.is_encrypted(folder / word) for folder in folders),
        )
        for name in _WRITTEN:
            found |= tracer.of_variable(name).encrypted
        self._traced = sorted(found)
        return super().run(tmp, task_vars)

    def work(self, params: dict[str, Any], check_mode: bool, progress: Progress) -> task.Result:
        params = params | {"encrypted": [*params["encrypted"], *self._traced]}
        return task.manifest_tree(params, check_mode, progress, started())
