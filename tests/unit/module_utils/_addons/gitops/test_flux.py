# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Flux's objects in a tree. tests/integrations/test_flux.py gives them to a real Flux."""

from __future__ import annotations

import random
import re
import subprocess
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops import declaration as gitops
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops import flux
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.pullers import Puller
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.task import Result, manifest_tree
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import error_texts
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.manifests import render_request
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._infra.helm import declaration as charts
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results
from support.packages import packaged
from support.score import GATEWAY, POSTGRES, REDIS, request
from support.tree import CHECKOUT

MAIL = {"name": "mail", "namespace": "charts", "chart": "mail", "repository": "https://charts.example.org", "version": "1.4.0"}
TREE = {"path": "config", "controller": "flux", "install": True, "repository": "https://git.example.com/config"}
PLANTED = "planted0123456789"


def write(folder: Path, *wanted: dict[str, Any], variables: dict[str, str] | None = None, **more: Any) -> Result:
    services = [{"name": name, "source": str(CHECKOUT / "examples" / name), "variables": variables or {}} for name in ("hello", "herald")]
    definitions = render_request(request(services, bindings=[POSTGRES, REDIS], gateway=GATEWAY, namespace_objects=True)).definitions
    params = {"tree": {"path": str(folder), "controller": "flux", "state_dir": None}, "environment": "stage", "namespace": "hello", "delivered": []}
    return manifest_tree(params | {"definitions": definitions, "others": [], "charts": list(wanted)} | more, False, print, Started(folder, CHECKOUT, ()))


def read(path: Path) -> list[Any]:
    return list(yaml.load_all(path.read_text(), yaml.CSafeLoader))


def build(repository: Path, path: str, patches: Any = ()) -> list[Any]:
    """Return the objects that Flux applies: it adds the patches to the folder's kustomization."""
    (repository / "overlay").mkdir(exist_ok=True)
    (repository / "overlay/kustomization.yaml").write_text(yaml.safe_dump({"resources": [f"../{path}"], "patches": list(patches)}))
    built = subprocess.run([packaged("kustomize"), "build", repository / "overlay"], capture_output=True, check=True)
    return list(yaml.load_all(built.stdout, yaml.CSafeLoader))


@pytest.mark.slow
def test_each_object_has_one_kustomization_and_pods_wait_for_their_own_migration_only(tmp_path: Path) -> None:
    for name in (".git", "apps"):
        (tmp_path / name).mkdir()
    write(tmp_path / "apps")
    todo, owners, after = read(tmp_path / "apps/stage/flux.yaml"), {}, {}
    while todo:
        part = todo.pop()
        after[part["metadata"]["name"]] = [each["name"] for each in part["spec"].get("dependsOn", ())]
        for each in build(tmp_path, part["spec"]["path"], part["spec"].get("patches", ())):
            if each["kind"] == "Kustomization":
                todo.append(each)
            else:
                assert owners.setdefault((each["kind"], each["metadata"]["name"]), part) is part
    assert set(owners) == {(each["kind"], each["metadata"]["name"]) for each in build(tmp_path, "apps/stage")}
    [migrates] = [part["metadata"]["name"] for (kind, _), part in owners.items() if kind == "Job"]
    hello, herald = (owners["Deployment", name]["metadata"]["name"] for name in ("hello", "herald"))
    assert after[hello] == [migrates]
    assert (after[herald], after[after[herald][0]], after["slipway-stage-namespace"]) == ([f"{herald}.first"], ["slipway-stage-namespace"], [])


def test_the_kustomizations_of_earlier_trees_stay_and_prune_nothing() -> None:
    earlier = [each["metadata"]["name"] for each in read(CHECKOUT / "tests/fixtures/tree/earlier-flux.yaml")]
    assert {each["metadata"]["name"]: each["spec"]["prune"] for each in flux.once(Puller("flux", "neighbours", "x", "x"))} == dict.fromkeys(earlier, False)


def test_names_of_kustomizations_are_labels_and_differ() -> None:
    chance, words = random.Random(39), ["a", "first", "parts", "charts", "namespace", "flux", "x" * 20]
    for _ in range(20):
        environment, *services = {"-".join(chance.choices(words, k=chance.randint(1, 3))) for _ in range(6)}
        puller = Puller("flux", environment, "x", "x")
        texts = flux.files(puller, services, True, ()).values()
        parts = [*flux.once(puller), *(each for text in texts for each in yaml.load_all(text, yaml.CSafeLoader))]
        names = [each["metadata"]["name"] for each in parts if "metadata" in each]
        assert len(set(names)) == 5 + 2 * len(services)
        assert all(re.fullmatch(r"[a-z0-9][a-z0-9.-]{0,61}[a-z0-9]", name) and ".-" not in name and "-." not in name for name in names)


@pytest.mark.parametrize(
    ("tree", "spec"),
    [
        ({}, {"url": TREE["repository"], "ref": {"branch": "main"}}),
        ({"repository": "git@example.com:acme/config.git", "revision": "live"}, {"url": "ssh://git@example.com/acme/config.git", "ref": {"branch": "live"}}),
        ({"revision": "refs/tags/v1", "login_files": {"bearerToken": "t"}}, {"ref": {"name": "refs/tags/v1"}, "secretRef": {"name": "slipway-stage"}}),
        ({"revision": "1a" * 20}, {"ref": {"commit": "1a" * 20}}),
    ],
)
def test_the_source_follows_the_inventory(tree: dict[str, Any], spec: dict[str, Any]) -> None:
    source, *_ = flux.once(Puller.of(TREE | tree, "stage", "stage", "hello"))
    assert spec.items() <= source["spec"].items()


