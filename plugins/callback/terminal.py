# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Print a run for people. This file translates Ansible's events; ``module_utils/_ui/report`` decides on the lines."""

from __future__ import annotations

DOCUMENTATION = r"""
name: terminal
type: stdout
short_description: Print the stages, changes and results of a run, and no list of tasks
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - For Slipway's plays, prints stages, changes, messages, warnings, addresses, next steps and Ansible's recap. A failure gives its cause once.
  - Under C(./slipway), the result and the next command replace the recap. A terminal gets lines that fit its width.
  - Progress is a single line with the stage, which a terminal overwrites. A log gets that line after a silence, which grows from ten seconds to two minutes.
  - With C(--check --diff), at most ten lines come first, which name what would be added, changed and deleted. All else follows when the run has ended.
  - A promotion that waits ends with its next steps, without a failure and without the recap.
  - Your own plays look as with the callback P(ansible.builtin.default#callback), except that Slipway's modules give the cause of a failure once.
  - With C(-v) or C(--step), all output is that of P(ansible.builtin.default#callback).
options:
  output:
    description: V(progress) is V(short) with every line of progress. V(ansible) is Ansible's usual output, without the results that C(-v) adds.
    type: str
    choices: [short, progress, ansible]
    default: short
    env:
      - name: SLIPWAY_OUTPUT
    ini:
      - section: callback_slipway
        key: output
extends_documentation_fragment:
  - ansible.builtin.default_callback
  - ansible.builtin.result_format_callback
requirements:
  - Chosen in C(ansible.cfg) with C(stdout_callback = slipway.platform.terminal).
"""

import atexit
import json
import os
import select
import sys
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

from ansible import constants, context
from ansible.executor.stats import AggregateStats
from ansible.executor.task_result import CallbackTaskResult
from ansible.playbook import Playbook
from ansible.playbook.play import Play
from ansible.playbook.task import Task
from ansible.plugins.callback.default import CallbackModule as Default
from ansible.utils.display import Display
from ansible_collections.slipway.platform.plugins.callback.exit_status import STATISTIC
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import as_typed, with_options, with_verbs
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import CheckModeMessage, Failing, Passing, printable
from ansible_collections.slipway.platform.plugins.module_utils._base.verbs import AS_VERB, DOCUMENT, HANDOVER, SHIPS
from ansible_collections.slipway.platform.plugins.module_utils._ui.report import changes, document, ending, fit, lines
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.cause import cause
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.command import Command
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.handover import CLOSES, Handover
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.screen import Screen
from ansible_collections.slipway.platform.plugins.plugin_utils._started import started

_COLLECTION = Path(__file__).resolve().parents[2]
_OURS = "slipway.platform."
_SUMMARY = "slipway.platform.summary"
_META = ("meta", "ansible.builtin.meta")
_DEBUG = "ansible.builtin.debug"
_ADVISERS = (f"{_OURS}backup_status", f"{_OURS}audit")  # their lines name next steps; those of other modules may be a program's output or a plan
_INTERRUPTED = "[ERROR]: User interrupted execution"
_COLOURS: Any = constants  # Ansible adds its settings to this module when it starts


@contextmanager
def _discarding_closed_output() -> Iterator[None]:
    """Discard the output once its pipe is closed. The error would end Ansible's thread for results, and the run would keep its Lease for ever."""
    try:
        yield
    except BrokenPipeError:
        poll = select.poll()
        for stream in (sys.stdout, sys.stderr):
            poll.register(stream, select.POLLERR)
        with Path(os.devnull).open("w") as nowhere:
            for descriptor, _ in poll.poll(0):
                os.dup2(nowhere.fileno(), descriptor)


