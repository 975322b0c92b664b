# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks of a company's network, certificates and settings, without AWS."""

from __future__ import annotations

import random
import string
from dataclasses import replace
from ipaddress import IPv4Address, IPv4Network

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import error_texts
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.pair import uncovered
from ansible_collections.slipway.platform.plugins.module_utils._environment.model import checks
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.features import FEATURES
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.teardown import Seen, Teardown
from ansible_collections.slipway.platform.plugins.module_utils._environment.run import existing
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.existing import fit
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.existing.network import DATABASE, PRIVATE, PUBLIC, Named, Network, Subnet
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.existing.routes import Route, WaysOut
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.existing.service_access import SecretReference, ServiceAccess
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results
from support.inventories import Verdict
from support.tree import CHECKOUT, load_yaml

EXAMPLE = load_yaml(CHECKOUT / "examples/company/group_vars/all.yml")
OPEN_CONTROLLER = EXAMPLE["ingress_aws"] | {"controller": "gateway.k8s.aws/alb"}
AUTO_MODE = EXAMPLE["ingress_aws"] | {"controller": "eks.amazonaws.com/gateway-alb"}
ZONES = ["eu-central-1a", "eu-central-1b", "eu-central-1c"]
ANYWHERE = IPv4Network("0.0.0.0/0")


def through(target: str) -> WaysOut:
    return WaysOut.of([Route(ANYWHERE, target)])


def network(count: int) -> Network:
    ways = {PRIVATE: ("a", through("nat-1")), PUBLIC: ("b", through("igw-1")), DATABASE: ("c", WaysOut.of([]))}
    subnets = {}
    for tier, (letter, way) in ways.items():
        zones = enumerate(ZONES[:count])
        subnets[tier] = [Subnet(f"subnet-{letter}{index}", "vpc-1", zone, "", "", 200, way) for index, zone in zones]
    ids = {tier: [subnet.id for subnet in listed] for tier, listed in subnets.items()}
    by_id = {subnet.id: subnet for listed in subnets.values() for subnet in listed}
    return Network(Named.of({"id": "vpc-1", **ids}, "eks_vpc"), ["10.1.0.0/16", "100.64.0.0/16"], True, by_id)


def with_subnet(sound: Network, subnet_id: str, **changes) -> Network:
    return replace(sound, subnets={**sound.subnets, subnet_id: replace(sound.subnets[subnet_id], **changes)})


def judged(given: Network, is_new: bool = True) -> Verdict:
    return Verdict.of(fit.judge(given, list(given.ids(PRIVATE)), {}, lambda: is_new))


def test_each_fault_of_a_subnet_is_named_with_its_place():
    chance = random.Random(94)
    for _ in range(40):
        sound = network(count := chance.choice([2, 3]))
        apart_from = {"eks_service_cidr": "172.20.0.0/16"}
        assert fit.judge(sound, ZONES[:count], apart_from, pytest.fail) == []
        tier = chance.choice([PRIVATE, PUBLIC])
        broken, other = chance.sample(sound.tier(tier), 2)
        faults = [(None, broken.id), (replace(broken, vpc_id="vpc-2"), "vpc-2")]
        faults.append((replace(broken, zone=other.zone), f"2 subnets are in {other.zone}"))
        faults += [(replace(broken, ways_out=through("nat-1")), "NAT gateway nat-1")] if tier == PUBLIC else []
        subnet, said = chance.choice(faults)
        subnets = {key: value for key, value in {**sound.subnets, broken.id: subnet}.items() if value}
        [mistake] = error_texts(fit.judge(replace(sound, subnets=subnets), ZONES[:count], {}, pytest.fail))
        assert (mistake.startswith(f"eks_vpc.{tier}: "), said in mistake) == (True, True), mistake


@pytest.mark.parametrize("is_new", [True, False])
def test_the_vpc_must_fit_a_new_cluster(is_new):
    without_dns = replace(network(2), has_dns=False)
    verdict = Verdict.of(fit.judge(without_dns, ZONES, {"eks_service_cidr": "100.64.0.0/24"}, lambda: is_new))
    mistakes, warnings = ([text.split()[0] for text in texts] for texts in (verdict.mistakes, verdict.warnings))
    of_vpc = ["eks_vpc.id:", "eks_service_cidr:"]
    assert (mistakes, warnings) == (([*of_vpc, "eks_zones"], []) if is_new else (["eks_zones"], of_vpc))


