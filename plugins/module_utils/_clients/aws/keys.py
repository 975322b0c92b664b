# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare names of KMS keys: options accept an ARN, an id or an alias, while services answer with an ARN or the name they were given."""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.result import LATER


def same(aws: Aws, wanted: str, found: str) -> bool:
    """Return whether both names refer to one key, or ``wanted`` is not known yet. Calls KMS only for an alias."""
    if wanted in (LATER, found):
        return True
    if not wanted or not found:
        return False
    ids = [_id(aws, name) for name in (wanted, found)]
    return ids[0] == ids[1]


def _id(aws: Aws, name: str) -> str:
    if name.startswith("alias/") or ":alias/" in name:
        name = str(aws.call("kms", "describe_key", KeyId=name)["KeyMetadata"]["Arn"])
    return name.rpartition("/")[2]
