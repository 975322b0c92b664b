# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of ``init``."""

from __future__ import annotations

import shlex
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

NONE = "none"


@dataclass(frozen=True)
class Choices:
    """Each field has the name of its option. Paths count from the folder."""

    manifests: str = ""
    values: Sequence[str] = ()
    name: str = ""
    image: str = ""
    main: str = ""
    dockerfile: str = ""
    stage: str = ""
    file: Sequence[str] = ()
    profile: Sequence[str] = ()
    keep: Sequence[str] = ()
    skip: Sequence[str] = ()
    check: bool = False

    @property
    def named_dockerfile(self) -> str:
        return "" if self.dockerfile == NONE else self.by_service("dockerfile").get("", "")

    def by_service(self, option: str) -> dict[str, str]:
        """Return the items SERVICE=VALUE of --dockerfile or --stage. A plain value has the key ""."""
        text: str = getattr(self, option)
        items = [item.rpartition("=") for item in (text.split(",") if "=" in text else [text])]
        return {service: value for service, _, value in items if value}

    def command(self, folder: Path) -> str:
        words = ["./slipway", "init", str(folder)]
        for option, value in vars(self).items():
            if value is True:
                words.append(f"--{option}")
            elif value:
                words += [f"--{option}", value if isinstance(value, str) else ",".join(value)]
        return shlex.join(words)
