# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Secrets in the real Vault, with exactly the policy of the documentation."""

from __future__ import annotations

import json
import os
import random
import uuid
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.vault import settings
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets import stores
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.mirror import ensure, former
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store import store
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.ensure import Request, delivery, wanted
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import NAME, Stored, to_object
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.vault import Engine
from support import aws, kube_api, vault
from support.actions import run
from support.playbooks import HERE, ansible_playbook
from support.score import write
from support.tree import CHECKOUT
from support.vault_shop import SESSION, Shop

BINDING = {"name": "shop-db", "type": "servicebinding.io/postgresql", "values": {"host": "db"}, "generate": {"password": {}}}


def test_a_value_is_generated_once_and_outlives_the_cluster(shop: Shop) -> None:
    assert (shop.runs(check_mode=True)["changed"], shop.server.secrets(shop.path), shop.api.writes()) == (True, {}, [])
    first, values = shop.runs(), shop.delivered
    assert values == shop.in_vault
    assert values["session"]["value"] not in json.dumps(first)
    assert [shop.runs(check_mode=check)["changed"] for check in (True, False)] == [False, False]
    assert first.keys() == shop.local().keys()
    shop.lose_cluster()
    shop.runs()
    assert shop.delivered == values == shop.in_vault


def test_a_new_version_is_delivered_and_entries_of_others_stay(shop: Shop) -> None:
    before = shop.runs()["deliveries"][0]["version"]
    shop.write("session", value=12345, note={"by": "ada"})
    after = shop.runs([{"name": "session", "generate": {"value": {}}, "values": {"host": "a"}}])["deliveries"][0]["version"]
    assert before != after
    assert (shop.delivered["session"], shop.in_vault["session"]) == ({"value": "12345", "host": "a"}, {"value": 12345, "note": {"by": "ada"}, "host": "a"})


def test_runs_at_the_same_time_all_deliver_the_first_value(shop: Shop) -> None:
    names = [f"key-{number}" for number in range(5)]
    copies = tuple(delivery({"name": name, "secret": name, "namespace": "shop"}) for name in names)

    def one(number: int) -> Any:
        with kube_api.running() as api:
            (shop.folder / str(number)).mkdir()
            own = Shop(shop.server, api, shop.folder / str(number), shop.path)
            request = Request(tuple(wanted({"name": name}) for name in names), copies, "services")
            ensure.ensure(request, Engine(settings.read(own.settings)), own.client, lambda _state: {}, False)
            return own.delivered

    with ThreadPoolExecutor(4) as pool:
        assert list(pool.map(one, range(4))) == [shop.in_vault] * 4
    assert {shop.server.send("GET", f"secret/metadata/{shop.path}/{name}").json()["data"]["current_version"] for name in names} == {1}


def test_a_run_that_comes_second_takes_the_value_of_the_first(shop: Shop, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Engine, "note", lambda *_: shop.write("session", value="of the other run"))  # between reading and writing
    shop.runs()
    assert shop.delivered == shop.in_vault == {"session": {"value": "of the other run"}}


def test_a_shared_secret_is_found_without_the_cluster_and_its_first_service(shop: Shop) -> None:
    shop.runs([{"name": "a-key", "id": "key"}, {"name": "b-key", "id": "key"}])
    value = shop.delivered["a-key"]
    shop.lose_cluster()
    shop.runs([{"name": "b-key", "id": "key"}])
    assert (shop.delivered, shop.in_vault) == ({"b-key": value}, {"a-key": value})


