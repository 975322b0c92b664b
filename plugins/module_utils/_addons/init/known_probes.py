# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the path at which a program tells its health, if no file declares a check."""

from __future__ import annotations

import re

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import images
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import CONTAINER, Draft
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.source import Source

_HEALTH = r"/(?:api/)?(?:readyz?|healthz?|health[_-]?check|up)/?"
_AT_THE_TOP = re.compile(
    rf"""(?m)^\s*@?(?:app|http|mux|r|e|router|fastify)\.(?:get|Get|GET|route|Handle|HandleFunc|MapHealthChecks)"""
    rf"""\(\s*["'](?:GET )?({_HEALTH})["']""",
)
_STARTS_THE_SERVER = re.compile(r"\b(?:FastAPI|Flask|express|ListenAndServe|gin\.Default|echo\.New|CreateBuilder)\(")
_OF_NEXT = re.compile(rf"(?:src/)?(?:app({_HEALTH})route|pages(?=/api/)({_HEALTH}))\.[jt]s")
"""Next.js takes a route's path from its file."""
_MOUNTS_BELOW = re.compile(r"StripPrefix|\.Route\(|\.Mount\(|PathPrefix\(|Router\(\)|DispatcherMiddleware")
_CONTEXT_PATH = re.compile(r"\bcontext-?[pP]ath\s*[=:]\s*(\S+)")
_IN_FILES = {
    "config/routes.rb": r"""(?m)^  ?get ["']/?([\w/-]+)["'](?: =>|, to:) ["']rails/health#show""",
    "bootstrap/app.php": r"""\bhealth: ["']/([\w/-]+)["']""",
}


def path(draft: Draft) -> str:
    """Return the path, or "". One that the program's own code shows is marked as a guess."""
    if images.name_of(draft.image.base) == "nginx-unprivileged":
        return "/"
    if draft.source.needs("spring-boot-starter-actuator"):
        return _of_spring(draft)
    if certain := _of_a_framework(draft.source):
        return certain
    for file, text in draft.source.code.items():
        if route := _route_in(draft.source, file, text):
            why = f"{file} has the route {route}; it must answer without a login"
            draft.guess((*CONTAINER, "readinessProbe"), "the probe", why)
            return route
    return ""


def _route_in(source: Source, file: str, text: str) -> str:
    if (named := _OF_NEXT.fullmatch(file)) and source.needs('next(?=")') and not source.mentions("basePath"):
        return (named[1] or named[2]).rstrip("/")
    route = _AT_THE_TOP.search(text)
    return route[1] if route and _STARTS_THE_SERVER.search(text) and not _MOUNTS_BELOW.search(text) else ""


def _of_spring(draft: Draft) -> str:
    """The actuator lies below the path of the whole program."""
    source = draft.source
    is_moved = any(map(source.mentions, ("management.server", "base-path", "management:")))
    if is_moved or source.needs("spring-boot-starter-security"):
        return ""
    given = [value for name, value in draft.given.items() if re.fullmatch("SERVER_SERVLET_CONTEXT_?PATH", name)]
    prefixes = set(given) or {match[1] for _, match in source.lines_with(_CONTEXT_PATH)}
    if not prefixes:
        return "/actuator/health"
    prefix = prefixes.pop().strip("\"'").rstrip("/")
    if prefixes or not re.fullmatch(r"(?:/[\w.-]+)*", prefix):
        return ""
    draft.guess((*CONTAINER, "readinessProbe"), "the probe", f"the settings put the program below {prefix}/")
    return f"{prefix}/actuator/health"


def _of_a_framework(source: Source) -> str:
    if source.needs("quarkus-smallrye-health"):
        return "" if any(map(source.mentions, ("root-path", "quarkus.management"))) else "/q/health/ready"
    declared = (re.compile(pattern).search(source.code.get(file, "")) for file, pattern in _IN_FILES.items())
    return next((f"/{route[1]}" for route in declared if route), "")
