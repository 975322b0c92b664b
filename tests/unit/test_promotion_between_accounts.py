# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A promotion from the ECR registry of one AWS account into that of another. ECR lets the other account do only what the role registry grants."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import Registry as SecondRegistry
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state import images
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import access, names
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import Layout
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.push import push_layout
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Registry
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.public import pem
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat
from support import actions, kube_api
from support.kube_api import KubeApi
from support.playbooks import ansible_playbook
from support.registry import FakeRegistry, serve
from support.roles import variable
from support.runs import PlaybookRun
from support.world import World, running

STAGE, PROD = "123456789012", "444455556666"
FROM, TO = (f"{account}.dkr.ecr.eu-central-1.amazonaws.com" for account in (STAGE, PROD))
CANDIDATE, DESTINATION = f"{FROM}/hello:v1.4.0-rc.1", f"{TO}/prod/hello"
PEOPLE = ("ada", "bob")
POLICY = """
environment: prod
from: stage
keys: {ci: ci.pub, ada: ada.pub, bob: bob.pub}
gates:
  signatures: {by: [ci]}
  approvals: {quorum: 2, from: [ada, bob], valid: 24h}
records: {by: [ci]}
"""
GATEWAY = {
    "provider": "local",
    "gateway": {"name": "gateway", "namespace": "ingress"},
    "namespace": "ingress",
    "hostnames": [],
    "pod_labels": {"app.kubernetes.io/name": "gateway"},
    "cidrs": [],
    "ca_file": "",
}
SCORE = """
apiVersion: score.dev/v1b1
metadata: {name: hello, slipway: {build: {containerfile: Containerfile}, drainSeconds: 1}}
containers: {web: {image: .}}
"""


def role(name: str) -> str:
    """The ARN of a role of production's account; those of people often have a path."""
    return f"arn:aws:iam::{PROD}:role/{'people/' if name in PEOPLE else ''}{name}"


class Accounts:
    """Both accounts. The environment's credentials are those of the stage's account until ``become``."""

    def __init__(self, world: World, folder: Path, environment: pytest.MonkeyPatch) -> None:
        self.world, self.folder, self.environment = world, folder, environment
        self.ca_file = world.state.trust_file
        self.ecr, self.sts = world.client("ecr"), world.client("sts")
        for name in ("ci", *PEOPLE):
            key = ec.generate_private_key(ec.SECP256R1())
            (folder / f"{name}.key").write_bytes(key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()))
            (folder / f"{name}.pub").write_text(pem(key.public_key()))
        (folder / "policy.yml").write_text(POLICY)

    def become(self, name: str) -> None:
        """Go on with the credentials of a role of production's account."""
        found = self.sts.assume_role(RoleArn=role(name), RoleSessionName=name)["Credentials"]
        for variable_name, member in (("ACCESS_KEY_ID", "AccessKeyId"), ("SECRET_ACCESS_KEY", "SecretAccessKey"), ("SESSION_TOKEN", "SessionToken")):
            self.environment.setenv(f"AWS_{variable_name}", found[member])

    def run(self, module: str, **options: Any) -> dict[str, Any]:
        return actions.run(module, ca_file=self.ca_file, **options)

    def signer(self, name: str) -> dict[str, str]:
        return {"name": name, "key_file": str(self.folder / f"{name}.key")}

    def plan(self) -> dict[str, Any]:
        service = {"name": "hello", "source": CANDIDATE, "destination": DESTINATION, "tags": ["v1.4.0"]}
        return self.run(
            "promotion_plan",
            environment="prod",
            policy=str(self.folder / "policy.yml"),
            services=[service],
            requester="mia",
            environments=[{"name": "prod", "ledger": str(self.folder / "ledger.jsonl")}],
            save=str(self.folder / "plan.json"),
        )

    def approve(self, name: str) -> dict[str, Any]:
        approval = {"plan": str(self.folder / "plan.json"), "environment": "prod"}
        return self.run("promotion_statement", approve=approval, signer=self.signer(name))


