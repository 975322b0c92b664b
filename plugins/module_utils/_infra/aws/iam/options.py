# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Convert the options of ``iam_role`` to a request."""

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

_NAME = re.compile(r"[\w+=,.@-]{1,64}", re.ASCII)
_PATH = re.compile(r"/([\x21-\x7e]+/)?")
_INLINE = 10240  # IAM's quota: characters of all inline policies of a role together, without white space
_SESSION = range(3600, 43201)


@dataclass(frozen=True)
class Role:
    """None: neither compare nor change. ``managed_policies``: ARNs, or bare names of AWS's own policies. Documents are in IAM's format."""

    name: str
    path: str = "/"
    description: str | None = None
    trust: Mapping[str, Any] | None = None
    managed_policies: tuple[str, ...] | None = None
    inline_policies: Mapping[str, Mapping[str, Any]] | None = None
    permissions_boundary: str | None = None
    max_session: int | None = None
    instance_profile: bool | None = None
    tags: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Request:
    roles: tuple[Role, ...]
    absent: bool = False
    purge_tags: bool = False
    owner: Owner = ANYBODY


def request(params: Mapping[str, Any]) -> Request:
    """Return the request. Raises ``InvalidInput`` with the role, the option and what to write instead."""
    names = [item["name"] for item in params["roles"]]
    twice = repeated(names)
    if twice:
        raise InvalidInput(f"roles: {', '.join(twice)} is listed twice; list each role once")
    owner = Owner.of(params)
    bounded = [_with_boundary(item, params.get("permissions_boundary")) for item in params["roles"]]
    roles = tuple(_role(item, owner.tags) for item in bounded)
    return Request(roles, params["state"] == "absent", params["purge_tags"], owner)


def _with_boundary(item: Mapping[str, Any], common: str | None) -> Mapping[str, Any]:
    return {**item, "permissions_boundary": common} if item["permissions_boundary"] is None else item


def _role(item: Mapping[str, Any], common: Mapping[str, str]) -> Role:
    name, where = item["name"], f"roles: {item['name']}"
    if not _NAME.fullmatch(name):
        raise InvalidInput(f"roles: {name!r} is not a valid name; write 1 to 64 letters, digits and _+=,.@-")
    if not _PATH.fullmatch(item["path"]) or item["path"].startswith("/aws-"):
        raise InvalidInput(f"{where}.path: {item['path']!r} is not a valid path; write / or /shop/")
    if item["max_session"] is not None and item["max_session"] not in _SESSION:
        raise InvalidInput(f"{where}.max_session: {item['max_session']} is not from 3600 to 43200 seconds")
    managed = item["managed_policies"]
    return Role(
        name,
        item["path"],
        item["description"],
        documents.document(item["trust"], f"{where}.trust"),
        None if managed is None else tuple(managed),
        _inline(item["inline_policies"], where),
        item["permissions_boundary"],
        item["max_session"],
        item["instance_profile"],
        {**common, **texts(item["tags"])},
    )


def _inline(items: Mapping[str, Any] | None, where: str) -> dict[str, Mapping[str, Any]] | None:
    if items is None:
        return None
    found = {str(name): documents.document(value, f"{where}.inline_policies.{name}") for name, value in items.items()}
    empty = sorted(name for name, document in found.items() if not document)
    if empty:
        raise InvalidInput(f"{where}.inline_policies: {', '.join(empty)} is empty; leave it out or add statements")
    policies: dict[str, Mapping[str, Any]] = {name: document for name, document in found.items() if document}
    size = sum(len(documents.text(document)) for document in policies.values())
    if size > _INLINE:
        raise InvalidInput(f"{where}.inline_policies: {size} characters together, but IAM allows {_INLINE}; move some into a managed policy")
    return policies
