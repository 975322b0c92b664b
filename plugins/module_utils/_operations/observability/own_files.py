# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read and check the files that teams keep in the folder ``observability`` beside their score.yaml."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document import structure
from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import Document, parse, text_in
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import KeyPath, Problem, refuse
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import GRAFANA, OBSERVABILITY, Unreadable, read_json
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.monitoring_files import _SUFFIXES, FOLDER, files_in
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import expression, own_dashboards, own_rules, schema
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.dashboards import Dashboard, Panel, Query, Row
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.inputs import Service
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.own_dashboards import Export

# With the name of its service, a name must fit into the 253 characters of a ConfigMap's key.
_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]{0,170}\.(?:(?P<rules>rules)\.ya?ml|dashboard\.(?:yml|json))")


@dataclass(frozen=True)
class OwnFiles:
    """``rules``: contents by file name. All names begin with that of the service and a dot. ``groups``: the same rules with their places.

    ``exports``: the dashboards in the format of Grafana.
    """

    rules: dict[str, dict[str, Any]]
    dashboards: tuple[Dashboard, ...]
    warnings: tuple[str, ...]
    groups: tuple[own_rules.Group, ...] = ()
    exports: tuple[Export, ...] = ()

    @property
    def unshown(self) -> list[str]:
        """The warning for an environment without a Grafana."""
        return own_dashboards.unshown(self.exports)


def load(services: Iterable[Service]) -> OwnFiles:
    """Read the files of all services. Raise ``InvalidInput`` with the problems of all files."""
    rules: dict[str, list[own_rules.Group]] = {}
    dashboards: list[Dashboard | Export] = []
    warnings: list[Problem | str] = []
    problems: list[Problem] = []
    for service in services:
        warnings += _ignored(service.folder / FOLDER)
        for path in (each for each in files_in(service.folder / FOLDER) if _NAME.fullmatch(each.name)):
            text = _text(path)
            if isinstance(text, Problem):
                problems.append(text)
                continue
            if _has_rules(path):
                rules[f"{service.name}.{path.stem}.yml"], found, doubts = own_rules.read(service.name, text, str(path))
            else:
                boards, found, doubts = _read_dashboard(f"{service.name}.{path.stem.removesuffix('.dashboard')}", text, str(path))
                dashboards += boards
            problems += found
            warnings += doubts
    groups = tuple(group for each in rules.values() for group in each)
    if problems := problems or list(own_rules.rivals(groups)):
        raise refuse(problems)
    contents = {name: {"groups": [group.data for group in each]} for name, each in rules.items()}
    ours, exports = tuple(each for each in dashboards if isinstance(each, Dashboard)), tuple(each for each in dashboards if isinstance(each, Export))
    return OwnFiles(contents, ours, tuple(dict.fromkeys(map(str, warnings))), groups, exports)


def rule_files(services: Iterable[Service]) -> list[str]:
    """Return the paths of all files with rules, without reading them."""
    return [str(path) for service in services for path in files_in(service.folder / FOLDER) if _has_rules(path)]


def unshown(services: Iterable[Service]) -> list[str]:
    """Return the warning on dashboards of Grafana, for an environment that uses no files of teams and so refuses none."""
    paths = [path for service in services for path in files_in(service.folder / FOLDER) if _NAME.fullmatch(path.name) and not _has_rules(path)]
    found = [board for path in paths if isinstance(text := _text(path), str) for board in _read_dashboard("", text, str(path))[0]]
    return own_dashboards.unshown(each for each in found if isinstance(each, Export))


def _has_rules(path: Path) -> bool:
    return bool((found := _NAME.fullmatch(path.name)) and found["rules"])


def _ignored(folder: Path) -> Iterator[str]:
    """Yield a warning for each file that looks like rules or a dashboard, and is not read."""
    for path in sorted(each for each in folder.rglob("*") if each.suffix.lower() in (*_SUFFIXES, ".rules")):
        if path.parent != folder:
            yield f"{path} is ignored: move it into {folder} itself"
        elif not _NAME.fullmatch(path.name):
            names = "<topic>.dashboard.json" if path.suffix == ".json" else "<topic>.rules.yml or <topic>.dashboard.yml"
            yield f"{path} is ignored: its name says neither rules nor dashboard; name it {names}"


def _text(path: Path) -> str | Problem:
    if path.suffix != ".yml" and (twin := path.with_suffix(".yml")).exists():
        what = "has the same name" if _has_rules(path) else "is the same dashboard"
        return Problem(str(path), 1, 1, "", f"{what} as {twin.name}", "remove one of them, or rename it")
    return text_in(path, GRAFANA if path.suffix == ".json" else OBSERVABILITY)


# -- dashboards


def _read_dashboard(name: str, text: str, file: str) -> tuple[list[Dashboard | Export], list[Problem], list[Problem]]:
    """Return the dashboard if it is valid, its problems, and its warnings."""
    try:
        if export := own_dashboards.read(name, file, read_json(text, "it", GRAFANA), text):
            return [export], [], []
    except Unreadable as error:
        # Ours may be YAML, whatever their suffix. Those of Grafana are often too large for that parser, whose advice would mislead.
        if text.lstrip().startswith("{") and '"schemaVersion"' in text:
            return [], [Problem(file, 1, 1, "", error.message.removeprefix("it "))], []
    document, problems = parse(text, file, "title:", OBSERVABILITY)
    if document is None:
        return [], problems, []
    if not problems and (export := own_dashboards.read(name, file, document.data)):
        return [export], [], []
    document = structure.settled(document, schema.DASHBOARD)
    problems += structure.check(document, schema.DASHBOARD) or _panels(document)
    return [] if problems else [_dashboard(name, document.data)], problems, list(document.warnings)


def _panels(document: Document) -> Iterator[Problem]:
    for index, row in enumerate(document.data["rows"]):
        for number, panel in enumerate(row["panels"]):
            path: KeyPath = ("rows", index, "panels", number)
            for position, text in enumerate(panel["expr"]):
                if fault := expression.fault(text):
                    yield document.at_value((*path, "expr", position), fault)
            if len(panel.get("alias", [])) > len(panel["expr"]):
                yield document.at_key((*path, "alias"), "has more texts than `expr` has expressions")


def _dashboard(name: str, data: dict[str, Any]) -> Dashboard:
    return Dashboard(name, data["title"], tuple(Row(row.get("title", ""), tuple(map(_panel, row["panels"]))) for row in data["rows"]))


def _panel(data: dict[str, Any]) -> Panel:
    legends = [*data.get("alias", []), *("" for _ in data["expr"])]
    queries = tuple(Query(text, legend) for text, legend in zip(data["expr"], legends, strict=False))
    more = {"description": data.get("description", ""), "legend": data.get("showLegend", True)}
    return Panel(data["title"], queries, data.get("unit", ""), data.get("width", Panel.width), **more)
