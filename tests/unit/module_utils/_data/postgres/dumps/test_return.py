# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A database that works comes back equal, by pg_dump of both sides and by the values that a dump computes anew."""

from __future__ import annotations

import io
import re
from dataclasses import replace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres.databases import Databases
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps import dump
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.model import owner_of
from support.dumps import Shop

SLUG = """\
CREATE SCHEMA ext; CREATE SCHEMA "my app"; CREATE EXTENSION unaccent SCHEMA ext; CREATE EXTENSION hstore SCHEMA ext;
SET search_path = "my app", ext, public;
CREATE FUNCTION plain(t text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT unaccent(t)';
CREATE FUNCTION slug(t text) RETURNS text LANGUAGE plpgsql IMMUTABLE AS $$BEGIN RETURN lower(plain(t)); END$$;
"""
EQUAL = {
    "search path": SLUG
    + """
CREATE DOMAIN title AS text CONSTRAINT short CHECK (length(slug(VALUE)) < 9);
COMMENT ON CONSTRAINT short ON DOMAIN title IS 'a';
CREATE DOMAIN tag AS text CHECK (slug(VALUE) <> '');
CREATE TABLE a (t title CHECK (slug(t) <> ''), s text GENERATED ALWAYS AS (slug(t)) STORED, tags tag[], h hstore);
CREATE UNIQUE INDEX ON a (slug(t)) WHERE slug(t) <> 'x'; CREATE STATISTICS st ON (slug(t || 'x')) FROM a;
CREATE FUNCTION inlined(t text) RETURNS text LANGUAGE sql AS 'SELECT lower(t)'; CREATE INDEX ON a (inlined(s));
CREATE TRIGGER h BEFORE UPDATE ON a FOR EACH ROW WHEN (old.h IS DISTINCT FROM new.h)
  EXECUTE FUNCTION suppress_redundant_updates_trigger();
CREATE TABLE p (t text CONSTRAINT named CHECK (slug(t) <> '')) PARTITION BY LIST (slug(t));
CREATE TABLE p1 PARTITION OF p FOR VALUES IN ('cafe'); COMMENT ON CONSTRAINT named ON p1 IS 'b';
CREATE FUNCTION fixed() RETURNS text LANGUAGE sql SET search_path = ext AS 'SELECT unaccent(''é'')';
INSERT INTO a VALUES ('Café', DEFAULT, '{é}', 'a=>b'); INSERT INTO p VALUES ('Café');
""",
    "a schema for each tenant": "".join(
        f"""CREATE SCHEMA t{n}; SET search_path = t{n};
CREATE FUNCTION base() RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT {n}';
CREATE FUNCTION plus(n int) RETURNS int LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN n + base(); END';
CREATE TABLE a (n int, m int GENERATED ALWAYS AS (plus(n)) STORED); INSERT INTO a VALUES (1);
"""
        for n in (1, 2)
    ),
    "other tables": """
CREATE TABLE z (k int PRIMARY KEY, name text); INSERT INTO z VALUES (1, 'one');
CREATE FUNCTION name_of(n int) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT name FROM z WHERE k = n';
CREATE DOMAIN known AS int CHECK (name_of(VALUE) IS NOT NULL);
CREATE TABLE a (k known CHECK (name_of(k) IS NOT NULL), name text NOT NULL GENERATED ALWAYS AS (name_of(k)) STORED);
CREATE TABLE b (k int GENERATED ALWAYS AS IDENTITY, name text GENERATED ALWAYS AS (name_of(k)) STORED);
CREATE TABLE p (d date, k int, name text NOT NULL GENERATED ALWAYS AS (name_of(k)) STORED) PARTITION BY RANGE (d);
CREATE TABLE p1 PARTITION OF p DEFAULT; INSERT INTO p VALUES ('2020-01-01', 1); INSERT INTO b DEFAULT VALUES;
ALTER TABLE p1 ADD CONSTRAINT c CHECK (d <= current_date);
ALTER TABLE p ADD CONSTRAINT c CHECK (d <= current_date) NOT VALID;
CREATE TABLE parent (k int CONSTRAINT c CHECK (name_of(k) IS NOT NULL));
CREATE TABLE child (CONSTRAINT c CHECK (name_of(k) IS NOT NULL)) INHERITS (parent);
CREATE TABLE child2 () INHERITS (child);
INSERT INTO a VALUES (1); INSERT INTO child2 VALUES (1); ALTER TABLE a ADD CHECK (k > 5) NOT VALID;
ALTER TABLE z ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY mine ON z TO {owner} USING (k = current_setting('app.tenant')::int);
""",
    "functions that fail without rows": """
CREATE TABLE z (k int, n int); INSERT INTO z VALUES (1, 10);
CREATE FUNCTION ten() RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT n FROM public.z WHERE k = 1';
CREATE TABLE y (k int, n int GENERATED ALWAYS AS (k * ten()) STORED CHECK (n IS NOT NULL)); INSERT INTO y VALUES (2);
CREATE FUNCTION "of (y)"(key int, more int DEFAULT 1) RETURNS int LANGUAGE plpgsql IMMUTABLE STRICT COST 7
  AS 'DECLARE m int; BEGIN SELECT n INTO STRICT m FROM y WHERE k = key AND n > 0; RETURN m + more; END';
CREATE DOMAIN present AS int NOT NULL; ALTER DOMAIN present RENAME TO given;
CREATE TABLE x (k int, n given GENERATED ALWAYS AS ("of (y)"(k)) STORED); INSERT INTO x VALUES (2);
CREATE FUNCTION of_x() RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT max(n) FROM x';
CREATE TABLE w (n int GENERATED ALWAYS AS (of_x()) STORED); INSERT INTO w DEFAULT VALUES;
CREATE UNIQUE INDEX ON x (k) WHERE k < ten(); COMMENT ON FUNCTION ten IS 'a';
CREATE FUNCTION half(n int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT m / 2 FROM (VALUES (n)) v(m)';
CREATE TABLE p (n int) PARTITION BY LIST (half(n)); CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1);
INSERT INTO p VALUES (2);
""",
    "domains in arrays": """
CREATE TABLE z AS SELECT 1 AS k;
CREATE FUNCTION has(n int) RETURNS bool LANGUAGE sql STABLE AS 'SELECT n IN (SELECT k FROM z)';
CREATE FUNCTION fine(t text) RETURNS bool LANGUAGE sql IMMUTABLE AS 'SELECT true';
CREATE DOMAIN member AS int NOT NULL CHECK (has(VALUE)); CREATE DOMAIN tag AS text CHECK (fine(VALUE));
CREATE TYPE pair AS (m member, t tag); CREATE TABLE a AS SELECT '{1}'::member[] AS members, '(1,Old)'::pair AS pair;
CREATE OR REPLACE FUNCTION fine(t text) RETURNS bool LANGUAGE sql IMMUTABLE AS 'SELECT t = lower(t)';
""",
    "a child that allows nulls": """
CREATE TABLE item (n int NOT NULL); CREATE TABLE "Draft" (more int) INHERITS (item);
CREATE TABLE sketch () INHERITS ("Draft"); ALTER TABLE "Draft" ALTER n DROP NOT NULL;
INSERT INTO "Draft" DEFAULT VALUES; INSERT INTO sketch DEFAULT VALUES;
""",
    "styles of values": """
SELECT format('ALTER DATABASE {database} SET %1$s; SET %1$s', style) FROM unnest(ARRAY['timezone = "Asia/Kolkata"',
  'datestyle = SQL, DMY', 'intervalstyle = sql_standard', 'extra_float_digits = -9', 'bytea_output = escape']) style
\\gexec
CREATE FUNCTION shown(t text) RETURNS text LANGUAGE sql IMMUTABLE
  AS $$SELECT concat(t::date, interval '1 day', pi(), bytea 'a')$$;
CREATE TABLE a (t text, i interval DEFAULT '-1 day +2 hours', at timestamptz CHECK (at BETWEEN '2020-02-01' AND now()),
  s text GENERATED ALWAYS AS (CASE WHEN at > '2020-02-01' THEN shown(t) END) STORED);
INSERT INTO a (t, at) VALUES ('25/03/2024', '2020-02-01 01:00'), ('01/03/2024', '2020-02-01 01:00');
""",
    "materialized views": """
CREATE TABLE t AS SELECT timestamptz '2020-01-01 23:00Z' AS at; SET timezone = 'Asia/Tokyo';
CREATE MATERIALIZED VIEW z AS SELECT at::date AS day FROM t; CREATE UNIQUE INDEX ON z (day);
CREATE MATERIALIZED VIEW y AS TABLE z; CREATE MATERIALIZED VIEW empty AS TABLE y WITH NO DATA;
CREATE FUNCTION days() RETURNS bigint LANGUAGE sql AS 'SELECT count(*) FROM public.y';
CREATE MATERIALIZED VIEW a AS SELECT days();
CREATE OR REPLACE FUNCTION days() RETURNS bigint LANGUAGE sql AS 'SELECT count(*) FROM y';
ALTER DATABASE {database} SET timezone = 'Asia/Tokyo';
""",
    "privileges": """
CREATE SCHEMA closed; CREATE TABLE closed.log (id serial, "a TO {owner} b" text); INSERT INTO closed.log DEFAULT VALUES;
CREATE MATERIALIZED VIEW closed.m AS TABLE closed.log; CREATE TYPE closed.e AS ENUM ();
CREATE FUNCTION closed.f(n int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT n';
CREATE INDEX ON closed.log (closed.f(id));
REVOKE ALL ON closed.log, closed.m FROM {owner}; GRANT INSERT, UPDATE ("a TO {owner} b") ON closed.log TO {owner};
GRANT SELECT (id) ON closed.log TO reader WITH GRANT OPTION; GRANT SELECT ON before TO PUBLIC, {database}_a;
REVOKE UPDATE ON SEQUENCE closed.log_id_seq FROM {owner}; REVOKE ALL ON FUNCTION closed.f FROM PUBLIC, {owner};
REVOKE USAGE ON TYPE closed.e FROM PUBLIC; REVOKE CREATE ON SCHEMA closed FROM {owner};
REVOKE ALL ON SCHEMA public FROM PUBLIC; GRANT USAGE ON SCHEMA public TO {owner};
ALTER DEFAULT PRIVILEGES REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC, {owner};
ALTER DEFAULT PRIVILEGES REVOKE DELETE ON TABLES FROM {owner};
ALTER DEFAULT PRIVILEGES IN SCHEMA closed GRANT SELECT ON TABLES TO reader WITH GRANT OPTION;
SELECT lo_from_bytea(4711, 'large'); GRANT SELECT ON LARGE OBJECT 4711 TO reader;
""",
    "a new schema public": """
DROP SCHEMA public CASCADE; CREATE SCHEMA public; GRANT USAGE ON SCHEMA public TO reader;
CREATE TABLE a (n int PRIMARY KEY REFERENCES a); INSERT INTO a VALUES (1);
""",
    "odd words and settings": r"""
CREATE TABLE spans (begin int, "end" text, owner text); INSERT INTO spans VALUES (1, E'\\.\n€''\\', 'GRANT me;');
CREATE FUNCTION first() RETURNS int LANGUAGE sql BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END;
SELECT spans.begin FROM spans; END;
CREATE RULE r AS ON DELETE TO spans DO INSTEAD (NOTIFY a; NOTIFY b); COMMENT ON TABLE spans IS E'a\\''; GRANT b;';
CREATE TEXT SEARCH CONFIGURATION mine (COPY = simple);
ALTER DATABASE {database} SET default_text_search_config = 'public.mine';
ALTER DATABASE {database} SET standard_conforming_strings = off;
ALTER DATABASE {database} SET search_path = "a b", "$user";
RESET ROLE; SET ROLE NONE; ALTER ROLE CURRENT_USER IN DATABASE {database} SET search_path = "c,d", public;
""",
}
VALUES = """\
SELECT format('SELECT %L, array_agg(t::text ORDER BY t::text) FROM %s t', oid::regclass, oid::regclass) FROM pg_class
WHERE relkind IN ('r', 'm') AND relispopulated AND oid >= 16384 ORDER BY oid::regclass::text \\gexec
SELECT setrole, setconfig FROM pg_db_role_setting JOIN pg_database d ON d.oid = setdatabase
WHERE datname = current_database() ORDER BY 1;
"""


