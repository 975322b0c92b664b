# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A pod must not migrate at its start, unnamed, when each release does."""

import pytest
from support.application import Application

DJANGO = {
    "requirements.txt": "django==5.2\ngunicorn==23.0.0\npsycopg2-binary==2.9.10\n",
    "manage.py": 'import os\nos.environ.setdefault("DJANGO_SETTINGS_MODULE", "shop.settings")\n',
    "shop/wsgi.py": "from django.core.wsgi import get_wsgi_application\napplication = get_wsgi_application()\n",
    "shop/settings.py": 'import os\nURL = os.environ["DATABASE_URL"]\n',
    "shop/migrations/0001_initial.py": "",
    "Procfile": "web: bash start.sh\n",
}
MIGRATE, SERVE = "python manage.py migrate", "gunicorn shop.wsgi:application"


@pytest.mark.parametrize(
    ("lines", "starts_only_the_server"),
    [
        ([MIGRATE, SERVE], True),
        (["set -eu", f"{MIGRATE} --no-input", f"exec {SERVE}"], True),
        (["export WEB_CONCURRENCY=3", MIGRATE, SERVE], False),
        (["DJANGO_SETTINGS_MODULE=shop.prod", MIGRATE, SERVE], False),
        (["cd shop", MIGRATE, SERVE], False),
        ([f"{MIGRATE} --database=archive", SERVE], False),
    ],
)
def test_the_line_that_migrates_is_named_and_left_out_if_nothing_else_is_lost(tmp_path, lines, starts_only_the_server):
    app = Application.of(tmp_path, DJANGO | {"start.sh": "\n".join(lines) + "\n"}).init()
    written = app.score()
    (container,) = written["containers"].values()
    number = next(number for number, line in enumerate(lines, 1) if MIGRATE in line)
    assert "migrate" in written["metadata"]["slipway"]
    assert f"start.sh:{number}" in app.said
    assert "also migrates whenever a pod starts" in " ".join(app.said.split())
    assert (container.get("command", [""])[0] == "gunicorn") == starts_only_the_server
