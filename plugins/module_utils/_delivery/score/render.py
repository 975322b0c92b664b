# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Render workloads with the settings of an environment and its bindings into manifests. The same inputs give the same manifests."""

from __future__ import annotations

import hashlib
import json
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import patches
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import (
    acceptance,
    adopted,
    adoption,
    configuration,
    deployment,
    flag_file,
    login,
    migration,
    namespace,
    network,
    owners,
    processes,
    provided,
    redirects,
    renaming,
    routing,
    scaling,
    sharing,
    smoke_pods,
)
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import Context, Manifest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.inputs import Binding, Gateway, Image, Service, Settings, Telemetry
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.provided import Provided
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.resource_types import CALLS
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import Resource, Workload


@dataclass(frozen=True)
class Environment:
    """All inputs besides the workloads. ``released``: see sharing.py."""

    settings: Settings
    images: Mapping[str, Image]
    bindings: Mapping[tuple[str, str], Binding]
    gateway: Gateway | None = None
    telemetry: Telemetry | None = None
    imported: Mapping[str, str] = field(default_factory=dict)
    provided: Sequence[Provided] = ()
    released: sharing.Released = None


def contexts(workloads: Sequence[Workload], services: Sequence[Service], environment: Environment) -> list[Context]:
    """Create a context for each service, sorted by name. Reject values that the API server refuses, two routes with the same URL, and invalid flags."""
    completed = adoption.complete(workloads, services, environment.settings.namespace)
    others = {workload.name: workload for workload, _ in completed}
    callers = _callers(workloads)
    found = [
        Context(
            workload,
            service,
            environment.settings,
            environment.images.get(workload.name),
            environment.bindings,
            environment.gateway,
            environment.telemetry,
            others,
            environment.imported,
            provided.of(workload, environment.provided, others),
            callers.get(workload.name, {}),
        )
        for workload, service in completed
    ]
    found = sharing.join(renaming.settle(sorted(found, key=lambda context: context.name), environment.released), environment.released)
    acceptance.check(found)
    taken: dict[tuple[str, str], str] = {}
    for context in found:
        flag_file.text(context)
        for route in context.routes:
            own = f"{context.name}.{route.resource}"
            owner = taken.setdefault((route.host, route.path), own)
            if owner != own:
                raise InvalidInput(f"{own} and {owner} are both routes for https://{route.host}{route.path}; give one another host or path")
    return owners.settle_hosts(redirects.settle(found))


def _callers(workloads: Sequence[Workload]) -> dict[str, dict[str, list[Resource]]]:
    """Return the resources that refer to a service, by that service and by their own."""
    found: dict[str, dict[str, list[Resource]]] = {}
    for workload in workloads:
        for resource in workload.of_type(*CALLS):
            found.setdefault(workload.dependency(resource), {}).setdefault(workload.name, []).append(resource)
    return found


def render(context: Context) -> list[Manifest]:
    """Create all manifests of a service, in the order in which they are needed."""
    configurations = {container.name: configuration.of(context, container) for container in context.workload.containers}
    config_maps = [item for config in configurations.values() for item in config.config_maps] + configuration.provided_maps(context)
    config_maps += flag_file.config_maps(context)
    config_maps += login.config_maps(context)
    optional = (
        deployment.service(context),
        migration.job(context, configurations),
        deployment.deployment(context, configurations),
        scaling.autoscaler(context),
        scaling.disruption_budget(context, context.name, context.replicas),
    )
    found = [
        deployment.service_account(context),
        *network.policies(context),
        *config_maps,
        *(context.claims[resource.name] for resource in context.persistent),
        *(claim for name, claim in context.claims.items() if name not in context.workload.resources),
        *(item for item in optional if item is not None),
        *routing.routes(context),
    ]
    for item in processes.manifests(context):
        if item not in found:
            found.append(item)
    joined = adopted.joined(context, found) if context.workload.adopted else found
    return smoke_pods.with_images(context, smoke_pods.with_own_address(context, joined))


def render_all(found: Sequence[Context], settings: Settings, with_namespace: bool) -> list[Manifest]:
    """Create the manifests of all services and, optionally, of their namespace."""
    manifests = [
        *(namespace.definitions(settings, any(each.balanced for each in found)) if with_namespace else []),
        *{id(item): item for context in found for item in render(context)}.values(),  # services that share a volume have the same claim
    ]
    for name, count in Counter((item["kind"], item["metadata"]["name"]) for item in manifests).items():
        if count > 1:
            raise InvalidInput(f"two services create the same {name[0]} {name[1]}; rename a service, container, process or resource")
    return [patches.applied(settings.patches, manifest) for manifest in manifests]


def needs_hash(context: Context) -> str:
    """Hash what a service asks of provisioning."""
    resources = context.workload.resources.values()
    needs = {item.name: [item.type, item.resource_class, item.id, dict(item.params)] for item in resources}
    text = json.dumps(needs, sort_keys=True, default=str)
    return hashlib.sha256(text.encode()).hexdigest()[:16]


def config_hash(context: Context) -> str:
    """Hash the configuration of a release."""
    return deployment.config_hash({container.name: configuration.of(context, container) for container in context.workload.containers})
