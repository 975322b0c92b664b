# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create the sandbox pod of a workload: a single pod in the drill's namespace, with the same images and settings. Pure.

It keeps the host names of its bindings, because programs check them against certificates. Its /etc/hosts leads them to
the copies.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import POD, SERVICE, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pod_spec import RESTRICTED_CONTAINER, RESTRICTED_POD
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pods import last_end
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ready import container_statuses
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import LOGIN

POD_LABEL = "slipway.platform/twin"
FENCE = "fence"
CLOSED, _MIGRATE = "slipway-closed", "slipway-migrate"
"""The containers that run before those of a sandbox pod."""
OPEN_PORT, CLOSED_PORT = 8080, 8081
"""The pod ``FENCE`` listens on both, and the network policy permits only the first."""

_SMALL = {"limits": {"memory": "64Mi"}, "requests": {"cpu": "10m", "memory": "8Mi"}}
_LISTEN = f"busybox httpd -p {CLOSED_PORT} -h /proc/sys/debug && exec busybox httpd -f -p {OPEN_PORT} -h /proc/sys/debug"
# Some networks ignore policies, and others apply them only seconds after a pod has started. The open port shows that the probe itself works.
_CLOSED = f"""for _ in $(busybox seq 30); do
  if ! busybox nc -w 5 "$0" {OPEN_PORT} </dev/null; then said="the pods of the drill can't reach each other"
  elif busybox nc -w 2 "$0" {CLOSED_PORT} </dev/null; then said="the cluster ignores network policies, so the service could reach the world; it was not started"
  else exit 0; fi
  busybox sleep 1
done 2>/dev/null
echo "$said" >/dev/termination-log
exit 1
"""
# The identity of the live pods opens live data, and their placement refers to pods that are not here.
_ONLY_LIVE = ("affinity", "serviceAccount", "serviceAccountName", "topologySpreadConstraints")
_REFERENCES = {"secret": "Secret", "secretRef": "Secret", "secretKeyRef": "Secret"} | dict.fromkeys(
    ("configMap", "configMapRef", "configMapKeyRef"), "ConfigMap"
)


@dataclass(frozen=True)
class Original:
    """A live workload. ``name``: that of its Service, if it has ``ports``. ``spec``: of its pods.

    ``is_planned``: it is as a plan would leave it. Its sandbox pod has another name, so that both versions can run.
    ``aliases``: its further names in its namespace. ``is_awaited``: as a server, it is ready before the services start.
    """

    namespace: str
    name: str
    spec: Object
    ports: Sequence[Object] = ()
    is_planned: bool = False
    aliases: Sequence[str] = ()
    is_awaited: bool = True

    @property
    def pod_name(self) -> str:
        if self.is_planned:
            return renamed(f"{self.namespace}/planned", f"new-{self.name}")
        return renamed(self.namespace, self.name)

    @property
    def reads(self) -> set[tuple[str, str]]:
        """Kind and name of the Secrets and ConfigMaps of its pods."""
        pulling = {("Secret", each["name"]) for each in self.spec.get("imagePullSecrets") or ()}
        return pulling | {(kind, reference[key]) for kind, reference, key in _references(self.spec)}

    def keys_in(self, secret: str) -> set[str]:
        """Return the entries of a Secret that its pods name."""
        references = [(reference, key) for kind, reference, key in _references(self.spec) if kind == "Secret"]
        own = [reference for reference, key in references if reference[key] == secret]
        return {entry["key"] for reference in own for entry in reference.get("items") or [reference] if "key" in entry}

    @property
    def claims(self) -> set[str]:
        return {volume["persistentVolumeClaim"]["claimName"] for volume in self.spec.get("volumes") or () if "persistentVolumeClaim" in volume}

    @property
    def has_own_probe(self) -> bool:
        """Whether its program must answer a probe to become ready. ``tcpSocket``, the default, only finds a port."""
        program = self.spec["containers"][0]
        probes = [program[name] for name in ("startupProbe", "readinessProbe") if name in program]
        return any("tcpSocket" not in probe for probe in probes)

    def hosts(self, short: bool) -> list[str]:
        """Return the names by which pods call it. ``short``: also the one for pods of its own namespace."""
        ends = [f".{self.namespace}{end}" for end in (".svc.cluster.local", ".svc", "")]
        full = [name + end for name in (self.name, *self.aliases) for end in ends]
        return [*full, *self.aliases, *([self.name] if short else [])]


