# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep each command that may destroy data from running, and ask about it. Pods start often, and unattended."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Sequence

from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.questions import Answer, Topic
from ansible_collections.slipway.platform.plugins.module_utils._environment.init import commands, scripts
from ansible_collections.slipway.platform.plugins.module_utils._environment.init.draft import CONTAINER, SLIPWAY, Data, Draft, lines

_DESTROYS = re.compile(
    r"(?i)(?<![\w-])(?:flush(?:db|all)?|drop(?:db|_all)?|reset(?:_db)?|(?:re)?fresh|wipe|truncate|purge|destroy"
    r"|downgrade|recreate_db|schema:load|migrate dev)(?![\w/.=-])"
    r"|--(?:force-reset|accept-data-loss|drop|fresh|reset)(?![\w-])"
    r"|(?<![a-z])(?:drop|reset)[_-](?:db|database|schema|tables?)\b",
)
_SEEDS = re.compile(r"(?i)(?<![a-z])(?:seeds?|seeder|loaddata|fixtures)(?![a-z])")
_IN_THE_SOURCE = re.compile(
    r"ddl-auto\s*[=:]\s*create|hbm2ddl\.auto\s*[=:]\s*create|\.drop_all\("
    r"|\bsync\(\{\s*force:\s*true|dropSchema:\s*true",
)
_LEAVE_OUT = Answer("No")
_HARMLESS = "Yes, it keeps the data"


def withhold(draft: Draft) -> None:
    """Take such commands out of the draft. The answer that they are harmless puts them back."""
    if migration := draft.ours.get("migrate"):
        _part(draft, draft.ours, ("migrate",), "Should each release run this migration?", migration["command"])
    for name, process in list(draft.ours.get("processes", {}).items()):
        words = process.get("command") or process["args"]
        _part(draft, draft.ours["processes"], ("processes", name), f"Should the process {name} run?", words)
    if draft.ours.get("processes") == {}:
        del draft.ours["processes"]
    _start(draft)
    _seeds(draft)
    for where, match in draft.source.lines_with(_IN_THE_SOURCE):
        change = Answer("Yes", do="remove that line, and create the tables in metadata.slipway.migrate")
        text = "Does the program empty its database when it starts?"
        draft.question(Topic.DATA, text, f"{where} has `{match[0]}`", Answer("No"), change)


def _evidence(draft: Draft, words: Sequence[str]) -> str:
    """Return the first place that may destroy data, or "". It quotes a single word: the line may have a password."""
    kept = [re.escape(posixpath.basename(path)) for path in draft.container.get("volumes", {})]
    removes = re.compile(rf"\brm(?= [^;&|]*\b(?:{'|'.join([*kept, 'sqlite3?'])})\b(?![^ ]*\.(?:pid|lock|sock)))")
    for line in scripts.reached(draft, words):
        if match := _DESTROYS.search(line) or removes.search(line):
            return f"{line.where or 'its command'} has `{match[0]}`"
    return ""


def _part(draft: Draft, parent: Data, at: tuple[str, ...], text: str, words: Sequence[str]) -> None:
    if evidence := _evidence(draft, words):
        back = Answer(_HARMLESS, lines((*SLIPWAY, *at), parent.pop(at[-1])))
        draft.question(Topic.DATA, text, f"{evidence}, which may destroy data, so it is left out", _LEAVE_OUT, back)


def _start(draft: Draft) -> None:
    entry, arguments = commands.started(draft)
    if not (evidence := _evidence(draft, [*entry, *arguments])):
        return
    is_whole = commands.is_script([*entry, *arguments]) or not arguments
    rest = _harmless_steps(draft, [*entry, *arguments] if is_whole else arguments)
    if not rest:
        edit = Answer("No", do="remove that step from the script")
        why = f"{evidence}, which may destroy data; init can't leave it out, so `local` runs it"
        draft.question(Topic.DATA, "Should each pod run that step at its start?", why, Answer(_HARMLESS), edit)
        return
    # The entry point stays unless it is at fault itself.
    kept_entry = [] if is_whole or _evidence(draft, entry) else entry
    whole = commands.as_written(draft, [*entry, *arguments])
    of_processes = commands.as_written(draft, kept_entry)
    draft.container["command"] = commands.as_written(draft, [*kept_entry, *rest])
    draft.container.pop("args", None)
    for process in draft.ours.get("processes", {}).values():
        if "command" not in process:
            process["command"] = [*of_processes, *process.pop("args")]
    back = Answer(_HARMLESS, lines((*CONTAINER, "command"), whole))
    why = f"{evidence}, which may destroy data, so `command` leaves out that script or step"
    draft.question(Topic.DATA, "Should each pod run that step at its start?", why, _LEAVE_OUT, back)


def _harmless_steps(draft: Draft, words: Sequence[str]) -> list[str]:
    """Return the command without the steps that may destroy data; [] if the last one, which serves, is among them."""
    if not _evidence(draft, words):
        return list(words)
    steps = commands.steps(words[2]) if commands.is_script(words) else []
    harmless = [step for step in steps if not _evidence(draft, [step])]
    return [*words[:2], " && ".join(harmless)] if steps and steps[-1] in harmless else []


def _seeds(draft: Draft) -> None:
    """Sample data may replace real rows, or add an account with a known password. The program may need it to start."""
    entry, arguments = commands.started(draft)
    for words in ([*entry, *arguments], draft.ours.get("migrate", {}).get("command", [])):
        for line in scripts.reached(draft, words):
            if match := _SEEDS.search(line):
                evidence = f"{line.where or 'a command'} has `{match[0]}`"
                edit = Answer("No", do="remove that step; ./slipway local run SERVICE -- COMMAND runs it once")
                fine = Answer("Yes, it replaces no rows and adds no known login")
                draft.question(Topic.DATA, "Should production get this initial data?", evidence, fine, edit)
