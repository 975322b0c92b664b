# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carry over volumes, files and writable paths."""

from __future__ import annotations

import json
import posixpath
import re
from collections import Counter

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import images, interpolation, passwords, running, steps
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import CONTAINER, Data, Draft, label, lines
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import joined, leaves, place
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.passwords import MARK
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import FILE_BYTES
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.writable import OF_THE_SYSTEM
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.questions import Answer, Topic

_PASSING = re.compile(r"(?:.*/)?(?:[._]?(?:logs?|caches?|te?mp|pids|run)|var/(?:log|cache|run)/.*)")
_TEMPORARY = re.compile(r"/(?:tmp|run|var/(?:tmp|run|cache|lock))(?:/.*)?")
"""The folders that a program may not rely on, by the Filesystem Hierarchy Standard."""
_OF_PACKAGES = re.compile(r"(?:.*/)?(?:node_modules|\.?venv|vendor|bundle|\.next|\.m2|\.gradle|target|site-packages)")
_OF_DATA = r"[._]?(?:[^/]*[_-])?(?:data|uploads|media|storage)"
_OF_FRAMEWORKS = {"rails": ("tmp", "log"), "next": (".next/cache",), "laravel/framework": ("storage/logs",)}
_OF_THE_NODE = re.compile(r"/(?:dev|proc|sys|run|var/run|var/lib/docker)(?:/.*)?|.*\.sock|/")
_OF_SETTINGS = re.compile(r"/(?:etc|usr|lib)/.*")
_SQLITE_FILE = re.compile(r"(?:file:/*|(?:jdbc:)?sqlite3?:(?:///(?=/))?)?(/(?!/)[\w./-]+\.(?:db|sqlite3?))(?:\?.*)?")
"""An absolute path. In SQLAlchemy's URL, that has a fourth slash."""
_SQLITE_NEARBY = re.compile(
    r"(?:file:|(?:jdbc:)?sqlite3?:(?:///?)?|(?=\.?\w*/))(?!/)([\w./-]+\.(?:db|sqlite3?))(?:\?.*)?",
)
"""A relative path. A bare name may be that of a file in the folder that another variable names."""
_STARTS = ("instance", "prisma")
_SIZE = "100Mi"


def writable(draft: Draft, path: str, size: str = "") -> None:
    path = joined(draft.image.workdir, path)
    if _is_of_the_system(path) or MARK.search(path):
        draft.note(place(path) or draft.name, path, "can't be made writable")
    elif (path != "/tmp" or size) and path not in draft.container.get("volumes", {}):
        draft.ours.setdefault("writable", {}).setdefault(path, size or _SIZE)


def _is_of_the_system(path: str) -> bool:
    return path == "/" or any(f"{path}/".startswith(f"{each}/") for each in (*OF_THE_SYSTEM, "/bindings"))


def named(*services: Data) -> set[str]:
    return {each["source"] for service in services for each in service.get("volumes", []) if each.get("source")}


def lasts(draft: Draft, item: Data) -> bool:
    """Tell whether a mount keeps data. Its author wanted that, so it counts even in a folder such as /tmp."""
    source, target = item.get("source", ""), joined("/", item.get("target", ""))
    if MARK.search(target) or target == "/" or _OF_PACKAGES.fullmatch(target):
        return False
    if item["type"] == "volume":
        return bool(source) or not _TEMPORARY.fullmatch(target)
    if item["type"] != "bind" or _is_read_only(item) or _is_file(draft, source, target):
        return False
    is_named = bool(re.fullmatch(_OF_DATA, posixpath.basename(source)))
    if not _is_outside(source):
        return is_named or _is_empty(draft, source)
    is_foreign = _OF_THE_NODE.fullmatch(source) or _OF_SETTINGS.fullmatch(source) or _is_of_the_system(target)
    return not is_foreign and (is_named or not _hides_source(draft, target))


def _is_read_only(item: Data) -> bool:
    return bool(item.get("read_only", "").lower() == "true")


