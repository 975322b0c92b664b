# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which major version of PostgreSQL runs, for the module ``postgres_version_info``.

A major version opens only its own data, so the data decides, and the inventory only for a new server or with a request to upgrade. The StatefulSet
records the version of the data. Its namespace does too, because the claim outlives the StatefulSet.
"""

from __future__ import annotations

import re
from dataclasses import dataclass, field

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads.pins import POSTGRES
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import CLAIM, NAMESPACE, STATEFUL_SET

ANNOTATION = "slipway.platform/postgres-version"
HISTORY = "slipway.platform/backup-history"
"""Annotation of a pod with backups: the history in which it saves."""
UNRECORDED = 15
"""The version of all servers that were created before versions were recorded."""
_PACKAGED = " or ".join(f'"{major}"' for major in POSTGRES)


@dataclass(frozen=True)
class Existing:
    """A server's data. ``image``: the image of its StatefulSet; empty if only the claim is left. ``saved``: whether that image takes backups."""

    major: int
    image: str = ""
    saved: bool = False


@dataclass(frozen=True)
class Result:
    """The version to run, and its packages. ``upgrade_from``: the server whose data must be copied first."""

    major: int
    suite: str
    llvm: str
    extensions: list[str]
    upgrade_from: Existing | None = None
    warnings: list[str] = field(default_factory=list)
    storage_class: str = ""
    changed: bool = False


def read(client: Client, namespace: str) -> Existing | None:
    """Return the server in a namespace, or None if it has no data."""
    holder = client.get(STATEFUL_SET, namespace, "postgres")
    image = holder["spec"]["template"]["spec"]["containers"][0]["image"] if holder else ""
    saved = holder is not None and HISTORY in holder["spec"]["template"].get("metadata", {}).get("annotations", {})
    if holder is None and client.get(CLAIM, namespace, "data-postgres-0"):
        holder = client.get(NAMESPACE, None, namespace)
    if holder is None:
        return None
    recorded = holder["metadata"].get("annotations", {}).get(ANNOTATION, str(UNRECORDED))
    if recorded not in map(str, POSTGRES):
        raise Conflict(f"the server in the namespace {namespace} has PostgreSQL {recorded!r} ({ANNOTATION}), which this Slipway lacks; use a newer Slipway")
    return Existing(int(recorded), image, saved)


def storage_class(client: Client, namespace: str) -> str:
    """Return the class that the server's StatefulSet names, which Kubernetes lets nobody change; empty for none."""
    stateful = client.get(STATEFUL_SET, namespace, "postgres")
    templates = stateful["spec"].get("volumeClaimTemplates") if stateful else None
    return str(templates[0]["spec"].get("storageClassName") or "") if templates else ""


def for_server(version: str, upgrades: str, existing: Existing | None) -> Result:
    """Decide for a server in the cluster. A setting that an existing server can't follow is an error only if an upgrade is requested."""
    wanted = _major(version)
    if wanted not in POSTGRES:
        lacking = f"postgres_version is {version!r}, but Debian has no package of it for a server in the cluster; write {_PACKAGED}"
        if existing is None or upgrades == "major":
            raise InvalidInput(lacking)
        return _result(existing.major, f"{lacking}. The server stays at {existing.major}")
    minor = f'postgres_version is {version!r}, but a server in the cluster gets the minor version of Debian; write "{wanted}"' if "." in version else ""
    if existing is None or existing.major == wanted:
        return _result(wanted, minor)
    stays = f"the server stays at PostgreSQL {existing.major}, although postgres_version is {version}"
    if wanted < existing.major:
        return _result(existing.major, f'{stays}: an older version can\'t open its data. Write postgres_version: "{existing.major}"')
    if upgrades != "major":
        steps = "To upgrade it, run `site.yml -e postgres_upgrades=major` once (docs/services/databases.md)"
        steps += f'; to keep it, write postgres_version: "{existing.major}"'
        return _result(existing.major, f"{stays}. {steps}")
    if not existing.image:
        return _result(existing.major, f"{stays}: its StatefulSet was missing, and this run restores it. Run again to upgrade")
    return _result(wanted, minor, existing)


def for_client(version: str) -> Result:
    """Return the oldest client that is at least as new as the server, because pg_dump refuses a newer server."""
    wanted, newest = _major(version), max(POSTGRES)
    if wanted is not None and wanted > newest:
        return _result(newest, f"postgres_version is {version}, but the newest client is {newest}: it manages the databases, but can't dump them")
    return _result(min(major for major in POSTGRES if major >= (wanted or newest)))


def _major(version: str) -> int | None:
    found = re.fullmatch(r"([0-9]{1,3})(\.\S+)?", version)
    return int(found[1]) if found else None


def _result(major: int, warning: str = "", upgrade_from: Existing | None = None) -> Result:
    pin = POSTGRES[major]
    return Result(major, pin.suite, pin.llvm, list(pin.extensions), upgrade_from, [warning] if warning else [])
