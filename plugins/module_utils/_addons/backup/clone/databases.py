# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carry a database of PostgreSQL, in the cluster or on RDS, into a copy on the server of another environment."""

from __future__ import annotations

from dataclasses import replace

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.clone.plan import Step
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres.databases import Databases
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres.server import SECONDS
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupContext
from ansible_collections.slipway.platform.plugins.module_utils._base import documented
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import connection
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps import dump
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.staging import name_of


def carry(origin: BackupContext, context: BackupContext, step: Step, label: str) -> None:
    for warning in copy(_server(origin), _server(context), step, label):
        context.progress(warning)


def copy(theirs: Databases, ours: Databases, step: Step, label: str) -> list[str]:
    """Return warnings. The copy has the settings of the target's database, because those of the source may be secrets."""

    def load(server: Databases, name: str, mask: str) -> list[str]:
        with dump.streamed(replace(server.psql.login, database=name), server.programs, "--no-privileges") as stream:
            return ours.receive(step.target.database, label, stream, mask=mask)

    warnings = load(theirs, step.source.database, step.mask)
    if step.mask:  # statistics, materialized views and dead rows still have the old values
        load(ours, name_of(step.target.database, label), "")
    return warnings


def _server(context: BackupContext) -> Databases:
    given = context.results["postgres"]["psql"]
    port = documented.fragment("postgres_server.login")["administrator"]["options"]["port"]["default"]
    administrator = given.get("administrator") and {"port": port, **given["administrator"]}
    _, psql = connection.reach(connection.way({**context.params, **given, "administrator": administrator}), dry_run=False)
    assert psql
    return Databases.in_pod(replace(psql, seconds=SECONDS), context.progress)
