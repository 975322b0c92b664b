# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parameters of a StorageClass are immutable, so only one with tags is replaced."""

import pytest
from support import actions, kube_api


@pytest.mark.slow
@pytest.mark.parametrize(("parameter", "is_replaced"), [("tagSpecification_1", True), ("type", False)])
def test_only_a_class_with_tags_is_replaced(tmp_path, parameter, is_replaced):
    head = {"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": {"name": "disks"}}
    with kube_api.running() as kube:
        where = {"kubeconfig": str(kube.kubeconfig(tmp_path)), "name": "storage", "namespace": "kube-system"}
        for value in ("team=a", "team=b"):
            wanted = head | {"provisioner": "ebs.csi.aws.com", "parameters": {parameter: value}}
            result = actions.run("k8s_apply", **where, definitions=[wanted])
        live = kube.objects["/apis/storage.k8s.io/v1/storageclasses/disks"]
    assert (not result.get("failed"), live["parameters"][parameter] == "team=b") == (is_replaced, is_replaced), result
