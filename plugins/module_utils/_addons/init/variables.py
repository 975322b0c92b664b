# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carry variables over. A password becomes a secret by its name, and an address becomes a placeholder."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Mapping, Sequence

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import connections, interpolation, passwords
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.connections import escaped
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import CONTAINER, Data, Draft
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Word, joined, leaves, place
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.passwords import MARK, mark
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import env_file
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.schema import VARIABLE
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.semantics import BINDING_VARIABLE

_RANDOM = re.compile(
    r"(?:(?:DJANGO|FLASK|APP)_)?SECRET_KEY(?:_BASE)?|(?:JWT|SESSION|COOKIE|APP|AUTH|NEXTAUTH)_SECRET(?:_KEY)?",
)
"""Keys that only the program itself needs to know."""
_OWN_HOST = re.compile(r"(?:DJANGO_)?ALLOWED_HOSTS")
_FOR_DEVELOPMENT = re.compile(
    r"(?i)(?:\w+_)?(?:DEBUG|RELOAD)=(?:true|1|yes|on)|(?:\w+_)?ENV(?:IRONMENT)?=(?:dev\w*|local)|GIN_MODE=debug",
)
_LOWERS_THE_GUARD = re.compile(
    r"(?i)(?:\w*(?:INSECURE|UNSAFE)\w*|\w*(?:DISABLE|SKIP|NO|BYPASS)_\w*(?:AUTH|LOGIN|CSRF|SECURITY)\w*"
    r"|\w*(?:AUTH|LOGIN|CSRF|SECURITY)\w*_DISABLED?)=(?:true|1|yes|on)"
    r"|(?:\w*_SECURE|\w*(?:AUTH|LOGIN|CSRF|SECURITY)\w*_(?:ENABLED|REQUIRED))=(?:false|0|no|off)"
    r"|\w*(?:SETTINGS\w*|PROFILES?\w*)=(?:.*[./])?(?:dev\w*|local)",
)
_OF_A_FEATURE = re.compile(
    r"(?i)(?:\w*_)?(?:SMTP|E?MAIL|GOOGLE|GITHUB|GITLAB|SOCIAL|LDAP|PROXY)_\w*=(?:false|0|no|off)",
)
"""Such a value switches off a further way to log in, or chooses STARTTLS for mail."""
_PLAIN = re.compile(r"[\w./-]+", re.ASCII)
"""A value that can't change the expression in the inventory's item."""
_OFF = {"true": "false", "1": "0", "yes": "no", "on": "off"}
_PRODUCTION = {"dev": "prod", "debug": "release"}
_TO_THE_TERMINAL = ("LOG_TO_STDOUT", "RAILS_LOG_TO_STDOUT")
_ADDRESS = re.compile(
    r"(?:(?P<scheme>[a-z][a-z0-9+]*)://(?:[^@\s/]*@)?)?(?P<host>[\w.-]+)(?::(?P<port>[0-9]{1,5}))?(?=/|\Z)",
)
_OF_A_HOST = re.compile(r"(?i).*(?:HOST|HOSTNAME|SERVER|ADDR|ADDRESS|SERVICE)")
_OF_A_SWITCH = re.compile(r"\A(?:DISABLE|ENABLE|USE|SKIP|ALLOW)_|_(?:ENABLED|DISABLED|AUTH)\Z|_IN_")
_HOOK = re.compile(r"(?i)https://[^/]*hook[^/]*/.{8}|https://[^?]*/webhooks?/.{16}")
"""Whoever knows such an address may post to it."""
_LISTED = 12
_PORTS = {"https": 443, "http": 80, "smtp": 587, "smtps": 465}


def of(service: Data, values: Mapping[str, str]) -> dict[str, str]:
    """Return `environment`. A name without a value takes that of .env."""
    found = service.get("environment", {})
    known = {name: value for name, value in values.items() if not passwords.is_named(name, value)}
    bare = {name: known.get(name, mark(re.sub(r"\W", "_", name))) for name, value in found.items() if value is None}
    return {**found, **bare}


