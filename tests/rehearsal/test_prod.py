# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Production from nothing to its answer and back to nothing, on this machine: one test after the other, on one rehearsal.

The environment is prod as its inventory has it, and a secret beside, for its services have none: whoever delivers secrets is to be made, too.
"""

from __future__ import annotations

import json
import ssl
import subprocess
import sys
import urllib.request
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.connect import connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import BUILT_IN
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.public import pem
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat
from support import advisories
from support.tree import CHECKOUT, load_yaml

from simulator.eks.versions import VERSIONS
from simulator.record import Call, writes
from simulator.rehearsal import account, backups, process
from simulator.rehearsal.report import Asked, Ran
from simulator.rehearsal.run import Rehearsal, Wanted

pytestmark = pytest.mark.in_order

SECRET = {"slipway_secrets": [{"name": "api-key", "deliver": {"service": "hello", "namespace": "hello"}}]}
OUTSIDE = "203.0.113.7"  # of this machine, which is not in the VPC
STANDBY = "eu-west-1"
POD, JOB = ("", "v1", "Pod"), ("batch", "v1", "Job")
MOVED = ("--extra-vars", json.dumps({"aws_region": STANDBY, "eks_zones": [STANDBY + letter for letter in "abc"]}))
NEWEST = next(iter(VERSIONS))
# The cluster begins one version below, so that it can be upgraded.
EARLIER = {"eks_version": f"1.{int(NEWEST.partition('.')[2]) - 1}"}
BESIDE = ("--extra-vars", json.dumps({**SECRET, **EARLIER, "eks_endpoint_public_cidrs": [f"{OUTSIDE}/32"]}))

# Tasks that prod skips, by the reason. All others of its playbook run.
NOT_WANTED = {
    "cluster_provider is eks": [
        "Start building the node image of a new cluster",
        "Ensure the kind cluster",
        "Check the pod network",
    ],
    "all services are deployed": ["Add the images of earlier runs to the result"],
    "the services answer, and all data has backups": [
        "End the run, since a service fails",
        "End the run, since a volume has no backup",
        "Refuse data and images without backups",
    ],
    "the user can read the state": ["End a check that can't read the state"],
    "the inventory has a single host": ["Leave each environment to one host"],
    "the role eks tells the network": ["Note what the inventory says about a cluster that tells nothing itself"],
    "the cluster is not OpenShift": ["Ensure that OpenShift admits the pods of the roles"],
    "observability_profile is minimal": ["Name the rules that nothing evaluates"],
    "no other run changes the environment": [
        "Catch up with another run, or with a sleep",
    ],
    "the first stage has checked all, and the run has the Lease": ["Take the Lease, if the cluster did not answer in an earlier stage"],
    "the cluster pulls nothing": ["Read the promotion records, for a rollback or for GitOps"],
    "all secrets are generated": [
        "Check that every secret has a value",
        "slipway.platform.secrets : Ensure that no stored value stays on this machine",
    ],
    "nothing was promoted": [
        "Show the promoted services, which are not built",
        "Check the bypass for the checkout before anything is provisioned",
    ],
    "a plain run always provisions": [
        "Do only what every release needs",
        "Go straight to the release if nothing else has changed",
    ],
    "the cluster is new": ["Compare the inputs with those of the last complete provisioning"],
    "no tag is given": ["Add the given tag to the images"],
    "there is no earlier revision": ["Remove what no revision needs any more", "Ensure the image with restic"],
    "the first look has found that no data is absent": ["Look for absent data"],
    "the release has not failed, and the first stage has no cluster": [
        "Ensure that the cluster admits only helper images and those of stored revisions",
    ],
    "the same task follows the release": ["Save the secrets, records and images to the backups"],
    "the instance has its default name": [
        "List the RDS instances",
        "Check that the named instance exists if the default one does",
    ],
    "CloudWatch takes metrics and logs": [
        "Set the namespace that may read the metrics",
        "Check that the cluster can take metrics and logs",
        "Check that the team's monitoring stack can be used",
        "slipway.platform.observability : Stop if the gateway does not serve the host name of the monitoring UI",
    ],
    "prod has no guests": ["Stop if a host name leads to another environment"],
    "prod's routes fit the load balancer": ["Refuse routes that AWS's load balancer can't take"],
    "the provider stays": [
        "slipway.platform.observability : Remove the programs that an earlier provider or namespace left",
        "slipway.platform.observability : Remove the parts that an earlier provider left in CloudWatch",
    ],
    "every provider is that of AWS": [
        "slipway.platform.registry : Ensure the registry on this machine",
        "slipway.platform.registry : Use the existing registry",
        "slipway.platform.ingress : Ensure the gateway in the cluster",
        "slipway.platform.ingress : Check the team's own gateway",
        "slipway.platform.postgres : Ensure the server in the cluster",
        "slipway.platform.secrets : Ensure the secrets in the cluster",
        "slipway.platform.secrets : Ensure the secrets in another secret store",
        "slipway.platform.observability : Ensure the monitoring in the cluster",
        "slipway.platform.observability : Ensure the monitoring by a team's stack",
    ],
    "nothing is removed": [
        "slipway.platform.eks : Remove the EKS cluster",
        "slipway.platform.ingress : Remove the gateway, unless it is a team's own",
        "slipway.platform.ingress : Remove the records of external-dns",
        "slipway.platform.postgres : Remove the server",
        "slipway.platform.secrets : Remove the secrets",
        "slipway.platform.observability : Remove the monitoring from the cluster",
        "slipway.platform.observability : Remove the monitoring from CloudWatch",
    ],
    "the release is applied at once": [
        "slipway.platform.release : Write the release to the GitOps repository",
        "slipway.platform.release : Release the services step by step",
    ],
    "unused data is known": ["Say that unused data is unknown"],
    "slipway_charts is empty": ["Ensure the charts"],
    "no service asks for such a server": [
        "Ensure the RabbitMQ servers",
        "Ensure the MariaDB servers",
        "Ensure the object storages",
    ],
    "the inputs are complete": [f"slipway.platform.{role} : Stop if the inputs are not complete" for role in ("registry", "ingress", "postgres")],
    "the playbook names cluster and registry": ["slipway.platform.postgres : Check the settings for the client pod"],
    "the machine's cache has them": ["slipway.platform.secrets : Download the External Secrets definitions"],
    "no service asks for a login": [
        "slipway.platform.ingress : Ensure the image of the login proxy",
        "Check the isolation of logins",
    ],
    "the sample services build their images": [
        "slipway.platform.image : Import the images that services name",
        "Check that the nodes can run the images that services name",
    ],
    "no key that signs is named": [
        "slipway.platform.image : Sign the built images",
        "slipway.platform.release : Attach the deployment attestation, unless the rollout continues later",
        "Ensure that soaks and moving tags follow what runs",
    ],
    "no service is rolled out step by step": ["End the run if the rollout continues later"],
    "no service shares a volume": [
        "slipway.platform.eks : Ensure the file system for shared volumes",
        "slipway.platform.eks : Apply the storage class of shared volumes",
    ],
    "ACM issues the certificate": ["slipway.platform.ingress : Ensure the certificate from an ACME CA"],
    "tests/company has these": [
        "Check that the team's own certificate fits the host names",
        "slipway.platform.ingress : Show the DNS records that a person creates",
        "slipway.platform.eks : Use the existing cluster",
        "slipway.platform.eks : Use the existing network",
        "slipway.platform.eks : Ensure the pool of nodes with tags",
    ],
    "nodes are Auto Mode's": [
        "slipway.platform.eks : Check that node groups do not replace Auto Mode by accident",
        "slipway.platform.eks : Check the node groups",
        "slipway.platform.eks : Ensure the node groups",
        "slipway.platform.eks : Upgrade the node groups to the cluster's version",
    ],
    "the playbook has built the image with restic": ["slipway.platform.backup : Ensure the image of the CronJobs"],
    "tests/integrations runs these": [
        "Check the team's gateway",
        "Ensure the location and the schedules of Velero",
        "Ensure Istio before the gateway joins the mesh",
        "Find out whether the role's pods must stay in the mesh",
    ],
    "Slipway writes the records; tests/integrations has external-dns": [
        "Save the owner of the DNS records",
        "Wait for the DNS records of the services",
        "slipway.platform.ingress : Ensure the records and the permissions of external-dns",
        "slipway.platform.ingress : Find the external-dns for the environment",
        "slipway.platform.ingress : Remove the marks of the earlier external-dns",
        "slipway.platform.ingress : Remove the permissions of the earlier external-dns",
    ],
}

# A run that finds everything asks nothing twice, but for these: each is what several modules begin with.
AGAIN = {
    "sts GetCallerIdentity": 9,
    "cloudwatch GetOTelEnrichment": 2,  # the first check, and the alarms
    "ecr DescribeRepositories": 2,
    "ecr GetAuthorizationToken": 9,  # one for each module that pushes, also the pins of builds
    "eks DescribeCluster": 6,  # the cluster's module, its kubeconfig's, those of add-ons, and each association of pods
    "eks ListAddons": 2,  # the roles eks and observability
    "eks ListPodIdentityAssociations": 4,  # secrets, backups twice, and the roles of services
    "iam GetAccountAuthorizationDetails": 6,  # backup_jobs also looks for outdated roles
    "iam ListRoles": 4,
    "kms ListAliases": 3,
    "rds DescribeDBInstances": 4,
    "route53 ListHostedZonesByName": 5,  # the first check asks as the modules do
    "route53 ListResourceRecordSets": 4,
    # Each module for backups opens the store, and reads its password.
    **{f"s3 {name}": 5 for name in ("DeleteObject", "GetBucketPolicy", "GetObject", "GetObjectLockConfiguration", "HeadObject", "ListObjectsV2", "PutObject")},
    **{f"secretsmanager {name}": 8 for name in ("BatchGetSecretValue", "DescribeSecret", "GetSecretValue")},
}
# Items of the audit that do not hold in any prod of the collection, and words of the reason.
NOT_READY = {"api-gateway": "AWS WAF", "service-mesh": "mesh"}
# Those that only the rehearsal's cluster fails.
NOT_REHEARSED = dict.fromkeys(("network-policies", "network-plugin"), "does not enforce NetworkPolicies") | {"autoscaling": "FailedGetResourceMetric"}
MOST_CALLS = 330  # each alarm and dashboard adds a call for its tags


@pytest.fixture(scope="module")
def prod() -> Iterator[Rehearsal]:
    """Begins with nothing, and leaves nothing."""
    rehearsal = Rehearsal(CHECKOUT, "prod", outside=OUTSIDE)
    rehearsal.down()
    yield rehearsal
    rehearsal.down()


def rehearsed(run: Callable[[Wanted], tuple[Ran, Asked]], *arguments: str, playbook: str = "site.yml") -> tuple[Ran, Asked]:
    """Every run ends well, and asks AWS nothing that its models don't know or that the pipeline's role may not ask."""
    ran, asked = run(Wanted(playbook, (*BESIDE, *arguments)))
    assert (ran.status, ran.totals.get("failures"), list(asked.violations), list(asked.missing)) == (0, 0, [], [])
    assert bool(asked.exemption) == ("teardown" in playbook)
    return ran, asked


def client(prod: Rehearsal) -> Client:
    """Of the real cluster's administrator, who is nobody of AWS."""
    found = Client(connect(prod.folders.kubeconfig, 1))
    found.until = found.clock() + 60
    return found


