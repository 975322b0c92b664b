# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read Helm's releases, and mark one as failed.

Helm keeps each revision in a Secret, as JSON in gzip in base64. Source: pkg/storage/driver/secrets.go of Helm.
"""

from __future__ import annotations

import base64
import gzip
import io
import json
import zlib
from collections.abc import Collection
from dataclasses import dataclass, field
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import command
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import ANSWER, read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import SECRET, Object

# Helm 4 has no --all.
_STATES = ("--deployed", "--failed", "--pending", "--superseded", "--uninstalled", "--uninstalling")


@dataclass(frozen=True)
class Release:
    """The last revision of a release. ``secret`` is None if Helm stores it elsewhere.

    ``installed``: the time of the first revision, or "". It stays the same through upgrades and rollbacks, so it tells two releases of one name apart.
    ``written``: when Helm last wrote the revision, in seconds since 1970.
    """

    namespace: str
    name: str
    status: str
    chart: str
    installed: str = ""
    written: int = 0
    secret: Object | None = field(default=None, repr=False)

    @property
    def key(self) -> str:
        return f"{self.namespace}/{self.name}"


def stored(client: Client, namespace: str) -> list[Release]:
    """Return the releases in the Secrets of a namespace."""
    secrets = client.find(SECRET, namespace, labels="owner=helm")
    revisions = sorted((each for each in secrets if each.get("type") == "helm.sh/release.v1"), key=lambda each: int(each["metadata"]["labels"]["version"]))
    return [_release(each) for each in {each["metadata"]["labels"]["name"]: each for each in revisions}.values()]


def listed(helm: Path, kubeconfig: Path, namespace: str, names: Collection[str]) -> list[Release]:
    """Return the releases of these names that Helm finds. It also finds those that HELM_DRIVER keeps outside of Secrets."""
    argv = [str(helm), "list", f"--kubeconfig={kubeconfig}", f"--namespace={namespace}", "--output=json", "--max=0", *_STATES]
    found = read_json(command.run(argv, deadline=120).stdout, "the output of helm list")
    return [Release(each["namespace"], each["name"], each["status"], each["chart"]) for each in found if each["name"] in names]


def mark_failed(client: Client, release: Release) -> None:
    """End the last revision, which lifts Helm's lock. Unlike a rollback, this changes no object of the chart. Raise ``Conflict`` if Helm wrote meanwhile."""
    assert release.secret is not None
    record, metadata = _record(release.secret), release.secret["metadata"]
    record["info"] |= {"status": "failed", "description": f"Interrupted in the state {release.status}"}
    data = base64.b64encode(base64.b64encode(gzip.compress(json.dumps(record).encode()))).decode()
    patch = {"metadata": {"resourceVersion": metadata["resourceVersion"], "labels": {"status": "failed"}}, "data": {"release": data}}
    path = SECRET.path(release.namespace, metadata["name"])
    client.request("PATCH", path, body=patch, content_type="application/merge-patch+json", what=f"Helm release {release.key}", secret=True)


def _release(secret: Object) -> Release:
    record, labels = _record(secret), secret["metadata"]["labels"]
    chart = (record.get("chart") or {}).get("metadata") or {}
    return Release(
        namespace=secret["metadata"]["namespace"],
        name=labels["name"],
        status=labels["status"],
        chart=f"{chart.get('name')}-{chart.get('version')}",
        installed=record["info"].get("first_deployed", ""),
        written=max(int(labels.get(key, 0)) for key in ("createdAt", "modifiedAt")),
        secret=secret,
    )


def _record(secret: Object) -> Object:
    where = f"the Secret {secret['metadata']['namespace']}/{secret['metadata']['name']}"
    try:
        with gzip.GzipFile(fileobj=io.BytesIO(base64.b64decode(base64.b64decode(secret["data"]["release"])))) as packed:
            record: Object = read_json(packed.read(ANSWER.size + 1), where)
    except (OSError, EOFError, zlib.error, ValueError, KeyError):
        raise InvalidInput(f"{where} is a damaged revision of a Helm release, so its owner is unknown: restore or delete the Secret") from None
    return record
