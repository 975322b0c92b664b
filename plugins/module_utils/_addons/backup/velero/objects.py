# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe Velero's location, its credentials, and a schedule for each namespace."""

from __future__ import annotations

import base64
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import timedelta
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.claims import PART
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.manifests import schedule, short
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import Velero
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.access import LABEL
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.object_storage import Login
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object

API = "velero.io/v1"
LOCATION, SCHEDULE = "BackupStorageLocation", "Schedule"
_LONGEST = 63 - len("-20260101000000")  # a backup's name is that of its schedule and a time, and becomes a label


@dataclass(frozen=True)
class Objects:
    """The objects of one environment in ``namespace``, where Velero runs."""

    environment: str
    namespace: str
    velero: Velero
    keep: timedelta

    @property
    def name(self) -> str:
        """The name of the location and of its Secret."""
        return short(f"slipway-{self.environment}", 63)

    def schedule_of(self, saved: str) -> str:
        return short(f"slipway-{self.environment}-{saved}", _LONGEST)

    def all(self, saved: Iterable[str], login: Login | None, authority: str) -> list[Object]:
        """Without ``login``, Velero uses its own identity. ``authority``: certificates in PEM, or empty."""
        found = [self._location(bool(login), authority), *map(self._schedule, saved)]
        if login is None:
            return found
        text = f"[default]\naws_access_key_id={login.access_key}\naws_secret_access_key={login.secret_key}\n"
        return [self._object("v1", "Secret", self.name, type="Opaque", data={"cloud": _encoded(text)}), *found]

    def _location(self, with_login: bool, authority: str) -> Object:
        bucket = self.velero.bucket
        # Many servers other than AWS refuse the checksums of the plugin's library.
        server = {"s3Url": bucket.endpoint, "s3ForcePathStyle": "true", "checksumAlgorithm": ""} if bucket.endpoint else {}
        spec = {
            "provider": "aws",
            "objectStorage": {"bucket": bucket.name, "prefix": bucket.prefix} | ({"caCert": _encoded(authority)} if authority else {}),
            "config": {"region": bucket.region, **server},
            "validationFrequency": "1m0s",  # a run waits for the verdict, and a team's server may have turned it off
            **({"credential": {"name": self.name, "key": "cloud"}} if with_login else {}),
        }
        return self._object(API, LOCATION, self.name, spec=spec)

    def _schedule(self, saved: str) -> Object:
        """Each namespace has its own, so that the loss of one does not spoil the backups of the others."""
        name = self.schedule_of(saved)
        template = {
            "storageLocation": self.name,
            "includedNamespaces": [saved],
            "ttl": f"{self.keep.days * 24}h0m0s",
            "snapshotVolumes": False,
            "defaultVolumesToFsBackup": False,
            # The jobs that save a chart's claim lie beside it, with the passwords of the encrypted store.
            "labelSelector": {"matchExpressions": [{"key": key, "operator": "DoesNotExist"} for key in (LABEL, PART)]},
            **({} if self.velero.secrets else {"excludedResources": ["secrets"]}),
        }
        return self._object(API, SCHEDULE, name, spec={"schedule": schedule(self.velero.rpo, name), "template": template})

    def _object(self, version: str, kind: str, name: str, **content: Any) -> Object:
        # The label keeps the credentials out of the team's own backups, too.
        labels = {"velero.io/exclude-from-backup": "true"}
        return {"apiVersion": version, "kind": kind, "metadata": {"name": name, "namespace": self.namespace, "labels": labels}, **content}


def _encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()
