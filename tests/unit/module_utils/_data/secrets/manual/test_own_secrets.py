# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Own secrets, from the first value without a cluster to the restart of their pods."""

from __future__ import annotations

import json
import random
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import documented
from ansible_collections.slipway.platform.plugins.module_utils._base.document import dotenv
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.apply import apply
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.connect import connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import SECRET_VERSIONS
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.plan import Request
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.aws import ensure as in_aws
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.aws import options as aws_options
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.aws.store import InAws
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.manual import task, value
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store import ensure, store
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.content import FromFile
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import Delivery, SecretSpec
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.stores import Saved
from support import kube_api
from support.aws_core import account
from support.kube_api import KubeApi

NAME = "shop-jwt-secret.own"
PLANTED = "planted {{ pa55word }} ${x}"


def item(service: str, alias: str) -> dict[str, Any]:
    resource = alias.lower().replace("_", "-")
    return {"name": f"{service}-{resource}.own", "own": True, "alias": alias, "deliver": {"service": service, "secret": f"{service}-{resource}"}}


ITEMS = [item("shop", "JWT_SECRET"), item("shop", "MAIL"), item("blog", "MAIL")]


@pytest.fixture
def api() -> Iterator[KubeApi]:
    with kube_api.running() as server:
        yield server


def place(folder: Path, kubeconfig: Path | str = "") -> dict[str, Any]:
    return {"provider": "local", "waiting_dir": str(folder / "waiting"), "namespace": "slipway-secrets", "kubeconfig": str(kubeconfig)}


def look(where: dict[str, Any], **more: Any) -> task.Info:
    given = {"store": where, "secrets": ITEMS, "planned": [], "service": "", "alias": None, "cli_prefix": "./slipway local", "playbook": "play"}
    given |= {"purpose": "set", "services": ["shop", "blog"], "namespace": "default", "unknown": ""}
    return task.own_secret_info(given | more, False, print)


def put(where: dict[str, Any], text: str, check: bool = False) -> task.Set:
    file = Path(where["waiting_dir"]).with_name("value")
    file.write_text(text)
    return own_secret(where, check, name=NAME, file=str(file))


def own_secret(where: dict[str, Any], check: bool = False, **given: Any) -> task.Set:
    return task.own_secret({"store": where, "name": None, "file": None, "state": "present", "secrets": None, "service": ""} | given, check, print)


def imports(where: dict[str, Any], text: str, service: str = "") -> task.Set:
    file = Path(where["waiting_dir"]).with_name("dotenv")
    file.touch(0o600)
    file.write_bytes(text.encode())
    return own_secret(where, secrets=ITEMS, file=str(file), service=service)


def deliver(client: Client, folder: Path) -> str:
    """Do what the role does, and return the version of the copy."""
    wanted = SecretSpec(NAME, generate={"value": FromFile(folder / "waiting" / NAME)})
    return ensure.ensure(ensure.Request((wanted,), (Delivery(NAME, "default", "shop-jwt-secret"),), "services"), client, False).deliveries[0]["version"]


@pytest.mark.parametrize("text", [PLANTED, "two\nlines\n"])
def test_a_value_waits_for_the_first_cluster(tmp_path: Path, api: KubeApi, text: str) -> None:
    where, client = place(tmp_path), Client(connect(api.kubeconfig(tmp_path)))
    assert put(where, text, check=True).changed
    assert "  next:  ./slipway local secret set shop JWT_SECRET" in look(where).report
    assert [(each.changed, each.waits) for each in (put(where, text), put(where, text))] == [(True, True), (False, True)]
    assert (tmp_path / "waiting" / NAME).stat().st_mode & 0o077 == 0
    assert look(where).missing == ["blog-mail.own", "shop-mail.own"]
    deliver(client, tmp_path)
    assert store.read(client).store[NAME].data == {"value": text}


