# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a program as in production: in that mode, behind a gateway, and without debug settings."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import commands, images, known_keys
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Draft
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import place
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.source import Source
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.steps import look_at_mode, of_start, reached
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.variables import lowers_the_guard, only_in_local
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.questions import Answer, Topic

_MODES = {
    "rails": {"RAILS_ENV": "production"},
    "sinatra": {"RACK_ENV": "production"},
    "gin-gonic/gin": {"GIN_MODE": "release"},
    "laravel/framework": {"APP_ENV": "production"},
    "symfony/framework-bundle": {"APP_ENV": "prod"},
}
"""By package, the variables without which it runs as for development."""
_TRUST = {
    "gunicorn|uvicorn": {"FORWARDED_ALLOW_IPS": "*"},
    "spring-boot|springframework.boot": {"SERVER_FORWARD_HEADERS_STRATEGY": "native"},
    "next-auth": {"AUTH_TRUST_HOST": "true"},
}
"""By package, the variables by which it believes the gateway. Network policies keep other callers away."""
_TRUST_IN_CODE = {
    "express": ("trust proxy", 'app.set("trust proxy", 1)'),
    "fastify": ("trustProxy", "Fastify({trustProxy: true})"),
    "koa": ("proxy", "app.proxy = true"),
    "laravel/framework": ("trustProxies", "$middleware->trustProxies(at: '*') in bootstrap/app.php"),
}
"""By package, the word that shows that the source does so, and the line to add."""
_DEBUG = re.compile(r"(?m)^DEBUG\s*(?::\s*bool\s*)?=(.*)")
_ON_BY_DEFAULT = re.compile(r"""(?i),\s*(?:default\s*=\s*)?["']?(?:true|1)\b|!=|\bnot in\b""")
_RUNS_WITH_DEBUG = re.compile(r"(?m)^[^#\n]{0,200}\.run\((?:[^()]|\([^()]{0,100}\)){0,300}?\b(?:debug|reload)\s*=\s*True")
_MODE_BY_DEFAULT = re.compile(
    r"""(?P<name>\b[A-Z_]{0,30}ENV(?:IRONMENT)?)["']?[\])]?\s*(?:,|\|\||\?\?|or\b)\s*(?:default\s*=\s*)?"""
    r"""["']?(?:\w+\.)?(?i:dev(?:elopment)?|local)\b""",
)
_PROFILE = re.compile(r"(?m)(?:profiles\.active\s*[=:]|^ +active:)\s*[\"']?(?:\$\{\w+:)?(?:dev\w*|local)\b")
_DEBUGGER = re.compile(r"-agentlib:jdwp|--inspect\b|\bdebugpy\b|\bdlv\b")


def describe(draft: Draft) -> None:
    steps = of_start(draft)
    is_for_development = _ask_about_server(draft, steps)
    if draft.source.below or not images.is_helper(draft.image.base):
        _ask_about_variables(draft)
    if not draft.source.below and draft.image.base in draft.project.published:  # the folder has its source
        known_keys.ask(replace(draft, source=Source(draft.project.folder, ".")))
    if not draft.source.below or images.known(draft.image.base).kind == images.PROXY:
        return
    _set_mode(draft, is_for_development)
    if draft.routed:
        _trust_gateway(draft, " ".join(steps))
    _ask_about_debug(draft, " ".join(steps))
    _ask_about_mode(draft, " ".join(steps))
    known_keys.ask(draft)


def ask_about_start(draft: Draft, words: Sequence[str], container: str) -> None:
    """Ask about a command that init can't change. ``container``: says where the team changes it."""
    steps = reached(draft, words)
    _ask_about_server(draft, steps, container)
    _ask_about_debug(draft, " ".join(steps))
    _ask_about_mode(draft, " ".join(steps))


def _ask_about_server(draft: Draft, steps: Sequence[str], container: str = "the container") -> bool:
    """Tell whether the start runs a server for development, whatever the mode is."""
    for step in steps:
        if not (match := commands.FOR_DEVELOPMENT.search(step)):
            continue
        better = "one for production" + (", such as gunicorn or uvicorn" if draft.source.language == "Python" else "")
        if "--no-debug" in step:
            draft.ask(place(step), "the command", "starts a server for development", better)
            return False
        evidence = f"{place(step) or 'the command'} has `{match[0]}`, which starts a server for development"
        change = Answer("Another one", do=f"set `command` in {container} to {better}")
        fine = Answer("This one; it shows no source, and runs no debugger")
        draft.question(Topic.DEBUG, "Which server should run in production?", evidence, change, fine)
        return not look_at_mode(steps)
    return False


def _add(draft: Draft, variables: dict[str, str], why: str) -> None:
    for name, value in variables.items():
        if not draft.is_set(name):
            draft.variables[name] = value
            draft.note(draft.name, name, why)


def _set_mode(draft: Draft, is_for_development: bool) -> None:
    why = "is set, so that the program runs as in production"
    if is_for_development:  # such a server may not start in another mode, and the question about it is open
        return
    if draft.source.language == "Node":
        _add(draft, {"NODE_ENV": "production"}, why)
    for package, variables in _MODES.items():
        if draft.source.needs(package):
            _add(draft, variables, why)


