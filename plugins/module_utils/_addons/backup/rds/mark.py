# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take fingerprints of the databases as they are at a whole second, while writers go on.

RDS restores only to whole seconds, and has no named points. So each database holds back its writers from shortly before such a second until it has passed:
all earlier commits are in the snapshot of the fingerprint, and all later ones come after that second.
"""

from __future__ import annotations

from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import availability
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres import fingerprint
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres.mark import blocked
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import Fingerprint
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.extensions import enter
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import Psql

# The time limit stays below deadlock_timeout, so no transaction of a service becomes the victim of a deadlock with these locks.
_SCRIPT = """\
{tables} \\gset
SELECT FROM pg_sleep_until(timestamptz '{at}' - interval '{pause} ms');
BEGIN ISOLATION LEVEL REPEATABLE READ;
SET LOCAL statement_timeout = {pause};
\\if :any
LOCK :tables IN ACCESS SHARE MODE;
\\endif
SAVEPOINT writers;
\\if :any
LOCK :tables IN SHARE MODE;
\\endif
SET LOCAL statement_timeout = 0;
SELECT clock_timestamp() < '{at}' AND tables = :'tables' AS exact FROM ({tables}) now \\gset
\\if :exact
SELECT FROM pg_sleep_until(timestamptz '{at}' + interval '1 ms');
ROLLBACK TO writers;
SET LOCAL statement_timeout = 0;
\\echo exact
{queries} \\gexec
\\endif
ROLLBACK;
"""
TABLES = f"SELECT count(*) > 0 AS any, coalesce(string_agg('ONLY ' || name, ',' ORDER BY oid), '') AS tables FROM ({fingerprint.TABLES}) t"
_DISTURBED = ("statement timeout", "deadlock detected", "ERROR:  relation ")


def second(psql: Psql, ahead: float = 0) -> datetime:
    """Return the next whole second by the server's clock, after ``ahead`` seconds."""
    return datetime.fromtimestamp(int(psql(f"SELECT ceil(extract(epoch FROM clock_timestamp()) + {ahead:f})::bigint;\n")), UTC)


def passed(psql: Psql) -> datetime:
    """Return a whole second that has every commit before this call, and none after it."""
    at = second(psql)
    psql(f"SELECT FROM pg_sleep_until('{at + timedelta(milliseconds=1)}');\n")
    return at


def mark(psql: Psql, databases: Sequence[str], attempts: int = 20) -> tuple[datetime, list[Fingerprint]]:
    """Return the second, and a fingerprint of each database."""
    for attempt in range(attempts):
        at, pause = second(psql, 1 + attempt + len(databases) / 5), min(200 + 100 * attempt, 900)
        script = _SCRIPT.format(tables=TABLES, at=at, pause=pause, queries=fingerprint.queries(as_recovered=True))
        with ThreadPoolExecutor(len(databases)) as pool:
            found = [each.result() for each in [pool.submit(_one, psql, database, script) for database in databases]]
        if None not in found:
            return at, [each or {} for each in found]
    raise blocked(psql, databases, attempts)


def _one(psql: Psql, database: str, script: str) -> Fingerprint | None:
    try:
        lines = availability.lines(psql(enter(database) + fingerprint.SETTINGS + script + availability.LAST_QUERY).lstrip())
    except CommandFailed as error:
        if any(words in error.message for words in _DISTURBED):
            return None
        raise
    return fingerprint.read(lines[1:])[database] if lines[:1] == ["exact"] else None
