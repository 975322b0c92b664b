# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What real migrations lose and break, as a trial names it from real servers."""

from __future__ import annotations

import random
import shlex

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill import breaking_changes, databases
from support import databases as servers

START = """
CREATE TABLE articles (id int PRIMARY KEY, title varchar(20), body varchar(20));
INSERT INTO articles VALUES (1, 'secret', 'secret'), (2, 'secret', 'secret'), (3, 'secret', NULL);
"""
MIGRATIONS = {
    "ALTER TABLE articles ADD note text; CREATE TABLE tags (id int NOT NULL);": {},
    "UPDATE articles SET body = 'text'; INSERT INTO articles VALUES (4, NULL, NULL);": {},
    "ALTER TABLE articles DROP body;": {"loses:db/articles.body": "drops articles.body, which has 2 values"},
    "ALTER TABLE articles DROP body; ALTER TABLE articles ADD body varchar(20);": {"loses:db/articles.body": " 2 "},
    "DELETE FROM articles WHERE id < 3;": {"loses:db/articles": "deletes 2 of the 3 rows of articles"},
    "UPDATE articles SET title = NULL WHERE id = 1;": {"loses:db/articles.title": "1 of the 3 values"},
    "DELETE FROM articles WHERE id = 3; UPDATE articles SET body = NULL;": {
        "loses:db/articles": "1 of the 3 rows",
        "loses:db/articles.body": "2 of the 2 values",
    },
    "DROP TABLE articles;": {"loses:db/articles": "which has 3 rows"},
    "ALTER TABLE articles ADD slug int NOT NULL DEFAULT 1; ALTER TABLE articles ALTER slug DROP DEFAULT;": {
        "breaks:db/articles.slug": "may break the running version",
    },
}


@pytest.fixture(scope="module", params=["postgres", "mariadb"])
def new_database(request, tmp_path_factory):
    is_postgres = request.param == "postgres"
    with servers.of_postgres() if is_postgres else servers.of_mariadb(tmp_path_factory.mktemp("m")) as new:
        yield new


@pytest.mark.slow
def test_each_migration_gets_its_harms_without_a_value(new_database):
    for migration, expected in MIGRATIONS.items():
        database = new_database()
        database.run(START)
        before = databases.contents_of(database)
        database.run(migration)
        after = databases.contents_of(database, before.catalog)
        found = {harm.name: harm.text for harm in breaking_changes.of_database("db", before, after)}
        assert found.keys() == expected.keys(), migration
        assert all(words in found[name] and "secret" not in found[name] for name, words in expected.items()), found
        assert before.uncounted == []


def test_a_name_is_one_plain_word_and_stands_for_one_subject():
    dice = random.Random(3)
    subjects = {"".join(dice.choices("a_ ,'{}$`\n\x1bü/%", k=dice.randrange(1, 6))) for _ in range(2000)}
    names = {breaking_changes.breaking_change(breaking_changes.LOSES, subject, "").name for subject in subjects}
    assert len(names) == len(subjects)
    assert [name for name in names if shlex.quote(name) != name or "," in name] == []
