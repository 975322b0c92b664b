# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the Dockerfile and the stage that build a folder, or a service of a compose file."""

from __future__ import annotations

import os
import posixpath
import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, replace

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import automation, building, dockerfile, images, preferred
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.choices import NONE
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Data, Note, Project, is_for_developers, label
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Folder, is_aside, joined
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.service import Group
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.source import Source
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import parsing

_NAMES = (*preferred.DOCKERFILES, *building.NAMES)
_READS_ITS_CONTEXT = re.compile(r"(?im)^\s*(?:COPY|ADD)\b(?!.*--from)|--mount=type=bind")
_TARGET = re.compile(r"""\btarget["']?[:= ]+["']?([\w.-]+)""")


@dataclass(frozen=True)
class _Subject:
    """The image to choose for. ``service``: its name in the options, if several are built. ``at``: of score.yaml."""

    project: Project
    image: str
    service: str = ""
    at: str = "."

    def given(self, option: str) -> str:
        values = self.project.choices.by_service(option)
        return values.get(self.service) or values.get("", "")

    def value(self, option: str, candidate: str) -> str:
        """Return the option's value for a candidate, with the choices for the other services."""
        values = self.project.choices.by_service(option) | {self.service: candidate}
        return ",".join(f"{service}={value}".removeprefix("=") for service, value in values.items())

    def choose(self, option: str, doubt: str, candidates: Sequence[str], is_sure: bool) -> str:
        by_command = {self.project.command(**{option: self.value(option, each)}): each for each in candidates}
        return self.project.choose(doubt, by_command, is_sure, self.at)


def usual(project: Project) -> str:
    """Return the Dockerfile that the option or its name makes that of the folder, or ""."""
    return project.choices.named_dockerfile if project.choices.dockerfile else project.folder.first(".", *_NAMES)


def of_folder(project: Project, image: str, others: Sequence[str] = ()) -> Data:
    """Return `build` as a compose file has it. ``others``: further images that the team may build."""
    _require_known(project, [])
    file = usual(project) if project.choices.dockerfile else _dockerfile(project, image, others)
    if not file:
        return {"context": "."}
    return {"context": ".", "dockerfile": file, "target": _stage(_Subject(project, image), file)}


def of_services(project: Project, groups: Sequence[Group], name: str) -> None:
    """Settle each `build` of a compose file, which may be meant for development. Those that are alike stay so."""
    alike: dict[tuple[str, str], list[Group]] = {}
    for group in [group for group in groups if group.name and "build" in group.main]:
        build = group.main["build"]
        alike.setdefault((building.file_of(project, build), build.get("target", "")), []).append(group)
    _require_known(project, [first.name for first, *_ in alike.values() if len(alike) > 1])
    files = [file for file, _ in alike]
    for (own, target), (first, *others) in alike.items():
        service = first.name if len(alike) > 1 else ""
        subject = _Subject(project, first.main.get("image") or service or name, service, first.draft.folder)
        context = first.main["build"]["context"]
        if file := _dockerfile_of_service(subject, own, context, files):
            chosen = {"dockerfile": posixpath.relpath(f"/{file}", f"/{context}")} if file != own else {}
            still_fits = file == own or _parsed(project, file).stage(target)
            chosen["target"] = _stage(subject, file, target if still_fits else None, files.count(own) > 1)
            for group in (first, *others):
                group.main["build"] |= chosen


def _require_known(project: Project, services: Sequence[str]) -> None:
    for option in ("dockerfile", "stage"):
        for unknown in sorted(project.choices.by_service(option).keys() - {"", *services}):
            hint = f"name one of {', '.join(services)}" if services else f"remove `{unknown}=`"
            raise InvalidInput(f"--{option}: {unknown} is not one of several services with a build; {hint}")


def require_a_program(project: Project, own_images: Sequence[str]) -> None:
    """List the subfolders with a build if the folder itself has none. A score.yaml lies in the folder of its build."""
    folder = project.folder
    if project.choices.dockerfile or usual(project) or Source(folder, ".").language:
        return
    files = _candidates(folder)
    if files and all(_context(folder, file) != "." for file in files):
        doubt = f"only subfolders have a build, and each needs a run of its own; --dockerfile {NONE} builds nothing"
        project.choose(doubt, {_command(project, file, own_images): file for file in files}, is_sure=False)


