# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""After a restart, the status names the run that brings the environment back. tests/interruptions asks real nodes."""

import os
from itertools import product

from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import backup_mount
from ansible_collections.slipway.platform.plugins.module_utils._operations.status.restart import advice
from support.tree import CHECKOUT


def test_only_stopped_nodes_need_the_run_of_the_host():
    for stopped, unmounted, (name, host) in product(([], ["node-a"]), ([], ["node-b"]), (("local", ""), ("local-prod", "local"))):
        said = advice(stopped, unmounted, host, Started(CHECKOUT, CHECKOUT, [name]))
        runs = [host] * bool(host and stopped) + [name] * bool(stopped or unmounted)
        assert said.partition("run: ")[2] == " && ".join(f"./slipway {each} deploy" for each in runs)
        assert all(node in said for node in stopped or unmounted)


def test_the_inventory_of_the_host_is_found_beside_that_of_the_guest(tmp_path):
    for name in ("dev", "prod"):
        (tmp_path / "envs" / name).mkdir(parents=True)
        (tmp_path / "envs" / name / "hosts.yml").touch()
    for start, end in product(("", "./", f"{tmp_path}/"), ("", "/", "/hosts.yml")):
        assert " -i envs/dev && " in advice(["node"], [], "dev", Started(tmp_path, CHECKOUT, [f"{start}envs/prod{end}"]))


def test_the_store_of_a_neighbour_does_not_count(tmp_path, monkeypatch):
    monkeypatch.setattr(backup_mount, "IN_NODE", str(tmp_path / "node"))
    nodes, store = {"worker": os.getpid()}, tmp_path / "store"
    assert backup_mount.unmounted(nodes, store) == [], "no run can mount a store that is away"
    store.mkdir()
    assert backup_mount.unmounted(nodes, store) == ["worker"]
    (tmp_path / "node/other").mkdir(parents=True)
    assert backup_mount.unmounted(nodes, store) == ["worker"]
    (tmp_path / "node/own").symlink_to(store)
    assert backup_mount.unmounted(nodes, store) == []
