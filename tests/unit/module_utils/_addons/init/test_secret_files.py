# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``init`` writes the files that containers have from Secrets, and each container gets only its own."""

import random

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from support.application import DOCKERFILE, Application
from support.own_manifests import IMAGE, deployment, render, thing
from support.secret_readers import taking
from support.team_objects import service, text

KEYS = ("key.pem", "token")


def mounting(name, image, source, **mount):
    container = {"name": name, "image": image, "volumeMounts": [{"name": "keys", "mountPath": "/keys", **mount}]}
    return deployment(name, container, {"volumes": [{"name": "keys", **source}]})


def generated(dice, name):
    """Return a workload, and the Secret and key for each of its files."""
    image = IMAGE if name == "shop" else dice.choice([IMAGE, "acme/proxy:2"])
    secret, key = dice.choice(["one", "two"]), dice.choice(KEYS)
    chosen = {"items": [{"key": key, "path": "a/id"}]}
    source, mount, files = dice.choice(
        [
            ({"secret": {"secretName": secret}}, {}, {f"/keys/{each}": (secret, each) for each in KEYS}),
            ({"secret": {"secretName": secret, **chosen}}, {}, {"/keys/a/id": (secret, key)}),
            ({"secret": {"secretName": secret, **chosen}}, {"subPath": "a"}, {"/keys/id": (secret, key)}),
            ({"projected": {"sources": [{"secret": {"name": secret, **chosen}}]}}, {}, {"/keys/a/id": (secret, key)}),
            ({"secret": {"secretName": "unseen"}}, {"mountPath": "/id", "subPath": key}, {"/id": ("unseen", key)}),
        ],
    )
    return mounting(name, image, source, **mount), files


def adopted(tmp_path, *objects, options=()):
    files = {"Dockerfile": DOCKERFILE, "k8s/all.yaml": text(*objects, service())}
    return Application.of(tmp_path, files).init(*options)


@pytest.mark.parametrize("seed", [*range(3), *(pytest.param(each, marks=pytest.mark.slow) for each in range(3, 30))])
def test_each_container_gets_the_files_that_it_had(tmp_path, seed):
    dice = random.Random(seed)
    workloads = {name: generated(dice, name) for name in ("shop", "second", "third")}
    secrets = [thing("Secret", name, stringData=dict.fromkeys(KEYS, "")) for name in ("one", "two")]
    app = adopted(tmp_path, *(each for each, _ in workloads.values()), *secrets)
    assert "need more from its Secrets" not in app.said
    pairs = set()
    for each in render({"source": str(tmp_path / "shop")}).definitions:
        for container in labels.template(each)["spec"]["containers"] if each["kind"] == "Deployment" else ():
            given = {mount["mountPath"]: mount["name"] for mount in container["volumeMounts"] if "subPath" in mount}
            _, had = workloads[container["name"]]
            assert given.keys() == had.keys()
            pairs |= {(had[path], given[path]) for path in had}
    assert len(pairs) == len(dict(pairs)) == len(set(dict(pairs).values())) == app.said.count("secret set shop")


def test_a_file_and_a_variable_from_one_key_share_a_secret_unless_its_server_is_replaced(tmp_path):
    login = {"secret": {"secretName": "db", "items": [{"key": "password", "path": "password"}]}}
    main = mounting("shop", IMAGE, login)
    server = deployment("store", {"image": "postgres:17", "env": [taking("POSTGRES_PASSWORD", "db", "password")]})
    kept = adopted(tmp_path / "kept", main, server, options=["--keep", "store"]).score()["containers"]["shop"]
    assert kept["files"] == {"/keys/password": {"content": kept["variables"]["POSTGRES_PASSWORD"]}}
    app = adopted(tmp_path / "replaced", main, server)
    assert "files" not in app.score()["containers"]["shop"]
    assert "Secret/db was mounted at /keys/password" in app.said


@pytest.mark.parametrize("more", [{}, {"optional": True, "items": [{"key": "a", "path": "a"}]}])
def test_unknown_and_optional_files_are_a_question(tmp_path, more):
    app = adopted(tmp_path, mounting("shop", IMAGE, {"secret": {"secretName": "tls", **more}}))
    assert "files" not in app.score()["containers"]["shop"]
    assert "Secret/tls was mounted at /keys" in app.said
