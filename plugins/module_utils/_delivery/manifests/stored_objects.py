# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The objects of a team's own manifests as a service spec holds them: only those that are released, of each variant."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import stored
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import DESCRIPTION, read_file, read_json
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import pods
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import NAMESPACE, Found, below
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.rendering import Rendering
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.selection import Selection

FILE = ".slipway-objects.json"
FORMAT = stored.Format("rendered objects", (dict,))
"""Version 2 may reserve secrets for some containers, which a reader of version 1 would give to all."""
Variants = Mapping[str, Sequence[Found]]


def chosen(rendering: Rendering, selection: Selection) -> list[Found]:
    """Return the objects from which the same selection follows. An omitted one leaves only what pods need of it."""
    names = {each.name for each in selection.tests}
    tests = [each for each in rendering.objects if each.kind in ("Pod", "Job") and each.name in names]
    users = [each for each in (*selection.kept, *selection.tests) if pods.template(each)]
    traces = [_trace(each) for each in selection.others if any(_is_needed(each, user) for user in users)]
    return [*selection.kept, *tests, *traces]


def encode(variants: Variants) -> bytes:
    """Store an object only once if variants share it. Lines are left out, so that a comment changes nothing."""
    distinct: list[dict[str, object]] = []
    numbers = {}
    for name, found in variants.items():
        entries: list[dict[str, object]] = [{"file": each.file, "body": each.body} for each in found]
        distinct += [entry for entry in entries if entry not in distinct]
        numbers[name] = list(map(distinct.index, entries))
    document = {stored.FIELD: FORMAT.version, "objects": distinct, "variants": numbers}
    return json.dumps(document, separators=(",", ":"), default=str).encode()


def decode(content: bytes, namespace: str = NAMESPACE) -> dict[str, list[Found]]:
    where = f"{FILE} of the service spec"
    value = read_json(content.replace(NAMESPACE.encode(), namespace.encode()), where, DESCRIPTION)
    try:
        value = FORMAT.open(value, value.get(stored.FIELD), where)
        found = [Found(dict(entry["body"]), str(entry["file"])) for entry in value["objects"]]
        if not all(each.title for each in found):
            raise ValueError
        return {name: [found[number] for number in numbers] for name, numbers in value["variants"].items()}
    except (ValueError, LookupError, TypeError, AttributeError):
        raise Conflict(f"{where} is damaged: build and verify the service again") from None


def content_in(folder: Path) -> bytes | None:
    """Return None unless the folder has an unpacked service spec with objects."""
    return read_file(folder / FILE, DESCRIPTION) if (folder / FILE).is_file() else None


def differing_files(files: Mapping[str, bytes], others: Mapping[str, bytes]) -> set[str]:
    """Return the source files whose objects differ between the files of two service specs."""
    return {file for file, _, _ in _entries(files) ^ _entries(others)}


def _entries(files: Mapping[str, bytes]) -> set[tuple[str, str, str]]:
    """Line ends do not count, since git changes them on Windows."""
    variants = decode(files[FILE].replace(rb"\r\n", rb"\n")).items() if FILE in files else ()
    return {(each.file, name, json.dumps(each.body, sort_keys=True)) for name, found in variants for each in found}


def _is_needed(omitted: Found, workload: Found) -> bool:
    if omitted.kind == "ServiceAccount":
        return omitted.name in map(pods.spec(workload).get, ("serviceAccountName", "serviceAccount"))
    return omitted.kind == "Service" and pods.belongs(omitted, workload)


def _trace(found: Found) -> Found:
    body = {"apiVersion": "v1", "kind": found.kind, "metadata": {"name": found.name}}
    spec = {key: each for key, each in below(found.body, "spec").items() if key in ("selector", "ports", "clusterIP")}
    return Found(body | {"spec": spec} if spec else body, found.file)