def carried(draft: Draft, given: Mapping[str, str]) -> dict[str, str]:
    """Return the variables for score.yaml."""
    for name in [name for name in given if not VARIABLE.fullmatch(name) or name == BINDING_VARIABLE]:
        draft.ask(place(name), "a variable", "Kubernetes or the platform refuses its name", "another name")
    given = {name: value for name, value in given.items() if VARIABLE.fullmatch(name) and name != BINDING_VARIABLE}
    paths = {name: escaped(value) for name, value in given.items() if _is_a_path(draft, name, value)}
    connected = connections.replaced(draft, given) | paths
    given = {name: _for_production(draft, name, value) for name, value in given.items()}
    texts = {name: connected.get(name) or _value(draft, name, value) for name, value in given.items()}
    return {name: _filled(draft, name, text) for name, text in texts.items()}


def _for_production(draft: Draft, name: str, value: str) -> str:
    """Return the value for score.yaml. One for development goes to `local`, whose list other environments may share."""
    if _FOR_DEVELOPMENT.fullmatch(f"{name}={value}"):
        other = _opposite(draft, name, value)
    elif not lowers_the_guard(name, value) or not (other := _guarded(draft, name, value)):
        return value
    draft.item.setdefault("variables", {})[str(name)] = only_in_local(value, other)
    why = f"{value} is for development, so the inventory's item gives it to local alone, and this value to others"
    draft.guess((*CONTAINER, "variables", name), name, why)
    return other


def only_in_local(value: str, other: str) -> str:
    """Return a value for the inventory's item. A plain one would reach the environments that share the list."""
    return f"{{{{ '{value}' if slipway_environment == 'local' else '{other}' }}}}"


def lowers_the_guard(name: str, value: str) -> bool:
    """Tell whether a value switches a protection off, or chooses settings for development."""
    setting = f"{name}={value}"
    return bool(_LOWERS_THE_GUARD.fullmatch(setting)) and not _OF_A_FEATURE.fullmatch(setting)


def is_unsafe(name: str, value: str) -> bool:
    """Tell whether production should not get a value unasked."""
    return bool(_FOR_DEVELOPMENT.fullmatch(f"{name}={value}")) or lowers_the_guard(name, value)


def _opposite(draft: Draft, name: str, value: str) -> str:
    if draft.source.file_with(rf"bool\(os\.[\w.]+\(\W{re.escape(name)}\W"):  # every text but the empty one is true
        return ""
    other = _OFF.get(value.lower()) or _PRODUCTION.get(value.lower(), "production")
    other = "production" if name in ("NODE_ENV", "RAILS_ENV") else other
    return other.capitalize() if value.istitle() else other


def _guarded(draft: Draft, name: str, value: str) -> str:
    """Return the image's own value if that keeps the guard up, or else the module's twin for production, or ""."""
    package = value.rpartition(".")[0]
    twins = [f"{package}.{word}" for word in ("production", "prod")]
    paths = {twin: f"/{twin.replace('.', '/')}.py" for twin in twins}
    present = [twin for twin, path in paths.items() if any(f"/{file}".endswith(path) for file in draft.source.files)]
    others = [draft.image.variables.get(name, ""), *present] if _PLAIN.fullmatch(value) else []
    return next((other for other in others if _PLAIN.fullmatch(other) and not lowers_the_guard(name, other)), "")


def _is_a_path(draft: Draft, name: str, value: str) -> bool:
    """A program opens such a value. Given the secret itself, it would fail, and log that as a missing file."""
    is_of_a_secret = passwords.is_named(name) or name.endswith(("_FILE", "_PATH"))
    return value in draft.container.get("files", {}) or (is_of_a_secret and passwords.is_path(value))


