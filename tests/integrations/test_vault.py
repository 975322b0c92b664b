# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The samples move to the real Vault, run from it, and move back. The runs have exactly the policy of docs/environments/secret-stores.md."""

from __future__ import annotations

import json
import shutil
from contextlib import contextmanager

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import SECRET
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import from_object
from support import vault
from support.load import load
from support.tree import CHECKOUT

pytestmark = pytest.mark.in_order
PATH = "slipway/neighbours"
TAGS = ("site.yml", "--tags", "secrets,release")
OWN, GENERATED = "herald-api-key.own", "herald-session"


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    with vault.running(tmp_path_factory.mktemp("vault")) as made:
        yield made


@pytest.fixture(scope="module")
def local(world, tmp_path_factory):
    """Variables with which herald has a generated secret and an own one, both in the cluster's store."""
    folder = tmp_path_factory.mktemp("services")
    score = shutil.copytree(CHECKOUT / "examples/herald", folder / "herald") / "score.yaml"
    text = score.read_text().replace("  slipway:\n", "  slipway:\n    secrets: [API_KEY]\n", 1)
    score.write_text(text.replace("\nresources:\n", "\nresources:\n  session: {type: secret}\n", 1))
    (folder / "value").write_text("planted-first")
    hello = {"name": "hello", "source": "examples/hello", "replicas": 2, "autoscaling": False}
    given = {"slipway_services": [hello, {"name": "herald", "source": str(score.parent), "replicas": 2}]}
    try:
        world.succeed("playbooks/secret.yml", secret="API_KEY", file=str(folder / "value"), **given)
        world.succeed(*TAGS, **given)
        yield given
    finally:
        world.succeed(*TAGS)
        for name in (OWN, GENERATED):  # runs never delete a secret from the store
            world.client.delete(SECRET, "slipway-secrets", name)


@pytest.fixture(scope="module")
def on(server, local):
    """The release signs its statements with a key in Transit."""
    server.post("sys/mounts/transit", type="transit")
    server.post("transit/keys/slipway-prod", type="ecdsa-p256")
    token, signer = server.token(PATH, vault.TO_RUN + vault.TO_SIGN), {"name": "neighbours", "transit_key": "slipway-prod", "vault": "{{ secrets_vault }}"}
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("VAULT_TOKEN", token)
        yield local | {"secrets_provider": "vault", "secrets_vault": server.settings(path=PATH), "promotion_signer": signer}


def delivered(world):
    return {each.name: dict(each.data) for each in map(from_object, world.find("v1", "Secret", "hello", "slipway.platform/secret-set=services"))}


def templates(world):
    return {each["metadata"]["name"]: each["spec"]["template"] for each in world.find("apps/v1", "Deployment", "hello")}


def in_vault(server):
    found = server.secrets(PATH)
    return {name: {key: value for key, value in entries.items() if key != "_version"} for name, entries in found.items() if name != "_index"}


@contextmanager
def no_request_fails(world):
    """herald asks hello, which asks its database and its cache."""
    with load(world.result("release")["services"]["herald"]["url"], world.state / "tls/ca.crt", "--rate", "4", "--timeout", "60") as result:
        yield
    print(f"{result['requests']} requests, {result['failed']} failed")
    assert (result["requests"] > 0, result["failed"]) == (True, 0), result


def test_moving_keeps_every_value_and_restarts_nothing(world, server, on):
    values, pods = delivered(world), templates(world)
    assert values.keys() == {"hello-db", "hello-cache", "herald-api-key", GENERATED}
    shown = world.succeed("site.yml", "--tags", "secrets", "--check", "--diff", **on)
    assert (f"secret/{PATH}/{GENERATED}" in shown, server.secrets(PATH)) == (True, {})
    shown += world.succeed(*TAGS, "--diff", "-vvv", **on)
    assert (world.result("secrets")["provider"], delivered(world), templates(world)) == ("vault", values, pods)
    assert {OWN if name == "herald-api-key" else name: entries for name, entries in values.items()}.items() <= in_vault(server).items()
    shown += "".join(path.read_text(errors="replace") for path in world.state.rglob("*") if path.suffix in (".json", ".html") and path.is_file())
    assert not [name for name, entries in values.items() if (entries.get("password") or entries["value"]) in shown]
    assert "changed=0" in world.succeed("site.yml", "--tags", "secrets", **on)


def test_a_sealed_vault_stops_runs_and_no_service(world, server, on):
    values = delivered(world)
    with server.sealed(), no_request_fails(world):
        for arguments in (TAGS, ("playbooks/rotate.yml",)):
            done = world.run(*arguments, **on)
            assert (done.returncode, "is sealed" in done.stdout) == (2, True), done.stdout[-3000:]
    assert delivered(world) == values


def test_a_rotation_loses_no_request(world, server, on):
    before, pods = delivered(world), templates(world)
    server.post(f"secret/data/{PATH}/{GENERATED}", data={"value": "planted-second"}, options={"cas": 1})
    with no_request_fails(world):
        world.succeed("playbooks/rotate.yml", **on)
        assert in_vault(server)["hello-db"] == delivered(world)["hello-db"]
        world.succeed(*TAGS, **on)
    after = delivered(world)
    assert (after["hello-db"]["password"] != before["hello-db"]["password"], after[GENERATED]) == (True, {"value": "planted-second"})
    assert templates(world)["herald"] != pods["herald"]
    assert after[GENERATED]["value"] not in json.dumps(templates(world))


def test_moving_back_keeps_every_value(world, server, local):
    values = delivered(world)
    with server.sealed():
        world.succeed("site.yml", "--tags", "secrets", **local)
    assert (world.result("secrets")["provider"], delivered(world)) == ("local", values)
