# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The score.yaml that ``init`` writes for a compose file, a Dockerfile and a Procfile."""

import pytest
from support.application import DOCKERFILE, Application

SHOP = """\
x-app: &app
  build: {context: ., args: [LEVEL=1.10]}
  environment:
    DATABASE_URL: postgres://shop:hunter22@db/shop?sslmode=disable&application_name=shop
    REDIS_URL: redis://cache:6379/2
    VERSION: 1.10
    LEVEL: ${LEVEL:-info}
    REGION: ${REGION}
    PRICE: $${5}
    STRIPE_KEY: ${STRIPE_KEY}
services:
  web:
    <<: *app
    command: gunicorn --bind ":8000" app:app
    ports: ["127.0.0.1:80:8000"]
    healthcheck: {test: "curl -f http://localhost:8000/up || exit 1", start_period: 2m}
    volumes: [uploads:/data, ./shop.conf:/etc/shop.conf:ro, .:/app, /app/node_modules, logs:/app/logs]
    tmpfs: /run:size=10m
    mem_limit: 1g
    user: "1000:1000"
    depends_on: {setup: {condition: service_completed_successfully}}
  jobs: {<<: *app, command: [celery, beat], deploy: {replicas: 1}}
  setup: {<<: *app, command: flask db upgrade}
  db: {image: "pgvector/pgvector:pg17", environment: [POSTGRES_PASSWORD=hunter22]}
  cache: {image: "valkey/valkey:8"}
  mail: {image: "mailhog/mailhog:v1"}
"""
OVERRIDE = "services:\n  web: {ports: !override ['2:2222'], command: [b], environment: {D: !reset null}}"


def described(tmp_path, services, *options, **files):
    return Application.of(tmp_path, {"Dockerfile": DOCKERFILE, "compose.yaml": {"services": services}, **files}).init(
        *options,
    )


def variables(app, below="."):
    return app.score(below)["containers"]["web"].get("variables", {})


def test_a_usual_application(tmp_path):
    app = Application.of(tmp_path, {"Dockerfile": DOCKERFILE, "compose.yaml": SHOP, "shop.conf": "a = ${b}\n"}).init()
    score, probe = app.score(), {"httpGet": {"path": "/up", "port": 8000}}
    assert score["containers"]["web"] == {
        "image": ".",
        "args": ["gunicorn", "--bind", ":8000", "app:app"],
        "variables": {
            "DATABASE_URL": "${resources.db.uri}&application_name=shop",
            "REDIS_URL": "redis://${@username}:${@password}@${@host}:${@port}/2".replace("{@", "{resources.cache."),
            "VERSION": "1.10",
            "LEVEL": "info",
            "REGION": "${resources.env.REGION}",
            "PRICE": "$${5}",
            "FORWARDED_ALLOW_IPS": "*",
        },
        "files": {"/etc/shop.conf": {"source": "shop.conf", "noExpand": True}},
        "volumes": {"/data": {"source": "${resources.uploads}"}, "/app/logs": {"source": "${resources.logs}"}},
        "readinessProbe": probe,
        "resources": {"limits": {"memory": "1Gi"}},
    }
    assert [asked["topic"] for asked in score["metadata"]["slipway"].pop("questions")] == ["exposure"]  # 127.0.0.1
    assert score["metadata"]["slipway"] == {
        "build": {"args": {"LEVEL": "1.10"}},
        "user": 1000,
        "writable": {"/run": "10Mi"},
        "processes": {"jobs": {"args": ["celery", "beat"], "overlap": False, "volumes": False}},
        "migrate": {"command": ["flask", "db", "upgrade"]},
        "startupProbe": {**probe, "periodSeconds": 2, "failureThreshold": 120},
        "secrets": ["STRIPE_KEY"],
    }
    assert score["resources"]["db"] == {"type": "postgres", "params": {"extensions": ["vector"]}}
    assert score["resources"]["cache"] == {"type": "redis", "class": "persistent"}
    assert score["service"]["ports"] == {"http": {"port": 80, "targetPort": 8000}}
    assert app.items() == [{"name": "shop", "source": "shop", "variables": {"REGION": ""}}]
    for told in (
        "secret set shop STRIPE_KEY",
        "compose.yaml:26: mail",
        "compose.yaml:17: /app:",
        "REGION: has no value",
    ):
        assert told in app.said


