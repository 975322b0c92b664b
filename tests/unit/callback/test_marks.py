# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The callback terminal reads marks, not words. A forgotten mark makes a check promise too little."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._ui.report import changes, lines
from support.tree import CHECKOUT, CORE, nodes, relative, tasks_of

WOULD = re.compile(r"\b[Ww]ould\b")
MARKS = ("CheckModeMessage", "check_mode_message_if", "Passing")


def own_tasks() -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield each task that runs a module, with its place."""
    paths = [*CHECKOUT.glob("playbooks/**/*.yml"), *CHECKOUT.glob("roles/*/tasks/**/*.yml")]
    for path in sorted(path for path in paths if "\n- " in path.read_text()):
        for task in tasks_of(path):
            modules = [key for key in task if "." in key]
            if modules and not re.search(r"\.(include|import)_", modules[0]):
                yield f"{relative(path)}, «{task.get('name')}»", task


def test_tasks_have_the_marks_that_their_words_call_for() -> None:
    offenders = []
    for place, task in own_tasks():
        variables = task.get("vars", {})
        if changes.seems_to_delete(task["name"]) and changes.DELETES not in variables:
            offenders.append(f"{place}: add the variable {changes.DELETES}")
        message = task.get("ansible.builtin.debug")
        parts = [value for name, value in variables.items() if name != lines.HEADING]
        if message and WOULD.search(f"{message} {parts}") and lines.CHECK_MODE_MESSAGE not in variables:
            offenders.append(f"{place}: add the variable {lines.CHECK_MODE_MESSAGE}")
    assert not offenders, "\n".join(offenders)


def says_would_unmarked(node: ast.AST) -> bool:
    if isinstance(node, ast.Call) and ast.unparse(node.func) in MARKS:
        return False
    if isinstance(node, ast.Constant):
        return bool(WOULD.search(str(node.value)))
    return any(map(says_would_unmarked, ast.iter_child_nodes(node)))


def test_progress_that_says_would_is_marked() -> None:
    offenders = [
        f"{relative(path)}:{node.lineno}"
        for path in sorted(CORE.rglob("*.py"))
        if re.search(r"progress\(.*[Ww]ould", path.read_text())
        for node in nodes(path)
        if isinstance(node, ast.Call) and ast.unparse(node.func).endswith("progress") and says_would_unmarked(node)
    ]
    assert not offenders, f"{', '.join(offenders)}: wrap the line in CheckModeMessage"
