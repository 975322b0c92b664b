# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A tag is pinned to the digest that its first pod has pulled, and stays so."""

from __future__ import annotations

import pytest
from support import kube_api
from support.actions import run

NAME, PULLED, PINNED = "registry.test/operator", "sha256:" + "1" * 64, "sha256:" + "2" * 64


@pytest.mark.parametrize(
    ("image", "image_id", "digest"),
    [
        (f"{NAME}:v2", "", ""),
        (f"{NAME}:v2", f"{NAME}@{PULLED}", PULLED),
        (f"{NAME}:v2", f"mirror.test/operator@{PULLED}", ""),
        (f"{NAME}:v2@{PINNED}", f"{NAME}@{PULLED}", PINNED),
        (f"{NAME}:v1", f"{NAME}@{PULLED}", ""),
        (f"{NAME}:v1@{PINNED}", f"{NAME}@{PINNED}", ""),
    ],
)
def test_the_digest_belongs_to_the_tag(tmp_path, image, image_id, digest):
    labels, place = {"app": "operator"}, {"name": "operator", "namespace": "default"}
    pod = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "main", "image": image}]}}
    deployment = {"metadata": place, "spec": {"selector": {"matchLabels": labels}, "template": pod}}
    status = {"containerStatuses": [{"name": "main", "imageID": image_id}]}
    with kube_api.running() as api:
        deployment |= {"apiVersion": "apps/v1", "kind": "Deployment"}
        api.put("/apis/apps/v1/namespaces/default/deployments/operator", deployment)
        live = pod | {"apiVersion": "v1", "kind": "Pod", "metadata": place | {"labels": labels}, "status": status}
        api.put("/api/v1/namespaces/default/pods/operator", live)
        found = run("operator_image_info", kubeconfig=str(api.kubeconfig(tmp_path)), image=f"{NAME}:v2", **place)
    assert found["digest"] == digest
