# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A workload gains and loses its autoscaler while it runs."""

from __future__ import annotations

import copy
import random

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.apply import apply
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.objects import flatten
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.plan import Request
from support.kube_api import whole

WORKLOAD = "/apis/apps/v1/namespaces/x/deployments/d"
SCALER = "/apis/autoscaling/v2/namespaces/x/horizontalpodautoscalers/d"
AUTOSCALER = {
    "apiVersion": "autoscaling/v2",
    "kind": "HorizontalPodAutoscaler",
    "metadata": {"name": "d", "namespace": "x"},
    "spec": {"scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "d"}, "minReplicas": 2, "maxReplicas": 6},
}


def bring(client, replicas, **options):
    """Apply the workload with this number of pods, or with an autoscaler for None."""
    workload = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "d"}, "spec": {"paused": False}}
    workload["spec"] |= {"replicas": replicas} if replicas else {}
    return apply(
        client, Request("s", "x", tuple(flatten([whole(workload)] if replicas else [whole(workload), AUTOSCALER])), wait=False, **options), lambda line: None
    )


def pods(api):
    return api.objects[WORKLOAD]["spec"].get("replicas", 1)


def scale(api, replicas, manager="kube-controller-manager"):
    api.put(WORKLOAD, api.objects[WORKLOAD] | {"spec": api.objects[WORKLOAD]["spec"] | {"replicas": replicas}}, manager)


@pytest.mark.parametrize("seed", [0, *(pytest.param(seed, marks=pytest.mark.slow) for seed in (1, 2, 3))])
def test_no_sequence_of_switches_loses_pods(api, client, seed):
    chance, seen = random.Random(seed), []
    bring(client, chance.choice([None, 3]))
    api.on_write = lambda api, path, live: seen.append(pods(api))
    for _ in range(15):
        if SCALER in api.objects and chance.random() < 0.5:
            scale(api, chance.randint(2, 6))
        before, replicas, stored = pods(api), chance.choice([None, None, 2, 3, 4]), copy.deepcopy(api.objects)
        seen.clear()
        bring(client, replicas, check=True)
        assert api.objects == stored
        if chance.random() < 0.3:  # as the steps of a rollout do
            bring(client, replicas, prune=False)
        bring(client, replicas)
        assert (pods(api), SCALER in api.objects) == (replicas or before, replicas is None)
        assert set(seen) <= {before, replicas}
        assert not bring(client, replicas).changed


def test_check_mode_shows_that_the_pods_stay(client):
    bring(client, 3)
    assert all("replicas: 3" in each["after"] for each in bring(client, None, check=True).diff if "replicas: 3" in each["before"])


def test_the_autoscaler_is_gone_before_the_number_is_set(api, client):
    bring(client, None)
    scale(api, 5)
    scalers = []
    api.on_write = lambda api, path, live: path == WORKLOAD and scalers.append(SCALER in api.objects)
    done = bring(client, 2)
    assert scalers == [False]
    assert {each["kind"]: each["action"] for each in done.objects} == {"Deployment": "updated", "HorizontalPodAutoscaler": "deleted"}


@pytest.mark.parametrize("manager", ["kubectl", "kube-controller-manager"])
def test_a_number_of_a_person_or_of_a_foreign_autoscaler_is_not_taken(api, client, manager):
    bring(client, 2)
    if manager != "kubectl":
        api.put(SCALER, AUTOSCALER)
    scale(api, 5, manager)
    with pytest.raises(Conflict, match=f"belong to {manager}"):
        bring(client, 2)
    assert pods(api) == 5