@pytest.mark.parametrize(
    ("image", "given", "wanted"),
    [
        (
            "mysql:8",
            {"DSN": "u:p@tcp(it:3306)/x?parseTime=true"},
            ["<username>:<password>@tcp(<host>:<port>)/<database>?parseTime=true"],
        ),
        (
            "mariadb",
            {"URL": "mysql+pymysql://u:p@it/x"},
            ["mysql+pymysql://<username>:<password>@<host>:<port>/<database>"],
        ),
        (
            "mysql",
            {"WP_HOST": "it:3306", "WP_PASS": "p", "WP_NAME": "x"},
            ["<host>:<port>", "<password>", "<database>"],
        ),
        ("postgres", {"C": "Host=it;User Id=u;Password=p"}, ["Host=<host>;User Id=<username>;Password=<password>"]),
        ("mysql", {"DB_URL": "jdbc:mysql://it/x?useSSL=false&a=b", "DB_PASS": "p"}, ["<jdbc>&a=b", "<password>"]),
        ("postgres", {"DB_TYPE": "it", "DATABASE_URL": "${DATABASE_URL}"}, ["it", "<uri>"]),
        ("postgres", {"DB_HOST": "db.example.com", "DB_PORT": "1"}, ["db.example.com", "1"]),
        ("bitnami/rabbitmq:4", {"BROKER": "amqp://guest:guest@it:5672//"}, ["<uri>"]),
        (
            "quay.io/minio/minio",
            {"S3_URL": "http://it:9000", "AWS_SECRET_ACCESS_KEY": "p"},
            ["<endpoint>", "<secret_key>"],
        ),
    ],
)
def test_connections_become_placeholders(tmp_path, image, given, wanted):
    found = variables(described(tmp_path, {"web": {"build": ".", "environment": given}, "it": {"image": image}}))
    assert [found[name].replace("${resources.it.", "<").replace("}", ">") for name in given] == wanted


@pytest.mark.parametrize("password", ["app", "example", "postgres"])
def test_a_password_that_is_a_common_word_changes_nothing_else(tmp_path, password):
    web = {"build": ".", "command": "celery -A app worker"}
    web["environment"] = {"FROM": "a@example.org", "TYPE": "postgres"}
    services = {"web": web, "db": {"image": "postgres", "environment": {"POSTGRES_PASSWORD": password}}}
    app = described(tmp_path, services, **{"app.py": ""})
    assert app.score()["containers"]["web"]["args"] == ["celery", "-A", "app", "worker"]
    assert variables(app).items() >= web["environment"].items()


def test_variables_that_only_the_source_names(tmp_path):
    services = {"web": {"build": ".", "environment": ["REDIS_HOST=cache"]}, "cache": {"image": "redis"}}
    app = described(tmp_path, services, **{"app.js": "const { REDIS_PASSWORD } = process.env; env.JWT_SECRET"})
    assert variables(app)["REDIS_PASSWORD"] == "${resources.cache.password}"
    assert app.score()["resources"]["jwt-secret"] == {"type": "secret"}


def test_files_are_joined_as_compose_does(tmp_path):
    web = {"extends": {"file": "base/app.yaml", "service": "app"}, "environment": ["B=main", "C=${FROM_FILE}", "D=1"]}
    base = {"build": "..", "environment": {"A": "base", "B": "base"}, "ports": ["1:1111"], "command": ["a"]}
    files = {
        "Dockerfile": DOCKERFILE,
        ".env": "export FROM_FILE='x y'\n",
        "compose.yaml": {"include": ["db/compose.yaml"], "services": {"web": web, "job": {**web, "profiles": ["p"]}}},
        "compose.override.yaml": OVERRIDE,
        "base/app.yaml": {"services": {"app": base}},
        "db/compose.yaml": {"services": {"db": {"image": "${IMAGE}"}}},
        "db/.env": "IMAGE=postgres:17",
    }
    app = Application.of(tmp_path / "a", files).init()
    assert [variables(app).get(name) for name in "ABCD"] == ["base", "main", "x y", None]
    assert (app.score()["containers"]["web"]["args"], app.score()["service"]["ports"]["http"]["targetPort"]) == (
        ["b"],
        2222,
    )
    assert app.score()["resources"]["db"] == {"type": "postgres"}
    assert "--profile p" in app.said
    other = Application.of(tmp_path / "b", files).init("--file", "compose.yaml", "--profile", "p")
    assert [other.score(each)["containers"]["web"]["args"] for each in (".", "job")] == [["a"], ["a"]]


def test_several_services_call_each_other_and_share_a_database(tmp_path):
    database = {"DATABASE_URL": "postgres://db/x", "JWT_SECRET": "same"}
    services = {
        "front": {"build": "front", "environment": {"API": "http://api:9000/v1", **database}},
        "api": {"build": "api", "environment": database, "scale": 2},
        "search": {"image": "acme/search:1", "expose": [7700]},
        "proxy": {"image": "nginx", "ports": ["80:80"], "depends_on": ["front"]},
        "db": {"image": "postgres"},
    }
    app = described(
        tmp_path,
        services,
        "--keep",
        "search",
        **{f"{each}/Dockerfile": DOCKERFILE for each in ("front", "api")},
    )
    front, api = app.score("front"), app.score("api")
    assert variables(app, "front")["API"] == "http://${resources.api.host}:9000/v1"
    assert {"port": 9000} in api["service"]["ports"].values()
    assert front["resources"]["db"] == api["resources"]["db"] == {"type": "postgres", "id": "shop-db"}
    assert front["resources"]["jwt-secret"] == api["resources"]["jwt-secret"] != {"type": "secret"}
    assert ("dns" in front["resources"], "dns" in api["resources"]) == (True, False)
    assert app.score("search")["containers"]["web"]["image"] == "acme/search:1"
    assert {"name": "api", "source": "shop/api", "replicas": 2} in app.items()