def test_a_new_value_replaces_a_waiting_one_and_restarts_its_users_once(tmp_path: Path, api: KubeApi) -> None:
    where, client = place(tmp_path, api.kubeconfig(tmp_path)), Client(connect(api.kubeconfig(tmp_path)))

    def release(version: str) -> None:
        template = {"metadata": {"annotations": {SECRET_VERSIONS: f"shop-db=1,shop-jwt-secret={version}"}}}
        metadata = {"name": "shop", "labels": {"app.kubernetes.io/managed-by": "slipway"}}
        manifest = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata, "spec": {"replicas": 0, "template": template}}
        apply(client, Request("shop", "default", (kube_api.whole(manifest),), wait=False), print)

    def restart() -> list[str]:
        return task.own_secret_restart(
            {"kubeconfig": where["kubeconfig"], "namespace": "default", "name": "other.own", "others": [NAME], "timeout": 60}, False, print
        ).restarted

    put(place(tmp_path), "old")
    release(deliver(client, tmp_path))
    live = api.objects["/apis/apps/v1/namespaces/default/deployments/shop"]
    live["status"] = {"observedGeneration": 99}
    assert restart() == []
    assert "planted" not in repr(put(where, PLANTED))
    version = deliver(client, tmp_path)
    assert store.read(client).store[NAME].data == {"value": PLANTED}
    assert (restart(), restart(), put(where, PLANTED).changed) == (["shop"], [], False)
    assert f"shop-db=1,shop-jwt-secret={version}" in json.dumps(api.objects)
    with pytest.raises(Conflict, match="the pods of shop use JWT_SECRET of shop"):
        look(where, alias="JWT_SECRET", purpose="unset")
    release("of-a-rollback")


def test_secrets_manager_needs_no_cluster(monkeypatch: pytest.MonkeyPatch) -> None:
    def work(aws: Aws, request: Any, check: bool) -> Any:
        there = InAws(aws, "slipway/prod", "", {"team": "a"})
        assert there.having([NAME]) == set()
        assert [there.put(NAME, text, False) for text in ("old", PLANTED, PLANTED)] == [True, True, False]
        assert there.having([NAME, "other"]) == {NAME}
        there.put("old.own", "old", False)
        assert there.names() == {NAME, "old.own"}
        saved = Saved((), there.export([NAME]), "", ())
        assert [there.retire(re.compile(names), False) for names in ("old", r"old\.own")] == [False, True]
        there.put(NAME, "newer", False)
        there.put_back(saved, over=False)
        assert (there.get(NAME), there.get("old.own")) == ("newer", "old")
        there.put_back(saved, over=True)
        assert there.export([]) == saved.exported
        assert [there.remove("old.own", check) for check in (True, False, False)] == [True, True, False]
        assert (there.names(), there.having(["old.own"])) == ({NAME}, set())
        return in_aws.ensure(aws, request, check)

    with account(monkeypatch, documented.options("secretsmanager_secret"), aws_options.request, work) as found:
        wanted = {"name": f"slipway/prod/{NAME}", "generate": {"value": {"file": "/absent"}}}
        assert not found.run(secrets=[wanted], tags={"team": "a"}, only_own=True).changed  # as the role calls it
        assert json.loads(found.client("secretsmanager").get_secret_value(SecretId=f"slipway/prod/{NAME}")["SecretString"]) == {"value": PLANTED}


def test_a_store_that_cannot_be_asked_gives_a_warning(tmp_path: Path) -> None:
    found = look(place(tmp_path, tmp_path / "absent"))
    assert (found.missing, len(found.warnings)) == ([], 1)


def test_a_file_of_the_inventory_counts_as_well(tmp_path: Path) -> None:
    found = look(place(tmp_path), secrets=[{"name": "mongo", "file": "/absent"}, {"name": "session"}, ITEMS[1]], cli_prefix="")
    assert found.report.splitlines()[1:] == [
        "  next:  play -e service=shop -e secret=MAIL -e file=<file with the value>",
        "  next:  write the value of mongo into /absent, with mode 0600",
    ]


