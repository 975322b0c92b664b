# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The JSON schema (draft 2020-12) of the variables of an inventory. The check uses it, and it is the source of ``docs/inventory.schema.json``."""

from __future__ import annotations

import copy
import re
from collections.abc import Callable, Mapping
from functools import cache
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.schema import Schema, mapping, whole
from ansible_collections.slipway.platform.plugins.module_utils._base.feature import Option
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.schema import OVERRIDES, PORT, RESOURCES_HERE
from ansible_collections.slipway.platform.plugins.module_utils._environment.inventory.variables import Catalogue

_TYPES = {"str": "string", "path": "string", "int": "integer", "float": "number", "bool": "boolean", "list": "array", "dict": "object"}
_MOST = 2**31 - 1  # Kubernetes has whole numbers of 32 bits
_AMOUNT: Schema = {"type": ["string", "number"]}
_TEXT: Schema = {"type": "string"}

# Additions to what argument specs can say, by the keys that lead to a value. The first match counts.
_MORE: Mapping[str, Schema] = {
    r"\w+_node_port": whole(30000, 32767),
    r"\w+_port": PORT,
    r"\w+_(mib|gib)(?<!max_storage_gib)|slipway_services\.replicas|\w+_max_connections|release_settings\.user": whole(1, _MOST),
    r"ingress_hsts_seconds": whole(0, _MOST),
    r"ingress_trace_ratio": {"minimum": 0, "maximum": 1, "x-expected": "a share from 0 to 1"},
    r".*[._](timeout|seconds|days|wait|patience|replicas|min_zones)": {"minimum": 0, "maximum": _MOST, "x-expected": f"a number from 0 to {_MOST}"},
    r"\w+_storage": _AMOUNT,
    r"slipway_backups": {"type": ["object", "boolean"]},
    r"slipway_sleep\.awake\.(from|to)": {"type": ["string", "integer"]},  # YAML reads 19:00 as a number
    r"slipway_services\.resources": RESOURCES_HERE,
    **{rf"slipway_services\.{key}": schema for key, schema in OVERRIDES.items()},
    r"release_quota|release_settings\.(quota|requests|limits)": {"additionalProperties": _AMOUNT},
    r"slipway_secrets\.generate": {"additionalProperties": mapping({"length": {"type": "integer"}, "alphabet": _TEXT})},
    r"aws_tags|\w+_node_selector|.*\.(tags|labels|required_claims|hosts|variables|outputs)|slipway_(resources\.secrets|secrets\.values)": {
        "additionalProperties": _TEXT
    },
}


def variable(catalogue: Catalogue, name: str, describe: Callable[[Any], str] | None = None) -> Schema:
    """Return the schema of a variable. ``describe`` turns a description into text; without it, there are none."""
    return _converted(catalogue.option(name), name, describe)


def _converted(option: Option, keys: str, describe: Callable[[Any], str] | None) -> Schema:
    kind = option.get("type", "str")
    one = option.get("elements", "raw") if kind == "list" else kind
    schema: Schema = {"type": _TYPES[one]} if one in _TYPES else {}
    if "choices" in option:
        schema["enum"] = list(option["choices"])
    if inner := option.get("options"):
        required = tuple(name for name, each in inner.items() if each.get("required"))
        schema = mapping({name: _converted(each, f"{keys}.{name}", describe) for name, each in inner.items()}, required)
        schema |= {"type": ["object", "string"]} if one == "raw" else {}
    schema |= copy.deepcopy(_additions(keys))
    if kind == "list":
        schema = {"type": "array", "items": schema}
    return {"description": describe(option["description"]), **schema} if describe and "description" in option else schema


@cache
def _additions(keys: str) -> Schema:
    return next((more for pattern, more in _MORE.items() if re.fullmatch(pattern, keys)), {})


def for_editors(catalogue: Catalogue, describe: Callable[[Any], str]) -> Schema:
    """Return the schema of a file in ``group_vars``. Other variables are the user's own, and each value may be a template."""
    return {
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "title": "Variables of an inventory of Slipway",
        "type": "object",
        "properties": {name: _or_template(variable(catalogue, name, describe)) for name in sorted(catalogue.names)},
        "$defs": {"template": {"type": "string", "pattern": r"\{[{%]"}},
    }


def _or_template(schema: Schema) -> Schema:
    own = {key: value for key, value in schema.items() if key != "description" and not key.startswith("x-") and value != []}
    own |= {key: _or_template(own[key]) for key in ("items", "additionalProperties") if isinstance(own.get(key), dict)}
    if "properties" in own:
        own["properties"] = {name: _or_template(each) for name, each in own["properties"].items()}
    described = {"description": schema["description"]} if "description" in schema else {}
    return described | (own if own in ({}, _TEXT, _AMOUNT) else {"anyOf": [own, {"$ref": "#/$defs/template"}]})
