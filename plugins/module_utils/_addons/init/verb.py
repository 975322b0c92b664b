# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb ``init``, which takes no environment."""

from __future__ import annotations

import os
import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import inventory, plan, promotion, score_text
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.choices import NONE, Choices
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Draft, Note
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.questions import Answer, Question
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import output, plays
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli.words import Line

_OPEN = "Open questions; answer each in score.yaml, and remove it. An environment with a policy takes none:"
_UNSEEN = [
    "  Who may reach it? Which files must last? What runs beside it, and at each start? Which keys are in its image?",
]


def run(project: Path, environments: Mapping[str, Path], line: Line) -> str:
    """Return the text for the user."""
    if not line.words or not line.words[0]:
        raise InvalidInput("name the folder of the application: ./slipway init FOLDER")
    folder, check = Path(plays.absolute(line.words[0])), "check" in line.options
    environment = next(iter(environments)) if len(environments) == 1 else "local"
    own = project / environments[environment] if environment in environments else None
    choices = _choices(folder, line.options)
    found = plan.make(
        project,
        own,
        folder,
        choices,
        _ask if os.isatty(0) and os.isatty(1) and not check else None,
    )
    if not check:
        plan.apply(found)
    others = {name: path for name, path in environments.items() if name != environment}
    told = [*_files(found, environment, check), *_elsewhere(plan.lacking(project, found, others))]
    told += [*(_contents(found) if check else ()), *_notes(found, environment), "", _next(found, environment, check)]
    return "\n".join(map(printable, told))


def _choices(folder: Path, options: Mapping[str, str]) -> Choices:
    given: dict[str, Any] = {name: options.get(name, "") for name in ("name", "image", "main", "stage")}
    given |= {name: _inside(folder, options.get(name, "")) for name in ("dockerfile", "manifests")}
    for name in ("file", "values", "profile", "keep", "skip"):
        given[name] = re.findall(r"[^,]+", options.get(name, ""))
    given |= {name: [_inside(folder, each) for each in given[name]] for name in ("file", "values")}
    return Choices(**given, check="check" in options)


def _ask(service: str, question: Question) -> Answer | None:
    choices = {str(number): answer for number, answer in enumerate(question.answers, 1)}
    listing = [f"  {number}. {_answer(answer)}" for number, answer in choices.items()]
    output.tell(["", f"{service}: {question.text}", f"  {question.evidence}", *listing])
    while True:
        try:
            typed = input("Number of your answer, or Enter to leave it open: ").strip()
        except EOFError:
            return None
        if not typed or typed in choices:
            return choices.get(typed)


def _answer(answer: Answer) -> str:
    steps = [f"add {score_text.flow(dict(answer.lines))}" if answer.lines else "", answer.do]
    return f"{answer.text} -> {'; '.join(filter(None, steps)) or 'no change'}"


def _inside(folder: Path, name: str) -> str:
    """A file counts from the application's folder if it is there, and else from the user's."""
    if name in ("", NONE):
        return name
    path = folder / name if os.path.lexists(folder / name) or not os.path.lexists(name) else Path(name).absolute()
    return os.path.relpath(Path(os.path.realpath(path.parent), path.name), os.path.realpath(folder))


def _short(path: Path) -> str:
    return min(os.path.relpath(path), str(path), key=len)


def _files(found: plan.Plan, environment: str, check: bool) -> Iterator[str]:
    yield from (f"{'Would write' if check else 'Wrote'} {_short(path)}" for path in found.new)
    yield from (f"Kept {_short(path)}, which exists. To get a new one, remove it" for path in found.kept)
    if found.edit:
        names = ", ".join(each["name"] for each in found.items)
        yield f"{'Would add' if check else 'Added'} {names} to {_short(found.edit[0])}:"
    elif found.items:
        yield f"Add these lines to {inventory.KEY} in the inventory of {environment}; init can't do that safely there:"
    yield from inventory.lines(found.items)


def _elsewhere(lacking: Sequence[str]) -> list[str]:
    return [f"These environments need the same lines: {', '.join(lacking)}"] if lacking else []


def _contents(planned: plan.Plan) -> Iterator[str]:
    for path, text in planned.new.items():
        yield from ("", f"{_short(path)}:")
        yield from (f"  {line}".rstrip() for line in text.splitlines())


def _notes(found: plan.Plan, environment: str) -> Iterator[str]:
    drafts = found.drafts
    public = [each.name for each in drafts if "dns" in score_text.data(each).get("resources", {})]  # also by an answer
    guesses = [f"  {each.name}: {guess.what}: {guess.why}" for each in drafts for guess in each.guesses]
    tests = [f"  {line}" for each in drafts for line in promotion.advice(each)]
    parts = {
        "Public; anyone who reaches the gateway can open:": [f"  {name}.<slipway_domain>" for name in public],
        _OPEN: list(_questions(drafts)),
        "Guessed, and marked in score.yaml:": guesses,
        "Set these secrets; their values were not copied:": _secrets(drafts, environment),
        "Check before you deploy:": list(_listed([each for each in found.notes if each.matters])),
        "Not carried over, or changed:": list(_listed([each for each in found.notes if not each.matters])),
        "Before a promotion: the gate `tested` asks for a test result.": tests,
        "init only reads files, so it may have missed something. Ask yourself:": _UNSEEN if found.new else [],
    }
    return (line for title, lines in parts.items() if lines for line in ("", title, *lines))


def _secrets(drafts: Sequence[Draft], environment: str) -> list[str]:
    names = [shlex.join((draft.name, name)) for draft in drafts for name in score_text.to_set(draft)]
    return [f"  ./slipway {environment} secret set {name}" for name in names]


def _questions(drafts: Sequence[Draft]) -> Iterator[str]:
    for draft in drafts:
        for question in draft.questions:
            yield f"  {draft.name}: {question.text} ({question.topic.value})"
            yield f"    because {question.evidence}"
            yield from (f"    {_answer(answer)}" for answer in question.answers)


def _listed(notes: Sequence[Note]) -> Iterator[str]:
    """List notes by their places, and give a reason once for all that share it."""

    def position(note: Note) -> tuple[bool, str, int]:
        found = re.fullmatch(r"(.*):([0-9]+)", note.where)
        return (False, found[1], int(found[2])) if found else (True, note.where, 0)

    reasons: dict[tuple[str, str], list[str]] = {}
    for note in sorted(notes, key=position):
        reasons.setdefault((note.why, note.instead), []).append(f"{note.where}: {note.what}".removeprefix(": "))
    for (why, instead), places in reasons.items():
        yield from (f"  {each}, and" for each in places[:-1])
        yield f"  {places[-1]}: {why}"
        yield from [f"    -> {instead}"] if instead else []


def _next(found: plan.Plan, environment: str, check: bool) -> str:
    if not found.new and not found.edit:
        return "Nothing changed."
    return "Next: the same command without --check" if check else f"Next: ./slipway {environment} deploy"
