# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follow the files of an overlay. Accept only the keys with which Kustomize fetches nothing and runs nothing."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.document.schema import Schema, mapping, text
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import RENDERED, Unreadable
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import shapes
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Finding, Refused
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.tree import Tree

NAMES = ("kustomization.yaml", "kustomization.yml", "Kustomization")
# Kustomize takes github.com/a/b for a repository, even if a folder has this name.
_LOCAL = re.compile(r"(?!github\.com|/)[\w./+ -]+", re.IGNORECASE)
_TEXTS = shapes.listed(text())
_PATCH = mapping({"path": text(), "patch": text(), "target": {}, "options": {}})
_GENERATOR = mapping(
    {
        **dict.fromkeys(("name", "namespace", "behavior", "env"), text()),
        **dict.fromkeys(("files", "envs", "literals"), _TEXTS),
        "options": {},
    },
)
_PLUGIN = "it can run a plugin; write patches instead"
_INSTEAD = {
    **dict.fromkeys(("generators", "validators"), _PLUGIN),
    "helmCharts": "name the chart under `chart` in score.yaml",
}
_WITHOUT_FILES = (
    *("apiVersion", "kind", "metadata", "namespace", "namePrefix", "nameSuffix", "labels", "commonLabels"),
    *("commonAnnotations", "images", "replicas", "generatorOptions", "sortOptions", "vars", "buildMetadata"),
)
_SCHEMA: Schema = mapping(
    {
        **{key: {} for key in _WITHOUT_FILES},
        **dict.fromkeys(("resources", "bases", "components", "configurations", "patchesStrategicMerge"), _TEXTS),
        "transformers": _TEXTS,
        **dict.fromkeys(("patches", "patchesJson6902"), shapes.listed(_PATCH)),
        "configMapGenerator": shapes.listed(_GENERATOR),
        "secretGenerator": shapes.listed(mapping({**_GENERATOR["properties"], "type": text()})),
        "replacements": shapes.listed(mapping({"path": text(), "source": {}, "sourceValue": {}, "targets": {}})),
    },
) | {"x-unknown": _INSTEAD}
_BUILT_IN = [f"{name}Transformer" for name in ("Label", "Annotations", "Namespace", "PrefixSuffix", "ImageTag")]
"""These read no further file."""
_TRANSFORMER: Schema = {
    "required": ["apiVersion", "kind"],
    "propertyNames": {"pattern": "^(apiVersion|kind|metadata|labels|annotations|prefix|suffix|imageTag|fieldSpecs)$"},
    "properties": {
        "apiVersion": {"const": "builtin", "x-expected": "builtin: rendering runs no plugin"},
        "kind": {"enum": _BUILT_IN, "x-expected": f"one of {', '.join(_BUILT_IN)}, or patches instead"},
    },
}


def take(tree: Tree, folder: str, seen: dict[str, Any] | None = None) -> dict[str, Any]:
    """Take the files of an overlay and of its bases. Return each checked file by its path, the overlay's first."""
    found = {} if seen is None else seen
    paths = (posixpath.normpath(f"{folder}/{name}") for name in NAMES)
    file = next(filter(tree.is_file, paths), None)
    if file is None:
        raise Refused(Finding(folder, "", f"this is no folder with a {NAMES[0]}", "name the folder of an overlay"))
    if file in found:
        return found
    found[file] = _read(tree, file)
    faults = _faults(file, found[file], _SCHEMA)
    faulty_keys = {re.split(r"[.\[]", fault.subject)[0] for fault in faults}
    written = list(_references({key: each for key, each in found[file].items() if key not in faulty_keys}))
    hint = "rendering fetches nothing: copy it into the repository, and write its relative path"
    remote = [name.rpartition("@")[2] for name in written if not _LOCAL.fullmatch(name)]  # without a password
    faults += [Finding(file, "", f"`{name}` is no local path", hint) for name in remote]
    if faults:
        raise Refused(*faults)
    if "secretGenerator" in found[file]:
        found[file]["secretGenerator"] = list(map(_without_files, found[file]["secretGenerator"]))
    for path in (posixpath.normpath(f"{folder}/{name}") for name in written):
        if tree.is_folder(path):
            take(tree, path, found)
        else:
            tree.take(path)
    for path in (posixpath.normpath(f"{folder}/{name}") for name in found[file].get("transformers", ())):
        found[path] = _read(tree, path)
        if faults := _faults(path, found[path], _TRANSFORMER):
            raise Refused(*faults)
    return found


def _without_files(generator: Mapping[str, Any]) -> dict[str, Any]:
    """No Secret is released, and git mostly ignores its files. Its name gets no hash, so that `omit` can name it."""
    kept = {key: each for key, each in generator.items() if key not in ("files", "envs", "env", "type")}
    return kept | {"options": {"disableNameSuffixHash": True}}


def _read(tree: Tree, file: str) -> dict[str, Any]:
    try:
        written = _yaml.read_one(tree.take(file), "it", RENDERED) or {}
    except Unreadable as error:
        raise Refused(Finding(file, "", error.message, "")) from None
    if not isinstance(written, dict):
        raise Refused(Finding(file, "", "this is no file of Kustomize", "write a map of keys"))
    return {str(key): each for key, each in written.items() if each is not None}


def _faults(file: str, value: Mapping[str, Any], schema: Schema) -> list[Finding]:
    return [Finding(file, each.field, each.message, each.hint) for each in shapes.faults(value, schema, "remove it")]


def _references(value: Mapping[str, Any]) -> Iterator[str]:
    for key in ("resources", "bases", "components", "configurations", "transformers"):
        yield from value.get(key, ())
    yield from (each for each in value.get("patchesStrategicMerge", ()) if not _is_inline(each))
    for key in ("patches", "patchesJson6902", "replacements"):
        yield from (each["path"] for each in value.get(key, ()) if "path" in each)
    for generator in value.get("configMapGenerator", ()):
        yield from (each.split("=", 1)[-1] for each in generator.get("files", ()))
        yield from generator.get("envs", ())
        yield from filter(None, [generator.get("env")])


def _is_inline(patch: str) -> bool:
    """No address has a line end."""
    return "\n" in patch.strip()
