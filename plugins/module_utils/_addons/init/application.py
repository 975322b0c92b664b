# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide what each part of an application becomes: a service, a process, a resource, a route or a note."""

from __future__ import annotations

import posixpath
import re
import shlex
from collections import Counter
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import (
    building,
    builds,
    commands,
    compose,
    connections,
    declarations,
    dockerfile,
    exposure,
    images,
    interpolation,
    keys,
    leftovers,
    losses,
    manifest_files,
    mounts,
    own_manifests,
    preferred,
    procfile,
    production,
    recipes,
    service,
    variables,
    workers,
)
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.choices import NONE
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.compose import Application
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.compose_file import listed
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.declared import PRIMARY, Declared
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Data, Draft, Note, Project, Server, label
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import joined, place
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.passwords import MARK, unmarked
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.service import Group
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.source import Source
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import one_of
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference

_Members = dict[str, Data]
"""The services of a compose file that share an image."""
_FIRST = ("web", "app", "api")
_OF_A_BUILD = ("context", "dockerfile", "target")
_OF_THE_MACHINE = ("host.docker.internal", "gateway.docker.internal", "host.containers.internal")
_WATCHES = "mounts the source and has no ports, so it is left out as a tool for development"
_RUNS_ONCE = "runs once from an image of its own, so it is left out; a service would repeat it"
_AS_A_STEP = "add it as metadata.slipway.migrate, or as a second container with before: {web: {ready: complete}}"
_FOR_A_SERVER = {
    images.PROXY: (
        "the gateway and a route take its place; routes serve no files",
        "",
    ),
    images.TOOL: ("is a tool for development, or the platform has one", "--keep NAME makes it a service"),
    images.SERVER: ("the platform has no such resource", "--keep NAME runs it as a service"),
    "skipped": ("is skipped", ""),
}


def describe(project: Project) -> list[Draft]:
    """Manifests describe production, so they come first, unless an option names another file."""
    choices, folder = project.choices, project.folder
    names_manifests = choices.manifests not in ("", NONE) or choices.values or choices.image or choices.main
    is_declined = choices.file or choices.profile or choices.manifests == NONE
    if names_manifests and is_declined:
        others = "--manifests none, --file or --profile"
        raise InvalidInput(f"--manifests PATH, --values, --image and --main do not go with {others}; choose one side")
    name = choices.name or label(folder.root.name)
    project.hidden.public |= {name, folder.root.name}
    is_built = builds.usual(project) or Source(folder, ".").language
    prefers_compose = compose.usual(folder) and not is_built and not names_manifests
    reads_manifests = not (is_declined or prefers_compose)
    draft = own_manifests.describe(project, name) if reads_manifests else None
    if names_manifests and not draft:
        raise InvalidInput("--image and --main choose in your manifests, but init has found none; add --manifests PATH")
    drafts = [draft] if draft else _translate(project)
    _tell_what_is_unused(project, drafts)
    return drafts


def _tell_what_is_unused(project: Project, drafts: Sequence[Draft]) -> None:
    stage = project.choices.by_service("stage").get("")
    if stage and all(each.ours.get("build", {}).get("target") != stage for each in drafts):
        raise InvalidInput(f"no Dockerfile that is built has the stage `{stage}`; correct --stage")
    builds.name_unused(project, matters=any(each.files or not each.source.below for each in drafts))
    if project.choices.manifests != NONE:
        manifest_files.name_unused(project)


def _translate(project: Project) -> list[Draft]:
    choices = project.choices
    declared = declarations.read(project, choices.file, bool(choices.profile))
    files = [file for file in choices.file if not declarations.is_one(file)]
    files = files or preferred.compose_files(project, declared.files[-1:] if declared.services else [])
    if choices.profile and not files:
        raise InvalidInput(f"{project.folder.root} has no compose file; name one by --file, or leave --profile out")
    found = compose.read(project.folder, files, choices.profile, project.hidden) if files else Application()
    for name in (*choices.keep, *choices.skip):
        one_of("service", name, {*found.services, *declared.services})
    found = declarations.joined(project, declared, found, [*choices.keep, *choices.skip])
    project.choices = replace(choices, keep=[*choices.keep, *declared.kept])
    if not choices.file:
        preferred.env_files(project, found.services)
    _learn(project, found)
    name = choices.name or label(MARK.sub("", found.data.get("name", "")) or project.folder.root.name)
    kinds = _kinds(project, found)
    groups = _groups(project, found, kinds, declared, name)
    builds.of_services(project, groups, name)
    project.absent = _absent(found, kinds) | declared.gone
    declarations.owner(declared, groups).declared = declared
    _prepare(project, found, kinds, groups)
    users = Counter(source for group in groups for source in mounts.named(group.main, *group.others.values()))
    for group in groups:
        declarations.connect(group)
        _connect(group, len(groups) == 1 or bool(group.declared.services))
        service.describe(group, found, users)
        declarations.finish(group)
        _make_safe(group)
    drafts = [group.draft for group in groups]
    workers.ask(drafts)
    for draft in drafts:
        mounts.check_sqlite(draft)
    _share(project, drafts)
    _share_keys(name, drafts)
    _notes(project, found, groups)
    return drafts


