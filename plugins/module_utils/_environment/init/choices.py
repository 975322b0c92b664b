# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of ``init``."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass


@dataclass(frozen=True)
class Choices:
    """The options of the command. Paths count from the folder."""

    name: str = ""
    files: Sequence[str] = ()
    dockerfile: str = ""
    profiles: Sequence[str] = ()
    keep: Sequence[str] = ()
    skip: Sequence[str] = ()
    manifests: str = ""
    image: str = ""
