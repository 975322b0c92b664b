# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Convert the options of ``kms_key`` to a request."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import documents
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import repeated
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.tags import texts
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import ANYBODY, Owner

MARK = "slipway:alias"
"""Tag with the alias of a key, to find it again if a run was interrupted before it created the alias."""
_ALIAS = re.compile(r"alias/[\w/-]{1,250}", re.ASCII)
_WINDOW = range(7, 31)  # days that KMS allows


@dataclass(frozen=True)
class Key:
    """``alias`` begins with "alias/". None: neither compare nor change."""

    alias: str
    description: str | None = None
    policy: Mapping[str, Any] | None = None
    rotation: bool | None = None
    tags: Mapping[str, str] = field(default_factory=dict)

    @property
    def name(self) -> str:
        return self.alias.removeprefix("alias/")


@dataclass(frozen=True)
class Request:
    keys: tuple[Key, ...]
    absent: bool = False
    deletion_window: int = 30
    purge_tags: bool = False
    owner: Owner = ANYBODY


def request(params: Mapping[str, Any]) -> Request:
    """Return the request. Raises ``InvalidInput``."""
    if params["deletion_window"] not in _WINDOW:
        raise InvalidInput(f"deletion_window: {params['deletion_window']} is not from 7 to 30 days")
    owner = Owner.of(params)
    keys = tuple(_key(item, owner.tags) for item in params["keys"])
    twice = repeated([key.name for key in keys])
    if twice:
        raise InvalidInput(f"keys: {', '.join(twice)} is listed twice; list each alias once")
    return Request(keys, params["state"] == "absent", params["deletion_window"], params["purge_tags"], owner)


def _key(item: Mapping[str, Any], common: Mapping[str, str]) -> Key:
    alias = "alias/" + item["alias"].removeprefix("alias/")
    if not _ALIAS.fullmatch(alias) or alias.startswith("alias/aws/"):
        raise InvalidInput(f"keys: {item['alias']!r} is not a valid alias; write letters, digits, /, _ and -, without aws/ at the beginning")
    name = alias.removeprefix("alias/")
    policy = documents.document(item["policy"], f"keys: {name}.policy")
    if policy == {}:
        raise InvalidInput(f"keys: {name}.policy is empty; leave it out for KMS's default, which leaves access to the account's IAM policies")
    own = texts(item["tags"])
    return Key(alias, item["description"], policy, item["rotation"], {**common, **own, MARK: name})
