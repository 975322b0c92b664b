# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Istio's ambient mode in the objects of a release. Pure functions.

The policies of services only allow, so they add up. A namespace's *gate* decides whether they count:

    open      plain text is accepted, and a policy allows everything
    closed    mutual TLS is strict, and that policy is empty

Policies come and go behind an open gate, so their order does not matter. https://istio.io/latest/docs/ambient/usage/l4-policy/
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import NETWORK_POLICY, Kind, Object, pod_of

LABEL, AMBIENT = "istio.io/dataplane-mode", "ambient"
TUNNEL = 15008
"""The port at which a pod in the mesh takes all connections of other such pods."""
AUTHENTICATION = Kind("security.istio.io", "v1", "PeerAuthentication", "peerauthentications", True)
AUTHORIZATION = Kind("security.istio.io", "v1", "AuthorizationPolicy", "authorizationpolicies", True)
GATE = "default"
_PROBES = "mesh.probes"  # no service has a dot in its name
_GATE = {(AUTHENTICATION.kind, GATE), (AUTHORIZATION.kind, GATE), ("NetworkPolicy", _PROBES)}
_KUBELET = ("169.254.7.127/32", "fd16:9254:7127:1337:ffff:ffff:ffff:ffff/128")
"""Istio gives the kubelet's probes these sources. https://istio.io/latest/docs/ambient/usage/networkpolicy/"""


def template(manifest: Object) -> Object | None:
    """Return the pod template of a workload that belongs in the mesh. A migration does not: it calls no service, and must not have its service's identity."""
    return pod_of(manifest) if manifest["kind"] in ("Deployment", "StatefulSet", "CronJob") else None


def labelled(pod: Mapping[str, Any]) -> bool:
    """Tell whether a pod or a template asks for the mesh."""
    return labels.of(pod).get(LABEL) == AMBIENT


def captured(pod: Mapping[str, Any]) -> bool:
    """Tell whether Istio has taken a pod into the mesh."""
    return (pod["metadata"].get("annotations") or {}).get("ambient.istio.io/redirection") == "enabled"


def plain_ports_name(service: str) -> str:
    """Return the name of the PeerAuthentication with the ports at which a service takes plain text."""
    return f"{service}.plain"


def gate(namespace: str, closed: bool) -> list[Object]:
    """Return the objects that a namespace needs while any of its pods is in the mesh."""

    def made(kind: Kind, name: str, spec: Object) -> Object:
        return kind.manifest(name, namespace, {labels.MANAGED: "slipway"}, spec=spec)

    probes = {"ingress": [{"from": [{"ipBlock": {"cidr": cidr}} for cidr in _KUBELET]}], "podSelector": {"matchLabels": {LABEL: AMBIENT}}}
    return [
        made(NETWORK_POLICY, _PROBES, probes | {"policyTypes": ["Ingress"]}),
        made(AUTHENTICATION, GATE, {"mtls": {"mode": "STRICT" if closed else "PERMISSIVE"}}),
        made(AUTHORIZATION, GATE, {"action": "ALLOW", **({} if closed else {"rules": [{}]})}),
    ]


def in_gate(manifest: Object) -> bool:
    return (manifest["kind"], manifest["metadata"]["name"]) in _GATE


def refuses(manifest: Object) -> bool:
    """Tell whether an object is a part of a gate that refuses callers outside the mesh."""
    if not in_gate(manifest) or manifest["kind"] == "NetworkPolicy":
        return False
    spec = manifest.get("spec") or {}
    return (spec.get("mtls") or {}).get("mode") == "STRICT" if manifest["kind"] == AUTHENTICATION.kind else not spec.get("rules")


def is_closed(objects: Iterable[Object]) -> bool:
    return {each["kind"] for each in objects if refuses(each)} == {AUTHENTICATION.kind, AUTHORIZATION.kind}


def is_ours(objects: Iterable[Object]) -> bool:
    """Tell whether the objects have the parts of a release in the mesh. A team may have policies of its own with the same names."""
    return any(in_gate(each) and each["kind"] == "NetworkPolicy" for each in objects)


def opened(manifests: Sequence[Object], namespace: str) -> tuple[Object, ...]:
    """Return the manifests with an open gate."""
    missing = {each["kind"]: each for each in gate(namespace, closed=False)}
    kept = [missing.pop(each["kind"]) if in_gate(each) else each for each in manifests]
    return (*kept, *missing.values())


def possible(live: Collection[Object], manifests: Sequence[Object], namespace: str) -> tuple[Object, ...]:
    """Return the manifests, with an open gate if the pods are on both sides: in a canary, or after a release of only some services."""
    sides = {labelled(each) for each in map(template, manifests) if each}
    mixed = False in sides if is_ours(manifests) else True in sides and is_ours(live)
    return opened(manifests, namespace) if mixed else tuple(manifests)


def meanwhile(live: Collection[Object], manifests: Sequence[Object], namespace: str) -> tuple[Object, ...]:
    """Return the manifests for the time in which pods are replaced. A gate opens before the first pod changes sides, and closes or goes after the last."""
    steady = is_closed(live) and is_closed(manifests) and is_ours(manifests)
    return opened(manifests, namespace) if (is_ours(live) or is_ours(manifests)) and not steady else tuple(manifests)


def with_ports_of(live: Object, wanted: Object) -> Object:
    """Return a PeerAuthentication that also has the exceptions of the live one, for the old pods."""
    old, new = ((each.get("spec") or {}).get("portLevelMtls") for each in (live, wanted))
    return wanted | {"spec": wanted["spec"] | {"portLevelMtls": old | new}} if old and new else wanted


def crosses(live: Object | None, manifest: Object) -> bool:
    """Tell whether a manifest takes the pods of a live workload into the mesh, or out of it."""
    old, new = live and template(live), template(manifest)
    return bool(old and new and labelled(old) != labelled(new))


def accounts(objects: Collection[Object], namespace: str) -> set[tuple[str, str]]:
    """Return namespace and name of the accounts whose pods a closed gate needs in the mesh: the workloads, and the callers that the policies name."""
    rules = [rule for each in objects if each["kind"] == AUTHORIZATION.kind for rule in (each.get("spec") or {}).get("rules") or ()]
    callers = [name.rpartition("/") for rule in rules for peer in rule.get("from") or () for name in peer["source"].get("serviceAccounts") or ()]
    own = {(namespace, each["spec"].get("serviceAccountName", "default")) for each in map(template, objects) if each}
    return own | {(place or namespace, name) for place, _, name in callers}
