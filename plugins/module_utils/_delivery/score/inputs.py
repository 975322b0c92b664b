# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Convert the inputs of a rendering besides the workloads: inventory, images, bindings, gateway.

Modules receive plain values. They are parsed only here.
"""

from __future__ import annotations

import os
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.validator import deviations
from ansible_collections.slipway.platform.plugins.module_utils._base.document.variable import check_keys
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, wrong_at
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import schedule
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.patches import Patch
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.values import host, label_name, label_value
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import defaults, quantity, reading
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.schema import AUTOSCALING, HOST, OVERRIDES, VARIABLE, VARIABLE_TEXT
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.validate import FILE_NAME, Source
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import PINNED, Autoscaling
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.existing.service_access import ServiceAccess
from ansible_collections.slipway.platform.plugins.module_utils._infra.gateway.listeners import Listener

Values = Mapping[str, Any]

_ITEM_KEYS = (
    *("name", "source", "replicas", "autoscaling", "host", "hosts", "resources", "variables", "rollout", "flags"),
    *("processes", "cron", "renamed_from", "aws_role", "aws_secrets", "variant"),
)


@dataclass(frozen=True)
class Service:
    """An item of ``slipway_services``: settings of this environment for a service. None means the value in score.yaml."""

    source: Source
    replicas: int | None
    host: str | None
    hosts: Mapping[str, str]
    requests: Mapping[str, str]
    limits: Mapping[str, str]
    variables: Mapping[str, str]
    rollout: Mapping[str, Any] = field(default_factory=dict)
    flags: Mapping[str, Any] = field(default_factory=dict)
    autoscaling: bool | Autoscaling | None = None
    processes: Mapping[str, Values] = field(default_factory=dict)
    cron: Mapping[str, Values] = field(default_factory=dict)
    renamed_from: str = ""
    aws: ServiceAccess = field(default_factory=ServiceAccess)
    variant: str = ""


@dataclass(frozen=True)
class Backing:
    """The pods or addresses behind a binding, for which a NetworkPolicy permits connections.

    ``server`` changes when other data may have come to the same address.
    """

    host: str | None
    port: int | None
    namespace: str | None
    pod_labels: Mapping[str, str]
    cidrs: tuple[str, ...]
    server: str = ""


@dataclass(frozen=True)
class Binding:
    """A Secret as defined by the Service Binding specification, in the service's namespace. ``version`` changes with its content."""

    service: str
    resource: str
    secret: str
    version: str
    database: str | None
    backing: Backing


@dataclass(frozen=True)
class Login:
    """The company's login for guarded services.

    ``image``: of oauth2-proxy. ``ca``: the authority of the provider in PEM; "" for public ones.
    """

    image: str
    issuer_url: str
    client_id: str
    groups_claim: str
    scopes: tuple[str, ...]
    ca: str
    required_claims: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Gateway:
    name: str
    namespace: str
    section: str
    https_port: int
    pod_namespace: str
    pod_labels: Mapping[str, str]
    cidrs: tuple[str, ...] = ()
    """Networks of a load balancer outside the cluster. Empty if pods forward the traffic."""
    login: Login | None = None
    openshift: bool = False
    """Whether OpenShift's router serves the routes, instead of a Gateway."""
    provider: str = ""
    limits: tuple[Values, ...] = ()
    """The limits of single routes that Traefik was given."""
    listeners: tuple[Listener, ...] = ()
    features: tuple[str, ...] = ()
    ignore: tuple[str, ...] = ()
    """These three describe a team's own gateway (enforced.py)."""
    read_seconds: int = 0
    """The time within which Traefik must have read a request; 0 if there is no limit."""
    internal_address: str = ""
    """Host and port of Slipway's own gateway for pods."""

    @property
    def foreign(self) -> bool:
        return self.provider == "existing"

    @property
    def suffix(self) -> str:
        """The port in URLs, or "" for the default port."""
        return "" if self.https_port == 443 else f":{self.https_port}"


@dataclass(frozen=True)
class Telemetry:
    """The address for data of OpenTelemetry, and the pods behind it. ``cidrs``: their addresses, if they use the network of their nodes."""

    endpoint: str
    port: int
    namespace: str
    pod_labels: Mapping[str, str]
    cidrs: tuple[str, ...] = ()


