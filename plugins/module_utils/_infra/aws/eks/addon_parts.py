# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derive the IAM roles and the module's options from the add-ons of the role eks. Pure functions.

An item may have ``policies`` and ``service_account``. It then gets a role of its own, by Pod Identity.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

Addon = Mapping[str, Any]
_OF_ITS_ROLE = ("policies", "service_account")


def parts(addons: Sequence[Addon], cluster: str, roles: Mapping[str, Any] | None = None) -> dict[str, list[Any]]:
    """``roles``: the result of ``iam_role``. Without it, the add-ons are only checked, and have no identities."""
    return {
        "roles": [_role(addon, cluster) for addon in addons if "policies" in addon],
        "addons": [_checked(addon) if roles is None else _installed(addon, cluster, roles) for addon in addons],
    }


def _role(addon: Addon, cluster: str) -> dict[str, Any]:
    description = f"Add-on {addon['name']} of {cluster}"
    return {"name": f"{cluster}-{addon['name']}", "description": description, "managed_policies": addon["policies"]}


def _checked(addon: Addon) -> dict[str, Any]:
    return {"version": "default", **_without(addon, (*_OF_ITS_ROLE, "pod_identity"))}


def _installed(addon: Addon, cluster: str, roles: Mapping[str, Any]) -> dict[str, Any]:
    identities = []
    if "policies" in addon:
        arn = roles[_role(addon, cluster)["name"]]["arn"]
        identities.append({"service_account": addon["service_account"], "role_arn": arn})
    return {"version": "default", "conflicts": "overwrite", "pod_identity": identities, **_without(addon, _OF_ITS_ROLE)}


def _without(addon: Addon, keys: Sequence[str]) -> dict[str, Any]:
    return {key: value for key, value in addon.items() if key not in keys}
