# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The note of an inventory counts only while all that Ansible read for it is unchanged."""

import json
import random
import shutil
import sys
from pathlib import Path

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.slipway.platform.plugins.module_utils._environment.inventory.constants import are_constant
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.inventory_cache import Cache, Note
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.session import EnvironmentSession
from support.tree import CHECKOUT

PROD = Path("inventories/prod")
NOTE = Note({}, "policy.yml", ["shop"], "postgres", ["shop/score.yaml"])
READ = [
    *(f"{PROD}/{name}" for name in ("hosts.yml", "team", "a/b/c.ini", "group_vars/all/a/b/c", "host_vars/localhost")),
    *("shared/all.yml", "ansible.cfg", "home/.ansible.cfg", "other/ansible.cfg", "shop/score.yaml"),
    "bin/ansible-playbook",
]


def write(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


@pytest.fixture
def cache(tmp_path, monkeypatch):
    write(tmp_path / PROD / "hosts.yml", "all: {}")
    for folder in ("shared", "other"):
        (tmp_path / folder).mkdir()
    (tmp_path / PROD / "linked").symlink_to("../../shared")
    (tmp_path / PROD / "loop").symlink_to(".")
    monkeypatch.setenv("HOME", str(tmp_path / "home"))
    monkeypatch.setenv("ANSIBLE_CONFIG", "other")
    return Cache(tmp_path, PROD, str(tmp_path / "bin/ansible-playbook"))


def test_each_new_changed_or_removed_input_ends_the_note(cache, monkeypatch):
    chance = random.Random(78)
    for number in range(60):
        cache.renew(lambda: NOTE)
        write(cache.project / chance.choice(["README.md", f"{PROD}/.hosts.yml.swp"]), str(number))
        assert cache.read().services == ["shop"]
        path = cache.project / chance.choice(READ)
        if chance.random() < 0.1:
            monkeypatch.setenv("ANSIBLE_HASH_BEHAVIOUR", str(number))
        elif path.exists() and chance.random() < 0.4:
            path.unlink()
        else:
            write(path, f"a: {number}")
        assert cache.read() is None, path


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("cloud", "#!/bin/sh"),
        ("more/cloud.yml", '{"plugin": "constructed"}'),
        ("closed.yml", "$ANSIBLE_VAULT;1.1;AES256"),
        ("vars_plugins/own.py", ""),
    ],
)
def test_a_dynamic_inventory_gets_no_note(cache, name, text):
    write(cache.project / PROD / name, text)
    assert (cache.renew(lambda: NOTE), cache.read()) == (NOTE, None)


def test_an_edit_while_ansible_reads_leaves_no_note(cache):
    cache.renew(lambda: write(cache.project / PROD / "hosts.yml", "all: {vars: {}}") or NOTE)
    assert cache.read() is None


PURE = ["x", 1, None, "{{ %s }}", "a-{{ %s | default('b') | lower }}", "{%% if %s is defined %%}a{%% endif %%}"]
VARYING = [
    *("lookup('env', 'A')", "q('file', 'a')[0]", "now().year", "9 | random", "'~' | expanduser", "'a' | realpath"),
    *("'a' is exists", "['a'] | map('expandvars') | first", "hostvars.a.b", "'a' | acme.tools.own", "broken("),
]


def test_a_value_is_constant_unless_something_that_it_uses_varies():
    chance = random.Random(78)
    for _ in range(100):
        names = [f"v{number}" for number in range(chance.randint(1, 5))]
        variables = {"hostvars": object(), "unused": "{{ now() }}", "last": "{{ inventory_dir | realpath | dirname }}"}
        for name, following in zip(names, [*names[1:], "last"], strict=True):
            value = chance.choice(PURE[3:]) % following
            variables[name] = chance.choice([value, [chance.choice(PURE[:3]), value], {"a": {"b": value}}])
        assert are_constant(["v0", "absent"], variables)
        variables[chance.choice([*names, "last"])] = f"a{{{{ {chance.choice(VARYING)} }}}}"
        assert not are_constant(["v0", "absent"], variables), variables


LOOKUP = b"slipway_namespace: \"{{ lookup('env', 'WANTED') }}\""
ENCRYPTED = VaultLib().encrypt(LOOKUP, VaultSecret(b"password")).decode()
OWN_PLUGIN = """
import os
from ansible.plugins.vars import BaseVarsPlugin
class VarsModule(BaseVarsPlugin):
    def get_vars(self, loader, path, entities):
        return {"slipway_namespace": os.environ["WANTED"]}
"""
WAYS = {
    "plain": {},
    "an encrypted lookup": {f"{PROD}/host_vars/localhost.yml": ENCRYPTED},
    "a plugin": {"home/.ansible/plugins/vars/own.py": OWN_PLUGIN},
    "a path": {f"{PROD}/host_vars/localhost.yml": json.dumps({"slipway_state_dir": "/srv/$WANTED"})},
    "a wrapper": {"wrapper": f'#!/bin/sh\nexec {sys.prefix}/bin/ansible-playbook "$@" -e slipway_namespace=$WANTED'},
}


@pytest.mark.slow
@pytest.mark.parametrize("way", WAYS)
def test_ansible_is_asked_again_unless_files_alone_gave_the_answer(tmp_path, monkeypatch, way):
    shutil.copytree(CHECKOUT / "inventories/local", tmp_path / PROD)
    for name, text in {"password": "password", **WAYS[way]}.items():
        write(tmp_path / name, text)
    ansible = Path(sys.prefix, "bin/ansible-playbook")
    if "wrapper" in WAYS[way]:
        (ansible := tmp_path / "wrapper").chmod(0o755)
    monkeypatch.setenv("ANSIBLE_HOME", str(tmp_path / "home/.ansible"))
    monkeypatch.setenv("ANSIBLE_COLLECTIONS_PATH", str(CHECKOUT / "collections"))
    monkeypatch.setenv("ANSIBLE_VAULT_PASSWORD_FILE", str(tmp_path / "password"))
    asked, homes = [], []
    for wanted in ("blue", "green"):
        monkeypatch.setenv("WANTED", wanted)
        session = EnvironmentSession(tmp_path, str(ansible), PROD, None, asked.append)
        homes.append(session.note.state_backend)
    assert (len(asked), "green" in str(homes[1])) == ((1, False) if way == "plain" else (2, True))