class _Watched:
    """Leads all that Ansible prints through a ``Screen``. Warnings and the workers' lines reach no callback, only the display of the main process."""

    def __init__(self, display: Display) -> None:
        self.screen = Screen(self._write, self._columns, time.monotonic)
        self.lock = display._lock  # Ansible does not fork while this is held
        self.thins = self.mutes = self.advises = self.is_clone = False
        self.fits = self.flat = False  # lines are wrapped; they have no heading above them, and so no indent
        self.cli_prefix = self.stage = self.playbook = ""
        self.start: Callable[[str], str] | None = None  # in place of the prefix, for those who type ansible-playbook
        self.last: list[str] = []  # follows the lines of all other callbacks
        self.warnings: list[str] = []
        self.of_task: list[str] = []  # the core's lines, which may be the cause of a failure
        self.failing: list[str] = []  # those of the whole run that surely are
        self._block: list[str] = []  # lines of the core wait a moment, because a table is fitted as a whole
        self._grown = 0.0
        self.announce: Callable[[], None] | None = None  # prints the task's name before the core's first line
        self.foretold = False  # a line has said what a run without --check would do
        self._process, self._print, self._prompt = os.getpid(), display.display, display.prompt_until
        vars(display).update(display=self._display, prompt_until=self._prompt_until)
        self._ended = threading.Event()
        threading.Thread(target=self._tick, daemon=True).start()
        atexit.register(self._end)

    def advice(self, message: str) -> str:
        """Name playbooks and their variables as the person can type them."""
        # A playbook that a clone's message names may be meant for its source.
        with_commands = message if self.is_clone else with_verbs(message, self.cli_prefix, self.start)
        return with_options(with_commands, self.cli_prefix, self.playbook, names_verb=SHIPS in os.environ)

    def doing(self, text: str) -> None:
        with self.lock, _discarding_closed_output():
            self._flush()
            self.screen.doing(text)

    def say(self, said: Iterable[str], **options: Any) -> None:
        """Print lines, within the terminal's width."""
        with self.lock, _discarding_closed_output():
            self._flush()
            for line in fit.lines(list(map(as_typed, said)), self._columns() if self.fits else 0):
                self.screen.show(partial(self._print, line, **options))
            sys.stdout.flush()

    def _flush(self) -> None:
        block, self._block = self._block, []
        if block:
            self.say(block)

    def release(self, first: Iterable[str] = ()) -> None:
        def begin() -> None:
            for line in first:
                self._print(printable(line))

        with self.lock, _discarding_closed_output():
            self._flush()
            self.screen.release(begin)

    def _display(self, msg: str, *args: Any, **options: Any) -> None:
        if os.getpid() != self._process:  # a worker, which sends it here
            self._print(msg, *args, **options)
        elif self.thins and isinstance(msg, Passing):
            self.doing(lines.progress(self.stage, msg))
            self._print(msg, log_only=True)
        elif os.environ.get(AS_VERB) and msg.strip() == _INTERRUPTED:  # the verb says more
            return
        elif not self.mutes or args or options:  # the core's lines have no options
            self.warnings += [msg.removeprefix("[WARNING]:").strip()] if msg.startswith("[WARNING]") else []
            self.foretold |= isinstance(msg, CheckModeMessage)
            self.failing += [msg.removeprefix("    ")] if isinstance(msg, Failing) else []
            msg = self.advice(msg) if self.advises or msg.startswith("[WARNING]") else msg
            self.of_task += [] if args or options else [msg.removeprefix("    ")]
            self._show(msg, args, options)

    def _show(self, msg: str, args: Any, options: dict[str, Any]) -> None:
        is_core = not (args or options or "\n" in msg) and msg.startswith("    ")
        if is_core and self.announce:
            self.announce()
        msg = as_typed(msg) if is_core or msg.startswith("[WARNING]") else msg
        msg = msg[4:] if is_core and self.flat else msg
        fits = self.fits and self._columns()
        with self.lock, _discarding_closed_output():
            if fits and is_core:
                self._block.append(msg)
                self._grown = time.monotonic()
            elif fits and msg.startswith("[WARNING]") and not args:
                self.say(msg.rstrip("\n").split("\n"), **options)
            else:
                self._flush()
                self.screen.show(partial(self._print, msg, *args, **options))
                sys.stdout.flush()

    def _prompt_until(self, *args: Any, **options: Any) -> Any:
        if os.getpid() == self._process:
            self.release()
        return self._prompt(*args, **options)

    def _end(self) -> None:
        """Print what is still held, after Ctrl-C or an error of Ansible itself."""
        self._ended.set()
        with suppress(OSError, ValueError):
            self.release()
            self.say(self.last)

    def _tick(self) -> None:
        while not self._ended.wait(1):
            with self.lock, suppress(OSError, ValueError):  # the reader has closed the output
                if time.monotonic() - self._grown > 0.3:
                    self._flush()
                self.screen.tick()

    @staticmethod
    def _write(text: str) -> None:
        sys.stdout.write(text)
        sys.stdout.flush()

    @staticmethod
    def _columns() -> int:
        if not sys.stdout.isatty() or os.environ.get("TERM") == "dumb" or os.environ.get("CI"):
            return 0
        return os.get_terminal_size(sys.stdout.fileno()).columns or 80


