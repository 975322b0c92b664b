# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Start the released image of each service that has saved data against the copies, together with the services and servers that it needs."""

from __future__ import annotations

import base64
import re
import shlex
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import availability
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill import sandbox_pods
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill.sandbox import Sandbox
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill.sandbox_pods import Original
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupTarget, Copy
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, Denied, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import execute, labels, migrated, migrations, parts, primaries
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import (
    BY_NAME,
    CRON_JOB,
    DEPLOYMENT,
    JOB,
    NETWORK_POLICY,
    POD,
    SECRET,
    SERVICE,
    STATEFUL_SET,
    Object,
)
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.selectors import selects
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import BINDING, NAME
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history, needs

_ADDRESS = re.compile(r"[0-9.]+|.*:.*")
_LOGIN = {"PGUSER": "username", "PGPASSWORD": "password", "PGDATABASE": "database"}
_SERVER_SECONDS = 24 * 3600  # a server must outlast the migration of a candidate
_IN_CLUSTER = re.compile(r"([a-z0-9-]+)\.([a-z0-9-]+)\.svc(\.cluster\.local)?")

Settings = Mapping[tuple[str, str, str], Object]
"""Secrets and ConfigMaps by namespace, kind and name."""
Saved = Mapping[tuple[str, str], Mapping[str, bytes]]
"""The entries of the Secrets in the store, by namespace and name."""


@dataclass(frozen=True)
class Released:
    """The live workloads at the start of the drill, so that a release during it changes nothing. ``servers``: by the host in their binding.

    ``left_out``: the services whose migration is superseded, and so does not run on the copies.
    ``with_workers``: the services that have further processes, which get no sandbox pod.
    ``deployments``: that of each service.
    """

    services: Sequence[Original]
    servers: Mapping[str, Original]
    settings: Settings
    left_out: Sequence[str] = ()
    with_workers: Collection[str] = ()
    deployments: Mapping[str, Object] = field(default_factory=dict)

    def gaps(self, service: Original) -> list[str]:
        """Return the things that the start of a service's sandbox pod does not show."""
        unprobed = [] if service.has_own_probe else ["whether a program without a readinessProbe works"]
        workers = ["the start of workers"] if service.name in self.with_workers else []
        return [*unprobed, *workers]


def read(client: Client, namespace: str, wanted: Collection[str], left_out: Collection[str]) -> Released:
    """Read the services that are ``wanted``, and all that they call."""
    deployments, jobs, policies = client.map(lambda kind: client.find(kind, namespace, labels=labels.selector("")), (DEPLOYMENT, JOB, NETWORK_POLICY))
    deployments = primaries.serving(deployments, primaries.lookup(client, namespace))
    web = web_processes(deployments)
    names = with_callees(wanted, policies, web.keys() - set(left_out))
    known = migrations.look(client, namespace)
    jobs = [each for each in jobs if not known.superseded(each)]
    first = {name: _migration(name, web[name], jobs, deployments) for name in names}
    serving = history.current(history.read(client, namespace, namespace)) if known.records else None
    old = {parts.service_of(each) for each in (serving.manifests if serving else ()) if known.superseded(each)}
    services = [sandbox_pods.of_service(_original(client, namespace, name, web[name]), first[name]) for name in names]
    skipped = [name for name in names if name in old and not first[name]]
    with_workers = {parts.service_of(deployment) for deployment in deployments if parts.process_of(deployment)}
    released = with_servers(client, services, settings_of(client, services))
    return replace(released, left_out=skipped, with_workers=with_workers, deployments=web)


def web_processes(deployments: Sequence[Object]) -> dict[str, Object]:
    web = [each for each in deployments if labels.of(labels.template(each)).get(labels.COMPONENT) == "service"]
    return {labels.of(each)[labels.NAME]: each for each in web}


def with_servers(client: Client, services: Sequence[Original], settings: Settings) -> Released:
    """Add the live servers that the bindings among these settings name, and those that the services bring along."""
    hosts = {host for each in settings.values() if (host := host_of(each))}
    servers = {host: server for host in sorted(hosts) if (server := _server(client, host))}
    services, companions = _with_companions(client, services)
    servers |= {each.pod_name: each for each in companions}
    return Released(services, servers, {**settings, **settings_of(client, list(servers.values()))})


def _with_companions(client: Client, services: Sequence[Original]) -> tuple[list[Original], list[Original]]:
    """Return the services with the names by which their own pods call them, and the companions that have a Service."""
    named, companions = [], []
    for service in services:
        own = labels.selector(service.name)
        inside = client.find(SERVICE, service.namespace, f"{own},{labels.COMPONENT}={labels.INSIDE}")
        of_main = [each for each in inside if each["spec"]["selector"].get(labels.COMPONENT) == "service"]
        named.append(replace(service, aliases=tuple(each["metadata"]["name"] for each in of_main)))
        kinds = (DEPLOYMENT, STATEFUL_SET) if inside else ()
        for workload in needs.live(client, service.namespace, kinds, f"{own},{labels.COMPANION}"):
            pod = labels.of(labels.template(workload)) | {labels.POD_NAME: f"{workload['metadata']['name']}-0"}
            leading = [each for each in inside if selects({"matchLabels": each["spec"]["selector"]}, pod)]
            companions += [sandbox_pods.of_companion(workload, leading)] if leading else []
    return named, companions


