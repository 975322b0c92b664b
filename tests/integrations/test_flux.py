# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A real Flux pulls the tree. The tests follow each other, from two shared Kustomizations to a promotion."""

from __future__ import annotations

import base64
import json
import re
import shutil
import subprocess

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ready import condition
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import Descriptor
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Registry
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import cosign
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.keys import KeyFile
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec
from integrations.flux import LOGIN, NAMESPACE, running_flux
from support import pulling, web
from support.packages import packaged
from support.tree import CHECKOUT, load_yaml
from support.waiting import until

pytestmark = pytest.mark.in_order
EARLIER = CHECKOUT / "tests/fixtures/tree/earlier-flux.yaml"
HELLO, HERALD = load_yaml(CHECKOUT / "inventories/local/group_vars/all.yml")["slipway_services"]
ACCOUNT = "slipway-neighbours-services"
WRITE = ("site.yml", "--tags", "release")
POINT = ("site.yml", "--tags", "charts,release")


def forget_ledger(world) -> None:
    """Remove the ledger's copy from the registry, which outlasts the cluster: its key exists only in one run of these tests."""
    for tag in (world.state / "registry/data").glob("docker/registry/v2/repositories/*/_manifests/tags/ledger-neighbours-*"):
        shutil.rmtree(tag)


@pytest.fixture(scope="module")
def flux(world, tmp_path_factory):
    forget_ledger(world)
    store = Store(world.client, "kube-system", "neighbours")
    before, kept = store.read(), tmp_path_factory.mktemp("state")
    shutil.copytree(world.state / "services", kept / "services")
    try:
        with running_flux(world, tmp_path_factory.mktemp("flux")) as running:
            yield running
    finally:
        # An environment that has received a promotion would keep its services from the tests of other integrations.
        for document in store.read():
            old = next((each for each in before if (each.group, each.name) == (document.group, document.name)), None)
            if old is None:
                store.delete(document)
            elif old.group == "services":
                store.write(old.group, old.name, old.content, document)
        shutil.rmtree(world.state / "services")
        shutil.copytree(kept / "services", world.state / "services")
        for name in ("ledger.jsonl", "plan.json", "results/charts_result.json"):
            (world.state / name).unlink(missing_ok=True)
        forget_ledger(world)
        world.succeed(*WRITE)


def kubectl(world, *arguments) -> str:
    return subprocess.run([world.state / "bin/kubectl", f"--kubeconfig={world.kubeconfig}", *arguments], capture_output=True, text=True, check=True).stdout


def identities(world):
    kinds = "deployments,replicasets,services,httproutes,networkpolicies,serviceaccounts,limitranges"
    return kubectl(world, "-n", "hello", "get", kinds, "-o", "jsonpath={..uid}")


def deployment(world, name):
    return next((each for each in world.find("apps/v1", "Deployment", "hello") if each["metadata"]["name"] == name), None)


def template(world, name):
    return deployment(world, name)["spec"]["template"]


def accounts(flux):
    named = {suffix: part["spec"].get("serviceAccountName") for suffix, part in flux.parts().items()}
    return {suffix: name for suffix, name in named.items() if name}


def answer(world, name) -> str:
    """Return the service's answer through the gateway; "" if it is an error."""
    curl = ["curl", "--silent", "--fail", "--max-time", "60", "--cacert", world.result("ingress")["ca_file"], world.result("release")["services"][name]["url"]]
    return subprocess.run(curl, capture_output=True, text=True, check=False).stdout


