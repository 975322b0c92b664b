# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a team's file of rules: documents in the format of Prometheus, or objects of its operator. Find the rules that would do harm, or never fire."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document import structure
from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import Document, parse_all
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import Code, KeyPath, Problem, refuse
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import nearest
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import OBSERVABILITY
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import expression, rules, schema
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.alert import CRITICAL, PAGE, TICKET, Rule, urgency
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.alerts import HEARTBEAT

_CALM = (TICKET, "warning", "warn", "info", "none", "")
"""Severities whose authors expect no page."""
_PLACEHOLDER = re.compile(r"\{\{.*?\}\}", re.DOTALL)
_THANOS = "partial_response_strategy"
_IN_VMALERT = {"query_offset": "eval_delay"}
"""Keys of a group in Prometheus that vmalert has under another name."""


@dataclass(frozen=True)
class Group:
    """A valid group of rules, with its place."""

    service: str
    document: Document
    path: KeyPath

    @property
    def data(self) -> dict[str, Any]:
        """The group as vmalert takes it."""
        group = {_IN_VMALERT.get(key, key): value for key, value in _filled(self.document.value(self.path)).items()}
        return {key: value for key, value in group.items() if key != _THANOS} | {"rules": [_filled(rule) for rule in group.get("rules", ())]}

    def rules(self) -> Iterator[tuple[KeyPath, Rule]]:
        """Yield each rule with its path. Its labels include those of the group."""
        data = self.data
        for number, rule in enumerate(data["rules"]):
            yield (*self.path, "rules", number), rule | {"labels": data.get("labels", {}) | rule.get("labels", {})}


def read(service: str, text: str, file: str) -> tuple[list[Group], list[Problem], list[Problem]]:
    """Return the groups of a file, its problems, and its warnings."""
    documents, problems = parse_all(text, file, OBSERVABILITY)
    groups: list[Group] = []
    warnings = [warning for document in documents for warning in document.warnings if not _is_subtraction(warning)]
    for document in (_as_texts(each) for each in documents if each.data is not None):
        for path in _objects(document):
            found, wrong = _groups(service, document, path)
            groups += found
            problems += wrong or _mistakes(found)
    if not problems and not any(group.data["rules"] for group in groups):
        warnings.append(Problem(file, 1, 1, "", "has no rules"))
    return groups, problems, [*warnings, *(doubt for group in groups for doubt in _doubts(group))]


def _is_subtraction(warning: Problem) -> bool:
    """In an expression, a line that begins with a dash subtracts."""
    return warning.code is Code.JOINED_LINE and warning.path.endswith(".expr")


def _filled(values: dict[str, Any]) -> dict[str, Any]:
    """Leave out the keys that templates write without a value."""
    return {key: value for key, value in values.items() if value not in (None, "", {})}


def _as_texts(document: Document) -> Document:
    """Take ``tier: 1.10``, ``expr: 1`` and ``for: 0`` as they are written, as Prometheus does."""

    def is_text(path: KeyPath, raw: str) -> bool:
        return path[-2:-1] in (("labels",), ("annotations",)) or path[-1] in ("name", "alert", "expr") or (path[-1] == "for" and raw == "0")

    meant = {path: place.raw for path, place in document.places.items() if path and place.raw and is_text(path, place.raw)}
    return document.with_values({path: raw for path, raw in meant.items() if isinstance(document.value(path), int | float)})


def _objects(document: Document) -> list[KeyPath]:
    """Return the path of the document, or those of its items if it is a list as ``kubectl get`` prints it."""
    data = document.data
    if isinstance(data, dict) and str(data.get("kind")).endswith("List") and isinstance(data.get("items"), list):
        return [("items", index) for index in range(len(data["items"]))]
    return [()]


def _groups(service: str, document: Document, path: KeyPath) -> tuple[list[Group], list[Problem]]:
    data = document.value(path)
    is_object = isinstance(data, dict) and bool({"apiVersion", "kind", "spec"} & set(data))
    if is_object and data.get("kind", schema.KINDS[0]) not in schema.KINDS:
        return [], [document.at_value((*path, "kind"), f"`{data['kind']}` is no object with rules", f"this file takes only the kind {schema.KINDS[0]}")]
    form = schema.RULE_OBJECT if is_object else schema.RULES
    document = structure.settled(document, form, path)
    if problems := structure.check(document, form, path):
        return [], problems
    path = (*path, "spec") if is_object else path
    return [Group(service, document, (*path, "groups", index)) for index in range(len(document.value(path).get("groups") or ()))], []


# -- mistakes


def _mistakes(groups: Iterable[Group]) -> Iterator[Problem]:
    """Yield the mistakes in the groups of one object."""
    names: dict[str, int] = {}
    for index, group in enumerate(groups):
        document, name = group.document, group.data["name"]
        if names.setdefault(name, index) != index:
            yield document.at_value((*group.path, "name"), f"`{name}` is already the name of groups[{names[name]}]", "choose another")
        for theirs, ours in _IN_VMALERT.items():
            if {theirs, ours} <= set(_filled(document.value(group.path))):
                yield document.at_key((*group.path, theirs), f"means the same as `{ours}`", "keep one of them")
        seen: dict[str, int] = {}
        for number, rule in enumerate(group.data["rules"]):
            path: KeyPath = (*group.path, "rules", number)
            first = seen.setdefault(json.dumps([rule.get(key) for key in ("record", "alert", "expr", "labels")], sort_keys=True), number)
            if first != number:
                yield document.at_key(path, f"repeats rules[{first}] of this group", "remove it")
            yield from _rule(document, path, rule)


