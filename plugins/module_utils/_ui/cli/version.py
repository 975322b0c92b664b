# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Answer ``./slipway --version`` with what a report of a fault needs."""

from __future__ import annotations

import platform
import shutil
from importlib import metadata

from ansible_collections.slipway.platform.plugins.module_utils._base.collection import ROOT
from ansible_collections.slipway.platform.plugins.module_utils._base.own_version import version_of
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import source


def text() -> str:
    """ansible-galaxy records no commit, so only a checkout has one."""
    folder = ROOT.resolve()
    commit = source.head(folder) if (folder / ".git").exists() and shutil.which("git") else ""
    lines = [f"slipway.platform {version_of(folder)}" + (f" (commit {commit})" if commit else "")]
    lines += [f"  collection: {folder}", f"  ansible-core: {_of_ansible()}", f"  Python: {platform.python_version()}"]
    return "\n".join(lines)


def _of_ansible() -> str:
    try:
        return metadata.version("ansible-core")
    except metadata.PackageNotFoundError:
        return "unknown, since this Python does not have it"
