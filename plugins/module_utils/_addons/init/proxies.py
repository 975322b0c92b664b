# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell whether a proxy let everybody in. Each setting that is not known to do so is a doubt."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from fnmatch import fnmatchcase
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import entry
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.compose_file import listed
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Data
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Word, place
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.passwords import MARK, unmarked
from ansible_collections.slipway.platform.plugins.module_utils._base import networks
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput

_OF_NGINX = re.compile(
    r"(?:proxy|uwsgi|fastcgi|gzip|client|worker|keepalive|tcp|log|types|ssl(?!_verify|_client))(?:_\w+)?"
    r"|server(?:_\w+)?|listen|location|upstream|include|root|alias|index|try_files|expires|add_header|access_log"
    r"|error_(?:log|page)|events|http2?|sendfile|default_type|user|pid|charset|resolver|map|set|daemon|least_conn"
    r"|chunked_transfer_encoding|\w+_(?:timeout|buffers?|size)|open_file_cache\w*|(?:brotli|http2|http3)(?:_\w+)?"
    r"|multi_accept|use|etag|(?:absolute|port_in)_redirect|real_ip_\w+|set_real_ip_from|reset_timedout_connection"
    r"|ip_hash|autoindex|send_timeout|underscores_in_headers",
)
_OF_CADDY = re.compile(
    r"reverse_proxy|encode|file_server|root|tls|header(?:_up|_down)?|handle(?:_path)?|email|log|push|@.+",
)
_ONLY_DECORATE = ("push", "header", "encode")
"""Whichever requests a matcher picks for these directives of Caddy, the same ones reach the program."""
USUAL_PORTS = frozenset((80, 443))
_FRONT_DOOR = re.compile(r"entrypoints\.(?:web|websecure|web-secure|https?)\.address=.*:([0-9]{1,5})")
_FOR_A_PATH = ("location", "handle", "handle_path")
_PASSES = ("proxy_pass", "uwsgi_pass", "fastcgi_pass")
_ALL_ADDRESSES = re.compile(r"(?:(?:\*|0\.0\.0\.0|\[::\]):)?(?:\d+|\$\{\w*PORT\})")
_HAS_DATA = re.compile(r"map|types|header|log|push|@.+")
"""The lines in these blocks are no directives."""
_OF_THE_IMAGE = re.compile(r"mime\.types|\w+_params|fastcgi\.conf|options-ssl-nginx\.conf")
_PIECE = re.compile(r"""\$\{\w+\}|\{[\w$.:-]+\}|"(?:\\.|[^"\\])*"|'[^']*'|#.*|[;{}\n]|[^\s;{}"'#$]+|[$"']| +""")
_OF_TRAEFIK = re.compile(
    r"(?:api|log|accesslog|ping|metrics|tracing|global|certificatesresolvers|serverstransport|tls\.certificates)\b.*"
    r"|providers\.(?:docker|swarm)\b.*|entrypoints\.[^.]+\.(?:address=(?:0\.0\.0\.0)?:\d+|asdefault=.*"
    r"|(?:http\.redirections|http\.tls\.(?:certresolver|domains)|http3|forwardedheaders|transport)\b.*|http\.tls=.*)"
    r"|enable=true|(?:docker|swarm)\.network=.*|constraint-label=.*|port=\d+"
    r"|http\.routers\.[^.]+\.(?:(?:service|priority|tls)=.*|tls\.(?:certresolver|domains)\b.*"
    r"|entrypoints=(?:(?:web|websecure|web-secure|https?),?)+)"
    r"|http\.services\.[^.]+\.loadbalancer\..*|http\.middlewares\..*",
)
"""A middleware counts where a router names it."""
_HOSTS = re.compile(r"Host\(((?:`[^`]*`|\"[^\"]*\"|[\s,])*)\)|Host:([^;]*)")
_BESIDE_HOSTS = re.compile(r"""PathPrefix\([`"]/[`"]\)|[\s&|()'"]""")


@dataclass(frozen=True)
class _Directive:
    """``within``: the directives whose blocks it stands in."""

    words: Sequence[str]
    where: str
    within: tuple[_Directive, ...]
    opens: bool

    @property
    def is_for_all_paths(self) -> bool:
        return not any(block.words[0] in _FOR_A_PATH and not block.takes_all for block in self.within)

    @property
    def takes_all(self) -> bool:
        return self.words[1:] in ([], ["/"], ["/*"]) or (self.words[0] == "location" and self.words[-1].startswith("@"))


