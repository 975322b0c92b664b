# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carry over how a container runs: its probes, its amounts of memory and CPU, and its time to stop."""

from __future__ import annotations

import math
import re

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import commands, images, known_probes
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.compose_file import listed
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Data, Draft
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import place
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.keys import FIXED_TIMES

_MEMORY = {"Java": "768Mi", "Node": "512Mi", "Python": "512Mi", "Ruby": "512Mi", "PHP": "512Mi"}
"""Compose sets no limit, and the platform's 256Mi are too few for these."""
_SECONDS = {"us": 1e-6, "ms": 1e-3, "s": 1, "m": 60, "h": 3600}
_NUMBER = r"[0-9]{1,15}(?:\.[0-9]+)?"
_REQUEST = re.compile(
    r"(?:\A|[\s'\"])(?P<scheme>https?://)?(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1\])"
    r"(?::(?P<port>[0-9]{1,5}|\$\{?PORT\S*?))?"
    r"(?P<path>/[^\s'\"|;&$]*)?(?=[\s'\"]|\Z)",
)
_MORE_THAN_GET = re.compile(r"grep|\s(?:-H|--header|-X|-d|--data)\b|&&")


def seconds(text: str | None) -> int:
    return math.ceil(
        sum(float(count) * _SECONDS[unit] for count, unit in re.findall(rf"({_NUMBER})(us|ms|s|m|h)", text or "")),
    )


def size(text: str | None) -> str:
    """Return compose's `512m` as `512Mi`; "" for no limit, and for other texts."""
    found = re.fullmatch(rf"({_NUMBER}) ?([kmgt]?)i?b?", (text or "").lower())
    count = math.ceil(float(found[1]) * 1024 ** " kmgt".index(found[2] or " ") / 2**20) if found else 0
    return "" if not count else f"{count}Mi" if count % 1024 else f"{count // 1024}Gi"


def _number(text: str | None) -> float:
    return float(text) if text and re.fullmatch(rf"{_NUMBER}|\.[0-9]+", text) else 0


def amounts(draft: Draft, service: Data) -> Data:
    given = (service.get("deploy") or {}).get("resources", {})
    most, least = given.get("limits", {}), given.get("reservations", {})
    texts = [*most.values(), *least.values(), *(value for key, value in service.items() if re.match("cpu|mem_", key))]
    for text in [each for each in texts if isinstance(each, str) and not re.match(r"[0-9.-]", each)]:
        draft.ask(place(text), "the amount", "is not a known number", 'resources: {limits: {memory: 512Mi, cpu: "1"}}')
    cores, share = _cores(service, most.get("cpus"), least.get("cpus"))
    memory = size(least.get("memory") or service.get("mem_reservation"))
    limit = size(most.get("memory") or service.get("mem_limit")) or _enough(draft, memory)
    pairs = {"limits": (limit, cores), "requests": (memory, share)}
    found = {kind: {"memory": text, "cpu": cpu and f"{math.ceil(cpu * 1000)}m"} for kind, (text, cpu) in pairs.items()}
    return {kind: kept for kind, each in found.items() if (kept := {key: text for key, text in each.items() if text})}


def _cores(service: Data, most: str | None, least: str | None) -> tuple[float, float]:
    """Return limit and request. A request must fit into the platform's limit of one core, or raise it."""
    quota = _number(service.get("cpu_quota")) / (_number(service.get("cpu_period")) or 100_000)
    limit = _number(most or service.get("cpus") or service.get("cpu_count"))
    limit = limit or quota or _number(service.get("cpu_percent")) / 100
    share = min(_number(least) or _number(service.get("cpu_shares")) / 1024, limit or math.inf)
    return limit or (share if share > 1 else 0), share


def _enough(draft: Draft, requested: str) -> str:
    usual = "" if images.known(draft.image.base).kind == images.PROXY else _MEMORY.get(draft.source.language, "")
    most = max(usual or "256Mi", requested or "0Mi", key=lambda each: int(each[:-2]) * (1024 if "G" in each else 1))
    return "" if most == "256Mi" else most


