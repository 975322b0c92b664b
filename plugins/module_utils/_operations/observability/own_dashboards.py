# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A team's dashboards in the format of Grafana. They are passed on as they are, so only Grafana judges their panels.

Source: https://grafana.com/docs/grafana/latest/administration/provisioning/#dashboards
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import Problem, refuse
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MIB, size_text

_CONFIG_MAP = MIB
"""Bytes of all values of a ConfigMap."""


@dataclass(frozen=True)
class Export:
    """``name``: the service and the topic; ``text``: the JSON of ``model``."""

    name: str
    file: str
    text: str
    model: dict[str, Any]


def read(name: str, file: str, data: Any, text: str = "") -> Export | None:
    """Return the dashboard, or None if the data are not in Grafana's format. ``text``: the file's, if it is JSON."""
    # Grafana's API wraps a dashboard, and Grafana does not take the wrapping back from a file.
    if isinstance(data, dict) and _is_model(data.get("dashboard")):
        data, text = data["dashboard"], ""
    return Export(name, file, text or json.dumps(data, indent=2), data) if _is_model(data) else None


def _is_model(data: Any) -> bool:
    """Look for keys that only Grafana has. Panels with ``expr`` are ours, and lack their row."""
    if not isinstance(data, dict):
        return False
    if {"schemaVersion", "templating", "__inputs"} & set(data) or str(data.get("apiVersion")).startswith("dashboard.grafana.app/"):
        return True
    return isinstance(data.get("panels"), list) and not any(isinstance(panel, dict) and "expr" in panel for panel in data["panels"])


def fitted(export: Export) -> str:
    """Return the text for a ConfigMap, without its indentation if only that makes it fit. Raise ``InvalidInput`` if it is too large even then."""
    if len(export.text.encode()) <= _CONFIG_MAP:
        return export.text
    text = json.dumps(export.model, separators=(",", ":"))
    if len(text) > _CONFIG_MAP:
        message = f"has {len(text) // 1024} KiB even without spaces, and a ConfigMap holds {size_text(_CONFIG_MAP)}"
        raise refuse([Problem(export.file, 1, 1, "", message, "move some rows into a second dashboard")])
    return text


def doubts(exports: Iterable[Export]) -> Iterator[str]:
    """Yield a warning for each dashboard that Grafana will not show as its author saw it."""
    first: dict[tuple[str, str], str] = {}
    for export in exports:
        file, model = export.file, export.model
        inputs = [each.get("name") for each in model["__inputs"] if isinstance(each, dict)] if isinstance(model.get("__inputs"), list) else []
        inputs += re.findall(r"\$\{(DS_[\w-]+)\}", export.text)  # people remove __inputs, and keep its uses
        if unfilled := [f"${{{name}}}" for name in dict.fromkeys(map(str, inputs)) if f"${{{name}}}" in export.text and name not in _variables(model)]:
            yield f"{file} uses {', '.join(unfilled)}, which Grafana fills in only for an import by hand; export it without the option for sharing externally"
        if "apiVersion" not in model and not model.get("title"):
            yield f"{file} has no `title`, so Grafana does not load it; add one"
        for key in ("uid", "title"):
            if model.get(key) and (other := first.setdefault((key, str(model[key])), file)) != file:
                yield f"{file} has the same `{key}` as {other}, for which Grafana may stop updating all dashboards from files; change one of them"
                break


def _variables(model: dict[str, Any]) -> list[Any]:
    found = model["templating"].get("list") if isinstance(model.get("templating"), dict) else None
    return [each.get("name") for each in found if isinstance(each, dict)] if isinstance(found, list) else []


def unshown(exports: Iterable[Export]) -> list[str]:
    """Return the warning for an environment without a Grafana."""
    files = ", ".join(export.file for export in exports)
    return [f"this environment has no Grafana (see observability_provider: existing), so these dashboards are not shown: {files}"] if files else []