class CallbackModule(Default):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "stdout"
    CALLBACK_NAME = "slipway.platform.terminal"

    def __init__(self) -> None:
        super().__init__()
        self._watched: _Watched | None = None  # None: Ansible's usual output
        self._short = False  # for the current play
        self._heading: list[str] = []  # waits for the play's first task, because some plays end at once
        self._changes: list[changes.Change] = []
        self._waits = False
        self._verb, self._document = os.environ.get(AS_VERB, ""), os.environ.get(DOCUMENT, "")
        self._leads = self._verb == "last" and not os.environ.get(SHIPS)  # ship names its own next steps
        self._heard: dict[str, Any] = {}
        self._summary: list[str] = []
        self._handover = Handover()
        self._stage = self._error = ""

    def v2_playbook_on_start(self, playbook: Playbook) -> None:
        self._playbook = Path(playbook._file_name).stem
        # The first play of certificates.yml only reads for the second.
        self._is_single = len(playbook.get_plays()) == 1 or self._playbook == "certificates"
        if not (self._display.verbosity or context.CLIARGS.get("step") or self.get_option("output") == "ansible"):
            self._watched = self._watched or _Watched(self._display)
        super().v2_playbook_on_start(playbook)

    def v2_playbook_on_play_start(self, play: Play) -> None:
        self._short = bool(self._watched) and _is_ours(play.get_path().rpartition(":")[0])
        self._stage = str(play.vars.get("slipway_stage") or "")
        if self._watched:
            self._watched.fits = self._short and self._stage != "run" and not context.CLIARGS.get("diff")
            self._watched.flat = self._short and self._verb == "last" and self._is_single
            self._watched.thins = self._short and self.get_option("output") == "short"
            run = started()
            self._watched.playbook = self._playbook
            self._watched.cli_prefix = run.cli_prefix() if self._short else ""
            self._watched.start = run.ansible if self._short and run.script() else None
            self._watched.is_clone = "/clone.yml:" in play.get_path()
        if not (self._watched and self._short):
            super().v2_playbook_on_play_start(play)
            return
        self._play = play
        if context.CLIARGS.get("check") and context.CLIARGS.get("diff"):
            self._watched.screen.hold()
        self._heading = [] if self._watched.flat else [play.get_name()]
        if self._watched.flat:  # until the first stage
            self._watched.doing(play.get_name())

    def v2_playbook_on_vars_prompt(self, *args: Any, **options: Any) -> None:  # noqa: ARG002
        if self._watched:
            self._watched.release()

    def _task_start(self, task: Task, prefix: str | None = None) -> None:
        if self._watched:
            self._watched.announce = None if self._short else partial(self._announce, task)
        if not (self._watched and self._short):
            super()._task_start(task, prefix)
            return
        if self._heading and task.action not in _META:
            self._say(self._heading, _COLOURS.COLOR_HIGHLIGHT)
            self._heading = []
        self._last_task_name = task.get_name().strip()  # for the heading of a diff
        self._watched.of_task = []
        self._watched.mutes = _module(task) == _SUMMARY or bool(self._document)  # their results say it
        self._watched.advises = _module(task) in _ADVISERS
        named, role = task.get_vars().get(lines.DOING, ""), task._role.get_name() if task._role else ""
        self._watched.stage = lines.stage(named, self._stage, role.removeprefix(_OURS), task.check_mode is True)
        self._watched.doing(self._watched.stage)

    def _announce(self, task: Task) -> None:
        """If Ansible hides skipped tasks, it names a task only with its result. The strategy free sets no name."""
        if self._last_task_name is not None and self._last_task_banner != task._uuid:
            self._print_task_banner(task)

    def v2_runner_on_ok(self, result: CallbackTaskResult) -> None:
        self._end_task()
        module, values = _module(result.task), result.result
        found = [] if module in changes.BOOKKEEPING else _changes_of(result.task, values)
        # A real run tries some tasks in check mode, as the plan of a promotion does.
        is_trial = result.task.check_mode is True and not context.CLIARGS.get("check")
        self._changes += [] if is_trial else found
        if (name := module.removeprefix(_OURS)) in (document.MODULES if self._document else ending.HEARD):
            self._heard[name] = values
        if CLOSES in result.task.vars:
            self._handover.closing = values["msg"]
        if not self._short or _shows_variable(result.task):
            super().v2_runner_on_ok(result)
            return
        self._handle_warnings(values)
        if not self._document:
            self._tell(result, found)

    def _tell(self, result: CallbackTaskResult, found: list[changes.Change]) -> None:
        module, values, check_mode = _module(result.task), result.result, bool(result.task.check_mode)
        margin = "  " if self._watched and self._watched.flat else ""
        is_told = _is_preview(result.task) or (module == f"{_OURS}promotion_statement" and values.get("lines"))
        if (line := changes.line(found, check_mode)) and not is_told:
            self._say([f"  {'would have ' if check_mode else ''}{line}".removeprefix(margin)], _COLOURS.COLOR_CHANGED)
        self._note_check_mode_message(result.task, has_changes=bool(line))
        if module == _DEBUG:
            heading = result.task.vars.get(lines.HEADING, "")
            self._say(line.removeprefix(margin) for line in lines.of_message(heading, values))
        elif module == _SUMMARY and "summary" in values:
            said = lines.of_summary(values["summary"], self._changes, check_mode)
            self._summary = [line for line in said if self._verb and line.startswith("  try:")]
            self._say(line for line in said if line not in self._summary)
        elif module == f"{_OURS}rollout":
            self._say(line.removeprefix(margin) for line in lines.of_rollout(values))

    def _note_check_mode_message(self, task: Task, has_changes: bool) -> None:
        tells = has_changes or _module(task) == _SUMMARY or lines.CHECK_MODE_MESSAGE in task.vars
        if self._watched and task.check_mode and tells:
            self._watched.foretold = True

    def v2_runner_on_failed(self, result: CallbackTaskResult, ignore_errors: bool = False) -> None:
        self._end_task()
        text = cause(result.result)
        if not (ignore_errors or changes.WAITS in result.task.vars):
            self._error = text or "a task failed, and hides its output"
            self._note_failure(result.task)
        if self._short and changes.WAITS in result.task.vars:
            self._waits = True
            return
        if ignore_errors or not text or not self._tells_failure(result.task):
            super().v2_runner_on_failed(result, ignore_errors)
            return
        self._handle_warnings(result.result)
        if not self._short and self._last_task_banner != result.task._uuid:
            self._print_task_banner(result.task)
        said = lines.of_failure(text, result.task.get_name().removeprefix(_OURS), self.host_label(result), _origin(result))
        self._say(said, _COLOURS.COLOR_ERROR, self.get_option("display_failed_stderr"))

    def _note_failure(self, task: Task) -> None:
        printed = [*self._watched.failing, *self._watched.of_task] if self._watched else []
        said = [*printed, *map(self._watched.advice if self._watched else str, self._error.splitlines())]
        self._handover.failure += [line for line in said if line not in self._handover.failure]
        self._handover.failed_module = _module(task).removeprefix(_OURS)

    def v2_runner_item_on_failed(self, result: CallbackTaskResult) -> None:
        if self._tells_failure(result.task) and cause(result.result) and not result.task.ignore_errors:
            self._handle_warnings(result.result)  # the task's result has the causes of all items
        else:
            super().v2_runner_item_on_failed(result)

    def v2_runner_item_on_ok(self, result: CallbackTaskResult) -> None:
        if self._short and not _shows_variable(result.task):
            self._handle_warnings(result.result)
        else:
            super().v2_runner_item_on_ok(result)

    def v2_runner_on_unreachable(self, result: CallbackTaskResult) -> None:
        self._end_task()
        super().v2_runner_on_unreachable(result)

    def v2_runner_on_skipped(self, result: CallbackTaskResult) -> None:
        self._end_task()
        if not self._short:
            super().v2_runner_on_skipped(result)

    def v2_runner_item_on_skipped(self, result: CallbackTaskResult) -> None:
        if not self._short:
            super().v2_runner_item_on_skipped(result)

    def v2_runner_retry(self, result: CallbackTaskResult) -> None:
        if self._short:
            self._display.display(Passing(printable(f"    not yet, after {result.result['attempts']} looks")))
        else:
            super().v2_runner_retry(result)

    def v2_on_file_diff(self, result: CallbackTaskResult) -> None:
        if not (self._short and _is_preview(result.task)):
            super().v2_on_file_diff(result)

    def v2_playbook_on_include(self, included_file: Any) -> None:
        if not self._short:
            super().v2_playbook_on_include(included_file)

    def v2_playbook_on_stats(self, stats: AggregateStats) -> None:
        failed = bool(stats.failures or stats.dark) and not self._waits
        if self._watched:
            planned = self._watched.screen.holds
            self._watched.release([*changes.plan(self._changes, not failed, self._watched.screen.columns()), ""] if planned else ())
            foreseen = planned or self._watched.foretold or failed or self._waits or self._document
            if self._short and context.CLIARGS.get("check") and not foreseen:
                self._say(["", lines.NOTHING_TO_DO])
        if self._document:
            warnings = self._watched.warnings if self._watched else []
            heard = {"results": self._heard, "warnings": warnings, "error": self._error if failed else ""}
            Path(self._document).write_text(json.dumps(heard, default=str), encoding="utf-8")
        if path := os.environ.get(HANDOVER):
            self._hand_over(Path(path), stats, failed)
        if self._watched and self._verb:
            self._watched.last = [] if self._document else list(map(printable, self._ending(stats, failed)))
        elif not self._waits:  # Ansible's recap would count a failure
            super().v2_playbook_on_stats(stats)

    def _hand_over(self, path: Path, stats: AggregateStats, failed: bool) -> None:
        handover, planned = self._handover, self._heard.get("promotion_plan", {})
        if planned.get("brief") and not planned["stands"]:
            handover.plan, handover.brief = planned["plan"], planned["brief"]
        advice = ending.after_failure(self._heard, started().command) if handover.failure else []
        handover.failure = [*handover.failure, *advice] if failed else []
        handover.warnings = self._watched.warnings if self._watched else []
        handover.statistics = stats.custom.get("_run", {})
        path.write_text(json.dumps(vars(handover), default=str), encoding="utf-8")

    def _ending(self, stats: AggregateStats, failed: bool) -> list[str]:
        command, run = Command(context.CLIARGS, Path.cwd()), started()
        made = len({one for one in self._changes if one.action is not changes.Action.UNUSED})
        waits = self._waits or any(values.get(STATISTIC) == os.EX_TEMPFAIL for values in stats.custom.values())
        ended = ending.Ended(self._playbook, self._heard, made, bool(stats.changed), failed, waits, command.check_mode)
        if command.check_mode and (made or (self._watched and self._watched.foretold)):
            ended = replace(ended, foretold=command.text(check_mode=False))
        repair = ending.after_failure(self._heard, run.command) if failed and not waits else []
        steps = [*self._summary, *repair, *ending.following(ended, run.cli_prefix(), run.command)]
        said = [*ending.result(ended), *(steps if self._leads else [])]
        return ["", *said] if said else []

    def _tells_failure(self, task: Task) -> bool:
        return self._short or (bool(self._watched) and _module(task).startswith(_OURS))

    def _end_task(self) -> None:
        if self._watched:
            self._watched.mutes = self._watched.advises = False
            self._watched.doing("")

    def _say(self, said: Iterable[str], colour: str | None = None, stderr: bool = False) -> None:
        assert self._watched
        shown = [printable(self._watched.advice(line).expandtabs()) for line in said]
        self._watched.say(shown, color=colour, stderr=stderr)


