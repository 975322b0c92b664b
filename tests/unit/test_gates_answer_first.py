# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gates answer before anything changes, a plan covers what its job will change, and a waiting plan belongs to the environment."""

import json
import random
import re
from datetime import UTC, datetime, timedelta

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.pairs import ensure_pair
from support import actions, images, kube_api
from support.prod import running_prod
from support.registry import Fault

pytestmark = pytest.mark.slow

COMMIT = "1a2b3c4d5e6f"
PROMOTE = {"version": "v1.0.0-rc.1", "candidate": "one", "provision": True}
APPROVALS = {"approvals": {"quorum": 1, "from": ["ada", "bob"], "valid": "24h"}}
# The other roles build images. The role secrets stands for them all.
ROLES = ("--skip-tags", "registry,ingress,postgres,observability")


def frozen():
    start = (datetime.now(UTC) - timedelta(days=1)).strftime("%Y-%m-%dT%H:%M")
    return {"windows": {"zone": "UTC", "deny": [{"name": "freeze", "rrule": "FREQ=YEARLY", "start": start, "duration": "5d"}]}}


@pytest.fixture
def prod(tmp_path):
    with running_prod(tmp_path) as running:
        yield running


def hash_in(shown):
    return re.findall(r"plan (sha256:\w+)", shown)[-1]


def test_the_list_holds_exactly_the_promotions_that_can_still_pass(prod):
    chance, expected = random.Random(33), {}
    gates = {**APPROVALS, **frozen(), "signatures": {"by": ["ci"]}}
    for turn in range(40):
        number, person, commit = chance.randrange(4), chance.choice(["mia", "tom"]), chance.choice(["", COMMIT])
        version, step = f"v1.{number}.0-rc.1", chance.choice(["ask", "ask", "ask", "withdraw", "stop"])
        if step == "withdraw":
            prod.waiting(withdraw=version)
            expected.pop(version, None)
        else:
            prod.build(f"build-{number}")
            chosen = dict(chance.sample(sorted(gates.items()), chance.randint(1, 3)))
            prod.gates(chosen)
            if step == "stop":
                (prod.folder / "policy.yml").write_text((prod.folder / "policy.yml").read_text().replace("- rc", "- release"))
            with prod.untouched():
                planned = prod.ask(version, f"build-{number}", person, commit=commit)
            waits = step == "ask" and (commit or list(chosen) == ["windows"])
            assert planned["outcome"] == ("defer" if waits else "deny"), turn
            assert planned["plan"]["requester"] == expected.setdefault(version, person), turn
            if step == "stop":
                del expected[version]
        assert {one["version"]: one["requester"] for one in prod.waiting()["promotions"]} == expected, turn


def test_a_ready_image_that_no_node_runs_stops_the_run_at_its_start(prod, tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))  # the machine's may know the platforms already
    labels = {"kubernetes.io/os": "linux", "kubernetes.io/arch": "arm64"}
    node = {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "a", "labels": labels}}
    prod.kube.put("/api/v1/nodes/a", node)
    digest = images.manifest(prod.registry, "proxy", "for amd64")
    prod.further_containers = {"proxy": {"image": f"{prod.host}/proxy@{digest}"}}
    with prod.untouched():
        shown = prod.run("site", "--check", ends=2)
    assert "is for linux/amd64, but the nodes are arm64" in " ".join(shown.split())


def test_a_tag_before_its_build_waits_only_for_a_pipeline(prod):
    with pytest.raises(AssertionError, match="has not built or received it yet"):
        prod.ask("v1.0.0-rc.1", "late")
    assert prod.ask("v1.0.0-rc.1", "late", commit=COMMIT)["outcome"] == "defer"
    assert prod.waiting()["promotions"] == [{"version": "v1.0.0-rc.1", "candidate": "late", "services": ["shop"], "requester": "mia", "commit": COMMIT}]
    prod.build("late")
    planned = prod.ask("v1.0.0-rc.1", "late", "schedule", commit=COMMIT, resume=True)
    assert (planned["outcome"], planned["plan"]["requester"]) == ("allow", "mia")


def test_a_schedule_begins_nothing_and_changes_no_plan(prod):
    prod.build("one")
    prod.gates(frozen())
    assert prod.ask("v1.0.0-rc.1", "one", resume=True)["stands"]
    assert prod.waiting()["promotions"] == []
    prod.ask("v1.0.0-rc.1", "one")
    assert prod.ask("v1.0.0-rc.1", "one", resume=True, manifests="+ more")["changed_since"]
    assert prod.waiting()["promotions"] == []


