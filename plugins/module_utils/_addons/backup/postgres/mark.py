# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Name a position in the log, and take fingerprints of exactly that state while writers go on."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import UTC, datetime

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import availability
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres import fingerprint
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres.catalog import Mark, lsn
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import Item
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NOT_YET, Busy, CommandFailed
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import Psql
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.sql import literal

# Each database has a session of its own. All of them hold back the writers for a moment, in which their snapshots and the point are taken.
# The time limit stays below deadlock_timeout, so no transaction of a service becomes the victim of a deadlock with these locks.
# The weaker lock stays until the rows are read, because TRUNCATE and ALTER TABLE would empty a table even for an older snapshot.
# A reader of large objects holds the lock of a writer. So each other attempt leaves them unlocked, and counts only if
# nobody is writing one, and no transaction has ended meanwhile.
_SCRIPT = """\
SET search_path = pg_catalog, slipway; SET statement_timeout = 0; SET log_min_duration_statement = -1; SET log_lock_waits = off;
CREATE FUNCTION pg_temp.tables(db text) RETURNS text LANGUAGE sql AS $body$
  SELECT concat_ws(',', 'pg_largeobject_metadata', string_agg('ONLY ' || name, ',' ORDER BY oid))
  FROM dblink(db, {tables}) AS t(oid oid, name text, logged bool) $body$;
CREATE FUNCTION pg_temp.hold(dbs text[], mode text, lists text[], until timestamptz) RETURNS void LANGUAGE sql AS $body$
  SELECT count(dblink_exec(db, format('SET LOCAL statement_timeout = %s', greatest(1, (1000 * extract(epoch FROM until - clock_timestamp()))::int)))
    || dblink_exec(db, format('LOCK %s IN %s MODE', list, mode)) || dblink_exec(db, 'SET LOCAL statement_timeout = 0'))
  FROM unnest(dbs, lists) AS each(db, list) $body$;
CREATE FUNCTION pg_temp.mark(dbs text[], name text) RETURNS text LANGUAGE plpgsql AS $body$
DECLARE db text; lists text[]; point pg_lsn; at timestamptz; same bool; seen text;
BEGIN
  FOREACH db IN ARRAY dbs LOOP
    PERFORM dblink_connect(db, format('host=%s port=%s user=postgres dbname=%s application_name=slipway-mark',
      split_part(current_setting('unix_socket_directories'), ',', 1), current_setting('port'), db));
    -- Autovacuum gives way only after deadlock_timeout.
    PERFORM dblink_exec(db, {settings} || 'SET deadlock_timeout = 50; SET log_lock_waits = off; SET log_min_messages = fatal');
  END LOOP;
  FOR attempt IN 1..{attempts} LOOP
    BEGIN
      lists := ARRAY(SELECT pg_temp.tables(each) FROM unnest(dbs) each);
      PERFORM dblink_exec(each, 'BEGIN ISOLATION LEVEL REPEATABLE READ READ WRITE') FROM unnest(dbs) each;
      PERFORM pg_temp.hold(dbs, 'ACCESS SHARE', lists, clock_timestamp() + interval '900 ms');
      PERFORM dblink_exec(each, 'SAVEPOINT writers') FROM unnest(dbs) each;
      PERFORM pg_temp.hold(dbs, 'SHARE', ARRAY(SELECT repeat('pg_largeobject,', attempt % 2) || unnest(lists)),
        clock_timestamp() + least(100 + 100 * attempt, 900) * interval '1 ms');
      seen := pg_current_snapshot();
      PERFORM FROM unnest(dbs) each, dblink(each, 'SELECT 1') AS snapshot(one int);
      point := pg_create_restore_point(name);
      at := clock_timestamp();
      same := NOT EXISTS (SELECT FROM pg_locks l JOIN pg_locks own USING (virtualtransaction)
        WHERE l.relation = 'pg_largeobject'::regclass AND own.locktype = 'transactionid' AND own.granted);
      same := attempt % 2 = 1 OR same AND seen = (SELECT pg_current_snapshot()::text);
      PERFORM dblink_exec(each, 'ROLLBACK TO writers') FROM unnest(dbs) each;
      IF same AND lists = ARRAY(SELECT pg_temp.tables(each) FROM unnest(dbs) each) THEN
        RETURN json_build_array(at, (pg_control_system()).system_identifier, pg_walfile_name(point), point);
      END IF;
    EXCEPTION WHEN query_canceled OR deadlock_detected OR lock_not_available OR undefined_table THEN NULL;
    END;
    PERFORM dblink_exec(each, 'ROLLBACK') FROM unnest(dbs) each;
    PERFORM pg_sleep(0.5 + random());
  END LOOP;
  RAISE '{blocked}';
END $body$;
SELECT pg_temp.mark({databases}, {name});
SELECT answer FROM unnest({databases}) db, dblink(db, {queries}) AS q(query text), dblink(db, query) AS a(answer text);
"""
_BLOCKED = "writing transactions never paused for an exact point"
# The text of a query may have the values of rows.
_WRITERS = """\
SELECT format('%s of %s in %s (%s), %s for %s s', pid, usename, datname, application_name, state,
  floor(extract(epoch FROM now() - xact_start)))
FROM pg_stat_activity WHERE datname IN ({databases}) AND xact_start IS NOT NULL AND pid IN (
  SELECT pid FROM pg_locks WHERE granted AND locktype = 'relation' AND mode NOT IN ('AccessShareLock', 'RowShareLock'))
ORDER BY xact_start LIMIT 3;
"""


def blocked(psql: Psql, databases: Sequence[str], attempts: int) -> Busy:
    """Return the error that names the sessions in the way of an exact point. It says nothing about the backups."""
    sessions = printable("; ".join(psql(_WRITERS.format(databases=", ".join(map(literal, databases)))).splitlines()))
    oldest = f"the oldest are the sessions {sessions}. End them, or " if sessions else ""
    return Busy(f"in {attempts} attempts, {_BLOCKED}: {oldest}try at a quieter time", **NOT_YET)


def mark(psql: Psql, name: str, databases: Sequence[str] = (), attempts: int = 60) -> tuple[Mark, dict[str, dict[str, Item]]]:
    """Return the point, and a fingerprint of each of ``databases``. Without any, no writer waits. The point is not in the store yet."""
    texts = {"tables": fingerprint.TABLES, "settings": fingerprint.SETTINGS, "queries": fingerprint.queries(as_recovered=True), "name": name}
    listed = f"ARRAY[{', '.join(map(literal, databases))}]::text[]"
    script = _SCRIPT.format(attempts=attempts, blocked=_BLOCKED, databases=listed, **{key: literal(text) for key, text in texts.items()})
    try:
        first, *lines = availability.lines(psql(script + availability.LAST_QUERY))
    except CommandFailed as error:
        if _BLOCKED not in error.message:
            raise
        raise blocked(psql, databases, attempts) from None
    at, system, segment, position = read_json(first, "the output of psql")
    return Mark(datetime.fromisoformat(at).astimezone(UTC), system % 2**64, int(segment[:8], 16), lsn(position), name), fingerprint.read(lines)
