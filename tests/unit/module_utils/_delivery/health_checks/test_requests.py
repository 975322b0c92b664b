# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The requests that follow from a score.yaml, by way of its manifests."""

import json
import random
from dataclasses import asdict

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import requests
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.account import Account
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import Request
from support import score


def rendered(folder, routes, slipway=None, gateway=score.GATEWAY):
    resources = {"dns": {"type": "dns"}}
    for number, params in enumerate(routes):
        resources[f"r{number}"] = {
            "type": "route",
            "params": {"host": "${resources.dns.host}", "port": "web", **params},
        }
    workload = {
        "apiVersion": "score.dev/v1b1",
        "metadata": {"name": "hello", "slipway": slipway or {}},
        "containers": {"web": {"image": "."}},
        "service": {"ports": {"web": {"port": 80, "targetPort": 8000}, "api": {"port": 81, "targetPort": 9000}}},
        "resources": resources,
    }
    return score.render([score.write(folder, json.dumps(workload))], bindings=[], secrets=[], gateway=gateway)


def asked(*given, **more):
    made = rendered(*given, **more)
    return requests.of(score.only(made, "Deployment"), made.definitions, 8443)


def test_a_plain_route_needs_no_annotation(tmp_path):
    assert "annotations" not in score.only(rendered(tmp_path, [{}]), "Deployment")["metadata"]
    assert asked(tmp_path, [{}]) == [Request("hello.localhost", "/", "/", 8000, 8443)]
    assert asked(tmp_path, []) == []


def test_each_route_gets_a_request_and_each_smoke_request_takes_its_route(tmp_path):
    chance = random.Random(91)
    for _ in range(15):
        prefixes = chance.sample(["/", "/api", "/api/v2/", "/apiary"], chance.randint(1, 4))
        ports = {prefix: chance.choice(["web", "api"]) for prefix in prefixes}
        paths = chance.sample(["/", "/api", "/api/v2/x?y=/", "/api?x", "/apiary/bee", "/other"], chance.randint(0, 3))
        smoke = {"smoke": {"requests": [{"path": path, "contains": "${a}"} for path in paths]}} if paths else {}
        gateway = score.GATEWAY | chance.choice([{}, {"provider": "openshift"}])
        found = asked(tmp_path, [{"path": path, "port": port} for path, port in ports.items()], smoke, gateway=gateway)
        targets = {prefix: {"web": 8000, "api": 9000}[port] for prefix, port in ports.items()}
        assert {request.prefix: request.port for request in found} == targets
        for path in paths:
            segments = path.partition("?")[0].strip("/").split("/")
            split = {own: own.strip("/").split("/") for own in prefixes}
            fitting = [own for own, parts in split.items() if own == "/" or segments[: len(parts)] == parts]
            takers = [(sent.prefix, sent.contains) for sent in found if sent.status and sent.path == path]
            assert takers == [(prefix, "${a}") for prefix in sorted(fitting, key=len)[-1:]]


def test_a_wildcard_gets_a_name_and_grpc_a_health_check(tmp_path):
    found = asked(tmp_path, [{"port": "api", "protocol": "grpc", "path": "/pkg.Api"}, {"host": "*.example.org"}])
    assert [request.url for request in found] == [
        "https://hello.example.org:8443/",
        "grpcs://hello.localhost:8443/pkg.Api",
    ]


@pytest.mark.parametrize(
    ("params", "advice"),
    [
        ({"verify": True}, "such as /health, or false"),
        ({"verify": "health"}, "such as /health, or false"),
        ({"verify": "/health", "path": "/api"}, "write one such as /api/health"),
        ({"verify": "/health", "protocol": "grpc"}, "remove it, or write false"),
    ],
)
def test_a_wrong_path_is_refused(tmp_path, params, advice):
    with pytest.raises(InvalidInput, match=advice):
        rendered(tmp_path, [params])


@pytest.mark.parametrize("text", ["[", "[]", '{"routes": 1}', '{"routes": {"hello.localhost/": [{"path": 1}]}}'])
def test_a_damaged_annotation_is_an_error_and_no_silence(tmp_path, text):
    made = rendered(tmp_path, [{}])
    deployment = score.only(made, "Deployment")
    deployment["metadata"]["annotations"] = {requests.ANNOTATION: text}
    with pytest.raises(InvalidInput):
        requests.of(deployment, made.definitions)


def test_a_request_with_an_account_is_read_from_the_result_of_a_module():
    """`verify` returns whole requests, and the signed verdict names them without the account."""
    account = Account(("/orders",), values={"username": ["tester"]})
    returned = json.loads(json.dumps(asdict(Request("shop.localhost", "/", "/", 8000, account=account))))
    assert Request.from_json(returned).to_json() == {"host": "shop.localhost", "prefix": "/", "path": "/", "port": 8000}
