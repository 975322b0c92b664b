# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The SQL of the administrator around a load: a new database with a login of its own, which takes the place of the old one in a single transaction."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import plan, readers
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.extensions import enter
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.model import owner_of, readers_of
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import Psql
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.sql import NAME_BYTES, identifier, literal

OF_A_LOAD = ("load", "old")
"""The labels of the databases that a load which did not end may leave."""
_LONGEST_LABEL = 16

# A table that inherits is created with the columns of its parents first, even those that were added later.
_REORDERED = """\
WITH RECURSIVE moved(id) AS (
  SELECT attrelid FROM (SELECT c.attrelid, c.attnum, row_number() OVER (PARTITION BY c.attrelid
      ORDER BY min(inhseqno * 2000 + p.attnum), c.attnum) AS new, row_number() OVER (PARTITION BY c.attrelid
      ORDER BY c.attnum) AS old
    FROM pg_inherits JOIN pg_class t ON t.oid = inhrelid AND NOT relispartition
    JOIN pg_attribute c ON c.attrelid = inhrelid AND c.attnum > 0 AND NOT c.attisdropped
    LEFT JOIN pg_attribute p ON (p.attrelid, p.attname) = (inhparent, c.attname) GROUP BY 1, 2) places WHERE new <> old
  UNION SELECT inhrelid FROM pg_inherits JOIN moved ON inhparent = id)
SELECT id::regclass::text FROM moved ORDER BY 1"""
# No dump has the rights on an extension's functions, or fills a materialized view that reads an unpopulated one.
_LOOK = f"""\
SELECT jsonb_build_object(
  'trusted', (SELECT coalesce(jsonb_agg(name), '[]') FROM pg_available_extension_versions JOIN pg_available_extensions USING (name)
    WHERE version = default_version AND (trusted OR NOT superuser)),
  'extensions', (SELECT coalesce(jsonb_agg(ARRAY[extname, nspname] ORDER BY e.oid), '[]') FROM pg_extension e JOIN pg_namespace n ON n.oid = extnamespace),
  'own', (SELECT coalesce(jsonb_agg(what), '[]') FROM pg_database d, LATERAL (
    SELECT 'the setting ' || split_part(unnest(setconfig), '=', 1) FROM pg_db_role_setting WHERE setdatabase = d.oid
    UNION SELECT 'the rights of ' || pg_get_userbyid(grantee) FROM aclexplode(datacl) WHERE grantee NOT IN (0, datdba)
      AND pg_get_userbyid(grantee) <> datname || '{readers_of("")}') AS own(what)
    WHERE datname = current_database()) || (SELECT coalesce(jsonb_agg('the rights on ' || p.oid::regprocedure), '[]')
    FROM pg_proc p JOIN pg_depend ON (classid, objid, deptype) = (p.tableoid, p.oid, 'e')
    LEFT JOIN pg_init_privs i ON (classoid, objoid) = (p.tableoid, p.oid)
    WHERE coalesce(proacl, acldefault('f', proowner)) <> coalesce(initprivs, acldefault('f', proowner)))
    || (SELECT coalesce(jsonb_agg(DISTINCT 'the rows of the materialized view ' || v.oid::regclass), '[]')
    FROM pg_class v JOIN pg_rewrite w ON ev_class = v.oid JOIN pg_depend ON (classid, objid) = (w.tableoid, w.oid)
    JOIN pg_class base ON (refclassid, refobjid) = (base.tableoid, base.oid)
    WHERE v.relkind = 'm' AND v.relispopulated AND NOT base.relispopulated),
  'reordered', ARRAY({_REORDERED}),
  'strangers', ARRAY(SELECT DISTINCT pg_get_userbyid(owner) FROM (SELECT tableoid, oid, proowner FROM pg_proc
      UNION ALL SELECT tableoid, oid, relowner FROM pg_class WHERE relkind IN ('r', 'p', 'v', 'm')
      AND relpersistence <> 't') o(class, id, owner)
    WHERE id >= 16384 AND owner <> (SELECT datdba FROM pg_database WHERE datname = current_database())
      AND NOT EXISTS (SELECT FROM pg_depend WHERE (classid, objid) = (class, id) AND deptype IN ('e', 'i'))),
  'nullable', ARRAY(SELECT ARRAY[format('%s.%I', relnamespace::regnamespace, relname), c.attname::text]
    FROM pg_class t JOIN pg_attribute c ON attrelid = t.oid WHERE attinhcount > 0 AND NOT attnotnull AND EXISTS (
      WITH RECURSIVE up(id) AS (SELECT t.oid UNION SELECT inhparent FROM pg_inherits JOIN up ON inhrelid = id)
      SELECT FROM up JOIN pg_attribute p ON (p.attrelid, p.attname) = (id, c.attname) WHERE p.attnotnull)
    AND NOT relispartition),
  'settings', (SELECT coalesce(jsonb_agg(jsonb_build_array(coalesce(rolname, ''), setdatabase <> 0,
      split_part(each, '=', 1), substr(each, strpos(each, '=') + 1))
      ORDER BY setrole = 0, setdatabase = 0, setrole), '[]')
    FROM pg_db_role_setting LEFT JOIN pg_roles r ON r.oid = setrole, unnest(setconfig) each
    WHERE setdatabase = (SELECT oid FROM pg_database WHERE datname = current_database())
      OR (setdatabase = 0 AND rolname IN (current_database() || '_a', current_database() || '_b'))));
"""
_IN_A_PATH = re.compile(r'"((?:[^"]|"")+)"|([^\s,"]+)')
_LISTS = ("search_path", "temp_tablespaces", "session_preload_libraries", "local_preload_libraries")
# REASSIGN OWNED passes on all privileges but the defaults. Without a superuser, it needs the right to create in each
# schema, which the owner may have taken from itself.
_HAND_OVER = """\
DECLARE
  loader oid := (SELECT oid FROM pg_roles WHERE rolname = {name});
  closed oid[] := ARRAY(SELECT oid FROM pg_namespace WHERE NOT has_schema_privilege(loader, oid, 'CREATE')
    AND nspowner IN (loader, (SELECT oid FROM pg_roles WHERE rolname = 'pg_database_owner')));
  command text;
BEGIN
  FOR command IN SELECT format('ALTER DEFAULT PRIVILEGES FOR ROLE %I %s %s', {owner},
      'IN SCHEMA ' || nullif(defaclnamespace, 0)::regnamespace, action)
    FROM pg_default_acl, LATERAL (SELECT CASE defaclobjtype WHEN 'r' THEN 'TABLES' WHEN 'S' THEN 'SEQUENCES'
      WHEN 'f' THEN 'FUNCTIONS' WHEN 'T' THEN 'TYPES' WHEN 'n' THEN 'SCHEMAS' ELSE 'LARGE OBJECTS' END) o(objects),
    LATERAL (SELECT 1, format('REVOKE ALL ON %s FROM PUBLIC, %I', objects, {owner})
      UNION ALL SELECT 2, format('GRANT %s ON %s TO %s %s', privilege_type, objects,
        CASE grantee WHEN 0 THEN 'PUBLIC' WHEN loader THEN quote_ident({owner}) ELSE grantee::regrole::text END,
        CASE WHEN is_grantable THEN 'WITH GRANT OPTION' END)
      FROM aclexplode(CASE WHEN cardinality(defaclacl) > 0 THEN defaclacl END)) a(step, action)
    WHERE defaclrole = loader ORDER BY step
  LOOP EXECUTE command; END LOOP;
  FOR command IN SELECT format('GRANT CREATE ON SCHEMA %I TO %s', nspname, nspowner::regrole) FROM pg_namespace
    WHERE oid = ANY (closed) LOOP EXECUTE command; END LOOP;
  EXECUTE format('REASSIGN OWNED BY %I TO %I', {name}, {owner});
  FOR command IN SELECT format('REVOKE CREATE ON SCHEMA %I FROM %s', nspname, nspowner::regrole) FROM pg_namespace
    WHERE oid = ANY (closed) LOOP EXECUTE command; END LOOP;
END"""
# A rename keeps new sessions out, and waits five seconds for the others. Only a session that began just before it makes it try again.
_SWAP = """\
BEGIN FOR attempt IN REVERSE 5..0 LOOP BEGIN
  PERFORM pg_stat_clear_snapshot();
  PERFORM pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname IN ({names}) AND usesysid IS NOT NULL;
  ALTER DATABASE {live} RENAME TO {old};
  ALTER DATABASE {new} RENAME TO {live};
  RETURN;
EXCEPTION WHEN object_in_use THEN IF attempt = 0 THEN RAISE; END IF; END; END LOOP; END"""


