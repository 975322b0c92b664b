# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pinned Helm and Kustomize render a team's files."""

from __future__ import annotations

import re
import shutil
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import fetch
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, parts
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed import checkout
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import bundle
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.spec_store import Kept
from support import score, stored
from support.own_manifests import BOARD, chart, check, deployment, pod, put, refusal, render, repository, service, thing, with_annotation
from support.pod_security import violations

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def programs() -> None:
    if not all(map(fetch.answers, ("helm", "kustomize"))):
        pytest.skip("the pinned Helm or Kustomize is not available on this machine")


def test_a_chart_gives_service_worker_job_and_migration() -> None:
    rendered = render({"source": str(BOARD), "variant": "prod"})
    assert list(parts.deployments(rendered.definitions)) == ["board"]
    assert sorted({parts.process_of(each) for each in rendered.definitions}) == ["", "tidy", "worker"]
    assert score.only(rendered, "Job")["spec"]["template"]["spec"]["containers"][0]["args"] == ["prepare"]
    assert rendered.services["board"]["replicas"] == 3
    assert pod(rendered, "board")["containers"][0]["readinessProbe"]["httpGet"] == {"path": "/readyz", "port": 8080}
    assert check({"source": str(BOARD)}).warnings == []


@pytest.mark.parametrize("name", ["score.yaml", "score-kustomize.yaml"])
def test_the_description_gives_the_same_objects_for_prod(tmp_path: Path, name: str, monkeypatch) -> None:
    shutil.copytree(BOARD, tmp_path / "repository" / "deploy")
    repository(tmp_path / "repository")
    text = re.sub("(chart|kustomize): ", r"\1: ../deploy/", (BOARD / name).read_text())
    put(tmp_path / "repository", {"board/score.yaml": text.replace("[values-", "[../deploy/values-")})
    item = {"source": str(tmp_path / "repository" / "board"), "variant": "prod"}
    wanted, description = render(item), checkout.listed([item], tmp_path)[0].description()
    shutil.rmtree(tmp_path / "repository")
    monkeypatch.delattr(fetch, "pinned_or_installed")  # a promotion needs neither Helm nor Kustomize
    assert render(item | {"source": str(Kept(None, tmp_path).unpack(description))}).definitions == wanted.definitions
    assert wanted.services["board"]["replicas"] == 3


@pytest.mark.parametrize("form", ["chart", "kustomize", "files"])
def test_a_stored_service_spec_still_gives_its_deployment(tmp_path: Path, form: str) -> None:
    example = stored.read("own-manifests-1.json")[form]
    opened = bundle.decode(example["content"].encode())
    assert opened.hash == example["hash"]
    item = {"source": str(Kept(None, tmp_path).unpack(opened.description))}
    [unpacked] = checkout.listed([item], tmp_path)
    assert (unpacked.description(), unpacked.differences(opened.description)) == (opened.description, [])
    rendered = render(item)
    now, then = score.only(rendered, "Deployment"), example["deployment"]
    assert (now["spec"]["replicas"], now["spec"]["selector"]) == (2, then["spec"]["selector"])
    assert now["metadata"]["annotations"][labels.WRITTEN_IN] == then["metadata"]["annotations"][labels.WRITTEN_IN]


@pytest.mark.parametrize("action", ["randAlphaNum 20", "now | unixEpoch", ".Release.Namespace | b64enc"])
def test_a_chart_must_give_the_same_objects_twice(tmp_path: Path, action: str) -> None:
    said = refusal(chart(tmp_path, {"web.yaml": with_annotation(action)}))
    assert "chart/templates/web.yaml:1:1: Deployment/shop: differs between two renderings" in said


def test_a_chart_is_an_upgrade_and_sees_no_cluster(tmp_path: Path) -> None:
    item = chart(
        tmp_path,
        {"web.yaml": with_annotation('list .Release.IsUpgrade (lookup "v1" "Secret" "" "") .Release.Namespace')},
    )
    assert score.only(render(item), "Deployment")["metadata"]["annotations"]["note"] == "[true map[] hello]"
    assert [text for text in check(item).warnings if "`lookup` finds nothing" in text]


def test_a_library_chart_in_the_repository_travels_with_the_description(tmp_path: Path) -> None:
    repository(tmp_path / "all")
    item = chart(tmp_path / "all/shop", {"web.yaml": with_annotation('include "common.note" .')})
    needs = "dependencies: [{name: common, version: 1.0.0, repository: 'file://../../common'}]"
    put(tmp_path / "all/shop", {"chart/Chart.yaml": f"{{apiVersion: v2, name: shop, version: 1.0.0, {needs}}}"})
    library = {
        "Chart.yaml": "{apiVersion: v2, name: common, version: 1.0.0, type: library}",
        "templates/_note.tpl": '{{ define "common.note" }}shared{{ end }}',
    }
    put(tmp_path / "all/common", library)
    description = checkout.listed([item], tmp_path)[0].description()
    put(tmp_path / "all/common", {"Chart.yaml": "dependencies: [{name: common, repository: 'file://.'}]"})
    assert "leads in a circle" in refusal(item)
    rendered = render({"source": str(Kept(None, tmp_path).unpack(description))})
    assert score.only(rendered, "Deployment")["metadata"]["annotations"]["note"] == "shared"


