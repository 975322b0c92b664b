# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give a route to the application's front alone, and ask before anything becomes more public than it was."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import building, commands, compose, images, preferred, proxies
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.compose_file import listed
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.declared import PRIMARY
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import SLIPWAY, Data, Draft, lines, route_to
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Folder, leaves, place
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.passwords import MARK, unmarked
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.service import Group
from ansible_collections.slipway.platform.plugins.module_utils._base.switches import is_off, is_on
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.questions import Answer, Topic

_FRONTS = (r"front(?:end)?|client|ui|www|site", r"web(?:app)?|app(?:lication)?", r"api|back(?:end)?|server")
"""The usual names of a front, the likeliest first."""
_SETTINGS = re.compile(r"(?i).*(?:\.conf(?:\.\w+)?|\.template|\.cfg|caddyfile[\w.]*|(?:traefik|envoy)[^/]*\.\w+)")
_OF_TLS = re.compile(r".*\.(?:pem|crt|key|html|log|sock|ico|txt)|.*acme\.json")
_FOLDER_OF_SETTINGS = re.compile(r"/etc/(?:nginx(?:/conf\.d|/templates|/sites-\w+)?|caddy|traefik)/?")
_OF_A_PROXY = re.compile(r"(?i)(?:.*/)?(?:[^/]*nginx[^/]*\.conf[\w.]*|nginx/.*\.conf|caddyfile)")
_INGRESS = re.compile(r"(?m)^kind: (?:Ingress|HTTPRoute)")
_GETS_CERTIFICATES = ("certbot", "acme-companion")
_STARTS_NGINX = re.compile(r"(?:nginx(?:-debug)? -g daemon off;)?")
_NOT_OPEN = "publishes it only on the machine itself, in a private network, or at an unknown address"
_LOGIN_BY_HEADER = re.compile(
    r"(?i)AUTH_?(?:PROXY|HEADER)|(?:PROXY|HEADER|FORWARD)_?AUTH|REMOTE_?USER|TRUSTED_\w*(?:USER|EMAIL)_HEADER",
)
_NAME_HEADER = re.compile(r"(?i)(?:HTTP_|X-)?(?:[\w-]*[_-])?(?:user(?:name)?|email)")
_LOGIN = Answer("Only people with the company's login (needs slipway_login)", lines((*SLIPWAY, "login"), []))
_NOBODY = Answer("No", do="remove the resources of the types dns and route, and change each variable that names them")
_QUESTION = "May anyone on the internet reach {}?"


@dataclass(frozen=True)
class Proxy:
    """A proxy that the gateway replaces. ``texts``: its settings by file; "" for one that can't be read.

    ``program``: the name of its image.
    """

    name: str
    service: Data
    texts: dict[str, str]
    program: str

    def passes_to(self, name: str, service: Data) -> bool:
        """Its settings tell, or the labels that it reads. Without both, `depends_on` does."""
        tags = [*proxies.labels(service), *service.get("environment", {})]
        if re.search(r"routers\.[\w${}-]+\.rule|frontend\.rule|VIRTUAL_HOST", repr(tags)):
            return True
        if any(self.texts.values()):
            named = re.compile(rf"(?://|\s){re.escape(name)}(?::[\d$]|[;/])")
            if any(map(named.search, self.texts.values())):
                return True
        return name in (self.service.get("depends_on") or self.service.get("links") or [])


def proxy(folder: Folder, name: str, application: compose.Application, image: str) -> Proxy:
    service = (application.services | application.inactive)[name]
    configs = [application.data.get("configs", {}).get(item.get("source"), {}) for item in service.get("configs", [])]
    mounted = [item["source"] for item in service.get("volumes", []) if item["type"] == "bind"]
    named = [*mounted, *(config["file"] for config in configs if "file" in config)]
    texts = {f"a config of {name}": config["content"] for config in configs if "content" in config}
    for path in [*named, *([service["build"]["context"]] if "build" in service else [])]:
        is_readable = not leaves(path) and not MARK.search(path)
        if _SETTINGS.fullmatch(path) or (is_readable and folder.is_file(path) and not _OF_TLS.fullmatch(path)):
            texts[path] = folder.glance(path) if is_readable else ""
        elif is_readable:
            texts |= {file: folder.glance(file) for file in folder.below(path) if _SETTINGS.fullmatch(file)}
    return Proxy(name, service, texts | dict.fromkeys(_unread_folders(service, texts), ""), images.name_of(image))


def _unread_folders(service: Data, texts: dict[str, str]) -> Iterator[str]:
    for item in service.get("volumes", []):
        source = item["source"] if item["type"] == "bind" else ""
        is_read = source and any(f"{file}/".startswith(f"{source}/") or source == "." for file in texts)
        if _FOLDER_OF_SETTINGS.fullmatch(item.get("target", "")) and not is_read:
            yield item["target"]


