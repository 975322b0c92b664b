# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The account for an environment's services: what it may do, who can change it, and how a repository gets it."""

from __future__ import annotations

import json
import re
from functools import partial
from itertools import product

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops import account, sync
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.pulled import Pulled
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.pullers import Puller
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.task import manifest_tree
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import kind_of
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import NAME
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import is_companion
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.release_state import ReleaseState
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import mesh
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.service_info import gather
from support import generated, kube_api, own_manifests, pulling, score
from support.repository import Repository
from support.tree import CHECKOUT
from support.waiting import until

SHOP, ACCOUNT = generated.NAMESPACE, "slipway-stage-services"
RBAC, SECRETS = "rbac.authorization.k8s.io/v1", "external-secrets.io/v1"
PULLER = Puller("flux", "stage", "stage", SHOP)


def thing(api_version, kind, **metadata):
    return {"apiVersion": api_version, "kind": kind, "metadata": {"name": "other", "namespace": SHOP} | metadata}


DELIVERY = [thing(RBAC, "Role"), thing(RBAC, "RoleBinding")]
DELIVERY += [thing(SECRETS, "SecretStore"), thing(SECRETS, "ExternalSecret") | {"spec": {}}]


def service(folder, name, **slipway):
    resources = {"web": {"type": "route", "params": {"host": f"{name}.example.com", "path": "/", "port": "web"}}}
    resources["files"] = {"type": "volume", "class": "shared", "id": "files"}
    main = {"image": ".", "volumes": [{"target": "/data", "source": "${resources.files}"}]}
    described = {"metadata": {"name": name, "slipway": slipway}, "containers": {"main": main}, "resources": resources}
    described |= {"apiVersion": "score.dev/v1b1", "service": {"ports": {"web": {"port": 80, "targetPort": 8080}}}}
    return score.write(folder / name, json.dumps(described))


def rendered(items, **more):
    settings = {"quota": {"pods": 50}, "shared_storage_class": "files"}
    options = {"namespace": SHOP, "images": score.images("shop", "till"), "bindings": [], "secrets": []}
    return score.render(items, namespace_objects=True, settings=settings, **options | more).definitions


@pytest.fixture(scope="module")
def releases(tmp_path_factory):
    """Options of manifest_tree: a canary in the mesh, OpenShift, a StatefulSet, and generated services."""
    folder = tmp_path_factory.mktemp("services")
    nightly = {"report": {"args": ["report"], "schedule": "0 3 * * *"}}
    items = [service(folder, "shop", rollout={"strategy": "canary"}, cron=nightly, migrate={"args": ["up"]})]
    flagger = {"metrics_url": "http://metrics", "metrics_namespace": "observability", "gateway_measured": True}
    canary = {"services": gather(items, SHOP, "example.com", folder, []).services, "flagger": flagger}
    found = [canary | {"definitions": rendered(items, mesh={"mode": "strict"})}]
    items = [service(folder, "shop")]
    found.append({"definitions": rendered(items, gateway=score.GATEWAY | {"provider": "openshift"})})
    with_database = own_manifests.database({"image": f"mongo@{score.DIGEST}"})
    items = [own_manifests.service(folder / "own", [own_manifests.deployment(), *with_database])]
    found.append({"definitions": rendered(items)})
    for seed in range(16):
        if manifests := [each for each in generated.manifests(seed, folder) if each["kind"] != "Secret"]:
            meshed = mesh.enclose(manifests, SHOP, mesh.Mesh("permissive", {})) if seed % 2 else manifests
            found.append({"definitions": meshed})
    assert len(found) > 4
    return found


def write(root, controller, release, said=None, **tree):
    root.mkdir(exist_ok=True)
    tree |= {"path": str(root), "controller": controller, "state_dir": None, "rollouts": "flagger"}
    params = {"tree": tree | {"repository": "https://git.example.com/config"}, "environment": "stage"}
    params |= {"namespace": SHOP, "delivered": [], "others": DELIVERY} | release
    return manifest_tree(params, False, ([] if said is None else said).append, Started(root, CHECKOUT, ()))


def key(manifest):
    group = manifest["apiVersion"].rpartition("/")[0]
    return group, manifest["kind"], manifest["metadata"].get("namespace", ""), manifest["metadata"]["name"]


def keys(manifests):
    return set(map(key, manifests))


def test_flux_applies_the_environments_folder_with_a_role_for_exactly_its_kinds(tmp_path, releases):
    made, allowed = set(), set()
    for number, release in enumerate(releases):
        write(tmp_path / str(number), "flux", release)
        files, reached = pulling.commit(tmp_path / str(number)), []
        protected = {path: text for path, text in files.items() if path.startswith("stage/_admin/")}
        for part in pulling.kustomizations(files, "stage"):
            limited = part["spec"].get("serviceAccountName") == ACCOUNT
            found = pulling.applied(files if limited else protected, part)  # it raises if it needs any other file
            reached += [key(each) for each in found if each["kind"] != "Kustomization"]
            made |= {key(each)[:3] for each in found if limited}
        assert sorted(reached) == sorted(map(key, pulling.build(files, "stage")))
        [role] = [each for each in pulling.objects(files["stage/_admin/role.yaml"]) if key(each)[3] == ACCOUNT]
        rules = [rule for rule in role["rules"] if "patch" in rule["verbs"]]
        allowed |= {each for rule in rules for each in product(rule["apiGroups"], rule["resources"], [key(role)[2]])}
    plurals = {(group, re.sub("ys$", "ies", f"{kind.lower()}s"), namespace) for group, kind, namespace in made}
    assert plurals == allowed


