# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replace the addresses and logins of servers in variables by the outputs of their resources."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Draft, Server, label
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.passwords import MARK
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.resource_types import TYPES


@dataclass(frozen=True)
class _Kind:
    """``prefixes``: of the variables that programs usually read. ``drivers``: packages that speak to the server."""

    schemes: str
    prefixes: str
    drivers: str


DATABASES = ("postgres", "mysql")
_SQL = "DATABASE DB SQLALCHEMY_DATABASE SPRING_DATASOURCE"
KINDS = {
    "postgres": _Kind(
        "postgres|postgresql|postgis|pgsql|psql",
        f"{_SQL} POSTGRES POSTGRESQL PG",
        "psycopg2?|asyncpg|pg|pgx|lib/pq|postgres(ql)?|postgrex",
    ),
    "mysql": _Kind("mysql2?|mariadb", f"{_SQL} MYSQL MARIADB", "(py)?mysql(client|2)?|mariadb"),
    "redis": _Kind("rediss?|valkey", "REDIS VALKEY SPRING_DATA_REDIS", "(io)?redis|rq|sidekiq|bull(mq)?"),
    "amqp": _Kind("amqps?|pyamqp", "RABBITMQ RABBIT AMQP CLOUDAMQP SPRING_RABBITMQ", "pika|amqp(lib|091)?"),
    "s3": _Kind("(?!)", "S3 MINIO AWS AWS_S3", "(?!)"),
}
_LACKING = {
    "MongoDB": "mongoose|(py)?mongo(db|engine)?|motor|mongoid",
    "Elasticsearch": "(elastic|open)search",
    "Kafka": "kafka(js)?|sarama",
    "Memcached": "(py|go)?memcached?|pylibmc",
}
"""The drivers of servers for which the platform has no resource."""
_AS_A_SERVICE = "Or give its image a score.yaml of its own (docs/services/score.md#deploy-an-existing-image)"
_ROLES = {
    "host": "HOST|HOSTNAME|SERVER|ADDR|ADDRESS|SERVICE",
    "port": "PORT",
    "username": "USER|USERNAME|USER_NAME",
    "password": "PASSWORD|PASS|PASSWD|PWD|PW",
    "database": "DB_NAME|DBNAME|NAME|DATABASE|DB",
    "vhost": "VHOST|VIRTUAL_HOST",
    "uri": "URL|URI|DSN",
    "endpoint": "ENDPOINT|ENDPOINT_URL",
    "region": "REGION|DEFAULT_REGION",
    "bucket": "BUCKET|BUCKET_NAME|STORAGE_BUCKET_NAME",
    "access_key_id": "ACCESS_KEY|ACCESS_KEY_ID|ROOT_USER",
    "secret_key": "SECRET_KEY|SECRET_ACCESS_KEY|ROOT_PASSWORD",
    "ssl": "SSL",
    "sslmode": "SSLMODE|SSL_MODE",
}
"""The output for each end of a variable's name."""
_TLS = {"ssl": "true", "sslmode": "verify-full"}
_KEYWORDS = {"data source": "host", "user id": "username", "uid": "username"}
_LOCAL = ("localhost", "127.0.0.1", "0.0.0.0", "host.docker.internal", "")
_URL = re.compile(
    r"(?P<jdbc>jdbc:|r2dbc:)?(?P<scheme>[a-z][a-z0-9]*)(?P<driver>\+\w+)?://(?:\S*@)?(?P<host>[\w.\ue000\ue001-]*)"
    r"(?::[\w\ue000\ue001]*)?(?P<path>/[^?\s]*)?(?:\?(?P<query>\S*))?",
)
_GO = re.compile(r"\S*@tcp\((?P<host>[\w.-]+)(?::\w+)?\)/[^?]*(?P<query>\?.*)?")
_WITHOUT_SCHEME = re.compile(r"(?P<host>[\w.-]+)(?::[0-9]+)?/[\w-]+")
"""A host and its database. The program adds the scheme."""
_OF_THE_LOGIN = re.compile(r"(?i)ssl|tls|user|pass|pwd|token|secret|\ue000")
_EXTENSION = re.compile(r'(?i)--.*|\bcreate\s+extension\s+(?:if\s+not\s+exists\s+)?"?([a-z][\w-]*)')
"""A comment, or the statement with its name."""


