# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``init`` reads Kamal's, Fly's, Heroku's and Prisma's files, and loses no key of them in silence."""

import copy
import json
import random
import re
import tomllib

import pytest
import yaml
from support.application import DOCKERFILE, Application
from support.own_manifests import repository

PASSWORD = "madeUp4711xQ"
URI = "${resources.db.uri}"
FLY = """\
app = "shop-1234"
kill_timeout = 45

[build]
  dockerfile = "Dockerfile"
  args = {LEVEL = "2"}

[deploy]
  release_command = "aerich upgrade"

[env]
  WORKERS = 4
  SITE = "https://shop-1234.fly.dev/home"

[processes]
  jobs = "shop work"
  site = "shop serve"

[http_service]
  internal_port = 3000
  processes = ["site"]
  [[http_service.checks]]
    path = "/alive"
    interval = "10s"

[[mounts]]
  source = "files"
  destination = "/files"
  initial_size = "3gb"
  processes = ["site"]

[[vm]]
  memory = "1gb"
"""
KAMAL = """\
service: shop
servers:
  web: [192.0.2.1]
  job: {hosts: [192.0.2.1, 192.0.2.2], cmd: bin/jobs, env: {clear: {THREADS: 3}}, options: {memory: 2g}}
proxy: {host: shop.example.org, app_port: 3000, healthcheck: {path: /alive}}
builder: {args: {LEVEL: 2}}
env:
  clear:
    IN_PUMA: true
    APP_HOST: shop.example.org
    DB_HOST: 192.0.2.9
    REDIS_URL: redis://192.0.2.9:6379/0
  secret: [LICENCE, "DB_PASSWORD:MAIN_PASSWORD"]
volumes: ["storage:/app/storage"]
accessories:
  cache: {image: "redis:7", host: 192.0.2.9}
  db: {image: "postgres:17", host: 192.0.2.9, env: {secret: ["POSTGRES_PASSWORD:MAIN_PASSWORD"]}}
"""
HEROKU = {
    "env": {
        "SALT": {"generator": "secret"},
        "WORKERS": {"value": "4", "description": "many"},
        "APP_URL": {"description": "its address"},
        "REGION": {"required": True},
        "THEME": {"required": False},
    },
    "addons": ["heroku-postgresql:essential-0", {"plan": "heroku-redis", "as": "QUEUE"}, "sendgrid"],
    "formation": {"web": {"quantity": 3, "size": "standard-2x"}, "worker": {"quantity": 2}},
    "scripts": {"postdeploy": "shop reset"},
}
BASE = {"Dockerfile": DOCKERFILE}
SCHEMA = 'datasource db {\n  provider = "postgresql" // or "mysql"\n  url = env("STORE")\n}\n'
NODE = {"package.json": '{"scripts": {"start": "node a.js"}, "dependencies": {"prisma": "6.1.0"}}'}
MIGRATION = {"prisma/migrations/0/migration.sql": 'CREATE EXTENSION IF NOT EXISTS "citext";'}
FILES = {"fly.toml": FLY, "config/deploy.yml": KAMAL, "app.json": json.dumps(HEROKU, indent=2)}
FILES["prisma/schema.prisma"] = SCHEMA


def run(folder, files, *options):
    return Application.of(folder, files).init(*options)


def web(app):
    return app.score()["containers"]["web"]


def ours(app):
    return app.score()["metadata"].get("slipway", {})


def questions(app, topic):
    return [json.dumps(asked) for asked in ours(app).get("questions", []) if asked["topic"] == topic]


def test_fly(tmp_path):
    app = run(tmp_path, BASE | {"fly.toml": FLY})
    score = app.score()
    container, slipway = score["containers"]["web"], score["metadata"]["slipway"]
    assert score["service"]["ports"]["http"]["targetPort"] == 3000
    assert container["args"] == ["shop", "serve"]
    assert container["variables"] == {"WORKERS": "4", "SITE": "${resources.dns.url}/home"}
    assert container["readinessProbe"] == {"httpGet": {"path": "/alive", "port": 3000}}
    assert container["resources"] == {"limits": {"memory": "1Gi"}}
    assert score["resources"]["files"] == {"type": "volume", "params": {"size": "3Gi"}}
    assert slipway["processes"]["jobs"]["args"] == ["shop", "work"]
    assert slipway["migrate"] == {"command": ["aerich", "upgrade"]}
    assert (slipway["drainSeconds"], slipway["build"]["args"]) == (45, {"LEVEL": "2"})
    assert "questions" not in slipway
    assert "fly.toml:24: http_service.checks.interval" in app.said