def _is_outside(source: str) -> bool:
    return leaves(source) or bool(MARK.search(source) or re.match(r"[A-Z]:", source))


def _is_file(draft: Draft, source: str, target: str) -> bool:
    """Of a path that is not here, the name must tell, or an example beside it."""
    folder = draft.project.folder
    if not _is_outside(source):
        if folder.is_file(source) or folder.is_folder(source):
            return folder.is_file(source)
        if interpolation.example(folder, source):
            return True
    name = posixpath.basename(target if MARK.search(source) else source)
    return bool(re.search(r"\.\w+\Z", name)) and not re.fullmatch(_OF_DATA, name)


def _is_empty(draft: Draft, source: str) -> bool:
    files = [each for each in draft.project.folder.below(source) if not posixpath.basename(each).startswith(".")]
    return not files and not any(draft.project.folder.path(source).glob("[!.]*"))


def _hides_source(draft: Draft, path: str) -> bool:
    return any(joined(draft.image.workdir, file).startswith(f"{path}/") for file in draft.source.files)


def describe(draft: Draft, service: Data, top: Data, users: Counter[str], pods: Counter[str]) -> None:
    """``users``, ``pods``: how many services and how many pods mount each volume."""
    for each in service.get("tmpfs", []):
        options = re.search(r"size=(\w+)", each)
        writable(draft, each.partition(":")[0], running.size(options[1]) if options else "")
    for each in service.get("volumes", []):
        _volume(draft, each, users[each.get("source")] > 1, pods[each.get("source")] > 1)
    for each in service.get("configs", []):
        _config(draft, each, top.get("configs", {}).get(each.get("source"), {}))
    for each in filter(lambda each: "source" in each, service.get("secrets", [])):
        server = next((server for server in draft.project.servers if each["source"] in server.secrets), None)
        content = draft.output(server, "password") if server else draft.secret(each["source"])
        _file(draft, joined("/run/secrets", each.get("target", each["source"])), {"content": content}, each)


def of_image(draft: Draft, service: Data) -> None:
    """Add the folders that the Dockerfile, its base or the framework show to be written to."""
    taken = {joined("/", each.get("target", "")) for each in service.get("volumes", [])}
    for path in [each for each in draft.image.volumes if joined("/", each) not in taken]:
        if _TEMPORARY.fullmatch(joined("/", path)):
            writable(draft, joined("/", path))
        else:
            _keep(draft, posixpath.basename(joined(path)), joined("/", path), {}, {})
    documented = {joined(draft.image.workdir, path) for path in _documented(draft)}
    for path in sorted({*documented, *_made(draft)}):
        mounted = [*draft.container.get("volumes", {}), *draft.ours.get("writable", {})]
        if any(f"{path}/".startswith(f"{each}/") for each in mounted):
            continue
        if path in documented or _TEMPORARY.fullmatch(path):
            writable(draft, path)
        else:
            _unknown_folder(draft, path)


def _unknown_folder(draft: Draft, path: str) -> None:
    """No name proves that a folder may end with its pod. A refused write is loud, and a volume loses nothing."""
    is_data = re.fullmatch(rf".*/{_OF_DATA}", path)
    if _PASSING.fullmatch(path) or _is_of_the_system(path) or (_hides_source(draft, path) and not is_data):
        line = f"metadata.slipway.writable: {{{path}: {_SIZE}}} if its files may end with the pod, or else a volume"
        draft.ask("", path, "is made for the program, but is read-only", line)
    else:
        _keep(draft, posixpath.basename(path), path, {}, {})
        _mark_volume(draft, path)


def _mark_volume(draft: Draft, path: str) -> None:
    why = "its files may have to last; if not, list it under metadata.slipway.writable, which allows several pods"
    draft.guess((*CONTAINER, "volumes", path), f"the volume at {path}", why)


