# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check the indexes of a database on a temporary instance, without a superuser."""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import availability
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres.server import PIN_PATHS
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.extensions import enter
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import Psql

_SETTINGS = "SET statement_timeout = 0; SET default_transaction_read_only = off;\n"
_INDEXES = """\
FROM pg_index JOIN pg_class c ON c.oid = indexrelid JOIN pg_namespace n ON n.oid = relnamespace JOIN pg_am a ON a.oid = relam
WHERE relkind = 'i' AND indisvalid AND amname = 'btree' AND nspname !~ '^pg_'"""
# The extension goes again with the transaction, so that the copy stays as it was.
_AMCHECK = f"""\
BEGIN;
{PIN_PATHS}CREATE EXTENSION IF NOT EXISTS amcheck;
SELECT format('SELECT FROM %s.bt_index_check(%s, true)', (SELECT extnamespace::regnamespace FROM pg_extension WHERE extname = 'amcheck'), c.oid)
{_INDEXES} \\gexec
ROLLBACK;
"""
_REBUILD = f"""\
BEGIN;
{PIN_PATHS}SELECT format('REINDEX INDEX %s', c.oid::regclass) {_INDEXES} \\gexec
ROLLBACK;
"""


def damage(psql: Psql, database: str, progress: Progress) -> list[str]:
    """Look up each row in its B-tree indexes. If the server refuses amcheck, build them anew, which still finds duplicates in a unique one."""
    for script in (_AMCHECK, _REBUILD):
        try:
            psql(enter(database) + _SETTINGS + script)
        except CommandFailed as error:
            if availability.is_missing(error):
                raise
            if script is _REBUILD or not ("permission denied" in error.message or "is not available" in error.message):
                return [f"{database}: {' '.join(error.message.split())[:1000]}"]
            progress(f"{database}: this server refuses the extension amcheck, so its indexes are only checked by building them anew")
        else:
            break
    return []
