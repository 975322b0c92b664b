# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the files of the state folder in the cluster, and the folder as their cache.

A unit is a result, or a folder whose files belong together, such as a key and its certificate. ``shared.json`` has the digest of each unit from
the last time that both sides agreed, which tells who changed it since. If both did, the cluster's wins, and this machine's is put aside.
"""

from __future__ import annotations

import base64
import hashlib
import json
import re
import shutil
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import files as _files
from ansible_collections.slipway.platform.plugins.module_utils._base import stored as _stored
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_json, read_json_file
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.backend import StateBackend
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Document, Store

GROUP = "files"
FORMAT = _stored.Format("shared files")
_FOLDERS = {"tls": "**/*", "images": "*.json", "rds": "*.crt", "registry": "*.json"}
"""The units beside the results, each with the pattern of its files."""
_UNIT = re.compile("|".join([r"results/\w+\.json", *_FOLDERS]))
_FILE = re.compile(r"(?:[\w*][\w.*@+-]*/)*[\w*][\w.*@+-]*")
_FIXED = "backup_result"
"""Its path is the same for all checkouts: they share the store of one."""
_PLACE = re.compile(r"<(\w+)>(/.*)?", re.DOTALL)

Unit = dict[str, Any]
"""By path in the state folder: ``{value}`` for a result, ``{content, mode}`` for any other file."""


@dataclass(frozen=True)
class Synced:
    """``fetched`` and ``stored``: names of units. ``known``: the cluster has some."""

    fetched: list[str] = field(default_factory=list)
    stored: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    known: bool = False


def fetch(backend: StateBackend, store: Store) -> Synced:
    """Bring the cache up to date, and write nothing to the cluster."""
    return _sync(backend, store, lambda _there: False)


def take_over(backend: StateBackend, store: Store) -> Synced:
    """Also store the units that the cluster lacks: this machine may have their only copy."""
    return _sync(backend, store, lambda there: there is None)


def save(backend: StateBackend, store: Store, results: Collection[str]) -> Synced:
    """Also store the units that this machine changed. ``results``: those that this run has just made, which are the newest in any case."""
    return _sync(backend, store, lambda _there: True, [f"results/{name}.json" for name in results])


def put(backend: StateBackend, units: Mapping[str, bytes]) -> list[str]:
    """Write saved documents into the cache, from which the run's next ``save`` stores them. Return warnings."""
    mine, warnings = _units(backend), []
    for name, content in ((name, content) for name, content in units.items() if _UNIT.fullmatch(name)):
        here, there = mine.get(name, {}), _open(Document(GROUP, name, content, ""))
        if name == "tls" and here.get("tls/ca.key") not in (None, there.get("tls/ca.key")):
            warnings.append(f"the saved CA replaces another one, which is now in {_put_aside(backend, name, here)}")
        _replace(backend, here, there)
    return warnings


def results_in(units: Mapping[str, bytes]) -> dict[str, Any]:
    """Return the results in saved documents, by the names of their facts. Their paths begin with ``<setting>``."""
    found = [_open(Document(GROUP, name, content, ""))[name]["value"] for name, content in units.items() if name.startswith("results/")]
    return {name: value for each in found for name, value in each.items()}


def _sync(backend: StateBackend, store: Store, stores: Callable[[Document | None], bool], newest: Collection[str] = ()) -> Synced:
    documents = {each.name: each for each in store.read(GROUP) if _UNIT.fullmatch(each.name)}
    mine, before = _units(backend), _agreed(backend)
    agreed, done = dict(before), Synced(known=bool(documents))
    for name in sorted(mine.keys() | documents.keys()):
        here, document = mine.get(name, {}), documents.get(name)
        there = _open(document) if document else {}
        only_lacks = all(there.get(path) == file for path, file in here.items())
        if here == there:
            agreed[name] = _digest(here)
        elif document is None or name in newest or (before.get(name) == _digest(there) and not only_lacks):
            if stores(document):
                store.write(GROUP, name, json.dumps({_stored.FIELD: FORMAT.version, "files": here}, sort_keys=True).encode(), document)
                agreed[name] = _digest(here)
                done.stored.append(name)
        else:
            if name in _FOLDERS and not only_lacks and before.get(name) != _digest(here):
                done.warnings.append(f"the cluster has other files for {backend.state_dir / name}; this machine's are now in {_put_aside(backend, name, here)}")
            _replace(backend, here, there)
            agreed[name] = _digest(there)
            done.fetched.append(name)
    # A run that only reads leaves a folder that is up to date as it is.
    if agreed != before and (done.fetched or stores(None)):
        _files.write(backend.state_dir / "shared.json", json.dumps(agreed, indent=1, sort_keys=True) + "\n")
    return done


