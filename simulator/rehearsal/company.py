# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create a stand-in for each resource that an inventory names in a company's account.

The simulated AWS chooses its own ids, so the run gets variables with those. Names and ARNs of IAM stay as they are.
"""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from botocore.exceptions import ClientError

from simulator.rehearsal.facts import RehearsalError

Values = Mapping[str, Any]
_NAME = "company"
_TIERS = ("private_subnets", "public_subnets", "database_subnets")
_ANYWHERE = "0.0.0.0/0"
_SECONDS = 120


@dataclass(frozen=True)
class Company:
    """``client``: of a service of the simulated AWS. ``given``: the inventory's variables."""

    client: Callable[[str], Any]
    given: Values

    def prepare(self) -> tuple[dict[str, Any], list[str]]:
        """Return the variables that replace the inventory's, and a description of each stand-in."""
        variables: dict[str, Any] = {}
        said = [*self._boundary(), *self._of_services(variables)]
        if self.given["eks_vpc"]:
            variables["eks_vpc"] = self._network()
            said.append("the VPC with its subnets")
        networks = [client for client in self.given["postgres_clients"] if "/" in client]
        if networks != self.given["postgres_clients"]:
            variables["postgres_clients"] = [*networks, self._client_group(variables.get("eks_vpc"))]
            said.append("a security group of the database's clients")
        if self.given["ingress_aws"].get("certificates"):
            variables["ingress_aws"] = {**self.given["ingress_aws"], "certificates": [self._certificate()]}
            said.append(f"a certificate for *.{self.given['slipway_domain']}")
        if self.given["eks_cluster"] == "existing" and "eks_vpc" in variables:
            self.ensure_cluster(self.given["eks_name"], variables["eks_vpc"]["private_subnets"])
            said.append(f"the cluster {self.given['eks_name']}")
        return variables, said

    def publish(self, results: Path) -> None:
        """Create the DNS records that a run asks a person for."""
        file = results / "ingress_result.json"
        if self.given["ingress_dns"].get("provider") != "manual" or not file.exists():
            return
        gateway = json.loads(file.read_text())["ingress_result"]
        target = (gateway.get("address") or {}).get("dns_name", "")
        for host in gateway.get("hostnames", ()) if target else ():
            self._record(host, target)

    def _boundary(self) -> Iterator[str]:
        if not (arn := self.given["aws_permissions_boundary"]):
            return
        document = _policy({"Effect": "Allow", "Action": "*", "Resource": "*"})
        folder, name = _path_and_name(arn)
        _unless_there(self.client("iam").create_policy, PolicyName=name, Path=folder, PolicyDocument=document)
        yield f"the policy {name}"

    def _of_services(self, variables: dict[str, Any]) -> Iterator[str]:
        services = [dict(service) for service in self.given["slipway_services"]]
        for service in services:
            if arn := service.get("aws_role"):
                yield f"the role {self._role(arn, 'pods.eks.amazonaws.com')}, without permissions"
            if secrets := service.get("aws_secrets"):
                service["aws_secrets"] = {name: self._secret(source, secrets) for name, source in secrets.items()}
                variables["slipway_services"] = services
                yield f"the secrets for {', '.join(secrets)}"

    def _role(self, arn: str, service: str) -> str:
        actions = ["sts:AssumeRole", "sts:TagSession"]
        trust = _policy({"Effect": "Allow", "Principal": {"Service": service}, "Action": actions})
        folder, name = _path_and_name(arn)
        _unless_there(self.client("iam").create_role, RoleName=name, Path=folder, AssumeRolePolicyDocument=trust)
        return name

    def _secret(self, source: Any, siblings: Values) -> dict[str, str]:
        """An ARN ends in characters that AWS chooses, so the run gets the name."""
        reference = dict(source) if isinstance(source, Mapping) else {"secret": source}
        is_arn = reference["secret"].startswith("arn:")
        name = reference["secret"].rpartition(":")[2].rpartition("-")[0] if is_arn else reference["secret"]
        keys = [other.get("key") for other in siblings.values() if isinstance(other, Mapping)]
        value = json.dumps({key: f"rehearsed {key}" for key in keys if key}) if reference.get("key") else "rehearsed"
        _unless_there(self.client("secretsmanager").create_secret, Name=name, SecretString=value)
        return {**reference, "secret": name}

    def _network(self) -> dict[str, Any]:
        ec2, named = self.client("ec2"), [{"Name": "tag:Name", "Values": [_NAME]}]
        vpcs = ec2.describe_vpcs(Filters=named)["Vpcs"]
        vpc_id = vpcs[0]["VpcId"] if vpcs else self._new_network()
        subnets = ec2.describe_subnets(Filters=[{"Name": "vpc-id", "Values": [vpc_id]}])["Subnets"]
        tiers = {subnet["SubnetId"]: _tag(subnet, "Name") for subnet in subnets}
        wanted = [tier for tier in _TIERS if self.given["eks_vpc"].get(tier)]
        return {"id": vpc_id, **{tier: sorted(key for key, its in tiers.items() if its == tier) for tier in wanted}}

    def _new_network(self) -> str:
        """Its subnets have no tags for discovery. They say that the cluster owns them, as people often write."""
        ec2 = self.client("ec2")
        vpc_id: str = ec2.create_vpc(CidrBlock="10.77.0.0/16")["Vpc"]["VpcId"]
        ec2.associate_vpc_cidr_block(VpcId=vpc_id, CidrBlock="100.77.0.0/16")
        ec2.modify_vpc_attribute(VpcId=vpc_id, EnableDnsHostnames={"Value": True})
        gateway = ec2.create_internet_gateway()["InternetGateway"]["InternetGatewayId"]
        ec2.attach_internet_gateway(InternetGatewayId=gateway, VpcId=vpc_id)
        private, public, _database = (self._subnets(vpc_id, tier) for tier in _TIERS)
        address = ec2.allocate_address(Domain="vpc")["AllocationId"]
        nat = ec2.create_nat_gateway(SubnetId=public[0], AllocationId=address)["NatGateway"]["NatGatewayId"]
        for subnets, target in ((public, {"GatewayId": gateway}), (private, {"NatGatewayId": nat})):
            table = ec2.create_route_table(VpcId=vpc_id)["RouteTable"]["RouteTableId"]
            ec2.create_route(RouteTableId=table, DestinationCidrBlock=_ANYWHERE, **target)
            for subnet in subnets:
                ec2.associate_route_table(RouteTableId=table, SubnetId=subnet)
        ec2.create_tags(Resources=[vpc_id], Tags=[{"Key": "Name", "Value": _NAME}])
        return vpc_id

    def _subnets(self, vpc_id: str, tier: str) -> list[str]:
        ec2, subnet_ids = self.client("ec2"), []
        for number, zone in enumerate(self.given["eks_zones"]):
            cidr = f"10.77.{_TIERS.index(tier) * 16 + number}.0/24"
            subnet = ec2.create_subnet(VpcId=vpc_id, CidrBlock=cidr, AvailabilityZone=zone)["Subnet"]
            subnet_ids.append(subnet["SubnetId"])
        owned = {"Key": f"kubernetes.io/cluster/{self.given['eks_name']}", "Value": "owned"}
        ec2.create_tags(Resources=subnet_ids, Tags=[{"Key": "Name", "Value": tier}, owned])
        return subnet_ids

    def _client_group(self, vpc: Values | None) -> str:
        ec2, name = self.client("ec2"), f"{_NAME}-clients"
        place = {"VpcId": vpc["id"]} if vpc else {}
        _unless_there(ec2.create_security_group, GroupName=name, Description=name, **place)
        groups = ec2.describe_security_groups(Filters=[{"Name": "group-name", "Values": [name]}])["SecurityGroups"]
        return str(groups[0]["GroupId"])

    def _certificate(self) -> str:
        """The simulated ACM issues it, so that clients trust it."""
        acm, domain = self.client("acm"), self.given["slipway_domain"]
        listed = acm.list_certificates()["CertificateSummaryList"]
        if arns := [summary["CertificateArn"] for summary in listed if summary["DomainName"] == f"*.{domain}"]:
            return str(arns[0])
        hosts = {service.get("host") for service in self.given["slipway_services"]} - {None}
        names = [f"*.{domain}", *sorted(host for host in hosts if f".{host}".endswith(f".{domain}"))]
        asked = {"DomainName": names[0], "SubjectAlternativeNames": names, "ValidationMethod": "DNS"}
        arn: str = acm.request_certificate(**asked)["CertificateArn"]

        def is_issued() -> bool:
            certificate = acm.describe_certificate(CertificateArn=arn)["Certificate"]
            for option in certificate.get("DomainValidationOptions", ()):
                if record := option.get("ResourceRecord"):
                    self._record(record["Name"], record["Value"])
            return bool(certificate["Status"] == "ISSUED")

        _wait(is_issued, "the certificate")
        return arn

    def _record(self, name: str, target: str) -> None:
        """A hosted zone stands for the company's DNS, wherever that is."""
        route53 = self.client("route53")
        zone = f"{self.given['ingress_aws'].get('zone') or self.given['slipway_domain']}".removesuffix(".") + "."
        zones = [item for item in route53.list_hosted_zones()["HostedZones"] if item["Name"] == zone]
        zones = zones or [route53.create_hosted_zone(Name=zone, CallerReference=f"{_NAME} {zone}")["HostedZone"]]
        record = {"Name": name, "Type": "CNAME", "TTL": 60, "ResourceRecords": [{"Value": target}]}
        if f".{name.removesuffix('.')}.".endswith(f".{zone}"):
            change = {"Changes": [{"Action": "UPSERT", "ResourceRecordSet": record}]}
            route53.change_resource_record_sets(HostedZoneId=zones[0]["Id"], ChangeBatch=change)

    def ensure_cluster(self, name: str, subnets: list[str]) -> None:
        """Create a cluster with Auto Mode, whose creator is its administrator."""
        eks, account = self.client("eks"), self.given["aws_account_id"]
        if name in eks.list_clusters()["clusters"]:
            return
        of_cluster, of_nodes = (f"arn:aws:iam::{account}:role/{_NAME}-{part}" for part in ("cluster", "nodes"))
        self._role(of_cluster, "eks.amazonaws.com")
        self._role(of_nodes, "ec2.amazonaws.com")
        balancing = {"enabled": True, "gatewayApi": {"crds": {"managed": True}}}
        eks.create_cluster(
            name=name,
            roleArn=of_cluster,
            resourcesVpcConfig={"subnetIds": subnets, "endpointPrivateAccess": True},
            accessConfig={"authenticationMode": "API", "bootstrapClusterCreatorAdminPermissions": True},
            bootstrapSelfManagedAddons=False,
            computeConfig={"enabled": True, "nodePools": ["general-purpose"], "nodeRoleArn": of_nodes},
            storageConfig={"blockStorage": {"enabled": True}},
            kubernetesNetworkConfig={"elasticLoadBalancing": balancing},
        )
        _wait(lambda: eks.describe_cluster(name=name)["cluster"]["status"] == "ACTIVE", "the cluster")


def _policy(statement: Values) -> str:
    return json.dumps({"Version": "2012-10-17", "Statement": [statement]})


def _path_and_name(arn: str) -> tuple[str, str]:
    folder, _slash, name = arn.partition("/")[2].rpartition("/")
    return f"/{folder}/" if folder else "/", name


def _tag(resource: Values, key: str) -> str:
    return next((tag["Value"] for tag in resource.get("Tags", ()) if tag["Key"] == key), "")


def _unless_there(create: Callable[..., Any], **parameters: Any) -> None:
    try:
        create(**parameters)
    except ClientError as error:
        if not any(word in error.response["Error"]["Code"] for word in ("Exists", "Duplicate")):
            raise RehearsalError(f"the stand-in for a resource of the company was not created: {error}") from None


def _wait(is_done: Callable[[], bool], what: str) -> None:
    end = time.monotonic() + _SECONDS
    while not is_done():
        if time.monotonic() > end:
            raise RehearsalError(f"the stand-in for {what} was not ready within {_SECONDS} seconds")
        time.sleep(0.5)
