# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: show all that playbooks/status.yml shows, in a single task."""

from __future__ import annotations

import importlib
from typing import Any

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible_collections.slipway.platform.plugins.module_utils._base.ansible import to_json
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._operations.status import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import CoreAction, mistakes, spec_of
from ansible_collections.slipway.platform.plugins.plugin_utils._started import started


class ActionModule(CoreAction):
    """It runs other modules in its own process. Only Ansible checks their options, and knows the command of this run."""

    argument_spec = spec_of("environment_status")

    def work(self, params: dict[str, Any], check_mode: bool, progress: Progress) -> task.Result:
        return task.environment_status(params, check_mode, progress, self._run, started())

    def _run(self, name: str, given: dict[str, Any], progress: Progress) -> dict[str, Any]:
        kind = importlib.import_module(f"ansible_collections.slipway.platform.plugins.action.{name}").ActionModule
        checked = ArgumentSpecValidator(kind.argument_spec, **kind.constraints).validate(given)
        if checked.error_messages:
            raise InvalidInput(mistakes(kind.argument_spec, checked))
        other = kind(self._task, self._connection, self._play_context, self._loader, self._templar, None)
        return to_json(other.work(checked.validated_parameters, True, progress))
