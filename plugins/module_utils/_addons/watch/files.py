# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notice saved files. Polling works on every file system, also on folders that a virtual machine shares."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._images.builder.source import tracked

State = Mapping[Path, tuple[int, ...]]
"""Mode, size, time and inode of each file."""

_PAUSE, _SETTLING, _LISTING = 0.1, 0.05, 2.0
_REST = 20
"""A pause lasts at least so many times as long as a look, so that a large project does not take a whole processor."""
# Swap files, backups and write tests of vim, Emacs, JetBrains, GNOME and Kate, and the folders of Slipway.
_PASSING = re.compile(
    r"(?:\A|/)(?:\.[^/]+\.(?:sw[a-p]|swx|kate-swp)|[^/]+~|4913|\.#[^/]+|#[^/]+#|[^/]+___jb_(?:tmp|old)___"
    r"|\.goutputstream-\w+|\.slipway(?:-backups)?/.*)\Z",
)


def differing(before: State, after: State) -> list[Path]:
    """Return the files that were added, changed or removed. A name comes before those below it."""
    return sorted({path for path, _ in before.items() ^ after.items()})


@dataclass
class Files:
    """The files below ``folders`` that git tracks or would track, and the ``named`` ones in any case."""

    folders: Sequence[Path]
    named: Sequence[Path] = ()
    clock: Clock = field(default_factory=Clock)
    _listed: dict[Path, list[Path]] = field(default_factory=dict)
    _parents: State = field(default_factory=dict)
    _due: float = 0.0
    _cost: float = 0.0

    def look(self) -> State:
        """Asking git takes longer than the rest, so ask only if a folder has changed, and now and then."""
        if self.clock.monotonic() >= self._due or _state(self._parents) != self._parents:
            self._list()
        began = self.clock.monotonic()
        found = _state([*self.named, *(path for each in self._listed.values() for path in each)])
        self._cost = self.clock.monotonic() - began
        return found

    def states(self) -> Iterator[State]:
        """Yield the state again and again, but not while an editor or git is still writing."""
        last = self.look()
        while True:
            yield last
            self.clock.sleep(max(_PAUSE, _REST * self._cost))
            while (now := self.look()) != last:
                last = now
                self.clock.sleep(_SETTLING)

    def _list(self) -> None:
        began, known = self.clock.monotonic(), _state(self._parents)
        for folder in self.folders:
            with suppress(SlipwayError, OSError):  # such as a folder that git replaces; a release would name the cause
                self._listed[folder] = [folder / name for name in tracked(folder) if not _PASSING.search(name)]
        parents = {*self.folders, *(path.parent for each in self._listed.values() for path in each)}
        self._parents = {**_state(parents), **known}
        now = self.clock.monotonic()
        self._due = now + max(_LISTING, _REST * (now - began))


def _state(paths: Iterable[Path]) -> dict[Path, tuple[int, ...]]:
    found: dict[Path, tuple[int, ...]] = {}
    for path in paths:
        try:
            file = os.lstat(path)
        except OSError:  # removed meanwhile
            continue
        found[path] = (file.st_mode, file.st_size, file.st_mtime_ns, file.st_ino)
    return found