def _value(draft: Draft, name: str, value: str) -> str:
    if _RANDOM.fullmatch(name):
        if place(name):
            why = "gets a generated value in each environment"
            draft.note(place(name), name, why, "class: own in its resource, to set the value that you have")
        return f"${{resources.{draft.resource(name, {'type': 'secret'})}.value}}"
    if name in draft.project.secrets or _HOOK.match(value) or passwords.is_named(name, value) or draft.project.hidden.are_in(value):
        return draft.secret(name)
    return _own_address(draft, name, value) or address(draft, name, value) or escaped(value)


def _filled(draft: Draft, name: str, text: str) -> str:
    """Replace each mark by a secret, or by a variable of the inventory."""

    def one(found: re.Match[str]) -> str:
        if passwords.is_named(found[1]) or re.search(r"://[^/@\s]*:\Z", text[: found.start()]):
            return draft.secret(found[1])
        if re.fullmatch(r".*(?:_URL|_URI|DSN)", found[1]) and re.search(r"DATABASE|DB_|REDIS|MONGO|SMTP|DSN", found[1]):
            return draft.secret(found[1])  # such an address has a login
        draft.resources["env"] = {"type": "environment"}
        draft.item.setdefault("variables", {})[found[1]] = ""
        draft.ask(place(name), found[1], "has no value", f"variables: {{{found[1]}: VALUE}} in the inventory's item")
        return f"${{resources.env.{found[1]}}}"

    return MARK.sub(one, text)


def _own_address(draft: Draft, name: str, value: str) -> str:
    if draft.routed and _OWN_HOST.fullmatch(name):
        return "${resources.dns.host}"
    found = re.fullmatch(r"(https?://)?localhost(?::([0-9]+))?(/.*)?", value)
    is_ours = found and (found[2] or (found[1] and "80")) in (
        *draft.published,
        *(str(port) for port, _ in draft.listens),
    )
    if found and is_ours and draft.routed and re.search(r"URL|URI|ORIGINS?|ROOT|DOMAIN|ENDPOINT", name):
        return f"${{resources.dns.{'url' if found[1] else 'host'}}}{escaped(found[3] or '')}"
    return ""


def address(draft: Draft, name: str, value: str) -> str:
    """Return the address of another service, or "". For any other host, name the line that permits the call."""
    found = _ADDRESS.match(value)
    if not found or not (found["scheme"] or found["port"] or _OF_A_HOST.fullmatch(name)):
        return ""
    port = min(int(found["port"] or _PORTS.get(found["scheme"], 0)), 65535)
    if peer := draft.project.peers.get(found["host"]):
        return escaped(value[: found.start("host")]) + draft.call(peer, port) + escaped(value[found.end("host") :])
    if absent := draft.project.absent.get(found["host"]):
        draft.ask(place(name), name, f"leads to {absent}, which is left out", f"variables: {{{name}: ADDRESS}}")
    elif re.fullmatch(r"(?!.*\b(?:example|localhost)\b).*\.[a-z]{2,}", found["host"]):
        line = f"metadata.slipway.egress: [{{address: {found['host']}, port: {port or 'PORT'}}}]"
        draft.ask(
            place(name),
            name,
            "the service can reach only its resources; if it calls this host, permit that",
            line,
        )
    return ""


def describe(draft: Draft, environment: Mapping[str, str], env_files: Sequence[Data]) -> None:
    """Set the main container's variables. Those of the image and of `envFile` get a line only if they must change."""
    inherited = {name: value for name, value in draft.image.variables.items() if value and name != "PATH"}
    own: dict[str, str] = {}
    for each in env_files:
        kept, found = _from_file(draft, each)
        (inherited if kept else own).update(found)
        own = {name: value for name, value in own.items() if not kept or name not in found}
    own |= environment
    given = {name: value for name, value in inherited.items() if name not in own} | own
    draft.given = given
    new = carried(draft, given)
    draft.variables |= {name: text for name, text in new.items() if name in own or text != escaped(given[name])}
    connections.complete(draft, given)
    draft.variables |= {name: text for name, text in _expected(draft).items() if name not in given}
    if "envFile" in draft.ours:
        _take_refused(draft, new)
    _name_unset_secrets(draft)


