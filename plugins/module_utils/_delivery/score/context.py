# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The context for rendering a service, and the values of its placeholders."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.endpoint import GRPC
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import COMPANION, COMPONENT, INSTANCE, MANAGED, NAME, PART_OF, PROCESS
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference as ImageReference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.inputs import Binding, Gateway, Image, Service, Settings, Telemetry
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.placeholders import Reference, Template, parse
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.provided import Provided
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.resource_types import CALLS, TYPES, is_redirect
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.semantics import BINDING_ROOT
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import Autoscaling, Container, Port, Process, Resource, Workload

Manifest = dict[str, Any]

ANNOTATION = "slipway.platform"
FLAGS_FILE = "flags.json"
_FOUND = 302
"""The usual status of a redirect. Browsers keep a 301, so no rollback could take it back."""

BALANCER_LEAVE_SECONDS = 40
"""A load balancer outside the cluster still sends requests to a pod for up to half a minute after Kubernetes removed its endpoint.

https://github.com/kubernetes-sigs/aws-load-balancer-controller/issues/1064, https://github.com/alphagov/govuk-helm-charts/pull/2202
"""


@dataclass(frozen=True)
class SecretKey:
    """A value that only the pod can read: an entry of a Secret."""

    secret: str
    key: str


@dataclass(frozen=True)
class PodField:
    """A value that is only known when the pod starts, such as ``status.podIP``."""

    path: str


Segment = str | SecretKey | PodField


@dataclass(frozen=True)
class Route:
    """A route from outside. ``path`` is a prefix, ``port`` that of the service.

    ``rewrite``: the prefix that the service gets in place of ``path``; empty if it gets the path as it is.
    """

    resource: str
    host: str
    path: str
    port: Port
    seconds: int
    grpc: bool = False
    rewrite: str = ""


@dataclass(frozen=True)
class Redirect:
    """A route that the gateway answers. ``to_path`` replaces the prefix ``path``. An empty part stays as it is."""

    resource: str
    host: str
    path: str
    to_host: str
    to_path: str
    status: int


