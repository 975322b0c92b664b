# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make Secrets from files of this machine, so that no task argument contains a secret."""

from __future__ import annotations

import base64
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import SECRET, Object


def read_secrets(files: Sequence[Mapping[str, Any]], namespace: str, check: bool) -> list[Object]:
    """Create a Secret for each name and namespace, with a key for each file. In check mode a missing file counts as empty."""
    secrets: dict[tuple[str, str], Object] = {}
    for entry in files:
        place = (entry.get("namespace") or namespace, entry["name"])
        fresh = SECRET.manifest(place[1], place[0], type=entry["type"], data={})
        secret = secrets.setdefault(place, fresh)
        if secret["type"] != entry["type"]:
            raise InvalidInput(f"Secret {place[0]}/{place[1]} has the types {secret['type']} and {entry['type']}: choose one")
        if entry["key"] in secret["data"]:
            raise InvalidInput(f"Secret {place[0]}/{place[1]} has the key {entry['key']} twice: remove one of them")
        secret["data"][entry["key"]] = base64.b64encode(_content(Path(entry["path"]), check)).decode()
    return list(secrets.values())


def _content(path: Path, check: bool) -> bytes:
    try:
        return path.read_bytes()
    except FileNotFoundError:
        if check:  # an earlier task of this run would have created it
            return b""
        raise InvalidInput(f"secret file {path} does not exist", path=str(path)) from None
    except OSError as error:
        raise InvalidInput(f"secret file {path} cannot be read: {error.strerror}", path=str(path)) from None
