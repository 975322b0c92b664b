# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The way of a release from the files to the pods, with a real repository."""

from __future__ import annotations

import shutil
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops import stamps
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.arrival import SyncState
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.pulled import Pulled
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.pullers import Puller
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import MANIFESTS_HASH, VERSION
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.running import Running
from support.repository import Repository

pytestmark = pytest.mark.slow
PULLER = Puller("flux", "stage", "stage", "shop")
EARLIER, LATER = "2001-01-01T00:00:00Z", "2999-01-01T00:00:00Z"


def image(version: int) -> str:
    return f"example.org/hello@sha256:{str(version) * 64}"


class Stage(Repository):
    """v1 is pushed, and runs."""

    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self.write(1)
        self.fetched = self.applied = self.push()
        self.runs, self.at, self.hashes = 1, LATER, {"1-2"}
        self.conditions: list[dict[str, str]] = []

    def write(self, version: int, replicas: int = 2) -> None:
        spec = {"replicas": replicas, "template": {"spec": {"containers": [{"name": "hello", "image": image(version)}]}}}
        (self.clone / "stage/hello").mkdir(parents=True, exist_ok=True)
        manifest = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "hello", "labels": {VERSION: f"v{version}"}}, "spec": spec}
        manifest["metadata"]["annotations"] = {MANIFESTS_HASH: f"{version}-{replicas}"}
        (self.clone / "stage/hello/deployment.yaml").write_text(yaml.safe_dump(manifest))

    def pulled(self, *more: str) -> Pulled:
        status = dict.fromkeys(("lastAppliedRevision", "lastAttemptedRevision"), f"main@sha1:{self.applied}")
        part: Any = {"spec": {"path": "./stage/_flux"}, "status": status | {"conditions": self.conditions}}
        parts = {f"slipway-stage{suffix}": part for suffix in ("", "-parts", "-namespace", ".hello.first", ".hello", *more)}
        return Pulled(PULLER, parts, {"spec": {}, "status": {"artifact": {"revision": f"main@sha1:{self.fetched}", "lastUpdateTime": self.at}}})

    def told(self, recorded: int = 0, flux: bool = True) -> str:
        pulled = self.pulled()
        live = Running(0, [], {"hello": {"image": image(self.runs), "as_wanted": True}}, {"hello": {"reference": image(self.runs), "tag": f"v{self.runs}"}})
        last_run = {"hello": image(recorded)} if recorded else {}
        state = SyncState(PULLER, self.clone / "stage", last_run, live, pulled if flux else None)
        state.hashes = {"hello": self.hashes}
        [one] = state.arrivals(["hello"])
        return f"{one.committed} {one.running} {one.verdict}: {one.reason}"


@pytest.fixture
def stage(tmp_path: Path) -> Stage:
    return Stage(tmp_path)


@pytest.mark.parametrize("version", [2, 1], ids=["a new image", "new settings"])
def test_each_step_of_a_release_has_its_own_answer(stage: Stage, version: int) -> None:
    assert stage.told(1) == "v1 v1 good: "
    stage.write(version, replicas=3)
    assert stage.told(version).startswith("v1 v1 not yet: v2 is written, but not committed" if version == 2 else "v1 v1 good: its files have changes")
    stage.commit()
    assert stage.told(version) == f"v{version} v1 not yet: it is committed, but not pushed"
    commit = stage.push()
    assert "Flux has not fetched" in stage.told(version)
    stage.fetched = commit
    assert f"not yet: the Kustomization slipway-stage is applying {commit[:7]}" in stage.told(version)
    stage.conditions = [{"type": "Ready", "status": "False", "reason": "BuildFailed", "message": "no such\nfile"}]
    assert "bad: the Kustomization slipway-stage failed: no such file" in stage.told(version)
    stage.applied, stage.runs = commit, version
    assert stage.told(version) == f"v{version} v{version} good: "


def test_a_revert_is_told_from_a_promotion_that_never_arrived(stage: Stage) -> None:
    assert "not yet: the last run wrote sha256:222222222222" in stage.told(2)
    stage.write(2)
    stage.push()
    stage.git("revert", "--no-edit", "HEAD")
    stage.fetched = stage.applied = stage.push()
    assert stage.told(2).startswith("v1 v1 good: the commit was reverted")
    assert "not yet: the last run wrote sha256:333333333333" in stage.told(3)


