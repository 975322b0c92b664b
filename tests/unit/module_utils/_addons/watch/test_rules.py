# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Saved files are noticed however an editor writes them, and each gets the step that it needs."""

import os
import random
import subprocess

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.watch import rules
from ansible_collections.slipway.platform.plugins.module_utils._addons.watch.files import Files, differing
from ansible_collections.slipway.platform.plugins.module_utils._addons.watch.rules import Need, Project
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.validate import check_text

SCORE = """
apiVersion: score.dev/v1b1
metadata:
  name: shop
  slipway:
    build: {BUILD}
    sync: {SYNC}
    envFile: .env
    writable: {/app/logs: 1Mi}
    migrate: {args: [migrate], files: [db/*.sql]}
containers: {shop: {image: ., files: {/etc/shop.toml: {source: shop.toml}}}}
"""


def score(sync, build=""):
    return SCORE.replace("SYNC", sync).replace("BUILD", build)


def write(folder, files):
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)


def project(root, text, containerfile="FROM base\nCOPY . /app\n", **more):
    own = {"score.yaml": text, "Dockerfile": containerfile, ".env": "A=1", "shop.toml": "", **more}
    write(root / "apps/shop", own)
    write(root, {"inventories/local/hosts.yml": ""})
    return Project([rules.read(root / "apps/shop/score.yaml", True)], [root / "inventories"])


def needs(found, root, names):
    return {name: found.need([root / name])[0] for name in names}


def test_only_what_the_running_program_reads_is_synced(tmp_path):
    found = project(tmp_path, score(".: /app, web/static/: /srv/"), **{".dockerignore": "docs\n.*\nDockerfile"})
    table = {
        Need.NOTHING: "docs/a.md ../other/a.py ../../README.md",
        Need.SYNC: "a.py new/b.py web/static/a.css db/notes.md block.json unlock.py",
        Need.RELEASE: "Dockerfile .dockerignore .env shop.toml db/1.sql requirements-dev.txt uv.lock web/package.json "
        "package-lock.json pnpm-lock.yaml build.gradle.kts pylock.toml",
        Need.DEPLOY: "score.yaml observability/new.rules.yml ../../inventories/local/group_vars/all.yml",
    }
    wanted = {os.path.normpath(f"apps/shop/{name}"): need for need, names in table.items() for name in names.split()}
    assert needs(found, tmp_path, wanted) == wanted
    targets = [found.services[0].target(tmp_path / "apps/shop" / name) for name in ("web/a", "web/static/b/c")]
    assert targets == ["/app/web/a", "/srv/b/c"]


def test_in_a_monorepo_only_what_the_build_copies_counts(tmp_path):
    text = "ARG BASE\nFROM ${BASE}\nCOPY lib /lib\nCOPY tools /tools\nCOPY apps/shop /app\n"
    found = project(tmp_path, score("../../lib: /app/lib", "context: ../.."), text)
    wanted = {"lib/a.js": Need.SYNC, "tools/a": Need.RELEASE, "apps/shop/a": Need.RELEASE, "apps/cart/a": Need.NOTHING}
    assert needs(found, tmp_path, wanted) == wanted
    assert tmp_path in found.folders


@pytest.mark.parametrize("text", ["", "[", "metadata: 1", score("a: 1"), score("[a]"), score(".: /app", "context: 1")])
def test_a_service_with_a_mistake_is_still_watched(tmp_path, text):
    found = project(tmp_path, text)
    assert found.need([tmp_path / "apps/shop/score.yaml"])[0] == Need.DEPLOY
    assert tmp_path / "apps/shop/score.yaml" in Files(found.folders, found.named).look()


@pytest.mark.parametrize(
    ("sync", "said"),
    [
        ("src: app", "is not an absolute path"),
        ("src: /", "is not an absolute path"),
        ("../lib: /app", "is outside the folder of score.yaml"),
        ("/src: /app", "is outside the folder of score.yaml"),
        ("'src/*.py': /app", "name a folder"),
        ("src: /app/logs/", "is a mount"),
        ("src: /tmp", "is a mount"),
        ("src: /proc/a", "is a mount"),
        ("src: /bindings", "is reserved"),
        ("src: null", "a folder of the image"),
    ],
)
def test_the_first_check_refuses_a_wrong_folder(tmp_path, sync, said):
    write(tmp_path, {".env": "", "shop.toml": ""})
    assert check_text(score("src: /app"), "score.yaml", tmp_path)[1] == []
    assert said in "".join(map(str, check_text(score(sync), "score.yaml", tmp_path)[1]))


def in_place(path, text):
    path.write_text(text)


def by_rename(path, text):
    path.with_name(f"{path.name}___jb_tmp___").write_text(text)
    path.with_name(f"{path.name}___jb_tmp___").replace(path)


def as_vim(path, text):
    path.with_name(f".{path.name}.swp").write_text(text)
    if path.exists():
        path.replace(f"{path}~")
    path.write_text(text)


def as_emacs(path, text):
    path.with_name(f"#{path.name}#").write_text(text)
    path.write_text(text)


@pytest.mark.parametrize("seed", range(4))
def test_exactly_the_saved_files_are_noticed(tmp_path, seed):
    chance, folder = random.Random(seed), tmp_path / "shop"
    write(folder, {".gitignore": "*.log\n.env", ".env": "", "a": ""})
    if seed % 2:
        subprocess.run(["git", "init", "--quiet"], cwd=tmp_path, check=True)
    time = [0.0]
    files = Files([folder], [folder / ".env"], Clock(lambda: time[0], lambda _: time.append(time.pop() + 3)))
    states = files.states()
    last = next(states)
    for number in range(1, 7):
        path = folder / chance.choice(["a", ".env", "b c", "new/deep/ü", "new/-x"])
        path.parent.mkdir(parents=True, exist_ok=True)
        if path.exists() and chance.random() < 0.3:
            path.unlink()
        else:
            chance.choice([in_place, by_rename, as_vim, as_emacs])(path, "x" * number)
        write(folder, {"run.log": str(number), ".slipway/local/report": str(number)})
        assert differing(last, last := next(states)) == [path]