def drain(draft: Draft, service: Data, most: int) -> Data:
    text = service.get("stop_grace_period")
    if text is not None and not (0 < seconds(text) <= most or text in ("0", "0s")):
        draft.note(place(text), "stop_grace_period", f"is no time up to {most} seconds", "drainSeconds: SECONDS")
    return {"drainSeconds": min(seconds(text), most)} if seconds(text) or text in ("0", "0s") else {}


def probe(draft: Draft, check: Data) -> Data:
    """Return the probe for a healthcheck, or {}."""
    if "request" in check:
        return _of_a_request(draft, check["request"])
    test = check.get("test") or ["NONE"]
    kind, *words = ["CMD-SHELL", test] if isinstance(test, str) else listed(test)
    if check.get("disable", "").lower() == "true" or kind == "NONE" or not words:
        return {}
    where, line = place(words[0]), " ".join(words)
    if commands.has_password(draft, words):
        why = "has a password or an unknown variable, which a probe can't have"
        draft.ask(
            where,
            "the healthcheck",
            why,
            "readinessProbe: {httpGet: {path: /PATH, port: PORT}}, without a login",
        )
        return {}
    found = _REQUEST.search(line)
    if found and re.search(r"\b(?:curl|wget)\b", line) and not _MORE_THAN_GET.search(line):
        secure, named = found["scheme"] == "https://", found["port"] or ""
        usual = draft.listens[0][0] if named and draft.listens else 443 if secure else 80
        port = int(named) if named.isdecimal() else usual
        return {"httpGet": {"path": found["path"] or "/", "port": port, **({"scheme": "HTTPS"} if secure else {})}}
    return {"exec": {"command": ["sh", "-c", line] if kind == "CMD-SHELL" else words}}


def _of_a_request(draft: Draft, request: Data) -> Data:
    """Fly, Kamal and Dokku declare a request instead of a command."""
    port = request["port"] or next((number for number, _ in draft.listens), 0)
    if not port or commands.has_password(draft, [request["path"]]):
        line = "readinessProbe: {httpGet: {path: /PATH, port: PORT}}"
        draft.ask("", "the check", "has no known port, or has a password", line)
        return {}
    return {"httpGet": request | {"port": port}}


def probes(draft: Draft, service: Data) -> None:
    check = {**draft.image.health, **service.get("healthcheck", {})}
    for key in sorted(draft.image.health.keys() & {"interval", "timeout", "retries"}):
        draft.note(place(listed(draft.image.health["test"])[0]), f"HEALTHCHECK --{key}", FIXED_TIMES)
    found = probe(draft, check) or ({} if check else _usual(draft))
    if not found and draft.listens and all(protocol == "UDP" for _, protocol in draft.listens):
        draft.ask(
            "",
            "the UDP ports",
            "need a probe",
            "service.ports, and readinessProbe: {exec: {command: [PROGRAM]}}",
        )
        draft.listens = []
    elif not found and draft.routed:
        line = f"readinessProbe: {{httpGet: {{path: /PATH, port: {draft.listens[0][0]}}}}}"
        draft.note(draft.name, "a probe", "no file has one, so a pod gets requests as soon as its port is open", line)
    if found:
        draft.container["readinessProbe"] = found
    if found and (start := seconds(check.get("start_period"))):
        period = min(seconds(check.get("start_interval")) or 2, 60)
        # After its start period, Docker only calls a container unhealthy. Kubernetes would restart it.
        tries = min(math.ceil(max(2 * start, 180) / period), 600)
        draft.ours["startupProbe"] = {**found, "periodSeconds": period, "failureThreshold": tries}
    elif draft.source.language == "Java" and draft.routed and images.known(draft.image.base).kind != images.PROXY:
        # Without one, a release waits only half a minute for the port.
        first = found or {"tcpSocket": {"port": draft.listens[0][0]}}
        draft.ours["startupProbe"] = {**first, "periodSeconds": 2, "failureThreshold": 120}


def _usual(draft: Draft) -> Data:
    path = known_probes.path(draft) if draft.routed else ""
    return {"httpGet": {"path": path, "port": draft.listens[0][0]}} if path else {}