def test_commits_to_other_folders_change_nothing(stage: Stage) -> None:
    (stage.clone / "README.md").write_text("config")
    commit = stage.push()
    assert stage.told(1) == "v1 v1 good: "
    stage.fetched = commit
    assert stage.told(1) == "v1 v1 good: "


def test_a_release_waits_for_the_administrators_folder_too(stage: Stage) -> None:
    (stage.clone / "stage/_admin").mkdir()
    (stage.clone / "stage/_admin/resourcequota.yaml").write_text("kind: ResourceQuota")
    stage.fetched = stage.push()
    assert "not yet: the Kustomization slipway-stage is applying" in stage.told(1)
    stage.applied = stage.fetched
    assert stage.told(1) == "v1 v1 good: "


@pytest.mark.parametrize("folder", ["stage/_admin/_charts", "stage/_charts"], ids=["today", "an earlier layout"])
def test_each_step_of_a_chart_has_its_own_answer(stage: Stage, folder: str) -> None:
    def told() -> list[str]:
        state = SyncState(PULLER, stage.clone / "stage", {}, Running(0, [], {}, {}), stage.pulled("-charts"))
        return [one.reason for one in state.charts()]

    (stage.clone / folder).mkdir(parents=True)
    (stage.clone / folder / "tools.mail.yaml").write_text("kind: HelmRelease")
    assert told() == ["its files have changes that are not committed"]
    stage.commit()
    assert (told(), stage.told(1)) == (["it is committed, but not pushed"], "v1 v1 good: ")
    stage.fetched = stage.applied = stage.push()
    assert told() == [""]
    stage.fetched, stage.at = "f" * 40, EARLIER  # as in a shallow clone
    assert told() == ["it is committed, but Flux has not fetched that commit"]


def test_a_clone_that_is_behind_is_told_from_one_that_is_shallow(stage: Stage) -> None:
    stage.fetched = stage.applied = "f" * 40
    stage.runs = 2
    assert stage.told() == stage.told(2) == "v1 v2 good: the cluster has a commit that this clone lacks: git pull"
    assert stage.told(flux=False).startswith("v1 v2 unknown")
    stage.runs, stage.at = 1, EARLIER
    assert "Flux has not fetched" in stage.told(1)


def test_without_a_clone_the_last_run_says_what_should_run(stage: Stage) -> None:
    shutil.rmtree(stage.clone)
    assert stage.told() == " v1 good: "
    assert stage.told(1, flux=False).startswith(" v1 unknown: its image runs, but its settings are unknown")
    assert stage.told(2).startswith(" v1 not yet: the cluster does not run")
    assert stage.told(flux=False).startswith(" v1 unknown")


def test_own_commits_do_not_hide_that_others_have_pushed(stage: Stage) -> None:
    stage.write(2)
    stage.fetched = stage.applied = stage.push()
    stage.runs = 2
    stage.git("reset", "--hard", "HEAD~")
    (stage.clone / "README.md").write_text("config")
    stage.commit()
    assert stage.told(2) == "v1 v2 good: the cluster has a commit that this clone lacks: git pull"


def test_without_flux_new_settings_arrive_with_their_hash_and_pods(stage: Stage) -> None:
    assert stage.told(1, flux=False) == "v1 v1 good: "
    stage.write(1, replicas=3)
    stage.commit()
    assert stage.told(1, flux=False) == "v1 v1 not yet: it is committed, but not pushed"
    stage.push()
    assert "not yet: its pods do not run the committed settings" in stage.told(1, flux=False)
    metadata = {"labels": {"app.kubernetes.io/name": "hello"}, "annotations": {MANIFESTS_HASH: "1-3"}, "generation": 2}
    for seen, updated, verdict in ((1, 3, "not yet"), (2, 2, "not yet"), (2, 3, "good")):
        status = {"observedGeneration": seen, "replicas": 3, "updatedReplicas": updated}
        stage.hashes = stamps.running([{"kind": "Deployment", "metadata": metadata, "status": status}])["hello"]
        assert stage.told(1, flux=False).startswith(f"v1 v1 {verdict}")
