# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell which commit a checkout ships, and where the checkout differs from it."""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients import git
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.checkout import Listed
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import inputs
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import ignore, source
from ansible_collections.slipway.platform.plugins.module_utils._images.builder.context import Context


@dataclass(frozen=True)
class Commit:
    """``tags``: the project's tags in git, each with whether it is on this commit.

    ``heads``: the commit of each repository, the project's first. With several, ``hash`` stands for all of them.
    """

    hash: str
    tags: Mapping[str, bool]
    heads: Mapping[Path, str] = field(default_factory=dict)

    @property
    def build(self) -> str:
        """The tag of its images in the first environment, as pipelines name it."""
        return f"commit-{self.hash[:12]}"

    @property
    def parts(self) -> list[str]:
        """The real commits, if ``hash`` stands for several."""
        hashes = list(dict.fromkeys(self.heads.values()))
        return hashes if len(hashes) > 1 else []

    def is_named_by(self, recorded: str | None) -> bool:
        """A record may shorten the hash."""
        return bool(recorded) and self.hash.startswith(recorded or "")

    def contains(self, other: str) -> bool | None:
        """Tell whether another commit is in the history of one of the repositories; None if a shallow one hides it."""
        if self.is_named_by(other):
            return True
        if any(source.descends_from(top, other, head) for top, head in self.heads.items()):
            return True
        return None if any(map(git.is_shallow, self.heads)) else False


def checked_out(project: Path, services: Sequence[Listed]) -> Commit:
    """Services in other repositories count, too. Raise ``InvalidInput`` for a folder that no commit has."""
    heads: dict[Path, str] = {}
    for folder in (project, *(service.path.parent for service in services)):
        top = source.outermost(folder)
        head = source.head(top) if top else ""
        if not (top and head):
            state, start = ("has no commit yet", "") if top else ("is in no git repository", "git init && ")
            cause = f"a version must be a commit, but {folder} {state}"
            raise InvalidInput(f"{cause}. There, run: {start}git add --all && git commit")
        heads[top.resolve()] = head
    own_top, own_head = next(iter(heads.items()))
    tags = {name: tagged == own_head for name, tagged in source.tags(own_top).items()}
    hashes = list(dict.fromkeys(heads.values()))
    whole = own_head if len(hashes) == 1 else hashlib.sha256(" ".join(hashes).encode()).hexdigest()[:40]
    return Commit(whole, tags, heads)


@dataclass(frozen=True)
class Checkout:
    """The files that steps read. ``settings``: those besides the services. ``outputs``: folders that steps write."""

    project: Path
    commit: Commit
    services: Sequence[Listed] = ()
    settings: Collection[Path] = ()
    outputs: Collection[Path] = ()

    def changes(self) -> list[str]:
        """Return the files that a step reads, and that differ from the commit. Also after a ``git switch``."""
        files = set(inputs.differing(self.commit.heads, self.settings))
        for service in self.services:
            files.update(self._changes_of(service))
        read = [file for file in sorted(files) if not any(map(file.is_relative_to, self.outputs))]
        return [inputs.shown(file, self.project) for file in read]

    def _changes_of(self, service: Listed) -> Iterator[Path]:
        folder = service.path.parent.resolve()
        for file in inputs.differing(self.commit.heads, [folder]):
            if _is_read(service, folder, file):
                yield file
        yield from inputs.differing(self.commit.heads, service.manifest_paths())
        if wider := _changed_context(service):
            yield wider


def _is_read(service: Listed, folder: Path, file: Path) -> bool:
    """A file that the build ignores may still belong to the service's description. In doubt, it is read."""
    if not file.is_relative_to(folder) or not file.is_file():
        return True
    name = file.relative_to(folder).as_posix()
    containerfile = _containerfile(service)
    try:
        rules = ignore.read(folder, containerfile)
        if file == ignore.find(folder, containerfile) or name == containerfile or not ignore.ignored(rules, name):
            return True
        return name in service.own_files()
    except (SlipwayError, OSError, ValueError, LookupError, TypeError, AttributeError):
        return True


def _build_settings(service: Listed) -> Mapping[str, Any]:
    own = (service.data.get("metadata") or {}).get("slipway") or {}
    return own.get("build") or {}


def _containerfile(service: Listed) -> str:
    return source.containerfile(service.path.parent, _build_settings(service).get("containerfile", "Containerfile"))


def _changed_context(service: Listed) -> Path | None:
    """Return the folder above the service from which its build copies changed files."""
    build = _build_settings(service)
    if not (service.built and build.get("context")):
        return None
    context = Context(service.path.parent, _containerfile(service), build["context"])
    copied = context.identify(build.get("target", ""), build.get("args", {}))
    return context.root if copied.dirty else None
