# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the file that describes production, and join it with the others. A declaration outranks a guess.

Fly and Kamal describe the program completely, so a compose file beside them only adds its servers. app.json has no
commands, so it only adds to what the other files say.
"""

from __future__ import annotations

import posixpath
import re
import shlex
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import (
    app_json,
    commands,
    connections,
    fly,
    images,
    kamal,
    needs,
    preferred,
    prisma,
)
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.compose import Application
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.connections import escaped
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.declared import Declared
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import CONTAINER, Data, Draft, Note, Project, label
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import place
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.passwords import MARK
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.service import Group
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput

_OWN_URL = re.compile(r"(?:NEXT_PUBLIC_)?(?:APP|APPLICATION|BASE|SITE|PUBLIC|ROOT|(?:NEXT|BETTER_)?AUTH)_URL|ORIGIN")
_OWN_HOST = re.compile(r"(?:APP|APPLICATION|PHX|CANONICAL)_(?:HOST|DOMAIN)")
_OF_ONE_FOLDER = re.compile(r"(?:.*/)?(?:fly[^/]*\.toml|config/deploy(?:\.[\w-]+)?\.yml|heroku\.yml|render\.yaml)")


def is_one(file: str) -> bool:
    return file.endswith(".toml") or (kamal.is_named(file) and "config" in file.split("/"))


def read(project: Project, files: Sequence[str], wants_compose: bool) -> Declared:
    """``files``: those of the option --file. ``wants_compose``: another option names a part of a compose file."""
    folder, chosen = project.folder, list(filter(is_one, files))
    if chosen[1:]:
        raise InvalidInput(f"--file names both {chosen[0]} and {chosen[1]}; name one of them")
    # Rails writes a deploy.yml for every application, but a fly.toml shows a decision.
    usual = "" if files or wants_compose else folder.first(".", *preferred.FLY, fly.NAME) or kamal.usual(folder)
    if file := next(iter(chosen), usual):
        result = fly.read(folder, file) if file.endswith(".toml") else kamal.read(project, file)
    else:
        result = app_json.read(folder) if app_json.is_in(folder) else Declared()
    project.secrets, project.tests, project.guards = result.secrets, result.tests, result.guards
    project.notes += [*result.notes, *_unread(project, result)]
    return result


def _unread(project: Project, result: Declared) -> list[Note]:
    notes = []
    for file in filter(_OF_ONE_FOLDER.fullmatch, project.folder.files):
        below = posixpath.dirname(file).removesuffix("config").rstrip("/")
        if file in result.files or (file == kamal.NAME and not kamal.usual(project.folder)):
            continue
        way = f"run init on the folder {below}" if below else f"--file {shlex.quote(file)}" if is_one(file) else ""
        notes.append(Note("", file, "is not read, though it may describe production", way, not result.services))
    if result.services and app_json.is_in(project.folder):
        notes.append(Note("", app_json.NAME, f"is not read, because {result.files[0]} comes first"))
    return notes


def joined(project: Project, declared: Declared, composed: Application, keep: Sequence[str]) -> Application:
    """Return the declared services, with the servers of the compose file that they lack."""
    if not declared.services:
        return composed
    services = dict(declared.services)
    present = {_kind(service) for service in services.values()}
    for name, service in composed.services.items():
        known = images.known(service.get("image", ""))
        if name in services:
            continue
        if name in keep or (known.kind in (images.RESOURCE, images.SERVER) and _kind(service) not in present):
            services[name] = service
            present |= {_kind(service)} & {"database"}  # a file with two kinds offers a choice
        elif not known.kind or known.kind == images.BASE:
            _left_out(project, declared, name, service)
    if composed.files:
        why = f"gives only its servers, because {declared.files[0]} describes production"
        option = f"--file {shlex.quote(composed.files[0])} reads it instead"
        project.notes.append(Note("", ", ".join(composed.files), why, option))
    data = {key: value for key, value in composed.data.items() if key in ("name", "secrets", "configs")}
    data["configs"] = data.get("configs", {}) | declared.configs
    return replace(composed, data=data, services=services, files=[*declared.files, *composed.files])


def _kind(service: Data) -> str:
    known = images.known(service.get("image", ""))
    return "database" if known.type in connections.DATABASES else known.type or images.name_of(service.get("image", ""))


def _left_out(project: Project, declared: Declared, name: str, service: Data) -> None:
    """A service with ports, built from the same folder, is the declared program under another name."""
    is_same = service.get("build", {}).get("context") == "." and service.get("ports")
    if is_same or _is_declared(declared, service.get("command")) or "migrat" in name:
        project.notes.append(Note(place(name), name, f"{declared.files[0]} takes its place"))
    else:
        declared.ask_for_process(name, f"{place(name)} has it, but {declared.files[0]} does not")


def _is_declared(declared: Declared, command: str | Sequence[str] | None) -> bool:
    with suppress(ValueError):
        words = shlex.split(command) if isinstance(command, str) else command
        return bool(words) and words in [commands.split(other.get("command")) for other in declared.services.values()]
    return False


def owner(declared: Declared, groups: Sequence[Group]) -> Group:
    """Return the service that the declaration is about."""
    if first := next(iter(declared.services), None):
        return next((group for group in groups if first in (group.name, *group.others)), groups[0])
    built = [group for group in groups if group.draft.source.below]
    return next((group for group in built if group.draft.source.below == "."), (built or groups)[0])


def prepare(group: Group) -> None:
    """Add to a service, before its image and its ports are known."""
    draft, main, declared = group.draft, group.main, group.declared
    group.serves = group.serves or declared.serves
    for name, line in list(group.procfile.items()):
        if _is_declared(declared, line) or (name == "release" and "migrate" in declared.services):
            draft.note(line.where, name, f"{declared.files[0]} has this process, too")
            del group.procfile[name]
    given = main.get("environment", {})
    added = declared.additions.get("environment", {})
    for name, value in added.items():
        draft.project.hidden.learn(name, value)
        if name in given and given[name] != value:
            draft.note(place(name), name, "the compose file sets it, too, and comes first")
    for member in (main, *group.others.values()) if added else ():
        member["environment"] = added | member.get("environment", {})
    if "healthcheck" in declared.additions:
        main.setdefault("healthcheck", declared.additions["healthcheck"])


def connect(group: Group) -> None:
    """Set the variables that lead to resources, and to the service itself."""
    draft, declared = group.draft, group.declared
    for server in connections.needed(draft) if declared.services and draft.source.below else ():
        if not needs.server_like(draft.project, server.type):
            draft.project.servers.append(server)
    schema = prisma.read(draft.source)
    of_prisma = prisma.need(draft, schema) if schema else None
    for need in filter(None, (of_prisma, *declared.needs)):
        needs.meet(group, need)
    if schema and schema.provider == "sqlite":
        needs.sqlite(group, schema)
    for name in sorted(declared.generated):
        needs.settle(group, name, f"${{resources.{draft.resource(name, {'type': 'secret'})}.value}}")
    for name, value in list(group.main.get("environment", {}).items()) if declared.files and draft.routed else ():
        if own := _own_address(draft, declared, name, value or ""):
            needs.settle(group, name, own)
    if declared.migration:
        where = place(declared.migration)
        commands.migrate(draft, commands.of_line(declared.migration, where), where)


def _own_address(draft: Draft, declared: Declared, name: str, value: str) -> str:
    """Each environment has another host name, so the former one must not stay."""
    is_open = MARK.fullmatch(value) or value.rstrip("/").endswith(".herokuapp.com")
    if is_open and name == "PORT":
        return str(draft.listens[0][0])
    if is_open and (_OWN_URL.fullmatch(name) or _OWN_HOST.fullmatch(name)):
        draft.guess((*CONTAINER, "variables", name), name, "by its name, it is the service's own address")
        return "${resources.dns.url}" if _OWN_URL.fullmatch(name) else "${resources.dns.host}"
    hosts = "|".join(map(re.escape, sorted(declared.hosts))) or "(?!)"
    former = re.compile(rf"(?<![\w.@/-])(https?://)?(?:{hosts})(?![\w.:-])")
    if MARK.search(value) or not former.search(value) or draft.project.hidden.are_in(value) or "MAIL" in name:
        return ""
    return former.sub(lambda host: f"${{resources.dns.{'url' if host[1] else 'host'}}}", escaped(value))


def finish(group: Group) -> None:
    """Add what refers to the processes of a described service, and the open questions."""
    draft, declared = group.draft, group.declared
    draft.lasting |= declared.lasting
    for name, scale in declared.scales.items():
        process = draft.ours.get("processes", {}).get(label(name, 20))
        if name != "web" and process is None:
            if scale.replicas != 0 and name != "release":
                declared.ask_for_process(name, f"{name.where} counts it, but no Procfile has its command")
            continue
        counted, container = (draft.item, draft.container) if name == "web" else (process, process)
        if scale.memory:
            container.setdefault("resources", {}).setdefault("limits", {})["memory"] = scale.memory
        if name == "web" and scale.replicas and draft.has("volume"):
            draft.note(name.where, "quantity", "a volume limits the service to one pod")
        elif scale.replicas or (scale.replicas == 0 and name != "web"):
            counted["replicas"] = scale.replicas
    for number, (schedule, line) in enumerate(declared.jobs, 1):
        job = {"schedule": schedule, "command": commands.carried(draft, commands.of_line(line, line.where))}
        draft.ours.setdefault("cron", {})[f"job-{number}"] = job | ({"volumes": False} if draft.has("volume") else {})
    if "migrate" in draft.ours and declared.services and not connections.has_database(draft):
        why = "is declared, but no file names its database"
        draft.ask("", "the migration", why, "resources.db: {type: postgres}, and its `uri` in a variable")
    for question in declared.questions:
        draft.question(question.topic, question.text, question.evidence, *question.answers)
