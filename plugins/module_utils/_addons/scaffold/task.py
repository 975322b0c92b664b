# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module ``project``."""

from __future__ import annotations

import os
import shlex
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold import (
    aws,
    commits,
    direction,
    generated,
    jobs,
    lock,
    names,
    pins,
    reservation,
    trust,
    upgrade,
)
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.files import LAST, File, files, small
from ansible_collections.slipway.platform.plugins.module_utils._base import files as _files
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._base.own_version import version_of
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import CheckModeMessage, Progress

_MADE = {
    "all": "a new project: the service {}, the environments local, dev, stage and prod, and pipelines",
    "local": "a new project: the service {}, and the environment local",
    "aws": "the environments dev, stage and prod with the services of local, and pipelines for GitLab and GitHub",
}


@dataclass(frozen=True)
class Result:
    """``files``: those that were written, or would be in check mode. ``kept``: files that were there with another content."""

    path: str
    files: list[str]
    kept: list[str]
    diff: list[dict[str, str]] = field(default_factory=list)
    steps: list[str] = field(default_factory=list)

    @property
    def changed(self) -> bool:
        return bool(self.files)


def project(params: dict[str, Any], check_mode: bool, progress: Progress, started: Started) -> Result:
    if not params["path"]:
        raise InvalidInput("name the folder of the project, such as -e path=shop")
    folder = (started.folder / params["path"]).resolve()
    if params.get("upgrade"):
        return _upgraded(folder, params, check_mode, progress, started.collection)
    return _created(folder, params, check_mode, progress, started)


def _created(folder: Path, params: dict[str, Any], check_mode: bool, progress: Progress, started: Started) -> Result:
    """Write the files that are missing. Never change one that exists, and write nothing into a project."""
    kind = params.get("environments") or "all"
    last = aws.LAST if kind == "aws" else LAST
    if os.path.lexists(folder / last):
        progress(f"{folder} already has {'prod' if kind == 'aws' else 'a project'} (its {last}), so nothing is written")
        return Result(str(folder), [], [])
    repository = trust.read(params)
    name = names.check(params["service"] or folder.name, bool(params["service"]))
    pin = pins.commit(started.collection, params.get("commit", ""))
    template = files(started.collection, name)
    wanted = _chosen(_whole(template, repository, pin), kind, folder, params)
    if blocked := next(_blocked(folder, wanted), None):
        raise InvalidInput(f"{blocked} is a file, and the project needs a folder there: rename it, or choose another path", path=str(blocked))
    if kind != "aws":
        wanted = reservation.filled(wanted, name, reservation.choose(folder, reserve=not check_mode))
    missing = [file for file in wanted if not os.path.lexists(folder / file.path)]
    kept = [file.path for file in wanted if file not in missing and not _same(folder / file.path, file)]
    missing = [*_changed_lock(folder, template, wanted, kept, started.collection), *missing]
    if not check_mode:
        write(folder, missing)
    made = _MADE[kind].format(name)
    progress(CheckModeMessage(f"{folder} would get {made}") if check_mode else f"{folder} has {made}")
    for line in (*_notes(kind, kept, repository, pin), *(() if check_mode else _next_steps(folder, started, kind))):
        progress(line)
    return Result(str(folder), [file.path for file in missing], kept, [diff(file) for file in missing])


def _whole(template: list[File], repository: Mapping[str, Any], pin: str) -> list[File]:
    pinned = (pins.with_commit(each, pin) for each in template)
    return [*jobs.policies(jobs.Origin(**repository)), *pinned]


def _changed_lock(
    folder: Path,
    template: list[File],
    wanted: list[File],
    kept: list[str],
    collection: Path,
) -> list[File]:
    """Return the project's lock, if it lacks files that this run writes. The ``kept`` ones don't get into it."""
    locked, current = lock.read(folder), generated.entries(template)
    if not (folder / LAST).exists():
        locked = replace(locked, version=version_of(collection), edition=generated.edition(current))
    added = {file.path: current[file.path] for file in wanted if file.path in current and file.path not in kept}
    written = replace(locked, entries={**locked.entries, **added}).file()
    return [written] if written.text != lock.text_of(folder / lock.PATH) else []


