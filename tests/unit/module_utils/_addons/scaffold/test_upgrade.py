# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pins of a new project, and the upgrade of one with outdated files."""

from __future__ import annotations

import hashlib
import json
import shutil
import subprocess
import sysconfig
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput
from support import projects
from support.projects import PIN, REPOSITORY, commit, content
from support.tree import CHECKOUT, load_yaml

OTHER = "b2" * 20


@pytest.fixture(autouse=True)
def _own_reservations(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path / "data"))


@pytest.fixture(scope="module")
def installed(tmp_path_factory):
    return projects.install(tmp_path_factory.mktemp("installed"))


@pytest.fixture
def run(installed):
    return lambda folder, collection=installed, **more: projects.run(folder, collection, **more)


def pinned(folder):
    return {each["name"]: each["version"] for each in load_yaml(folder / "requirements.yml")["collections"]}


@pytest.fixture
def shop(run, tmp_path):
    run(tmp_path / "shop", commit=PIN, **REPOSITORY)
    return tmp_path / "shop"


@pytest.fixture
def earlier(shop):
    """A project whose lock has no lines. The team has changed one of its outdated files."""
    lock = [line for line in (shop / "slipway.lock").read_text().splitlines() if not line.startswith("lines ")]
    for path in ("scripts/deliver", ".gitlab-ci.yml", "inventories/iam/dev/trust-github.json", "requirements.txt"):
        projects.edit(shop / path, "\n", "\nbcrypt==0.1\n")
        digest = hashlib.sha256((shop / path).read_bytes()).hexdigest()[:16]
        lock = [f"{path} {digest}" if line.startswith(f"{path} ") else line for line in lock]
    (shop / "slipway.lock").write_text("\n".join(lock))
    projects.edit(shop / ".gitlab-ci.yml", "\n", "\n# ours\n")
    return shop


def test_a_new_project_pins_the_commit_of_the_checkout_and_the_tested_collections(run, tmp_path):
    run(tmp_path / "shop", CHECKOUT)
    head = subprocess.run(["git", "rev-parse", "HEAD"], cwd=CHECKOUT, capture_output=True, text=True, check=False)
    tested = {load_yaml(CHECKOUT / "galaxy.yml")["repository"]: head.stdout.strip() if not head.returncode else "main"}
    for name in load_yaml(CHECKOUT / "galaxy.yml")["dependencies"]:
        manifest = Path(sysconfig.get_path("purelib"), "ansible_collections", *name.split("."), "MANIFEST.json")
        tested[name] = json.loads(manifest.read_text())["collection_info"]["version"]
    assert pinned(tmp_path / "shop") == tested, "correct examples/project/requirements.yml"


def test_an_unknown_commit_gives_a_warning_and_moves_no_pin(run, shop, tmp_path):
    told = []
    run(tmp_path / "other", told=told)
    assert not run(shop, told=told, upgrade=True).changed
    assert sum(line.startswith("warning: ") for line in told) == 2


@pytest.mark.parametrize("given", ["main", "a1b2c3d", "v1", f"{PIN}\n", f'{PIN}"'])
def test_a_version_that_can_move_is_no_pin(run, tmp_path, given):
    with pytest.raises(InvalidInput, match="all 40 digits"):
        run(tmp_path / "shop", commit=given)
    assert not (tmp_path / "shop").exists()


def test_own_changes_stay_while_slipways_text_is_the_same(run, shop):
    (shop / ".gitlab-ci.yml").write_text("mine\n")
    (shop / "inventories/vault/dev-github.json").unlink()
    assert not run(shop, upgrade=True, commit=PIN).changed
    assert run(shop, upgrade=True, commit=OTHER).files == ["requirements.yml", "slipway.lock"]
    assert next(iter(pinned(shop).values())) == OTHER


def test_a_small_project_gets_no_pipeline(run, tmp_path):
    run(tmp_path / "shop", environments="local", commit=PIN)
    assert not run(tmp_path / "shop", upgrade=True, commit=PIN).changed


def test_options_name_another_repository(run, shop):
    commit(shop)
    assert len(run(shop, upgrade=True, commit=PIN, **REPOSITORY | {"repository": "cart"}).files) == 12
    assert "repo:acme@12/cart@34:" in (shop / "inventories/vault/prod-github.json").read_text()


def test_a_lock_without_lines_renews_the_unchanged_files_and_names_the_others(run, installed, earlier, tmp_path):
    commit(earlier)
    shown = projects.upgrade_accepting(earlier, installed, commit=PIN)
    assert [path for path in shown.files if path.endswith(".new")] == [".gitlab-ci.yml.new"]
    assert not [step for step in shown.steps if "put back" in step], "Slipway's old lines are not the team's"
    assert [path for path, text in content(earlier).items() if "bcrypt==0.1" in text] == []
    assert "repo:acme@12/shop@34:" in (earlier / "inventories/iam/dev/trust-github.json").read_text()
    assert not run(earlier, upgrade=True, commit=PIN).changed


def test_without_a_lock_a_changed_file_stays_and_is_named(run, earlier):
    (earlier / "slipway.lock").unlink()
    commit(earlier)
    done = run(earlier, check=True, upgrade=True, commit=PIN)
    assert {"scripts/deliver", ".gitlab-ci.yml", "inventories/iam/dev/trust-github.json"} == set(done.kept)
    assert not set(done.kept) & set(done.files)