def _directives(file: str, text: str, ends: str) -> Iterator[_Directive]:
    """``ends``: the sign that ends a directive."""
    blocks: list[_Directive] = []
    pending, line = "", 1
    for piece in (*_PIECE.findall(text.replace("\t", " ")), ends):
        if piece in (ends, "{", "}"):
            directive = _Directive(pending.split() or [""], f"{file}:{line}", tuple(blocks), piece == "{")
            if pending.strip() and not any(_HAS_DATA.fullmatch(block.words[0]) for block in blocks):
                yield directive
            blocks = [*blocks, directive][-20:] if piece == "{" else blocks[:-1] if piece == "}" else blocks
            pending = ""
        elif not piece.startswith("#"):
            pending += piece
        line += piece.count("\n")


def in_nginx(texts: Mapping[str, str], hosts: Collection[str], ports: Collection[int]) -> Iterator[str]:
    """``hosts``: the names of the program; without any, each host may be it. ``ports``: the public ones."""
    every = [directive for file, text in texts.items() for directive in _directives(file, text, ";")]
    for directive in every:
        if doubt := _of_nginx(directive, texts):
            yield f"{directive.where} has {doubt}"
    members = [each for each in every if each.words[0] == "server" and each.words[1:] and each.within]
    upstreams = {each.within[-1].words[-1]: each for each in members}
    passes = [each for each in every if each.words[0] in _PASSES and each.is_for_all_paths]
    public = [each for each in passes if each.words[1:] and _is_in_an_open_server(each, every, ports)]
    targets = [_host(upstreams.get(_host(each.words[-1]), each).words[1]) for each in public]
    yield from _of_targets(targets, hosts, texts)


def _of_targets(targets: Sequence[str], hosts: Collection[str], files: Collection[str]) -> Iterator[str]:
    """``targets``: the hosts that get all paths from a public port."""
    if not any(target in hosts or not hosts for target in targets):
        yield f"{', '.join(files)} does not pass all paths from a public port straight to the program"


def _is_in_an_open_server(directive: _Directive, every: Sequence[_Directive], ports: Collection[int]) -> bool:
    """A directive of an included file may belong to any server, so then all must be open."""
    servers = [each for each in every if each.words == ["server"]]
    listens = [each for each in every if each.words[0] == "listen" and each.words[1:]]
    all_ports = {_port(each.words[1]) for each in listens}
    is_included = any(not each.within for each in listens)

    def is_open(server: _Directive) -> bool:
        own = {_port(each.words[1]) for each in listens if any(block is server for block in each.within)}
        if own == all_ports == {0}:  # a variable names the only port, so that is the published one
            return len(servers) == 1
        if not own and is_included:
            return all_ports <= set(ports)
        return not (own or {80}).isdisjoint(ports)

    around = [block for block in directive.within if block.words == ["server"]]
    return all(map(is_open, around or servers))


def _port(address: str) -> int:
    """Return 0 if the address does not end with a number."""
    number = address.rpartition(":")[2]
    return int(number) if re.fullmatch(r"[0-9]{1,5}", number) else 0


def _of_nginx(directive: _Directive, texts: Mapping[str, str]) -> str:
    name, *values = directive.words
    if name in ("return", "rewrite"):
        is_to_https = any(value.startswith("https://") for value in values)
        return "" if is_to_https and directive.is_for_all_paths else f"`{name}`"
    if not _OF_NGINX.fullmatch(name):
        return f"`{name[:40]}`"
    if name == "include" and values:
        wanted = posixpath.basename(values[0].strip("\"'"))
        is_read = any(fnmatchcase(posixpath.basename(file).removesuffix(".template"), wanted) for file in texts)
        return "" if is_read or _OF_THE_IMAGE.fullmatch(wanted) else f"`include {wanted}`, which init can't read"
    if name == "listen" and values and not _ALL_ADDRESSES.fullmatch(values[0]):
        return "`listen` with an address"
    names = set(values) - {"_", "localhost", '""'}
    return "only private names" if name == "server_name" and names and all(map(networks.is_private, names)) else ""


def _host(address: str) -> str:
    return re.split(r"[:/]", address.rpartition("://")[2])[0]


def in_caddy(texts: Mapping[str, str], hosts: Collection[str], ports: Collection[int]) -> Iterator[str]:
    every = [directive for file, text in texts.items() for directive in _directives(file, text, "\n")]
    for directive in every:
        name, is_site = directive.words[0], not directive.within and (directive.opens or directive is every[0])
        if is_site:
            names = [_host(word.rstrip(",")) for word in directive.words]
            if not any(not host or networks.is_public(host) for host in names):
                yield f"{directive.where} has no name that is surely public"
        elif not _OF_CADDY.fullmatch(name) or directive.words == ["tls", "internal"]:
            yield f"{directive.where} has `{name[:40]}`"
        elif name not in _ONLY_DECORATE and any(word.startswith("@") for word in directive.words[1:]):
            yield f"{directive.where} has `{name[:40]}` for some requests only"
    yield from _of_targets(_open_targets_of_caddy(every, ports), hosts, texts)


