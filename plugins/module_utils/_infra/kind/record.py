# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read and write the file record.json of a cluster: the configuration of its nodes, and the digest of its kubeconfig.

It is written when the nodes are complete, so nodes without it are left from an interrupted run. A damaged record is not a missing one.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import files, stored
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_json_file
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import config, image_name
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.model import Request, digest
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.plan import record_of, text_of

FORMAT = stored.Format("record of an embedded cluster")


def read(request: Request) -> dict[str, Any] | None:
    """Return the record, or None if there is none. The content is not needed, and not read, to remove a cluster.

    A damaged record is restored from the files that the cluster was created with. Raise ``Conflict`` if a newer release wrote it.
    """
    folder = request.cluster.state
    if not _path(folder).exists():
        return None
    return {} if request.state == "absent" else opened(folder) or _remade(request)


def opened(folder: Path) -> dict[str, Any] | None:
    """Return the record in a cluster's folder, or None if it is missing or unreadable. Raise ``Conflict`` if a newer release wrote it."""
    path = _path(folder)
    found = _parsed(path)
    if not isinstance(found, dict):
        return None
    record: dict[str, Any] = FORMAT.open({key: value for key, value in found.items() if key != stored.FIELD}, found.get(stored.FIELD), str(path))
    return record


def node_image(folder: Path) -> str:
    """Return the image of a cluster's nodes, even if its record is damaged; empty if the folder has no complete cluster."""
    return image_name.recorded(opened(folder) or {"cluster": _created(folder)}) if _path(folder).exists() else ""


def write(folder: Path, record: Mapping[str, Any], kubeconfig: Path | None = None) -> None:
    """Store the record in the cluster's folder. ``kubeconfig``: the file that belongs to the cluster from now on."""
    ours = {"kubeconfig_sha256": digest(kubeconfig.read_text())} if kubeconfig else {}
    files.write_if_different(_path(folder), json.dumps({stored.FIELD: FORMAT.version, **record, **ours}, indent=1), 0o644)


def _path(folder: Path) -> Path:
    return folder / "record.json"


def _parsed(path: Path) -> Any:
    try:
        return read_json_file(path, KEPT)
    except (FileNotFoundError, ValueError):  # ValueError: neither JSON nor text
        return None


def _created(folder: Path) -> dict[str, Any] | None:
    found = _parsed(folder / "cluster.yaml")
    return config.as_recorded(found) if isinstance(found, dict) else None


def _remade(request: Request) -> dict[str, Any]:
    """Restore the record from the files that were written before the nodes were created. For a part that is damaged as well, use the wanted configuration."""
    folder = request.cluster.state
    found = {
        "cluster": _created(folder),
        "audit_policy": text_of(folder / "audit/policy.yaml"),
        "token_webhook": text_of(folder / "webhook/token-webhook.yaml"),
    }
    return record_of(request) | {key: value for key, value in found.items() if value}