def restored(shop: Shop, sql: str, *options: str, mask: str = "") -> list[str]:
    """Run SQL as the service, and make the copy ``new``."""
    database, machine = shop.service.login.database, shop.machine
    shop.service(sql.replace("{owner}", owner_of(database)).replace("{database}", database))
    with dump.streamed(replace(machine.superuser, database=database), machine.programs, *options) as stream:
        content = stream.read()
    return Databases(shop.admin, machine.programs).receive(database, "new", io.BytesIO(content), mask=mask)


def seen(shop: Shop, database: str) -> list[str]:
    text = shop.machine.pg_dump(database, "--encoding=UTF8").decode() + ask(shop, database, VALUES)
    return re.sub(r"(?m)^\\(un)?restrict .*", "", text).splitlines()


def ask(shop: Shop, database: str, sql: str) -> str:
    return shop.machine.psql(replace(shop.machine.superuser, database=database))(sql)


@pytest.fixture(autouse=True)
def _without_the_copy(shop: Shop):
    yield
    Databases(shop.admin, shop.machine.programs).discard(shop.service.login.database, "new")


@pytest.mark.parametrize("kind", EQUAL)
def test_a_database_that_works_returns_equal(shop: Shop, kind: str) -> None:
    database = shop.service.login.database
    assert restored(shop, EQUAL[kind], *(["--format=custom"] if shop.admin.login.host else [])) == []
    assert seen(shop, f"{database}.new") == seen(shop, database)


