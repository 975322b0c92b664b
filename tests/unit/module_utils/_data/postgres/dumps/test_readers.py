# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Readers on a real server, as its superuser and as the master user of RDS."""

from __future__ import annotations

import random

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres.databases import Databases
from ansible_collections.slipway.platform.plugins.module_utils._base import waivers
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, Conflict
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.ensure import Request, ensure
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.model import Binding, Policy, Server
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store import store
from support.k8s_fixtures import api, client, time  # noqa: F401


class Database:
    def __init__(self, shop, cluster):
        self.shop, self.cluster, self.name = shop, cluster, shop.service.login.database
        self.service = self.name.removesuffix("_db")
        self.reader = f"{self.service}-reports"

    def converge(self, *readers, service="", check_mode=False):
        listed = [{"name": name, "service": service or self.service, "resource": ""} for name in readers]
        request = Request((Binding(self.service, "db", "shop"),), Server("db", 5432, "CA"), Policy(), readers=listed)
        return ensure(request, self.cluster, self.shop.admin, check_mode)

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


TABLE = "CREATE TABLE {0} AS SELECT 1 AS a; "
VIEW = TABLE.replace("{0}", "{0}_rows") + "CREATE VIEW {0} AS TABLE {0}_rows; "
FUNCTION = TABLE.replace("{0}", "{0}_log") + "CREATE FUNCTION {0}() RETURNS void LANGUAGE sql AS 'DELETE FROM {0}_log'"
# A migration, and the reader's attempt to write through what it made.
GRANTS = [
    (TABLE + "GRANT ALL ON {0} TO PUBLIC", "TRUNCATE {0}"),
    (TABLE + "GRANT DELETE ON {0} TO PUBLIC", "DELETE FROM {0}"),
    (TABLE + "GRANT UPDATE (a) ON {0} TO PUBLIC", "UPDATE {0} SET a = 2"),
    (TABLE + "GRANT SELECT, REFERENCES ON {0} TO PUBLIC", "DELETE FROM {0}"),
    (VIEW + "GRANT INSERT ON {0} TO PUBLIC", "INSERT INTO {0} VALUES (2)"),
    ("CREATE SEQUENCE {0}; GRANT USAGE ON {0} TO PUBLIC", "SELECT nextval('{0}')"),
    ("CREATE SEQUENCE {0}", "SELECT nextval('{0}')"),
    ("CREATE SCHEMA {0}; GRANT CREATE ON SCHEMA {0} TO PUBLIC", "CREATE TABLE {0}.mine ()"),
    ("CREATE SCHEMA {0}; CREATE TABLE {0}.t (a int); GRANT INSERT ON {0}.t TO PUBLIC", "INSERT INTO {0}.t VALUES (1)"),
    (FUNCTION, "SELECT {0}()"),
    (FUNCTION + " SECURITY DEFINER", "SELECT {0}()"),
    (FUNCTION + " SECURITY DEFINER; REVOKE EXECUTE ON FUNCTION {0} FROM PUBLIC", "SELECT {0}()"),
]


@pytest.mark.parametrize("seed", range(3))
def test_the_warning_names_exactly_what_a_reader_can_write(database, seed):
    database.converge()
    grants = {f"made_{number}_x": grant for number, grant in enumerate(random.Random(seed).sample(GRANTS, 9))}
    database.session(f"{database.service}-db")("".join(f"{sql.format(name)};\n" for name, (sql, _) in grants.items()))
    foretold = database.converge(database.reader, check_mode=True).warnings
    [warning] = database.converge(database.reader).warnings
    assert foretold == [warning] == database.converge(database.reader).warnings
    reader = database.session(f"{database.reader}.reader")
    with pytest.raises(CommandFailed):
        reader("SELECT 1;\n")
    with waivers.applied({"writing_reader": [database.reader]}):
        assert database.converge(database.reader).warnings == []
    for name, (sql, attempt) in grants.items():
        try:
            reader(f"SET default_transaction_read_only = off;\n{attempt.format(name)};\n")
            refusal = ""
        except CommandFailed as error:
            refusal = error.message
        assert "permission denied" in refusal or not refusal
        assert (name in warning) == (not refusal), sql


def test_later_grants_and_odd_names_are_named_until_they_are_revoked(database):
    assert database.converge(database.reader).warnings == []
    service, login = database.session(f"{database.service}-db"), f"{database.service}_reports_reader"
    odd = 'U&"a\\000ab\\001b\\2028"'
    service(f"CREATE TABLE {odd} (); GRANT INSERT ON {odd} TO {login}; SELECT lo_create(77);\n")
    service("GRANT ALL ON LARGE OBJECT 77 TO PUBLIC; ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO PUBLIC;\n")
    [warning] = database.converge(database.reader).warnings
    assert all(part in warning for part in ('table public."a', "later tables of", "object 77"))
    assert "\x1b" not in warning
    reader = database.session(f"{database.reader}.reader")
    with pytest.raises(CommandFailed, match="not permitted to log in"):
        reader("SELECT 1;\n")
    assert not database.converge(database.reader).changed
    service(f"DROP TABLE {odd}; SELECT lo_unlink(77); ALTER DEFAULT PRIVILEGES REVOKE ALL ON TABLES FROM PUBLIC;\n")
    assert database.converge(database.reader).warnings == []
    assert reader("SELECT 1;\n").strip() == "1"