def _ports(containers: Sequence[Object], services: Sequence[Object]) -> list[Object]:
    """Return each port once. A Service's port replaces a container's of the same number."""
    ports = []
    for container in containers:
        for port in container.get("ports") or ():
            ports.append({"port": port["containerPort"], "protocol": port.get("protocol", "TCP")})
    for service in services:
        ports += service["spec"].get("ports") or ()
    by_name = {f"{port['protocol'].lower()}-{port['port']}": port for port in ports}
    return [port | {"name": name} for name, port in by_name.items()]


def of_companion(workload: Object, services: Sequence[Object]) -> Original:
    """Describe the first pod of a workload that a service brings along. ``services``: those that lead to it."""
    name, spec = workload["metadata"]["name"], workload["spec"]["template"]["spec"]
    volumes = [each["metadata"]["name"] for each in workload["spec"].get("volumeClaimTemplates") or ()]
    claims = [{"name": each, "persistentVolumeClaim": {"claimName": f"{each}-{name}-0"}} for each in volumes]
    names = [each["metadata"]["name"] for each in services]
    return Original(
        workload["metadata"]["namespace"],
        f"{name}-0",
        spec | {"volumes": [*(spec.get("volumes") or ()), *claims]},
        _ports(spec["containers"], services),
        aliases=[*names, *(f"{name}-0.{each}" for each in names)],
        is_awaited=labels.of(workload)[labels.COMPANION] == labels.WITH_DATA,
    )


def renamed(namespace: str, name: str) -> str:
    """Return the name of an object's copy. Objects of several namespaces meet in the drill's."""
    return f"{name[:54].rstrip('-.')}-{hashlib.sha256(f'{namespace}/{name}'.encode()).hexdigest()[:6]}"


def of_service(service: Original, migration: Object | None) -> Original:
    """Leave out the login's proxy, which needs its provider, and run the migration first, as a release does: a copy may be older than the image."""
    first = migration or {"containers": []}
    volumes = {each["name"]: each for spec in (first, service.spec) for each in spec.get("volumes") or ()}
    containers = [each for each in service.spec["containers"] if each["name"] != LOGIN]
    starting = [*(each | {"name": _MIGRATE} for each in first["containers"][:1]), *(service.spec.get("initContainers") or ())]
    mounted = {mount["name"] for each in (*starting, *containers) for mount in each.get("volumeMounts") or ()}
    used = [each for name, each in volumes.items() if name in mounted]
    return replace(service, spec=service.spec | {"containers": containers, "initContainers": starting, "volumes": used})


def without_migration(service: Original) -> Original:
    """Undo that step of ``of_service``: a rollback leaves the migration out."""
    starting = [each for each in service.spec["initContainers"] if each["name"] != _MIGRATE]
    return replace(service, spec=service.spec | {"initContainers": starting})


def pod(original: Original, claims: Mapping[str, str], addresses: Mapping[str, str], fence: Object, seconds: int) -> Object:
    """``claims``: the copy of each live claim; the others are empty. ``addresses``: by host name. ``fence``: the running pod. ``seconds``: its lifetime.

    Other names fail at once, and not after the timeouts of a resolver that the policy blocks.
    """
    spec: Object = _copied({key: value for key, value in original.spec.items() if key not in _ONLY_LIVE})
    for _, reference, key in _references(spec):
        reference[key] = renamed(original.namespace, reference[key])
    for container in spec["containers"]:
        container.get("lifecycle", {}).pop("preStop", None)  # no client needs time to leave
    by_address: dict[str, list[str]] = {}
    for host, address in sorted(addresses.items()):
        by_address.setdefault(address, []).append(host)
    closed = _tool(CLOSED, fence["spec"]["containers"][0]["image"], _CLOSED, fence["status"]["podIP"])
    spec |= {
        "activeDeadlineSeconds": seconds,
        "automountServiceAccountToken": False,
        "dnsPolicy": "None",
        "dnsConfig": {"nameservers": ["127.0.0.1"]},
        "hostAliases": [{"ip": address, "hostnames": hosts} for address, hosts in by_address.items()],
        "imagePullSecrets": [*_pulling(original), *fence["spec"].get("imagePullSecrets", ())],
        "initContainers": [closed, *(spec.get("initContainers") or ())],
        "terminationGracePeriodSeconds": 1,
        "volumes": [_volume(each, claims) for each in spec.get("volumes") or ()],
    }
    return POD.manifest(original.pod_name, labels={POD_LABEL: original.pod_name}, spec=spec)


