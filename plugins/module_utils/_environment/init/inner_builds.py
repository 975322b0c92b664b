# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Match the Dockerfiles of an application, such as api/Dockerfile or Dockerfile.api, to the images of its manifests."""

from __future__ import annotations

import os
import posixpath
import re
import shlex
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.validate import FILE_NAME
from ansible_collections.slipway.platform.plugins.module_utils._environment.init import building, dockerfile, images, preferred
from ansible_collections.slipway.platform.plugins.module_utils._environment.init.draft import Note, Project
from ansible_collections.slipway.platform.plugins.module_utils._environment.init.folder import Folder, joined
from ansible_collections.slipway.platform.plugins.module_utils._environment.init.rendered import Rendered
from ansible_collections.slipway.platform.plugins.module_utils._environment.init.source import Source

_NAMES = (*preferred.DOCKERFILES, *building.NAMES)
_WITH_A_SUFFIX = re.compile(r"(?:Docker|Container)file[.-]([\w-]+)")
_LISTED = 8


@dataclass(frozen=True)
class _Build:
    """``context``: the folder in which the paths of its COPY begin."""

    file: str
    context: str

    def is_named_like(self, image: str) -> bool:
        suffixed = _WITH_A_SUFFIX.fullmatch(self.file)
        name = suffixed[1] if suffixed else posixpath.basename(posixpath.dirname(self.file))
        return images.ends_with(image, name)


def dockerfile_for(project: Project, found: Rendered, name: str, manifests: str) -> str:
    """Return the Dockerfile that builds the main image from the whole folder, or "".

    A score.yaml lies in the context of its build. So raise ``InvalidInput`` with the commands for other contexts.
    """
    folder = project.folder
    builds = [*_builds(folder), *_builds_with_a_suffix(folder, found.own_images)]
    has_program = bool(Source(folder, ".").language)
    matches = _matches(builds, found.own_images, has_program)
    main = matches.get(found.repository)
    if main and main.context == ".":
        _name_other_images(project, {image: build for image, build in matches.items() if build != main})
        return main.file
    # Where the names leave images open, each of these commands asks for its image.
    is_unclear = not has_program and len(matches) < len(found.own_images) and len(builds) >= len(found.own_images) > 1
    apart = [build for build in (builds if is_unclear else matches.values()) if build.context != "."]
    options = ["--name", name] if len(found.own_images) == 1 else []
    if apart and (main or not has_program) and not folder.has(FILE_NAME):
        commands = [f"  {_command(folder, build, manifests, options)}" for build in apart]
        why = f"subfolders seem to build the images of {manifests}, and a score.yaml lies in the folder of its build"
        raise InvalidInput("\n".join([f"nothing is written: {why}. Run:", *commands]))
    taken = "the folder's own program is built" if has_program else f"the published image {found.image} runs"
    for build in builds[:_LISTED]:
        # The main image has its service after this run, and must not get a second one.
        undo = f"remove the files that init wrote and the inventory's item {name}"
        if options:
            way = f"if it builds {found.image}, {undo}. Then: {_command(folder, build, manifests, options)}"
        else:
            command = _command(folder, build, manifests)
            way = f"if it builds an image of the manifests (for {found.image}, first {undo}): {command}"
        project.notes.append(Note("", build.file, f"is not built; {taken}", way, matters=True))
    return ""


def _name_other_images(project: Project, builds: Mapping[str, _Build]) -> None:
    """init writes a single score.yaml into a folder."""
    for image, build in builds.items():
        if build.context == ".":
            keys = "its own name, build.containerfile, image and omit"
            way = f"a copy of score.yaml with {keys}, and that file as a `source` in slipway_services"
            project.notes.append(Note("", build.file, f"is not built, but seems to build {image}", way, matters=True))


def _builds(folder: Folder) -> list[_Build]:
    inner = [posixpath.dirname(file) for file in folder.files if posixpath.basename(file) in _NAMES]
    files = [folder.first(below, *_NAMES) for below in dict.fromkeys(inner) if not preferred.is_for_development(below)]
    return [_Build(file, _context(folder, file)) for file in files]


def _builds_with_a_suffix(folder: Folder, own_images: Sequence[str]) -> list[_Build]:
    """The suffix must name an image: Dockerfile.test or Dockerfile.base builds none that runs."""
    builds = [_Build(file, ".") for file in folder.files if _WITH_A_SUFFIX.fullmatch(file)]
    return [build for build in builds if any(map(build.is_named_like, own_images))]


def _context(folder: Folder, file: str) -> str:
    """Tell by the paths that it copies. If both folders have them, the one with a program counts."""
    below = posixpath.dirname(file)
    copied: list[str] = []
    with suppress(InvalidInput):  # a file that is not built may have any text
        copied = [path for path, _ in dockerfile.read(folder.glance(file), file, "", {}).placed]

    def rank(context: str) -> tuple[int, bool]:
        present = [path for path in copied if os.path.lexists(folder.root / joined(context, path.lstrip("/")))]
        return len(present), bool(Source(folder, context).language)

    return max(below, ".", key=rank)


def _matches(builds: Sequence[_Build], own_images: Sequence[str], has_program: bool) -> Mapping[str, _Build]:
    """Return the build of each image that has a single one."""
    if len(builds) == len(own_images) == 1 and (builds[0].context == "." or not has_program):
        return {own_images[0]: builds[0]}
    named = {image: [build for build in builds if build.is_named_like(image)] for image in own_images}
    return {image: fitting[0] for image, fitting in named.items() if len(fitting) == 1}


def _command(folder: Folder, build: _Build, manifests: str, options: Sequence[str] = ()) -> str:
    context = folder.root / build.context
    words = ["./slipway", "init", str(context), "--manifests", os.path.relpath(folder.root / manifests, context)]
    chosen = ["--dockerfile", build.file] if build.context == "." else []
    return shlex.join([*words, *chosen, *options])
