# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import itertools
import os
import random
import subprocess
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import ignore, machine, source

DATE = "2026-01-02T03:04:05Z"
EPOCH = 1767323045


def git(path: Path, *arguments: str) -> str:
    who = {f"GIT_{role}_{part}": value for role in ("AUTHOR", "COMMITTER") for part, value in (("NAME", "n"), ("EMAIL", "e@x"), ("DATE", DATE))}
    settings = {"GIT_CONFIG_GLOBAL": "/dev/null", "GIT_CONFIG_SYSTEM": "/dev/null"}
    env = {**os.environ, **who, **settings}
    return subprocess.run(["git", "-C", str(path), *arguments], check=True, capture_output=True, text=True, env=env).stdout.strip()


@pytest.fixture
def service(tmp_path: Path) -> Path:
    repository = tmp_path / "repository"
    folder = repository / "services" / "hello"
    folder.mkdir(parents=True)
    git(repository, "init", "-q", "-b", "main")
    (folder / "app.py").write_text("print(1)\n")
    (folder / "run.sh").write_text("#!/bin/sh\n")
    (folder / "run.sh").chmod(0o700)
    (folder / "link").symlink_to("app.py")
    (folder / ".gitignore").write_text("*.log\n")
    git(repository, "add", ".")
    git(repository, "commit", "-q", "-m", "one")
    return folder


def test_a_link_counts_if_a_pattern_could_pass_through_it(tmp_path: Path) -> None:
    dice, names, counted = random.Random(0), ["a", "b", "ab"], 0
    links = ["a/a", "a/b/ab", "ab", "b/a/b"]
    for name in links:
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).symlink_to("/somewhere")
    (tmp_path / "b/file").write_text("")
    (tmp_path / "b/ab").symlink_to("file")
    found = source.Source(tmp_path, "", 0, False, "", "", (*links, "b/ab"))
    tails = ["/".join(each) for depth in (1, 2, 3) for each in itertools.product(names, repeat=depth)]
    for _ in range(60):
        pattern = "/".join(dice.choices([*names, "*", "**", "a*", "?", "[ab]"], k=dice.randint(1, 3)))
        rules = ignore.parse([pattern])
        reaches = [link for link in links if any(ignore.ignored(rules, f"{link}/{tail}") for tail in tails)]
        assert source.matching(found, pattern) == [*reaches, *["b/ab"] * ignore.ignored(rules, "b/ab")], pattern
        counted += len(reaches)
    assert 40 < counted < 200


def test_a_clean_folder_is_named_by_the_last_commit_that_touched_it(service: Path) -> None:
    first = source.identify(service, "Containerfile")
    assert first.tag == f"sha-{git(service, 'rev-parse', 'HEAD')[:12]}"
    assert (first.epoch, first.dirty) == (EPOCH, False)
    (service.parent / "other.txt").write_text("x")
    git(service.parent, "add", ".")
    git(service.parent, "commit", "-q", "-m", "elsewhere")
    assert source.identify(service, "Containerfile") == first
    (service / "app.py").write_text("print(2)\n")
    git(service, "commit", "-q", "-am", "here")
    second = source.identify(service, "Containerfile")
    assert second.tag != first.tag
    assert second.content != first.content


@pytest.mark.parametrize("change", ["edit", "add", "delete", "mode"])
def test_a_folder_that_differs_from_its_commit_is_named_by_content(service: Path, change: str) -> None:
    clean = source.identify(service, "Containerfile")
    if change == "edit":
        (service / "app.py").write_text("print(3)\n")
    elif change == "add":
        (service / "new.py").write_text("")
    elif change == "delete":
        (service / "app.py").unlink()
        (service / "link").unlink()
    else:
        (service / "app.py").chmod(0o755)
    dirty = source.identify(service, "Containerfile")
    assert dirty.dirty
    assert dirty.tag == f"dirty-{dirty.content[:12]}"
    assert dirty.content != clean.content
    assert dirty.epoch == clean.epoch