@dataclass(frozen=True)
class Settings:
    """Settings of the environment for all services. Amounts are Kubernetes quantities."""

    environment: str
    namespace: str
    domain: str = "localhost"
    part_of: str = ""
    replicas: int = 2
    requests: Mapping[str, str] = field(default_factory=lambda: {"cpu": "50m", "memory": "64Mi"})
    limits: Mapping[str, str] = field(default_factory=lambda: {"cpu": "1", "memory": "256Mi"})
    pull_secret: str = "registry-pull"
    user: int = 65532
    storage_class: str | None = None
    shared_storage_class: str | None = None
    zone_spread: str = "required"
    min_zones: int = 1
    leave_seconds: int = 5
    route_seconds: int = 30
    quota: Mapping[str, str] = field(default_factory=dict)
    dns: Sequence[str] = ()
    scrape_namespaces: Sequence[str] = ("observability",)
    log_storage: str = ""
    aws_region: str = ""
    patches: Sequence[Patch] = ()


@dataclass(frozen=True)
class Image:
    """An image reference with digest, and its version for display.

    ``migration``: the digest of its migration's files; "" if unknown.
    ``smoke``: the digest of the image of its ``smoke.stage``, in the same repository; "" if unknown.
    """

    reference: str
    version: str
    migration: str = ""
    smoke: str = ""


def services(items: Sequence[Values], project: Path) -> list[Service]:
    """Convert the items of ``slipway_services``. ``source`` is a folder with a score.yaml, or that file, relative to ``project``."""
    return [_service(item, index, project) for index, item in enumerate(items)]


def score_file(source: str, project: Path) -> Path:
    path = project.absolute() / os.path.expanduser(source)  # noqa: PTH111  # Path's own raises for an unknown user
    return path if path.suffix in (".yaml", ".yml") else path / FILE_NAME


def _service(item: Values, index: int, project: Path) -> Service:
    where = f"slipway_services[{index}]" + (f" ({item['name']})" if item.get("name") else "")
    with wrong_at(where):
        check_keys(item, _ITEM_KEYS)
    if not item.get("source"):
        raise InvalidInput(f"{where}: `source` is missing; set it to the folder that contains the service's {FILE_NAME}")
    amounts = _amounts(item.get("resources") or {}, where)
    hosts = _hosts(item, where)
    renamed_from = str(item.get("renamed_from") or "")
    if renamed_from and (fault := label_name(renamed_from)):
        raise InvalidInput(f"{where}: renamed_from: {renamed_from!r} is not the name of a service; {fault.hint}")
    replicas = item.get("replicas")
    if replicas is not None and (isinstance(replicas, bool) or not str(replicas).isdecimal() or int(replicas) < 1):
        raise InvalidInput(f"{where}: replicas: {replicas!r} is not a whole number of at least 1")
    return Service(
        source=Source(score_file(str(item["source"]), project), item.get("name")),
        replicas=None if replicas is None else int(replicas),
        host=item.get("host"),
        hosts=hosts,
        requests=_texts(amounts.get("requests")),
        limits=_texts(amounts.get("limits")),
        variables=_variables(item.get("variables") or {}, where),
        rollout=_overrides(item, "rollout", where),
        processes=_further(item, "processes", where),
        cron=_further(item, "cron", where),
        flags=item.get("flags") or {},
        autoscaling=_autoscaling(item.get("autoscaling"), where),
        renamed_from=renamed_from,
        aws=ServiceAccess.of(item, where),
        variant=str(item.get("variant") or ""),
    )


def _hosts(item: Values, where: str) -> dict[str, str]:
    """Check ``host`` and ``hosts``, and return the latter."""
    hosts = {key: str(value) for key, value in (item.get("hosts") or {}).items()}
    for name in (*([item["host"]] if item.get("host") else []), *hosts.values()):
        if fault := host(name):
            raise InvalidInput(f"{where}: {name!r} is not a host name; {fault.hint}")
    return hosts


def _amounts(given: Values, where: str) -> Values:
    hint = "write for example requests: {cpu: 100m, memory: 128Mi}"
    for kind, values in given.items():
        if not isinstance(values or {}, Mapping):
            raise InvalidInput(f"{where}: resources.{kind}: amounts belong below `requests` or `limits`; {hint}")
        for name, value in (values or {}).items():
            if kind not in ("requests", "limits") or name not in ("cpu", "memory") or quantity.amount(name, str(value)) is None:
                raise InvalidInput(f"{where}: resources.{kind}.{name}: {value!r} is not an amount; {hint}")
    return given