def _open_targets_of_caddy(every: Sequence[_Directive], ports: Collection[int]) -> list[str]:
    """Return the hosts to which an open site passes all its paths."""
    passes = [each for each in every if each.words[0] == "reverse_proxy" and each.is_for_all_paths and each.words[1:]]
    public = [each for each in passes if _is_an_open_site(each.within[0] if each.within else every[0], ports)]
    return [_host(each.words[1]) for each in public if not each.words[1].startswith(("/", "@"))]


def _is_an_open_site(site: _Directive, ports: Collection[int]) -> bool:
    """An address with a path is the site of that path alone."""
    addresses = [word.rstrip(",").rpartition("://")[2] for word in site.words]
    whole = [address for address in addresses if "/" not in address]
    listens = [{_port(address)} if ":" in address else USUAL_PORTS for address in whole]
    return any(not numbers.isdisjoint(ports) for numbers in listens)


def labels(service: Data) -> list[Word]:
    """Return each label as `key=value`."""
    found: list[Word] = []
    for given in (service.get("labels"), (service.get("deploy") or {}).get("labels")):
        pairs = [Word(f"{key}={text}", place(key)) for key, text in given.items()] if isinstance(given, dict) else []
        found += pairs or [Word(label, place(label)) for label in listed(given or None)]
    return found


def in_labels(service: Data, others: Sequence[Data]) -> Iterator[str]:
    """They also count for a proxy that runs outside the application. Any service may define a middleware."""
    defined = [label.lower() for each in (service, *others) for label in labels(each)]
    for label in labels(service):
        key, _, value = label.partition("=")
        if key.endswith(".rule") and key.startswith("traefik."):
            yield from (f"{label.where} has {doubt}" for doubt in _of_rule(value))
        elif re.fullmatch(r"traefik\.http\.routers\.[^.]+\.middlewares", key):
            unknown = [name for name in re.findall(r"[^,\s]+", value) if not _only_redirects(name, defined)]
            yield from (f"{label.where} has the middleware {unmarked(name)}" for name in unknown)
        elif re.match(r"traefik\.|caddy", key) and not _OF_TRAEFIK.fullmatch(label.lower().removeprefix("traefik.")):
            yield f"{label.where} has `{unmarked(key)}`"


def _only_redirects(middleware: str, defined: Sequence[str]) -> bool:
    start = f"traefik.http.middlewares.{middleware.lower().removesuffix('@docker')}."
    kinds = {re.split(r"[.=]", label.removeprefix(start))[0] for label in defined if label.startswith(start)}
    return bool(kinds) and kinds <= {"redirectscheme", "compress"}


def _of_rule(rule: str) -> Iterator[str]:
    hosts = [host for match in _HOSTS.findall(rule) for host in re.findall(r"[^`\",\s]+", "".join(match))]
    if _BESIDE_HOSTS.sub("", _HOSTS.sub("", rule)):
        yield "a rule that asks for more than a host"
    elif hosts and not any(map(networks.is_public, hosts)):
        yield "a rule without a host that is surely public"


def in_traefik(name: str, command: Sequence[str], texts: Mapping[str, str], ports: Collection[int]) -> Iterator[str]:
    settings = [Word(word.lstrip("-"), place(word) or name) for word in command if word != "traefik"]
    for file, text in texts.items():
        read = None
        with suppress(InvalidInput):
            read = entry.words_of(text, file) if file.endswith((".yml", ".yaml")) else None
        settings += _flat(read, "", file) if isinstance(read, dict) else [Word("settings that init can't read", file)]
    for setting in settings:
        if MARK.search(setting.partition("=")[0]) or not _OF_TRAEFIK.fullmatch(setting.lower()):
            yield f"{setting.where} has `{unmarked(setting.partition('=')[0])[:80]}`"
        elif (door := _FRONT_DOOR.fullmatch(setting.lower())) and int(door[1]) not in ports:
            yield f"{setting.where} has an entry point at port {door[1]}, which is not published to all"


def _flat(value: Any, key: str, where: str) -> list[Word]:
    if not isinstance(value, dict) or not value:
        return [Word(f"{key}={value if isinstance(value, str) else ''}", where)]
    return [line for name, each in value.items() for line in _flat(each, f"{key}.{name}".lstrip("."), place(name))]