def aws(prod: Rehearsal, service: str, region: str = "eu-central-1") -> Any:
    state = process.state(prod.folders.world)
    return account.clients(state["url"], Path(state["credentials_file"]).read_text(), region)(service)


def validation_records(acm: Any) -> set[str]:
    arns = [summary["CertificateArn"] for summary in acm.list_certificates()["CertificateSummaryList"]]
    certificates = [acm.describe_certificate(CertificateArn=arn)["Certificate"] for arn in arns]
    domains = [domain for certificate in certificates for domain in certificate["DomainValidationOptions"]]
    return {domain["ResourceRecord"]["Name"] for domain in domains}


def instances(prod: Rehearsal) -> list[str]:
    return [each["DBInstanceIdentifier"] for each in aws(prod, "rds").describe_db_instances()["DBInstances"] if each["DBInstanceStatus"] != "deleting"]


def sql(prod: Rehearsal, script: str, region: str = "eu-central-1") -> str:
    """Ask the database of hello with this machine's psql, as the master user."""
    [live] = aws(prod, "rds", region).describe_db_instances(DBInstanceIdentifier="slipway-prod")["DBInstances"]
    login = json.loads(aws(prod, "secretsmanager", region).get_secret_value(SecretId=live["MasterUserSecret"]["SecretArn"])["SecretString"])
    variables = {"PGHOST": process.state(prod.folders.world)["address"], "PGUSER": login["username"], "PGPASSWORD": login["password"], "PATH": "/usr/bin"}
    command = ["psql", "-XAqt", "--set=ON_ERROR_STOP=1", "hello_db"]
    return subprocess.run(command, input=script, env=variables, capture_output=True, text=True, timeout=60, check=True).stdout.strip()