def name_unused(project: Project, matters: bool) -> None:
    unused = [file for file in project.folder.dockerfiles if file not in project.used]
    project.pass_over(unused, "is not built", "--dockerfile FILE", matters)


def _candidates(folder: Folder) -> list[str]:
    """The image of an application gets files of the repository. That of a devcontainer is for an editor."""
    files = [file for file in folder.dockerfiles if not is_aside(file) and ".devcontainer" not in file]
    files = [file for file in files if not is_for_developers(posixpath.basename(file))]
    return [file for file in files if _READS_ITS_CONTEXT.search(folder.glance(file))]


def _dockerfile(project: Project, image: str, others: Sequence[str]) -> str:
    folder, meant = project.folder, meant_for(project, image, usual(project))
    files = meant or [file for file in _candidates(folder) if _context(folder, file) == "."]
    if not files:
        return ""
    is_plain = posixpath.basename(files[0]) in _NAMES and not is_for_developers(files[0])
    is_sure = bool(meant or is_plain) and _context(folder, files[0]) == "."
    doubt = f"the build of {image} is in doubt, or lies in a subfolder; --dockerfile {NONE} takes none of these"
    file = project.choose(doubt, {_command(project, each, [image, *others]): each for each in files}, is_sure)
    for other in others:
        for own in [each for each in meant_for(project, other) if each != file and _context(folder, each) == "."]:
            way = "a copy of score.yaml with its own name, build.containerfile, image and omit, as a further `source`"
            project.notes.append(Note("", own, f"is not built, but seems to build {other}", way, matters=True))
            project.used.add(own)
    return file


def _dockerfile_of_service(subject: _Subject, own: str, context: str, taken: Sequence[str]) -> str:
    """``own``: the file that the service names. Its commands may fit only that, so no mere name outranks it."""
    folder, given = subject.project.folder, subject.given("dockerfile")

    def is_inside(file: str) -> bool:
        return context == "." or file.startswith(f"{context}/")

    if given not in ("", NONE) and (is_inside(given) or given != subject.project.choices.named_dockerfile):
        return given
    if not own or not is_inside(own) or not folder.is_file(own):
        return own
    untaken = [file for file in _candidates(folder) if is_inside(file) and file not in taken]
    return _chosen_dockerfile(subject, own, context, untaken)


def _chosen_dockerfile(subject: _Subject, own: str, context: str, untaken: Sequence[str]) -> str:
    folder = subject.project.folder
    beside = [file for file in untaken if posixpath.dirname(file) == posixpath.dirname(own)]
    others = [file for file in untaken if file in beside or _context(folder, file, context) == context]
    files = [file for file in meant_for(subject.project, subject.image, own) if file in (own, *others)] or [own]
    is_pushed = any(file in files and automation.pushes(passage) for file, passage in automation.builds(folder))
    # The only Dockerfile may lie in a folder such as dev.
    path = own.removeprefix(f"{context}/") if others else posixpath.basename(own)
    is_doubted = not is_pushed and preferred.is_for_development(path)
    if is_doubted:
        files = [*others, *files]
    elif not is_pushed and not preferred.is_for_production(path):
        files = [*(file for file in beside if posixpath.basename(file) in preferred.DOCKERFILES), *files]
    return subject.choose("dockerfile", f"{own} may not be the Dockerfile of production", files, not is_doubted)


def meant_for(project: Project, image: str, default: str = "") -> list[str]:
    """Return the Dockerfiles that the team's own files tie to an image. Only a pushed build outranks ``default``."""
    files, built = _candidates(project.folder), automation.builds(project.folder)
    naming = [(file, passage) for file, passage in built if file in files and automation.names(passage, image)]
    tied = [file for file, _ in naming]
    if default and not any(automation.pushes(passage) for _, passage in naming):
        tied = [default] if default in preferred.DOCKERFILES else [default, *tied]
    return sorted(set(tied)) or [file for file in files if _is_named_like(file, image)]


def _is_named_like(file: str, image: str) -> bool:
    """Such as api/Dockerfile, Dockerfile.api and api.Dockerfile for the image shop-api."""
    folder, name = posixpath.split(file)
    own = re.sub(r"(?i)(?:docker|container)file", "", name) or posixpath.basename(folder)
    return images.ends_with(image, own)


