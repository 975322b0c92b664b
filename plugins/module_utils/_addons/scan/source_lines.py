# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the line of a lock file or Containerfile that brings a package into a service's image."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from fnmatch import fnmatch
from functools import cached_property
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.scan import controls
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_text
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.saved_scan import Finding
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import source

# By the type of a package URL, lock files first.
_FILES = {
    "cargo": ("Cargo.lock",),
    "composer": ("composer.lock",),
    "gem": ("Gemfile.lock",),
    "golang": ("go.mod",),
    "maven": ("gradle.lockfile", "pom.xml", "build.gradle*"),
    "npm": ("package-lock.json", "npm-shrinkwrap.json", "yarn.lock", "pnpm-lock.yaml", "package.json"),
    "nuget": ("packages.lock.json", "*.csproj"),
    "pypi": ("requirements*.lock", "uv.lock", "poetry.lock", "pdm.lock", "pylock*.toml", "requirements*.txt", "pyproject.toml"),
}
_NEAR = 4
"""Lines from a package's name within which formats such as package-lock.json have its version."""
_FROM = re.compile(r"\s*FROM\s+(?:--\S+\s+)*(\S+)(?:\s+AS\s+(\S+))?", re.IGNORECASE)


@dataclass(frozen=True)
class Checkout:
    """The files of a service. ``stage``: that of the image, or "" for the last. Places are relative to ``project``.

    ``above``: how many folders the build context is above the service's. A workspace has its lock file there.
    """

    folder: Path
    containerfile: str
    stage: str
    project: Path
    above: int = 0

    @classmethod
    def of(cls, build: Mapping[str, Any], project: Path) -> Checkout:
        folder = Path(build["source"])
        file = source.containerfile(folder, build.get("containerfile") or "Containerfile")
        return cls(folder, file, build.get("target") or "", project, (build.get("context") or "").count(".."))

    def placed(self, finding: Finding) -> Finding:
        """Return the finding with its place, if that can be known. A lock file must name the installed version: the checkout may be newer than the image."""
        if controls.is_of_system(finding.purl):
            found = [(self.containerfile, in_containerfile(self._lines(self.containerfile), finding.package, self.stage))]
        else:
            files = [name for pattern in _FILES.get(controls.kind(finding.purl), ()) for name in self._files if fnmatch(Path(name).name, pattern)]
            found = [(name, pinned(self._lines(name), finding.package, finding.version)) for name in [*files, self.containerfile]]
        return next((replace(finding, file=os.path.relpath(self.folder / name, self.project), line=line) for name, line in found if line), finding)

    @cached_property
    def _files(self) -> list[str]:
        """Short names first: requirements.lock before requirements-test.lock."""
        with suppress(OSError, SlipwayError):
            names = [name for name in source.tracked(self.folder) if "node_modules/" not in name]
            ups = ["../" * (number + 1) for number in range(self.above)]
            shared = [up + each.name for up in ups for each in sorted((self.folder / up).iterdir())]
            return [*sorted(names, key=lambda name: (len(name), name)), *shared]
        return []

    @cached_property
    def _read(self) -> dict[str, list[str]]:
        return {}

    def _lines(self, name: str) -> list[str]:
        if name not in self._read:
            self._read[name] = []
            with suppress(OSError, SlipwayError):  # the finding is shown without a place
                self._read[name] = read_text(self.folder / name, KEPT).split("\n")
        return self._read[name]


def pinned(lines: Sequence[str], package: str, version: str) -> int:
    """Return the number of the line that names the package with this version, or 0."""
    wanted = re.compile(rf"(?<![\w.])v?{re.escape(version.removeprefix('v'))}(?![\w.])")
    for at in _naming(lines, package):
        # A line with a version of its own is not continued: the next one has another package.
        complete = re.search(r"\d\.\d", _name(package).sub("", lines[at]))
        if any(map(wanted.search, lines[at : at + (1 if complete else _NEAR)])):
            return at + 1
    return 0


def in_containerfile(lines: Sequence[str], package: str, stage: str) -> int:
    """Return the number of the line that installs a package of the system in the image's stages, or else that of their base image."""
    starts = [(at, found[1].lower(), (found[2] or "").lower()) for at, line in enumerate(lines) if (found := _FROM.match(line))]
    ends = [*(at for at, _, _ in starts[1:]), len(lines)]
    naming, base_line, wanted = list(_naming(lines, package)), 0, stage.lower()
    for (start, base, name), end in reversed(list(zip(starts, ends, strict=False))):
        if wanted in ("", name):
            if installs := [at for at in naming if start < at < end and re.search(r"\b(install|add)\b", _instruction(lines, at))]:
                return installs[0] + 1
            base_line, wanted = start + 1, base
    return base_line


def _instruction(lines: Sequence[str], at: int) -> str:
    """Return the instruction up to this line."""
    first = at
    while first and lines[first - 1].rstrip().endswith("\\"):
        first -= 1
    return " ".join(lines[first : at + 1])


def _naming(lines: Sequence[str], package: str) -> Iterator[int]:
    name = _name(package)
    return (at for at, line in enumerate(lines) if name.search(line) and not line.lstrip().startswith("#"))


def _name(package: str) -> re.Pattern[str]:
    """Match the whole name. Python's names are equal in any case and with any separator."""
    return re.compile(rf"(?<![\w.-])(?:(?<!/)|(?<=node_modules/)){'[-_.]'.join(map(re.escape, re.split('[-_.]', package)))}(?![\w./-])", re.IGNORECASE)
