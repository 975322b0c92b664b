# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""List the rules and dashboards that a team keeps beside its score.yaml."""

from __future__ import annotations

from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput

FOLDER = "observability"
_SUFFIXES = (".yml", ".yaml", ".json")


def files_in(folder: Path) -> list[Path]:
    """Return all files that could be meant, even if their name is misspelt."""
    try:
        return sorted(path for path in folder.iterdir() if path.suffix in _SUFFIXES)
    except (FileNotFoundError, NotADirectoryError):
        return []
    except OSError as error:
        raise InvalidInput(f"{folder} cannot be read: {error.strerror}") from None