def test_services_with_one_context(tmp_path):
    services = {
        "web": {"build": {"secrets": ["npmrc"]}, "ports": [8000]},
        "admin": {"build": ".", "command": "admin", "ports": [9000]},
        "api": {"build": {"dockerfile": "apps/api/Dockerfile"}},
    }
    app = described(tmp_path, services, **{"apps/api/Dockerfile": DOCKERFILE})
    assert {each["name"]: app.score(each["source"][5:])["metadata"]["slipway"]["build"] for each in app.items()} == {
        "shop": {"secrets": ["npmrc"]},
        "admin": {"context": "..", "containerfile": "../Dockerfile"},
        "api": {"context": "../.."},
    }
    assert "SLIPWAY_BUILD_SECRET_NPMRC" in app.said


def test_a_dockerfile_alone(tmp_path):
    text = """ARG BASE=node:22
        FROM ${BASE} AS base
        ENV UID='1234'
        ENV PORT=3000 \\
            # a comment
            DATA=/var/lib/shop
        RUN adduser --uid $UID shop
        FROM base AS other
        EXPOSE 1
        from base
        USER shop
        EXPOSE $PORT/tcp
        VOLUME ["${DATA}", "/var/cache/shop"]
        HEALTHCHECK --interval=5s CMD wget -qO- 127.0.0.1:${PORT}/ready
        CMD knex migrate:latest && node server.js
    """
    files = {
        "Dockerfile": text,
        "package.json": '{"dependencies": {"pg": "8"}}',
        "server.js": "process.env.DATABASE_URL",
    }
    score = Application.of(tmp_path, files).init().score()
    ours = {"user": 1234, "writable": {"/var/cache/shop": "100Mi"}, "migrate": {"command": ["knex", "migrate:latest"]}}
    assert score["metadata"]["slipway"] == ours
    web = score["containers"]["web"]
    assert (web["args"], list(web["volumes"])) == (["node", "server.js"], ["/var/lib/shop"])
    assert web["readinessProbe"] == {"httpGet": {"path": "/ready", "port": 3000}}


def test_a_procfile(tmp_path):
    text = "web: gunicorn -b :$PORT app:app\nrelease: flask db upgrade\nclock: tick\nconsole: flask shell\n"
    app = Application.of(tmp_path, {"Procfile": text, "requirements.txt": "flask==3.1.0\n"}).init()
    ours, web = app.score()["metadata"]["slipway"], app.score()["containers"]["web"]
    assert web["command"] == ["sh", "-c", "exec gunicorn -b :$PORT app:app"]
    assert (ours["migrate"]["command"], list(ours["processes"])) == (["flask", "db", "upgrade"], ["clock"])
    assert "Procfile:4: console" in app.said


@pytest.mark.parametrize(
    ("file", "text"),
    [
        ("requirements.txt", "flask==3.1.0 {}psycopg==3.2.0\n".format),
        ("build.gradle", "{}implementation 'org.postgresql:postgresql'\n".format),
        ("pom.xml", "{}\n<artifactId>postgresql</artifactId>\n-->".format),
    ],
)
def test_a_driver_in_a_comment_asks_for_no_database(tmp_path, file, text):
    for mark in ("", {"requirements.txt": "# ", "build.gradle": "// ", "pom.xml": "<!--"}[file]):
        app = Application.of(tmp_path / str(len(mark)), {file: text(mark), "app.py": 'env["DATABASE_URL"]'}).init()
        assert ("db" in app.score()["resources"]) == (not mark)


@pytest.mark.parametrize(("file", "wanted"), [("Procfile", "web.1"), ("notes", None)])
def test_a_program_that_looks_for_heroku_finds_it(tmp_path, file, wanted):
    app = Application.of(tmp_path, {file: "web: serve\n", "app.py": 'LIVE = "DYNO" in os.environ\n'}).init()
    assert app.score()["containers"]["web"].get("variables", {}).get("DYNO") == wanted


def test_files_as_windows_saves_them(tmp_path):
    files = {
        "Dockerfile": DOCKERFILE,
        "compose.yaml": SHOP,
        "Procfile": "mail: send\n",
        ".env": "LEVEL=a\n",
        "shop.conf": "a",
    }
    texts = {name: text for name, text in files.items() if name != "shop.conf"}
    saved = {name: text.replace("\n", "\r\n").encode("utf-8-sig") for name, text in texts.items()}
    plain, other = (Application.of(tmp_path / name, files | each).init() for name, each in (("a", {}), ("b", saved)))
    assert other.score() == plain.score()
