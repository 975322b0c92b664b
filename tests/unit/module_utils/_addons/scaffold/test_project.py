# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A new project, written by the core: its content, its names, and the files that were there before."""

from __future__ import annotations

import re
import shutil
import socket
import subprocess
from pathlib import Path

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold import reservation
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.files import DOCUMENTATION
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.task import Result, project
from ansible_collections.slipway.platform.plugins.module_utils._base import documented
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from support.tree import CHECKOUT, load_yaml


@pytest.fixture(autouse=True)
def _own_reservations(tmp_path_factory: pytest.TempPathFactory, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path_factory.mktemp("data")))


def write(
    folder: Path,
    path: str,
    service: str = "",
    check_mode: bool = False,
    told: list[str] | None = None,
    **more,
) -> Result:
    params = {**dict.fromkeys(documented.options("project"), ""), "path": path, "service": service, **more}
    return project(params, check_mode, (told if told is not None else []).append, Started(folder, CHECKOUT, ()))


def content(folder: Path) -> dict[str, str]:
    return {
        path.relative_to(folder).as_posix(): f"-> {path.readlink()}" if path.is_symlink() else path.read_text()
        for path in folder.rglob("*")
        if path.is_symlink() or path.is_file()
    }


def test_nothing_of_the_sample_or_the_checkout_is_left(tmp_path: Path) -> None:
    write(tmp_path, "shop")
    found = content(tmp_path / "shop")
    text = "\n".join(f"{path}\n{each}" for path, each in found.items()).replace(DOCUMENTATION, "")
    assert re.findall(r"\bhello\b|herald|examples?/|\bdocs/|collections_path =|fixtures", text) == []
    assert load_yaml(CHECKOUT / "galaxy.yml")["documentation"] == DOCUMENTATION
    for link in re.findall(rf"{re.escape(DOCUMENTATION)}/([\w./-]+\w)", "\n".join(found.values())):
        assert (CHECKOUT / "docs" / link).exists(), f"a new project names {link}, which is no page"


def test_the_next_steps_begin_a_repository_only_where_none_is(tmp_path: Path) -> None:
    def git_steps(name: str) -> list[str]:
        told: list[str] = []
        write(tmp_path, name, told=told, environments="local")
        return [line.strip() for line in told if line.startswith("  git ")]

    [command] = git_steps("shop")
    as_someone = command.replace("git ", "git -c user.name=n -c user.email=n@example.com ")
    subprocess.run(as_someone, shell=True, cwd=tmp_path / "shop", check=True, capture_output=True)
    assert git_steps("shop/inner") == []


def test_a_small_project_grows_into_a_whole_one(tmp_path: Path) -> None:
    told: list[str] = []
    write(tmp_path, "whole", "shop", owner="acme", repository="shop")
    write(tmp_path, "small", "shop", told=told, environments="local")
    assert told[0].endswith("small has a new project: the service shop, and the environment local")
    assert sorted(path.name for path in (tmp_path / "small/inventories").iterdir()) == ["local", "none.yml"]
    assert not re.search(r"\.github|scripts/|`dev`", str(content(tmp_path / "small")))
    services = load_yaml(tmp_path / "small/inventories/local/group_vars/all.yml")["slipway_services"]
    more = {"environments": "aws", "services": services, "owner": "acme", "repository": "shop"}
    assert write(tmp_path, "small", "shop", check_mode=True, **more) == write(tmp_path, "small", "shop", **more)
    small, whole = content(tmp_path / "small"), content(tmp_path / "whole")
    differing = {path for path in {*small, *whole} if small.get(path) != whole.get(path)}
    assert differing == {"README.md", "inventories/local/group_vars/all.yml", "molecule/default/settings.yml"}
    (tmp_path / "small/.gitlab-ci.yml").unlink()
    assert not write(tmp_path, "small", "shop", **more).changed


def test_later_environments_get_the_services_of_local_without_its_settings(tmp_path: Path) -> None:
    write(tmp_path, "shop", environments="local")
    services = [
        {"name": "api", "source": f"{tmp_path}/shop/my apps/api", "replicas": 2, "variables": {"DEBUG": "1"}},
        {"source": "on", "replicas": 1},
    ]
    write(tmp_path, "shop", environments="aws", services=services)
    found = load_yaml(tmp_path / "shop/inventories/prod/group_vars/all.yml")["slipway_services"]
    assert found == [{"name": "api", "source": "my apps/api", "replicas": 3}, {"source": "on", "replicas": 1}]


def test_later_environments_do_not_mix_with_the_users_own(tmp_path: Path) -> None:
    write(tmp_path, "shop", environments="local")
    (tmp_path / "shop/inventories/dev").mkdir()
    (tmp_path / "shop/inventories/dev/hosts.ini").touch()
    before = content(tmp_path)
    with pytest.raises(Conflict, match="inventories/dev is an environment"):
        write(tmp_path, "shop", environments="aws", services=[{"source": "shop"}])
    assert content(tmp_path) == before


def test_each_environment_has_the_service_and_the_settings_of_the_collections_own(tmp_path: Path) -> None:
    write(tmp_path, "shop")
    for name, replicas in {"local": 2, "dev": 1, "stage": 2, "prod": 3}.items():
        settings, own = (load_yaml(folder / f"inventories/{name}/group_vars/all.yml") for folder in (tmp_path / "shop", CHECKOUT))
        fixed = {"autoscaling": False} if name == "local" else {}
        assert settings["slipway_services"] == [{"name": "shop", "source": "services/shop", "replicas": replicas, **fixed}]
        assert settings.keys() == own.keys()
        assert (tmp_path / "shop" / name).resolve() == tmp_path / "shop/inventories" / name, "-i takes the short name"
    assert (tmp_path / "shop/inventories/dev/group_vars/nonprod.yml").resolve() == tmp_path / "shop/inventories/nonprod.yml"


