# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Put the manifests of services into Istio's ambient mesh.

The tunnel's port leads to every port of a pod, so NetworkPolicies no longer tell its ports apart. Each of their rules therefore becomes an AuthorizationPolicy.
"""

from __future__ import annotations

import copy
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MANIFESTS, read_text
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import mesh, parts
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Kind
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import COMPONENT, INSIDE, INSTANCE, NAME, NAMESPACE_NAME
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import Manifest, digest

_OF_ZTUNNEL = (15001, 15006, mesh.TUNNEL, 15053)
"""Ports at which Istio listens inside each pod."""
_TUNNEL = {"port": mesh.TUNNEL, "protocol": "TCP"}
_PLAIN: Manifest = {"notPrincipals": ["*"]}


@dataclass(frozen=True)
class Mesh:
    """``mode``: strict, permissive or disable. ``members``: the account of the caller in each other namespace, if that caller is in the mesh."""

    mode: str
    members: Mapping[str, str]

    @classmethod
    def of(cls, value: Mapping[str, Any] | None) -> Mesh | None:
        return cls(value["mode"], value.get("members") or {}) if value else None


def enclose(manifests: Sequence[Manifest], namespace: str, wanted: Mesh) -> list[Manifest]:
    """Return the manifests with their pods in the mesh, and with its policies. Raise ``InvalidInput`` if a service has a port that the mesh needs."""
    found: list[Manifest] = []
    linked = {parts.service_of(each) for each in manifests if _is_inside(each)}
    for manifest in map(copy.deepcopy, manifests):
        found.append(manifest)
        calls_inside = manifest["kind"] == "Job" and parts.service_of(manifest) in linked
        if template := manifest["spec"]["template"] if calls_inside else mesh.template(manifest):
            _check_ports(manifest, template)
            template["metadata"]["labels"] |= {} if wanted.mode == "disable" else {mesh.LABEL: mesh.AMBIENT}
        elif _is_inside(manifest):
            found.append(_own_pods(manifest, namespace))
        elif manifest["kind"] == "NetworkPolicy" and parts.service_of(manifest):
            found += _policies(manifest, namespace, wanted)
            _open_tunnel(manifest["spec"], namespace, wanted)
    return [*found, *mesh.gate(namespace, closed=wanted.mode == "strict")]


def _is_inside(manifest: Manifest) -> bool:
    return bool(manifest["kind"] == "NetworkPolicy" and manifest["metadata"].get("labels", {}).get(COMPONENT) == INSIDE)


def _own_pods(network: Manifest, namespace: str) -> Manifest:
    """Let the pods of a service reach each other at any port. They all have its account."""
    source = {"serviceAccounts": [f"{namespace}/{parts.service_of(network)}"]}
    spec = {"action": "ALLOW", "rules": [{"from": [{"source": source}]}], "selector": network["spec"]["podSelector"]}
    return _made(mesh.AUTHORIZATION, network["metadata"]["name"], namespace, network["metadata"]["labels"], spec)


def _check_ports(workload: Manifest, template: Manifest) -> None:
    numbers = [port["containerPort"] for each in template["spec"]["containers"] for port in each.get("ports", ())]
    if taken := next((number for number in numbers if number in _OF_ZTUNNEL), None):
        name = parts.service_of(workload)
        raise InvalidInput(f"service {name} listens at port {taken}, which Istio needs in each pod; choose another targetPort in its score.yaml", service=name)


def _tcp(rule: Manifest) -> list[str]:
    """Return the ports of a rule that go through the mesh."""
    return [str(port["port"]) for port in rule["ports"] if port["protocol"] == "TCP" and "port" in port]


def _sources(rule: Manifest, namespace: str, wanted: Mesh) -> Iterator[Manifest]:
    """Yield Istio's terms for the peers of a rule. A caller that is not ours may be on either side; in plain text, only the NetworkPolicy can tell it."""
    for peer in rule["from"]:
        if caller := parts.service_in(peer):
            yield {"serviceAccounts": [f"{namespace}/{caller}"]}
        elif "ipBlock" in peer:
            yield {"ipBlocks": [peer["ipBlock"]["cidr"]], **_PLAIN}
        else:
            places = _namespaces(peer["namespaceSelector"])
            others = [place for place in places if place not in wanted.members]
            yield from ({"serviceAccounts": [f"{place}/{wanted.members[place]}"]} for place in places if place in wanted.members)
            yield from [{"namespaces": others}] if others else []
            yield from [dict(_PLAIN)] if others or not places else []


