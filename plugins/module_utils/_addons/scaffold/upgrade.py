# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the generated files of a project that are outdated, and the steps that their new texts need.

Only a file that Slipway wrote is renewed, and only if Slipway's text of it has changed. A deleted file stays deleted.
Inventories and services belong to the user.
"""

from __future__ import annotations

import os
import re
from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold import (
    direction,
    generated,
    jobs,
    lock,
    pins,
    trust,
)
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.direction import Installed
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.files import DOCUMENTATION, GUESTS, LAST, ON_AWS, File
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.generated import IAM, PINS, SCRIPTS, VAULT, Authorship
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.lock import Entry, Lock, text_of
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.merging import Lost, Marks
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import source

PROPOSED = ".new"
"""The ending of Slipway's text beside a file with a conflict. The conflict is open for as long as that text is there."""
_SECRET = re.compile(
    r"""://[^/\s]+@|[\w+-]{32}|(?:passw|secret|token|credential|_key|apikey|bearer)\w*["']?(?:\s*[:=](?!=)|\s+\S)""",
    re.IGNORECASE,
)
_STEPS = {
    pins.PACKAGES: f"pip install --requirement {pins.PACKAGES}",
    pins.COLLECTIONS: f"ansible-galaxy collection install --force --requirements-file {pins.COLLECTIONS}",
    IAM: f"before you merge, create or update the roles on AWS: {DOCUMENTATION}/start/upgrade.md#upgrade-the-pipelines-roles",
    VAULT: f"if you use Vault, write its roles again: {DOCUMENTATION}/environments/secret-stores.md#log-in",
    ".gitlab-ci.yml": f"on GitLab, let those who tag set variables: {DOCUMENTATION}/deliver/pipelines.md#tags-are-data",
}


@dataclass(frozen=True)
class Request:
    """``repository``: the options that name it; the trust policies are then written in any case."""

    template: Sequence[File]
    installed: Installed
    repository: Mapping[str, Any]
    downgrade: bool


@dataclass
class Plan:
    """``before``: the text of each file that is written; "" for a new one.

    ``left_behind``: the user's own policies and roles that trust another branch. ``foreign``: files of the team in the
    place of Slipway's. ``merged``: files that keep changes of the team. ``lost``: the team's lines that a new text lacks.
    ``conflicts``: the files that stay as they are for that reason.
    """

    written: list[File] = field(default_factory=list)
    before: dict[str, str] = field(default_factory=dict)
    left_behind: list[str] = field(default_factory=list)
    foreign: list[str] = field(default_factory=list)
    merged: list[str] = field(default_factory=list)
    lost: dict[str, Sequence[Lost]] = field(default_factory=dict)
    conflicts: list[str] = field(default_factory=list)
    differing: list[pins.Differing] = field(default_factory=list)


def plan(folder: Path, request: Request) -> Plan:
    if not (folder / LAST).exists():
        raise InvalidInput(f"{folder} has no {LAST}, so it is no project: run ./slipway local upgrade in yours")
    if (folder / "galaxy.yml").exists():
        raise InvalidInput(f"{folder} is a collection, not a project: upgrade a checkout of Slipway with git pull")
    locked, installed = lock.read(folder), request.installed
    present = trust.found_in(folder, locked.branch)
    origin = replace(present, **request.repository)
    origins = (origin, present, replace(present, branch=locked.branch))
    current = generated.entries(request.template)
    authorship = Authorship(folder, locked, current, origins)
    former = _checked_direction(authorship, request)
    planned = Plan()
    entries = _plan_generated(planned, authorship, request, origin) | _plan_pins(planned, authorship, request)
    planned.written = list(_sparing(planned, authorship))
    planned.conflicts = [path for path in entries if path in planned.lost or (folder / f"{path}{PROPOSED}").exists()]
    planned.written.append(Lock(entries, origin.branch, installed.version, installed.edition, former).file())
    planned.written = [file for file in planned.written if file.text != text_of(folder / file.path)]
    planned.before = {file.path: text_of(folder / file.path) for file in planned.written}
    planned.left_behind = _of_other_branches(folder, planned.before, origin.branch)
    return planned


def _sparing(planned: Plan, authorship: Authorship) -> Iterator[File]:
    """Yield the files to write. One that would lose a change of the team, or still has a conflict, gets a neighbour."""
    for file in planned.written:
        proposed = replace(file, path=file.path + PROPOSED)
        if not (authorship.folder / proposed.path).exists():
            yield proposed if file.path in planned.lost else file
        elif authorship.locked.entries.get(file.path) != authorship.current[file.path]:  # else people may be editing it
            yield proposed