def get(prod: Rehearsal, url: str) -> tuple[int, str]:
    state = process.state(prod.folders.world)
    handlers = (
        urllib.request.ProxyHandler({"https": state["environment"]["HTTPS_PROXY"]}),
        urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=state["ca_file"])),
    )
    with urllib.request.build_opener(*handlers).open(url, timeout=30) as answer:
        return answer.status, answer.read().decode()


def audited(prod: Rehearsal, *arguments: str) -> dict[str, dict[str, Any]]:
    """Return the answers that do not hold, by their item. The audit only reads, with the rights of the pipeline's role."""
    ran, asked = prod.play(Wanted("playbooks/audit.yml", (*BESIDE, *arguments)))
    assert (ran.status, list(asked.violations), list(asked.missing), writes(asked.calls)) == (2, [], [], {})
    answers = json.loads((prod.folders.state / "reports/audit.json").read_text())["answers"]
    assert len(answers) == 40
    return {each["item"]: each for each in answers if each["state"] not in ("proven", "configured", "attested")}


def test_check_mode_writes_nothing(prod: Rehearsal) -> None:
    ran, asked = rehearsed(prod.rehearse, "--check")
    assert ran.totals["changed"] > 20, "it says what would be made"
    assert writes(asked.calls) == {}
    assert not [each for each in client(prod).find(BUILT_IN["", "v1", "Namespace"]) if each["metadata"]["name"] == "hello"]


