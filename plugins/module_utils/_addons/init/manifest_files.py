# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the charts, overlays and plain manifests of an application, each with its variants for environments."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import automation
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.choices import NONE
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Project, is_for_developers, label
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import OF_TESTS, Folder, is_aside, joined, leaves
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import kustomization
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.files import ENDINGS, take
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Refused, below
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.setting import Source, Tool
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.tree import Tree, steps_up

_ENVIRONMENT = re.compile(
    r"(?<![a-z])(?:(?:(?:pre|non)-?)?prod(?:uction)?|stag(?:e|ing)|dev(?:elopment)?|local|uat|qa)(?![a-z])",
)
_PRODUCTION = ("prod", "production")
_CHART = "Chart.yaml"
_VALUES_OPTION = re.compile(r" (?:-f|--values)[ =](\S+)")
_VARIABLE = re.compile(r"(\$\{\w+\})")
_TOP = re.compile(r"\A\$\{\w+\}/")
_READ_VALUE = re.compile(r'\.Values(?:\.| ")([\w-]+)')
_YAML = (".yaml", ".yml")
_KEYS_OF_AN_OBJECT = [re.compile(rf"""\b{key}["']?\s*:""") for key in ("apiVersion", "kind", "metadata")]
_DEPLOYMENT = re.compile(r"""\bkind["']?\s*:\s*["']?(?:Deployment|StatefulSet)\b""")


@dataclass(frozen=True)
class Candidate:
    """``path``: for --manifests. ``usual``: for an environment that names none of the ``variants``.

    ``values``: all files that may have values for the chart.
    """

    path: str
    usual: Source
    production: Source
    variants: Mapping[str, Source] = field(default_factory=dict)
    values: Sequence[str] = ()

    @classmethod
    def alone(cls, tool: Tool, path: str) -> Candidate:
        return cls(path, Source(tool, (path,)), Source(tool, (path,)))


def find(folder: Folder, top: str = ".") -> list[Candidate]:
    """Return a candidate for each chart, overlay or group of plain files, and for each way to render production."""
    files = [file for file in folder.of_operations if _is_below(file, [top])]
    charts, overlays, plain = _sorted(folder, [file for file in files if not is_aside(posixpath.relpath(file, top))])
    groups = _groups(folder, [file for file in plain if file.endswith(ENDINGS)])
    deployed = [each for each in groups if any(_DEPLOYMENT.search(folder.glance(file)) for file in each)]
    return [
        *(candidate for chart in charts for candidate in _chart(folder, chart)),
        *_overlays(overlays),
        *(candidate for each in deployed for candidate in _alternatives(folder, each)),
    ]


def named(folder: Folder, path: str) -> list[Candidate]:
    """Return the files that an option names. They may lie outside the folder, in its repository."""
    tree = Tree(folder.root)
    try:
        exists = tree.is_file(path) or tree.is_folder(path)
    except Refused as error:
        raise InvalidInput(f"{path}: {error.findings[0].message}; {error.findings[0].hint}") from None
    if not exists:
        raise InvalidInput(f"there is no {path}; --manifests takes a chart, an overlay, manifests, or the word none")
    if leaves(path):
        return _above(folder, path)
    if tree.is_file(joined(path, _CHART)):
        return _chart(folder, path)
    if same := [candidate for candidate in find(folder) if candidate.path == path]:
        return same
    if any(tree.is_file(joined(path, name)) for name in kustomization.NAMES):
        return [Candidate.alone(Tool.KUSTOMIZE, path)]
    return find(folder, path) or [Candidate.alone(Tool.PLAIN, path)]


def with_values(candidates: Sequence[Candidate], given: Sequence[str]) -> list[Candidate]:
    """Return the charts, with these files as the values of production."""
    charts = {each.path: each for each in candidates if each.usual.tool is Tool.HELM}
    if not charts:
        raise InvalidInput("--values names files for a chart, but init has found none; add --manifests CHART")
    result, values = [], tuple(file for file in given if file != NONE)
    for chart in charts.values():
        production, variants = replace(chart.usual, values=values), chart.variants
        if production.values and production not in variants.values():
            variants = {**variants, "production" if "production" in variants else "prod": production}
        result.append(replace(chart, production=production, variants=variants))
    return result


def taken(folder: Folder, *sources: Source) -> set[str]:
    """Return the files that these sources read. Their rendering names a fault."""
    with suppress(Refused):
        tree = Tree(folder.root)
        return {file for source in sources for file in take(tree, source)}
    return set()


