# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compute tags: set our own and keep those of others, unless they are purged. Each service has its own format for tags."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

OURS = "slipway:"
"""Prefix of keys that belong to us alone: remove such a tag once it is no longer wanted."""
_AWS = "aws:"


def texts(tags: Mapping[str, Any]) -> dict[str, str]:
    """Convert values to text: YAML has numbers and booleans where AWS has only text."""
    return {str(key): str(value).lower() if isinstance(value, bool) else str(value) for key, value in tags.items()}


def ours(tags: Mapping[str, str]) -> dict[str, str]:
    """Return the tags that identify the owner of a resource."""
    return {key: value for key, value in tags.items() if key.startswith(OURS)}


def wanted(now: Mapping[str, str], tags: Mapping[str, str], purge: bool = False) -> dict[str, str]:
    """Return the tags that a resource should have. ``now``: its tags; ``purge``: remove tags of others, too, but never AWS's own."""
    kept = {key: value for key, value in now.items() if key.startswith(_AWS) or not (purge or key.startswith(OURS))}
    return kept | dict(tags)


def changes(now: Mapping[str, str], after: Mapping[str, str]) -> tuple[dict[str, str], list[str]]:
    """Return the tags to set and the keys to remove for ``now`` to become ``after``."""
    return {key: value for key, value in after.items() if now.get(key) != value}, sorted(now.keys() - after.keys())


def pairs(tags: Mapping[str, str], key: str = "Key", value: str = "Value") -> list[dict[str, str]]:
    """Return the tags in the format of most services. KMS calls the members TagKey and TagValue."""
    return [{key: name, value: content} for name, content in sorted(tags.items())]


def mapping(found: Iterable[Mapping[str, Any]] | None, key: str = "Key", value: str = "Value") -> dict[str, str]:
    return {str(each[key]): str(each.get(value, "")) for each in found or ()}