def test_production_is_made(prod: Rehearsal) -> None:
    ran, asked = rehearsed(prod.play)
    skipped = {str(each["name"]) for each in ran.tasks if each["status"] == "skipped"} - {"Set the results as facts"}  # there are none yet
    assert sorted(skipped.difference(*NOT_WANTED.values())) == [], "these tasks of prod were not rehearsed"
    assert {"eks Cluster slipway-prod", "rds DBInstance slipway-prod", "ecr Repository hello"} <= writes(asked.calls).keys()


def test_it_answers_over_https(prod: Rehearsal) -> None:
    summary = json.loads((prod.folders.state / "summary.json").read_text())
    answers = {service["url"]: get(prod, service["url"]) for service in summary["services"]}
    assert answers.keys() == {"https://hello.example.com/", "https://herald.example.com/"}
    assert {status for status, _ in answers.values()} == {200}
    hello, herald = answers["https://hello.example.com/"][1], answers["https://herald.example.com/"][1]
    assert "<h1>Hello, world!</h1>" in hello
    assert "eu-central-1" in hello, "a pod in a zone of the inventory answered"
    assert "Hello, world!" in herald, "one service reaches the other"


def test_the_cluster_grew_until_replicas_were_in_two_zones(prod: Rehearsal) -> None:
    """It began with one node, and a pod of each service waited for the second."""
    cluster = client(prod)
    zones = {node["metadata"]["name"]: node["metadata"]["labels"].get("topology.kubernetes.io/zone") for node in cluster.find(BUILT_IN["", "v1", "Node"])}
    for service in ("hello", "herald"):
        pods = cluster.find(BUILT_IN[POD], "hello", f"app.kubernetes.io/name={service},app.kubernetes.io/component=service")
        assert (len(pods), len({zones[pod["spec"]["nodeName"]] for pod in pods})) == (3, 2)
    assert sum(zone is not None for zone in zones.values()) == 2, "nobody asked for a third zone"


