# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster admits the images of running and kept releases, and the helpers. The scenario site asks a real API server about the policy itself."""

import json
import random
import re
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import error_texts
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed import declaration as setting
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed import listing
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import admission
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import cosign
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results
from support import kube_api, registry, revisions, signing
from support.rollout import Town
from support.team import KEYS, NAMES, Refused, Team
from support.tree import CORE

POLICY = admission.POLICY.path(None, "slipway-images-hello")
TOOL = f"tools.example.com/debug@sha256:{'a' * 64}"


@pytest.fixture
def team(tmp_path, monkeypatch):
    monkeypatch.setattr(admission, "_RELOAD", 0)
    with kube_api.running() as api, registry.serve() as fake, signing.connect(fake) as client:
        made = Team(tmp_path, Town(api, tmp_path), fake, client, monkeypatch)
        made.admission = {"images": [TOOL]}
        (tmp_path / "policy.yml").unlink()
        yield made


def admitted(team):
    """Return the versions of shop in the expression that the API server evaluates; None without a policy."""
    live = team.town.api.objects.get(POLICY)
    keys = live and json.loads(live["spec"]["variables"][0]["expression"])
    assert not live or admission.key(TOOL) in keys
    return live and sorted(number for image, number in team.numbers.items() if "/shop@" in image and admission.key(image) in keys)


def release(team, *numbers, by=""):
    for number in numbers:
        team.edit(number)
        for name in NAMES if by else ():
            cosign.sign(team.registry, name, signing.push(team.registry, name, f"{name}{number}"), KEYS[by])
        team.site()
        team.module("deployed_admit", {}, settle=True)


def offer(team, number, **scope):
    """List a version without releasing it, as a run does that is killed then, or that writes a tree."""
    team.edit(number)
    with team.monkeypatch.context() as patch:
        patch.setattr(team, "rollout", lambda *_, **__: history.Revision)
        patch.setattr(history.Revision, "changed", False, raising=False)
        team.site(**scope)


def test_a_second_run_writes_nothing_and_one_after_a_kill_corrects_the_list(team):
    release(team, 1)
    before = len(team.town.api.writes())
    assert (team.site(), team.town.api.writes()[before:]) == (False, [])
    offer(team, 2)
    assert admitted(team) == [1, 2]
    pods = {"replicas": 1, "template": {"spec": {"containers": [{"name": "a", "image": team.image("shop", 2)}]}}}
    orphan = {"name": "next", "ownerReferences": [{"kind": "Deployment", "uid": "deleted"}]}
    team.town.api.put("/apis/apps/v1/namespaces/hello/replicasets/next", {"apiVersion": "apps/v1", "kind": "ReplicaSet", "metadata": orphan, "spec": pods})
    release(team, 1)
    assert admitted(team) == [1]


@pytest.mark.slow
def test_an_earlier_history_is_listed_and_switching_off_leaves_nothing(team):
    team.admission = {"enabled": False}
    release(team, 1, 2)
    before = set(team.town.api.objects)
    team.admission = {"images": [TOOL]}
    assert (admitted(team), team.site(), admitted(team)) == (None, True, [1, 2])
    team.admission = {"enabled": False}
    assert (team.site(), team.site(), set(team.town.api.objects)) == (True, False, before)


@pytest.mark.slow
def test_an_image_stays_while_a_workload_uses_it_but_enters_by_no_workload(team):
    release(team, 1)
    offer(team, 2)
    for number in (2, 3):
        job = {"spec": {"template": {"spec": {"containers": [{"name": "a", "image": team.image("shop", number)}]}}}}
        live = {"apiVersion": "batch/v1", "kind": "CronJob", "metadata": {"name": f"own{number}"}, "spec": {"jobTemplate": job}}
        team.town.api.put(f"/apis/batch/v1/namespaces/hello/cronjobs/own{number}", live)
    release(team, 1)
    assert admitted(team) == [1, 2]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("gates", "by", "admits"),
    [
        *(("{}", by, by == "ci") for by in ("", "eve", "ada", "ci")),
        ("{signatures: {by: [ci]}}", "ada", False),
        ("{signatures: {by: [ci, ada]}}", "ada", True),
    ],
)
def test_with_keys_only_a_signed_digest_is_listed(team, gates, by, admits):
    team.policy(gates)
    release(team, 1, by="ci")
    if admits:
        release(team, 2, by=by)
    else:
        with pytest.raises(Refused, match="admits only images that a key of its policy has signed"):
            release(team, 2, by=by)
    assert admitted(team) == [1, 2][: 1 + admits]


