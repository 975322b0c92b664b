# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out how a service's image is made, and set what follows from it: the build, the user and the ports."""

from __future__ import annotations

import os
import posixpath
import re
from collections.abc import Sequence

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import commands, dockerfile, images, passwords, recipes, steps
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.choices import NONE
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.compose_file import listed
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import TARGET_PORT, Data, Draft, Project
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import joined, leaves, place
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.passwords import MARK
from ansible_collections.slipway.platform.plugins.module_utils._base import networks
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.writable import OF_THE_SYSTEM
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import containerfile, ignore, secrets

NAMES = ("Containerfile", "Dockerfile", "dockerfile")
_INTERPRETED = ("Python", "Node", "Ruby", "PHP")
_GRPC_SERVER = r"\bgrpc\.(?:(?:aio\.)?server|NewServer|Server)\(|ServerBuilder\s*\.forPort|MapGrpcService|@GrpcService"
_OWN_FOLDER = re.compile(
    r"(?!/(?:usr|usr/src|usr/local|var|opt|home)\Z|/(?:etc|tmp|bindings|(?:usr/(?:local/)?)?s?bin)(?:/|\Z))"
    r"(?:/[\w.-]+)+",
    re.ASCII,
)
"""A synced pod gets a copy of the whole folder. So it must be the application's, and not one of the system."""
_DEBUGGERS = (2345, 5005, 5678, 9003, 9229, 9230, 24678, 35729)


def image(draft: Draft, service: Data, web: Sequence[str]) -> None:
    """Read the Dockerfile, or write one. ``web``: the command of a Procfile."""
    folder, build = draft.project.folder, service["build"]
    file = file_of(draft.project, build)
    arguments = _arguments(draft, build.get("args", {}))
    if file:
        draft.project.used.add(file)
        draft.image = dockerfile.read(folder.text(file), file, build.get("target", ""), arguments)
        _settings(draft, build, file, arguments)
        _name_missing(draft, file)
    elif text := build.get("dockerfile_inline") or _recipe(draft, service, web):
        draft.image = dockerfile.read(text, "Containerfile", "", arguments)
    else:
        why = f"init has no recipe for {draft.source.language or 'its language'}"
        draft.ask("", "the Containerfile", f"is missing, and {why}", "one that installs the program and starts it")
    for name, value in draft.image.variables.items():
        draft.project.hidden.learn(name, value)
    _check_context(draft, joined(build["context"], ".env"))


def file_of(project: Project, build: Data) -> str:
    """Return the Dockerfile of a `build`, or ""."""
    if "dockerfile" in build:
        return joined(build["context"], build["dockerfile"])
    return project.folder.first(build["context"], *(NAMES[:1] if project.choices.dockerfile == NONE else NAMES))


def _settings(draft: Draft, build: Data, file: str, arguments: dict[str, str]) -> None:
    inside, target = posixpath.relpath(f"/{file}", f"/{draft.folder}"), build.get("target", "")
    if leaves(posixpath.relpath(f"/{file}", f"/{build['context']}")):
        hint = "move it into the context, and name it there"
        raise InvalidInput(f"{place(build.get('dockerfile'))}: {file} is outside the build's context; {hint}")
    is_usual = file == (draft.project.folder.first(draft.folder, *NAMES[:2]))
    context = posixpath.relpath(f"/{build['context']}", f"/{draft.folder}")
    settings: Data = {"context": "" if context == "." else context, "containerfile": "" if is_usual else inside}
    settings |= {"target": target, "args": arguments, "secrets": _secrets(draft, build)}
    draft.ours |= {"build": kept} if (kept := {key: value for key, value in settings.items() if value}) else {}


def _name_missing(draft: Draft, file: str) -> None:
    """Some Dockerfiles pack what a pipeline has compiled. A pattern may match nothing, but needs its folder."""
    context = draft.project.folder.root / draft.source.below
    fixed = {path: re.sub(r"[^/]*[*?\[].*", "", path) for path, _ in draft.image.placed}
    if missing := [path for path, start in fixed.items() if not os.path.lexists(context / start)]:
        why = f"copies {', '.join(missing[:4])}, which the folder lacks, so the build fails"
        draft.ask("", file, why, "a first stage that builds it, or a ready-made `image` in the container")


