# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings in a plan: every change shows, no secret does, and the machine makes no difference."""

import json
import random

import pytest
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret
from support.playbooks import ansible_playbook, without_private_names
from support.tree import CHECKOUT

SECRET = "hunter2-of-the-test"
PLAY = """
- hosts: all
  gather_facts: false
  tasks:
    - ansible.builtin.copy: {content: "{{ lookup('slipway.platform.infrastructure') | to_json }}", dest: "{{ out }}/{{ inventory_hostname }}", mode: "0600"}
"""
COMMON = """
ansible_connection: local
slipway_environment: prod
slipway_project_dir: "{{ inventory_dir }}"
size: db.t4g.small
postgres_instance_class: "{{ size }}"
postgres_ca_file: "{{ inventory_dir }}/ca.crt"
registry_auth_file: %(root)s/auth.json
slipway_secrets: [{name: mail, file: %(root)s/mail}]
observability_receivers: [{name: chat, url: "https://chat.example/{{ inline }}"}, {name: more, url: "{{ lookup('env', 'HOOK') }}"}]
slipway_charts:
  - name: cache
    chart: charts/cache
    values: {a: "{{ in_file }}", b: "{{ inline }}", password: %(secret)s, c: "db://me:%(secret)s@db", d: "{{ inventory_dir }}"}
"""


def encrypted(text):
    return VaultLib().encrypt(text, VaultSecret(b"password")).decode()


def inline(text):
    return "inline: !vault |\n" + "".join(f"  {line}\n" for line in encrypted(text).splitlines())


def settings(root, vaulted, hosts, environ=None):
    """Return the settings of each host, whose variables are the common ones with its own."""
    for folder in ("group_vars/all", "host_vars", "out", "charts/cache"):
        (root / folder).mkdir(parents=True)
    files = {"group_vars/all/common.yml": COMMON % {"root": root, "secret": SECRET}, "password": "password", "play.yml": PLAY, "charts/cache/Chart.yaml": "a"}
    files |= {"hosts": "\n".join(hosts), **vaulted, **{f"host_vars/{name}.yml": text for name, text in hosts.items()}}
    for name, text in files.items():
        (root / name).write_text(text)
    arguments = ("-i", root / "hosts", root / "play.yml", "--vault-password-file", root / "password")
    done = ansible_playbook(*arguments, extra={"out": str(root / "out")}, environ={"HOOK": f"{SECRET}{root}", "USER": root.name, **(environ or {})})
    assert done.returncode == 0, done.stdout
    return {name: (root / "out" / name).read_text() for name in hosts}


def changed_inputs(chance, count):
    """Change a random input of a role that provisions, each in an inventory of its own."""
    roles = ("eks", "kind", "ingress", "postgres", "redis", "mysql", "secrets", "observability", "registry")
    specs = [yaml.safe_load((CHECKOUT / f"roles/{role}/meta/argument_specs.yml").read_text())["argument_specs"]["main"]["options"] for role in roles]
    inputs = sorted((name, option["type"]) for spec in specs for name, option in spec.items() if option["type"] in ("int", "bool", "list", "dict"))
    values = {"int": 77, "bool": False, "list": ["other"], "dict": {"a.b": {"c": 1}}}
    return {name: json.dumps({name: values[kind]}) for name, kind in chance.sample(inputs, count)}


@pytest.mark.slow
def test_settings_differ_with_every_change_and_with_nothing_else(tmp_path):
    vaulted = {"group_vars/all/inline.yml": inline(SECRET), "group_vars/all/vault.yml": encrypted(f"in_file: {SECRET}")}
    changes = {"same": "{}", "helper": "size: db.m7g.large", "vault": inline("another"), "file": encrypted("in_file: another")}
    found = settings(tmp_path / "ada", vaulted, {**changes, **changed_inputs(random.Random(6), 8)})
    assert len(set(found.values())) == len(found)
    assert [name for name, text in found.items() if SECRET in text or "another" in text or str(tmp_path) in text] == []
    assert json.loads(found["helper"])["postgres"] == {"postgres_instance_class": '"db.m7g.large"'}
    assert settings(tmp_path / "bob", vaulted, {"same": "{}"})["same"] == found["same"]


@pytest.mark.slow
def test_without_the_origin_of_values_none_is_shown(tmp_path):
    environ = without_private_names(tmp_path)
    vaulted = {"group_vars/all/inline.yml": inline(SECRET), "group_vars/all/vault.yml": encrypted(f"in_file: {SECRET}\nslipway_domain: {SECRET}")}
    found = settings(tmp_path / "ada", vaulted, {"one": "{}"}, environ)["one"]
    assert SECRET not in found
    assert json.loads(found)["postgres"] == {"postgres_instance_class": '"(unknown)"'}


@pytest.mark.slow
@pytest.mark.parametrize("missing", [False, True], ids=["with the origin", "without it"])
def test_a_mistake_in_an_encrypted_file_is_named_without_its_value(tmp_path, missing):
    (tmp_path / "vault.yml").write_text(encrypted(f"slipway_namespace: {SECRET}_"))
    (tmp_path / "password").write_text("password")
    arguments = ("playbooks/access.yml", "-i", "local", "-e", f"@{tmp_path}/vault.yml", "--vault-password-file", tmp_path / "password")
    done = ansible_playbook(*arguments, extra={"slipway_state_dir": str(tmp_path)}, environ=without_private_names(tmp_path) if missing else {})
    assert (done.returncode, "slipway_namespace is not valid" in done.stdout, SECRET in done.stdout) == (2, True, False), done.stdout
    assert ("the inventory is not checked" in " ".join(done.stdout.split())) == missing
