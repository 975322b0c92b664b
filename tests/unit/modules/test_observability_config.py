# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""observability_config through Ansible's own argument handling, with services as score_info returns them."""

from __future__ import annotations

from typing import Any

import pytest
from support.actions import run
from support.tree import CHECKOUT

METRICS = {
    "ingress": [{"namespace": "ingress", "service": "gateway", "port": 8082}],
    "postgres": [{"namespace": "postgres", "service": "postgres-pods", "port": "9187"}],
}


@pytest.fixture(scope="module")
def services() -> dict[str, Any]:
    found = run("score_info", services=[{"source": str(CHECKOUT / "examples" / name)} for name in ("hello", "herald")], namespace="hello")
    return dict(found["services"])


def config(found: dict[str, Any], /, **more: Any) -> dict[str, Any]:
    return run("observability_config", **{"environment": "local", "namespace": "hello", "services": found, "metrics": METRICS, **more})


@pytest.mark.parametrize("check", [False, True])
def test_the_example(services: dict[str, Any], check: bool) -> None:
    found = config(services, check_mode=check)
    assert found["changed"] is False
    assert {"services", "ingress", "postgres", "objects", "pods", "kubelet"} <= {job["job_name"] for job in found["scrape"]["scrape_configs"]}
    assert found["alertmanager"] == {}
    assert found["secrets"] == []
    hello = next(target for target in found["targets"] if target["job"] == "hello")
    assert (hello["port"], hello["stage"]) == (9090, "deploy")


@pytest.mark.parametrize(
    ("wrong", "message"),
    [
        ({"metrics": {"postgres": {"port": 1}}}, "metrics.postgres: is not a list"),
        ({"metrics": {"postgres": [{"namespace": "a", "service": "b"}]}}, "metrics.postgres[0]: `port` is missing"),
        ({"metrics": {"postgres": [{"namespace": "a", "service": "b", "prt": 1}]}}, "metrics.postgres[0].prt: unknown key; did you mean `port`?"),
        ({"metrics": {"postgres": [{"namespace": "a", "service": "b", "port": 70000}]}}, "metrics.postgres[0].port: `70000` is not a port"),
        ({"metrics": {"postgres": [{"namespace": "a;b", "service": "b", "port": 1}]}}, "metrics.postgres[0].namespace: `a;b` is not the name"),
        ({"metrics": {"postgres": [{"namespace": "a", "service": "b", "port": 1, "path": "metrics"}]}}, "is not a path; write for example /metrics"),
        ({"services": {"hello": {"name": "hello"}}}, "services.hello: `source` is missing; pass the return value `services` of score_info"),
        ({"namespace": ""}, "namespace is empty: for the role, set observability_services_namespace"),
        ({"sample_limit": 0}, "sample_limit: 0"),
        ({"hostnames": ["hello.localhost"]}, "gateway_address: `` is not an address; write for example gateway.ingress.svc:8443"),
        ({"receivers": [{"name": "a", "type": "webhook", "url": "https://me:secret-word@x.example"}]}, "`url` is a credential"),
    ],
)
def test_bad_input_is_refused_with_its_place(services: dict[str, Any], wrong: dict[str, Any], message: str) -> None:
    found = config(services, **wrong)
    assert found["failed"] is True
    assert message in found["msg"]
    assert "secret-word" not in str(found)


def test_objectives_without_a_gateway_get_a_warning(services: dict[str, Any]) -> None:
    told = [any("no gateway in the cluster counts" in each for each in config(services, metrics=metrics).get("warnings", ())) for metrics in (METRICS, {})]
    assert told == [False, True]
