# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which files ``init`` writes, check them as the first run will, and write them."""

from __future__ import annotations

import os
import re
import stat
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import application, inventory, score_text
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.choices import Choices
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Data, Draft, Note, Project, label
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Folder, joined
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.passwords import MARK, unmarked
from ansible_collections.slipway.platform.plugins.module_utils._base import files
from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import parse
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import refuse
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import inputs, service_info
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.questions import Answer, Question
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.validate import FILE_NAME


@dataclass(frozen=True)
class Plan:
    """``new``: texts by path, in the order in which to write them. ``kept``: files that exist.

    ``edit``: the inventory's file and its new text. Without it, people add the ``items``.
    ``drafts``: the services whose score.yaml is that of init.
    """

    new: dict[Path, str]
    kept: list[Path]
    items: list[Data]
    edit: tuple[Path, str] | None
    notes: list[Note]
    drafts: list[Draft]


Ask = Callable[[str, Question], Answer | None]
"""Puts the question about a service to a person, who may leave it open."""


def make(project_dir: Path, environment: Path | None, named: Path, choices: Choices, ask: Ask | None = None) -> Plan:
    """Raise ``InvalidInput`` if anything is wrong. ``environment``: the inventory that gets the services."""
    if not os.path.isdir(named):  # noqa: PTH112 - also takes a name that is too long
        raise InvalidInput(f"{named} is no folder; name the one with the compose file, Dockerfile, Procfile or source")
    if choices.name and label(choices.name) != choices.name:
        raise InvalidInput(f"--name takes 2 to 30 of a-z, 0-9 and -, and a letter first, such as {label(choices.name)}")
    project = Project(Folder(named.resolve()), choices)
    try:
        drafts = application.describe(project)
        for draft in drafts:
            _hide_passwords(draft)
        planned = _plan(project_dir, environment, project, drafts)
        if not ask or not any(draft.questions for draft in planned.drafts):  # nobody answers for a refused result
            return planned
        for draft in drafts:
            if not project.folder.has(joined(draft.folder, FILE_NAME)):
                _answer(draft, ask, partial(_plan, project_dir, environment, project, drafts))
        return _plan(project_dir, environment, project, drafts)
    except InvalidInput as error:
        raise InvalidInput(_public(project, error.message)) from None


def _hide_passwords(draft: Draft) -> None:
    hide = partial(_public, draft.project)
    draft.questions = [replace(asked, text=hide(asked.text), evidence=hide(asked.evidence)) for asked in draft.questions]
    draft.guesses = [replace(guess, what=hide(guess.what), why=hide(guess.why)) for guess in draft.guesses]


def _answer(draft: Draft, ask: Ask, check: Callable[[], Plan]) -> None:
    """An answer with work left to do keeps its question open, and becomes its only one."""
    unanswered = []
    for question in draft.questions:
        answer = ask(draft.name, question)
        if answer is None or not _take(draft, question, answer, check):
            unanswered.append(question)
        elif answer.do:
            unanswered.append(replace(question, answers=(replace(answer, lines={}),)))
    draft.questions = unanswered


def _take(draft: Draft, question: Question, answer: Answer, check: Callable[[], Plan]) -> bool:
    """Add an answer, unless the first check refuses it. So it can't cost the others."""
    draft.answers.append(answer)
    try:
        if answer.lines:
            check()
    except InvalidInput:
        draft.answers.pop()
        why = f"stays open, because the lines of `{answer.text}` do not fit the rest of score.yaml"
        draft.ask("", question.text, why, "add them by hand; the next run names the conflict")
        return False
    return True


def _plan(project_dir: Path, environment: Path | None, project: Project, drafts: Sequence[Draft]) -> Plan:
    folder = project.folder
    old = {each: folder.text(file) for each in drafts if folder.has(file := joined(each.folder, FILE_NAME))}
    same = [each for each in drafts if old.get(each) in (None, score_text.text(each))]
    items = [_item(project_dir, each, each in same) for each in drafts]
    new = _files(folder, [each for each in drafts if each not in old])
    _check(project_dir, items, new, any(each.awaits_changes for each in same))
    listing = inventory.find(environment) if environment else None
    missing = [each for each in items if not _is_listed(project_dir, listing.items if listing else [], each)]
    text = inventory.added(listing, missing) if listing and missing else ""
    return Plan(
        new,
        [folder.path(joined(each.folder, FILE_NAME)) for each in old],
        missing,
        (listing.path, text) if listing and text else None,
        _notes(project) if same else [],  # a score.yaml of the team may have settled them
        same,
    )