@pytest.mark.parametrize("seed", range(5))
def test_moving_there_and_back_keeps_every_value_and_version(shop: Shop, seed: int) -> None:
    chance = random.Random(seed)

    def item(number: int) -> dict[str, Any]:
        text = "".join(chance.choices('aé\n"\\{}$ \t😀<&', k=12))
        (shop.folder / f"{number}.txt").write_text(f"x{text}x")
        (shop.folder / f"{number}.txt").chmod(0o600)
        forms = [{}, {"id": chance.choice("xy")}, {"generate": {"value": {"file": str(shop.folder / f"{number}.txt")}}}]
        return {"name": f"s{number}", **chance.choice([*forms, {"generate": {"key": {}}, "values": {"host": text}, "compose": {"uri": "${key|base64}"}}])}

    secrets = list(map(item, range(8)))
    shop.local([*secrets, {"name": "unasked"}])
    unasked, before = shop.delivered["unasked"], shop.local(secrets)["deliveries"]
    values = shop.delivered
    for file in shop.folder.glob("*.txt"):
        file.unlink()
    moved = shop.runs(secrets)
    assert (moved["deliveries"], moved["warnings"], shop.runs(secrets)["changed"]) == (before, [], False)
    assert shop.in_vault["unasked"] == unasked
    assert (shop.local(secrets)["deliveries"], shop.delivered) == (before, values)
    shop.lose_cluster()
    shop.runs(secrets)
    assert shop.delivered == values


def test_a_move_overwrites_no_other_value(shop: Shop) -> None:
    both = [{"name": "a-key"}, *SESSION]
    shop.local(both)
    shop.write("session", value="of another environment")
    assert "has another value than the cluster's store, so nothing has moved" in shop.refusal(both)
    assert shop.in_vault == {"session": {"value": "of another environment"}}


def test_an_emptied_vault_gets_the_values_that_run(shop: Shop) -> None:
    shop.runs()
    values = shop.delivered
    shop.server.send("DELETE", f"secret/metadata/{shop.path}/session")
    assert "gets the value that runs" in shop.runs()["warnings"][0]
    assert shop.delivered == shop.in_vault == values


def test_moving_from_aws_keeps_every_value_and_the_secret_of_the_pods(shop: Shop, monkeypatch: pytest.MonkeyPatch) -> None:
    saved = {"session": {"value": "from AWS", "extra": "too"}, "backups-0123": {"value": "password"}}
    shop.api.define("external-secrets.io", "ExternalSecret", "externalsecrets", True)
    store.ensure_namespace(shop.client, "shop", {})
    external = "/apis/external-secrets.io/v1/namespaces/shop/externalsecrets/session"
    shop.api.put(external, {"apiVersion": "external-secrets.io/v1", "kind": "ExternalSecret", "metadata": {"name": "session", "namespace": "shop"}})
    shop.api.put("/api/v1/namespaces/shop/secrets/session", to_object(Stored("shop", "session", "Opaque", saved["session"], labels={NAME: "session"})))
    with aws.running() as account:
        account.into(monkeypatch)
        for name, entries in saved.items():
            account.client("secretsmanager").create_secret(Name=f"slipway/prod/{name}", SecretString=json.dumps(entries))
        old = {"prefix": "slipway/prod", "region": aws.REGION, "names": ["session"]}
        assert "has no value of slipway/prod/lost" in shop.refusal(former=old | {"names": ["lost"]})
        assert stores.value(shop.store | {"former": old}, "backups-0123", print) == "password"
        account.log.clear()
        assert [shop.runs(former=old, check_mode=check)["changed"] for check in (True, False, False)] == [True, True, False]
        assert not [call for call in account.log if call.write]
    assert shop.api.objects[external]["metadata"]["finalizers"] == ["orphan"]
    shop.api.answer("PATCH", external, {"content-type": "application/merge-patch+json"}, {"metadata": {"finalizers": None}})  # as the garbage collector would
    assert (shop.in_vault, shop.delivered, external in shop.api.objects) == (saved, {"session": {"value": "from AWS"}}, False)
    assert {"propagationPolicy": "Orphan"} in shop.api.bodies
    assert not [line for line in shop.api.log if line.startswith("DELETE /api/v1")]


def test_vault_follows_the_bindings_of_the_cluster(shop: Shop) -> None:
    for change in ({}, {"values": {"host": "db", "password": "rotated"}, "generate": {}}):
        shop.local([BINDING | change])
        login = shop.delivered["shop-db"]
        assert run("vault_secrets", kubeconfig=shop.kubeconfig, vault=shop.settings, set="")["warnings"] == []  # as rotate.yml does
        assert login.items() < shop.in_vault["shop-db"].items()
        assert shop.delivered == {"shop-db": login}
    shop.write("shop-db", **shop.in_vault["shop-db"] | {"password": "by hand"})
    assert "rotate.yml" in shop.runs([])["warnings"][0]
    assert shop.in_vault["shop-db"]["password"] == "rotated"
    shop.write("other-db", password="of somebody else")
    shop.local([BINDING | {"name": "other-db"}])
    assert "is not Slipway's" in shop.refusal([])


