# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""sleep.yml and wake.yml with RDS and CloudWatch of the simulated AWS, and a stand-in for the cluster."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml
from support import aws, kube_api
from support.playbooks import ansible_playbook
from support.sleeping import Cluster
from support.tree import CHECKOUT, load_yaml

INSTANCE: dict[str, Any] = {"DBInstanceIdentifier": "slipway-dev"}
ALARMS = ("slipway/dev/PodPending", "slipway/dev/Silenced", "slipway/devel/PodPending")
RESULTS = {"postgres_result": {"bindings": []}, "observability_result": {"profile": "minimal", "alarms": "slipway/dev/"}}


class Site:
    def __init__(self, simulated: aws.Aws, cluster: Cluster, folder: Path) -> None:
        self.aws, self.cluster, self.folder = simulated, cluster, folder
        self.rds, self.cloudwatch = simulated.client("rds"), simulated.client("cloudwatch")
        server = {"Engine": "postgres", "DBInstanceClass": "db.t4g.small", "AllocatedStorage": 20, "MasterUsername": "owner", "ManageMasterUserPassword": True}
        ec2 = simulated.client("ec2")
        vpc = ec2.create_vpc(CidrBlock="10.0.0.0/16")["Vpc"]["VpcId"]
        subnets = [ec2.create_subnet(VpcId=vpc, CidrBlock=f"10.0.{n}.0/24", AvailabilityZone=aws.REGION + zone)["Subnet"] for n, zone in enumerate("ab")]
        self.rds.create_db_subnet_group(DBSubnetGroupName="dev", DBSubnetGroupDescription="dev", SubnetIds=[each["SubnetId"] for each in subnets])
        server |= {"DBSubnetGroupName": "dev", "VpcSecurityGroupIds": [ec2.create_security_group(GroupName="db", Description="db", VpcId=vpc)["GroupId"]]}
        self.rds.create_db_instance(**INSTANCE, **server, EnableCloudwatchLogsExports=["postgresql"], Tags=[{"Key": "team", "Value": "shop"}])
        simulated.clock.advance(600)
        for name in ALARMS:
            self.cloudwatch.put_metric_alarm(AlarmName=name, EvaluationCriteria={"PromQLCriteria": {"Query": "up"}}, ActionsEnabled="Silenced" not in name)
        (folder / "state/results").mkdir(parents=True)
        for name, value in RESULTS.items():
            (folder / f"state/results/{name}.json").write_text(json.dumps({name: value}))
        settings = {
            **{"slipway_environment": "dev", "slipway_namespace": "shop", "slipway_domain": "dev.example.com", "slipway_services": [], "slipway_secrets": []},
            **{"cluster_provider": "existing", "cluster_kubeconfig": str(folder / "kubeconfig"), "registry_provider": "ecr", "postgres_provider": "rds"},
            **{"secrets_provider": "local", "ingress_provider": "local", "aws_account_id": simulated.account_id, "aws_region": aws.REGION},
            **{"aws_network": {"vpc_id": "vpc-1", "subnets": ["subnet-1", "subnet-2"]}, "ingress_http_port": 8080, "ingress_https_port": 8443},
            **{"slipway_project_dir": str(folder), "slipway_state_dir": str(folder / "state"), "slipway_sleep": {"allowed": True}},
        }
        (folder / "hosts.yml").write_text(yaml.safe_dump({"all": {"hosts": {"localhost": {"ansible_connection": "local"}}, "vars": settings}}))

    def run(self, playbook: str, *arguments: str, status: int = 0, **extra: Any) -> str:
        self.aws.log.clear()
        done = ansible_playbook("-i", self.folder / "hosts.yml", CHECKOUT / f"playbooks/{playbook}.yml", *arguments, extra=extra, environ=self.aws.environ)
        assert done.returncode == status, done.stdout
        return " ".join(done.stdout.split())

    @property
    def state(self) -> tuple[str, int, list[str]]:
        """The status of RDS, the pods of the service, and the alarms that notify."""
        loud = sorted(each["AlarmName"] for each in self.cloudwatch.describe_alarms()["MetricAlarms"] if each["ActionsEnabled"])
        return self.rds.describe_db_instances(**INSTANCE)["DBInstances"][0]["DBInstanceStatus"], self.cluster.levels["web"], loud


@pytest.fixture
def site(tmp_path: Path) -> Iterator[Site]:
    with aws.running() as simulated, kube_api.running() as api:
        yield Site(simulated, Cluster(api, tmp_path), tmp_path)


def test_a_night_on_aws(site: Site) -> None:
    awake, asleep = site.state, ("stopped", 0, [ALARMS[2]])
    assert "may not sleep" in site.run("sleep", status=2, slipway_sleep={})
    assert "would change Deployment shop/web" in site.run("sleep", "--check")
    assert (site.state, site.cluster.api.writes()) == (awake, [])

    site.run("sleep")
    assert (site.state, list(site.aws.writes.values())) == (asleep, [["DisableAlarmActions"], ["StopDBInstance"]])
    assert "changed=0" in site.run("sleep")
    assert "dev is asleep since" in site.run("dump", status=75)

    site.rds.start_db_instance(**INSTANCE)  # as AWS does after seven days
    site.run("sleep", scheduled=True)
    assert site.state == asleep

    site.run("secret", status=2)  # any run with the Lease; this one then finds that no secret is named
    assert (site.state, sorted(site.aws.writes.values())) == (awake, [["EnableAlarmActions"], ["StartDBInstance"]])
    assert "changed=0" in site.run("wake")


@pytest.mark.parametrize("environment", ["dev", "stage"])
def test_sixty_hours_a_week_save_a_fifth(environment: str, tmp_path: Path) -> None:
    asks = load_yaml(CHECKOUT / "playbooks/tasks/checks/score.yml")[0]
    (says,) = load_yaml(CHECKOUT / "playbooks/tasks/checks/estimate.yml")
    proves = {"ansible.builtin.assert": {"that": "0 < __estimate.with_sleep <= 0.8 * __estimate.total"}}
    play = {"hosts": "all", "gather_facts": False, "vars_files": [str(CHECKOUT / "playbooks/vars.yml")], "tasks": [asks, says, proves]}
    (tmp_path / "play.yml").write_text(yaml.safe_dump([play], sort_keys=False))
    done = ansible_playbook("-i", CHECKOUT / environment, tmp_path / "play.yml")
    assert (done.returncode, "awake for 60 hours a week" in done.stdout) == (0, True), done.stdout
