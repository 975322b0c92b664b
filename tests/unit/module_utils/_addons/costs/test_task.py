# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module against an API server and a server of metrics. Whatever can't be read is unknown, and the rest is still shown."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs import task
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.report import Result
from ansible_collections.slipway.platform.plugins.module_utils._base import documented
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import BUILT_IN
from support import kube_api
from support.acme import free_ports
from support.costs import MIB, NAMESPACE, SHOP, node, released
from support.score import write
from support.serving import Handler, serving

KINDS = {kind.kind: kind for kind in BUILT_IN.values()}


class Tagged(int):
    """A number as Ansible passes it on from an inventory."""


class Empty(Handler):
    def body(self) -> bytes:
        return b'{"data": {"result": []}}'


class ADay(Handler):
    def body(self) -> bytes:
        values = [[at, str(20 * MIB if "memory_working" in self.path else 30)] for at in range(288)]
        return json.dumps({"data": {"result": [] if "OOMKilled" in self.path else [{"metric": {"container": "web"}, "values": values}]}}).encode()


@pytest.fixture
def api(tmp_path: Path) -> Iterator[kube_api.KubeApi]:
    with kube_api.running() as server:
        for each in released([write(tmp_path, SHOP)], [node("n1")]):
            kind = KINDS[each["kind"]]
            server.put(kind.path(each["metadata"].get("namespace"), each["metadata"]["name"]), {"apiVersion": kind.api_version, **each})
        yield server


def run(api: kube_api.KubeApi, folder: Path, url: str = "", **more: Any) -> Result:
    services = [{"source": str(folder), "processes": {"worker": {"replicas": Tagged(1)}}}]
    monitoring = {"environment": "prod", "stack": {"prometheus": {"url": url, "setting": "observability_prometheus"}}} if url else {}
    given = {"kubeconfig": str(api.kubeconfig(folder)), "environment": "prod", "namespace": NAMESPACE, "services": services, "monitoring": monitoring}
    checked = ArgumentSpecValidator(documented.options("cost_info")).validate(given | {"prices": {"node": 100}} | more)
    assert not checked.error_messages
    return task.cost_info(checked.validated_parameters, False, lambda _line: None)


def test_lines_keep_the_other_settings_of_a_worker_and_nothing_is_written(api: kube_api.KubeApi, tmp_path: Path) -> None:
    with serving(ADay) as url:
        result = run(api, tmp_path, url)
    assert "  worker:\n    replicas: 1\n    resources:\n      requests: {cpu: 30m, memory: 23Mi}" in "\n".join(result.paste[0].lines)
    assert (result.warnings, result.total, api.writes()) == ([], 100, [])


def test_without_use_there_are_still_requests_and_dollars(api: kube_api.KubeApi, tmp_path: Path) -> None:
    with serving(Empty) as empty:
        causes = {"": "observability_profile: minimal", empty: "lack container_cpu_usage", f"http://127.0.0.1:{free_ports(1)[0]}": "does not answer"}
        for url, cause in causes.items():
            result = run(api, tmp_path, url)
            row = result.services[0].workloads[0].containers[0]
            assert (row.requests["cpu"], row.use, row.advice, result.total) == (500, None, None, 100)
            assert cause in result.warnings[0]


def test_without_the_nodes_there_is_still_advice(api: kube_api.KubeApi, tmp_path: Path) -> None:
    api.forbidden.add(("pods", ""))
    with serving(ADay) as url:
        result = run(api, tmp_path, url)
    assert (result.total, result.services[0].monthly, result.saving.nodes, bool(result.paste)) == (None, None, None, True)
    assert "dollars are unknown" in result.warnings[0]


@pytest.mark.parametrize("days", [0, 31])
def test_an_impossible_number_of_days_is_refused(api: kube_api.KubeApi, tmp_path: Path, days: int) -> None:
    with pytest.raises(InvalidInput, match="write 1 to 30"):
        run(api, tmp_path, days=days)