def _secrets(draft: Draft, build: Data) -> list[str]:
    items = [each if isinstance(each, dict) else {"source": each} for each in build.get("secrets", [])]
    given = [each.get("target") or each.get("source", "") for each in items]
    for name in filter(None, given):
        line = f"export {secrets.variable(name)}_FILE=FILE"
        draft.ask(place(name), f"the build's secret {name}", "its value comes from the run's environment", line)
    for name in [each for each in draft.image.secrets if each not in (*given, containerfile.PIP)]:
        line = f"metadata.slipway.build.secrets: [{name}], and export {secrets.variable(name)}_FILE=FILE"
        tell = draft.ask if draft.image.secrets[name] else draft.note
        tell(place(name), f"the build's secret {name}", "is mounted, but the build gets none", line)
    return list(dict.fromkeys(filter(None, given)))


def _recipe(draft: Draft, service: Data, web: Sequence[str]) -> str:
    given = _numbers(draft, service.get("ports") or service.get("expose")) or [(commands.port(web), "")]
    own = 0 if "PORT" in draft.source.asks_for else draft.source.port
    return recipes.write(draft, given[0][0] or own or recipes.PORT, bool(web or service.get("command")))


def _arguments(draft: Draft, given: Data) -> dict[str, str]:
    found = {}
    for name, value in given.items():
        if passwords.is_named(name, value or "?") or draft.project.hidden.are_in(value or ""):
            why = "is a password, which an argument would leave in the image"
            line = f"metadata.slipway.build.secrets: [{name}], and RUN --mount=type=secret,id={name},env={name}"
            draft.ask(place(name), f"build.args.{name}", why, line)
        elif value is None or MARK.search(value) or not re.fullmatch(r"[A-Za-z_]\w*", name, re.ASCII):
            draft.ask(
                place(name),
                f"build.args.{name}",
                "has no value",
                f"metadata.slipway.build.args: {{{name}: VALUE}}",
            )
        else:
            found[name] = value
    return found


def _check_context(draft: Draft, file: str) -> None:
    folder = draft.project.folder
    has_new_rules = any(name.endswith("ignore") for name in draft.files)
    may_be_copied = folder.is_shipped(file) and not has_new_rules
    if may_be_copied and not ignore.ignored(ignore.read(folder.path(draft.source.below)), ".env"):
        draft.ask("", file, "may get into the image, with its passwords", "the line .env in .dockerignore")


def sync(draft: Draft) -> None:
    """Name the folders that the program reads as they are copied, so that `watch` needs no build for them."""
    source, folder = draft.source, draft.project.folder
    is_compiled = "build" in source.scripts() or (source.language == "Node" and source.needs("typescript"))
    if source.language not in _INTERPRETED or is_compiled or images.known(draft.image.base).kind == images.PROXY:
        return
    mounted = [*draft.ours.get("writable", {}), *draft.container.get("volumes", {}), *draft.container.get("files", {})]
    for path, target in draft.image.copies.items():
        is_free = not any(f"{target}/".startswith(f"{each}/") for each in (*mounted, *OF_THE_SYSTEM))
        files = [] if set(path) & set("*?") else folder.below(joined(source.below, path))
        has_assets = any('"build"' in folder.glance(each) for each in files if each.endswith("/package.json"))
        if is_free and files and not has_assets and _OWN_FOLDER.fullmatch(target):
            local = posixpath.relpath(f"/{joined(source.below, path)}", f"/{draft.folder}")
            draft.ours.setdefault("sync", {})[local] = target


def user(draft: Draft, service: Data) -> None:
    name = service.get("user") or draft.image.user
    number = draft.image.uid(name) if name else images.known(draft.image.base).user
    if number and number != 65532:
        draft.ours["user"] = number
    elif name and number == 0:
        draft.note(place(name), "the user root", "is not possible, so the program runs as 65532")
    elif name and number is None:
        why = "has no known number, so the program runs as 65532; that matters if only its owner can read a file"
        draft.note(place(name), f"the user {name}", why, "metadata.slipway.user: NUMBER")


def _numbers(draft: Draft, given: Sequence[Data | str] | None) -> list[tuple[int, str]]:
    """Return the ports in the container, each with its protocol."""
    found = []
    for each in listed(list(given or ())):
        own = each if isinstance(each, dict) else {}
        text = f"{own.get('published')}:{own.get('target')}/{own.get('protocol', 'tcp')}" if own else str(each)
        parts = re.fullmatch(r"(?:(?:.*:)?([^:]*):)?([0-9]{1,5})(?:/(tcp|udp))?", text.lower())
        where = place(own.get("target") or each)
        if not parts or not 0 < int(parts[2]) < 65536:
            draft.ask(where, "the port", "is not a single, known number", "service.ports.NAME: {port: NUMBER}")
        elif int(parts[2]) in _DEBUGGERS and len(given or ()) > 1:
            draft.note(where, f"port {parts[2]}", "is that of a debugger", "./slipway local kubectl port-forward")
        else:
            found.append((int(parts[2]), (parts[3] or "tcp").upper()))
            draft.published += [parts[1]] if parts[1] else []
    return list(dict.fromkeys(found))


