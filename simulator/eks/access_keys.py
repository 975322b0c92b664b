# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Look up access keys in moto's IAM and STS, to identify callers and verify tokens."""

from __future__ import annotations

from collections.abc import Mapping
from types import MappingProxyType
from typing import Any

from moto.iam.models import iam_backends
from moto.sts.models import sts_backends

from simulator.corrections.sts import USER
from simulator.eks.tokens import Key

_NONE: Mapping[str, str] = MappingProxyType({})


def caller(account: str, access_key: str, partition: str) -> str:
    """Return the caller's ARN, as STS reports it."""
    found = of_moto(account, access_key, partition)
    return found.arn if found else f"arn:{partition}:iam::{account}:user/{USER}"


def identity(account: str, access_key: str, partition: str) -> str:
    """Return the ARN of the caller's user or role as policies name it: that of a session lacks the role's path."""
    session: Any = sts_backends[account][partition].get_assumed_role_from_access_key(access_key)
    return str(session.role_arn) if session else caller(account, access_key, partition)


def of_moto(account: str, access_key: str, partition: str = "aws", others: Mapping[str, str] = _NONE) -> Key | None:
    """Return a user's long-term key or a session's key; None if the key is unknown.

    ``others``: the secrets of keys that were not created in IAM, by key id. These keys belong to the simulator's own user, as STS reports.
    """
    session: Any = sts_backends[account][partition].get_assumed_role_from_access_key(access_key)
    if session:
        return Key(session.arn, session.secret_access_key, session.session_token)
    user: Any = iam_backends[account][partition].get_user_from_access_key_id(access_key)
    for key in user.access_keys if user else ():
        if key.access_key_id == access_key and key.status == "Active":
            return Key(user.arn, key.secret_access_key)
    return Key(f"arn:{partition}:iam::{account}:user/{USER}", others[access_key]) if access_key in others else None
