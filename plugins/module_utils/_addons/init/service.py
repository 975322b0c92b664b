# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe one service: the compose services that share an image, and the processes of its Procfile."""

from __future__ import annotations

import posixpath
import re
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import (
    building,
    commands,
    compose,
    mounts,
    prisma,
    running,
    steps,
    variables,
)
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.declared import Declared
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import SLIPWAY, Data, Draft, label
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Word, place
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import values as rules
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.questions import Answer, Topic

_SCHEDULER = re.compile(r"celery.*beat\b|\bclock\b")
_CRON = re.compile(r"(?:\A|[\s/])(?:crond?|supercronic)(?:\s|\Z)|\bwhile\b.*\bsleep [0-9]{2}")
_CONSOLE = re.compile(r"(?:.*\s)?(?:shell|console|tinker|bash|sh)")
_RESERVED = ("web", "migrate", "run", "next")
_OF_A_PROCESS = ("user", "tmpfs", "configs", "secrets", "annotations")


@dataclass(eq=False)
class Group:
    """``main``: a service of a compose file. ``others``: those with its image. ``serves``: it needs a route.

    ``declared``: from the files of other platforms, if they are about this service.
    """

    draft: Draft
    main: Data
    others: dict[str, Data] = field(default_factory=dict)
    procfile: dict[str, Word] = field(default_factory=dict)
    serves: bool = False
    start: list[str] = field(default_factory=list)
    name: str = ""
    declared: Declared = field(default_factory=Declared)


def prepare(group: Group) -> None:
    """Find the image and the ports, which other services must know."""
    draft, main = group.draft, group.main
    first = "web" if "web" in group.procfile else next((name for name in group.procfile if name != "release"), "")
    line = group.procfile.get(first, Word(""))
    web = commands.of_line(line, line.where)
    if "build" in main:
        building.image(draft, main, web)
    for words in (*([each] for each in group.procfile.values()), draft.image.entrypoint, draft.image.command):
        commands.learn(draft.project.hidden, words)
    if not (main.get("command") or main.get("entrypoint") or draft.image.command or draft.image.entrypoint):
        group.start = web
        group.procfile.pop(first, None)
    building.ports(draft, main, group.start or _program(draft, main), group.serves)
    building.user(draft, main)


def _parts(draft: Draft, service: Data) -> tuple[list[str], list[str]]:
    """Return entry point and arguments. A new entry point drops the image's arguments."""
    if service.get("entrypoint") is not None:
        return commands.split(service["entrypoint"]), commands.split(service.get("command"))
    return list(draft.image.entrypoint), commands.split(service.get("command")) or list(draft.image.command)


def _program(draft: Draft, service: Data) -> list[str]:
    return [word for part in _parts(draft, service) for word in part]


def describe(group: Group, application: compose.Application, users: Counter[str]) -> None:
    draft, main = group.draft, group.main
    lasting = [each for name, each in group.others.items() if not _migrates(draft, name, each, application)]
    running_pods = [each for each in (main, *lasting) for _ in range(min(_replicas(each), 2))]
    pods = Counter(name for each in running_pods for name in mounts.named(each))
    of_processes = _volumes_of_processes(group, lasting)
    pods.update(item["source"] for item in of_processes)  # the main container mounts them, too
    mounting = main | {"volumes": [*main.get("volumes", []), *of_processes]}
    mounts.describe(draft, mounting, application.data, users, pods)
    mounts.of_image(draft, mounting)
    variables.describe(draft, variables.of(main, application.values), main.get("env_file", []))
    if line := group.procfile.pop("release", None):
        commands.migrate(draft, commands.of_line(line, line.where), line.where)
    _start(group)
    for name, each in group.others.items():
        _other(group, name, each, application)
    _procfile(group)
    running.probes(draft, main)
    draft.container |= {"resources": amounts} if (amounts := running.amounts(draft, main)) else {}
    draft.ours |= running.drain(draft, main, 600)
    draft.item |= {"replicas": _replicas(main)} if _replicas(main) > 1 else {}
    if (text := _count(main)) != str(max(_replicas(main), 1)):
        draft.note(place(text), "the number of replicas", "is unknown or 0", "replicas: NUMBER in the inventory's item")
    _annotations(draft, main)
    _share_volumes(draft, any(mounts.lasts(draft, item) for each in lasting for item in each.get("volumes", [])))
    _finish(group)


def _volumes_of_processes(group: Group, processes: Sequence[Data]) -> list[Data]:
    """Return the volumes that only processes have. A process mounts what the main container does."""
    by_target = {item.get("target"): item for item in group.main.get("volumes", [])}
    added: list[Data] = []
    for item in [item for process in processes for item in process.get("volumes", [])]:
        if not item.get("source") or not mounts.lasts(group.draft, item):
            continue
        present = by_target.setdefault(item.get("target"), item)
        if present is item and item not in (*added, *group.main.get("volumes", [])):
            added.append(item)
        elif present.get("source") != item["source"]:
            evidence = f"{place(item['target'])} gives a process its own volume, but all get the main container's"
            apart = Answer("No", do="give that process a score.yaml of its own, in another folder")
            text = f"May all processes share {item['target']}?"
            group.draft.question(Topic.DATA, text, evidence, Answer("Yes"), apart)
    return added


