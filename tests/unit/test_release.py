# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The published archive: its links, the project's address, and the workflow that publishes it."""

from __future__ import annotations

import os
import posixpath
import re
import subprocess
from fnmatch import fnmatch
from functools import cache
from pathlib import PurePosixPath

import pytest
import yaml
from support.tree import CHECKOUT, load_yaml, project_files, relative, script

address = script("address")
GALAXY = load_yaml(CHECKOUT / "galaxy.yml")
JOBS = load_yaml(CHECKOUT / ".github/workflows/release.yml")["jobs"]
CURRENT = address.current()
PLACEHOLDER = "/".join(["https://example.org", "slipway", "platform"])  # in parts, or the script would replace it
ON_GITHUB = address.parse("https://github.com/owner/slipway-fork.git", None)
ON_GITLAB = address.parse("https://git.test/a/b/slipway/", "https://git.test/a/b/slipway/-/blob/main")


@cache
def texts() -> dict[str, str]:
    files = [path for path in project_files() if not relative(path).startswith("tests/")]
    return {relative(path): path.read_text(errors="replace") for path in files}


def is_shipped(path: str) -> bool:
    """ansible-galaxy matches the patterns against each file and each folder above it."""
    names = [path, *map(str, PurePosixPath(path).parents)]
    return not any(fnmatch(name, pattern) for name in names for pattern in GALAXY["build_ignore"])


def test_relative_links_of_the_archive_stay_in_the_archive() -> None:
    link = re.compile(r"(?:\]\(|^\[[^]]+\]: |\b(?:src|srcset|href)=\")(?![a-z]+:)([^)#\s\"]+)", re.MULTILINE)
    pages = [page for page in texts() if page.endswith(".md") and is_shipped(page)]
    prose = {page: re.sub(r"```.*?```|`[^`\n]*`", "", texts()[page], flags=re.DOTALL) for page in pages}
    links = [(page, posixpath.join(posixpath.dirname(page), to)) for page in pages for to in link.findall(prose[page])]
    targets = [(page, posixpath.normpath(path)) for page, path in links]
    assert len(targets) > 500
    dead = [f"{page}: {path}" for page, path in targets if not (is_shipped(path) and (CHECKOUT / path).exists())]
    assert dead == [], f"link to a file that build_ignore excludes as {CURRENT.files}/PATH"


def test_links_to_the_repository_name_files_that_exist() -> None:
    link = re.compile(rf"{re.escape(CURRENT.files)}/(?!issues\b)([\w./-]*\w)")
    links = [(file, path) for file, text in texts().items() for path in link.findall(text)]
    assert len(links) > 50
    assert [f"{file}: {path}" for file, path in links if not (CHECKOUT / path).exists()] == []


def test_no_file_has_another_address_for_the_project() -> None:
    page = re.compile(r"(https?://[\w.:/-]+?)/(docs/[\w/-]+\.md)")
    source = re.compile(r"(?:git clone |collection install .*git\+|- name: )(https://[\w.:/-]*slipway[\w./-]*)")
    others = []
    for file, text in texts().items():
        prefixes = {prefix for prefix, path in page.findall(text) if (CHECKOUT / path).exists()}
        found = (prefixes - {CURRENT.files}) | (set(source.findall(text)) - {CURRENT.repository})
        found |= {PLACEHOLDER} - {CURRENT.repository} if PLACEHOLDER in text else set()
        others += [f"{file}: {each}" for each in found]
    assert others == [], "copy the address from galaxy.yml, or change it with python scripts/address.py"


@pytest.mark.parametrize("new", [ON_GITHUB, ON_GITLAB], ids=["github", "gitlab"])
def test_a_new_address_replaces_the_old_one_everywhere(new) -> None:
    old = CURRENT.repository.removeprefix("https://")
    before = {file: text for file, text in texts().items() if old in text}
    after = {file: address.rewritten(text, CURRENT, new) for file, text in before.items()}
    assert [file for file, text in after.items() if old in text] == []
    galaxy = yaml.safe_load(after["galaxy.yml"])
    assert (galaxy["repository"], galaxy["homepage"]) == (new.repository, new.repository)
    assert (galaxy["documentation"], galaxy["issues"]) == (f"{new.files}/docs", f"{new.repository}/issues")
    assert {file: address.rewritten(text, new, CURRENT) for file, text in after.items()} == before


@pytest.mark.parametrize(
    ("repository", "files", "advice"),
    [
        ("git@github.com:owner/slipway.git", None, "https://HOST/OWNER/NAME"),
        ("https://github.com/owner/platform", None, "must contain 'slipway'"),
        ("https://git.test/slipway", None, "add --files"),
        ("https://git.test/slipway", "blob/main", "https://HOST/PATH"),
    ],
)
def test_an_unusable_address_is_refused(repository: str, files: str | None, advice: str) -> None:
    with pytest.raises(ValueError, match=advice):
        address.parse(repository, files)


@pytest.mark.parametrize(
    ("tag", "repository", "error"),
    [
        (f"v{GALAXY['version']}", CURRENT.repository, ""),
        (f"v{GALAXY['version']}-rc1", CURRENT.repository, "Use the tag"),
        (f"v{GALAXY['version']}", ON_GITHUB.repository, "scripts/address.py"),
    ],
)
def test_the_workflow_needs_the_version_and_the_address_of_galaxy_yml(tag: str, repository: str, error: str) -> None:
    server, _, name = repository.rpartition("/")
    variables = os.environ | {"GITHUB_REF_NAME": tag, "GITHUB_SERVER_URL": server, "GITHUB_REPOSITORY": name}
    command = ["bash", "-ec", JOBS["build"]["steps"][1]["run"]]
    done = subprocess.run(command, cwd=CHECKOUT, env=variables, capture_output=True, text=True, check=False)
    assert done.returncode == (1 if error else 0)
    assert error in done.stdout


def test_only_the_last_step_gets_the_token_and_only_in_its_environment() -> None:
    assert set(JOBS["publish"]["needs"]) == JOBS.keys() - {"publish"}
    last = JOBS["publish"]["steps"][-1]
    assert str(JOBS).count("secrets.") == str(last["env"]).count("secrets.") == 1
    assert last["run"].splitlines()[-1] == "ansible-galaxy collection publish archive/*.tar.gz"
