# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fill the caches of a guest, which can download nothing: run the quick start on this machine, and remove it."""

from __future__ import annotations

import os
import shutil
import subprocess
from unittest.mock import patch

from ansible_collections.slipway.platform.plugins.module_utils._images.go import toolchain
from support.guest import debian
from support.shell import NOT_OF_USERS, with_own_home

# Apart from the machine's own, which may hold many gigabytes for other suites.
CACHE_HOME = debian.CACHE / "warm/cache"
DATA_HOME = debian.CACHE / "warm/data"
HOMES = {"XDG_CACHE_HOME": str(CACHE_HOME), "XDG_DATA_HOME": str(DATA_HOME)}


def fill(clone, home):
    """Leave programs and node image in the folders above, and the samples' images in the clone's registry."""
    with patch.dict(os.environ, PATH=""):  # the guest has no Go of its own
        toolchain.locate(CACHE_HOME / "slipway")
    try:
        _play(clone, home, "site.yml", "-e", "kind_node_image=packages")
    finally:
        remove(clone, home)


def remove(clone, home):
    _play(clone, home, "playbooks/teardown.yml", "-e", "save=false")
    for backups in (DATA_HOME / "slipway-backups", clone / ".slipway-backups"):  # the guest begins without any
        shutil.rmtree(backups, ignore_errors=True)


def _play(clone, home, *arguments):
    inherited = {name: value for name, value in os.environ.items() if not name.startswith(NOT_OF_USERS)}
    environ = inherited | with_own_home(home) | HOMES
    argv = ["ansible-playbook", "-i", "local", *arguments]
    done = subprocess.run(argv, cwd=clone, env=environ, input="", capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
