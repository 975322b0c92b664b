# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
import pytest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.sql import breaking

BREAKING = {
    "DROP TABLE IF EXISTS a, public.b CASCADE;": ["a is dropped", "b is dropped"],
    'ALTER TABLE ONLY "public"."Orders" DROP COLUMN IF EXISTS "Note" CASCADE': ["orders.note is dropped"],
    "alter table a\r\n  add b numeric(10, 2),\r\n  drop c,\r\n drop type;": ["a.c is dropped", "a.type is dropped"],
    "ALTER TABLE a DROP type CASCADE, DROP COLUMN key;": ["a.type is dropped", "a.key is dropped"],
    "ALTER TABLE a RENAME TO b;": ["a is renamed"],
    "ALTER TABLE a RENAME b TO c;": ["a.b is renamed"],
    "RENAME TABLE `a` TO `b`, c TO d;": ["a is renamed", "c is renamed"],
    "ALTER TABLE a ALTER COLUMN b TYPE int USING b::int;": ["a.b gets another type"],
    "ALTER TABLE a ALTER b SET NOT NULL;": ["a.b becomes required"],
    "ALTER TABLE `a` CHANGE `b` `c` int, MODIFY d int;": ["a.b gets another definition", "a.d gets another definition"],
    "ALTER TABLE a ADD COLUMN b text NOT NULL;": ["a.b is required, but has no default"],
    'ALTER TABLE a ADD "default" int NOT NULL;': ["a.default is required, but has no default"],
    "ALTER TABLE a ADD b int DEFAULT 0 NOT NULL; ALTER TABLE a ALTER b DROP DEFAULT;": ["a.b loses its default"],
    "ALTER TYPE mood RENAME VALUE 'sad' TO 'blue';": ["mood has a value renamed"],
    "DROP MATERIALIZED VIEW a;": ["a is dropped"],
    "DROP TABLE a; CREATE TABLE a (b int);": ["a is dropped"],
    "CREATE TABLE IF NOT EXISTS a (b int); ALTER TABLE a DROP b;": ["a.b is dropped"],
    "DO $$ BEGIN IF true THEN ALTER TABLE a DROP b; END IF; END $$;": ["a.b is dropped"],
    "/*!40000 DROP TABLE a */;": ["a is dropped"],
    "INFO can't read db/*.ini\nALTER TABLE a DROP b;\nINFO it's done /* ok */": ["a.b is dropped"],
    "INFO Running upgrade 1 -> 2, create table a\nALTER TABLE a DROP b;": ["a.b is dropped"],
    "INFO Running upgrade 1 -> 2, drop table of users\nDROP TABLE users;": ["users is dropped"],
    "ALTER TABLE a DROP b\nALTER TABLE c DROP d\n": ["a.b is dropped", "c.d is dropped"],
}
HARMLESS = [
    "",
    "BEGIN; CREATE TABLE a (b int NOT NULL); ALTER TABLE a ADD c int NOT NULL, DROP b; COMMIT;",
    "CREATE TEMP TABLE a AS SELECT 1; DROP TABLE a;",
    "ALTER TABLE a ADD b text, ADD c int NOT NULL DEFAULT 0, ADD d bigserial PRIMARY KEY;",
    "ALTER TABLE a ADD b int DEFAULT 0 NULL; ALTER TABLE a ALTER b DROP DEFAULT;",
    "ALTER TABLE a ALTER b DROP NOT NULL, ALTER c SET DEFAULT 1;",
    "ALTER TABLE a DROP CONSTRAINT b, DROP INDEX c, DROP FOREIGN KEY d, RENAME CONSTRAINT e TO f; DROP INDEX g;",
    "ALTER TABLE a ADD CONSTRAINT b PRIMARY KEY (c);",
    "ALTER TYPE mood ADD VALUE 'glad';",
    "DROP VIEW a; CREATE VIEW a AS SELECT 1;",
    "-- DROP TABLE a;\n/* DROP TABLE b;\n*/ INSERT INTO log VALUES ('it''s; DROP TABLE c;');",
]


@pytest.mark.parametrize("text", BREAKING)
def test_changes_that_the_old_version_may_not_survive(text):
    assert [f"{each.name} {each.text}" for each in breaking(text)] == BREAKING[text]


@pytest.mark.parametrize("text", HARMLESS)
def test_changes_that_it_survives(text):
    assert breaking(text) == []
