# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the workloads as a waiting plan would leave them: the live ones, with the plan's objects in their place."""

from __future__ import annotations

import base64
import secrets
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill import sandbox_pods, services
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill.sandbox_pods import Original
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, migrated, parts, primaries
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import DEPLOYMENT, NETWORK_POLICY, SECRET, SERVICE, Object
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.asking import routing_objects


@dataclass(frozen=True)
class Candidates:
    """``plan``: its hash. ``digests``: of the services to try. The plan writes ``definitions``."""

    plan: str
    digests: Mapping[str, str]
    definitions: Sequence[Object]
    removed: Sequence[Object]

    @classmethod
    def of(cls, option: Mapping[str, Any]) -> Candidates:
        return cls(option["plan"], option["digests"], option["definitions"], option["removed"] or ())

    def over(self, live: Sequence[Object], *kinds: str) -> list[Object]:
        """Return the objects of these kinds after the release."""
        gone = set(map(parts.id_of, self.removed))
        found = {parts.id_of(each): each for each in (*live, *self.definitions) if each["kind"] in kinds}
        return [each for key, each in found.items() if key not in gone]


@dataclass(frozen=True)
class Migration:
    """``seconds``: the time that the release gives it."""

    pod: Original
    seconds: int


@dataclass(frozen=True)
class Planned:
    """``routing``: the routes and their Services. ``migrations``: by service.

    ``stand_ins``: the Secrets that only the promotion will deliver. ``images``: those that its nodes can pull today.
    """

    released: services.Released
    routing: Sequence[Object]
    migrations: Mapping[str, Migration]
    stand_ins: Collection[str]
    images: Collection[str]

    def lacks(self, originals: Sequence[Original]) -> list[str]:
        """Return what these pods need, and get only with the promotion. Their failure on a copy so proves nothing."""
        read = {name for original in originals for kind, name in original.reads if kind == SECRET.kind}
        images = {image for original in originals for image in _images(original.spec)}
        lacking = [f"the secret {name}" for name in sorted(read.intersection(self.stand_ins))]
        return lacking + [f"the image {image.partition('@')[0]}" for image in sorted(images.difference(self.images))]


def read(client: Client, namespace: str, candidates: Candidates, left_out: Collection[str]) -> Planned:
    """Read the candidates and all that they call. ``left_out``: the services that can't start on copies."""
    managed = labels.selector("")
    running = primaries.serving(client.find(DEPLOYMENT, namespace, labels=managed), primaries.lookup(client, namespace))
    web = services.web_processes(candidates.over(running, DEPLOYMENT.kind))
    policies = candidates.over(client.find(NETWORK_POLICY, namespace, labels=managed), NETWORK_POLICY.kind)
    live_routing = [*routing_objects(client, namespace), *client.find(SERVICE, namespace)]
    routing = candidates.over(live_routing, "HTTPRoute", "Route", SERVICE.kind)

    specs = {each["metadata"]["name"]: each["spec"] for each in routing if each["kind"] == SERVICE.kind}
    ports = {name: spec.get("ports", ()) for name, spec in specs.items()}
    names = services.with_callees(candidates.digests, policies, web.keys() - set(left_out))
    originals = [Original(namespace, name, labels.template(web[name])["spec"], ports.get(name, ())) for name in names]
    originals = [replace(sandbox_pods.of_service(original, None), is_planned=True) for original in originals]
    jobs = filter(migrated.is_migration, candidates.definitions)
    migrations = {parts.service_of(job): _migration(namespace, job) for job in jobs}
    migrations = {name: migration for name, migration in migrations.items() if name in candidates.digests}

    pods = [*originals, *(migration.pod for migration in migrations.values())]
    settings = {**services.settings_of(client, pods), **_config_maps(namespace, candidates, pods)}
    stand_ins = _stand_ins(pods, settings)
    released = replace(services.with_servers(client, originals, {**settings, **stand_ins}), deployments=web)
    images = {image for each in running for image in _images(labels.template(each)["spec"])}
    images |= {original.spec["containers"][0]["image"] for original in pods}
    return Planned(released, routing, migrations, {name for _, _, name in stand_ins}, images)


def _migration(namespace: str, job: Object) -> Migration:
    pod = Original(namespace, job["metadata"]["name"], labels.template(job)["spec"])
    return Migration(pod, job["spec"]["activeDeadlineSeconds"])


def _images(spec: Object) -> set[str]:
    return {container["image"] for container in (*(spec.get("initContainers") or ()), *spec["containers"])}


def _config_maps(namespace: str, candidates: Candidates, pods: Sequence[Original]) -> services.Settings:
    read = {reference for pod in pods for reference in pod.reads}
    planned = [each for each in candidates.over([], "ConfigMap") if parts.id_of(each) in read]
    placed = [each | {"metadata": each["metadata"] | {"namespace": namespace}} for each in planned]
    return {(namespace, *parts.id_of(each)): each for each in placed}


def _stand_ins(pods: Sequence[Original], settings: services.Settings) -> services.Settings:
    """Return a Secret with random values for each that does not exist yet."""
    wanted = {(pod.namespace, kind, name) for pod in pods for kind, name in pod.reads if kind == SECRET.kind}
    found = {}
    for namespace, kind, name in wanted - settings.keys():
        keys = {key for pod in pods for key in pod.keys_in(name)}
        data = {key: base64.b64encode(secrets.token_hex(32).encode()).decode() for key in keys}
        found[namespace, kind, name] = SECRET.manifest(name, namespace, data=data)
    return found
