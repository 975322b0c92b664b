# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults and good changes for the service `news`, each as the edits that a developer would make.

Every change fits the first version. The good ones also fit together, in any order.
"""

from __future__ import annotations

from dataclasses import dataclass, field

SETTINGS, URLS, SCORE = "news/settings.py", "news/urls.py", "score.yaml"
MODELS, VIEWS = "articles/models.py", "articles/views.py"
BASE, FRONT, LIST = (f"articles/templates/{name}.html" for name in ("base", "front", "articles"))
BODY = '    body = models.TextField(default="")\n'
HOSTS = '[os.environ.get("ALLOWED_HOST", "localhost")]'
ACCOUNT = '{username: tester, password: "${resources.tester.value}", pages: [/articles/]}'
MOVED = 'def moved(request):\n    return redirect("articles", permanent=True)\n'
MIGRATION = """\
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("articles", "{previous}")]
    operations = [{operations}]
"""


@dataclass(frozen=True)
class Change:
    """``edits``: a file, its old text and the new one. ``migrations``: their operations, by name."""

    edits: tuple[tuple[str, str, str], ...] = ()
    migrations: dict[str, str] = field(default_factory=dict)
    renames: dict[str, str] = field(default_factory=dict)

    def __add__(self, other):
        return Change((*self.edits, *other.edits), self.migrations | other.migrations, self.renames | other.renames)

    def apply(self, service):
        for name, old, new in self.edits:
            text = (service / name).read_text()
            assert text.count(old) == 1, f"{name} should have this once: {old}"
            (service / name).write_text(text.replace(old, new))
        for old, new in self.renames.items():
            (service / old).rename(service / new)
        folder = service / "articles/migrations"
        for name, operations in self.migrations.items():
            earlier = sorted(path.stem for path in folder.glob("0*.py"))
            text = MIGRATION.format(previous=earlier[-1], operations=operations)
            (folder / f"{len(earlier) + 1:04}_{name}.py").write_text(text)


def edit(name, old, new):
    return Change(((name, old, new),))


def added_field(definition):
    return (MODELS, BODY, f"{BODY}    {definition}\n")


BODY_BECOMES_TEXT = ((MODELS, "body =", "text ="), (LIST, "article.body", "article.text"))

FAULTS = {
    "erased_column": Change(
        BODY_BECOMES_TEXT,
        {
            "text": """
                migrations.RemoveField("article", "body"),
                migrations.AddField("article", "text", models.TextField(default="")),
            """,
        },
    ),
    "host_typo": edit(SETTINGS, HOSTS, '["news.localhost", "news.stage.localhost", "news.prdo.localhost"]'),
    "half_migration": Change(
        (
            added_field('author = models.CharField(max_length=80, default="")'),
            (MODELS, "max_length=200", "max_length=200, unique=True"),
        ),
        {
            "author": 'migrations.AddField("article", "author", models.CharField(max_length=80, default=""))',
            "unique": 'migrations.AlterField("article", "title", models.CharField(max_length=200, unique=True))',
        },
    ),
    "rename_and_crash": Change(
        (*BODY_BECOMES_TEXT, ("news/wsgi.py", "import os\n", "import os\n\nimport error_reporter\n")),
        {"rename": 'migrations.RenameField("article", "body", "text")'},
    ),
    "no_migration": Change((added_field('summary = models.TextField(default="")'),)),
    "redirect_loop": edit(
        SETTINGS,
        'SECURE_PROXY_SSL_HEADER = ("HTTP_X_FORWARDED_PROTO", "https")',
        "SECURE_SSL_REDIRECT = True",
    ),
    "refused_host": edit(SETTINGS, HOSTS, '["news.example.com"]'),
    "no_pages": Change(
        (
            (URLS, "import path", "import include, path"),
            (URLS, "\n]\n", '\n]\nurlpatterns = [path("v2/", include(urlpatterns))]\n'),
        ),
    ),
    "empty_page": Change(
        (
            (VIEWS, "from django.shortcuts", "from django.http import HttpResponse\nfrom django.shortcuts"),
            (VIEWS, 'return render(request, "front.html", ', 'render(request, "front.html", '),
            (VIEWS, "next(visits))})\n", "next(visits))})\n    return HttpResponse()\n"),
        ),
    ),
    "no_assets": edit(SETTINGS, '    "whitenoise.middleware.WhiteNoiseMiddleware",\n', ""),
    "broken_login": edit("articles/templates/registration/login.html", "</form>", "{% url 'password_reset' %}</form>"),
    "form_cookie": edit(SETTINGS, HOSTS, f'{HOSTS}\nCSRF_COOKIE_DOMAIN = ".example.org"'),
    "wrong_cron": edit(SCORE, "manage, digest]", "manage, send_digest]"),
    "pool_leak": Change(
        (
            (VIEWS, "from django.shortcuts", "from django.db import connection\nfrom django.shortcuts"),
            (VIEWS, "flat=True))\n", 'flat=True))\n    connection.pool.getconn().execute("SELECT 1")\n'),
        ),
    ),
}

GOOD = {
    "new_text": edit(FRONT, "<h1>News of the town</h1>", "<h1>Today</h1>"),
    "renamed_assets": Change(
        ((BASE, "site.css", "site.4f1c.css"), (BASE, "site.js", "site.9be2.js")),
        renames={
            "articles/static/site.css": "articles/static/site.4f1c.css",
            "articles/static/site.js": "articles/static/site.9be2.js",
        },
    ),
    "moved_page": Change(
        (
            (URLS, 'path("articles/", ', 'path("articles/", views.moved),\n    path("stories/", '),
            (VIEWS, "import render\n", "import redirect, render\n"),
            (VIEWS, "def articles(", f"{MOVED}\n\ndef articles("),
        ),
    ),
    "nightly_job": edit(
        SCORE,
        "    cron:\n",
        '    cron:\n      tidy: {schedule: "0 3 29 2 *", command: [python3, -m, manage, clearsessions]}\n',
    ),
    # The page is flaky by its data, in the running version too. This version only has another title.
    "flaky_page": edit(BASE, "<title>News</title>", "<title>The news</title>"),
    "new_table": Change(
        ((MODELS, "class Article(", "class Tag(models.Model):\n    pass\n\n\nclass Article("),),
        {
            "tag": """
                migrations.CreateModel("Tag", [
                    ("id", models.BigAutoField(
                        auto_created=True, primary_key=True, serialize=False, verbose_name="ID",
                    )),
                ]),
            """,
        },
    ),
    "added_column": Change(
        (added_field("published = models.DateField(null=True)"),),
        {"published": 'migrations.AddField("article", "published", models.DateField(null=True))'},
    ),
    "new_login": edit(
        SETTINGS,
        'AuthenticationMiddleware",\n',
        'AuthenticationMiddleware",\n    "django.contrib.auth.middleware.LoginRequiredMiddleware",\n',
    ),
}

TEST_ACCOUNT = GOOD["new_login"] + Change(
    (
        (SCORE, "    settleSeconds", f"    smoke: {{login: {ACCOUNT}}}\n    settleSeconds"),
        (SCORE, "  key: {type: secret}\n", "  key: {type: secret}\n  tester: {type: secret, class: own}\n"),
    ),
)
BEHIND_THE_LOGIN = {
    "browsers drop its cookie sessionid": edit(SETTINGS, HOSTS, f'{HOSTS}\nSESSION_COOKIE_DOMAIN = ".example.org"'),
    "has /articles/ behind the login, which takes": Change(
        (
            (VIEWS, "import itertools\n", "import itertools\nimport time\n"),
            (VIEWS, "def articles(request):\n", "def articles(request):\n    time.sleep(1)\n"),
        ),
    ),
}