def _autoscaling(value: Any, where: str) -> bool | Autoscaling | None:
    if value is None or isinstance(value, bool):
        return value
    if not list(deviations(value, AUTOSCALING)) and value.get("min", 1) <= value["max"]:
        return reading.autoscaling({"metadata": {"slipway": {"autoscaling": value}}})
    raise InvalidInput(
        f"{where}: autoscaling: {value!r} is neither true nor false; write false, without quotes, for a fixed number of pods, "
        "or the settings of an autoscaler, such as {min: 2, max: 6, cpu: 70}: only max is required, and cpu is in per cent"
    )


def _further(item: Values, kind: str, where: str) -> Values:
    """Check the settings of further processes or of scheduled jobs."""
    found = _overrides(item, kind, where)
    for name, given in found.items():
        _amounts(given.get("resources", {}), f"{where}: {kind}.{name}")
        for key, rule in schedule.RULES.items():
            if key in given and (fault := rule(given[key])):
                raise InvalidInput(f"{where}: {kind}.{name}.{key}: {fault}")
    return found


def _overrides(item: Values, key: str, where: str) -> Values:
    """Check the keys that replace those of ``metadata.slipway``."""
    values = item.get(key) or {}
    wrong = next(deviations(values, OVERRIDES[key]), None)
    if wrong is not None:
        place = ".".join([key, *map(str, wrong.absolute_path)])
        guide = "docs/deliver/rollouts.md" if key == "rollout" else "docs/services/configuration.md"
        raise InvalidInput(f"{where}: {place}: {printable(wrong.message)}; write it as under metadata.slipway.{key} in score.yaml ({guide})")
    return values


def images(values: Values) -> dict[str, Image]:
    """Convert ``{service: reference}`` or the ``images`` of the image role's result. Reject references without a digest."""
    found = {}
    for name, value in values.items():
        details = value if isinstance(value, Mapping) else {"reference": value}
        reference = str(details.get("reference"))
        if not PINNED.fullmatch(reference):
            raise InvalidInput(f"the image of service {name} is {reference!r}, but a digest is required: registry/repository@sha256:<64 hex digits>")
        digest = reference.rsplit(":", 1)[1][:12]
        version = _label(str(details.get("tag") or digest))
        found[name] = Image(reference, version, str(details.get("migration") or ""), str(details.get("smoke") or ""))
    return found


def imported(values: Values) -> dict[str, str]:
    """Check the images that are named by tag: ``{name: reference}``."""
    for name, reference in values.items():
        if not PINNED.fullmatch(str(reference)):
            raise InvalidInput(f"imported: {name} is {reference!r}, but a digest is required: registry/repository@sha256:<64 hex digits>")
    return dict(values)


def bindings(results: Sequence[Values], delivered: Sequence[Values]) -> dict[tuple[str, str], Binding]:
    """Return the bindings by (service, resource), from the results of the roles that create and deliver them.

    ``results``: ``{host, port, namespace, pod_labels, cidrs, bindings: [{service, resource, secret, version}]}``;
    ``delivered``: ``{service, resource, secret, version}``. The delivered version counts, because pods read that one.
    """
    found: dict[tuple[str, str], Binding] = {}
    for result in results:
        backing = Backing(
            result.get("host"),
            int(result["port"]) if result.get("port") else None,
            result.get("namespace"),
            result.get("pod_labels") or {},
            tuple(result.get("cidrs") or ()),
            # Each major version of the embedded server has a folder of its own, and each instance of RDS a secret of its own.
            f"{result.get('engine_version') or ''} {result.get('secret_arn') or ''}".strip(),
        )
        for item in result.get("bindings") or ():
            found[item["service"], item["resource"]] = _binding(item, backing)
    nowhere = Backing(None, None, None, {}, ())
    for item in delivered:
        if not (item.get("service") and item.get("resource")):
            continue  # a secret of the environment that no score.yaml uses
        key = (item["service"], item["resource"])
        known = found.get(key)
        if known is None or known.secret == item["secret"]:
            found[key] = _binding(item, known.backing if known else nowhere, known)
    return found