def test_no_schedule_repeats_a_failed_release(prod):
    digest = prod.build("one")
    planned = prod.ask("v1.0.0-rc.1", "one")
    assert len(prod.waiting()["promotions"]) == 1, "an interrupted run is resumed"
    prod.kube.faults.append(kube_api.Fault("PATCH", "/configmaps/shop", 422, times=99))
    settings = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "shop"}, "data": {"image": digest}}
    assert actions.run("release", kubeconfig=prod.store["kubeconfig"], name="shop", namespace="shop", definitions=[settings])["failed"]
    assert prod.waiting()["promotions"] == []
    assert prod.ask("v1.0.0-rc.1", "one", "tom")["hash"] == planned["hash"], "a person may repeat it"
    assert len(prod.waiting()["promotions"]) == 1


@pytest.mark.parametrize("given", [{"requester": "a\x1b[2J"}, {"requester": " "}, {"requester": "a" * 300}, {"commit": "main; true"}])
def test_names_from_a_pipeline_are_checked_first(prod, given):
    with pytest.raises(AssertionError, match=f"{next(iter(given))} is "):
        prod.ask("v1.0.0-rc.1", "one", **given)
    assert prod.registry.requests == []


def test_a_version_is_no_template(prod):
    shown = prod.run("promote", "-e", "version=v1{{lookup('pipe','>" + str(prod.folder / "evaluated") + "')}}", ends=2)
    assert "-e version contains a template" in shown
    assert not (prod.folder / "evaluated").exists()


def test_provisioning_records_the_settings_of_the_roles_that_ran(prod):
    prod.created()
    prod.run("provision", "--tags", "secrets", ends=0, settings={"secrets_timeout": 99, "postgres_memory_mib": 999})
    (run,) = prod.module("promotion_settings", store=prod.store, settings={}, author="")["runs"]
    assert (run["author"], run["change"]) == ("user2", ['+ secrets_provider: "local"', "+ secrets_timeout: 99", "+ slipway_secrets: []"])


def test_a_new_environment_gets_nothing_before_the_gates_allow_it(prod):
    prod.build("one")
    prod.gates(APPROVALS)
    prod.resources = {"db": {"type": "postgres"}, "cache": {"type": "redis"}}
    with prod.untouched():
        shown = prod.run("promote", ends=2, **PROMOTE)
    assert "+ resource shop.db: postgres" in shown


def test_a_version_with_a_new_secret_goes_from_machine_to_machine(prod):
    prod.created()
    prod.gates(APPROVALS)
    prod.build("one")
    prod.resources = {"session": {"type": "secret"}}
    with prod.untouched():
        shown = prod.run("promote", *ROLES, ends=75, **PROMOTE, commit=COMMIT)
    assert "+ resource shop.session" in shown
    prod.run("waiting", ends=0, path=str(prod.folder / "waiting.json"))
    (listed,) = json.loads((prod.folder / "waiting.json").read_text())
    prod.run("approve", ends=0, version=listed["version"], plan_hash=hash_in(shown), signer="ada", key=str(prod.folder / "ada.key"))
    with prod.untouched():
        other = prod.run("promote", *ROLES, "--check", "--diff", ends=2, settings={"postgres_memory_mib": 999}, **PROMOTE)
    assert "+ postgres_memory_mib: 999" in other
    prod.registry.faults.append(Fault("PUT", "/manifests/v1.0.0-rc.1", 400, times=1))
    prod.run("promote", *ROLES, ends=2, **PROMOTE)
    assert "/api/v1/namespaces/shop/secrets/shop-session" in prod.kube.objects, "the run has ended after provisioning"
    done = prod.run("promote", *ROLES, ends=0, **PROMOTE, commit=COMMIT, resume=True)
    assert hash_in(done) == hash_in(shown)
    assert "not-yet-provisioned" not in json.dumps(prod.kube.objects["/apis/apps/v1/namespaces/shop/deployments/shop"])
    assert prod.waiting()["promotions"] == []
    (run,) = prod.module("promotion_settings", store=prod.store, settings={}, author="")["runs"]
    assert run["author"] == listed["requester"]