def _made(draft: Draft) -> list[str]:
    """Return the folders that the start makes, and those for logs and caches that the build does."""
    in_build = " ".join(re.findall(r"\bmkdir ([^&;\n]*)", draft.image.steps)).split()
    at_start = steps.reached(draft, [*draft.image.entrypoint, *draft.image.command])
    made = " ".join(re.findall(r"(?m)^mkdir ([^&;|#\n]*)", "\n".join(at_start))).split()
    paths = [path for path in in_build if path.startswith("/") and _PASSING.fullmatch(path)]
    paths += [path for path in made if re.fullmatch(r"(?![0-7]+\Z)[\w/][\w./-]*", path)]
    return [joined(draft.image.workdir, path) for path in paths]


def _documented(draft: Draft) -> list[str]:
    """Return the folders in which the base image or the framework keeps only temporary files."""
    base = images.known(draft.image.base)
    paths = list(base.writable if base.kind != images.BASE or "apache" in draft.image.base else ())
    if base.kind != images.PROXY:
        for name, folders in _OF_FRAMEWORKS.items():
            paths += folders if draft.source.needs(f"{name}(?=[\"'])") else ()
    return paths


def ask_about_ready_made(draft: Draft, image: str) -> None:
    """Nobody has seen the image's VOLUME, in which Docker kept the data without a word in any file."""
    volume = 'volumes: {/PATH: {source: "${resources.data}"}}, with resources.data: {type: volume}'
    line = f"for data, {volume}; for files that may end with the pod, metadata.slipway.writable: {{/PATH: {_SIZE}}}"
    draft.ask(place(image), "the image", "runs without root on a read-only file system", line)
    if images.known(image).kind == images.SERVER and not draft.has("volume"):
        evidence = f"{place(image)} runs a server without a volume, so each new pod starts empty"
        keep = Answer("Yes", do=f"add {volume}, at the folder that the image's manual names")
        draft.question(Topic.DATA, f"Must the data of {draft.name} last?", evidence, keep, Answer("No"))


def check_sqlite(draft: Draft) -> None:
    """Call it after all other questions: the answer must fit a process that one of them adds."""
    if _ask_about_files(draft):
        return
    stores = draft.has("postgres", "mysql", "volume")
    named = "sqlite" in repr([draft.variables, draft.image.variables]).lower() + draft.source.packages
    if not draft.source.below or stores or not (named or draft.source.file_with(r"[\"'/.]sqlite|import sqlite3")):
        return
    volume = _lines_of_a_volume(draft, "data", "/data")
    do = "let the program keep its file in /data"
    if _may_have_several_pods(draft):
        do += "; several pods then write to it, so a postgres is safer"
    evidence = "the source or its settings name SQLite, and the service has neither a volume nor a database"
    answers = Answer("Yes", volume, do), Answer("No")
    draft.question(Topic.DATA, "Does the program keep its data in SQLite?", evidence, *answers)


def _ask_about_files(draft: Draft) -> bool:
    """Ask about each database whose variable puts it beside the volumes. Return whether there is one."""
    values = draft.given | draft.variables
    files = {name: file[1] for name, value in values.items() if (file := _SQLITE_FILE.fullmatch(value))}
    kept = [*draft.container.get("volumes", {}), *draft.container.get("files", {})]
    outside = {name: file for name, file in files.items() if not any(f"{file}/".startswith(f"{at}/") for at in kept)}
    nearby = _nearby_and_outside(draft, values, kept)
    outside |= nearby
    by_folder = {posixpath.dirname(file): name for name, file in reversed(outside.items())}
    for number, (folder, name) in enumerate(sorted(by_folder.items()), 1):
        keep = Answer("Yes", do=f"give the container a volume, and let {name} lead into it")
        is_taken = _TEMPORARY.fullmatch(folder) or folder in draft.ours.get("writable", {})
        if not (name in nearby or is_taken or _is_of_the_system(folder) or _hides_source(draft, folder)):
            keep = Answer("Yes", _lines_of_a_volume(draft, f"sqlite-{number}", folder))
        evidence = f"{place(name) or 'a file'} sets {name} to a database there, and no volume has that folder"
        draft.question(Topic.DATA, f"Must the files in {folder} last?", evidence, keep, Answer("No"))
    return bool(by_folder)


