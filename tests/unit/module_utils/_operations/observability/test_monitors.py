# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which discovered ports the jobs of ServiceMonitor and PodMonitor objects scrape, and with which labels."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import monitors
from support.relabelling import META, relabel

LABELS = {
    "namespace": "team",
    "pod_name": "shop-0",
    "pod_phase": "Running",
    "pod_container_port_name": "web",
    "pod_container_port_number": "8080",
    "pod_label_app": "shop",
    "pod_labelpresent_app": "true",
    "service_name": "shop",
    "service_label_app": "shop",
    "service_labelpresent_app": "true",
    "endpointslice_port_name": "http",
}


def monitor(kind: str = "ServiceMonitor", selector: dict[str, Any] | None = None, more: dict[str, Any] | None = None, **endpoint: Any) -> dict[str, Any]:
    spec = {"selector": selector or {"matchLabels": {"app": "shop"}}, monitors.KINDS[kind].endpoints: [endpoint], **(more or {})}
    return {"kind": kind, "metadata": {"namespace": "team", "name": "all"}, "spec": spec}


def scraped(made: dict[str, Any], **labels: str) -> dict[str, str] | None:
    ((job,), ignored) = monitors.jobs([made], {})
    assert not ignored
    found = relabel(job["relabel_configs"], {META + key: value for key, value in (LABELS | labels).items()})
    return found and {key: value for key, value in found.items() if not key.startswith(META)}


@pytest.mark.parametrize(
    ("made", "found"),
    [
        (monitor(port="http"), True),
        (monitor(port="web"), False),
        (monitor(targetPort=8080), True),
        (monitor(targetPort="web"), True),
        (monitor("PodMonitor", port="web"), True),
        (monitor("PodMonitor", portNumber=9090), False),
        (monitor(selector={"matchLabels": {"app": "other"}}), False),
        (monitor(selector={"matchExpressions": [{"key": "app", "operator": "In", "values": ["a", "shop"]}]}), True),
        (monitor(selector={"matchExpressions": [{"key": "app", "operator": "NotIn", "values": ["a", "shop"]}]}), False),
        (monitor(selector={"matchExpressions": [{"key": "app", "operator": "Exists"}]}), True),
        (monitor(selector={"matchExpressions": [{"key": "app", "operator": "DoesNotExist"}]}), False),
        (monitor(more={"namespaceSelector": {"matchNames": ["other"]}}), False),
        (monitor(more={"namespaceSelector": {"any": True}}), True),
    ],
)
def test_a_monitor_selects_ports(made: dict[str, Any], found: bool) -> None:
    assert (scraped(made) is not None) == found


def test_other_namespaces_are_not_selected() -> None:
    assert scraped(monitor(port="http"), namespace="other") is None


def test_series_have_the_labels_of_the_operator() -> None:
    common = {"namespace": "team", "pod": "shop-0", "service": "shop"}
    rule = {"sourceLabels": [f"{META}pod_name"], "regex": "(.+)-0", "targetLabel": "shard", "action": "Replace"}
    assert scraped(monitor(port="http", relabelings=[rule])) == {**common, "endpoint": "http", "job": "shop", "shard": "shop"}
    assert scraped(monitor("PodMonitor", port="web"), service_name="") == {"namespace": "team", "pod": "shop-0", "endpoint": "web", "job": "team/all"}


def test_settings_of_an_endpoint_are_kept() -> None:
    ((job,), _) = monitors.jobs([monitor(port="http", path="/m", interval="1m", honorLabels=True, tlsConfig={"insecureSkipVerify": True})], {"sample_limit": 5})
    assert job.items() >= {"metrics_path": "/m", "scrape_interval": "1m", "honor_labels": True, "sample_limit": 5}.items()
    assert job["tls_config"] == {"insecure_skip_verify": True}


@pytest.mark.parametrize(("endpoint", "key"), [({"basicAuth": {"username": {}}}, "basicAuth"), ({"tlsConfig": {"ca": {"secret": {}}}}, "tlsConfig.ca")])
def test_credentials_are_not_supported(endpoint: dict[str, Any], key: str) -> None:
    assert monitors.jobs([monitor(port="http", **endpoint)], {}) == (
        [],
        [f"ServiceMonitor team/all: endpoints[0] is ignored, because `{key}` is not supported"],
    )
