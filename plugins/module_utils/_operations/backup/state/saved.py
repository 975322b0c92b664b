# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the states of an environment, and the images of its embedded registry, in the restic repository ``state`` of a history."""

from __future__ import annotations

import hashlib
import tempfile
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from functools import cached_property
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import files
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound
from ansible_collections.slipway.platform.plugins.module_utils._images.registry.files import give
from ansible_collections.slipway.platform.plugins.module_utils._operations.backup import moments
from ansible_collections.slipway.platform.plugins.module_utils._operations.backup.state.contents import State
from ansible_collections.slipway.platform.plugins.module_utils._operations.backup.store.restic import Restic
from ansible_collections.slipway.platform.plugins.module_utils._operations.backup.store.store import Store

REPOSITORY = "state"
STATE, IMAGES = "state", "images"
"""The two series of snapshots. Each is a host for restic, because the real one changes."""
_FILE = "state.json"
_ROOT = "docker/registry/v2"  # the layout: registry/storage/paths.go in github.com/distribution/distribution


@dataclass(frozen=True)
class Snapshot:
    id: str
    series: str
    at: datetime
    digest: str
    point: str = ""


class Saved:
    """The repository of one history."""

    def __init__(self, store: Store) -> None:
        self._restic = Restic(store, REPOSITORY)

    @cached_property
    def _snapshots(self) -> list[Snapshot]:
        found = []
        for each in self._restic.snapshots() if self._restic.exists() else ():
            tags = dict(tag.partition("=")[::2] for tag in each.get("tags") or ())
            found.append(Snapshot(each["id"], each["hostname"], datetime.fromisoformat(each["time"]), tags.get("digest", ""), tags.get("point", "")))
        return sorted(found, key=lambda each: each.at)

    def snapshots(self, series: str = STATE) -> list[Snapshot]:
        """Return the snapshots that existed before this object saved any, oldest first."""
        return [each for each in self._snapshots if each.series == series]

    def load(self, snapshot: str) -> State:
        return State.decode(self._restic.run("dump", "--no-lock", snapshot, _FILE).stdout, f"the saved state {snapshot[:8]}")

    def save(self, state: State, point: str, check_mode: bool) -> bool:
        """Save a state unless it is the newest one already. It goes through a pipe, so that no file has the secrets."""
        content = state.encode()
        digest = hashlib.sha256(content).hexdigest()
        if self._has(STATE, digest) and not point:
            return False
        if not check_mode:
            self._backup(STATE, digest, "--stdin", f"--stdin-filename={_FILE}", *([f"--tag=point={point}"] if point else []), stdin=content)
        return True

    def save_images(self, folder: Path, check_mode: bool) -> bool:
        """Save the images of services from the folder of the embedded registry, with their tags and signatures. The roles build their own images again."""
        links, unused = _listed(folder / _ROOT)
        digest = hashlib.sha256("\n".join(links).encode()).hexdigest()
        if not links or self._has(IMAGES, digest):
            return False
        if not check_mode:
            with tempfile.NamedTemporaryFile("w", encoding="utf-8") as excluded:
                print(f"/**/{_ROOT}/repositories/slipway", "_uploads", *unused, sep="\n", file=excluded, flush=True)
                self._backup(IMAGES, digest, "--compression=off", f"--exclude-file={excluded.name}", ".", cwd=folder)
        return True

    def restore_images(self, folder: Path) -> None:
        """Add the saved images to the folder of the embedded registry."""
        for newest in self.snapshots(IMAGES)[-1:]:
            files.make_private_folder(folder)
            give(folder)  # a snapshot has the owners of the content, but not of the folder itself
            self._restic.run("restore", "--no-lock", f"--target={folder}", newest.id)

    def expire(self, keep: timedelta, now: datetime) -> None:
        """Call this only after a successful save."""
        old = [*expired(self.snapshots(), now - keep), *expired(self.snapshots(IMAGES), now - keep)]
        if old:
            self._restic.run("unlock")
            self._restic.run("forget", "--prune", *(each.id for each in old))

    def _has(self, series: str, digest: str) -> bool:
        return [each.digest for each in self.snapshots(series)[-1:]] == [digest]

    def _backup(self, series: str, digest: str, *arguments: str, stdin: bytes | None = None, cwd: Path | None = None) -> None:
        if not self._snapshots:
            self._restic.ensure()
        self._restic.run("backup", "--quiet", f"--host={series}", "--group-by=host", f"--tag=digest={digest}", *arguments, stdin=stdin, cwd=cwd)


def _listed(root: Path) -> tuple[list[str], list[str]]:
    """Return a line for each link of the services' repositories, and the names of the blobs that no link names."""
    own = [each for each in (root / "repositories").glob("*") if each.name != "slipway"]
    links = {str(path.relative_to(root)): path.read_text() for each in own for path in each.rglob("link") if path.is_file()}
    used = {target.strip().partition(":")[2] for target in links.values()}
    unused = [f"blobs/*/*/{blob.name}" for blob in root.glob("blobs/*/*/*") if blob.name not in used]
    return [f"{path} {target}" for path, target in sorted(links.items())], unused


def expired(snapshots: Sequence[Snapshot], limit: datetime) -> list[Snapshot]:
    """Return the snapshots that no moment since ``limit`` needs. The last one before it still holds at that moment."""
    return [each for each in snapshots if each.at < limit][:-1]


def holding(snapshots: Sequence[Snapshot], wanted: moments.RecoveryTarget) -> Snapshot | None:
    """Return the state that held at a moment, or that was saved with a point."""
    if isinstance(wanted, datetime):
        return next((each for each in reversed(snapshots) if each.at <= wanted), None)
    return next((each for each in reversed(snapshots) if wanted in (moments.LATEST, each.point)), None)


def newest(store: Store) -> State:
    """Return the newest state in the store's history. This only reads."""
    saved = Saved(store)
    for last in saved.snapshots()[-1:]:
        return saved.load(last.id)
    raise NotFound("the store has no secrets and records of this history: save them with backup.yml")