def _checked_direction(authorship: Authorship, request: Request) -> tuple[str, ...]:
    """Refuse to go back unasked. Return the editions and commits that the project has left afterwards."""
    folder, locked = authorship.folder, authorship.locked
    direction.refuse_other_pin(request.installed)
    if request.downgrade:
        return ()
    pinned = pins.of_slipway(text_of(folder / pins.COLLECTIONS)) if _has_pins(authorship, pins.COLLECTIONS) else ""
    tested = next(file.text for file in request.template if file.path == pins.PACKAGES)
    written = locked.entries.get(pins.PACKAGES, Entry("")).marks
    lowered = pins.lowered(text_of(folder / pins.PACKAGES), tested, written)
    direction.refuse_going_back(request.installed, locked, pinned, lowered)
    return direction.former(request.installed, locked, pinned)


def _plan_generated(planned: Plan, authorship: Authorship, request: Request, origin: jobs.Origin) -> dict[str, Entry]:
    """Add the pipelines, scripts and policies. Return the entries of those that are Slipway's afterwards."""
    folder, locked = authorship.folder, authorship.locked
    files = [file for file in (*request.template, *jobs.policies(origin)) if generated.is_generated(file.path)]
    bases = _bases(authorship, [file.path for file in files])
    stale = _left_behind(folder, bases, {lock.MAIN, locked.branch} - {origin.branch})
    stale |= set(filter(generated.is_trust, bases)) if request.repository else set()
    entries = {}
    for sample in files:
        file = replace(sample, text=sample.text.replace("branches: [main]", f"branches: [{origin.branch}]"))
        path, entry = file.path, locked.entries.get(file.path, Entry(""))
        is_current = entry.digest == authorship.current[path].digest and path not in stale
        exists, is_listed = os.path.lexists(folder / path), path in locked.entries
        if not _matters(path, exists, bases, locked):
            continue
        if exists and is_listed and not authorship.written(path):
            # Nothing tells Slipway's old lines from the team's, so the whole file is a conflict.
            planned.written.append(file)
            planned.lost[path] = ()
            entries[path] = authorship.current[path]
            continue
        # The team's text in the place of a current file needs no word until Slipway's text changes.
        if exists and path not in bases and not (is_current and entry.marks):
            planned.foreign.append(path)
            continue
        if path in bases and not is_current:
            planned.written.append(_renewed(planned, authorship, file, bases[path]))
        if not exists and not is_listed:
            planned.written.append(file)
        entries[path] = authorship.current[path]
    return entries


def _matters(path: str, exists: bool, written: Mapping[str, Marks], locked: Lock) -> bool:
    """Tell whether a project has this file from Slipway, needs it, or has one of its own in the way."""
    if path in locked.entries or path in written or _is_used(path, written):
        return True
    return exists and (_has_pipelines(written) or not locked.entries)  # without a lock, it may be Slipway's


def _bases(authorship: Authorship, paths: Sequence[str]) -> dict[str, Marks]:
    """Return the files of the project that Slipway wrote, each with the text from which it comes."""
    bases = {path: base for path in paths if (base := authorship.base(path)) is not None}
    # Teams fill in the trust policies, and tools lay them out anew.
    for path in filter(generated.is_trust, paths):
        if path in authorship.locked.entries and (authorship.folder / path).is_file():
            bases.setdefault(path, ())
    return bases


def _renewed(planned: Plan, authorship: Authorship, file: File, base: Marks) -> File:
    merged = authorship.renewed(file, base)
    if merged.lost:
        planned.lost[file.path] = merged.lost
    if merged.text != file.text:
        planned.merged.append(file.path)
    return replace(file, text=merged.text)


def _plan_pins(planned: Plan, authorship: Authorship, request: Request) -> dict[str, Entry]:
    """Add the files with versions. Return the entries of those that are Slipway's."""
    entries, pin = {}, request.installed.pin
    for file in (file for file in request.template if file.path in PINS):
        own = text_of(authorship.folder / file.path)
        if not _has_pins(authorship, file.path):
            planned.foreign += [file.path] if own else []
            continue
        if "\N{REPLACEMENT CHARACTER}" in own:
            raise InvalidInput(f"{file.path} is not UTF-8, so an upgrade would damage it: save it as UTF-8")
        written = authorship.written(file.path)
        if file.path == pins.PACKAGES:
            pinned = pins.packages(own, file.text, written, request.downgrade)
        else:
            pinned = pins.collections(own, pins.with_commit(file, pin).text, pin, written, request.downgrade)
        planned.written.append(replace(file, text=pinned.text))
        planned.lost |= {file.path: pinned.lost} if pinned.lost else {}
        planned.differing += pinned.differing
        entries[file.path] = authorship.current[file.path]
    return entries


def _has_pins(authorship: Authorship, path: str) -> bool:
    """Tell whether a list of requirements is Slipway's. That of an application may have the same name."""
    text = text_of(authorship.folder / path).lower()
    return bool(text) and (path in authorship.locked.entries or "slipway" in text)


