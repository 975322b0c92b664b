# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of falling asleep and of waking."""

from __future__ import annotations

import json
import random
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Busy, Denied, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history, sleep_record
from support import kube_api, stored
from support.kube_api import Fault, KubeApi
from support.sleeping import EVENING, MARKER, OF_A_ROLE, Cluster


@pytest.fixture
def cluster(tmp_path: Path) -> Iterator[Cluster]:
    with kube_api.running() as api:
        yield Cluster(api, tmp_path)


def test_services_are_first_down_and_last_up(cluster: Cluster) -> None:
    cluster.sleep()
    assert cluster.events == ["report", sleep_record.MARKER, "web", "postgres"]
    assert not cluster.sleep().done
    cluster.now += timedelta(hours=12)
    woken = cluster.wake()
    missed = "the job report did not run at Wed 2026-12-02 03:00 UTC, while dev slept; no run is made up for"
    assert missed in woken.done
    assert woken.warnings == []
    assert cluster.events == ["postgres", "web", "report"]
    assert cluster.levels == {"web": 3, "postgres": 1, "report": 1}
    assert not cluster.wake().done
    assert sleep_record.read(cluster.store).spans(cluster.now) == [(EVENING, cluster.now)]


def test_a_release_can_come_before_the_services_and_what_it_has_stopped_stays_so(cluster: Cluster, monkeypatch: pytest.MonkeyPatch) -> None:
    cluster.sleep().start_databases()
    assert {name for name, level in cluster.levels.items() if level} == {"postgres"}
    suspended = {"apiVersion": "batch/v1", "kind": "CronJob", "metadata": {"name": "report"}, "spec": {"suspend": True}}
    monkeypatch.setattr(history, "read", lambda *_: [history.Revision(2, history.DEPLOYED, "", (suspended,), created="2026-12-02T01:00:00Z")])
    cluster.wake()
    assert cluster.levels == {"web": 3, "postgres": 1, "report": 0}


def test_the_work_of_people_stays_as_it_is(cluster: Cluster) -> None:
    cluster.cron("held", suspend=True)
    cluster.workload("stopped", 0)
    cluster.workload("theirs", 2, labels={})
    cluster.workload("metrics-server", 2, "kube-system", labels={})
    before = cluster.levels
    cluster.sleep()
    assert {name: pods for name, pods in cluster.levels.items() if pods} == {"theirs": 2, "metrics-server": 1}
    cluster.workload("web", 5)
    cluster.wake()
    assert cluster.levels == before | {"web": 5}


@pytest.mark.parametrize("seed", [0, *(pytest.param(seed, marks=pytest.mark.slow) for seed in range(1, 12))])
def test_any_row_of_interrupted_runs_ends_where_it_began(cluster: Cluster, seed: int) -> None:
    chance = random.Random(seed)
    cluster.workload("worker", chance.randrange(4))
    cluster.cron("tidy", suspend=chance.random() < 0.5)
    before, control = cluster.levels, cluster.api.on_write
    assert control
    for _ in range(5):
        left = [chance.randrange(1, 8)]

        def dying(api: KubeApi, path: str, live: dict[str, Any], left: list[int] = left) -> None:
            control(api, path, live)
            left[0] -= 1
            api.faults += [Fault("", "", 403, times=1000)] if left[0] == 0 else []

        cluster.api.on_write = dying
        with suppress(Denied):
            chance.choice([cluster.sleep, cluster.wake])()
        cluster.api.faults.clear()
        assert cluster.levels["postgres"] or not cluster.levels["web"], "a service runs without its database"
        assert sleep_record.read(cluster.store).told or cluster.levels == before, "something is stopped, and no run would know"
    cluster.api.on_write = control
    cluster.wake()
    assert cluster.levels == before


def test_a_job_that_lasts_keeps_the_environment_as_it_was(cluster: Cluster) -> None:
    before = cluster.levels
    cluster.put("batch/v1", "Job", "shop", "import", {})
    with pytest.raises(Busy, match="the jobs shop/import still run after 10 s") as raised:
        cluster.sleep()
    assert (raised.value.facts["slipway_exit_status"], cluster.levels, sleep_record.read(cluster.store)) == (75, before, sleep_record.Night())


@pytest.mark.parametrize(("namespace", "said"), [("shop", "the one-off pod shop/mine runs"), ("backup-drill", "a drill runs")])
def test_other_work_is_named_before_anything_changes(cluster: Cluster, namespace: str, said: str) -> None:
    cluster.now = datetime(2026, 11, 21, 13, tzinfo=UTC)  # an hour after the stand-in's time of creation
    cluster.put("v1", "Pod", namespace, "mine", {}, restartPolicy="Never")
    with pytest.raises(Busy, match=said):
        cluster.sleep()
    assert cluster.api.writes() == []


def test_a_database_that_does_not_start_leaves_the_environment_awake_for_its_repair(cluster: Cluster) -> None:
    cluster.sleep()
    cluster.broken.add("postgres")
    (problem,) = cluster.wake().problems
    assert "postgres" in problem
    assert (cluster.levels["web"], MARKER in cluster.api.objects, sleep_record.read(cluster.store).told) == (3, False, "")


def test_a_controller_that_pulls_is_paused_first_and_resumed_last(cluster: Cluster) -> None:
    puller = {"api_version": "kustomize.toolkit.fluxcd.io/v1", "kind": "Kustomization", "namespace": "flux-system", "name": "slipway-dev"}
    cluster.api.define("kustomize.toolkit.fluxcd.io", "Kustomization", "kustomizations", namespaced=True)
    cluster.scope = replace(cluster.scope, puller=puller)
    with pytest.raises(InvalidInput, match="Kustomization flux-system/slipway-dev does not exist"):
        cluster.sleep()
    cluster.put(puller["api_version"], "Kustomization", "flux-system", "slipway-dev", {}, path="./dev")
    for name, tree in (("slipway-dev.web", "slipway-dev"), ("slipway-stage.web", "slipway-stage")):
        cluster.put(puller["api_version"], "Kustomization", "flux-system", name, {"slipway.platform/tree": tree}, path="./web")
    cluster.events.clear()
    own = ["slipway-dev", "slipway-dev.web"]
    cluster.sleep()
    assert (cluster.events[:2], [cluster.levels[name] for name in own]) == (own, [0, 0])
    cluster.wake()
    assert (cluster.events[-2:], [cluster.levels[name] for name in own]) == (own, [1, 1])
    assert "slipway-stage.web" not in cluster.events


def test_an_environment_wakes_from_a_stored_example(cluster: Cluster) -> None:
    kept = stored.read("sleep-1.json")
    cluster.workload("web", 0)
    cluster.workload("postgres", 0, "postgres", "StatefulSet", OF_A_ROLE)
    cluster.cron("report", suspend=True)
    cluster.store.write(sleep_record.GROUP, "night", json.dumps(kept["record"]).encode(), None)
    cluster.wake()
    assert cluster.levels == {"web": 3, "postgres": 1, "report": 1}
    attestations.check(attestations.type_of(kept["statement"]["predicateType"]), kept["statement"]["predicate"])