@pytest.mark.parametrize("text", ["app = 'a'", "[[services]]\ninternal_port = 53\n[[services.ports]]\nport = 53\n"])
def test_fly_gives_no_route_without_a_service_for_http(tmp_path, text):
    assert "dns" not in run(tmp_path, BASE | {"fly.toml": text}).score().get("resources", {})


def test_kamal(tmp_path):
    app = run(tmp_path, BASE | {"config/deploy.yml": KAMAL})
    score = app.score()
    container, slipway = score["containers"]["web"], score["metadata"]["slipway"]
    wanted = {"IN_PUMA": "true", "APP_HOST": "${resources.dns.host}", "REDIS_URL": "${resources.cache.uri}"}
    wanted |= {"DB_HOST": "${resources.db.host}", "DB_PASSWORD": "${resources.db.password}"}
    assert wanted.items() <= container["variables"].items()
    assert slipway["secrets"] == ["LICENCE"]
    assert container["readinessProbe"] == {"httpGet": {"path": "/alive", "port": 3000}}
    assert list(container["volumes"]) == ["/app/storage"]
    limits = {"limits": {"memory": "2Gi"}}
    job = {"args": ["bin/jobs"], "variables": {"THREADS": "3"}, "resources": limits, "replicas": 2}
    assert slipway["processes"] == {"job": job}
    assert "questions" not in slipway


@pytest.mark.parametrize("stage", ["production", "staging"])
def test_a_destination_is_merged(tmp_path, stage):
    options = () if stage == "production" else ("--file", f"config/deploy.{stage}.yml")
    files = {f"config/deploy.{name}.yml": {"env": {"clear": {"STAGE": name}}} for name in ("production", "staging")}
    variables = web(run(tmp_path, BASE | files | {"config/deploy.yml": KAMAL}, *options))["variables"]
    assert (variables["STAGE"], variables["IN_PUMA"]) == (stage, "true")


def test_erb_is_data(tmp_path):
    text = f"""\
<% File.write("{tmp_path}/ran", "") %>
service: shop
servers:
  web: <%= ENV["HOSTS"].split(",") %>
  <% if ENV["JOBS"] %>
  job: {{cmd: first}}
  <% else %>
  job: {{cmd: second}}
  <% end %>
env:
  LEVEL: <%= ENV.fetch("LEVEL", "a: [b") %>
  SHA: "<%= `git rev-parse HEAD` %>"
  API_TOKEN: <%= ENV["API_TOKEN"] || "{PASSWORD}" %>
unheard: 1
"""
    app = run(tmp_path, BASE | {"config/deploy.yml": text})
    assert web(app)["variables"] == {"LEVEL": "a: [b", "SHA": "${resources.env.SHA}"}
    assert ours(app)["processes"] == {"job": {"args": ["first"]}}
    assert "deploy.yml:5" in questions(app, "processes")[0]
    assert "deploy.yml:14: unheard" in app.said
    assert PASSWORD not in app.said + str(app.score())
    assert not (tmp_path / "ran").exists()


def test_heroku(tmp_path):
    app = run(tmp_path, BASE | {"app.json": FILES["app.json"], "Procfile": "web: serve\nworker: work\n"})
    wanted = {"SALT": "${resources.salt.value}", "WORKERS": "4", "APP_URL": "${resources.dns.url}"}
    wanted |= {"REGION": "${resources.env.REGION}", "DATABASE_URL": URI, "QUEUE_URL": "${resources.redis.uri}"}
    assert web(app)["variables"] == wanted
    assert web(app)["resources"]["limits"] == {"memory": "1Gi"}
    assert (app.items()[0]["replicas"], ours(app)["processes"]["worker"]["replicas"]) == (3, 2)
    assert all(word in app.said for word in ("THEME", "sendgrid", "scripts.postdeploy"))
    assert "reset" not in str(app.score())


