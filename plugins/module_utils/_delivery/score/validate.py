# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read and validate score.yaml files. Report the problems of all files at once."""

from __future__ import annotations

import itertools
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document import structure
from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import Document, parse, text_in
from ansible_collections.slipway.platform.plugins.module_utils._base.document.nesting import Misplaced, misplaced
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import KeyPath, Problem, path_text, refuse
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean, nearest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import SCORE
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import values
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import flags, own_manifests, provided, reading, references, semantics, unused
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.provided import Provided
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.resource_types import CALLS, ELSEWHERE, TYPES
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.schema import WORKLOAD
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import Workload

FILE_NAME = "score.yaml"
_ASTRAY = "is no setting here"


@dataclass(frozen=True)
class Source:
    """A score.yaml file. ``name``: the service's name in the inventory, if given. ``text``: if it is unwritten."""

    path: Path
    name: str | None = None
    text: str = ""


def check_text(text: str, file: str, folder: Path, items: Sequence[Provided] = ()) -> tuple[Document | None, list[Problem]]:
    """Parse and validate a text. Return the document and its problems, sorted by line. If the schema is violated, check the valid parts.

    ``items``: the resources that the inventory provides.
    """
    document, problems = parse(text, file, "apiVersion: score.dev/v1b1")
    if document is None:
        return None, problems
    if other := _other_format(document):
        return None, [other]
    document = structure.settled(document, WORKLOAD)
    form = structure.check(document, WORKLOAD)
    document = document if form else _settled(document, items)
    problems += [*form, *(_meaning_of_the_rest(document, folder, items) if form else semantics.check(provided.hidden(document, items), folder))]
    if not problems:
        strays = [each for each in misplaced(document.data, WORKLOAD) if not unused.named_by_placeholder(document, each.path)]
        problems = [document.at_key(each.path, f"{_ASTRAY}, so the routes would be open to all", each.advice) for each in strays if _guards(document, each)]
        doubts = [*document.warnings, *(document.at_key(each.path, _ASTRAY, each.advice) for each in strays)]
        found = [*map(unused.doubtful, doubts), *unused.check(provided.hidden(document, items), folder)]
        document = replace(document, warnings=sorted(set(found)))
    return document, sorted(set(_with_units(document, problems)))


def _with_units(document: Document, problems: Sequence[Problem]) -> list[Problem]:
    """Ask for the unit of an amount that is a bare number. In quotes, it would only be the next mistake."""
    better = {}
    for path, place in document.places.items() if problems else ():
        kind = _kind_of_amount(document, path)
        if kind and place.plain and (fault := values.missing_unit(kind, place.raw or "")):
            problem = document.at_value(path, *fault)
            better[problem.path, problem.line, problem.column] = problem
    return [better.get((each.path, each.line, each.column), each) for each in problems]


def _kind_of_amount(document: Document, path: KeyPath) -> str:
    match path:
        case (*_, "resources", "requests" | "limits", "cpu" | "memory" as kind):
            return kind
        case ("resources", name, "params", "size") if document.value(("resources", name)).get("type") == "volume":
            return "storage"
    return ""


def _other_format(document: Document) -> Problem | None:
    """Recognise the files that people have before they have a score.yaml. Each of their keys would be a problem of its own."""
    data = document.data if isinstance(document.data, dict) and "containers" not in document.data else {}
    for key, what in (("services", "a compose file"), ("kind", "a manifest of Kubernetes")):
        if key in data and not str(data.get("apiVersion")).startswith("score.dev"):
            hint = "write a score.yaml for each service; docs/reference/init.md has the line for each key"
            return document.at_key((key,), f"this is {what}", hint)
    return None


def _settled(document: Document, items: Sequence[Provided]) -> Document:
    """Settle the words in parameters, whose schema depends on the type of their resource."""
    for name, value in provided.hidden(document, items).data.get("resources", {}).items():
        if value["type"] in TYPES and "params" in value:
            document = structure.settled(document, TYPES[value["type"]].params, ("resources", name, "params"))
    return document


def _guards(document: Document, stray: Misplaced) -> bool:
    """Tell whether a misplaced key is the login of a service with routes. A warning is too little for that."""
    value = document.value(stray.path)
    is_login = (stray.home[-1] == "login" and len(stray.path) == 2 and isinstance(value, list)) or (stray.home[-1] == "slipway" and "login" in value)
    return is_login and any(each["type"] == "route" for each in document.data.get("resources", {}).values())


