# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plant faults and good changes in a Django service that configures no check, on a real cluster.

    make news-test                         all steps
    make news-test ARGS="-k test_start"    create the environments, and leave them standing
    make news-test ARGS="-k pool_leak"     a single step there; each one undoes its change
    make news-test ARGS="-k removal"       remove them

The project is in slipway-strangers-news in the folder for temporary files, with each command's output.
"""

from __future__ import annotations

import re

import pytest
from sample_apps import newsroom
from sample_apps.changes import BEHIND_THE_LOGIN, FAULTS, GOOD, TEST_ACCOUNT
from sample_apps.newsroom import FIRST, page, planted, project, runs, serving, sql, types
from support.waiting import until

pytestmark = pytest.mark.in_order

EVERYWHERE = ("local", "local-stage", "local-prod")
COLUMNS = "SELECT string_agg(attname, ',' ORDER BY attname) FROM pg_attribute"
COLUMNS += " WHERE attrelid = 'articles_article'::regclass AND attnum > 0 AND NOT attisdropped"


def assert_says(output, *texts):
    """Compare without the line breaks, which depend on the lengths of names."""
    flowing = " ".join(output.split())
    assert [text for text in texts if text not in flowing] == [], output


def assert_works(environment, version):
    until(lambda: runs(environment, version), 20)
    paths = ("/", "/articles/", "/static/site.css")
    assert {path: page(environment, path)[0] for path in paths} == dict.fromkeys(paths, 200)


def assert_prod_is_untouched(version):
    assert_works("local-prod", version)
    assert "Pears are cheap." in page("local-prod", "/articles/")[1]
    assert " body,id,title\n" in sql("local-prod", COLUMNS)


def test_start():
    newsroom.create()
    assert_prod_is_untouched(FIRST)


@pytest.mark.parametrize(
    ("fault", "causes"),
    [
        pytest.param(fault, causes, id=fault)
        for fault, causes in {
            "no_migration": ("links to /articles/, which answers 500", "not yet reflected in a migration"),
            "redirect_loop": ("redirects in a loop",),
            "refused_host": ("answers 400 (before: 200",),
            "no_pages": ("answers 404 (before: 200", "removed: ["),
            "empty_page": ("answers 200 with an empty body",),
            "no_assets": ("the style /static/site.css, which answers 404", "/static/site.js"),
            "broken_login": ("links to /login/, which answers 500",),
            "form_cookie": ("sets the cookie csrftoken so that browsers drop it",),
        }.items()
    ],
)
def test_a_fault_is_rolled_back_in_local(fault, causes):
    good = serving("local")
    with planted(FAULTS[fault]):
        assert_says(types("./slipway local deploy", ends=2), *causes, "was restored")
        assert_works("local", good)


@pytest.mark.parametrize(
    ("fault", "causes"),
    [
        pytest.param("wrong_cron", ("the job digest failed", "Unknown command: 'send_digest'"), id="wrong_cron"),
        pytest.param("pool_leak", ("500", "couldn't get a connection"), id="pool_leak"),
    ],
)
def test_a_fault_that_shows_later_is_stopped_in_local(fault, causes):
    in_stage = serving("local-stage")
    with planted(FAULTS[fault]) as version:
        assert_says(types(f"./slipway local-prod ship {version}", ends=2), "Stopped at local:", *causes)
        assert runs("local-stage", in_stage)


def test_rename_and_crash_in_local_names_the_column_and_the_way_back():
    good = serving("local")
    with planted(FAULTS["rename_and_crash"]):
        said = types("./slipway local deploy", ends=2)
        assert_says(said, "No module named 'error_reporter'", "database has changed", "articles_article.body")
        assert page("local", "/articles/")[0] == 500
        restore = re.search(r"\./slipway local restore news --to \S+", " ".join(said.split()))
        assert restore, said
        types(f"{restore[0]} --confirm local")
        until(lambda: page("local", "/articles/")[0] == 200, 30)
        assert_works("local", good)


def test_erased_column_is_shown_as_a_loss_before_prod():
    in_prod = serving("local-prod")
    with planted(FAULTS["erased_column"], EVERYWHERE[:2]) as version:
        said = types(f"./slipway local-prod ship {version}", ends=2)
        assert_says(said, "LOSES DATA news-db: drops articles_article.body, which has 3 values")
        assert_says(said, "the running version of news breaks", "loses:news-db/articles_article.body")
        assert "Pears" not in said
        assert_says(types(f"./slipway local-prod approve {version} --signer alice", ends=2), "--accept")
        assert_prod_is_untouched(in_prod)


def test_half_migration_is_denied_before_prod():
    in_prod = serving("local-prod")
    with planted(FAULTS["half_migration"], EVERYWHERE[:2]) as version:
        said = types(f"./slipway local-prod ship {version}", ends=2)
        assert runs("local-stage", version), said
        assert_says(said, "the gate tried denies news", "the migration failed")
        assert_prod_is_untouched(in_prod)


def test_host_typo_is_denied_before_prod():
    in_prod = serving("local-prod")
    with planted(FAULTS["host_typo"], EVERYWHERE[:2]) as version:
        said = types(f"./slipway local-prod ship {version}", ends=2)
        assert runs("local-stage", version), said
        assert_says(said, "the gate tried denies news", "400")
        assert_prod_is_untouched(in_prod)


def released_and_verified(version):
    """Return the output of the verification."""
    assert "local is available at" in types("./slipway local deploy")
    said = types("./slipway local verify --no-rollout")
    assert "signed the verdicts" in said, said
    assert project.verdicts("local")["answer"] == "PASS"
    assert runs("local", version)
    return said


@pytest.mark.parametrize("name", ["new_text", "renamed_assets", "moved_page", "new_table", "new_login"])
def test_a_good_change_passes(name):
    with planted(GOOD[name]) as version:
        released_and_verified(version)


def test_a_good_change_with_a_nightly_job_passes():
    with planted(GOOD["nightly_job"]) as version:
        said = released_and_verified(version)
        assert_says(said, "the job digest succeeded", "not examined: the job tidy (has not run)")


def test_a_good_change_with_a_flaky_page_passes():
    sql("local", "INSERT INTO articles_article (title, body) SELECT unnest(ARRAY['A', 'B', 'C', '']), ''")
    try:
        assert sorted(page("local", "/")[0] for _ in range(4)) == [200, 200, 200, 500]
        with planted(GOOD["flaky_page"]) as version:
            released_and_verified(version)
    finally:
        sql("local", "DELETE FROM articles_article")


def test_a_test_account_finds_faults_behind_the_login():
    with planted(TEST_ACCOUNT) as version:
        newsroom.add_account("tester", "a long enough password")
        assert "behind the login" not in released_and_verified(version)
        for cause, fault in BEHIND_THE_LOGIN.items():
            newsroom.restore_source()
            (TEST_ACCOUNT + fault).apply(project.service)
            newsroom.commit("fault")
            assert_says(types("./slipway local deploy", ends=2), cause, "was restored")


def test_a_good_change_with_an_added_column_reaches_prod():
    with planted(GOOD["added_column"], EVERYWHERE) as version:
        project.approved(version)
        said = types(f"./slipway local-prod ship {version}")
        assert_says(said, "answers 200", "news-db has the restore point migration-after-")
        assert_works("local-prod", version)
        assert " body,id,published,title\n" in sql("local-prod", COLUMNS)


def test_removal():
    project.remove()
    assert not project.exists()