def test_a_copy_is_compared_whatever_its_indexes_and_partitions_need(shop: Shop) -> None:
    sql = """
CREATE FUNCTION plain(t text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT lower(t)';
CREATE FUNCTION key(t text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT t';
CREATE TABLE a AS SELECT 'A' AS t; CREATE INDEX ON a (key(t));
CREATE TABLE b AS TABLE a; CREATE STATISTICS s ON key(t) FROM b;
CREATE OR REPLACE FUNCTION key(t text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT plain(t)';
CREATE TYPE e AS ENUM ('a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'); CREATE TABLE h (e e) PARTITION BY HASH (e);
CREATE TABLE h0 PARTITION OF h FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE h1 PARTITION OF h FOR VALUES WITH (MODULUS 2, REMAINDER 1);
INSERT INTO h SELECT unnest(enum_range(NULL::e));
"""
    shop.service(sql)
    databases = Databases(shop.admin, shop.machine.programs)
    found, warnings = databases.take(shop.service.login.database, "new", databases)
    assert (sorted(found), warnings) == (["public.a", "public.b", "public.before", "public.h"], [])


def test_all_that_cannot_return_equal_is_named(shop: Shop) -> None:
    sql = """
CREATE TABLE t (n int, until timestamptz CONSTRAINT future CHECK (until > now()), hidden bool);
INSERT INTO t VALUES (1, clock_timestamp() + '1 ms', false), (2, NULL, true); SELECT pg_sleep(0.002);
CREATE TABLE d AS SELECT 1 AS n; CREATE MATERIALIZED VIEW stale AS SELECT 1 / n FROM d; UPDATE d SET n = 0;
ALTER TABLE t ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY shown ON t TO {owner} USING (NOT hidden);
CREATE MATERIALIZED VIEW shown AS SELECT n FROM t;
CREATE MATERIALIZED VIEW base AS TABLE d; CREATE MATERIALIZED VIEW above AS TABLE base;
REFRESH MATERIALIZED VIEW base WITH NO DATA;
CREATE FUNCTION has(k int) RETURNS bool LANGUAGE sql AS 'SELECT k IN (SELECT n FROM d)';
CREATE DOMAIN member AS int CHECK (VALUE > 5 OR has(VALUE)); CREATE TABLE a AS SELECT '{0}'::member[];
CREATE DOMAIN mail AS text NOT NULL; CREATE TABLE joined AS SELECT (SELECT 'a'::mail WHERE false);
CREATE TABLE up (a int); CREATE TABLE down (b int) INHERITS (up); CREATE TABLE below () INHERITS (down);
CREATE TABLE same () INHERITS (up); ALTER TABLE up ADD c int;
CREATE FUNCTION dice() RETURNS float LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN random(); END';
CREATE TABLE game (n float GENERATED ALWAYS AS (dice()) STORED); INSERT INTO game DEFAULT VALUES;
CREATE TABLE p (k int PRIMARY KEY); CREATE TABLE c (k int REFERENCES p ON DELETE CASCADE);
CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
CREATE TRIGGER keep BEFORE DELETE ON c FOR EACH ROW EXECUTE FUNCTION keep();
INSERT INTO p VALUES (1); INSERT INTO c VALUES (1); DELETE FROM p;
"""
    database = shop.service.login.database
    ask(shop, database, "REVOKE EXECUTE ON FUNCTION citext_cmp FROM PUBLIC;\n")
    ask(shop, database, "ALTER DEFAULT PRIVILEGES GRANT ALL ON TYPES TO old;\n")
    ask(shop, database, "CREATE TABLE theirs (); ALTER TABLE theirs OWNER TO old;\n")
    said = "\n".join(restored(shop, sql))
    wanted = ["future of the table t is now NOT VALID", "member is now NOT VALID", "c_k_fkey is now NOT VALID"]
    wanted += ["stale can't be read", "shown has only", "view public.above", "citext_cmp", "its privileges"]
    wanted += ["domain mail is now", "first in public.below, public.down. ", "values: game.n.", "objects of old."]
    assert [words for words in wanted if words not in said] == []
    sql = "SELECT count(*), (TABLE shown), (SELECT convalidated FROM pg_constraint WHERE conname = 'future') FROM t;\n"
    assert ask(shop, f"{database}.new", sql) == "2|1|f\n"


