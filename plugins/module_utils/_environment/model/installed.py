# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Python packages and collections that a run needs. ansible-galaxy installs no package, and pip no collection."""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._environment.model.needs import Run
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings

_COLLECTION = "ansible_collections."


def needed(settings: Settings, run: Run) -> dict[str, str]:
    """Return the name under which each is installed, by the name under which it is imported."""
    roles = set(run.roles)
    wanted = {
        ("jsonschema", "jsonschema"): True,
        ("kubernetes", "kubernetes"): run.uses_cluster,
        ("ada_url", "ada-url"): run.uses_cluster,
        ("turbohtml", "turbohtml"): run.uses_cluster,
        ("boto3", "boto3"): settings.on_aws and not run.offline,
        ("hvac", "hvac"): settings.secrets_provider == "vault" and "secrets" in roles,
        ("openshift", "openshift"): settings.ingress_provider == "openshift" and run.uses_cluster,
        (f"{_COLLECTION}amazon.aws", "amazon.aws"): settings.on_aws and bool(settings.slipway_backups) and "backup" in roles,
        (f"{_COLLECTION}kubernetes.core", "kubernetes.core"): bool(settings.slipway_charts) and "charts" in roles,
    }
    return dict(names for names, is_needed in wanted.items() if is_needed)


def is_collection(imported: str) -> bool:
    return imported.startswith(_COLLECTION)