def _namespaces(selector: Manifest) -> list[str]:
    """Return the namespaces that a selector names. OpenShift's router is known only by a label."""
    named = selector.get("matchLabels", {}).get(NAMESPACE_NAME)
    return [named] if named else [name for each in selector.get("matchExpressions", ()) if each["key"] == NAMESPACE_NAME for name in each["values"]]


def _policies(network: Manifest, namespace: str, wanted: Mesh) -> Iterator[Manifest]:
    """Yield an AuthorizationPolicy for each rule, and the exceptions to strict mutual TLS.

    Like the rule, such a policy is part of the caller's release. Its name has a hash, so that it stays until no pod of the old version needs it.
    """
    service, pods, labels = parts.service_of(network), network["spec"]["podSelector"]["matchLabels"], network["metadata"]["labels"]
    both_versions = {key: value for key, value in pods.items() if key != COMPONENT}
    plain: set[str] = set()
    for rule in filter(_tcp, network["spec"].get("ingress", ())):
        sources, caller = list(_sources(rule, namespace, wanted)), parts.service_in(rule["from"][0])
        allowed = {"from": [{"source": source} for source in sources], "to": [{"operation": {"ports": _tcp(rule)}}]}
        spec = {"action": "ALLOW", "rules": [allowed], "selector": {"matchLabels": both_versions}}
        name = f"{service}-from-{caller or next(iter(_namespaces(rule['from'][0].get('namespaceSelector', {}))), 'outside')}-{digest(spec)}"
        yield _made(mesh.AUTHORIZATION, name, namespace, labels | dict.fromkeys((NAME, INSTANCE), caller or service), spec)
        plain.update(_tcp(rule) if any("notPrincipals" in source for source in sources) else ())
    if plain:  # without a mode of its own, the other ports follow the gate
        spec = {"portLevelMtls": {port: {"mode": "PERMISSIVE"} for port in sorted(plain)}, "selector": {"matchLabels": dict(pods)}}
        yield _made(mesh.AUTHENTICATION, mesh.plain_ports_name(service), namespace, dict(labels), spec)


def _made(kind: Kind, name: str, namespace: str, labels: Mapping[str, str], spec: Manifest) -> Manifest:
    return {"apiVersion": kind.api_version, "kind": kind.kind, "metadata": {"name": name, "namespace": namespace, "labels": labels}, "spec": spec}


def _open_tunnel(spec: Manifest, namespace: str, wanted: Mesh) -> None:
    """Let each peer that may be in the mesh use the tunnel, too."""
    incoming = [rule for rule in spec.get("ingress", ()) if any("notPrincipals" not in source for source in _sources(rule, namespace, wanted))]
    outgoing = [rule for rule in spec.get("egress", ()) if any(map(parts.service_in, rule["to"]))]
    for rule in filter(_tcp, [*incoming, *outgoing]):
        rule["ports"] = [*rule["ports"], dict(_TUNNEL)]


def warnings(tree: str | None, wanted: Mesh | None) -> list[str]:
    """Warn of a commit that loses requests: a cluster that pulls its state changes policies and pods at the same time."""
    files = list(Path(tree).rglob("deployment.yaml")) if tree else []
    inside = {f"{mesh.LABEL}: {mesh.AMBIENT}" in read_text(file, MANIFESTS) for file in files}
    step = "permissive" if wanted and wanted.mode == "strict" and False in inside else "disable" if not wanted and True in inside else ""
    advice = f"first commit manifests with slipway_mesh: istio and slipway_mesh_mode: {step}, and wait until it runs (docs/environments/integrations.md)"
    return [f"the services {'join' if wanted else 'leave'} the mesh in a single commit, which loses requests; {advice}"] if step else []
