# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find texts without quotes that YAML changed: it reads the version ``1.10`` as 1.1, the time ``22:00`` as 1320, and ``yes`` as true.

A number that is still the same as its text (``17``, ``1.35``) is accepted. Ansible records the place of a value in its file, which shows whether a
zero was lost. If the place is unknown (``-e`` with JSON, a vaulted file), a version or tag that may have lost a zero is rejected.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from datetime import date
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KUBECONFIG, read_text

_TEXT = re.compile(r"(?:^|_)(?:versions?|tags?|candidate)\Z", re.IGNORECASE)
_KINDS: tuple[tuple[type | tuple[type, ...], str], ...] = ((bool, "true or false"), ((int, float), "a number"), (date, "a date"))
_VARIABLES = ("variables", "outputs")
"""Names of the options whose values a program gets as texts."""
_WHOLE = re.compile(r"-?\d{1,15}(?:\.(?:0|\d{2,14}))?")


def misread(spec: Mapping[str, Any], arguments: Any, where: str = "") -> Iterator[str]:
    """Yield a message for each version, tag or variable in a task's arguments that YAML misread."""
    for name, value in arguments.items() if isinstance(arguments, Mapping) else ():
        option, path = spec.get(name, {}), f"{where}{name}"
        if "options" in option:
            for number, one in enumerate(value if isinstance(value, list) else [value], 1):
                yield from misread(option["options"], one, f"{path}, entry {number}: " if isinstance(value, list) else f"{path}.")
        elif option.get("type") == "dict":
            yield from among(value, f"{path}.")
            yield from changed(value, f"{path}.") if name in _VARIABLES else ()
        elif option.get("type", "str") == "str" or option.get("elements") == "str":
            yield from among({name: value}, where)


def among(values: Any, where: str = "") -> Iterator[str]:
    """Yield the same messages as ``misread``, for values by name."""
    for name, value in values.items() if isinstance(values, Mapping) else ():
        for one in (value if isinstance(value, list) else [value]) if _TEXT.search(str(name)) else ():
            if isinstance(one, int | float) and not isinstance(one, bool) and (problem := _problem(one)):
                yield f"{where}{name}: {problem}"


def changed(values: Any, where: str = "") -> Iterator[str]:
    """Yield a message for each other value that is not the same as its text. A value whose text is unknown is accepted."""
    for name, value in values.items() if isinstance(values, Mapping) else ():
        kind = next((words for types, words in _KINDS if isinstance(value, types)), "")
        if kind == "a number" and _TEXT.search(str(name)):
            continue  # a version or tag, see ``among``
        read, written = str(value).lower() if isinstance(value, bool) else str(value), _written(value, name) if kind else ""
        if written not in ("", read):
            yield f'{where}{name}: {written} is {kind} to YAML, which reads it as {read}: write it in quotes, "{written}"'


def _problem(value: float) -> str:
    read, written = str(value), _written(value)
    if written == read or (not written and _WHOLE.fullmatch(read)):
        return ""
    if written:
        return f'{written} is a number to YAML, which reads it as {read}: write it in quotes, "{written}"'
    return f'{read} is a number, and numbers lose a 0 at the end ({read}0 is also read as {read}): write the version in quotes, such as "{read}0"'


def _written(value: object, key: object = "") -> str:
    """Return a value as written in its file; "" if that is unknown. Ansible records no place for true and false, but one for their ``key``."""
    try:
        from ansible._internal._datatag._tags import Origin
    except ImportError:
        return ""  # not part of Ansible's public interface, so another release may not have it
    own = Origin.get_tag(value)
    origin = own or Origin.get_tag(key)
    if not origin or not origin.path or not origin.line_num or not origin.col_num:
        return ""
    try:
        line = read_text(Path(origin.path), KUBECONFIG).splitlines()[origin.line_num - 1]
        found = re.match(r"([-+.:\w]+)" if own else r"[^:]+:\s+([-+.:\w]+)", line[origin.col_num - 1 :])
        return found[1] if found and _yaml.read_one(found[1], "it", KUBECONFIG) == value else ""
    except (OSError, ValueError, IndexError):
        return ""  # the file was changed meanwhile
