# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the certificates of a cluster's own components, as far as they are accessible from outside.

the kubeconfig        the authority and the client certificate of the context
the API server        at its address in the kubeconfig, verified as by kubectl, including managed ones (EKS)
each node             by TLS at its address, if reachable: its kubelet, and on control planes its API server and its etcd (which send
                      theirs to anybody)
the API               the authorities of clients and of the front proxy
files of nodes        all of kubeadm and the kubelet, if a node's file system is accessible (nodes.py), or the cluster is an embedded one (kind.py)
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import listing
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import CONFIG_MAP, ENDPOINT_SLICE, NODE, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import SERVICE_NAME
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.certificate import Certificate
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry import inventory
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.endpoints import run
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.endpoints.endpoint_spec import Endpoint
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import ObservedCertificate, Problem
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.options import ClusterPart, Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.plan import Context
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.sources import content, kind, kubeconfig, nodes, paths

_AUTHORITIES = {"client-ca-file": "authority of clients", "requestheader-client-ca-file": "authority of the front proxy"}
_CONTROL_PLANE = ("node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master")
_IN_CLUSTER = "kubernetes.default.svc"  # pods request the API server by this name
_KUBELET, _API_SERVER, _ETCD, _ETCD_PEER = 10250, 6443, 2379, 2380


def collect(parts: Sequence[ClusterPart], request: Request, context: Context) -> Iterator[ObservedCertificate]:
    """Yield the certificates of the clusters. If a part can't be reached, yield a row with the problem, and continue."""
    for part in parts:
        if part.kind:
            yield from kind.found(part.kind, thresholds=part.thresholds)
        origin = part.origin or part.kubeconfig
        row = ObservedCertificate("cluster", origin, {"path": origin}, thresholds=part.thresholds)
        try:
            data = paths.content(paths.expanded(part.kubeconfig))
            server = kubeconfig.server(data, part.context)
        except (paths.Unreadable, ValueError) as error:
            yield replace(row, problems=(Problem(getattr(error, "code", "damaged"), str(error)),))
            continue
        if server is None:
            yield replace(row, problems=(Problem("unreadable", f"it has no {f'context {part.context}' if part.context else 'current context'} with a server"),))
        else:
            yield from _Cluster(part, request, context, server, row).all(data)


@dataclass(frozen=True)
class _TlsServer:
    """A TLS server of the cluster. ``optional``: it may not exist, so ignore a refused connection."""

    name: str
    kind: str
    endpoint: Endpoint
    optional: bool = False


