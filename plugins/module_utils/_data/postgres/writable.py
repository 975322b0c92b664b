# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Name all that a reader could still change. Every login has the rights of PUBLIC, and no role can be denied one."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from ansible_collections.slipway.platform.plugins.module_utils._base import waivers
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.catalog import Catalog
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.declaration import WRITING_READER
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.extensions import enter
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.model import owner_of
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import Psql
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.readers import Reader
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.sql import literal

_SHOWN = 20

# The server judges each right, so grants of columns and through groups count. The reader may not have the use of the
# service's schemas yet, but gets it in this run. Nobody can call the function of a trigger.
_WRITABLE = """\
WITH who AS (SELECT {role}::name AS reader, (SELECT oid FROM pg_roles WHERE rolname = {owner}) AS owner),
schemas AS (SELECT n.oid, nspname, reader,
    nspowner IN (owner, 'pg_database_owner'::regrole) OR has_schema_privilege(reader, n.oid, 'USAGE') AS usable
  FROM pg_namespace n, who WHERE nspname !~ '^pg_' AND nspname <> 'information_schema'),
grantees AS (SELECT 0::oid AS oid UNION ALL
  SELECT r.oid FROM pg_roles r, pg_roles me, who WHERE me.rolname = reader AND pg_has_role(me.oid, r.oid, 'USAGE'))
SELECT coalesce(jsonb_agg(what ORDER BY rank, what), '[]') FROM (
  SELECT 1, format('%s %I.%I', CASE relkind WHEN 'v' THEN 'view' ELSE 'table' END, nspname, relname)
    FROM pg_class c JOIN schemas s ON s.oid = relnamespace WHERE usable AND relkind IN ('r', 'p', 'v', 'f')
      AND (has_table_privilege(reader, c.oid, 'DELETE, TRUNCATE, TRIGGER')
        OR has_any_column_privilege(reader, c.oid, 'INSERT, UPDATE'))
  UNION ALL SELECT DISTINCT 2, format('later %s of %s', kinds, defaclrole::regrole)
    FROM pg_default_acl, aclexplode(defaclacl) a,
      (VALUES ('r', 'tables', 'SELECT'), ('S', 'sequences', 'SELECT'), ('n', 'schemas', 'USAGE')) d(type, kinds, safe)
    WHERE defaclobjtype::text = type AND a.grantee IN (TABLE grantees)
      AND a.privilege_type NOT IN (safe, 'REFERENCES', 'MAINTAIN')
  UNION ALL SELECT 3, format('whatever the SECURITY DEFINER function %s changes', p.oid::regprocedure)
    FROM pg_proc p JOIN schemas s ON s.oid = pronamespace WHERE usable AND prosecdef
      AND prorettype NOT IN ('trigger'::regtype, 'event_trigger'::regtype)
      AND has_function_privilege(reader, p.oid, 'EXECUTE')
  UNION ALL SELECT 4, format('sequence %I.%I', nspname, relname)
    FROM pg_class c JOIN schemas s ON s.oid = relnamespace
    WHERE usable AND CASE relkind WHEN 'S' THEN has_sequence_privilege(reader, c.oid, 'USAGE, UPDATE') END
  UNION ALL SELECT 5, format('new objects in schema %I', nspname)
    FROM schemas WHERE has_schema_privilege(reader, oid, 'CREATE')
  UNION ALL SELECT DISTINCT 6, format('large object %s', l.oid) FROM pg_largeobject_metadata l, aclexplode(lomacl) a
    WHERE a.privilege_type = 'UPDATE' AND a.grantee IN (TABLE grantees) AND a.grantee <> lomowner
) found(rank, what);
"""


def locked_out(psql: Psql | None, catalog: Catalog, readers: Iterable[Reader]) -> dict[Reader, str]:
    """Return each reader that could write in its database, with a warning. This only reads.

    To refuse the run instead would also stop the migration that revokes the rights.
    """
    waived = waivers.of_task()
    asked = [reader for reader in readers if reader.binding.database in catalog.databases]
    asked = [reader for reader in asked if not waived.cover(WRITING_READER, reader.name)]
    if psql is None or not asked:
        return {}
    answers = psql("".join(_question(catalog, reader) for reader in asked)).strip().split("\n")
    found = [read_json(answer, "the output of psql") for answer in answers]
    return {reader: _warning(reader, objects) for reader, objects in zip(asked, found, strict=True) if objects}


def _question(catalog: Catalog, reader: Reader) -> str:
    """A login that is still to be made or moved will have the rights of its group, or else those of PUBLIC."""
    login = catalog.roles.get(reader.login)
    group = reader.group if reader.group in catalog.roles else "public"
    role = reader.login if login and reader.group in login.member_of else group
    database = reader.binding.database
    return enter(database) + _WRITABLE.format(role=literal(role), owner=literal(owner_of(database)))


def _warning(reader: Reader, objects: Sequence[str]) -> str:
    more = f" and {len(objects) - _SHOWN} more" if len(objects) > _SHOWN else ""
    named = printable(", ".join(objects[:_SHOWN])) + more
    advice = f"let a migration revoke these rights from PUBLIC, or from {reader.group} or {reader.login}"
    advice += f", and deploy again; {waivers.of_task().advice(WRITING_READER, reader.name)}"
    cause = f"can't log in, because it could write in {reader.binding.database}"
    return f"postgres_readers ({reader.name}) {cause}: {named}; {advice}"
