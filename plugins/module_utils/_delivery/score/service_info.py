# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Implementation of ``score_info``: return the properties and requirements of an environment's services as plain values."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import Problem, refuse
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.dangers import DROPPED_GUARD, LACKING_SECRET
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import (
    acceptance,
    adoption,
    aws_access,
    dangers,
    declaration,
    enforced,
    inputs,
    migration,
    own_secrets,
    owners,
    pod,
    processes,
    questions,
    render,
    rollout,
    routing,
    sharing,
    stand_ins,
    validate,
)
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import Context, short_name
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.provided import Provided, name_part, parse
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.resource_types import TYPES
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import LOGIN, PINNED, Build


@dataclass(frozen=True)
class Info:
    """``services`` by name; ``builds`` and ``images``: inputs of the image role; ``resources`` by type: input of the roles that create them."""

    services: dict[str, dict[str, Any]]
    builds: list[dict[str, Any]]
    resources: dict[str, list[dict[str, Any]]]
    hosts: list[str]
    warnings: list[str]
    images: list[dict[str, Any]]
    route_limits: list[dict[str, Any]]
    domain: str
    images_by_digest: list[dict[str, Any]]

    @property
    def changed(self) -> bool:
        return False


def gather(
    items: Sequence[Mapping[str, Any]],
    namespace: str,
    domain: str,
    project: Path,
    provided: Sequence[Mapping[str, Any]] | None = None,
    login_secret: str | None = None,
    released: sharing.Released = None,
    gateway: Mapping[str, Any] | None = None,
    unwritten: Mapping[Path, str] | None = None,
    reserved: Mapping[str, Mapping[str, str]] | None = None,
    policy: Mapping[str, Sequence[str]] | None = None,
    gateway_provider: str = "",
) -> Info:
    """Read and validate every score.yaml. Raise ``InvalidInput`` with the problems of all files.

    ``provided``: the resources of the inventory. ``login_secret``: the name of the secret of the company's login; "" if the environment has none.
    None means that the inventory is unknown: what only it can answer is left open. ``gateway``: a team's own, as ``gateway_info`` found it.
    ``unwritten``: the text of each score.yaml that does not exist yet.
    ``reserved``: under ``hosts`` and ``secrets``, the owners of the names that no service may take.
    ``policy``: given if one guards this release. Only the services under ``kept``, which run already, may have questions.
    ``gateway_provider``: the inventory's ``ingress_provider``.
    """
    found, environment = read(items, namespace, domain, project, provided, released, unwritten)
    if policy:
        _without_questions(found, policy["kept"])
    resources = _resources(found, namespace, login_secret or "")
    owners.check_hosts(found, (reserved or {}).get("hosts", {}))
    owners.check_secrets(found, resources, (reserved or {}).get("secrets", {}))
    if provided is not None:
        for context in found:
            context.check_variables()
            rollout.strategy(context)  # refuses one that can't work
    _check_gateway(found, gateway_provider, gateway)
    if login_secret == "":
        _without_login(found)
    stand_ins.rehearse(found, environment)
    hosts = sorted({host for context in found for host in _hosts(context)})
    return Info(
        {context.name: _describe(context) | (_rollout(context) if provided is not None else {}) for context in found},
        [_build(context) for context in found if context.workload.build is not None],
        resources,
        hosts,
        all_warnings(found, environment.provided),
        _images(found),
        routing.limits(found),
        domain,
        _images_by_digest(found),
    )


def read(
    items: Sequence[Mapping[str, Any]],
    namespace: str,
    domain: str,
    project: Path,
    provided: Sequence[Mapping[str, Any]] | None,
    released: sharing.Released,
    unwritten: Mapping[Path, str] | None = None,
) -> tuple[list[Context], render.Environment]:
    """Return each service as its score.yaml and the inventory describe it, and the environment without images and bindings."""
    inputs.check_namespace(namespace)
    services = inputs.services(items, project)
    shared = None if provided is None else parse(provided)
    sources = [dataclasses.replace(each.source, text=(unwritten or {}).get(each.source.path, "")) for each in services]
    workloads, problems = validate.examine(sources, shared)
    if problems:
        raise refuse([*problems, *(each for workload in workloads for each in adoption.refusals(workload, namespace))])
    environment = render.Environment(inputs.settings("", namespace, {"domain": domain}), {}, {}, provided=shared or (), released=released)
    return render.contexts(workloads, services, environment), environment