def is_sideline(name: str, service: Data) -> bool:
    """Tell whether a service may be an admin's tool: it has a command of its own, and no sign of being the front."""
    has_command = service.get("command") or service.get("entrypoint")
    return bool(has_command) and PRIMARY not in service and _by_name(name) == len(_FRONTS)


def takes_requests(name: str, service: Data) -> bool:
    """Behind a proxy, a front needs to name no port."""
    if service.get("ports") or service.get("expose") or PRIMARY in service:
        return True
    command = listed(service.get("command"))
    return _by_name(name) < len(_FRONTS) and bool(not command or commands.port(command) or commands.usual_port(command))


def choose(groups: Sequence[Group], removed: Sequence[Proxy]) -> None:
    """Keep the route of one service. A published port often served only a developer's own machine."""
    has_source = any(group.draft.source.below for group in groups)
    candidates = [group for group in groups if group.draft.routed]
    likely = [group for group in candidates if _may_be_front(group, has_source)]
    programs = {group: program for group in likely if (program := _program_beside(group, groups))}
    fronts = [group for group in likely if group not in programs]
    front = min(fronts, key=lambda group: _rank(group, groups), default=None)
    for group in candidates:
        if group is not front:
            _close(group, is_likely=group in likely and not _is_private(group))
    if front and len(fronts) > 1:
        front.draft.guess(("resources", "web"), "the route", f"{front.name} seems to be the application's front")
    if front:
        _ask_who(front, removed, has_rivals=len(fronts) > 1)
        return
    for program in [program for program in programs.values() if program.draft.listens]:
        offer_route(program.draft, f"{place(program.name)} seems to be the front, but publishes no port")


def doubt(group: Group) -> None:
    """An unknown image beside a program that nothing builds may be that program, or only a tool of its developers."""
    draft, image = group.draft, group.main["image"]
    if images.known(image).kind or image in draft.project.published:
        return
    why = "runs as it is, and the folder's own program is not built"
    draft.ask(place(image), image, why, f"remove score.yaml, and repeat with --skip {group.name}, to build that")
    if draft.routed:
        draft.routed = False
        offer_route(draft, f"{place(image)} runs the image {image}, and nothing shows that it is the folder's program")


def _program_beside(group: Group, groups: Sequence[Group]) -> Group | None:
    """Return the service that runs the image's real program, if this one is only a sideline of it."""
    if "build" not in group.main or not is_sideline(group.name, group.main):
        return None
    alike = [other for other in groups if other.main.get("build") == group.main["build"]]
    return next((other for other in alike if not is_sideline(other.name, other.main)), None)


def _may_be_front(group: Group, has_source: bool) -> bool:
    """Beside a program that is built here, a ready-made image is one of its helpers."""
    if group.draft.source.below:
        return True
    return not has_source and not images.is_helper(group.main["image"])


def _by_name(name: str) -> int:
    words = re.split(r"[^a-z]+", name.lower())
    return next((rank for rank, names in enumerate(_FRONTS) if re.fullmatch(names, words[-1])), len(_FRONTS))


def _rank(group: Group, groups: Sequence[Group]) -> tuple[int, ...]:
    draft = group.draft
    is_called = any(group.name in other.main.get("depends_on", {}) for other in groups)
    has_other_port = draft.listens[0][0] not in building.exposed(draft)
    declared = (PRIMARY not in group.main, not group.serves)
    return (*declared, _is_private(group), _by_name(group.name), is_called, has_other_port)


def _is_private(group: Group) -> bool:
    """Tell whether only the machine itself or its private network reached the port that would get the route."""
    return group.draft.listens[0][0] in building.private_ports(group.main)


def _close(group: Group, is_likely: bool) -> None:
    """``is_likely``: browsers may need it, as they do the API behind a page."""
    draft, where = group.draft, place(group.name)
    draft.routed = False
    if is_likely:
        offer_route(draft, f"{where} makes it reachable, but only the application's front gets a route unasked")
    else:
        line = "./slipway local kubectl port-forward"
        draft.note(where, group.name, "gets no route, because it is not the application's front", line)


def offer_route(draft: Draft, evidence: str, port: str = "http", waiver: Data | None = None) -> None:
    route = {"resources": route_to(port), **(waiver or {})}
    answers = Answer("No, only other services call it"), Answer("Yes, anyone may", route)
    draft.question(Topic.EXPOSURE, _QUESTION.format(draft.name), evidence, *answers)


