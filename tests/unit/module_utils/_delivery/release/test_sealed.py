# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An administrator's run does nothing for a stored revision that its author could not have done alone."""

import copy
import json
import random

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import plan
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import release
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout import task
from ansible_collections.slipway.platform.plugins.module_utils._infra.oidc import permissions
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import confined, history
from support import prod, revisions, score
from support.kube_api import Fault, whole
from support.rollout import SCORE, Town, version

RBAC = "rbac.authorization.k8s.io"
QUOTA = "/api/v1/namespaces/x/resourcequotas/services"
BINDING = {"roleRef": {"apiGroup": RBAC, "kind": "ClusterRole", "name": "view"}}


def made(kind, name, api_version="v1", namespace="", labels=None, **body):
    metadata = {"name": name} | ({"namespace": namespace} if namespace else {}) | ({"labels": labels} if labels else {})
    return whole({"apiVersion": api_version, "kind": kind, "metadata": metadata, **body})


def manifests(value, pods="10", level="restricted"):
    return [
        made("Namespace", "x", labels={"pod-security.kubernetes.io/enforce": level}),
        made("ResourceQuota", "services", namespace="x", spec={"hard": {"pods": pods}}),
        made("ConfigMap", "flags", namespace="x", data={"value": value}),
    ]


BEYOND = [
    made("ClusterRoleBinding", "more", f"{RBAC}/v1", **BINDING),
    made("ClusterRoleBinding", "more", f"{RBAC}/v1", "x", **BINDING),
    made("RoleBinding", "more", f"{RBAC}/v1", "x", **BINDING),
    made("ConfigMap", "more", namespace="kube-system"),
    made("Deployment", "more", "apps/v1", "default"),
    made("Deployment.apps", "more"),
    made("Namespace", "more"),
    made("LimitRange", "more", spec={"limits": []}),
    made("Secret", "more", stringData={"a": "b"}),
    made("PersistentVolume", "more"),
    made("ConfigMap", "more", "example.com/v1"),
    made("ConfigMap", "../../default/configmaps/more"),
    made("ConfigMap", "more", labels={"app.kubernetes.io/name": "../stage"}),
    {"apiVersion": "v1", "kind": "List", "metadata": {"name": "more"}, "items": [made("Namespace", "more")]},
    {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "more", "namespace": ["default"]}},
    {"kind": "ConfigMap"},
    "text",
    None,
]


def forged(dice):
    """Return manifests in which the Namespace and the quota are changed, missing or doubled, with others beside."""
    genuine, loose = manifests("forged"), manifests("forged", "999", "privileged")
    found = [each for pair in zip(genuine[:2], loose[:2], strict=True) for each in dice.sample(pair, dice.randrange(3))]
    found += [genuine[2], *dice.sample(BEYOND, dice.randrange(1, 5))]
    return dice.sample(found, len(found))


def go(client, wanted=(), revision="", check=False):
    request = release.Request(plan.Request("x", "x", tuple(wanted), check=check), revision=revision)
    return release.release(client, request, lambda _: None)


def read(client):
    return history.read(client, "x", "x")


def value(api):
    return api.objects["/api/v1/namespaces/x/configmaps/flags"]["data"]["value"]


def beyond_developers(api):
    own = tuple(f"/api/v1/namespaces/x/{each}" for each in ("secrets/release", "secrets/applyset", "configmaps/flags"))
    found = {path: live for path, live in api.objects.items() if not path.startswith(own)}
    return copy.deepcopy({path: (live["metadata"].get("labels"), live.get("spec")) for path, live in found.items()})


