# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files come from the repository alone, and only their objects travel in the service's description."""

from __future__ import annotations

import subprocess
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship import commit
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import OWN_FILES
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed import checkout
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import bundle
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.spec_store import Kept
from support import score, stored
from support.own_manifests import check, deployment, pod, put, refusal, render, repository, service, thing


@pytest.fixture
def top(tmp_path: Path) -> Path:
    repository(tmp_path / "repository")
    files = {"deploy/all.yaml": [deployment()], ".gitignore": "private/\n", "private/all.yaml": [deployment()]}
    put(tmp_path / "repository", files)
    put(tmp_path, {"outside/all.yaml": [deployment()]})
    return tmp_path / "repository"


def shop(top: Path, files: Any = "../../deploy", **more: Any) -> dict[str, Any]:
    return service(top / "services" / "shop", key={"files": files, **more})


def test_a_description_renders_without_the_checkout_and_names_a_changed_file(top: Path, tmp_path: Path) -> None:
    put(top, {"services/shop/prod.yaml": [deployment(replicas=5)]})
    item = shop(top, variants={"prod": {"files": "prod.yaml"}})
    [listed] = checkout.listed([item], top)
    arrived = bundle.decode(bundle.Bundle(listed.description(), {}).content).description
    before = [render(item | {"variant": name}).definitions for name in ("", "prod")]
    assert listed.differences(arrived) == []

    put(top, {"deploy/all.yaml": [deployment(replicas=9)]})
    unpacked = {"source": str(Kept(None, top / ".slipway" / "prod").unpack(arrived))}
    assert [render(unpacked | {"variant": name}).definitions for name in ("", "prod")] == before
    assert checkout.listed([unpacked], top)[0].description() == arrived
    assert listed.differences(arrived) == ["../../deploy/all.yaml"]


def test_ship_sees_an_uncommitted_change_outside_the_services_folder(top: Path) -> None:
    services = checkout.listed([shop(top)], top)
    for words in (["add", "--all"], ["-c", "user.name=a", "-c", "user.email=a@example.com", "commit", "-qm", "a"]):
        subprocess.run(["git", "-C", str(top), *words], check=True)
    shipped = commit.Checkout(top, commit.checked_out(top, services), services)
    assert shipped.changes() == []
    put(top, {"deploy/all.yaml": [deployment(replicas=9)]})
    assert shipped.changes() == ["deploy/all.yaml"]


@pytest.mark.parametrize(
    ("path", "expected"),
    [("../../../outside", "leaves the repository"), ("../../private", "git ignores"), ("../../.git", "git ignores")],
)
@pytest.mark.parametrize("way", ["path", "link", "link in the folder"])
def test_nothing_leads_out_of_the_repository(top: Path, path: str, expected: str, way: str) -> None:
    shop(top)
    folder = top / "services" / "shop"
    (folder / "link").symlink_to(path)
    (folder / "k8s").mkdir()
    (folder / "k8s" / "all.yaml").symlink_to(f"../{path}/all.yaml")
    assert expected in refusal(shop(top, {"path": path, "link": "link", "link in the folder": "k8s"}[way]))


def test_without_a_repository_the_services_folder_is_the_limit(tmp_path: Path) -> None:
    put(tmp_path, {"deploy/all.yaml": [deployment()]})
    assert "leaves the folder of score.yaml" in refusal(service(tmp_path / "shop", key={"files": "../deploy"}))