def test_what_secrets_manager_has_is_in_the_cluster(prod: Rehearsal) -> None:
    found = client(prod).get(BUILT_IN["", "v1", "Secret"], "hello", "api-key")
    assert found is not None
    assert len(found["data"]["value"]) > 20


def test_a_second_run_changes_nothing_and_asks_once(prod: Rehearsal) -> None:
    ran, asked = rehearsed(prod.rehearse)
    assert [each["name"] for each in ran.tasks if each["status"] == "changed"] == []
    kept = [each for each in asked.calls if not each.parameters.get("Key", "").endswith(".probe")]  # it tells whether the store can be written
    assert (ran.totals["changed"], writes(kept)) == (0, {})
    assert asked_too_often(asked.calls) == {}
    assert len(asked.calls) <= MOST_CALLS


def test_cloudwatch_shows_each_service_and_says_what_was_not_checked(prod: Rehearsal) -> None:
    rehearsed(prod.play, "--extra-vars", "rollout=false", playbook="playbooks/verify.yml")
    for service in ("hello", "herald"):
        record = json.loads((prod.folders.state / f"evidence/hello.{service}.observability.json").read_text())
        assert record["verdict"] == "PASS", record["reason"]
        assert "not checked: that alarms fire" in record["reason"]


def test_a_dump_returns_to_rds(prod: Rehearsal, tmp_path: Path) -> None:
    """A plain dump with a table of another owner goes in, and then a custom one. The last dump shows what they left."""
    first, second = tmp_path / "first.sql", tmp_path / "second.dump"

    def play(verb: str, file: Path) -> None:
        rehearsed(prod.play, "--extra-vars", json.dumps({"service": "hello", "file": str(file), "confirm": "prod"}), playbook=f"playbooks/{verb}.yml")

    play("dump", first)
    first.write_text(first.read_text() + "CREATE TABLE public.brought ();\nALTER TABLE public.brought OWNER TO somebody;\n")
    play("load", first)
    play("dump", second)
    play("load", second)
    play("dump", first)
    assert "COPY public.visits " in first.read_text()
    assert "COPY public.brought " in first.read_text()


def test_backups_reach_another_region_and_account(prod: Rehearsal) -> None:
    sql(prod, "SET ROLE hello_db_owner; CREATE TABLE notes AS SELECT generate_series(1, 100) AS n")
    _, asked = rehearsed(prod.play, "--extra-vars", "point=hundred", playbook="playbooks/backup.yml")
    assert ["Ansible" in each.agent for each in asked.calls if each.operation == "CreateDBSnapshot"] == [True], "amazon.aws takes the snapshot"
    dumped = [each for each in asked.calls if each.operation == "PutObject" and "/rds-hello-db/data/" in each.parameters["Key"]]
    assert {(each.region, each.status) for each in dumped} == {(STANDBY, 200)}
    assert aws(prod, "s3").list_buckets()["Buckets"] == [], "the bucket is another account's"
    [far] = aws(prod, "rds", STANDBY).describe_db_instance_automated_backups()["DBInstanceAutomatedBackups"]
    assert (far["DBInstanceIdentifier"], far["Status"]) == ("slipway-prod", "replicating")