def _files(folder: Folder, drafts: Sequence[Draft]) -> dict[Path, str]:
    new = {folder.path(name): text for each in drafts for name, text in each.files.items()}
    new |= {folder.path(joined(each.folder, FILE_NAME)): score_text.text(each) for each in drafts}
    if unknown := MARK.search("".join(new.values())):
        raise InvalidInput(f"a path or name needs the variable {unknown[1]}; set it in .env, or write its value")
    return new


def _notes(project: Project) -> list[Note]:
    notes = dict.fromkeys(project.notes)
    return [replace(each, what=_public(project, each.what), instead=_public(project, each.instead)) for each in notes]


def _public(project: Project, text: str) -> str:
    """Messages name keys, paths and hosts. Should a password be a part of one, it is not shown either."""
    return unmarked(project.hidden.pattern().sub("...", text))


def _item(project_dir: Path, draft: Draft, is_ours: bool) -> Data:
    path, name = draft.project.folder.path(draft.folder), draft.name
    if not is_ours:
        file = joined(draft.folder, FILE_NAME)
        document, problems = parse(draft.project.folder.text(file), file)
        if problems or not document:
            raise refuse(problems)
        metadata = document.data.get("metadata") if isinstance(document.data, dict) else None
        name = str(metadata.get("name")) if isinstance(metadata, dict) else name
    project = project_dir.resolve()
    near = path.is_relative_to(project.parent) and project.parent.name  # such as ../shop, which a team can share
    source = os.path.relpath(path, project) if near or path.is_relative_to(project) else str(path)
    if re.search(r"\{[{%#]|\A~|\.ya?ml\Z", source):
        raise InvalidInput(f"an inventory would take {source} for a template, a home or a file; rename the folder")
    return {"name": name, "source": source, **draft.item}


def _check(project_dir: Path, items: Sequence[Data], new: dict[Path, str], awaits_changes: bool) -> None:
    """``awaits_changes``: the notes name refusals in the team's own manifests, which only the team can change."""
    try:
        paths = [inputs.score_file(each["source"], project_dir) for each in items]
        unwritten = {path: new[path.resolve()] for path in paths if path.resolve() in new}
        service_info.gather(items, "check", "localhost", project_dir, unwritten=unwritten)
    except InvalidInput as error:
        refused = [Path(problem["file"]).name for problem in error.facts.get("problems", ())]
        if awaits_changes and refused and FILE_NAME not in refused:
            return
        hint = "Change that part of the application, or leave its service out with --skip"
        raise InvalidInput(
            f"nothing is written, because the first check would refuse it: {error.message}\n{hint}",
        ) from None


def _is_listed(project_dir: Path, listed: Sequence[Data], item: Data) -> bool:
    def file(each: Data) -> str:
        return os.path.realpath(inputs.score_file(str(each.get("source")), project_dir))

    if any(file(each) == file(item) for each in listed):
        return True
    for other in (each for each in listed if each.get("name") == item["name"]):
        if "{{" not in str(other.get("source")):
            raise InvalidInput(
                f"the inventory has another service {item['name']}, in {other.get('source')}; add --name NAME",
            )
        return True
    return False


def lacking(project_dir: Path, plan: Plan, others: Mapping[str, Path]) -> list[str]:
    """Return the environments that may not get the plan's items: they neither share the edited list nor have them."""
    if not plan.items:
        return []
    edited = plan.edit[0] if plan.edit else None
    wanted = {item["name"] for item in plan.items}
    listings = {name: inventory.find(project_dir / folder) for name, folder in others.items()}

    def gets_them(listing: inventory.Listing) -> bool:
        return listing.path == edited or wanted <= {str(item.get("name")) for item in listing.items}

    return [name for name, listing in listings.items() if not (listing and gets_them(listing))]


def apply(plan: Plan) -> None:
    """The inventory comes last, and score.yaml after its Containerfile. So a repeated run completes a broken one."""
    try:
        for path, text in plan.new.items():
            path.parent.mkdir(parents=True, exist_ok=True)
            files.write(path, text, 0o644)
        if plan.edit:
            files.write(*plan.edit, stat.S_IMODE(plan.edit[0].stat().st_mode))
    except OSError as error:
        raise CommandFailed(
            f"{error.filename} can't be written: {error.strerror}; remove the cause, and repeat",
        ) from None
