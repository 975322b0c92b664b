# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The values decide whether a new type loses some: in a plan, in a trial and in truth, on real servers."""

from __future__ import annotations

import itertools
import random
from dataclasses import replace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill import breaking_changes
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill.databases import contents_of
from ansible_collections.slipway.platform.plugins.module_utils._data.schema import edits, postgres
from ansible_collections.slipway.platform.plugins.module_utils._data.schema.changes import BREAKS, HARMLESS, LOSES, compare, retyped
from support import databases

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module", params=["postgres", "mariadb"])
def new(request, tmp_path_factory):
    home = tmp_path_factory.mktemp("db")
    with databases.of_postgres() if request.param == "postgres" else databases.of_mariadb(home) as server:
        yield server


# The old type, the new one, a value that survives, and one that does not.
BOTH = [
    ("decimal(10,4)", "decimal(10,2)", "1.2300", "1.2345"),
    ("varchar(20)", "varchar(3)", "'abc'", "'abcd'"),
    ("text", "integer", "'7'", "'007'"),
    ("decimal(8,2)", "integer", "3", "3.5"),
    ("double precision", "float(10)", "0.5", "0.123456789012"),
    ("time(6)", "time(0)", "'10:00:00'", "'10:00:00.25'"),
    ("integer", "decimal(12,2)", "2147483647", None),
    ("integer", "varchar(255)", "-5", None),
    ("char(2)", "char(5)", "'d'", None),
]
OF_POSTGRES = [
    ("timestamp", "date", "'2027-01-02'", "'2027-01-02 03:04'"),
    ("timestamp", "timestamp(6)", "'2027-01-02 03:04:05.678'", None),
    ("date", "timestamp", "'2027-01-02'", None),
    ("numeric", "numeric(9,3)", "1.5", "1.5555"),
    ("json", "jsonb", """'{"b":  1, "a": 2}'""", None),
    ("uuid", "varchar(36)", "gen_random_uuid()", None),
    ("integer", "boolean", "1", "2"),
    ("inet", "cidr", "'10.0.0.0/8'", "'10.0.0.1/8'"),
    ("varchar(9)[]", "varchar(2)[]", "'{ab}'", "'{ab,abc}'"),
]
OF_MARIADB = [
    ("datetime", "date", "'2027-01-02'", "'2027-01-02 03:04'"),
    ("datetime", "datetime(6)", "'2027-01-02 03:04:05'", None),
    ("int unsigned", "bigint", "4294967295", None),
    ("int", "tinyint unsigned", "255", "-1"),
    ("varchar(9)", "varchar(9) CHARACTER SET latin1", "'größe'", "'日本'"),
    ("longtext CHARACTER SET latin1", "longtext", "'größe'", None),
    ("enum('a','ü''s','c')", "enum('ü''s','a')", "'ü''s'", "'c'"),
    ("set('a','b')", "set('a','b','c')", "'a,b'", None),
    ("enum('a','b')", "varchar(255)", "'b'", None),
]


def on_postgres(database):
    return database.engine is postgres.ENGINE


def retyping(database, column, name):
    if on_postgres(database):
        return f"ALTER TABLE t ALTER {column} TYPE {name} USING {column}::{name};"
    return f"SET sql_mode = ''; ALTER TABLE t MODIFY {column} {name};"


def judged(new, start, migration):
    """Return the losses of a plan that follows an empty stage, and those of a trial, each with its words."""
    stage, prod = new(), new()
    stage.run(start.partition("INSERT")[0])
    prod.run(start)
    earlier = stage.catalog()
    stage.run(migration)
    made = [edits.Edit.from_json(edit.to_json()) for edit in edits.between(earlier, stage.catalog())]
    changes = compare(*edits.replayed(prod.catalog(), [made]))
    altered = prod.altered(changes, seconds=300)
    decided = [change.decided(not altered[change]) if change in altered else change for change in changes]
    planned = {each.name: each.text(altered.get(change)) for change, each in zip(changes, decided, strict=True) if each.risk is LOSES}
    before = contents_of(prod)
    prod.run(migration)
    after = contents_of(prod, before.catalog)
    assert list(breaking_changes.gaps(before, after)) == []
    found = breaking_changes.of_database("db", before, after)
    return planned, {harm.name.removeprefix("loses:db/"): harm.text for harm in found if harm.name.startswith("loses")}


def test_a_type_loses_data_only_if_a_value_does_not_fit(new):
    database = new()
    cases = [*BOTH, *(OF_POSTGRES if on_postgres(database) else OF_MARIADB)]
    columns = {f"keeps{number}": (old, to, kept, kept) for number, (old, to, kept, _) in enumerate(cases)}
    columns |= {f"loses{number}": case for number, case in enumerate(cases) if case[3]}
    definitions = ", ".join(f"{name} {case[0]}" for name, case in columns.items())
    rows = ", ".join(f"({', '.join(case[side] for case in columns.values())})" for side in (2, 3))
    start = f"CREATE TABLE t (id integer, {definitions}); INSERT INTO t ({', '.join(columns)}) VALUES {rows};"
    migration = "".join(retyping(database, name, case[1]) for name, case in columns.items())

    planned, tried = judged(new, f"{start} INSERT INTO t (id) VALUES (1);", migration)

    assert set(planned) == set(tried) == {f"t.{name}" for name in columns if name.startswith("loses")}
    assert all(text.endswith("which alters 1 value") for text in planned.values()), planned


