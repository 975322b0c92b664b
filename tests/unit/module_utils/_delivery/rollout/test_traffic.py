# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests that a load balancer of AWS counted."""

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Access, Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.connect import connect
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout import measure
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.judge import GOOD, SUSPECT, UNKNOWN
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.state import Stage
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.strategy import Strategy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.traffic import LoadBalancer, Window, _with_unanswered
from support import aws, kube_api

from simulator.corrections.requests import Request, Requests
from simulator.faults import Fault

MINUTE = 60
BEGINNING = 1_700_000_040  # a full minute
STRATEGY = Strategy("shop", "canary", "https://shop.example.com", (5,), seconds=60, requests=100, keep_seconds=300)
STAGE = Stage(STRATEGY, 1, BEGINNING)
PODS = {"shop": "10.0.0.1", "shop-next": "10.0.0.2", "other": "10.0.0.3"}


@pytest.fixture
def simulated(monkeypatch):
    with aws.running() as found:
        found.into(monkeypatch)
        yield found


@pytest.fixture
def balancer(simulated, tmp_path):
    """A load balancer with a target group for each service."""
    elb, ec2 = simulated.client("elbv2"), simulated.client("ec2")
    subnets = [subnet["SubnetId"] for subnet in ec2.describe_subnets()["Subnets"]][:2]
    found = elb.create_load_balancer(Name="gateway", Subnets=subnets)["LoadBalancers"][0]
    with kube_api.running() as kube:
        for service, address in PODS.items():
            name = f"k8s-{service}"
            group = elb.create_target_group(Name=name, Protocol="HTTP", Port=80, VpcId=found["VpcId"], TargetType="ip")["TargetGroups"][0]["TargetGroupArn"]
            elb.register_targets(TargetGroupArn=group, Targets=[{"Id": address, "Port": 8080}])
            forward = [{"Type": "forward", "TargetGroupArn": group}]
            elb.create_listener(LoadBalancerArn=found["LoadBalancerArn"], Protocol="HTTP", Port=8000 + len(kube.objects), DefaultActions=forward)
            metadata = {"name": f"{service}-1", "namespace": "shop", "labels": {"kubernetes.io/service-name": service}}
            piece = {"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "metadata": metadata, "endpoints": [{"addresses": [address]}]}
            kube.put(f"/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices/{service}-1", piece)
        client = Client(connect(kube.kubeconfig(tmp_path)))
        yield LoadBalancer(Aws(Access(aws.REGION, endpoint_url=simulated.url)), found["LoadBalancerArn"], client, "shop")


def serve(simulated, service, minutes, requests, failed=0.0, seconds=0.02, status=500):
    """Let a service answer so many requests in each minute, of which a share fails."""
    groups = simulated.client("elbv2").describe_target_groups(Names=[f"k8s-{service}"])["TargetGroups"]
    figures = simulated.world.state(Requests, simulated.account_id, simulated.region)
    for minute in range(minutes):
        times = [BEGINNING + MINUTE * minute + MINUTE * number / requests for number in range(requests)]
        figures.add(groups[0]["TargetGroupArn"], [Request(time, status if number < failed * requests else 200, seconds) for number, time in enumerate(times)])


def test_each_version_has_its_own_requests(simulated, balancer):
    serve(simulated, "shop", 2, 300)
    serve(simulated, "shop-next", 2, 20, failed=0.5, seconds=0.3)
    serve(simulated, "other", 2, 7)
    window = Window(BEGINNING, BEGINNING + 3 * MINUTE)
    old, new = balancer.requests("shop", False, window), balancer.requests("shop", True, window)
    assert {time - BEGINNING: (counts.requests, counts.failed) for time, counts in old.items()} == {0: (300, 0), 60: (300, 0)}
    assert {(counts.requests, counts.failed) for counts in new.values()} == {(20, 10)}
    assert {bound: count for bound, count in new[BEGINNING].slower.items() if count} == {0: 20, 0.01: 20, 0.025: 20, 0.05: 20, 0.1: 20, 0.2: 20}


def test_the_figures_of_a_minute_are_read_once_and_not_too_early(simulated, balancer):
    serve(simulated, "shop", 5, 300)
    simulated.log.clear()
    for second in range(0, 60, 5):
        found = balancer.requests("shop", False, Window(BEGINNING, BEGINNING + 150 + second))
        assert sum(counts.requests for counts in found.values()) == (300 if second < 30 else 600)
    assert simulated.counts["cloudwatch GetMetricData"] == 2


def test_a_response_in_the_next_minute_is_no_failure():
    found = _with_unanswered({0: {"requests": 10, "status2": 7}, 60: {"requests": 10, "status2": 12}})
    assert [found[time].failed for time in (0, 60)] == [1, 0]


@pytest.mark.parametrize(
    ("new", "outcome"),
    [({}, GOOD), *(({"failed": 0.5, "status": status}, SUSPECT) for status in (500, 404, 0)), ({"seconds": 0.85}, SUSPECT)],
    ids=["equal", "500", "404", "no answer", "slower within a bucket"],
)
def test_a_new_version_is_judged_by_them(simulated, balancer, new, outcome):
    serve(simulated, "shop", 4, 400, seconds=0.55)
    serve(simulated, "shop-next", 4, 100, **{"seconds": 0.55, **new})
    assert measure.verdict(balancer, None, STAGE, BEGINNING + 5 * MINUTE).outcome == outcome


def test_figures_that_nobody_may_read_are_unknown(simulated, balancer):
    simulated.faults.append(Fault("error", "cloudwatch", "GetMetricData", code="AccessDenied", status=403))
    found = measure.verdict(balancer, None, STAGE, BEGINNING + 5 * MINUTE)
    assert found.outcome == UNKNOWN
    assert "cloudwatch:GetMetricData" in found.reason
