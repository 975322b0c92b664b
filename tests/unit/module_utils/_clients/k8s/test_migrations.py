# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A migration is never left out when it is needed, nor run after a later one, and the plan and the point in the backups foretell it."""

from __future__ import annotations

import contextlib
import json
import random
from unittest import mock

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import targets
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill import services as drill
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres import task as recover
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore import save
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, NotFound, NotReady
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import migrated, migration_work, migrations, plan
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
from support import actions, score, stored
from support.migrations import Data, job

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
PLAIN = SCORE.replace(", files: [migrations]", "")
MORE_MEMORY = {"resources": {"requests": {"memory": "768Mi"}, "limits": {"memory": "768Mi"}}}
PARTS = targets.declared({"some": {"backups": [{"name": "hello-db", "kind": "postgres", "service": "hello", "resource": "db"}]}})
TELEMETRY = {"endpoint": "http://otel:4318", "port": 4318, "namespace": "observability", "pod_labels": {"app": "otel"}}


def image(number):
    return f"localhost:5001/hello@sha256:{number:012x}{'0' * 52}"


def rendered(folder, number=1, files="one", text=SCORE, item=None, **more):
    images = {"hello": {"reference": image(number), "tag": f"v{number}", "migration": files}}
    return score.render([score.write(folder, text) | (item or {})], **{"images": images, "telemetry": TELEMETRY, "namespace_objects": True, **more})


def inputs(*given, **more):
    return migrated.inputs_of(score.only(rendered(*given, **more), "Job"))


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

    def release(self, manifests=(), revision="", again=()):
        """Return whether a migration ran."""
        before, self.said = len(self.ran), []
        request = release.Request(plan.Request("hello", "hello", tuple(manifests), again=frozenset(again)), revision=revision)
        with contextlib.suppress(NotReady) if self.broken else contextlib.nullcontext():
            self.done = release.release(self.client, request, self.said.append)
        return len(self.ran) > before

    def left_out(self):
        return "left out" in "".join(self.said) and "site.yml -e migrate_again=hello" in "".join(self.said)

    def foretold(self, manifests, again=()):
        """Return whether the plan has a new Job, and whether a point is set."""
        done = self.module("rollout", check_mode=True, definitions=manifests, migrate_again=list(again))
        planned = any(pair.new.get("kind") == "Job" for pair in sent.pairs(sent.identify(done["sent"])[0]))
        known = migrations.look(self.client, "hello", again, history.jobs(self.revisions))
        return planned, bool(save.migrating(self.revisions, manifests, PARTS, known))

    def module(self, module, **options):
        return actions.run(module, kubeconfig=str(self.api.kubeconfig(self.folder)), name="hello", namespace="hello", **options)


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


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(2))
def test_earlier_images_return_without_their_migration_until_the_data_is_replaced(api, tmp_path, seed):
    cluster, dice, data = Cluster(api, tmp_path), random.Random(seed), Data()
    versions = {number: rendered(tmp_path, number, text=PLAIN).definitions for number in range(1, 5)}
    events = [("release", 1), ("release", 2), ("rollback", 0), ("release", 1)]
    events += [(event, dice.randrange(1, 5)) for event in dice.sample(["release"] * 6 + ["fail", "fail", "rollback", "replace"], 10)]
    for event, number in events:
        if event == "replace":
            migrations.forget(cluster.client, "hello")
            data.replace()
        if event == "rollback":
            assert not cluster.release(revision=str(min(each.number for each in cluster.revisions if each.status == history.SUPERSEDED)))
        else:
            there = [each["metadata"]["name"] for each in migrations.read(cluster.client, "hello") if each["status"]["succeeded"]]
            done = next(each for each in versions[number] if each["kind"] == "Job")["metadata"]["name"] in there
            needed, cluster.broken = not done and not data.outrun(number), event == "fail"
            assert (cluster.release(versions[number]), cluster.left_out()) == (needed, not (needed or done)), (event, number)
            for happened in (data.start, data.complete)[: needed * (2 - cluster.broken)]:
                happened(number)
            cluster.broken = False


