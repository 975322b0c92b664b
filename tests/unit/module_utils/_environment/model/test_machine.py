# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run asks only for what it uses, and builds for its nodes."""

from __future__ import annotations

import itertools
import json
import platform
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import error_texts
from ansible_collections.slipway.platform.plugins.module_utils._environment.model import architecture, first_check, machine
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.needs import TAKES, Run
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.promotion_settings import PromotionSettings
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results
from support.runs import PlaybookRun

REMOTE = {"cluster_provider": "existing", "registry_provider": "existing", "slipway_environment": "prod"}
SITE = Run(list(TAKES), mounts_backups=True)
MANAGED = {"cluster_provider": "eks", "eks_nodes": "managed"}
ARM_GROUP = {"ami_type": "BOTTLEROCKET_ARM_64"}


def needs(given: dict[str, Any], run: Run, uid: int = 0, **results: Any) -> dict[str, Any]:
    return machine.needs(Settings.read(given.get), Results(results), run, {"HOME": "/home/ada"}, uid)


def test_no_role_of_a_remote_environment_needs_root_or_containers() -> None:
    for run, uid in itertools.product((SITE, *(Run([role]) for role in TAKES)), (0, 1000)):
        needed = needs(REMOTE, run, uid)
        assert not needed["root"]
        assert not needed["programs"].keys() & {"iptables", "podman", "runc"}
        assert (needed["lock"] or "/home/ada/").startswith("/home/ada/") or uid == 0


@pytest.mark.parametrize("embedded", [{"cluster_provider": "kind"}, {"registry_provider": "local"}])
def test_containers_need_root(embedded: dict[str, str]) -> None:
    needed = needs(REMOTE | embedded, SITE)
    assert (needed["root"], "podman" in needed["programs"], needed["lock"]) == (True, True, "/run/slipway/prod.lock")


def test_only_a_job_that_runs_the_steps_of_services_needs_buildah(tmp_path) -> None:
    (tmp_path / "Dockerfile").touch()
    given = REMOTE | {"slipway_services": [{"source": str(tmp_path)}]}
    assert needs(given, SITE)["builds"] == "new_services"
    assert needs(given, SITE, image={})["builds"] == "changed_services"
    divided = ({"image_order_dir": "images"}, {"image_built_dir": "images"})
    jobs = [PlaybookRun("site", **given, **variables).defaults("preflight") for variables in divided]
    for needed in (*jobs, needs(given, Run([role for role in TAKES if role not in ("image", "release")]))):
        assert (needed["builds"], "buildah" in needed["programs"]) == ("servers", False)


@pytest.mark.parametrize(("image", "uid"), list(itertools.product((".", "nginx:1.27"), (0, 1000))))
def test_score_yaml_tells_whether_the_role_image_builds(tmp_path, image: str, uid: int) -> None:
    containers = {"side": {"image": "redis:8"}, "web": {"image": image}}
    (tmp_path / "own.yml").write_text(json.dumps({"containers": containers}))
    given = REMOTE | {"slipway_services": [{"source": str(tmp_path / "own.yml")}]}
    needed = needs(given, Run(["registry", "image", "release"]), uid)
    assert needed["builds"] == ("new_services" if image == "." else "")
    assert (list(needed["programs"]) == ["git"]) == (image != ".")
    assert "mmdebstrap" in needs(given, SITE, uid)["programs"]


def test_nodes_that_may_have_any_architecture_leave_all_unknown() -> None:
    settings = Settings.read((MANAGED | {"eks_nodegroups": [{}, {"ami_type": "CUSTOM"}]}).get)
    assert architecture.of_nodes(Environment(settings, Results({}))) == []
    seen = Environment(settings, Results({}), seen_architectures=("arm64",))
    assert architecture.of_nodes(seen) == ["amd64", "arm64"]


@pytest.mark.parametrize(
    ("playbook", "given", "seen", "running", "is_checked"),
    [
        *(("site", given, ["arm64"], "", True) for given in ({}, {"ansible_check_mode": True})),
        ("site", {"ansible_run_tags": ["release"]}, ["arm64"], "", True),
        ("promote", {}, ["arm64"], "", True),
        ("site", {}, [], "", False),
        ("site", {}, ["arm64"], "a@sha256:1", False),
        ("site", {"ansible_run_tags": ["postgres"]}, ["arm64"], "", False),
        ("promote", {"rollback": True}, ["arm64"], "", False),
    ],
)
def test_a_run_that_brings_ready_images_compares_them_with_known_nodes(playbook, given, seen, running, is_checked):
    learned = {
        "__slipway_score": {"images_by_digest": [{"image": "a@sha256:1", "services": ["shop"]}]},
        "__slipway_returned": {"architectures": seen},
        "release_result": {"services": {"shop": {"image": running}}},
    }
    run = PlaybookRun(playbook, **REMOTE, **learned, **given)
    assert run.reaches("image_fit_info") == is_checked
    assert run.option("results_info", "nodes")