def _module(task: Task) -> str:
    return str(task.resolved_action or task.action)


def _changes_of(task: Task, values: changes.Result) -> list[changes.Change]:
    name = task.name or _module(task)
    is_ours = _is_ours(task.get_path().rpartition(":")[0])
    deletes = changes.DELETES in task.vars if is_ours else changes.seems_to_delete(name)
    return changes.of_task(name, values, deletes)


def _is_preview(task: Task) -> bool:
    """Tell whether a task only collects differences for the plan of a promotion, which sums them up."""
    return bool(task.check_mode and task.diff and not context.CLIARGS.get("diff"))


def _shows_variable(task: Task) -> bool:
    return _module(task) == _DEBUG and "var" in task.args


def _is_ours(path: str) -> bool:
    return any(Path(path).resolve().is_relative_to(_COLLECTION / folder) for folder in ("playbooks", "roles"))


def _origin(result: CallbackTaskResult) -> str:
    """Return the place in the user's own files at which Ansible found an error, such as an undefined variable in the inventory."""
    found, event = "", result.exception.event if result.exception else None
    while event:
        place = (event.formatted_source_context or "").partition("\n")[0].removeprefix("Origin: ")
        if place.startswith("/") and not _is_ours(place.partition(":")[0]):
            found = place
        event = event.chain.event if event.chain else None
    return found