def test_expo_has_another_file_of_that_name(tmp_path):
    app = run(tmp_path, BASE | {"app.json": '{"expo": {"env": {"A": "1"}}, // a comment\n}'})
    assert "variables" not in web(app)
    assert "app.json" not in app.said


@pytest.mark.parametrize(
    "files",
    [
        {"app.json": '{"formation": {"mailer": {"quantity": 1}}}'},
        {"app.json": '{"addons": ["scheduler:standard"]}'},
        {"fly.toml": '[processes]\napp = "serve"\ntimer = "supercronic /crontab"\n'},
        {"fly.toml": "app = 'a'", "compose.yaml": {"services": {"mailer": {"build": ".", "command": "mail"}}}},
        {"config/deploy.yml": "service: a\naccessories:\n  b:\n    image: <%= image %>\n"},
    ],
)
def test_a_process_that_is_not_carried_over_is_a_question(tmp_path, files):
    assert len(questions(run(tmp_path, BASE | files), "processes")) == 1


@pytest.mark.parametrize("rule", ["proxy: {path_prefix: /api}", "labels: {traefik.http.routers.a.middlewares: auth}"])
def test_a_rule_of_kamals_proxy_is_a_question(tmp_path, rule):
    assert questions(run(tmp_path, BASE | {"config/deploy.yml": f"service: a\n{rule}\n"}), "exposure")


@pytest.mark.parametrize(("options", "port"), [((), 3000), (("--file", "compose.yaml"), 9000)])
def test_production_comes_before_a_compose_file(tmp_path, options, port):
    services = {"web": {"build": ".", "ports": ["9000:9000"]}, "db": {"image": "postgres"}}
    app = run(tmp_path, BASE | {"fly.toml": FLY, "compose.yaml": {"services": services}}, *options)
    assert app.score()["service"]["ports"]["http"]["targetPort"] == port
    assert web(app)["variables"]["DATABASE_URL"] == URI
    assert ("fly.toml: is not read" if options else "compose.yaml: gives only its servers") in app.said


def test_prisma(tmp_path):
    app = run(tmp_path, NODE | MIGRATION | {"prisma/schema.prisma": SCHEMA})
    assert web(app)["variables"]["STORE"] == URI
    assert app.score()["resources"]["db"] == {"type": "postgres", "params": {"extensions": ["citext"]}}
    assert ours(app)["migrate"] == {"command": ["npx", "prisma", "migrate", "deploy"]}
    assert "RUN npx prisma generate" in (tmp_path / "shop/Containerfile").read_text()


def test_prisma_without_migrations_changes_no_table_unasked(tmp_path):
    files = {"db/schema.prisma": 'datasource db { provider = "mysql" }', "prisma.config.ts": 'url: env("OTHER"),'}
    app = run(tmp_path, NODE | files)
    assert (web(app)["variables"]["OTHER"], app.score()["resources"]["db"]["type"]) == (URI, "mysql")
    assert "migrate" not in ours(app)
    assert "push" in questions(app, "data")[0]


def test_prisma_keeps_sqlite_on_a_volume(tmp_path):
    container = web(run(tmp_path, NODE | {"prisma/schema.prisma": SCHEMA.replace("postgresql", "sqlite")}))
    assert container["variables"]["STORE"].startswith(f"file:{next(iter(container['volumes']))}/")


def toml(value):
    if isinstance(value, dict):
        return "{" + ", ".join(f"{key} = {toml(item)}" for key, item in value.items()) + "}"
    return f"[{', '.join(map(toml, value))}]" if isinstance(value, list) else json.dumps(value)


def as_toml(data):
    return "".join(f"{key} = {toml(value)}\n" for key, value in data.items())


FORMATS = {
    "fly.toml": (tomllib.loads(FLY), as_toml),
    "config/deploy.yml": (yaml.safe_load(KAMAL), yaml.safe_dump),
    "app.json": (HEROKU, json.dumps),
}


def maps(value, path=()):
    if isinstance(value, dict):
        yield path, value
    for key, item in value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ():
        yield from maps(item, (*path, key))


