# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A store in a bucket of the simulated AWS, made by the role."""

from __future__ import annotations

import itertools
import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.task import backup_jobs
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store import access, ensure, identity
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, NotFound, Unreachable
from support import aws, backup_store, tls
from support.backup_store import Site, quiet
from support.eks import Account
from support.playbooks import HERE, ansible_playbook
from support.tree import CHECKOUT

from simulator.world.eso import access as sessions
from simulator.world.eso.policy import Ask, verdict

BUCKET = "slipway-shop-backups"
STORE = {"bucket": BUCKET, "region": "eu-west-1", "lock": "14d"}


@pytest.fixture
def account(monkeypatch: pytest.MonkeyPatch) -> Iterator[aws.Aws]:
    with aws.running() as running:
        running.into(monkeypatch)
        yield running


@pytest.fixture
def site(tmp_path: Path, account: aws.Aws) -> Iterator[Site]:
    with backup_store.site(tmp_path) as made:
        made.person("ada")
        made.settings = {"store": dict(STORE), "recipients": ["ada.pub"]}
        made.facts = {"eks": "shop", "aws": {"region": account.region, "profile": "", "account": account.account_id}}
        yield made


def play(site: Site, environ: dict[str, str], *arguments: str) -> str:
    task = {"ansible.builtin.include_role": {"name": "slipway.platform.backup", "tasks_from": "store"}}
    (site.project / "play.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": [task]}]))
    done = ansible_playbook(*HERE, site.project / "play.yml", *arguments, extra={"backup_settings": site.option()}, environ=environ)
    assert done.returncode == 0, done.stdout
    return done.stdout


def others_bucket(account: aws.Aws) -> Any:
    s3 = account.client("s3", region_name="eu-west-1")
    s3.create_bucket(Bucket=BUCKET, CreateBucketConfiguration={"LocationConstraint": "eu-west-1"})
    return s3


def test_the_role_creates_a_locked_bucket_once(site: Site, account: aws.Aws) -> None:
    assert "create the backup storage" in play(site, account.environ, "--check", "--diff")
    assert account.writes == {}
    play(site, account.environ)
    s3 = account.client("s3", region_name="eu-west-1")
    assert s3.get_object_lock_configuration(Bucket=BUCKET)["ObjectLockConfiguration"]["Rule"] == {"DefaultRetention": {"Mode": "COMPLIANCE", "Days": 14}}
    assert s3.get_bucket_lifecycle_configuration(Bucket=BUCKET)["Rules"][0]["NoncurrentVersionExpiration"] == {"NoncurrentDays": 14}
    assert "changed=0" in play(site, account.environ)
    site.lose_cluster()
    assert len(site.opened(key=str(site.project / "ada")).chains()) == 1


def test_a_profile_goes_together_with_keys_in_the_shell(site: Site, account: aws.Aws) -> None:
    (site.project / "credentials").write_text(f"[backups]\naws_access_key_id = {aws.ACCESS_KEY}\naws_secret_access_key = {aws.SECRET_KEY}\n")
    site.settings["store"] |= {"account": account.account_id, "profile": "backups"}
    site.facts["aws"]["account"] = "999900001111"
    with pytest.raises(NotFound, match=f"only account {account.account_id} can create it"):
        site.ensure()
    play(site, account.environ | {"AWS_SHARED_CREDENTIALS_FILE": str(site.project / "credentials")})
    allowed = json.loads(account.client("s3", region_name="eu-west-1").get_bucket_policy(Bucket=BUCKET)["Policy"])["Statement"][1]
    assert allowed["Principal"] == {"AWS": "arn:aws:iam::999900001111:root"}
    assert not [action for action in allowed["Action"] if "Version" in action or "PutBucket" in action or "*" in action]


def test_the_bucket_of_another_is_used_but_not_changed(site: Site, account: aws.Aws) -> None:
    others_bucket(account)
    with pytest.raises(Conflict, match="locks new objects for 0 days"):
        site.ensure()
    site.settings["store"] = {"bucket": BUCKET, "region": "eu-west-1", "prefix": "team/shop"}
    assert ensure.check(site.given(), False, False, quiet).bucket == {}
    site.ensure()
    with pytest.raises(Conflict, match="belongs to the environment shop"):
        site.ensure(environment="other")


