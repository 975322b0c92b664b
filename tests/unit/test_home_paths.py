# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A path that begins with ``~`` means the same file for modules, the core and the templates of roles."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.asking import Gateway
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import task as builder
from ansible_collections.slipway.platform.plugins.module_utils._infra.oidc import provider
from support import pki
from support.environments import PLAYBOOKS, Environment
from support.roles import variable
from support.tree import relative, role_names

SETTINGS = ("slipway_project_dir", "slipway_state_dir", "slipway_images_lock", "promotion_policy", "promotion_ledger")


@pytest.fixture
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("HOME", str(tmp_path))
    (tmp_path / "ca.crt").write_bytes(pki.authority().pem)
    return tmp_path


@pytest.mark.parametrize("setting", SETTINGS)
def test_playbooks_get_the_same_values_as_for_the_full_path(home: Path, setting: str) -> None:
    short, full = (Environment("local", **{setting: f"{start}/shop"}) for start in ("~", home))
    assert short.of("[slipway, __promotion]") == full.of("[slipway, __promotion]")


def test_playbooks_get_the_gitops_repository_in_full(home: Path) -> None:
    assert Environment("local", slipway_tree={"path": "~/config"}).of("slipway.gitops.path") == f"{home}/config"


def test_roles_get_the_state_folder_in_full(home: Path) -> None:
    inputs = Environment("local", slipway_state_dir="~/state").inputs("kind")
    assert inputs["kind_kubeconfig"] == f"{home}/state/kubeconfig"
    as_written = re.compile(rf"(?m)^ +(?:{'|'.join(role_names())})_\w+: \"{{{{ slipway_state_dir")
    offenders = [relative(path) for path in PLAYBOOKS.rglob("*.yml") if as_written.search(path.read_text())]
    assert not offenders, "write slipway.state_dir: a role's `is file` takes ~ for a folder"


def test_the_ca_of_the_login_is_read(home: Path) -> None:
    login = provider.read({"issuer_url": "https://login.example.com", "client_id": "shop", "ca_file": "~/ca.crt"})
    assert login.ca == (home / "ca.crt").read_text()


def test_checks_and_probes_trust_the_ca_of_the_gateway(home: Path) -> None:
    gateway = {"ca_file": "~/ca.crt"}
    assert Gateway.of(gateway).ca_file == home / "ca.crt"
    trusted = variable("observability", "__observability_gateway_ca", observability_gateway=gateway)
    assert trusted == (home / "ca.crt").read_text().strip()


def test_check_mode_finds_a_persons_own_helm(home: Path) -> None:
    assert variable("charts", "__charts_helm", charts_helm="~/helm") == f"{home}/helm"


def test_the_job_that_builds_looks_for_its_order_there(home: Path) -> None:
    with pytest.raises(InvalidInput, match=f"^{re.escape(str(home))}/images/order/"):
        builder.image_order({"project_dir": str(home / "shop"), "path": "~/images"}, False, print)
