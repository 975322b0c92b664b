# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compute the SQL statements that lead from the state of a server to the wanted one. Only ``drop`` drops anything.

Each binding has a database, an owner that can't log in, and two logins that act as the owner (``role`` is a session default). So everything that a
migration creates belongs to the owner and outlives the login. All rights come from the owner.

On a managed server we are no superuser. An administrator with CREATEROLE and CREATEDB can give a database only to a role as which it may act, so it
becomes a member of each owner. It must not mention rights that it does not have itself.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field

from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import scram
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.catalog import RIGHTS, Catalog, Database, Role
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.model import Binding, Credential, Policy, readers_of
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.sql import identifier as name
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.sql import literal

Salt = Callable[[int], bytes]
SHARED = ("postgres", "template1")
MONITOR_LIMIT = 5


@dataclass(frozen=True)
class Statement:
    """An SQL statement and its description. Only the description is ever shown."""

    sql: str = field(repr=False)
    summary: str


@dataclass(frozen=True)
class Plan:
    """``roles`` run in a transaction, ``databases`` outside of one (CREATE DATABASE requires it), ``rights`` in another, ``extensions`` in their databases."""

    roles: tuple[Statement, ...] = ()
    databases: tuple[Statement, ...] = ()
    rights: tuple[Statement, ...] = ()
    extensions: tuple[Statement, ...] = ()

    @property
    def statements(self) -> tuple[Statement, ...]:
        return (*self.roles, *self.databases, *self.rights, *self.extensions)

    def script(self) -> str:
        """Return the SQL for ``psql`` with ON_ERROR_STOP. After an interruption, run it again to complete it."""
        return _transaction(self.roles) + _each(self.databases) + _transaction(self.rights) + _each(self.extensions)


def _each(statements: Sequence[Statement]) -> str:
    return "".join(f"{statement.sql};\n" for statement in statements)


def _transaction(statements: Sequence[Statement]) -> str:
    if not statements:
        return ""
    return f"BEGIN;\n{_QUIET};\n{_each(statements)}COMMIT;\n"


# Keep verifiers out of the server's log, whatever log_statement is set to, if the login may change the setting.
_QUIET = """\
DO $$ BEGIN PERFORM set_config('log_statement', 'none', true); EXCEPTION WHEN insufficient_privilege THEN NULL; END $$"""


def plan(catalog: Catalog, bindings: Sequence[Binding], credentials: Mapping[str, Credential], policy: Policy, salt: Salt) -> Plan:
    """Return the statements for all bindings. ``credentials``: by name of the binding's secret."""
    roles: list[Statement] = []
    databases: list[Statement] = []
    rights = [_close(name) for name in SHARED if (here := catalog.databases.get(name)) and here.open and here.ours]
    if policy.monitor:
        wanted = Role(login=True, limit=MONITOR_LIMIT, member_of=frozenset({"pg_monitor"}))
        roles += role(policy.monitor, catalog.roles.get(policy.monitor), wanted)
        if policy.monitor not in catalog.databases.get("postgres", Database("postgres")).granted:
            rights.append(Statement(f"GRANT CONNECT ON DATABASE postgres TO {name(policy.monitor)}", f"let {policy.monitor} connect to postgres"))
    for binding in bindings:
        roles += role(binding.owner, catalog.roles.get(binding.owner), Role())
        roles += _act_as(catalog, binding.owner)
        roles += logins(catalog, binding, credentials[binding.secret], policy, salt)
        here = catalog.databases.get(binding.database)
        if here is None:
            databases.append(Statement(f"CREATE DATABASE {name(binding.database)} OWNER {name(binding.owner)}", f"create database {binding.database}"))
        elif here.owner != binding.owner:
            rights.append(Statement(f"ALTER DATABASE {name(binding.database)} OWNER TO {name(binding.owner)}", f"give {binding.database} to {binding.owner}"))
        if here is None or here.open:
            rights.append(_close(binding.database))
    return Plan(tuple(roles), tuple(databases), tuple(rights))