def test_a_tree_with_shared_parts_changes_over_and_back_without_deleting_a_workload(world, flux):
    before, folder = identities(world), flux.clone / "neighbours"
    plain = {"slipway_tree": {"path": str(flux.clone), "controller": "flux"}}
    world.succeed(*WRITE, **plain)
    pulling.rewind(flux.clone, "neighbours")
    named = {"name": "flux-system", "namespace": NAMESPACE}
    world.apply({"apiVersion": "v1", "kind": "Secret", "metadata": named, "stringData": LOGIN})
    source = {"interval": "1m", "url": flux.url, "ref": {"branch": "main"}, "secretRef": {"name": "flux-system"}}
    flux.push()
    world.apply({"apiVersion": "source.toolkit.fluxcd.io/v1", "kind": "GitRepository", "metadata": named, "spec": source})
    kubectl(world, "apply", "--filename", EARLIER)
    flux.arrived("-first", "")

    everything = ("-first", "", "-parts", "-namespace", ".hello.first", ".hello", ".herald.first", ".herald")
    kubectl(world, "apply", "--filename", folder / "flux.yaml")
    flux.arrived(*everything)
    assert accounts(flux) == {}

    world.succeed(*WRITE, **plain)
    flux.push()
    flux.arrived(*everything)
    shown = " ".join(world.succeed("playbooks/status.yml", **plain).split())
    assert "gives each commit the rights of the cluster's administrator" in shown
    kubectl(world, "apply", "--filename", folder / "flux.yaml")
    until(lambda: accounts(flux) == dict.fromkeys(everything[4:], ACCOUNT), 600, "the services to get their account")
    flux.arrived(*everything)
    assert deployment(world, "hello")["metadata"]["labels"]["kustomize.toolkit.fluxcd.io/name"] == "slipway-neighbours.hello"
    assert identities(world) == before

    kubectl(world, "apply", "--filename", EARLIER)
    flux.arrived("-first", "")
    assert "the cluster has an earlier flux.yaml" in " ".join(world.succeed("playbooks/status.yml", **plain).split())
    assert identities(world) == before


def test_the_inventory_points_flux_at_the_tree(world, flux):
    before = identities(world)
    shown = world.succeed(*POINT, "--diff", **flux.settings())
    assert LOGIN["password"] not in shown
    assert base64.b64encode(LOGIN["password"].encode()).decode() not in shown
    flux.push()
    flux.arrived()
    assert {each["spec"]["sourceRef"]["name"] for each in flux.parts().values()} == {"slipway-neighbours"}
    assert identities(world) == before
    assert [each["manager"] for each in deployment(world, "hello")["metadata"]["managedFields"] if each["operation"] == "Apply"] == ["kustomize-controller"]
    until(lambda: "Hello" in answer(world, "hello") and answer(world, "herald"), 600, "the answers of both services")
    assert " changed=0 " in world.succeed(*POINT, **flux.settings())


def test_a_failed_migration_holds_back_its_own_service_and_no_other(world, flux, tmp_path):
    score = shutil.copytree(CHECKOUT / HELLO["source"], tmp_path / "hello") / "score.yaml"
    score.write_text(score.read_text().replace("args: [migrate]", "args: [no-such-command]"))
    hello, herald = template(world, "hello"), template(world, "herald")
    new = {"variables": {"HELLO_GREETING": "Ahoy"}}
    broken = flux.settings() | {"slipway_services": [HELLO | new | {"source": str(score.parent)}, HERALD | new]}
    world.succeed(*WRITE, **broken)
    flux.push()
    flux.arrived(".herald")
    assert template(world, "herald") != herald
    done = world.run("playbooks/verify.yml", "-e", "rollout=false", **broken)
    assert done.returncode == 2
    assert re.search(r"neighbours/hello: its migration failed: read `kubectl --namespace hello logs job/hello-migrate-", done.stdout), done.stdout
    assert template(world, "hello") == hello

    world.succeed(*WRITE, **flux.settings(), slipway_services=[HELLO | new, HERALD])
    flux.push()
    flux.arrived()
    until(lambda: "Ahoy" in answer(world, "hello"), 600, "the new greeting")
    [job] = world.find("batch/v1", "Job", "hello", "kustomize.toolkit.fluxcd.io/name=slipway-neighbours.hello.first")
    pods = [each["metadata"] for each in world.find("v1", "Pod", "hello", "app.kubernetes.io/name=hello,app.kubernetes.io/component=service")]
    assert job["status"]["completionTime"] <= min(each["creationTimestamp"] for each in pods if not each.get("deletionTimestamp"))


