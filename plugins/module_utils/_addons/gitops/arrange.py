# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Arrange manifests as files: those of the namespace in the folder of the environment, and those of each service in a folder below it.

A file has all objects of a kind, so its name stays the same when the name of an object contains a hash. A commit then shows the change of a release.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import service_of

KUSTOMIZATION = "kustomization.yaml"


def arrange(manifests: Sequence[Object], shared: str = "", included: Sequence[str] = ()) -> dict[str, str]:
    """Return the files by their paths in the folder of the environment, without the first line that ``folder`` adds.

    ``shared``: a folder that gets the objects of no service, and builds them with the services.
    ``included``: further folders that the environment's kustomization builds.
    """
    owners: dict[str, list[Object]] = {}
    for manifest in manifests:
        owners.setdefault(service_of(manifest), []).append(manifest)
    common, services = by_kind(owners.pop("", [])), sorted(owners)
    loose = {} if shared else common
    files = folder(shared, common, [f"../{name}" for name in services]) if shared else {}
    files |= {name: documents(objects) for name, objects in loose.items()}
    files[KUSTOMIZATION] = including([*included, *sorted(loose), *([shared] if shared else services)])
    for name in services:
        files |= folder(name, by_kind(owners[name]))
    return dict(sorted(files.items()))


def service_at(path: str) -> str:
    """Return the service whose folder has a file, or "". ``path`` begins with the environment's folder."""
    _, name, *below = path.split("/")
    return name if below and not name.startswith("_") else ""


def by_kind(manifests: Iterable[Object]) -> dict[str, list[Object]]:
    """Return the objects by the names of their files."""
    files: dict[str, list[Object]] = {}
    for manifest in manifests:
        if manifest["kind"] == "Secret":
            why = "git keeps what it once had: refer to it by name"
            raise InvalidInput(f"Secret {manifest['metadata']['name']} can't be in the GitOps repository: {why}")
        files.setdefault(f"{manifest['kind'].lower()}.yaml", []).append(manifest)
    return files


def folder(name: str, files: Mapping[str, Sequence[Object]], included: Sequence[str] = ()) -> dict[str, str]:
    """Return the files of a folder, with their kustomization."""
    texts = {KUSTOMIZATION: including([*sorted(files), *included])} | {file: documents(files[file]) for file in files}
    return {f"{name}/{file}": text for file, text in texts.items()}


def documents(objects: Iterable[Mapping[str, Any]]) -> str:
    return "---\n".join(map(_yaml.portable, objects))


def including(resources: Sequence[str]) -> str:
    """Return the text of a kustomization."""
    return documents([{"apiVersion": "kustomize.config.k8s.io/v1beta1", "kind": "Kustomization", "resources": list(resources)}])
