# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the placeholders in ``slipway_backups``, and the recipients whose keys can't be read."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import settings as backups
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store import keys
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem

_EXAMPLE_ACCOUNT = "777788889999"
"""The account of the backups in the shipped inventories."""


def problems(value: Any, environment: str, project_dir: Path) -> Iterator[Problem]:
    settings = backups.read(value, environment, project_dir)
    if isinstance(settings.store, backups.Bucket):
        if settings.store.account == _EXAMPLE_ACCOUNT:
            advice = "write the account that keeps the backups, and your profile for it in store.profile"
            advice += "; with a single account, remove both"
            yield Problem.about(
                f"{backups.NAME}.store.account",
                f"is the example account {_EXAMPLE_ACCOUNT}",
                advice,
            )
        if not settings.recipients:
            yield Problem(backups.NAME, keys.NOBODY)
    if settings.registry and settings.registry.host.startswith(f"{_EXAMPLE_ACCOUNT}."):
        cause = f"is in the example account {_EXAMPLE_ACCOUNT}"
        yield Problem.about(f"{backups.NAME}.registry.host", cause, "write the account that keeps the backups")
    for file in settings.recipients:
        try:
            keys.recipients([file])
        except InvalidInput as error:
            yield Problem(backups.NAME, error.message)