def _check_gateway(found: Sequence[Context], provider: str, own_gateway: Mapping[str, Any] | None) -> None:
    enforced.check_provider(found, provider)
    if own_gateway:
        enforced.check([dataclasses.replace(context, gateway=inputs.gateway(own_gateway)) for context in found])


def _without_questions(found: Sequence[Context], kept: Sequence[str]) -> None:
    coming = [context.workload for context in found if context.name not in kept]
    questions.refuse({workload.file: questions.read(workload.metadata) for workload in coming})


def _without_login(found: Sequence[Context]) -> None:
    guarded = [context.workload for context in found if context.workload.login is not None]
    if guarded:
        raise InvalidInput(
            f"{guarded[0].file}: metadata.slipway.login: this environment has no login for services; set issuer_url, client_id and services_secret of "
            "slipway_login in the inventory (docs/operate/access.md)"
        )


def _resources(found: Sequence[Context], namespace: str, login_secret: str) -> dict[str, list[dict[str, Any]]]:
    """Return the resources that roles create, by type, in the format of their inputs."""
    resources: dict[str, list[dict[str, Any]]] = {name: [] for name, kind in TYPES.items() if kind.binding}
    first: dict[str, str] = {}
    for context in found:
        for resource in context.workload.resources.values():
            wanted = {"service": context.name, "resource": resource.name, "namespace": namespace}
            own, id_ = f"{context.origin}-{resource.name}", sharing.shared_id(resource)
            if item := context.provided.get(resource.name):
                resources["secret"] += [_existing_secret(secret, output, wanted) for output, secret in sorted(item.secrets.items())]
            elif source := aws_access.source(context, resource):
                referred = {"name": own, "existing": True, "source": source}
                resources["secret"].append({**referred, "deliver": wanted | {"secret": own}})
            elif own_secrets.is_own(resource):
                name = short_name(own_secrets.stored_name(context.origin, resource))
                alias = own_secrets.alias(context.workload.metadata, resource)
                again = {"existing": True} if any(each["name"] == name for each in resources["secret"]) else {}
                resources["secret"].append({"name": name, "own": True, "alias": alias, **again, "deliver": wanted | {"secret": own}})
            elif resource.type == "secret":
                # A database is created for a service. A secret is created in the store and then delivered to a service.
                shared = {"name": first.setdefault(id_, own), "id": id_, "deliver": wanted | {"secret": own}} if id_ else {}
                resources["secret"].append(shared or {"name": own, "deliver": wanted})
            elif resource.type in resources:
                chosen = {"resource_class": resource.resource_class} if resource.resource_class in TYPES[resource.type].server_classes else {}
                resources[resource.type].append(wanted | _origin(context) | chosen | ({"id": id_} if id_ else {}) | _extensions(resource.params))
        if context.workload.login is not None and login_secret:
            resources["secret"] += _secrets_of_login(login_secret, {"service": context.name, "resource": LOGIN, "namespace": namespace})
    return resources


def _origin(context: Context) -> dict[str, str]:
    return {"origin": context.origin} if context.origin != context.name else {}


def _extensions(params: Mapping[str, Any]) -> dict[str, list[str]]:
    return {"extensions": list(params["extensions"])} if params.get("extensions") else {}


def _secrets_of_login(client: str, wanted: Mapping[str, str]) -> list[dict[str, Any]]:
    """Return the secrets of the proxy that guards a service: that of the login's client, and a key for its sessions."""
    key = _delivery("cookie", wanted)
    return [_existing_secret(client, "client", wanted), {"name": key["secret"], "generate": {"value": {"length": 32}}, "deliver": key}]


def _existing_secret(name: str, output: str, wanted: Mapping[str, str]) -> dict[str, Any]:
    return {"name": name, "existing": True, "deliver": _delivery(output, wanted)}


def _delivery(output: str, wanted: Mapping[str, str]) -> dict[str, str]:
    """Return the place of a secret output of a resource: a Secret of its own beside the service."""
    copy = short_name(f"{wanted['service']}-{wanted['resource']}-{name_part(output)}")
    return {**wanted, "resource": f"{wanted['resource']}.{output}", "secret": copy}