@pytest.mark.parametrize("file", FORMATS)
def test_no_key_is_lost_in_silence(tmp_path, file):
    """A new key in each map. In a map of names, it is a further variable or process, so it is in the result."""
    data, write = copy.deepcopy(FORMATS[file][0]), FORMATS[file][1]
    names = []
    for number, (path, settings) in enumerate(list(maps(data))):
        names.append(f"novel{number}x")
        of_maps = path in (("accessories",), ("formation",), ("servers",))
        settings[names[-1]] = {"quantity": 1} if of_maps else "word"
    app = run(tmp_path, BASE | {file: write(data)})
    result = app.said + str(app.score())
    assert [name for name in names if name not in result] == []


@pytest.mark.slow
@pytest.mark.parametrize("file", FORMATS)
def test_a_value_of_any_form_gives_a_result_or_a_clear_error(tmp_path, file):
    chance = random.Random(file)
    for number in range(25):
        data = copy.deepcopy(FORMATS[file][0])
        settings = chance.choice([settings for _, settings in maps(data)])
        odd = [[], {}, "", 0, -1, 1.5, True, "a b", "'", ["a", ["b"]], {"a": {"b": 1}}, [{"a": 1}], "<%= a %>", "../a"]
        settings[chance.choice(list(settings))] = chance.choice(odd)
        app = Application.of(tmp_path / str(number), BASE | {file: FORMATS[file][1](data)})
        before = app.files()
        app.init()
        assert "Traceback" not in app.said, data
        assert app.status == 0 or (app.files() == before and re.search(rf"{file}|first check", app.said)), app.said


@pytest.mark.parametrize("file", FILES)
def test_files_as_editors_save_them(tmp_path, file):
    text = FILES[file]
    forms = [text.encode(), text.replace("\n", " \r\n").encode("utf-8-sig"), text.rstrip().encode()]
    scores = [run(tmp_path / str(number), BASE | {file: form}).score() for number, form in enumerate(forms)]
    assert scores[1:] == [scores[0]] * 2
    wide = run(tmp_path / "wide", BASE | {file: text.encode("utf-16")})
    assert (bool(wide.status), file in wide.said, "is not UTF-8 text" in wide.said) == (True, True, True), wide.said


@pytest.mark.parametrize(
    ("file", "text", "error"),
    [
        ("fly.toml", f'[env]\nA = "{PASSWORD}\n', "fly.toml:2:"),
        ("fly.toml", f'[http_service]\ninternal_port = "{PASSWORD}"\n', "fly.toml:2: http_service.internal_port"),
        ("fly.toml", "# nothing", "is empty"),
        ("app.json", "", "is empty"),
        ("config/deploy.yml", "", "neither"),
        ("fly.toml", "a = " + "[" * 5000 + "]" * 5000, "nested"),
        ("fly.toml", "a." * 100_000 + "a = 1", "nested"),
        ("fly.toml", '[build]\ndockerfile = "../Dockerfile"', "inside"),
        ("config/deploy.yml", f"service: a\nenv: {{A: *{PASSWORD}}}\n", "deploy.yml:2:"),
        ("config/deploy.yml", f"service: a\nimage: <%= {PASSWORD}\n", "deploy.yml:2:"),
        ("app.json", f'{{"env": {{\n"A": "{PASSWORD}"', "app.json:2:"),
        ("prisma/schema.prisma", SCHEMA[:-3], "has no end"),
        ("prisma/schema.prisma", SCHEMA.replace('"postgresql"', PASSWORD), "schema.prisma:2:"),
        *((file, " " * 2**20 + text, "larger") for file, text in FILES.items()),
    ],
    ids=lambda text: text[:20],
)
def test_broken_input_writes_nothing(tmp_path, file, text, error):
    app = Application.of(tmp_path, BASE | {file: text})
    before = app.files()
    assert app.init().status != 0
    assert error in app.said
    assert PASSWORD not in app.said
    assert app.files() == before


KEY = {"app.env": f"LEVEL=1\nTOKEN_SIGNING_KEY={PASSWORD}\n"}