def escaped(text: str) -> str:
    """Return a text in which Score finds no placeholder."""
    return re.sub(r"\$(?=[${\ue000])", "$$", text)


def existing(server: str, variable: str = "") -> str:
    """Return the lines by which a service uses a server for which the platform has no resource."""
    name = label(server, 20)
    variable = variable or f"{name.upper().replace('-', '_')}_URL"
    item = f"{{type: {name}, outputs: {{host: HOST, port: PORT}}, secrets: {{uri: {name}-uri}}}}"
    return (
        f"For a server that exists, score.yaml gets `resources: {{{name}: {{type: {name}}}}}` and "
        f'`variables: {{{variable}: "${{resources.{name}.uri}}"}}`, and the inventory '
        f"`slipway_resources: [{item}]` and `slipway_secrets: [{{name: {name}-uri, file: FILE-WITH-THE-URL}}]`"
    )


def extensions_in(scripts: Iterable[str]) -> set[str]:
    """Return the extensions of PostgreSQL that SQL scripts create, but not the one that each database has."""
    return {name.lower() for script in scripts for name in _EXTENSION.findall(script)} - {"", "plpgsql"}


def host_of(text: str) -> str:
    """Return the host of a URL, or ""."""
    url = _URL.fullmatch(text)
    return url["host"] if url else ""


def kind_of(text: str) -> str:
    """Return the type of resource that a URL's scheme stands for, or ""."""
    url = _URL.fullmatch(text)
    return next((name for name, kind in KINDS.items() if url and re.fullmatch(kind.schemes, url["scheme"])), "")


def role(name: str, prefix: str) -> str:
    """Return the output that a variable with this prefix stands for, or ""."""
    end = name.upper().removeprefix(prefix).removeprefix("_") if name.upper().startswith(prefix) else ""
    return next((output for output, ends in _ROLES.items() if end in ends.split("|")), "")


def has_database(draft: Draft) -> bool:
    """It may also be one outside: at a URL or a host in a variable, or at an address that is secret."""
    for name, value in draft.given.items():
        roles = {role(name, prefix) for kind in DATABASES for prefix in KINDS[kind].prefixes.split()}
        is_url = kind_of(value) in DATABASES
        is_host = bool(value) and "host" in roles
        is_secret_address = "uri" in roles and bool(MARK.fullmatch(value))
        if is_url or is_host or is_secret_address:
            return True
    return draft.has(*DATABASES)


def server_at(draft: Draft, host: str, scheme: str = "") -> Server | None:
    """A program outside compose finds a server at localhost. Its scheme then tells which."""
    servers = draft.project.servers
    typed = [each for each in servers if re.fullmatch(KINDS[each.type].schemes, scheme) and is_local(host)]
    return next(iter([*(each for each in servers if host in each.hosts), *typed]), None)


def is_local(host: str) -> bool:
    return host in _LOCAL or bool(MARK.fullmatch(host))


def address(draft: Draft, text: str) -> str:
    """Return the placeholders for a whole URL or connection string of a server, or ""."""
    if (found := _URL.fullmatch(text)) and (server := server_at(draft, found["host"], found["scheme"])):
        return _url(draft, server, found)
    if (found := _GO.fullmatch(text)) and (server := server_at(draft, found["host"], "mysql")):
        form = "{username}:{password}@tcp({host}:{port})/{database}"
        return _formed(draft, server, form) + escaped(found["query"] or "") if server.type == "mysql" else ""
    found = re.search(r"(?i)(?:\A|[; ])(?:host|server|data source)=([\w.-]+)", text)
    server = server_at(draft, found[1]) if found else None
    return _keywords(draft, server, text) if server else ""


