# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""ingress_dns with the real external-dns, the cluster's API server and the simulated Route 53: behind Slipway's own gateway, and behind an ALB."""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from fnmatch import fnmatchcase
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
import yaml
from integrations.external_dns import Instance, Zone, delete, installed, namespace, rendered, values
from integrations.world import World
from support import aws
from support.alb import Scene
from support.playbooks import HERE, ansible_playbook
from support.waiting import until

from simulator.permissions import Permissions
from simulator.world.alb import definitions

ON = {"provider": "external-dns"}
OTHERS = {
    "mail.{} A": "192.0.2.25",
    "blog.{} A": "192.0.2.80",
    "_external-dns-a.blog.{} TXT": '"heritage=external-dns,external-dns/owner=somebody"',
}


def add_others(zone: Zone, domain: str) -> dict[str, str]:
    records = {key.format(domain): value for key, value in OTHERS.items()}
    for key, value in records.items():
        zone.add(*key.split(), value)
    return records


def becomes(look: Callable[[], Any], expected: Any) -> None:
    until(lambda: look() == expected, 180, lambda: f"{look()} becomes {expected}")


# --- a cluster with Slipway's own gateway


def test_records_appear_move_with_a_host_and_go_with_a_service(world: World, tmp_path: Path) -> None:
    address = "203.0.113.7"
    on = {"ingress_dns": ON | {"zone": "localhost", "targets": [address]}, "slipway_charts": [{"name": "external-dns", "install": False}]}
    settings = on | {"slipway_environment": "neighbours", "slipway_namespace": "hello", "ingress_provider": "local"}
    with aws.running() as simulated:
        zone = Zone(simulated, simulated.client("route53").create_hosted_zone(Name="localhost", CallerReference="x")["HostedZone"]["Id"])
        others = add_others(zone, "localhost")

        def names() -> set[str]:
            return {key.partition(".")[0] for key, target in zone.records("A").items() if target == address} - {"observe"}

        try:
            world.apply(namespace("dns-own"))
            world.succeed("site.yml", "--tags", "ingress", **on)
            objects = rendered(world, values(settings, world.result("ingress")), "dns-own")
            with installed(world, simulated, objects, tmp_path) as instance, instance.running():
                becomes(names, {"hello", "herald"})
                moved = [{"name": "hello", "source": "examples/hello", "replicas": 2, "autoscaling": False, "host": "moved.localhost"}]
                world.succeed("site.yml", "--tags", "ingress,release", **on, slipway_services=moved)
                becomes(names, {"moved"})
                assert not [key for key in zone.records("TXT") if "hello" in key or "herald" in key]

                # The option is off, but the program still runs: it must not publish the address that Traefik reports.
                world.succeed("site.yml", "--tags", "ingress,release")
                becomes(names, {"hello", "herald"})
            assert "dns" not in world.result("ingress")
            assert others.items() <= zone.records("A", "TXT").items()
        finally:
            delete(world, namespace("dns-own"))
            if "dns" in world.result("ingress"):
                world.succeed("site.yml", "--tags", "ingress,release")
            gone = dict.fromkeys(("external-dns.alpha.kubernetes.io/target", "external-dns.kubernetes.io/target"))
            world.client.merge(world.client.kind("gateway.networking.k8s.io/v1", "Gateway"), "ingress", "gateway", {"metadata": {"annotations": gone}})


# --- EKS


class Eks(Scene):
    """The simulated EKS and its load balancers, with the real API server."""

    def __init__(self, world: World, simulated: aws.Aws, folder: Path) -> None:
        self.world = world
        # Before the controller connects: the first use of our client removes the temporary files of both.
        for each in definitions():
            world.apply(each)
        super().__init__(simulated, SimpleNamespace(kubeconfig=lambda _folder: world.kubeconfig), folder, "")  # type: ignore[arg-type]
        self.records = Zone(simulated, self.zone)

    def _cluster(self) -> None:
        """The cluster has its nodes and the Gateway API already."""