@pytest.mark.slow
def test_admission_begins_while_an_unsigned_release_runs(team):
    team.policy()
    team.admission = None
    release(team, 1, 2)
    team.admission = {"images": [TOOL]}
    release(team, 2)
    assert (admitted(team), team.warnings) == ([2], [])
    with pytest.raises(Refused, match="has signed"):
        release(team, 3)
    release(team, 3, by="ci")
    assert admitted(team) == [2, 3]
    with pytest.raises(Refused, match="has signed"):
        team.rollback("1")


@pytest.mark.slow
@pytest.mark.parametrize("damage", [Path.unlink, lambda path: path.write_text("no key")])
def test_a_key_that_cannot_be_read_admits_nothing(team, damage):
    team.policy("{signatures: {by: [ci, ada]}}")
    damage(team.folder / "ada.pub")
    with pytest.raises(Refused, match="has signed"):
        release(team, 1, by="ada")
    release(team, 1, by="ci")
    damage(team.folder / "ci.pub")
    with pytest.raises(Refused, match="no public key of the policy can be read"):
        release(team, 2, by="ci")
    assert admitted(team) == [1]


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["DaemonSet", "Pod"])
def test_the_first_list_stops_no_pod_of_others(team, kind):
    spec = {"containers": [{"name": "proxy", "image": "mesh.example.com/proxy:1"}]}
    metadata = {"name": "other", "ownerReferences": [{"kind": "ReplicaSet", "uid": "1"}]}
    if kind == "Pod":
        path, live = "/api/v1/namespaces/hello/pods/other", {"apiVersion": "v1", "spec": spec}
    else:
        path = "/apis/apps/v1/namespaces/hello/daemonsets/other"
        live = {"apiVersion": "apps/v1", "spec": {"template": {"spec": spec}}}
    team.town.api.put(path, live | {"kind": kind, "metadata": metadata})
    with pytest.raises(Refused, match=r"could no longer start: mesh\.example\.com/proxy:1"):
        release(team, 1)
    assert (admitted(team), team.live("shop")) == (None, None)
    team.admission["images"].append("mesh.example.com/proxy:1")
    release(team, 1)
    assert admitted(team) == [1]


@pytest.mark.slow
def test_a_full_list_drops_the_oldest_and_a_rollback_lists_it_again(team, monkeypatch):
    for module in (admission, listing):
        monkeypatch.setattr(module, "ADMITTED", replace(admission.ADMITTED, most=5))
    release(team, 1, 2, 3)
    assert admitted(team) == [2, 3]
    team.rollback("1")
    assert admitted(team) == [1, 3]
    team.admission["images"] += ["a:1", "b:1", "c:1"]
    with pytest.raises(Refused, match="would admit 6 images, but a policy holds 5"):
        release(team, 1)


@pytest.mark.slow
@pytest.mark.parametrize("earlier", [True, False])
def test_a_revision_without_a_seal_rolls_back_but_lists_no_image(team, earlier):
    release(team, 1, 2)
    api, first = team.town.api, history.read(team.town.client(), "hello", "hello")[0]
    if earlier:
        revisions.unseal(api, "hello")
    other = json.dumps(first.manifests).replace(team.image("shop", 1), TOOL.replace("aaaa", "bbbb"))
    revisions.store(api, "hello", 1, json.loads(other))
    with pytest.raises(Refused, match="revision 1 is not sealed, and has images that hello does not admit"):
        team.rollback("1")
    assert "bbbb" * 4 not in json.dumps(api.objects[POLICY])
    revisions.store(api, "hello", 1, first.manifests)
    team.rollback("1")
    assert history.read(team.town.client(), "hello", "hello")[-1].restores == 1


def test_an_old_cluster_and_missing_rights_stop_the_run_before_any_write(team):
    api = team.town.api
    old = {"resources": [{"name": "validatingwebhookconfigurations"}]}
    api.faults.append(kube_api.Fault("GET", "/apis/admissionregistration.k8s.io/v1", 200, old, times=99, exact=True))
    with pytest.raises(Refused, match=r"needs Kubernetes 1\.30"):
        team.site()
    api.faults.append(kube_api.Fault("GET", "validatingadmissionpolic", 403, times=9))
    with pytest.raises(Refused, match="Ask for the rights on validatingadmissionpolicies"):
        team.site()
    assert api.writes() == []
    team.admission = {"enabled": False}
    assert team.site()


