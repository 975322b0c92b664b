# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A file counts as a change of the shipped commit exactly if a step reads it."""

import random
import subprocess
from functools import partial

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship import commit
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.checkout import listed
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import inputs

SCORE = "metadata: {name: shop}\ncontainers: {web: {image: ., files: {/etc/motd: {source: docs/motd}}}}\n"
INVENTORY = """
services: [{name: notes, source: shop}]  # see notes/todo.txt
values: "{{ project }}/charts/values.yml"
rules: "{{ inventory_dir }}/../../rules"
project: "{{ inventory_dir }}/../.."
tree: {path: gitops/prod}
"""
FILES = {
    ".gitignore": "*.key\n",
    "shop/score.yaml": SCORE,
    "shop/.containerignore": "docs\n",
    "inventories/prod/all.yml": INVENTORY,
}
READ = ["shop/app.py", "shop/docs/motd", "inventories/prod/policy.yml", "inventories/shared.yml", "charts/values.yml"]
READ += ["rules/a b.yml", "ansible.cfg"]
UNREAD = ["README.md", "notes/todo.txt", "charts/README", "inventories/other/all.yml", "gitops/prod/shop.yml"]
UNREAD += ["inventories/prod/prod.key"]


def git(folder, *words):
    settings = ["-c", "user.name=a", "-c", "user.email=a@example.org", "-c", "protocol.file.allow=always"]
    done = subprocess.run(["git", *settings, *words], cwd=folder, check=True, capture_output=True, text=True)
    return done.stdout.strip()


def committed(folder, files):
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    for words in (["init"], ["add", "."], ["commit", "--allow-empty", "-m", str(folder)]):
        git(folder, *words)
    return git(folder, "rev-parse", "HEAD")


def checkout(project, source="shop"):
    services = listed([{"source": source}], project)
    settings = inputs.of_settings(project, [project / "inventories/prod"])
    return commit.Checkout(project, commit.checked_out(project, services), services, settings, [project / "gitops"])


@pytest.mark.parametrize("seed", range(6))
def test_only_the_files_that_steps_read_count(tmp_path, seed):
    chance = random.Random(seed)
    (tmp_path / "inventories/prod").mkdir(parents=True)
    (tmp_path / "inventories/prod/linked.yml").symlink_to("../shared.yml")
    committed(tmp_path, FILES | dict.fromkeys([*READ, *UNREAD, "shop/docs/guide.md"], "one"))
    shipped = checkout(tmp_path)
    assert shipped.changes() == []
    touched = chance.sample([*READ, *UNREAD], 7)
    for name in touched:
        chance.choice([(tmp_path / name).unlink, partial((tmp_path / name).write_text, "two")])()
    (tmp_path / "shop/docs/guide.md").write_text("the build ignores it")
    (tmp_path / "shop/new file.py").touch()
    if chance.random() < 0.5:  # as by a commit or a git switch during a wait
        committed(tmp_path, {})
    expected = {"shop/new file.py", *(name for name in touched if name in READ)}
    # Without a file that score.yaml mounts, it is unknown which ones the description has.
    doubtful = set() if (tmp_path / "shop/docs/motd").exists() else {"shop/docs/guide.md"}
    assert set(shipped.changes()) == expected | doubtful


@pytest.mark.parametrize("source", ["app", "app/shop"])
def test_a_submodule_must_be_at_the_commit_that_the_project_records(tmp_path, source):
    project, app = tmp_path / "project", tmp_path / "app"
    old = committed(app, {"score.yaml": SCORE, "shop/score.yaml": SCORE})
    committed(app, {"shop/app.py": "two"})
    committed(project, {"README": ""})
    git(project, "submodule", "add", str(app), "app")
    committed(project, {})
    assert checkout(project, source).changes() == []
    (project / "app/shop/app.py").write_text("three")
    assert checkout(project, source).changes() == ["app/shop/app.py"]
    git(project / "app", "switch", "--force", "--detach", old)
    assert checkout(project, source).changes() == ["app"]


def test_a_commit_knows_its_tags_and_its_ancestors(tmp_path):
    first = committed(tmp_path / "full", FILES)
    git(tmp_path / "full", "tag", "-a", "-m", "old", "v0.9.0")
    second = committed(tmp_path / "full", {})
    git(tmp_path / "full", "tag", "-a", "-m", "new", "v1.0.0")
    shipped = checkout(tmp_path / "full").commit
    assert (shipped.hash, shipped.tags) == (second, {"v0.9.0": False, "v1.0.0": True})
    assert [shipped.contains(other) for other in (first[:12], second, "f" * 40, "--all")] == [True, True, False, False]
    git(tmp_path, "clone", "--depth=1", f"file://{tmp_path}/full", "shallow")
    assert checkout(tmp_path / "shallow").commit.contains(first) is None


def test_several_repositories_contain_the_history_of_each(tmp_path):
    old = [committed(tmp_path / "project", {"README": ""}), committed(tmp_path / "app", {"score.yaml": SCORE})]
    newest = committed(tmp_path / "app", {"app.py": "two"})
    assert [checkout(tmp_path / "project", "../app").commit.contains(each) for each in (*old, newest)] == [True] * 3
    git(tmp_path / "app", "switch", "--detach", old[1])
    assert checkout(tmp_path / "project", "../app").commit.contains(newest) is False


def test_a_commit_in_another_repository_is_a_new_commit(tmp_path):
    committed(tmp_path / "project", {"README": ""})
    committed(tmp_path / "app", FILES)
    before = checkout(tmp_path / "project", "../app/shop").commit
    head = committed(tmp_path / "app", {})
    after = checkout(tmp_path / "project", "../app/shop").commit
    assert (after.build != before.build, after.heads[tmp_path / "app"]) == (True, head)


def test_a_project_without_git_gets_the_commands(tmp_path):
    with pytest.raises(InvalidInput, match="There, run: git init && git add --all"):
        checkout(tmp_path)
