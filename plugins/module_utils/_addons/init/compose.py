# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Join compose files. Source: the Compose specification, "Merge", "extends", "Include" and "Profiles"."""

from __future__ import annotations

import posixpath
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import compose_file, interpolation
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.compose_file import Data, listed
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Folder, joined, place
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.passwords import Passwords
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import KeyPath
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean, one_of
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import COMPOSE_FILES

NAMES = ("compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml")
_REPLACED = ("command", "entrypoint", "test")
_BY_TARGET = ("volumes", "secrets", "configs")


@dataclass(frozen=True)
class Application:
    """``services``: those of the chosen profiles. ``inactive``: the others. ``files``: all that were read."""

    data: Data = field(default_factory=dict)
    services: dict[str, Data] = field(default_factory=dict)
    inactive: dict[str, Data] = field(default_factory=dict)
    values: Mapping[str, str] = field(default_factory=dict)
    files: Sequence[str] = ()

    def awaits_end_of(self, name: str) -> bool:
        needs = [service.get("depends_on", {}).get(name) or {} for service in self.services.values()]
        return any(need.get("condition") == "service_completed_successfully" for need in needs)


def usual(folder: Folder, below: str = ".") -> list[str]:
    """Return the files that Compose reads in a folder if none is named."""
    first = folder.first(below, *NAMES)
    overrides = [name.replace(".", ".override.") for name in NAMES]
    return list(filter(None, [first, first and folder.first(below, *overrides)]))


def read(folder: Folder, files: Sequence[str], profiles: Sequence[str], hidden: Passwords) -> Application:
    reader, base = _Reader(folder, hidden), posixpath.dirname(files[0]) or "."
    values = reader.values(base, ())
    data = reader.project(files, base, {"PWD": ".", **values})  # the only variable of the shell that is known
    services: dict[str, Data] = data.get("services", {})
    if not services:
        raise InvalidInput(f"{files[0]} has no services; list them below `services:`, or remove the file")
    known = {each for service in services.values() for each in listed(service.get("profiles"))}
    for profile in profiles:
        one_of("profile", profile, known)
    example = "" if profiles or values else interpolation.example(folder, joined(base, ".env"))
    settings = interpolation.variables(folder, example, hidden) if example else values
    chosen = set(profiles or settings.get("COMPOSE_PROFILES", "").replace(" ", "").split(","))
    active = {name: each for name, each in services.items() if _is_active(each, chosen)}
    inactive = {name: each for name, each in services.items() if name not in active}
    return Application(data, active, inactive, values, list(dict.fromkeys(reader.files)))


def _is_active(service: Data, chosen: set[str]) -> bool:
    return not service.get("profiles") or not chosen.isdisjoint(["*", *service["profiles"]])


def merged(first: Any, second: Any, key: str = "") -> Any:
    """Return a new value: callers change it."""
    if isinstance(second, dict):
        first = first if isinstance(first, dict) else {}
        own = {name: merged(first.get(name), value, name) for name, value in second.items()}
        return {name: merged(None, value) for name, value in first.items() if name not in own} | own
    if not isinstance(first, list) or not isinstance(second, list) or key in _REPLACED:
        return first if second is None and isinstance(first, dict) else second
    if key in _BY_TARGET:
        return list({each.get("target") or each.get("source"): each for each in (*first, *second)}.values())
    return [*first, *(each for each in second if each not in first)]


def _drop(data: Data, paths: Iterable[KeyPath]) -> None:
    for path in filter(None, paths):
        parent: Any = data
        for step in path[:-1]:
            parent = parent.get(step) if isinstance(parent, dict) else None
        if isinstance(parent, dict):
            parent.pop(path[-1], None)


@dataclass
class _Reader:
    folder: Folder
    hidden: Passwords
    files: list[str] = field(default_factory=list)

    def values(self, base: str, named: Sequence[str]) -> dict[str, str]:
        found: dict[str, str] = {}
        for file in named or filter(self.folder.is_file, [joined(base, ".env")]):
            found |= interpolation.variables(self.folder, file, self.hidden)
        return found

    def project(self, files: Sequence[str], base: str, values: Mapping[str, str]) -> Data:
        data: Data = {}
        for layer in [each for file in files for each in self._layers(file, base, values)]:
            for item in layer.data.pop("include", []):
                data = merged(data, self._included(item, base, values))
            for name in layer.data.get("services", {}):
                layer.data["services"][name] = self._extended(layer, name, values, ())
            _drop(data, layer.replaces)
            data = merged(data, layer.data)
        for service in data.get("services", {}).values():
            service.get("build", {}).setdefault("context", base)
        return data

    def _layers(self, file: str, base: str, values: Mapping[str, str]) -> list[compose_file.Layer]:
        self.files.append(file)
        if len(self.files) > COMPOSE_FILES.most:
            raise InvalidInput(
                f"{file}: there are more than {COMPOSE_FILES.most} {COMPOSE_FILES.what}; {COMPOSE_FILES.advice}",
            )
        return compose_file.read(self.folder, file, base, values, self.hidden)

    def _included(self, item: Any, base: str, values: Mapping[str, str]) -> Data:
        item = item if isinstance(item, dict) else {"path": item}
        files = [joined(base, each) for each in listed(item.get("path"))]
        own = posixpath.dirname(files[0]) if files else base
        own = joined(base, item["project_directory"]) if "project_directory" in item else own or "."
        defaults = self.values(own, [joined(base, each) for each in listed(item.get("env_file"))])
        return self.project(files, own, {**defaults, **values})

    def _extended(self, layer: compose_file.Layer, name: str, values: Mapping[str, str], seen: tuple[str, ...]) -> Data:
        service: Data = merged(None, layer.data["services"][name])
        if not (extends := service.pop("extends", None)):
            return service
        other, where, home = extends["service"], place(extends["service"]), layer
        if "file" in extends:
            base = posixpath.dirname(extends["file"]) or "."
            home = next(iter(self._layers(extends["file"], base, values)), compose_file.Layer({}, []))
        if f"{where} {name}" in seen or len(seen) > COMPOSE_FILES.most:
            raise InvalidInput(f"{where}: {name} extends itself in the end; remove one `extends`")
        if other not in (known := home.data.get("services", {})):
            raise InvalidInput(f"{where}: there is no service `{other}` to extend; {did_you_mean(other, known)}")
        parent = self._extended(home, other, values, (*seen, f"{where} {name}"))
        _drop(parent, [path[2:] for path in layer.replaces if path[:2] == ("services", name)])
        return dict(merged(parent, service))
