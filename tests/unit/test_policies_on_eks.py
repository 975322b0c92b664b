# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every call to a Service that a generated NetworkPolicy permits in Kubernetes is permitted on EKS, too."""

from __future__ import annotations

import json
import random

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill import sandbox
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files import claims
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files import manifests as jobs
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.flagger.flagger_settings import FlaggerSettings
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.flagger.objects import carry
from ansible_collections.slipway.platform.plugins.module_utils._data.servers.manifests import manifests
from ansible_collections.slipway.platform.plugins.module_utils._data.servers.model import Instance
from ansible_collections.slipway.platform.plugins.module_utils._data.servers.task import describe
from ansible_collections.slipway.platform.plugins.module_utils._data.servers.types import SERVERS
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.compose import Share, compose
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.service_info import gather
from support.eks_policies import calls, under_flagger
from support.environments import Environment
from support.roles import variable
from support.score import POSTGRES, REDIS, images, render, write

NAMES = ("shop", "till", "stock")
PORTS = {"admin": {"port": 9000}, "direct": {"port": 8080}, "stats": {"port": 8125, "protocol": "UDP"}}


def service(folder, name, ports=None, resources=None, **slipway):
    score = {
        "apiVersion": "score.dev/v1b1",
        "metadata": {"name": name, "slipway": slipway},
        "service": {"ports": {"web": {"port": 80, "targetPort": 8080}, **(ports or {})}},
        "containers": {"main": {"image": "."}},
        "resources": {"route": {"type": "route", "params": {"host": f"{name}.org", "path": "/", "port": "web"}}},
    }
    score["resources"] |= resources or {}
    return write(folder / name, json.dumps(score))


@pytest.mark.parametrize("seed", range(15))
def test_services_reach_each_other(tmp_path, seed):
    dice, items = random.Random(seed), []
    ports = {name: dict(dice.sample(sorted(PORTS.items()), dice.randint(0, 2))) for name in NAMES}
    asked = {}
    for number, name in enumerate(NAMES):
        chosen = {other: dice.choice(["web", *ports[other]]) for other in NAMES[:number]}
        asked |= {(name, other, PORTS.get(port, {"port": 80})["port"]): True for other, port in chosen.items()}
        resources = {other: {"type": "service", "params": {"port": port}} for other, port in chosen.items()}
        more = dice.choice([{}, {"processes": {"worker": {"args": ["work"]}}}])
        asked |= {(f"{name}-worker", name, each["port"]): True for each in ports[name].values() if more}
        items.append(service(tmp_path, name, ports[name], resources, rollout={"strategy": "canary"}, **more))
    mesh = dice.choice([{}, {"mesh": {"mode": "strict"}}])
    plain = render(items, images=images(*NAMES), bindings=[], secrets=[], **mesh).definitions
    assert asked.items() <= calls(plain).items()
    assert asked.items() <= calls(compose(plain, plain, dict.fromkeys(NAMES, Share(10, 1)))).items()
    carried = carry(plain, gather(items, "hello", "example.com", tmp_path, []).services, FlaggerSettings()).manifests
    found = calls(under_flagger(carried))
    assert asked.items() <= found.items()
    assert all(found.get((f"{caller}-primary", *called), True) for caller, *called in asked)


@pytest.mark.slow
@pytest.mark.parametrize("kind", SERVERS)
def test_a_service_its_copy_in_a_drill_and_the_backup_reach_its_server(tmp_path, kind):
    built = {"images": {name: {"reference": name} for name in SERVERS[kind]}}
    environment = Environment("local", __slipway_score={"resources": {kind: []}})
    said = json.loads(json.dumps(environment.task(kind, "resource_server", **{f"__{kind}_image": built})))
    servers, instance = describe(said), Instance("shop", "data", "hello")
    objects = manifests(servers, {instance: "1"}, {instance: instance})
    binding = REDIS["bindings"][0] | {"service": "shop", "resource": "data", "type": kind}
    result = {"namespace": servers.namespace, "port": servers.port, "pod_labels": variable(kind, f"__{kind}_labels")}
    result |= {"bindings": [binding]}
    item = service(tmp_path, "shop", resources={"data": {"type": kind}})
    own = render([item], images=images("shop"), bindings=[REDIS | result], secrets=[]).definitions
    closed = sandbox.policy() | {"metadata": {"name": "closed", "namespace": servers.namespace}}
    assert calls([*objects, *own, closed]) == {(name, instance.name, servers.port): True for name in ("shop", "closed")}
    for server in claims.users([each for each in objects if each["kind"] == "StatefulSet"], instance.name):
        source = jobs.Source({"method": kind}, {}, server=(server.labels, servers.port))
        saving = jobs.needed(jobs.Work("backup", servers.namespace, "shop-data", source, {"step": "save"}, "image"))
        assert calls([*objects, *saving]) == {("backup", instance.name, servers.port): True}


@pytest.mark.slow
def test_a_service_reaches_postgres(tmp_path):
    built = {"images": {name: {"reference": name} for name in ("postgres", "postgres-exporter")}}
    objects = variable("postgres", "__postgres_objects", __postgres_version={"major": 17}, __postgres_image=built)
    result = {"pod_labels": variable("postgres", "__postgres_labels")}
    item = service(tmp_path, "hello", resources={"db": {"type": "postgres"}})
    own = render([item], images=images("hello"), bindings=[POSTGRES | result], secrets=[]).definitions
    assert calls([*objects, *own]) == {("hello", "postgres", 5432): True}


def test_a_peer_with_more_labels_than_the_service_is_found(tmp_path):
    items = [service(tmp_path, "shop"), service(tmp_path, "till", resources={"shop": {"type": "service"}})]
    plain = render(items, images=images("shop", "till"), bindings=[], secrets=[]).definitions
    shop = next(each for each in plain if each["kind"] == "Service" and each["metadata"]["name"] == "shop")
    shop["spec"]["selector"].popitem()
    assert calls(plain) == {("till", "shop", 80): False}
