# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a program as in production: in that mode, behind a gateway, and without debug settings or keys in its source."""

from __future__ import annotations

import re
from collections.abc import Sequence

from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.questions import Answer, Topic
from ansible_collections.slipway.platform.plugins.module_utils._environment.init import commands, images, scripts
from ansible_collections.slipway.platform.plugins.module_utils._environment.init.draft import CONTAINER, SLIPWAY, Draft, lines
from ansible_collections.slipway.platform.plugins.module_utils._environment.init.folder import place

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
_RUNS_WITH_DEBUG = re.compile(r"\.run\(.{0,200}\b(?:debug|reload)\s*=\s*True")
_OF_DEVELOPERS = re.compile(r"(?i)(?<![a-z])(?:dev|development|local|test|tests|testing|ci|e2e)(?![a-z])")
_KEY = r"[\w.-]{0,40}(?:secret(?:[_.-]?key)?|(?:signing|jwt)[_.-]?key)"
_FIXED_KEY = re.compile(
    rf"""(?i)(?<![\w.-])(?P<name>{_KEY})["']?\s*(?::?=|:)\s*(?:\[\]byte\()?(?P<quote>["']?)"""
    r"""(?P<value>[^\s"'$<{][^\s"']{3,200})(?P=quote)\)?\s*[,;]?\s*(?:\}.*)?(?=\n|\Z)""",
)
_DEFAULT_KEY = re.compile(
    r"""(?P<name>\b[A-Z_]{0,40}(?:SECRET|SIGNING_KEY|JWT_KEY)[A-Z_]{0,20})"""
    r"""(?:["']?[\])]?\s*(?:,|\|\||\?\?|or\b)\s*(?:default\s*=\s*)?["'][^"']|:[^\s}]{4,200}\})""",
)


def describe(draft: Draft) -> None:
    entry, arguments = commands.started(draft)
    steps = scripts.reached(draft, [*entry, *arguments])
    is_for_development = _ask_about_server(draft, steps)
    if not draft.source.below or images.known(draft.image.base).kind == images.PROXY:
        return
    _set_mode(draft, is_for_development)
    if draft.routed:
        _trust_gateway(draft, " ".join(steps))
    _ask_about_debug(draft, " ".join(steps))
    _ask_about_keys(draft)


def _ask_about_server(draft: Draft, steps: Sequence[str]) -> bool:
    """Tell whether the start runs a server for development, whatever the mode is."""
    for step in steps:
        if not (match := commands.FOR_DEVELOPMENT.search(step)):
            continue
        better = "one for production" + (", such as gunicorn or uvicorn" if draft.source.language == "Python" else "")
        if "--no-debug" in step:
            draft.ask(place(step), "the command", "starts a server for development", better)
            return False
        evidence = f"{place(step) or 'the command'} has `{match[0]}`, which starts a server for development"
        change = Answer("Another one", do=f"set `command` in the container to {better}")
        fine = Answer("This one; it shows no source, and runs no debugger")
        draft.question(Topic.DEBUG, "Which server should run in production?", evidence, change, fine)
        return not scripts.look_at_mode(steps)
    return False


def _is_set(draft: Draft, name: str) -> bool:
    return name in draft.variables or name in draft.given


def _add(draft: Draft, variables: dict[str, str], why: str) -> None:
    for name, value in variables.items():
        if not _is_set(draft, name):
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


def _counts(draft: Draft, where: str) -> bool:
    """Tell whether production reads a file. It reads one for development only if its settings name it."""
    file = where.rpartition(":")[0]
    if not _OF_DEVELOPERS.search(file):
        return True
    module = ".".join(file.removesuffix(".py").split("/")[-2:])
    chosen = (draft.given | draft.variables).get("DJANGO_SETTINGS_MODULE")
    entries = [text for name, text in draft.source.code.items() if name.endswith(("wsgi.py", "asgi.py"))]
    return module in (chosen or " ".join(entries))


def _ask_about_debug(draft: Draft, start: str) -> None:
    text = "Does production show debug pages?"
    fine = Answer("No, another setting switches that off")
    for where, match in draft.source.lines_with(_DEBUG):
        if _counts(draft, where) and (answer := _switch_off(draft, match[1].strip())):
            draft.question(Topic.DEBUG, text, f"{where} switches DEBUG on", answer, fine)
    for where, _ in draft.source.lines_with(_RUNS_WITH_DEBUG):
        file = where.rpartition(":")[0].rpartition("/")[2]
        if re.search(rf"\bpython[\d.]* (?:-u )?\S*{re.escape(file)}", start):
            change = Answer("Yes", do="remove that argument, or start the program by gunicorn or uvicorn")
            draft.question(Topic.DEBUG, text, f"{where} starts the server in its mode for debugging", change, fine)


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
    return Answer("Yes", lines((*CONTAINER, "variables", name), off)) if is_on else None


def _ask_about_keys(draft: Draft) -> None:
    """Everybody who can read the source could sign a login with such a key."""
    harmless = Answer("No, production does not use it")
    for where, match in draft.source.lines_with(_DEFAULT_KEY):
        name = match["name"]
        if _counts(draft, where) and not _is_set(draft, name) and re.fullmatch(r"[A-Z](?:\w*[A-Z])?", name):
            own = Answer("Yes; I will set a secret", lines((*SLIPWAY, "secrets"), [name]))
            evidence = f"{where} has a default for it, and no file sets it"
            draft.question(Topic.KEYS, f"Does {name} protect anything?", evidence, own, harmless)
    for where, match in draft.source.lines_with(_FIXED_KEY):
        name = re.sub(r"\W", "_", match["name"]).upper()
        is_text = match["quote"] or re.search(r"\.(?:properties|ya?ml):", where)
        is_a_name = re.fullmatch(r"[A-Z_]+", match["value"])
        is_replaced = _is_set(draft, name) and name in draft.source.asks_for
        if is_text and not is_a_name and not is_replaced and _counts(draft, where):
            change = Answer("Yes", do="read it from a variable, and list that under metadata.slipway.secrets")
            evidence = f"{where} gives it a fixed value, which every environment would share"
            draft.question(Topic.KEYS, f"Does {match['name']} protect anything?", evidence, change, harmless)
