# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from datetime import UTC, datetime, timedelta

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import provisioning
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store
from support.kube_api import running

MONDAY = datetime(2026, 1, 5, tzinfo=UTC)


@pytest.fixture
def store(tmp_path):
    with running() as api:
        option = {"kubeconfig": api.kubeconfig(tmp_path), "namespace": "kube-system", "environment": "prod"}
        yield Store.of(option)


def test_only_a_complete_and_recent_provisioning_counts(store):
    assert not provisioning.begin(store, "first", MONDAY)
    assert not provisioning.begin(store, "first", MONDAY)
    provisioning.complete(store, "first", MONDAY)
    assert provisioning.begin(store, "first", MONDAY + timedelta(days=6))
    assert not provisioning.begin(store, "first", MONDAY + timedelta(days=8))
    provisioning.complete(store, "first", MONDAY + timedelta(days=8))
    assert provisioning.begin(store, "first", MONDAY + timedelta(days=9))


@pytest.mark.parametrize("other", ["second", ""])
def test_settings_that_return_after_a_failed_run_are_applied_again(store, other):
    provisioning.complete(store, "first", MONDAY)
    assert not provisioning.begin(store, other, MONDAY)
    assert not provisioning.begin(store, "first", MONDAY)


def test_a_run_that_must_provision_is_never_left_out(store):
    provisioning.complete(store, "", MONDAY)
    assert not provisioning.begin(store, "", MONDAY)