def _trust_gateway(draft: Draft, start: str) -> None:
    """The gateway ends TLS. A program that ignores X-Forwarded-Proto refuses forms, and redirects to http://."""
    source = draft.source
    if "forwarded-allow-ips" in start:
        return
    used = [names for names in _TRUST if source.needs(names) or re.compile(names).search(start)]
    settings = [_TRUST[names] for names in used]
    if "dotnet" in f"{draft.image.base} {start}":
        settings.append({"ASPNETCORE_FORWARDEDHEADERS_ENABLED": "true"})
    for variables in settings:
        _add(draft, variables, "is set, so that the program knows of the gateway's HTTPS")
    known = [advice for package, advice in _TRUST_IN_CODE.items() if source.needs(f"{package}(?=[\"'])")]
    word, line = known[0] if known else ("Forwarded", "let it trust X-Forwarded-Proto and X-Forwarded-For")
    if not settings and not source.mentions(word) and not source.needs("rails"):
        draft.note(draft.name, "the gateway", "ends HTTPS, so the program sees http:// and the gateway's address", line)


def _ask_about_debug(draft: Draft, start: str) -> None:
    text = "Does production show debug pages?"
    fine = Answer("No, another setting switches that off")
    settings = list(draft.source.lines_with(_DEBUG))
    chosen = (draft.given | draft.variables).get("DJANGO_SETTINGS_MODULE", "").replace(".", "/")
    # The chosen module has the last word over those that it imports.
    final = [(where, match) for where, match in settings if chosen and f"/{chosen}.py:" in f"/{where}"]
    for where, match in final or settings:
        if draft.is_for_production(where) and (answer := _switch_off(draft, match[1].strip())):
            draft.question(Topic.DEBUG, text, f"{where} switches DEBUG on", answer, fine)
    for file, code in draft.source.code.items():
        is_started = re.search(rf"\bpython[\d.]* (?:-u )?\S*{re.escape(file.rpartition('/')[2])}", start)
        if is_started and _RUNS_WITH_DEBUG.search(code):
            change = Answer("Yes", do="remove that argument, or start the program by gunicorn or uvicorn")
            draft.question(Topic.DEBUG, text, f"{file} starts the server in its mode for debugging", change, fine)
    if debugger := _DEBUGGER.search(f"{start} {draft.given.get('JAVA_TOOL_OPTIONS', '')}"):
        change = Answer("No", do="remove that option from the command")
        evidence = f"its start has `{debugger[0]}`"
        draft.question(Topic.DEBUG, "Should production run a debugger?", evidence, change, Answer("Yes"))


def _ask_about_mode(draft: Draft, start: str) -> None:
    """A default for development counts in production, unless a variable replaces it."""
    fine = Answer("No, that mode changes nothing that matters")
    defaults = [(where, match["name"]) for where, match in draft.source.lines_with(_MODE_BY_DEFAULT)]
    if draft.source.language == "Java":
        defaults += [(where, "SPRING_PROFILES_ACTIVE") for where, _ in draft.source.lines_with(_PROFILE)]
    for where, name in defaults:
        if not draft.is_set(name) and draft.is_for_production(where):
            change = Answer("Yes", draft.lines_of_variable(name, "production"))
            evidence = f"{where} chooses a mode for development, and no file sets {name}"
            draft.question(Topic.DEBUG, f"Must {name} name another mode?", evidence, change, fine)
    if _PROFILE.search(start):
        change = Answer("Yes", do="remove that option from the command")
        evidence = "its start chooses a profile for development"
        draft.question(Topic.DEBUG, "Must production use another profile?", evidence, change, fine)


def _ask_about_variables(draft: Draft) -> None:
    """The right value for production is unknown, so these stay as they are."""
    only_local = draft.item.get("variables", {})
    names = [name for name, value in draft.given.items() if lowers_the_guard(name, value) and name not in only_local]
    if names:
        choice = f'variables: {{{names[0]}: "{only_in_local("YOURS", "PRODUCTION")}"}}'
        change = Answer("No", do=f"write production's values in score.yaml; the inventory's item can have {choice}")
        evidence = f"{place(names[0]) or 'a file'} has values that switch a protection off, or are for development"
        draft.question(Topic.DEBUG, f"Should production get {', '.join(names)} as set?", evidence, change, Answer("Yes"))


def _switch_off(draft: Draft, expression: str) -> Answer | None:
    """Return the way to switch off `DEBUG = expression`, or None if it is off."""
    variable = re.search(r"""["']([A-Z_]+)["']""", expression)
    if not variable:
        by_hand = 'write DEBUG = os.environ.get("DEBUG") == "1" there'
        return Answer("Yes", do=by_hand) if expression in ("True", "1") else None
    name = variable[1]
    takes_any_text = bool(re.match(r"bool\(os\.", expression))  # so "0" and "False" switch it on
    value = (draft.given | draft.variables).get(name)
    is_on = bool(_ON_BY_DEFAULT.search(expression)) if value is None else takes_any_text and bool(value)
    off = "" if takes_any_text else "0" if "int(" in expression else "False"
    return Answer("Yes", draft.lines_of_variable(name, off)) if is_on else None