def _meaning_of_the_rest(document: Document, folder: Path, items: Sequence[Provided]) -> Iterator[Problem]:
    """Check the remaining rules without the invalid parts, if those are inside containers.

    Other invalid parts may define names that are used elsewhere, so a single mistake would cause many errors.
    """
    # Remove whole lists: without an item, the following ones would get wrong positions.
    faulty = [tuple(itertools.takewhile(lambda step: isinstance(step, str), path)) for path in structure.faulty(document, WORKLOAD)]
    if not all(path[0] == "containers" and len(path) > 2 for path in faulty if path) or () in faulty:
        return
    rest = replace(document, data=_without(document.data, faulty))
    if structure.check(rest, WORKLOAD):
        return
    around = {path_text(path[:depth]) for path in faulty for depth in range(len(path) + 1)}
    yield from (problem for problem in semantics.check(provided.hidden(rest, items), folder) if problem.path not in around)


def _without(value: Any, faulty: Sequence[KeyPath], path: KeyPath = ()) -> Any:
    if isinstance(value, dict):
        return {key: _without(child, faulty, (*path, key)) for key, child in value.items() if (*path, key) not in faulty}
    return value


def load(sources: Sequence[Source], items: Sequence[Provided] | None = ()) -> list[Workload]:
    """Read the workloads of these files, in their order. Raise ``InvalidInput`` with the problems of all files.

    ``items``: the resources that the inventory provides. None leaves open who provides the resources of other types, and services outside.
    """
    workloads, problems = examine(sources, items)
    if problems:
        raise refuse(problems)
    return workloads


def examine(sources: Sequence[Source], items: Sequence[Provided] | None) -> tuple[list[Workload], list[Problem]]:
    """Return the workloads that can be read, and the problems of all files."""
    if not sources:
        raise InvalidInput("there are no services; list at least one in slipway_services")
    problems: list[Problem] = []
    documents: list[tuple[Document, Workload]] = []
    broken: set[str | None] = set()
    with_surplus: list[Workload] = []
    for source in sources:
        document, found = _read(source, items or ())
        problems += found
        if document is not None and not found:
            documents.append((document, _workload(document, source.path.parent)))
        else:
            broken |= _names(source, document, found)
            if document is not None and _has_only_surplus(document, found):
                with_surplus.append(_workload(document, source.path.parent))
    problems += _set_problems(documents, items, broken)
    return [*(workload for _, workload in documents), *with_surplus], problems


def _has_only_surplus(document: Document, problems: Sequence[Problem]) -> bool:
    return not structure.check(document, WORKLOAD) and set(problems) <= set(own_manifests.surplus(document))


def _names(source: Source, document: Document | None, problems: Sequence[Problem]) -> set[str | None]:
    """Return the names by which others may call a service whose file has problems. None stands for any name."""
    metadata = document.data.get("metadata") if document and isinstance(document.data, dict) else None
    written = metadata.get("name") if isinstance(metadata, dict) else None
    if not isinstance(written, str):
        return {source.name}
    is_in_doubt = any(problem.path == "metadata.name" for problem in problems)
    return {written, source.name} if source.name or is_in_doubt else {written}


def _workload(document: Document, folder: Path) -> Workload:
    # A placeholder gives the author's own metadata as it is written: 1.10, not 1.1.
    own = {path: place.raw for path, place in document.places.items() if path[:1] == ("metadata",) and path[1:2] != ("slipway",) and place.raw}
    workload = reading.workload(document.with_values(own).data, document.file, folder)
    files = [flags.load(folder / each.params["file"])[0] for each in workload.of_type("flags") if "file" in each.params]
    of_flags = [unused.doubtful(warning) for each in files if each for warning in each.warnings]
    return replace(workload, warnings=(*document.warnings, *of_flags))


def _read(source: Source, items: Sequence[Provided]) -> tuple[Document | None, list[Problem]]:
    text = source.text or text_in(source.path, SCORE, f"a service is a folder with a {FILE_NAME}")
    if isinstance(text, Problem):
        return None, [text]
    document, problems = check_text(text, str(source.path), source.path.parent, items)
    if document is not None and not problems and source.name not in (None, document.data["metadata"]["name"]):
        hint = "use one name in both"
        problems = [document.at_value(("metadata", "name"), f"the inventory calls this service `{source.name}`", hint)]
    return document, problems


