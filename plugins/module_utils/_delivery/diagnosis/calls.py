# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the hosts that a program calls in vain: unknown ones, itself, and those that its policy blocks. Pure functions.

A value may hold a password, so a fault repeats only a variable's name and its host.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from ipaddress import ip_address

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, parts
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.selectors import selects
from ansible_collections.slipway.platform.plugins.module_utils._delivery.diagnosis.sight import Fault, Fix, Lines, Sight, of_slipway


@dataclass(frozen=True)
class _Server:
    """A type of resource, with its usual ``name`` in score.yaml, and the ``variable`` that most programs read."""

    type: str
    port: int
    words: str
    name: str
    variable: str


@dataclass(frozen=True)
class Call:
    """``port`` is 0 if it is unknown. ``variable`` names the host, as a whole ``url`` or alone."""

    host: str
    port: int = 0
    variable: str = ""
    scheme: str = ""


_SERVERS = (
    _Server("postgres", 5432, r"postgres|pg", "db", "DATABASE_URL"),
    _Server("mysql", 3306, r"mysql|maria", "db", "DATABASE_URL"),
    _Server("redis", 6379, r"redis|valkey", "redis", "REDIS_URL"),
    _Server("amqp", 5672, r"amqp|rabbit", "broker", "AMQP_URL"),
)
_PORTS = {"http": 80, "https": 443, "smtp": 587, "smtps": 465}
_HOST = r"[a-z0-9][a-z0-9._-]{0,252}"
_URL = re.compile(rf"(?i)((?:jdbc:)?[a-z][a-z0-9+]*)://(?:[^/\s]*@)?({_HOST})(?::(\d{{1,5}}))?(?:[/?].*)?")
_UNKNOWN = re.compile(
    r"ENOTFOUND|EAI_AGAIN|no such host|server misbehaving|UnknownHost|not known|name resolution|could not translate host"
    r"|(?:failed to|could not|unable to) resolve|unknown (?:\w+ )?server host|host not found|can't reach database server",
    re.IGNORECASE,
)
_NAMED = re.compile(
    r"(?:ENOTFOUND|EAI_AGAIN|lookup|UnknownHostException:|host name|resolve host:?|resolve|server host|\d connecting to"
    rf"|upstream|server at) [\"'`]?({_HOST})(?:`?:`?(\d{{1,5}}))?",
    re.IGNORECASE,
)
_REFUSED = re.compile(r"(?i)ECONNREFUSED|refused|can't (?:reach|connect)|No such file")
_LOOPBACK = ("localhost", "127.0.0.1", "::1")
_ON_LOOPBACK = re.compile(r"(?:localhost|127\.0\.0\.1|::1|\.s\.PGSQL)\D{0,12}?(?:127\.0\.0\.1|::1)?\D{0,12}(\d{2,5})\b")
_SILENT = re.compile(r"(?i)ETIMEDOUT|timed? ?out|ENETUNREACH|unreachable")
_ADDRESS = re.compile(rf"(?i)(?:(?:ETIMEDOUT|ENETUNREACH|dial tcp) |host=')({_HOST})(?::|', port=)(\d{{1,5}})")
_MOST = 5


def faults(sight: Sight) -> Iterator[Fault]:
    configured = list(_configured(sight))
    for call in _unknown(sight, configured)[:_MOST]:
        yield _of_unknown(sight, call)
    for call in _to_itself(sight, configured)[:_MOST]:
        cause = f"the program calls port {call.port} of its own pod, where nothing listens"
        yield Fault(cause + _named_by(call), [_with_server(sight, call)])
    for call in _unanswered(sight, configured)[:_MOST]:
        yield _of_unanswered(sight, call)


def _configured(sight: Sight) -> Iterator[Call]:
    for name, value in sight.variables.items():
        if url := _URL.fullmatch(value):
            scheme = url[1].lower()
            yield Call(url[2].lower(), int(url[3] or _PORTS.get(scheme, 0)), name, scheme)
        elif re.search(r"(?i)(?:_|PG)HOST(?:NAME)?\Z", name) and re.fullmatch(f"(?i){_HOST}", value):
            port = sight.variables.get(re.sub(r"(?i)HOST(?:NAME)?\Z", "PORT", name), "")
            yield Call(value.lower(), int(port) if re.fullmatch(r"\d{1,5}", port, re.ASCII) else 0, name)


def _service_names(sight: Sight) -> set[str]:
    return {item["metadata"]["name"] for item in sight.manifests if item["kind"] == "Service"}


def _unknown(sight: Sight, configured: list[Call]) -> list[Call]:
    """Return the hosts that the log calls unknown, and the short names of variables that the namespace lacks."""
    known = {*_service_names(sight), *_LOOPBACK}
    logged = [named for line in sight.messages if _UNKNOWN.search(line) and (named := _NAMED.search(line))]
    ports = {named[1].lower().rstrip("."): int(named[2] or 0) for named in logged}
    calls = [call for call in configured if call.host in ports or _is_short_address(call)]
    calls += [Call(host, port) for host, port in ports.items() if all(call.host != host for call in calls)]
    own = [call for call in calls if not call.host.endswith((".svc", ".cluster.local"))]
    return [call for call in own if call.host not in known and not _is_address(call.host)]


def _is_short_address(call: Call) -> bool:
    """Such a value may also be no address, as in s3://bucket. So it needs a port, or the words of a server."""
    return "." not in call.host and bool(call.port or _server_of(call))


def _is_address(host: str) -> bool:
    try:
        ip_address(host)
    except ValueError:
        return False
    return True


