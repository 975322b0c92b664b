# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A verb that only reads starts no worker, and gives what its playbook gives: lines, page and exit status."""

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

WATCH = """
import os, sys

sys.addaudithook(lambda event, _: event == "os.fork" and open(os.environ["FORKED"], "w").close())
if os.environ.get("PRIVATE_NAMES") == "missing" and sys.orig_argv[2:3] and sys.orig_argv[2].endswith("_direct_start.py"):
    from ansible.cli.playbook import CLI, PlaybookCLI

    CLI._renamed, code = CLI._play_prereqs, PlaybookCLI.run.__code__
    del CLI._play_prereqs
    PlaybookCLI.run.__code__ = code.replace(co_names=tuple(name.replace("_play_prereqs", "_renamed") for name in code.co_names))
"""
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
        """Return exit status, output, errors and page, and whether Ansible started a worker."""
        forked, page = self.root / "forked", self.root / "state/reports/status.html"
        for each in (forked, page):
            each.unlink(missing_ok=True)
        kept = {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "AWS_", "SLIPWAY_"))}
        own = {"PATH": f"{sys.prefix}/bin:{os.defpath}", "PYTHONPATH": str(self.root / "site"), "FORKED": str(forked)}
        own |= {"ANSIBLE_COLLECTIONS_PATH": str(CHECKOUT / "collections"), "ANSIBLE_VAULT_PASSWORD_FILE": str(self.root / "password")}
        done = subprocess.run(
            command, cwd=self.root, env=kept | own | environ, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=300, check=False
        )
        texts = (done.stdout, done.stderr, page.read_text() if page.exists() else "")
        return (done.returncode, *(TIME.sub("TIME", text) for text in texts)), forked.exists()

    def verb(self, *words, **environ):
        return self.run("./slipway", self.name, *words, **environ)

    def playbook(self, name, **variables):
        given = ["-e", json.dumps({key: {"__ansible_unsafe": value} for key, value in variables.items()})] if variables else []
        shown, forked = self.run("ansible-playbook", f"slipway.platform.{name}", "-i", f"inventories/{self.name}", *given)
        assert forked
        return shown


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
    for folder in (f"inventories/{prod.name}/group_vars", "site"):
        (root / folder).mkdir(parents=True)
    (root / "hosts.yml").rename(root / f"inventories/{prod.name}/hosts.yml")
    for name in ("slipway", "ansible.cfg"):
        shutil.copy(CHECKOUT / name, root)
    (root / "site/sitecustomize.py").write_text(WATCH)
    (root / "password").write_text("password")
    return Project(root, prod.name)


def test_the_status_is_that_of_the_playbook_and_follows_every_change(prod, project):
    shown, forked = project.verb("status", "--parts")
    assert (shown, forked) == (project.playbook("status", parts="true"), False)
    assert shown[0] == 0
    assert "v1.1.0-rc.1" in shown[1]
    assert "v1.1.0-rc.1" in shown[3]

    project.write(
        {"promotion_environments": [{"name": "far-away", "kubeconfig": "no-such-file", "namespace": "far-shop"}], "redis_timeot": "a-typo"}, encrypted=True
    )
    shown, forked = project.verb("status", "--strict")
    assert (shown, forked) == (project.playbook("status", strict="true"), False)
    assert shown[0] == 2
    assert "do all pods run the intended version? unknown" in shown[1]
    assert "redis_timeot" in shown[2]
    assert "far-away" in shown[3] or "$REDACTED$" in shown[3], "from 2.22 on, Ansible hides the values of encrypted files"


def test_the_waiting_promotions_are_those_of_the_playbook(project):
    shown, forked = project.verb("waiting")
    assert (shown, forked) == (project.playbook("waiting"), False)
    assert "v1.1.0-rc.1" in shown[1]
    assert "{{ 6 * 7 }}" in shown[1], "text of others is no template"
    assert project.verb("waiting", "--withdraw", "v9.0.0")[1], "it may change the environment"


@pytest.mark.parametrize(("mistake", "told"), [({"redis_timeout": "long"}, "redis_timeout"), ({"slipway_environment": "{{ absent }}"}, "absent")])
def test_a_mistake_is_told_once_and_as_by_the_playbook(project, mistake, told):
    project.write(mistake)
    shown, _ = project.verb("status")
    assert shown == project.playbook("status")
    assert shown[0] == 2
    assert told in shown[1] + shown[2]


@pytest.mark.parametrize("environ", [{"PRIVATE_NAMES": "missing"}, {"ANSIBLE_STDOUT_CALLBACK": "default"}], ids=["no private name", "another callback"])
def test_ansible_runs_the_playbook_where_a_single_process_cannot(project, environ):
    (status, out, *_), forked = project.verb("status", **environ)
    assert (status, forked) == (0, True)
    assert "v1.1.0-rc.1" in out
