# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hints name playbooks and inventories that exist where the run was started."""

from __future__ import annotations

import shlex
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started, with_options, with_verbs
from support.playbooks import ansible_playbook
from support.tree import CHECKOUT

VERIFY = shlex.quote(f"{CHECKOUT}/playbooks/verify.yml")
SETTINGS = """
all:
  hosts: {localhost: {ansible_connection: local}}
  vars: {slipway_environment: test, slipway_state_dir: /nonexistent, cluster_provider: kind}
"""


@pytest.mark.parametrize(
    ("folder", "inventories", "playbook", "command"),
    [
        (CHECKOUT, [CHECKOUT / "local"], "site", "site.yml -i local"),
        (CHECKOUT, [CHECKOUT / "local"], "verify", "playbooks/verify.yml -i local"),
        (CHECKOUT / "docs", ["one,two"], "verify", f"{VERIFY} -i one,two"),
        (CHECKOUT, [CHECKOUT / "a b", "/etc/hosts.yml"], "site", "site.yml -i 'a b' -i /etc/hosts.yml"),
        (CHECKOUT, [], "site", "site.yml"),
    ],
)
def test_in_a_checkout_playbooks_are_files(folder: Path, inventories: list[object], playbook: str, command: str) -> None:
    assert Started(folder, CHECKOUT, [str(each) for each in inventories]).ansible(playbook) == f"ansible-playbook {command}"


def test_settings_are_beside_the_inventory(tmp_path: Path) -> None:
    (tmp_path / "envs/prod").mkdir(parents=True)
    (tmp_path / "hosts.yml").touch()
    found = {name: Started(tmp_path, CHECKOUT, [str(tmp_path / name)]).settings() for name in ("envs/prod", "hosts.yml")}
    assert found == {"envs/prod": "envs/prod/group_vars/all.yml", "hosts.yml": "group_vars/all.yml"}
    assert Started(CHECKOUT, CHECKOUT, [str(CHECKOUT / "local")]).settings() == "inventories/local/group_vars/all.yml"


def test_where_the_collection_is_installed_playbooks_have_names(tmp_path: Path) -> None:
    installed = tmp_path / "installed/ansible_collections/slipway/platform"
    installed.mkdir(parents=True)
    for name in ("plugins", "playbooks", "roles", "meta"):
        (installed / name).symlink_to(CHECKOUT / name)
    project = tmp_path / "shop"
    (project / "envs").mkdir(parents=True)
    (project / "envs/test.yml").write_text(SETTINGS)
    (project / "ansible.cfg").touch()
    environ = {"ANSIBLE_CONFIG": str(project / "ansible.cfg"), "ANSIBLE_COLLECTIONS_PATH": str(tmp_path / "installed")}
    ended = ansible_playbook("slipway.platform.status", "-i", "envs/test.yml", environ=environ, folder=project)
    assert "ansible-playbook slipway.platform.site -i envs/test.yml" in " ".join(ended.stdout.split()), ended.stdout


def test_daily_commands_are_named_only_where_they_work(tmp_path: Path) -> None:
    (tmp_path / "inventories/dev").mkdir(parents=True)
    (tmp_path / "inventories/dev/hosts.yml").touch()
    (tmp_path / "dev").symlink_to("inventories/dev")
    assert Started(tmp_path, tmp_path, ["dev"]).cli_prefix() == ""
    (tmp_path / "slipway").touch()
    given = [["dev"], [f"{tmp_path}/inventories/dev/hosts.yml"], ["localhost,"], ["dev", "dev"], []]
    assert [Started(tmp_path, tmp_path, each).cli_prefix() for each in given] == ["./slipway dev", "./slipway dev", "", "", ""]


def test_a_hint_can_name_another_environment() -> None:
    prod = Started(CHECKOUT, CHECKOUT, [str(CHECKOUT / "prod")])
    assert prod.of("stage").command("verify", rollout=False) == "./slipway stage verify --no-rollout"
    assert prod.of("elsewhere").command("verify", rollout=False) == "ansible-playbook playbooks/verify.yml -i elsewhere -e rollout=false"


@pytest.mark.parametrize(
    ("message", "shown"),
    [
        ("it has no backup; run `backup.yml`", "it has no backup; run ./slipway prod backup"),
        ("Try `site.yml --tags observability` to see why", "Try ./slipway prod deploy --role observability to see why"),
        ("run `site.yml --tags postgres,charts`, then", "run ./slipway prod deploy --role postgres,charts, then"),
        ("no such point: `backup.yml -e list=true` shows them", "no such point: ./slipway prod points shows them"),
        ("run `playbooks/rollout.yml -e rollout=abort`.", "run ./slipway prod rollout abort."),
        ("`playbooks/status.yml` in doubt", "./slipway prod status in doubt"),
        ("run site.yml there, or run site.yml for the environment before", ""),
        ("run `verify.yml -i stage -e rollout=false`", ""),
        ("run `site.yml -e new_store=true`", "run ./slipway prod deploy --new-store"),
        ("run `site.yml -e other=true`", ""),
        ("run `scan.yml -e image=host/shop:v1`", ""),
        ("if it is lost, run restore.yml", ""),
        ("no run of site.yml has provisioned it; see `policy.yml`", ""),
        ("run: ansible-playbook site.yml -e checkout=true", ""),
    ],
)
def test_a_message_names_the_verb_only_where_it_surely_does_the_same(message: str, shown: str) -> None:
    assert (with_verbs(message, "./slipway prod"), with_verbs(message, "")) == (shown or message, message)


@pytest.mark.parametrize(
    ("playbook", "message", "shown"),
    [
        ("site", "release without one: add -e unsaved=true.", "release without one: add --no-restore-point."),
        ("promote", "without steps: -e rollout=full", "without steps: --rollout full"),
        ("rollout", "decide with -e rollout=full", "decide with ./slipway prod rollout full"),
        ("restore", "add -e to=..., or -e history=NAME; then", "add --to ..., or --history NAME; then"),
        ("promote", "add -e signer=<name> -e key=<the file>", "add --signer <name> --key <the file>"),
        ("site", "add -e provision=true", ""),
        ("site", "run: ansible-playbook site.yml -i prod -e checkout=true", ""),
        ("scan", "only for promote.yml -e signer=a", ""),
    ],
)
def test_a_variable_of_the_running_playbook_becomes_an_option(playbook, message, shown):
    assert with_options(message, "./slipway prod", playbook) == (shown or message)
    assert with_options(message, "", playbook) == message


def test_ship_names_the_verb_that_has_the_option():
    said = with_options("add -e unsaved=true", "./slipway prod", "promote", names_verb=True)
    assert said == "add --no-restore-point (an option of ./slipway prod promote)"


def test_advice_has_the_form_that_was_typed(tmp_path):
    (tmp_path / "inventories/dev").mkdir(parents=True)
    for name in ("inventories/dev/hosts.yml", "slipway", "promote.yml"):
        (tmp_path / name).touch()
    (tmp_path / "site.yml").write_text("- import_playbook: slipway.platform.site\n")
    place = (tmp_path, tmp_path / "ansible_collections/slipway/platform", ["inventories/dev"])
    typed = Started(*place, by_verb=False)
    assert Started(*place).command("site") == "./slipway dev deploy"
    assert typed.command("site") == "ansible-playbook site.yml -i inventories/dev"
    assert typed.command("promote") == "ansible-playbook slipway.platform.promote -i inventories/dev"
    advice = with_verbs("run `site.yml --tags postgres`", typed.cli_prefix(), typed.ansible)
    assert advice == "run ansible-playbook site.yml -i inventories/dev --tags postgres"
