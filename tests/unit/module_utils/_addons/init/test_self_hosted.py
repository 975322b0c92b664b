# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``init`` reads the compose files of self-hosted applications: ready-made images, one-time steps and proxies."""

import random

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import questions
from support.application import DOCKERFILE, Application

BUILT = {"build": ".", "ports": ["80:8000"]}
READY_MADE = {"image": "example.org/acme/shop:2", "ports": ["80:8000"]}


def init(folder, services, files=None, *options):
    own = {"Dockerfile": DOCKERFILE} if "build" in services["web"] else {}
    return Application.of(folder, own | {"compose.yaml": {"services": services}} | (files or {})).init(*options)


def topics(app):
    return [question.topic.value for question in questions.read(app.score()["metadata"])]


def web(app):
    return app.score()["containers"]["web"]


@pytest.mark.parametrize("main", [BUILT, READY_MADE])
@pytest.mark.parametrize("seed", range(4))
def test_a_lowered_guard_is_a_question_whoever_built_the_image(tmp_path, main, seed):
    dice = random.Random(seed)
    lowered = [("AUTH_DISABLED", "true"), ("COOKIE_SECURE", "0"), ("DJANGO_SETTINGS_MODULE", "a.dev")]
    plain = {"SMTP_SECURE": "false", "A_LDAP_AUTH_ENABLED": "no", "AUTH_PROXY_ENABLED": "False"}
    app = init(tmp_path, {"web": main | {"environment": plain | dict(dice.sample(lowered, seed % 2))}})
    assert topics(app) == ["debug"] * (seed % 2)


@pytest.mark.parametrize("main", [BUILT, READY_MADE])
@pytest.mark.parametrize(
    ("given", "is_asked"),
    [
        ({"A_ENABLE_AUTH_PROXY": "True"}, True),
        ({"ENABLE_HTTP_REMOTE_USER": "1"}, True),
        ({"AUTH_PROXY_HEADER": "X-Forwarded-User"}, True),
        ({"AUTH_PROXY_HEADER": "Remote-User", "AUTH_PROXY": "false"}, False),
        ({"AUTH_HEADER": "Authorization", "REMOTE_USER": "deploy", "TRUST_PROXY": "true"}, False),
    ],
)
def test_a_login_by_a_header_is_a_question(tmp_path, main, given, is_asked):
    assert topics(init(tmp_path, {"web": main | {"environment": given}})) == ["exposure"] * is_asked


@pytest.mark.parametrize("seed", range(9))
def test_a_step_that_ends_is_no_service(tmp_path, seed):
    dice = random.Random(seed)
    rights = ["chown -R 1:1 /data", "sh -c 'chmod 700 /data && chown 1 /data'"]
    others = ["cp -r /a /data", "sh -c 'chown 1 /data; rm -r /data/a'", "sh -c 'echo > /data/a'", None]
    made = [{"image": "alpine"}, {"image": "example.org/tool"}, {"build": "step"}][seed % 3]
    step = made | {"command": dice.choice(others if seed % 2 else rights), "volumes": ["data:/data"]}
    main = BUILT | {"volumes": ["data:/data"], "depends_on": {"qx": {"condition": "service_completed_successfully"}}}
    app = init(tmp_path, {"qx": step, "web": main}, {"step/Dockerfile": DOCKERFILE})
    assert [item["name"] for item in app.items()] == ["shop"]
    assert app.score()["resources"]["data"] == {"type": "volume"}
    assert topics(app) == ["processes"]
    assert "qx" in app.said
    if seed == 1:
        assert len(init(tmp_path / "kept", {"qx": step, "web": main}, {}, "--keep", "qx").items()) == 2


@pytest.mark.parametrize("has_volume", [False, True])
@pytest.mark.parametrize("dockerfile", ["", "Dockerfile", "docker/a.Dockerfile"])
def test_no_recipe_replaces_an_image_whose_paths_hold_data(tmp_path, has_volume, dockerfile):
    main = READY_MADE | ({"volumes": ["./data:/etc/shop/data"]} if has_volume else {})
    files = {"main.py": "", "requirements.txt": ""} | ({dockerfile: DOCKERFILE} if dockerfile else {})
    app = init(tmp_path, {"web": main}, files, *(["--dockerfile", dockerfile] if "/" in dockerfile else []))
    assert web(app)["image"] == (READY_MADE["image"] if has_volume and not dockerfile else ".")
    assert (topics(app), "dns" in app.score()["resources"]) == ([], True)


