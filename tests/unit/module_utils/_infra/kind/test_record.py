# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The record of a cluster: each stored format describes its cluster, and a damaged one costs nobody a cluster."""

from __future__ import annotations

import json
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import config, record
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.model import Observed, Plan, Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.plan import mounted_files, plan
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.work import observe
from support.tree import CHECKOUT

VERSION_1 = CHECKOUT / "tests/fixtures/stored/kind-record-1.json"
POLICY = CHECKOUT / "roles/kind/files/audit-policy.yaml"
MADE_IN = Path("/srv/platform/.slipway/local/kind")


@pytest.fixture
def standing(tmp_path: Path) -> Request:
    """The request of the local environment, beside the files of its cluster as the first release wrote them."""
    (tmp_path / "kubeconfig").write_text("apiVersion: v1\nkind: Config\n")
    (tmp_path / "audit").mkdir()
    text = VERSION_1.read_text().replace(str(MADE_IN), str(tmp_path))
    (tmp_path / "audit/policy.yaml").write_text(json.loads(text)["audit_policy"])
    (tmp_path / "record.json").write_text(text)
    (tmp_path / "cluster.yaml").write_text(json.dumps(json.loads(text)["cluster"], indent=2))
    cluster = config.Cluster(
        name="slipway-local",
        image="localhost/slipway-node:v1.35.4-0123456789abcdef",
        nodes=(config.Node("control-plane", "", {}), config.Node("worker", "local-a", {}), config.Node("worker", "local-b", {})),
        ports=(config.Port(8080, 30080), config.Port(8443, 30443)),
        api_port=16443,
        pod_subnet="10.244.0.0/16",
        service_subnet="10.96.0.0/16",
        state=tmp_path,
        volumes=tmp_path / "volumes",
        cgroup="hybrid",
    )
    return Request("present", cluster, Path("/kind"), Path("/kubectl"), tmp_path / "kubeconfig", None, (), POLICY, tmp_path / "cache", 1)


def seen(request: Request) -> Observed:
    """The cluster with all its nodes, and the record as it is read."""
    return replace(observe(request, None), nodes=dict.fromkeys(request.cluster.node_names, "running"), network=True, files=mounted_files(request))


def test_a_cluster_of_the_first_release_is_left_alone(standing: Request) -> None:
    assert plan(standing, seen(standing)) == Plan()


def test_what_is_written_today_is_read_again(standing: Request) -> None:
    before = record.read(standing)
    assert before is not None
    record.write(standing.cluster.state, before, standing.kubeconfig)
    assert record.read(standing) == before
    assert json.loads((standing.cluster.state / "record.json").read_text())["format"] == 1


@pytest.mark.parametrize("part", ["audit_policy", "kubeadmConfigPatches"])
def test_another_wording_of_the_same_is_no_difference(standing: Request, tmp_path: Path, part: str) -> None:
    path = standing.cluster.state / "record.json"
    made = json.loads(path.read_text())
    if part == "audit_policy":
        made[part] = "# as it was worded before\n" + made[part].replace(
            "apiVersion: audit.k8s.io/v1\nkind: Policy\n", "kind: Policy\napiVersion: 'audit.k8s.io/v1'\n"
        )
    else:
        made["cluster"][part] = [json.dumps(json.loads(patch), sort_keys=True) for patch in made["cluster"][part]]
    assert json.dumps(made) != json.dumps(json.loads(path.read_text()))
    path.write_text(json.dumps(made))
    assert plan(standing, seen(standing)) == Plan()


def test_another_rule_is_a_difference(standing: Request, tmp_path: Path) -> None:
    (tmp_path / "policy.yaml").write_text(POLICY.read_text().replace("- level: Metadata", "- level: Request"))
    with pytest.raises(Conflict, match=r'audit_policy.rules\[4\].level: "Metadata" -> "Request"'):
        plan(replace(standing, audit_policy=tmp_path / "policy.yaml"), seen(standing))


@pytest.mark.parametrize("content", [b"", b'{"cluster": {"kind": "Clu', b"null", b"\0" * 64, b"\xff\xfe"])
def test_a_damaged_record_is_made_anew(standing: Request, content: bytes) -> None:
    whole = record.read(standing)
    (standing.cluster.state / "record.json").write_bytes(content)
    assert plan(standing, seen(standing)) == Plan(export=True)  # nobody remembers which kubeconfig it was
    made = record.read(standing)
    assert made is not None
    record.write(standing.cluster.state, made, standing.kubeconfig)
    assert record.read(standing) == whole
    assert plan(standing, seen(standing)) == Plan()


@pytest.mark.parametrize("image", ["localhost/slipway-node:v1.36.8-0123456789abcdef", "localhost/slipway-node-packages:v1.34.3-0123456789abcdef"])
def test_a_damaged_record_changes_neither_image_nor_configuration(standing: Request, image: str) -> None:
    wanted = replace(standing, cluster=replace(standing.cluster, image=image))
    (wanted.cluster.state / "cluster.yaml").write_text(json.dumps(config.for_creation(wanted.cluster)))
    (wanted.cluster.state / "record.json").write_text("{")
    assert record.node_image(wanted.cluster.state) == image
    assert plan(wanted, seen(wanted)) == Plan(export=True)


def test_a_record_made_anew_still_tells_another_cluster(standing: Request) -> None:
    (standing.cluster.state / "record.json").write_text("{")
    wanted = replace(standing, cluster=replace(standing.cluster, api_port=17443))
    with pytest.raises(Conflict, match="apiServerPort: 16443 -> 17443"):
        plan(wanted, seen(wanted))


@pytest.mark.parametrize("content", ["{", '{"format": 99}'])
def test_a_cluster_is_removed_without_its_record(standing: Request, content: str) -> None:
    (standing.cluster.state / "record.json").write_text(content)
    absent = replace(standing, state="absent")
    assert plan(absent, observe(absent, None)) == Plan(tear_down=True)


def test_a_newer_record_is_refused(standing: Request) -> None:
    path = standing.cluster.state / "record.json"
    path.write_text(json.dumps({**json.loads(path.read_text()), "format": 99}))
    with pytest.raises(Conflict, match=r"record\.json: this was written by a newer release"):
        observe(standing, None)
