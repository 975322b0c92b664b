# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep an upgrade from going backwards, and its pin from naming another Slipway than the one whose files it writes."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold import lock, pins
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.lock import Lock
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import source

_REMEMBERED = 20


@dataclass(frozen=True)
class Installed:
    """The running Slipway. ``pin``: its commit or release tag; "" if unknown. ``edition``: see ``Lock``."""

    collection: Path
    version: str
    edition: str
    pin: str

    @property
    def checkout(self) -> Path | None:
        folder = self.collection.resolve()
        return folder if (folder / ".git").exists() else None


def refuse_other_pin(installed: Installed) -> None:
    """Raise ``InvalidInput`` if the given pin can't be the installed Slipway."""
    pin, checkout = installed.pin, installed.checkout
    commit = source.tags(checkout).get(pin, pin) if checkout else pin
    known_commit = source.head(checkout) if checkout else commit
    actual = f"v{installed.version}" if pins.is_release(commit) else known_commit
    if commit != actual:
        cause = f"commit is {pin}, but the installed Slipway is {actual}, so the pin would not match the new files"
        raise InvalidInput(f"{cause}: install {pin} first, or name the installed one")


def refuse_going_back(installed: Installed, locked: Lock, pinned: str, lowered: list[str]) -> None:
    """Raise ``Conflict`` if the project has a newer Slipway than the installed one.

    ``pinned``: Slipway's version in the project. ``lowered``: Slipway's own pins of packages that would go down.
    """
    if reason := _why_newer(installed, locked, pinned, lowered):
        install = f"ansible-galaxy collection install --force --requirements-file {pins.COLLECTIONS}"
        remedy = "update that checkout" if installed.checkout else f"install the project's Slipway: {install}"
        raise Conflict(
            f"nothing is written, since this would take the project back: {printable(reason)}.\n"
            f"To go on, {remedy}\nTo go back on purpose: ./slipway local upgrade --downgrade"
        )


def former(installed: Installed, locked: Lock, pinned: str) -> tuple[str, ...]:
    """Return the editions and commits that the project has left after this upgrade."""
    left = [locked.edition, pinned if pins.is_fixed(pinned) and installed.pin else ""]
    names = dict.fromkeys((*locked.former, *left))
    return tuple(name for name in names if name not in ("", installed.edition, installed.pin))[-_REMEMBERED:]


def _why_newer(installed: Installed, locked: Lock, pinned: str, lowered: list[str]) -> str:
    if pins.is_release(pinned) and pins.is_higher(pinned, installed.version):
        return f"{pins.COLLECTIONS} pins Slipway {pinned}, and {installed.version} is installed"
    if pins.is_higher(locked.version, installed.version):
        return f"Slipway {locked.version} wrote {lock.PATH}, and {installed.version} is installed"
    checkout = installed.checkout
    if checkout and pins.is_fixed(pinned) and not pins.is_release(pinned):
        if not source.descends_from(checkout, pinned):
            return f"{pins.COLLECTIONS} pins the commit {pinned}, which the checkout {checkout} lacks"
        if source.head(checkout) != pinned:
            return ""
    # Without a repository, commits have no order. The project's past gives them one.
    if installed.edition in locked.former or installed.pin in locked.former:
        return f"{lock.PATH} says that it was upgraded from the installed Slipway before"
    return f"a newer Slipway has pinned {', '.join(lowered)}" if lowered else ""
