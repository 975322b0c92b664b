# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A waiting plan without ``sent``, written by the commit below, keeps its hash and its approvals."""

import json
import subprocess
from pathlib import Path

import pytest
from support import prod as stand_in
from support.playbooks import ansible_playbook
from support.tree import CHECKOUT

pytestmark = pytest.mark.slow

EARLIER = "73ba42d4"


@pytest.fixture
def earlier(tmp_path):
    done = subprocess.run(["git", "archive", EARLIER], cwd=CHECKOUT, capture_output=True, check=False)
    if done.returncode:
        pytest.skip(f"this clone lacks the commit {EARLIER}")
    (folder := tmp_path / "earlier").mkdir()
    subprocess.run(["tar", "--extract"], input=done.stdout, cwd=folder, check=True)
    return folder


def test_it_is_carried_out_without_a_new_approval(tmp_path, earlier):
    with stand_in.running_prod(tmp_path) as prod:

        def then(playbook, status, **extra):
            given = ("-i", prod.checkout() / "hosts.yml", f"playbooks/{playbook}.yml")
            settings = {"ANSIBLE_CONFIG": str(earlier / "ansible.cfg")}
            done = ansible_playbook(*given, extra={"version": "v1.0.0-rc.1", **extra}, environ=settings, folder=earlier)
            assert done.returncode == status, done.stdout

        # An approval covers the manifests. These are the changelog's lines that keep them as they were.
        prod.settings = {"release_log_storage": "", "release_settings": {"zone_spread": "required"}}
        prod.created()
        prod.gates({"approvals": {"quorum": 1, "from": ["ada"]}})
        prod.build("build-1")
        then("promote", 2, candidate="build-1", requester="mia")
        then("approve", 0, signer="ada", key=prod.signer("ada")["key_file"])
        [file] = prod.waiting()["plans"]
        planned = json.loads(Path(file).read_text())["hash"]
        assert f"plan {planned}" in prod.run("promote", ends=0, version="v1.0.0-rc.1", candidate="build-1")
        assert "is rejected" in prod.run("reject", ends=0, image="v1.0.0-rc.1", reason="by its version")
        assert "Denied by: rejected" in prod.run("promote", ends=2, version="v1.0.0-rc.2", candidate="build-1")
