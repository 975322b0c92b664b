# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``cluster_access``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._infra.oidc.permissions import ROLES
from ansible_collections.slipway.platform.plugins.module_utils._infra.oidc.provider import OPTIONS as PROVIDER
from ansible_collections.slipway.platform.plugins.module_utils._infra.oidc.provider import PREFIX

_ACCESS = {
    "group": {"type": "str", "required": True},
    "role": {"type": "str", "required": True, "choices": list(ROLES)},
    "namespaces": {"type": "list", "elements": "str", "default": []},
}
OPTIONS: dict[str, Any] = {
    "kubeconfig": {"type": "path", "required": True},
    "login": {"type": "dict", "options": PROVIDER},
    "prefix": {"type": "str", "default": PREFIX},
    "access": {"type": "list", "elements": "dict", "options": _ACCESS, "default": []},
    "namespaces": {"type": "list", "elements": "str", "default": []},
}