def test_an_old_migration_runs_only_by_force_and_its_failure_blocks_nothing(cluster, tmp_path):
    first, second = rendered(tmp_path, 2).definitions, rendered(tmp_path, 3, "two").definitions
    assert not cluster.release(first)
    cluster.api.objects.pop("/api/v1/namespaces/hello/configmaps/slipway.migrations.hello")  # a Job without a record
    assert cluster.release(second)
    assert (cluster.release(revision="previous"), cluster.left_out()) == (False, True)
    assert (cluster.release(first), cluster.left_out(), cluster.done.changed) == (False, True, False)
    writes = len(cluster.api.writes())
    assert not cluster.release(first)
    assert cluster.foretold(first, ["hello"])[1]
    assert cluster.module("release", check_mode=True, definitions=first, migrate_again=["hello"])["changed"]
    assert "did you mean `hello`?" in cluster.module("release", definitions=first, migrate_again=["helo"])["msg"]
    assert len(cluster.api.writes()) == writes
    cluster.broken = True
    failed = cluster.module("release", definitions=first, migrate_again=["hello"], way_back="To return: restore")
    assert failed["msg"].endswith("To return: restore")
    cluster.broken = False
    assert (cluster.release(first), cluster.left_out(), migrations.read(cluster.client, "hello")) == (False, True, [])
    assert [cluster.release(first, again=["hello"]), cluster.release(first, again=["hello"]), cluster.release(first)] == [True, True, False]
    assert cluster.release(second)


def test_a_service_that_leaves_loses_its_record(cluster, tmp_path):
    cluster.release([each for each in rendered(tmp_path).definitions if each["kind"] == "Namespace"])
    assert migrations.records(cluster.client, "hello") == {}


def test_a_stored_record_opens_and_a_damaged_one_says_nothing(api, tmp_path):
    def superseded():
        known = migrations.look(Cluster(api, tmp_path).client, "x")
        return [number for number in range(1, 6) if known.superseded(job(number))]

    [(path, record)] = json.loads((stored.STORED / "migrations-1.json").read_text()).items()
    api.put(path, record)
    assert superseded() == [1, 2]
    api.objects[path]["data"]["migrations"] += "shop-migrate-00000005\n"
    assert superseded() == []
    api.objects[path]["metadata"]["annotations"]["slipway.platform/format"] = "2"
    with pytest.raises(Conflict, match="newer release"):
        superseded()


@pytest.mark.parametrize("listed", [True, False], ids=["listed", "admitted"])
def test_a_restore_of_the_whole_server_forgets_before_it_writes(cluster, listed):
    peer = {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "hello"}}, "podSelector": {"matchLabels": {"app.kubernetes.io/name": "hello"}}}
    if not listed:
        policy = {"kind": "NetworkPolicy", "metadata": {"name": "postgres", "namespace": "default"}, "spec": {"ingress": [{"from": [peer]}]}}
        cluster.api.put("/apis/networking.k8s.io/v1/namespaces/default/networkpolicies/postgres", policy | {"apiVersion": "networking.k8s.io/v1"})
    server = {"metadata": {"namespace": "default"}, "spec": {"template": {"spec": {"containers": [{"image": "postgres"}]}}}}
    params = {"to": "latest", "backups": {}, "server": server, "history": "", "pull_secret_file": "", "namespaces": ["hello"] * listed}
    store = dict.fromkeys(("Given", "opened", "grant", "pods", "point_in_time"), mock.DEFAULT)
    with mock.patch.multiple(recover, **store, _free_the_claim=mock.Mock(side_effect=InterruptedError)) as patched:
        patched["Given"].of().kubeconfig = cluster.api.kubeconfig(cluster.folder)
        with pytest.raises(InterruptedError):
            recover.postgres_recover(params, False, lambda _: None)
    assert migrations.look(cluster.client, "hello").records == {}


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
    assert migrations.look(cluster.client, "hello") == migrated.Known([])


