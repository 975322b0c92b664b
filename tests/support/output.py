# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The schema of the documents of `--json`, from the types and the documentation of the modules' results."""

import importlib
import json
from collections.abc import Mapping, Sequence
from dataclasses import fields, is_dataclass
from types import NoneType, UnionType
from typing import Any, Literal, Union, get_args, get_origin, get_type_hints

import jsonschema
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.collection import PACKAGE
from ansible_collections.slipway.platform.plugins.module_utils._ui.report import document
from support.tree import CHECKOUT, module_names, plugin

FILE = CHECKOUT / "docs/output.schema.json"
RESULTS = {
    "status": "_operations.status.task:Result",
    "waiting": "_delivery.promotion.waiting:Result",
    "points": "_addons.backup.restore.task:Listed",
    "costs": "_addons.costs.report:Result",
    "certificates": "_infra.certificates.expiry.run:Result",
    "scan": "_addons.scan.task:Result",
    "audit": "_addons.audit.result:Result",
    "promote": "_delivery.promotion.prepare:Prepared",
}
SIMPLE = {str: "string", bool: "boolean", int: "integer", float: "number", NoneType: "null"}


def named(path):
    module, _, name = path.partition(":")
    return getattr(importlib.import_module(f"{PACKAGE}.{module}"), name)


def texts(names):
    return dict.fromkeys(names.split(), str)


def untyped():
    """Return the shapes of the fields that the core keeps in plain dictionaries. [X] is a list of X."""
    versions = get_type_hints(named("_delivery.promotion.status:Result"))
    point = {**texts("part at name"), "size": int}
    evidence = texts("state object text fix time")
    limit = {"not_after": str | None, "remaining_seconds": int | None}
    return {
        "status": {
            **{name: versions[name] for name in ("as_intended", "healthy", "environments")},
            "findings": [texts("subject check verdict reason time")],
            "backups": [texts("subject check verdict reason")],
            "unused": [texts("kind name")],
        },
        "waiting": {"promotions": [{**texts("version candidate requester commit"), "services": [str]}]},
        "points": {"parts": [{"name": str, "span": [str], "ranges": [[str]], "points": [point], "lost": [str]}]},
        "certificates": {"certificates": [{**texts("source name verdict"), "codes": [str], "reasons": [str], **limit}]},
        "audit": {"answers": [{"number": int, **texts("item group title state time fix"), "evidence": [evidence]}]},
        "promote": {
            "requester": str,
            "changes": [{**texts("service source digest destination version"), "rollback": bool}],
            "verdicts": [texts("service gate outcome code reason next_time")],
        },
    }


def of(kind):
    origin, inner = get_origin(kind), get_args(kind)
    if isinstance(kind, dict):
        return {"type": "object", "required": list(kind), "properties": {name: of(each) for name, each in kind.items()}}
    if isinstance(kind, list) or origin in (list, tuple, Sequence):
        return {"type": "array", "items": of((inner or kind)[0])}
    if is_dataclass(kind):
        hints = get_type_hints(kind)
        return of({each.name: hints[each.name] for each in fields(kind)})
    if origin in (UnionType, Union):
        [given] = [of(each) for each in inner if each is not NoneType]
        return given | {"type": [given["type"], "null"]}
    if origin in (dict, Mapping):
        return {"type": "object"}
    if origin is Literal:  # the schema allows further values
        return of(type(inner[0]))
    return {} if kind is Any else {"type": next(name for simple, name in SIMPLE.items() if issubclass(kind, simple))}


def schema():
    results, shapes = {}, untyped()
    for verb, (module, paths) in document.SOURCES.items():
        kinds = get_type_hints(named(RESULTS[verb])) | shapes.get(verb, {})
        found = of({name: kinds[name] for name in (path.rpartition(".")[2] for path in paths.split())})
        is_module = module in module_names()
        returned = yaml.safe_load(plugin("modules", module).RETURN) if is_module else {}
        assert {path.partition(".")[0] for path in paths.split()} <= set(returned | kinds)
        page = f"modules/{module}.md" if is_module else "playbooks.md#json-for-scripts"
        told = f"docs/reference/{page} explains the fields. Null if the run ended without this answer."
        results[verb] = {"description": told, **found, "type": ["object", "null"]}
    head = of({"format": int, **texts("verb environment"), "exit_status": int, "error": str, "warnings": [str], "result": Any})
    cases = [
        {
            "if": {"properties": {"verb": {"const": verb}}},
            "then": {"properties": {"result": {"$ref": f"#/$defs/{verb}"}}},
        }
        for verb in results
    ]
    title = {"$schema": "https://json-schema.org/draft/2020-12/schema", "title": "The output of ./slipway with --json"}
    return {**title, **head, "allOf": cases, "$defs": results}


def read(text):
    """Return the document, which must be all of the text and fit the published schema."""
    found = json.loads(text)
    jsonschema.validate(found, json.loads(FILE.read_text()))
    return found
