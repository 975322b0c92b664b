# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Count and hash the rows of databases, whatever their order."""

from __future__ import annotations

from collections import defaultdict

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._operations.backup.parts import Item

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

_ANSWER = "SELECT json_build_array(current_database(), %L, count(*), coalesce(sum(hashtextextended(ROW(%s)::text, 0)), 0)::text)::text FROM %s"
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
SELECT format($f${_ANSWER}$f$, name, (SELECT string_agg(quote_ident(attname), ',' ORDER BY attname) FROM pg_attribute
  WHERE attrelid = t.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = ''), 'ONLY ' || name || {rows}) FROM ({TABLES}) t
UNION ALL SELECT format($f${_ANSWER}$f$, 'large objects', 'm.oid, content', $f${_LARGE}$f$)"""


def read(lines: list[str]) -> dict[str, dict[str, Item]]:
    """Return the fingerprint of each database from the answers to ``queries``. A database without tables has an empty one."""
    found: dict[str, dict[str, Item]] = defaultdict(dict)
    for line in filter(None, lines):
        database, table, count, digest = read_json(line, "the output of psql")
        found[database][table] = Item(count, digest)
    return found