def test_a_dropped_table_returns_from_the_log_and_from_the_dump(prod: Rehearsal) -> None:
    def restored(to: str) -> str:
        rehearsed(prod.play, "--extra-vars", json.dumps({"service": "hello", "to": to, "confirm": "prod"}), playbook="playbooks/restore.yml")
        return sql(prod, "SELECT count(*) FROM notes")

    moment = sql(prod, "INSERT INTO notes VALUES (101); SELECT FROM pg_sleep(1); SELECT clock_timestamp(); DROP TABLE notes")
    assert restored(moment) == "101"
    assert restored("hundred") == "100"
    assert instances(prod) == ["slipway-prod"]


def test_the_drill_passes_and_removes_its_instance(prod: Rehearsal) -> None:
    _, asked = rehearsed(prod.play, playbook="playbooks/drill.yml")
    operations = [each.operation for each in asked.calls if each.service == "rds" and each.write]
    assert operations == ["RestoreDBInstanceToPointInTime", "AddTagsToResource", "ModifyDBInstance", "DeleteDBInstance"]
    names = [each["metadata"]["name"] for each in client(prod).find(BUILT_IN["", "v1", "ConfigMap"], "hello")]
    assert [name.rpartition("-")[0] for name in names if name.startswith("slipway-drill-")] == ["slipway-drill-passed"], "alarms know its age"
    assert instances(prod) == ["slipway-prod"]


def test_the_audit_names_what_is_not_filled_in(prod: Rehearsal) -> None:
    lacking = audited(prod)
    assert {"images-signed", "alerts", "approval", "single-sign-on"} <= lacking.keys()
    assert not {"pod-security", "backups", "logs", "metrics", "dashboards", "as-code", "registry", "secret-store", "ingress"} & lacking.keys()
    assert all(each["fix"] for each in lacking.values())


def test_a_minor_version_up(prod: Rehearsal) -> None:
    def identities(kind: tuple[str, str, str], component: str) -> set[str]:
        return {each["metadata"]["uid"] for each in client(prod).find(BUILT_IN[kind], "hello", f"app.kubernetes.io/component={component}")}

    pods, migrations = identities(POD, "service"), identities(JOB, "migration")
    _, asked = rehearsed(prod.play, "--extra-vars", f"eks_version={NEWEST}")
    written = writes([each for each in asked.calls if each.service != "s3"])  # the store gets the new records
    assert written.pop("eks InsightsRefresh slipway-prod") == ["StartInsightsRefresh"], "insights first"
    assert written.pop("eks ClusterVersion slipway-prod") == ["UpdateClusterVersion"]
    assert {operation for operations in written.values() for operation in operations} <= {"UpdateAddon"}
    assert identities(POD, "service") == pods != set(), "services stay as they are"
    assert identities(JOB, "migration") - migrations, "this is the first release since the restore, so it migrates"


def test_the_standby_region_takes_over_without_a_call_to_the_lost_one(prod: Rehearsal) -> None:
    def secret() -> Any:
        return (client(prod).get(BUILT_IN["", "v1", "Secret"], "hello", "api-key") or {})["data"]

    # These rows are in no dump. The simulated RDS needs five seconds to replicate them.
    sql(prod, "INSERT INTO notes SELECT generate_series(1000, 1999); SELECT FROM pg_sleep(7)")
    rows = "SELECT count(*), md5(string_agg(n::text, ',' ORDER BY n)) FROM notes"
    before = sql(prod, rows), secret()
    prod.lose_region()
    given = ("--extra-vars", json.dumps({"key": str(prod.folders.around / backups.KEY), "confirm": "prod"}))
    _, looked = rehearsed(prod.rehearse, *given, "--check", playbook="playbooks/failover.yml")
    assert (looked.lost, writes(looked.calls)) == ([], {})
    _, asked = rehearsed(prod.play, *given, playbook="playbooks/failover.yml")
    assert asked.lost == []
    assert (sql(prod, rows, STANDBY), secret()) == before
    assert STANDBY in get(prod, "https://hello.example.com/")[1]
    operations = [each.operation for each in asked.calls if "CNAME" not in json.dumps(each.parameters)]  # those validate the certificate
    assert operations.index("RestoreDBInstanceToPointInTime") < operations.index("ChangeResourceRecordSets"), "the records move last"
    _, again = rehearsed(prod.play, *given, playbook="playbooks/failover.yml")
    assert (again.lost, writes(again.calls)) == ([], {})


