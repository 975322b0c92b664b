# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find and remove old builds and replaced attachments in the folder of the embedded registry.

The layout: registry/storage/paths.go in github.com/distribution/distribution. Its own garbage collector removes no
tags, and in 2.8 its option --delete-untagged also removes the manifests that an index lists.
"""

from __future__ import annotations

import os
import re
import shutil
from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MANIFEST, read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import snapshots
from ansible_collections.slipway.platform.plugins.module_utils._images.registry.needed import must_stay

ROOT = "docker/registry/v2"
IDLE_SECONDS = 3600
"""Time without a write. A push in progress has blobs that no manifest names yet."""
_ENOUGH_BYTES, _ENOUGH_MANIFESTS = 50 << 20, 500

_BUILDS = ("sha-", "dirty-")
_DIGEST = re.compile(r"sha256:([0-9a-f]{64})")
_BESIDE = re.compile(r"sha256-([0-9a-f]{64})([.-].+)?")


@dataclass(frozen=True)
class Garbage:
    """``folders``: in an order in which an interrupted removal leaves no manifest without its parts."""

    folders: tuple[Path, ...] = ()
    builds: int = 0
    manifests: int = 0
    size: int = 0

    @property
    def is_worth_a_restart(self) -> bool:
        return self.size >= _ENOUGH_BYTES or self.manifests >= _ENOUGH_MANIFESTS

    def remove(self) -> None:
        for folder in self.folders:
            shutil.rmtree(folder)


def garbage(data_dir: Path, builds_kept: int, now: float) -> Garbage:
    """Return what can go; nothing while the registry is in use. Raise ``InvalidInput`` for an unreadable manifest."""
    root = data_dir / ROOT
    folders = list(_repositories(root / "repositories"))
    if any(now - time < IDLE_SECONDS for folder in folders for time in _writes(folder)):
        return Garbage()
    links: list[Path] = []
    used: set[str] = set()
    builds = manifests = 0
    for repository in (_Repository(root, folder) for folder in folders):
        old = repository.old_builds(builds_kept)
        gone = repository.unneeded(old)
        needed = repository.blobs(repository.stored.difference(gone))
        links += repository.links(gone, needed)
        used |= needed
        builds, manifests = builds + len(set(old).intersection(gone)), manifests + len(gone)
    blobs = [each for each in root.glob("blobs/sha256/*/*") if each.name not in used]
    size = sum(file.stat().st_size for blob in blobs for file in blob.iterdir())
    return Garbage((*links, *blobs), builds, manifests, size)


def _repositories(top: Path) -> Iterator[Path]:
    for folder, inside, _ in os.walk(top):
        if any(name.startswith("_") for name in inside):
            yield Path(folder)
        inside[:] = [name for name in inside if not name.startswith("_")]


def _writes(repository: Path) -> Iterator[float]:
    for place in ("_uploads", "_layers/sha256", "_manifests/revisions/sha256", "_manifests/tags"):
        if (repository / place).is_dir():
            yield (repository / place).stat().st_mtime
    yield from (each.stat().st_mtime for each in repository.glob("_uploads/*/data"))


class _Repository:
    """Manifests are named by the hexadecimal part of their digest."""

    def __init__(self, root: Path, folder: Path) -> None:
        self._root, self._folder, self._revisions = root, folder, folder / "_manifests/revisions/sha256"
        self.stored = {link.parent.name for link in self._revisions.glob("*/link")}
        links = folder.glob("_manifests/tags/*/current/link")
        self._tags = {link.parents[1]: link.read_text().strip().removeprefix("sha256:") for link in links}
        self._bodies: dict[str, str] = {}
        self._parsed: dict[str, Any] = {}
        self._holds: dict[str, set[str]] = defaultdict(set)
        self._attachments: dict[Path, str] = {}
        for name in self.stored:
            self._read(name)
        self._merged = self._merged_snapshots()
        for tag, target in self._tags.items():
            if (found := _BESIDE.fullmatch(tag.name)) and found[1] != target and tag not in self._merged:
                self._attachments[tag] = found[1]
                self._holds[found[1]].add(target)

    def _merged_snapshots(self) -> set[Path]:
        """Return the tags of the snapshots that a later list includes, which no reader needs."""
        by_list: dict[str, dict[snapshots.Snapshot, Path]] = defaultdict(dict)
        merged: set[Path] = set()
        for tag, target in self._tags.items():
            if (snapshot := snapshots.parse(tag.name)) and target in self.stored:
                by_list[snapshot.list_tag][snapshot] = tag
            elif snapshot:  # left by an interrupted removal
                merged.add(tag)
        for tags in by_list.values():
            named, needed = set[str](), set[Path]()
            for snapshot in snapshots.loose_ends(tags):
                if snapshot.mark not in named:
                    needed.add(tags[snapshot])
                    named |= self._lineage(tags[snapshot]).merged
            if len(needed) == 1:  # otherwise, readers must still see which numbers are taken twice
                merged |= set(tags.values()) - needed
        return merged

    def _lineage(self, tag: Path) -> snapshots.Lineage:
        try:
            return snapshots.Lineage.of(self._parsed.get(self._tags[tag], {}).get("annotations"), str(tag))
        except Conflict as error:
            raise InvalidInput(error.message) from None

    def _data(self, name: str) -> Path:
        return self._root / "blobs/sha256" / name[:2] / name / "data"

    def _read(self, name: str) -> None:
        """Read a manifest once. An interrupted removal leaves the blob of one without a link, and its parts."""
        path = self._data(name)
        if name in self._bodies or not (name in self.stored or path.exists()):
            return
        try:
            self._bodies[name] = path.read_text()
            value = self._parsed[name] = read_json(self._bodies[name], "the manifest", MANIFEST)
            self._holds[name].update(each["digest"].removeprefix("sha256:") for each in value.get("manifests") or ())
            if subject := value.get("subject"):
                self._holds[subject["digest"].removeprefix("sha256:")].add(name)
        except (OSError, ValueError, TypeError, KeyError, AttributeError):
            raise InvalidInput(f"the manifest {path} can't be read; remove {self._revisions / name}") from None

    def old_builds(self, kept: int) -> list[str]:
        """Return the images besides the newest that have only the tags of builds and commits, unless they must stay."""
        tags: dict[str, list[Path]] = defaultdict(list)
        for tag, target in self._tags.items():
            tags[target].append(tag)
        builds = [name for name, its in tags.items() if _is_build([tag.name for tag in its])]
        builds.sort(key=lambda name: (max((tag / "current/link").stat().st_mtime for tag in tags[name]), name))
        return [name for name in builds[:-kept] if not self._must_stay(name)]

    def _must_stay(self, image: str) -> bool:
        held = [self._parsed[name] for name in self._held([image]) if name in self._parsed]
        return must_stay(held, lambda digest: self._data(digest.removeprefix("sha256:")).read_bytes())

    def unneeded(self, old: list[str]) -> list[str]:
        """Return the old builds and replaced lists of attachments with all that only they hold, the holders first."""
        replaced = [each.name for tag in self._attachments for each in tag.glob("index/sha256/*")]
        doubtful = self._held([*old, *replaced, *(self._tags[tag] for tag in sorted(self._merged))])
        # An attachment stays as long as its image. If that was never here, nothing says that it can go.
        follows = {tag for tag, image in self._attachments.items() if image in doubtful} | self._merged
        tagged = {target for tag, target in self._tags.items() if tag not in follows}.difference(old)
        needed = self._held([*self.stored.difference(doubtful), *tagged])
        return [name for name in doubtful if name not in needed]

    def _held(self, names: Iterable[str]) -> dict[str, None]:
        """Return these manifests, those that they list, and their attachments."""
        found = dict.fromkeys(names)
        for name in (pending := list(found)):
            self._read(name)
            more = sorted(self._holds.get(name, set()).difference(found))
            found |= dict.fromkeys(more)
            pending += more
        return found

    def blobs(self, manifests: set[str]) -> set[str]:
        """Count each digest in a manifest, so that an unknown format loses nothing."""
        return manifests.union(*(_DIGEST.findall(self._bodies[name]) for name in manifests))

    def links(self, gone: list[str], needed: set[str]) -> list[Path]:
        """Return the folders of the links to these manifests, and to blobs besides the needed ones."""
        names = set(gone)
        tags = [tag for tag, target in self._tags.items() if target in names]
        tags.sort(key=lambda tag: (tag not in self._attachments, tag.name.startswith(_BUILDS)))  # these find the rest
        staying = [tag for tag in self._attachments if self._tags[tag] not in names]
        earlier = [each for tag in staying for each in tag.glob("index/sha256/*") if each.name in names]
        layers = [each for each in self._folder.glob("_layers/sha256/*") if each.name not in needed]
        return [*(self._revisions / name for name in gone if name in self.stored), *tags, *earlier, *layers]


def _is_build(tags: list[str]) -> bool:
    return any(tag.startswith(_BUILDS) for tag in tags) and all(tag.startswith((*_BUILDS, "commit-")) for tag in tags)