def _nearby_and_outside(draft: Draft, values: dict[str, str], kept: list[str]) -> dict[str, str]:
    """Return the relative files that lie on no volume, whether they count from WORKDIR or as in Flask or Prisma."""
    if not draft.source.below or not draft.has("volume"):  # the start is unknown, or the general question fits
        return {}
    files = {name: file[1] for name, value in values.items() if (file := _SQLITE_NEARBY.fullmatch(value))}
    starts = [joined(draft.image.workdir, below) for below in (".", *_STARTS)]
    named = {posixpath.basename(at) for at in kept}  # a script may change the folder first
    outside = {}
    for name, path in files.items():
        is_inside = any(f"{joined(start, path)}/".startswith(f"{at}/") for start in starts for at in kept)
        if not is_inside and named.isdisjoint([*path.split("/"), *_STARTS]):
            outside[name] = joined(draft.image.workdir, path)
    return outside


def _lines_of_a_volume(draft: Draft, name: str, path: str) -> Data:
    mount = lines((*CONTAINER, "volumes", path), {"source": f"${{resources.{name}}}"})
    shared = {"class": "shared"} if _may_have_several_pods(draft) else {}
    return mount | {"resources": {name: {"type": "volume", **shared}}}


def _may_have_several_pods(draft: Draft) -> bool:
    is_asked = any(question.topic is Topic.PROCESSES for question in draft.questions)
    return is_asked or draft.may_have("processes", "cron") or draft.item.get("replicas", 1) > 1


def _volume(draft: Draft, item: Data, shared: bool, several: bool) -> None:
    source, target, where = item.get("source", ""), joined("/", item.get("target", "")), place(item.get("target"))
    if lasts(draft, item):
        name = posixpath.basename(target if MARK.search(source) else source or target)
        more = {"class": "shared"} if several or shared else {}
        _keep(draft, name, target, item, more | ({"id": label(name)} if shared else {}))
        if item["type"] == "bind" or _PASSING.fullmatch(target) or _TEMPORARY.fullmatch(target):
            _mark_volume(draft, target)
    elif MARK.search(source + target) or target == "/" or item["type"] not in ("bind", "volume", "tmpfs"):
        line = 'volumes: {/PATH: {source: "${resources.NAME}"}}'
        draft.ask(where, "the volume", "has no known source and target", line)
    elif _OF_PACKAGES.fullmatch(target):
        draft.note(where, target, "a volume would hide the packages of the image")
    elif item["type"] != "bind":
        writable(draft, target, running.size(item.get("tmpfs", {}).get("size")))
    elif _is_outside(source):
        why = "is outside the folder, and a pod shares nothing with its node"
        instead = _as_a_file(target) if _is_file(draft, source, target) else "COPY in the Containerfile, but no keys"
        draft.ask(where, target, why, "" if _OF_THE_NODE.fullmatch(source) else instead)
    elif _is_file(draft, source, target):
        _file_of_project(draft, item, source, target)
    elif _TEMPORARY.fullmatch(target):
        writable(draft, target)
    else:
        _folder_of_project(draft, source, target, where)


def _as_a_file(target: str) -> str:
    """Nobody has seen the file, so it may hold keys."""
    mount = f'files: {{{target}: {{content: "${{resources.NAME.value}}"}}}}'
    return f"{mount} with the resource NAME: {{type: secret, class: own}}; without keys, {{source: FILE}} will do"


