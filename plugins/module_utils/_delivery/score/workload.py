# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The content of a validated score.yaml as values, independent of YAML and Kubernetes."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.parts import Parts
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.placeholders import Template, if_named, parse

BUILT_IMAGE = "."
PINNED = re.compile(r"[^@\s]+@sha256:[0-9a-f]{64}")
"""A reference by digest."""
LOGIN, LOGIN_PORT = "login", 4180
"""The container of the proxy that guards a service's routes, which is also the resource that stands for its secrets, and its port."""


@dataclass(frozen=True)
class Port:
    """``number`` is the port for clients, ``target`` the port on which the container listens."""

    name: str
    number: int
    target: int
    protocol: str


@dataclass(frozen=True)
class Probe:
    """``handler`` is ``httpGet``, ``exec`` or ``tcpSocket`` with its details as Kubernetes writes them."""

    handler: Mapping[str, Any]
    period: int | None = None
    threshold: int | None = None

    @property
    def templates(self) -> list[Template]:
        """The path and the values of the headers of a request."""
        request = self.handler.get("httpGet")
        return [if_named(text) for text in (request["path"], *(each["value"] for each in request.get("httpHeaders", ())))] if request else []


@dataclass(frozen=True)
class File:
    """A file in a container: a template, or base64 without placeholders. ``mode`` is a number (0o644)."""

    target: str
    mode: int | None
    content: Template | None
    binary: str | None


@dataclass(frozen=True)
class Mount:
    """A volume resource mounted at ``target``."""

    target: str
    resource: str
    sub_path: str | None
    read_only: bool


@dataclass(frozen=True)
class Container:
    name: str
    image: str
    command: tuple[str, ...]
    args: tuple[str, ...]
    variables: Mapping[str, Template]
    files: tuple[File, ...]
    mounts: tuple[Mount, ...]
    before: Mapping[str, str]
    requests: Mapping[str, str]
    limits: Mapping[str, str]
    liveness: Probe | None
    readiness: Probe | None

    @property
    def built(self) -> bool:
        """Tell whether the container uses the image built from the service's own source."""
        return self.image == BUILT_IMAGE

    def running(self, command: tuple[str, ...], args: tuple[str, ...]) -> Container:
        """Return the container with another program. New ``args`` alone keep the command; a new command drops the old ``args``."""
        return replace(self, command=command or self.command, args=args if args or command else self.args)

    @property
    def tagged(self) -> Template | None:
        """The image's name if it is given by tag, which may contain placeholders."""
        return None if self.built or PINNED.fullmatch(self.image) else parse(self.image)


@dataclass(frozen=True)
class Resource:
    name: str
    type: str
    resource_class: str | None
    id: str | None
    params: Mapping[str, Any]


@dataclass(frozen=True)
class Build:
    """``containerfile`` and ``context`` are relative to the folder of score.yaml; ``target`` is a stage.

    ``tests`` names the tests that run in every build, if any. A signature of the build then confirms that they passed.
    """

    containerfile: str
    target: str | None
    args: Mapping[str, str] | None
    tests: str | None
    context: str = ""
    secrets: tuple[str, ...] = ()
    commit_argument: str = ""

    @property
    def extras(self) -> dict[str, Any]:
        """The options of the last three fields that are set, so that the results for other services stay as they were."""
        options = {"context": self.context, "secrets": list(self.secrets), "commit_argument": self.commit_argument}
        return {name: value for name, value in options.items() if value}


@dataclass(frozen=True)
class Migration:
    command: tuple[str, ...]
    args: tuple[str, ...]
    timeout: int
    plan: tuple[str, ...] = ()
    compatible: tuple[str, ...] = ()
    files: tuple[str, ...] = ()
    retries: int | None = None


@dataclass(frozen=True)
class Process:
    """A further process, or with a ``schedule`` a scheduled job. ``container``: the main one with this program, its probe and its own amounts."""

    name: str
    container: Container
    overlap: bool
    drain_seconds: int
    replicas: int
    settle_seconds: int | None
    schedule: str
    time_zone: str
    timeout: int
    retries: int
    suspend: bool
    companion: str = ""
    """The value of the label ``COMPANION``, if ``container`` has another image than the service."""
    is_stateful: bool = False

    @property
    def key(self) -> str:
        """The key under which score.yaml and the inventory list it."""
        return "cron" if self.schedule else "processes"


@dataclass(frozen=True)
class Autoscaling:
    """Scale from ``low`` to ``high`` pods, so that each uses ``cpu`` per cent of its requested CPU."""

    low: int | None
    high: int
    cpu: int


@dataclass(frozen=True)
class Outside:
    """A host name, address or network outside the cluster that the service calls."""

    address: str
    port: int
    protocol: str


