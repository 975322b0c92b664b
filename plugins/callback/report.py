# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write an HTML page about each run. This file translates Ansible's events; ``module_utils/_ui/report`` does the rest."""

from __future__ import annotations

DOCUMENTATION = r"""
name: report
type: aggregate
short_description: Write an HTML report about each run
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Shows stages and tasks on a time line, what changed, verdicts, addresses, and the cause of a failure. After C(playbooks/status.yml), it shows which version
    runs in which environment, and what waits for a gate.
  - The report is a single file without scripts or outside assets. Only its owner can read it. It has no more than the
    terminal shows, so differences only with
    C(--diff) or for the plan of a promotion, and no results of tasks with C(no_log).
  - Stored as C(.slipway/<environment>/reports/<time>-<playbook>.html). The newest 30 are kept. The board of the environments is C(status.html) beside them,
    and the report of C(playbooks/costs.yml) is C(costs.html).
  - With C(-e report=FILE), the report is also written to this file. In check mode, that is the only place.
  - If a report can't be written, a warning says why. The run and its exit status do not change.
requirements:
  - Enabled in C(ansible.cfg) with C(callbacks_enabled = slipway.platform.report, slipway.platform.exit_status).
"""

import time
from collections.abc import Iterator, Mapping, Sequence
from datetime import UTC, datetime
from pathlib import Path

from ansible import context
from ansible.errors import AnsibleError
from ansible.executor.stats import AggregateStats
from ansible.executor.task_result import CallbackTaskResult
from ansible.inventory.host import Host
from ansible.playbook import Playbook
from ansible.playbook.play import Play
from ansible.playbook.task import Task
from ansible.playbook.task_include import TaskInclude
from ansible.plugins.callback import CallbackBase
from ansible.template import Templar
from ansible_collections.slipway.platform.plugins.callback.exit_status import STATISTIC
from ansible_collections.slipway.platform.plugins.module_utils._base.files import in_full, is_forbidden
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._ui.report import keep, page
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.board import board
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.cause import cause, log
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.changes import BOOKKEEPING, WAITS
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.command import Command
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.record import Recorder
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.run import Ended, Outcome, Run
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.told import Telling, is_telling

