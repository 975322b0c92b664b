# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks of a company's network, certificates and settings, without AWS."""

from __future__ import annotations

import random
from dataclasses import replace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.pair import uncovered
from ansible_collections.slipway.platform.plugins.module_utils._environment.model import checks
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.features import FEATURES
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.teardown import Seen, Teardown
from ansible_collections.slipway.platform.plugins.module_utils._environment.run import existing
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.existing import network as networks
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.existing.network import PRIVATE, PUBLIC, Named, Network, Subnet
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results
from support.tree import CHECKOUT, load_yaml

EXAMPLE = load_yaml(CHECKOUT / "examples/company/group_vars/all.yml")
ZONES = ["eu-central-1a", "eu-central-1b", "eu-central-1c"]


def network(count: int) -> Network:
    ways = {PRIVATE: ("a", "nat-1"), PUBLIC: ("b", "igw-1")}
    subnets = {
        tier: [Subnet(f"subnet-{letter}{number}", "vpc-1", ZONES[number], "", 200, way) for number in range(count)] for tier, (letter, way) in ways.items()
    }
    ids = {tier: [subnet.id for subnet in listed] for tier, listed in subnets.items()}
    by_id = {subnet.id: subnet for listed in subnets.values() for subnet in listed}
    return Network(Named.of({"id": "vpc-1", **ids}, "eks_vpc"), ["10.1.0.0/16", "100.64.0.0/16"], True, by_id)


def test_each_fault_of_a_subnet_is_named_with_its_place():
    chance = random.Random(94)
    for _ in range(100):
        sound = network(count := chance.choice([2, 3]))
        assert list(networks.mistakes(sound, ZONES[:count], {"eks_service_cidr": "172.20.0.0/16"})) == []
        tier = chance.choice([PRIVATE, PUBLIC])
        broken, other = chance.sample(sound.tier(tier), 2)
        faults = [(None, broken.id), (replace(broken, vpc_id="vpc-2"), "vpc-2")]
        faults.append((replace(broken, zone=other.zone), f"2 subnets are in {other.zone}"))
        faults += [(replace(broken, way_out="nat-1"), "internet gateway")] if tier == PUBLIC else []
        subnet, said = chance.choice(faults)
        subnets = {key: value for key, value in {**sound.subnets, broken.id: subnet}.items() if value}
        [mistake] = networks.mistakes(replace(sound, subnets=subnets), ZONES[:count], {})
        assert (mistake.startswith(f"eks_vpc.{tier}: "), said in mistake) == (True, True), mistake


def test_the_vpc_must_fit_the_cluster():
    said = list(networks.mistakes(replace(network(2), has_dns=False), ZONES, {"eks_service_cidr": "100.64.0.0/24"}))
    assert [mistake.split()[0] for mistake in said] == ["eks_vpc.id:", "eks_service_cidr:", "eks_zones"]


@pytest.mark.parametrize("subnets", [[], ["subnet-1"], ["subnet-1", "subnet-1"], ["subnet-1", "sg-2"], "subnet-1"])
def test_private_subnets_of_one_zone_are_refused_without_a_call(subnets):
    with pytest.raises(InvalidInput, match=r"^eks_vpc\.private_subnets"):
        Named.of({"id": "vpc-1", PRIVATE: subnets}, "eks_vpc")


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
    mistakes = checks.mistakes(changed.settings)
    mistakes += [mistake for feature in FEATURES for mistake in feature.conflicts(changed)]
    assert [said in mistake for mistake in mistakes] == ([True] if said else []), mistakes


@pytest.mark.parametrize("status", ["ACTIVE", "absent", "DELETING"])
@pytest.mark.parametrize("inside", [{}, {"reached": True}, {"reached": True, "others": ["shop-dev"]}])
def test_no_teardown_takes_an_existing_cluster_or_what_its_controllers_made(status, inside):
    teardown = Teardown(environment(eks_cluster="existing"), Seen(status, inside), purge=True)
    assert (teardown.takes_cluster, teardown.clusters, teardown.log_groups, teardown.aliases) == (False, [], [], [])
    assert all(name.endswith(("-company", "-company-agents")) for name in teardown.namespaces)


@pytest.mark.parametrize(
    ("client", "advice"),
    [("10.8.4.7", "write 10.8.4.7/32"), ("10.8.4.7/24", "write 10.8.4.0/24"), ("0.0.0.0/0", "not all addresses")],
)
def test_a_wrong_client_of_the_database_gets_its_correction(client, advice):
    [(said, is_certain)] = existing.database_clients(None, {"clients": [client], "vpc_id": None})
    assert (said.endswith(advice), is_certain) == (True, True)