def permits(project, manifest):
    """As IsResourcePermitted of Argo CD."""
    group, kind, namespace, _ = key(manifest)
    listed = project["spec"].get("namespaceResourceWhitelist" if namespace else "clusterResourceWhitelist", ())
    places = [each["namespace"] for each in project["spec"]["destinations"]]
    return {"group": group, "kind": kind} in listed and namespace in ("", *places)


def test_argo_cd_moves_only_objects_that_the_services_project_cannot_prune(tmp_path, releases):
    for number, release in enumerate(releases):
        root = tmp_path / str(number)
        write(root, "argocd", release)
        pulling.rewind(root, "stage")
        before = keys(pulling.build(pulling.commit(root), "stage"))
        write(root, "argocd", release)
        files = pulling.commit(root)
        project, admin, services = pulling.objects(files["stage/argocd.yaml"])
        assert services["metadata"]["name"] == services["spec"]["project"] == key(project)[3] == "slipway-stage"
        protected = {path: text for path, text in files.items() if path.startswith("stage/_admin/")}
        apart = pulling.build(protected, admin["spec"]["source"]["path"])
        others = {path: text for path, text in files.items() if path not in protected}
        own = pulling.build(others, services["spec"]["source"]["path"])
        assert all(permits(project, each) for each in own)
        assert not any(permits(project, each) for each in apart)
        assert before < keys(pulling.build(files, "stage")) == keys([*own, *apart])
        [impersonated] = project["spec"]["destinationServiceAccounts"]
        assert ("", "ServiceAccount", *impersonated["defaultServiceAccount"].split(":")) in keys(apart)


def test_a_teams_project_of_argo_cd_keeps_its_single_application(tmp_path, releases):
    write(tmp_path, "argocd", releases[0], project="shop")
    [application] = pulling.objects(pulling.commit(tmp_path)["stage/argocd.yaml"])
    assert (application["spec"]["project"], application["spec"]["source"]["path"]) == ("shop", "stage")
    assert not list(tmp_path.rglob("_admin"))


def test_no_kustomization_of_an_earlier_repository_loses_an_object_in_any_order(tmp_path, releases):
    """Flux prunes what a Kustomization no longer builds. Its old or new spec may meet any mixture of the folders."""
    possible = [each for each in releases if not any(map(is_companion, each["definitions"]))]  # in that layout
    for number, release in enumerate(possible):
        root, said = tmp_path / str(number), []
        write(root, "flux", release)
        pulling.rewind(root, "stage")
        old = pulling.commit(root)
        write(root, "flux", release, said)
        new = pulling.commit(root)
        commit = next(place for place, line in enumerate(said) if line.endswith("Commit them:"))
        assert "add --all stage && " in said[commit + 1]
        assert not write(root, "flux", release).changed
        protected = {path: text for path, text in new.items() if path.startswith("stage/_admin/")}
        commits = (old, new, old | protected, {path: text for path, text in new.items() if path not in protected})
        successors = {key(part): part for part in pulling.kustomizations(new, "stage")}
        for part in pulling.kustomizations(old, "stage"):
            owned = keys(pulling.applied(old, part))
            for spec, files in product((part, successors[key(part)]), commits):
                try:
                    assert owned <= keys(pulling.applied(files, spec))
                except KeyError:  # a build that fails prunes nothing
                    assert files is not new


@pytest.mark.parametrize("controller", ["flux", "argocd"])
def test_adding_the_environments_folder_leaves_nothing_uncommitted(tmp_path, releases, controller):
    repository = Repository(tmp_path)
    chart = {"name": "mail", "namespace": "tools", "chart": "oci://example.org/mail", "version": "1.0.0"}
    charts = {"charts": [chart] if controller == "flux" else []}
    write(repository.clone, controller, releases[1])
    pulling.rewind(repository.clone, "stage")
    repository.commit()
    for puller, more in ((controller, charts), (controller, {"others": []}), ("", {})):
        done = write(repository.clone, puller, releases[1] | more)
        repository.git("add", "--all", "stage")
        repository.git("commit", "--message", done.message)
        assert repository.git("status", "--porcelain") == ""
        assert "admin" not in done.message
        assert (repository.clone / "stage/_admin").exists() == bool(puller)
        assert (repository.clone / "stage/_admin/_charts").exists() == bool(more.get("charts"))


def test_flagger_takes_the_administrators_folder_for_no_service(tmp_path, releases):
    write(tmp_path, "flux", releases[1] | {"others": [thing("flagger.app/v1beta1", "Canary")]})
    assert "stage/_admin/canary.yaml" in write(tmp_path, "flux", releases[1]).removed


