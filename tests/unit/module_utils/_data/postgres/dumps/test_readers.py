# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Readers on a real server, as its superuser and as the master user of RDS."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, Conflict
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.ensure import Request, ensure
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.model import Binding, Policy, Server
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store import store
from ansible_collections.slipway.platform.plugins.module_utils._operations.backup.postgres.databases import Databases
from support.k8s_fixtures import api, client, time  # noqa: F401


class Database:
    def __init__(self, shop, cluster):
        self.shop, self.cluster, self.name = shop, cluster, shop.service.login.database
        self.service = self.name.removesuffix("_db")
        self.reader = f"{self.service}-reports"

    def converge(self, *readers, service=""):
        listed = [{"name": name, "service": service or self.service, "resource": ""} for name in readers]
        request = Request((Binding(self.service, "db", "shop"),), Server("db", 5432, "CA"), Policy(), readers=listed)
        return ensure(request, self.cluster, self.shop.admin, False)

    def session(self, secret):
        login = store.read(self.cluster).store[secret].data
        return self.shop.machine.psql(self.shop.machine.master.of(login["username"], login["password"], self.name))


@pytest.fixture
def database(shop, client):  # noqa: F811
    return Database(shop, client)


def test_a_reader_reads_old_and_new_tables_and_nothing_else(database):
    assert database.converge(database.reader).changed
    assert not database.converge(database.reader).changed
    reader, service = database.session(f"{database.reader}.reader"), database.session(f"{database.service}-db")
    service('CREATE SCHEMA "Later"; CREATE TABLE "Later".more AS SELECT 1;\n')
    assert reader('SELECT data FROM before; SELECT * FROM "Later".more;\n').split() == ["whole", "1"]
    for sql in ("DELETE FROM before", "CREATE TABLE mine ()", "CREATE TEMP TABLE mine ()", "TABLE pg_authid"):
        with pytest.raises(CommandFailed, match="permission denied"):
            reader(f"SET default_transaction_read_only = off;\n{sql};\n")


def test_a_reader_survives_a_load_and_a_restore_without_a_warning(database):
    database.converge(database.reader)
    reader = database.session(f"{database.reader}.reader")
    warnings = database.shop.load(database.shop.machine.legacy("--no-privileges"))
    assert not [warning for warning in warnings if "_readers" in warning]
    assert reader("SELECT count(*) FROM post;\n").strip() == "2"
    databases = Databases(database.shop.admin, database.shop.machine.programs)
    _, warnings = databases.take(database.name, "restored", databases)
    databases.swap(database.name, "restored", "replaced")
    try:
        assert (reader("SELECT count(*) FROM post;\n").strip(), warnings) == ("2", [])
        assert not database.converge(database.reader).changed
    finally:
        databases.discard(database.name, "replaced")


def test_a_reader_that_is_removed_is_locked_out(database):
    database.converge(database.reader)
    reader = database.session(f"{database.reader}.reader")
    misspelt = database.converge(database.reader, service="shpo")
    assert (misspelt.changed, len(misspelt.warnings), reader("SELECT 1;\n").strip()) == (False, 1, "1")
    assert database.converge().secrets[f"{database.reader}.reader"] == "deleted"
    assert not database.converge().changed
    with pytest.raises(CommandFailed, match="authentication failed"):
        reader("SELECT 1;\n")
    database.converge(database.reader)
    assert database.session(f"{database.reader}.reader")("SELECT data FROM before;\n").strip() == "whole"


def test_the_logins_of_others_are_neither_taken_nor_locked_out(database):
    login, admin = f"{database.service}_reports_reader", database.shop.admin
    admin(f"CREATE ROLE {database.service}_readers; CREATE ROLE {login} LOGIN IN ROLE {database.service}_readers;\n")
    database.converge()
    with pytest.raises(Conflict, match=f"somebody else made the login {login}"):
        database.converge(database.reader)
    assert admin(f"SELECT rolcanlogin FROM pg_roles WHERE rolname = '{login}';\n").strip() == "t"