def refuse_loss(folder: Path, planned: Plan) -> None:
    """Raise ``Conflict`` unless git can bring back each text that would be replaced."""
    harmless = (lock.PATH, *PINS)
    replaced = [path for path, text in planned.before.items() if text and path not in harmless]
    top = source.repository(folder) if replaced else None
    changed = {top / each for each in source.uncommitted(folder)} if top else set()
    tracked = source.tracked(folder) if top else ()
    if unsafe := ", ".join(path for path in replaced if folder / path in changed or path not in tracked):
        raise Conflict(f"nothing is written, since git could not bring back {unsafe}: commit these files first")


def steps(folder: Path, planned: Plan, pin: str) -> Iterator[str]:
    """Yield the steps that are left to people."""
    yield from _steps_for_own_lines(planned)
    if pins.COLLECTIONS in planned.before and not pin:
        yield f"write the installed Slipway's commit into {pins.COLLECTIONS}, or the next steps replace it"
    if planned.left_behind:
        yield f"write your default branch into {printable(', '.join(planned.left_behind))}, which trust another one"
    others = _unknown_to_pipelines(folder)
    if others and any(path.startswith((IAM, "scripts/")) for path in planned.before):
        yield f"the new files know only {', '.join(ON_AWS)}: adapt pipelines, scripts and trust policies for {others}"
    yield from (step for begin, step in _STEPS.items() if any(path.startswith(begin) for path in planned.before))
    if planned.before:
        yield f"read the breaking changes, and how to protect your data: {DOCUMENTATION}/start/upgrade.md"
        yield "run ./slipway ENVIRONMENT deploy --check"


def _steps_for_own_lines(planned: Plan) -> Iterator[str]:
    for path, lines in planned.lost.items():
        yield from (f"{path}: {_put_back(line)}" for line in lines)
    for path in planned.conflicts:
        yield f"edit {path}{PROPOSED} until it has all that you need, then: mv {path}{PROPOSED} {path}"
    if merged := [path for path in planned.merged if path in planned.before]:
        yield f"git diff: check that your changes still fit into {', '.join(merged)}"


def refuse_conflicts(planned: Plan, **facts: Any) -> None:
    if planned.conflicts:
        cause = f"{', '.join(planned.conflicts)} can't be upgraded without losing your changes"
        remedy = f"Slipway's text is beside each, in a file that ends in {PROPOSED}. Merge the two, and remove that file"
        raise Conflict(f"{cause}. {remedy}", **facts)


def notes(planned: Plan) -> Iterator[str]:
    """Yield a line about each file and requirement of the team that stays in the place of Slipway's."""
    for path in planned.foreign:
        yield f"{path}: stays as it is, since {lock.PATH} does not say that Slipway wrote it"
    for own in planned.differing:
        yield f"your {_quoted(own.requirement)} stays; Slipway is tested with {own.tested}"


def _put_back(line: Lost) -> str:
    if line.text is None:
        return f"you had removed lines before line {line.number}; remove their new text if you don't need it"
    if line.key_line:
        advice = f"merge your line {line.number} into the key in line {line.key_line}, without repeating that key,"
        return f"{advice} if you still need it: {_quoted(line.text)}"
    return f"put back your line {line.number} if you still need it: {_quoted(line.text)}"


def _quoted(line: str) -> str:
    """A line of the team may have a credential."""
    return "(not shown)" if _SECRET.search(line) else f"`{printable(line.strip())}`"


def _of_other_branches(folder: Path, written: Container[str], branch: str) -> list[str]:
    roles = (str(path.relative_to(folder)) for top in (IAM, VAULT) for path in sorted((folder / top).rglob("*.json")))
    return [path for path in roles if path not in written and trust.branches(text_of(folder / path)) - {branch}]


def _left_behind(folder: Path, paths: Iterable[str], former: set[str]) -> set[str]:
    """A file that still trusts a former branch would let in whoever creates it again."""
    return {path for path in paths if former & trust.branches(text_of(folder / path))}


def _unknown_to_pipelines(folder: Path) -> str:
    names = {path.parent.name for path in (*folder.glob("inventories/*/hosts*"), *folder.glob(f"{IAM}*/trust-*"))}
    return printable(", ".join(sorted(names - {*ON_AWS, *GUESTS, "local"})))


def _has_pipelines(written: Iterable[str]) -> bool:
    return any(path.startswith((SCRIPTS, IAM)) for path in written)


def _is_used(path: str, written: Mapping[str, Marks]) -> bool:
    """Tell whether a project uses files of this kind. ``written``: those that it has from Slipway."""
    if path.startswith(".github/"):
        return jobs.WORKFLOW in written
    return path in generated.EVERYWHERE or (path != ".gitlab-ci.yml" and _has_pipelines(written))