def _make_safe(group: Group) -> None:
    losses.withhold(group.draft)
    production.describe(group.draft)
    exposure.ask_about_headers(group.draft)
    leftovers.check(group)


def _has_program(project: Project) -> bool:
    """Tell whether the folder has a program that a compose file may lack. A proxy may serve a static site as it is."""
    return bool(builds.usual(project)) or Source(project.folder, ".").language not in ("", "static")


def _prepare(project: Project, found: Application, kinds: dict[str, str], groups: Sequence[Group]) -> None:
    """Find the images, the ports and the front, on which the variables of all services depend."""
    idle = {name: each for name, each in (found.services | found.inactive).items() if kinds.get(name, "inactive")}
    bases = {name: _base(project, each) for name, each in idle.items()}
    named = [name for name, image in bases.items() if images.known(image).kind == images.PROXY]
    removed = [exposure.proxy(project.folder, name, found, bases[name]) for name in named]
    proxies = [proxy for proxy in removed if kinds.get(proxy.name) == images.PROXY]
    for group in groups:
        group.serves = group.serves or _is_behind(group, proxies, groups)
        _prepare_group(group, has_compose=bool(found.services))
    if not any(group.draft.source.below or group.declared.services for group in groups) and _has_program(project):
        for group in groups:
            exposure.doubt(group)
    exposure.choose(groups, removed)


def _prepare_group(group: Group, has_compose: bool) -> None:
    _read_procfile(group)
    lacks_web = group.serves and not has_compose and _has_only_workers(group)
    group.serves = group.serves and not lacks_web
    declarations.prepare(group)
    service.prepare(group)
    if lacks_web and group.draft.listens and not (group.start or group.draft.routed):
        exposure.offer_route(group.draft, "the image names a port, but the Procfile has no process `web`")


def _base(project: Project, service: Data) -> str:
    """Return a service's image, or the one that its build begins with."""
    if "build" in service and not MARK.search(service["build"]["context"]):
        with suppress(InvalidInput):  # a service that is left out may have any file, also outside the folder
            return _built(project, service["build"]).base
    return str(service.get("image", ""))


def _built(project: Project, build: Data) -> dockerfile.Image:
    file = project.folder.first(build["context"], *([build["dockerfile"]] if "dockerfile" in build else building.NAMES))
    return dockerfile.read(project.folder.text(file), file, "", {}) if file else dockerfile.Image()


def _absent(found: Application, kinds: dict[str, str]) -> dict[str, str]:
    left_out = {name: each for name, each in found.services.items() if kinds[name] in _FOR_A_SERVER} | found.inactive
    hosts = {host: name for name, each in left_out.items() for host in _hosts(name, each)}
    return hosts | dict.fromkeys(_OF_THE_MACHINE, "the machine that ran Docker")


def _is_behind(group: Group, proxies: Sequence[exposure.Proxy], groups: Sequence[Group]) -> bool:
    """A proxy that names no service may pass to any."""
    reached = [other for other in groups if any(proxy.passes_to(other.name, other.main) for proxy in proxies)]
    return group in reached if reached else bool(proxies)


def _read_procfile(group: Group) -> None:
    draft = group.draft
    if draft.folder == draft.source.below and draft.source.first("Procfile"):
        path = joined(draft.folder, "Procfile")
        group.procfile = procfile.read(draft.project.folder.text(path), path)


def _has_only_workers(group: Group) -> bool:
    """`release` is no process that lasts, so it says nothing about what serves."""
    processes = group.procfile.keys() - {"release"}
    return bool(processes) and "web" not in processes


