# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Say what to write instead of an object whose kind a team's files can't have."""

from __future__ import annotations

import json
import re
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace

from ansible_collections.slipway.platform.plugins.module_utils._base import networks
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import ingress_rules
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.dangers import DROPPED_GUARD
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.ingress_rules import Loss, Rule
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Finding, Found, below, items

_SECRETS = "list its variables under `metadata.slipway.secrets` in score.yaml, or take them from a resource"
_CHART = "let an administrator install it with slipway_charts"
_INSTEAD = {
    "Secret": _SECRETS,
    "ExternalSecret": _SECRETS,
    "SealedSecret": _SECRETS,
    "NetworkPolicy": "name the calls in score.yaml, as resources of type `service` and in `metadata.slipway.egress`",
    "Namespace": "leave it to the inventory, which names the namespace",
    "PersistentVolume": "keep only the claim, whose volume the cluster creates",
    "Pod": "write a Deployment",
    "ServiceMonitor": "name the port `metrics` under `service.ports` in score.yaml",
    "PodMonitor": "name the port `metrics` under `service.ports` in score.yaml",
    "PrometheusRule": "put its rules into the folder `observability` beside score.yaml",
    "Certificate": "leave it to the gateway, which has the certificates",
}
_ROUTES = (*ingress_rules.KINDS, "Route")
_EVERYBODY = ({"cidr": "0.0.0.0/0"}, {"cidr": "::/0"})
_REFUSED = "a service's files can't have this kind"
_GUARD = "if that restricts access, guard the route in another way before you release"


@dataclass(frozen=True)
class Traffic:
    """``services``: the names of the Services that lead to the main Deployment. ``rules``: those of all Ingresses.

    ``with_pods``: the names of the Services that lead to any workload of the files.
    ``own_services``: the objects of ``services``. ``routed``: the service's paths to which score.yaml has routes.
    """

    services: Collection[str]
    rules: Sequence[Rule]
    with_pods: Collection[str] = ()
    own_services: Sequence[Found] = ()
    routed: Collection[str] = ()

    def own(self, rules: Sequence[Rule]) -> list[Rule]:
        return [rule for rule in rules if rule.service in self.services]

    def on_one_host(self, rules: Sequence[Rule]) -> list[Rule]:
        """Return these rules, and those of other objects whose routes the service's host would have beside them."""
        return [*rules, *self.own(self.rules)] if self.own(rules) else list(rules)


def refusal(found: Found, traffic: Traffic) -> Finding:
    if found.kind not in _ROUTES:
        return found.refusal("", _REFUSED, f"{instead_of(found.kind)}. Then {found.omission}")
    hint = f"{_routes(found, traffic)}. Then {found.omission}"
    if losses := "; ".join(loss.text for loss in (*_losses(found, traffic), *_diversions(found, traffic))):
        return found.refusal("", f"{_REFUSED}, and the printed routes do not have {losses}", f"{hint}; {_GUARD}")
    return found.refusal("", _REFUSED, hint)


def instead_of(kind: str) -> str:
    return _INSTEAD.get(kind, _CHART)


def about_omitted(found: Found, traffic: Traffic) -> Iterator[Finding]:
    """An annotation may be an allowlist or a password, and may have been added after the omission."""
    losses = _of_omitted_route(found, traffic) if found.kind in _ROUTES else _of_other_entrance(found, traffic)
    if losses:
        message = f"is omitted, so no route has {'; '.join(loss.text for loss in losses)}"
        warning = found.warning(message, f"{_GUARD}; then remove it from the files")
        yield replace(warning, danger=DROPPED_GUARD.name, waivable=tuple(name for loss in losses for name in loss.names))


def unrouted(found: Found, services: Collection[str]) -> Iterator[Finding]:
    """Name the paths of an omitted Ingress that led to these Services of further workloads."""
    rules = ingress_rules.rules(found) if found.kind in ingress_rules.KINDS else ()
    for path, service in dict.fromkeys((rule.path, rule.service) for rule in rules if rule.service in services):
        hint = "if users need it, make that workload a service of its own, with a route"
        yield found.warning(f"sent {path} to the Service {service}, but routes lead only to the main Deployment", hint)


