# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""List an environment's secrets, images and key for the first check of ``ship``. Pure functions."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Value


def secrets(environment: Environment, service: str) -> list[Mapping[str, Any]]:
    """Return the secrets that a promotion of one service, or of all, needs."""
    of_services = environment.score["resources"].get("secret", ())
    wanted = [secret for secret in of_services if service in ("", secret["deliver"]["service"])]
    return [*wanted, *environment.settings.slipway_secrets]


def answer(environment: Environment, value: Value) -> dict[str, Any]:
    """``outputs``: the folders that steps write, whose files so need no commit."""
    settings, signer = environment.settings, value("promotion_signer") or {}
    outputs = [settings.slipway_state_dir, environment.gitops.get("path"), settings.slipway_backups.get("path")]
    return {
        "secrets": value("__slipway_values")["report"],
        "images": [image["image"] for image in environment.score["images"]],
        "lock": environment.images_lock,
        "has_signer": bool(signer),
        "key_file": signer.get("key_file", ""),
        "outputs": [path for path in outputs if path],
    }
