# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follow the tasks of a playbook through its imports and includes."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._data.servers.types import SERVERS
from support.environments import PLAYBOOKS, Environment
from support.roles import trusted
from support.tree import load_yaml, tasks_of

SITE = PLAYBOOKS / "site.yml"
FOLDER = "{{ __tasks }}"
_SERVER = "{{ __server_type }}"


def written(task: dict) -> str:
    """Return the path that a task imports or includes, as it is written; "" for another task."""
    given = task.get("ansible.builtin.import_tasks") or task.get("ansible.builtin.include_tasks") or ""
    return given if isinstance(given, str) else given["file"]


def brought_in(path: Path, task: dict) -> list[Path]:
    """Return the files that a task of the playbook or file of tasks at ``path`` may import or include."""
    if not written(task):
        return []
    name = written(task).replace(FOLDER, str(PLAYBOOKS / "tasks"))
    names = [name.replace(_SERVER, kind) for kind in SERVERS] if _SERVER in name else [name]
    return [_resolved(path.parent, name) for name in names]


@cache
def _resolved(folder: Path, name: str) -> Path:
    return (folder / name).resolve()


def role_of(task: dict) -> dict:
    return task.get("ansible.builtin.import_role") or task.get("ansible.builtin.include_role") or {}


def holds(task: dict, environment: Environment) -> bool:
    """Evaluate the task's ``when`` as Ansible does: in order, and only to true or false."""
    conditions = task.get("when", [])
    for condition in [conditions] if isinstance(conditions, str) else conditions:
        answer = environment.of(condition)
        assert isinstance(answer, bool), f"{task['name']}: {condition} is {answer!r}"
        if not answer:
            return False
    return True


def named(path: Path, name: str) -> dict:
    [task] = [task for task in tasks_of(path) if task["name"] == name]
    return task


def called(stage: str, tag: str, environment: Environment) -> list[str]:
    """Return the roles and modules that the tasks with just this tag call in a stage of site.yml."""
    [play] = [play for play in load_yaml(SITE) if play["vars"]["slipway_stage"] == stage]
    return list(_called(SITE, list(_with_tag(SITE, play["tasks"], tag)), environment))


def _with_tag(path: Path, tasks: list[dict], tag: str) -> Iterator[dict]:
    """A block or an import without a tag leaves it to its tasks."""
    for task in tasks:
        if task.get("tags") == tag:
            yield task
        elif "tags" not in task:
            inner = [each for file in brought_in(path, task) for each in load_yaml(file)]
            yield from _with_tag(path, task.get("block", inner), tag)


def _called(path: Path, tasks: list[dict], environment: Environment) -> Iterator[str]:
    for task in filter(lambda task: holds(task, environment), tasks):
        if role := role_of(task):
            entry_point = environment.evaluated(trusted(role.get("tasks_from", "main")))
            yield f"{role['name'].rpartition('.')[2]}/{entry_point}".removesuffix("/main")
        elif "block" in task:
            yield from _called(path, task["block"], environment)
        elif files := brought_in(path, task):
            yield from _called(files[0], load_yaml(files[0]), environment)
        else:
            yield next(key.rpartition(".")[2] for key in task if "." in key)
