# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Logins that may read a database, and nothing else.

The rights belong to a group for each database, so a copy that is swapped in needs no list of readers. The built-in
pg_read_all_data would also show the verifiers of all passwords (cloudnative-pg, issue 11547).
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import model, plan, scram
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.catalog import Catalog, Role
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.declaration import wrong_readers
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.extensions import enter
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.model import Binding, Policy, Server, owner_of, readers_of
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.plan import Plan, Salt, Statement
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import Psql
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.sql import identifier, literal
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import SecretSpec, Stored

SECRET_TYPE = "slipway.platform/postgresql-reader"
"""Not the type of a binding, which rotations and the search for unused data look for."""
_CONNECTIONS = 10

# Each row is a statement that the group still lacks. There is none if the group does not exist.
_LACKING = """\
SELECT command FROM pg_roles g, pg_roles o, LATERAL (
  SELECT format('GRANT CONNECT ON DATABASE %I TO %I', current_database(), g.rolname)
    WHERE NOT has_database_privilege(g.oid, current_database(), 'CONNECT')
  UNION ALL SELECT format('GRANT USAGE ON SCHEMA %I TO %I', nspname, g.rolname) FROM pg_namespace n
    WHERE nspowner IN (o.oid, 'pg_database_owner'::regrole) AND nspname !~ '^pg_'
      AND NOT has_schema_privilege(g.oid, n.oid, 'USAGE')
  UNION ALL SELECT format('GRANT SELECT ON TABLE %s.%I TO %I', relnamespace::regnamespace, relname, g.rolname)
    FROM pg_class c WHERE relowner = o.oid AND relkind IN ('r', 'p', 'v', 'm', 'f', 'S') AND relpersistence <> 't'
      AND NOT has_table_privilege(g.oid, c.oid, 'SELECT')
  UNION ALL SELECT format('ALTER DEFAULT PRIVILEGES FOR ROLE %I GRANT %s TO %I', o.rolname, what, g.rolname)
    FROM (VALUES ('r', 'SELECT ON TABLES'), ('S', 'SELECT ON SEQUENCES'), ('n', 'USAGE ON SCHEMAS')) d(type, what)
    WHERE NOT EXISTS (SELECT FROM pg_default_acl, aclexplode(defaclacl) a
      WHERE (defaclrole, defaclnamespace, defaclobjtype::text, a.grantee) = (o.oid, 0, type, g.oid))
) lacking(command) WHERE g.rolname = {group} AND o.rolname = {owner}"""


@dataclass(frozen=True)
class Reader:
    name: str
    binding: Binding

    @property
    def login(self) -> str:
        return _login(self.name)

    @property
    def secret(self) -> str:
        return _secret(self.name)

    @property
    def group(self) -> str:
        return readers_of(self.binding.database)

    def wanted(self, server: Server) -> SecretSpec:
        """It has the entries of a binding."""
        return replace(model.wanted(self.binding, server, self.login), name=self.secret, type=SECRET_TYPE, labels={})


def _login(name: str) -> str:
    return f"{name.replace('-', '_')}_reader"


def _secret(name: str) -> str:
    """No secret of a service has a dot in this place."""
    return f"{name}.reader"


def chosen(items: Sequence[Mapping[str, str]], used: Mapping[Binding, Binding]) -> tuple[list[Reader], list[str]]:
    """Return the readers, and a warning for each whose database does not exist yet. Raises ``InvalidInput``."""
    if mistakes := list(wrong_readers(items)):
        raise InvalidInput("; ".join(map(str, mistakes)))
    readers, warnings = [], []
    for item in items:
        where = f"postgres_readers ({item['name']})"
        of_service = {own: binding for own, binding in used.items() if own.service == item["service"]}
        fitting = {binding for own, binding in of_service.items() if item["resource"] in ("", own.resource)}
        if len(fitting) > 1:
            resources = " or ".join(sorted(own.resource for own in of_service))
            raise InvalidInput(f"{where}: {item['service']} has several databases: write resource: {resources}")
        if not fitting:
            known = ", ".join(sorted(f"{own.service}.{own.resource}" for own in used)) or "none"
            warnings.append(f"{where} has no effect, because its service has no such database; there are: {known}")
        readers += [Reader(item["name"], binding) for binding in fitting]
    return readers, warnings


