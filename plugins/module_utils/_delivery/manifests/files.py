# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collect the files that ``metadata.slipway.manifests`` names. Only these are rendered."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Mapping, Sequence
from fnmatch import fnmatchcase
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import RENDERED, Unreadable
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import kustomization
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Finding, Refused, below, items
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.setting import Setting, Source, Tool
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.tree import Tree

ENDINGS = (".yaml", ".yml", ".json")
_LOCAL = "file://"
_MOST_CHARTS = 100


def of_all_variants(tree: Tree, setting: Setting) -> dict[str, bytes]:
    """Return the content of each file by its path. Raise ``Refused``."""
    return {path: tree.files[path] for source in setting.sources.values() for path in take(tree, source)}


def take(tree: Tree, source: Source) -> list[str]:
    """Take the files of a source into the tree, and return the paths that a rendering needs. Raise ``Refused``."""
    try:
        if source.tool is Tool.KUSTOMIZE:
            kustomization.take(tree, source.paths[0])
            return sorted(tree.files)
        named = for_helm(tree, source.paths[0]).values() if source.tool is Tool.HELM else _plain(tree, source.paths)
        paths = list(dict.fromkeys([*named, *source.values]))
        for path in paths:
            tree.take(path)
    except OSError as error:
        raise Refused(Finding(source.paths[0], "", f"a file can't be read: {error.strerror}", "")) from None
    return paths


def for_helm(tree: Tree, chart: str) -> dict[str, str]:
    """Return the paths of a chart's files by the places where Helm needs them.

    A dependency in another folder of the repository goes below charts/, as after `helm dependency build`.
    """
    paths: dict[str, str] = {}
    waiting = [(chart, chart)]
    for _ in range(_MOST_CHARTS):
        place, folder = waiting.pop()
        paths |= {joined(place, name): joined(folder, name) for name in _of_chart(tree, folder)}
        for name, other_folder in _local_dependencies(tree, folder):
            other_place = joined(place, f"charts/{name}")
            is_packed = any(re.fullmatch(rf"{re.escape(other_place)}-v?[0-9][^/]*\.tgz", each) for each in paths)
            if f"{other_place}/Chart.yaml" not in paths and not is_packed:
                waiting.append((other_place, other_folder))
        if not waiting:
            return paths
    hint = "remove the dependency that leads in a circle"
    raise Refused(Finding(chart, "", f"this chart depends on more than {_MOST_CHARTS} charts", hint))


def unread_folders(tree: Tree, setting: Setting) -> Iterator[Finding]:
    """Warn of each subfolder with manifests that `files` leaves out, unless a variant reads it."""
    named = [path for source in setting.sources.values() if source.tool is Tool.PLAIN for path in source.paths]
    for folder in filter(tree.is_folder, dict.fromkeys(named)):
        for subfolder in (joined(folder, name) for name in tree.names(folder)):
            is_read = any(path.startswith(f"{subfolder}/") for path in tree.files)
            if not is_read and _has_manifests(tree, subfolder):
                hint = "add it to `files`; to leave it out without this warning, list the single files there"
                yield Finding(subfolder, "", "the manifests in this subfolder are not released", hint, refuses=False)


def _has_manifests(tree: Tree, path: str) -> bool:
    try:
        names = _walk(tree, path, "", ()) if tree.is_folder(path) else ()
        return any(b"apiVersion" in tree.read(joined(path, name)) for name in names if name.endswith(ENDINGS))
    except (Unreadable, OSError):  # it may be one
        return True
    except Refused:  # a link that leaves the repository, for example; no file of it is read
        return False


def joined(*parts: str) -> str:
    return posixpath.normpath(posixpath.join(*parts))


def _plain(tree: Tree, paths: Sequence[str]) -> Iterator[str]:
    """Read a folder as ``kubectl apply -f`` does: without the folders in it."""
    for path in paths:
        if not tree.is_folder(path):
            yield path
            continue
        names = list(tree.names(path))
        if not set(names).isdisjoint((*kustomization.NAMES, "Chart.yaml")):
            raise Refused(Finding(path, "", "this is an overlay or a chart", "name it under `kustomize` or `chart`"))
        manifests = [joined(path, name) for name in names if name.endswith(ENDINGS)]
        if not manifests:
            raise Refused(Finding(path, "", "this folder has no manifests", "list the folders that have them"))
        yield from manifests


def _of_chart(tree: Tree, chart: str) -> list[str]:
    """Return the names of the files below the chart's folder."""
    if not tree.is_file(joined(chart, "Chart.yaml")):
        hint = "name a folder of the repository; for a published chart, commit the result of `helm pull --untar`"
        raise Refused(Finding(chart, "", "this is no folder with a Chart.yaml", hint))
    return list(_walk(tree, chart, "", _ignored(tree, chart)))


def chart_metadata(tree: Tree, chart: str, name: str = "Chart.yaml") -> Mapping[str, Any]:
    return chart_document(tree.take(joined(chart, name)))


def chart_document(content: bytes) -> Mapping[str, Any]:
    """Read Chart.yaml or Chart.lock. The result is empty for a faulty file, whose mistake Helm will name."""
    try:
        return below(_yaml.read_one(content, "it", RENDERED))
    except Unreadable:
        return {}


def _local_dependencies(tree: Tree, chart: str) -> Iterator[tuple[str, str]]:
    """Yield the name and the folder of each dependency with a `file://` address."""
    listing = [name for name in ("Chart.yaml", "requirements.yaml") if tree.is_file(joined(chart, name))]
    for dependency in (each for name in listing for each in items(chart_metadata(tree, chart, name), "dependencies")):
        address = str(dependency.get("repository", ""))
        if address.startswith(_LOCAL):
            name = posixpath.basename(str(dependency.get("name"))).lstrip(".")
            yield name, joined(chart, address.removeprefix(_LOCAL))


def _ignored(tree: Tree, chart: str) -> list[str]:
    """Return the patterns of .helmignore. With an exception among them, leave the decision to Helm."""
    file = joined(chart, ".helmignore")
    lines = tree.take(file).decode(errors="replace").splitlines() if tree.is_file(file) else []
    patterns = [line.strip() for line in lines if line.strip() and not line.startswith("#")]
    return [] if any(pattern.startswith("!") for pattern in patterns) else patterns


def _walk(tree: Tree, chart: str, inner: str, ignored: Sequence[str]) -> Iterator[str]:
    for name in tree.names(joined(chart, inner)):
        path = posixpath.join(inner, name)
        if any(_matches(pattern, path) for pattern in ignored):
            continue
        if not tree.is_folder(joined(chart, path)):
            yield path
        elif not any(_matches(pattern.removesuffix("/"), path) for pattern in ignored):
            yield from _walk(tree, chart, path, ignored)


def _matches(pattern: str, path: str) -> bool:
    wanted = pattern.removeprefix("/").split("/")
    parts = path.split("/") if "/" in pattern else [posixpath.basename(path)]
    return len(wanted) == len(parts) and all(map(fnmatchcase, parts, wanted))
