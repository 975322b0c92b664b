# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the files for production where an application has several."""

from __future__ import annotations

import re
import shlex
from collections.abc import Sequence

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import commands, compose, images
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Data, Note, Project, is_for_developers
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Folder, Word, leaves, place
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.passwords import MARK, Passwords
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import parsing

_COMPOSE = [
    f"{start}{word}.{end}"
    for start in ("compose.", "docker-compose.", "compose-", "docker-compose-")
    for word in ("prod", "production")
    for end in ("yaml", "yml")
]
DOCKERFILES = ("Dockerfile.prod", "Dockerfile.production", "Dockerfile-prod", "prod.Dockerfile")
FLY = tuple(f"fly{gap}{word}.toml" for word in ("production", "prod") for gap in ".-")
_NAMED_FOR_DEVELOPMENT = re.compile(r"(?i)(?<![a-z])(?:dev|development|local|debug)(?![a-z])")
_NAMED_FOR_PRODUCTION = re.compile(r"(?i)(?<![a-z])(?:prod|production|release)(?![a-z])")
_OF_THE_BUILD = re.compile(r"(?i)build|dep|base|install|modules")
_DEVELOPMENT = re.compile(r"(?i)[=:] *[\"']?(?:development|dev|local)\b|DEBUG[=:] *[\"']?(?:true|1)|\bdevelop:")


def is_for_development(name: str) -> bool:
    return bool(_NAMED_FOR_DEVELOPMENT.search(name))


def is_for_production(name: str) -> bool:
    """A stage such as `prod-deps` only prepares that of production."""
    return bool(_NAMED_FOR_PRODUCTION.search(name)) and not _OF_THE_BUILD.search(name)


def rival_stages(file: parsing.File) -> list[str]:
    """Return the stages that may run in production. A stage from which the last one only copies is none."""
    last, needed = file.stages[-1], file.needed("")
    bases = [last]
    while parent := bases[-1].parent:
        bases.append(parent)

    def has_command(each: parsing.Stage) -> bool:
        return any(step.word == "CMD" for step in each.instructions)

    def may_run(each: parsing.Stage) -> bool:
        starts = any(step.word in ("CMD", "ENTRYPOINT") for step in each.instructions)
        if each not in needed:
            extends_a_rival = each.parent is not None and each.parent not in needed and may_run(each.parent)
            return bool(each.name) and (starts or is_for_production(each.name) or extends_a_rival)
        if each is last:
            return True
        stands_in_for_last = starts and is_for_developers(last.name)
        has_another_command = has_command(each) and has_command(last)
        return each in bases and (is_for_production(each.name) or stands_in_for_last or has_another_command)

    return [each.name for each in file.stages if may_run(each) and not is_for_developers(each.name)]


def env_files(project: Project, services: dict[str, Data]) -> None:
    """Replace each `env_file` for development by its twin for production."""
    for item in [item for service in services.values() for item in service.get("env_file", [])]:
        file = item["path"]
        if MARK.search(file) or leaves(file) or not is_for_development(file):
            continue
        twins = [_NAMED_FOR_DEVELOPMENT.sub(word, file) for word in ("production", "prod")]
        if twin := project.folder.first(".", *twins):
            item["path"] = Word(twin, place(file))
            why = f"{twin} takes its place, because files for production come first"
            project.notes.append(Note(place(file), file, why))


def compose_files(project: Project, declared: Sequence[str]) -> list[str]:
    """Take the files of the folder, or else those of docker/. ``declared``: that of Fly or Kamal, for --file."""
    for below in (".", "docker"):
        usual = compose.usual(project.folder, below)
        present = filter(None, (project.folder.first(below, name) for name in _COMPOSE))
        if layers := [_with_its_base(project.folder, file, usual[:1]) for file in present]:
            by_command = {project.command(file=[*declared, *each]): each for each in layers}
            files = project.choose("several compose files are named for production", by_command)
        else:
            files = usual[:1] if _only_develops(project.folder, usual) else usual
        if usual and files != usual:
            why = "is read, because files for production come first"
            option = f"--file {shlex.quote(','.join(usual))} takes the others"
            project.notes.append(Note("", " with ".join(files), why, option))
        if files:
            return files
    return []


def _with_its_base(folder: Folder, file: str, usual: list[str]) -> list[str]:
    """A whole application stands alone. Any other file only changes the usual one."""
    if not usual:
        return [file]
    own, base = (compose.read(folder, [name], (), Passwords()).services for name in (file, usual[0]))
    needed = {name for service in own.values() for name in service.get("depends_on", {})}
    is_whole = needed <= own.keys() and all(service.keys() & {"image", "build"} for service in own.values())
    return [file] if is_whole and _parts(base) <= _parts(own) else [*usual, file]


def _parts(services: dict[str, Data]) -> set[str]:
    """Return the types of the resources, and "build" if something is built."""
    parts = {"build" if "build" in each else images.known(each.get("image", "")).type for each in services.values()}
    return parts - {""}


def _only_develops(folder: Folder, usual: list[str]) -> bool:
    """Tell whether the override file is for development, and the first file can serve without it."""
    text = folder.glance(usual[1]) if usual[1:] else ""
    if not (_DEVELOPMENT.search(text) or commands.FOR_DEVELOPMENT.search(text)):
        return False
    base = compose.read(folder, usual[:1], (), Passwords()).services
    built = [service for service in base.values() if "build" in service]
    is_reached = any(service.get("ports") or "traefik" in repr(service.get("labels")) for service in built)
    return is_reached and all(service.keys() & {"image", "build"} for service in base.values())