def is_for_another_environment(path: str) -> bool:
    return is_for_developers(path) or environment(path) not in ("", *_PRODUCTION)


def name_unused(project: Project) -> None:
    folder, used = project.folder, project.used
    charts, overlays, plain = _sorted(folder, [file for file in folder.of_operations if file not in used])
    paths = [*charts, *overlays, *_shortened(folder, plain)]
    # Beside other manifests, a folder `test` is an environment. Elsewhere, it has the fixtures of tests.
    tops = {path.partition("/")[0] for path in (*used, *paths) if set(path.split("/")).isdisjoint(OF_TESTS)}
    paths = [path for path in paths if path.partition("/")[0] in tops]
    project.pass_over(paths, "is not read, so its objects are not released", "--manifests PATH")


def _sorted(folder: Folder, files: Sequence[str]) -> tuple[list[str], list[str], list[str]]:
    """Return the charts, the overlays, and the files with objects outside of both."""
    charts = _folders_with(files, _CHART)
    rest = [file for file in files if not _is_below(file, charts)]
    overlays = _folders_with(rest, *kustomization.NAMES)
    plain = [file for file in rest if not _is_below(file, overlays) and has_objects(folder, file)]
    return [chart for chart in charts if not _is_below(chart, set(charts) - {chart})], overlays, plain


def _groups(folder: Folder, files: Sequence[str]) -> Iterator[list[str]]:
    """Yield the files that are applied together: those of a top folder, unless its folders repeat a Deployment."""
    for top in dict.fromkeys(map(_top, files)):
        own = [file for file in files if _top(file) == top]
        places = [set(map(posixpath.dirname, same)) for same in _by_deployment(folder, own)]
        repeating = sorted({place for same in places if len(same) > 1 for place in same})
        for place in repeating:
            yield [file for file in own if _is_below(file, [place])]
        if not repeating:
            yield own


def _by_deployment(folder: Folder, files: Sequence[str]) -> list[list[str]]:
    """Return the files that define each Deployment of an environment."""
    defining: dict[tuple[str, str], list[str]] = {}
    for file in files:
        deployments = [each for each in folder.documents(file) if below(each).get("kind") == "Deployment"]
        for name in {str(below(each, "metadata").get("name")) for each in deployments}:
            defining.setdefault((_variant(file), name), []).append(file)
    return sorted(defining.values())


def _alternatives(folder: Folder, files: Sequence[str]) -> Iterator[Candidate]:
    """Files that define the same Deployment exclude each other. The name of each chooses it, with all the rest."""
    rivals = next((same for same in _by_deployment(folder, files) if same[1:]), [])
    for rival in rivals:
        chosen = [file for file in files if file == rival or file not in rivals]
        yield from (replace(each, path=rival) for each in _plain(folder, chosen))
    if not rivals:
        yield from _plain(folder, files)


def _top(file: str) -> str:
    return file.partition("/")[0] if "/" in file else "."


def _above(folder: Folder, path: str) -> list[Candidate]:
    """Find files outside the folder from the folder above both, so that they keep their variants."""
    way_up = "../" * steps_up(path)

    def moved(paths: Iterable[str]) -> tuple[str, ...]:
        return tuple(joined(way_up, each) for each in paths)

    def source(old: Source) -> Source:
        return Source(old.tool, moved(old.paths), moved(old.values))

    result = []
    for each in named(Folder((folder.root / way_up).resolve()), joined(f"{path}/".removeprefix(way_up))):
        variants = {name: source(old) for name, old in each.variants.items()}
        sources = source(each.usual), source(each.production)
        result.append(Candidate(joined(way_up, each.path), *sources, variants, moved(each.values)))
    return result


def _folders_with(files: Sequence[str], *names: str) -> list[str]:
    return list(dict.fromkeys(posixpath.dirname(file) or "." for file in files if posixpath.basename(file) in names))


def _is_below(path: str, folders: Iterable[str]) -> bool:
    return any(folder == "." or path.startswith(f"{folder}/") for folder in folders)


def has_objects(folder: Folder, file: str) -> bool:
    """A file with the keys of an object counts even if it can't be parsed. So its fault is named."""
    text = folder.glance(file) if re.search(r"\.(?:ya?ml|json)\b", file) else ""
    if not all(key.search(text) for key in _KEYS_OF_AN_OBJECT) or "skaffold/" in text:
        return False
    documents = folder.documents(file)
    return not documents or any(below(each).keys() >= {"apiVersion", "kind"} for each in documents)