def _share_volumes(draft: Draft, processes_need_one: bool) -> None:
    """A process gets all volumes or none, and only shared ones."""
    single = [each for each in draft.resources.values() if each["type"] == "volume" and "class" not in each]
    processes = draft.ours.get("processes", {}).values()
    if single and processes and processes_need_one:
        for volume in single:
            volume["class"] = "shared"
        draft.item.setdefault("replicas", 1)  # the program may expect to be alone in them
    elif single:
        for process in processes:
            process["volumes"] = False


def _count(service: Data) -> str:
    text: str = (service.get("deploy") or {}).get("replicas") or service.get("scale") or "1"
    return text


def _replicas(service: Data) -> int:
    return int(text) if re.fullmatch(r"[0-9]{1,3}", text := _count(service)) else 1


def _annotations(draft: Draft, service: Data) -> None:
    for key, text in service.get("annotations", {}).items():
        if rules.label_key(key) or len(key) < 2 or commands.has_password(draft, [f"{key}={text}"]):
            draft.note(place(key), "the annotation", "has a password, or a key that Kubernetes refuses")
        else:
            draft.annotations[key] = text or ""


def _start(group: Group) -> None:
    draft, main = group.draft, group.main
    entry, arguments = (group.start, []) if group.start else _parts(draft, main)
    is_whole = not entry or commands.is_script([*entry, *arguments])
    if is_whole and (rest := commands.divided(draft, [*entry, *arguments])) != [*entry, *arguments]:
        draft.container["command" if entry else "args"] = commands.carried(draft, rest)
    elif group.start or main.get("entrypoint") is not None:
        words = commands.carried(draft, [*entry, *arguments])
        given = {"command": words[: len(entry) or None], "args": words[len(entry) or len(words) :]}
        draft.container |= {key: each for key, each in given.items() if each}
    elif main.get("command"):
        draft.container["args"] = commands.carried(draft, commands.divided(draft, arguments))


def _migrates(draft: Draft, name: str, service: Data, application: compose.Application) -> bool:
    awaited = application.awaits_end_of(name)
    line = " ".join(_program(draft, service))
    return awaited or "migrat" in name or bool(commands.MIGRATION.search(re.split(r"&&|;", line.rstrip("; \n"))[-1]))


def _other(group: Group, name: str, service: Data, application: compose.Application) -> None:
    draft, where = group.draft, place(name)
    ours = variables.of(group.main, application.values)
    given = variables.of(service, application.values)
    differing = {key: text for key, text in variables.carried(draft, given).items() if given[key] != ours.get(key)}
    own = {key: text for key, text in differing.items() if text != draft.variables.get(key)}
    for key in [key for key in (*_OF_A_PROCESS, "env_file") if key in service and service[key] != group.main.get(key)]:
        draft.ask(where, f"{key} of {name}", "a process has that of the main container", "the same for both")
    is_process = not _migrates(draft, name, service, application)
    carried = {item.get("source") for item in service.get("volumes", []) if is_process and mounts.lasts(draft, item)}
    for source in sorted(mounts.named(service) - mounts.named(group.main) - carried):
        why = "a process mounts only what the main container does"
        draft.ask(where, f"the mount {source} of {name}", why, "files: {/PATH: {source: FILE}} in that container")
    if is_process:
        _worker(group, name, service, own)
        return
    for key in sorted(own.keys() & draft.variables.keys()):
        draft.ask(where, f"{key} of {name}", "a migration has the main container's variables", "it in its command")
    for key in sorted(service.keys() & {"volumes", "deploy", "mem_limit", "cpus", "healthcheck"}):
        draft.note(where, f"{key} of {name}", "a migration has no volumes, and the main container's limits")
    draft.variables = own | draft.variables
    commands.migrate(draft, _program(draft, service), where)


def _worker(group: Group, name: str, service: Data, own: Mapping[str, str]) -> None:
    draft = group.draft
    more: Data = {"variables": own, "resources": running.amounts(draft, service)}
    more |= {"livenessProbe": running.probe(draft, service.get("healthcheck", {}))}
    more = {key: value for key, value in more.items() if value} | running.drain(draft, service, 3600)
    more |= {"replicas": _replicas(service)} if _replicas(service) != 1 else {}
    if service.get("ports") or service.get("expose"):
        why = "a process gets no requests"
        draft.ask(place(name), f"the ports of {name}", why, "a score.yaml of its own, in another folder")
    if service.get("restart") in ("always", "unless-stopped"):
        draft.lasting.add(label(name, 20))
    entry, arguments = _parts(draft, service)
    if arguments and service.get("entrypoint") is None and "command" not in draft.container:
        _process(draft, name, "args", arguments, more)
    else:
        _process(draft, name, "command", [*entry, *arguments], more)


