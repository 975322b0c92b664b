# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All that provisioning depends on, as one digest. While that stays the same, a release need not provision again.

Everything counts unless it is named here, so a forgotten input costs time, and never a change.
"""

from __future__ import annotations

import hashlib
import json
import os
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._environment.model import infrastructure
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Value

_OF_THE_RUN = ("roles", "keeping", "migrate_again", "cli_prefix", "closing", "parts")
_OF_THE_RELEASE = (
    *("services", "kept", "origins", "builds", "checkout", "tagged", "scanned", "conditions.has_ready_images"),
    *("admission", "saves_files", "unsaved", "backups.image", "owned.backups"),
)
"""Keys of ``slipway`` that only the tasks read which every release runs."""
_APPLIED_AT_ONCE = ("guests",)
"""guests.yml changes this, and runs the only role that reads it."""
_OF_THE_BUILD = ("file", "source", "build")
"""Keys of a service that differ between the checkout and its service spec."""
_ORDERS = ("refresh", "start", "new_store", "backup_history", "postgres_snapshot")
"""Options that ask provisioning for something once."""
_CODE = ("playbooks", "plugins", "roles")


def digest(
    environment: Environment,
    view: Mapping[str, Any],
    settings: Mapping[str, Any],
    value: Value,
    collection: Path,
) -> str:
    """Return the digest; empty if the run must provision in any case.

    ``view``: the variable ``slipway``. ``settings``: those that a plan shows. ``value``: evaluates secrets, too.
    """
    # A role that keeps something for a rollback removes it when the releases have moved on.
    if any(map(value, _ORDERS)) or view["keeping"]:
        return ""
    services = environment.score.get("services") or {}
    inputs = {
        "settings": settings,
        "variables": {name: value(name) for name in infrastructure.variables(collection / "roles")},
        "view": _without(view, (*_OF_THE_RUN, *_OF_THE_RELEASE, *_APPLIED_AT_ONCE)),
        "resources": environment.score.get("resources"),
        "services": {name: _without(service, _OF_THE_BUILD) for name, service in services.items()},
    }
    project = Path(environment.settings.slipway_project_dir)
    inputs["files"] = {text: _of_named_file(project, text) for text in _texts(inputs)}
    inputs["code"] = _of_code(collection)
    # Each job of a pipeline may have its checkout in another folder.
    text = json.dumps(inputs, sort_keys=True, default=str).replace(str(project), "")
    return hashlib.sha256(text.encode()).hexdigest()


def _without(values: Mapping[str, Any], paths: Sequence[str]) -> dict[str, Any]:
    """A path is a key, or several with dots between them."""
    kept = {key: each for key, each in values.items() if key not in paths}
    for key, _, below in (path.partition(".") for path in paths):
        if below and key in kept:
            kept[key] = _without(kept[key], [below])
    return kept


def _texts(value: object) -> Iterator[str]:
    if isinstance(value, str):
        yield value
    elif isinstance(value, Mapping | list | tuple):
        for each in value.values() if isinstance(value, Mapping) else value:
            yield from _texts(each)


def _of_code(collection: Path) -> str:
    """With pathlib and ``_of_file``, the thousands of small files would take a quarter of a second."""
    digest = hashlib.sha256()
    for top in _CODE:
        for folder, folders, names in os.walk(collection / top):
            folders[:] = sorted(set(folders) - {"__pycache__"})
            for name in sorted(names):
                with open(f"{folder}/{name}", "rb") as file:  # noqa: PTH123
                    digest.update(file.read())
    return digest.hexdigest()


def _of_named_file(project: Path, text: str) -> str:
    """A setting may name a file, such as a certificate or a secret. Return its digest; empty if it names none."""
    with suppress(OSError, RuntimeError, ValueError):  # what pathlib raises for a text that is no path
        path = project / Path(text).expanduser()
        return _of_file(path) if path.is_file() else ""
    return ""


def _of_file(path: Path) -> str:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()
