# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Leave out each command that is not known to keep the data, and ask about it. Pods start often, and unattended."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Sequence

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import commands, connections, steps
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import CONTAINER, SLIPWAY, Data, Draft, lines
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.programs import Kind
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.questions import Answer, Topic

_LASTS = re.compile(
    r"(?i)work|job|queue|task|consum|process|clock|schedul|beat|cron|bot\b|mail|listen|poll|daemon|serv",
)
"""The words by which a process shows that it is meant to last."""
_IN_THE_SOURCE = re.compile(
    r"(?:ddl-auto|hbm2ddl\.auto)\s*[=:]\s*create(?:-drop)?|\.drop_all\("
    r"|\bsync\(\{\s*force:\s*true|dropSchema:\s*true",
)
_STORES_UPLOADS = re.compile(r"(?m)^(?:MEDIA_ROOT|UPLOAD_(?:FOLDER|DIR\w*))\s*=|\bmulter(?:\.diskStorage\(|\(\{\s*dest)")
_ONLY_STOPS_AT_ERRORS = re.compile(r"set(?: -[euxo]+| errexit| nounset| pipefail)+")
_WITHOUT_QUESTIONS = ("--noinput", "--no-input")
_ASSIGNS = re.compile(r"[A-Za-z_]\w*=")
_NO_COMMAND = "COMMAND-WITHOUT-THAT-STEP"
UNKNOWN = "init does not know that this keeps the data"
_AT_EACH_START = "also migrates whenever a pod starts, without a restore point"
_LISTED = 4
_LEAVE_OUT = Answer("No")
KEEPS_THE_DATA = "Yes, it keeps the data"


def withhold(draft: Draft) -> None:
    """Take such commands out of the draft. The answer that they are harmless puts them back."""
    _start(draft)
    entry, _ = commands.started(draft)
    if migration := draft.ours.get("migrate"):
        evidence = _evidence(draft, migration["command"], serves=False)
        _part(draft, draft.ours, ("migrate",), "Should each release run this migration?", evidence)
    for section, noun in (("processes", "process"), ("cron", "scheduled job")):
        for name, part in list(draft.ours.get(section, {}).items()):
            words = part.get("command") or [*entry, *part["args"]]
            evidence = _evidence(draft, words) or (_may_run_once(draft, name, words) if section == "processes" else "")
            _part(draft, draft.ours[section], (section, name), f"Should the {noun} {name} run?", evidence)
    for section in ("processes", "cron"):
        if draft.ours.get(section) == {}:
            del draft.ours[section]
    _second_migration(draft)
    _uploads(draft)
    ask_about_source(draft)


def ask_about_source(draft: Draft) -> None:
    for where, match in draft.source.lines_with(_IN_THE_SOURCE):
        change = Answer("Yes", do="remove that line, and create the tables in metadata.slipway.migrate")
        if match[0].startswith("ddl-auto"):
            change = Answer("Yes", draft.lines_of_variable("SPRING_JPA_HIBERNATE_DDL_AUTO", "update"))
        text = "Does the program empty its database when it starts?"
        draft.question(Topic.DATA, text, f"{where} has `{match[0]}`", Answer("No"), change)


def _evidence(draft: Draft, words: Sequence[str], serves: bool = True) -> str:
    """Return the steps that are not known to be safe, each with its place, or ""."""
    return summary(unknown_steps(draft, words, serves))


def unknown_steps(draft: Draft, words: Sequence[str], serves: bool) -> list[str]:
    places = [f"{step.where or 'its command'} {_about(step)}" for step in steps.doubts(steps.of(draft, words), serves)]
    return list(dict.fromkeys(places))


def summary(places: Sequence[str]) -> str:
    return ", ".join(places[:_LISTED]) + (f" and {len(places) - _LISTED} more steps" if places[_LISTED:] else "")


def _about(step: steps.Step) -> str:
    return f"has `{step.shown}`" if step.words else "has a step that init can't read"


def _may_run_once(draft: Draft, name: str, words: Sequence[str]) -> str:
    """A script that ends would start again and again. Docker ran it once, and Heroku not unless it was scaled."""
    own = [step for step in steps.of(draft, words) if step.kind is Kind.OWN]
    if not own or name in draft.lasting or _LASTS.search(" ".join([name, *own[-1].words])):
        return ""
    return f"{own[-1].where or 'its command'} has `{own[-1].shown}`, which may be meant to run once"


def _part(draft: Draft, parent: Data, at: tuple[str, ...], text: str, evidence: str) -> None:
    if evidence:
        back = Answer(KEEPS_THE_DATA, lines((*SLIPWAY, *at), parent.pop(at[-1])))
        draft.guesses = [guess for guess in draft.guesses if guess.at != (*SLIPWAY, *at)]
        draft.question(Topic.DATA, text, f"{evidence}; {UNKNOWN}, so it is left out", _LEAVE_OUT, back)


def _start(draft: Draft) -> None:
    entry, arguments = commands.started(draft)
    if not (evidence := _evidence(draft, [*entry, *arguments])):
        return
    is_whole = commands.is_script([*entry, *arguments]) or not arguments
    # The entry point stays unless it is at fault itself.
    kept_entry = [] if is_whole or _evidence(draft, [*entry, "true"]) else entry
    rest = _harmless_steps(draft, [*entry, *arguments] if is_whole else arguments)
    whole = commands.as_written(draft, [*entry, *arguments])
    command = commands.as_written(draft, [*kept_entry, *rest]) if rest else _server(draft, [*entry, *arguments])
    why = f"{evidence}; {UNKNOWN}, so `command` leaves out that script or step"
    if not command and any(map(commands.FOR_DEVELOPMENT.search, steps.reached(draft, [*entry, *arguments]))):
        why += "; it also starts a server for development"
    _change_entry(draft, commands.as_written(draft, entry), commands.as_written(draft, kept_entry))
    draft.container["command"] = command or [_NO_COMMAND]
    draft.container.pop("args", None)
    back = Answer(KEEPS_THE_DATA, lines((*CONTAINER, "command"), whole))
    leave_out = _LEAVE_OUT if command else Answer("No", do="write the command that only serves")
    draft.question(Topic.DATA, "Should each pod run that step at its start?", why, leave_out, back)