@pytest.mark.parametrize("controller", ["flux", "argocd"])
def test_a_release_reads_only_the_folders_of_services(tmp_path, releases, controller):
    write(tmp_path, controller, releases[1])
    scope = {"state_dir": str(tmp_path), "namespace": SHOP, "pulls": True, "gitops": str(tmp_path)}
    state = ReleaseState.read(None, scope | {"rejections": {"environment": "stage"}})
    assert keys(state.present) == keys(pulling.build(pulling.commit(tmp_path), "stage/shop"))


def test_status_names_the_kustomizations_that_an_earlier_flux_yaml_leaves_unlimited(tmp_path, releases):
    def unlimited(files):
        return Pulled(PULLER, {key(part)[3]: part for part in pulling.kustomizations(files, "stage")}, {}).unlimited

    write(tmp_path, "flux", releases[1])
    pulling.rewind(tmp_path, "stage")
    old = pulling.commit(tmp_path)
    write(tmp_path, "flux", releases[1])
    new = pulling.commit(tmp_path)
    assert "slipway-stage.shop" in unlimited(old)
    assert unlimited(new | {"stage/flux.yaml": old["stage/flux.yaml"]}) == ["slipway-stage", "slipway-stage-first"]
    assert unlimited(new) == []


@pytest.mark.parametrize("controller", ["flux", "argocd"])
def test_a_new_version_changes_no_protected_file_and_a_claim_outlives_its_service(tmp_path, controller):
    root, shop, till = tmp_path / "config", service(tmp_path, "shop"), service(tmp_path, "till")
    release = partial(rendered, existing={"tree": str(root / "stage")})
    write(root, controller, {"definitions": release([shop, till])})
    newer = {name: each | {"tag": "v2"} for name, each in score.images("shop", "till").items()}
    written = write(root, controller, {"definitions": release([shop, till], images=newer)}).files
    assert {path.rpartition("/")[0] for path in written} == {"stage/shop", "stage/till"}
    for _ in range(2):
        write(root, controller, {"definitions": release([till])})
        found = keys(pulling.build(pulling.commit(root), "stage"))
        assert [name for _, kind, _, name in found if kind == "PersistentVolumeClaim"] == ["shop-files"]


def test_a_chart_that_changes_its_folder_does_not_leave(tmp_path, releases):
    (tmp_path / "stage/_charts").mkdir(parents=True)
    (tmp_path / "stage/_charts/tools.mail.yaml").write_text("# stage/_charts/tools.mail.yaml: written by Slipway\n")
    chart = {"name": "mail", "namespace": "tools", "chart": "oci://example.org/mail", "version": "1.0.0"}
    done = write(tmp_path, "flux", releases[1] | {"charts": [chart]})
    assert (done.removed, done.warnings) == (["stage/_charts/tools.mail.yaml"], [])


@pytest.mark.parametrize(("kind", "namespace"), [("LimitRange", SHOP), ("ConfigMap", "kube-system")])
def test_a_service_with_an_object_beyond_its_account_is_refused(tmp_path, releases, kind, namespace):
    other = thing("v1", kind, namespace=namespace, labels={NAME: "shop"})
    with pytest.raises(InvalidInput, match=f"{kind} other has the label of the service shop, .*: remove its label"):
        write(tmp_path, "flux", releases[1] | {"others": [other]})
    assert not list(tmp_path.iterdir())


def test_the_api_server_lets_the_account_release_and_no_more_until_flux_leaves(tmp_path):
    with kube_api.running() as api:
        for each in account.objects(ACCOUNT, "flux-system", SHOP):
            api.put(kind_of(each).path(key(each)[2], ACCOUNT), each)
        client = Client.open(api.kubeconfig(tmp_path))

        def may(verb, name, namespace=SHOP):
            resource, _, group = name.partition(".")
            asked = {"verb": verb, "group": group, "resource": resource, "namespace": namespace}
            spec = {"user": f"system:serviceaccount:flux-system:{ACCOUNT}", "resourceAttributes": asked}
            path = "/apis/authorization.k8s.io/v1/subjectaccessreviews"
            return client.request("POST", path, body={"spec": spec})["status"]["allowed"]

        until(lambda: may("patch", "deployments.apps"), 60, "the binding")
        assert all((may("list", "pods"), may("list", "replicasets.apps"), may("delete", "jobs.batch")))
        beyond = ["secrets", "namespaces", "resourcequotas", "limitranges", "externalsecrets.external-secrets.io"]
        beyond += [f"{name}.rbac.authorization.k8s.io" for name in ("roles", "rolebindings")]
        beyond += ["kustomizations.kustomize.toolkit.fluxcd.io"]
        beyond += ["validatingadmissionpolicies.admissionregistration.k8s.io"]
        assert [each for each in product(("get", "create", "patch", "delete"), beyond) if may(*each)] == []
        assert not any((may("delete", "persistentvolumeclaims"), may("impersonate", "serviceaccounts")))
        assert not any(may("patch", "deployments.apps", namespace) for namespace in ("flux-system", "kube-system", ""))
        assert len(sync.leave(client, PULLER, False).objects) == 3
        until(lambda: not may("patch", "deployments.apps"), 60, "the binding to go")
