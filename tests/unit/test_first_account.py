# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A new project fits a first AWS account, and an existing one keeps its version of Kubernetes."""

from __future__ import annotations

import re
from datetime import date, timedelta
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.estimate.prices import STANDARD_SUPPORT
from support import aws as simulated
from support.playbooks import ansible_playbook
from support.tree import CHECKOUT, load_yaml

from simulator.eks.versions import VERSIONS

FILES = ("inventories/nonprod.yml", "inventories/prod/group_vars/all.yml")
CHOSEN_ON = date(2027, 1, 3)
ACCOUNT = "123456789012"


@pytest.fixture
def project(tmp_path: Path) -> Path:
    made = ansible_playbook("slipway.platform.new", extra={"path": str(tmp_path / "shop"), "service": "shop"})
    assert made.returncode == 0, made.stdout
    return tmp_path / "shop"


def edit(file: Path, pattern: str, replacement: str) -> None:
    text, count = re.subn(pattern, replacement, file.read_text(), flags=re.MULTILINE)
    assert count, pattern
    file.write_text(text)


def test_the_version_of_a_new_cluster_has_half_a_year_of_standard_support() -> None:
    version = next(iter(VERSIONS))
    assert STANDARD_SUPPORT[version] == VERSIONS[version].standard > CHOSEN_ON + timedelta(days=183)


def test_no_existing_cluster_gets_the_version_of_new_projects(project: Path) -> None:
    assert load_yaml(CHECKOUT / "roles/eks/defaults/main.yml")["eks_version"] == "", "the cluster keeps its own"
    for file in FILES:
        assert "eks_version" not in load_yaml(project / file)
        edit(project / file, "^eks_cidr: ", 'eks_version: "1.35"\neks_cidr: ')
    upgraded = ansible_playbook("slipway.platform.upgrade", "-i", "local", folder=project)
    assert upgraded.returncode == 0, upgraded.stdout
    assert [load_yaml(project / file)["eks_version"] for file in FILES] == ["1.35", "1.35"]


def test_all_environments_fit_one_account_as_the_manual_says(project: Path) -> None:
    nonprod, prod = (project / file for file in FILES)
    for file in (nonprod, prod):
        edit(file, "^aws_account_id: .*", f'aws_account_id: "{ACCOUNT}"')
    edit(prod, "^    (account|profile): .*\n", "")
    edit(prod, "^    host: 777788889999", f"    host: {ACCOUNT}")
    edit(prod, "^promotion_from: .*", "aws_registry_environment: nonprod")
    edit(nonprod, "^registry_pull_accounts: .*", "registry_pull_accounts: []")
    with simulated.running(account_id=ACCOUNT) as account:
        for environment in ("dev", "prod"):
            account.log.clear()
            command = ("site.yml", "-i", environment, "--tags", "registry")
            done = ansible_playbook(*command, folder=project, environ=account.environ)
            assert done.returncode == 0, done.stdout
            assert "example account" not in " ".join(done.stdout.split())
        assert account.writes == {}, "prod takes the repositories as dev has made them"