def done(result: dict[str, Any]) -> dict[str, Any]:
    """The result of a task that ended well and changed something."""
    assert result.get("changed"), result.get("msg", "nothing changed")
    return result


def grant(accounts: Accounts, **inputs: Any) -> None:
    """Give the repository of the stage the policy that the role registry gives it."""
    (repository,) = variable("registry", "__registry_repositories", registry_repositories=["hello"], **inputs)
    accounts.ecr.set_repository_policy(repositoryName="hello", policyText=json.dumps(repository["policy"]))


@pytest.fixture
def accounts(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Accounts]:
    """A signed image runs in the stage, and production has an empty repository."""
    with serve(FakeRegistry()) as fake, running(tmp_path / "world", registry=f"http://{fake.host}") as world:
        world.into(monkeypatch)
        found = Accounts(world, tmp_path, monkeypatch)
        found.ecr.create_repository(repositoryName="hello")
        layout = Layout.create(tmp_path / "image")
        layout.add_image({"os": "linux"}, [layout.add(b"layer", names.LAYER)], {})
        with Registry.connect(FROM, Path(found.ca_file)) as registry:
            push_layout(registry, layout, "hello", ["v1.4.0-rc.1"])
        deployed = {"type": "deployed", "images": [CANDIDATE], "fields": {"environment": "stage", "release": "1"}}
        done(found.run("image_sign", images=[CANDIDATE], signer=found.signer("ci")))
        done(found.run("promotion_statement", statements=[deployed], signer=found.signer("ci")))
        found.become("deploy")
        world.client("ecr").create_repository(repositoryName="prod/hello")
        yield found


def test_who_is_no_approver_can_not_attach_an_approval(accounts: Accounts) -> None:
    grant(accounts, registry_pull_accounts=[PROD], registry_approvers=[role("ada")])
    accounts.plan()
    accounts.become("bob")
    refused = accounts.approve("bob")
    assert refused["failed"]
    assert "not authorized to perform: ecr:" in refused["msg"]
    assert "name your IAM role in registry_approvers" in refused["msg"]


def test_a_pipeline_adds_to_the_second_registry_once_a_person_has_made_its_repository(accounts: Accounts, tmp_path: Path) -> None:
    """Here, the account of production keeps the backups of the stage."""
    names_ = ("aws_access_key_id", "aws_secret_access_key", "aws_session_token")
    keeper = "".join(f"{name} = {os.environ[name.upper()]}\n" for name in names_)
    accounts.environment.setenv("AWS_SHARED_CREDENTIALS_FILE", str(profiles := tmp_path / "profiles"))
    found = accounts.sts.assume_role(RoleArn=f"arn:aws:iam::{STAGE}:role/pipeline", RoleSessionName="pipeline")["Credentials"]
    for name, member in zip(names_, ("AccessKeyId", "SecretAccessKey", "SessionToken"), strict=True):
        accounts.environment.setenv(name.upper(), found[member])
    image = f"{FROM}/hello@{accounts.ecr.describe_images(repositoryName='hello', imageIds=[{'imageTag': 'v1.4.0-rc.1'}])['imageDetails'][0]['imageDigest']}"
    second = SecondRegistry(f"{TO}/backups", profile="keeper")

    def send() -> tuple[bool, list[str]]:
        return images.send([image], [image], second, access.access(access.defaults() | {"ca_file": accounts.ca_file}), False)

    with pytest.raises(SlipwayError, match="only a run with the profile keeper can add a repository"):
        send()
    profiles.write_text(f"[keeper]\n{keeper}")
    assert [send(), send()] == [(True, []), (False, [])]
    profiles.unlink()
    done(accounts.run("image_sign", images=[CANDIDATE], signer=accounts.signer("ada")))
    assert send() == (True, [])


def test_without_a_policy_the_other_account_sees_nothing(accounts: Accounts) -> None:
    refused = accounts.plan()
    assert refused["failed"]
    assert "not authorized to perform: ecr:BatchGetImage" in refused["msg"]


# --- the playbooks