class Setting(NamedTuple):
    """A default of sessions. ``role``: "" for all roles. ``here``: it is for this database only."""

    role: str
    here: bool
    key: str
    value: str


@dataclass(frozen=True)
class DatabaseFacts:
    """``extensions``: of the old database, with their schemas.

    ``own``: settings and rights that somebody gave it by hand.
    ``settings``: of the database and of the service's logins. The first of a name counts.
    ``reordered``: the tables whose columns have another order after a dump.
    ``nullable``: table and name of each column that lacks the NOT NULL of its parent.
    ``strangers``: the roles that own tables, views or functions, but not the database.
    """

    trusted: Sequence[str]
    extensions: Mapping[str, str]
    own: Sequence[str]
    settings: Sequence[Setting] = ()
    reordered: Sequence[str] = ()
    nullable: Sequence[Sequence[str]] = ()
    strangers: Sequence[str] = ()

    def defaults(self) -> dict[str, str]:
        return {each.key: each.value for each in reversed(self.settings)}

    def path(self, database: str) -> list[str]:
        """Return the schemas of all search paths."""
        paths = ",".join(each.value for each in self.settings if each.key == "search_path")
        names = [quoted.replace('""', '"') or plain.lower() for quoted, plain in _IN_A_PATH.findall(paths)]
        return [owner_of(database) if name == "$user" else name for name in names]