@pytest.mark.parametrize("seed", range(8))
def test_a_forged_revision_changes_only_what_a_developer_could(api, client, seed):
    dice, earlier, restores = random.Random(seed), seed & 1, seed & 2
    go(client, manifests("one"))
    go(client, manifests("two"))
    if earlier:
        revisions.unseal(api, "x")
    if seed & 4:
        parent = api.objects["/api/v1/namespaces/x/secrets/applyset-x"]["metadata"]["annotations"]
        parent["applyset.kubernetes.io/contains-group-kinds"] = f"ConfigMap,ClusterRole.{RBAC},Secret"
    before = beyond_developers(api)
    if restores:
        revisions.store(api, "x", 2, forged(dice), "deployed")
        api.faults.append(Fault("PATCH", "configmaps/flags", 422, {"message": "no"}))
        with pytest.raises(InvalidInput, match="Release 2 was restored") as caught:
            go(client, manifests("three"))
        said = caught.value.message
    else:
        revisions.store(api, "x", 1, forged(dice))
        said = " ".join(go(client, revision="1").warnings)
    assert (value(api), beyond_developers(api)) == ("forged", before)
    assert "is not sealed" in said
    assert "no say in" in said


@pytest.mark.parametrize("revision", ["1", "previous"])
@pytest.mark.parametrize("place", [{"namespace": "stage"}, {"api_version": "example.com/v1"}])
def test_no_rollback_prunes_an_object_that_its_revision_has_in_another_place(api, client, place, revision):
    go(client, manifests("one"))
    go(client, manifests("two"))
    revisions.store(api, "x", 1, [*manifests("one")[:2], made("ConfigMap", "flags", **place)])
    writes = len(api.writes())
    with pytest.raises(InvalidInput, match=r"1 is not sealed, .* ConfigMap \w+/flags, so going back would delete"):
        go(client, revision=revision)
    assert (value(api), api.writes()[writes:]) == ("two", [])


@pytest.mark.parametrize("kind", ["StatefulSet", "List", "ClusterRole", None, "LimitRange"])
def test_no_rollback_stops_a_workload_for_which_its_revision_may_have_another_object(api, client, kind):
    nightly = made("CronJob", "nightly", api_version="batch/v1")
    go(client, manifests("one"))
    go(client, [*manifests("two"), nightly])
    revisions.store(api, "x", 1, [*manifests("one"), made(kind, "earlier")])
    if kind == "LimitRange":  # Slipway has made it, so the job was added later
        go(client, revision="1")
    else:
        with pytest.raises(InvalidInput, match="so going back would delete what runs"):
            go(client, revision="1")
    assert any(path.endswith("/nightly") for path in api.objects) == (kind != "LimitRange")


def test_all_readers_get_generated_forgeries_confined(api, client):
    go(client, manifests("one"))
    for number in range(2, 42):
        revisions.store(api, "x", number, forged(random.Random(number)))
    found = read(client)[1:]
    assert {history.digest_of(each.manifests) for each in found} == {history.digest_of(manifests("forged"))}
    assert {(each.trust, bool(each.unheeded)) for each in found} == {(history.FOREIGN, True)}
    assert len(found) == 40


def test_a_sealed_revision_brings_its_quota_back_and_an_earlier_one_names_it(api, client):
    for name, pods in (("one", "5"), ("two", "10")):
        go(client, manifests(name, pods))
    assert (go(client, revision="1").warnings, api.objects[QUOTA]["spec"]["hard"]) == ([], {"pods": "5"})
    revisions.unseal(api, "x")
    [warning] = go(client, revision="2").warnings
    assert (value(api), api.objects[QUOTA]["spec"]["hard"]) == ("two", {"pods": "5"})
    assert warning.endswith("no say in ResourceQuota x/services")


def test_a_failed_quota_is_taken_back_to_that_of_an_unsealed_revision(api, client):
    go(client, manifests("one"))
    revisions.unseal(api, "x")
    api.faults.append(Fault("PATCH", "configmaps/flags", 422, {"message": "no"}))
    with pytest.raises(InvalidInput, match=r"Release 1 was restored and is ready, after \S+ s\.$"):
        go(client, manifests("two", "1"))
    assert api.objects[QUOTA]["spec"]["hard"] == {"pods": "10"}


