# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The API server accepts what the first check accepts. The scenario `release` asks a real one about the same generated services."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import pod_of
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import outside
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.service_info import Info, gather
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import Workload
from kubernetes import client
from support import generated, inventories, score

SUBDOMAIN = r"[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*"
PATH = r"(?:[-A-Za-z0-9/._~!$&'()*+,;=:@]|[%][0-9a-fA-F]{2})+"
"""With SUBDOMAIN, the patterns in the definition of HTTPRoute."""


def check_schema(manifest: dict[str, Any]) -> None:
    """The models of Kubernetes' client are generated from its OpenAPI schema. They refuse unknown fields and wrong types."""
    if manifest["kind"] == "HTTPRoute":
        [host], [rule] = manifest["spec"]["hostnames"], manifest["spec"]["rules"]
        assert re.fullmatch(rf"(?=.{{1,253}}\Z)(\*\.)?{SUBDOMAIN}", host)
        assert re.fullmatch(PATH, rule["matches"][0]["path"]["value"])
    else:
        getattr(client, manifest["apiVersion"].rpartition("/")[2].upper() + manifest["kind"]).model_validate(manifest)


def check_descriptions(manifest: dict[str, Any]) -> None:
    """The schema has these rules only in the descriptions of its fields."""
    assert re.fullmatch(SUBDOMAIN, manifest["metadata"]["name"])
    assert all(re.fullmatch(r"([A-Za-z0-9]([-\w.]{0,61}[A-Za-z0-9])?)?", text, re.ASCII) for text in manifest["metadata"]["labels"].values())
    assert all(re.fullmatch(r"[-\w.]{1,253}", key, re.ASCII) for part in ("data", "binaryData") for key in manifest.get(part, {}))
    assert not re.search(r"'cidr': '::ffff:", repr(manifest)), "an IPv4 address in the form of IPv6"
    pod = (pod_of(manifest) or {}).get("spec", {})
    for container in (*pod.get("initContainers", ()), *pod.get("containers", ())):
        mounts = container["volumeMounts"]
        assert len({each["mountPath"] for each in mounts}) == len(mounts)
        assert all([volume["name"] for volume in pod["volumes"]].count(each["name"]) == 1 for each in mounts)


def test_generated_services_fit_the_published_schemas(tmp_path: Path) -> None:
    accepted = [found for seed in range(100) if (found := generated.manifests(seed, tmp_path))]
    assert len(accepted) > 15
    for manifest in (each for found in accepted for each in found):
        check_schema(manifest)
        check_descriptions(manifest)


def test_generated_settings_fit_the_published_schemas(tmp_path: Path) -> None:
    accepted = [found for seed in range(60) if (found := inventories.manifests(seed, tmp_path, "shop"))]
    assert len(accepted) > 10
    for manifest in (each for found in accepted for each in found if "gateway.networking" not in each["apiVersion"]):
        check_schema(manifest)
        if manifest["kind"] != "StatefulSet":  # it also mounts the volumes of its claims
            check_descriptions({**manifest, "metadata": {"labels": {}, **manifest["metadata"]}})


def first_check(folder: Path, container: str = "", resources: str = "", name: str = "shop", **item: Any) -> Info:
    text = f"apiVersion: score.dev/v1b1\nmetadata: {{name: {name}}}\ncontainers:\n  web: {{image: ., {container}}}\n"
    text += f"service: {{ports: {{http: {{port: 80}}}}}}\nresources: {{dns: {{type: dns}}, data: {{type: volume}}, {resources}}}\n"
    return gather([score.write(folder, text) | item], "shop", "example.org", folder, [{"type": "mongodb", "outputs": {"a": "b"}}])


@pytest.mark.parametrize(
    ("given", "said"),
    [
        ({"resources": 'web: {type: route, params: {host: "${resources.dns.host}+", port: 80}}'}, r":6:\d+: .* `shop.example.org\+` is not a host name"),
        ({"resources": 'web: {type: route, params: {host: a.org, path: "/${resources.dns.url}", port: 80}}'}, "contains `//`; use the output `host`"),
        ({"container": 'files: {/a: {content: a}}, volumes: {/a/: {source: "${resources.data}"}}'}, "/a is mounted twice, also on line 4"),
        ({"container": "files: {/a/b: {content: a}, /a: {content: a}}"}, "/a/b is below /a, which is a file"),
        ({"container": 'resources: {limits: {memory: "512"}}'}, r":4:\d+: .*512Mi"),
        ({"container": 'variables: {A: "${resources.db}"}', "resources": "db: {type: mongodb}"}, "names no output"),
        ({"variables": {"A": "a" * 2**20, "B": "b"}}, "only 1 MiB"),
        ({"name": "s" * 60, "resources": "key: {type: secret}"}, "more than 63 characters"),
        ({"name": "default-deny"}, "the same NetworkPolicy default-deny"),
        ({"resources": "cache: {type: redis, params: {size: 1}}"}, "a redis takes no `params`: remove them"),
    ],
)
def test_the_first_check_refuses(given: dict[str, Any], said: str, tmp_path: Path) -> None:
    with pytest.raises(InvalidInput, match=said):
        first_check(tmp_path, **given)


def test_an_amount_with_which_a_service_may_run_gives_only_a_warning(tmp_path: Path) -> None:
    found = first_check(tmp_path, 'resources: {requests: {memory: "512"}}', 'more: {type: volume, params: {size: "10"}}')
    assert [text.rpartition(" ")[2] for text in found.warnings if "unit" in text] == ["512Mi", "10Gi"]


def test_the_work_grows_in_line_with_the_services(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    looks: list[str] = []
    of_type = Workload.of_type
    monkeypatch.setattr(Workload, "of_type", lambda self, *types: looks.append(self.name) or of_type(self, *types))  # type: ignore[func-returns-value]
    score.render(**score.many(tmp_path, 5))
    few = looks.count("service-2")
    looks.clear()
    score.render(**score.many(tmp_path, 20))
    assert looks.count("service-2") == few


@pytest.mark.parametrize(("given", "written"), [("::ffff:10.0.0.1", "10.0.0.1/32"), ("::ffff:10.8.0.0/112", "10.8.0.0/16"), ("::1", "::1/128")])
def test_ipv4_in_the_form_of_ipv6_is_permitted_as_ipv4(given: str, written: str) -> None:
    assert outside.block(given) == outside.private_block(given) == {"cidr": written}
