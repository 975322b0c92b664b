# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run restic on the controller, against one repository of a store."""

from __future__ import annotations

import hashlib
import os
import re
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import availability
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store import folder, health, object_storage
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.store import Store
from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache, command
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Busy, CommandFailed, Conflict, NotFound, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import fetch

_ABSENT, _LOCKED, _WRONG_PASSWORD = 10, 11, 12  # https://restic.readthedocs.io/en/stable/075_scripting.html#exit-codes
_ASIDE = "damaged"


@dataclass(frozen=True)
class Restic:
    store: Store
    repository: str

    @property
    def argv(self) -> list[str]:
        """The command without its verb. A cache would hide files that the store has lost."""
        return [str(fetch.pinned_or_installed("restic", build_cache.cache_dir(), Ticker(self.store.progress))), "--no-cache"]

    @property
    def env(self) -> dict[str, str]:
        """The variables for ``argv``. They contain credentials, and blank the settings of the user's own restic."""
        place, path = self.store.place, self.store.path(self.repository)
        env = {name: "" for name in os.environ if name.startswith("RESTIC_")} | {"RESTIC_PASSWORD": self.store.password_of(self.repository)}
        if not isinstance(place, object_storage.InBucket):
            return env | {"RESTIC_REPOSITORY": f"{self.store.location}/{path}"}
        bucket, login = place.bucket, place.login
        return env | {
            "RESTIC_REPOSITORY": "/".join(filter(None, (f"s3:{place.client.meta.endpoint_url}".rstrip("/"), bucket.name, bucket.prefix, path))),
            "RESTIC_CACERT": str(bucket.ca_file or os.environ.get("AWS_CA_BUNDLE", "")),
            "AWS_DEFAULT_REGION": bucket.region,
            "AWS_ACCESS_KEY_ID": login.access_key,
            "AWS_SECRET_ACCESS_KEY": login.secret_key,
            "AWS_SESSION_TOKEN": login.token,
        }

    def exists(self) -> bool:
        return self.store.place.read(f"{self.store.path(self.repository)}/config") is not None

    def ensure(self) -> bool:
        """Create the repository unless it exists. Return whether it was created."""
        place, path = self.store.place, self.store.path(self.repository)
        absent = not self.exists()
        if absent:
            if place.names(f"{path}/snapshots") or place.names(f"{path}/index"):
                raise Conflict(f"{self._title} has backups, but has lost its file config: put it back from a copy, or from an earlier version of the object")
            for name in place.names(f"{path}/keys"):  # of an interrupted creation; restic would refuse to begin again
                place.delete(f"{path}/keys/{name}")
            self.run("init", deadline=300)
        if isinstance(place, object_storage.InFolder):
            folder.share(place, path)
        return absent

    def run(
        self,
        *args: str,
        stdin: bytes | None = None,
        cwd: Path | None = None,
        deadline: float = 3600,
        check: bool = True,
    ) -> command.Completed:
        done = command.run([*self.argv, *args], deadline=deadline, stdin=stdin, env=self.env, cwd=cwd, check=False)
        if done.status and check:
            raise self.error(done.status, done.stderr)
        return done

    def snapshots(self) -> list[dict[str, Any]]:
        """Return all snapshots. restic leaves out a damaged one and succeeds, so any complaint is an error here."""
        done = self.run("snapshots", "--json", "--no-lock", deadline=600)
        if re.search(r"Ignoring|failed to load|could not load", done.stderr):
            step = f"Run `backup.yml`, which moves a damaged file of the folder snapshots to {_ASIDE}; or do that by hand"
            raise self.error(1, f"{done.stderr}\n{step}")
        return list(availability.parsed(done.stdout, "restic") or ())

    def fault(self, number: int = health.ALL) -> str:
        """Read the repository, or a slice of it. Data that a job expires meanwhile looks lost, but only once."""
        said = health.fault(self.run, number) and health.fault(self.run, number)
        return said and f"{self._title} is damaged: {printable(said)}"

    def set_aside(self) -> None:
        """Move the snapshots that restic can neither read nor remove. Each file is named after its SHA-256."""
        place, path = self.store.place, self.store.path(self.repository)
        said = self.run("snapshots", "--quiet", "--no-lock", deadline=600).stderr if self.exists() else ""
        for name in re.findall(r'Ignoring "([0-9a-f]{64})"', said):
            content = place.read(file := f"{path}/snapshots/{name}")
            if content is not None and hashlib.sha256(content).hexdigest() != name:
                place.write(f"{path}/{_ASIDE}/{name}", content)
                place.delete(file)
                self.store.progress(f"{self._title}: the snapshot {name[:8]} is damaged, so its restore point is lost")

    def error(self, status: int, said: str) -> SlipwayError:
        """Translate restic's exit status and standard error."""
        if found := object_storage.FULL.search(said):
            return Conflict(f"{self._title}: a disk is full ({found[0]}): make room in the backup storage, or where restic restores to")
        if status == _ABSENT:
            return NotFound(f"{self._title} does not exist")
        if status == _LOCKED:
            return Busy(f"{self._title} is locked by another backup: run this again when that has ended")
        if status == _WRONG_PASSWORD:
            return Conflict(
                f"{self._title} does not open with the backup storage's password: its folder keys is damaged, or it comes from another backup storage"
            )
        return CommandFailed(f"{self._title}: restic ended with status {status}\n{printable(said, lines=True)}", program="restic", status=status)

    @property
    def _title(self) -> str:
        return f"the repository {self.store.location}/{self.store.path(self.repository)}"
