# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Convert the options of ``security_group`` to a request. A group has the same options as in ``vpc``."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.result import LATER
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.tags import ours
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import ANYBODY, Owner
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.vpc.model import Group
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.vpc.options import groups


@dataclass(frozen=True)
class Request:
    """``vpc_id``: LATER if check mode runs before the VPC exists; "" to delete groups in whatever VPC they are."""

    vpc_id: str
    groups: tuple[Group, ...]
    absent: bool = False
    purge_tags: bool = False
    timeout: float = 600
    owner: Owner = ANYBODY


def request(params: Mapping[str, Any]) -> Request:
    """Return the request. Raises ``InvalidInput``."""
    vpc = params["vpc_id"]
    absent = params["state"] == "absent"
    if not vpc.startswith("vpc-") and vpc != LATER and not (absent and not vpc):
        raise InvalidInput(f"vpc_id: {vpc!r} is not the id of a VPC; write an id such as vpc-0123456789abcdef0")
    owner = Owner.of(params)
    common = owner.tags
    wanted = tuple(replace(group, tags={**common, **group.tags}) for group in groups(params["security_groups"]) or ())
    if not vpc and not all(ours(group.tags) for group in wanted):
        raise InvalidInput("vpc_id: without it, groups are found by their names and tags such as slipway:environment; set vpc_id or such tags")
    return Request(vpc, wanted, absent, params["purge_tags"], params["timeout"], owner)