def _act_as(catalog: Catalog, owner: str) -> list[Statement]:
    here = catalog.roles.get(owner)
    if catalog.superuser or (here is not None and here.ours):
        return []
    return [Statement(f"GRANT {name(owner)} TO CURRENT_USER", f"allow us to act as {owner}")]


def _close(database: str) -> Statement:
    return Statement(f"REVOKE ALL ON DATABASE {name(database)} FROM PUBLIC", f"close {database} to roles without a grant")


def logins(catalog: Catalog, binding: Binding, credential: Credential, policy: Policy, salt: Salt) -> list[Statement]:
    """Return the statements for both logins. Only the one in use must work; the other stays unchanged, as a rotation may be running."""
    statements: list[Statement] = []
    for login in binding.logins:
        here = catalog.roles.get(login)
        used = login == credential.username
        wanted = Role(
            login=used or (here is not None and here.login),
            limit=policy.connection_limit,
            member_of=frozenset({binding.owner}),
            settings={"role": binding.owner, **policy.settings},
        )
        statements += role(login, here, wanted)
        if used and not catalog.accepts(login, credential.password):
            made = scram.verifier(credential.password, salt(scram.SALT_BYTES))
            statements.append(Statement(f"ALTER ROLE {name(login)} PASSWORD {literal(made)}", f"set the password of {login}"))
    return statements


def role(title: str, here: Role | None, wanted: Role) -> list[Statement]:
    """Ensure that a role has exactly these attributes and settings, and at least these memberships."""
    quoted = name(title)
    statements: list[Statement] = []
    refused = [right for right in RIGHTS if here is None or right in here.rights]
    options = " ".join(["LOGIN" if wanted.login else "NOLOGIN", f"INHERIT CONNECTION LIMIT {wanted.limit}", *(f"NO{right}" for right in refused)])
    if here is None:
        statements.append(Statement(f"CREATE ROLE {quoted} {options}", f"create role {title} ({'login' if wanted.login else 'no login'})"))
    elif (here.login, here.limit, here.rights) != (wanted.login, wanted.limit, wanted.rights):
        statements.append(Statement(f"ALTER ROLE {quoted} {options}", f"correct role {title} ({'login' if wanted.login else 'no login'})"))
    current = here or Role()
    statements += [Statement(f"GRANT {name(group)} TO {quoted}", f"make {title} a member of {group}") for group in sorted(wanted.member_of - current.member_of)]
    for key in sorted(current.settings.keys() - wanted.settings.keys()):
        statements.append(Statement(f"ALTER ROLE {quoted} RESET {name(key)}", f"reset {key} of {title}"))
    for key, value in sorted(wanted.settings.items()):
        if current.settings.get(key) != value:
            statements.append(Statement(f"ALTER ROLE {quoted} SET {name(key)} = {literal(value)}", f"set {key} = {value} for {title}"))
    return statements


def enable(credential: Credential, salt: Salt) -> Plan:
    """Enable a login with this password."""
    made = scram.verifier(credential.password, salt(scram.SALT_BYTES))
    statement = f"ALTER ROLE {name(credential.username)} LOGIN PASSWORD {literal(made)}"
    return Plan(roles=(Statement(statement, f"let {credential.username} log in with a new password"),))


def drop(binding: Binding) -> Plan:
    """Drop a database with its roles. That fails while somebody is connected to it."""
    roles = ", ".join(map(name, (*binding.logins, binding.owner, readers_of(binding.database))))
    return Plan(
        databases=(Statement(f"DROP DATABASE IF EXISTS {name(binding.database)}", f"drop database {binding.database}"),),
        rights=(Statement(f"DROP ROLE IF EXISTS {roles}", f"drop the roles of {binding.database}"),),
    )


def retire(login: str) -> Plan:
    """Disable a login: remove its password and end its connections."""
    return Plan(
        roles=(Statement(f"ALTER ROLE {name(login)} NOLOGIN PASSWORD NULL", f"disable {login}"),),
        rights=(Statement(f"SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE usename = {literal(login)}", f"end connections of {login}"),),
    )
