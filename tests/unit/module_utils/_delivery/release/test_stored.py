# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Releases and ApplySets as version 1 wrote them (tests/fixtures/stored): three releases of ``web`` in ``x``, the last of them taken back."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import plan
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.objects import flatten
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import release
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from support import stored
from support.kube_api import KubeApi

SECRETS = "/api/v1/namespaces/x/secrets"
MEMBERS = ("/apis/apps/v1/namespaces/x/deployments/web", "/api/v1/namespaces/stage/configmaps/beside")


@pytest.fixture(autouse=True)
def _cluster(api: KubeApi) -> None:
    stored.cluster(api, "cluster-1.json")
    api.on_write = _ready


def _ready(api: KubeApi, path: str, live: dict[str, Any]) -> None:
    if live["kind"] == "Job":
        live["status"] = {"conditions": [{"type": "Complete", "status": "True"}]}
    if live["kind"] == "Deployment":
        counts = dict.fromkeys(("replicas", "updatedReplicas", "readyReplicas", "availableReplicas"), 1)
        live["status"] = {"observedGeneration": live["metadata"]["generation"], **counts}


def go(client: Client, *manifests: dict[str, Any], revision: str = "") -> release.Result:
    return release.release(client, release.Request(plan.Request("web", "x", tuple(flatten(manifests))), revision=revision), lambda line: None)


def test_every_revision_opens(client: Client) -> None:
    found = history.read(client, "x", "web")
    assert [(one.number, one.status, one.restores) for one in found] == [(1, "superseded", 0), (2, "superseded", 0), (3, "failed", 0), (4, "deployed", 1)]
    assert [one.digest for one in found] == [history.digest_of(one.manifests) for one in found]
    images = [next(m for m in one.manifests if m["kind"] == "Deployment")["spec"]["template"]["spec"]["containers"][0]["image"] for one in found]
    assert images == ["one", "two", "bad", "one"]


def test_the_same_release_is_no_new_one_and_a_later_one_follows(api: KubeApi, client: Client) -> None:
    api.put("/apis/batch/v1/namespaces/x/jobs/migrate", {"apiVersion": "batch/v1", "kind": "Job"})  # its stored manifest alone has no container
    manifests = history.read(client, "x", "web")[3].manifests
    assert go(client, *manifests).revision == 4
    assert go(client, *history.read(client, "x", "web")[1].manifests).revision == 5
    assert go(client, revision="previous").restores == 1


def test_a_release_of_that_time_is_gone_back_to(client: Client) -> None:
    result = go(client, revision="2")
    assert (result.revision, result.restores) == (5, 2)


def test_what_leaves_the_set_is_found(api: KubeApi, client: Client) -> None:
    assert set(MEMBERS) <= api.objects.keys()
    go(client, {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "x"}})
    assert set(MEMBERS).isdisjoint(api.objects)


def test_what_a_newer_release_wrote_is_left_alone(api: KubeApi, client: Client) -> None:
    api.objects[f"{SECRETS}/applyset-web"]["metadata"]["annotations"]["applyset.kubernetes.io/tooling"] = "slipway/v2"
    with pytest.raises(Conflict, match="Secret x/applyset-web: this was written by a newer release"):
        go(client, *history.read(client, "x", "web")[3].manifests)
    api.objects[f"{SECRETS}/release-web-v2"]["type"] = "slipway.platform/release.v3"
    with pytest.raises(Conflict, match="Secret x/release-web-v2: this was written by a newer release"):
        go(client, revision="previous")
    assert api.writes() == []