def environment(path: str) -> str:
    words: list[str] = _ENVIRONMENT.findall(path.lower())
    return words[-1] if words else ""


def _variant(path: str, chart: str = "") -> str:
    """Return the whole name of a path's environment, such as prod-eu for values-prod-eu.yaml, or ""."""
    steps = [step for step in re.sub(r"\.ya?ml\Z", "", path).split("/") if environment(step)]
    general = ("values", *label(chart).split("-"))
    words = label(steps[-1], 100).split("-") if steps else []
    return "-".join(word for word in words if word not in general or environment(word))


def _for_production(variants: Iterable[tuple[str, Source]]) -> list[tuple[str, Source]]:
    return automation.narrowed(
        list(variants),
        lambda pair: pair[0] in _PRODUCTION,
        lambda pair: environment(pair[0]) in _PRODUCTION,
        lambda pair: not is_for_developers(pair[0]),
    )


def _values_files(folder: Folder, chart: str) -> dict[str, bool]:
    """Return each file with a fitting name or a key of the chart, and whether it is likely to be this chart's.

    A file outside the chart needs both the name and mostly such keys, since it may be another chart's.
    """
    defaults = below(next(iter(folder.documents(joined(chart, "values.yaml"))), None)).keys()
    known, pipelines = defaults | _keys_in_templates(folder, chart), automation.files(folder)
    is_likely = {}
    for file in _other_settings(folder, chart):
        path = posixpath.relpath(file, chart)
        says_values = "values" in path.lower()
        has_the_name = says_values or bool(environment(path))
        keys = below(next(iter(folder.documents(file)), None)).keys()
        has_the_keys = len(keys & known) * 2 > len(keys) or (not defaults and says_values)
        is_inside = not leaves(path) and (chart != "." or says_values)
        fits_by_keys = has_the_keys and (has_the_name or not leaves(path))
        fits_by_name = has_the_name and is_inside
        has_a_sign = has_the_name or bool(keys & known)
        if fits_by_keys or fits_by_name:
            is_likely[file] = True
        elif says_values or (has_a_sign and file not in pipelines):
            is_likely[file] = False
    return is_likely


def _other_settings(folder: Folder, chart: str) -> Iterator[str]:
    """Yield the YAML files without objects that are no part of this chart, or of another one."""
    charts = _folders_with(folder.of_operations, _CHART)
    foreign = [joined(chart, "templates"), *(other for other in charts if not _is_below(f"{chart}/", [other]))]
    for file in folder.of_operations:
        is_taken = posixpath.relpath(file, chart) in (_CHART, "values.yaml") or _is_below(file, foreign)
        if file.endswith(_YAML) and not is_taken and not has_objects(folder, file):
            yield file


def _keys_in_templates(folder: Folder, chart: str) -> set[str]:
    templates = [file for file in folder.of_operations if _is_below(file, [joined(chart, "templates")])]
    return {key for file in templates for key in _READ_VALUE.findall(folder.glance(file))}


def _chart(folder: Folder, chart: str) -> list[Candidate]:
    """Only its exact name or the team's own command makes a file that of production. It may hold an allowlist."""
    usual, values = Source(Tool.HELM, (chart,)), _values_files(folder, chart)
    layers = _layers(folder, chart, values)
    values |= {file: True for each in layers for file in each}
    pairs, fitting = [], []
    for file in [file for file, is_likely in values.items() if is_likely]:
        path = posixpath.relpath(file, chart)
        name = "" if is_aside(path) else _variant(path, posixpath.basename(chart))
        own = [each for each in layers if file in each]
        if not name and own and all(file != each[-1] for each in own):
            continue  # the team gives it only below other files
        pairs.append((name, replace(usual, values=own[0] if len(own) == 1 else (file,))))
        fitting += [] if is_aside(path) or is_for_another_environment(path) else pairs[-1:]
    candidate = Candidate(chart, usual, usual, {name: source for name, source in pairs if name}, list(values))
    return _with_values_of_production(candidate, _for_production(fitting), layers)


def _with_values_of_production(
    candidate: Candidate,
    possible: Sequence[tuple[str, Source]],
    layers: Collection[tuple[str, ...]],
) -> list[Candidate]:
    """Return a chart with each of its values that may be production's. In doubt, its own values are among them."""
    deployed = [source for name, source in possible if name and source.values in layers]
    sources = deployed or [source for _, source in possible]
    is_sure = deployed or any(name in _PRODUCTION for name, _ in possible)
    chosen = [each for source in sources for each in with_values([candidate], source.values)]
    return chosen if is_sure else [*chosen, candidate]


