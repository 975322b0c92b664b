# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The chart that slipway_backups.velero asks for, and the settings that the first check refuses."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.velero import declaration as velero
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import error_texts
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._infra.helm import declaration as charts
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results


def environment(given: Any, **settings: Any) -> Environment:
    common = {"slipway_environment": "dev", "slipway_namespace": "shop", "slipway_backups": {"store": {"bucket": "shop"}, "velero": given}}
    return Environment(Settings.read((common | settings).get), Results({}))


def test_only_the_option_asks_for_the_chart_which_is_not_saved_itself() -> None:
    assert charts.wanted(environment(None)) == []
    items = [{"name": "velero", "namespace": "oadp"}, {"name": "cache", "chart": "cache"}, {"name": "mail", "chart": "mail", "namespace": "mail"}]
    found = environment({}, slipway_charts=items)
    assert charts.wanted(found)[0]["namespace"] == velero.namespace(found.settings) == "oadp"
    assert velero.view(found) == {"wanted": True, "namespaces": ["charts", "mail"]}


def test_a_velero_that_the_team_has_among_its_charts_keeps_its_values() -> None:
    items = [{"name": "velero", "chart": "charts/velero", "values": {"configuration": {"backupStorageLocation": [{"bucket": "theirs"}]}}}]
    assert charts.wanted(environment({}, slipway_charts=items)) == charts.wanted(environment(None, slipway_charts=items))


def test_our_own_secrets_are_never_saved_without_encryption() -> None:
    names = ["charts", "kube-system", "mail", "shop", "slipway-secrets"]
    assert list(velero.conflicts(environment({"namespaces": names}))) == []
    refused = error_texts(velero.conflicts(environment({"namespaces": names, "secrets": True})))
    assert [name for name in names if f" in {name} without" in "".join(refused)] == ["kube-system", "shop", "slipway-secrets"]


def test_a_shared_cluster_needs_credentials() -> None:
    assert "needs credentials" in "".join(error_texts(velero.conflicts(environment({}, aws_cluster_environment="nonprod"))))
    assert list(velero.conflicts(environment({"store": {"bucket": "own", "credentials": "saver"}}, aws_cluster_environment="nonprod"))) == []