@pytest.mark.parametrize("in_git", [True, False])
def test_no_text_is_replaced_that_git_lacks(run, earlier, in_git):
    if in_git:
        commit(earlier)
        subprocess.run(["git", "rm", "--cached", "scripts/deliver"], cwd=earlier, check=True, capture_output=True)
    before = content(earlier)
    with pytest.raises(Conflict, match=r"scripts/deliver.*commit these files first"):
        run(earlier, upgrade=True)
    assert content(earlier) == before


def test_environments_with_other_names_are_named(run, earlier):
    assert not [step for step in run(earlier, check=True, upgrade=True, commit=PIN).steps if "know only" in step]
    (earlier / "inventories/prod").rename(earlier / "inventories/production")
    (earlier / "inventories/iam/qa").mkdir()
    (earlier / "inventories/iam/qa/trust-github.json").write_text("{}")
    [said] = [step for step in run(earlier, check=True, upgrade=True, commit=PIN).steps if "know only" in step]
    assert said.endswith(" for production, qa")


def test_no_file_keeps_main_once_a_trust_policy_names_another_branch(run, shop):
    policy = shop / "inventories/iam/prod/trust-github.json"
    policy.write_text(policy.read_text().replace("heads/main", "heads/trunk"))
    commit(shop)
    assert {".github/workflows/deliver.yml", "inventories/vault/prod-github.json"} < {*run(shop, upgrade=True).files}
    trusting = {path: text for path, text in content(shop).items() if path.endswith(("-github.json", "-gitlab.json"))}
    assert ['trunk"' in text and "main" not in text for text in trusting.values()] == [True] * 12
    assert not run(shop, upgrade=True).changed


@pytest.mark.slow
def test_each_change_of_the_branch_reaches_all_generated_files(run, shop):
    own = shop / "inventories/iam/qa/trust-github.json"
    own.parent.mkdir()
    own.write_text('["repo:a/b:ref:refs/heads/trunk"]')
    before = "main"
    for name, branch in (("dev", "trunk"), ("prod", "release/2.x"), ("stage", "main")):
        policy = shop / f"inventories/iam/{name}/trust-github.json"
        policy.write_text(policy.read_text().replace(f"heads/{before}", f"heads/{branch}"))
        commit(shop)
        steps = run(shop, upgrade=True).steps
        assert any("qa/trust-github.json" in step for step in steps) == (branch != "trunk")
        generated = [text for path, text in content(shop).items() if path.endswith(("hub.json", "lab.json"))]
        assert sum(f'{branch}"' in text for text in generated) == 12 + (branch == "trunk")
        assert f"branches: [{branch}]" in (shop / ".github/workflows/deliver.yml").read_text()
        assert not run(shop, upgrade=True).changed
        before = branch


def test_a_wildcard_is_named_and_never_becomes_the_branch(run, shop):
    policy = shop / "inventories/iam/dev/trust-github.json"
    policy.write_text(policy.read_text().replace("heads/main", "heads/preview/*"))
    done = run(shop, check=True, upgrade=True)
    assert [path for path in done.files if not path.startswith("requirements")] == []
    assert sum("dev/trust-github.json" in step for step in done.steps) == 1


def test_two_new_branches_are_refused(run, shop):
    for name in ("dev", "prod"):
        policy = shop / f"inventories/iam/{name}/trust-github.json"
        policy.write_text(policy.read_text().replace("heads/main", f"heads/{name}"))
    with pytest.raises(InvalidInput, match="name the branches dev and prod"):
        run(shop, check=True, upgrade=True)


@pytest.mark.parametrize(
    ("path", "line"),
    [("requirements.yml", "  - amazon.aws  # for Ada\n"), ("requirements.txt", "PyYAML==5  # for Ada\n")],
)
def test_no_comment_is_lost(run, shop, path, line):
    commit(shop)
    (shop / path).write_text((shop / path).read_text() + line)
    with pytest.raises(Conflict, match=f"{path} can't be upgraded without losing your changes"):
        run(shop, upgrade=True, commit=OTHER)
    assert (shop / path).read_text().endswith(line)


def test_a_checkout_of_slipway_is_not_upgraded(run):
    with pytest.raises(InvalidInput, match="git pull"):
        run(CHECKOUT, check=True, upgrade=True)


def test_deleted_playbooks_and_scenarios_stay_deleted(run, shop):
    shutil.rmtree(shop / "molecule")
    (shop / "promote.yml").unlink()
    assert not run(shop, upgrade=True, commit=PIN).changed


def test_the_scenario_has_its_ports_beside_those_of_local(shop):
    files = ("inventories/local/group_vars/all.yml", "molecule/default/settings.yml")
    ports = [value for file in files for name, value in load_yaml(shop / file).items() if name.endswith("_port")]
    assert set(ports) == set(range(min(ports), min(ports) + 10))


def test_a_project_pins_the_tested_molecule(shop):
    pin = (shop / "requirements-test.txt").read_text().splitlines()[-1]
    assert f"\n{pin} " in (CHECKOUT / "scripts/requirements-dev.lock").read_text(), "correct examples/project"