class Stage:
    """An environment in namespaces of its own. Its gateway is made by the role, with the inputs that the playbooks would give."""

    def __init__(self, eks: Eks, name: str, hosts: list[str]) -> None:
        self.eks, self.name, self.hosts, self.result = eks, name, hosts, dict[str, Any]()
        self.namespace, self.gateway = f"dns-{name}", f"ingress-dns-{name}"
        eks.world.apply(namespace(self.namespace))
        for host in hosts:
            eks.world.apply(self.route(host))

    def route(self, host: str) -> dict[str, Any]:
        rules = [{"filters": [{"type": "RequestRedirect", "requestRedirect": {"hostname": "example.org"}}]}]
        spec = {"hostnames": [host], "parentRefs": [{"name": "gateway", "namespace": self.gateway, "sectionName": "https"}], "rules": rules}
        return {"apiVersion": "gateway.networking.k8s.io/v1", "kind": "HTTPRoute", "metadata": {"name": host, "namespace": self.namespace}, "spec": spec}

    def run(self, *arguments: str, **inputs: Any) -> str:
        eks, told = self.eks, self.eks.folder / "result.json"
        tell = {"ansible.builtin.copy": {"content": "{{ ingress_result }}", "dest": str(told)}, "changed_when": False}
        play = {"hosts": "localhost", "gather_facts": False, "module_defaults": {"group/slipway.platform.aws": {"region": aws.REGION}}}
        (eks.folder / "play.yml").write_text(yaml.safe_dump([play | {"roles": ["slipway.platform.ingress"], "post_tasks": [tell]}]))
        context = {"environment": self.name, "domain": f"{self.name}.example.com", "cluster": "prod", "namespace": self.namespace}
        given = {
            "ingress_provider": "aws",
            "ingress_kubeconfig": str(eks.kubeconfig),
            "ingress_namespace": self.gateway,
            "ingress_hostnames": self.hosts,
            "ingress_route_namespaces": [self.namespace],
            "ingress_aws": {"zone": "example.com"},
            "ingress_cidrs": ["10.0.0.0/16"],
            "ingress_dns_context": context | {"earlier": self.result.get("dns", {})},
        }
        done = ansible_playbook(*HERE, eks.folder / "play.yml", *arguments, extra=given | inputs, environ=eks.aws.environ, meanwhile=self._pass, seconds=900)
        assert done.returncode == 0, done.stdout
        if "--check" not in arguments:
            self.result = json.loads(told.read_text())
        return done.stdout

    def _pass(self) -> None:
        self.eks.look(1)
        time.sleep(1)

    def objects(self) -> dict[str, Any]:
        settings = {"slipway_environment": self.name, "slipway_namespace": self.namespace, "ingress_provider": "aws", "ingress_dns": ON}
        return rendered(self.eks.world, values(settings, self.result), self.namespace)

    def statements(self) -> list[Any]:
        """Return the permissions that Pod Identity gives to the service account; none without an association."""
        eks, iam = self.eks.aws.client("eks"), self.eks.aws.client("iam")
        for each in eks.list_pod_identity_associations(clusterName="prod", namespace=self.namespace, serviceAccount="external-dns")["associations"]:
            arn = eks.describe_pod_identity_association(clusterName="prod", associationId=each["associationId"])["association"]["roleArn"]
            return list(iam.get_role_policy(RoleName=arn.rpartition("/")[2], PolicyName="records")["PolicyDocument"]["Statement"])
        return []

    @contextmanager
    def external_dns(self) -> Iterator[Instance]:
        with self.install(self.objects()) as instance:
            instance.environ["AWS_ACCESS_KEY_ID"] = key = f"AKIAPOD{self.name.upper():0<13}"
            self.eks.aws.simulator.pods[key] = "external-dns", Permissions(f"the role of {self.name}", self.statements())
            yield instance

    def install(self, objects: dict[str, Any]) -> AbstractContextManager[Instance]:
        return installed(self.eks.world, self.eks.aws, objects, self.eks.folder)

    def names(self, kind: str = "A") -> set[str]:
        return {key.split()[0] for key, target in self.eks.records.records(kind).items() if target == self.result["address"]["dns_name"]}


@pytest.fixture
def eks(world: World, tmp_path: Path) -> Iterator[Eks]:
    with aws.running() as simulated:
        made = Eks(world, simulated, tmp_path)
        names = [f"{prefix}dns-{name}" for prefix in ("", "ingress-") for name in ("dev", "stage")]

        def left() -> list[str]:
            made.look(1)  # the controller removes the finalizers of its Gateways
            return [each["metadata"]["name"] for each in world.find("v1", "Namespace") if each["metadata"]["name"] in names]

        try:
            yield made
        finally:
            for name in names:
                delete(world, namespace(name))
            becomes(left, [])
            made.controller.stop()
            gateway_class = {"apiVersion": "gateway.networking.k8s.io/v1", "kind": "GatewayClass", "metadata": {"name": "slipway-alb"}}
            sets = [
                {"apiVersion": "v1", "kind": kind} | each
                for kind in ("ConfigMap", "Secret")
                for each in world.find("v1", kind, "kube-system", "applyset.kubernetes.io/id")
                if "gateway-class" in each["metadata"]["name"]
            ]
            for each in (gateway_class, *sets, *definitions()):
                delete(world, each)
            # A definition that is still going would take the next test's with it.
            kind = world.client.kind("apiextensions.k8s.io/v1", "CustomResourceDefinition")
            becomes(lambda: [each for each in definitions() if world.client.get(kind, None, each["metadata"]["name"])], [])


