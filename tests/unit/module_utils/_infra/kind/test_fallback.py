# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A new cluster gives up a node image that nobody has named. No other cluster ever loses its nodes."""

from __future__ import annotations

import itertools
import json
import random
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, Denied, NotReady
from ansible_collections.slipway.platform.plugins.module_utils._clients import podman
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import cluster, config, node_image, record, work
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.model import Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.plan import record_of
from support.playbooks import HERE, ansible_playbook
from support.tree import CHECKOUT

PULLED = f"docker.io/kindest/node@sha256:{'0' * 64}"
UPSTREAM = PULLED.replace("@", ":v1.36.4@")
STEPS = ("_create", "repair", "update_volumes", "wait", "check_network")


class Killed(BaseException):
    pass


class World:
    """Stands in for podman, and for the steps inside the nodes."""

    def __init__(self, folder, monkeypatch):
        (folder / "audit.yaml").write_text("kind: Policy")
        self.state, self.containers, self.errors, self.creations = folder / "state", {}, {}, 0
        nodes = (config.Node("control-plane", "", {}),)
        subnets = ("10.244.0.0/16", "10.96.0.0/16")
        wanted = config.Cluster("c", PULLED, nodes, (), 16443, *subnets, self.state, self.state / "volumes", "v2")
        paths = (folder / "kind", folder / "kubectl", folder / "kubeconfig")
        self.request = Request("present", wanted, *paths, None, (), folder / "audit.yaml", folder, 1, has_fallback=True)
        for name in (*STEPS, "update_pod_network"):
            monkeypatch.setattr(work.Work, name, lambda _work, *_, name=name, **__: self.step(name))

    def step(self, name):
        if name == "_create":
            self.creations += 1
            self.containers = dict.fromkeys(self.request.cluster.node_names, "running")
        if name in self.errors:
            raise self.errors[name]
        if name == "_create":
            self.request.kubeconfig.write_text("kind: Config")
            self.state.mkdir(exist_ok=True)
            record.write(self.state, record_of(self.request))
        return ()

    def nodes_for_sure(self, *_):
        return dict(self.containers)

    def network_exists(self, _name):
        return True

    def processes(self, _name):
        return {}

    def bridge(self, _name):
        return "podman1"

    def remove(self, _names):
        self.containers = {}

    def converge(self, **errors):
        self.errors = errors
        return cluster.converge(self.request, print, engine=self)

    def next_image(self, wanted):
        files = CHECKOUT / "roles/kind/files"
        request = node_image.Request(files, "v1.36.8", "bookworm", wanted, self.state / "cache", UPSTREAM, self.state)
        return node_image.inspect_only(request, print, answers=lambda _: True)


@pytest.fixture
def world(tmp_path, monkeypatch):
    monkeypatch.setattr(podman, "detect", lambda: SimpleNamespace(raise_limits=True))
    monkeypatch.setattr(node_image, "_no_packages", str)
    monkeypatch.setattr(work.Work, "_export", lambda self: self._request.kubeconfig.write_text("kind: Config"))
    return World(tmp_path, monkeypatch)


@pytest.mark.parametrize(("step", "error"), list(itertools.product(STEPS, (CommandFailed, NotReady))))
def test_a_new_cluster_gives_the_image_up_once(world, step, error):
    result = world.converge(**{step: error("the kubelet ends")})
    assert (result.image_failed, world.containers) == (True, {})
    assert "the kubelet ends" in result.warnings[0]
    assert "the kubelet ends" in (world.state / "create.log").read_text()
    assert (world.converge().image_failed, world.creations) == (True, 1)


@pytest.mark.parametrize(("wanted", "origin"), [("quickest", "packages"), ("", "build")])
def test_the_next_image_is_ours_and_says_why(world, wanted, origin):
    first = world.next_image(wanted)
    assert (first.image, first.has_fallback) == (PULLED, True)
    world.converge(wait=NotReady("no DNS"))
    second = world.next_image(wanted)
    assert (second.origin, second.has_fallback) == (origin, False)
    assert "did not come up with upstream's node image" in second.note


def test_the_image_is_not_blamed_for_the_firewall(world):
    with pytest.raises(Denied):
        world.converge(check_network=Denied("the firewall drops the packets between the nodes"))
    assert (world.converge().image_failed, world.creations) == (False, 1)


def test_a_named_image_is_never_replaced(world):
    world.request = replace(world.request, has_fallback=world.next_image(PULLED).has_fallback)
    with pytest.raises(NotReady):
        world.converge(wait=NotReady("no DNS"))
    assert world.containers


@pytest.mark.parametrize("seed", range(20))
def test_nodes_stay_once_they_were_ready_or_have_volumes(world, seed):
    chance, is_used = random.Random(seed), False
    for event in chance.choices(("killed", "ready", "volume", "damaged record"), k=3):
        if event == "killed":
            with pytest.raises(Killed):
                world.converge(**{chance.choice(STEPS[1:]): Killed()})
        elif event == "ready":
            is_used = not world.converge().image_failed
        elif event == "volume":
            (world.state / "volumes/data").mkdir(parents=True, exist_ok=True)
            is_used = True
        elif world.containers:
            (world.state / "record.json").write_text("{")
    if is_used:
        with pytest.raises(NotReady):
            world.converge(wait=NotReady("no DNS"))
    else:
        assert world.converge(wait=NotReady("no DNS")).image_failed
    assert bool(world.containers) == is_used


STAND_INS = """
from dataclasses import replace
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import cluster, node_image
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import first_start

def ensure(request, _progress):
    is_ours = first_start.has_failed(request.cluster, "upstream")
    image, origin = ("ours", "packages") if is_ours else ("upstream", "pulled")
    return node_image.Result(image, origin, "/kind", "/kubectl", has_fallback=not is_ours)

def converge(request, _progress):
    if request.has_fallback:
        first_start.begin(request.cluster.state, request.cluster.image)
        first_start.fail(request.cluster.state)
    plan = cluster._by_the_record(request)
    return replace(plan, image_failed=request.has_fallback, kubernetes_version=request.cluster.image)

class FilterModule:
    def filters(self):
        node_image.ensure, cluster.converge = ensure, converge
        return {}
"""


def test_the_role_goes_on_with_the_other_image(tmp_path):
    (tmp_path / "filter_plugins").mkdir()
    (tmp_path / "filter_plugins/stand_ins.py").write_text(STAND_INS)
    given = {"kind_name": "c", "kind_directory": str(tmp_path / "kind"), "kind_kubeconfig": str(tmp_path / "config")}
    check = {"assert": {"that": ["kind_result.node_image == 'packages'", "kind_result.kubernetes_version == 'ours'"]}}
    play = {"hosts": "all", "gather_facts": False, "roles": ["slipway.platform.kind"], "tasks": [check]}
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    own = {name: str(tmp_path) for name in ("XDG_CACHE_HOME", "XDG_DATA_HOME")}
    done = ansible_playbook(*HERE, tmp_path / "play.yml", extra=given, environ=own)
    assert done.returncode == 0, done.stdout