def _formed(draft: Draft, server: Server, form: str) -> str:
    return re.sub(r"\{(\w+)\}", lambda found: draft.output(server, found[1]), form)


def authority(draft: Draft, server: Server) -> str:
    return f"/bindings/{draft.use(server)}/ca.crt"


def _url(draft: Draft, server: Server, found: re.Match[str]) -> str:
    if server.type == "s3":
        has_bucket = (found["path"] or "").strip("/")
        return _formed(draft, server, "{endpoint}/{bucket}" if has_bucket else "{endpoint}")
    if not re.fullmatch(KINDS[server.type].schemes, found["scheme"]):
        return _formed(draft, server, f"{found['scheme']}://{{host}}:{{port}}")
    query = filter(None, (found["query"] or "").split("&"))
    kept = [escaped(each) for each in query if not _OF_THE_LOGIN.search(each) and not draft.project.hidden.are_in(each)]
    start = _before_the_query(draft, server, found)
    if start.endswith(".jdbc}") and re.search("password=|@", found[0]):
        kept.append(_formed(draft, server, "user={username}&password={password}"))
    has_query = start.endswith(".jdbc}") or (server.type == "postgres" and start.endswith(".uri}"))
    return start + "".join(f"{'&' if at or has_query else '?'}{each}" for at, each in enumerate(kept))


def _before_the_query(draft: Draft, server: Server, found: re.Match[str]) -> str:
    """The output `uri` has the usual scheme, and the first database of Redis. Other URLs are made of the parts."""
    scheme, place = found[0].partition("://")[0], "://{username}:{password}@{host}:{port}"
    if server.type == "redis" and re.fullmatch(r"/[1-9][0-9]?", found["path"] or ""):
        return _formed(draft, server, f"redis{place}{found['path']}")
    if server.type not in ("postgres", "mysql") or scheme in ("postgres", "postgresql", "mysql"):
        return draft.output(server, "uri")
    return _formed(draft, server, "{jdbc}" if found["jdbc"] == "jdbc:" else f"{scheme}{place}/{{database}}")


def _keywords(draft: Draft, server: Server, text: str) -> str:
    def one(found: re.Match[str]) -> str:
        key = found[1].lower()
        output = _KEYWORDS.get(key) or role(key.replace(" ", "_"), "")
        return f"{found[1]}={_value(draft, server, output, ':' in found[2]) or escaped(found[2])}"

    return re.sub(r"(\w[\w ]*)=([^;]*)" if ";" in text else r"(\w+)=('[^']*'|\S*)", one, text)


def _value(draft: Draft, server: Server, output: str, with_port: bool) -> str:
    if server.type == "s3" and output in ("host", "uri", "endpoint"):
        return draft.output(server, "endpoint")
    if output == "host" and with_port:
        return _formed(draft, server, "{host}:{port}")
    if output in _TLS:
        return _TLS[output] if server.type == "postgres" else ""
    return draft.output(server, output) if output in TYPES[server.type].outputs else ""


def _of_variable(draft: Draft, server: Server, name: str, prefix: str, given: str = "") -> str:
    """Return the text for a variable. A host keeps its port. If its value is unknown, examples and defaults tell."""
    output = role(name, prefix)
    if output != "host" or MARK.sub("", given):
        return _value(draft, server, output, ":" in given)
    has_own_port = any(role(other, prefix) == "port" for other in draft.source.reads)
    is_address = name.endswith(("ADDR", "ADDRESS")) and not has_own_port
    return _value(draft, server, output, is_address or draft.source.shows_port_in(name))


