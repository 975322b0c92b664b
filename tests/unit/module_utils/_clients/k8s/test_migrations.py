# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A migration that names its files is never left out when it is needed, and the plan and the point in the backups foretell it."""

from __future__ import annotations

import contextlib
import json
import random

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotFound, NotReady
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import migrations, plan
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.connect import connect
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import ensure
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.model import Binding, Policy, Server
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import sent
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import release
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout import migration
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.strategy import Migration, Strategy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.service_info import gather
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._operations.backup import parts
from ansible_collections.slipway.platform.plugins.module_utils._operations.backup.drill import services as drill
from ansible_collections.slipway.platform.plugins.module_utils._operations.backup.restore import save
from support import actions, score

SCORE = """\
apiVersion: score.dev/v1b1
metadata:
  name: hello
  slipway:
    migrate: {args: [migrate], files: [migrations]}
containers:
  web: {image: ., readinessProbe: {exec: {command: ["true"]}}}
resources:
  db: {type: postgres}
  session: {type: secret}
"""
PARTS = parts.declared({"some": {"backups": [{"name": "hello-db", "kind": "postgres", "service": "hello", "resource": "db"}]}})
TELEMETRY = {"endpoint": "http://otel:4318", "port": 4318, "namespace": "observability", "pod_labels": {"app": "otel"}}


def image(number):
    return f"localhost:5001/hello@sha256:{number:012x}{'0' * 52}"


def rendered(folder, number=1, files="one", text=SCORE, item=None, **more):
    images = {"hello": {"reference": image(number), "tag": f"v{number}", "migration": files}}
    return score.render([score.write(folder, text) | (item or {})], **{"images": images, "telemetry": TELEMETRY, "namespace_objects": True, **more})


def inputs(*given, **more):
    return migrations.inputs_of(score.only(rendered(*given, **more), "Job"))


class Cluster:
    """``ran``: the Jobs that were created. They fail while it is ``broken``."""

    def __init__(self, api, folder):
        self.api, self.folder, self.ran, self.broken = api, folder, [], False
        self.client = Client(connect(api.kubeconfig(folder)), sleep=lambda _: None)
        api.on_write = self._control

    def _control(self, _api, _path, live):
        if live["kind"] == "Job" and not live.get("status"):
            self.ran.append(live)
            live["status"] = {"conditions": [{"type": "Failed" if self.broken else "Complete", "status": "True"}], "succeeded": int(not self.broken)}
        if live["kind"] == "Deployment":
            counts = dict.fromkeys(("replicas", "updatedReplicas", "readyReplicas", "availableReplicas"), live["spec"]["replicas"])
            live["status"] = {"observedGeneration": live["metadata"]["generation"], **counts}

    @property
    def revisions(self):
        return history.read(self.client, "hello", "hello")

    def release(self, manifests=(), revision=""):
        """Return whether a migration ran."""
        before = len(self.ran)
        with contextlib.suppress(NotReady) if self.broken else contextlib.nullcontext():
            self.done = release.release(self.client, release.Request(plan.Request("hello", "hello", tuple(manifests)), revision=revision), lambda _: None)
        return len(self.ran) > before

    def foretold(self, manifests):
        """Return whether the plan has a new Job, and whether a point is set."""
        done = actions.run("rollout", check_mode=True, kubeconfig=str(self.api.kubeconfig(self.folder)), name="hello", namespace="hello", definitions=manifests)
        planned = any(pair.new.get("kind") == "Job" for pair in sent.pairs(sent.identify(done["sent"])[0]))
        return planned, bool(save.migrating(self.revisions, manifests, PARTS, migrations.read(self.client, "hello")))


@pytest.fixture
def cluster(api, tmp_path):
    made = Cluster(api, tmp_path)
    assert made.release(rendered(tmp_path).definitions)
    return made


@pytest.mark.parametrize("seed", [0, *(pytest.param(each, marks=pytest.mark.slow) for each in range(1, 4))])
def test_it_runs_whenever_the_database_may_lack_it_and_only_then(cluster, tmp_path, seed):
    dice, files, migrated = random.Random(seed), "one", "one"
    events = ["page", "page", "files", "fail", "rollback", "replace"]
    for number, event in enumerate(dice.sample(events, len(events)) + dice.choices(events, k=2 * seed), 2):
        files = dice.choice(sorted({"one", "two", "three"} - {files})) if event in ("files", "fail") else files
        if event == "rollback" and len([each for each in cluster.revisions if each.status != history.FAILED]) > 1:
            assert not cluster.release(revision="previous")
            migrated = ""
        if event == "replace":
            migrations.forget(cluster.client, "hello", ["hello"])
            migrated = ""
        manifests, needed, cluster.broken = rendered(tmp_path, number, files).definitions, files != migrated, event == "fail"
        assert (*cluster.foretold(manifests), cluster.release(manifests)) == (needed, needed, needed), (number, event)
        migrated = "" if cluster.broken else files
        if not cluster.broken:
            assert (cluster.release(manifests), cluster.done.changed) == (False, False)
            assert not needed or cluster.ran[-1]["spec"]["template"]["spec"]["containers"][0]["image"] == image(number)
        cluster.broken = False


def test_new_data_gets_the_migration_and_a_point_without_a_new_image(cluster, tmp_path):
    manifests = rendered(tmp_path, 2).definitions
    assert not cluster.release(manifests)
    assert migrations.forget(cluster.client, "hello", ["other"]) == []
    assert migrations.forget(cluster.client, "hello", ["hello"]) == ["hello"]
    assert cluster.foretold(rendered(tmp_path, 2, item={"replicas": 3}).definitions) == (True, True)
    assert cluster.release(manifests)
    assert image(1) not in json.dumps(cluster.ran[-1])


