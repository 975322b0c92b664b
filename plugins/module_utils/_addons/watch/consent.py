# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask before a release runs a changed migration.

An editor saves a migration long before it is complete, and most tools run each migration only once.
"""

from __future__ import annotations

import hashlib
import os
import select
import termios
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._addons.watch.files import Files, differing
from ansible_collections.slipway.platform.plugins.module_utils._addons.watch.rules import Project, Service
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli.output import say

_LONGEST_LINE = 4096


@dataclass(frozen=True)
class MigrationInput:
    """A file that a service's migration may depend on, with a digest of what counts in it."""

    service: str
    path: Path
    digest: str


@dataclass
class Consent:
    """``root``: the project's folder. ``keyboard``: the terminal's descriptor; None if nobody can be asked.

    ``_agreed``: the migrations that may run. ``_question``: the last one, while it has no answer.
    """

    root: Path
    keyboard: int | None
    _agreed: frozenset[MigrationInput] = frozenset()
    _question: str = field(default="", init=False)

    def assume(self, project: Project) -> None:
        """Agree to the migrations as they are now: whoever starts ``watch`` asks for a deploy."""
        self._agreed = _parts(project, list(Files(project.folders, project.named).look()))

    def wait(self, project: Project) -> list[Path]:
        """Return [] once a release may begin. Return the files that are saved before that, to be asked again."""
        files = Files(project.folders, project.named)
        seen = files.look()
        parts = _parts(project, list(seen))
        migrating = {service.name for service in project.services if service.migration}
        changed = [part for part in parts ^ self._agreed if part.service in migrating]
        if changed:
            self._ask(project, changed)
            for now in files.states():
                if saved := differing(seen, now):
                    return saved
                if self._is_given():
                    break
        # A service seems to have no migration while its score.yaml can't be read.
        self._agreed = parts | {part for part in self._agreed if part.service not in migrating}
        self._question = ""
        return []

    def _ask(self, project: Project, changed: list[MigrationInput]) -> None:
        services = {part.service for part in changed}
        paths = sorted({os.path.relpath(part.path, self.root) for part in changed})
        more = f" and {len(paths) - 1} more" if len(paths) > 1 else ""
        question = f"a release runs the migration of {', '.join(sorted(services))}; changed: {paths[0]}{more}"
        if question == self._question:
            return
        self._question = question
        if self.keyboard is not None:
            termios.tcflush(self.keyboard, termios.TCIFLUSH)  # nothing typed before the question answers it
        say(question)
        if any(service.unnamed_migration for service in project.services if service.name in services):
            say("to be asked only about its own files, name them in metadata.slipway.migrate.files")
        self._prompt()

    def _prompt(self) -> None:
        if self.keyboard is None:
            say("nothing is released, since no terminal can confirm it: start watch again, or give it --migrate")
        else:
            say("once the migration is complete, type y and Enter; nothing is released or synced until then")

    def _is_given(self) -> bool:
        if self.keyboard is None or not select.select([self.keyboard], [], [], 0)[0]:
            return False
        with suppress(OSError):
            if os.read(self.keyboard, _LONGEST_LINE).strip().lower() in (b"y", b"yes"):
                return True
        if not os.isatty(self.keyboard):  # it was closed
            self.keyboard = None
        self._prompt()
        return False


def _parts(project: Project, paths: list[Path]) -> frozenset[MigrationInput]:
    parts: set[MigrationInput] = set()
    for service in project.services:
        parts |= _parts_of(service, paths) if service.migration else set()
    return frozenset(parts)


def _parts_of(service: Service, paths: list[Path]) -> set[MigrationInput]:
    own = {MigrationInput(service.name, path, _digest(path)) for path in paths if service.may_migrate(path)}
    return {MigrationInput(service.name, service.score, service.migration), *own}


def _digest(path: Path) -> str:
    """Hash the content, so that a change that was undone needs no answer."""
    try:
        if not path.is_file():
            return ""
        with path.open("rb") as file:
            return hashlib.file_digest(file, "sha256").hexdigest()
    except OSError:  # the release names the cause
        return ""