def test_an_upgrade_seals_what_the_renderer_made_without_a_new_revision(api, client, tmp_path):
    api.on_write = prod.ready
    service = score.write(tmp_path, SCORE.partition("resources:")[0].replace("canary", "rolling"))
    more = {"namespace": "x", "namespace_objects": True, "settings": {"quota": {"pods": 20, "limits.memory": "8Gi"}}}
    wanted = score.render([service], images=score.images("shop"), bindings=[], secrets=[], **more).definitions
    assert {each["kind"] for each in confined.guarded(wanted, "x")} == {"Namespace", "LimitRange", "ResourceQuota"}
    go(client, wanted)
    revisions.unseal(api, "x")
    writes = len(api.writes())
    assert (go(client, wanted, check=True).changed, api.writes()[writes:]) == (False, [])
    done = go(client, wanted)
    assert (done.revision, done.changed, done.warnings, read(client)[0].trust) == (1, False, [], history.SEALED)
    writes = len(api.writes())
    assert (go(client, wanted).changed, api.writes()[writes:]) == (False, [])


def test_a_seal_holds_for_one_place_and_one_outcome(api, client):
    go(client, manifests("one"))
    history.fail(client, "x", "x", history.begin(client, "x", "x", read(client), manifests("two"), 0), "broken")
    api.objects[revisions.path_of("x", 2)]["metadata"]["labels"]["slipway.platform/status"] = "superseded"
    revisions.store(api, "x", 3, manifests("one"), "deployed", created="2020-01-01T00:00:00Z")
    copied = copy.deepcopy(api.objects[revisions.path_of("x", 1)])
    api.put(revisions.path_of("x", 9), copied | {"metadata": {"labels": copied["metadata"]["labels"]}})
    assert [(each.number, each.trust) for each in read(client)] == [(1, "sealed"), (2, "foreign"), (3, "foreign")]
    assert not read(client)[2].created.startswith("2020")
    annotations = api.objects["/api/v1/namespaces/x"]["metadata"]["annotations"]
    api.put("/api/v1/namespaces/y", made("Namespace", "y") | {"metadata": {"annotations": annotations}})
    for namespace, name in (("y", "x"), ("x", "other")):
        revisions.store(api, namespace, 1, manifests("one"), "deployed", name)
        [found] = history.read(client, namespace, name)
        assert (found.trust == history.SEALED, "Namespace x" in found.unheeded) == (False, True)


def test_no_run_seals_what_it_takes_from_a_forged_revision(api, client):
    go(client, manifests("one"))
    begun = history.begin(client, "x", "x", read(client), manifests("two"), 0)
    revisions.store(api, "x", 3, [*manifests("one"), made("ConfigMap", "more"), BEYOND[0]], "deployed")
    assert history.finish(client, "x", "x", begun) == 4
    merged = read(client)[-1]
    assert (merged.trust, merged.unheeded, len(merged.manifests)) == (history.FOREIGN, (), 4)


@pytest.mark.parametrize("saved", [manifests("one"), [*manifests("one", level="privileged"), BEYOND[0]]])
def test_a_new_cluster_takes_only_usual_objects_from_a_backup(api, client, saved):
    api.put("/api/v1/namespaces/x", made("Namespace", "x"))
    created = "2026-01-01T00:00:00Z"
    history.put(client, "x", "x", [history.Revision(4, history.DEPLOYED, "", tuple(saved), created=created)])
    [found] = read(client)
    assert (found.status, found.trust, found.created) == (history.DEPLOYED, history.FOUND, created)
    assert list(found.manifests) == (saved if len(saved) == 3 else [saved[2]])