def _second_migration(draft: Draft) -> None:
    """Each release migrates. A pod that does so at its start has no restore point, and may undo a restore."""
    entry, arguments = commands.started(draft)
    started = [*entry, *arguments]
    if server := _server_after(draft, started, draft.ours.get("migrate", {}).get("command", [])):
        step = next(step for step in steps.of(draft, started) if step.kind is Kind.MIGRATION)
        draft.container["command"] = server
        draft.container.pop("args", None)
        draft.note(step.where, f"`{step.shown}`", f"{_AT_EACH_START}, so `command` starts only the server")
    parts = [part for section in ("processes", "cron") for part in draft.ours.get(section, {}).values()]
    ask_about_migration(draft, server or started)
    for part in parts:
        ask_about_migration(draft, part.get("command") or [*entry, *part["args"]])


def ask_about_migration(draft: Draft, words: Sequence[str]) -> None:
    """A migration gets no volumes, so SQLite must be migrated where it runs."""
    for step in [step for step in steps.of(draft, words) if step.kind is Kind.MIGRATION]:
        if "migrate" in draft.ours or connections.has_database(draft):
            do = "remove that step from there" + ("" if "migrate" in draft.ours else ", and write it as `migrate`")
            answers = Answer("No, only each release", do=do), Answer("Yes, although a restart may undo a restore")
            evidence = f"{step.where or 'its command'} {_about(step)}, which {_AT_EACH_START}"
            draft.question(Topic.DATA, f"Should each pod run `{step.shown}` at its start?", evidence, *answers)


def _server_after(draft: Draft, words: Sequence[str], migration: Sequence[str]) -> list[str]:
    """Return the server of a command that does nothing else than this migration before it; otherwise []."""
    acting = [step for step in steps.of(draft, words) if not _ONLY_STOPS_AT_ERRORS.fullmatch(" ".join(step.words))]
    if len(acting) != 2 or acting[0].kind is not Kind.MIGRATION or acting[1].kind is not Kind.SERVER:
        return []
    written = [word for word in acting[0].words if word not in _WITHOUT_QUESTIONS]
    is_same = written == [word for word in migration if word not in _WITHOUT_QUESTIONS]
    # Assignments are no steps, and the server may need them.
    has_variables = any(_ASSIGNS.match(line) for line in steps.reached(draft, words))
    return _server(draft, words) if is_same and not has_variables else []


def _change_entry(draft: Draft, old: Sequence[str], new: Sequence[str]) -> None:
    """The other commands lose the entry point, too. So its steps are asked about once."""
    for part in (*draft.ours.get("processes", {}).values(), *filter(None, [draft.ours.get("migrate")])):
        if "command" not in part:
            part["command"] = [*new, *part.pop("args")]
        elif old and part["command"][: len(old)] == list(old) and not commands.is_script(part["command"]):
            part["command"] = [*new, *part["command"][len(old) :]] or part["command"]


def _server(draft: Draft, words: Sequence[str]) -> list[str]:
    """Return the last step of a command if it is the only one that serves, and can run without its script."""
    acting = [step for step in steps.of(draft, words) if step.kind is not Kind.HARMLESS]
    last = acting[-1]
    has_other = any(step.kind is Kind.SERVER for step in acting[:-1])
    variables = set(re.findall(r"\$\{?(\w+)\b(?!:?-)", last.line)) - {"PORT", *draft.given, *draft.variables}
    if last.kind not in (Kind.SERVER, Kind.OWN) or not last.line or has_other or variables:
        return []
    return commands.carried(draft, commands.of_line(last.line, last.where))


def _harmless_steps(draft: Draft, words: Sequence[str]) -> list[str]:
    """Return the command without its unknown steps; [] if the last one, which serves, is among them."""
    if not _evidence(draft, words):
        return list(words)
    *before, last = (commands.steps(words[2]) if commands.is_script(words) else []) or [""]
    if not last or _evidence(draft, [*words[:2], last]):
        return []
    harmless = [step for step in before if not _evidence(draft, [*words[:2], step], serves=False)]
    return [*words[:2], " && ".join([*harmless, last])]


def _uploads(draft: Draft) -> None:
    """No release shows this fault, since only an upload writes there."""
    stores = list(draft.source.lines_with(_STORES_UPLOADS))
    if not stores or draft.has("s3") or any(_is_on_a_volume(draft, match.string) for _, match in stores):
        return
    why = "seems to lie on none of the volumes" if draft.has("volume") else "is read-only"
    line = 'volumes: {/FOLDER: {source: "${resources.uploads}"}}, with a resource of type volume'
    draft.ask(stores[0][0], "the folder for uploads", f"{why}, so uploads fail", line)


def _is_on_a_volume(draft: Draft, setting: str) -> bool:
    """Tell whether a line, or a variable in it, names a volume's folder. One below the line's folder is too little."""
    values = draft.given | draft.variables
    paths = [values.get(word, word) for word in re.findall(r"[\w.-]+", setting.replace("env.", "env "))]
    steps = {step for path in paths for step in path.split("/")}
    return any(posixpath.basename(path) in steps for path in draft.container.get("volumes", {}))
