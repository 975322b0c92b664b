# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the files of a project that an earlier Slipway wrote, and the steps that their new texts need.

The project's ``slipway.lock`` has a hash of each file as Slipway makes it. So a file that the user has changed or
deleted stays as it is until Slipway's own text changes. Inventories and services belong to the user.
"""

from __future__ import annotations

import hashlib
import os
import re
from collections.abc import Container, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_file
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._environment.scaffold import jobs, pins, reservation, trust
from ansible_collections.slipway.platform.plugins.module_utils._environment.scaffold.files import DOCUMENTATION, GUESTS, LAST, ON_AWS, File
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import source

LOCK = "slipway.lock"
_IAM, _VAULT = "inventories/iam/", "inventories/vault/"
# The beginning of a generated file's path, and the path that shows that a project uses such files.
_USED = {
    "slipway": LAST,
    ".gitattributes": LAST,
    "scripts/": "scripts/deliver",
    ".github/": jobs.WORKFLOW,
    ".gitlab-ci.yml": ".gitlab-ci.yml",
    _IAM: "scripts/deliver",
    _VAULT: "scripts/deliver",
}
_PLAYBOOKS, _SCENARIO = ("site.yml", "promote.yml", "certificates.yml"), "molecule/default/"
_MAIN = jobs.Origin().branch
_OBSOLETE = (f"{_IAM}nonprod/trust-github.json", f"{_IAM}nonprod/trust-gitlab.json")
_STEPS = {
    pins.PACKAGES: f"pip install --requirement {pins.PACKAGES}",
    pins.COLLECTIONS: f"ansible-galaxy collection install --force --requirements-file {pins.COLLECTIONS}",
    _IAM: f"before you merge, create or update the roles on AWS: {DOCUMENTATION}/start/upgrade.md#upgrade-the-pipelines-roles",
    _VAULT: f"if you use Vault, write its roles again: {DOCUMENTATION}/environments/secret-stores.md#log-in",
    ".gitlab-ci.yml": f"on GitLab, let those who tag set variables: {DOCUMENTATION}/deliver/pipelines.md#tags-are-data",
}


@dataclass(frozen=True)
class Plan:
    """``before``: the text of each file that is written or removed; "" for a new one.

    ``left_behind``: the user's own policies and roles that trust another branch.
    """

    written: list[File]
    removed: list[str]
    before: dict[str, str]
    left_behind: list[str]


def lock(template: Sequence[File], branch: str = _MAIN) -> File:
    """Return the lock for the files of a project. It names the branch, so that a change of it can be told."""
    generated = [each for each in (*template, *jobs.policies(jobs.Origin())) if each.path.startswith(tuple(_USED))]
    lines = sorted(f"{each.path} {hashlib.sha256(each.text.encode()).hexdigest()[:16]}\n" for each in generated)
    lines += [f"branch {branch}\n"] if branch != _MAIN else []
    return File(LOCK, "".join(["# ./slipway local upgrade knows outdated files by these hashes.\n", *lines]))


def written_branch(folder: Path) -> str:
    """Return the branch that the generated files had when Slipway last wrote them."""
    found = re.search(r"^branch ([\w./-]+)$", _text(folder / LOCK), re.MULTILINE)
    return found[1] if found else _MAIN


def plan(folder: Path, template: Sequence[File], origin: jobs.Origin, pin: str, renamed: bool) -> Plan:
    """``renamed``: options name the repository, so the trust policies are written in any case."""
    if not (folder / LAST).exists():
        raise InvalidInput(f"{folder} has no {LAST}, so it is no project: run ./slipway local upgrade in yours")
    if (folder / "galaxy.yml").exists():
        raise InvalidInput(f"{folder} is a collection, not a project: upgrade a checkout of Slipway with git pull")
    new_lock, old_lock = lock(template, origin.branch), _text(folder / LOCK).splitlines()
    current, known = _paths({*new_lock.text.splitlines()} & {*old_lock}), _paths(old_lock)
    policies = list(jobs.policies(origin))
    current -= {each.path for each in policies if renamed}
    current -= _left_behind(folder, current, origin.branch)
    wanted = [
        replace(each, text=each.text.replace("branches: [main]", f"branches: [{origin.branch}]"))
        for each in (*template, *policies)
        if _is_used(folder, each.path) and each.path not in current
        if each.path not in known or os.path.lexists(folder / each.path)
    ]
    wanted += _missing_starters(folder, template)
    wanted += [*_pinned(folder, template, pin), *([new_lock] if _is_used(folder, "scripts/") else [])]
    written = [each for each in wanted if each.text != _text(folder / each.path)]
    removed = [path for path in _OBSOLETE if (folder / path).exists()]
    before = {path: _text(folder / path) for path in (*(each.path for each in written), *removed)}
    return Plan(written, removed, before, _of_other_branches(folder, before, origin.branch))


def refuse_loss(folder: Path, planned: Plan) -> None:
    """Raise ``Conflict`` unless git can bring back each text that would be replaced. Pins lose only comments."""
    after = {each.path: each.text for each in planned.written if each.path in (pins.COLLECTIONS, pins.PACKAGES)}
    comments = {path: re.findall(r"(?<!\S)#.*", planned.before[path]) for path in after}
    merged = (LOCK, *(path for path, text in after.items() if all(each in text for each in comments[path])))
    replaced = [path for path, text in planned.before.items() if text and path not in merged]
    top = source.repository(folder) if replaced else None
    changed = {top / each for each in source.uncommitted(folder)} if top else set()
    tracked = source.tracked(folder) if top else ()
    if unsafe := ", ".join(path for path in replaced if folder / path in changed or path not in tracked):
        raise Conflict(f"nothing is written, since git could not bring back {unsafe}: commit these files first")


def steps(folder: Path, planned: Plan, pin: str) -> Iterator[str]:
    """Yield the steps that are left to people."""
    if planned.before:
        yield "git diff: put back your own changes to these files"
    if pins.COLLECTIONS in planned.before and not pin:
        yield f"write the installed Slipway's commit into {pins.COLLECTIONS}, or the next steps replace it"
    if planned.left_behind:
        yield f"write your default branch into {printable(', '.join(planned.left_behind))}, which trust another one"
    others = _unknown_to_pipelines(folder)
    if others and any(path.startswith((_IAM, "scripts/")) for path in planned.before):
        yield f"the new files know only {', '.join(ON_AWS)}: adapt pipelines, scripts and trust policies for {others}"
    yield from (step for begin, step in _STEPS.items() if any(path.startswith(begin) for path in planned.before))
    for name in ON_AWS if (folder / "scripts/deliver").exists() else ():
        settings = "".join(map(_text, sorted(folder.glob(f"inventories/{name}/group_vars/*.yml"))))
        if "role/slipway-deliver" in settings and f"role/slipway-deliver-{name}" not in settings:
            yield f"add the role slipway-deliver-{name} to eks_access of {name} as an admin, and deploy that first"
        if "cluster_provider: eks" in settings and "eks_addon_upgrades" not in settings:
            yield f"to pin the add-ons of {name}, set eks_addon_upgrades and observability_addon_upgrades to false"
    if planned.before:
        yield f"read what else you must do: {DOCUMENTATION}/start/upgrade.md"
        yield "run ./slipway ENVIRONMENT deploy --check"


def _missing_starters(folder: Path, template: Sequence[File]) -> Iterator[File]:
    """Yield the playbooks and the scenario that the project lacks. Once there, they belong to the user."""
    inventory = _text(folder / reservation.INVENTORY)
    has_own_scenario = os.path.lexists(folder / _SCENARIO / "molecule.yml")
    for file in template:
        is_of_scenario = file.path.startswith(_SCENARIO) or file.path == "requirements-test.txt"
        is_wanted = bool(inventory) and not has_own_scenario if is_of_scenario else file.path in _PLAYBOOKS
        if is_wanted and not os.path.lexists(folder / file.path):
            yield reservation.beside_local(file, inventory)


def _paths(lines: Iterable[str]) -> set[str]:
    return {line.split(" ")[0] for line in lines}


def _of_other_branches(folder: Path, written: Container[str], branch: str) -> list[str]:
    roles = (str(path.relative_to(folder)) for top in (_IAM, _VAULT) for path in sorted((folder / top).rglob("*.json")))
    return [path for path in roles if path not in written and trust.branches(_text(folder / path)) - {branch}]


def _left_behind(folder: Path, paths: Iterable[str], branch: str) -> set[str]:
    """A file that still trusts a former branch would let in whoever creates it again."""
    former = {_MAIN, written_branch(folder)} - {branch}
    return {path for path in paths if former & trust.branches(_text(folder / path))}


def _unknown_to_pipelines(folder: Path) -> str:
    names = {path.parent.name for path in (*folder.glob("inventories/*/hosts*"), *folder.glob(f"{_IAM}*/trust-*"))}
    return printable(", ".join(sorted(names - {*ON_AWS, *GUESTS, "local", "nonprod"})))


def _pinned(folder: Path, template: Sequence[File], pin: str) -> Iterator[File]:
    for each in template:
        own = _text(folder / each.path) if each.path in (pins.COLLECTIONS, pins.PACKAGES) else ""
        if own and each.path == pins.PACKAGES:
            yield replace(each, text=pins.packages(own, each.text))
        elif own:
            yield replace(each, text=pins.collections(own, pins.with_commit(each, pin).text, pin))


def _is_used(folder: Path, path: str) -> bool:
    return any(path.startswith(begin) and (folder / sign).exists() for begin, sign in _USED.items())


def _text(path: Path) -> str:
    return read_file(path, KEPT).decode(errors="replace").replace("\r\n", "\n") if path.is_file() else ""