def _of_omitted_route(found: Found, traffic: Traffic) -> list[Loss]:
    # A path that leads to other pods may get a route of their service. One that leads to none was blocked.
    blocking = replace(traffic, rules=[rule for rule in traffic.rules if rule.service not in traffic.with_pods])
    losses = [*_losses(found, traffic), *_diversions(found, blocking)]
    backends = {rule.service for rule in traffic.own(ingress_rules.rules(found))}
    if backends:
        losses += ingress_rules.of_its_network(found)
    for service in traffic.own_services:
        if service.name in backends:  # Kong, GKE and others read a login from the Service
            of_service = ingress_rules.lost_annotations(service)
            losses += [replace(loss, text=f"{loss.text} of {service.title}") for loss in of_service]
    if traffic.rules:
        paths = ingress_rules.unpublished(traffic.routed, traffic.own(traffic.rules))
        losses += [Loss(f"its limits, since no rule led to the service's path {path}", (path,)) for path in paths]
    return losses


def _losses(found: Found, traffic: Traffic) -> list[Loss]:
    losses = list(dict.fromkeys(ingress_rules.named_losses(found)))
    own = traffic.own(traffic.on_one_host(ingress_rules.rules(found)))
    if ingress_rules.differ_by_host(own):
        losses.append(Loss("other paths or rewrites for each host", ("hosts",)))
    return losses


def _of_other_entrance(found: Found, traffic: Traffic) -> list[Loss]:
    """Find the restrictions of a load balancer or network policy, and custom objects that lead to the service."""
    spec = below(found.body, "spec")
    if found.kind == "Service" and found.name in traffic.services and spec.get("type") == "LoadBalancer":
        fields = [field for field in ("loadBalancerSourceRanges", "loadBalancerClass") if spec.get(field)]
        if networks.is_private(str(spec.get("loadBalancerIP", ""))):
            fields.append("loadBalancerIP")
        return [*ingress_rules.lost_annotations(found), *(Loss(f"its {field}", (field,)) for field in fields)]
    if found.kind == "NetworkPolicy" and _has_allowlist(found):
        return [Loss("its list of allowed networks", (found.title,))]
    group = str(found.body.get("apiVersion")).rpartition("/")[0]
    is_custom = "." in group and (group.startswith("gateway.") or not group.endswith(".k8s.io"))
    if is_custom and found.kind not in (*_INSTEAD, *_ROUTES) and _names_one(spec, traffic.services):
        return [Loss("its rules, which Slipway can't read", (found.title,))]
    return []


def _has_allowlist(policy: Found) -> bool:
    senders = [sender for rule in items(policy.body, "spec", "ingress") for sender in items(rule, "from")]
    blocks = [below(sender, "ipBlock") for sender in senders if "ipBlock" in sender]
    return any(block not in _EVERYBODY for block in blocks)


def _names_one(value: object, services: Collection[str]) -> bool:
    if isinstance(value, dict):
        return _names_one(list(value.values()), services)
    if isinstance(value, list):
        return any(_names_one(each, services) for each in value)
    return isinstance(value, str) and re.split("[.:]", value)[0] in services


def _diversions(found: Found, traffic: Traffic) -> list[Loss]:
    own = traffic.own(ingress_rules.rules(found))
    others = [rule for rule in traffic.rules if rule.service not in traffic.services]
    paths = dict.fromkeys(rule.path for rule in ingress_rules.diverting(own, others))
    return [Loss(f"the rule that sends {path} elsewhere", (path,)) for path in paths]


def _routes(found: Found, traffic: Traffic) -> str:
    """Print only the routes that let in no more than the rules did, and name the other paths."""
    rules = ingress_rules.rules(found) or [Rule("", "/", next(iter(traffic.services)), None)]
    everywhere = ingress_rules.on_all_hosts(traffic.on_one_host(rules))
    plain = [rule for rule in traffic.own(rules) if rule.has_plain_path and not rule.condition]
    printed = {rule.path: rule for rule in plain if rule in everywhere}
    resources = [f"web{number or ''}: {_route(rule)}" for number, rule in enumerate(printed.values())]
    sentences = []
    if resources:
        written = ", ".join(["dns: {type: dns}", *resources])
        sentences.append(f"write under `resources` in score.yaml, with a name of `service.ports` as PORT: {written}")
    if others := [path for path in dict.fromkeys(rule.path for rule in rules) if path not in printed]:
        reason = "they lead elsewhere, redirect, have a condition or differ by host"
        sentences.append(f"decide yourself about the paths {', '.join(others)}: {reason} (docs/services/routes.md)")
    return "; ".join(sentences)


def _route(rule: Rule) -> str:
    params = ['host: "${resources.dns.host}"', f"path: {json.dumps(rule.path)}", "port: PORT"]
    if rule.rewrite:
        params.append(f"rewrite: {json.dumps(rule.rewrite)}")
    return f"{{type: route, params: {{{', '.join(params)}}}}}"