def test_charts_keep_their_release_and_hold_back_only_migrations_that_call_them(tmp_path: Path, capsys: Any) -> None:
    write(tmp_path)
    queue = {"name": "queue", "namespace": "tools", "chart": "oci://example.org/charts/queue", "version": "2.0.0"}
    assert write(tmp_path, MAIL, queue).message == "stage: charts"
    source, release = read(tmp_path / "stage/_admin/_charts/tools.queue.yaml")
    assert (source["spec"]["url"], source["spec"]["type"], release["spec"]["chart"]["spec"]["chart"]) == ("oci://example.org/charts", "oci", "queue")
    assert (release["metadata"]["namespace"], release["spec"]["releaseName"]) == ("tools", "queue")
    assert release["metadata"]["annotations"] == {"kustomize.toolkit.fluxcd.io/prune": "disabled"}

    def waiting() -> list[str]:
        parts = read(tmp_path / "stage/_admin/_parts/parts.yaml")
        return [each["metadata"]["name"] for each in parts if {"name": "slipway-stage-charts"} in each["spec"].get("dependsOn", ())]

    assert waiting() == []
    write(tmp_path, MAIL, variables={"MAIL": "mail.charts.svc"})
    assert "kubectl --namespace tools delete helmrelease,helmrepository queue" in capsys.readouterr().out
    assert waiting() == ["slipway-stage.hello.first"]


@pytest.mark.parametrize(
    "chart",
    [
        {"values": {"auth": {"password": f"x{PLANTED}"}}},
        {"values": {"relays": [{"note": PLANTED}]}},
        {"values": {"url": f"smtp://ada:x{PLANTED}@mail"}},
        {"repository": f"https://x{PLANTED}@charts.example.org"},
    ],
)
def test_no_credential_of_a_chart_is_written(tmp_path: Path, chart: dict[str, Any]) -> None:
    with pytest.raises(InvalidInput, match=r"the chart mail has .* in .*`pulled: false`") as refused:
        write(tmp_path, MAIL | chart, encrypted=[PLANTED])
    assert PLANTED not in refused.value.message
    assert not list(tmp_path.iterdir())


def environment(*given: Any, **tree: Any) -> Environment:
    common = {"slipway_environment": "dev", "slipway_namespace": "shop", "slipway_project_dir": "/project"}
    return Environment(Settings.read((common | {"slipway_charts": list(given), "slipway_tree": TREE | tree}).get), Results({}))


def test_only_charts_of_the_team_from_a_repository_are_pulled() -> None:
    given = (MAIL, {"name": "cache", "chart": "charts/cache"}, MAIL | {"name": "own", "pulled": False})

    def pulled(**tree: Any) -> dict[str, bool]:
        return {each["name"]: "pulled" in each for each in charts.wanted(environment(*given, **tree))}

    assert pulled() == {"flux": False, "mail": True, "cache": False, "own": False}
    assert not any(pulled(charts=False).values())
    assert pulled(install=False) == dict.fromkeys(("mail", "cache", "own"), False)
    assert pulled(install=False, charts="yes")["mail"]
    _to_push, *staying = gitops.notes(environment(*given))
    assert staying == ["runs install the chart cache, not Flux, because it is not named by repository and version"]
    assert list(gitops.conflicts(environment(*given))) == []


@pytest.mark.parametrize(
    ("tree", "told"),
    [
        ({"controller": "argocd"}, "also write controller: flux"),
        ({"path": None}, "path: <a clone of the repository>"),
        ({"repository": None}, "needs the repository"),
        ({"repository": "../config"}, "is no address that Flux can read"),
        ({"repository": f"https://ci:{PLANTED}@git.example.com/config"}, "has a login"),
        ({"repository": "git@example.com:config.git"}, "needs a key"),
        ({"repository": "https://gitlab.example.com/shop/config/-/tree/main"}, "write https://gitlab.example.com/shop/config, and"),
        ({"source": "GitRepository/flux-system"}, "write the name alone"),
        ({"login_files": {"password": "file"}}, "write the files for username and password"),
        ({"login_files": {"bearerToken": "file"}, "install": False}, "has no effect"),
    ],
)
def test_mistakes_are_found_in_the_first_check(tree: dict[str, Any], told: str) -> None:
    [mistake] = error_texts(gitops.conflicts(environment(**tree)))
    assert told in mistake
    assert PLANTED not in mistake


@pytest.mark.parametrize("pasted", [PLANTED, f"~{PLANTED}", PLANTED * 40, f"-----BEGIN KEY-----\n{PLANTED}/x\n", f"{PLANTED}\0"])
def test_a_credential_in_place_of_its_file_is_refused_and_not_shown(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, pasted: str) -> None:
    monkeypatch.chdir(tmp_path)
    (tmp_path / "user").write_text("flux")
    found = environment(login_files={"username": "user", "password": pasted})
    [mistake] = error_texts(gitops.conflicts(replace(found, roles=["charts"])))
    assert "login_files.password is no file" in mistake
    assert PLANTED not in mistake
    assert list(gitops.conflicts(replace(found, roles=["release"]))) == []