def _to_itself(sight: Sight, configured: list[Call]) -> list[Call]:
    refused = [_ON_LOOPBACK.search(line) for line in sight.messages if _REFUSED.search(line)]
    ports = dict.fromkeys(int(address[1]) for address in refused if address)
    listening = {listener.port for listener in sight.sockets.listening} if sight.sockets else set()
    local = [call for call in configured if call.host in _LOOPBACK]
    silent = [port for port in ports if port not in (*listening, *sight.ports)]
    return [next((call for call in local if _port_of(call) == port), Call("localhost", port)) for port in silent]


def _unanswered(sight: Sight, configured: list[Call]) -> list[Call]:
    """Return the connections that hang, or have timed out. A socket has no name, so a variable with its port lends one."""
    logged = [address for line in sight.messages if _SILENT.search(line) and (address := _ADDRESS.search(line))]
    calls = [Call(address[1].lower(), int(address[2])) for address in logged if not _UNKNOWN.search(address.string)]
    calls += [Call(str(peer.address), peer.port) for peer in (sight.sockets.connecting if sight.sockets else ())]
    by_port: dict[tuple[str, int], Call] = {}
    for call in calls:
        host = sight.services.get(call.host, call.host)
        named = [own for own in configured if _port_of(own) == call.port and _may_stand_for(own.host, host)]
        chosen = named[0] if len(named) == 1 else Call(host, call.port)
        by_port.setdefault((chosen.host, call.port), Call(chosen.host, call.port, chosen.variable, chosen.scheme))
    return [call for call in by_port.values() if call.host not in _LOOPBACK]


def _may_stand_for(name: str, host: str) -> bool:
    is_public = _is_address(host) and ip_address(host).is_global
    return name == host or (is_public and "." in name and not _is_address(name))


def _of_unknown(sight: Sight, call: Call) -> Fault:
    if "." not in call.host:
        return Fault(f"the cluster has no host {call.host}{_named_by(call)}", [_with_server(sight, call)])
    port = _port_of(call) or _PORTS["https"]
    check = "Check its spelling, and that the cluster's DNS knows it"
    fix = Fix(check) if _may_call(sight, port) else Fix(f"{check}. To permit the call", _egress(call.host, port))
    return Fault(f"the program can't resolve {call.host}{_named_by(call)}", [fix])


def _of_unanswered(sight: Sight, call: Call) -> Fault:
    place = f"{call.host}, port {call.port}"
    if call.host in _service_names(sight):
        fix = Fix("Check that it runs. To permit the call", {"resources": {call.host: {"type": "service"}}})
        return Fault(f"the program gets no connection to the service {place}", [fix])
    if _may_call(sight, call.port):
        fix = Fix("A rule permits that port. Check that the host runs. If it is private", _egress("ADDRESS", call.port))
        return Fault(f"the program gets no connection to {place}", [fix])
    lead = "With the host's name, if it has one" if _is_address(call.host) else ""
    cause = f"the network policy blocks the call to {place}{_named_by(call)}"
    return Fault(cause, [Fix(lead, _egress(call.host, call.port))])


def _may_call(sight: Sight, port: int) -> bool:
    """Tell whether a policy of the pod has a rule for this port."""
    policies = [item["spec"] for item in sight.manifests if item["kind"] == "NetworkPolicy"]
    own = [policy for policy in policies if selects(policy["podSelector"], labels.of(sight.pod))]
    rules = [rule for policy in own for rule in policy.get("egress") or ()]
    return any(permitted.get("port") == port for rule in rules for permitted in rule.get("ports") or ())


def _egress(address: str, port: int) -> Lines:
    return of_slipway(egress=[{"address": address, "port": port}])


def _named_by(call: Call) -> str:
    return f" (from {call.variable})" if call.variable else ""


def _port_of(call: Call) -> int:
    server = _server_of(call)
    return call.port or (server.port if server else 0)


def _server_of(call: Call) -> _Server | None:
    words = f"{call.scheme} {call.variable} {call.host}"
    by_port = [server for server in _SERVERS if server.port == call.port]
    by_words = [server for server in _SERVERS if re.search(rf"(?i)(?<![a-z])(?:{server.words})", words)]
    return next(iter(by_port + by_words), None)


def _with_server(sight: Sight, call: Call) -> Fix:
    """Lead a call to a resource. A host such as db says nothing of its type, so the service's own database counts."""
    server = _server_of(call)
    if server is None and re.search(r"(?i)(?<![a-z])(?:db|database)(?![a-z])", f"{call.variable} {call.host}"):
        bound = [own for own in _SERVERS if own.name == "db" and sight.resource_of(own.type)]
        server = None if call.port else next(iter(bound), None)
    if server is None:
        others = sorted(_service_names(sight) - {parts.service_of(sight.pod)})
        lead = "If it is optional, switch it off. If it is a service of this environment"
        return Fix(lead, {"resources": {others[0] if len(others) == 1 else "NAME": {"type": "service"}}})
    existing = sight.resource_of(server.type)
    name = existing or (server.type if server.name in sight.resources else server.name)
    output = "jdbc" if call.scheme.startswith("jdbc:") else "host" if call.variable and not call.scheme else "uri"
    lines = dict(sight.in_container(variables={call.variable or server.variable: f"${{resources.{name}.{output}}}"}))
    if not existing:
        lines["resources"] = {name: {"type": server.type}}
    if output != "uri":
        return Fix(f"Take port, username and password from ${{resources.{name}.…}}, too", lines)
    lead = f"The address is in its source, or a default. If it reads {server.variable}, or once it does"
    return Fix("" if call.variable else lead, lines)
