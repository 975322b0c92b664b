# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write a kubeconfig for a person: only the environment's cluster, with the namespace of its services."""

from __future__ import annotations

import json
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base import files as _files
from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KUBECONFIG, read_file
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks.kubeconfig import program_of
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.backend import StateBackend

_FILES = ("certificate-authority", "client-certificate", "client-key", "tokenFile")
"""Keys whose paths count from the kubeconfig's folder."""


@dataclass(frozen=True)
class Written:
    path: str
    context: str
    namespace: str
    changed: bool


def write(backend: StateBackend, path: Path, check_mode: bool) -> Written:
    """Raise ``Conflict`` rather than replace a file that has anything else, such as ~/.kube/config."""
    context = f"slipway/{backend.environment}"
    if not backend.kubeconfig.exists():
        raise NotFound(f"there is no kubeconfig to write: the cluster of {backend.environment} does not exist, or {backend.kubeconfig} is missing")
    if path.exists() and not _is_ours(path, context):
        raise Conflict(f"{path} exists, and is not this environment's kubeconfig from an earlier run: name another file with -e path=")
    cluster, user = _current(backend.kubeconfig)
    files: dict[Path, tuple[bytes, int]] = {}
    arguments = (user.get("exec") or {}).get("args") or []
    if arguments[:1] == [str(program_of(backend.kubeconfig))]:  # so that it outlives the cache
        files[program_of(path)] = (program_of(backend.kubeconfig).read_bytes(), 0o700)
        arguments[0] = str(program_of(path))
    config = {
        "apiVersion": "v1",
        "kind": "Config",
        "clusters": [{"name": context, "cluster": cluster}],
        "users": [{"name": context, "user": user}],
        "contexts": [{"name": context, "context": {"cluster": context, "user": context, "namespace": backend.services_namespace}}],
        "current-context": context,
    }
    files[path] = (yaml.safe_dump(json.loads(json.dumps(config, default=str)), sort_keys=False).encode(), 0o600)
    differ = [each for each, (content, mode) in files.items() if not each.exists() or (each.read_bytes(), each.stat().st_mode & 0o777) != (content, mode)]
    for each in () if check_mode else differ:
        (_files.make_state_folder if each.parent == backend.state_dir else _files.make_private_folder)(each.parent)
        _files.write(each, *files[each])
    return Written(str(path), context, backend.services_namespace, bool(differ))


def _read(path: Path) -> Any:
    return _yaml.read_one(read_file(path, KUBECONFIG), str(path), KUBECONFIG)


def _is_ours(path: Path, context: str) -> bool:
    try:
        return all([each["name"] for each in _read(path)[key]] == [context] for key in ("clusters", "users", "contexts"))
    except (OSError, ValueError, LookupError, TypeError):
        return False


def _current(path: Path) -> tuple[dict[str, Any], dict[str, Any]]:
    """Return the cluster and the user of the current context."""

    def named(kind: str, name: str) -> dict[str, Any]:
        found = {each["name"]: each[kind] for each in config[f"{kind}s"]}[name]
        return {key: str(path.parent / value) if key in _FILES else value for key, value in found.items()}

    try:
        config = _read(path)
        context = named("context", config["current-context"])
        return named("cluster", context["cluster"]), named("user", context["user"])
    except (OSError, ValueError, LookupError, TypeError, AttributeError):  # their texts could quote a credential
        raise InvalidInput(f"kubeconfig {path} has no current context with a cluster and a user: choose one with kubectl config use-context") from None
