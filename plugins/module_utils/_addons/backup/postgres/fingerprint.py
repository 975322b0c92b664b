# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Count and hash the rows of databases, whatever their order."""

from __future__ import annotations

from collections import defaultdict

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import Item
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json

SETTINGS = """\
SET role = NONE; SET search_path = pg_catalog; SET statement_timeout = 0; SET idle_in_transaction_session_timeout = 0; SET row_security = off;
SET timezone = UTC; SET datestyle = ISO; SET intervalstyle = postgres; SET extra_float_digits = 3; SET bytea_output = hex; SET lc_monetary = 'C';
SET client_encoding = UTF8; SET quote_all_identifiers = off;
"""
"""A database has defaults of its own. With these, all servers print equal values equally."""

TABLES = """\
SELECT c.oid, c.oid::regclass::text AS name, relpersistence = 'p' AS logged FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
WHERE relkind = 'r' AND nspname !~ '^pg_' AND nspname <> 'information_schema'
  AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e')"""

# The names are qualified, because some tables are read with the service's schemas in the search path.
_ANSWER = (
    "SELECT pg_catalog.json_build_array(pg_catalog.current_database(), %L, pg_catalog.count(*), "
    "coalesce(pg_catalog.sum(pg_catalog.hashtextextended(ROW(%s)::text, 0)), 0)::text)::text FROM %s"
)
_PLAIN = "SET search_path = pg_catalog; "
# The planner inlines the SQL functions of a table's indexes and statistics, and they may rely on the search path.
_PATH = """\
(SELECT format('SET search_path = pg_catalog, %s, public, %s, pg_temp; ', min(pronamespace::regnamespace::text),
    (SELECT string_agg(quote_ident(nspname), ', ' ORDER BY nspname) FROM pg_namespace WHERE nspname !~ '^pg_'))
  FROM (SELECT concat(indexprs, indpred) FROM pg_index WHERE indrelid = t.oid
    UNION ALL SELECT stxexprs::text FROM pg_statistic_ext WHERE stxrelid = t.oid) e(tree),
    regexp_matches(tree, 'funcid ([0-9]+)', 'g') m JOIN pg_proc p ON p.oid = m[1]::oid
    JOIN pg_language l ON l.oid = prolang WHERE lanname = 'sql' AND p.oid >= 16384 HAVING count(*) > 0)"""
# The hash of an enum's value differs from database to database, so a dump moves rows among such partitions.
_WHOLE = """\
(SELECT a.relid FROM pg_partition_ancestors(t.oid) WITH ORDINALITY a(relid, n)
  JOIN pg_partitioned_table ON partrelid = a.relid JOIN pg_opclass o ON o.oid = ANY (partclass)
  WHERE partstrat = 'h' AND opcintype = 'anyenum'::regtype ORDER BY n DESC LIMIT 1)"""
# Only a superuser may read pg_largeobject, and lo_get reads at most 1 GB.
_LARGE = (
    "pg_largeobject_metadata m, LATERAL (SELECT string_agg(md5(piece), '' ORDER BY n) AS content FROM (WITH RECURSIVE p(n, piece) AS ("
    "SELECT 0::bigint, lo_get(m.oid, 0, 1048576) UNION ALL SELECT n + 1, lo_get(m.oid, (n + 1) * 1048576, 1048576) FROM p WHERE length(piece) = 1048576"
    ") TABLE p) p) c HAVING count(*) > 0"
)


def queries(as_recovered: bool = False) -> str:
    """Return the query whose rows are the queries of a fingerprint. ``as_recovered``: count unlogged tables as empty, which they are after a recovery.

    A dump computes generated columns and materialized views anew, so they are left out, as in the comparison of an upgrade.
    """
    rows = "CASE WHEN logged THEN '' ELSE ' WHERE false' END" if as_recovered else "''"
    return f"""\
SELECT coalesce(path, '{_PLAIN}') || format($f${_ANSWER}$f$, name,
  (SELECT string_agg(quote_ident(attname), ',' ORDER BY attname) FROM pg_attribute
  WHERE attrelid = t.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = ''), scope || name || {rows})
FROM (SELECT coalesce(whole, oid) AS oid, coalesce(whole::text, name) AS name, bool_or(logged) AS logged,
    CASE WHEN whole IS NULL THEN 'ONLY ' ELSE '' END AS scope, min({_PATH}) AS path
  FROM ({TABLES}) t, LATERAL (SELECT {_WHOLE}) w(whole) GROUP BY 1, 2, 4) t
UNION ALL SELECT format($f${_PLAIN}{_ANSWER}$f$, 'large objects', 'm.oid, content', $f${_LARGE}$f$)"""


def read(lines: list[str]) -> dict[str, dict[str, Item]]:
    """Return the fingerprint of each database from the answers to ``queries``. A database without tables has an empty one."""
    found: dict[str, dict[str, Item]] = defaultdict(dict)
    for line in filter(None, lines):
        database, table, count, digest = read_json(line, "the output of psql")
        found[database][table] = Item(count, digest)
    return found
