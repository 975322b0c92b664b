# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The test account of a service, as its Deployment's annotation names it. It holds only the places of secrets."""

from __future__ import annotations

import base64
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object

DEFAULT_HEADER = "Authorization: Bearer"


@dataclass(frozen=True)
class Account:
    """``pages``: the paths to ask after the login. ``form``: the page with the login form, if they don't lead there.

    ``post``: the path of an API's login. ``header``: the header for a token, up to the token itself.
    ``values``: username, password, token, fields and json. Each text in them is a list of parts, and a part is a
    text, or the ``secret`` and ``key`` of a Secret's entry.
    """

    pages: tuple[str, ...] = ()
    form: str = ""
    post: str = ""
    header: str = DEFAULT_HEADER
    values: Mapping[str, Any] = field(default_factory=dict)

    @classmethod
    def from_json(cls, value: Mapping[str, Any]) -> Account:
        texts = {name: str(value[name]) for name in ("form", "post", "header") if name in value}
        return cls(tuple(map(str, value["pages"])), values=dict(value["values"]), **texts)

    def credentials(self, read_secret: Callable[[str], Object]) -> dict[str, Any]:
        """Return the ``values`` with the texts of their secrets. Raise ``SlipwayError`` if one can't be read."""
        return {name: _filled(value, read_secret) for name, value in self.values.items()}


def _filled(value: Any, read_secret: Callable[[str], Object]) -> Any:
    if isinstance(value, Mapping):
        return {name: _filled(inner, read_secret) for name, inner in value.items()}
    if isinstance(value, list):
        return "".join(part if isinstance(part, str) else _entry(part, read_secret) for part in value)
    return value


def _entry(part: Mapping[str, str], read_secret: Callable[[str], Object]) -> str:
    """Nobody can type the end of a line into a form, but a secret from a file often has one."""
    entries = read_secret(part["secret"]).get("data") or {}
    if part["key"] not in entries:
        raise NotFound(f"the Secret {part['secret']} has no entry {part['key']}")
    return base64.b64decode(entries[part["key"]]).decode(errors="replace").rstrip("\r\n")