def test_a_plan_shows_the_result_of_patches_and_approvals_cover_it(prod):
    def patches(tier):
        merge = {"metadata": {"labels": {"tier": tier}}}
        targets = [{"role": "postgres", "kind": kind} for kind in ("ConfigMap", "Pod")]
        return {"slipway_patches": [{"target": target, "merge": merge} for target in targets]}

    def promote(tier, ends):
        return prod.run("promote", *ROLES, "--diff", ends=ends, settings=patches(tier), **PROMOTE, commit=COMMIT)

    def approve(shown):
        signer = {"signer": "ada", "key": str(prod.folder / "ada.key")}
        prod.run("approve", ends=0, version=PROMOTE["version"], plan_hash=hash_in(shown), **signer)

    prod.created()
    prod.gates(APPROVALS)
    prod.build("one")
    namespace = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "postgres"}}
    settings = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "server", "labels": {"tier": "tin"}}}
    of_role = {"kubeconfig": prod.store["kubeconfig"], "name": "postgres", "namespace": "postgres"}
    prod.module("k8s_apply", **of_role, definitions=[namespace, settings])
    with prod.untouched():
        first = promote("silver", ends=75)
    assert '~ ConfigMap postgres/server metadata.labels.tier: "tin" -> "silver"' in first
    assert "~ slipway_patches[1]: result unknown, since it matches no Pod in the cluster yet" in first
    approve(first)
    with prod.untouched():
        second = promote("gold", ends=75)
    assert ('"tin" -> "gold"' in second, "0 of 1 approvals" in second) == (True, True), second
    approve(second)
    assert hash_in(promote("gold", ends=0)) == hash_in(second) != hash_in(first)


def test_a_promotion_ends_older_plans_and_a_rejection_its_own(prod):
    prod.created()
    prod.gates(frozen())
    for version, candidate in (("v0.9.0-rc.1", "old"), ("v1.1.0-rc.1", "next")):
        prod.build(candidate)
        prod.ask(version, candidate)
    prod.gates({})
    prod.build("one")
    prod.run("promote", *ROLES, ends=0, **PROMOTE)
    shown = prod.run("status", ends=0)
    assert ("v0.9.0-rc.1" in shown, "v1.1.0-rc.1" in shown) == (False, True)
    prod.run("reject", ends=0, image=f"{prod.host}/shop:next", reason="loses orders")
    assert prod.waiting()["promotions"] == []


def test_an_approver_needs_no_cluster(prod):
    prod.build("one")
    prod.gates(APPROVALS)
    prod.ask("v1.0.0-rc.1", "one")
    prod.kube.faults.append(kube_api.Fault("GET", "/", 403, times=99))
    given = {"plan": str(prod.folder / "plan.json"), "signer": "ada", "key": str(prod.folder / "ada.key")}
    prod.run("approve", ends=0, settings={"promotion_ca_file": prod.ca_file}, **given)
    prod.kube.faults.clear()
    assert prod.ask("v1.0.0-rc.1", "one")["outcome"] == "allow"


@pytest.mark.parametrize("typed", [{"candidate": "two"}, {"commit": "f" * 40}, {"requester": "tom"}])
def test_a_schedule_resumes_only_the_plan_that_it_names(prod, typed):
    for tag in ("one", "two"):
        prod.build(tag)
    prod.gates(frozen())
    prod.ask("v1.0.0-rc.1", "one", commit=COMMIT)
    ((name, value),) = typed.items()
    with pytest.raises(AssertionError, match=f"differs from the waiting plan: its {name} is {value}"):
        prod.ask("v1.0.0-rc.1", typed.get("candidate", "one"), commit=typed.get("commit", ""), resume=True, named=typed)
    assert prod.ask("v1.0.0-rc.1", "one", resume=True, commit=COMMIT[:7], named={})["outcome"] == "defer"
    assert prod.waiting()["promotions"][0]["commit"] == COMMIT


def test_a_refusal_or_a_check_leaves_the_waiting_promotion(prod):
    prod.created()
    prod.build("one")
    prod.gates(APPROVALS)
    prod.ask("v1.0.0-rc.1", "one")
    rejection = {"image": f"{prod.host}/shop:one", "reason": "loses orders"}
    other = {"plan": str(prod.folder / "plan.json"), "version": "v1.0.0-rc.2"}
    stranger = prod.folder / "dave.key"
    ensure_pair(stranger, stranger.with_suffix(".pub"))
    with prod.untouched():
        assert "no key of dave" in prod.run("reject", ends=2, **rejection, signer="dave", key=str(stranger))
        assert "would not wait any more" in prod.run("reject", "--check", ends=0, **rejection)
        assert "everywhere is ture" in prod.run("reject", ends=2, **rejection, everywhere="ture")
        assert "would not wait any more" in prod.run("waiting", "--check", ends=0, withdraw="v1.0.0-rc.1")
        assert "write v1.0.0-rc.1" in prod.run("waiting", ends=2, withdraw="1.0.0-rc.1")
        read = prod.run("approve", "--check", ends=0, version="v1.0.0-rc.1")
        assert "is not an approver" in " ".join(read.split())  # Ansible folds the line
        assert "is not an approver" in prod.run("approve", ends=2, version="v1.0.0-rc.1", hours="8h")
        for playbook in ("approve", "promote"):
            assert "its version is v1.0.0-rc.2" in prod.run(playbook, ends=2, **other)
    assert len(prod.waiting()["promotions"]) == 1
