# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pods that have work to finish keep their nodes, and no finished Job runs again for that."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import disruption
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.apply import apply
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import CRON_JOB, JOB, POD
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.plan import Request
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.temporary import TemporaryPod

SPARED = {"karpenter.sh/do-not-disrupt": "true"}
SPEC = {"restartPolicy": "Never", "containers": [{"name": "work", "image": "work"}]}
PLAIN_JOB = JOB.manifest("work", "default", spec={"template": {"metadata": {"labels": {"a": "b"}}, "spec": SPEC}})


def test_each_pod_and_job_that_is_created(client):
    assert client.create(POD, POD.manifest("work", "default", spec=SPEC))["metadata"]["annotations"] == SPARED
    assert client.create(JOB, PLAIN_JOB)["spec"]["template"]["metadata"]["annotations"] == SPARED


def test_the_runs_of_a_backup():
    cron_job = TemporaryPod("backup").manifest(CRON_JOB, spec={"jobTemplate": {"spec": PLAIN_JOB["spec"]}})
    assert cron_job["spec"]["jobTemplate"]["spec"]["template"]["metadata"]["annotations"] == SPARED


@pytest.mark.parametrize("has_failed", [False, True])
def test_a_job_from_before_the_annotation_runs_again_only_if_it_has_failed(api, client, has_failed):
    def bring(job):
        return apply(client, Request("work", "default", (job,), wait=False), lambda _: None).changed

    path = "/apis/batch/v1/namespaces/default/jobs/work"
    bring(PLAIN_JOB)
    if has_failed:
        api.objects[path]["status"] = {"conditions": [{"type": "Failed", "status": "True", "reason": "Evicted"}]}
    assert bring(disruption.spared(PLAIN_JOB)) == has_failed
    assert api.objects[path]["spec"]["template"]["metadata"].get("annotations") == (SPARED if has_failed else None)
