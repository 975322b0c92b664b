# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An environment on AWS in this process: made by the roles themselves, with a cluster's API and what stands for its load balancing; and its playbooks."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from support import kube_api
from support.alb import define
from support.aws import Aws
from support.eks_role import SNAPSHOT_CLASS
from support.kube_api import KubeApi
from support.packages import packaged
from support.playbooks import ansible_playbook
from support.tree import CHECKOUT

from simulator.eks.backend import state_of
from simulator.eks.control_plane import ControlPlane, generated
from simulator.rehearsal import role
from simulator.world import cluster
from simulator.world.alb.controller import Controller, Surroundings
from simulator.world.alb.elb import Elb
from simulator.world.ca import CertificateAuthority
from simulator.world.eks import Held
from simulator.world.places import Places

ACCOUNTS = {"prod": "444455556666", "dev": "111122223333", "stage": "111122223333"}
MAKE = CHECKOUT / "tests/fixtures/teardown/make.yml"
PEOPLE = ("slipway-admins", "slipway-developers", "slipway-readers")


class Environment:
    """``run``: a playbook as a user would start it. ``log``: operations of AWS that wrote, in order."""

    def __init__(self, aws: Aws, kube: KubeApi, folder: Path, name: str = "prod") -> None:
        self.aws, self.kube, self.folder, self.name = aws, kube, folder, name
        self.state_dir = folder / "state"
        self.called = f"{name}{os.getpid()}"  # the lock is the machine's, and others may rehearse
        self.namespace = "hello" if name == "prod" else f"hello-{self.called}"
        state = state_of(aws.world, aws.account_id, aws.region)
        state.control_plane = self._plane
        domain = "example.com" if name == "prod" else f"{name}.example.com"
        aws.client("cloudwatch").start_o_tel_enrichment()
        self.zone = aws.client("route53").create_hosted_zone(Name=domain, CallerReference=name)["HostedZone"]["Id"].rpartition("/")[2]
        self._people()
        define(kube)
        kube.define(*SNAPSHOT_CLASS)
        around = Surroundings(Places(), CertificateAuthority(folder / "tls").files, folder / "balancers", packaged("traefik"), aws.clock)
        held = Held(aws.account_id, aws.region, "slipway-prod" if name == "prod" else "slipway-nonprod")
        self.controller = Controller(cluster.Cluster(kube.kubeconfig(folder)), Elb(aws.simulator, held), around)

    def _plane(self, name: str, region: str, now: Any) -> ControlPlane:
        made_up = generated(name, region, now)
        return ControlPlane(self.kube.url, made_up.ca, made_up.issuer)

    def _people(self) -> None:
        """Whom the account has before anybody runs anything."""
        iam = self.aws.client("iam")
        iam.create_user(UserName="simulated")
        for name in PEOPLE:
            iam.create_role(RoleName=name, AssumeRolePolicyDocument="{}")

    @property
    def writes(self) -> list[str]:
        return [call.operation for call in self.aws.log if call.write]

    @property
    def deleted(self) -> list[str]:
        """Paths of what was deleted in the cluster, in order."""
        return [line.removeprefix("DELETE ") for line in self.kube.log if line.startswith("DELETE")]

    def left(self) -> dict[str, list[str]]:
        """Ask boto3 for leftover resources that cost money or would block the next environment. Return them by kind; empty if there are none."""
        ec2, elb = self.aws.client("ec2"), self.aws.client("elbv2")
        records = self.aws.client("route53").list_resource_record_sets(HostedZoneId=self.zone)["ResourceRecordSets"]
        found = {
            "cluster": self.aws.client("eks").list_clusters()["clusters"],
            "network": [each["VpcId"] for each in ec2.describe_vpcs()["Vpcs"] if not each["IsDefault"]],
            "group": [each["GroupName"] for each in ec2.describe_security_groups()["SecurityGroups"] if each["GroupName"] != "default"],
            "address": [each["AllocationId"] for each in ec2.describe_addresses()["Addresses"]],
            "gateway": [each["NatGatewayId"] for each in ec2.describe_nat_gateways()["NatGateways"] if each["State"] != "deleted"],
            "interface": [each["NetworkInterfaceId"] for each in ec2.describe_network_interfaces()["NetworkInterfaces"]],
            "balancer": [each["LoadBalancerName"] for each in elb.describe_load_balancers()["LoadBalancers"]],
            "targets": [each["TargetGroupName"] for each in elb.describe_target_groups()["TargetGroups"]],
            "database": [each["DBInstanceIdentifier"] for each in self.aws.client("rds").describe_db_instances()["DBInstances"]],
            "certificate": [each["DomainName"] for each in self.aws.client("acm").list_certificates()["CertificateSummaryList"]],
            "logs": [each["logGroupName"] for each in self.aws.client("logs").describe_log_groups()["logGroups"]],
            "dashboard": [each["DashboardName"] for each in self.aws.client("cloudwatch").list_dashboards()["DashboardEntries"]],
            "alarm": [each["AlarmName"] for each in self.aws.client("cloudwatch").describe_alarms()["MetricAlarms"]],
            "topic": [each["TopicArn"] for each in self.aws.client("sns").list_topics()["Topics"]],
            "role": [each["RoleName"] for each in self.aws.client("iam").list_roles()["Roles"] if each["RoleName"] not in PEOPLE],
            "record": [each["Name"] for each in records if each["Type"] not in ("NS", "SOA")],
        }
        return {kind: names for kind, names in found.items() if names}

    def make(self, **extra: Any) -> None:
        """With the permissions of the pipeline's role."""
        self.aws.simulator.permissions = permissions = role.permissions(CHECKOUT, refuses=False)
        done = self.run(MAKE, **extra)
        self.aws.simulator.permissions = None
        assert (done.returncode, permissions.missing) == (0, []), done.stdout + done.stderr
        self.aws.log.clear()
        self.kube.log.clear()

    def teardown(self, *arguments: str, **more: Any) -> subprocess.CompletedProcess[str]:
        return self.run(CHECKOUT / "teardown.yml", *arguments, **more)

    def run(
        self,
        playbook: Path,
        *arguments: str,
        until: Callable[[], bool] | None = None,
        code: Path = CHECKOUT,
        **extra: Any,
    ) -> subprocess.CompletedProcess[str]:
        """``until``: when the run is killed. ``code``: the checkout that runs.

        A minute of AWS passes between two looks of the controller.
        """
        given = {"slipway_state_dir": str(self.state_dir), "slipway_environment": self.called, "slipway_namespace": self.namespace}
        given |= {"slipway_secrets": [{"name": "session"}], **extra}
        environ = {**self.aws.environ, "TMPDIR": str(self.folder)}  # what a killed run leaves
        environ["ANSIBLE_CONFIG"] = str(code / "ansible.cfg")

        def meanwhile() -> bool:
            if until and until():
                return True
            if not self.kube.faults:  # a cluster that nobody reaches has no controller either
                self.controller.look()
            self.aws.clock.advance(60)
            return False

        return ansible_playbook("-i", code / self.name, playbook, *arguments, extra=given, environ=environ, meanwhile=meanwhile, seconds=600)


@contextmanager
def environment(aws: Aws, folder: Path, name: str = "prod") -> Iterator[Environment]:
    with kube_api.running() as kube:
        made = Environment(aws, kube, folder, name)
        try:
            yield made
        finally:
            made.controller.stop()
