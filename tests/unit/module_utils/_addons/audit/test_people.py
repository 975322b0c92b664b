# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Statements and waivers, and the files that an audit writes."""

from __future__ import annotations

import json
from datetime import timedelta
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit import people, task
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import State
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.result import Result
from ansible_collections.slipway.platform.plugins.module_utils._base import documented
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.public import pem
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat
from support.audit import NOW, Api, audited, careful, careless, thing
from support.kube_api import Fault, running
from support.playbooks import ansible_playbook
from support.signing import key
from support.tree import CHECKOUT

ADA = key("ada")
WAIVER = {"item": "resources", "owner": "ada", "reason": "it is replaced", "expires": "2026-12-24"}


def folder(path: Path, **more: Any) -> people.People:
    (path / "ada.pub").write_text(pem(ADA.public_key))
    (path / "ada.key").write_bytes(ADA._key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()))
    (path / people.FILE).write_text(json.dumps({"environment": "prod", "keys": {"ada": "ada.pub"}, **more}))
    return people.read(path, "prod", NOW.date())


def test_a_statement_counts_until_it_expires(tmp_path: Path) -> None:
    given = folder(tmp_path)
    (tmp_path / "on-call.json").write_bytes(people.signed(given, "on-call", "weekly turns", ADA, NOW, 30))
    found = [audited(careful(), given, NOW + timedelta(days=days))["on-call"] for days in (-1, 29, 30)]
    assert [one.state for one in found] == [State.UNKNOWN, State.ATTESTED, State.UNKNOWN]
    assert (found[1].at, found[1].facts[0].text) == (NOW, "ada states, until 2027-01-23: weekly turns")


def test_answers_of_the_first_release_open(tmp_path: Path) -> None:
    for name, text in json.loads((CHECKOUT / "tests/fixtures/stored/audit-1.json").read_text()).items():
        (tmp_path / name).write_text(text)
    later = NOW + timedelta(days=7)
    found = audited(careless(), people.read(tmp_path, "prod", later.date()), later)
    assert (found["on-call"].state, found["service-mesh"].state) == (State.ATTESTED, State.WAIVED)


def test_no_other_statement_counts(tmp_path: Path) -> None:
    given = folder(tmp_path)
    for envelope in (
        people.signed(given, "on-call", "yes", key("ada"), NOW, 30),
        people.signed(given, "approval", "yes", ADA, NOW, 30),
        people.signed(people.People(environment="stage"), "on-call", "yes", ADA, NOW, 30),
        people.signed(given, "on-call", "yes", ADA, NOW, 400),
        b"[]",
        b"\xff",
    ):
        (tmp_path / "on-call.json").write_bytes(envelope)
        found = audited(careful(), given)["on-call"]
        assert (found.state, found.facts[0].subject) == (State.UNKNOWN, "attestation on-call.json")


def test_a_statement_does_not_outweigh_a_fault(tmp_path: Path) -> None:
    given, api = folder(tmp_path), careful()
    (tmp_path / "backups.json").write_bytes(people.signed(given, "backups", "yes", ADA, NOW, 30))
    api.remove("Schedule")
    assert audited(api, given)["backups"].state is State.FAILED


def test_a_waiver_covers_its_objects_until_its_last_day(tmp_path: Path) -> None:
    assert audited(careless(), folder(tmp_path, waivers=[WAIVER]))["resources"].state is State.WAIVED
    assert audited(careless(), folder(tmp_path, waivers=[WAIVER]), NOW + timedelta(days=1))["resources"].state is State.FAILED
    some = audited(careless(), folder(tmp_path, waivers=[WAIVER | {"objects": ["Deployment shop/*"]}]))["resources"]
    assert [one.subject for one in some.facts if one.state is some.state is State.FAILED] == ["CronJob shop/report", "Pod shop/debug"]
    assert "covers nothing" in people.waived(audited(careful())["resources"], folder(tmp_path, waivers=[WAIVER]).waivers, NOW.date())[1][0]