def test_a_function_that_an_edited_dump_changes_stays_changed(shop: Shop) -> None:
    define = "FUNCTION public.{}() RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT n FROM (VALUES ({})) v(n)';\n"
    sql = "SELECT pg_catalog.set_config('search_path', '', false);\n"
    sql += "".join(f"CREATE {define.format(name, 1)}" for name in "abc")
    edits = [f"CREATE OR REPLACE {define.format('a', 2)}", "ALTER FUNCTION c RENAME TO d;", "DROP FUNCTION b;"]
    sql += "".join(f"CREATE {define.format(f'f{n}', 0)}CREATE TABLE t{n} (); {edit}\n" for n, edit in enumerate(edits))
    shop.load(sql.encode(), by_hand=True)
    assert shop.service("SELECT a(), d(), to_regproc('b'), to_regproc('c');\n") == "2|1||\n"


def test_a_mask_changes_a_table_that_its_owner_may_not_change(shop: Shop) -> None:
    sql = "CREATE TABLE public.a (t text); CREATE INDEX ON a (slug(t)); INSERT INTO a VALUES ('é');"
    sql += "REVOKE UPDATE ON a FROM {owner};\n"
    assert restored(shop, SLUG + sql, mask="UPDATE a SET t = 'masked'") == []
    database = shop.service.login.database
    sql = f"SELECT t, has_table_privilege('{owner_of(database)}', 'a', 'UPDATE'), "
    sql += "(SELECT proconfig FROM pg_proc WHERE proname = 'slug') FROM a;\n"
    assert ask(shop, f"{database}.new", sql) == "masked|f|\n"