def _process(draft: Draft, name: str, key: str, words: Sequence[str], more: Mapping[str, object]) -> None:
    line, where, short = " ".join(words), place(words[-1]) if words else place(name), label(name, 20)
    if not words or _CRON.search(line):
        example = f'metadata.slipway.cron: {{{short}: {{schedule: "0 3 * * *", command: [PROGRAM]}}}}'
        why = "the cluster starts scheduled jobs itself" if words else "it has no command"
        add = Answer("Some", do=f"add each, as in {example}")
        evidence = f"{where or name} is left out, because {why}"
        draft.question(Topic.PROCESSES, f"Which jobs does {name} run?", evidence, add, Answer("None"))
    elif _CONSOLE.fullmatch(line) or name == "console":
        draft.note(where, name, "is for people", f"./slipway local run {draft.name} -- COMMAND")
    else:
        found = draft.ours.setdefault("processes", {})
        short = f"{short}-{len(found) + 2}" if short in (*_RESERVED, *found) else short
        alone = {"overlap": False} if _SCHEDULER.search(f"{name} {line}") else {}
        found[short] = {key: commands.carried(draft, words), **more, **alone}


def _procfile(group: Group) -> None:
    draft = group.draft
    for name, line in group.procfile.items():
        words = commands.of_line(line, line.where)
        if name == "web":
            commands.divided(draft, words)
            draft.note(
                line.where,
                name,
                "the image or the compose file has a command",
                "command: [...] in the container",
            )
        elif label(name, 20) in draft.ours.get("processes", {}):
            draft.note(line.where, name, "the compose file has this process, too")
        else:
            amounts = running.amounts(draft, {})
            _process(draft, Word(name, line.where), "command", words, {"resources": amounts} if amounts else {})


def _finish(group: Group) -> None:
    draft, main = group.draft, group.main
    if draft.has("postgres", "mysql") and "migrate" not in draft.ours and not prisma.migrate(draft):
        replicas = next((scale.replicas or 0 for name, scale in group.declared.scales.items() if name == "web"), 0)
        _usual_migration(draft, 0 if draft.has("volume") else replicas)
    started = repr([draft.ours, _program(draft, main)])
    if re.search(r"\b(?:p?np[mx]|yarn)\b", started) and "HOME" not in draft.image.variables:
        draft.variables.setdefault("HOME", "/tmp")  # they write there at each start
    if draft.source.below:
        building.sync(draft)
    else:
        mounts.ask_about_ready_made(draft, main["image"])


def _migration_by_mode(draft: Draft) -> str:
    """Return the migration of a start script that looks at the mode, and so may skip it in production."""
    reached = steps.of_start(draft)
    simple = [step for step in reached[1:] if re.fullmatch(r"[\w ./:-]+", step)]
    plain = [step for step in simple if not commands.has_password(draft, [step])]
    migrations = [step for step in plain if steps.is_migration(draft, step.split())]
    return migrations[0] if migrations and steps.look_at_mode(reached) else ""


def _usual_migration(draft: Draft, replicas: int) -> None:
    """Take the framework's migration, or say that none was found. ``replicas``: those that a file declares, or 0."""
    source, of_package = draft.source, draft.source.scripts() if draft.source.language == "Node" else {}
    script = next((name for name in ("migrate", "db:migrate", "migrate:deploy") if name in of_package), "")
    in_workdir = f"{posixpath.basename(draft.image.workdir)}/alembic.ini".lstrip("/")
    ways = {
        f"npm run {script}": script and " dev" not in of_package[script] and "node" in draft.image.base,
        "python manage.py migrate --noinput": any(map(source.is_of_django, source.files)),
        "flask db upgrade": source.needs("flask.migrate") and source.first("migrations"),
        "alembic upgrade head": source.first("alembic.ini", in_workdir),
        _migration_by_mode(draft): True,
        "bin/rails db:migrate": source.first("bin/rails"),
        "php artisan migrate --force": source.first("artisan"),
    }
    found = next((line for line, fits in ways.items() if line and fits), "")
    if found and draft.folder == source.below:  # of several services with one source, only the first migrates
        draft.ours["migrate"] = {"command": found.split()}
        draft.guess((*SLIPWAY, "migrate"), "the migration", "no file names one for a release, so this is the likeliest")
        return
    switch = next((name for name in sorted(source.reads) if re.fullmatch(r"(?:RUN|AUTO)_MIGRAT(?:IONS|E)", name)), "")
    why = "none was found, and the database starts empty; the program may migrate it at its start"
    if switch:
        draft.variables.setdefault(switch, "1")
        why = f"{switch} lets the program run it at its start"
    line = "metadata.slipway.migrate: {command: [PROGRAM, migrate]}"
    if (pods := replicas or draft.item.get("replicas", 1)) > 1:
        why += f", and its {pods} pods may then do so at the same time"
        draft.ask("", "a migration", why, f"{line}, or replicas: 1 in the inventory's item")
        return
    if draft.folder == source.below:
        draft.item["replicas"] = 1  # two new pods would migrate at the same time
        why += ", so it gets one pod"
    draft.note(draft.name, "a migration", why, line)
