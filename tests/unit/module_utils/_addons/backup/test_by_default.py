# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An environment saves its data, or says that it need not."""

from __future__ import annotations

from dataclasses import asdict
from typing import Any

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import declaration
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files import task as files_task
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results
from support.runs import PlaybookRun
from support.steps import brought_in
from support.tree import CHECKOUT

STORE = {"store": {"bucket": "shop", "region": "eu-west-1"}}


def score(kind: str, class_: str | None = None) -> dict[str, Any]:
    listed = {} if kind == "volume" else {kind: [{"service": "shop", "resource": "own", "class": class_}]}
    return {"resources": listed, "services": {"shop": {"resources": {"own": {"type": kind, "class": class_}}}}}


def refusal(cluster: str, given: object, found: dict[str, Any]) -> str:
    settings = Settings.read({"cluster_provider": cluster, "slipway_namespace": "shop", "slipway_backups": given}.get)
    assert not settings.mistyped
    return declaration.unsaved(Environment(settings, Results({}), found))


@pytest.mark.parametrize(("given", "saves"), [(None, True), ("", True), (True, True), (False, False), ("false", False)])
def test_the_embedded_cluster_saves_unless_it_is_told_not_to(given: object, saves: bool) -> None:
    assert bool(Settings.read({"cluster_provider": "kind", "slipway_backups": given}.get).slipway_backups) == saves


@pytest.mark.parametrize("cluster", ["existing", "eks"])
def test_another_cluster_with_data_needs_a_store_or_false(cluster: str) -> None:
    for found in (*map(score, ("postgres", "mysql", "s3", "volume")), score("redis", "persistent")):
        for given in (None, {}, True):
            assert "shop.own" in refusal(cluster, given, found)
        for given in (False, STORE):
            assert not refusal(cluster, given, found)
    for found in (score("redis"), score("amqp"), score("volume", "ephemeral")):
        assert not refusal(cluster, None, found)


@pytest.mark.parametrize(
    ("playbook", "given", "refuses"),
    [
        *((playbook, {}, True) for playbook in ("site", "provision", "promote")),
        ("deploy", {"ansible_check_mode": True}, True),
        *((playbook, {}, False) for playbook in ("build", "rollback", "rebuild", "dump")),
        ("promote", {"rollback": True}, False),
    ],
)
def test_only_a_run_that_adds_data_asks_for_backups(playbook: str, given: dict[str, Any], refuses: bool) -> None:
    unsaved = {"cluster_provider": "existing", "slipway_backups": {}, "__slipway_score": score("postgres")}
    assert PlaybookRun(playbook, **unsaved, **given).reaches("Refuse data and images without backups") is refuses


@pytest.mark.parametrize(
    ("keeper", "host", "waived", "refused"),
    [("2" * 12, "1" * 12, [], True), ("2" * 12, "1" * 12, ["prod"], False), ("2" * 12, "2" * 12, [], False), ("", "1" * 12, [], False)],
)
def test_the_images_outlive_the_account_if_the_data_does(keeper: str, host: str, waived: list[str], refused: bool) -> None:
    backups = {"store": {"bucket": "shop", "account": keeper}, "registry": {"host": f"{host}.dkr.ecr.eu-west-1.amazonaws.com"}}
    given = {"slipway_environment": "prod", "aws_account_id": "1" * 12, "slipway_backups": backups}
    environment = Environment(Settings.read((given | {"slipway_waivers": {"images_in_own_account": waived}}).get), Results({}))
    assert bool(declaration.unsaved(environment)) == refused


def test_named_credentials_reach_the_services_only_with_a_waiver() -> None:
    store = {"store": {"bucket": "shop", "endpoint": "https://s3.example.com", "credentials": "store"}}
    assert "shared_backup_credentials" in refusal("existing", store, score("volume"))
    assert not refusal("existing", store, score("postgres"))
    for namespace, refused in (("shop", True), ("tools", False)):
        claims = {"claims": [{"namespace": namespace, "claim": "files"}]}
        assert bool(refusal("existing", store | claims, {})) == refused


@pytest.mark.parametrize("failures", [None, [], ["shop-files has no backup yet"]])
@pytest.mark.parametrize("playbook", ["site.yml", "promote.yml"])
def test_a_run_ends_with_a_failure_if_a_first_backup_has_failed(failures, playbook):
    loader = DataLoader()
    path = CHECKOUT / "playbooks" / playbook
    last = loader.load_from_file(str(path))[-1]["tasks"][-1]
    while files := brought_in(path, last):
        last = loader.load_from_file(str(files[0]), trusted_as_template=True)[-1]
    registered = {} if failures is None else {"__backup_jobs": asdict(files_task.Result(failures=failures))}
    templar = Templar(loader, variables=registered)
    assert templar.evaluate_conditional(last["when"]) == bool(failures)
    if failures:
        assert failures[0] in templar.template(last["ansible.builtin.fail"]["msg"])
