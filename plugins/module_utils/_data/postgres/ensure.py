# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create databases, roles and bindings, for the module ``postgres_database``.

The store is written before the server. After an interruption, the next run finds the password in the store and sets it on the server.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import migrations
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import SECRET
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import catalog as pg_catalog
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import extensions, model, plan, readers, writable
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.catalog import Catalog
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.model import Binding, Credential, Policy, Server
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.plan import Plan
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import Administrator
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store import store
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.ensure import KNOWN_LATER
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import NAMESPACE, SecretSpec
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.resources import shared


@dataclass(frozen=True)
class Request:
    """``superuser``: in check mode without a server, whether the login will be a superuser. ``store``: namespace of the secret store."""

    bindings: tuple[Binding, ...]
    server: Server
    policy: Policy
    superuser: bool = True
    store: str = NAMESPACE
    extensions: Mapping[Binding, Sequence[str]] = field(default_factory=dict)
    readers: Sequence[Mapping[str, str]] | None = None
    """None leaves all readers as they are."""


@dataclass(frozen=True)
class Result:
    """``statements``: descriptions of the SQL. ``orphans``: databases without a resource, which are never dropped automatically."""

    bindings: list[dict[str, str]]
    statements: list[str]
    orphans: list[str]
    secrets: dict[str, str]
    warnings: list[str] = field(default_factory=list)

    @property
    def changed(self) -> bool:
        return bool(self.statements) or any(action != "unchanged" for action in self.secrets.values())

    @property
    def diff(self) -> dict[str, str]:
        lines = [*self.statements, *(f"secret {name} {action}" for name, action in self.secrets.items() if action != "unchanged")]
        return {"before": "", "after": "".join(f"{line}\n" for line in lines)}


def ensure(request: Request, client: Client | None, psql: Administrator | None, dry_run: bool, random: store.Random | None = None) -> Result:
    """Create the database, roles and secret of every binding. In check mode, client and psql may be None if there is no server yet."""
    random = random or store.Random()
    state = store.read(client, namespace=request.store) if client else store.State(namespace=request.store)
    used, warnings = shared(request.bindings, state.store, model.SECRET_TYPE)
    bindings = tuple(dict.fromkeys(used.values()))
    model.check(bindings)
    reading, without_database = readers.chosen(request.readers or (), used)
    secrets = store.plan(_all_wanted(bindings, reading, request.server, state), (), "", state, random)
    secrets = store.sparing(client, secrets) if client else secrets
    stored = {change.after.name: change.after for change in secrets.secrets if change.after}
    credentials = {binding.secret: model.credential(binding, stored[binding.secret]) for binding in bindings}
    of_readers = {reader: stored[reader.secret].data[model.PASSWORD] for reader in reading}
    passwords = _passwords(bindings, credentials, of_readers)
    catalog = pg_catalog.look(psql, passwords) if psql else Catalog(superuser=request.superuser)
    steps = plan.plan(catalog, bindings, credentials, request.policy, random.bytes)
    wishes = [extensions.Wish(name, used[own], f"{own.service}.{own.resource}") for own, names in request.extensions.items() for name in names]
    steps = replace(steps, extensions=extensions.plan(extensions.look(psql, wishes, catalog.databases), wishes, request.policy.admin_extensions))
    outdated: list[str] = []
    locked = writable.locked_out(psql, catalog, reading)
    if request.readers is not None:
        logins = readers.logins(catalog, of_readers, request.policy, random.bytes, locked)
        listed = [item["name"] for item in request.readers]
        leaving = readers.leaving(catalog, listed, reading)
        steps = _with_readers(steps, logins, leaving, readers.rights(psql, catalog, reading))
        outdated = readers.outdated(state.store, listed)
    warnings = [*warnings, *without_database, *locked.values()]
    if client and psql and not dry_run:
        store.write(client, secrets.changes)
        _forget_migrations(client, [own for own, binding in used.items() if binding.database not in catalog.databases])
        if steps.statements:
            psql(steps.script())
        _delete_secrets(client, request.store, outdated)
    result = _result(used, secrets, steps, catalog, dry_run)
    actions = {**result.secrets, **dict.fromkeys(outdated, "deleted")}
    return replace(result, secrets=actions, warnings=warnings)


def _all_wanted(
    bindings: Sequence[Binding],
    reading: Sequence[readers.Reader],
    server: Server,
    state: store.State,
) -> list[SecretSpec]:
    return [*(_wanted(binding, server, state) for binding in bindings), *(reader.wanted(server) for reader in reading)]


def _delete_secrets(client: Client, namespace: str, names: Sequence[str]) -> None:
    for name in names:
        client.delete(SECRET, namespace, name)


def _with_readers(steps: Plan, logins: Plan, leaving: Plan, rights: tuple[plan.Statement, ...]) -> Plan:
    """The rights come last, because they run in their databases and cover the tables of extensions."""
    roles, endings = (*steps.roles, *logins.roles, *leaving.roles), (*steps.rights, *logins.rights, *leaving.rights)
    return replace(steps, roles=roles, rights=endings, extensions=(*steps.extensions, *rights))


def _forget_migrations(client: Client, new: Sequence[Binding]) -> None:
    """After the loss of a volume, the Jobs of the old databases are still there."""
    for namespace in sorted({own.namespace for own in new}):
        migrations.forget(client, namespace, {own.service for own in new if own.namespace == namespace})


def _passwords(
    bindings: Sequence[Binding],
    credentials: Mapping[str, Credential],
    of_readers: Mapping[readers.Reader, str],
) -> dict[str, tuple[str, str]]:
    used = [(credentials[binding.secret], binding) for binding in bindings]
    used += [(Credential(reader.login, password), reader.binding) for reader, password in of_readers.items()]
    return {credential.username: (credential.password, binding.database) for credential, binding in used}


def _wanted(binding: Binding, server: Server, state: store.State) -> SecretSpec:
    """Return the binding with the login that is in use; a new binding starts with the first."""
    here = state.store.get(binding.secret)
    return model.wanted(binding, server, model.credential(binding, here).username if here else binding.logins[0])


def _result(used: Mapping[Binding, Binding], secrets: store.Plan, steps: plan.Plan, catalog: Catalog, dry_run: bool) -> Result:
    by_name: Mapping[str, store.Change] = {change.after.name: change for change in secrets.secrets if change.after}
    return Result(
        bindings=[_binding(wanted, binding, by_name[binding.secret], dry_run) for wanted, binding in used.items()],
        statements=[statement.summary for statement in steps.statements],
        orphans=_orphans(catalog, list(used.values())),
        secrets={name: change.action for name, change in by_name.items()},
    )


def _binding(wanted: Binding, binding: Binding, change: store.Change, dry_run: bool) -> dict[str, str]:
    version = KNOWN_LATER if change.after is None or (dry_run and change.action == "created") else change.after.version
    return {
        "service": wanted.service,
        "resource": wanted.resource,
        "namespace": wanted.namespace,
        "secret": binding.secret,
        "database": binding.database,
        "type": model.TYPE,
        "version": version,
    }


_OF_THE_SERVER = {"postgres", "template0", "template1", "rdsadmin"}


def _orphans(catalog: Catalog, bindings: Sequence[Binding]) -> list[str]:
    wanted = {binding.database for binding in bindings} | _OF_THE_SERVER
    return sorted(catalog.databases.keys() - wanted)