@dataclass(frozen=True)
class Context:
    """A service of an environment. ``others`` contains all workloads of the environment by name, including this one.

    ``imported``: the reference by digest of each image that is named by tag, by its full name. ``provided``: the items of the inventory that provide
    resources of this service, by resource. ``callers``: the services that call this one, each with its resources that do so.

    ``claims``: the claim of each persistent volume, by resource. ``borrowed``: the variables of the services with which it shares a resource of type
    ``environment``. ``shared_hosts``: host names that later releases must keep, by id. ``warnings``: about resources that it can't share.

    ``process``: the further process or scheduled job that this context stands for, see processes.py. ``earlier_name``: see renaming.py.

    ``own_targets``: the hosts to which it redirects, and which the environment's gateway serves; see redirects.py.
    """

    workload: Workload
    service: Service
    settings: Settings
    image: Image | None
    bindings: Mapping[tuple[str, str], Binding]
    gateway: Gateway | None
    telemetry: Telemetry | None
    others: Mapping[str, Workload]
    imported: Mapping[str, str] = field(default_factory=dict)
    provided: Mapping[str, Provided] = field(default_factory=dict)
    callers: Mapping[str, Sequence[Resource]] = field(default_factory=dict)
    claims: Mapping[str, Manifest] = field(default_factory=dict)
    borrowed: Mapping[str, str] = field(default_factory=dict)
    shared_hosts: Mapping[str, str] = field(default_factory=dict)
    warnings: tuple[str, ...] = ()
    process: Process | None = None
    earlier_name: str = ""
    own_targets: frozenset[str] = frozenset()

    # -- names and labels ---------------------------------------------------------------------------------------------

    @property
    def name(self) -> str:
        return self.workload.name

    def selector(self, component: str | None = None) -> dict[str, str]:
        """Labels that select the pods of this service, or of its process. They never change, because a Deployment's selector is immutable."""
        if self.process and not component:
            return selector(self.name, "cron" if self.process.schedule else "process") | {PROCESS: self.process.name}
        return selector(self.name, component or "service")

    def labels(self, component: str | None = None) -> dict[str, str]:
        """Kubernetes' recommended labels, without the version."""
        companion = {COMPANION: self.process.companion} if self.process and self.process.companion else {}
        return {**self.selector(component), MANAGED: "slipway", PART_OF: self.settings.part_of, **companion}

    @property
    def origin(self) -> str:
        """The name with which the names of its data begin."""
        return self.earlier_name or self.name

    def metadata(self, name: str, component: str | None = None, annotations: Mapping[str, str] | None = None) -> Manifest:
        base: Manifest = {"name": name, "namespace": self.settings.namespace, "labels": self.labels(component)}
        return base | ({"annotations": dict(annotations)} if annotations else {})

    # -- values of placeholders ---------------------------------------------------------------------------------------

    def parts(self, template: Template) -> list[Segment]:
        """Replace the references in a value. Texts are joined; secrets become references to their entries."""
        joined: list[Segment] = []
        for part in template.resolve(str, self._value):
            if isinstance(part, str) and joined and isinstance(joined[-1], str):
                joined[-1] += part
            else:
                joined.append(part)
        return joined

    def text(self, value: Any) -> str:
        """Return a parameter as text. Validation has ensured that it contains no secret."""
        return "".join(str(part) for part in self.parts(parse(str(value))))

    def _value(self, reference: Reference) -> Segment:
        if reference.path[0] == "pod":
            return PodField(".".join(reference.path[1:]))
        if reference.path[0] == "metadata":
            value: Any = self.workload.metadata
            for step in reference.path[1:]:
                value = value[step]
            return str(value)
        resource = self.workload.resources[reference.path[1]]
        output = reference.path[2]
        if item := self.provided.get(resource.name):
            return item.outputs[output] if output in item.outputs else SecretKey(self.provided_secret(resource.name, output).secret, "value")
        if TYPES[resource.type].binding:
            return self._bound(resource, output)
        if TYPES[resource.type].open:
            return {**self.borrowed, **self.service.variables}[output]
        resolve = {"dns": self._dns, "route": self._route_output, "flags": self.flag_outputs}.get(resource.type, self._service_output)
        return resolve(resource)[output]

    def check_variables(self) -> None:
        """Raise ``InvalidInput`` if the inventory lacks variables that resources of type ``environment`` take from it."""
        if missing := self.missing_variables:
            raise InvalidInput(
                f"service {self.name} takes {', '.join(missing)} from its environment ({self.workload.file}); set {'it' if len(missing) == 1 else 'them'} "
                "under `variables` of the service in slipway_services",
                service=self.name,
            )

    @property
    def missing_variables(self) -> list[str]:
        open_types = {name for name, resource in self.workload.resources.items() if resource.type in TYPES and TYPES[resource.type].open}
        taken = {path[2] for path in self.workload.references if path[0] == "resources" and path[1] in open_types}
        return sorted(taken - {*self.service.variables, *self.borrowed})

    def _bound(self, resource: Resource, output: str) -> Segment:
        binding = self.binding(resource)
        known = {"host": binding.backing.host, "port": binding.backing.port, **dict.fromkeys(("name", "database", "vhost", "bucket"), binding.database)}
        text = TYPES[resource.type].outputs[output].text
        if text and "{database}" in text and not binding.database:
            advice = "add `database` to it, or use the other outputs"
            raise InvalidInput(f"the binding of {self.name}.{resource.name} names no database for `{output}`: {advice}")
        value = text.format(**known, binding=f"{BINDING_ROOT}/{resource.name}") if text else known.get(output)
        if value is not None:
            return str(value)
        key = TYPES[resource.type].outputs[output].key
        assert key is not None
        return SecretKey(binding.secret, key)

    def _dns(self, resource: Resource) -> dict[str, str]:
        host = self.hosts[resource.name]
        return {"host": host, "url": f"https://{host}{self.gateway.suffix if self.gateway else ''}"}

    def _route_output(self, resource: Resource) -> dict[str, str]:
        route = next(route for route in self.entries if route.resource == resource.name)
        return {"host": route.host, "path": route.path, "url": self.url(route)}

    def flag_outputs(self, resource: Resource) -> dict[str, str]:
        """Return the outputs of the flags: the path of their file in each of the service's own containers."""
        return {"path": f"{BINDING_ROOT}/{resource.name}/{FLAGS_FILE}"}

    def _service_output(self, resource: Resource) -> dict[str, str]:
        name = self.workload.dependency(resource)
        found = {"name": name, "host": name, "hostname": name}
        port = self.others[name].port(resource.params.get("port"))
        if port is None:  # one of several; validation has ensured that neither output is used
            return found
        return found | {"port": str(port.number), "url": f"http://{name}{'' if port.number == 80 else f':{port.number}'}"}

    # -- parts of the service -----------------------------------------------------------------------------------------

    def binding(self, resource: Resource) -> Binding:
        """Return the binding of a resource. Raise ``InvalidInput`` if it does not exist yet."""
        binding = self.bindings.get((self.name, resource.name))
        if binding is None:
            raise InvalidInput(
                f"service {self.name} needs the {resource.type} resource `{resource.name}`, but there is no binding for it; "
                f"run the role that creates it first (`site.yml --tags {resource.type if resource.type != 'secret' else 'secrets'}`)",
                service=self.name,
                resource=resource.name,
            )
        return binding

    @cached_property
    def bound(self) -> list[tuple[Resource, Binding]]:
        """The resources with a Secret, by name."""
        own = [item for _, item in sorted(self.workload.resources.items()) if item.name not in self.provided]
        return [(item, self.binding(item)) for item in own if TYPES[item.type].binding]

    def provided_secret(self, resource: str, output: str) -> Binding:
        """Return the delivered secret with an output of a resource that the inventory provides. Raise ``InvalidInput`` if it does not exist yet."""
        found = self.bindings.get((self.name, f"{resource}.{output}"))
        if found is None:
            message = f"service {self.name} needs `{output}` of `{resource}`, but this secret was not delivered yet; run the secrets role first"
            raise InvalidInput(message, service=self.name, resource=resource)
        return found

    @cached_property
    def hosts(self) -> dict[str, str]:
        """Host name of each ``dns`` resource: that of the inventory, or the service's name in the environment's domain."""
        host = self.service.host or f"{self.name}.{self.settings.domain}"
        found: dict[str, str] = {}
        for resource in self.workload.of_type("dns"):
            found[resource.name] = self.service.hosts.get(resource.name) or (f"{resource.name}-{host}" if found else host)
        return found

    @cached_property
    def routes(self) -> list[Route]:
        """The routes that lead to the service."""
        routes = []
        for resource in self.workload.of_type("route"):
            if is_redirect(resource.type, resource.params):
                continue
            port = self.workload.port(resource.params["port"])
            assert port is not None  # ensured by validation
            seconds = resource.params.get("timeoutSeconds", self.settings.route_seconds)
            host, path = self.text(resource.params["host"]), self.text(resource.params.get("path", "/"))
            rewrite = self._prefix(resource.params.get("rewrite", ""))
            path = _trimmed(path) if rewrite else path
            is_grpc = resource.params.get("protocol") == "grpc"
            routes.append(Route(resource.name, host, path, port, seconds, is_grpc, rewrite))
        return routes

    @cached_property
    def redirects(self) -> list[Redirect]:
        redirects = []
        for resource in self.workload.of_type("route"):
            if is_redirect(resource.type, resource.params):
                params, target = resource.params, resource.params["redirect"]
                source = self.text(params["host"]), self._prefix(params.get("path", "/"))
                destination = self.text(target.get("host", "")), self._prefix(target.get("path", ""))
                redirects.append(Redirect(resource.name, *source, *destination, int(target.get("status", _FOUND))))
        return redirects

    @property
    def entries(self) -> list[Route | Redirect]:
        """All that takes a host name and a path at the gateway."""
        return [*self.routes, *self.redirects]

    def _prefix(self, value: str) -> str:
        return _trimmed(self.text(value))

    @property
    def on_openshift(self) -> bool:
        return self.gateway is not None and self.gateway.openshift

    @property
    def balanced(self) -> bool:
        """Whether a load balancer outside the cluster sends requests to the pods. It learns about a pod some seconds later than the cluster does."""
        return bool(self.routes and self.gateway and self.gateway.cidrs)

    @property
    def leave_seconds(self) -> int:
        """Time for which a terminating pod continues to serve before it receives SIGTERM."""
        return max(self.settings.leave_seconds, BALANCER_LEAVE_SECONDS if self.balanced else 0)

    def url(self, route: Route | Redirect) -> str:
        return f"https://{route.host}{self.gateway.suffix if self.gateway else ''}{route.path}"

    @property
    def addresses(self) -> list[str]:
        """The URLs of the routes, for people and checks. Those for gRPC come last, and have a scheme of their own."""
        calls = [GRPC + self.url(route).removeprefix("https") for route in self.routes if route.grpc]
        return [self.url(route) for route in self.routes if not route.grpc] + calls

    def speaks_grpc(self, port: Port) -> bool:
        return any(route.grpc and route.port == port for route in self.routes)

    @cached_property
    def dependencies(self) -> list[tuple[str, Port]]:
        """The ports of other services that this one can reach, with the services' names."""
        found = {
            (name, port)
            for resource in self.workload.of_type(*CALLS)
            for name in [self.workload.dependency(resource)]
            if name in self.others
            for port in self.others[name].reached(resource.params.get("port"))
        }
        return sorted(found, key=lambda item: (item[0], item[1].number, item[1].protocol))

    def image_of(self, container: Container) -> str:
        if container.built:
            if self.image is None:
                raise InvalidInput(f"service {self.name} is built from source, but it has no image yet; run the image role first", service=self.name)
            return self.image.reference
        if container.tagged is None:
            return container.image
        name = str(self.tagged_image(container))
        if name not in self.imported:
            cause = f"service {self.name} runs {name}, but its digest is not known yet"
            message = f"{cause}; run the image role first (`site.yml --tags image`)"
            raise InvalidInput(message, service=self.name)
        return self.imported[name]

    def tagged_image(self, container: Container) -> ImageReference:
        """Return the full name of an image that is given by tag."""
        text = self.text(container.image)
        try:
            return ImageReference.familiar(text)
        except InvalidInput as error:
            raise InvalidInput(f"{self.workload.file}: containers.{container.name}.image: {error.message}", service=self.name) from None

    @property
    def autoscaling(self) -> Autoscaling | None:
        """The autoscaler of the workload, unless the inventory switches it off or has its own."""
        if isinstance(own := self.service.autoscaling, Autoscaling):
            if own.high > 1 and self.exclusive:
                problem = f"service {self.name} has an autoscaler in the inventory, but only one pod can use its persistent volume"
                raise InvalidInput(f"{problem}; make the volume `class: shared` in {self.workload.file}, or remove `autoscaling`")
            return own
        if self.service.autoscaling and self.workload.autoscaling is None:
            raise InvalidInput(
                f"service {self.name} has `autoscaling: true` in the inventory, but {self.workload.file} describes no autoscaler; "
                "write `autoscaling: {max: 4}` under metadata.slipway there, or remove the key from the inventory"
            )
        return None if self.service.autoscaling is False else self.workload.autoscaling

    @property
    def replicas(self) -> int:
        """Minimum number of pods: that of the inventory, the workload's own minimum, or the environment's default."""
        scaling = self.autoscaling or self.workload.autoscaling
        chosen = self.service.replicas or (scaling.low if scaling and scaling.low else None)
        if chosen is None:
            return 1 if self.exclusive else min(self.settings.replicas, scaling.high) if scaling else self.settings.replicas
        if scaling and chosen > scaling.high and self.autoscaling:
            place = "the inventory" if scaling is self.service.autoscaling else self.workload.file
            raise InvalidInput(f"service {self.name} has {chosen} replicas in the inventory, but autoscaling.max is {scaling.high} in {place}")
        if chosen > 1 and self.exclusive:
            problem = f"service {self.name} has {chosen} replicas in the inventory, but only one pod can use its persistent volume"
            raise InvalidInput(f"{problem}; make the volume `class: shared` in {self.workload.file}, or set one replica")
        return chosen

    @property
    def persistent(self) -> list[Resource]:
        return [resource for resource in self.workload.of_type("volume") if resource.resource_class != "ephemeral"]

    @property
    def exclusive(self) -> bool:
        """Whether the main pods have a volume that only one of them can use."""
        if self.workload.adopted:
            return bool(self.workload.adopted.exclusive_claims(self.workload.adopted.main))
        return any(resource.resource_class != "shared" for resource in self.persistent)


def _trimmed(prefix: str) -> str:
    """Remove a slash at the end. It means nothing in a match, but gateways would differ in how they replace it."""
    return prefix.removesuffix("/") if len(prefix) > 1 and not prefix.endswith("//") else prefix


def selector(name: str, component: str | None = "service") -> dict[str, str]:
    return {INSTANCE: name, NAME: name} | ({COMPONENT: component} if component else {})


def digest(value: Any, length: int = 8) -> str:
    """Hash a value's canonical JSON: equal values give equal hex digits."""
    return hashlib.sha256(json.dumps(value, sort_keys=True, separators=(",", ":")).encode()).hexdigest()[:length]


def short_name(name: str) -> str:
    """Shorten a name to 63 characters. A hash of the whole name keeps it unique."""
    return name if len(name) <= 63 else f"{name[:54].rstrip('-.')}-{digest(name)}"
