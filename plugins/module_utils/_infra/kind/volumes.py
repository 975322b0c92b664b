# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give a running cluster the volume provisioner of this release, and the controllers of snapshots.

A node image that was built here brings the provisioner. Upstream's has local-path instead, whose volumes are tied to a node and can't be shared. It keeps
the volumes that it has made, and ours takes over the class for new ones.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.engine import APPLY, IMPORT, Engine

PROVISIONER, SNAPSHOTS = "volume-provisioner", "snapshots"
"""Names of the Deployments in kube-system."""
CLASS = "standard"
_TITLES = {PROVISIONER: "the volume provisioner", SNAPSHOTS: "the controller of snapshots"}
_OURS, _LOCAL_PATH = "slipway.platform/shared-folder", "rancher.io/local-path"
_DEFAULT = "storageclass.kubernetes.io/is-default-class"
_LOOK = "kubectl --namespace kube-system get deployments,storageclasses --output json"
# The provisioner of a class can't be changed. Volumes do not depend on their class.
_REPLACE = f"kubectl delete storageclass {CLASS} --ignore-not-found; {APPLY}"


@dataclass(frozen=True)
class Release:
    """A program of this release: its image, and the files with this image and with its manifest, which may be None in check mode."""

    image: str
    archive: Path | None
    manifest: Path | None


@dataclass(frozen=True)
class ProvisionerDrift:
    """The work to do, and its description. ``outdated``: names of Deployments. ``storage_class``: the object that replaces the class, or None."""

    differences: tuple[str, ...] = ()
    outdated: tuple[str, ...] = ()
    storage_class: Mapping[str, Any] | None = None


def look(engine: Engine, controller: str, wanted: Mapping[str, Release]) -> ProvisionerDrift:
    """Compare the cluster with the ``wanted`` Deployments. Raise ``CommandFailed`` if the API does not answer."""
    if not wanted:
        return ProvisionerDrift()
    items = read_json(engine.kubectl(controller, "reading the programs for volumes from the API", _LOOK), "the output of kubectl")["items"]
    images = {item["metadata"]["name"]: item["spec"]["template"]["spec"]["containers"][0]["image"] for item in items if item["kind"] == "Deployment"}
    classes = {item["metadata"]["name"]: item for item in items if item["kind"] == "StorageClass"}
    outdated = tuple(name for name, release in wanted.items() if images.get(name) != release.image)
    lines = tuple(f"{_TITLES[name]} is {images.get(name, 'missing')} instead of {wanted[name].image}" for name in outdated)
    provider = classes.get(CLASS, {}).get("provisioner")
    if PROVISIONER not in wanted or provider not in (None, _LOCAL_PATH):
        return ProvisionerDrift(lines, outdated)
    return ProvisionerDrift((*lines, f"the storage class {CLASS} belongs to {provider or 'nobody'} instead of {_OURS}"), outdated, _storage_class(classes))


def _storage_class(classes: Mapping[str, Any]) -> dict[str, Any]:
    """Return our class. It is the default, unless the cluster has chosen another."""
    other = any((item["metadata"].get("annotations") or {}).get(_DEFAULT) == "true" for name, item in classes.items() if name != CLASS)
    return {
        "apiVersion": "storage.k8s.io/v1",
        "kind": "StorageClass",
        "metadata": {"name": CLASS, "annotations": {_DEFAULT: json.dumps(not other)}},
        "provisioner": _OURS,
        "reclaimPolicy": "Delete",
        "volumeBindingMode": "WaitForFirstConsumer",
    }


def update(engine: Engine, controller: str, wanted: Mapping[str, Release], found: ProvisionerDrift) -> None:
    """Replace the outdated programs, which run on the control plane's node. Volumes in use are not touched."""
    for name in found.outdated:
        release = wanted[name]
        assert release.archive
        assert release.manifest
        engine.shell(controller, f"importing {_TITLES[name]}", IMPORT, release.image, deadline=300, stdin=release.archive.read_bytes())
        engine.kubectl(controller, f"updating {_TITLES[name]}", APPLY, deadline=120, stdin=release.manifest.read_bytes())
    if found.storage_class:
        engine.kubectl(controller, "replacing the storage class", _REPLACE, stdin=json.dumps(found.storage_class).encode())