def test_an_own_secret_is_found_before_the_move_and_set_over_a_deleted_version(shop: Shop) -> None:
    def missing() -> Any:
        found = run("own_secret_info", store=shop.store, secrets=[{"name": "key.own", "own": True}])
        return found["missing"], len(found["warnings"])

    assert missing() == (["key.own"], 0)
    shop.local([{"name": "key.own"}])
    assert missing() == ([], 0)
    shop.runs([])
    shop.server.send("DELETE", f"secret/data/{shop.path}/key.own")
    assert missing() == ([], 1), "unknown, not missing"
    (shop.folder / "value").write_text("new\n")
    assert [run("own_secret", check, store=shop.store, name="key.own", file=str(shop.folder / "value"))["changed"] for check in (True, False, False)] == [
        1,
        1,
        0,
    ]
    assert shop.in_vault == {"key.own": {"value": "new"}}
    assert "no service names it" in run("own_secret_info", store=shop.store, secrets=[], purpose="list")["lines"][1]
    assert [run("own_secret", check, store=shop.store, name="key.own", state="absent")["changed"] for check in (True, False, False)] == [1, 1, 0]
    assert (missing(), store.read(shop.client).store) == ((["key.own"], 0), {})
    shop.runs([])
    assert missing() == (["key.own"], 0)


def test_a_backup_returns_to_vault_and_the_newer_value_stays_a_version(shop: Shop) -> None:
    shop.runs([*SESSION, {"name": "lost"}])
    folder = Engine(settings.read(shop.settings))
    values, saved = shop.delivered, former.in_cluster(store.read(shop.client).store, folder)
    shop.write("session", value="newer")
    shop.server.send("DELETE", f"secret/metadata/{shop.path}/lost")
    assert list(ensure.put_back(folder, saved, over=False)) == []
    assert shop.in_vault == values | {"session": {"value": "newer"}}
    (warning,) = ensure.put_back(folder, saved, over=True)
    assert (shop.in_vault, "vault kv rollback -version=2" in warning) == (values, True)


def test_a_purge_needs_its_own_line_and_spares_the_secrets_of_others(shop: Shop, monkeypatch: pytest.MonkeyPatch) -> None:
    shop.runs()
    shop.write("theirs", value="stays")
    assert f"delete on secret/metadata/{shop.path}/session" in shop.refusal(state="absent")
    monkeypatch.setenv("VAULT_TOKEN", shop.server.token(shop.path, vault.TO_RUN + vault.TO_PURGE))
    assert [shop.runs(state="absent", check_mode=check)["changed"] for check in (True, False, False)] == [True, True, False]
    assert shop.server.secrets(shop.path) == {"theirs": {"value": "stays"}}


def test_deleted_secrets_can_be_brought_back(shop: Shop, monkeypatch: pytest.MonkeyPatch) -> None:
    shop.runs()
    monkeypatch.setenv("VAULT_TOKEN", shop.server.root)
    assert [shop.runs(state="deleted")["changed"] for _ in range(2)] == [True, False]
    assert "undelete -versions=1" in shop.refusal()
    shop.server.post(f"secret/undelete/{shop.path}/session", versions=[1])
    assert not shop.runs()["changed"]


@pytest.mark.skipif(os.geteuid() != 0, reason="the teardown of an embedded cluster needs root")
def test_only_a_teardown_with_purge_deletes_the_secrets(shop: Shop, monkeypatch: pytest.MonkeyPatch) -> None:
    shop.runs()
    monkeypatch.setenv("VAULT_TOKEN", shop.server.token(shop.path, vault.TO_RUN + vault.TO_PURGE))
    given = {"secrets_provider": "vault", "secrets_vault": shop.server.settings(), "slipway_backups": False, "slipway_state_dir": str(shop.folder / "state")}
    for purge, left in ((False, shop.in_vault), (True, {})):
        done = ansible_playbook("-i", "local", "teardown.yml", extra=given | {"slipway_environment": shop.path.partition("/")[2], "slipway_purge": purge})
        assert (done.returncode, shop.in_vault, "stay in Vault" in done.stdout) == (0, left, not purge), done.stdout[-3000:]