def _learn(project: Project, found: Application) -> None:
    """Remember each password before any text is carried over."""
    hidden = project.hidden
    hidden.public |= {project.folder.root.name, *(re.split("[./]", name)[0] for name in project.folder.files)}
    for name, each in {**found.services, **found.inactive}.items():
        given = each.get("environment", {}) | each.get("build", {}).get("args", {})
        for key, value in given.items():
            hidden.learn(key, value or "")
        for file in [item["path"] for item in each.get("env_file", []) if name in found.services]:
            if not MARK.search(file) and project.folder.has(file):
                given = interpolation.variables(project.folder, file, hidden) | given
        for command in (each.get("command"), each.get("entrypoint"), each.get("healthcheck", {}).get("test")):
            commands.learn(hidden, listed(command))
        names = [value for key, value in given.items() if re.search(r"_(?:USER(?:NAME)?|DB|DATABASE)\Z", key)]
        hidden.public |= {name, *names}


def _known(project: Project, name: str, each: Data) -> images.Known:
    """A build that only adds settings to a server or to a proxy counts as that. So does one that installs a tool."""
    if "build" not in each:
        return images.known(each.get("image", ""))
    image = _built(project, each["build"])
    known = images.known(image.base)
    for tool in [each for each in (known, images.known(name)) if each.kind == images.TOOL]:
        if image.base and not re.search(r"(?m)^(?:COPY|ADD) ", image.steps):
            return tool
    has_site = re.search(r"/html|/www|/srv|--from", image.steps)
    only_passes = known.kind == images.PROXY and each.get("depends_on") and not has_site
    return known if known.kind == images.RESOURCE or only_passes else images.UNKNOWN


def _kinds(project: Project, found: Application) -> dict[str, str]:
    """Return the kind of each service: "" for one of the application. Servers are added to the project."""
    kinds: dict[str, str] = {}
    choices = project.choices
    for name, each in found.services.items():
        if name not in choices.skip and not each.keys() & {"image", "build", "provider"}:
            raise InvalidInput(f"{place(name)}: {name} has neither `image` nor `build`; add one")
        known = images.UNKNOWN if name in (*choices.keep, *choices.skip) else _known(project, name, each)
        kinds[name] = "skipped" if name in choices.skip else images.SERVER if "provider" in each else known.kind
        if known.kind == images.RESOURCE:
            project.servers.append(_server(project, name, each, known, found))
    own = [name for name, kind in kinds.items() if kind in ("", images.BASE)]
    alone = [] if own else [name for name, kind in kinds.items() if kind == images.PROXY]
    return kinds | dict.fromkeys([*own, *alone], "")


def _hosts(name: str, each: Data) -> set[str]:
    networks = each["networks"].values() if isinstance(each.get("networks"), dict) else ()
    aliases = [alias for network in networks for alias in (network or {}).get("aliases", [])]
    return {name, *aliases, *filter(None, (each.get("container_name"), each.get("hostname")))}


def _server(project: Project, name: str, each: Data, known: images.Known, found: Application) -> Server:
    links = [link.partition(":") for other in found.services.values() for link in other.get("links", [])]
    hosts = _hosts(name, each) | {alias for target, _, alias in links if target == name and alias}
    settings, volumes = variables.of(each, found.values), each.get("volumes", [])
    secrets = tuple(posixpath.basename(value) for key, value in settings.items() if key.endswith("PASSWORD_FILE"))
    server = Server(name, known.type, hosts, {"type": known.type}, settings, secrets if known.type != "s3" else ())
    if known.type == "redis" and any(item.get("target", "").endswith("/data") for item in volumes):
        server.more["class"] = "persistent"
    _scripts(project, server, each, known)
    return server


def _scripts(project: Project, server: Server, each: Data, known: images.Known) -> None:
    name, volumes = server.name, each.get("volumes", [])
    scripts = [item for item in volumes if "initdb" in item.get("target", "") and item["type"] == "bind"]
    files = [file for item in scripts for file in project.folder.files if f"{file}/".startswith(f"{item['source']}/")]
    created = connections.extensions_in(map(project.folder.glance, files))
    if known.type == "postgres" and (names := sorted({known.extension, *created} - {""})):
        server.more["params"] = {"extensions": names}
    if scripts or "build" in each:
        why = "a resource runs no script at its start; only its extensions are carried over"
        once = "read them, and run them once by hand; as a migration, each release would repeat a DROP TABLE in them"
        project.notes.append(Note(place(name), f"the scripts of {name}", why, once, True))


