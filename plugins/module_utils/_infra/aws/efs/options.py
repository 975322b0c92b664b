# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Convert the options of ``efs_file_system`` to a request."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import ANYBODY, Owner

_LONGEST_NAME = 64  # characters of a creation token (CreateFileSystem)


@dataclass(frozen=True)
class Request:
    """``absent``: without ``keep_data``, also delete the file system, not only the way to it."""

    name: str
    subnets: tuple[str, ...] = ()
    security_groups: tuple[str, ...] = ()
    absent: bool = False
    keep_data: bool = True
    tags: Mapping[str, str] = field(default_factory=dict)
    purge_tags: bool = False
    timeout: float = 600
    owner: Owner = ANYBODY


def request(params: Mapping[str, Any]) -> Request:
    """Return the request. Raises ``InvalidInput``."""
    name, absent = params["name"], params["state"] == "absent"
    if not 0 < len(name) <= _LONGEST_NAME:
        raise InvalidInput(f"name: {name!r} has {len(name)} characters; write 1 to {_LONGEST_NAME}")
    if not absent and not (params["subnets"] and params["security_groups"]):
        raise InvalidInput("subnets and security_groups: nothing can mount the file system without both; name a subnet of each zone, and a group")
    owner = Owner.of(params)
    tags = {"Name": name, **owner.tags}
    groups = tuple(sorted(params["security_groups"]))
    return Request(
        name,
        tuple(params["subnets"]),
        groups,
        absent=absent,
        keep_data=params["keep_data"],
        tags=tags,
        purge_tags=params["purge_tags"],
        timeout=params["timeout"],
        owner=owner,
    )