def test_services_go_and_come_by_commits_alone(world, flux):
    world.succeed(*WRITE, **flux.settings(), slipway_services=[HELLO])
    flux.push()
    until(lambda: not deployment(world, "herald") and not {".herald", ".herald.first"} & set(flux.parts()), 600, "herald to go")
    world.succeed(*WRITE, **flux.settings())
    flux.push()
    flux.arrived(".hello", ".herald")
    until(lambda: answer(world, "herald"), 600, "an answer of herald")


def test_a_commit_with_an_object_of_another_namespace_is_refused(world, flux):
    file = flux.clone / "neighbours/herald/service.yaml"
    written = file.read_text()
    file.write_text(f"{written}---\napiVersion: v1\nkind: ConfigMap\nmetadata: {{name: foreign, namespace: default}}\n")
    flux.push()
    refusal = f'User "system:serviceaccount:{NAMESPACE}:{ACCOUNT}" cannot'
    until(lambda: refusal in condition(flux.parts()[".herald.first"], "Ready").get("message", ""), 600, "the refusal")
    assert "foreign" not in [each["metadata"]["name"] for each in world.find("v1", "ConfigMap", "default")]
    file.write_text(written)
    flux.push()
    flux.arrived()


@pytest.fixture
def chart(tmp_path):
    """The item for a chart in a repository on loopback."""
    (tmp_path / "mail/templates").mkdir(parents=True)
    (tmp_path / "mail/Chart.yaml").write_text("apiVersion: v2\nname: mail\nversion: 1.4.0\n")
    (tmp_path / "mail/templates/settings.yaml").write_text("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: mail}\ndata: {size: '{{ .Values.size }}'}\n")
    with web.running() as site:
        for arguments in (("package", "mail"), ("repo", "index", ".", "--url", site.url)):
            subprocess.run([packaged("helm"), *arguments], cwd=tmp_path, capture_output=True, check=True)
        for name in ("index.yaml", "mail-1.4.0.tgz"):
            site.answers[f"/{name}"] = web.Answer((tmp_path / name).read_bytes())
        yield {"name": "mail", "chart": "mail", "repository": site.url, "version": "1.4.0", "values": {"size": 3}}


def test_a_chart_becomes_a_helm_release_and_is_never_uninstalled(world, flux, chart):
    """No helm-controller runs. The API server judges the HelmRelease, and source-controller finds the chart that it asks for."""

    def installed():
        return kubectl(world, "-n", "charts", "get", "configmap/mail", "secret/sh.helm.release.v1.mail.v1", "-o", "jsonpath={..uid}")

    def releases():
        return world.find("helm.toolkit.fluxcd.io/v2", "HelmRelease", "charts")

    world.succeed("site.yml", "--tags", "charts", **flux.settings(chart, charts=False))
    before = installed()
    queue = {"name": "queue", "chart": "oci://localhost:1/charts/queue", "version": "2.0.0"}
    world.succeed(*POINT, **flux.settings(chart, queue))
    kubectl(world, "apply", "--server-side", "--dry-run=server", "--validate=strict", "--kustomize", flux.clone / "neighbours/_admin/_charts")
    flux.push()
    mail, _ = until(lambda: len(releases()) == 2 and releases(), 600, "the HelmReleases")
    assert (mail["spec"]["releaseName"], mail["spec"]["values"]) == ("mail", {"size": 3})
    asked = {"metadata": {"name": "mail", "namespace": "charts"}, "spec": mail["spec"]["chart"]["spec"] | {"interval": "1h"}}
    world.apply({"apiVersion": "source.toolkit.fluxcd.io/v1", "kind": "HelmChart", **asked})
    kubectl(world, "-n", "charts", "wait", "helmchart/mail", "--for=jsonpath={.status.artifact.revision}=1.4.0", "--timeout=300s")
    flux.arrived(".hello", ".herald")

    refused = world.run("site.yml", "--tags", "charts", **flux.settings(chart, charts=False))
    assert "Flux manages the Helm release charts/mail" in refused.stdout
    assert "the chart mail leaves the GitOps repository, but stays installed" in " ".join(world.succeed(*POINT, **flux.settings()).split())
    flux.push()
    until(lambda: "-charts" not in flux.parts(), 600, "the Kustomization of the charts to go")
    assert (installed(), len(releases())) == (before, 2)
    kubectl(world, "delete", "namespace", "charts")


