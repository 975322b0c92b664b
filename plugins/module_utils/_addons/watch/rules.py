# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide what a changed file needs: nothing, a copy in the pods, a release, or a run of the whole environment."""

from __future__ import annotations

import os
import posixpath
import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from enum import IntEnum
from functools import partial
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.checkout import Listed, listed
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.monitoring_files import FOLDER
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import ignore, source
from ansible_collections.slipway.platform.plugins.module_utils._images.builder.context import Context

_UNREADABLE = (SlipwayError, OSError, ValueError, LookupError, TypeError, AttributeError)
# The build installs packages from these files, so a copy in the pod would have no effect.
_DEPENDENCIES = re.compile(
    r"(?:requirements|constraints).*\.(?:txt|in)|.*[.-]lock(?:b|\.json|\.yaml)?|package\.json|npm-shrinkwrap\.json"
    r"|pyproject\.toml|pylock\.toml|setup\.(?:py|cfg)|Pipfile"
    r"|Gemfile|composer\.json|go\.(?:mod|sum)|pom\.xml|.*\.gradle(?:\.kts)?",
)


class Need(IntEnum):
    """Each step includes those before it."""

    NOTHING = 0
    SYNC = 1
    RELEASE = 2
    DEPLOY = 3


def _never(_name: str) -> bool:
    return False


@dataclass(frozen=True)
class Service:
    """A service in the checkout. All paths are absolute. ``context`` is None if it builds no image.

    ``own``: the files of its description, and those that steer its build. ``synced``: the folder in the container for
    each local one. ``left_out`` and ``migrates`` take a path in the context. ``unnamed_migration``: it has a
    migration without a list of files. ``migration``: its command and arguments; "" if it has none.
    """

    name: str
    score: Path
    context: Path | None
    own: frozenset[Path] = frozenset()
    synced: Mapping[Path, str] = field(default_factory=dict)
    left_out: Callable[[str], bool] = _never
    migrates: Callable[[str], bool] = _never
    unnamed_migration: bool = False
    migration: str = ""

    def need(self, path: Path) -> Need:
        if path == self.score or path.parent == self.score.parent / FOLDER:  # a new database or alert needs its role
            return Need.DEPLOY
        if path in self.own:
            return Need.RELEASE
        if self.context is None or not path.is_relative_to(self.context):
            return Need.NOTHING
        name = str(path.relative_to(self.context))
        if self.left_out(name):
            return Need.NOTHING
        special = _DEPENDENCIES.fullmatch(path.name) or self.migrates(name) or "\n" in name
        return Need.SYNC if self.target(path) and not special else Need.RELEASE

    def may_migrate(self, path: Path) -> bool:
        """Tell whether a file may be part of the migration. Without a list, any file of the build may."""
        if self.context is None or not path.is_relative_to(self.context) or self.need(path) == Need.DEPLOY:
            return False
        name = str(path.relative_to(self.context))
        return not self.left_out(name) and (self.unnamed_migration or self.migrates(name))

    def target(self, path: Path) -> str:
        """Return the path of a file in the container, or "". The innermost folder decides."""
        folder = next((each for each in path.parents if each in self.synced), None)
        return posixpath.join(self.synced[folder], path.relative_to(folder)) if folder else ""


@dataclass(frozen=True)
class Project:
    """``settings``: the folders and files that describe the environment."""

    services: Sequence[Service]
    settings: Sequence[Path]

    @property
    def folders(self) -> list[Path]:
        contexts = (each.context or each.score.parent for each in self.services)
        return sorted({*contexts, *filter(Path.is_dir, self.settings)})

    @property
    def named(self) -> list[Path]:
        """The files that count also if git ignores them, such as a .env."""
        own = (path for each in self.services for path in (each.score, *each.own))
        return [*own, *(each for each in self.settings if not each.is_dir())]

    def only(self, name: str) -> Project:
        """Return the project with a single service, and those whose name can't be read. "" keeps all."""
        return replace(self, services=[each for each in self.services if name in ("", each.name) or not each.name])

    def need(self, paths: Iterable[Path]) -> tuple[Need, Path | None]:
        """Return the most that one of these files needs, and that file."""
        return max(((self._need(path), path) for path in paths), default=(Need.NOTHING, None), key=lambda each: each[0])

    def _need(self, path: Path) -> Need:
        if any(map(path.is_relative_to, self.settings)):
            return Need.DEPLOY
        return max((each.need(path) for each in self.services), default=Need.NOTHING)


def read(score: Path, syncs: bool) -> Service:
    """Read a service. If it has a mistake, any change of its folder counts, and the release names the mistake."""
    (found,) = listed([{"source": str(score)}], Path())
    path = found.path.parent.resolve() / found.path.name
    service = Service(found.name, path, path.parent if found.built else None)
    with suppress(*_UNREADABLE):
        service = replace(service, migration=_command(found.data["metadata"].get("slipway", {}).get("migrate")))
        service = _built(service, found, syncs) if found.built else service
        described = {_at(path.parent, name) for name in found.own_files()}
        service = replace(service, own=service.own | described | set(filter(Path.is_file, found.manifest_paths())))
    return service


def _built(service: Service, found: Listed, syncs: bool) -> Service:
    ours, folder = found.data["metadata"].get("slipway", {}), service.score.parent
    build, migration = ours.get("build", {}), ours.get("migrate")
    file = source.containerfile(folder, build.get("containerfile", "Containerfile"))
    context = Context(folder, file, build.get("context", ""))
    patterns = ignore.parse([context.pattern(each) for each in (migration or {}).get("files", ())])
    return replace(
        service,
        context=context.root,
        own=frozenset(filter(None, (_at(folder, file), context.ignore_file))),
        synced={_at(folder, key): value.rstrip("/") for key, value in ours.get("sync", {}).items() if syncs},
        left_out=context.leaves_out(build.get("target", ""), build.get("args", {})),
        migrates=partial(ignore.ignored, patterns),
        unnamed_migration=migration is not None and not patterns,
    )


def _command(migration: Mapping[str, object] | None) -> str:
    return "" if migration is None else repr([migration.get("command"), migration.get("args")])


def _at(folder: Path, name: object) -> Path:
    return Path(os.path.normpath(folder / str(name)))
