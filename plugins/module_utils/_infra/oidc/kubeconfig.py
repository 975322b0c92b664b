# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create the kubeconfig for people. It contains no secret: `kubectl oidc-login` opens the login page and keeps the token (github.com/int128/kubelogin)."""

from __future__ import annotations

import base64
import json
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KUBECONFIG, Unreadable, read_file
from ansible_collections.slipway.platform.plugins.module_utils._infra.oidc.provider import Provider


def path_of(kubeconfig: Path) -> Path:
    """Return the path of people's kubeconfig: beside that of the administrator."""
    return kubeconfig.with_name(f"{kubeconfig.name}.login")


def content(kubeconfig: Path, provider: Provider) -> str:
    """Return a kubeconfig for the cluster of the administrator's, in JSON, which is YAML as well."""
    try:
        found = _yaml.read_one(read_file(kubeconfig, KUBECONFIG), str(kubeconfig), KUBECONFIG)
        cluster = found["clusters"][0]
        named = {"name": cluster["name"], "cluster": dict(cluster["cluster"])}
    except (OSError, Unreadable, TypeError, KeyError, IndexError):
        raise InvalidInput(f"kubeconfig: {kubeconfig} names no cluster; set the kubeconfig of an administrator") from None
    name = named["name"]
    document = {
        "apiVersion": "v1",
        "kind": "Config",
        "clusters": [named],
        "users": [{"name": "login", "user": {"exec": _program(provider)}}],
        "contexts": [{"name": name, "context": {"cluster": name, "user": "login"}}],
        "current-context": name,
    }
    return json.dumps(document, indent=2) + "\n"


def _program(provider: Provider) -> dict[str, Any]:
    arguments = ["oidc-login", "get-token", f"--oidc-issuer-url={provider.issuer_url}", f"--oidc-client-id={provider.client_id}"]
    arguments += [f"--oidc-extra-scope={scope}" for scope in provider.scopes]
    if provider.ca:
        arguments.append(f"--certificate-authority-data={base64.b64encode(provider.ca.encode()).decode()}")
    return {
        "apiVersion": "client.authentication.k8s.io/v1",
        "command": "kubectl",
        "args": arguments,
        "interactiveMode": "IfAvailable",
        "installHint": "kubectl oidc-login is missing: install it with `kubectl krew install oidc-login` or `brew install kubelogin`",
    }
