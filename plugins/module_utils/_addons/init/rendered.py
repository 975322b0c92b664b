# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Render the files that ``manifest_files`` found, and tell which Deployment runs the application's own program."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import automation, builds, images
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.choices import NONE
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Note, Project, label
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import leaves
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.manifest_files import Candidate, environment, is_for_another_environment
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import ingress_rules, pods, rendering
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Finding, Found, Refused, items
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.rendering import Rendering
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.setting import Source, Tool
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.tree import Tree

NAMESPACE = "slipway"
OTHER_FILES = "name other files by --manifests PATH, or leave them out by --manifests none"
Program = tuple[Found, Mapping[str, Any]]
"""A Deployment or a StatefulSet, and a container of it."""


@dataclass(frozen=True)
class Rendered:
    """``sources`` and ``renderings``: by the name of the variant; "" is the usual one.

    ``production``: the objects of the variant for production, or else of the usual one. ``main`` is one of them.
    ``release``: the name that a chart has seen as that of its release. ``rivals``: the programs with as much
    evidence as the main one, and that one.
    """

    sources: Mapping[str, Source]
    renderings: Mapping[str, Rendering]
    production: Sequence[Found]
    main: Found
    program: Mapping[str, Any]
    release: str
    rivals: Sequence[Program]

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
        deployments = [found for found in self.production if found.kind == "Deployment" or found is self.main]
        all_images = dict.fromkeys(image for found in deployments for image in repositories(found))
        return [image for image in all_images if image and not images.known(image).kind]

    @property
    def is_shared(self) -> bool:
        """Files outside the folder with several of the team's images have a service for each image."""
        lie_outside = all(map(leaves, self.sources[""].paths))
        return lie_outside and len(self.own_images) > 1

    @property
    def sibling_services(self) -> set[str]:
        """The names of the Services that lead to the other services of shared files."""
        other_images = set(self.own_images) - {self.repository} if self.is_shared else set()
        siblings = [found for found in self.of_kind("Deployment") if other_images.intersection(repositories(found))]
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

    def is_ours(self, workload: Found) -> bool:
        return self.repository in repositories(workload)

    @property
    def services(self) -> list[Found]:
        """The Services of the main Deployment."""
        mains = [found for found in self.objects if found.title == self.main.title]
        return [found for found in self.of_kind("Service") if any(pods.belongs(found, main) for main in mains)]


def place(found: Found | Finding, tool: Tool) -> str:
    """Only a plain file has the lines of its objects."""
    return f"{found.file}:{found.line}" if tool is Tool.PLAIN and found.file else found.file


def may_run_ours(project: Project, candidate: Candidate, release: str) -> bool:
    """Files that can't be rendered may."""
    with suppress(Refused):
        production = rendering.render(Tree(project.folder.root), candidate.production, release, NAMESPACE)
        return any(map(_may_be_ours, _programs(production)))
    return True


def read(project: Project, candidate: Candidate, name: str, release: str, image: str = "") -> Rendered | None:
    """Return None if no Deployment may be the application's. Raise ``InvalidInput`` if the files can't be rendered.

    ``image``: the repository of the service's image, if it is known.
    """
    try:
        production = rendering.render(Tree(project.folder.root), candidate.production, release, NAMESPACE)
    except Refused as error:
        raise _unrendered(project, candidate, error.findings[:10]) from None
    if not (programs := _possible(project, _programs(production), image)):
        return None
    if project.choices.main:
        programs = _chosen(programs, "--main", project.choices.main, lambda program: program[0].name)
    rivals = _likeliest(project, programs, production.objects, name)
    variants = {"": (candidate.production, production)}
    for variant, source in {"": candidate.usual, **candidate.variants}.items():
        if source == candidate.production:
            variants[variant] = source, production
        elif result := _variant(project, source, release, rivals[0]):
            variants[variant] = result
    sources = {variant: source for variant, (source, _) in variants.items()}
    renderings = {variant: result for variant, (_, result) in variants.items()}
    return Rendered(sources, renderings, production.objects, *rivals[0], release, rivals)


def _possible(project: Project, programs: Sequence[Program], image: str) -> list[Program]:
    """Return those that may be the application's. A team may also build its own version of a known server."""
    for program in [each for each in programs if not _repository(each)]:
        raise unnamed_image(*program)
    if image and programs:
        return _chosen(programs, "--image", pods.repository(image) or image, _repository)
    own = list(filter(_may_be_ours, programs))
    if programs and not own and project.choices.manifests:
        by_command = {project.command(image=_repository(each)): each for each in programs}
        doubt = "the manifests run only known servers and tools; --manifests none leaves them out"
        return [project.choose(doubt, by_command, is_sure=False)]
    return own


def unnamed_image(workload: Found, container: Mapping[str, Any]) -> InvalidInput:
    what = f"{workload.file}: {workload.title} has the image `{container['image']}`, which is no name"
    return InvalidInput(f"{what}. Write its repository there, {OTHER_FILES}")