def _name_unset_secrets(draft: Draft) -> None:
    unset = sorted(filter(passwords.is_named, draft.source.asks_for - {*draft.given, *draft.variables, "PWD"}))
    unset = [name for name in unset if not _OF_A_SWITCH.search(name)]
    if unset:
        more = f" and {len(unset) - _LISTED} more" if unset[_LISTED:] else ""
        why = "the source reads such a secret, and no file sets it; a default in the source is no secret"
        draft.note(draft.name, ", ".join(unset[:_LISTED]) + more, why, "metadata.slipway.secrets: [NAME] for each that you need")


def _take_refused(draft: Draft, new: Mapping[str, str]) -> None:
    """Set the variables whose lines `envFile` refuses. Each may be the reason to refuse a further line."""
    for _ in new:
        listed = {
            "metadata": {"slipway": draft.ours},
            "containers": {"web": {"image": ".", "variables": draft.variables}},
        }
        refused = {each.path for each in env_file.read(listed, draft.project.folder.path(draft.folder)).problems}
        if not refused & new.keys():
            break
        draft.variables |= {name: text for name, text in new.items() if name in refused}


def _from_file(draft: Draft, item: Data) -> tuple[bool, dict[str, str]]:
    """Return whether the file becomes an `envFile`, and its variables."""
    folder, hidden, file = draft.project.folder, draft.project.hidden, item["path"]
    inside = posixpath.relpath(f"/{file}", f"/{draft.folder}")
    if not MARK.search(file) and folder.has(file):
        found = interpolation.variables(folder, file, hidden)
        if leaves(inside):
            return False, found
        draft.ours["envFile"] = [*draft.ours.get("envFile", []), inside]
        draft.ask(
            place(file),
            file,
            "every environment reads it",
            "commit it without its passwords, which are not read",
        )
        return True, found
    if not MARK.search(file) and (example := interpolation.example(folder, file)):
        why = f"is missing, so {example} stands in, without its empty values and those for development"
        draft.note(place(file), file, why, "variables: {NAME: VALUE} for the others")
        found = interpolation.variables(folder, example, hidden)
        return False, {name: value for name, value in found.items() if _is_needed(name, value)}
    tell = draft.note if item.get("required") == "false" else draft.ask
    line = "each value that production needs under `variables` or metadata.slipway.secrets"
    tell(place(file), file, "is missing", line)
    return False, {}


def _is_needed(name: str, value: str) -> bool:
    is_dockers = name.startswith(("COMPOSE_", "DOCKER_"))
    return bool(value) and not is_dockers and not _FOR_DEVELOPMENT.fullmatch(f"{name}={value}")


def _expected(draft: Draft) -> dict[str, str]:
    """Return the variables that the source reads, and whose defaults do not work here."""
    reads, folder = draft.source.reads, draft.project.folder
    example = interpolation.example(folder, joined(draft.source.below, ".env")) if draft.source.below else ""
    usual = dict(re.findall(r"(?m)^(?:export )?(\w+)=[\"']?([^\s\"']*)", folder.glance(example) if example else ""))
    found = {name: _own_address(draft, name, usual.get(name, "")) for name in sorted(reads)}
    keys = set(filter(_RANDOM.fullmatch, reads)) | ({"SECRET_KEY_BASE"} if draft.source.needs("rails") else set())
    found |= {name: _value(draft, Word(name), "") for name in sorted(keys - draft.variables.keys())}
    found |= {name: "1" for name in _TO_THE_TERMINAL if name in reads}
    if "DYNO" in reads and draft.source.first("Procfile"):
        found["DYNO"] = "web.1"
        draft.note(draft.name, "DYNO", "is set as on Heroku, because the source may choose production's settings by it")
    return {name: text for name, text in found.items() if text and name not in draft.variables}