def test_the_value_of_an_omitted_secret_never_travels(tmp_path: Path) -> None:
    secret = yaml.safe_dump(thing("Secret", "db", stringData={"a": "HERE"})).replace("HERE", "{{ .Values.password }}")
    item = chart(tmp_path, {"secret.yaml": secret}, "password: open-sesame", omit=["Secret"])
    check(item)
    assert b"sesame" not in b"".join(checkout.listed([item], tmp_path)[0].description().files.values())


def test_an_overlay_may_generate_a_secret_but_have_no_file_in_utf_16(tmp_path: Path) -> None:
    overlay = {"resources": ["all.yaml"], "secretGenerator": [{"name": "db", "envs": ["ignored.env"]}]}
    put(tmp_path, {"k8s/kustomization.yaml": [overlay]})
    web = deployment(container={"envFrom": [{"secretRef": {"name": "db"}}]})
    (tmp_path / "k8s/all.yaml").write_text(yaml.safe_dump_all([web, deployment("shop-worker")]), "utf-16")
    assert "all.yaml:1:1: is not UTF-8 text" in refusal(service(tmp_path, key={"kustomize": "k8s"}))
    (tmp_path / "k8s/all.yaml").write_text(yaml.safe_dump_all([web, deployment("shop-worker")]), "utf-8-sig")
    assert "add Secret/db to `omit`" in refusal(service(tmp_path, key={"kustomize": "k8s"}))
    rendered = render(service(tmp_path, key={"kustomize": "k8s", "omit": ["Secret/db"], "main": "shop"}))
    assert {parts.process_of(each) for each in rendered.definitions} == {"", "worker"}


def test_tests_are_dropped_and_other_hooks_and_definitions_refused(tmp_path: Path) -> None:
    def hook(name: str) -> dict[str, Any]:
        job = thing("Job", name, "batch/v1", spec={"template": deployment()["spec"]["template"]})
        return job | {"metadata": {"name": name, "annotations": {"helm.sh/hook": name}}}

    hooks = [hook(name) for name in ("test", "pre-upgrade", "pre-install", "post-upgrade", "pre-upgrade")]
    hooks[-1]["metadata"]["name"] = "second"
    item = chart(tmp_path, {"hooks.yaml": hooks})
    put(tmp_path, {"chart/crds/a.yaml": [thing("CustomResourceDefinition", "a")]})
    said = refusal(item)
    assert said.startswith("4 problems")
    assert "Job/pre-install" in said
    assert all(text in said for text in ("Job/post-upgrade", "a single migration", "CustomResourceDefinition/a"))


@pytest.mark.parametrize(
    ("action", "expected"),
    [
        ('fail "set a host"', "set a host"),
        ('required "no tag" .Values.tag', "in a file under `values`"),
        ('repeat 2000000000 "a"', "MiB of memory"),
        ('repeat 5000000 "a"', "more than 4 MiB"),
    ],
)
def test_a_failing_or_greedy_chart_is_named(tmp_path: Path, action: str, expected: str) -> None:
    assert expected in refusal(chart(tmp_path, {"web.yaml": with_annotation(action)}))


def helm_test(name: str, weight: str = "0", **container: Any) -> dict[str, Any]:
    """The test of ``helm create``."""
    wget = {"name": "wget", "image": "busybox", "command": ["wget"], "args": ["shop-web:80"], **container}
    test = thing("Pod", name, spec={"containers": [wget], "restartPolicy": "Never"})
    test["metadata"]["annotations"] = {"helm.sh/hook": "test", "helm.sh/hook-weight": weight}
    return test


def with_helm_tests(folder: Path, *objects: dict[str, Any]) -> dict[str, Any]:
    chart(folder, {"tests/all.yaml": list(objects)})
    return service(folder, key={"chart": "chart"}, ours={"smoke": {"helmTests": True}})


def test_helm_tests_become_the_pods_of_the_smoke_test(tmp_path: Path) -> None:
    script = thing("ConfigMap", "script", data={"URL": "shop-web"})
    script["metadata"]["annotations"] = {"helm.sh/hook": "test"}
    web = thing("Service", "shop-web", spec={"selector": {"app": "shop"}, "ports": [{"port": 80, "targetPort": 8080}]})
    tests = helm_test("a", "10"), helm_test("b", "9", envFrom=[{"configMapRef": {"name": "script"}}])
    rendered = render(with_helm_tests(tmp_path, script, web, *tests))
    smoke = rendered.strategies[0]["smoke"]
    assert ([each["title"] for each in smoke["pods"]], smoke["way"]["names"]) == (["Helm test b", "Helm test a"], ["shop", "shop-web"])
    spec = smoke["pods"][0]["template"]["spec"]
    (wget,) = spec["containers"]
    assert (violations(spec), wget["workingDir"]) == ([], "/tmp")
    assert parts.smoke_images(score.only(rendered, "Deployment")) == [wget["image"]]
    assert score.only(rendered, "ConfigMap", wget["envFrom"][0]["configMapRef"]["name"])["data"] == {"URL": "shop-web"}


def test_helm_tests_follow_the_rules_of_all_pods(tmp_path: Path) -> None:
    privileged = helm_test("a", securityContext={"privileged": True})
    assert "Pod/a spec.containers[0].securityContext.privileged" in refusal(with_helm_tests(tmp_path, privileged))
    assert render(service(tmp_path, key={"chart": "chart"})).strategies == []
    assert "has no Helm test" in refusal(with_helm_tests(tmp_path))