def _build_of(project: Project, each: Data, found: Application, name: str) -> Data | None:
    """Return how a service is built: also if another service builds its image, or if the image is this folder's."""
    image = each.get("image", "")
    builders = [other for other in found.services.values() if "build" in other]
    others = [other["build"] for other in builders if image and other.get("image") == image]
    if "build" in each or others:
        return dict(each.get("build") or others[0])
    source = Source(project.folder, ".")
    names = (
        name,
        project.folder.root.name,
        recipes.module(source).partition(".")[0],
        source.package().get("name"),
    )
    can_build = source.language or source.first(*building.NAMES)
    if images.name_of(image) not in names or images.known(image).kind or not can_build:
        return None
    has_dockerfile = project.choices.named_dockerfile or source.first(*building.NAMES)
    is_published = "/" in image and not MARK.search(image)
    if is_published and not has_dockerfile and not builders and _keeps_files(project, image, found):
        why = "runs as it is, because a new Containerfile might keep the data beside its volumes"
        project.notes.append(Note(place(image), image, why, "--dockerfile FILE builds the folder"))
        project.published.add(image)
        return None
    why = "is named like this application, so the folder is built instead"
    project.notes.append(Note(place(image), image, why, f"image: {unmarked(image)} in the container"))
    return {"context": "."}


def _keeps_files(project: Project, image: str, found: Application) -> bool:
    draft = Draft(project, "", ".", Source(project.folder, ""))
    users = [user for user in found.services.values() if user.get("image") == image]
    return any(mounts.lasts(draft, item) for user in users for item in user.get("volumes", []))


def _groups(project: Project, found: Application, kinds: dict[str, str], declared: Declared, name: str) -> list[Group]:
    by_image: dict[tuple[str, ...], _Members] = {}
    for key, each in found.services.items():
        if not kinds[key]:
            build = _build_of(project, each, found, name)
            each |= {"build": build} if build else {}
            made = tuple(build.get(key, "") for key in _OF_A_BUILD) if build else (each["image"],)
            by_image.setdefault(made, {})[key] = each
        elif kinds[key] in _FOR_A_SERVER:
            why, instead = _FOR_A_SERVER[kinds[key]]
            is_needed = kinds[key] == images.SERVER
            existing = connections.existing(key, _variable_for(key, found))
            instead = instead.replace("NAME", key) + (f". {existing}" if is_needed else "")
            project.notes.append(Note(place(key), key, why, instead, is_needed))
    wanted = _wanted(project, found, declared, sorted(by_image.values(), key=_order))
    _check_images(project, wanted)
    members = [part for each in wanted for part in _apart(project, each)]
    # Fly and Kamal name the program themselves.
    groups = _beside_helpers(project, found, name, members) if not declared.services and _has_program(project) else []
    is_alone = len(groups) + len(members) == 1
    for each in members:
        first = min(each, key=partial(_rank, each))
        build = each[first].get("build", {})
        folder = _folder(build, first, list(map(_context, members)), [group.draft.folder for group in groups])
        own = name if is_alone or folder == "." else label(f"{project.choices.name}-{first}")
        draft = Draft(project, own, folder, Source(project.folder, build.get("context", "")))
        groups.append(_group(draft, first, each))
    return groups or [_whole_folder(project, found, name)]


def _variable_for(server: str, found: Application) -> str:
    """Return the first variable whose URL leads to a service, or ""."""
    hosts = _hosts(server, found.services[server])
    given = (pair for user in found.services.values() for pair in user.get("environment", {}).items())
    return next((variable for variable, value in given if connections.host_of(value or "") in hosts), "")


def _beside_helpers(project: Project, found: Application, name: str, members: Sequence[_Members]) -> list[Group]:
    """Return the folder's program if the compose file has only servers and tools for it. --keep adds to it."""
    helpers = {key: helper for of_image in members for key, helper in of_image.items()}
    are_helpers = all("build" not in helper and images.is_helper(helper["image"]) for helper in helpers.values())
    if not helpers or not are_helpers:
        return []
    group = _whole_folder(project, found, name)
    group.main["depends_on"] = {key: {} for key in helpers}
    for key in helpers:
        line = 'variables: {NAME: "${resources.RESOURCE.host}"}, for the resource of type service'
        group.draft.ask(place(key), key, "is a service of its own, which the program won't find at localhost", line)
    return [group]


def _order(members: _Members) -> tuple[bool, bool]:
    """The first image of a folder gets its name and its Procfile: one that serves, and has the usual Dockerfile."""
    file = next(iter(members.values())).get("build", {}).get("dockerfile", building.NAMES[0])
    return not any(each.get("ports") for each in members.values()), posixpath.basename(file) not in building.NAMES


