# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Note in a file what an inventory says about the way to its cluster, because Ansible needs seconds to read an inventory."""

from __future__ import annotations

import hashlib
import json
from contextlib import suppress
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import files
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import INVENTORY, KEPT, read_json_file, read_text


@dataclass(frozen=True)
class Note:
    """``home``: the option of modules. ``inventory``: its ``digest`` when the note was made. The note is only a cache, and has no secret."""

    home: dict[str, Any]
    policy: str
    services: list[str]
    tools_namespace: str
    inventory: str

    def write(self, path: Path) -> None:
        files.make_state_folder(path.parent)
        files.write_if_different(path, json.dumps(asdict(self), indent=1, sort_keys=True) + "\n")


def read(path: Path, inventory: Path) -> Note | None:
    """Return None if the note is missing, damaged, or older than a change of the inventory."""
    try:
        note = Note(**read_json_file(path, KEPT))
        return note if note.inventory == digest(inventory) else None
    except (OSError, ValueError, TypeError):
        return None


def digest(inventory: Path) -> str:
    """Hash the place and the files of an inventory, down to those in group_vars/all/."""
    folder = inventory.resolve()
    found = hashlib.sha256(bytes(folder))
    for path in _inventory_files(folder):
        found.update(b"\0".join([bytes(path), path.read_bytes(), b""]))
    return found.hexdigest()


def written_services(inventory: Path) -> list[str]:
    """Return the names in the first list ``slipway_services`` that has some. This evaluates no template, and skips files that it can't read."""
    from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import parse_all

    for path in sorted(_inventory_files(inventory), key=lambda each: "host_vars" not in each.parts):
        with suppress(OSError, ValueError, SlipwayError):
            text = read_text(path, INVENTORY)
            documents = parse_all(text, str(path), INVENTORY, ("!vault", "!unsafe"))[0] if "slipway_services" in text else []
            if documents and (names := _services_in(documents[0].data)):
                return names
    return []


def _services_in(value: Any) -> list[str]:
    """In a file of hosts, the variables are below `all` and `vars`."""
    for key in ("all", "vars", "slipway_services"):
        value = value.get(key, value) if isinstance(value, dict) else None
    return [each["name"] for each in value if isinstance(each, dict) and isinstance(each.get("name"), str)] if isinstance(value, list) else []


def _inventory_files(folder: Path) -> list[Path]:
    return sorted(each for pattern in ("hosts*", "*.y*ml", "*_vars/*", "*_vars/*/*") for each in folder.glob(pattern) if each.is_file())
