# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reach the environment that has the data, by its own inventory and with the caller's own rights there."""

from __future__ import annotations

import os
import sys
from collections.abc import Collection
from dataclasses import replace
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupContext
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.session import OWN_KUBECONFIG, EnvironmentSession, inventories


def reach(name: str, project_dir: Path, target: BackupContext, roles: Collection[str]) -> BackupContext:
    """Return the environment with the results of these roles, and without its store."""
    known = inventories(project_dir)
    if name not in known:
        raise InvalidInput(f"{project_dir / 'inventories'} has no environment {name!r}; {did_you_mean(name, known)}")
    os.environ.pop(OWN_KUBECONFIG, None)  # it leads to the target
    place = EnvironmentSession(project_dir, os.path.abspath(sys.argv[0]), known[name], None, target.progress)  # noqa: PTH100 - a link into a Python environment must stay one
    home = place.note.state_backend
    if home["environment"] == target.environment:
        raise InvalidInput(f"the inventory {known[name]} describes {target.environment}, too: an environment can't be its own source")
    kubeconfig = place.kubeconfig
    results = {role: place.result(role, fresh=not at) for at, role in enumerate(sorted(roles))}
    if not any(results.values()):
        raise NotFound(f"{name} has no data yet: no run of site.yml has provisioned it")
    params = {**target.params, "kubeconfig": str(kubeconfig), "region": home["aws"]["region"], "profile": home["aws"]["profile"]}
    return replace(target, environment=home["environment"], kubeconfig=kubeconfig, results=results, store=None, params=params)
