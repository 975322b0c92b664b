# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Modules find and read files as Ansible's own do, obey no_log, and advise commands of Ansible."""

from __future__ import annotations

import json

import pytest
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret
from support import kube_api
from support.playbooks import ansible_playbook

pytestmark = pytest.mark.slow


def play(folder, tasks, *options):
    (folder / "play.yml").write_text(json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}]))
    return ansible_playbook(str(folder / "play.yml"), "-i", "localhost,", "-c", "local", *options)


def test_an_encrypted_kubeconfig_beside_the_playbook_names_the_cluster(tmp_path):
    with kube_api.running() as api:
        plain = api.kubeconfig(tmp_path).read_text()
        (tmp_path / "files").mkdir()
        (tmp_path / "files/cluster").write_bytes(VaultLib().encrypt(plain, VaultSecret(b"invented")))
        (tmp_path / "phrase").write_text("invented")
        tasks = [{"slipway.platform.release_info": {"kubeconfig": "cluster", "name": "shop", "namespace": "shop"}}]
        refused = play(tmp_path, tasks)
        done = play(tmp_path, tasks, "--vault-password-file", str(tmp_path / "phrase"))
    assert "cluster is encrypted by ansible-vault" in refused.stdout
    assert done.returncode == 0, done.stdout


def test_a_dictionary_names_the_cluster(tmp_path):
    with kube_api.running() as api:
        content = yaml.safe_load(api.kubeconfig(tmp_path).read_text())
        options = {"kubeconfig": content, "name": "shop", "namespace": "shop"}
        done = play(tmp_path, [{"slipway.platform.release_info": options}])
    assert done.returncode == 0, done.stdout


def test_no_log_hides_a_table(tmp_path):
    task = {"slipway.platform.certificate_expiry_info": {"files": ["/not-there.pem"], "show": True}}
    assert "not-there.pem" in play(tmp_path, [task]).stdout
    assert "not-there.pem" not in play(tmp_path, [task | {"no_log": True}]).stdout


def test_a_run_of_ansible_playbook_gets_advice_in_that_form(tmp_path):
    place = {"slipway_state_dir": str(tmp_path / "state")}
    done = ansible_playbook("playbooks/status.yml", "-i", "local", extra=place, environ={"_SLIPWAY_VERBS": ""})
    assert "ansible-playbook site.yml -i " in " ".join(done.stdout.split()), done.stdout
    assert "./slipway" not in done.stdout