def isolation_failure(pod: Object) -> str:
    """Return why the container ``CLOSED`` has kept a sandbox pod from starting, or ""."""
    probes = [status for status in container_statuses(pod) if status["name"] == CLOSED]
    end = last_end(probes[0]) if probes else {}
    return str(end.get("message", "")).strip()


def service(original: Original) -> Object:
    ports = [{key: value for key, value in port.items() if key != "nodePort"} for port in original.ports]
    return SERVICE.manifest(original.pod_name, spec={"selector": {POD_LABEL: original.pod_name}, "ports": ports})


def settings(live: Object, data: Mapping[str, str]) -> Object:
    """Copy a Secret or a ConfigMap, with this ``data``."""
    kept = {key: live[key] for key in ("apiVersion", "kind", "type", "binaryData") if key in live}
    return kept | {"metadata": {"name": renamed(live["metadata"]["namespace"], live["metadata"]["name"])}, "data": dict(data)}


def tools(live: Object) -> Original:
    """Reduce the pod of PostgreSQL's server or client to what ``fence`` needs. Its image has BusyBox and psql, and every environment has it."""
    kept = {key: live["spec"][key] for key in ("imagePullSecrets", "nodeSelector", "securityContext", "tolerations") if key in live["spec"]}
    if "openshift.io/scc" in (live["metadata"].get("annotations") or {}):  # OpenShift has chosen the user, for that namespace only
        kept["securityContext"] = RESTRICTED_POD
    return Original(live["metadata"]["namespace"], FENCE, kept | {"containers": [_tool(FENCE, live["spec"]["containers"][0]["image"], _LISTEN)]})


def fence(original: Original) -> Object:
    """Return the pod at which each sandbox pod first tries the network policy. ``original``: from ``tools``."""
    spec = original.spec | {"automountServiceAccountToken": False, "imagePullSecrets": _pulling(original), "terminationGracePeriodSeconds": 1}
    return POD.manifest(FENCE, labels={POD_LABEL: FENCE}, spec=spec)


def _pulling(original: Original) -> list[Object]:
    return [{"name": renamed(original.namespace, each["name"])} for each in original.spec.get("imagePullSecrets") or ()]


def _tool(name: str, image: str, script: str, *arguments: str) -> Object:
    argv = ["busybox", "sh", "-c", script, *arguments]
    return {"name": name, "image": image, "command": argv, "resources": _SMALL, "securityContext": RESTRICTED_CONTAINER}


def _volume(volume: Object, claims: Mapping[str, str]) -> Object:
    if "persistentVolumeClaim" not in volume:
        return volume
    copy = claims.get(volume["persistentVolumeClaim"]["claimName"])
    return volume | {"persistentVolumeClaim": volume["persistentVolumeClaim"] | {"claimName": copy}} if copy else {"name": volume["name"], "emptyDir": {}}


def _copied(value: Any) -> Any:
    """Copy a value. Unlike ``copy.deepcopy``, it separates a part that occurs twice, which would else be renamed twice."""
    if isinstance(value, dict):
        return {key: _copied(item) for key, item in value.items()}
    return [_copied(item) for item in value] if isinstance(value, list) else value


def _references(value: Any) -> Iterator[tuple[str, Object, str]]:
    """Yield each reference to a Secret or a ConfigMap: its kind, the reference, and the key that holds the name."""
    if isinstance(value, list):
        for item in value:
            yield from _references(item)
    elif isinstance(value, dict):
        for key, item in value.items():
            if key in _REFERENCES and isinstance(item, dict):
                yield _REFERENCES[key], item, "secretName" if "secretName" in item else "name"
            else:
                yield from _references(item)