def logins(catalog: Catalog, passwords: Mapping[Reader, str], policy: Policy, salt: Salt, locked: Collection[Reader] = ()) -> Plan:
    """Return the statements for the groups and logins. ``locked``: the readers that must not log in."""
    roles: list[Statement] = []
    endings: list[Statement] = []
    for group in sorted({reader.group for reader in passwords}):
        roles += plan.role(group, catalog.roles.get(group), Role())
    settings = {**policy.settings, "default_transaction_read_only": "on"}
    for reader, password in passwords.items():
        _refuse_foreign(catalog, reader)
        wanted = Role(login=reader not in locked, limit=_CONNECTIONS, member_of=frozenset({reader.group}), settings=settings)
        present = catalog.roles.get(reader.login)
        roles += plan.role(reader.login, present, wanted)
        if reader in locked:
            endings += plan.retire(reader.login).rights if present and present.login else ()
        elif not catalog.accepts(reader.login, password):
            verifier = literal(scram.verifier(password, salt(scram.SALT_BYTES)))
            sql = f"ALTER ROLE {identifier(reader.login)} PASSWORD {verifier}"
            roles.append(Statement(sql, f"set the password of {reader.login}"))
    return Plan(roles=tuple(roles), rights=tuple(endings))


def _groups(catalog: Catalog) -> set[str]:
    """Return the groups of the services' databases. Groups that somebody made for other databases are not ours."""
    owners = {name: catalog.roles.get(owner_of(name)) for name in catalog.databases}
    return {readers_of(name) for name, owner in owners.items() if owner and owner.ours}


def _refuse_foreign(catalog: Catalog, reader: Reader) -> None:
    role = catalog.roles.get(reader.login)
    if role and role.login and role.member_of.isdisjoint({reader.group, *_groups(catalog)}):
        advice = "choose another name, or drop that role"
        raise Conflict(f"postgres_readers ({reader.name}): somebody else made the login {reader.login}: {advice}")


def leaving(catalog: Catalog, listed: Collection[str], readers: Iterable[Reader]) -> Plan:
    """Lock out the readers whose names are not ``listed``, and take moved ones from their earlier databases.

    A login is disabled and not dropped, since it may own large objects. A listed one without a database stays as it is.
    """
    groups = {reader.login: reader.group for reader in readers}
    undecided = set(map(_login, listed)).difference(groups)
    roles: list[Statement] = []
    endings: list[Statement] = []
    own_groups = _groups(catalog)
    for login, role in sorted(catalog.roles.items()):
        if not (login.endswith("_reader") and role.login) or login in undecided:
            continue
        held = own_groups & role.member_of
        for group in sorted(held - {groups.get(login)}):
            sql = f"REVOKE {identifier(group)} FROM {identifier(login)}"
            roles.append(Statement(sql, f"take {group} from {login}"))
        if held and login not in groups:
            retired = plan.retire(login)
            roles += retired.roles
            endings += retired.rights
    return Plan(roles=tuple(roles), rights=tuple(endings))


def rights(psql: Psql | None, catalog: Catalog, readers: Iterable[Reader]) -> tuple[Statement, ...]:
    """Return a statement for each database whose group lacks a right."""
    databases = sorted({reader.binding.database for reader in readers})
    lacking = [name for name in databases if _lacks_rights(psql, catalog, name)]
    return tuple(Statement(f"{grant(name)}SELECT", f"let {readers_of(name)} read {name}") for name in lacking)


def _lacks_rights(psql: Psql | None, catalog: Catalog, database: str) -> bool:
    if psql is None or database not in catalog.databases or readers_of(database) not in catalog.roles:
        return True
    return bool(psql(f"{enter(database)}{_lacking(database)} LIMIT 1;\n").strip())


def grant(database: str) -> str:
    """Return the script that gives the readers of a database all rights that they lack. It ends in that database."""
    return f"{enter(database)}{_lacking(database)} \\gexec\n"


def _lacking(database: str) -> str:
    return _LACKING.format(group=literal(readers_of(database)), owner=literal(owner_of(database)))


def outdated(stored: Mapping[str, Stored], listed: Collection[str]) -> list[str]:
    """Return the secrets of readers that are no longer listed."""
    needed = set(map(_secret, listed))
    return sorted(name for name, secret in stored.items() if secret.type == SECRET_TYPE and name not in needed)
