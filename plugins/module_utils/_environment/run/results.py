# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Store the results of roles for later runs, each in a JSON file: ``<directory>/<name>.json`` with ``{"<name>": ...}``."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.slipway.platform.plugins.module_utils._base import files
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_json_file
from ansible_collections.slipway.platform.plugins.module_utils._base.stored import FIELD, Format

FORMAT = Format("results of roles")


@dataclass(frozen=True)
class Kept:
    """The names of the changed results."""

    names: list[str]
    warnings: tuple[str, ...] = ()

    @property
    def changed(self) -> bool:
        return bool(self.names)


@dataclass(frozen=True)
class StoredResults:
    """The results by name, and a warning for each invalid file. ``unknown``: why results may be missing although the environment exists.

    ``elsewhere``: the folder of the embedded cluster's data, if another checkout has it. ``asleep``: since when the environment sleeps.
    ``settings``: variables that follow from the results, unless the inventory sets them.
    ``limited``: why the caller may not read the state, if the results are its published copy.
    """

    results: dict[str, Any]
    warnings: tuple[str, ...]
    unknown: str = ""
    elsewhere: str = ""
    asleep: str = ""
    settings: dict[str, Any] = field(default_factory=dict)
    limited: str = ""
    architectures: list[str] = field(default_factory=list)
    changed: ClassVar[bool] = False


def keep(directory: Path, results: Mapping[str, Any], check_mode: bool = False) -> Kept:
    """Write changed results, so that only this user can read them. ``results`` contains JSON values."""
    texts = {name: json.dumps({name: value}, indent=4, sort_keys=True) + "\n" for name, value in results.items()}
    other = [name for name, text in texts.items() if _content(directory / f"{name}.json") != text.encode()]
    if not check_mode:
        files.make_private_folder(directory)
        for name in other:
            files.write(directory / f"{name}.json", texts[name])
    return Kept(other)


def find(directory: Path) -> StoredResults:
    """Read all results. Ignore damaged files, because the next run of the role writes them again."""
    results, warnings = {}, []
    for path in sorted(directory.glob("*.json")):
        try:
            document = read_json_file(path, KEPT)
            value, version = document[path.stem], document.get(FIELD)
        except (OSError, ValueError, LookupError, TypeError) as error:
            warnings.append(f"{path} is damaged and was ignored; the next run of its role writes it again ({type(error).__name__}: {error})")
        else:
            results[path.stem] = FORMAT.open(value, version, str(path))
    return StoredResults(results, tuple(warnings))


def _content(path: Path) -> bytes:
    return path.read_bytes() if path.exists() else b""