def test_a_migration_without_files_runs_with_each_image_and_on_new_data(cluster, tmp_path):
    assert rendered(tmp_path, 1, "", SCORE).definitions == rendered(tmp_path, 1, "one", PLAIN).definitions
    assert [cluster.release(rendered(tmp_path, number, text=PLAIN).definitions) for number in (1, 2, 2)] == [True, True, False]
    assert migrations.forget(cluster.client, "hello") == ["hello"]
    assert cluster.release(rendered(tmp_path, 2, text=PLAIN).definitions)


def test_the_check_of_a_migration_never_counts_as_the_migration(cluster, tmp_path):
    request = plan.Request("hello", "hello", tuple(rendered(tmp_path, 2, "two").definitions))
    strategy = Strategy.from_json(rendered(tmp_path, text=SCORE.replace("files:", "plan: [plan], files:")).strategies[0])
    assert strategy.migration == Migration(("plan",))
    with pytest.raises(NotFound, match="before its output was read"):  # no kubelet runs it
        migration.check(cluster.client, request, history.standing(cluster.revisions), strategy, lambda _: None)
    assert ("-plan-" in cluster.ran[-1]["metadata"]["name"], migrated.inputs_of(cluster.ran[-1])) == (True, "")


def test_a_drill_migrates_with_the_image_that_runs(cluster, tmp_path):
    cluster.release(rendered(tmp_path, 2).definitions)
    for name in ("hello-db", "hello-session"):
        cluster.api.put(f"/api/v1/namespaces/hello/secrets/{name}", {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name, "namespace": "hello"}})
    [first] = drill.read(cluster.client, "hello", ["hello"], ()).services[0].spec["initContainers"]
    assert (first["args"], first["image"]) == (["migrate"], image(2))
    migrations.note(cluster.client, "hello", migrations.look(cluster.client, "hello"), [job(3, "two", "hello")])  # of an interrupted release
    released = drill.read(cluster.client, "hello", ["hello"], ())
    assert (released.services[0].spec["initContainers"], released.left_out) == ([], ["hello"])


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


def other_pod(dice):
    """Return options of ``rendered`` that change the migration's pod, and not its work."""
    memory = {"memory": f"{dice.randrange(300, 999)}Mi"}
    choices = [
        {"item": {"resources": {"requests": memory, "limits": memory}}},
        {"settings": {"user": dice.randrange(2000, 3000)}},
        {"settings": {"log_storage": f"{dice.randrange(200, 999)}Mi"}},
        {"settings": {"pull_secret": f"pull-{dice.randrange(99)}"}},
        {"telemetry": dice.choice([None, TELEMETRY | {"endpoint": "http://other:4318"}])},
        {"edit": ("args: [migrate]", f"args: [migrate], timeoutSeconds: {dice.randrange(400, 999)}")},
        {"edit": ("    migrate:", f"    writable: {{/cache{dice.randrange(99)}: 1Mi}}\n    migrate:")},
    ]
    return {key: value for choice in dice.sample(choices, dice.randrange(1, 4)) for key, value in choice.items()}


def version(folder, number, text, edit=("", ""), **more):
    return rendered(folder, number, ["one", "two", "three"][number - 1], text.replace(*edit), **more).definitions


@pytest.mark.parametrize("text", [SCORE, PLAIN], ids=["files", "each image"])
def test_only_image_command_variables_and_files_make_another_migration(tmp_path, text):
    def identity(**more):
        [found] = filter(migrated.is_migration, version(tmp_path, more.pop("number", 1), text, **more))
        return found["metadata"]["name"], migration_work.identify(found)

    name, usual = identity()
    for seed in range(12):
        other_name, same = identity(**other_pod(random.Random(seed)))
        assert (other_name != name, same) == (True, usual), seed
    changes = [
        {"number": 2},
        {"edit": ("[migrate]", "[upgrade]")},
        {"item": {"variables": {"SCHEMA": "other"}}},
        *({"edit": ("image: .,", f"image: ., files: {{/etc/a: {{content: {content}}}}},")} for content in "ab"),
        {"edit": ("image: .,", 'image: ., variables: {KEY: "${resources.session.value}"},')},
    ]
    assert len({usual.work, *(identity(**change)[1].work for change in changes)}) == len(changes) + 1


