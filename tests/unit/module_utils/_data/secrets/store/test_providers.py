# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of stores: a row and a ``Folder`` are all that a new one needs."""

from __future__ import annotations

import random
import sys
from collections.abc import Mapping
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.collection import PACKAGE
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets import stores
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.mirror.folder import Action, Folder, Secret
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store import store
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import to_object
from support import kube_api
from support.actions import run
from support.roles import variable
from support.tree import CHECKOUT, load_yaml


class Memory(Folder):
    def __init__(self, kept: dict[str, Secret]) -> None:
        super().__init__("memory", "this test")
        self.kept = kept

    def title(self, name: str) -> str:
        return name

    def advice(self, action: Action, name: str, version: int = 0) -> str:
        return f"{action} {name}"

    def read(self, name: str, also_gone: bool = False) -> Secret:
        return self.kept.get(name, Secret())

    def write(self, name: str, data: Mapping[str, Any], seen: int) -> int:
        self.kept[name] = Secret(seen + 1, data)
        return seen + 1

    def delete(self, name: str, for_good: bool) -> None:
        del self.kept[name]


def test_the_role_offers_every_store() -> None:
    options = load_yaml(CHECKOUT / "roles/secrets/meta/argument_specs.yml")["argument_specs"]["main"]["options"]
    assert options["secrets_provider"]["choices"] == list(stores.PROVIDERS)


def test_the_role_finds_the_settings_of_any_store_without_a_further_input() -> None:
    """The default of such an input would show as a change of settings in every environment's next plan."""
    for name in ("vault", "memory"):
        given = {"secrets_provider": name, f"secrets_{name}": {"address": name}}
        assert variable("secrets", "__secrets_settings", **given) == {"address": name}


def test_every_row_names_code_that_exists() -> None:
    for row in stores.PROVIDERS.values():
        assert callable(stores.load(row.store))
        assert not row.mirrored or issubclass(stores.load(row.folder), Folder)


def test_only_a_mirrored_store_can_be_mirrored() -> None:
    for name in ("local", "nothing"):
        result = run("secret_mirror", kubeconfig="none", provider=name, settings={})
        assert result["msg"].startswith("provider: write vault")


def test_a_new_store_delivers_and_comes_back_from_a_backup(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    kept, chance = dict[str, Secret](), random.Random(50)
    monkeypatch.setitem(sys.modules, f"{PACKAGE}.memory", SimpleNamespace(Memory=Memory, read=lambda *_: kept))
    row = stores.Provider("Memory", folder="memory:Memory", settings="memory")
    monkeypatch.setitem(stores.PROVIDERS, "memory", row)
    values = {f"key-{number}": chance.randbytes(12).hex() for number in range(3)}
    with kube_api.running() as api:
        place = {"provider": "memory", "settings": {}, "kubeconfig": str(api.kubeconfig(tmp_path))}
        client = Client.open(api.kubeconfig(tmp_path))
        new = stores.of({**place, "prefix": "", "namespace": "slipway-secrets"}, print)
        assert all(new.put(name, value, False) for name, value in values.items())
        asked = [{"name": name} for name in (*values, "generated")]
        deliveries = [{**each, "secret": each["name"], "namespace": "shop"} for each in asked]
        runs = [run("secret_mirror", **place, secrets=asked, deliveries=deliveries) for _ in range(2)]
        assert [each["changed"] for each in runs] == [True, False]
        values["generated"] = kept["generated"].entries["value"]
        state = store.read(client, "default")
        assert {copy.name: copy.data["value"] for copy in state.copies.values()} == values

        run("secret_mirror", **place, state="absent")
        assert kept == {}
        saved = stores.Saved(list(map(to_object, state.store.values())), {}, "", ())
        assert list(new.put_back(saved, over=False)) == []
        assert {name: kept[name].entries["value"] for name in values} == values