def test_a_rotation_gives_vault_the_logins_and_a_purge_deletes_them(shop: Shop, monkeypatch: pytest.MonkeyPatch) -> None:
    def play(file: str, **extra: Any) -> None:
        tasks = [{"ansible.builtin.import_tasks": str(CHECKOUT / "playbooks/tasks" / file)}]
        files = [str(CHECKOUT / "playbooks" / name) for name in ("vars.yml", "vars/teardown.yml")]
        path = shop.folder / "play.yml"
        path.write_text(json.dumps([{"hosts": "all", "gather_facts": False, "vars_files": files, "tasks": tasks}]))
        extra |= {"secrets_provider": "vault", "secrets_vault": shop.settings, "slipway_state_dir": str(shop.folder)}
        extra |= {"cluster_provider": "existing", "cluster_kubeconfig": shop.kubeconfig}
        done = ansible_playbook("-i", "local", path, "-vvvv", extra=extra, environ={"SLIPWAY_OUTPUT": "ansible"})
        assert (done.returncode, login["password"] in done.stdout) == (0, False), done.stdout[-3000:]

    monkeypatch.setenv("VAULT_TOKEN", shop.server.token(shop.path, vault.TO_RUN + vault.TO_PURGE))
    shop.local([BINDING])
    login = shop.delivered["shop-db"]
    play("operations/mirror_logins.yml")
    assert login.items() < shop.in_vault["shop-db"].items()
    play("teardown/mirrored.yml", slipway_purge=True)
    assert shop.in_vault == {}


def test_the_playbook_sets_a_value_without_a_cluster_and_the_role_delivers_it(shop: Shop, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Both at the highest verbosity. The secret ID is good for one login, so the tasks of a run must share its token."""
    role, planted = uuid.uuid4().hex, "planted {{ 7 * 7 }}"
    shop.server.post(f"auth/approle/role/{role}", token_policies=shop.server.policy(shop.path), token_no_default_policy=True, secret_id_num_uses=1)
    shop.more["login"] = {"method": "approle", "role": shop.server.send("GET", f"auth/approle/role/{role}/role-id").json()["data"]["role_id"]}
    monkeypatch.delenv("VAULT_TOKEN")

    def play(*arguments: Any, **extra: Any) -> None:
        secret_id = shop.server.post(f"auth/approle/role/{role}/secret-id")["data"]["secret_id"]
        extra |= {"secrets_provider": "vault", "secrets_vault": shop.settings, "promotion_signer": {"transit_key": "key", "vault": "{{ secrets_vault }}"}}
        done = ansible_playbook(*arguments, "-vvvv", "--diff", extra=extra, environ={"VAULT_SECRET_ID": secret_id, "SLIPWAY_OUTPUT": "ansible"})
        assert done.returncode == 0, done.stdout[-3000:]
        assert not [each for each in ("planted", secret_id, "hvs.", *(each["value"] for each in shop.in_vault.values())) if each in done.stdout]

    (tmp_path / "value").write_text(planted)
    score = "apiVersion: score.dev/v1b1\nmetadata: {name: shop, slipway: {secrets: [KEY, OTHER]}}\ncontainers: {web: {image: .}}\n"
    place = {"slipway_environment": f"v{role[:8]}", "slipway_state_dir": str(tmp_path / "state"), "slipway_services": [write(tmp_path / "shop", score)]}
    play("-i", "local", "playbooks/secret.yml", secret="KEY", file=str(tmp_path / "value"), **place)
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "roles": ["slipway.platform.secrets"]}]))
    asked = [each | {"deliver": {"service": "shop", "namespace": "shop"}} for each in ({"name": "shop-key.own", "own": True}, *SESSION)]
    play(*HERE, tmp_path / "play.yml", secrets_kubeconfig=shop.kubeconfig, secrets_wanted=asked)
    assert (shop.delivered, shop.delivered["shop-key.own"]) == (shop.in_vault, {"value": planted})