def test_a_secret_of_the_next_promotion_is_delivered_while_others_are_missing(tmp_path: Path) -> None:
    found = look(place(tmp_path), secrets=[{"name": "session"}], planned=ITEMS, alias="jwt-secret")
    assert (found.chosen, found.deliverable) == ({"name": NAME, "title": "JWT_SECRET of shop"}, [{"name": "session"}, ITEMS[0]])


@pytest.mark.parametrize(("alias", "expected"), [("MAIL", "blog and shop each have"), ("JWT_SECRT", "did you mean JWT_SECRET?"), (PLANTED, "first add it")])
def test_a_name_must_mean_one_secret(tmp_path: Path, alias: str, expected: str) -> None:
    with pytest.raises(InvalidInput, match=expected) as caught:
        look(place(tmp_path), alias=alias)
    assert "planted" not in caught.value.message


@pytest.mark.parametrize(("content", "expected"), [(b" a \r\n", " a "), (b"\xef\xbb\xbfa", "a"), (b"a\nb\n", "a\nb\n")])
def test_only_a_single_line_loses_its_end(tmp_path: Path, content: bytes, expected: str) -> None:
    (tmp_path / "value").write_bytes(content)
    assert value.read(tmp_path / "value") == expected


@pytest.mark.parametrize(("content", "expected"), [(b"\n", "empty"), (b"\xff", "base64"), (b"a\0", "base64"), (b'"' * 40_000, "more than")], ids=range(4))
def test_a_value_that_no_variable_can_have_is_refused(tmp_path: Path, content: bytes, expected: str) -> None:
    (tmp_path / "value").write_bytes(content)
    with pytest.raises(InvalidInput, match=expected):
        value.read(tmp_path / "value")


def test_an_import_stores_each_value_as_it_was_written(tmp_path: Path) -> None:
    chance, where = random.Random(48), place(tmp_path)
    for _ in range(40):
        first, second = ("x" + "".join(chance.choices(["\n", "\r", "'", '"', "\\", "$A", "${", " #", "é", "=", "{{"], k=5)) for _ in range(2))
        done = imports(where, "PORT=$UNSET\n" + dotenv.written({"JWT_SECRET": first, "MAIL": second}).decode(), "shop")
        assert [(tmp_path / "waiting" / name).read_bytes().decode() for name in (NAME, "shop-mail.own")] == [f"{first}\n", f"{second}\n"]
    assert (done.warnings, [each["title"] for each in done.secrets]) == (
        ["not imported, because shop does not list them under `secrets`: PORT"],
        ["JWT_SECRET of shop", "MAIL of shop"],
    )
    assert [imports(where, "export JWT_SECRET=a\r\n").changed for _ in range(2)] == [True, False]


def test_each_kind_of_line_end_gives_the_same_values_and_line_numbers() -> None:
    rows = ["# first", "A=1 # one", "", "export B='x\ny'", 'C="z" # three', "A=$$"]
    for chance in map(random.Random, range(30)):
        ends = [chance.choice(["\n", "\r\n", "\r"]) for _ in rows]
        ends[2] = ends[1]  # CR and then LF would be one line end
        text = "".join(f"{row}\n".replace("\n", end) for row, end in zip(rows, ends, strict=True))
        found = dotenv.secrets(chance.choice([text, text.rstrip()]), "f", lambda _: True)
        assert (found.variables, [each.line for each in found.doubts]) == ({"A": "$", "B": "x\ny", "C": "z"}, [7, 7])
    assert dotenv.secrets("A='x\ry'\n", "f", lambda _: True).variables == {"A": "x\ry"}