def all_warnings(found: Sequence[Context], provided: Sequence[Provided]) -> list[str]:
    warnings = [text for context in found for text in (*_about_files(context), *context.warnings, *acceptance.warnings(context), *_warnings(context))]
    warnings += [text for context in found for text in (*processes.warnings(context), *_about_extensions(context), *_unused_hosts(context))]
    warnings += [text for context in found for text in (*migration.warnings(context), *aws_access.warnings(context), *rollout.warnings(context))]
    return [*warnings, *_unused_items(provided, found)]


def _about_files(context: Context) -> list[str]:
    """Return the warnings about the files of a service. Settings of a rollout do have an effect if the inventory chooses the strategy."""
    chosen = "strategy" in context.service.rollout
    return [_with_danger(context, each) for each in context.workload.warnings if not (chosen and each.path == "metadata.slipway.rollout")]


def _with_danger(context: Context, warning: Problem) -> str:
    if warning.danger == LACKING_SECRET:
        return dangers.Dangerous(warning)
    danger = next((each for each in declaration.IN_SCORE if each.name == warning.danger), None)
    if danger is None or (danger is DROPPED_GUARD and not context.routes):
        return str(warning)
    return dangers.of_files(str(warning), danger, context.name, context.workload, warning.waivable)


def _about_extensions(context: Context) -> Iterator[str]:
    for resource in context.workload.of_type("postgres"):
        if resource.name in context.provided and (names := resource.params.get("extensions")):
            yield f"{context.workload.file}: resources.{resource.name}: the inventory provides this database, so create {', '.join(names)} there yourself"


def _unused_hosts(context: Context) -> Iterator[str]:
    """Name the inventory's host names that no resource takes. It is no error: the inventory also serves earlier and later versions."""
    where, file = f"slipway_services ({context.name})", context.workload.file
    if context.service.host and not context.hosts:
        yield f"{where}: host has no effect, because {file} has no resource of type `dns`; add one with a `route`, or remove it"
    for name in sorted(set(context.service.hosts).difference(context.hosts), key=str):
        hint = did_you_mean(str(name), context.hosts) or "remove it"
        text = f"{where}: hosts.{printable(str(name))} has no effect, because {file} has no resource of type `dns` with this name; {hint}"
        yield dangers.if_misspelt(text, f"{context.name}/hosts", str(name), set(context.hosts) - set(context.service.hosts))


def _unused_items(items: Sequence[Provided], found: Sequence[Context]) -> Iterator[str]:
    """Name the items of ``slipway_resources`` that no service gets. After a typing error, it would get an empty database of the platform instead."""
    used = [item for context in found for item in context.provided.values()]
    types = {resource.type for context in found for resource in context.workload.resources.values()}
    of_the_platform = {each.type for context in found for each in context.workload.resources.values() if each.name not in context.provided}
    for index, item in enumerate(items):
        if item not in used:
            hint = "compare its `class` and `id` with those in score.yaml" if item.type in types else did_you_mean(item.type, types) or "remove it"
            text = f"slipway_resources[{index}] (type {printable(item.type)}) has no effect, because no service gets it; {hint}"
            yield dangers.if_misspelt(text, "slipway_resources", item.type, of_the_platform)


def _warnings(context: Context) -> Iterator[str]:
    workload = context.workload
    if unanswered := questions.read(workload.metadata):
        yield questions.warning(workload.file, unanswered)
    if context.service.variant and not workload.adopted:
        yield f"slipway_services ({context.name}): variant has no effect, because {workload.file} names no manifests"
    if probe := workload.assumed_readiness:
        port = probe.handler["tcpSocket"]["port"]
        better = f"{{httpGet: {{path: /readyz, port: {port}}}}}, or exec with a command"
        if any(route.grpc and route.port.target == port for route in context.routes):
            better = f'{{exec: {{command: [grpc_health_probe, "-addr=:{port}"]}}}}, with that program in the image'
        file = workload.adopted.main.title if workload.adopted else workload.file
        yield (
            f"{file} has no `readinessProbe`, so a pod gets requests as soon as port {port} accepts connections, even if its database is down; better "
            f"ask the program: readinessProbe: {better}"
        )


