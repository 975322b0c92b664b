# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A rollout asks its services, too: a version beside the old one before it gets users, and all at the end."""

from dataclasses import replace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Rejected
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout import task
from support import shop as shops
from support.k8s_fixtures import api  # noqa: F401 - a fixture
from support.shop import SCORE, Program

BLUE_GREEN = SCORE.replace("drainSeconds: 1", "rollout: {strategy: blueGreen, keepSeconds: 0}")


@pytest.fixture
def go(api, tmp_path, monkeypatch):  # noqa: F811
    with shops.running(api, tmp_path, monkeypatch) as shop:
        monkeypatch.setattr(task.Client, "open", lambda _kubeconfig: shop.client)
        cluster = task.Cluster(shop.client, shop.execute, shop.client.clock, shop.sleep)
        monkeypatch.setattr(task, "_cluster", lambda *_: cluster)
        world = task._world
        monkeypatch.setattr(task, "_world", lambda *given: replace(world(*given), now=shop.client.clock))

        def run(program, text, word=None, undo=True):
            rendered = shop.version(program, text)
            gateway = {"https_port": shop.https_port, "ca_file": str(shop.ca_file)}
            options = {
                **dict.fromkeys(("src", "secret_files"), ()),
                **{name: {} for name in ("monitoring", "load_balancer", "rejections")},
                **dict.fromkeys(("name", "namespace"), "hello"),
                **dict.fromkeys(("ca_file", "signer")),
                **{"kubeconfig": "unused", "timeout": 30, "force": False, "by": "", "patience": 300},
                **{"definitions": rendered.definitions, "strategies": rendered.strategies, "word": word},
                "ask": {"gateway": gateway, "tools": "busybox", "undo": undo},
            }
            return task.rollout(options, False, shop.said.append)

        run.shop = shop
        yield run


@pytest.mark.slow
def test_a_failing_version_beside_the_old_one_gets_no_user(go):
    go(Program(), BLUE_GREEN)
    with pytest.raises(Rejected, match="answers 500") as raised:
        go(Program(500), BLUE_GREEN)
    assert "All users get release 1 again" in raised.value.message
    assert raised.value.facts["rejected"] == {}
    assert go.shop.running["shop"] == Program()


@pytest.mark.slow
def test_a_version_that_has_replaced_the_old_one_is_rolled_back_unless_it_is_a_way_back(go):
    tested = SCORE.replace("drainSeconds: 1", "smoke: {command: [check]}, rollout: {strategy: blueGreen}")
    assert [answer["status"] for answer in go(Program(), tested).answers] == [200]
    with pytest.raises(Rejected, match="All users get release 1 again"):
        go(Program(500), tested, word="full")
    assert go.shop.running["shop"] == Program()
    assert "a rollback is never undone" in go(Program(500), tested, word="full", undo=False).warnings[0]