@pytest.mark.parametrize(
    ("more", "said"),
    [
        ({"waivers": [WAIVER | {"item": "resource"}]}, "did you mean `resources`"),
        ({"waivers": [WAIVER | {"expires": "2999-01-01"}]}, "more than a year"),
        ({"waivers": [WAIVER | {"expires": "2027-02-30"}]}, "no day"),
        ({"waivers": [{"item": "rbac", "reason": "x", "expires": "2027-01-01"}]}, "owner"),
        ({"environment": "stage"}, "is not prod"),
        ({"keys": {"bob": "bob.pub"}}, "cannot be read"),
    ],
)
def test_wrong_answers_are_refused_with_their_place(tmp_path: Path, more: dict[str, Any], said: str) -> None:
    with pytest.raises(InvalidInput, match=rf"answers.yml:1:\d+: .*{said}"):
        folder(tmp_path, **more)


def test_the_last_waiver_and_the_last_key_can_be_removed(tmp_path: Path) -> None:
    (tmp_path / people.FILE).write_text("environment: prod\nkeys:\nwaivers:\n#  - item: rbac\n")
    assert audited(careless(), people.read(tmp_path, "prod", NOW.date()))["rbac"].state is State.FAILED


def run(api: Api, path: Path, check_mode: bool = False, **given: Any) -> tuple[Result, list[str]]:
    shown: list[str] = []
    with running(api):
        params = documented.defaults(documented.options("audit")) | {"kubeconfig": str(api.kubeconfig(path)), **given}
        return task.audit(params, check_mode, shown.append), shown


def test_all_outputs_agree_and_names_stay_text(tmp_path: Path) -> None:
    api, name = careless(), "<img src=x>{{ 7*7 }}\x1b[2J\uffff"
    api.add(thing("v1", "ConfigMap", "odd"))
    api.find("ConfigMap", "odd")["data"] = {name: "postgres://a:planted-value@db"}  # no request could store this key
    found, shown = run(api, tmp_path, namespaces=["shop"], directory=str(tmp_path / "out"))
    texts = {Path(path).suffix: Path(path).read_text() for path in found.files} | {"": "\n".join(shown)}
    assert not [kind for kind, text in texts.items() if "\x1b" in text or "planted-value" in text or "{{ 7*7 }}" not in text]
    assert "<img" not in texts[".html"]
    assert json.loads(texts[".json"])["answers"] == found.answers
    suite = ElementTree.fromstring(texts[".xml"])
    assert [len(suite.findall(f".//{tag}")) for tag in ("testcase", "failure", "error")] == [40, found.counts["failed"], found.counts["unknown"]]


def test_check_mode_writes_nothing(tmp_path: Path) -> None:
    assert run(careful(), tmp_path, True, directory=str(tmp_path / "out"))[0].namespaces == ["default", "shop", "tools", "velero"]
    assert not (tmp_path / "out").exists()


def test_wrong_input_and_an_unknown_user_are_errors(tmp_path: Path) -> None:
    with pytest.raises(InvalidInput, match=r"shopp does not exist.*did you mean `shop`"):
        run(careful(), tmp_path, namespaces=["shopp"])
    with pytest.raises(InvalidInput, match="name its inventory"):
        run(careful(), tmp_path, probes=["all"])
    (api := careful()).faults.append(Fault("GET", "/apis", 401))
    with pytest.raises(Denied, match="not accepted"):
        run(api, tmp_path)


@pytest.mark.slow
def test_the_playbooks_need_no_inventory(tmp_path: Path) -> None:
    folder(tmp_path)
    said = {"answers": str(tmp_path), "about": "on-call", "text": "weekly turns", "signer": "ada", "key": str(tmp_path / "ada.key")}
    signed = ansible_playbook("playbooks/attest.yml", extra=said)
    assert signed.returncode == 0, signed.stdout
    with running(careless()) as api:
        given = {"kubeconfig": str(api.kubeconfig(tmp_path)), "namespaces": "shop", "answers": str(tmp_path), "output": str(tmp_path)}
        done = ansible_playbook("playbooks/audit.yml", extra=given)
    assert done.returncode == 2, done.stdout
    assert "Deployment shop/web: has a single replica" in done.stdout
    assert json.loads((tmp_path / "audit.json").read_text())["answers"][16]["state"] == "attested"