class _Cluster:
    def __init__(self, part: ClusterPart, request: Request, context: Context, server: kubeconfig.Server, row: ObservedCertificate) -> None:
        self._part, self._request, self._context, self._server = part, request, context, server
        self._row = replace(row, name=server.context, labels={"cluster": server.context})
        self._roots: tuple[Certificate, ...] = ()

    def all(self, data: bytes) -> Iterator[ObservedCertificate]:
        path = paths.expanded(self._part.kubeconfig)
        labels = {**self._row.labels, "path": self._part.origin or str(path)}
        row = replace(self._row, name=f"{self._row.name} kubeconfig", labels=labels)
        for each in kubeconfig.found(data, row, path.parent, self._part.context):
            if each.labels["kind"] == "cluster":
                self._roots += each.chain
            yield each
        places = [place for place in (self._endpoint(),) if place]
        try:
            clock, sleep = self._context.clock, self._context.sleep
            client = Client.open(path, context=self._part.context, connections=1, clock=clock, sleep=sleep)
            client.until = self._context.clock() + self._request.timeout
            places += self._nodes(client) if self._part.nodes else []
            yield from self._published_cas(client)
        except SlipwayError as error:
            yield self._failed("nodes", inventory.problem(error, "nodes"))
        yield from self._shown(places)
        for root in self._part.node_roots:
            yield from nodes.found(Path(root), self._roots, self._row)

    def _endpoint(self) -> _TlsServer | None:
        """Return the API server at the address that kubectl uses; None without TLS."""
        server = self._server
        url, proxy = urlsplit(server.url), urlsplit(server.proxy)
        if url.scheme != "https" or not url.hostname:
            return None
        name = server.server_name or ("" if _is_address(url.hostname) else url.hostname)
        through = f"{proxy.hostname}:{proxy.port or 80}" if proxy.hostname else None
        verify = server.verified and self._request.verify
        return _TlsServer(
            f"API server {url.netloc.rpartition('@')[2]}", "api-server", Endpoint(url.hostname, url.port or 443, name, proxy=through, verify=verify)
        )

    def _nodes(self, client: Client) -> list[_TlsServer]:
        servers = self._api_servers(client)
        places = []
        for node in listing.each(client, NODE):
            name, labels = node["metadata"]["name"], node["metadata"].get("labels") or {}
            address = _internal_address(node)
            if not address:
                continue
            port = _at(node, "status", "daemonEndpoints", "kubeletEndpoint", "Port") or _KUBELET
            # By default, a kubelet signs its certificate itself, and most clients do not verify it.
            places.append(_TlsServer(f"kubelet of {name}", "kubelet", _own(address, port)))
            if address in servers or any(label in labels for label in _CONTROL_PLANE):
                own = _own(address, servers.get(address, _API_SERVER), _IN_CLUSTER, self._request.verify)
                places.append(_TlsServer(f"API server of {name}", "api-server", own, optional=address not in servers))
                places.append(_TlsServer(f"etcd of {name}", "etcd", _own(address, _ETCD), optional=True))
                places.append(_TlsServer(f"etcd peer of {name}", "etcd-peer", _own(address, _ETCD_PEER), optional=True))
        return places

    def _api_servers(self, client: Client) -> dict[str, int]:
        """Return the addresses and ports that the API servers registered for themselves."""
        found: dict[str, int] = {}
        for item in listing.each(client, ENDPOINT_SLICE, "default", labels=f"{SERVICE_NAME}=kubernetes"):
            port = next((port["port"] for port in item.get("ports") or [] if port.get("port")), _API_SERVER)
            found |= {address: port for endpoint in item.get("endpoints") or [] for address in endpoint.get("addresses") or []}
        return found

    def _published_cas(self, client: Client) -> Iterator[ObservedCertificate]:
        """Yield the authorities that API servers publish for their extensions. Some clusters hide this object."""
        published = client.get(CONFIG_MAP, "kube-system", "extension-apiserver-authentication") or {}
        for key, name in _AUTHORITIES.items():
            value = (published.get("data") or {}).get(key)
            if value:
                row = replace(self._row, name=f"{self._row.name} {name}", labels={**self._row.labels, "kind": "authority", "key": key})
                yield from content.rows(content.parse(value.encode()), row)

    def _shown(self, places: Sequence[_TlsServer]) -> Iterator[ObservedCertificate]:
        by_endpoint = {_key(place.endpoint): place for place in places}
        for each in run.collect([place.endpoint for place in places], self._request, self._context):
            place = by_endpoint[each.labels["host"], each.labels["port"], each.labels.get("server_name", "")]
            if place.optional and not each.chain and any(problem.code == "refused" for problem in each.problems):
                continue
            labels = {**self._row.labels, "kind": place.kind, **{key: value for key, value in each.labels.items() if key != "server_name"}}
            roots = self._roots if place.endpoint.verify else ()
            row = self._row
            yield replace(each, source=row.source, name=f"{row.name} {place.name}", labels=labels, roots=roots, thresholds=row.thresholds)

    def _failed(self, what: str, problem: Problem) -> ObservedCertificate:
        return replace(self._row, name=f"{self._row.name} {what}", labels={**self._row.labels, "kind": what}, problems=(problem,))


def _own(address: str, port: int, server_name: str = "", verify: bool = False) -> Endpoint:
    """Return a server of Kubernetes itself. It has a single certificate for a name, and would log each question for another key as an error."""
    return Endpoint(address, port, server_name, verify=verify, all_keys=False)


def _key(endpoint: Endpoint) -> tuple[str, str, str]:
    return endpoint.host, str(endpoint.port), endpoint.server_name


def _internal_address(node: Object) -> str:
    addresses = _at(node, "status", "addresses") or []
    return next((each["address"] for each in addresses if each.get("type") == "InternalIP" and _is_address(each.get("address", ""))), "")


def _is_address(text: str) -> bool:
    try:
        ipaddress.ip_address(text)
    except ValueError:
        return False
    return True


def _at(item: Any, *keys: str) -> Any:
    for key in keys:
        item = item.get(key) if isinstance(item, Mapping) else None
    return item