@pytest.mark.slow
def test_a_release_waits_until_the_new_list_counts(team):
    release(team, 1)
    said = f"denied request: {team.image('stock', 2)} is not released in the namespace hello."
    late = kube_api.Fault("PATCH", "slipway-admission-probe", 403, {"message": said})
    team.town.api.faults.append(late)
    release(team, 2)
    assert (late.times, sum("slipway-admission-probe" in line for line in team.town.api.log)) == (0, 2)


@pytest.mark.slow
def test_a_cluster_that_pulls_keeps_the_last_versions(team):
    for number in range(1, history.KEEP + 3):
        offer(team, number, pulls=True, gitops=str(team.folder))
    assert admitted(team) == list(range(3, history.KEEP + 3))


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(2))
def test_after_any_commands_the_list_has_the_kept_releases_and_no_other(team, seed, monkeypatch):
    monkeypatch.setattr(history, "KEEP", 3)
    dice = random.Random(seed)
    release(team, 1, 2)
    for _ in range(10):
        good = [each for each in history.read(team.town.client(), "hello", "hello") if each.status != history.FAILED]
        number, back = dice.randint(1, 8), str(dice.choice(good).number)
        dice.choice([lambda n, _: release(team, n), lambda n, _: offer(team, n), lambda _, revision: team.rollback(revision)])(number, back)
        team.module("deployed_admit", {}, settle=True)
        kept = {image for each in history.read(team.town.client(), "hello", "hello") for image in admission.images_in(each.manifests)}
        assert admitted(team) == sorted(team.numbers[image] for image in kept if "/shop@" in image)


@pytest.mark.parametrize(
    ("value", "enabled", "mistake"),
    [
        ({}, True, ""),
        ({"images": [TOOL, "docker.io/istio/proxyv2:1.24"]}, True, ""),
        ({"enabled": "no", "images": None}, False, ""),
        ({"enabled": "perhaps"}, False, "write true or false"),
        ({"images": TOOL}, True, "write a list"),
        *(({"images": [image]}, True, "write one image") for image in ("a/*", "a@sha256:12", "a'] || ['", f"{TOOL}\n", 7)),
    ],
)
def test_the_setting(value, enabled, mistake):
    results = Results({"postgres": {"image": TOOL}, "ingress": {"login": {}}})
    settings = Settings.read({"slipway_admission": value}.get)
    view = setting.view(Environment(settings, results, {}, {}))
    assert (view["enabled"], view["images"][0]) == (enabled, TOOL)
    assert [mistake in each for each in error_texts(setting.mistakes(settings))] == [True] * bool(mistake)


STARTERS = {
    "_delivery/score": "in the release",
    "_delivery/rollout": "copies of the release's pods",
    **dict.fromkeys(("_ui/cli", "_addons/watch", "_delivery/diagnosis"), "the release's image, and the helper postgres"),
    "_addons/backup/files": "the helper backup",
    "_addons/sleep": "admission.NOTHING",
    **dict.fromkeys(("_clients/k8s", "_delivery/release"), "copies of the release's pods, and dry runs"),
    "_operations/verify": "dry runs, the release's image, and a namespace of its own",
    **dict.fromkeys(("_addons/backup/drill", "_addons/backup/postgres", "_addons/backup/velero/declaration.py"), "other namespaces"),
    **dict.fromkeys(("_infra/kind", "_data/servers"), "other namespaces"),
}


def test_code_that_makes_pods_says_how_their_images_are_admitted():
    making = (path.relative_to(CORE).as_posix() for path in CORE.rglob("*.py") if re.search(r'"(initC|ephemeralC|c)ontainers": \[', path.read_text()))
    unknown = [name for name in making if not f"{name}/".startswith(tuple(f"{package}/" for package in STARTERS))]
    assert not unknown, f"{', '.join(unknown)}: an image beside the services belongs in HELPERS of deployed/declaration.py; then add a line to STARTERS"


@pytest.mark.slow
def test_a_promotion_needs_a_signature_only_if_the_policy_asks_for_one(team):
    team.policy()
    team.promote()
    assert admitted(team) == [1]
    team.policy("{signatures: {by: [ci]}}")
    team.edit(2)
    with pytest.raises(Refused, match="has signed"):
        team.promote()


def test_with_gitops_only_a_rollback_goes_on_without_the_cluster():
    def listed(rollback):
        scope = {"purpose": "promote", "promotion": {"rollback": rollback}}
        state = SimpleNamespace(store=None, unknown="it is down", scope=scope)
        made = listing.Listing(state, {"enabled": True, "images": []}, None, False, print)
        return made.before([{"kind": "Deployment"}]), len(made.warnings)

    assert listed(rollback=True) == (False, 1)
    with pytest.raises(Unreachable, match="nothing was written"):
        listed(rollback=False)
