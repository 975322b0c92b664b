# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A verb that only reads gives what its playbook gives: lines, page and exit status."""

import json
import os
import re
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret
from support.prod import running_prod
from support.tree import CHECKOUT

pytestmark = pytest.mark.slow

TIME = re.compile(r"\d{4}-\d\d-\d\dT[\d:.]+|\d+ \w+ \d{4}, \d\d:\d\d")


@dataclass
class Project:
    """A checkout that has no file of an earlier run."""

    root: Path
    name: str

    def write(self, variables, encrypted=False):
        text = json.dumps(variables).encode()
        (self.root / f"inventories/{self.name}/group_vars/all.yml").write_bytes(VaultLib().encrypt(text, VaultSecret(b"password")) if encrypted else text)

    def run(self, *command, **environ):
        """Return exit status, output, errors and page."""
        page = self.root / "state/reports/status.html"
        page.unlink(missing_ok=True)
        kept = {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "AWS_", "SLIPWAY_"))}
        own = {"PATH": f"{sys.prefix}/bin:{os.defpath}"}
        own |= {"ANSIBLE_COLLECTIONS_PATH": str(CHECKOUT / "collections"), "ANSIBLE_VAULT_PASSWORD_FILE": str(self.root / "password")}
        done = subprocess.run(
            command, cwd=self.root, env=kept | own | environ, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=300, check=False
        )
        texts = (done.stdout, done.stderr, page.read_text() if page.exists() else "")
        return (done.returncode, *(TIME.sub("TIME", text) for text in texts))

    def verb(self, *words, **environ):
        return self.run("./slipway", self.name, *words, **environ)

    def playbook(self, name, **variables):
        given = ["-e", json.dumps({key: {"__ansible_unsafe": value} for key, value in variables.items()})] if variables else []
        return self.run("ansible-playbook", f"slipway.platform.{name}", "-i", f"inventories/{self.name}", *given)


@pytest.fixture(scope="module")
def prod(tmp_path_factory):
    with running_prod(tmp_path_factory.mktemp("prod")) as running:
        running.created()
        running.gates({"approvals": {"quorum": 1, "from": ["ada"]}})
        running.build("build-1")
        running.ask("v1.1.0-rc.1", "build-1", requester="{{ 6 * 7 }}")
        yield running


@pytest.fixture
def project(prod):
    root = prod.checkout()
    (root / f"inventories/{prod.name}/group_vars").mkdir(parents=True)
    (root / "hosts.yml").rename(root / f"inventories/{prod.name}/hosts.yml")
    for name in ("slipway", "ansible.cfg"):
        shutil.copy(CHECKOUT / name, root)
    (root / "password").write_text("password")
    return Project(root, prod.name)


def test_the_status_is_that_of_the_playbook_and_follows_every_change(prod, project):
    shown = project.verb("status", "--parts")
    assert shown == project.playbook("status", parts="true")
    assert shown[0] == 0
    assert "v1.1.0-rc.1" in shown[1]
    assert "v1.1.0-rc.1" in shown[3]

    project.write(
        {"promotion_environments": [{"name": "far-away", "kubeconfig": "no-such-file", "namespace": "far-shop"}], "redis_timeot": "a-typo"}, encrypted=True
    )
    shown = project.verb("status", "--strict")
    assert shown == project.playbook("status", strict="true")
    assert shown[0] == 2
    assert "do all pods run the intended version? unknown" in shown[1]
    assert "redis_timeot" in shown[2]
    assert "far-away" in shown[3] or "$REDACTED$" in shown[3], "from 2.22 on, Ansible hides the values of encrypted files"


def test_the_waiting_promotions_are_those_of_the_playbook(project):
    shown = project.verb("waiting")
    assert shown == project.playbook("waiting")
    assert "v1.1.0-rc.1" in shown[1]
    assert "{{ 6 * 7 }}" in shown[1], "text of others is no template"


@pytest.mark.parametrize(("mistake", "told"), [({"redis_timeout": "long"}, "redis_timeout"), ({"slipway_environment": "{{ absent }}"}, "absent")])
def test_a_mistake_is_told_once_and_as_by_the_playbook(project, mistake, told):
    project.write(mistake)
    shown = project.verb("status")
    assert shown == project.playbook("status")
    assert shown[0] == 2
    assert told in shown[1] + shown[2]


def test_the_status_has_the_variables_that_only_a_worker_gets(project):
    far = [{"name": "far-away", "kubeconfig": "no-such-file", "namespace": "far-shop"}]
    project.write({"neighbours": far, "promotion_environments": "{{ hostvars[groups['all'] | first].neighbours }}"})
    assert "far-away" in "".join(project.verb("status")[1:3])