def _file_of_project(draft: Draft, item: Data, source: str, target: str) -> None:
    where = place(item.get("target"))
    if not draft.project.folder.is_file(source):
        draft.ask(where, target, f"is not mounted, because the file {source} is missing", _as_a_file(target))
    elif not _is_copied(draft, source, target):
        _config(draft, item, {"file": source})
    elif _is_in_image(draft, source, target):
        instead = "" if _is_read_only(item) else "if the program writes to it, move it to a volume"
        draft.note(where, target, "is not mounted, because the image has this file, read-only", instead)
    else:
        _folder_of_project(draft, source, target, where)


def _folder_of_project(draft: Draft, source: str, target: str, where: str) -> None:
    if _is_in_image(draft, source, target):
        draft.note(where, target, "needs no mount, because the image has this folder")
        return
    tell = draft.note if draft.source.below and "COPY . " in re.sub(r"--\S+ ", "", draft.image.steps) else draft.ask
    paths = f"{source} {target}" if re.fullmatch(r"[\w./-]+", source + target) else json.dumps([source, target])
    tell(where, target, "a pod mounts no folder of your project", f"COPY {paths} in the Containerfile")


def _is_in_image(draft: Draft, source: str, target: str) -> bool:
    """Tell whether a COPY of this folder, or of one above it, puts it where it is mounted."""
    if not draft.source.below:
        return False
    for copied, place_in_image in draft.image.placed:
        inside = posixpath.relpath(f"/{source}", f"/{joined(draft.source.below, copied)}")
        if not leaves(inside) and joined(place_in_image, inside) == target:
            return True
    return False


def _is_copied(draft: Draft, source: str, target: str) -> bool:
    """Tell whether a mount only shows a file of the source where the image has it anyway."""
    return bool(draft.source.below) and target == joined(
        draft.image.workdir,
        posixpath.relpath(source, draft.source.below),
    )


def _keep(draft: Draft, name: str, target: str, item: Data, more: Data) -> None:
    more = more | ({"params": {"size": item["size"]}} if "size" in item else {})
    mount: Data = {"source": f"${{resources.{draft.resource(name, {'type': 'volume', **more})}}}"}
    mount |= {"readOnly": True} if _is_read_only(item) else {}
    mount |= {"path": path} if (path := item.get("volume", {}).get("subpath")) else {}
    draft.container.setdefault("volumes", {})[target] = mount
    if any(f"{joined(draft.image.workdir, each)}/".startswith(f"{target}/") for each in draft.source.files):
        where = place(item.get("target")) or draft.name
        draft.note(where, target, "the volume starts empty, and hides the image's files there")


def _config(draft: Draft, item: Data, given: Data) -> None:
    target, folder = joined("/", item.get("target") or item.get("source", "")), draft.project.folder
    where, file = place(item.get("target") or item.get("source")), given.get("file", "")
    there = file and not leaves(file) and folder.is_file(file)
    inside = posixpath.relpath(f"/{file}", f"/{draft.folder}")
    text = folder.glance(file) if there else given.get("content", "")
    if draft.project.hidden.are_in(text) or any(map(passwords.is_named, MARK.findall(text))):
        why = "has a password, and manifests show the content of files"
        draft.note(where, target, why, "its whole content as the value of the secret")
        _file(draft, target, {"content": draft.secret(posixpath.basename(target))}, item)
    elif there and not leaves(inside) and folder.path(file).stat().st_size < FILE_BYTES.most // 4:
        _file(draft, target, {"source": inside, **({"noExpand": True} if "$" in text or not text else {})}, item)
    elif text and not file and not MARK.search(text):
        _file(draft, target, {"content": text, "noExpand": True}, item)
    else:
        why = "its content is unknown, large, or outside the service's folder"
        draft.ask(where, target, why, f"files: {{{target}: {{source: FILE}}}}, or COPY in the Containerfile")


def _file(draft: Draft, target: str, details: Data, item: Data) -> None:
    mode = re.fullmatch(r"0o?([0-7]{3})", item.get("mode", ""))
    draft.container.setdefault("files", {})[target] = details | ({"mode": f"0{mode[1]}"} if mode else {})