def _check_images(project: Project, by_image: Sequence[_Members]) -> None:
    """Refuse an image that could be anything. The only one, with a published port, is the application."""
    unknown: dict[str, str] = {}
    for members in [members for members in by_image if not _context(members)]:
        name = next(iter(members))
        image = members[name]["image"]
        try:
            Reference.familiar(image)
        except InvalidInput:
            found = MARK.search(image)
            what = f"needs the variable {found[1]}; set it in .env" if found else "is no valid name"
            raise InvalidInput(f"{place(image)}: the image of {name} {what}") from None
        is_application = len(by_image) == 1 and any(each.get("ports") for each in members.values())
        is_known = images.known(image).kind or image in project.published
        if not is_application and not is_known and members.keys().isdisjoint(project.choices.keep):
            unknown[name] = image
    if unknown:
        raise InvalidInput("\n".join(_about_unknown(name, image) for name, image in unknown.items()))


def _about_unknown(name: str, image: str) -> str:
    ways = f"add --keep {name} to run it as a service of its own, or --skip {name} to leave it out"
    return f"{place(image)}: {name} has the unknown image {image}, and no `build`; {ways}"


def _apart(project: Project, members: _Members) -> list[_Members]:
    """A process gets no requests. So each further member with ports is a service, if it has a Dockerfile to share."""
    build = next(iter(members.values())).get("build", {"context": "", "dockerfile": "ready-made"})
    main = min(members, key=partial(_rank, members))
    serving = [name for name, each in members.items() if each.get("ports") and name != main]
    own = serving if "dockerfile" in build or project.folder.first(build["context"], *building.NAMES) else []
    return [{name: each for name, each in members.items() if name not in own}, *({name: members[name]} for name in own)]


def _context(members: _Members) -> str:
    return str(next(iter(members.values())).get("build", {}).get("context", ""))


def _wanted(project: Project, found: Application, declared: Declared, by_image: Sequence[_Members]) -> list[_Members]:
    """Leave out an image of one-time steps, and a further one that only watches its source, as for assets."""
    ending = set(filter(found.awaits_end_of, found.services)).difference(project.choices.keep)
    lasting = [members for members in by_image if not ending.issuperset(members)] or by_image
    wanted: list[_Members] = []
    for members in by_image:
        context = _context(members)
        watches = all(context in mounts.named(each) and not each.get("ports") for each in members.values())
        if members not in lasting:
            ways = f"{_AS_A_STEP}; that one runs at each start of a pod"
            for name in members:
                declared.ask_for_process(name, f"{place(name)} {_RUNS_ONCE}", ways)
        elif watches and context in map(_context, wanted):
            for name in members:
                declared.ask_for_process(name, f"{place(name)} {_WATCHES}")
        else:
            wanted.append(members)
    return wanted


def _folder(build: Data, name: str, contexts: Sequence[str], taken: Sequence[str]) -> str:
    """Return the folder for score.yaml. Services with one context each take that of their Dockerfile, or a new one."""
    context = build.get("context", "")
    beside = joined(context, posixpath.dirname(build.get("dockerfile", "")))
    wanted = [beside] if contexts.count(context) > 1 else [context]
    new = [joined(context, f"{label(name)}{end}") for end in ("", "-service")]
    alone = ["."] if len(contexts) == 1 else []
    free = (each for each in (*(wanted if context else alone), *new) if each not in taken)
    return next((each for each in free if each == context or each not in contexts), new[-1])


def _rank(members: _Members, name: str) -> tuple[bool, ...]:
    each = members[name]
    is_program = exposure.takes_requests(name, each) and not exposure.is_sideline(name, each)
    by_ports = (not each.get("ports"), not each.get("ports") and not each.get("expose"))
    return (PRIMARY not in each, not is_program, *by_ports, "migrat" in name, name not in _FIRST)


def _group(draft: Draft, first: str, members: _Members) -> Group:
    main, below = members[first], draft.source.below
    if below and not draft.project.folder.is_folder(below):
        raise InvalidInput(f"{place(below)}: the context {unmarked(below)} of {first} is no folder here; correct it")
    if not below:
        draft.container["image"], draft.image = main["image"], dockerfile.Image(main["image"])
    draft.project.peers |= dict.fromkeys(_hosts(first, main), draft)
    return Group(draft, main, {key: each for key, each in members.items() if key != first}, name=first)