def test_projects_that_never_ran_share_no_name_and_no_port(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def made(path: str) -> set[object]:
        write(tmp_path, path)
        settings = load_yaml(tmp_path / path / "inventories/local/group_vars/all.yml")
        assert f"shop.localhost:{settings['ingress_https_port']}/" in (tmp_path / path / "README.md").read_text()
        return {value for name, value in settings.items() if name.endswith(("_port", "_project"))}

    monkeypatch.setattr(reservation, "_candidates", lambda folder: iter(reservation.BLOCKS))
    with socket.socket() as busy:
        taken = reservation.choose(tmp_path, reserve=False) + 3
        busy.bind(("127.0.0.1", taken))
        first, second = made("a/shop"), made("b/shop")
        assert len(first | second | {taken}) == 13
        shutil.rmtree(tmp_path / "a")
        assert made("c/shop") == first


def test_python_packages_have_the_tested_versions(tmp_path: Path) -> None:
    write(tmp_path, "shop")
    lines = (tmp_path / "shop/requirements.txt").read_text().splitlines()[1:]
    lock = (CHECKOUT / "requirements.lock").read_text()
    assert len(lines) == len(re.findall(r"^\w", lock, re.MULTILINE)), "also the packages that others need"
    assert [line for line in lines if f"{line.lower()} \\\n" not in lock.lower()] == []


def test_a_second_run_changes_nothing_and_what_was_deleted_stays_deleted(tmp_path: Path) -> None:
    told: list[str] = []
    assert write(tmp_path, "shop").changed
    (tmp_path / "shop/.gitlab-ci.yml").unlink()
    (tmp_path / "shop/README.md").write_text("mine\n")
    before = content(tmp_path / "shop")
    assert not write(tmp_path, "shop", told=told).changed
    assert content(tmp_path / "shop") == before
    assert "already has a project" in told[0]


def test_files_that_were_there_are_kept_and_named(tmp_path: Path) -> None:
    (tmp_path / "shop").mkdir()
    (tmp_path / "shop/README.md").write_text("mine\n")
    (tmp_path / "shop/prod").symlink_to("nowhere")
    told: list[str] = []
    result = write(tmp_path, "shop", told=told)
    assert sorted(result.kept) == ["README.md", "prod"]
    assert any("kept as they were" in line and "README.md" in line for line in told)
    assert (tmp_path / "shop/README.md").read_text() == "mine\n"
    assert str((tmp_path / "shop/prod").readlink()) == "nowhere"


def test_an_interrupted_run_is_completed_by_the_next(tmp_path: Path) -> None:
    write(tmp_path, "shop")
    whole = content(tmp_path / "shop")
    for name in ("ansible.cfg", ".gitignore", "inventories/none.yml"):  # written last
        (tmp_path / "shop" / name).unlink()
    assert sorted(write(tmp_path, "shop").files) == [".gitignore", "ansible.cfg", "inventories/none.yml"]
    assert content(tmp_path / "shop") == whole


def test_check_mode_names_the_same_files_and_writes_none(tmp_path: Path) -> None:
    planned = write(tmp_path, "shop", check_mode=True)
    assert list(tmp_path.iterdir()) == []
    done = write(tmp_path, "shop")
    assert (planned.files, planned.diff) == (done.files, done.diff)
    assert {each["after_header"] for each in done.diff} == content(tmp_path / "shop").keys()


@pytest.mark.parametrize(
    ("path", "service", "instead"),
    [
        ("My Shop", "", "my-shop"),
        ("2048", "", "my-2048"),
        ("postgres", "", "my-postgres"),
        ("observe", "", "my-observe"),
        ("läden", "", "l-den"),
        ("店", "", "my-service"),
        ("x" * 60, "", "x" * 40),
        ("shop", "kube-system", "my-kube-system"),
        ("shop", "no", "my-no"),
        ("shop", "Shop", "shop"),
        ("shop", "a\nb", "a-b"),
    ],
)
def test_a_name_that_can_not_be_is_told_with_one_that_can(tmp_path: Path, path: str, service: str, instead: str) -> None:
    with pytest.raises(InvalidInput, match=rf"can't be the name of a service.* -e service={instead}\Z"):
        write(tmp_path, path, service)
    assert list(tmp_path.iterdir()) == []
    assert write(tmp_path, path, instead).changed


def test_a_file_in_the_way_is_named_before_anything_is_written(tmp_path: Path) -> None:
    (tmp_path / "shop").mkdir()
    (tmp_path / "shop/services").touch()
    with pytest.raises(InvalidInput, match="shop/services is a file"):
        write(tmp_path, "shop")
    assert [path.name for path in (tmp_path / "shop").iterdir()] == ["services"]
    with pytest.raises(InvalidInput, match="services is a file"):
        write(tmp_path / "shop", "services")
    with pytest.raises(InvalidInput, match="name the folder"):
        write(tmp_path, "")


def test_pipelines_are_yaml_and_call_the_same_script(tmp_path: Path) -> None:
    write(tmp_path, "shop")
    jobs = yaml.safe_load((tmp_path / "shop/.gitlab-ci.yml").read_text())
    workflow = yaml.safe_load((tmp_path / "shop/.github/workflows/deliver.yml").read_text())
    for name in ("order", "build", "dev", "stage", "prod"):
        gitlab = jobs[name]["script"]
        [github] = [step["run"] for step in workflow["jobs"][name]["steps"] if "run" in step]
        assert gitlab == github
        assert gitlab.startswith(f"scripts/deliver {name if name in ('stage', 'prod') else 'dev'}")
    assert (tmp_path / "shop/scripts/deliver").stat().st_mode & 0o111 == 0o111
