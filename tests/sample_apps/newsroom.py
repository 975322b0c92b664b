# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The project with the Django service `news`: its first version, its data, and the way back from a change."""

from __future__ import annotations

import base64
import hashlib
import re
import shlex
import shutil
from contextlib import contextmanager

from sample_apps.project import HERE, Project, configure

project = Project("news", "slipway-strangers-news")
types = project.types

FIRST = "v1.0.0"
# Only prod has rows, and two of them have the same title.
ROWS_OF_PROD = """
    INSERT INTO articles_article (title, body)
    VALUES ('Rain today', 'Take a coat.'), ('Market opens', 'Pears are cheap.'), ('Rain today', 'It goes on.')
"""
# Undoes the migrations of all changes.
FIRST_SCHEMA = """
    DROP TABLE IF EXISTS articles_tag;
    ALTER TABLE articles_article DROP IF EXISTS text, DROP IF EXISTS author, DROP IF EXISTS published,
        ADD IF NOT EXISTS body text NOT NULL DEFAULT '';
    ALTER TABLE articles_article ALTER body DROP DEFAULT,
        DROP CONSTRAINT IF EXISTS articles_article_title_9a9f46c8_uniq;
    DROP INDEX IF EXISTS articles_article_title_9a9f46c8_like;
    DELETE FROM django_migrations WHERE app = 'articles' AND name <> '0001_initial'
"""


def create():
    """Start the three environments, and ship the first version to prod."""
    project.create(HERE / "news", replicas=1)
    configure(project.inventory, observability_profile="off")  # no step needs metrics
    commit("first")
    types("./slipway local deploy")
    project.add_prod()
    project.approved(FIRST)
    types(f"./slipway local-prod ship {FIRST}")
    sql("local-prod", ROWS_OF_PROD)


def commit(message):
    return project.commit(message, "articles/templates/version.txt")


def sql(environment, statements):
    words = shlex.quote(" ".join(statements.split()))
    return types(f"./slipway {environment} psql --confirm {environment} news -c {words}")


def add_account(name, password):
    """Create a user in local, and store its password in the secret of that name."""
    digest = base64.b64encode(hashlib.pbkdf2_hmac("sha256", password.encode(), b"salt", 1000)).decode()
    columns = "username, password, is_superuser, is_staff, is_active, first_name, last_name, email, date_joined"
    values = f"'{name}', 'pbkdf2_sha256$1000$salt${digest}', false, false, true, '', '', '', now()"
    sql("local", f"INSERT INTO auth_user ({columns}) VALUES ({values}) ON CONFLICT DO NOTHING")
    types(f"echo {shlex.quote(password)} | ./slipway local secret set news {name}")


def page(environment, path):
    """Return the status and the text that a user gets."""
    status, body = project.site(environment).get(path)
    return status, body.decode()


def serving(environment):
    """Return the version that users get on the login page."""
    status, text = page(environment, "/login/")
    assert status == 200, text
    return re.search("<footer>(.*)</footer>", text)[1]


def runs(environment, version):
    """Tell whether users get this version. Its faults may hide its name."""
    status, text = page(environment, "/login/")
    return status == 200 and f"<footer>{version}</footer>" in text


def roll_back(environment, version):
    """Return to the version that ran before, and return the output."""
    if environment == "local":
        return types("./slipway local rollback")
    if environment == "local-stage":
        return types(f"./slipway local-stage rollback {version}-rc.1")
    types(f"./slipway local-prod rollback {version}", ends=2)
    for name in ("alice", "bob"):
        types(f"./slipway local-prod approve {version} --signer {name}")
    return types(f"./slipway local-prod rollback {version}")


@contextmanager
def planted(change, environments=("local",)):
    """Commit a change, and yield its version. Afterwards, return these environments to their version and schema."""
    before = {environment: serving(environment) for environment in environments}
    restore_source()
    change.apply(project.service)
    try:
        yield commit("change")
    finally:
        restore_source()
        for environment, version in before.items():
            if not runs(environment, version):
                roll_back(environment, version)
            if change.migrations:
                sql(environment, FIRST_SCHEMA)


def restore_source():
    """Give the service the files of its first version."""
    shutil.rmtree(project.service)
    shutil.copytree(HERE / "news", project.service)
