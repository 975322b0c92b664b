# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the listener of a Gateway for each host name (Gateway API v1, ``Listener.hostname`` and ``allowedRoutes``)."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import ready
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import NAMESPACE_NAME
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.selectors import selects
from ansible_collections.slipway.platform.plugins.module_utils._infra.gateway.gateway_spec import SETTING, GatewaySpec

HTTPS = "HTTPS"
Namespaces = Mapping[str, Mapping[str, str]]
"""The labels of namespaces by name."""


@dataclass(frozen=True)
class Listener:
    """``hostname``: "" for all. ``obstacles``: by namespace, the reason why its routes can't attach."""

    name: str
    hostname: str
    port: int
    protocol: str
    obstacles: Mapping[str, str]


def serving(listeners: Sequence[Listener], host: str) -> Listener | None:
    """Return the listener of a port that gets the requests for a host: the most specific one, also if only a wider one has a route for it."""

    def fits(pattern: str) -> bool:
        return pattern in ("", host) or (pattern.startswith("*.") and host.endswith(pattern[1:]))

    return max((each for each in listeners if fits(each.hostname)), key=lambda each: (each.hostname == host, len(each.hostname)), default=None)


def obstacle(listeners: Sequence[Listener], host: str, namespace: str) -> str:
    """Return the reason why these listeners of a port can't serve a route, or ""."""
    if (found := serving(listeners, host)) is None:
        names = ", ".join(sorted(each.hostname for each in listeners))
        return f"no listener is for {host}, only for {names}; add one, or change slipway_domain or the service's host"
    return f"the listener {found.name}, which gets {host}, {reason}" if (reason := found.obstacles.get(namespace)) else ""


def choose(gateway: Object, wanted: GatewaySpec, namespaces: Namespaces, hosts: Sequence[tuple[str, str]]) -> tuple[list[Listener], list[str]]:
    """Return the listeners of the port that serves the most ``hosts`` (each with its namespace), and the reasons why it does not serve the others."""
    every = [_read(gateway, each, namespaces) for each in gateway["spec"]["listeners"]]
    named = next((each for each in every if each.name == wanted.listener), None)
    if wanted.listener and (named is None or named.protocol not in (HTTPS, "HTTP")):
        names = ", ".join(each.name for each in every if each.protocol in (HTTPS, "HTTP")) or "none"
        return [], [f"it has no listener {printable(wanted.listener)} for HTTPS or HTTP; correct {SETTING}.listener (it has: {names})"]
    ports = _ports(every, named, namespaces)
    if not ports:
        return [], [f"it has no listener for HTTPS; add one, or name one for HTTP in {SETTING}.listener if a load balancer in front of it ends TLS"]
    tried = [(port, list(dict.fromkeys(filter(None, (obstacle(port, *each) for each in hosts))))) for port in ports]
    return min(tried, key=lambda each: len(each[1]))


def _ports(every: Sequence[Listener], named: Listener | None, namespaces: Namespaces) -> list[list[Listener]]:
    """Return the listeners of each port that may serve: the named listener's, or else all for HTTPS, 443 first."""
    if named:
        other = dict.fromkeys(namespaces, f"is not the one in {SETTING}.listener; remove that setting")
        same_port = [each for each in every if each.port == named.port]
        return [[each if each is named else replace(each, obstacles=other) for each in same_port]]
    numbers = sorted({each.port for each in every if each.protocol == HTTPS}, key=lambda port: (port != 443, port))
    return [[each for each in every if each.port == number] for number in numbers]


def _read(gateway: Object, listener: Object, namespaces: Namespaces) -> Listener:
    status: Object = next((each for each in (gateway.get("status") or {}).get("listeners") or () if each["name"] == listener["name"]), {})
    found = {name: next(_obstacles(gateway, listener, status, name, labels), "") for name, labels in namespaces.items()}
    return Listener(listener["name"], listener.get("hostname") or "", listener["port"], listener["protocol"], {k: v for k, v in found.items() if v})


def _obstacles(gateway: Object, listener: Object, status: Object, namespace: str, labels: Mapping[str, str]) -> Iterator[str]:
    allowed = listener.get("allowedRoutes") or {}
    kinds = [each["kind"] for each in allowed.get("kinds") or ()]
    if listener["protocol"] not in (HTTPS, "HTTP") or (kinds and "HTTPRoute" not in kinds):
        yield "takes no HTTPRoute; change its protocol or allowedRoutes.kinds"
    programmed = ready.condition({"status": status}, "Programmed")
    if programmed.get("status") != "True":
        yield f"is not programmed ({printable(programmed.get('message') or programmed.get('reason') or 'it has no status')}); repair it"
    rule = allowed.get("namespaces") or {}
    source, selector = rule.get("from") or "Same", rule.get("selector")
    if source == "Selector" and selector is not None:
        if not selects(selector, labels):
            yield f"does not admit the namespace {namespace}; {_to_be_selected(selector, namespace, labels)}"
    elif source != "All" and (source, namespace) != ("Same", gateway["metadata"]["namespace"]):
        yield f"does not admit the namespace {namespace} (from: {source}); ask its owner to add it to allowedRoutes.namespaces"


def _to_be_selected(selector: Object, namespace: str, labels: Mapping[str, str]) -> str:
    lacking = {key: value for key, value in (selector.get("matchLabels") or {}).items() if labels.get(key) != value}
    if NAMESPACE_NAME in lacking or not selects(selector, {**labels, **lacking}):
        return "ask its owner to add it to allowedRoutes.namespaces.selector"
    words = " ".join(f"{key}={value}" for key, value in sorted(lacking.items()))
    return f"create the namespace if it is new, and run: kubectl label namespace {namespace} {printable(words)}"