def _units(backend: StateBackend) -> dict[str, Unit]:
    """Read the units of this machine. A damaged result counts as missing."""
    root, units = backend.state_dir, {}
    places = sorted(((path.rstrip("/"), name) for name, path in _places(backend).items() if path.startswith("/") and path != "/"), reverse=True)
    for path in root.glob("results/*.json"):
        try:
            value = read_json_file(path, KEPT)
        except (OSError, ValueError):
            continue
        name = path.relative_to(root).as_posix()
        if _UNIT.fullmatch(name) and isinstance(value, dict) and path.stem in value:
            units[name] = {name: {"value": value if path.stem == _FIXED else _texts(value, lambda text: _portable(text, places))}}
    for name, pattern in _FOLDERS.items():
        files = {path.relative_to(root).as_posix(): path for path in (root / name).glob(pattern) if path.is_file()}
        if unit := {each: _file(path) for each, path in files.items() if _FILE.fullmatch(each)}:
            units[name] = unit
    return units


def _file(path: Path) -> dict[str, Any]:
    return {"content": base64.b64encode(path.read_bytes()).decode(), "mode": 0o644 if path.stat().st_mode & 0o004 else 0o600}


def _open(document: Document) -> Unit:
    where = f"the cluster's document {GROUP}/{document.name}"
    value = read_json(document.content, where, KEPT)
    files: Unit = FORMAT.open(value, value.get(_stored.FIELD), where)["files"]
    for path in files:
        if not _FILE.fullmatch(path) or not (path == document.name or path.startswith(f"{document.name}/")):
            raise Conflict(f"{where} has the file {path!r}, which does not belong there: find out who wrote it, and delete that Secret")
    return files


def _replace(backend: StateBackend, here: Unit, there: Unit) -> None:
    _files.make_state_folder(backend.state_dir)
    places = _places(backend)
    for name, file in there.items():
        path = backend.state_dir / name
        _files.make_private_folder(path.parent)
        if "value" in file:
            _files.write(path, json.dumps(_texts(file["value"], lambda text: _local(text, places)), indent=4, sort_keys=True) + "\n")
        elif file != here.get(name):
            _files.write(path, base64.b64decode(file["content"]), file["mode"] & 0o644)
    for name in here.keys() - there.keys():
        (backend.state_dir / name).unlink(missing_ok=True)


def _put_aside(backend: StateBackend, name: str, unit: Unit) -> Path:
    folder = backend.state_dir / f"{name}.replaced-{_digest(unit)[:8]}"
    for each in unit:
        copy = folder / Path(each).relative_to(name)
        _files.make_private_folder(copy.parent)
        shutil.copy2(backend.state_dir / each, copy)
    return folder


def _agreed(backend: StateBackend) -> dict[str, str]:
    try:
        return dict(read_json_file(backend.state_dir / "shared.json", KEPT))
    except (OSError, ValueError, TypeError):
        return {}


def _digest(unit: Unit) -> str:
    return hashlib.sha256(json.dumps(unit, sort_keys=True).encode()).hexdigest()


# -- Results name files, whose paths differ between machines. The cluster has them as <setting>/rest.


def _places(backend: StateBackend) -> Mapping[str, str]:
    return {**backend.paths, "slipway_state_dir": str(backend.state_dir)}


def _portable(text: str, places: list[tuple[str, str]]) -> str:
    """``places``: path and setting, a folder after all that lies in it."""
    return next((f"<{name}>{text[len(path) :]}" for path, name in places if text == path or text.startswith(f"{path}/")), text)


def _local(text: str, places: Mapping[str, str]) -> str:
    named = _PLACE.fullmatch(text)
    return places[named[1]].rstrip("/") + (named[2] or "") if named and named[1] in places else text


def _texts(value: Any, change: Callable[[str], str]) -> Any:
    if isinstance(value, dict):
        return {key: _texts(item, change) for key, item in value.items()}
    if isinstance(value, list):
        return [_texts(item, change) for item in value]
    return change(value) if isinstance(value, str) else value
