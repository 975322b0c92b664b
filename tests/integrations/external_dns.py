# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real external-dns as a process, with the arguments and the permissions that its chart renders, and a zone of the simulated Route 53."""

from __future__ import annotations

import json
import os
import subprocess
from collections.abc import Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, contextmanager
from pathlib import Path
from typing import Any

import yaml
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53.records import found, target
from ansible_collections.slipway.platform.plugins.module_utils._infra.external_dns import declaration as dns
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results
from integrations.world import World
from support.aws import Aws
from support.packages import packaged


class Zone:
    def __init__(self, aws: Aws, identifier: str) -> None:
        self._client, self._id = aws.client("route53"), identifier

    def add(self, name: str, kind: str, value: str) -> None:
        record = {"Name": name, "Type": kind, "TTL": 300, "ResourceRecords": [{"Value": value}]}
        self._client.change_resource_record_sets(HostedZoneId=self._id, ChangeBatch={"Changes": [{"Action": "CREATE", "ResourceRecordSet": record}]})

    def records(self, *kinds: str) -> dict[str, str]:
        """Return the target of each record of these types, by name and type."""
        listed = self._client.list_resource_record_sets(HostedZoneId=self._id)["ResourceRecordSets"]
        return {found(each).key: target(each) for each in listed if each["Type"] in kinds}


def values(settings: Mapping[str, Any], ingress: Mapping[str, Any]) -> dict[str, Any]:
    return dns.chart(Environment(Settings.read(settings.get), Results({"ingress": ingress})))[dns.NAME]


def rendered(world: World, chart_values: Mapping[str, Any], namespace: str) -> dict[str, Any]:
    """Return the chart's objects by kind. The Go module has the chart of the release before; SLIPWAY_EXTERNAL_DNS_CHART names another."""
    chart = os.environ.get("SLIPWAY_EXTERNAL_DNS_CHART") or world.module_folder("sigs.k8s.io/external-dns") / "charts/external-dns"
    command = [packaged("helm"), "template", dns.NAME, chart, "--namespace", namespace, "--values", "-"]
    text = subprocess.run(list(map(str, command)), input=json.dumps(chart_values), capture_output=True, text=True, check=True).stdout
    return {each["kind"]: each for each in yaml.safe_load_all(text) if each}


class Instance:
    def __init__(self, world: World, arguments: Sequence[str], environ: Mapping[str, str]) -> None:
        self._world, self.environ = world, dict(environ)
        self._command = [world.program("external-dns"), *arguments, "--metrics-address=127.0.0.1:0"]

    def running(self, *arguments: str) -> AbstractContextManager[Any]:
        return self._world.process([*self._command, *arguments], **self.environ)

    def once(self) -> str:
        """Let it compare the routes with the zone once, and return its log."""
        with self.running("--once") as process:
            status = process.wait(300)
        log = (self._world.state / "external-dns.log").read_text()
        assert status == 0, log
        assert "level=error" not in log, log
        return log


@contextmanager
def installed(world: World, aws: Aws, objects: Mapping[str, Any], folder: Path) -> Iterator[Instance]:
    """Apply the chart's service account and its permissions, and yield the program with a token of that account."""
    account = objects["ServiceAccount"]["metadata"]
    applied = [objects[kind] for kind in ("ServiceAccount", "ClusterRole", "ClusterRoleBinding")]
    try:
        for each in applied:
            world.apply(each)
        path = f"/api/v1/namespaces/{account['namespace']}/serviceaccounts/{account['name']}/token"
        token = world.client.request("POST", path, body={"spec": {}}, what="token")["status"]["token"]
        config = yaml.safe_load(world.kubeconfig.read_text())
        config["users"] = [{"name": each["name"], "user": {"token": token}} for each in config["users"]]
        kubeconfig = folder / f"{account['namespace']}.kubeconfig"
        kubeconfig.touch(0o600)
        kubeconfig.write_text(yaml.safe_dump(config))
        [container] = objects["Deployment"]["spec"]["template"]["spec"]["containers"]
        environ = {name: value for name, value in aws.environ.items() if "REGION" not in name} | {each["name"]: each["value"] for each in container["env"]}
        yield Instance(world, [*container["args"], f"--kubeconfig={kubeconfig}"], environ)
    finally:
        for each in applied:
            delete(world, each)


def delete(world: World, manifest: Mapping[str, Any]) -> None:
    metadata = manifest["metadata"]
    world.client.delete(world.client.kind(manifest["apiVersion"], manifest["kind"]), metadata.get("namespace"), metadata["name"])


def namespace(name: str) -> dict[str, Any]:
    return {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}}