def test_the_shortcut_never_clears_a_type_that_alters_an_extreme_value(new):
    database = new()
    extremes = {
        "smallint": "-32768",
        "integer": "-2147483648",
        "bigint": "9223372036854775807",
        "decimal(5,0)": "-99999",
        "decimal(12,2)": "-9999999999.99",
        "decimal(20,2)": "999999999999999999.99",
        "float(10)": "0.1",
        "double precision": "-1.2345678901234567e-300",
        "char(6)": "'größer'",
        "varchar(6)": "'größe '",
        "varchar(40)": "repeat('ß', 40)",
        "text": "repeat('x', 300)",
        "date": "'9999-12-31'",
        "time(3)": "'23:59:59.999'",
        "timestamp(0)": "'2027-01-02 03:04:05'",
        "timestamp(6)": "'2027-01-02 03:04:05.678901'",
    }
    definitions = ", ".join(f"c{number} {name}" for number, name in enumerate(extremes))
    database.run(f"CREATE TABLE t ({definitions}); INSERT INTO t VALUES ({', '.join(extremes.values())});")
    columns = [element for element in database.catalog().elements if element.name]
    cleared = [(old, to.type) for old, to in itertools.permutations(columns, 2) if not retyped(old, to).is_in_doubt]
    random.Random(1).shuffle(cleared)

    counts = dict(database.rows(database.engine.converting(cleared, 30)))

    assert len(cleared) > 30
    assert [(old.type, to) for number, (old, to) in enumerate(cleared) if counts.get(number) != 0] == []


@pytest.mark.parametrize("hostile", ["text); DROP TABLE t; --", "int; END//\nDROP TABLE t//", "enum('a\\'); DROP TABLE t; --')"])
def test_a_recorded_type_is_only_data(new, hostile):
    database = new()
    database.run("CREATE TABLE t (x text); INSERT INTO t VALUES ('b');")
    column = database.catalog().elements[0]
    assert 0 not in database.altered([retyped(column, replace(column, type=hostile))]).values()
    assert database.count_elements([column]) == {"t.x": 1}


def test_values_that_take_too_long_stay_in_doubt(new):
    database = new()
    numbers = "generate_series(1, 200000) seq" if on_postgres(database) else "seq_1_to_200000"
    database.run(f"CREATE TABLE t (x bigint); INSERT INTO t SELECT seq FROM {numbers};")
    column = database.catalog().elements[0]
    change = retyped(column, replace(column, type="integer"))
    assert (database.altered([change], seconds=0.005), change.risk) == ({}, LOSES)
    assert database.altered([change], seconds=60) == {change: 0}


ENUM = "CREATE TYPE mood AS ENUM ('a', 'b');"
FEWER_LABELS = """ALTER TYPE mood RENAME TO old; CREATE TYPE mood AS ENUM ('a');
ALTER TABLE t ALTER x TYPE mood[] USING array_remove(x::text[], 'b')::mood[]; DROP TYPE old;"""
NARROWER_DOMAIN = """ALTER DOMAIN price RENAME TO old; CREATE DOMAIN price AS numeric(9,1);
ALTER TABLE t ALTER x TYPE price; DROP DOMAIN old;"""
PAIR = "CREATE TYPE pair AS (a integer, b text);"
ATTACH = "CREATE TABLE whole (x integer) PARTITION BY LIST (x); ALTER TABLE whole ATTACH PARTITION t FOR VALUES IN (1);"
RARE = [
    ("postgres", ENUM, "(x mood[])", "'{a,b}'", FEWER_LABELS, {"t.x"}),
    ("postgres", ENUM, "(x mood[])", "'{a}'", FEWER_LABELS, set()),
    ("postgres", ENUM, "(x mood)", "'b'", "ALTER TYPE mood RENAME VALUE 'b' TO 'c';", set()),
    ("postgres", "CREATE DOMAIN price AS numeric(9,2);", "(x price)", "1.25", NARROWER_DOMAIN, {"t.x"}),
    ("postgres", "CREATE DOMAIN price AS numeric(9,2);", "(x price)", "1.2", NARROWER_DOMAIN, set()),
    ("postgres", PAIR, "(x pair)", "(1, 'b')", "ALTER TYPE pair DROP ATTRIBUTE b;", {"t.x"}),
    ("postgres", PAIR, "(x pair)", "(1, 'b')", "ALTER TYPE pair ADD ATTRIBUTE c text;", set()),
    ("postgres", "", "(x integer)", "1", ATTACH, set()),
    ("mariadb", "", "(x int, y int)", "1, 5", "ALTER TABLE t MODIFY y int AS (x + 1) STORED;", {"t.y"}),
    ("mariadb", "", "(x int) WITH SYSTEM VERSIONING", "1", "ALTER TABLE t DROP SYSTEM VERSIONING;", {"t"}),
]