@pytest.mark.parametrize(
    ("subnet_id", "changes", "said", "stops_a_new_cluster"),
    [
        *(("subnet-a0", {"zone_id": zone_id}, zone_id, True) for zone_id in ("use1-az3", "usw1-az2", "cac1-az3")),
        ("subnet-b0", {"zone_id": "use1-az3"}, None, False),
        ("subnet-c0", {"zone_id": "use1-az3"}, None, False),
        ("subnet-a0", {"free_addresses": 5}, "AWS needs 6", True),
        ("subnet-b0", {"free_addresses": 7}, "AWS needs 8", True),
        ("subnet-c0", {"free_addresses": 0}, "AWS needs 1", False),
        ("subnet-b0", {"ways_out": None}, "sees no route table", False),
        ("subnet-b0", {"zone": "eu-central-1d"}, "add a subnet of eu-central-1a", False),
        ("subnet-c1", {"zone": ZONES[0]}, "use only subnet-c0", False),
        *(("subnet-a0", {"ways_out": through(target)}, None, False) for target in ("tgw-1", "vpce-1", "eni-1")),
        ("subnet-a0", {"ways_out": through("igw-1")}, "is public", False),
        ("subnet-a0", {"ways_out": WaysOut.of([Route(None, "vpce-1")])}, "need endpoints", False),
        ("subnet-a0", {"ways_out": WaysOut.of([Route(ANYWHERE, "nat-1", is_blackhole=True)])}, "blackhole", False),
    ],
)
def test_a_subnet_that_may_work_gets_at_most_a_warning(subnet_id, changes, said, stops_a_new_cluster):
    changed = with_subnet(network(3), subnet_id, **changes)
    running = judged(changed, is_new=False)
    assert (running.mistakes, [said in text for text in running.warnings]) == ([], [True] if said else [])
    assert judged(changed) == (Verdict(running.warnings, []) if stops_a_new_cluster else running)


def test_a_database_needs_two_zones():
    [mistake] = judged(with_subnet(network(2), "subnet-c1", zone=ZONES[0]), is_new=False).mistakes
    assert mistake.startswith("eks_vpc.database_subnets: 2 subnets are in")


DESTINATIONS = ["0.0.0.0/0"] * 4 + ["0.0.0.0/1", "128.0.0.0/1", "192.0.0.0/2", "10.0.0.0/8", "198.51.100.0/24"]
CLIENTS = [IPv4Address(text) for text in ("8.8.8.8", "130.1.1.1", "200.1.1.1", "198.51.100.7")]


def random_routes(chance: random.Random) -> list[Route]:
    targets = ["igw-1", "igw-1", "nat-1", "nat-1", "vpce-1", "eni-1", "tgw-1"]
    destinations = [*map(IPv4Network, sorted(set(chance.sample(DESTINATIONS, chance.randrange(5)))))]
    routes = [Route(each, chance.choice(targets), is_blackhole=chance.random() < 0.2) for each in destinations]
    routes += [Route(ANYWHERE, "vgw-1", is_propagated=True)] if chance.random() < 0.2 else []
    routes += [Route(None, "vpce-3")] if chance.random() < 0.5 else []
    return chance.sample(routes, len(routes))


def next_hop(routes: list[Route], client: IPv4Address) -> str:
    """Forward a single packet as a router does, and return the kind of its target."""
    matching = [route for route in routes if route.destination and client in route.destination]
    matching.sort(key=lambda route: (route.destination.num_addresses, route.is_propagated))
    return "none" if not matching or matching[0].is_blackhole else matching[0].target_id.partition("-")[0]