def test_the_job_of_an_interrupted_release_voids_the_earlier_one(cluster, tmp_path):
    [earlier] = migrations.read(cluster.client, "hello")
    later = score.only(rendered(tmp_path, 2, "two"), "Job")
    cluster.api.put(
        f"/apis/batch/v1/namespaces/hello/jobs/{later['metadata']['name']}", later | {"metadata": earlier["metadata"] | {"name": later["metadata"]["name"]}}
    )
    assert cluster.release(rendered(tmp_path, 3).definitions)


def test_a_new_database_voids_the_job_of_the_lost_one(cluster):
    def psql(script):
        assert "CREATE DATABASE" not in script or not migrations.read(cluster.client, "hello")
        return json.dumps({"superuser": True, "databases": {}, "roles": {}, "sessions": []})

    request = ensure.Request((Binding("hello", "db", "hello"),), Server("postgres", 5432, "ca"), Policy(), store="hello")
    ensure.ensure(request, cluster.client, psql, True)
    assert migrations.read(cluster.client, "hello")
    ensure.ensure(request, cluster.client, psql, False)
    assert not migrations.read(cluster.client, "hello")


def test_a_migration_without_files_keeps_its_job_and_runs_with_each_image(cluster, tmp_path):
    plain = SCORE.replace(", files: [migrations]", "")
    assert rendered(tmp_path, 1, "", SCORE).definitions == rendered(tmp_path, 1, "one", plain).definitions
    assert [cluster.release(rendered(tmp_path, number, text=plain).definitions) for number in (1, 2, 2)] == [True, True, False]
    assert migrations.forget(cluster.client, "hello") == []


def test_the_check_of_a_migration_never_counts_as_the_migration(cluster, tmp_path):
    request = plan.Request("hello", "hello", tuple(rendered(tmp_path, 2, "two").definitions))
    strategy = Strategy.from_json(rendered(tmp_path, text=SCORE.replace("files:", "plan: [plan], files:")).strategies[0])
    assert strategy.migration == Migration(("plan",))
    with pytest.raises(NotFound, match="before its output was read"):  # no kubelet runs it
        migration.check(cluster.client, request, history.standing(cluster.revisions), strategy, lambda _: None)
    assert ("-plan-" in cluster.ran[-1]["metadata"]["name"], migrations.inputs_of(cluster.ran[-1])) == (True, "")


def test_a_drill_migrates_with_the_image_that_runs(cluster, tmp_path):
    cluster.release(rendered(tmp_path, 2).definitions)
    for name in ("hello-db", "hello-session"):
        cluster.api.put(f"/api/v1/namespaces/hello/secrets/{name}", {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name, "namespace": "hello"}})
    [first] = drill.read(cluster.client, "hello", ["hello"], ()).services[0].spec["initContainers"]
    assert (first["args"], first["image"]) == (["migrate"], image(2))


def test_the_inputs_are_all_but_the_image_and_passwords(tmp_path):
    def database(**more):
        return {"bindings": [score.POSTGRES | more]}

    [binding], [secret] = score.POSTGRES["bindings"], score.DELIVERED
    usual = inputs(tmp_path)
    assert usual == inputs(tmp_path, 2) == inputs(tmp_path, **database(bindings=[binding | {"version": "new"}]))
    changes = [
        {"files": "two"},
        {"text": SCORE.replace("[migrate]", "[upgrade]")},
        {"text": SCORE.replace("[migrations]", "[migrations, more]")},
        {"item": {"variables": {"SCHEMA": "other"}}},
        {"secrets": [secret | {"version": "new"}]},
        database(bindings=[binding | {"database": "other"}]),
        *(database(**{key: "other"}) for key in ("host", "engine_version", "secret_arn")),
    ]
    assert [each for each in changes if inputs(tmp_path, **each) in (usual, "")] == []


def test_it_runs_with_each_image_where_new_data_would_go_unnoticed(tmp_path):
    assert inputs(tmp_path, existing={"tree": str(tmp_path / "tree")}) == ""
    theirs = [{"type": "postgres", "outputs": {"host": "db.example.com"}}]
    mysql = score.POSTGRES | {"bindings": [*score.POSTGRES["bindings"], {"service": "hello", "resource": "old", "secret": "hello-old"}]}
    for text, resources in ((SCORE, theirs), (SCORE + "  old: {type: mysql}\n", []), (SCORE.replace("  db: {type: postgres}\n", ""), [])):
        assert inputs(tmp_path, text=text, resources=resources, bindings=[mysql]) == ""
        assert "migrate.files has no effect" in "".join(gather([{"source": str(tmp_path)}], "hello", "localhost", tmp_path, resources).warnings)


@pytest.mark.parametrize(
    ("old", "new", "said"),
    [
        ("[migrations]", "[a/../../sql]", r"score.yaml:5.*`a/../../sql` is outside the folder"),
        ("[migrations]", "[/sql]", "is outside the folder"),
        ("[migrations]", '["!sql"]', "names no part of the source"),
        ("[migrations]", "[]", "migrate.files"),
        ("image: .", "image: 'nginx:1.27'", "needs a main container with `image: .`"),
    ],
)
def test_wrong_files_are_refused(tmp_path, old, new, said):
    with pytest.raises(InvalidInput, match=said):
        rendered(tmp_path, text=SCORE.replace(old, new))