def _upgraded(folder: Path, params: dict[str, Any], check_mode: bool, progress: Progress, collection: Path) -> Result:
    repository, template = trust.read(params), files(collection, "hello")
    pin = pins.commit(collection, params.get("commit", ""))
    edition = generated.edition(generated.entries(template))
    installed = direction.Installed(collection, version_of(collection), edition, pin)
    planned = upgrade.plan(folder, upgrade.Request(template, installed, repository, bool(params.get("downgrade"))))
    steps = list(upgrade.steps(folder, planned, pin))
    if not check_mode:
        upgrade.refuse_loss(folder, planned)
        write(folder, planned.written)  # the lock is the last one, and says that all is done
    after = {each.path: each.text for each in planned.written}
    for line in _outcome(planned, check_mode):
        progress(line)
    for line in (*(() if pin else pins.UNKNOWN), *(["Next:"] if steps else []), *(f"  {each}" for each in steps)):
        progress(line)
    shown = [diff(File(path, after[path])) | {"before": text} for path, text in planned.before.items()]
    if not check_mode:
        upgrade.refuse_conflicts(planned, changed=bool(planned.before), steps=steps)
    return Result(str(folder), list(planned.before), planned.foreign, shown, steps)


def _outcome(planned: upgrade.Plan, check_mode: bool) -> Iterator[str]:
    """Yield a line about each file, and one about the whole."""
    for path, text in planned.before.items():
        if path.removesuffix(upgrade.PROPOSED) not in planned.conflicts:
            yield f"{path}: {'outdated' if text else 'missing'}"
    for path in planned.conflicts:
        yield f"{path}: stays as it is, since your changes conflict with Slipway's"
    yield from upgrade.notes(planned)
    counted = f"{len(planned.before)} files"
    done = CheckModeMessage(f"{counted} would be upgraded") if check_mode else f"{counted} are upgraded"
    if not planned.conflicts:
        yield done if planned.before else "all generated files and pins are current"


def _chosen(whole: list[File], kind: str, folder: Path, params: Mapping[str, Any]) -> list[File]:
    if kind == "aws":
        return aws.added(whole, folder, params["services"])
    if kind == "local" and trust.read(params):
        raise InvalidInput("only a pipeline needs the repository: give its options to ./slipway local add-aws instead")
    return small(whole) if kind == "local" else whole


def _notes(kind: str, kept: Sequence[str], repository: Mapping[str, str], pin: str) -> Iterator[str]:
    if not pin and kind != "aws":
        yield from pins.UNPINNED
    if kept:
        yield f"kept as they were: {', '.join(kept)}"
    if kind != "local":
        yield from trust.notes(repository)


def _blocked(folder: Path, wanted: Sequence[File]) -> Iterator[Path]:
    """Yield the files that are in the way of a folder."""
    for file in wanted:
        yield from (above for above in (folder / file.path).parents if os.path.lexists(above) and not above.is_dir())


def _same(path: Path, file: File) -> bool:
    if file.link or path.is_symlink():
        return file.link and path.is_symlink() and str(path.readlink()) == file.text
    return path.is_file() and path.read_bytes() == file.text.encode()


def write(folder: Path, missing: Sequence[File]) -> None:
    try:
        for file in missing:
            path = folder / file.path
            path.parent.mkdir(parents=True, exist_ok=True)
            if file.link:
                path.symlink_to(file.text)
            else:
                _files.write(path, file.text, file.mode)
    except OSError as error:
        raise InvalidInput(f"{error.filename or folder} can't be written: {error.strerror}; correct that, and run the same command again") from error


def diff(file: File) -> dict[str, str]:
    return {"before_header": file.path, "after_header": file.path, "before": "", "after": f"-> {file.text}\n" if file.link else file.text}


def _next_steps(folder: Path, started: Started, kind: str) -> Iterator[str]:
    yield "Next:"
    if kind == "aws":
        yield "  name your accounts and domains in inventories/nonprod.yml and inventories/*/group_vars/all.yml"
        yield "  add there the other settings of local's services: variables, hosts, secrets and resources"
        yield "  ./slipway dev deploy --check"
        return
    if folder != started.folder.resolve():
        yield f"  cd {shlex.quote(os.path.relpath(folder, started.folder))}"
    yield from (f"  {command}" for command in commits.first(folder))
    yield "  pip install --requirement requirements.txt"
    yield "  ./slipway local deploy"
