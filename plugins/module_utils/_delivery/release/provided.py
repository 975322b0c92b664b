# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare what the cluster provides with what releases need: keep what is no longer asked for but still needed, and refuse a rollback that lacks something."""

from __future__ import annotations

import base64
import re
from collections.abc import Callable, Collection, Container, Iterator, Sequence
from dataclasses import dataclass, replace

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import mesh, plan
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import GATEWAY, NETWORK_POLICY, SECRET, SERVICE, Key, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import read as x509
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import needs
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.history import Revision
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.needs import Needs

HOSTNAMES = "slipway.platform/hostnames"
"""Annotation of a Gateway whose certificate is outside the cluster: the names in that certificate."""
_IN_CLUSTER = re.compile(r"([a-z0-9-]+)\.([a-z0-9-]+)\.svc(?:\.cluster\.local)?")


@dataclass(frozen=True)
class Kept:
    """The result of ``release_needs_info``."""

    hostnames: list[str]
    charts: list[str]
    changed: bool = False
    mesh: bool = False


def keeping(client: Client, request: plan.Request) -> tuple[plan.Request, list[dict[str, str]]]:
    """Return a set that also has what releases need of it, and a list of those parts: clients in its NetworkPolicies, and ExternalSecrets."""
    manifests, kept = [], []
    for manifest in request.manifests:
        namespace = manifest["metadata"].get("namespace") or request.namespace
        admits = manifest["kind"] == "NetworkPolicy" and "ingress" in manifest["spec"]
        live = client.get(NETWORK_POLICY, namespace, manifest["metadata"]["name"]) if admits else None
        leaving = needs.admitted(live) - needs.admitted(manifest) if live else set()
        needed = needs.read(client, (place for place, _ in leaving))
        staying = {(place, service) for place, service in leaving if service in needed[place].clients(namespace)}
        manifests.append(_admitting(manifest, live, staying) if live and staying else manifest)
        kept += [{"namespace": place, "service": service} for place, service in sorted(staying)]
    delivers = any(m["kind"] == "ExternalSecret" for m in manifests)
    gone = {key: live for key, live in plan.obsolete(plan.plan(client, request)).items() if key.kind == "ExternalSecret"} if delivers else {}
    stays = needed_secrets(client, gone)  # the operator's Secret has the same name, and goes with it
    return replace(request, manifests=tuple(manifests), keep=stays), [*kept, *(_delivered(gone[key]) for key in sorted(stays))]


def needed_secrets(client: Client, keys: Collection[Key]) -> frozenset[Key]:
    """Return those of the Secrets that a release needs."""
    needed = needs.read(client, (key.namespace for key in keys))
    return frozenset(key for key in keys if key.name in needed[key.namespace].secrets)


def _delivered(external: Object) -> dict[str, str]:
    """Describe the Secret of an ExternalSecret as the role ``secrets`` describes a delivery."""
    made = ((external["spec"].get("target") or {}).get("template") or {}).get("metadata") or {}
    marks = (made.get("labels") or {}) | (made.get("annotations") or {})
    found = {key: marks.get(f"slipway.platform/{mark}", "") for key, mark in (("service", "service"), ("resource", "resource"), ("version", "secret-version"))}
    return found | {"namespace": external["metadata"]["namespace"], "secret": external["metadata"]["name"]}


def _admitting(manifest: Object, live: Object, clients: Container[tuple[str, str]]) -> Object:
    """Add the rules with which the live policy admits these clients."""
    rules = [
        rule | {"from": [peer]}
        for rule in live["spec"]["ingress"]
        for peer in rule.get("from") or ()
        if (needs.namespace_of(peer), needs.service_of(peer)) in clients
    ]
    return manifest | {"spec": manifest["spec"] | {"ingress": [*manifest["spec"]["ingress"], *rules]}}


def hostnames(client: Client, namespaces: Sequence[str], gateway_namespace: str, wanted: Sequence[str]) -> list[str]:
    """Return the names that the gateway must go on serving beside the wanted ones."""
    served = _served(client, gateway_namespace)
    if served is not None and served <= set(wanted):
        return []
    needed = {host for each in needs.read(client, namespaces).values() for host in each.hosts(gateway_namespace) if not _covers(wanted, host)}
    return sorted(needed if served is None else {name for name in served for host in needed if _covers([name], host)})


def _served(client: Client, namespace: str, only: Collection[str] = ()) -> set[str] | None:
    """Return the names in the certificates of a namespace's gateways, or ``only`` of these; None if they are unknown."""
    names: set[str] = set()
    gateways = [each for each in client.find(GATEWAY, namespace, optional=True) if not only or each["metadata"]["name"] in only]
    for gateway in gateways:
        noted = (gateway["metadata"].get("annotations") or {}).get(HOSTNAMES)
        references = [each for listener in gateway["spec"]["listeners"] for each in (listener.get("tls") or {}).get("certificateRefs") or ()]
        if noted is None and not references:
            return None
        names.update((noted or "").split())
        for reference in references:
            names |= _certified(client.get(SECRET, reference.get("namespace") or namespace, reference["name"]))
    return names if gateways else None