def _controller(_api: KubeApi, _path: str, live: dict[str, Any]) -> None:
    """Every Deployment is ready at once."""
    if live["kind"] == "Deployment":
        counts = dict.fromkeys(("replicas", "updatedReplicas", "readyReplicas", "availableReplicas"), live["spec"]["replicas"])
        live["status"] = {"observedGeneration": live["metadata"]["generation"], **counts}


class Production:
    """The environment of production's account: its inventory, the results of its first run, and a cluster."""

    def __init__(self, accounts: Accounts, kube: KubeApi) -> None:
        self.accounts, self.folder, self.kube = accounts, accounts.folder, kube
        kube.on_write = _controller
        name = f"prod{os.getpid()}"  # the lock is the machine's
        (self.folder / "policy.yml").write_text(POLICY.replace("environment: prod", f"environment: {name}"))
        (self.folder / "hello").mkdir()
        (self.folder / "hello/score.yaml").write_text(SCORE)
        state = self.folder / "state"
        none = {"provider": "local", "bindings": [], "namespace": "x"}
        results = {
            "registry": {"provider": "ecr", "host": TO, "ca_file": "", "auth_file": "", "pull_secret_file": ""},
            "postgres": none,
            "redis": none,
            "secrets": {"provider": "local", "delivered": [], "names": []},
            "ingress": GATEWAY,
        }
        (state / "results").mkdir(parents=True)
        for role_name, result in results.items():
            (state / f"results/{role_name}_result.json").write_text(json.dumps({f"{role_name}_result": result}))
        variables = {
            "slipway_environment": name,
            "slipway_namespace": "hello",
            "slipway_domain": "example.com",
            "slipway_services": [{"name": "hello", "source": str(self.folder / "hello"), "replicas": 1}],
            "slipway_secrets": [],
            "slipway_project_dir": str(self.folder),
            "slipway_state_dir": str(state),
            "cluster_provider": "existing",
            "cluster_kubeconfig": str(kube.kubeconfig(self.folder)),
            "registry_provider": "ecr",
            **dict.fromkeys(("postgres_provider", "redis_provider", "secrets_provider", "ingress_provider"), "local"),
            "aws_account_id": PROD,
            "aws_region": "eu-central-1",
            "promotion_from": FROM,
            "promotion_to": f"{TO}/prod",
            "promotion_signer": accounts.signer("ci"),
        }
        (self.folder / "hosts.yml").write_text(json.dumps({"all": {"hosts": {"localhost": {"ansible_connection": "local"}}, "vars": variables}}))

    def run(self, playbook: str, *arguments: str) -> tuple[int, str]:
        """The status, and what was shown."""
        environ = {name: value for name, value in os.environ.items() if name.startswith("AWS_")}
        done = ansible_playbook("-i", self.folder / "hosts.yml", playbook, *arguments, environ=environ)
        return done.returncode, done.stdout


def first_check(accounts: Accounts, source: str, stage: str, **more: Any) -> tuple[list[str], list[str]]:
    """Return the findings and the warnings about promotion_from. The inventory of stage names its registry."""
    variables = accounts.folder / "stage/group_vars/all.yml"
    variables.parent.mkdir(parents=True, exist_ok=True)
    variables.write_text(
        json.dumps(
            {
                "registry_provider": "ecr",
                "aws_account_id": STAGE,
                "aws_region": "eu-central-1",
            }
        )
    )
    given = {"promotion_from": source, "promotion_ca_file": str(accounts.ca_file), **more}
    given |= {"promotion_policy": str(accounts.folder / "policy.yml"), "inventory_dir": str(accounts.folder / "prod")}
    prod = PlaybookRun(stage, "prod", slipway_state_dir=str(accounts.folder / "state"), **given)
    derived = prod.defaults("preflight")
    wanted = [item for item in derived["prerequisites"] if item["variable"] == "promotion_from"]
    result = actions.run("preflight", environment="prod", aws=derived["aws"], prerequisites=wanted)
    assert "findings" in result or not result.get("failed"), result
    return result.get("findings", []), list(result.get("warnings", ()))