@pytest.mark.slow
@pytest.mark.parametrize("text", [SCORE, PLAIN], ids=["files", "each image"])
@pytest.mark.parametrize("seed", range(3))
def test_other_settings_of_the_pod_never_run_a_migration(api, tmp_path, text, seed):
    cluster, dice = Cluster(api, tmp_path), random.Random(seed)
    completed, last = [], None  # the versions whose migration the data has, and the one whose Job is there
    events = [("release", 1), ("release", 1), ("release", 2), ("rollback", 0), ("release", 1)]
    events += [(event, dice.randrange(1, 4)) for event in dice.sample(["release"] * 7 + ["rollback", "force"], 9)]
    for step, (event, number) in enumerate(events):
        if event == "rollback":
            cluster.release(revision=str(min(each.number for each in cluster.revisions)))
            last = last if migrations.read(cluster.client, "hello") else None
            continue
        manifests, again = version(tmp_path, number, text, **other_pod(dice)), ["hello"] * (event == "force")
        needed = bool(again) or not (number == last or number in completed[:-1])
        _, sets_point = cluster.foretold(manifests, again)
        assert (sets_point, cluster.release(manifests, again=again)) == (needed and step > 0, needed), step
        if needed:
            completed = completed[: completed.index(number) + 1] if number in completed else [*completed, number]
        last = number if needed or number == last else None
        assert (cluster.release(manifests), cluster.done.changed) == (False, False)


def test_a_migration_that_failed_runs_with_more_memory(cluster, tmp_path):
    cluster.broken = True
    assert cluster.release(version(tmp_path, 2, SCORE))
    cluster.broken = False
    assert cluster.release(version(tmp_path, 2, SCORE, item=MORE_MEMORY))


def test_a_new_secret_runs_the_newest_migration_with_files_and_no_old_one(cluster, tmp_path):
    def with_secret(number, value):
        return version(tmp_path, number, SCORE, secrets=[score.DELIVERED[0] | {"version": value}])

    assert [cluster.release(with_secret(*each)) for each in ((1, "a"), (2, "a"), (1, "b"))] == [True, True, False]
    assert cluster.left_out()


@pytest.mark.parametrize(("name", "text"), [("files", SCORE), ("plain", PLAIN)], ids=["files", "each image"])
def test_a_record_without_identities_gets_them_from_the_history(api, tmp_path, name, text):
    stored.cluster(api, f"rolled-back-{name}-1.json")  # versions 1 and 2, and back to 1
    cluster, manifests = Cluster(api, tmp_path), version(tmp_path, 1, text, item=MORE_MEMORY)
    record = migrations.records(cluster.client, "hello")
    assert cluster.foretold(manifests) == (False, False)
    assert (cluster.release(manifests), cluster.left_out()) == (False, True)
    assert migrations.records(cluster.client, "hello") == record
    [job_of_new_pod] = filter(migrated.is_migration, manifests)
    assert migrations.look(cluster.client, "hello").superseded(job_of_new_pod), "also after the history has moved on"
    assert cluster.release(version(tmp_path, 3, text))


@pytest.mark.parametrize(("name", "text"), [("files", SCORE), ("plain", PLAIN)], ids=["files", "each image"])
def test_a_record_without_identities_or_history_knows_the_same_job(api, tmp_path, name, text):
    path = "/api/v1/namespaces/hello/configmaps/slipway.migrations.hello"
    api.objects[path] = stored.read(f"rolled-back-{name}-1.json")[path]
    [first] = filter(migrated.is_migration, version(tmp_path, 1, text))
    assert migrations.look(Cluster(api, tmp_path).client, "hello").superseded(first)
