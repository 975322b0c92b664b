# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Versions of stored formats, so that users' data stays readable. Readers check the version first.

A stored value without a version has version 1. If a reader of the current version would misread a changed format,
introduce a new version: append a function to ``upgrades`` that converts a value from the previous version, store
``version`` when writing, and add an example of the new version to ``tests/fixtures/stored``.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict

FIELD = "format"
"""The key of the version in a document."""
ANNOTATION = f"slipway.platform/{FIELD}"
"""The annotation with the version on a Kubernetes object."""
_VERSION = re.compile(r"v?([1-9][0-9]{0,8})")


@dataclass(frozen=True)
class Format:
    """A stored format with its name, such as "release history". The first of ``upgrades`` converts version 1 to 2, the next 2 to 3."""

    name: str
    upgrades: tuple[Callable[[Any], Any], ...] = ()

    @property
    def version(self) -> int:
        """The version that this release writes."""
        return len(self.upgrades) + 1

    def open(self, value: Any, version: object, where: str) -> Any:
        """Convert a stored value to the current version. ``version``: the stored version, or None; ``where``: its place, for messages.

        Raise ``Conflict`` if a newer release wrote it, so that it is neither misread nor overwritten.
        """
        stored = self._number(version, where)
        if stored > self.version:
            raise Conflict(
                f"{where}: this was written by a newer release of slipway.platform ({self.name}, version {stored}; this release reads versions up to"
                f" {self.version}). Install that release or a later one, and run this again",
                format=self.name,
                version=stored,
            )
        for upgrade in self.upgrades[stored - 1 :]:
            value = upgrade(value)
        return value

    def _number(self, version: object, where: str) -> int:
        """Return the version as a number: 2 may be stored as ``2``, ``"2"`` or ``"v2"``."""
        named = _VERSION.fullmatch("1" if version is None else str(version))
        if named is None:
            raise Conflict(f"{where}: {version!r} is not a version of this format ({self.name}): restore it from a copy", format=self.name)
        return int(named[1])