@dataclass(frozen=True)
class Workload:
    """``folder`` contains score.yaml. Builds and ``source`` files are relative to it. ``objectives``, ``rollout``, ``smoke`` and ``verify`` are
    unchanged values.

    ``login``: the groups whose people may use the routes. If it is empty, everybody with a login may, and if it is None, everybody.
    """

    name: str
    file: str
    folder: Path
    annotations: Mapping[str, str]
    containers: tuple[Container, ...]
    ports: tuple[Port, ...]
    resources: Mapping[str, Resource]
    build: Build | None
    migration: Migration | None
    startup: Probe | None
    autoscaling: Autoscaling | None
    objectives: Mapping[str, Any]
    rollout: Mapping[str, Any]
    smoke: Mapping[str, Any]
    verify: Mapping[str, Sequence[str]]
    egress: tuple[Outside, ...]
    login: tuple[str, ...] | None
    drain_seconds: int
    user: int | None
    settle_seconds: int | None = None
    processes: tuple[Process, ...] = ()
    writable: Mapping[str, str] = field(default_factory=dict)
    read_only_root: bool = True
    metadata: Mapping[str, Any] = field(default_factory=dict)
    warnings: tuple[Problem, ...] = ()
    adopted: Parts | None = None
    """The team's own manifests, see adoption.py."""
    further_containers: tuple[Container, ...] = ()
    """The containers of all pods in those manifests."""
    smoke_container: Container | None = None
    """That of ``smoke.command``, if it has a pod of its own. The image "." stands for that of the main container."""

    @property
    def all_containers(self) -> tuple[Container, ...]:
        return (*self.containers, *self.further_containers, *filter(None, [self.smoke_container]))

    @property
    def main(self) -> Container:
        """The main container: the first one built here for which no other waits, or else the first one."""
        serving = [container for container in self.containers if not container.before]
        return next((container for container in serving if container.built), (serving or list(self.containers))[0])

    @property
    def helpers(self) -> list[Container]:
        """The containers for which the main one waits, directly or through each other. Its further processes need them, too."""
        names = [self.main.name]
        for name in names:  # grows meanwhile
            names += [each.name for each in self.containers if name in each.before and each.name not in names]
        return [each for each in self.containers if each.name in names[1:]]

    @property
    def assumed_readiness(self) -> Probe | None:
        """The readiness probe of the main container if no container has one: a connection to the first TCP port."""
        port = next((port for port in self.ports if port.protocol == "TCP"), None)
        return None if port is None or any(container.readiness for container in self.containers) else Probe({"tcpSocket": {"port": port.target}})

    def runs_own(self, container: Container) -> bool:
        """Tell whether a container runs the service's own program, and not a helper such as a proxy. Without a build, that is the main container."""
        return container.built or (self.build is None and container.image == self.main.image)

    def of_type(self, *types: str) -> list[Resource]:
        return [resource for resource in self.resources.values() if resource.type in types]

    def port(self, wanted: int | str | None) -> Port | None:
        """Return the port with this number or name. Without either, return the only port."""
        if wanted is None:
            return self.ports[0] if len(self.ports) == 1 else None
        return next((port for port in self.ports if str(wanted) in (port.name, str(port.number))), None)

    def reached(self, wanted: int | str | None) -> tuple[Port, ...]:
        """Return the ports that another workload can reach: the one with this number or name, or all."""
        port = self.port(wanted)
        return (port,) if port else self.ports if wanted is None else ()

    @property
    def references(self) -> set[tuple[str, ...]]:
        """The paths of all references in names of images, variables, files and probes."""
        further = (*(each.container for each in self.processes), *filter(None, [self.smoke_container]))
        templates = [
            template
            for container in (*self.containers, *further)
            for template in (container.tagged, *container.variables.values(), *(file.content for file in container.files))
        ]
        return {reference.path for template in (*templates, *self.probed) if template for reference in template.references}

    @property
    def probed(self) -> list[Template]:
        """The texts that probes send."""
        containers = (*self.containers, *(each.container for each in self.processes))
        probes = (self.startup, *(probe for each in containers for probe in (each.readiness, each.liveness)))
        return [template for probe in probes if probe for template in probe.templates]

    def uses(self, resource: Resource, *outputs: str) -> bool:
        """Tell whether a variable or file contains one of these outputs of a resource."""
        return any(("resources", resource.name, output) in self.references for output in outputs)

    def dependency(self, resource: Resource) -> str:
        """Return the workload that a resource (``resource_types.CALLS``) refers to, by its parameter, its id or its own name."""
        return str(resource.params.get("workload") or (resource.id or resource.name).rsplit(".", 1)[-1])
