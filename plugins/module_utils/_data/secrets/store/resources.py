# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The resources of services whose bindings are in the store, and the rule that resources of the same type with the same id are one (Score specification)."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Protocol, Self, TypeVar

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import Stored

SERVICE = "slipway.platform/service"
RESOURCE = "slipway.platform/resource"
ID = "slipway.platform/resource-id"
"""Label of the binding, secret or volume that all resources with this id use."""


@dataclass(frozen=True)
class Resource:
    """A resource of a service, for example a database. ``id``: several services may use the same one. ``origin``: an earlier name of the service."""

    service: str
    resource: str
    namespace: str = ""
    id: str = ""
    origin: str = ""

    @classmethod
    def of(cls, stored: Stored) -> Self:
        """Return the resource that a binding was created for."""
        return cls(stored.labels.get(SERVICE, ""), stored.labels.get(RESOURCE, ""), id=stored.labels.get(ID, ""))

    @property
    def secret(self) -> str:
        """Name of its binding in the store."""
        return f"{self.origin or self.service}-{self.resource}"

    @property
    def labels(self) -> dict[str, str]:
        """Labels of its binding."""
        return {SERVICE: self.service, RESOURCE: self.resource, **({ID: self.id} if self.id else {})}


class _HasName(Protocol):
    @property
    def name(self) -> str: ...


AnyResource = TypeVar("AnyResource", bound=Resource)
Named = TypeVar("Named", bound=_HasName)


@dataclass(frozen=True)
class Sharing:
    """``uses``: by a resource's own name, the name of the one that it uses. ``ids``: by name, the id that a used one must record.

    ``warnings`` tell of resources that stay apart although they have the same id.
    """

    uses: Mapping[str, str]
    ids: Mapping[str, str]
    warnings: list[str]

    def needed(self, own: Sequence[Named], labelled: Callable[[Named, str, dict[str, str]], Named]) -> tuple[Named, ...]:
        """Return the items to create. ``labelled`` gives an item the name that it uses, and the labels that record its id."""
        listed = {each.name for each in own}
        for_others = {self.uses[each.name]: each for each in own if self.uses[each.name] not in listed}
        chosen = [*((each.name, each) for each in own if self.uses[each.name] == each.name), *for_others.items()]
        return tuple(labelled(each, name, {ID: self.ids[name]} if name in self.ids else {}) for name, each in chosen)


def share(wanted: Mapping[str, str], existing: Mapping[str, str]) -> Sharing:
    """Decide which resources of one type are one. Both arguments have ids by name; "" stands for none.

    A resource that exists under its own name keeps that, so that its service finds its data. The first one with an id gives it to all that come later,
    even when its own service is gone.
    """
    first = {id_: name for name, id_ in sorted(existing.items(), reverse=True) if id_}
    for name in sorted(wanted, key=lambda name: name not in existing):
        if wanted[name] and not existing.get(name):
            first.setdefault(wanted[name], name)
    uses = {name: first[id_] if id_ and name not in existing else name for name, id_ in wanted.items()}
    groups: dict[str, set[str]] = {}
    for name, id_ in wanted.items():
        groups.setdefault(id_, set()).add(uses[name])
    warnings = [
        _apart(name, kept, id_)
        for id_, names in groups.items()
        if id_
        for kept in [first[id_] if first.get(id_) in names else min(names)]
        for name in sorted(names - {kept})
    ]
    return Sharing(uses, {name: id_ for id_, name in first.items()}, warnings)


def _apart(name: str, kept: str, id_: str) -> str:
    return (
        f"{name} and {kept} have the same id, `{id_}`, but each existed before and keeps its own data. To join them, copy what is needed from {name} to "
        f"{kept}, then give the resource of {name} another name in its score.yaml; the data of {name} is not deleted"
    )


def shared(wanted: Sequence[AnyResource], stored: Mapping[str, Stored], secret_type: str) -> tuple[dict[AnyResource, AnyResource], list[str]]:
    """Return the resource with a binding of this type that each one uses, without a namespace, and the warnings of ``share``."""
    if twice := sorted(name for name, count in Counter(each.secret for each in wanted).items() if count > 1):
        raise InvalidInput(f"two resources would have the same binding {', '.join(twice)}; rename the service or the resource", names=twice)
    here = {name: Resource.of(secret) for name, secret in stored.items() if secret.type == secret_type}
    sharing = share({each.secret: each.id for each in wanted}, {name: each.id for name, each in here.items()})
    known: dict[str, Resource] = here | {each.secret: each for each in wanted}
    used = {
        each: replace(
            each, service=known[name].origin or known[name].service, resource=known[name].resource, namespace="", id=sharing.ids.get(name, ""), origin=""
        )
        for each in wanted
        for name in [sharing.uses[each.secret]]
    }
    return used, sharing.warnings