def _layers(folder: Folder, chart: str, candidates: Collection[str]) -> list[tuple[str, ...]]:
    """Return the values files of each Helm command that names no other chart, in its order."""
    others = set(_folders_with(folder.of_operations, _CHART)) - {chart, "."}
    usable = {file for file in folder.of_operations if file.endswith(_YAML)} - {joined(chart, "values.yaml")}
    commands = [each for each in map(_as_command, automation.deployments(folder)) if "helm " in each]
    own = [each for each in commands if "\n" not in each and others.isdisjoint(automation.words(each))]
    own = [filled for each in own for filled in _for_each_environment(each, candidates)]
    layers = [tuple(file for file in _values_in(each, chart) if file in usable) for each in own]
    return list(dict.fromkeys(filter(None, layers)))


def _as_command(passage: str) -> str:
    """Write the source of an application of Argo CD as Helm's command. Its files count from the chart."""
    paths, files = (re.findall(rf"(?m)^{key}: (\S+)", passage) for key in ("path", "valueFiles"))
    if not (paths and files):
        return passage
    options = (f"-f {file if file.startswith('$') else joined(paths[0], file)}" for file in files)
    return " ".join(["helm template", paths[0], *options])


def _for_each_environment(command: str, candidates: Collection[str]) -> list[str]:
    """Fill in each value that gives a file for a variable inside a path, as in values-${ENV}.yaml."""
    paths = [_TOP.sub("", each.strip("\"'")) for each in _VALUES_OPTION.findall(command)]
    commands = []
    for start, variable, end in (parts for path in paths if len(parts := _VARIABLE.split(path)) == 3):
        pattern = rf"(?:.*/)?{re.escape(start.lstrip('./'))}([^/]+){re.escape(end)}"
        found = filter(None, (re.fullmatch(pattern, file) for file in candidates if end))
        commands += [command.replace(variable, each[1]) for each in found]
    return commands or [command]


def _values_in(command: str, chart: str) -> list[str]:
    """A command may run in a subfolder, which its path of the chart tells."""
    paths = [posixpath.normpath(word) for word in command.split() if word.startswith(".") or "/" in word]
    folders = [chart.removesuffix(path) for path in paths if f"/{chart}".endswith(f"/{path}")]
    start = next(iter(folders), chart if "." in paths else "")
    return [joined(start or ".", file) for file in automation.words(" ".join(_VALUES_OPTION.findall(command)))]


def _overlays(overlays: Sequence[str]) -> Iterator[Candidate]:
    """An environment that names no variant gets production's overlay, which has no values for development."""
    groups: dict[tuple[str, ...], dict[str, Source]] = {}
    for path in sorted(overlays):
        place = tuple("" if environment(step) else step for step in path.split("/"))
        groups.setdefault(place, {})[_variant(path)] = Source(Tool.KUSTOMIZE, (path,))
    for variants in groups.values():
        for _, source in _for_production(variants.items()):
            yield Candidate(source.paths[0], source, source, variants if len(variants) > 1 else {})


def _plain(folder: Folder, files: Sequence[str]) -> Iterator[Candidate]:
    """The name of a file also tells its object, so only its word for the environment counts."""
    names = {file: _variant(posixpath.dirname(file)) or environment(file) for file in files}

    def source(name: str) -> Source:
        return Source(Tool.PLAIN, _shortened(folder, [file for file in files if names[file] in ("", name)]))

    variants = {name: source(name) for name in sorted(set(names.values()) - {""})}
    possible = _for_production(variants.items()) or [("", source(""))]
    for name, own in possible:
        paths = [file for file in files if names[file] == name] if possible[1:] else own.paths
        path = posixpath.commonpath(_shortened(folder, paths) if possible[1:] else paths) or paths[0]
        yield Candidate(path, own, own, variants if len(variants) > 1 else {})


def _shortened(folder: Folder, files: Sequence[str]) -> tuple[str, ...]:
    """Name a folder in place of all its files, so that a new one counts, too."""
    others = {file for file in folder.of_operations if file.endswith(ENDINGS)}.difference(files)
    mixed = {"", *map(posixpath.dirname, others)}
    return tuple(dict.fromkeys(file if posixpath.dirname(file) in mixed else posixpath.dirname(file) for file in files))