def test_the_size_is_limited(top: Path) -> None:
    put(top, {"deploy/large.yaml": "# a\n" * (OWN_FILES.size // 4 + 1)})
    assert "the manifests exceed" in refusal(shop(top))


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("resources: [github.com/acme/base]", "is no local path"),
        ("resources: ['https://example.invalid/all.yaml']", "is no local path"),
        ("patches: [{Path: other.yaml}]", "patches[0].Path"),
        ("configMapGenerator: [{name: a, files: [a=../../private/all.yaml]}]", "git ignores"),
        ("resources: [../../../outside/all.yaml]", "leaves the repository"),
        ("helmCharts: [{name: a}]", "name the chart under `chart`"),
        ("generators: [plugin.yaml]", "it can run a plugin"),
        ("transformers: [plugin.yaml]", "rendering runs no plugin"),
    ],
)
def test_an_overlay_fetches_nothing_and_runs_nothing(top: Path, text: str, expected: str) -> None:
    put(top / "services" / "shop", {"kustomization.yaml": text, "plugin.yaml": "{apiVersion: acme/v1, kind: Plugin}"})
    assert expected in refusal(service(top / "services" / "shop", key={"kustomize": "."}))


def test_a_chart_has_no_circle(top: Path) -> None:
    put(top, {"chart/Chart.yaml": "name: shop", "chart/files/.keep": ""})
    (top / "chart" / "files" / "again").symlink_to(".")
    assert "too deep" in refusal(service(top / "shop", key={"chart": "../chart"}))


def test_comments_and_omitted_objects_never_travel(top: Path) -> None:
    item = shop(top, omit=["Secret", "Service", "Deployment/db"])
    web = thing("Service", "web", spec={"selector": {"app": "shop"}, "loadBalancerIP": "203.0.113.7"})
    put(top, {"deploy/web.yaml": [web]})
    before = checkout.listed([item], top)[0].description()
    omitted = [thing("Secret", "db", stringData={"password": "xK3vQ9mZ2rT7"}), deployment("db", {"image": "mongo:8"})]
    commented = f"# password: xK3vQ9mZ2rT7\n---\n{yaml.safe_dump(deployment())}"
    put(top, {"deploy/db.yaml": omitted, "deploy/all.yaml": commented})
    check(item)
    assert checkout.listed([item], top)[0].description() == before
    assert b"203.0.113.7" not in b"".join(before.files.values())


def test_stored_objects_of_version_1_still_give_their_deployment(tmp_path: Path) -> None:
    example = stored.read("own-objects-1.json")
    opened = bundle.decode(example["content"].encode())
    item = {"source": str(Kept(None, tmp_path).unpack(opened.description)), "variant": "prod"}
    assert (opened.hash, checkout.listed([item], tmp_path)[0].description()) == (example["hash"], opened.description)
    now, then = score.only(render(item), "Deployment")["spec"], example["deployment"]["spec"]
    assert (now["replicas"], now["selector"]) == (3, then["selector"])
    assert {"name": "PLACE", "value": "hello"} in now["template"]["spec"]["containers"][0]["env"]


def test_a_stored_spec_with_source_files_passes_the_newer_refusals(tmp_path: Path) -> None:
    seed = thing("Job", "seed", "batch/v1", spec={"template": deployment()["spec"]["template"]})
    seed["metadata"]["annotations"] = {"helm.sh/hook": "pre-install"}
    swallowing = yaml.safe_dump(deployment("lost")) + yaml.safe_dump(deployment())
    put(tmp_path, {".slipway-manifests/0/k8s/seed.yaml": [seed], ".slipway-manifests/0/k8s/web.yaml": swallowing})
    item = service(tmp_path)
    assert "Job" not in {each["kind"] for each in render(item).definitions}
    assert "Job/seed: is left out" in str(check(item).warnings)


def test_a_missing_separator_loses_no_object(top: Path) -> None:
    put(top, {"deploy/all.yaml": "".join(map(yaml.safe_dump, [deployment("shop-worker"), deployment()]))})
    assert "write a line --- between them" in refusal(shop(top))


def test_an_empty_value_keeps_its_place(top: Path) -> None:
    container = {"args": ["--prefix", None], "envFrom": [{"configMapRef": {"name": "a"}}], "resources": None}
    put(top, {"deploy/all.yaml": [deployment(container=container), thing("ConfigMap", "a", data={"PREFIX": None})]})
    rendered = render(shop(top))
    assert score.only(rendered, "ConfigMap")["data"] == {"PREFIX": ""}
    assert pod(rendered)["containers"][0]["args"] == ["--prefix", ""]
