# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Secrets whose values people set: resources of type ``secret`` with the class ``own``. Each name in ``metadata.slipway.secrets`` is short for one."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import Document
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.manual.items import CLASS
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.placeholders import Reference, Template
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.provided import name_part
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import LOGIN, Resource


def listed(metadata: Mapping[str, Any]) -> Sequence[str]:
    names: Sequence[str] = metadata.get("slipway", {}).get("secrets", ())
    return names


def resources(metadata: Mapping[str, Any]) -> dict[str, Resource]:
    return {name: Resource(name, "secret", CLASS, None, {}) for name in map(name_part, listed(metadata))}


def variables(metadata: Mapping[str, Any]) -> dict[str, Template]:
    return {name: Template((Reference(("resources", name_part(name), "value"), 0),)) for name in listed(metadata)}


def is_own(resource: Resource) -> bool:
    return (resource.type, resource.resource_class) == ("secret", CLASS)


def alias(metadata: Mapping[str, Any], resource: Resource) -> str:
    """Return the name by which people set the secret."""
    return next((name for name in listed(metadata) if name_part(name) == resource.name), resource.name)


def stored_name(service: str, resource: Resource) -> str:
    """Return the name in the store. Its end keeps it apart from generated values, and Secrets Manager would refuse a name such as shop-jwt-secret."""
    return f"{resource.id or f'{service}-{resource.name}'}.{CLASS}"


def check(document: Document, set_elsewhere: Mapping[str, int]) -> Iterator[Problem]:
    """Find names that are taken. ``set_elsewhere``: the line of each variable that the service's own containers set."""
    metadata = document.data["metadata"]
    taken = dict.fromkeys(document.data.get("resources", {}), "a resource") | {LOGIN: "the login"}
    for index, name in enumerate(listed(metadata)):
        path = ("metadata", "slipway", "secrets", index)
        if name_part(name) in taken:
            yield document.at_value(path, f"`{name}` stands for the resource `{name_part(name)}`, but that is the name of {taken[name_part(name)]}", "keep one")
        elif name in set_elsewhere:
            yield document.at_value(path, f"`{name}` is also set on line {set_elsewhere[name]}", "keep one of them")
        taken[name_part(name)] = "an earlier secret"