def candidate(world, label: str, signer: KeyFile) -> str:
    """Push hello with another label, which makes another image without a build, and sign it for admission. Return its digest."""
    result, digest = world.result("registry"), world.result("image")["images"]["hello"]["digest"]
    with Registry.connect(result["host"], world.state / "tls/ca.crt", world.state / "registry/auth.json") as registry:
        manifest = registry.manifest("hello", digest).json
        config = json.loads(b"".join(registry.blob_chunks("hello", Descriptor.from_json(manifest["config"]))))
        config["config"].setdefault("Labels", {})["candidate"] = label
        blob = json.dumps(config).encode()
        registry.upload_blob("hello", Digest.of(blob), blob)
        body = json.dumps(manifest | {"config": manifest["config"] | {"digest": str(Digest.of(blob)), "size": len(blob)}}).encode()
        registry.put_manifest("hello", label, body, "application/vnd.oci.image.manifest.v1+json")
        cosign.sign(registry, "hello", registry.manifest("hello", label).descriptor, signer)
    return str(Digest.of(body))


def test_a_promotion_is_a_commit_that_arrives_and_a_revert_goes_back(world, flux, tmp_path):
    """This comes last: every later run would need the policy that trusts its ledger."""
    signer, pem = ec.generate_private_key(ec.SECP256R1()), serialization.Encoding.PEM
    (tmp_path / "ci.pub").write_bytes(signer.public_key().public_bytes(pem, serialization.PublicFormat.SubjectPublicKeyInfo))
    (tmp_path / "ci.key").touch(0o600)
    (tmp_path / "ci.key").write_bytes(signer.private_bytes(pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()))
    (tmp_path / "policy.yml").write_text("environment: neighbours\nkeys: {ci: ci.pub}\nrecords: {by: [ci]}\ngates: {}\n")
    settings = flux.settings() | {"promotion_policy": str(tmp_path / "policy.yml"), "promotion_signer": {"name": "ci", "key_file": str(tmp_path / "ci.key")}}
    old, built = template(world, "hello"), world.result("image")["images"]["hello"]["tag"]
    version = f"v1.0.{int(flux.git('log', '-1', '--format=%ct'))}"  # the registry outlasts this test, and a version is given once
    digest = candidate(world, f"{version}-rc.1", KeyFile("ci", signer))

    def status(*arguments):
        return " ".join(world.run("playbooks/status.yml", *arguments, **settings).stdout.split())

    world.succeed("promote.yml", **settings, service="hello", version=version, candidate=f"{version}-rc.1")
    assert f"hello: {version} is written, but not committed" in status()
    flux.commit()
    assert f"hello {version} {built} not yet herald {built} {built} yes hello: it is committed, but not pushed" in status()
    flux.push()
    assert re.search(rf"hello +{version} +{version} +yes", world.succeed("playbooks/verify.yml", "-e", "rollout=false", "-e", "service=hello", **settings))
    assert template(world, "hello")["spec"]["containers"][0]["image"].endswith(digest)
    assert " failed=0 " in status("-e", "strict=true")

    flux.git("revert", "--no-edit", "HEAD")
    flux.push()
    assert "the commit was reverted" in world.succeed("playbooks/verify.yml", "-e", "rollout=false", "-e", "service=hello", **settings)
    assert template(world, "hello") == old
    assert "hello: not as intended" in status()