def _context(folder: Folder, file: str, named: str = "") -> str:
    """Tell by the paths that it copies. If both folders have them, one with a program counts, or else ``named``."""
    copied: list[str] = []
    with suppress(InvalidInput):  # a file that is not built may have any text
        stages = parsing.parse(folder.glance(file), file, {}).stages
        copied = [path for stage in stages for path in dockerfile.copied_by(stage)]

    def rank(context: str) -> tuple[int, bool]:
        present = [path for path in copied if os.path.lexists(folder.root / joined(context, path.lstrip("/")))]
        return len(present), bool(Source(folder, context).language)

    beside = posixpath.dirname(file) or "."
    return max((named, beside) if named else (beside, "."), key=rank)


def _command(project: Project, file: str, own_images: Sequence[str]) -> str:
    root, context, choices = project.folder.root, _context(project.folder, file), project.choices
    if context == ".":
        return project.command(dockerfile=file)

    def moved(path: str) -> str:
        return path if path in ("", NONE) else os.path.relpath(root / path, root / context)

    tied = [image for image in own_images if meant_for(project, image) == [file]]
    choices = replace(choices, manifests=moved(choices.manifests), values=list(map(moved, choices.values)))
    if posixpath.basename(file) not in _NAMES:
        choices = replace(choices, dockerfile=posixpath.basename(file))
    if own_images[1:]:
        choices = replace(choices, image=tied[0] if len(tied) == 1 else "", name="", main="")
    elif choices.manifests not in ("", NONE):
        choices = replace(choices, name=choices.name or label(root.name))
    return choices.command(root / context)


def _parsed(project: Project, file: str) -> parsing.File:
    return parsing.parse(project.folder.text(file), file, {})


def _stage(subject: _Subject, file: str, own: str | None = None, is_shared: bool = False) -> str:
    """Return "" for the last stage, which a build takes unasked.

    ``own``: the `target` of a service that builds the file, or "". ``is_shared``: another service has another one.
    """
    parsed, given = _parsed(subject.project, file), subject.given("stage")
    if given and (parsed.stage(given) or given != subject.project.choices.by_service("stage").get("")):
        return given
    is_doubted = own and preferred.is_for_development(own) and parsed.stage(own)
    if not parsed.stages or (own and not is_doubted):
        return own or ""
    last, rivals = parsed.stages[-1].name, preferred.rival_stages(parsed)
    targets = _targets(subject, file, is_shared)
    stages = [each for each in rivals if each in targets] or _possible_stages(parsed, rivals, own)
    is_sure = not preferred.is_for_development(stages[0])
    stage = subject.choose("stage", f"nothing shows which stage of {file} is that of production", stages, is_sure)
    unasked = own or last
    if unasked and stage != unasked:
        option = f"--stage {subject.value('stage', unasked)}"
        subject.project.pass_over([f"the stage {unasked} of {file}"], "is not built", option, matters=False)
    return "" if stage == last else stage


def _possible_stages(parsed: parsing.File, rivals: Sequence[str], own: str | None) -> list[str]:
    """Return the candidates if no build tells. A stage without a name goes by its number."""
    last = parsed.stages[-1]
    if own:
        return [*(name or str(last.number) for name in rivals), own]
    is_built_anyway = own is not None and last.name in rivals and not preferred.is_for_development(last.name)
    if is_built_anyway or not last.name or not rivals:
        return [last.name]
    # A last stage that is no rival is for developers. One with a name of its own may be meant.
    names_count = last.name not in rivals or preferred.is_for_production(last.name)
    return automation.narrowed(rivals, lambda name: names_count and preferred.is_for_production(name))


def _targets(subject: _Subject, file: str, is_shared: bool) -> set[str]:
    """Return the stages that the team builds for the image. Of a shared file, a push alone may be another image's."""
    passages = [passage for built, passage in automation.builds(subject.project.folder) if built == file]
    naming = [each for each in passages if automation.names(each, subject.image)]
    pushing = [] if is_shared else list(filter(automation.pushes, passages))
    passages = automation.narrowed(naming or pushing, automation.pushes)
    return {target.lower() for passage in passages for target in _TARGET.findall(passage)}
