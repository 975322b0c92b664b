# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the Dockerfile and the stage that build a folder, if no compose file describes the service."""

from __future__ import annotations

import os
import posixpath
import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import automation, building, dockerfile, images, preferred
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.choices import NONE
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Data, Note, Project, is_for_developers, label
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Folder, is_aside, joined
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.source import Source
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import parsing

_NAMES = (*preferred.DOCKERFILES, *building.NAMES)
_READS_ITS_CONTEXT = re.compile(r"(?im)^\s*(?:COPY|ADD)\b(?!.*--from)|--mount=type=bind")
_TARGET = re.compile(r"""\btarget["']?[:= ]+["']?([\w.-]+)""")


def usual(project: Project) -> str:
    """Return the Dockerfile that the option or its name makes that of the folder, or ""."""
    return project.choices.named_dockerfile if project.choices.dockerfile else project.folder.first(".", *_NAMES)


def of_folder(project: Project, image: str, others: Sequence[str] = ()) -> Data:
    """Return `build` as a compose file has it. ``others``: further images that the team may build."""
    file = usual(project) if project.choices.dockerfile else _dockerfile(project, image, others)
    return {"context": ".", "dockerfile": file, "target": _stage(project, file, image)} if file else {"context": "."}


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


def meant_for(project: Project, image: str, default: str = "") -> list[str]:
    """Return the Dockerfiles that the team's own files tie to an image. Only a pushed build outranks ``default``."""
    files, built = _candidates(project.folder), automation.builds(project.folder)
    naming = [(file, passage) for file, passage in built if file in files and images.is_named_in(image, passage)]
    tied = [file for file, _ in naming]
    if default and not any(automation.pushes(passage) for _, passage in naming):
        tied = [default] if default in preferred.DOCKERFILES else [default, *tied]
    return sorted(set(tied)) or [file for file in files if _is_named_like(file, image)]


def _is_named_like(file: str, image: str) -> bool:
    """Such as api/Dockerfile, Dockerfile.api and api.Dockerfile for the image shop-api."""
    folder, name = posixpath.split(file)
    own = re.sub(r"(?i)(?:docker|container)file", "", name) or posixpath.basename(folder)
    return images.ends_with(image, own)


def _context(folder: Folder, file: str) -> str:
    """Tell by the paths that it copies. If both folders have them, the one with a program counts."""
    copied: list[str] = []
    with suppress(InvalidInput):  # a file that is not built may have any text
        stages = parsing.parse(folder.glance(file), file, {}).stages
        copied = [path for stage in stages for path in dockerfile.copied_by(stage)]

    def rank(context: str) -> tuple[int, bool]:
        present = [path for path in copied if os.path.lexists(folder.root / joined(context, path.lstrip("/")))]
        return len(present), bool(Source(folder, context).language)

    return max(posixpath.dirname(file) or ".", ".", key=rank)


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


def _stage(project: Project, file: str, image: str) -> str:
    """Return "" for the last stage, which a build takes unasked."""
    parsed = parsing.parse(project.folder.text(file), file, {})
    if project.choices.stage or not parsed.stages:
        return ""
    last, rivals = parsed.stages[-1].name, preferred.rival_stages(parsed)
    passages = [passage for built, passage in automation.builds(project.folder) if built == file]
    passages = [each for each in passages if images.is_named_in(image, each) or automation.pushes(each)]
    passages = automation.narrowed(passages, lambda each: images.is_named_in(image, each), automation.pushes)
    targets = {target.lower() for passage in passages for target in _TARGET.findall(passage)}
    # A last stage that is no rival is for developers. One with a name of its own may be meant.
    default = preferred.stage(rivals) if last not in rivals else preferred.stage([last])
    stages = automation.narrowed(rivals, targets.__contains__, lambda each: each == default)
    by_command = {project.command(stage=each): each for each in stages}
    stage = project.choose(f"several stages of {file} could be that of production", by_command) if stages else last
    return "" if stage == last else stage