@pytest.mark.parametrize(("new", "types", "table", "row", "migration", "lost"), RARE, indirect=["new"])
def test_rarer_changes(new, types, table, row, migration, lost):
    planned, tried = judged(new, f"{types} CREATE TABLE t {table}; INSERT INTO t VALUES ({row});", migration)
    assert set(planned) == set(tried) == lost


@pytest.mark.parametrize("new", ["postgres"], indirect=True)
def test_only_the_trial_sees_a_conversion_that_cuts_values_for_a_wider_type(new):
    start = "CREATE TABLE t (x varchar(9)); INSERT INTO t VALUES ('secret');"
    planned, tried = judged(new, start, "ALTER TABLE t ALTER x TYPE text USING left(x, 3);")
    assert (planned, tried) == ({}, {"t.x": "the migration changes t.x from varchar(9) to text, which alters values"})


def test_a_column_that_requests_write_is_not_judged_by_its_checksum(new):
    database, visit = new(), "UPDATE t SET x = x + 1;"
    database.run("CREATE TABLE t (x integer); INSERT INTO t VALUES (1);")
    before = contents_of(database)
    database.run(visit + retyping(database, "x", "bigint"))
    after = contents_of(database, before.catalog, lambda: database.run(visit))
    assert breaking_changes.of_database("db", before, after) == []
    assert list(breaking_changes.gaps(before, after)) == ["whether the values of t.x have survived the new type"]


USERS = """CREATE TABLE teams (id integer PRIMARY KEY);
CREATE TABLE users (email varchar(50), gone date, age integer, team integer, CONSTRAINT mail UNIQUE (email),
  CONSTRAINT adult CHECK (age > 17 AND email IN ('a', 'b')), CONSTRAINT member FOREIGN KEY (team) REFERENCES teams (id));"""
DROP = "ALTER TABLE users DROP CONSTRAINT"
REDEFINED = [(BREAKS, "changes the rule of a unique constraint on users (email)")]
CONSTRAINTS = [
    (f"{DROP} mail;", "", [(BREAKS, "drops a unique constraint on users (email)")]),
    (f"{DROP} mail; CREATE UNIQUE INDEX other ON users (email);", "", []),
    (
        f"{DROP} mail; CREATE UNIQUE INDEX mail ON users (email) WHERE gone IS NULL;",
        f"{DROP} mail; CREATE UNIQUE INDEX mail ON users (email(5));",
        REDEFINED,
    ),
    (
        f"{DROP} mail; ALTER TABLE users ADD CONSTRAINT mail UNIQUE (email, gone);",
        "",
        [(BREAKS, "drops a unique constraint on users (email)"), (BREAKS, "adds a unique constraint on users (email, gone)")],
    ),
    (f"{DROP} adult; ALTER TABLE users ADD CONSTRAINT grown CHECK (age > 17 AND email IN ('a', 'b'));", "", []),
    (
        f"{DROP} adult; ALTER TABLE users ADD CONSTRAINT adult CHECK (age > 20 AND email IN ('a', 'b'));",
        "",
        [(BREAKS, "changes the rule of a check constraint on users")],
    ),
    (
        f"{DROP} member; ALTER TABLE users ADD CONSTRAINT member FOREIGN KEY (team) REFERENCES teams (id) ON DELETE CASCADE;",
        "",
        [(BREAKS, "changes the rule of a foreign key on users (team)")],
    ),
    (
        "ALTER TABLE users ALTER email TYPE varchar(90), ALTER age TYPE bigint;",
        "ALTER TABLE users MODIFY email varchar(90), MODIFY age bigint;",
        [(HARMLESS, "changes users.age from"), (HARMLESS, "changes users.email from")],
    ),
]


@pytest.mark.parametrize(("script", "for_mariadb", "expected"), CONSTRAINTS)
def test_constraints_are_compared_by_what_they_do(new, script, for_mariadb, expected):
    stage, prod = new(), new()
    stage.run(USERS)
    prod.run(USERS)
    before = stage.catalog()
    stage.run(script if on_postgres(stage) else for_mariadb or script)
    after = stage.catalog()
    foretold = compare(*edits.replayed(prod.catalog(), [edits.between(before, after)]))
    for changes in (compare(before, after), foretold):
        found = [(change.risk, change.text()) for change in changes]
        assert len(found) == len(expected), found
        assert all(any(risk is own and text.startswith(words) for own, text in found) for risk, words in expected), found
