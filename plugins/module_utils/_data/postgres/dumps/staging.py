# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The SQL of the administrator around a load: a new database with a login of its own, which takes the place of the old one in a single transaction."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import plan
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.extensions import enter
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.model import owner_of
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import Psql
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.sql import identifier, literal

_LOOK = """\
SELECT jsonb_build_object(
  'trusted', (SELECT coalesce(jsonb_agg(name), '[]') FROM pg_available_extension_versions JOIN pg_available_extensions USING (name)
    WHERE version = default_version AND (trusted OR NOT superuser)),
  'extensions', (SELECT coalesce(jsonb_agg(ARRAY[extname, nspname] ORDER BY e.oid), '[]') FROM pg_extension e JOIN pg_namespace n ON n.oid = extnamespace),
  'own', (SELECT coalesce(jsonb_agg(what), '[]') FROM pg_database d, LATERAL (
    SELECT 'the setting ' || split_part(unnest(setconfig), '=', 1) FROM pg_db_role_setting WHERE setdatabase = d.oid
    UNION SELECT 'the rights of ' || pg_get_userbyid(grantee) FROM aclexplode(datacl) WHERE grantee NOT IN (0, datdba)) AS own(what)
    WHERE datname = current_database()));
"""
# A rename keeps new sessions out, and waits five seconds for the others. Only a session that began just before it makes it try again.
_SWAP = """\
BEGIN FOR attempt IN REVERSE 5..0 LOOP BEGIN
  PERFORM pg_stat_clear_snapshot();
  PERFORM pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname IN ({names}) AND usesysid IS NOT NULL;
  ALTER DATABASE {live} RENAME TO {old};
  ALTER DATABASE {new} RENAME TO {live};
  RETURN;
EXCEPTION WHEN object_in_use THEN IF attempt = 0 THEN RAISE; END IF; END; END LOOP; END"""


@dataclass(frozen=True)
class DatabaseFacts:
    """``extensions``: of the old database, with their schemas. ``own``: settings and rights that somebody gave it by hand."""

    trusted: Sequence[str]
    extensions: Mapping[str, str]
    own: Sequence[str]


def look(psql: Psql, database: str) -> DatabaseFacts:
    if not psql(f"SELECT 1 FROM pg_database WHERE datname = {literal(database)};\n").strip():
        raise NotFound(f"the server has no database {database}; run site.yml, which creates it")
    found = read_json(psql(enter(database) + _LOOK), "the output of psql")
    return DatabaseFacts(found["trusted"], dict(found["extensions"]), found["own"])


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
        return f"{script}REASSIGN OWNED BY {new} TO {owner};\nDROP OWNED BY {new};\n"

    def swap(self) -> str:
        return exchange(self.database, self.name, f"{self.database}.old")


def exchange(live: str, new: str, old: str) -> str:
    """Return the statement that renames the database ``live`` to ``old``, and ``new`` to ``live``."""
    block = _SWAP.format(names=f"{literal(live)}, {literal(new)}", live=identifier(live), new=identifier(new), old=identifier(old))
    return f"DO {literal(block)};\n"