def _images(found: Sequence[Context]) -> list[dict[str, Any]]:
    """Return the images that services name by tag, each once with its services and its repository in the environment's registry."""
    used: dict[Reference, set[str]] = {}
    for context in found:
        for container in context.workload.all_containers:
            # Without the inventory, the value of a variable in the name is unknown.
            if container.tagged and not (container.tagged.references and context.missing_variables):
                used.setdefault(context.tagged_image(container), set()).add(context.name)
    return [{"image": str(image), "repository": image.folder, "services": sorted(services)} for image, services in sorted(used.items(), key=str)]


def _images_by_digest(contexts: Sequence[Context]) -> list[dict[str, Any]]:
    used: dict[str, set[str]] = {}
    for context in contexts:
        for container in context.workload.all_containers:
            if PINNED.fullmatch(container.image):
                used.setdefault(container.image, set()).add(context.name)
    return [{"image": image, "services": sorted(services)} for image, services in sorted(used.items())]


def _strategy(context: Context) -> str:
    settings = {**context.workload.rollout, **context.service.rollout}
    return str(settings.get("strategy", rollout.ROLLING))


def _guards(context: Context) -> list[str]:
    """Return the settings that only a run of Slipway can carry out during a release."""
    workload, strategy = context.workload, _strategy(context)
    wanted = {
        f"rollout.strategy: {strategy}": strategy != rollout.ROLLING,
        "smoke": rollout.is_tested(workload.smoke),
        "migrate.plan": workload.migration and workload.migration.plan,
    }
    return [name for name, given in wanted.items() if given]


def _rollout(context: Context) -> dict[str, Any]:
    """Return the settings of a canary or blue/green rollout, for a tree with Flagger."""
    found = rollout.strategy(context)
    return {"rollout": found} if found and found["strategy"] != rollout.ROLLING else {}


def _hosts(context: Context) -> set[str]:
    return {entry.host for entry in context.entries}


def _build(context: Context) -> dict[str, Any]:
    build, migrates = context.workload.build, context.workload.migration
    assert build is not None
    return {
        "name": context.name,
        "source": str(context.workload.folder),
        "containerfile": build.containerfile,
        "target": build.target or "",
        "tests": build.tests or "",
        "arguments": dict(build.args or {}),
        **build.extras,
        **({"migration_files": list(migrates.files)} if migrates and migrates.files else {}),
        **({"smoke_stage": stage} if (stage := context.workload.smoke.get("stage")) else {}),
    }


def _describe_build(build: Build) -> dict[str, Any]:
    return {
        "containerfile": build.containerfile,
        "target": build.target,
        "args": dict(build.args or {}),
        "tests": build.tests,
        **build.extras,
    }


def _describe(context: Context) -> dict[str, Any]:
    workload = context.workload
    return {
        "name": workload.name,
        "file": workload.file,
        "source": str(workload.folder),
        "build": None if workload.build is None else _describe_build(workload.build),
        "containers": [container.name for container in workload.containers],
        "ports": {port.name: {"port": port.number, "target_port": port.target, "protocol": port.protocol} for port in workload.ports},
        "resources": {
            item.name: {"type": item.type, "class": item.resource_class, "id": item.id, "params": dict(item.params)} for item in workload.resources.values()
        },
        "routes": [{"resource": route.resource, "host": route.host, "path": route.path, "port": route.port.number} for route in context.routes],
        **({"redirects": [dataclasses.asdict(each) for each in context.redirects]} if context.redirects else {}),
        "hosts": sorted(_hosts(context)),
        "dependencies": sorted({name for name, _ in context.dependencies}),
        "replicas": context.replicas,
        "autoscales": context.autoscaling is not None,
        "requests": pod.requests(context),
        **processes.describe(context),
        "needs": render.needs_hash(context),
        "strategy": _strategy(context),
        "guards": _guards(context),
        "migrates": workload.migration is not None,
        "objectives": dict(workload.objectives),
        "verify": dict(workload.verify),
        **({"aws_role": context.service.aws.role} if context.service.aws.role else {}),
        "login": None if workload.login is None else list(workload.login),
    }
