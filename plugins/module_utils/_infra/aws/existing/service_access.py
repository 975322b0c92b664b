# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The keys ``aws_role`` and ``aws_secrets`` of a service in the inventory."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.variable import known
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.feature import TEXT
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable

ROLE = re.compile(r"arn:[a-z-]+:iam::(?P<account>[0-9]{12}):role/([\w+=,.@-]+/)*(?P<name>[\w+=,.@-]{1,64})", re.ASCII)
_SECRET = re.compile(r"(arn:[a-z-]+:secretsmanager:(?P<region>[a-z0-9-]+):[0-9]{12}:secret:)?[\w/+=.@-]+", re.ASCII)
_REFERENCE = {"type": "dict", "options": {"secret": TEXT, "key": TEXT}}


@dataclass(frozen=True)
class SecretReference:
    """``secret``: a name or an ARN. ``key``: an entry of its JSON; "" for the whole value."""

    secret: str
    key: str = ""

    @property
    def region(self) -> str:
        """The region in its ARN; "" for a name."""
        match = _SECRET.fullmatch(self.secret)
        return match["region"] or "" if match else ""


@dataclass(frozen=True)
class ServiceAccess:
    """``role``: an ARN. ``secrets``: by the name that a secret has in score.yaml."""

    role: str = ""
    secrets: Mapping[str, SecretReference] = field(default_factory=dict)

    @classmethod
    def of(cls, item: Mapping[str, Any], where: str) -> ServiceAccess:
        """Read an item of ``slipway_services``. Raises ``InvalidInput``."""
        role, secrets = item.get("aws_role") or "", item.get("aws_secrets") or {}
        if role and not ROLE.fullmatch(str(role)):
            example = "arn:aws:iam::123456789012:role/slipway-service-shop"
            raise InvalidInput(f"{where}: aws_role is not the ARN of an IAM role; write one such as {example}")
        if not isinstance(secrets, Mapping):
            raise InvalidInput(f"{where}: aws_secrets: write names with their secrets, such as {{API_KEY: pay/key}}")
        places = {str(name): f"{where}: aws_secrets.{printable(str(name))}" for name in secrets}
        return cls(str(role), {str(name): _reference(value, places[str(name)]) for name, value in secrets.items()})


def _reference(value: Any, where: str) -> SecretReference:
    """No message quotes the value, which may be the secret itself."""
    reference = SecretReference(**known({"secret": value} if isinstance(value, str) else value, _REFERENCE, where))
    if not _SECRET.fullmatch(reference.secret):
        raise InvalidInput(f"{where}: write the name or the ARN of a secret in Secrets Manager, never its value")
    return reference