@pytest.mark.parametrize("promoted", [False, True])
@pytest.mark.parametrize("results", [{}, {"registry": {"host": "old", "ca_file": "/old.crt", "auth_file": "/old"}}])
def test_ready_images_are_read_with_the_inventorys_ca_and_login(promoted, results) -> None:
    given = REMOTE | {"registry_host": "own", "registry_ca_file": "/own.crt", "registry_auth_file": "/own.json"}
    environment = Environment(Settings.read(given.get), Results(results), {}, {})
    options = PromotionSettings(environment, given.get).ready_images(promoted)
    assert (options["ca_file"], options["auth_file"]) == ("/own.crt", "/own.json")


@pytest.mark.parametrize(
    ("given", "seen", "from_amd64", "from_arm64"),
    [
        ({"cluster_provider": "kind"}, (), "", ""),
        ({"cluster_provider": "eks"}, (), "", "amd64"),
        ({"cluster_provider": "eks"}, ("arm64",), "", "amd64"),
        (MANAGED | {"eks_nodegroups": [ARM_GROUP]}, (), "arm64", ""),
        (MANAGED | {"eks_nodegroups": [{}]}, (), "", "amd64"),
        (MANAGED | {"eks_nodegroups": [{}, ARM_GROUP]}, (), "", ""),
        (MANAGED | {"eks_nodegroups": [{"launch_template": "own"}]}, ("arm64",), "arm64", ""),
        (REMOTE, (), "", ""),
        (REMOTE, ("arm64",), "arm64", ""),
        (REMOTE, ("amd64", "arm64"), "", ""),
        (REMOTE | {"slipway_architecture": "arm64"}, ("amd64", "arm64"), "arm64", ""),
    ],
)
def test_images_are_built_for_the_nodes(monkeypatch, given, seen, from_amd64, from_arm64) -> None:
    environment = Environment(Settings.read(given.get), Results({}), {}, {}, seen_architectures=seen)
    for name, foreign in (("x86_64", from_amd64), ("aarch64", from_arm64)):
        monkeypatch.setattr(platform, "machine", lambda name=name: name)
        assert architecture.foreign(environment) == foreign
        assert [*architecture.mistakes(environment.settings)] == []


@pytest.mark.parametrize(
    ("given", "seen", "run", "is_mixed"),
    [
        (REMOTE, ("amd64", "arm64"), SITE, True),
        (MANAGED | {"eks_nodegroups": [{}, ARM_GROUP]}, (), SITE, True),
        (REMOTE, ("amd64", "arm64"), Run(needs=["cluster_result"]), False),
        (REMOTE, ("arm64",), SITE, False),
        (REMOTE | {"slipway_architecture": "arm64"}, ("amd64", "arm64"), SITE, False),
        (MANAGED | {"eks_nodegroups": [{}, {"ami_type": "CUSTOM"}]}, (), SITE, False),
        ({"cluster_provider": "eks"}, ("amd64", "arm64"), SITE, False),
    ],
)
def test_a_build_for_mixed_nodes_asks_for_a_choice(given, seen, run, is_mixed) -> None:
    environment = Environment(Settings.read((REMOTE | given).get), Results({}), {}, {}, seen_architectures=seen)
    needed = first_check.options(environment, run, {}.get, {})
    assert needed["mixed_nodes"] == (["amd64", "arm64"] if is_mixed else [])


@pytest.mark.parametrize("given", [{"cluster_provider": "kind"}, MANAGED | {"eks_nodegroups": [{}]}])
def test_an_architecture_that_no_node_can_have_is_a_mistake(monkeypatch, given) -> None:
    monkeypatch.setattr(platform, "machine", lambda: "x86_64")
    settings = Settings.read((given | {"slipway_architecture": "arm64"}).get)
    assert error_texts(architecture.mistakes(settings)) == ["slipway_architecture is arm64, but the nodes are amd64: remove it"]


def test_files_of_a_person_may_begin_with_a_tilde(monkeypatch) -> None:
    monkeypatch.setenv("HOME", "/home/ada")
    names = ("cluster_kubeconfig", "registry_auth_file", "registry_pull_secret_file", "registry_ca_file")
    gateway = {"ingress_provider": "existing", "ingress_gateway": {"ca_file": "~/gateway"}}
    given = REMOTE | gateway | {name: f"~/{name}" for name in names}
    expected = {name: f"/home/ada/{name}" for name in names} | {"ingress_gateway.ca_file": "/home/ada/gateway"}
    assert needs(given, SITE)["files"] == expected
    assert Settings.read({"cluster_kubeconfig": "~nobody-here/a"}.get).cluster_kubeconfig == "~nobody-here/a"