def test_what_git_ignores_changes_nothing(service: Path) -> None:
    clean = source.identify(service, "Containerfile")
    (service / "debug.log").write_text("noise")
    assert source.identify(service, "Containerfile") == clean


def test_what_the_containerignore_leaves_out_changes_nothing(service: Path, tmp_path: Path) -> None:
    (service / "Containerfile").write_text("FROM scratch\n")
    (service / ".containerignore").write_text("*\n!app.py\n")
    git(service, "add", ".")
    git(service, "commit", "-q", "-m", "two")
    clean = source.identify(service, "Containerfile")
    assert clean.files == ("Containerfile", "app.py")
    (service / "README.md").write_text("words")
    assert source.identify(service, "Containerfile") == clean
    git(service, "add", ".")
    git(service, "commit", "-q", "-m", "three")
    assert source.identify(service, "Containerfile") == clean
    (service / "Containerfile").write_text("FROM scratch\nCOPY app.py /\n")
    assert source.identify(service, "Containerfile").dirty
    source.copy(clean, tmp_path / "copy")
    assert sorted(p.name for p in (tmp_path / "copy").iterdir()) == ["Containerfile", "app.py"]


def test_the_copy_is_the_same_whatever_the_checkout_was_like(service: Path, tmp_path: Path) -> None:
    (service / "app.py").chmod(0o600)
    (service / "debug.log").write_text("noise")
    source.copy(source.identify(service, "Containerfile"), tmp_path / "copy")
    copied = tmp_path / "copy"
    assert sorted(p.name for p in copied.iterdir()) == [".gitignore", "app.py", "link", "run.sh"]
    assert (copied / "app.py").stat().st_mode & 0o777 == 0o644
    assert (copied / "run.sh").stat().st_mode & 0o777 == 0o755
    assert (copied / "link").readlink() == Path("app.py")
    assert {int(p.lstat().st_mtime) for p in (copied, *copied.iterdir())} == {EPOCH}


def test_a_folder_that_is_not_there_is_refused(tmp_path: Path) -> None:
    with pytest.raises(InvalidInput, match="is not a folder"):
        source.identify(tmp_path / "none", "Containerfile")


@pytest.mark.parametrize("state", ["no repository", "no commit", "not added", "ignored around it"])
def test_a_folder_that_was_never_committed_is_named_by_content(service: Path, tmp_path: Path, state: str) -> None:
    folder = tmp_path / "plain" if state in ("no repository", "no commit") else service.parent / "shop"
    folder.mkdir()
    if state == "no commit":
        git(folder, "init", "-q")
    if state == "ignored around it":
        (service.parent / ".gitignore").write_text("shop\n")
    (folder / "Containerfile").write_text("FROM scratch\n")
    (folder / ".gitignore").write_text("*.log\n")
    (folder / "a.log").write_text("noise")
    first = source.identify(folder, "Containerfile")
    assert first.files == (".gitignore", "Containerfile")
    assert (first.tag, first.revision, first.epoch) == (f"dirty-{first.content[:12]}", "", 315532800)
    (folder / "a.log").write_text("more noise")
    assert source.identify(folder, "Containerfile") == first
    (folder / "Containerfile").write_text("FROM scratch\nUSER 1\n")
    assert source.identify(folder, "Containerfile").tag != first.tag


@pytest.fixture
def theme(service: Path, tmp_path: Path) -> Path:
    """A submodule of the service."""
    library = tmp_path / "library"
    library.mkdir()
    git(library, "init", "-q", "-b", "main")
    for name in ("theme.css", "README.md"):
        (library / name).write_text("a")
    git(library, "add", ".")
    git(library, "commit", "-q", "-m", "one")
    git(service, "-c", "protocol.file.allow=always", "submodule", "--quiet", "add", str(library), "theme")
    git(service, "commit", "-q", "-m", "theme")
    return service / "theme"


