# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Implementation of ``score_render``: return the manifests of an environment's services as plain values."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import nearest
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import patches
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import (
    adopted_pause,
    claims,
    configuration,
    dangers,
    declaration,
    enforced,
    inputs,
    mesh,
    migration,
    render,
    rollout,
    routing,
    service_info,
    smoke_pods,
    stand_ins,
    validate,
)
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import Context, Manifest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.provided import Provided, parse
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import Workload


@dataclass(frozen=True)
class Request:
    """The module's options as plain values. ``inputs.py`` describes their structure."""

    services: Sequence[Mapping[str, Any]]
    project_dir: str
    environment: str
    namespace: str
    images: Mapping[str, Any]
    bindings: Sequence[Mapping[str, Any]]
    secrets: Sequence[Mapping[str, Any]]
    gateway: Mapping[str, Any] | None
    telemetry: Mapping[str, Any] | None
    settings: Mapping[str, Any]
    namespace_objects: bool
    imported: Mapping[str, str] = field(default_factory=dict)
    resources: Sequence[Mapping[str, Any]] | None = None
    stand_ins: bool = False
    released: Mapping[str, Mapping[str, Any]] | None = None
    existing: Mapping[str, Any] | None = None
    mesh: Mapping[str, Any] | None = None
    patches: Sequence[Mapping[str, Any]] | None = None
    restoring: bool = False


@dataclass(frozen=True)
class Rendered:
    """``services``: by name, the properties that identify a release (image, configuration, secret versions), and its URLs.

    ``strategies``: how services with a rollout of their own get their new version, as options of the module ``rollout``.
    """

    definitions: list[Manifest]
    services: dict[str, dict[str, Any]]
    strategies: list[dict[str, Any]] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    volumes: list[dict[str, str]] = field(default_factory=list)

    @property
    def changed(self) -> bool:
        return False


def render_request(request: Request) -> Rendered:
    """Read, validate and render. Raise ``InvalidInput`` if a file, an image, a binding or the gateway is invalid or missing."""
    inputs.check_namespace(request.namespace)
    services = inputs.services(request.services, Path(request.project_dir))
    provided = parse(request.resources or ())
    workloads = validate.load([service.source for service in services], provided)
    settings, idle_patches = _settings(request)
    environment = render.Environment(
        settings,
        _images(request, workloads),
        inputs.bindings(request.bindings, request.secrets),
        inputs.gateway(request.gateway),
        inputs.telemetry(request.telemetry),
        inputs.imported(request.imported),
        provided,
        request.released,
    )
    found = render.contexts(workloads, services, environment)
    if request.stand_ins:
        found = render.contexts(workloads, services, stand_ins.complete(environment, found))
    for context in found:
        context.check_variables()
    enforced.check_provider(found, environment.gateway.provider if environment.gateway else "")
    if not request.stand_ins:  # provisioning reads the gateway again
        enforced.check(found)
    found, warnings = claims.assign(found, claims.existing(request.existing, request.namespace, workloads))
    definitions, meshed = render.render_all(found, settings, request.namespace_objects), mesh.Mesh.of(request.mesh)
    definitions = mesh.enclose(definitions, request.namespace, meshed) if meshed else definitions
    warnings += [*_unmatched(settings.patches, definitions, found), *idle_patches]
    warnings += _warnings(request, found, meshed)
    warnings += [] if request.restoring else _dangers_of_files(found, provided, warnings)
    strategies = [each for each in map(_strategy, found) if each]
    return Rendered(definitions, {context.name: _describe(context) for context in found}, strategies, warnings, claims.volumes(found))


def _strategy(context: Context) -> dict[str, Any] | None:
    found = rollout.strategy(context)
    return found and found | {"smoke": found["smoke"] | smoke_pods.describe(context)}


def _warnings(request: Request, found: Sequence[Context], meshed: mesh.Mesh | None) -> list[str]:
    of_mesh = mesh.warnings((request.existing or {}).get("tree"), meshed)
    warnings: list[str] = [dangers.of_inventory(text, declaration.MESH_AT_ONCE, request.environment) for text in of_mesh]
    warnings += [text for context in found for text in routing.warnings(context)]
    warnings += [text for context in found for text in rollout.warnings(context)]
    return warnings + [text for context in found for text in adopted_pause.warnings(context)]


def _unmatched(given: Sequence[patches.Patch], definitions: Sequence[Manifest], found: Sequence[Context]) -> list[str]:
    """A patch may be all that attaches a firewall. Only one for a service that has yet to arrive is harmless."""
    services = [context.name for context in found]
    warnings: list[str] = []
    for patch in given:
        is_meant = not patch.service or patch.service in services or nearest(patch.service, services)
        for text in patches.warnings([patch], definitions):
            warnings.append(dangers.of_inventory(text, patches.UNMATCHED, patch.target) if is_meant else text)
    return warnings


def _dangers_of_files(found: Sequence[Context], provided: Sequence[Provided], known: Sequence[str]) -> list[str]:
    """score_info shows the other warnings about the files. The role release also runs without it."""
    warnings = service_info.all_warnings(found, provided)
    return [each for each in warnings if isinstance(each, dangers.Dangerous) and each not in known]


def _settings(request: Request) -> tuple[inputs.Settings, list[str]]:
    """Also return a warning for each patch that is for another set than the services."""
    settings = inputs.settings(request.environment, request.namespace, request.settings)
    given = patches.read(request.patches)
    idle = [f"{patch.title} matches nothing, because its role has no objects here" for patch in given if patch.set]
    return replace(settings, patches=patches.of_set(given, "")), idle


def _images(request: Request, workloads: Sequence[Workload]) -> dict[str, inputs.Image]:
    """A controller that pulls a tree runs every new Job, so there the files of migrations do not count."""
    images = inputs.images(request.images)
    if (request.existing or {}).get("tree"):
        return {name: replace(image, migration="") for name, image in images.items()}
    return smoke_pods.with_notes(migration.with_notes(images, workloads), workloads)


def _describe(context: Context) -> dict[str, Any]:
    urls = context.addresses
    return {
        "image": context.image_of(context.workload.main),
        "config_hash": render.config_hash(context),
        "needs": render.needs_hash(context),
        "secret_versions": configuration.secret_versions(context),
        "replicas": context.replicas,
        "url": urls[0] if urls else None,
        "urls": [*urls, *map(context.url, context.redirects)],
        **({"origin": context.origin} if context.origin != context.name else {}),
        **({"shared_hosts": dict(context.shared_hosts)} if context.shared_hosts else {}),
    }
