# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a variable of the inventory that modules take whole, by its argument spec."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput


def known(value: Any, option: Mapping[str, Any], where: str) -> Any:
    """Return a value with all keys of its option. Refuse other keys, since a misspelt one would be dropped in silence. No message quotes a value."""
    if option["type"] == "dict" and isinstance(value, Mapping | None):
        options = option["options"]
        for name in value or ():
            if name not in options:
                raise InvalidInput(f"{where} has no key {name!r}; {did_you_mean(str(name), options)}")
        return {name: known((value or {}).get(name), each, f"{where}.{name}") for name, each in options.items()}
    if option["type"] == "list" and isinstance(value, list | tuple | None):
        return [known(each, {**option, "type": option["elements"]}, where) for each in value or ()]
    if option["type"] in ("int", "bool") and (value is None or (isinstance(value, int) and isinstance(value, bool) == (option["type"] == "bool"))):
        return value
    if option["type"] == "str" and isinstance(value, str | int | None) and not isinstance(value, bool):
        return option.get("default", "") if value is None else str(value)
    form = {"dict": "a mapping of names to values", "list": "a list", "str": "a text", "int": "a number", "bool": "true or false"}[option["type"]]
    raise InvalidInput(f"{where} has the wrong type: write {form}")