def _certified(secret: Object | None) -> set[str]:
    """Return the host names in the certificate of a TLS Secret."""
    leaf = next((content for _, content in x509.pem_blocks(_entry(secret, "tls.crt").encode()) if content), None)
    names = x509.certificate(leaf).names if leaf else ()
    return {name.removeprefix("dns:") for name in names if name.startswith("dns:")}


def _covers(names: Container[str], host: str) -> bool:
    return host in names or f"*.{host.partition('.')[2]}" in names


def _entry(secret: Object | None, key: str) -> str:
    return base64.b64decode(((secret or {}).get("data") or {}).get(key, "")).decode(errors="replace")


def charts(client: Client, namespaces: Sequence[str], leaving: Sequence[str]) -> list[str]:
    """Return those releases of Helm (``namespace/name``) that have a Service which a release calls."""
    needed = list(needs.read(client, namespaces if leaving else ()).values())

    def called(chart: str) -> bool:
        namespace, _, name = chart.partition("/")
        found = [each["metadata"] for each in client.find(SERVICE, namespace)]
        own = [each["name"] for each in found if (each.get("annotations") or {}).get("meta.helm.sh/release-name") == name]
        return any(each.calls(service, namespace) for each in needed for service in own)

    return sorted(filter(called, leaving))


def mesh_needed(client: Client, namespaces: Sequence[str]) -> bool:
    """Tell whether a release refuses callers outside the mesh now. An earlier revision needs nothing: it stays open while a caller is outside."""
    kinds = (mesh.AUTHENTICATION, mesh.AUTHORIZATION)
    return any(mesh.refuses(found) for namespace in namespaces for kind in kinds if (found := client.get(kind, namespace, mesh.GATE)))


def refuse_lacking(client: Client, namespace: str, back: Revision, now: Revision | None, progress: Progress) -> None:
    """Raise ``Conflict`` if the cluster lacks something that an earlier revision needs and the running one does not."""
    wanted = Needs(tuple(m for m in back.manifests if m["kind"] != "Job"))  # a rollback runs no Job
    running = Needs(now.manifests if now else ())
    parts: tuple[Callable[[Client, str, Needs, Needs], Iterator[str]], ...] = (_lacking_bindings, _lacking_hosts)
    lacking: list[str] = []
    for part in parts:
        try:
            lacking.extend(part(client, namespace, wanted, running))
        except Denied as error:  # a rollback is urgent, and is undone if its pods do not start
            progress(f"it is unknown whether revision {back.number} has all that it needs: {error.message}")
    if lacking:
        raise Conflict(
            f"nothing was changed, because revision {back.number} needs what was removed since: {', '.join(dict.fromkeys(lacking))}. "
            "To create that again, release that version's score.yaml and settings with `site.yml`; for a promoted "
            "version, run `promote.yml -e version=VERSION -e rollback=true -e provision=true`",
            lacking=list(dict.fromkeys(lacking)),
        )


def _lacking_bindings(client: Client, namespace: str, wanted: Needs, running: Needs) -> Iterator[str]:
    """Yield missing Secrets, and the servers that they name if these are gone or closed to the service."""
    secrets = {(service, name): client.get(SECRET, namespace, name) for service, name in sorted(wanted.uses - running.uses)}
    yield from (f"the Secret {name}" for (_, name), secret in secrets.items() if secret is None)
    for (service, _), secret in secrets.items():
        if host := _IN_CLUSTER.fullmatch(_entry(secret, "host")):
            policy = client.get(NETWORK_POLICY, host[2], host[1])  # that of a server has the name of its Service
            if client.get(SERVICE, host[2], host[1]) is None:
                yield f"the server {host[0]}"
            elif policy and service in wanted.clients(host[2]) and (namespace, service) not in needs.admitted(policy):
                yield f"the access of {service} to {host[0]}"


def _lacking_hosts(client: Client, namespace: str, wanted: Needs, running: Needs) -> Iterator[str]:
    parents = [parent for m in wanted.manifests if m["kind"] == "HTTPRoute" for parent in m["spec"].get("parentRefs") or ()]
    for place in sorted({parent.get("namespace") or namespace for parent in parents}):
        hosts = sorted(wanted.hosts(place) - running.hosts(place))
        if hosts and (served := _served(client, place, {parent["name"] for parent in parents})) is not None:
            yield from (f"the host name {host}" for host in hosts if not _covers(served, host))
