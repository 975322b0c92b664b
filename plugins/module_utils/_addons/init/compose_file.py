# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a single compose file, check it against the specification's schema, and give each key one form.

Each scalar becomes a ``Word`` as it is written, and each path counts from the folder. No error quotes a value.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from functools import cache
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import interpolation
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Folder, Word, joined, place
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.passwords import MARK, Passwords
from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import Document, parse_all
from ansible_collections.slipway.platform.plugins.module_utils._base.document.dotenv import Mistake
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import KeyPath, Problem, refuse
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import nearest
from ansible_collections.slipway.platform.plugins.module_utils._base.document.validator import deviations
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import APPLICATION, KEPT, read_json_file

Data = dict[str, Any]
SCHEMA = Path(__file__).with_name("compose-spec") / "compose-spec.json"
_TAGS = ("!reset", "!override")
_QUOTED = re.compile(r"(?<=alias )'.*'|(?<=anchor )'.*'|(?<=handle )'.*'|(?<=the tag )\S+|`!\S+`|`.*`(?= is not)")
"""A password that begins with `*` or `!` is taken for a name, which the message would show."""
_KINDS = {"object": "a map of keys", "array": "a list"}


@dataclass(frozen=True)
class Layer:
    """``replaces``: the keys with the tag !reset or !override, whose earlier values do not count."""

    data: Data
    replaces: list[KeyPath]


@cache
def schema() -> Data:
    return dict(read_json_file(SCHEMA, KEPT))


def read(folder: Folder, file: str, base: str, values: Mapping[str, str], hidden: Passwords) -> list[Layer]:
    """Return each document of a file. ``base``: the folder from which its paths count. ``values``: those of .env."""
    return [_layer(document, base, values, hidden) for document in parsed(folder.text(file), file, _TAGS)]


def parsed(text: str, file: str, tags: tuple[str, ...] = ()) -> list[Document]:
    documents, problems = parse_all(text, file, APPLICATION, tags)
    if problems:
        raise refuse([replace(each, message=_QUOTED.sub("(not shown)", each.message)) for each in problems])
    return documents


def _layer(document: Document, base: str, values: Mapping[str, str], hidden: Passwords) -> Layer:
    tags = {path: tag for path in document.places for tag in _TAGS if document.rest_of_line(path).startswith(tag)}

    def words(value: Any, path: KeyPath) -> Any:
        if isinstance(value, list):
            return [words(each, (*path, index)) for index, each in enumerate(value)]
        if isinstance(value, dict):
            kept = [key for key in value if tags.get((*path, key)) != "!reset" and not _is_extension(path, key)]
            return {word(key, (*path, key)): words(value[key], (*path, key)) for key in kept}
        try:
            written = value if isinstance(value, str) else document.place(path).raw or ""
            return None if value is None else word(interpolation.filled(written, values, hidden), path)
        except Mistake as mistake:
            raise refuse([document.at_value(path, mistake.args[0], "write `$$` for a dollar sign")]) from None

    def word(text: str, path: KeyPath) -> Word:
        return Word(text, f"{document.file}:{document.place(path).key.line}")

    data = words(document.data, ())
    errors = [each for error in deviations(data, schema(), "Draft7Validator") for each in _causes(error)]
    if errors:
        raise refuse([problem for error in errors for problem in _problems(document, error)])
    for service in data.get("services", {}).values():
        _settle(service, base)
    for item in (*data.get("secrets", {}).values(), *data.get("configs", {}).values()):
        item |= {"file": _path(base, item["file"])} if "file" in item else {}
    return Layer(data, list(tags))


def _is_extension(path: KeyPath, key: str) -> bool:
    """Compose ignores these keys. They hold fragments, which count where an alias repeats them."""
    return key.startswith("x-") and len(path) != 1 and path[-1:] not in (("environment",), ("args",))


