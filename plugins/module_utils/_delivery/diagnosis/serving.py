# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out why requests don't reach a program, or get a useless answer. Pure functions."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any
from urllib.parse import urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import parts
from ansible_collections.slipway.platform.plugins.module_utils._delivery.diagnosis.sight import Fault, Fix, Lines, Sight
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import listeners
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.addresses import is_loopback
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.judge import Answer

REFUSALS = (400, 403, 421)
"""The statuses with which programs refuse a host name."""
_OWN_HOST = "${resources.dns.host}"
_LISTS_HOSTS = re.compile(r"(?i)HOSTS\Z|ALLOWED_?HOST")
_NAMES_ADDRESS = re.compile(r"(?i)(?:(?:APP|HTTP|SERVER|WEB)_)?(?:HOST(?:NAME)?|BIND|LISTEN|ADDR(?:ESS)?)(?:_ADDR(?:ESS)?|_HOST)?")


def unreached(sight: Sight) -> Iterator[Fault]:
    """Compare the sockets of the pod with the ports that are asked."""
    for port in sight.ports if sight.sockets else ():
        assert sight.sockets
        mismatch = listeners.mismatch(sight.sockets.listening, port, sight.pod)
        if mismatch and mismatch.loopback:
            yield Fault(mismatch.sentence, [_on_all_addresses(sight)])
        elif mismatch and mismatch.others:
            fixes = [Fix(f"If it serves on port {other}", _with_port(sight, port, other)) for other in mismatch.others[:3]]
            yield Fault(mismatch.sentence, fixes)
            yield from _hidden_too(sight, mismatch.others[0])
        elif mismatch:
            slow = {"metadata": {"slipway": {"startupProbe": {"tcpSocket": {"port": port}, "failureThreshold": 300}}}}
            command = sight.in_container(command=["PROGRAM", "ARGUMENT"])
            fixes = [Fix("If it is still starting", slow), Fix("If the image starts no server", command)]
            yield Fault(mismatch.sentence, fixes)


def _hidden_too(sight: Sight, port: int) -> Iterator[Fault]:
    """A program on another port may listen on loopback as well. The next start would show only that."""
    assert sight.sockets
    mismatch = listeners.mismatch(sight.sockets.listening, port, sight.pod)
    if mismatch and mismatch.loopback:
        yield Fault(mismatch.sentence, [_on_all_addresses(sight)])


def _on_all_addresses(sight: Sight) -> Fix:
    addresses = {name: value for name, value in sight.variables.items() if _NAMES_ADDRESS.fullmatch(name)}
    opened = {name: re.sub(r"localhost|127\.0\.0\.1", "0.0.0.0", value) for name, value in addresses.items()}
    if changed := {name: value for name, value in opened.items() if value != addresses[name]}:
        return Fix("", sight.in_container(variables=changed))
    lead = "Give its command an option such as --host 0.0.0.0, or change its source. If it reads HOST"
    return Fix(lead, sight.in_container(variables={"HOST": "0.0.0.0"}))


def _with_port(sight: Sight, asked: int, served: int) -> Lines:
    """Return the lines that move the service's ports and probes from one port of the pod to another."""
    service = parts.service_of(sight.pod)
    own = [item for item in sight.manifests if (item["kind"], item["metadata"]["name"]) == ("Service", service)]
    names = {port.get("name") for port in sight.spec.get("ports") or () if port["containerPort"] == asked}
    targets = {asked, *names} - {None}
    ports = [port for item in own for port in item["spec"]["ports"] if port.get("targetPort", port["port"]) in targets]
    lines: dict[str, Any] = {}
    if ports:
        lines["service"] = {"ports": {port["name"]: {"port": port["port"], "targetPort": served} for port in ports}}
    requests = {kind: (sight.spec.get(kind) or {}).get("httpGet") or {} for kind in ("readinessProbe", "livenessProbe")}
    moved = {kind: request["path"] for kind, request in requests.items() if request.get("port") == asked}
    if moved:
        lines |= sight.in_container(**{kind: {"httpGet": {"path": path, "port": served}} for kind, path in moved.items()})
    return lines


def refused_host(sight: Sight) -> Iterator[Fault]:
    """A program that answers localhost, but not its host name, checks that name. With 400 for both, it probably does."""
    replies = sight.replies
    if replies is None or replies.own not in REFUSALS:
        return
    is_logged = any(replies.host in line and re.search(r"(?i)invalid|blocked|allowed", line) for line in sight.log)
    if replies.local not in (0, replies.own):
        seen = f"it answers {replies.own} to that name, and {replies.local} to localhost"
    elif is_logged:
        seen = f"it answers {replies.own}, and its log names the host"
    elif replies.own == 400 and sight.is_blamed:
        seen = "most likely, since it answers 400 to localhost, too"
    else:
        return
    names = [name for name in sight.variables if _LISTS_HOSTS.search(name)]
    lacking = [name for name in names if replies.host not in sight.variables[name]]
    if names and not lacking:
        fix = Fix(f"{names[0]} has that name, but the program does not use it: let its settings read that variable")
    else:
        lead = "" if lacking else "Let its settings read the allowed hosts from a variable. For ALLOWED_HOSTS"
        fix = Fix(lead, sight.in_container(variables=dict.fromkeys(lacking or ["ALLOWED_HOSTS"], _OWN_HOST)))
    yield Fault(f"the program refuses its host name {replies.host}: {seen}", [fix])


def misleading_redirect(answer: Answer, container: str) -> Iterator[Fault]:
    """Look at the redirect that users get. The gateway ends TLS, and says so in X-Forwarded-Proto."""
    try:
        target = urlsplit(answer.location)
        host = target.hostname
    except ValueError:
        return
    if host and is_loopback(host):
        variables = {"containers": {container: {"variables": {"BASE_URL": "${resources.dns.url}"}}}}
        fix = Fix("Set the variable with its public address. If that is BASE_URL", variables)
        yield Fault(f"the program sends its users to {host}", [fix])
    elif host == answer.request.host and (target.scheme == "http" or answer.location == answer.request.url):
        variables = {"containers": {container: {"variables": {"FORWARDED_ALLOW_IPS": "*"}}}}
        fixes = [
            Fix("For gunicorn or uvicorn", variables),
            Fix("Otherwise, let it trust X-Forwarded-Proto, as with `trust proxy` in Express"),
        ]
        yield Fault("the program takes HTTPS requests for HTTP, and so redirects its users wrongly", fixes)