def test_the_files_of_a_submodule_are_files_like_others(service: Path, theme: Path, tmp_path: Path) -> None:
    clean = source.identify(service, "Containerfile")
    assert clean.tag == f"sha-{git(service, 'rev-parse', 'HEAD')[:12]}"
    assert {"theme/theme.css", "theme/README.md"} < set(clean.files)
    source.copy(clean, tmp_path / "copy")
    assert (tmp_path / "copy/theme/theme.css").read_text() == "a"
    assert not (tmp_path / "copy/theme/.git").exists()
    (service / ".containerignore").write_text("theme/*.md\n")
    git(service, "add", ".")
    git(service, "commit", "-q", "-m", "ignore")
    (theme / "README.md").write_text("b")
    assert not source.identify(service, "Containerfile").dirty
    (theme / "theme.css").write_text("b")
    changed = source.identify(service, "Containerfile")
    assert changed.dirty
    git(theme, "commit", "-q", "-am", "two")
    assert source.identify(service, "Containerfile").tag == changed.tag


def test_a_submodule_without_its_files_is_refused_unless_it_is_left_out(service: Path, theme: Path) -> None:
    git(service, "submodule", "--quiet", "deinit", "--force", "theme")
    with pytest.raises(InvalidInput, match="theme has no files; get them first: git submodule update --init --recursive"):
        source.identify(service, "Containerfile")
    (service / ".containerignore").write_text("theme\n")
    assert "theme" not in source.identify(service, "Containerfile").files


def test_the_files_of_a_nested_clone_are_files_like_others(service: Path, theme: Path) -> None:
    git(service, "clone", "-q", str(theme), "nested/clone")
    found = source.identify(service, "Containerfile")
    assert found.dirty
    assert {"nested/clone/theme.css", "theme/theme.css"} < set(found.files)


def test_a_dockerfile_takes_the_place_of_a_containerfile(tmp_path: Path) -> None:
    assert source.containerfile(tmp_path) == "Containerfile"
    (tmp_path / "Dockerfile").touch()
    assert source.containerfile(tmp_path) == "Dockerfile"
    assert source.containerfile(tmp_path, "other") == "other"
    (tmp_path / "Containerfile").touch()
    assert source.containerfile(tmp_path) == "Containerfile"


@pytest.mark.parametrize(
    ("remote", "expected"),
    [
        ("https://user:planted-secret@git.example.org/a/b.git", "https://git.example.org/a/b.git"),
        ("ssh://git@git.example.org:22/a/b", "ssh://git.example.org:22/a/b"),
        ("git@git.example.org:a/b.git", "git@git.example.org:a/b.git"),
        ("/srv/git/b", ""),
        ("", ""),
    ],
)
def test_the_origin_is_named_without_credentials(service: Path, remote: str, expected: str) -> None:
    if remote:
        git(service, "remote", "add", "origin", remote)
    assert source.identify(service, "Containerfile").url == expected


def test_only_ways_to_reach_an_index_get_into_a_build() -> None:
    listing = """\
:env:.cert='/etc/own/ca.pem'
:env:.find-links='/opt/wheels https://wheels.example.org/'
global.index-url='https://user:planted@index.example.org/simple'
global.extra-index-url='https://a.example.org\\nhttps://b.example.org'
install.no-deps='true'
user.target='/home/somebody'
global.default-timeout='180'
"""
    assert machine.pip_conf(listing) == (
        "[global]\n"
        f"cert = {machine.BUNDLE_INSIDE}\n"
        "timeout = 180\n"
        "disable-pip-version-check = true\n"
        "extra-index-url = https://a.example.org\n    https://b.example.org\n"
        "find-links = https://wheels.example.org/\n"
        "index-url = https://user:planted@index.example.org/simple\n"
    )


def test_without_settings_only_the_certificates_are_named() -> None:
    assert machine.pip_conf("").splitlines() == ["[global]", f"cert = {machine.BUNDLE_INSIDE}", "disable-pip-version-check = true"]


def test_the_bundle_is_the_one_that_the_machine_names(tmp_path: Path) -> None:
    bundle = tmp_path / "ca.pem"
    bundle.write_text("")
    assert machine.bundle({"SSL_CERT_FILE": str(tmp_path / "none"), "PIP_CERT": str(bundle)}) == bundle