def _causes(error: Any) -> list[Any]:
    """Return the errors in the form that was meant. A text may stand for any scalar, as after interpolation."""
    if error.validator == "uniqueItems" or (isinstance(error.instance, str) and MARK.search(error.instance)):
        return []
    if error.validator == "type":
        return [] if isinstance(error.instance, str) and set(_types(error)) - {*_KINDS, "null"} else [error]
    forms: dict[int, list[Any]] = {}
    for each in error.context:
        forms.setdefault(each.relative_schema_path[0], []).extend(_causes(each))
    meant = [found for found in forms.values() if not any(each.validator == "type" and not each.path for each in found)]
    return min(meant, key=len) if meant else [error]


def _types(error: Any) -> list[str]:
    if error.validator != "type":
        return [kind for each in error.context for kind in _types(each)]
    return [error.validator_value] if isinstance(error.validator_value, str) else list(error.validator_value)


def _problems(document: Document, error: Any) -> Iterator[Problem]:
    path = tuple(error.absolute_path)
    if error.validator == "additionalProperties":
        known, patterns = error.schema.get("properties", {}), error.schema.get("patternProperties", {})
        for key in error.instance:
            if key not in known and not any(re.compile(pattern).search(key) for pattern in patterns):
                near, shown = nearest(key, known), (*path, key) if re.fullmatch(r"[\w.-]+", key) else path
                hint = f"did you mean `{near}`?" if near else "check its spelling and its indentation"
                problem = document.at_key(shown, "has a key that Compose does not know", hint)
                yield replace(problem, line=document.place((*path, key)).key.line)
    elif error.validator == "required":
        yield document.at_key(path, f"needs {' and '.join(error.validator_value)}")
    elif error.validator == "enum":
        yield document.at_value(path, f"is not one of {', '.join(error.validator_value)}")
    else:
        kinds = dict.fromkeys(_KINDS.get(kind, "a single value") for kind in _types(error) if kind != "null")
        hint = f"write {' or '.join(kinds)}" if kinds else "see the Compose specification"
        yield document.at_value(path, "has a form that Compose does not accept", hint)


def listed(value: Any) -> list[Any]:
    return value if isinstance(value, list) else [] if value is None else [value]


def _path(base: str, path: str) -> Word:
    outside = path.startswith("~") or "://" in path or path.startswith("git@") or MARK.search(path)
    return Word(path if outside else joined(base, path.replace("\\", "/")), place(path))


def _mapped(value: Any) -> Data:
    if not isinstance(value, list):
        return dict(value) if isinstance(value, dict) else {}
    parts = [(each.partition("="), place(each)) for each in value]
    return {Word(name, where): Word(text, where) if equals else None for (name, equals, text), where in parts}


def _long(value: Any, key: str) -> Data:
    return value if isinstance(value, dict) else {Word(key, place(value)): value}


def _settle(service: Data, base: str) -> None:
    """Convert short forms to long ones."""
    for key in service.keys() & {"environment", "annotations", "depends_on"}:
        service[key] = _mapped(service[key])
    for key, name in (("env_file", "path"), ("secrets", "source"), ("configs", "source")):
        service |= {key: [_long(each, name) for each in listed(service[key])]} if key in service else {}
    for each in service.get("env_file", []):
        each["path"] = _path(base, each["path"])
    if "tmpfs" in service:
        service["tmpfs"] = listed(service["tmpfs"])
    if "volumes" in service:
        service["volumes"] = [_volume(each, base) for each in listed(service["volumes"])]
    if "build" in service:
        build = service["build"] = _long(service["build"], "context")
        build |= {"context": _path(base, build["context"])} if "context" in build else {}
        build |= {"args": _mapped(build["args"])} if "args" in build else {}
    if "extends" in service:
        extends = service["extends"] = _long(service["extends"], "service")
        extends |= {"file": _path(base, extends["file"])} if "file" in extends else {}


def _volume(value: Any, base: str) -> Data:
    if not isinstance(value, dict):
        parts = [Word(each, place(value)) for each in re.split(r"(?<!\A[A-Z]):", value or "")]
        source, target, options = [*parts, ""][:3] if len(parts) > 1 else ("", parts[0], "")
        kind = "bind" if re.match(r"[./~\ue000]|[A-Z]:", source) else "volume"
        value = {"type": kind, "source": source, "target": target, "read_only": str("ro" in options.split(","))}
    return {**value, **({"source": _path(base, value.get("source", "."))} if value["type"] == "bind" else {})}
