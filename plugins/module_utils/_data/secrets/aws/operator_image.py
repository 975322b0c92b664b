# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the digest of the image that the External Secrets Operator runs."""

from __future__ import annotations

from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import DEPLOYMENT, POD, Object


@dataclass(frozen=True)
class Result:
    """``digest``: "" while no pod has pulled the image."""

    digest: str = ""
    changed: bool = False


def find(client: Client, namespace: str, name: str, image: str) -> Result:
    deployment = client.get(DEPLOYMENT, namespace, name)
    if deployment is None:
        return Result()
    for container in deployment["spec"]["template"]["spec"]["containers"]:
        tagged, _, digest = container["image"].partition("@")
        if tagged == image and digest:
            return Result(digest)
    selector = ",".join(f"{key}={value}" for key, value in deployment["spec"]["selector"]["matchLabels"].items())
    pulled = [_pulled(pod, image) for pod in client.find(POD, namespace, labels=selector)]
    return Result(next(filter(None, pulled), ""))


def _pulled(pod: Object, image: str) -> str:
    """Return "" also if the node knows the image only by another name: its digest may differ there."""
    names = {container["name"] for container in pod["spec"]["containers"] if container["image"] == image}
    for status in (pod.get("status") or {}).get("containerStatuses") or ():
        repository, _, digest = status.get("imageID", "").partition("@")
        if status["name"] in names and repository == image.rpartition(":")[0]:
            return str(digest)
    return ""
