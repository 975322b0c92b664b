# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
import random

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store
from support.kube_api import running


@pytest.fixture
def cluster(tmp_path):
    with running() as api:
        kubeconfig = api.kubeconfig(tmp_path)
        yield api, lambda environment="prod": Store.of({"kubeconfig": kubeconfig, "namespace": "kube-system", "environment": environment})


def test_environments_and_groups_keep_their_documents_apart(cluster):
    _, store = cluster
    for environment, group in (("prod", "results"), ("prod", "plans"), ("dev", "results")):
        store(environment).write(group, "Any name/{{ 1 }}", f"{environment} {group}".encode(), None)
    assert [(each.name, each.content) for each in store().read("results")] == [("Any name/{{ 1 }}", b"prod results")]
    store().delete(store().get("plans", "Any name/{{ 1 }}"))
    assert [each.group for each in store().read()] == ["results"]


def test_the_slower_of_two_writers_is_refused(cluster):
    _, store = cluster
    seen = store().write("results", "a", b"1", None)
    store().write("results", "a", b"2", seen)
    for outdated in (seen, None):
        with pytest.raises(Conflict, match="another run has just changed"):
            store().write("results", "a", b"3", outdated)
    assert store().get("results", "a").content == b"2"


def test_a_document_that_is_too_large_damaged_or_newer_is_an_error(cluster):
    api, store = cluster
    with pytest.raises(InvalidInput, match="can't be kept in the cluster"):
        store().write("results", "a", random.Random(1).randbytes(1 << 20), None)
    store().write("results", "a", b"1", None)
    (secret,) = (each for each in api.objects.values() if each["kind"] == "Secret")
    secret["data"]["content"] = "AAAA"
    with pytest.raises(Conflict, match="is damaged"):
        store().read()
    secret["metadata"]["annotations"]["slipway.platform/format"] = "2"
    with pytest.raises(Conflict, match="newer release"):
        store().read()
