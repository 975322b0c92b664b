# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the states of an environment, and the images of its embedded registry, in the restic repository ``state`` of a history."""

from __future__ import annotations

import hashlib
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from functools import cached_property
from itertools import filterfalse
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import point_in_time
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state.contents import State
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store import health
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.restic import Restic
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.store import Store
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import in_turn, listed
from ansible_collections.slipway.platform.plugins.module_utils._base import files
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference
from ansible_collections.slipway.platform.plugins.module_utils._images.registry.files import give
from ansible_collections.slipway.platform.plugins.module_utils._images.registry.storage import ROOT

REPOSITORY = "state"
STATE, IMAGES = "state", "images"
"""The two series of snapshots. Each is a host for restic, because the real one changes."""
_FILE, _OF_ROLES = "state.json", "slipway"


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
        self._restic, self._anew = Restic(store, REPOSITORY), False

    @cached_property
    def _snapshots(self) -> list[Snapshot]:
        found = []
        for each in filterfalse(health.is_remnant, self._restic.snapshots() if self._restic.exists() else ()):
            tags = dict(tag.partition("=")[::2] for tag in each.get("tags") or ())
            found.append(Snapshot(each["id"], each["hostname"], datetime.fromisoformat(each["time"]), tags.get("digest", ""), tags.get("point", "")))
        return sorted(found, key=lambda each: each.at)

    def snapshots(self, series: str = STATE) -> list[Snapshot]:
        """Return the snapshots that existed before this object saved any, oldest first."""
        return [each for each in self._snapshots if each.series == series]

    def load(self, snapshot: str) -> State:
        return State.decode(self._restic.run("dump", "--no-lock", snapshot, _FILE).stdout, f"the saved state {snapshot[:8]}")

    def newest(self) -> State:
        for last in self.snapshots()[-1:]:
            return self.load(last.id)
        raise NotFound("the backup storage has no secrets and records of this backup chain: save them with `backup.yml`")

    def keys(self) -> Mapping[str, bytes]:
        """Return the signers' keys of the newest state. During a repair, that may be an older one."""
        for each in reversed(self.snapshots()):
            with suppress(*([CommandFailed] if self._anew else [])):
                return self.load(each.id).keys
        return {}

    def fault(self) -> str:
        return self._restic.fault()

    def lacks(self, images: Sequence[str]) -> list[str]:
        """Return the images of the embedded registry that the newest snapshot does not have with all layers."""
        newest = self.snapshots(IMAGES)[-1:] if images else []
        listing = "".join(self._restic.run("ls", "--no-lock", each.id).stdout for each in newest)
        paths = {line.removeprefix(f"/{ROOT}/") for line in listing.splitlines()}

        def is_whole(image: Reference) -> bool:
            folder = f"repositories/{image.repository}/"
            links = [path for path in paths if path.startswith((f"{folder}_layers/", f"{folder}_manifests/revisions/"))]
            named = {path.split("/")[-2] for path in links if path.endswith("/link")}
            has_data = all(f"blobs/sha256/{each[:2]}/{each}/data" in paths for each in named)
            return has_data and str(image.digest).partition(":")[2] in named

        return [image for image in images if not is_whole(Reference.parse(image))]

    def finds_damage(self, now: datetime) -> bool:
        """Read a slice of the repository, another one on each day, unless it has a snapshot of today."""
        due = self._snapshots and self._snapshots[-1].at.astimezone(UTC).date() < now.date()
        return bool(due and self._restic.fault(in_turn(range(1, health.SLICES + 1), now)))

    @contextmanager
    def checked(self) -> Iterator[list[str]]:
        """Read the whole repository before the block saves. After damage, it saves all anew, and the list gets a warning."""
        warnings: list[str] = []
        self._restic.set_aside()
        if not (fault := self.fault() if self._snapshots else ""):
            yield warnings
            return
        self._restic.run("unlock")
        with health.repairing(self._restic.run):
            self._anew = True
            yield warnings
        remnants = list(filter(health.is_remnant, self._restic.snapshots()))
        if remnants:  # a part of a state or of an image is of no use
            self._restic.run("forget", *(each["id"] for each in remnants))
        gone = {each["original"] for each in remnants}
        lost = [f"the {each.series} of {stamp(each.at)}" for each in self._snapshots if each.id in gone]
        warnings.append(f"{fault}. It is repaired now; lost: {listed(lost) or 'nothing'}")
        del self._snapshots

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
        links, unused = _listed(folder / ROOT)
        digest = hashlib.sha256("\n".join(links).encode()).hexdigest()
        if not links or self._has(IMAGES, digest):
            return False
        if not check_mode:
            with tempfile.NamedTemporaryFile("w", encoding="utf-8") as excluded:
                print(f"/**/{ROOT}/repositories/{_OF_ROLES}", "_uploads", *unused, sep="\n", file=excluded, flush=True)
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
        return not self._anew and [each.digest for each in self.snapshots(series)[-1:]] == [digest]

    def _backup(self, series: str, digest: str, *arguments: str, stdin: bytes | None = None, cwd: Path | None = None) -> None:
        if not self._snapshots:
            self._restic.ensure()
        options = [f"--host={series}", "--force" if self._anew else "--group-by=host", f"--tag=digest={digest}"]
        self._restic.run("backup", "--quiet", *options, *arguments, stdin=stdin, cwd=cwd)


def is_of_a_role(image: str) -> bool:
    return image.partition("/")[2].startswith(f"{_OF_ROLES}/")


def has_place_for(image: str, embedded: str) -> bool:
    """Tell whether ``save_images`` takes an image. ``embedded``: the host of the embedded registry."""
    return image.partition("/")[0] == embedded and not is_of_a_role(image)


def _listed(root: Path) -> tuple[list[str], list[str]]:
    """Return a line for each link of the services' repositories, and the names of the blobs that no link names."""
    own = [each for each in (root / "repositories").glob("*") if each.name != _OF_ROLES]
    links = {str(path.relative_to(root)): path.read_text() for each in own for path in each.rglob("link") if path.is_file()}
    used = {target.strip().partition(":")[2] for target in links.values()}
    unused = [f"blobs/*/*/{blob.name}" for blob in root.glob("blobs/*/*/*") if blob.name not in used]
    return [f"{path} {target}" for path, target in sorted(links.items())], unused


def expired(snapshots: Sequence[Snapshot], limit: datetime) -> list[Snapshot]:
    """Return the snapshots that no moment since ``limit`` needs. The last one before it still holds at that moment."""
    return [each for each in snapshots if each.at < limit][:-1]


def holding(snapshots: Sequence[Snapshot], wanted: point_in_time.RecoveryTarget) -> Snapshot | None:
    """Return the state that held at a moment, or that was saved with a point."""
    if isinstance(wanted, datetime):
        return next((each for each in reversed(snapshots) if each.at <= wanted), None)
    return next((each for each in reversed(snapshots) if wanted in (point_in_time.LATEST, each.point)), None)


def newest(store: Store) -> State:
    """Return the newest state in the store's history. This only reads."""
    return Saved(store).newest()