def test_public_subnets_are_refused_only_if_no_client_can_get_an_answer():
    chance, sound, outcomes = random.Random(104), network(2), set()
    for _ in range(200):
        routes = random_routes(chance)
        hops = [next_hop(routes, client) for client in CLIENTS]
        is_plain = hops[:3] == ["igw"] * 3
        lacks_gateway = not any(route.target_id == "igw-1" for route in routes) and chance.random() < 0.3
        changed = with_subnet(sound, "subnet-b0", ways_out=WaysOut.of(routes))
        verdict = judged(replace(changed, lacks_internet_gateway=lacks_gateway))
        fails = lacks_gateway or set(hops) <= {"none", "nat"}
        outcome = len(verdict.mistakes), len(verdict.warnings)
        assert outcome == (fails, not (fails or is_plain)), routes
        outcomes.add(outcome)
    assert len(outcomes) == 3


@pytest.mark.parametrize("subnets", [[], ["subnet-1"], ["subnet-1", "subnet-1"], ["subnet-1", "sg-2"], "subnet-1"])
def test_private_subnets_of_one_zone_are_refused_without_a_call(subnets):
    with pytest.raises(InvalidInput, match=r"^eks_vpc\.private_subnets"):
        Named.of({"id": "vpc-1", PRIVATE: subnets}, "eks_vpc")


PODS = {"Service": "pods.eks.amazonaws.com"}


@pytest.mark.parametrize(
    ("statement", "is_taken"),
    [
        ({"Principal": PODS, "Action": "sts:*"}, True),
        ({"Principal": {"AWS": "*"}, "Action": ["sts:AssumeRole", "sts:TagSession"]}, True),
        ({"Principal": PODS, "NotAction": "sts:SetContext"}, True),
        ({"Principal": PODS, "NotAction": "sts:Tag*"}, False),
        ({"Principal": PODS, "Action": "sts:AssumeRole"}, False),
        ({"Principal": PODS, "Action": "sts:*", "Effect": "Deny"}, False),
        ({"Principal": {"AWS": "arn:aws:iam::444455556666:root"}, "Action": "sts:*"}, False),
    ],
)
def test_a_role_is_refused_only_if_no_statement_can_admit_pods(monkeypatch, statement, is_taken):
    arn = "arn:aws:iam::444455556666:role/shop"
    role = {"arn": arn, "assume_role_policy_document": {"Statement": {"Effect": "Allow", **statement}}}
    monkeypatch.setattr(existing.lookup, "role", lambda _aws, _name: role)
    findings = list(existing.service_role(None, {"place": "here", "arn": arn, "account": "444455556666"}))
    assert (findings == []) == is_taken


SECRETS = "arn:aws:secretsmanager:eu-west-1:444455556666:secret:"


def reference(text: str) -> SecretReference:
    return ServiceAccess.of({"aws_secrets": {"KEY": text}}, "here").secrets["KEY"]


def test_a_secret_that_a_service_has_named_is_taken_as_name_and_as_arn():
    chance = random.Random(104)
    beginnings = ["rds!db-", "rds!cluster-", "events!connection/pay/", "redshift!shop-", "appflow!444455556666-"]
    for beginning in [*beginnings, "ecs-sc!", "sqlworkbench!", "bedrock-agentcore-identity!default/oauth2/"]:
        name = beginning + "".join(chance.choices("0123456789abcdef-", k=36))
        assert (reference(name).secret, reference(name).region) == (name, "")
        assert reference(f"{SECRETS}{name}-AbCdEf").region == "eu-west-1"
    assert reference(f"{SECRETS}next-years-service!key-AbCdEf").region == "eu-west-1"


@pytest.mark.parametrize(
    ("written", "advice"),
    [
        (f"{SECRETS}rds!db-1-AbCdEf:password::", "write {secret: ARN, key: KEY}"),
        ("arn:aws:ssm:eu-west-1:444455556666:parameter/key", "does not read Parameter Store"),
    ],
)
def test_a_reference_from_ecs_is_told_what_to_write(written, advice):
    with pytest.raises(InvalidInput) as raised:
        reference(written)
    assert advice in raised.value.message


def test_a_pasted_password_is_refused_and_not_shown():
    chance, messages = random.Random(104), set()
    passwords = ["summer!2027", "hunter2!", "!hunter2", "rds!", "RDS!db-1", "words!db-1", "rds!db 1", "rds!db-1\n"]
    for _ in range(200):
        characters = [*chance.choices(string.ascii_lowercase + string.digits, k=15), chance.choice("!!!#$%&*?:")]
        passwords.append("".join(chance.sample(characters, len(characters))))
    for password in passwords:
        with pytest.raises(InvalidInput, match="never its value") as raised:
            reference(password)
        messages.add(raised.value.message)
    assert len(messages) == 1, "the message tells nothing of the value"


