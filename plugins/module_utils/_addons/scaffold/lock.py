# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The file ``slipway.lock``: which files of a project Slipway wrote, with which lines, and which Slipway that was."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold import jobs
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.files import File
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.merging import MARK_LENGTH, Marks
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_file, read_text

PATH = "slipway.lock"
MAIN = jobs.Origin().branch
_HEAD = "# ./slipway local upgrade knows the files and lines that Slipway wrote by these hashes.\n"
_CONFLICT = re.compile(r"^(?:<{7}|>{7}) ", re.MULTILINE)


@dataclass(frozen=True)
class Entry:
    """A file as Slipway makes it. A lock without ``marks`` also lists the team's files."""

    digest: str
    marks: Marks = ()


@dataclass(frozen=True)
class Lock:
    """``branch``: the one in the generated files. ``version``: that of the collection.

    ``edition``: a hash of all its texts and pins. ``former``: the editions and commits that the project has left.
    """

    entries: Mapping[str, Entry] = field(default_factory=dict)
    branch: str = MAIN
    version: str = ""
    edition: str = ""
    former: tuple[str, ...] = ()

    def file(self) -> File:
        branch = self.branch if self.branch != MAIN else ""
        facts = {"version": self.version, "edition": self.edition, "former": " ".join(self.former), "branch": branch}
        entries = sorted(self.entries.items())
        lines = [
            *(f"{name} {value}\n" for name, value in facts.items() if value),
            *(f"{path} {entry.digest}\n" for path, entry in entries),
            *(f"lines {path} {''.join(entry.marks)}\n" for path, entry in entries if entry.marks),
        ]
        return File(PATH, _HEAD + "".join(lines))


def digest_of(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:16]


def read(folder: Path) -> Lock:
    """Return a project's lock; an empty one if it has none."""
    text = read_text(folder / PATH, KEPT) if (folder / PATH).is_file() else ""
    if _CONFLICT.search(text):
        raise InvalidInput(f"{PATH} has the markers of a merge conflict: take the side with the newer Slipway")
    rows = [line.split() for line in text.splitlines() if not line.startswith("#")]
    marks = {row[1]: _marks(row[2]) for row in rows if len(row) == 3 and row[0] == "lines"}
    values = {row[0]: " ".join(row[1:]) for row in rows if len(row) > 1 and row[0] != "lines"}
    branch = values.pop("branch", MAIN)
    if not re.fullmatch(r"[\w./-]+", branch):
        raise InvalidInput(f"{PATH} names no valid branch: restore the file with git")
    version, edition, former = (values.pop(name, "") for name in ("version", "edition", "former"))
    entries = {path: Entry(digest, marks.get(path, ())) for path, digest in values.items()}
    return Lock(entries, branch, version, edition, tuple(former.split()))


def text_of(path: Path) -> str:
    """Bytes that are no UTF-8 become U+FFFD, and an upgrade leaves a file with that character alone."""
    return read_file(path, KEPT).decode("utf-8-sig", "replace").replace("\r\n", "\n") if path.is_file() else ""


def _marks(joined: str) -> Marks:
    return tuple(joined[start : start + MARK_LENGTH] for start in range(0, len(joined), MARK_LENGTH))