def with_callees(wanted: Collection[str], policies: Sequence[Object], available: Collection[str]) -> list[str]:
    """Return the wanted services and those that they call, also indirectly, as far as they are available."""
    calls = {
        (needs.service_of(spec), needs.service_of(peer))
        for spec in (each["spec"] for each in policies)
        for rule in spec.get("egress") or ()
        for peer in rule.get("to") or ()
        if "namespaceSelector" not in peer
    }
    found: set[str] = set()
    fresh = set(wanted)
    while fresh := {name for name in fresh - found if name in available}:
        found |= fresh
        fresh = {callee for caller, callee in calls if caller in fresh}
    return sorted(found)


def host_of(setting: Object) -> str:
    """Return the host in a binding; "" for other Secrets and for ConfigMaps."""
    return _decoded(setting).get("host", b"").decode() if setting.get("type", "").startswith(BINDING) else ""


def _original(client: Client, namespace: str, name: str, workload: Object) -> Original:
    service = client.get(SERVICE, namespace, name)
    return Original(namespace, name, labels.template(workload)["spec"], service["spec"]["ports"] if service else ())


def _migration(name: str, workload: Object, jobs: Sequence[Object], deployments: Sequence[Object]) -> Object | None:
    """Return the pod of the migration that the running image has passed, or that an earlier image has passed for it."""
    images = [each["image"] for each in labels.template(workload)["spec"]["containers"]]
    own = [each for each in jobs if (labels.of(each)[labels.NAME], labels.process(labels.of(each))) == (name, "migrate") and each["status"].get("succeeded")]
    own.sort(key=lambda each: each["metadata"]["creationTimestamp"])
    if same := [each for each in own if _image(each) in images]:
        return dict(labels.template(same[-1])["spec"])
    if not own or _image(own[0]) in map(_image, deployments):  # the last: a new version in a rollout
        return None
    is_copied = _image(own[0]).rpartition("@")[2] == images[0].rpartition("@")[2]  # to another registry
    if not (is_copied or migrated.inputs_of(own[0])):
        return None
    spec = labels.template(own[0])["spec"]
    return {**spec, "containers": [spec["containers"][0] | {"image": images[0]}]}  # its own image may have left the registry


def _image(workload: Object) -> str:
    return str(labels.template(workload)["spec"]["containers"][0]["image"])


def _server(client: Client, host: str) -> Original | None:
    """Return the workload behind a Service of the cluster, without its exporter of metrics; None for another host."""
    named = _IN_CLUSTER.fullmatch(host)
    service = client.get(SERVICE, named[2], named[1]) if named else None
    if not (named and service and service["spec"].get("selector")):
        return None
    for workload in needs.live(client, named[2], (DEPLOYMENT, STATEFUL_SET)):
        template = labels.template(workload)
        if selects({"matchLabels": service["spec"]["selector"]}, labels.of(template)) and "volumeClaimTemplates" not in workload["spec"]:
            return Original(named[2], named[1], template["spec"] | {"containers": template["spec"]["containers"][:1]}, service["spec"]["ports"])
    return None


def settings_of(client: Client, originals: Sequence[Original]) -> Settings:
    keys = sorted({(each.namespace, kind, name) for each in originals for kind, name in each.reads})
    found = client.map(lambda key: client.get(BY_NAME[key[1]], key[0], key[2]), keys)
    return {key: live for key, live in zip(keys, found, strict=True) if live}  # a pod names a missing one, unless it is optional


def unsaved(client: Client, namespace: str, saved: Saved) -> list[str]:
    """Return the Secrets that running services read from the secret store, and that the backups lack or have with other values."""
    workloads = needs.live(client, namespace, (DEPLOYMENT, STATEFUL_SET, CRON_JOB), labels.selector(""))
    used = needs.Needs(tuple(workloads)).secrets
    live = {each["metadata"]["name"]: _decoded(each) for each in client.find(SECRET, namespace, NAME)}
    return sorted(name for name in used & live.keys() if saved.get((namespace, name)) != live[name])


def fence(box: Sandbox, namespace: str, pod: str) -> Object:
    """Start the fence with the image of a pod of PostgreSQL, and return its manifest without waiting."""
    live = box.client.get(POD, namespace, pod)
    if live is None:
        raise NotFound(f"the pod {namespace}/{pod} does not exist, and the drill takes its tools from that image: run `site.yml`")
    original = sandbox_pods.tools(live)
    for each in settings_of(box.client, [original]).values():
        box.put(sandbox_pods.settings(each, each["data"]))
    box.put(manifest := sandbox_pods.fence(original))
    return manifest