def _families(draft: Draft, given: Mapping[str, str]) -> dict[str, Server]:
    """Return the server for each prefix: by the host in one of its variables, or else by custom."""
    found: dict[str, Server] = {}
    elsewhere = set()
    for name, value in given.items():
        parts = re.fullmatch(rf"(\w*?)_?(?:{_ROLES['host']}|{_ROLES['endpoint']}|{_ROLES['uri']})", name.upper())
        url = _URL.fullmatch(value)
        host = url["host"] if url else re.split("[:/]", value)[0] or value.partition(":")[0]
        if parts and (server := server_at(draft, host, url["scheme"] if url else "")):
            found[parts[1]] = server
        elif parts and not is_local(host):
            elsewhere.add(parts[1])
    servers = sorted(draft.project.servers, key=lambda each: (not draft.uses(each), each not in found.values()))
    alone = len({each.name for each in draft.project.peers.values()}) < 2
    for server in servers:
        usual = KINDS[server.type].prefixes.split() if alone or draft.uses(server) or server in found.values() else []
        found |= {prefix: server for prefix in usual if prefix not in found and prefix not in elsewhere}
    return found


def replaced(draft: Draft, given: Mapping[str, str]) -> dict[str, str]:
    """Return the variables that lead to a server, with placeholders."""
    families, found = _families(draft, given), dict[str, str]()
    for name, value in given.items():
        new = address(draft, value) or _without_scheme(draft, name, value)
        for prefix, server in families.items():
            output = role(name, prefix)
            if not new and (output != "uri" or not MARK.sub("", value)) and (prefix or output in ("host", "password")):
                new = _of_variable(draft, server, name, prefix, value)
        found |= {name: new} if (new := new or _by_value(draft, name, value)) else {}
    return found


def _without_scheme(draft: Draft, name: str, value: str) -> str:
    """Only the variable's name tells such an address from a path."""
    is_named_as_address = re.search(rf"(?i)(?:{_ROLES['uri']})\Z", name)
    parts = _WITHOUT_SCHEME.fullmatch(value)
    if not is_named_as_address or not parts:
        return ""
    server = server_at(draft, parts["host"])
    if not server or server.type not in ("postgres", "mysql"):
        return ""
    return _formed(draft, server, "{host}:{port}/{database}")


def _by_value(draft: Draft, name: str, value: str) -> str:
    """Recognise a server's password in a variable of any name."""
    for server in draft.project.servers if value and value not in draft.project.hidden.public else ():
        logins = [each for key, each in server.settings.items() if re.search("PASS|SECRET", key)]
        if value in logins and re.search("(?i)DB|DATA|SQL|CACHE|BROKER|QUEUE|STORAGE", name):
            return draft.output(server, "secret_key" if server.type == "s3" else "password")
    return ""


def complete(draft: Draft, given: Mapping[str, str]) -> None:
    """Add the variables that the source reads and no file sets: their defaults do not fit a resource."""
    families = _families(draft, given)
    taken = {*given, *(name.removesuffix("_FILE") for name in given)}  # programs refuse a value beside its file
    for server in filter(draft.uses, draft.project.servers):
        by_address = _has(draft, server, "uri")
        wanted = _spring(draft, server) if draft.source.needs("spring-boot|springframework.boot") else {}
        for prefix in [prefix for prefix, each in families.items() if each is server and prefix]:
            names = [] if by_address or wanted else sorted(draft.source.reads)
            wanted_here = {name: _of_variable(draft, server, name, prefix) for name in names if name.startswith(prefix)}
            draft.variables |= {name: text for name, text in wanted_here.items() if text and name not in taken}
        draft.variables |= {name: text for name, text in wanted.items() if name not in {*given, *draft.variables}}
        _finish(draft, server, given)
        _help_drivers(draft, server)


def _has(draft: Draft, server: Server, *outputs: str) -> bool:
    texts = repr([draft.variables, draft.ours, draft.container])
    return any(draft.output(server, output) in texts for output in outputs)


