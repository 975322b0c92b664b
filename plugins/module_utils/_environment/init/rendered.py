# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Render the files that ``manifest_files`` found, and tell which Deployment runs the application's own program."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import pods, rendering
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Finding, Found, Refused, items
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.rendering import Rendering
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.setting import Source, Tool
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.tree import Tree
from ansible_collections.slipway.platform.plugins.module_utils._environment.init import images
from ansible_collections.slipway.platform.plugins.module_utils._environment.init.draft import Note, Project, label
from ansible_collections.slipway.platform.plugins.module_utils._environment.init.folder import leaves
from ansible_collections.slipway.platform.plugins.module_utils._environment.init.manifest_files import Candidate

NAMESPACE = "slipway"
_OF_A_FRONT = re.compile(r"front|web|app\b|server|api")


@dataclass(frozen=True)
class Rendered:
    """``sources`` and ``renderings``: by the name of the variant; "" is the usual one.

    ``production``: the objects of the variant for production, or else of the usual one. ``main`` is one of them.
    ``release``: the name that a chart has seen as that of its release.
    """

    sources: Mapping[str, Source]
    renderings: Mapping[str, Rendering]
    production: Sequence[Found]
    main: Found
    program: Mapping[str, Any]
    release: str

    @property
    def image(self) -> str:
        """The repository as the files write it."""
        return re.sub(r":[^/]*\Z", "", str(self.program["image"]).partition("@")[0])

    @property
    def repository(self) -> str:
        return pods.repository(self.image)

    @property
    def own_images(self) -> list[str]:
        """The repositories of production's Deployments that the team may build itself."""
        deployments = [found for found in self.production if found.kind == "Deployment"]
        repositories = dict.fromkeys(image for found in deployments for image in _repositories(found))
        return [image for image in repositories if image and not images.known(image).kind]

    @property
    def is_shared(self) -> bool:
        """Files outside the folder with several of the team's images have a service for each image."""
        lie_outside = all(map(leaves, self.sources[""].paths))
        return lie_outside and len(self.own_images) > 1

    @property
    def sibling_services(self) -> set[str]:
        """The names of the Services that lead to the other services of shared files."""
        other_images = set(self.own_images) - {self.repository} if self.is_shared else set()
        siblings = [found for found in self.of_kind("Deployment") if other_images.intersection(_repositories(found))]
        names = {found.name for found in self.of_kind("Service") for each in siblings if pods.belongs(found, each)}
        return names - {found.name for found in self.services}

    @property
    def objects(self) -> list[Found]:
        """Those of all variants, production's first."""
        return [*self.production, *(found for each in self.renderings.values() for found in each.objects)]

    def of_kind(self, *kinds: str) -> list[Found]:
        return [found for found in self.objects if found.kind in kinds]

    def runs_ours(self, container: Mapping[str, Any]) -> bool:
        return pods.repository(str(container.get("image"))) == self.repository

    @property
    def services(self) -> list[Found]:
        """The Services of the main Deployment."""
        mains = [found for found in self.of_kind("Deployment") if found.name == self.main.name]
        return [found for found in self.of_kind("Service") if any(pods.belongs(found, main) for main in mains)]


def place(found: Found | Finding, tool: Tool) -> str:
    """Only a plain file has the lines of its objects."""
    return f"{found.file}:{found.line}" if tool is Tool.PLAIN and found.file else found.file


def read(project: Project, candidate: Candidate, name: str, release: str, image: str = "") -> Rendered | None:
    """Return None if no Deployment may be the application's. Raise ``InvalidInput`` if the files can't be rendered.

    ``image``: the repository of the service's image, if it is known.
    """
    try:
        production = rendering.render(Tree(project.folder.root), candidate.production, release, NAMESPACE)
    except Refused as error:
        reasons = [f"{each.file}: {each.message}" + (f"; {each.hint}" if each.hint else "") for each in error.findings]
        ways = "Correct that, name other files by --manifests PATH, or leave them out by --manifests none"
        raise InvalidInput("\n".join([f"{candidate.path} can't be rendered:", *reasons[:10], ways])) from None
    if not (programs := _programs(production.objects, {name, label(project.folder.root.name)})):
        return None
    main, program = _running(image, programs) if image else programs[0]
    sources, renderings = {}, {}
    for variant, source in {"": candidate.usual, **candidate.variants}.items():
        result = production if source == candidate.production else _variant(project, source, release, main, program)
        if result or not variant:
            sources[variant], renderings[variant] = (source, result) if result else (candidate.production, production)
    return Rendered(sources, renderings, production.objects, main, program, release)


def _running(image: str, programs: Sequence[tuple[Found, Mapping[str, Any]]]) -> tuple[Found, Mapping[str, Any]]:
    repositories = [pods.repository(container["image"]) for _, container in programs]
    if pods.repository(image) not in repositories:
        known = ", ".join(dict.fromkeys(repositories))
        raise InvalidInput(f"no Deployment of the manifests runs {image}; --image takes one of: {known}")
    return programs[repositories.index(pods.repository(image))]


def _variant(
    project: Project,
    source: Source,
    release: str,
    main: Found,
    program: Mapping[str, Any],
) -> Rendering | None:
    """Return the objects of a variant, unless the first check would refuse the whole service for it."""
    try:
        result = rendering.render(Tree(project.folder.root), source, release, NAMESPACE)
    except Refused as error:
        why = f"can't be rendered: {error.findings[0].message}"
    else:
        image = pods.repository(program["image"])
        deployments = [found for found in result.objects if found.kind == "Deployment"]
        running = [found.name for found in deployments if image in _repositories(found)]
        if len(running) == 1 or main.name in running:
            return result
        why = f"has no Deployment {main.name} that runs {image}"
    what = ", ".join(source.values or source.paths)
    project.notes.append(Note("", what, f"is no variant, because it {why}", "it under `variants`, once that is mended"))
    return None


def _repositories(workload: Found) -> list[str]:
    return [pods.repository(str(each.get("image"))) for each in items(pods.spec(workload), "containers")]


def _programs(objects: Sequence[Found], names: set[str]) -> list[tuple[Found, Mapping[str, Any]]]:
    """Return the containers that may be the application's, each with its Deployment, the likeliest first."""
    services = [found for found in objects if found.kind == "Service"]

    def rank(pair: tuple[Found, Mapping[str, Any]]) -> tuple[bool, ...]:
        workload, container = pair
        image = label(images.name_of(container["image"]))
        return (
            image not in names,
            bool(images.known(container["image"]).kind),
            not any(name in image for name in names),
            not any(pods.belongs(service, workload) for service in services),
            workload.name not in names,
            not _OF_A_FRONT.search(workload.name),
            "front" not in workload.name,
        )

    deployments = [found for found in objects if found.kind == "Deployment"]
    pairs = [(found, container) for found in deployments for container in items(pods.spec(found), "containers")]
    return sorted((pair for pair in pairs if _may_be_ours(pair[1])), key=rank)


def _may_be_ours(container: Mapping[str, Any]) -> bool:
    image = container.get("image")
    if not isinstance(image, str) or not isinstance(container.get("name"), str) or not pods.repository(image):
        return False
    return images.known(image).kind not in (images.RESOURCE, images.SERVER, images.TOOL)