VARIABLE = "report"
_WAITS = 75
_AUDIT = "slipway.platform.audit"  # writes its own page, also without an inventory
_COLLECTION = "ansible_collections/slipway/platform/"


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "slipway.platform.report"
    CALLBACK_NEEDS_ENABLED = True

    def v2_playbook_on_start(self, playbook: Playbook) -> None:
        self._playbook = Path(playbook._file_name)
        self._began = datetime.now(UTC)
        self._recorder, self._telling = Recorder(time.monotonic), Telling()
        self._environment, self._state, self._wanted = "", "", ""
        self._audited = self._waits = False

    def v2_playbook_on_play_start(self, play: Play) -> None:
        self._play, self._looked = play, bool(self._environment)
        self._recorder.stage(str(play.get_name()))

    def v2_playbook_on_task_start(self, task: Task, is_conditional: bool) -> None:  # noqa: ARG002
        role = task._role.get_name() if task._role else ""
        self._recorder.task(task._uuid, task.name or task.action, role.removeprefix("slipway.platform."), _near(task.get_path() or ""))

    def v2_playbook_on_handler_task_start(self, task: Task) -> None:
        self.v2_playbook_on_task_start(task, False)

    def v2_runner_on_start(self, host: Host, task: Task) -> None:
        """Learn the environment from the variables of the play's first task."""
        if self._looked:
            return
        self._looked = True
        manager = task.get_variable_manager()
        variables = manager.get_vars(play=self._play, host=host, task=task)
        templar = Templar(loader=task.get_loader(), variables=variables)
        try:
            self._environment, self._state = (str(templar.template(variables[name])) for name in ("slipway_environment", "slipway_state_dir"))
        except (AnsibleError, KeyError):
            return  # no environment of Slipway, or an incomplete one, which the run reports itself
        self._wanted = str(manager.extra_vars.get(VARIABLE, ""))

    def v2_runner_on_ok(self, result: CallbackTaskResult) -> None:
        if isinstance(result.task, TaskInclude):
            return
        module = result.task.resolved_action or result.task.action
        self._audited |= module == _AUDIT
        if is_telling(module):
            self._telling.record(module, result.result)
        if result.is_changed() and module not in BOOKKEEPING:
            self._end(result, Outcome.PLANNED if result.task.check_mode else Outcome.CHANGED, self._items(result, "changed"))
        else:
            self._end(result, Outcome.OK)

    def v2_runner_on_failed(self, result: CallbackTaskResult, ignore_errors: bool = False) -> None:
        if WAITS in result.task.vars:
            self._waits = True
            return
        self._telling.record_failure(result.task.resolved_action or result.task.action, result.result)
        self._end(result, Outcome.HANDLED if ignore_errors else Outcome.FAILED, self._items(result, "failed"), cause(result.result))

    def v2_runner_on_unreachable(self, result: CallbackTaskResult) -> None:
        self._end(result, Outcome.FAILED, message=cause(result.result))

    def v2_on_file_diff(self, result: CallbackTaskResult) -> None:
        """Note the differences that the callback ``default`` prints."""
        loop = result.result.get("results") if result.task.loop else None
        for one in loop if loop is not None else [result.result]:
            if one.get("diff") and one.get("changed"):
                differences = one["diff"] if isinstance(one["diff"], list) else [one["diff"]]
                self._recorder.diff(result.task._uuid, [self._get_diff([each]) for each in differences])

    def v2_playbook_on_stats(self, stats: AggregateStats) -> None:
        if not self._environment or self._audited:
            return
        command, state = Command(context.CLIARGS, Path.cwd()), Path(in_full(self._state))
        if self._telling.status:
            text = page.of_board(board(self._telling.status, self._began, command.text()))
            kept = keep.path_of_board(state)
        elif self._telling.costs:
            text = page.of_costs(self._telling.costs, self._began, command.text())
            kept = keep.path_of_costs(state)
        else:
            text = page.of_run(self._run(stats, command))
            kept = keep.path_of(state, self._playbook.stem, self._began)
        # A run that ended before it created the environment's folder, or that removed it, leaves none. Check mode writes only what the user asks for.
        keeps = not (command.check_mode or is_forbidden(state)) and state.is_dir()
        written, problems = keep.save(text, kept if keeps else None, Path(self._wanted) if self._wanted else None)
        for path in written[-1:]:
            self._display.display(printable(f"report: {path}"), stderr=True)  # the standard output may be JSON
        for problem in problems:
            self._display.warning(printable(problem))

    def _run(self, stats: AggregateStats, command: Command) -> Run:
        ended = {host: stats.failures.get(host, 0) + stats.dark.get(host, 0) for host in stats.processed}
        return Run(
            environment=self._environment,
            playbook=self._playbook.name,
            began=self._began,
            seconds=self._recorder.seconds,
            stages=self._recorder.stages(ended),
            told=self._telling.told(),
            check_mode=command.check_mode,
            diff=command.diff,
            waits=self._waits or any(values.get(STATISTIC) == _WAITS for values in stats.custom.values()),
            skipped=sum(stats.skipped.values()),
            command=command.text(),
            real_command=command.text(check_mode=False),
        )

    def _end(self, result: CallbackTaskResult, outcome: Outcome, items: Sequence[str] = (), message: str = "") -> None:
        self._recorder.result(result.task._uuid, Ended(result.host.get_name(), outcome, tuple(items), message, log(result.result) if message else ()))

    def _items(self, result: CallbackTaskResult, key: str) -> Iterator[str]:
        """Yield the labels of the items that changed or failed, except hidden ones."""
        for one in result.result.get("results") or () if result.task.loop else ():
            if isinstance(one, Mapping) and one.get(key) and not one.get("_ansible_no_log"):
                yield str(self._get_item_label(one))


def _near(place: str) -> str:
    """Shorten the path of a task: relative to the collection, or to the folder in which the run began."""
    return place.rpartition(_COLLECTION)[2] if _COLLECTION in place else place.removeprefix(f"{Path.cwd()}/")