def _spring(draft: Draft, server: Server) -> dict[str, str]:
    """Spring Boot reads these without a word in the source."""
    prefix = KINDS[server.type].prefixes.split()[-1]
    if server.type in ("postgres", "mysql"):
        found = {f"SPRING_DATASOURCE_{each.upper()}": draft.output(server, each) for each in ("username", "password")}
        profiles = [re.search(rf"/application-({KINDS[server.type].schemes})\.", name) for name in draft.source.files]
        chosen = next(({"SPRING_PROFILES_ACTIVE": each[1]} for each in profiles if each), {})
        return {"SPRING_DATASOURCE_URL": draft.output(server, "jdbc"), **found, **chosen}
    outputs = {
        "redis": ("host", "port", "username", "password"),
        "amqp": ("host", "port", "username", "password", "vhost"),
    }
    names = {each: f"{prefix}_{each.upper().replace('VHOST', 'VIRTUAL_HOST')}" for each in outputs.get(server.type, ())}
    return {name: draft.output(server, each) for each, name in names.items()}


def _finish(draft: Draft, server: Server, given: Mapping[str, str]) -> None:
    name, is_bucket = draft.use(server), server.type == "s3"
    has_login = _has(draft, server, "password", "secret_key") and _has(draft, server, "host", "endpoint", "jdbc")
    has_url = _has(draft, server, "uri")
    if not has_login and not has_url:
        usual = KINDS[server.type].prefixes.split()[0]
        outputs = ("endpoint", "bucket", "access_key_id", "secret_key") if is_bucket else ("uri",)
        added = {f"{usual}_{each.upper().replace('URI', 'URL')}": draft.output(server, each) for each in outputs}
        why = "has an address and a login of its own, and no variable is known to pass both"
        advice = f"let the program read {', '.join(added)}, or rename that"
        if not is_bucket and added.keys() <= draft.variables.keys():
            ((variable, text),) = added.items()
            why = f"is unused, because {variable} has another value"
            advice = f'variables: {{{variable}: "{text}"}}, or remove the resource'
        draft.variables |= {key: text for key, text in added.items() if key not in draft.variables}
        draft.ask("", f"the resource {name}", why, advice)
    if server.type == "s3":
        draft.note(draft.name, name, "is one bucket, whose name belongs in the path", "forcePathStyle in the program")
    choices = {"DB_DRIVER", "DB_CLIENT", "DB_CONNECTION", "DB_TYPE", "DB_ENGINE", "DB_DIALECT"} & draft.source.reads
    for choice in sorted(choices - {*given, *draft.variables}) if server.type in ("postgres", "mysql") else ():
        line = f"variables: {{{choice}: its word for {server.type}}}"
        if has_url:
            why = "is not set, because the URL names the kind of database"
            draft.note(draft.name, choice, why, f"if that fails, {line}")
        else:
            draft.ask("", choice, "seems to choose the database", line)


def _help_drivers(draft: Draft, server: Server) -> None:
    if server.type == "postgres" and _has(draft, server, "host"):
        draft.variables |= {"PGSSLMODE": "verify-full", "PGSSLROOTCERT": authority(draft, server)}
        if draft.source.language in ("Node", ""):
            draft.variables.setdefault("NODE_EXTRA_CA_CERTS", authority(draft, server))
    if server.type == "redis" and draft.source.needs("rq"):
        draft.variables.setdefault("RQ_REDIS_URL", draft.output(server, "uri"))


def needed(draft: Draft) -> list[Server]:
    """Without a compose file: the servers for which the source has both a driver and a variable."""
    found: dict[str, Server] = {}
    for kind, each in KINDS.items():
        name = {"redis": "redis", "amqp": "broker", "s3": "bucket"}.get(kind, "db")
        roles = {role(variable, prefix) for prefix in each.prefixes.split() for variable in draft.source.reads}
        read = roles & {"uri", "host"} or draft.source.needs("spring-boot|dj.database.url")
        if read and draft.source.needs(each.drivers):
            found.setdefault(name, Server(name, kind))
    for name in [name for name, drivers in _LACKING.items() if draft.source.needs(drivers)]:
        addresses = [variable for variable in sorted(draft.source.reads) if variable.endswith(("URL", "URI"))]
        variable = next((variable for variable in addresses if name[:5].upper() in variable), "")
        why = "the source has its driver, but the platform has no such resource"
        draft.ask("", name, why, f"{existing(name, variable)}. {_AS_A_SERVICE}")
    return list(found.values())