def test_teardown_leaves_nothing(prod: Rehearsal) -> None:
    rehearsed(prod.play, *MOVED, "--extra-vars", "confirm=prod", playbook="playbooks/teardown.yml")
    state = process.state(prod.folders.world)
    client = account.clients(state["url"], Path(state["credentials_file"]).read_text(), STANDBY)
    assert client("eks").list_clusters()["clusters"] == []
    assert client("rds").describe_db_instances()["DBInstances"] == []
    assert (client("cloudwatch").describe_alarms()["MetricAlarms"], client("cloudwatch").list_dashboards()["DashboardEntries"]) == ([], [])
    assert client("logs").describe_log_groups(logGroupNamePrefix="/aws/otel/")["logGroups"] == []
    assert client("elbv2").describe_load_balancers()["LoadBalancers"] == []
    assert [each["VpcId"] for each in client("ec2").describe_vpcs()["Vpcs"] if not each["IsDefault"]] == []
    assert [each["RoleName"] for each in client("iam").list_roles()["Roles"] if each["RoleName"].startswith("slipway-prod")] == []
    zone = client("route53").list_hosted_zones()["HostedZones"][0]["Id"]
    records = client("route53").list_resource_record_sets(HostedZoneId=zone)["ResourceRecordSets"]
    kept = {record["Name"] for record in records if record["Type"] not in ("NS", "SOA")}
    assert kept == validation_records(aws(prod, "acm")), "only the lost region's certificate still needs records"
    snapshots = [each["DBSnapshotIdentifier"] for each in client("rds").describe_db_snapshots(SnapshotType="manual")["DBSnapshots"]]
    assert [name for name in snapshots if "-point-" not in name] == ["slipway-prod-final"]


def test_nothing_is_left_on_the_machine(prod: Rehearsal) -> None:
    folders = prod.folders
    prod.down()
    for folder in (folders.around, folders.state):
        told = subprocess.run(
            [sys.executable, CHECKOUT / "molecule/shared/leftovers.py", folders.name, folder], capture_output=True, text=True, timeout=120, check=False
        )
        assert (told.returncode, told.stdout.strip()) == (0, "")
    assert process.running(folders.world) == []
    account_id = load_yaml(CHECKOUT / "inventories/prod/group_vars/all.yml")["aws_account_id"]
    assert not list(Path("/tmp").glob(f"rds-{account_id}-*")), "no server of an instance runs any more"


def filled_in(folder: Path) -> dict[str, Any]:
    """Write the keys that prod's policy names, and return its marked lines. The policy loses only what a rehearsal can't pass."""
    policy = load_yaml(CHECKOUT / "inventories/prod/policy.yml")
    for name in policy["keys"]:
        key = ec.generate_private_key(ec.SECP256R1())
        (folder / f"{name}.key").write_bytes(key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()))
        (folder / f"{name}.key").chmod(0o600)
        (folder / f"{name}.pub").write_text(pem(key.public_key()))
    gates = {name: gate for name, gate in policy["gates"].items() if name not in ("soak", "windows")}
    gates["tried"] |= {"skip": ["hello"]}  # a trial needs network policies, which a rehearsal does not enforce
    policy |= {"keys": {name: f"{name}.pub" for name in policy["keys"]}, "gates": gates, "versions": {"accept": ["rc"]}}
    del policy["rollback"]  # it skips the windows
    (folder / "policy.yml").write_text(json.dumps(policy))
    (folder / "answers.yml").write_text(json.dumps({"environment": "prod", "keys": {"alice": "alice.pub"}}))
    inventory = load_yaml(CHECKOUT / "inventories/prod/group_vars/all.yml")
    return {
        "promotion_policy": str(folder / "policy.yml"),
        "promotion_signer": {"name": "prod", "key_file": str(folder / "prod.key")},
        "observability_receivers": [{"name": "on-call", "type": "email", "to": "on-call@example.org"}],
        "slipway_login": {"issuer_url": "https://login.example.org", "client_id": "kubernetes", "access": [{"group": "platform", "role": "admin"}]},
        # There is no dev and no stage, so prod builds, and promotes within its own registry.
        "promotion_builder": {"name": "ci", "key_file": str(folder / "ci.key")},
        "promotion_from": f"{inventory['aws_account_id']}.dkr.ecr.{inventory['aws_region']}.amazonaws.com",
        "slipway_scan_database": str(advisories.write(folder)),
    }