def log_in(run: execute.Execute, namespace: str, access: Mapping[str, str], binding: Mapping[str, bytes]) -> None:
    """Log in to a copy of a database of PostgreSQL, from the fence. The other servers take their users from the saved secrets when they start."""
    variables = {name: binding[key].decode() for name, key in _LOGIN.items()}
    variables |= {"PGHOST": _address(access), "PGPORT": access.get("port") or binding["port"].decode(), "PGSSLMODE": "require", "PGCONNECT_TIMEOUT": "30"}
    script = f"export {shlex.join(f'{name}={value}' for name, value in variables.items())}; exec psql -X --no-password -c SELECT </dev/null\n"
    try:
        run(execute.Target(namespace, sandbox_pods.FENCE, sandbox_pods.FENCE), ["busybox", "sh"], 60, script.encode())
    except CommandFailed as error:
        if availability.is_missing(error):
            raise
        raise Denied(f"the saved login does not open the copy: {' '.join(error.facts.get('last_lines') or [error.message])}") from None


def start(box: Sandbox, released: Released, copies: Mapping[BackupTarget, Copy], saved: Saved, fence: Object, seconds: int) -> None:
    """Return when all services are ready. ``fence``: the running pod."""
    sandbox_pod_of = connect(box, released, copies, saved, fence, seconds)
    box.run([sandbox_pod_of(service, 3 * seconds) for service in released.services], seconds)


def connect(
    box: Sandbox,
    released: Released,
    copies: Mapping[BackupTarget, Copy],
    saved: Saved,
    fence: Object,
    seconds: int,
) -> Callable[[Original, int], Object]:
    """Provide the settings and servers of a release. Return the function that creates a sandbox pod with a lifetime."""
    served = {target.name: copy.access for target, copy in copies.items() if "host" in copy.access}
    bindings = [(each, served[name]) for (_, _, name), each in released.settings.items() if name in served]
    reached = [(host_of(binding), access) for binding, access in bindings if host_of(binding)]
    addresses = {name: _address(access) for host, access in reached for name in (host, access["host"])}
    addresses = {name: address for name, address in addresses.items() if name != address}
    box.client.map(box.put, [sandbox_pods.settings(each, data_of(each, saved, served)) for each in released.settings.values()])
    servers = [server for host, server in released.servers.items() if host not in addresses]
    for each in (*servers, *released.services):
        if each.ports:
            addresses |= dict.fromkeys(each.hosts(short=each not in servers), box.put(sandbox_pods.service(each))["spec"]["clusterIP"])

    def sandbox_pod_of(original: Original, lifetime: int) -> Object:
        return sandbox_pods.pod(original, _claims(original, copies), addresses, fence, lifetime)

    if absent := [server for server in servers if not box.client.get(POD, box.namespace, server.pod_name)]:
        _start_servers(box, absent, sandbox_pod_of, seconds)
    return sandbox_pod_of


def _start_servers(
    box: Sandbox,
    servers: Sequence[Original],
    sandbox_pod_of: Callable[[Original, int], Object],
    seconds: int,
) -> None:
    box.client.map(box.put, [sandbox_pod_of(server, _SERVER_SECONDS) for server in servers if not server.is_awaited])
    box.run([sandbox_pod_of(server, _SERVER_SECONDS) for server in servers if server.is_awaited], seconds)


def _address(access: Mapping[str, str]) -> str:
    """No pod of a drill can resolve a name: a query for one could carry data out."""
    return access.get("address") or access["host"]


def data_of(live: Object, saved: Saved, served: Mapping[str, Mapping[str, str]]) -> Mapping[str, str]:
    """Return the data for the copy of a Secret or a ConfigMap: the saved values, and in a binding what differs for the restored server."""
    if live["kind"] != "Secret":
        return dict(live.get("data") or {})
    name = live["metadata"]["name"]
    values = dict(saved.get((live["metadata"]["namespace"], name)) or _decoded(live))
    access = {key: value.encode() for key, value in served.get(name, {}).items()} if host_of(live) else {}
    if access and not _ADDRESS.fullmatch(served[name]["host"]):  # the copy's certificate has its own name
        old, new = (b":".join((each["host"], each.get("port", values["port"]))) for each in (values, access))
        values = {key: value.replace(old, new) for key, value in values.items()} | {key: access[key] for key in ("host", "port") if key in access}
    values |= {"ca.crt": access["ca.crt"]} if "ca.crt" in access else {}
    return {key: base64.b64encode(value).decode() for key, value in values.items()}


def _decoded(secret: Object) -> dict[str, bytes]:
    return {key: base64.b64decode(value) for key, value in (secret.get("data") or {}).items()}


def _claims(original: Original, copies: Mapping[BackupTarget, Copy]) -> dict[str, str]:
    found = {
        target.claim: copy.access.get("claim", "")
        for target, copy in copies.items()
        if target.namespace == original.namespace and target.claim in original.claims
    }
    if missing := sorted(claim for claim, copy in found.items() if not copy):
        raise NotFound(f"the copy of the claim {original.namespace}/{missing[0]} has no claim that {original.name} could mount")
    return found