def test_the_source_of_a_ready_made_image_still_shows_its_logins(tmp_path):
    main = READY_MADE | {"volumes": ["data:/data"]}
    assert topics(init(tmp_path, {"web": main}, {"main.py": 'user.set_password("admin")'})) == ["keys"]


@pytest.mark.parametrize("seed", range(10))
def test_a_relative_sqlite_file_beside_the_volumes_is_a_question(tmp_path, seed):
    start = random.Random(seed).choice(["./", "file:", "file:./", "sqlite:///", "jdbc:sqlite:"])
    inside = [("data/a.db", "/app/data"), ("a.sqlite3", "/app/instance"), ("../data/a.db", "/data")]
    file, volume = [*inside, ("a.db", "/app/uploads"), ("db/a.sqlite", "/data")][seed % 5]
    main = BUILT | {"volumes": [f"kept:{volume}"], "environment": {"STORE": start + file}}
    assert topics(init(tmp_path, {"web": main})) == ["data"] * (seed % 5 > 2)


@pytest.mark.parametrize("port", ["", ":5432"])
@pytest.mark.parametrize("image", ["postgres", "mariadb"])
def test_an_address_without_a_scheme_leads_to_the_resource(tmp_path, image, port):
    given = {"DB_URL": f"db{port}/orders", "DB_USER": "${LOGIN}", "SCRIPTS": "db/scripts"}
    app = init(tmp_path, {"web": BUILT | {"environment": given}, "db": {"image": image}})
    variables = web(app)["variables"]
    assert variables["DB_URL"] == "${resources.db.host}:${resources.db.port}/${resources.db.database}"
    assert (variables["DB_USER"], variables["SCRIPTS"]) == ("${resources.db.username}", "db/scripts")


@pytest.mark.parametrize(
    ("line", "is_asked"),
    [
        ("read('A_CLIENT_SECRET', 'string', 'a.b')", False),
        ("read('A_CLIENT_SECRET', 'string0f', 'a.b')", True),
        ('const apiSecret = "./keys/a.secret"', False),
        ('const apiSecret = "/k3y5/a9Qz"', True),
    ],
)
def test_a_type_or_a_path_is_no_key(tmp_path, line, is_asked):
    assert topics(init(tmp_path, {"web": BUILT}, {"a.js": line})) == ["keys"] * is_asked


@pytest.mark.parametrize("seed", range(6))
def test_the_tuning_of_a_proxy_is_no_rule(tmp_path, seed):
    dice = random.Random(seed)
    tuning = ["chunked_transfer_encoding off", "send_timeout 9", "large_client_header_buffers 4 8k", "etag on"]
    rules = ["deny all", "auth_request /a", "internal", "limit_except GET"]
    text = "; ".join([*dice.sample(tuning, 3), *dice.sample(rules, seed % 2)])
    proxy = {"image": "nginx", "ports": ["80:80"], "volumes": ["./a.conf:/etc/nginx/conf.d/a.conf"]}
    files = {"a.conf": f"location / {{ proxy_pass http://web:8000; {text}; }}"}
    assert topics(init(tmp_path, {"web": {"build": "."}, "proxy": proxy}, files)) == ["exposure"] * (seed % 2)


@pytest.mark.parametrize(("package", "program"), [("django", "python"), ("flask\nflask-migrate", "flask")])
def test_only_djangos_manage_py_migrates(tmp_path, package, program):
    files = {"manage.py": "", "requirements.txt": package, "migrations/env.py": ""}
    app = init(tmp_path, {"web": BUILT, "db": {"image": "postgres"}}, files)
    assert app.score()["metadata"]["slipway"]["migrate"]["command"][0] == program


@pytest.mark.parametrize(
    ("copied", "is_named"),
    [("shop", True), ("target/*.jar", True), ("yarn.lock*", False), ("src", False), ("--from=a /shop", False)],
)
def test_a_file_that_only_a_pipeline_makes_is_named(tmp_path, copied, is_named):
    app = init(tmp_path, {"web": BUILT}, {"Dockerfile": f"{DOCKERFILE}COPY {copied} /app/\n", "src/a.py": ""})
    assert ("the folder lacks" in app.said, topics(app)) == (is_named, [])
