# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a playbook of Slipway that only reads in the process that has read the inventory. Ansible would fork for each task.

The playbook stays the only description of the work, and the callbacks that of the output. This file knows just enough of tasks to call the core for them.
For anything else, Ansible runs the playbook. It only reads, so it may start anew at any point.
"""

from __future__ import annotations

import gc
import importlib.util
import json
import os
import shutil
import sys
import traceback
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible import constants, context
from ansible.executor.stats import AggregateStats
from ansible.playbook import Playbook
from ansible.playbook.block import Block
from ansible.playbook.play_context import PlayContext
from ansible.plugins.loader import action_loader, callback_loader, connection_loader
from ansible.template import Templar
from ansible.utils.display import Display
from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
from ansible_collections.slipway.platform.plugins.plugin_utils import _templates

_PLAYBOOKS = Path(__file__).parents[2] / "playbooks"
_OURS = "slipway.platform."
_TERMINAL, _PRELOAD = f"{_OURS}terminal", f"{_OURS}preload"
_KEYWORDS = {"name", "when", "vars", "register", "loop", "loop_control"}
_SET_FACT = "ansible.builtin.set_fact"
_FAILED = 2
_SECRETS = importlib.util.find_spec("ansible.module_utils.secrets") and importlib.import_module("ansible.module_utils.secrets")
_SETTINGS: Any = constants  # Ansible adds its settings to this module when it starts


@dataclass(frozen=True)
class _Ended:
    """The end of a task, with all that Slipway's callbacks read of Ansible's own."""

    host: Any
    task: Any
    result: dict[str, Any]
    exception: None = None

    def is_changed(self) -> bool:
        return bool(self.result.get("changed"))


def run(argv: Sequence[str], prepared: Any) -> None:
    """Run the playbook and end the process, or return if the settings need Ansible. ``prepared``: Ansible's loader, inventory and variable manager."""
    try:
        loader, inventory, manager = prepared
        callbacks = _callbacks()
        if not callbacks or len(hosts := inventory.get_hosts()) != 1:
            return
        _templates.keep(build_cache.cache_dir(), writes=True)
        playbook = Playbook.load(str(_PLAYBOOKS / f"{context.CLIARGS['args'][0].removeprefix(_OURS)}.yml"), variable_manager=manager, loader=loader)
        status = _Run(loader, manager, hosts[0], callbacks).play(playbook)
    except Exception:  # such as an undefined variable. Ansible tells best where it is
        if _SETTINGS.DEFAULT_DEBUG:
            traceback.print_exc()
        if sys.stdout.isatty():
            print("\r\x1b[K", end="", flush=True)  # the line of progress
        shutil.rmtree(_SETTINGS.DEFAULT_LOCAL_TMP, ignore_errors=True)
        os.execv(argv[0], list(argv))
    gc.freeze()  # Python need not walk through all objects before it ends
    sys.exit(status)


def _callbacks() -> list[Any]:
    """Return Slipway's callbacks, the terminal first; none if the user wants other callbacks, more output, or only some tasks."""
    options, names = context.CLIARGS, [_SETTINGS.DEFAULT_STDOUT_CALLBACK, *_SETTINGS.CALLBACKS_ENABLED]
    foreign = not all(name.startswith(_OURS) for name in names) or any(Path(each).is_dir() for each in _SETTINGS.DEFAULT_CALLBACK_PLUGIN_PATH)
    if foreign or names[0] != _TERMINAL or Display().verbosity or options["become"] or options["skip_tags"] or set(options["tags"]) - {"all"}:
        return []
    found: list[Any] = [callback_loader.get(name) for name in dict.fromkeys(names) if name != _PRELOAD]
    found[0].set_options()
    return [] if found[0].get_option("output") == "ansible" or _SETTINGS.TASK_TIMEOUT else found


