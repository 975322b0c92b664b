# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inventory with all neighbours passes the first check, and asks for each maker's chart. Common slips in it do not."""

from __future__ import annotations

import json
import re

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.velero import declaration as velero
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets import declaration as secrets
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._infra.external_dns import declaration as dns
from ansible_collections.slipway.platform.plugins.module_utils._infra.gateway import declaration as gateway
from ansible_collections.slipway.platform.plugins.module_utils._infra.helm import declaration as charts
from ansible_collections.slipway.platform.plugins.module_utils._infra.helm.catalog import CHARTS
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results
from support.inventories import of_folder
from support.playbooks import ansible_playbook
from support.tree import CHECKOUT, load_yaml

EXAMPLE, PAGE = CHECKOUT / "examples/neighbours", CHECKOUT / "docs/environments/integrations.md"


@pytest.mark.slow
def test_the_example_passes_the_first_check_and_has_every_chart(tmp_path):
    tasks = [{"ansible.builtin.import_tasks": str(CHECKOUT / f"playbooks/tasks/checks/{name}.yml")} for name in ("preflight", "score")]
    tasks.append({"ansible.builtin.copy": {"content": "{{ slipway.charts | to_json }}", "dest": str(tmp_path / "charts.json")}})
    given = {"__first_check": {"offline": True}}  # there is no account to ask
    play = {"hosts": "all", "gather_facts": False, "vars_files": [str(CHECKOUT / "playbooks/vars.yml")], "vars": given, "tasks": tasks}
    (tmp_path / "check.yml").write_text(json.dumps([play]))
    done = ansible_playbook(tmp_path / "check.yml", "-i", EXAMPLE, extra={"slipway_state_dir": str(tmp_path / "state")})
    assert done.returncode == 0, done.stdout
    assert "WARNING" not in done.stdout
    assert [each["name"] for each in json.loads((tmp_path / "charts.json").read_text())] == list(CHARTS)


def test_the_page_names_every_chart():
    assert set(re.findall("`([^`]+)`", next(line for line in PAGE.read_text().splitlines() if line.startswith("The names are")))) == set(CHARTS)


def changed(**given) -> Environment:
    settings = load_yaml(EXAMPLE / "group_vars/all.yml")
    settings |= {name: settings[name] | value if isinstance(value, dict) else value for name, value in given.items()}
    return Environment(Settings.read(settings.get), Results({}))


@pytest.mark.parametrize(
    ("given", "told"),
    [
        ({"secrets_vault": {"path": "secret/data/slipway/prod"}}, "write only the folders after that"),
        ({"slipway_charts": [{"name": "flager", "values": {}}]}, "write the name flagger"),
        ({"slipway_charts": [{"name": "a", "chart": "shop/a", "repository": "https://example.com", "version": "1.0.0"}]}, "without the part before /"),
        ({"slipway_backups": {"velero": None}}, "write velero: {}"),
        ({"ingress_dns": {"hosted_by": "route53"}}, "aws for Route 53"),
        ({"ingress_gateway": {"features": ["HTTPRoute", "GRPCRoute", "HTTPRouteRequestTimout"]}}, "write HTTPRouteRequestTimeout"),
    ],
)
def test_a_slip_is_named_with_its_correction(given, told):
    found = changed(**given)
    said = [*secrets.conflicts(found), *charts.conflicts(found), *velero.conflicts(found), *dns.conflicts(found), *gateway.conflicts(found)]
    assert [told in str(problem) for problem in said] == [True], said


def test_a_namespace_of_vault_is_none_of_kubernetes():
    assert not of_folder(EXAMPLE, {"secrets_vault": {"address": "https://vault.example.com", "namespace": "admin/Team_A/"}}).mistakes


def test_a_mirror_in_an_oci_registry_becomes_the_address_of_the_chart():
    (flux,) = [each for each in charts.wanted(changed(slipway_charts=[{"name": "flux", "repository": "oci://example.com/charts/"}])) if each["name"] == "flux"]
    assert (flux["chart"], flux["version"], flux.get("repository")) == ("oci://example.com/charts/flux2", CHARTS["flux"].version, None)