@pytest.mark.parametrize(
    ("written", "said"),
    [
        ("planted$$planted", "two dollar signs.*single quotes"),
        ('"planted$$"', "two dollar signs"),
        ("x$planted", "replaced as a variable"),
        ("${planted2:-planted}", "replaced as a variable"),
        ('"C:\\tplanted"', "control character"),
        ("planted\t# planted", "like a comment.*write a space"),
        ("\t#planted", "like a comment"),
        ("'planted$$ $planted\\t\t# x'", ""),
        ('"planted\\n\\\\t\\$x"\t# comment', ""),
        ("planted#\\t$ # costs $$", ""),
    ],
)
def test_an_import_warns_of_a_value_that_may_not_be_meant(tmp_path: Path, written: str, said: str) -> None:
    *warnings, _ = imports(place(tmp_path), f"planted=$$\t# no secret\nJWT_SECRET={written}\n").warnings
    assert [bool(re.search(f":2:1: JWT_SECRET: .*{said}", each)) for each in warnings] == [True] * bool(said)
    assert "planted" not in "".join(warnings).replace(str(tmp_path), "")


def test_an_import_names_both_lines_of_a_name_that_is_set_twice(tmp_path: Path) -> None:
    (warning,) = imports(place(tmp_path), "JWT_SECRET=a$$\r\rJWT_SECRET=b\r").warnings
    assert ":3:1: JWT_SECRET: is also set in line 1" in warning
    assert (tmp_path / "waiting" / NAME).read_text() == "b\n"


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("JWT_SECRET=planted\nMAIL=planted", "blog and shop each have"),
        ("JWT_SECRET=-----BEGIN KEY-----\nplanted\nplanted=\n", "dotenv:2.*sets no variable"),
        ("JWT_SECRET=pa$planted", "for a dollar sign"),
        ('JWT_SECRET="planted', "quotes are not closed"),
        ("JWT_SECRET=", "JWT_SECRET: the value is empty"),
        ("JWT_SECRET=planted\njwt-secret=planted2", "another value"),
        ("OTHER=planted", "sets no own secret.*JWT_SECRET, MAIL"),
    ],
)
def test_an_import_with_a_mistake_stores_nothing_and_quotes_no_value(tmp_path: Path, text: str, said: str) -> None:
    with pytest.raises(InvalidInput, match=said) as caught:
        imports(place(tmp_path), text)
    assert ("planted" in f"{caught.value.message}{caught.value.facts}", (tmp_path / "waiting").exists()) == (False, False)


def test_a_secret_that_has_left_its_service_is_listed_and_can_be_unset(tmp_path: Path, api: KubeApi) -> None:
    where = place(tmp_path, api.kubeconfig(tmp_path))
    put(where, PLANTED)
    imports(place(tmp_path), "MAIL=planted", "blog")
    assert [" ".join(line.split()) for line in look(where, secrets=ITEMS[1:], purpose="list").lines[1:]] == [
        "blog MAIL set, waits on this machine",
        "shop MAIL NO VALUE",
        f"- {NAME} set, but no service names it",
    ]
    chosen = [look(where, secrets=[], purpose="unset", alias=alias).chosen.get("name") for alias in ("JWT_SECRET", NAME, "SECRET")]
    assert chosen == [NAME, NAME, None]
    assert look(where, purpose="unset", alias="JWT_SECRET").deliverable == ITEMS[2:]
    assert [own_secret(where, check, name=NAME, state="absent").changed for check in (True, False, False)] == [True, True, False]
    assert own_secret(where, name="blog-mail.own", state="absent").changed
    assert look(where).missing == ["blog-mail.own", NAME, "shop-mail.own"]


@pytest.mark.parametrize("purpose", ["list", "unset"])
def test_a_cluster_that_cannot_be_asked_is_not_an_empty_one(tmp_path: Path, purpose: str) -> None:
    with pytest.raises(Unreachable, match="no answer"):
        look(place(tmp_path), purpose=purpose, alias="JWT_SECRET", unknown="no answer")