def exposed(draft: Draft) -> set[int]:
    """Return the ports that the image names."""
    return {int(number) for number in re.findall(r"\b[0-9]{1,5}\b", " ".join(draft.image.ports))}


def private_ports(service: Data) -> set[int]:
    """Return the container's ports that are published, but not surely to everybody."""
    return {number for port in listed(service.get("ports")) for number in _targets(port)} - open_ports(service)


def open_ports(service: Data) -> set[int]:
    """Return the container's ports that are published to everybody."""
    return {number for port in listed(service.get("ports")) if is_open(port) for number in _targets(port)}


def _targets(port: Data | str) -> range:
    numbers = re.search(r"\b([0-9]{1,5})(?:-([0-9]{1,5}))?(?:/\w+)?\Z", _as_text(port))
    return range(int(numbers[1]), int(numbers[2] or numbers[1]) + 1) if numbers else range(0)


def is_open(port: Data | str) -> bool:
    """Tell whether a port is published on all addresses, or on a public one."""
    address = ":".join(_as_text(port).split(":")[:-2])
    return not address or networks.is_public(address)


def _as_text(port: Data | str) -> str:
    return f"{port.get('host_ip', '')}::{port.get('target')}" if isinstance(port, dict) else str(port)


def ports(draft: Draft, service: Data, command: Sequence[str], serves: bool) -> None:
    """``serves``: it gets requests from outside, whether or not a port is published."""
    published, internal = (_numbers(draft, service.get(key)) for key in ("ports", "expose"))
    is_unknown = bool(service.get("ports")) and not published
    draft.routed = serves or is_unknown or any(protocol == "TCP" for _, protocol in published)
    variable = {**draft.image.variables, **service.get("environment", {})}.get("PORT") or ""
    is_told = "PORT" in draft.source.reads or "PORT" in " ".join(command)
    said = commands.port(command) or commands.port([f"PORT={variable}"])
    labelled = re.findall(r"loadbalancer\.server\.port\W{1,4}([1-9][0-9]{1,3})\b", repr(service.get("labels")))
    private, expected = private_ports(service), {said} if said else exposed(draft)
    published.sort(key=lambda each: (each[0] in private, each[0] not in expected))
    named = [*((int(port), "TCP") for port in labelled), *published, *internal]
    found = named or _unnamed(draft, service, command, said)
    draft.listens = sorted(dict.fromkeys(found), key=lambda each: (each[1] != "TCP", each[0] in (22, 443, 8443)))
    draft.routed = draft.routed and any(protocol == "TCP" for _, protocol in found)
    if draft.routed and is_told and not variable:
        draft.variables["PORT"] = str(draft.listens[0][0])
    _about_ports(draft, published)


def _unnamed(draft: Draft, service: Data, command: Sequence[str], said: int) -> list[tuple[int, str]]:
    """Return the ports if compose names none. ``said``: that of the command."""
    of_image = _numbers(draft, draft.image.ports) if draft.routed or not service.get("command") else []
    if not draft.routed and not of_image:
        return []
    if said or of_image:
        return [(said, "TCP")] if said else of_image
    if "PORT" in draft.source.asks_for or "PORT" in " ".join(command):
        return [(recipes.PORT, "TCP")]
    in_script = commands.port(steps.reached(draft, command)[-1:])
    likely = in_script or images.known(draft.image.base).port or commands.usual_port(command) or draft.source.port
    draft.guess(TARGET_PORT, "the port", f"neither EXPOSE nor the command names it; {likely or recipes.PORT} is likely")
    return [(likely or recipes.PORT, "TCP")]


def _about_ports(draft: Draft, published: Sequence[tuple[int, str]]) -> None:
    if draft.routed and len(draft.listens) > 1:
        draft.guess(TARGET_PORT, "the port", f"of several ports, {draft.listens[0][0]} seems to serve the pages")
    for port, _ in [each for each in draft.listens[1:] if each in published]:
        draft.note(draft.name, f"port {port}", "only the first gets a route", "./slipway local kubectl port-forward")
    if draft.routed and (file := draft.source.file_with(_GRPC_SERVER)):
        why = "starts a server for gRPC, but the route speaks HTTP/1.1 to its port"
        draft.ask("", file, why, "protocol: grpc in the params of the route to that server's port")
    if draft.listens and (port := draft.listens[0][0]) < 1024:
        line = "a port from 1024 on, in the program and as targetPort"
        draft.note(draft.name, f"port {port}", "only root may open it in some clusters", line)
