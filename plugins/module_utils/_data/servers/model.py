# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The servers of a type and their bindings, as a role describes them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Any, Self

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import COMPONENT, NAME
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.content import Generator
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import Delivery, SecretSpec, Stored
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.resources import Resource

CLASS = "slipway.platform/class"
"""Label of a binding whose server has a class."""


@dataclass(frozen=True)
class Instance(Resource):
    """A resource that gets a server of its own. ``resource_class``: a key of ``Servers.classes``, or "" for the plain server."""

    resource_class: str = ""

    @classmethod
    def of(cls, stored: Stored) -> Self:
        return replace(super().of(stored), resource_class=stored.labels.get(CLASS, ""))

    @property
    def labels(self) -> dict[str, str]:
        return super().labels | ({CLASS: self.resource_class} if self.resource_class else {})

    @property
    def name(self) -> str:
        return self.secret


@dataclass(frozen=True)
class Binding:
    """The binding of each instance. ``named``: entries whose value is the instance's name; ``compose``: entries composed of others.

    ``separator`` replaces the hyphens of that name, which not every server allows in the name of a database or a user.
    """

    type: str
    values: Mapping[str, str] = field(default_factory=dict)
    named: tuple[str, ...] = ()
    separator: str = "_"
    compose: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Storage:
    """A volume that outlives the pod. Without a class, it has the default class of the cluster."""

    size: str
    storage_class: str = ""


@dataclass(frozen=True)
class Servers:
    """All servers of a type. ``user``: numeric user of the pods; ``pod``: their containers, volumes and termination period.

    ``configuration``: files of the volume ``configuration``, the same for all. ``users``: files of the volume ``users``, composed of the binding's entries.
    ``classes``: the pod and the storage of the servers of each class.
    """

    type: str
    component: str
    namespace: str
    port: int
    metrics_port: int | None
    scrape_namespaces: tuple[str, ...]
    user: int
    binding: Binding
    configuration: Mapping[str, str]
    users: Mapping[str, str]
    pod: Mapping[str, Any]
    storage: Storage | None = None
    pull_secret: bool = False
    classes: Mapping[str, tuple[Mapping[str, Any], Storage | None]] = field(default_factory=dict)

    def like(self, instance: Instance) -> Servers:
        """Return the description that holds for the class of the instance."""
        pod, storage = self.classes.get(instance.resource_class, (self.pod, self.storage))
        return replace(self, pod=pod, storage=storage)

    @property
    def labels(self) -> dict[str, str]:
        return {NAME: self.type, COMPONENT: self.component}

    @property
    def secret_type(self) -> str:
        return f"servicebinding.io/{self.binding.type}"

    def host(self, instance: Instance) -> str:
        return f"{instance.name}.{self.namespace}.svc.cluster.local"

    def inside(self, instance: Instance) -> str:
        """Return the name of the instance inside its server."""
        return instance.name.replace("-", self.binding.separator)

    def wanted(self, instance: Instance) -> SecretSpec:
        """Return the binding as a secret of the store, with a generated password."""
        common = {"type": self.binding.type, "provider": "local", "host": self.host(instance), "port": str(self.port)}
        return SecretSpec(
            name=instance.name,
            type=self.secret_type,
            values={**common, **self.binding.values, **dict.fromkeys(self.binding.named, self.inside(instance))},
            generate={"password": Generator()},
            compose=self.binding.compose,
            labels=instance.labels,
        )

    def delivery(self, instance: Instance) -> Delivery:
        """Return the part of the binding that the server itself needs, to know its user."""
        return Delivery(instance.name, self.namespace, f"{instance.name}-users", "Opaque", self.users, instance.service, instance.resource)