def test_two_environments_change_over_and_back_and_one_is_removed(eks: Eks) -> None:
    others = add_others(eks.records, "example.com")
    dev, stage = Stage(eks, "dev", ["shop.dev.example.com", "example.com"]), Stage(eks, "stage", ["shop.stage.example.com"])
    dev.run()
    before = eks.records.records("A", "AAAA", "TXT")
    eks.aws.log.clear()
    assert "_external-dns-cname.example.com" in dev.run("--check", "--diff", ingress_dns=ON)
    assert eks.aws.writes == {}
    dev.run(ingress_dns=ON)
    stage.run(ingress_dns=ON)
    assert (dev.names(), stage.names()) == (set(dev.hosts), set())

    with dev.external_dns() as of_dev, stage.external_dns() as of_stage:
        assert "DELETE" not in of_dev.once() + of_stage.once()
        assert (dev.names(), dev.names("AAAA"), stage.names()) == (set(dev.hosts), set(dev.hosts), set(stage.hosts))
        assert "already up to date" in of_dev.once()
        assert "changed=0" in dev.run(ingress_dns=ON)
        # The simulator holds the program to the policy's actions, but not to its conditions.
        patterns = dev.statements()[2]["Condition"]["ForAllValues:StringLike"]["route53:ChangeResourceRecordSetsNormalizedRecordNames"]
        for key in eks.records.records("A", "AAAA", "TXT"):
            assert any(fnmatchcase(key.split()[0], each) for each in patterns) is not (key in others or "stage" in key), key

        # A record that Slipway made now goes with its route, and comes back with it.
        delete(eks.world, dev.route("shop.dev.example.com"))
        of_dev.once()
        assert (dev.names(), stage.names()) == ({"example.com"}, set(stage.hosts))
        eks.world.apply(dev.route("shop.dev.example.com"))
        eks.look(1)
        of_dev.once()
        assert dev.names() == set(dev.hosts)

        assert "DELETE" not in of_stage.once()
        dev.run()
        assert {key: value for key, value in eks.records.records("A", "AAAA", "TXT").items() if "stage" not in key} == before
        assert (dev.statements(), "dns" in dev.result) == ([], False)

        with of_stage.running():
            stage.run(ingress_dns=ON, ingress_state="absent")
    assert eks.records.records("A", "AAAA", "TXT") == before
    assert [each["RoleName"] for each in eks.aws.client("iam").list_roles()["Roles"] if "external-dns" in each["RoleName"]] == []


def test_the_instance_of_a_team_is_used_and_left_alone(eks: Eks) -> None:
    dev = Stage(eks, "dev", ["shop.dev.example.com"])
    dev.run()
    before = eks.records.records("A", "AAAA", "TXT")
    theirs = {"sources": ["ingress", "gateway-httproute"], "policy": "sync", "txtOwnerId": "team", "txtPrefix": "txt.", "domainFilters": ["example.com"]}
    # No node fits, so that nothing is pulled: the program runs as a process.
    theirs |= {"fullnameOverride": "dns-team", "nodeSelector": {"no": "node"}, "env": [{"name": "AWS_REGION", "value": aws.REGION}]}
    objects = rendered(eks.world, theirs, dev.namespace)
    eks.world.apply(objects["Deployment"])
    with dev.install(objects) as instance:
        dev.run(ingress_dns=ON)
        assert (dev.result["dns"]["found"], dev.statements()) == ("dns-dev/dns-team", [])
        assert "UPSERT shop.dev.example.com A" in instance.once(), "it has taken the record"
        dev.run()
        assert "already up to date" in instance.once()
        assert eks.records.records("A", "AAAA", "TXT") == before
    [live] = eks.world.find("apps/v1", "Deployment", dev.namespace)
    assert live["metadata"]["generation"] == 1
