# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write rules for vmalert, and let vmalert itself check them: it does not start if it refuses a single one."""

from __future__ import annotations

import re
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base import command
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import KeyPath, Problem, refuse
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import RULES, size_text
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.own_rules import Group

# vmalert replaces %{NAME} by its environment's variable before it parses a file. An escape of YAML keeps the text as it was written.
_VARIABLE, _ESCAPED = "%{", r"\x25{"
_REFUSAL = re.compile(r'file "(\d+)\.yml": (?:invalid (expression|annotations|labels) for rule "(?:[^"\\]|\\.)*": )?(?:errors\(\d+\):\s*)?(.*)')


class _Dumper(yaml.SafeDumper):
    def represent_str(self, data: str) -> yaml.ScalarNode:
        return self.represent_scalar("tag:yaml.org,2002:str", data, style='"' if _VARIABLE in data or not data.isprintable() else None)


_Dumper.add_representer(str, _Dumper.represent_str)


def text(content: Mapping[str, Any]) -> str:
    return yaml.dump(content, Dumper=_Dumper, sort_keys=False, allow_unicode=True, width=RULES.size).replace(_VARIABLE, _ESCAPED)


def texts(files: Mapping[str, Mapping[str, Any]]) -> dict[str, str]:
    """Return the data of the ConfigMap. Raise ``InvalidInput`` if it would be too large."""
    found = {name: text(content) for name, content in files.items()}
    sizes = {name: len(each.encode()) for name, each in found.items()}
    if sum(sizes.values()) > RULES.size:
        largest = ", ".join(f"{name} ({sizes[name] // 1024} KiB)" for name in sorted(sizes, key=lambda name: -sizes[name])[:3])
        raise InvalidInput(
            f"all rules together have {sum(sizes.values()) // 1024} KiB, more than {size_text(RULES.size)}: {RULES.advice}; the largest files are {largest}"
        )
    return found


def check(program: Path, groups: Sequence[Group]) -> None:
    """Raise ``InvalidInput`` with the place of each rule that vmalert refuses."""
    if not groups:
        return
    # vmalert names no line, and only the first mistake of a group. So it also gets each part in a file of its own.
    parts = [(group, *part) for group in groups for part in _parts(group)]
    whole = [(group, group.path, group.data) for group in groups]
    for tried in (parts, whole):
        if said := _refusals(program, [data for _, _, data in tried]):
            problems = [_problem(*tried[int(number)][:2], what, reason) for number, what, reason in _REFUSAL.findall(said)]
            raise refuse(problems) if problems else CommandFailed(f"{program} could not check the rules of the services: {said[-2000:]}")


def _problem(group: Group, path: KeyPath, what: str, reason: str) -> Problem:
    path = (*path, "expr" if what == "expression" else what) if what else path
    if key := re.match(r'\(key: "([^"]*)", value: "(?:[^"\\]|\\.)*"\): (.*)', reason):
        path, reason = (*path, key[1]), key[2]
    return group.document.at_value(path, f"vmalert refuses it: {reason}")


def _parts(group: Group) -> Iterator[tuple[KeyPath, dict[str, Any]]]:
    data = group.data
    # vmalert checks the labels of a group only when it uses them, but those of a rule at once.
    yield group.path, data | {"rules": [{"alert": "labels", "expr": "1", "labels": data.get("labels", {})}]}
    for number, rule in enumerate(data["rules"]):
        yield (*group.path, "rules", number), {"name": data["name"], "rules": [rule]}


def _refusals(program: Path, groups: Sequence[Mapping[str, Any]]) -> str:
    """Check each group as the file ``<its index>.yml``. Return vmalert's output, or "" if it accepts all."""
    lines: list[str] = []
    with tempfile.TemporaryDirectory(prefix="slipway-rules-") as folder:
        for number, group in enumerate(groups):
            Path(folder, f"{number}.yml").write_text(text({"groups": [group]}), encoding="utf-8")
        argv = [str(program.absolute()), "-dryRun", "-rule=*.yml", "-loggerLevel=FATAL", f"-loggerMaxArgLen={16 * RULES.size}"]
        done = command.run(argv, deadline=120, cwd=Path(folder), on_line=lines.append, check=False)
    return "\n".join([*lines, f"status {done.status}"]) if done.status else ""