def _ask_who(front: Group, removed: Sequence[Proxy], has_rivals: bool) -> None:
    """The route needs no question only if all that stood before the program is known to have let everybody in."""
    draft: Draft = front.draft
    hosts = {host for host, peer in draft.project.peers.items() if peer is draft}
    reasons = [*draft.project.guards, *proxies.in_labels(front.main, [each.service for each in removed])]
    reasons += [doubt for each in removed if each.program not in _GETS_CERTIFICATES for doubt in _doubts(each, hosts)]
    reasons += _in_other_files(draft, {file for each in removed for file in each.texts})
    ports = listed(front.main.get("ports"))
    is_closed = _is_private(front) or (bool(ports) and not any(map(building.is_open, ports)))
    if is_closed and not front.serves:
        reasons.append(f"{place(front.name)} {_NOT_OPEN}")
    if has_rivals and not front.serves and is_sideline(front.name, front.main):
        reasons.append(f"{place(front.name)} has a command of its own, and nothing shows that it is the front")
    if reasons:
        ask_if_public(draft, reasons)


def ask_if_public(draft: Draft, reasons: Sequence[str], waiver: Data | None = None) -> None:
    """``waiver``: the lines that the team's own manifests need for an open route. These can have no login."""
    evidence = unmarked("; ".join(list(dict.fromkeys(reasons))[:4])) + "; the route is open to all"
    rebuilt = Answer("Only some people, or only some paths", do="check that in the program, or give the route a `path`")
    anyone = Answer("Yes; the program checks logins itself, or needs none", waiver or {})
    answers = [anyone, *([_LOGIN] if waiver is None else []), rebuilt, _NOBODY]
    draft.question(Topic.EXPOSURE, _QUESTION.format(draft.name), evidence, *answers)


def ask_about_headers(draft: Draft) -> None:
    """A program that takes the user's name from a header needs a proxy that checks it. That may be in no file."""
    settings = {name: value.lower() for name, value in draft.given.items() if _LOGIN_BY_HEADER.search(name)}
    switches = [name for name, value in settings.items() if is_on(value)]
    headers = [name for name, value in settings.items() if _NAME_HEADER.fullmatch(value)]
    is_switched_off = any(map(is_off, settings.values()))
    headers_in_use = [] if is_switched_off else headers
    names = switches or headers_in_use
    if draft.routed and names:
        evidence = f"{place(names[0]) or 'a file'} sets {names[0]}, and the route passes on the headers of any visitor"
        remove = Answer("Yes", do=f"switch {names[0]} off, and use the program's own login")
        fine = Answer("No, it checks who sent the header")
        draft.question(Topic.EXPOSURE, "Can a visitor log in by sending a header?", evidence, remove, fine)


def _doubts(removed: Proxy, hosts: set[str]) -> Iterator[str]:
    """``hosts``: the names of the program."""
    where, service = place(removed.name) or removed.name, removed.service
    texts = {file: text for file, text in removed.texts.items() if text}
    command = [*commands.split(service.get("entrypoint")), *commands.split(service.get("command"))]
    ports = building.open_ports(service)
    is_readable = texts and removed.program.startswith(("nginx", "caddy"))
    if not any(map(building.is_open, listed(service.get("ports")))):
        yield f"{where}: {removed.name} " + (_NOT_OPEN if service.get("ports") else "publishes no port")
    yield from (f"{file}, with rules of {removed.name}, can't be read" for file in sorted(removed.texts.keys() - texts))
    if removed.program == "traefik":
        yield from proxies.in_traefik(where, command, texts, ports)
        if service.get("env_file") or any(name.startswith("TRAEFIK_") for name in service.get("environment", {})):
            yield f"{where}: {removed.name} has settings in variables"
    elif not is_readable or not _STARTS_NGINX.fullmatch(" ".join(command)):
        yield f"{where}: init does not understand the settings of {removed.name}"
    else:
        yield from (proxies.in_caddy if removed.program == "caddy" else proxies.in_nginx)(texts, hosts, ports)


def _in_other_files(draft: Draft, read: set[str]) -> Iterator[str]:
    """A proxy on the machine, as with Dokku, or in a cluster has its settings in the folder, but is no service."""
    folder = draft.project.folder
    for file in folder.files:
        if file in read or preferred.is_for_development(file):
            continue
        if file.endswith((".yaml", ".yml")) and _INGRESS.search(folder.glance(file)):
            yield f"{file} has an Ingress or HTTPRoute, which is not read"
        elif _OF_A_PROXY.fullmatch(file) and not _is_in_the_image(draft, file):
            texts = {file: folder.glance(file)}
            if "reverse_proxy" in texts[file]:
                yield from proxies.in_caddy(texts, (), proxies.USUAL_PORTS)
            elif re.search(r"(?:proxy|uwsgi|fastcgi)_pass", texts[file]):
                yield from proxies.in_nginx(texts, (), proxies.USUAL_PORTS)


def _is_in_the_image(draft: Draft, file: str) -> bool:
    """Then the proxy still runs. That holds for the image of each service."""
    drafts = {draft, *draft.project.peers.values()}
    return any(posixpath.basename(file) in each.image.steps for each in drafts)