def _rule(document: Document, path: KeyPath, rule: Rule) -> Iterator[Problem]:
    if fault := expression.fault(rule["expr"]):
        yield document.at_value((*path, "expr"), fault)
    if rule.get("alert") == HEARTBEAT:
        yield document.at_value((*path, "alert"), f"`{HEARTBEAT}` is the alert of the platform that always fires", "choose another name")
    if "record" in rule and rules.is_read(rule["record"]):
        yield document.at_value((*path, "record"), f"would overwrite `{rule['record']}`, which the platform's alerts or rollouts read", "choose another name")
    for key in ("for", "keep_firing_for", "annotations"):
        if "record" in rule and key in rule:
            yield document.at_key((*path, key), "belongs to alerts, but this rule records a metric", "remove it")
    for key in ("labels", "annotations"):
        for name, value in rule.get(key, {}).items():
            # vmalert would take this for plain text.
            if value.rfind("{{") > value.rfind("}}"):
                yield document.at_value((*path, key, name), "has a placeholder without `}}`")


def check_expressions(groups: Iterable[Group], refusal: Callable[[str], str]) -> None:
    """Raise ``InvalidInput`` with the place of each expression that a Prometheus refuses. ``refusal`` returns its message, or ""."""
    problems = [
        group.document.at_value((*path, "expr"), f"Prometheus refuses it: {said}", "write PromQL, without the additions of MetricsQL")
        for group in groups
        for path, rule in group.rules()
        if (said := refusal(rule["expr"]))
    ]
    if problems:
        raise refuse(problems)


# -- warnings


def _doubts(group: Group) -> Iterator[Problem]:
    document = group.document
    if _THANOS in document.value(group.path):
        yield document.at_key((*group.path, _THANOS), "is ignored, because only Thanos reads it")
    if re.fullmatch("[1-9][0-9]{0,2}ms|[1-4]s", group.data.get("interval", "")):
        yield document.at_value((*group.path, "interval"), "is so short that these rules can slow down all others", "write 15s or more")
    for path, rule in group.rules():
        if "alert" in rule:
            yield from _label_doubts(document, path, rule)
        for name, value in rule.get("annotations", {}).items():
            if re.search(r"\$(labels\.\w+|value\b)[^{}]*\}\}", _PLACEHOLDER.sub("", value)):
                yield document.at_value((*path, "annotations", name), "has a placeholder without `{{`, which is sent as it is")
            # vmalert notices this only when the alert fires.
            if re.search(r"\{\{-?\s*template\b", value) and "define" not in value:
                yield document.at_value(
                    (*path, "annotations", name), "names a template that vmalert lacks, so receivers get an error instead", "write its text"
                )


def _label_doubts(document: Document, path: KeyPath, rule: Rule) -> Iterator[Problem]:
    labels, to_page = rule["labels"], f"write `severity: {PAGE}` or `severity: {CRITICAL}` to wake somebody"
    severity = labels.get("severity", "")
    if urgency(severity) == TICKET and severity.lower() not in _CALM:
        yield document.at_value((*path, "labels", "severity"), f"`{severity}` pages nobody, so {rule['alert']} is a ticket", f"{to_page}, or `{TICKET}`")
    misplaced = [("labels", name) for name in labels if nearest(name, ["severity"]) or name.endswith("_severity")]
    misplaced += [("annotations", name) for name in rule.get("annotations", {}) if name == "severity"]
    for key, name in () if severity else misplaced:
        if urgency(rule[key][name]) == PAGE:
            yield document.at_key((*path, key, name), f"is not the label `severity`, so {rule['alert']} is a ticket", f"{to_page}, under `labels`")
    for name, value in labels.items():
        if "for" in rule and re.search(r"\{\{-?\s*(\$value|\.Value)\b", value):
            yield document.at_value((*path, "labels", name), "begins a new alert with each value, so `for` may never pass", "make it an annotation")
        if (sent := re.sub(r"\W", "_", name)) != name:
            yield document.at_key((*path, "labels", name), f"reaches the receivers as `{sent}`")


def rivals(groups: Iterable[Group]) -> Iterator[Problem]:
    """Yield a problem for each rule that records the same name and labels as another service does with another expression."""
    first: dict[str, tuple[str, str]] = {}
    for group in groups:
        for path, rule in group.rules():
            if "record" in rule:
                service, expr = first.setdefault(json.dumps([rule["record"], rule["labels"]], sort_keys=True), (group.service, rule["expr"]))
                if service != group.service and expr != rule["expr"]:
                    message = f"{service} records `{rule['record']}`, too, so each can overwrite the other's values"
                    yield group.document.at_value((*path, "record"), message, "choose another name, or add a label")