def test_a_wildcard_covers_one_label():
    hosts = ["Shop.example.com", "example.com", "a.b.example.com", "*.example.com", "*.b.example.com", "example.org"]
    assert uncovered(hosts, ["*.Example.com", "example.org"]) == ["example.com", "a.b.example.com", "*.b.example.com"]


def environment(**changes) -> Environment:
    return Environment(Settings.read({**EXAMPLE, **changes}.get), Results({}))


@pytest.mark.parametrize(
    ("changes", "said"),
    [
        ({}, None),
        ({"eks_cluster": "existing"}, None),
        ({"eks_cluster": "existing", "eks_vpc": None}, "write eks_vpc"),
        ({"eks_cluster": "existing", "slipway_namespace": "shop"}, "write shop-company"),
        ({"eks_nat": "single"}, "remove eks_nat"),
        ({"eks_nodes": "managed"}, "write gateway.k8s.aws/alb"),
        ({"eks_nodes": "managed", "eks_cluster": "existing"}, "write gateway.k8s.aws/alb"),
        ({"eks_nodes": "managed", "ingress_aws": OPEN_CONTROLLER}, None),
        ({"eks_nodes": "managed", "ingress_aws": AUTO_MODE}, "write gateway.k8s.aws/alb"),
        ({"eks_nodes": "managed", "ingress_aws": AUTO_MODE, "eks_cluster": "existing"}, None),
        ({"eks_vpc": EXAMPLE["eks_vpc"] | {PUBLIC: []}}, "scheme: internal"),
        ({"aws_permissions_boundary": "workloads"}, "not the ARN of a policy"),
        ({"postgres_readers": [{"name": "power_bi", "service": "hello"}]}, "postgres_readers: `power_bi`"),
        ({"postgres_readers": [{"name": "pg-dash", "service": "hello"}]}, "PostgreSQL reserves"),
        ({"secrets_provider": "local"}, "needs secrets_provider: aws"),
        ({"ingress_aws": {"scheme": "internal"}}, "list the ARNs"),
        ({"ingress_aws": EXAMPLE["ingress_aws"] | {"zone": "example.org"}}, "ingress_aws.zone has no effect"),
    ],
)
def test_a_slip_in_the_example_is_named_with_its_correction(changes, said):
    changed = environment(**changes)
    mistakes = error_texts(checks.mistakes(changed.settings))
    mistakes += [mistake for feature in FEATURES for mistake in error_texts(feature.conflicts(changed))]
    assert [said in mistake for mistake in mistakes] == ([True] if said else []), mistakes


@pytest.mark.parametrize("status", ["ACTIVE", "absent", "DELETING"])
@pytest.mark.parametrize("inside", [{}, {"reached": True}, {"reached": True, "others": ["shop-dev"]}])
def test_no_teardown_takes_an_existing_cluster_or_what_its_controllers_made(status, inside):
    teardown = Teardown(environment(eks_cluster="existing"), Seen(status, inside), purge=True)
    assert (teardown.takes_cluster, teardown.clusters, teardown.log_groups, teardown.aliases) == (False, [], [], [])
    assert all(name.endswith(("-company", "-company-agents")) for name in teardown.namespaces)


def test_teardown_takes_the_published_state_along():
    teardown = Teardown(environment(eks_cluster="existing"), Seen("ACTIVE", {}), purge=False)
    assert "slipway-published-shop-company" in teardown.namespaces


@pytest.mark.parametrize(
    ("client", "advice"),
    [("10.8.4.7", "write 10.8.4.7/32"), ("10.8.4.7/24", "write 10.8.4.0/24"), ("0.0.0.0/0", "not all addresses")],
)
def test_a_wrong_client_of_the_database_gets_its_correction(client, advice):
    [problem] = existing.database_clients(None, {"clients": [client], "vpc_id": None})
    assert (str(problem).endswith(advice), problem.stops) == (True, True)
