# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Set the exit status for a playbook that neither succeeded nor failed, such as a promotion that has to wait."""

from __future__ import annotations

DOCUMENTATION = r"""
name: exit_status
type: aggregate
short_description: End ansible-playbook with a status that the playbook chose
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - If a playbook sets the statistic C(slipway_exit_status) with M(ansible.builtin.set_stats), C(ansible-playbook) returns that number as its exit
    status, unless a host failed or was unreachable. Without the statistic, the exit status does not change.
  - A failed task can choose the status, too, by returning C(slipway_exit_status).
    A run does so if another run is changing the environment.
  - M(slipway.platform.promotion_plan)'s playbook exits with status 75 (C(EX_TEMPFAIL) of C(sysexits.h)) when a gate says "not yet".
requirements:
  - Enabled in C(ansible.cfg) with C(callbacks_enabled = slipway.platform.exit_status), as the last one of the list, because it ends the run, and
    later callbacks can't print their summaries.
"""

from ansible.executor.stats import AggregateStats
from ansible.executor.task_result import CallbackTaskResult
from ansible.plugins.callback import CallbackBase
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.changes import WAITS

STATISTIC = "slipway_exit_status"


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "slipway.platform.exit_status"
    CALLBACK_NEEDS_ENABLED = True

    def __init__(self) -> None:
        super().__init__()
        self._of_failure = 0
        self._only_waits = False

    def v2_runner_on_failed(self, result: CallbackTaskResult, ignore_errors: bool = False) -> None:
        self._of_failure = 0 if ignore_errors else int(result.result.get(STATISTIC) or 0)
        self._only_waits = WAITS in result.task.vars

    def v2_playbook_on_stats(self, stats: AggregateStats) -> None:
        if self._of_failure and stats.failures:
            raise SystemExit(self._of_failure)
        chosen = {values[STATISTIC] for values in stats.custom.values() if STATISTIC in values}
        has_failed = stats.failures and not self._only_waits
        if chosen and not has_failed and not stats.dark:
            # Ansible turns other exceptions into warnings. Its own cleanup still runs after this one.
            raise SystemExit(max(int(status) for status in chosen))
