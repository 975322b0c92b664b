# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read an environment's folder in the GitOps repository: its manifests, and how far git has them.

Nothing is fetched, and nothing is written. The add-on gitops writes these files.
"""

from __future__ import annotations

import re
import shutil
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import command
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MANIFESTS, read_file
from ansible_collections.slipway.platform.plugins.module_utils._clients import git
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import objects
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object

ADMIN = "_admin"
"""The folder in that of the environment that is applied with the controller's own rights."""
_COMMIT = re.compile("[0-9a-f]{40,64}")


@dataclass(frozen=True)
class Commit:
    author: str
    time: datetime
    id: str
    reverts: bool


@dataclass(frozen=True)
class Clone:
    """The folder of an environment in a git repository. Paths are relative to it.

    A part is the first word of a path, such as the name of a service. In the administrators' folder, it is the second.
    """

    folder: Path

    @classmethod
    def at(cls, folder: Path) -> Clone | None:
        """Return None unless the folder is in a repository with a commit."""
        clone = cls(folder)
        return clone if folder.is_dir() and shutil.which("git") and clone._git("rev-parse", "--verify", "HEAD") else None

    def uncommitted(self) -> set[str]:
        return self._differing("HEAD") | _parts(self._git("ls-files", "--others", "--exclude-standard", "-z", "."))

    def unpushed(self) -> set[str]:
        return self.since("@{upstream}")

    def knows(self, commit: str) -> bool:
        return bool(_COMMIT.fullmatch(commit)) and self._git("cat-file", "-e", f"{commit}^{{commit}}") is not None

    def between(self, commit: str, other: str = "HEAD") -> set[str]:
        """Return the parts that differ between two commits that the clone knows."""
        return self._differing(commit, other)

    def since(self, commit: str) -> set[str]:
        """Return the parts that the clone has changed since it parted from a commit."""
        return self._differing(f"{commit}...HEAD")

    def text(self, path: str, commit: str = "HEAD") -> str:
        return self._git("show", f"{commit}:./{path}") or ""

    def last(self, path: str) -> Commit | None:
        """Return the newest commit that changed a path."""
        shown = self._git("log", "--max-count=1", "--no-show-signature", "--format=%an%x00%cI%x00%H%x00%B", "--", path)
        if not shown:
            return None
        author, time, commit, message = shown.split("\0", 3)
        return Commit(author, datetime.fromisoformat(time), commit, "This reverts commit " in message)

    def revert_of(self, service: str, image: str) -> Commit | None:
        """Return the last commit of a service, if it is a revert that has taken this image away."""
        last, path = self.last(service), f"{service}/deployment.yaml"
        if last and last.reverts and image in self.text(path, f"{last.id}~") and image not in self.text(path):
            return last
        return None

    def _differing(self, *commits: str) -> set[str]:
        try:
            return _parts("\0".join(git.changed_names(self.folder, "--relative", *commits, "--", ".")))
        except CommandFailed:  # such as a branch without an upstream
            return set()

    def _git(self, *arguments: str) -> str | None:
        # With sudo, the clone may belong to another user. Do not start a file system monitor that its configuration names.
        settings = ["-c", "safe.directory=*", "-c", "core.fsmonitor=false", "--no-optional-locks"]
        done = command.run(["git", *settings, "-C", str(self.folder), *arguments], deadline=60, check=False)
        return None if done.status else done.stdout


def services_in(folder: Path) -> list[Object]:
    """Return the manifests of the services in an environment's folder; none if a file is damaged."""
    paths = [path for path in sorted(folder.glob("[!_]*/*.yaml")) if path.name != "kustomization.yaml"]
    try:
        return [each for path in paths for each in objects.load(read_file(path, MANIFESTS), str(path))]
    except InvalidInput:  # the run writes it again
        return []


def _parts(paths: str | None) -> set[str]:
    return {path.removeprefix(f"{ADMIN}/").partition("/")[0] for path in (paths or "").split("\0") if path}
