# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compute the value that a secret should have. Values stay in this file and in the request; only names and versions are returned."""

from __future__ import annotations

import json
import secrets
from collections.abc import Callable, Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.aws.options import Secret
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store import content


def wanted(secret: Secret, now: str | None, choose: Callable[[str], str] = secrets.choice) -> str | None:
    """Return the new value; None if ``now`` is right or if the request sets no value.

    Keep entries that others added. Keep generated entries, too, unless the secret is rotated.
    """
    if secret.text is not None:
        return None if now == secret.text else secret.text
    if not secret.entries:
        return None
    there = _entries(secret.name, now)
    drawn = {key for key, source in secret.generate.items() if isinstance(source, content.Generator)} if secret.rotate else set()
    kept = {key: str(value) for key, value in there.items() if key not in drawn}
    built = content.build(secret.values, secret.generate, secret.compose, kept, choose)
    after = {**there, **built}
    return None if now is not None and after == there else json.dumps(after)


def names(secret: Secret, text: str | None) -> list[str]:
    """Return the names of a value's entries; [] if it does not consist of entries."""
    return sorted(_entries(secret.name, text)) if secret.entries else []


def _entries(name: str, text: str | None) -> Mapping[str, Any]:
    if text is None:
        return {}
    try:
        read = read_json(text, f"secret {name}")
    except ValueError:
        read = None
    if not isinstance(read, dict):
        raise Conflict(f"secret {name} has a value that is not a JSON object, so it can't have entries; set file instead, or choose another name", secret=name)
    return read