def look(psql: Psql, database: str) -> DatabaseFacts:
    if not psql(f"SELECT 1 FROM pg_database WHERE datname = {literal(database)};\n").strip():
        raise NotFound(f"the server has no database {database}; run `site.yml`, which creates it")
    found = read_json(psql(enter(database) + _LOOK), "the output of psql")
    settings = [Setting(*each) for each in found["settings"]]
    return DatabaseFacts(**{**found, "extensions": dict(found["extensions"]), "settings": settings})


@dataclass(frozen=True)
class Staging:
    """The scripts for one database. No name of a service has a dot, so the names here can't be those of another service."""

    database: str

    @property
    def name(self) -> str:
        """Name of the new database, and of the role that loads it."""
        return f"{self.database}.load"

    @property
    def _old(self) -> str:
        return identifier(f"{self.database}.old")

    def clear(self) -> str:
        """Remove what a load leaves, however far it came."""
        new = identifier(self.name)
        return f"DROP DATABASE IF EXISTS {new} WITH (FORCE);\nDROP DATABASE IF EXISTS {self._old} WITH (FORCE);\nDROP ROLE IF EXISTS {new};\n"

    def create(self, enable: plan.Plan, found: DatabaseFacts) -> str:
        """Create role and database. The extensions come now, because the administrator must run no script in a database that the dump has touched."""
        new = identifier(self.name)
        script = f"CREATE ROLE {new};\nGRANT {new} TO CURRENT_USER;\n{enable.script()}CREATE DATABASE {new} OWNER {new} CONNECTION LIMIT 0;\n"
        script += f"REVOKE ALL ON DATABASE {new} FROM PUBLIC;\nALTER DATABASE {new} CONNECTION LIMIT -1;\n{enter(self.name)}"
        for name, schema in found.extensions.items():
            script += "" if schema.startswith("pg_") else f"CREATE SCHEMA IF NOT EXISTS {identifier(schema)} AUTHORIZATION {new};\n"
            script += f"SET ROLE {new if name in found.trusted else 'NONE'};\n"
            script += f"CREATE EXTENSION IF NOT EXISTS {identifier(name)} SCHEMA {identifier(schema)} CASCADE;\nSET ROLE NONE;\n"
        return script

    def hand_over(self) -> str:
        """Give all to the service's owner. Without a superuser, that needs the owner to have rights in each schema already: hence the GRANT."""
        new, owner = identifier(self.name), identifier(owner_of(self.database))
        script = f"ALTER DATABASE {new} RESET ALL;\nGRANT {new} TO {owner};\n{enter(self.name)}"
        block = _HAND_OVER.format(name=literal(self.name), owner=literal(owner_of(self.database)))
        return f"{script}DO {literal(block)};\nDROP OWNED BY {new};\n"

    def configure(self, settings: Collection[Setting]) -> str:
        """Give the new database these settings. FROM CURRENT takes a list, such as a search path, as it is stored."""
        script, new = "", identifier(self.name)
        for role, _, key, value in settings:
            alter = f"ALTER ROLE {identifier(role)} IN DATABASE {new}" if role else f"ALTER DATABASE {new}"
            if key in _LISTS:
                script += f"BEGIN;\nSELECT pg_catalog.set_config({literal(key)}, {literal(value)}, true);\n"
                script += f"{alter} SET {identifier(key)} FROM CURRENT;\nCOMMIT;\n"
            else:
                script += f"{alter} SET {identifier(key)} = {literal(value)};\n"
        return script

    def swap(self, keep_as: str = "") -> str:
        """``keep_as``: the label of the copy with the old data. Without one, ``clear`` deletes that data."""
        old = name_of(self.database, keep_as or "old")
        script = f"BEGIN;\n{exchange(self.database, self.name, old)}{closed(identifier(old), self.database)}COMMIT;\n"
        return script + readers.grant(self.database)


def name_of(database: str, label: str) -> str:
    """Return the name of a copy. A long name is shortened alike for all labels."""
    room = NAME_BYTES - _LONGEST_LABEL - 1
    if len(database) > room and label not in OF_A_LOAD:
        database = f"{database[: room - 9]}~{hashlib.sha256(database.encode()).hexdigest()[:8]}"
    return f"{database}.{label}"


def closed(quoted: str, database: str) -> str:
    """The service's logins have the owner's rights. So has an administrator that is no superuser, which therefore needs its own."""
    owner = identifier(owner_of(database))
    return f"GRANT CONNECT ON DATABASE {quoted} TO CURRENT_USER;\nREVOKE CONNECT ON DATABASE {quoted} FROM {owner};\n"


def exchange(live: str, new: str, old: str) -> str:
    """Return the statement that renames the database ``live`` to ``old``, and ``new`` to ``live``."""
    block = _SWAP.format(names=f"{literal(live)}, {literal(new)}", live=identifier(live), new=identifier(new), old=identifier(old))
    return f"DO {literal(block)};\n"