def as_stage(folder: Path) -> str:
    """Write a playbook that signs what stage would have: that the released images ran there, and were verified."""
    images = "{{ release_result.services.values() | map(attribute='image') }}"
    said = {"deployed": {"release": "1"}, "verified": {"passed": True}}
    sign = {
        "statements": [{"type": kind, "images": images, "fields": {"environment": "stage", **fields}} for kind, fields in said.items()],
        "signer": {"name": "stage", "key_file": str(folder / "stage.key")},
    }
    tasks = [{"ansible.builtin.import_tasks": str(CHECKOUT / "playbooks/tasks/state/read_results.yml")}, {"slipway.platform.promotion_statement": sign}]
    (folder / "stage.yml").write_text(
        json.dumps([{"hosts": "all", "gather_facts": False, "vars_files": [str(CHECKOUT / "playbooks/vars.yml")], "tasks": tasks}])
    )
    return str(folder / "stage.yml")


def test_a_new_prod_with_its_marked_lines_filled_in_is_ready(prod: Rehearsal, tmp_path: Path) -> None:
    """It begins with nothing again, because keys and a ledger change every run. Then 38 items hold where policies are enforced and metrics-server runs."""
    lines, plan, candidate = filled_in(tmp_path), str(tmp_path / "plan.json"), "commit-0123456789ab"

    def given(person: str = "", **more: Any) -> tuple[str, ...]:
        return ("--extra-vars", json.dumps(lines | more | ({"signer": person, "key": str(tmp_path / f"{person}.key")} if person else {})))

    rehearsed(prod.rehearse, *given(tag=candidate))
    for topic in aws(prod, "sns").list_topics()["Topics"]:
        aws(prod, "sns").confirm_subscription(TopicArn=topic["TopicArn"], Token="from the mail")
    rehearsed(prod.play, *given(services_only=True), playbook="playbooks/scan.yml")
    for playbook in ("playbooks/backup.yml", "playbooks/drill.yml", as_stage(tmp_path)):
        rehearsed(prod.play, *given(), playbook=playbook)
    prod.play(Wanted("playbooks/promote.yml", (*BESIDE, *given(version="v1.0.0-rc.1", candidate=candidate, save=plan), "--check")))
    for person in ("alice", "bob"):
        rehearsed(prod.play, *given(person, plan=plan), playbook="playbooks/approve.yml")
    rehearsed(prod.play, *given(plan=plan), playbook="playbooks/promote.yml")
    rehearsed(prod.play, *given("alice", answers=str(tmp_path), about="on-call", text="Alice and Bob take turns"), playbook="playbooks/attest.yml")
    lacking = audited(prod, *given(answers=str(tmp_path)))
    reasons = NOT_READY | NOT_REHEARSED
    assert NOT_READY.keys() <= lacking.keys()
    assert {key: each for key, each in lacking.items() if key not in reasons or reasons[key] not in json.dumps(each)} == {}


def asked_too_often(calls: Sequence[Call]) -> dict[str, int]:
    """How often the same was asked for, where that was more than once and more than is known."""
    same = Counter((f"{each.service} {each.operation}", json.dumps(each.parameters, sort_keys=True)) for each in calls)
    return {f"{operation} {parameters}": number for (operation, parameters), number in same.items() if number > AGAIN.get(operation, 1)}
