# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The code that touches private names of Ansible passes its tests with the oldest and the newest ansible-core that Slipway allows. `make lock` pins both."""

from __future__ import annotations

import hashlib
import os
import platform
import re
import shutil
import subprocess
import sys
import sysconfig
import tempfile
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
from ansible_collections.slipway.platform.plugins.module_utils._base import command as _command
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import conda, pins
from support.tree import CHECKOUT

HERE = Path(__file__).parent
CACHE = build_cache.cache_dir() / "programs"
TESTS = (
    "tests/unit/callback/test_compiled_once.py",
    "tests/unit/callback/test_report.py",
    "tests/unit/callback/test_terminal.py",
    "tests/unit/module_utils/_infra/certificates/expiry/test_libraries.py",  # no warning of the newest cryptography
    "tests/unit/plugin_utils/test_keywords.py",
    "tests/unit/plugin_utils/test_numbers.py",
    "tests/unit/plugin_utils/test_shown.py",
    "tests/unit/test_certificates_hosts.py",  # runs a module on hosts, and opens the vault
    "tests/unit/test_private_steps.py",
    "tests/unit/test_reading_verbs.py",  # runs whole playbooks against an API server and a registry
)
# ansible-core itself imports DSA before it loads any plugin. The same warning from any other module still shows.
PLAYBOOK = """
import warnings
warnings.filterwarnings("ignore", "DSA is deprecated", module=r"ansible[.]_internal[.]_ssh[.]")
from ansible.cli.playbook import main
if __name__ == "__main__":
    main()
"""


def version(release: str) -> str:
    return re.findall(r"^ansible-core==(\S+)", (HERE / f"{release}.lock").read_text(), re.MULTILINE)[0]


def newer_python() -> Path:
    def install(folder: Path, log: Path) -> None:
        for package in pins.PYTHON:
            with tempfile.TemporaryDirectory(dir=folder) as work:
                shutil.copytree(conda.unpack(package, Path(work)).parent, folder, symlinks=True, dirs_exist_ok=True, ignore=shutil.ignore_patterns("info"))
        _command.run([str(folder / "bin/python3"), "-I", "-m", "ensurepip"], deadline=300, log=log)

    if platform.machine() != "x86_64":
        pytest.skip(f"no Python is pinned for {platform.machine()}")
    return build_cache.ensure(CACHE, "python", {each.file: each.sha256 for each in pins.PYTHON}, install).path / "bin/python3"


def packages(lock: Path, python: Path) -> Path:
    def install(folder: Path, log: Path) -> None:
        options = ["--require-hashes", "--no-deps", "--no-compile", f"--target={folder}", f"--requirement={lock}"]
        _command.run([str(python), "-m", "pip", "install", *options], deadline=1800, log=log)

    return build_cache.ensure(CACHE, "python-packages", {"lock": hashlib.sha256(lock.read_bytes()).hexdigest(), "python": str(python.resolve())}, install).path


def environment(release: str, folder: Path) -> Path:
    """Return the Python of an environment that has the release in front of the checkout's packages."""
    python = newer_python() if release == "newest" else Path(sys.executable)
    subprocess.run([python, "-m", "venv", "--without-pip", folder], check=True)
    paths = [packages(HERE / f"{release}.lock", python), sysconfig.get_path("purelib")]
    (next(folder.glob("lib/python3.*/site-packages")) / "release.pth").write_text("".join(f"{each}\n" for each in paths))
    (folder / "bin/ansible-playbook").write_text(f"#!{folder}/bin/python{PLAYBOOK}")
    (folder / "bin/ansible-playbook").chmod(0o755)
    return folder / "bin/python"


def test_the_pins_are_the_ends_of_what_is_allowed() -> None:
    assert f'requires_ansible: ">={version("oldest")}"' in (CHECKOUT / "meta/runtime.yml").read_text(), "run make lock"


@pytest.mark.parametrize("release", ["oldest", "newest"])
def test_the_bridge_to_ansible_works(release: str, tmp_path: Path) -> None:
    python = environment(release, tmp_path / "venv")
    told = subprocess.run([python.with_name("ansible-playbook"), "--version"], stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    assert f"[core {version(release)}]" in told.stdout, told.stderr
    command = [str(python), "-m", "pytest", "-q", "--tb=short", "-p", "no:cacheprovider", f"--basetemp={tmp_path}/tests", *TESTS]
    status = subprocess.run(command, cwd=CHECKOUT, env=os.environ | {"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}, check=False).returncode
    assert status == 0, f"tests fail with ansible-core {version(release)}; see their output"
