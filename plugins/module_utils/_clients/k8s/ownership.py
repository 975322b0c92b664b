# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide from the live object alone, without a request, whether a server-side apply would change anything.

An object's ``managedFields`` list the fields that our last apply owns
(https://kubernetes.io/docs/reference/using-api/server-side-apply/#field-management, format FieldsV1).
If these are exactly the fields of the manifest, and each still has the manifest's value, an apply changes nothing.
In doubt (the server writes a value in another form, or sets a default for a key) the answer is "no", and the server decides.
"""

from __future__ import annotations

import json
from itertools import product
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object

_Index = dict[tuple[str, ...], list[int]]


def settled(manifest: Object, live: Object, manager: str) -> bool:
    """Return True if applying ``manifest`` as ``manager`` over ``live`` certainly changes nothing."""
    entries = [
        e for e in live["metadata"].get("managedFields", []) if e.get("manager") == manager and e.get("operation") == "Apply" and not e.get("subresource")
    ]
    if len(entries) != 1 or entries[0].get("apiVersion") != manifest["apiVersion"]:
        return False
    metadata = {key: value for key, value in manifest["metadata"].items() if key not in ("name", "namespace")}
    wanted = {key: value for key, value in manifest.items() if key not in ("apiVersion", "kind", "metadata")} | ({"metadata": metadata} if metadata else {})
    return _same(wanted, live, entries[0].get("fieldsV1", {}))


def _same(wanted: Any, live: Any, fields: dict[str, Any]) -> bool:
    owned = {key: value for key, value in fields.items() if key != "."}
    if not owned:
        field_ref = isinstance(wanted, dict) and wanted.keys() == {"fieldPath"}  # it is owned as a whole, with the server's default
        return bool(wanted == live or (field_ref and live == {"apiVersion": "v1", **wanted}))
    if isinstance(wanted, dict) and isinstance(live, dict):
        return _same_map(wanted, live, owned)
    if isinstance(wanted, list) and isinstance(live, list):
        return _same_list(wanted, live, owned)
    return False


def _same_map(wanted: dict[str, Any], live: dict[str, Any], owned: dict[str, Any]) -> bool:
    present = {key: value for key, value in wanted.items() if value is not None}
    if {f"f:{key}" for key in present} != owned.keys():
        return False
    # The server stores no empty map, such as the data of a ConfigMap, but notes its owner.
    return all(_same(value, live[key], owned[f"f:{key}"]) if key in live else value == owned[f"f:{key}"] == {} for key, value in present.items())


def _same_list(wanted: list[Any], live: list[Any], owned: dict[str, Any]) -> bool:
    if len(wanted) != len(owned):
        return False
    if all(key.startswith("v:") for key in owned):
        both = set(map(_text, wanted)) & set(map(_text, live))
        return all(_text(read_json(key[2:], "a field")) in both for key in owned)
    places: list[tuple[int, int]] = []
    indexes: dict[tuple[str, ...], tuple[_Index, _Index]] = {}
    for key, below in owned.items():
        if not key.startswith("k:"):
            return False
        keys = read_json(key[2:], "a field")
        names = tuple(keys)
        if names not in indexes:
            indexes[names] = _index(wanted, names), _index(live, names)
        # The server sets the parts of the key that the manifest leaves out (the protocol of a port).
        mine = [place for values in product(*((_text(value), "") for value in keys.values())) for place in indexes[names][0].get(values, ())]
        theirs = indexes[names][1].get(tuple(map(_text, keys.values())), [])
        if len(mine) != 1 or len(theirs) != 1 or not _same(wanted[mine[0]], live[theirs[0]], below):
            return False
        places.append((mine[0], theirs[0]))
    # The order of environment variables, containers and ports matters.
    return [there for _, there in sorted(places)] == sorted(there for _, there in places)


def _index(items: list[Any], names: tuple[str, ...]) -> _Index:
    """Return the positions of items by the values of their keys. A missing key counts as ""."""
    found: _Index = {}
    for place, item in enumerate(items):
        found.setdefault(tuple(_text(item[name]) if name in item else "" for name in names), []).append(place)
    return found


def _text(value: Any) -> str:
    return json.dumps(value, sort_keys=True)