@pytest.mark.parametrize(
    ("files", "evidence"),
    [
        (KEY, "app.env:2 (TOKEN_SIGNING_KEY)"),
        ({"conf/a.json": f'{{\n"apiToken": "{PASSWORD}"\n}}'}, "conf/a.json:2"),
        ({"config/master.key": PASSWORD * 3}, "config/master.key"),
        (KEY | {".dockerignore": "*.env\n"}, ""),
        (KEY | {"Dockerfile": DOCKERFILE.replace("COPY . .", "COPY src src")}, ""),
        ({"lib/env.ts": "secret: process.env.TOKEN_SIGNING_KEY,"}, ""),
        ({"schema.prisma": SCHEMA.replace('env("STORE")', f'"postgres://a:{PASSWORD}@a.io/b"')}, "schema.prisma:3"),
        ({"app.env.example": KEY["app.env"]}, ""),
        ({"db.yml": "password: postgres\nurl: postgres://a:b@localhost/c\nsecret: ${SECRET}\nkey: name\n"}, ""),
    ],
)
def test_a_copied_file_with_keys_is_a_question(tmp_path, files, evidence):
    app = run(tmp_path, BASE | files)
    assert [evidence in asked for asked in questions(app, "keys")] == ([True] if evidence else [])
    assert PASSWORD not in app.said + str(app.score())


def test_a_file_that_git_ignores_gets_into_no_image(tmp_path):
    app = Application.of(tmp_path, BASE | {"conf/app.env": KEY["app.env"], ".gitignore": "*.env\n"})
    repository(tmp_path)
    assert questions(app.init(), "keys") == []


def beside_a_database(variables, **more):
    database = {"image": "postgres", "environment": {"POSTGRES_PASSWORD_FILE": "/run/secrets/login"}}
    services = {"web": {"build": ".", "environment": variables, **more}, "store": database}
    return BASE | {"compose.yaml": {"services": services, "secrets": {"login": {"file": "login"}}}}


@pytest.mark.parametrize("name", ["DATABASE_PASSWORD", "DB_PASSWORD_FILE", "SECRET_KEY", "API_TOKEN"])
@pytest.mark.parametrize("path", ["/run/secrets/login", "/Login"])
def test_a_path_stays_a_path(tmp_path, name, path):
    files = beside_a_database({"DATABASE_HOST": "store", name: path}, secrets=[{"source": "login", "target": path}])
    container = web(run(tmp_path, files))
    assert container["variables"][name] == path
    assert container["files"][path] == {"content": "${resources.store.password}"}


@pytest.mark.parametrize(
    ("value", "is_named"),
    [
        (f'{{"url": "jdbc:postgresql://store:5432/a", "password": "{PASSWORD}"}}', True),
        ('{"host": "store"}', True),
        ("other:1234,store:5432", True),
        ("postgres://a:b@store/c", False),
        ("store", False),
        ("https://store.example.org/store", False),
    ],
)
def test_a_value_that_still_names_a_removed_service(tmp_path, value, is_named):
    app = run(tmp_path, beside_a_database({"SETTINGS": value}))
    assert ("SETTINGS: still names store" in app.said) == is_named
    assert PASSWORD not in app.said


@pytest.mark.parametrize(
    ("files", "path"),
    [
        ({"main.py": 'app = FastAPI()\n@app.get("/healthz")\n'}, "/healthz"),
        ({"a.js": "const router = express.Router()\nrouter.get('/health', a)\n"}, None),
        ({"config/routes.rb": '  get "up" => "rails/health#show"\n'}, "/up"),
        ({"config/routes.rb": '  # get "up" => "rails/health#show"\n'}, None),
        ({"bootstrap/app.php": "->withRouting(\n  health: '/up',\n)"}, "/up"),
    ],
)
def test_a_known_probe(tmp_path, files, path):
    assert web(run(tmp_path, BASE | files)).get("readinessProbe", {}).get("httpGet", {}).get("path") == path


def test_it_says_what_the_gate_tested_asks_for(tmp_path):
    said = run(tmp_path, BASE | {"app.json": '{"environments": {"test": {"scripts": {"test": "make check"}}}}'}).said
    assert all(word in said for word in ("`tested`", "RUN make check", "{tests: unit}", "smoke"))
