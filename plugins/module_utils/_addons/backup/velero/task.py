# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module ``backup_velero``. Its objects are no part of Velero's chart, so they also work with a Velero that a team has installed."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import NAME, Given
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store import access, object_storage
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.velero.objects import LOCATION, Objects
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, NotFound, NotReady, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing, Progress, printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.apply import apply
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import DEPLOYMENT, NAMESPACE, Kind, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.objects import plain
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.plan import Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.helm.catalog import CHARTS

_LOCATION = Kind("velero.io", "v1", LOCATION, "backupstoragelocations", True)
_SECONDS = 180  # Velero checks the location once a minute
_FRESH = timedelta(minutes=5)


@dataclass(frozen=True)
class Result:
    """``velero``: its namespace, the location's name and place, and the schedule of each namespace; empty if the option is off."""

    velero: dict[str, Any] = field(default_factory=dict)
    changed: bool = False
    diff: list[dict[str, str]] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)


def backup_velero(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
    given, state_backend = Given.of(plain(params["backups"], "backups")) if params["backups"] else None, params["state_backend"]
    wanted = given if given and given.settings.velero else None
    if check_mode and not (state_backend.get("kubeconfig") and Path(state_backend["kubeconfig"]).exists()):
        return Result(changed=bool(wanted))
    client = Client.open(state_backend["kubeconfig"])
    request = Request(f"velero-{state_backend['environment']}", state_backend["namespace"], (), wait=False, check=check_mode)
    if wanted is None:
        removed = apply(client, request, progress)
        return Result({}, removed.changed, removed.diff)
    try:
        return ensure(client, request, wanted, params["namespaces"], progress)
    except SlipwayError as error:
        if params["required"]:
            raise
        return Result(warnings=[f"Velero saves nothing until `site.yml --tags backup` passes: {error.message}"])


def ensure(client: Client, request: Request, given: Given, of_charts: list[str], progress: Progress) -> Result:
    """Apply the objects as the set of ``request``, and wait until Velero has reached the bucket."""
    velero = given.settings.velero
    assert velero
    bucket, saved = velero.bucket, sorted({*of_charts, *velero.namespaces})
    objects = Objects(given.environment, _namespace(client, given.velero_namespace, request.check), velero, given.settings.keep)
    login = object_storage.login(given, bucket.credentials, progress) if bucket.credentials else None
    manifests = objects.all(saved, login, access.read_ca(bucket) if bucket.ca_file else "")
    before = _status(client, objects)
    applied = apply(client, replace(request, manifests=tuple(manifests)), progress)
    moved = any(each["name"] == objects.name and each["action"] != "unchanged" for each in applied.objects)
    if not request.check and (moved or not _is_available(before)):
        _until_available(client, objects, before, progress)
    absent = [name for name in velero.namespaces if not client.get(NAMESPACE, None, name)]
    warnings = [f"{NAME}.velero.namespaces names {name}, which does not exist, so its backups fail: correct the name, or restore it" for name in absent]
    warnings += [] if saved else [f"Velero saves nothing, because there are no charts: add {NAME}.velero.namespaces"]
    schedules = {name: objects.schedule_of(name) for name in saved}
    described = {"namespace": objects.namespace, "location": objects.name, "place": bucket.location, "schedules": schedules}
    return Result(described, applied.changed, applied.diff, warnings)


def _namespace(client: Client, of_chart: str, check_mode: bool) -> str:
    """Return the namespace of Velero's server, which sees no objects elsewhere."""
    found = sorted({each["metadata"]["namespace"] for each in client.find(DEPLOYMENT, None, CHARTS["velero"].running)})
    if len(found) > 1 and of_chart not in found:
        step = f"choose by {{name: velero, namespace: {found[0]}, install: false}} in slipway_charts"
        raise Conflict(f"Velero runs in the namespaces {' and '.join(found)}: {step}")
    if not check_mode and not (client.kind(_LOCATION.api_version, LOCATION) and (found or client.get(NAMESPACE, None, of_chart))):
        raise NotFound("this cluster has no Velero: run `site.yml --tags charts`, which installs it")
    return found[0] if len(found) == 1 else of_chart


def _status(client: Client, objects: Objects) -> Object:
    return dict((client.get(_LOCATION, objects.namespace, objects.name) or {}).get("status") or {})


def _is_available(status: Object) -> bool:
    """The phase stays when Velero stops, so it counts only for a while."""
    checked = status.get("lastValidationTime")
    return bool(status.get("phase") == "Available" and checked and utc_now() - datetime.fromisoformat(checked) < _FRESH)


def _until_available(client: Client, objects: Objects, before: Object, progress: Progress) -> None:
    bucket = objects.velero.bucket
    progress(Passing(f"waiting until Velero has checked {bucket.location}"))
    for _ in client.poll(_SECONDS, 2):
        if (status := _status(client, objects)).get("lastValidationTime") != before.get("lastValidationTime"):
            break
    else:
        step = f"see whether it runs, with kubectl logs --namespace {objects.namespace} deployment/velero"
        raise NotReady(f"Velero has not checked its location {objects.name} within {_SECONDS} s: {step}")
    if status.get("phase") != "Available":
        login = f"the secret {bucket.credentials}" if bucket.credentials else "Velero's identity in AWS"
        raise NotReady(
            f"Velero can't use {bucket.location}: {printable(str(status.get('message')))}. "
            f"Check {bucket.setting}, {login}, and that Velero has its plugin for AWS (docs/environments/integrations.md)"
        )
