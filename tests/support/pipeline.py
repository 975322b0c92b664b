# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A new project in a git repository, with programs on PATH that record how its pipeline calls them instead of installing or deploying anything."""

from __future__ import annotations

import os
import subprocess
import sys
from dataclasses import dataclass, field
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.task import project
from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache, command
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._images.go import go
from support.tree import CHECKOUT

# Stands for each program in turn. ``python3 -m venv`` creates a folder with the same stand-ins, as the real one does with pip.
STAND_IN = """#!/bin/bash
name=$(basename "$0")
case "$name $*" in
    "python3 -m venv "*) mkdir -p "$3/bin"; for each in pip ansible-galaxy ansible-playbook ansible-inventory; do cp "$0" "$3/bin/$each"; done ;;
    "python3 "*) exec {python} "$@" ;;
    "ansible-inventory "*) echo '{{"aws_account_id": "{account}"}}'; exit ;;
    "sleep "*) /bin/sleep 0.02 ;;
    "ansible-playbook "*)
        [ -z "${{AWS_ROLE_ARN:-}}" ] || name="$(cat "$AWS_WEB_IDENTITY_TOKEN_FILE") for $AWS_ROLE_ARN: $name"
        [ "$1" != slipway.platform.waiting ] || for each; do [[ $each != path=* ]] || cp {folder}/waiting.json "${{each#path=}}"; done
        [ ! -e {folder}/meanwhile ] || . {folder}/meanwhile
        status=$(sed -n 1p {folder}/statuses); sed -i 1d {folder}/statuses ;;
esac
echo "$name $*" >>{folder}/calls
exit "${{status:-0}}"
"""
SHELL_EXECUTOR = {"GCL_FORCE_SHELL_EXECUTOR": "true"}
"""Lets gitlab-ci-local run jobs on this machine instead of in their image."""


@dataclass
class Pipeline:
    """``folder`` has the repository ``shop`` and the stand-ins. Statuses of the next calls of ansible-playbook are taken from ``ends`` in turn, else 0.

    waiting.yml answers with the folder's ``waiting.json``. Each playbook runs the shell commands in its file ``meanwhile``, if there is one.
    """

    folder: Path
    account: str = ""
    environ: dict[str, str] = field(default_factory=dict)

    def __post_init__(self) -> None:
        project({"path": "shop", "service": ""}, False, lambda _: None, Started(self.folder, CHECKOUT, ()))
        programs = self.folder / "bin"
        programs.mkdir()
        for name in ("python3", "sleep"):
            (programs / name).write_text(STAND_IN.format(python=sys.executable, account=self.account, folder=self.folder))
            (programs / name).chmod(0o755)
        (self.folder / "waiting.json").write_text("[]")
        kept = SHELL_EXECUTOR | {name: value for name, value in os.environ.items() if name in ("LANG", "USER")}
        self.environ = {**kept, "PATH": f"{programs}:{os.environ['PATH']}", "HOME": str(self.folder), "SLIPWAY_HOME": str(self.folder / "kept"), **self.environ}
        self.git("init", "--quiet", "--initial-branch=main")
        self.git("add", ".")
        self.commit("first")

    @property
    def repository(self) -> Path:
        return self.folder / "shop"

    @property
    def head(self) -> str:
        return self.git("rev-parse", "HEAD").strip()

    @property
    def commit_tag(self) -> str:
        return f"commit-{self.head[:12]}"

    def git(self, *arguments: str) -> str:
        who = ("-c", "user.name=ada", "-c", "user.email=ada@example.org")
        return subprocess.run(["git", *who, *arguments], cwd=self.repository, env=self.environ, capture_output=True, text=True, check=True).stdout

    def commit(self, message: str) -> None:
        self.git("commit", "--quiet", "--allow-empty", "--message", message)

    def run(self, *argv: str | Path, ends: tuple[int, ...] = ()) -> subprocess.CompletedProcess[str]:
        (self.folder / "statuses").write_text("".join(f"{status}\n" for status in ends))
        (self.folder / "calls").write_text("")
        return subprocess.run(argv, cwd=self.repository, env=self.environ, capture_output=True, text=True, timeout=120, check=False)

    def calls(self, program: str = "") -> list[str]:
        """The recorded calls of a program, with short names for the folder and the commit."""
        found = (self.folder / "calls").read_text().replace(f"{self.folder}/", "").replace(self.head, "HEAD").replace(self.commit_tag, "COMMIT")
        return [line for line in found.splitlines() if program in line.split(" -", 1)[0]]


def _installed(name: str, *argv: str | Path) -> Path:
    """Return a program from the project's cache. The command ``argv`` installs it into the folder that ``{}`` stands for."""
    folder = build_cache.cache_dir() / "pipelines" / argv[-1].replace("/", "-")
    program = folder / name
    if not program.exists():
        folder.mkdir(parents=True, exist_ok=True)
        environ = os.environ | {"GOBIN": str(folder), "PATH": f"{sys.prefix}/bin:{os.environ['PATH']}"}
        subprocess.run([str(each).format(folder) for each in argv], env=environ, capture_output=True, text=True, check=True)
    return program


def gitlab_ci_local() -> Path:
    """The newest release that runs on Debian 12's Node.js."""
    for name in ("npm", "rsync"):
        command.find(name, name)
    return _installed("node_modules/.bin/gitlab-ci-local", "npm", "install", "--no-fund", "--no-audit", "--prefix", "{}", "gitlab-ci-local@4.62.0")


def actionlint() -> Path:
    return _installed("actionlint", go.find(build_cache.cache_dir()).go, "install", "github.com/rhysd/actionlint/cmd/actionlint@v1.7.12")