def test_a_user_without_rights_on_the_namespace_releases_and_reads(api, client):
    api.put("/api/v1/namespaces/x", made("Namespace", "x"))
    api.faults.append(Fault("PATCH", "namespaces/x?", 403, times=99))
    for name in ("one", "two"):
        go(client, manifests(name)[2:])
    assert (go(client, revision="previous").warnings, value(api), revisions.seals_of(api, "x")) == ([], "one", [])
    api.faults += [Fault("GET", "/api/v1/namespaces/x", 403, times=9, exact=True), Fault("GET", "istio", 403, times=9)]
    assert [each.status for each in read(client)] == ["superseded", "superseded", "deployed"]


def test_the_seals_are_bounded_and_a_rollout_needs_one(api, client, monkeypatch):
    monkeypatch.setattr(history, "KEEP", 2)
    go(client, manifests("0"))
    counts = []
    for number in range(1, 5):
        begun = history.begin(client, "x", "x", read(client), manifests(str(number)), 0, "first")
        for turn in range(10 if number == 1 else 1):
            begun = history.keep_rollout(client, "x", "x", begun, f"step {turn}")
        assert read(client)[-1].rollout == begun.rollout
        history.finish(client, "x", "x", begun)
        counts.append(len(revisions.seals_of(api, "x")))
    assert counts[0] <= 14
    assert counts[2] == counts[3] <= 9
    api.faults.append(Fault("PATCH", "namespaces/x?", 403))
    with pytest.raises(Denied, match="right to patch the Namespace x"):
        history.begin(client, "x", "x", read(client), manifests("more"), 0, "first")


def test_a_developer_may_write_each_kind_that_counts_as_theirs_but_no_namespace(api):
    roles = [api.answer("GET", f"/apis/{RBAC}/v1/clusterroles/system:aggregate-to-edit", {}, {})[1]]
    roles += [each for each in permissions.objects([]) if each["metadata"]["name"] == "slipway:developer"]
    rules = [rule for role in roles for rule in role["rules"] if "patch" in rule["verbs"]]
    writable = {(group, plural) for rule in rules for group in rule["apiGroups"] for plural in rule["resources"]}
    wanted = [each.lower().partition(".") for each in confined.OF_DEVELOPERS - {"Route.route.openshift.io"}]
    assert {(group, f"{kind}s".replace("ys", "ies")) for kind, _, group in wanted} <= writable
    assert ("", "namespaces") not in writable


@pytest.mark.slow
@pytest.mark.parametrize("earlier", [True, False])
def test_only_a_rollout_with_a_sealed_or_inherited_state_goes_on(api, tmp_path, monkeypatch, earlier):
    town = Town(api, tmp_path, past_polls=True)
    client = town.client()
    monkeypatch.setattr(task.Client, "open", lambda _kubeconfig: client)
    monkeypatch.setattr(task, "_world", lambda *_: town.world(client))

    def run(rendered=None, patience=300):
        given = {key: getattr(rendered, key, []) for key in ("definitions", "strategies", "src", "secret_files")}
        given |= {"timeout": 30, "force": False, "word": None, "by": "", "monitoring": {}, "ca_file": None}
        place = {"kubeconfig": str(api.kubeconfig(tmp_path)), "name": "hello", "namespace": "hello"}
        return task.rollout(given | place | {"patience": patience, "load_balancer": {}}, False, lambda _: None)

    run(version(tmp_path, "1"))
    run(version(tmp_path, "2"), patience=0)
    if earlier:
        revisions.unseal(api, "hello")
    else:
        annotations = api.objects[revisions.path_of("hello", 2)]["metadata"]["annotations"]
        state = json.loads(annotations["slipway.platform/rollout"])
        state["services"]["shop"]["done"] = True
        annotations["slipway.platform/rollout"] = json.dumps(state)
        assert "no say in the state of its rollout" in run().warnings[-1]
        assert (town.signed, town.weight) == ([], 5)
    done = run(None if earlier else version(tmp_path, "2"))
    assert (done.waits, done.revision, town.signed) == (False, 2 if earlier else 3, [("rollout", "2")])
    assert 50 in [weight for _, weight in town.weights]
