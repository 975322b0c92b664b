# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Temporary pods run on the nodes of the workload for which they work."""

from types import SimpleNamespace

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files import manifests
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.temporary import TemporaryPod
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import network

OF_NODES = {"nodeAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": []}}
PLACEMENT = {"nodeSelector": {"pool": "shop"}, "tolerations": [{"key": "shop"}], "affinity": OF_NODES}


def test_the_pods_of_a_verification_get_the_nodes_of_the_service():
    created = []
    client = SimpleNamespace(create=lambda _kind, pod: created.append(pod))
    cluster = SimpleNamespace(client=client, wait=lambda *_: True)
    template = PLACEMENT | {"affinity": OF_NODES | {"podAntiAffinity": {"of": "the service's pods"}}}
    network.start_idle(cluster, template, "tools", [TemporaryPod("free", "verify"), TemporaryPod("outside", "verify")])
    assert [{key: pod["spec"][key] for key in PLACEMENT} for pod in created] == [PLACEMENT] * 2


def test_a_job_of_a_drill_gets_its_placement():
    job = TemporaryPod("prove", "drill", placement=PLACEMENT).manifest(manifests.JOB, spec={"template": {"spec": {}}})
    assert labels.template(job)["spec"] == PLACEMENT