def test_the_first_check_tries_the_source(accounts: Accounts) -> None:
    [refused], _ = first_check(accounts, FROM, "promote")
    assert re.match(f"promotion_from can't be read: .*add {PROD} to registry_pull_accounts", refused)
    assert first_check(accounts, FROM, "provision") == ([], [f"{refused}; this run does not need it"])
    assert first_check(accounts, FROM, "promote", resume=True)[0] == []
    assert first_check(accounts, FROM, "promote", rollback=True) == ([], [])
    grant(accounts, registry_pull_accounts=[PROD], registry_approvers=[])
    assert first_check(accounts, FROM, "promote") == ([], [])


def test_a_source_that_the_previous_inventory_contradicts_must_have_the_services(accounts: Accounts) -> None:
    [contradicted], _ = first_check(accounts, TO, "promote")
    assert f"the inventory of stage has its images in account {STAGE} and region eu-central-1" in contradicted
    assert first_check(accounts, TO, "provision")[0] == []
    accounts.world.client("ecr").create_repository(repositoryName="hello")  # a replica
    assert first_check(accounts, TO, "promote") == ([], [contradicted])


def test_the_playbooks_promote_what_two_people_of_production_approved(accounts: Accounts) -> None:
    grant(accounts, registry_pull_accounts=[PROD], registry_approvers=[role(name) for name in PEOPLE])
    plan = f"plan={accounts.folder / 'plan.json'}"
    with kube_api.running() as kube:
        production = Production(accounts, kube)
        status, shown = production.run("promote.yml", "-e", "version=v1.4.0", "-e", "candidate=v1.4.0-rc.1", "--check", "-e", f"save={plan[5:]}")
        assert (status, "0 of 2 approvals" in shown) == (2, True), shown
        for name in PEOPLE:
            accounts.become(name)
            status, shown = production.run("playbooks/approve.yml", "-e", plan, "-e", f"signer={name}", "-e", f"key={accounts.folder / name}.key")
            assert status == 0, shown
        accounts.become("deploy")
        status, shown = production.run("promote.yml", "-e", plan)
        assert status == 0, shown
        (promoted,) = accounts.run("image_info", images=[f"{DESTINATION}:v1.4.0"])["images"]
        deployment = kube.objects["/apis/apps/v1/namespaces/hello/deployments/hello"]
        assert deployment["spec"]["template"]["spec"]["containers"][0]["image"] == f"{DESTINATION}@{promoted['digest']}"


def test_a_cluster_that_pulls_gets_a_promotion_as_files(accounts: Accounts) -> None:
    grant(accounts, registry_pull_accounts=[PROD], registry_approvers=[])
    tree = accounts.folder / "cluster-config"
    tree.mkdir()
    pulls = json.dumps({"slipway_tree": {"path": str(tree), "controller": "flux", "source": "config"}})
    with kube_api.running() as kube:
        production = Production(accounts, kube)
        policy = accounts.folder / "policy.yml"
        policy.write_text(re.sub("  approvals.*\n", "", policy.read_text()))
        status, shown = production.run("promote.yml", "-e", pulls, "-e", "version=v1.4.0", "-e", "candidate=v1.4.0-rc.1")
        assert status == 0, shown
        (promoted,) = accounts.run("image_info", images=[f"{DESTINATION}:v1.4.0"])["images"]
        (deployment,) = tree.glob("*/hello/deployment.yaml")
        assert f"image: {DESTINATION}@{promoted['digest']}\n" in deployment.read_text()
        status, shown = production.run("playbooks/render.yml", "-e", pulls)
        assert (status, "changed=0 " in shown) == (0, True), shown
        status, shown = production.run("promote.yml", "-e", pulls, "-e", "version=v1.4.0", "-e", "candidate=v1.4.0-rc.1")
        assert (status, "changed=0 " in shown) == (0, True), shown
        status, shown = production.run("playbooks/rollback.yml", "-e", pulls)
        assert (status, "uses GitOps (slipway_tree)" in shown) == (2, True), shown
        allowed = r"/namespaces/kube-system/|admission|/namespaces/hello\?"
        others = [line for line in kube.writes() if not re.search(allowed, line)]
        assert others == [], "only the Lease, the documents, and the list of admitted images with its namespace"