def _binding(item: Values, backing: Backing, known: Binding | None = None) -> Binding:
    own = replace(backing, host=item.get("host") or backing.host, port=item.get("port") or backing.port)
    database = item.get("database") or (known.database if known else None)
    version = str(item.get("version") or (known.version if known else ""))
    return Binding(item["service"], item.get("resource") or "", item["secret"], version, database, own)


def gateway(value: Values | None) -> Gateway | None:
    """Convert the ingress role's result: ``{gateway: {name, namespace, section}, https_port, namespace, pod_labels, cidrs, login}``."""
    if not value:
        return None
    target = value["gateway"]
    return Gateway(
        target["name"],
        target["namespace"],
        target.get("section") or "https",
        int(value.get("https_port") or 443),
        value.get("namespace") or target["namespace"],
        value.get("pod_labels") or {},
        tuple(value.get("cidrs") or ()),
        _login(value.get("login")),
        value.get("provider") == "openshift",
        value.get("provider") or "",
        tuple(value.get("routes") or ()),
        tuple(Listener(**each) for each in target.get("listeners") or ()),
        tuple(value.get("features") or ()),
        tuple(value.get("ignore") or ()),
        int(value.get("read_timeout") or 0),
        value.get("internal_address") or "",
    )


def _login(value: Values | None) -> Login | None:
    """A proxy without the additions of the role ingress counts as none, since it would ignore ``required_claims``."""
    if not value or not value.get("extended"):
        return None
    claims = {str(name): str(each).lower() if isinstance(each, bool) else str(each) for name, each in (value.get("required_claims") or {}).items()}
    provider = (value["issuer_url"], value["client_id"], value["groups_claim"], tuple(value["scopes"]), value["ca"])
    return Login(value["image"], *provider, claims)


def telemetry(value: Values | None) -> Telemetry | None:
    """Convert ``otlp`` of the observability role's result: ``{endpoint, port, namespace, pod_labels}``."""
    return Telemetry(value["endpoint"], int(value["port"]), value["namespace"], value["pod_labels"], tuple(value.get("cidrs") or ())) if value else None


def check_namespace(name: str) -> None:
    """Raise ``InvalidInput`` if Kubernetes would refuse the name of the namespace."""
    if not HOST.fullmatch(name) or "." in name:
        hint = "write 1 to 63 of a-z, 0-9 and -, not beginning or ending with -"
        raise InvalidInput(f"{printable(name)!r} is not the name of a Kubernetes namespace (slipway_namespace); {hint}")


def settings(environment: str, namespace: str, values: Values | None = None) -> Settings:
    """Create the environment's settings. Values that are not given keep their defaults."""
    given = {key: value for key, value in (values or {}).items() if value is not None}
    faults = [f"settings.{'.'.join(key for key in path if isinstance(key, str))}: {fault}" for path, fault, refused in defaults.faults(given) if refused]
    if fault := label_value(environment):
        faults.append(f"environment: {fault}")
    if faults:
        raise InvalidInput("; ".join(faults))
    given |= {kind: _texts(given[kind]) for kind in ("requests", "limits") if kind in given}
    return Settings(environment=environment, namespace=namespace, **{"part_of": namespace, **given})


def _variables(values: Values, where: str) -> dict[str, str]:
    """Convert the variables of an item. Reject those that score.yaml can't have either."""
    faults = [f"`{printable(str(name))}` is not {VARIABLE_TEXT}" for name in values if not VARIABLE.fullmatch(str(name))]
    for name, value in values.items():
        if value is None:
            faults.append(f'{printable(str(name))} is empty; write "" for an empty text')
        elif isinstance(value, list | dict):
            faults.append(f"{printable(str(name))} is {'a list' if isinstance(value, list) else 'a map of keys'}, not a text; write it in quotes")
    if faults:
        raise InvalidInput(f"{where}: variables: {'; '.join(faults)}")
    return _texts(values)


def _texts(values: Values | None) -> dict[str, str]:
    """Convert inventory values to text. YAML's true becomes ``true`` instead of Python's ``True``."""
    return {key: str(value).lower() if isinstance(value, bool) else str(value) for key, value in (values or {}).items()}


def _label(text: str) -> str:
    """Convert any text into a valid label value (RFC 1123, 63 characters)."""
    return re.sub(r"[^A-Za-z0-9._-]", "-", text)[:63].strip("._-")