def require_one_program(project: Project, found: Rendered) -> None:
    """The main Deployment gets the routes, and its image the folder's build. Among workers, any may be the main one."""
    by_image = {project.command(image=_repository(each)): each for each in found.rivals}
    project.choose("the manifests run several images that this folder may build", by_image)
    if found.services or items(found.program, "ports"):
        by_name = {project.command(main=workload.name): workload for workload, _ in found.rivals}
        project.choose(f"several Deployments run {found.image}, and only one can get the requests", by_name)


def _unrendered(project: Project, candidate: Candidate, findings: Sequence[Finding]) -> InvalidInput:
    """A hint about `values` names score.yaml, which does not exist yet."""
    hints = {each: f"; {each.hint}" for each in findings if each.hint and "`values`" not in each.hint}
    lines = [f"{each.file}: {each.message}{hints.get(each, '')}" for each in findings]
    lines.append(f"Correct that, {OTHER_FILES}")
    if candidate.usual.tool is Tool.HELM and not hints:
        given = candidate.production.values
        others = [file for file in candidate.values if file not in given and not is_for_another_environment(file)]
        lines.append("If a value is missing, add a file that has it. A stand-in will do for your image or a Secret:")
        lines += [f"  {project.command(manifests=candidate.path, values=[*given, file])}" for file in (*others, "FILE")]
    return InvalidInput("\n".join([f"{candidate.path} can't be rendered:", *lines]))


def _chosen(programs: Sequence[Program], option: str, wanted: str, name: Callable[[Program], str]) -> list[Program]:
    if fitting := [program for program in programs if name(program) == wanted]:
        return fitting
    known = ", ".join(dict.fromkeys(map(name, programs)))
    raise InvalidInput(f"no Deployment of the manifests fits {wanted}; {option} takes one of: {known}")


def _repository(program: Program) -> str:
    return pods.repository(program[1]["image"])


def _variant(project: Project, source: Source, release: str, main: Program) -> tuple[Source, Rendering] | None:
    """Return the objects of a variant, unless the first check would refuse the whole service for it."""
    try:
        result = rendering.render(Tree(project.folder.root), source, release, NAMESPACE)
    except Refused as error:
        # The option's files that belong to no environment have the values that the chart requires of all.
        general = [file for file in project.choices.values if file != NONE and not environment(file)]
        if required := [file for file in general if file not in source.values]:
            return _variant(project, replace(source, values=(*required, *source.values)), release, main)
        why = f"can't be rendered: {error.findings[0].message}"
    else:
        running = {each[0].name for each in _programs(result) if _repository(each) == _repository(main)}
        if len(running) == 1 or main[0].name in running:
            return source, result
        why = f"has no Deployment {main[0].name} that runs {_repository(main)}"
    what = ", ".join(source.values or source.paths)
    project.notes.append(Note("", what, f"is no variant, because it {why}", "it under `variants`, once that is mended"))
    return None


def repositories(workload: Found) -> list[str]:
    return [pods.repository(str(each.get("image"))) for each in items(pods.spec(workload), "containers")]


def _programs(production: Rendering) -> list[Program]:
    workloads = [found for found in production.objects if found.kind in pods.LASTING]
    pairs = [(found, container) for found in workloads for container in items(pods.spec(found), "containers")]
    return [pair for pair in pairs if all(isinstance(pair[1].get(key), str) for key in ("name", "image"))]


def _likeliest(project: Project, programs: Sequence[Program], objects: Sequence[Found], name: str) -> list[Program]:
    """Follow the team's build to the image, and its Ingress to the Deployment."""
    dockerfile, names = builds.usual(project), {name, label(project.folder.root.name)}
    passages = [passage for file, passage in automation.builds(project.folder) if file and file == dockerfile]
    rules = ingress_rules.all_rules(objects)
    backends = {rule.service for rule in rules}
    root_backends = {rule.service for rule in rules if not rule.path.strip("/")}

    def services(program: Program) -> set[str]:
        return {found.name for found in objects if found.kind == "Service" and pods.belongs(found, program[0])}

    def image(program: Program) -> str:
        return images.name_of(program[1]["image"])

    return automation.narrowed(
        programs,
        lambda each: any(automation.names(passage, _repository(each)) for passage in passages),
        lambda each: label(image(each)) in names,
        lambda each: not images.known(image(each)).kind,
        lambda each: any(name in label(image(each)) for name in names),
        lambda each: services(each) & root_backends,
        lambda each: services(each) & backends,
        lambda each: each[0].kind == "Deployment",
        services,
        lambda each: items(each[1], "ports"),
        lambda each: any(images.ends_with(each[0].name, name) for name in names),
    )


def _may_be_ours(program: Program) -> bool:
    return images.known(program[1]["image"]).kind not in (images.RESOURCE, images.SERVER, images.TOOL)
