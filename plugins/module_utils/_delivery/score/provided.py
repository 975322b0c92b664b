# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Resources that the inventory provides (``slipway_resources``): databases, queues and services that exist already.

From the neighbouring files: ``TYPES`` has the types that a score.yaml may ask for. ``CALLS`` names those by which a
service calls another: ``service`` and ``service-port``. ``outside`` handles addresses outside the cluster.
"""

from __future__ import annotations

import re
from collections.abc import Container, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any
from urllib.parse import urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import Document
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.values import label_value, object_name
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import outside
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.resource_types import CALLS, TYPES
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import Resource, Workload

DEFAULT_CLASS = "default"
_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]{0,62}")
_KEPT = sorted(name for name, kind in TYPES.items() if not kind.binding and name not in CALLS)
"""Types that only the platform itself can provide, such as ``route`` and ``volume``.

The inventory may provide the others: calls, and types with a ``binding``, whose values reach a pod in a Secret.
"""
_PORTS = {"http": 80, "https": 443}


@dataclass(frozen=True)
class Provided:
    """An item of ``slipway_resources``. Without a class or id, it fits any. ``secrets``: names in the secret store, by output.

    ``addresses``: networks that contain the resource, if its host name is not enough for a network policy.
    """

    type: str
    resource_class: str | None
    id: str | None
    outputs: Mapping[str, str]
    secrets: Mapping[str, str]
    addresses: tuple[str, ...]

    @property
    def target(self) -> tuple[str, int] | None:
        """Host and port, from the outputs of these names or from a URL; None if the resource has no address."""
        if self.outputs.get("host") and self.outputs.get("port", "").isdecimal():
            return self.outputs["host"], int(self.outputs["port"])
        for text in self.outputs.values():
            try:
                found = urlsplit(text)
                port = found.port or _PORTS.get(found.scheme)
            except ValueError:
                continue
            if found.hostname and port:
                return found.hostname, port
        return None

    @property
    def blocks(self) -> list[dict[str, Any]]:
        """The ``ipBlock`` of each network that a network policy permits: of the given addresses, or else of the host."""
        return [outside.private_block(address) for address in self.addresses or (self.target or ())[:1]]


def parse(items: Sequence[Mapping[str, Any]]) -> tuple[Provided, ...]:
    """Convert the items of the inventory. Raise ``InvalidInput`` with all mistakes."""
    faults = [f"slipway_resources[{index}]: {fault}" for index, item in enumerate(items) for fault in _faults(item)]
    if not faults:
        names = [(item["type"], item.get("class"), item.get("id")) for item in items]
        faults = [f"slipway_resources[{index}]: an earlier item has the same type, class and id" for index, n in enumerate(names) if n in names[:index]]
    if faults:
        raise InvalidInput("; ".join(faults))
    return tuple(
        Provided(item["type"], item.get("class"), item.get("id"), _texts(item.get("outputs")), _texts(item.get("secrets")), tuple(item.get("addresses") or ()))
        for item in items
    )


def _faults(item: Mapping[str, Any]) -> Iterator[str]:
    outputs, secrets = item.get("outputs") or {}, item.get("secrets") or {}
    if item["type"] in _KEPT:
        yield f"the platform itself provides resources of type {item['type']}; remove this item"
    for key, values in (("outputs", outputs), ("secrets", secrets)):
        for name, value in values.items():
            if not _NAME.fullmatch(str(name)):
                yield f"{key}: `{printable(str(name))}` is not a name of letters, digits, `.`, `_` and `-`"
            if value is None or isinstance(value, list | dict):
                yield f"{key}.{printable(str(name))}: is not a text"
    yield from _secret_faults(_texts(secrets))
    port = str(outputs.get("port", ""))
    if outputs.get("host") and port.isdecimal() and not 0 < int(port) < 2**16:
        yield f"outputs.port: {port} is not a port; write a whole number from 1 to 65535"
    if not outputs and not secrets:
        yield "has neither `outputs` nor `secrets`, so no service could use it"
    yield from (f"`{name}` is in outputs and in secrets; keep one" for name in outputs if name in secrets)
    for address in item.get("addresses") or ():
        if fault := outside.problem(address):
            yield f"addresses: {fault[0]}; {fault[1]}"


def _secret_faults(secrets: Mapping[str, str]) -> Iterator[str]:
    """Yield the names that Kubernetes would refuse, and outputs that would share a Secret.

    A secret's name becomes the value of a label, and an output's name ends the name of a Secret.
    ``label_value`` and ``object_name`` check such a text: they return its fault, or None if it is valid.
    """
    first: dict[str, str] = {}
    for output, name in secrets.items():
        if fault := label_value(name):
            yield f"secrets.{printable(output)}: {fault}"
        if _NAME.fullmatch(output) and object_name(name_part(output)):
            yield f"secrets: `{output}` can't be a part of the name of a Secret; write a letter or digit at its end and beside each dot"
        elif first.setdefault(name_part(output), output) != output:
            yield f"secrets: `{printable(output)}` and `{printable(first[name_part(output)])}` would get the same Secret; rename one"


def name_part(output: str) -> str:
    """Return the end of the name of the Secret that delivers an output."""
    return output.lower().replace("_", "-")


def _texts(values: Mapping[str, Any] | None) -> dict[str, str]:
    return {str(name): str(value).lower() if isinstance(value, bool) else str(value) for name, value in (values or {}).items()}


def of(workload: Workload, items: Sequence[Provided], others: Container[str]) -> dict[str, Provided]:
    """Return the items for a workload's resources, by resource. Services of the environment (``others``) take precedence over items."""
    found = {
        resource.name: find(items, workload, resource)
        for resource in workload.resources.values()
        if resource.type not in CALLS or workload.dependency(resource) not in others
    }
    return {name: item for name, item in found.items() if item}


def find(items: Sequence[Provided], workload: Workload, resource: Resource) -> Provided | None:
    """Return the item for a resource: the one that names its id, else its class, else only its type."""
    name = workload.dependency(resource) if resource.type in CALLS else resource.id or f"{workload.name}.{resource.name}"
    return _closest(items, resource.type, resource.resource_class, name)


def hidden(document: Document, items: Sequence[Provided]) -> Document:
    """Return a copy of a score.yaml for validation, in which the resources that ``items`` provide have no known type.

    The rules of a type, such as its params, hold only for resources that the platform creates. So ``postgres`` becomes
    ``postgres of the inventory``, which is not in ``TYPES``, and the checks skip it. Calls keep their type.
    """
    resources = document.data.get("resources", {})
    service = document.data["metadata"]["name"]
    renamed = {
        name: {**value, "type": f"{value['type']} of the inventory"}
        for name, value in resources.items()
        if value["type"] not in CALLS and _closest(items, value["type"], value.get("class"), value.get("id") or f"{service}.{name}")
    }
    return replace(document, data={**document.data, "resources": {**resources, **renamed}}) if renamed else document


def _closest(items: Sequence[Provided], kind: str, resource_class: str | None, name: str) -> Provided | None:
    fitting = [item for item in items if item.type == kind and item.resource_class in (None, resource_class or DEFAULT_CLASS) and item.id in (None, name)]
    return max(fitting, key=lambda item: (item.id is not None, item.resource_class is not None), default=None)