def test_pods_get_an_identity_that_teardown_removes(site: Site, account: aws.Aws, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(identity, "_SETTLE_SECONDS", 0)
    others_bucket(account)
    del site.settings["store"]["lock"]
    site.ensure()
    cloud = Account(account)
    cloud.cluster("shop")
    opened = site.opened()
    first, second = (access.grant(opened, "shop", "files") for _ in range(2))
    assert (first.changed, second.changed, first.service_account) == (True, False, "slipway-backups-files")
    access.grant(opened, "drill", "files", read_only=True)
    iam = account.client("iam")
    assert len(cloud.eks.list_pod_identity_associations(clusterName="shop")["associations"]) == 2
    site.settings["velero"] = {}
    assert [site.ensure().changes for _ in range(2)] == [["give Velero an identity in AWS"], []]
    writes = iam.get_role_policy(RoleName="slipway-shop-velero-backups", PolicyName="store")["PolicyDocument"]["Statement"][1]
    assert writes["Resource"] == [f"arn:aws:s3:::{BUCKET}/velero/shop/*"]
    assert len(cloud.eks.list_pod_identity_associations(clusterName="shop", namespace="velero", serviceAccount="slipway-velero")["associations"]) == 1
    secrets = site.option()["secrets"] | {"provider": "aws", "region": account.region, "profile": "", "prefix": "slipway/shop"}
    site.ensure(secrets=secrets, key=str(site.project / "ada"))
    assert site.opened(secrets=secrets).password == opened.password
    assert [ensure.leave(site.given(secrets=secrets), False, quiet) for _ in range(2)] == [True, False]
    assert cloud.eks.list_pod_identity_associations(clusterName="shop")["associations"] == []
    assert not [each for each in iam.list_roles()["Roles"] if "backups" in each["RoleName"]]
    assert account.client("secretsmanager").describe_secret(SecretId=f"slipway/shop/backups-{opened.id}")["DeletedDate"]


@pytest.fixture
def cloud(site: Site, account: aws.Aws, monkeypatch: pytest.MonkeyPatch) -> Account:
    monkeypatch.setattr(identity, "_SETTLE_SECONDS", 0)
    others_bucket(account)
    site.settings["store"] = {"bucket": BUCKET, "region": "eu-west-1", "prefix": "shop"}
    site.ensure()
    made = Account(account)
    made.cluster("shop")
    return made


def reach(cloud: Account, namespace: str, keys: list[str]) -> set[tuple[str, str]]:
    """Return all that any pod of a namespace may do with these objects."""
    found = [each for each in cloud.inside("shop").associations.values() if each["namespace"] == namespace]
    policies = [policy for each in found for policy in sessions.policies_of(each["roleArn"])]
    asked = itertools.product(("GetObject", "PutObject", "DeleteObject", "DeleteObjectVersion"), keys)
    return {(verb, key) for verb, key in asked if verdict(policies, Ask(f"s3:{verb}", f"arn:aws:s3:::{BUCKET}/{key}"))}


def converge(site: Site, check_mode: bool = False) -> bool:
    state = {"kubeconfig": site.option()["kubeconfig"], "namespace": "kube-system", "environment": "shop"}
    results = {"postgres_result": {"namespace": "postgres"}}
    given = {"backups": site.option(), "state": state, "aws": {}, "results": results, "services_namespace": "shop"}
    return backup_jobs({"environment": given, "namespace": "backup", "image": ""}, check_mode, quiet).changed


def test_a_namespace_reaches_only_its_repositories_and_writes_only_in_this_history(site: Site, cloud: Account) -> None:
    old = site.opened()
    access.grant(old, "shop", "volume-gone", "pgbackrest")
    new = old.begin_chain()
    access.grant(new, "shop", "volume-a", "pgbackrest")
    access.grant(new, "postgres", "postgres", "pgbackrest")
    identity.ensure(new, "drill", "volume-a", True, False)
    assert [converge(site) for _ in range(2)] == [True, False]
    names = ("state", "postgres", "rds-shop", "volume-a", "volume-ab", "volume-gone", "postgres/volume-a")
    places = itertools.product(("shop", "shop-stage"), (old.history, new.history), names)
    keys = ["shop/password.age", "shop/store.json", f"shop/histories/{new.history}/history.json", "velero/shop/a"]
    keys += ["{}/histories/{}/{}/data/1".format(*each) for each in places]
    before, now = (f"shop/histories/{each.history}/volume-a/data/1" for each in (old, new))
    assert reach(cloud, "shop", keys) == {(verb, now) for verb in ("GetObject", "PutObject", "DeleteObject")}
    assert reach(cloud, "drill", keys) == {("GetObject", before), ("GetObject", now)}
    own = {key for key in keys if key.startswith(f"shop/histories/{new.history}/postgres/")}
    assert {key for _, key in reach(cloud, "postgres", keys)} == own


def test_the_earlier_shared_role_loses_its_rights_after_postgres_has_left(site: Site, cloud: Account) -> None:
    arn, iam = cloud.make_role("slipway-shop-backups", "pods.eks.amazonaws.com"), cloud.aws.client("iam")
    wide = {"Effect": "Allow", "Action": "s3:DeleteObject", "Resource": f"arn:aws:s3:::{BUCKET}/shop/histories/*/*/*"}
    document = json.dumps({"Version": "2012-10-17", "Statement": [wide]})
    iam.put_role_policy(RoleName="slipway-shop-backups", PolicyName="store", PolicyDocument=document)
    shared = {"namespace": "shop", "serviceAccount": "slipway-backups", "roleArn": arn}
    cloud.eks.create_pod_identity_association(clusterName="shop", **shared)
    spec = {"template": {"spec": {"serviceAccountName": "slipway-backups"}}}
    server = "/apis/apps/v1/namespaces/postgres/statefulsets/postgres"
    site.api.put(server, {"apiVersion": "apps/v1", "kind": "StatefulSet", "spec": spec})
    keys = ["shop/histories/a/state/config"]
    assert not converge(site)
    del site.api.objects[server]
    assert (converge(site, check_mode=True), bool(reach(cloud, "shop", keys))) == (True, True)
    assert (converge(site), reach(cloud, "shop", keys), converge(site)) == (True, set(), False)
    ensure.leave(site.given(), False, quiet)
    assert "slipway-shop-backups" not in [each["RoleName"] for each in iam.list_roles()["Roles"]]


@pytest.mark.slow
@pytest.mark.parametrize("namespace", ["shop", "tools"])
def test_a_claim_is_scheduled_with_named_credentials(site, account, namespace):
    others_bucket(account)
    (site.project / ".slipway/shop/secrets").mkdir(parents=True)
    (site.project / ".slipway/shop/secrets/saver").write_text(f"{aws.ACCESS_KEY}:{aws.SECRET_KEY}\n")
    claim = {"apiVersion": "v1", "kind": "PersistentVolumeClaim"}
    site.api.put(f"/api/v1/namespaces/{namespace}/persistentvolumeclaims/files", claim)
    site.api.put("/api/v1/namespaces/backup", {"apiVersion": "v1", "kind": "Namespace"})
    with tls.front(urlsplit(account.url).port, site.project) as (host, ca_file):
        server = {"endpoint": f"https://{host}", "ca_file": str(ca_file), "credentials": "saver"}
        site.settings["store"] = {"bucket": BUCKET, "region": "eu-west-1", **server}
        site.settings["claims"] = [{"namespace": namespace, "claim": "files"}]
        site.facts = {}
        site.ensure()
        state = {"kubeconfig": site.option()["kubeconfig"], "namespace": "kube-system", "environment": "shop"}
        given = {"backups": site.option(), "state": state, "aws": {}, "results": {}, "services_namespace": "shop"}
        runs = [backup_jobs({"environment": given, "namespace": "backup", "image": "restic"}, False, quiet) for _ in range(2)]
    assert [(run.scheduled, run.warnings) for run in runs] == [([f"{namespace}-files"], [])] * 2


@pytest.mark.parametrize("environment", ["dev", "a" * 39])
def test_the_pipeline_may_make_these_roles_within_its_boundary(site: Site, environment: str) -> None:
    files = ("permissions/backups.json", "boundary/boundary.json")
    policies = [(CHECKOUT / "inventories/iam" / each).read_text() for each in files]
    context = {"iam:permissionsboundary": "arn:aws:iam::1:policy/slipway-boundary"}
    context["iam:passedtoservice"] = "pods.eks.amazonaws.com"
    names = [identity._role(site.given(environment=environment), "v" * 63, reads) for reads in (True, False)]
    verbs = ("CreateRole", "TagRole", "PutRolePolicy", "DeleteRolePolicy", "PutRolePermissionsBoundary", "PassRole")
    asks = [Ask(f"iam:{verb}", f"arn:aws:iam::1:role/{name}", context=context) for verb in verbs for name in names]
    assert {verdict([policy], ask) for policy in policies for ask in asks} == {"Allow"}
    assert max(map(len, names)) <= 64


def test_settings_that_could_not_work_are_refused(site: Site) -> None:
    with pytest.raises(InvalidInput, match="only pods on EKS have an identity"):
        site.ensure(eks="")
    site.settings = {"store": STORE}
    assert "nobody could open" in site.ensure(check_mode=True).warnings[0]
    with pytest.raises(InvalidInput, match="nobody could open"):
        site.ensure()
    site.settings = {"store": {"bucket": BUCKET, "endpoint": "https://127.0.0.1:1", "credentials": "saver"}, "recipients": ["ada.pub"]}
    with pytest.raises(InvalidInput, match="secret set saver"):
        site.ensure()
    (site.project / ".slipway/shop/secrets").mkdir(parents=True)
    (site.project / ".slipway/shop/secrets/saver").write_text("name:planted\n")
    with pytest.raises(Unreachable, match="gives no answer"):
        site.ensure()
