# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The version of a server follows its data, and that of a client the server."""

from __future__ import annotations

import itertools
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.task import postgres_version_info
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.versions import ANNOTATION, Existing, for_client, for_server
from support.kube_api import Fault, running

SET = "/apis/apps/v1/namespaces/pg/statefulsets/postgres"
CLAIM = "/api/v1/namespaces/pg/persistentvolumeclaims/data-postgres-0"
SPACE = "/api/v1/namespaces/pg"
KINDS = {
    SET: {"apiVersion": "apps/v1", "kind": "StatefulSet", "spec": {"template": {"spec": {"containers": [{"image": "image"}]}}}},
    CLAIM: {"apiVersion": "v1", "kind": "PersistentVolumeClaim"},
    SPACE: {"apiVersion": "v1", "kind": "Namespace"},
}
WRITTEN = ("14", "15", "15.4", "16", "17", "17.6", "18", "170", "latest", "", "17 ")


def test_data_gets_another_version_only_by_a_requested_upgrade() -> None:
    for version, upgrades, major, image in itertools.product(WRITTEN, ("none", "minor", "major"), (15, 17), ("", "image")):
        existing = Existing(major, image)
        if upgrades == "major" and version.partition(".")[0] not in ("15", "17"):
            with pytest.raises(InvalidInput, match='write "15" or "17"'):
                for_server(version, upgrades, existing)
            continue
        chosen = for_server(version, upgrades, existing)
        due = (upgrades, major, image, version[:2]) == ("major", 15, "image", "17")
        assert (chosen.major, chosen.upgrade_from) == ((17, existing) if due else (major, None))
        assert bool(chosen.warnings) == (version != str(chosen.major)), "a setting that does not hold is named"


def test_a_new_server_obeys_or_is_refused() -> None:
    assert [for_server(version, "minor", None).major for version in ("15", "17", "17.6")] == [15, 17, 17]
    with pytest.raises(InvalidInput, match="no package"):
        for_server("16", "minor", None)


def test_a_client_can_dump_its_server_or_says_so() -> None:
    found = [for_client(version) for version in ("13", "15.4", "16", "17.6", "18")]
    assert [(each.major, bool(each.warnings)) for each in found] == [(15, False), (15, False), (17, False), (17, False), (17, True)]


def ask(folder: Path, records: dict[str, str], *faults: Fault) -> Any:
    with running() as api:
        for path, major in records.items():
            metadata = {"name": path.rpartition("/")[2], **({"annotations": {ANNOTATION: major}} if major else {})}
            api.put(path, KINDS[path] | {"metadata": metadata})
        api.faults += faults
        return postgres_version_info({"kubeconfig": api.kubeconfig(folder), "namespace": "pg", "version": "17", "upgrades": "minor"}, False, print)


@pytest.mark.parametrize(
    ("records", "major"),
    [
        ({}, 17),
        ({SPACE: "15"}, 17),
        ({SPACE: "", SET: "", CLAIM: ""}, 15),
        ({SPACE: "", CLAIM: ""}, 15),
        ({SPACE: "17", CLAIM: ""}, 17),
        ({SPACE: "17", SET: "15", CLAIM: ""}, 15),
    ],
)
def test_the_cluster_tells_the_version_of_the_data(tmp_path: Path, records: dict[str, str], major: int) -> None:
    assert ask(tmp_path, records).major == major


def test_an_unknown_server_is_not_a_new_one(tmp_path: Path) -> None:
    with pytest.raises(Denied):
        ask(tmp_path, {SPACE: ""}, Fault("GET", "statefulsets", 403))
    with pytest.raises(Conflict, match="newer Slipway"):
        ask(tmp_path, {SPACE: "", SET: "19"})


def test_a_server_keeps_the_storage_class_that_it_names(tmp_path: Path) -> None:
    assert ask(tmp_path, {}).storage_class == ""
    claim = {"accessModes": ["ReadWriteOnce"], "storageClassName": "standard", "resources": {"requests": {"storage": "1Gi"}}}
    spec = KINDS[SET]["spec"] | {"volumeClaimTemplates": [{"metadata": {"name": "data"}, "spec": claim}]}
    with pytest.MonkeyPatch.context() as patch:
        patch.setitem(KINDS, SET, KINDS[SET] | {"spec": spec})
        assert ask(tmp_path, {SPACE: "17", SET: "17"}).storage_class == "standard"