def _whole_folder(project: Project, found: Application, name: str) -> Group:
    """The application is the folder itself. A compose file, if any, has only its servers."""
    source = Source(project.folder, ".")
    builds.require_a_program(project, [name])
    build = builds.of_folder(project, name)
    if not (source.language or "dockerfile" in build or source.first("Procfile")):
        more = f", or choose a profile of {', '.join(found.inactive)} by --profile" if found.inactive else ""
        raise InvalidInput(
            f"{project.folder.root} has no application that init knows: none in a compose file, no Dockerfile, no "
            f"Procfile, and no source in Python, Node, Go, Java or HTML. Add a Dockerfile{more}",
        )
    draft = Draft(project, name, ".", source)
    databases = [each for each in project.servers if each.type in ("postgres", "mysql")]
    if len({each.type for each in databases}) > 1:  # such a file offers a choice
        for each in [each for each in databases if each.type == "mysql"]:
            project.servers.remove(each)
            draft.note(
                place(each.name),
                each.name,
                "the program gets PostgreSQL",
                "--skip with that service, for MySQL",
            )
    if not found.services:
        project.servers += connections.needed(draft)
    return Group(draft, {"build": build}, serves=True)


def _connect(group: Group, alone: bool) -> None:
    draft, members = group.draft, [group.main, *group.others.values()]
    links = [link.partition(":")[0] for each in members for link in each.get("links", [])]
    needed = [*(name for each in members for name in each.get("depends_on", {})), *links]
    for server in draft.project.servers:
        if alone or not group.name or server.name in needed:  # only the folder itself has no name
            draft.use(server)
    for name in needed:
        peer = draft.project.peers.get(name, draft)
        if peer is not draft and peer.listens:
            draft.call(peer)
        elif peer is not draft:
            draft.note(
                place(name) or draft.name,
                f"depends_on {name}",
                "services start together",
                "a retry in the program",
            )


def _share(project: Project, drafts: Sequence[Draft]) -> None:
    for server in project.servers:
        users = [each for each in drafts if each.uses(server)]
        if len(users) > 1:
            server.more["id"] = label(f"{project.folder.root.name}-{server.name}", 40)
        if server.type == "redis" and any("processes" in each.ours for each in users):
            server.more["class"] = "persistent"  # it holds their queue
        if users:
            why = f"becomes a resource of type {server.type}: empty, with the platform's version, settings and login"
            why = why if server.hosts else f"is a resource of type {server.type}, because {server.origin} asks for one"
            load = f"./slipway local load {users[0].name} --file DUMP" if server.type == "postgres" else ""
            project.notes.append(Note(place(server.name) or users[0].name, server.name, why, load))
        else:
            line = f"resources.{label(server.name)}: {{type: {server.type}}}"
            project.notes.append(Note(place(server.name), server.name, "no service names it", line, matters=True))


def _share_keys(application: str, drafts: Sequence[Draft]) -> None:
    """Services with a key of the same name check each other's signatures."""
    keys = [(name, each) for draft in drafts for name, each in draft.resources.items() if each == {"type": "secret"}]
    counts = Counter(name for name, _ in keys)
    for name, each in keys:
        each |= {"id": label(f"{application}-{name}", 60)} if counts[name] > 1 else {}


def _notes(project: Project, found: Application, groups: Sequence[Group]) -> None:
    members = [each for group in groups for each in (group.main, *group.others.values())]
    for where, key, reason in (*keys.left(found.data, "/"), *keys.left(members)):
        if where:  # a key without a place is init's own translation
            project.notes.append(Note(where, key, reason.why, reason.instead, reason.matters))
    for name, each in found.inactive.items():
        project.notes.append(Note(place(name), name, "its profile is not chosen", f"--profile {each['profiles'][0]}"))
    for file in [each for each in found.files if ".override." in each and not project.choices.file]:
        why = "is merged, as Compose does; it may be meant for development"
        project.notes.append(Note("", file, why, f"--file {shlex.quote(found.files[0])} leaves it out"))
    _unread(project, found, members)


def _unread(project: Project, found: Application, members: Sequence[Data]) -> None:
    unread = [each for each in project.folder.files if each not in found.files]
    if others := [each for each in unread if re.fullmatch(r".*compose[^/]*(?:/[^/]*)?\.ya?ml", each)]:
        project.notes.append(Note("", ", ".join(others), "not read", "--file FILE takes another compose file"))
    if not any("env_file" in each for each in members) and ".env" in unread:
        why = "may be for development, so the program does not get its variables"
        line = "each one that production needs under `variables` or metadata.slipway.secrets"
        project.notes.append(Note("", ".env", why, line))