@dataclass(frozen=True)
class _Run:
    loader: Any
    manager: Any
    host: Any
    callbacks: Sequence[Any]

    def play(self, playbook: Any) -> int:
        """Return the exit status."""
        (play,), stats = playbook.get_plays(), AggregateStats()
        self._tell("v2_playbook_on_start", playbook)
        self.callbacks[0].hold()
        self._tell("v2_playbook_on_play_start", play)
        for task in _tasks([*play.pre_tasks, *play.tasks, *play.post_tasks]):
            result = self._result(play, task)
            if name := task.get_ds().get("register"):
                self.manager.set_nonpersistent_facts(self.host.name, {name: result})
            count, event = ("skipped", "skipped") if result.get("skipped") else ("failures", "failed") if result.get("failed") else ("ok", "ok")
            for each in (count, "changed") if count == "ok" and result.get("changed") else (count,):
                stats.increment(each, self.host.name)
            for text in result.get("warnings", ()):
                Display().warning(text)
            self._tell(f"v2_runner_on_{event}", _Ended(self.host, task, {key: _masked(value) for key, value in result.items() if key != "warnings"}))
            if stats.failures:
                break
        self.callbacks[0].release()
        self._tell("v2_playbook_on_stats", stats)
        return _FAILED if stats.failures else 0

    def _result(self, play: Any, task: Any) -> dict[str, Any]:
        variables = self.manager.get_vars(play=play, host=self.host, task=task)
        templar = Templar(loader=self.loader, variables=variables)
        if variables.get("ansible_connection") != "local" or variables.get("ansible_become"):
            raise NotImplementedError("another connection or user")
        self._tell("v2_playbook_on_task_start", task, False)
        self._tell("v2_runner_on_start", self.host, task)
        if not all(map(templar.evaluate_conditional, task.when)):
            return {"changed": False, "skipped": True}
        if set(task.get_ds()) - _KEYWORDS != {task.action} or task.module_defaults or (task.loop and task.action != _SET_FACT):
            raise NotImplementedError(f"a keyword of the task {task.name}")
        if task.action.startswith(_OURS):
            return self._of_module(play, task, templar, variables)
        if task.action == _SET_FACT:
            return self._set_facts(task, templar, variables)
        if task.action == "ansible.builtin.debug":
            return {"msg": templar.template(task.args["msg"])}
        if task.action == "ansible.builtin.assert":
            that = task.args["that"] if isinstance(task.args["that"], list) else [task.args["that"]]
            return {} if all(map(templar.evaluate_conditional, that)) else {"failed": True, "msg": templar.template(task.args["fail_msg"])}
        raise NotImplementedError(task.action)

    def _of_module(self, play: Any, task: Any, templar: Templar, variables: dict[str, Any]) -> dict[str, Any]:
        task.args = templar.template(task.args)
        if _file(task) == _file(play):  # the beginning, which finds the mistakes of an inventory, is over
            self.callbacks[0].release()
            self.callbacks[0].v2_playbook_on_task_start(task, False)  # for the line of progress
        settings = PlayContext()
        action = action_loader.get(task.action, task, connection_loader.get("local", settings), settings, self.loader, templar, None)
        result: dict[str, Any] = json.loads(json.dumps(action.run(task_vars=variables)))  # plain values, as after a worker
        if "ansible_facts" in result:
            self.manager.set_host_facts(self.host.name, result["ansible_facts"])
        return result

    def _set_facts(self, task: Any, templar: Templar, variables: dict[str, Any]) -> dict[str, Any]:
        items = templar.template(task.loop) if task.loop else [None]
        for item in items:
            inner = templar.copy_with_new_env(available_variables=variables | {"item": item})
            self.manager.set_nonpersistent_facts(self.host.name, {inner.template(name): inner.template(value) for name, value in task.args.items()})
        return {"skipped": not items}

    def _tell(self, event: str, *arguments: Any) -> None:
        for callback in self.callbacks:
            getattr(callback, event)(*arguments)


def _tasks(steps: Sequence[Any]) -> Iterator[Any]:
    for step in steps:
        if not isinstance(step, Block):
            yield step
        elif step.rescue or step.always:
            raise NotImplementedError("rescue or always")
        else:
            yield from _tasks(step.block)


def _masked(value: Any) -> Any:
    """From 2.22 on, Ansible hides the values of encrypted files before a callback gets a result, and so on the page."""
    if isinstance(value, dict):
        return {_masked(key): _masked(item) for key, item in value.items()}
    if isinstance(value, list):
        return [_masked(item) for item in value]
    text = _SECRETS.mask_secrets(str(value)) if _SECRETS and not isinstance(value, bool | None) else str(value)
    return value if text == str(value) else text


def _file(part: Any) -> str:
    return str(part.get_path().rpartition(":")[0])