def _set_problems(
    documents: Sequence[tuple[Document, Workload]],
    items: Sequence[Provided] | None,
    broken: Collection[str | None],
) -> Iterator[Problem]:
    """Find problems between services. ``broken``: the names of those with invalid files; None if one is unknown."""
    by_name: dict[str, Workload] = {}
    for document, workload in documents:
        if workload.name in by_name:
            yield document.at_value(("metadata", "name"), f"`{workload.name}` is already the name of {by_name[workload.name].file}")
        by_name.setdefault(workload.name, workload)
    known = {*by_name, *filter(None, broken)}
    knows_all = items is not None and None not in broken
    for document, workload in documents:
        found = provided.of(workload, items or (), known)
        yield from _provided(document, workload, found)
        if items is not None:
            yield from _unknown_types(document, workload, found)
        yield from _dependencies(document, workload, by_name, found, known, knows_all)


def _provided(document: Document, workload: Workload, found: Mapping[str, Provided]) -> Iterator[Problem]:
    """Find outputs that the inventory's item does not have, and secret ones where they would become readable."""
    for name, item in found.items():
        outputs = {*item.outputs, *item.secrets}
        for output in sorted({path[2] for path in workload.references if path[:2] == ("resources", name) and len(path) == 3} - outputs):
            hint = did_you_mean(output, outputs) + "; the item is in slipway_resources"
            yield document.at_key(("resources", name), f"the {item.type} that the inventory provides has no output `{output}`", hint)
        probed = {each.path for template in workload.probed for each in template.references}
        for output in sorted(output for output in item.secrets if ("resources", name, output) in probed):
            yield document.at_key(("resources", name), f"its secret `{output}` cannot be a part of a probe", references.SECRET_IN_PROBE)
        for container in workload.containers:
            for file in container.files:
                used = [each.path for each in file.content.references] if file.content and not file.content.only_reference else []
                for output in sorted(path[2] for path in used if path[:2] == ("resources", name) and path[2] in item.secrets):
                    hint = f"read it from /bindings/{name}/{output} or from a variable, or make it the whole content"
                    path: KeyPath = ("containers", container.name, "files")
                    yield document.at_key(path, f"the secret `{output}` of `{name}` cannot be a part of {file.target}", hint)


def _unknown_types(document: Document, workload: Workload, found: Mapping[str, Provided]) -> Iterator[Problem]:
    for resource in workload.resources.values():
        if resource.type in TYPES or resource.name in found:
            continue
        near = nearest(resource.type, TYPES)
        hint = ELSEWHERE.get(resource.type, f"provide it in slipway_resources: {{type: {resource.type}, outputs: {{...}}}}")
        hint = f"did you mean `{near}`? If not, {hint}" if near else hint
        yield document.at_value(("resources", resource.name, "type"), f"`{resource.type}` is not a type of resource that this environment provides", hint)


def _dependencies(
    document: Document,
    workload: Workload,
    by_name: Mapping[str, Workload],
    found: Mapping[str, Provided],
    known: set[str],
    knows_all: bool,
) -> Iterator[Problem]:
    """``known``: the names of the services, also of those with invalid files, whose ports can't be checked."""
    for resource in workload.of_type(*CALLS):
        name = workload.dependency(resource)
        may_exist = name in known or not knows_all
        if resource.name in found or (name not in by_name and may_exist):
            continue
        base: KeyPath = ("resources", resource.name)
        target = by_name.get(name)
        names = [port.name for port in target.ports] if target else []
        if target is None or target is workload:
            hint = did_you_mean(name, known - {workload.name}) or "add it to slipway_services"
            hint = f"remove this resource: use localhost, or http://{name} in its workers and jobs" if target else hint
            yield document.at_key(base, f"there is no other service `{name}` in this environment", hint)
        elif not target.ports:
            yield document.at_key(base, f"the service `{name}` has no ports", "declare them under `service.ports` there")
        elif not target.reached(wanted := resource.params.get("port")):
            yield document.at_value((*base, "params", "port"), f"`{wanted}` is not a port of the service `{name}`", did_you_mean(str(wanted), names))
        elif target.port(wanted) is None and workload.uses(resource, "port", "url"):
            yield document.at_key(base, f"the service `{name}` has several ports", f"choose one in `params.port`: {', '.join(names)}")
