# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Releases lead into the mesh and out of it. After each request to the API, no pod may be refused."""

from __future__ import annotations

import random
from contextlib import suppress

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Rejected
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import mesh, plan
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import release
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout import task
from support import kube_api, score
from support.rollout import SCORE, Stopped, Town, Users

pytestmark = pytest.mark.slow

ROLLING = SCORE.replace("strategy: canary, seconds: 60, requests: 100", "strategy: rolling")
TAKEN = {"ambient.istio.io/redirection": "enabled"}


class Meshed(Town):
    """Istio takes each pod that asks for it, unless it is ``down``. ``faults``: the moments at which a call would have failed."""

    down = False

    def __post_init__(self):
        super().__post_init__()
        for kind in (mesh.AUTHENTICATION, mesh.AUTHORIZATION):
            self.api.define(kind.group, kind.kind, kind.plural, namespaced=True)
        self.faults, answer = [], self.api.answer

        def watched(method, target, *more):
            answered = answer(method, target, *more)
            if method != "GET":
                self._collect()
                self.faults += [f"{method} {target}: {fault}" for fault in self._faults()]
            return answered

        self.api.answer = watched

    def live(self, *kinds):
        return [each for each in list(self.api.objects.values()) if each["kind"] in kinds]

    @property
    def policies(self):
        return self.live("PeerAuthentication", "AuthorizationPolicy")

    def pod(self, namespace, name, account, inside, labels=None, spec=None):
        metadata = {"name": name, "namespace": namespace, "labels": labels or {}, "annotations": TAKEN if inside else {}}
        status = {"podIP": "10.0.0.1", "conditions": [{"type": "Ready", "status": "True"}]}
        made = {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec or {"serviceAccountName": account}, "status": status}
        self.api.put(f"/api/v1/namespaces/{namespace}/pods/{name}", made)

    def _pod(self, api, deployment):
        pods = deployment["spec"]["template"]
        self.pod("hello", f"{deployment['metadata']['name']}-1", "", mesh.labelled(pods) and not self.down, pods["metadata"]["labels"], pods["spec"])

    def _collect(self):
        if not any(each["metadata"]["name"] == "shop-next" for each in self.live("Deployment")):
            self.api.objects.pop("/api/v1/namespaces/hello/pods/shop-next-1", None)

    def _faults(self):
        pods, networks = self.live("Pod"), {each["metadata"]["name"]: str(each["spec"]) for each in self.live("NetworkPolicy")}
        allowing = self.live("AuthorizationPolicy")
        wide_open = not allowing or any(each["spec"].get("rules") == [{}] for each in allowing)
        inside = [pod["metadata"]["name"].removesuffix("-1") for pod in pods if mesh.captured(pod) and pod["metadata"]["namespace"] == "hello"]
        serving = [name for name in inside if name in ("shop", "till") or self.weight]
        if serving and (not wide_open or any(map(mesh.refuses, self.policies))):
            yield from (f"{pod['metadata']['name']} is refused" for pod in pods if not mesh.captured(pod))
            if not wide_open and not any("hello/till" in str(each["spec"]) for each in allowing):
                yield "no policy admits till"
        yield from (f"the tunnel to {name} is closed" for name in serving if "15008" not in networks.get(name, ""))


@pytest.fixture
def town(tmp_path):
    with kube_api.running() as api:
        made = Meshed(api, tmp_path / "access")
        made.folder.mkdir()
        made.pod("ingress", "gateway", "gateway", inside=True)
        yield made


@pytest.fixture
def go(town, tmp_path, monkeypatch):
    """Release shop and till, which calls it, inside the mesh or outside."""

    def run(inside, text=ROLLING):
        till = ROLLING.replace("name: shop", "name: till") + "  shop: {type: service}\n"
        services = [score.write(tmp_path / "shop", text), score.write(tmp_path / "till", till)]
        wanted = {"mode": "strict", "members": {"ingress": "gateway"}} if inside else None
        rendered, client = score.render(services, images=score.images("shop", "till"), bindings=[], secrets=[], mesh=wanted), town.client()
        monkeypatch.setattr(task.Client, "open", lambda _kubeconfig: client)
        monkeypatch.setattr(task, "_world", lambda *_: town.world(client))
        options = {"src": [], "secret_files": [], "timeout": 30, "force": False, "word": None, "by": "", "patience": 3000, "monitoring": {}, "ca_file": None}
        options |= {"kubeconfig": str(town.api.kubeconfig(town.folder)), "name": "hello", "namespace": "hello", "load_balancer": {}}
        return task.rollout(options | {"definitions": rendered.definitions, "strategies": rendered.strategies}, False, lambda line: None)

    return run


def arrived(town, inside):
    assert town.faults == []
    assert {mesh.labelled(mesh.template(each)) for each in town.live("Deployment")} == {inside}
    assert mesh.is_closed(town.policies) if inside else not town.policies


@pytest.mark.parametrize("seed", range(6))
def test_any_order_of_joins_leaves_and_kills_refuses_nobody(town, go, seed):
    chance, text = random.Random(seed), (ROLLING, SCORE)[seed % 2]
    go(seed % 3 == 0, text)
    for _ in range(3):
        town.left = chance.randrange(20, 400)
        with suppress(Stopped):
            go(chance.random() < 0.5, text)
        town.left, inside = None, chance.random() < 0.5
        go(inside, text)
        arrived(town, inside)
    assert not go(inside, text).changed


@pytest.mark.parametrize("inside", [True, False])
def test_a_rollback_leads_to_the_other_side(town, go, inside):
    go(inside)
    go(not inside)
    release.release(town.client(), release.Request(plan.Request("hello", "hello", ()), revision="previous"), lambda line: None)
    arrived(town, inside)


@pytest.mark.parametrize("inside", [True, False])
def test_a_canary_that_fails_on_the_other_side_returns(town, go, inside):
    go(inside, SCORE)
    town.users = Users(failed=0.5)
    with pytest.raises(Rejected):
        go(not inside, SCORE)
    arrived(town, inside)


@pytest.mark.parametrize(("namespace", "account", "advice"), [("ingress", "gateway", "run `site.yml`"), ("hello", "till", "when it has ended")])
def test_a_caller_outside_keeps_the_gate_open_until_a_later_run(town, go, namespace, account, advice):
    go(False)
    town.pod(namespace, "late", account, inside=False)
    assert [f"{namespace}/late" in each and advice in each for each in go(True).warnings] == [True]
    assert not go(True).changed
    del town.api.objects[f"/api/v1/namespaces/{namespace}/pods/late"]
    assert go(True).warnings == []
    arrived(town, True)


def test_a_mesh_that_takes_no_pods_is_named(town, go):
    town.down = True
    assert "Istio has not taken it" in go(True).warnings[0]
