# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The place of an environment's secrets, and the one that they have yet to leave."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.vault import settings as vault
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment


def view(environment: Environment) -> dict[str, Any]:
    """Return the option ``store`` of the modules for own secrets."""
    settings = environment.settings
    aws = {"prefix": f"slipway/{environment.name}", "region": settings.aws_region, "profile": settings.aws_profile}
    store = {
        "provider": settings.secrets_provider,
        "waiting_dir": f"{settings.slipway_state_dir}/secrets",
        "kubeconfig": environment.kubeconfig,
        "namespace": environment.namespaces["store"],
        **aws,
        "tags": environment.tags,
    }
    if settings.secrets_provider != "vault":
        return store
    last = environment.results.of("secrets")
    return store | {
        "settings": settings.secrets_vault,
        # Projects have accounts of their own on AWS, but share a Vault.
        "prefix": "/".join(filter(None, ("slipway", settings.slipway_project, environment.name))),
        "former": aws | {"names": list(last.get("names") or ())} if last.get("provider") == "aws" else {},
    }


def mistakes(environment: Environment) -> Iterator[str]:
    settings = environment.settings
    if settings.secrets_provider != "vault" or vault.NAME in settings.unset:
        return
    try:
        vault.read(settings.secrets_vault)
    except InvalidInput as error:
        yield error.message
    if view(environment)["former"] and not settings.aws_region:
        yield "the secrets have yet to move from Secrets Manager to Vault: keep aws_region until site.yml has run"
