# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``init`` takes the safe side for routes, mounts and files for production, and its advice can be followed."""

import random
import re
from unittest import mock

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import questions
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.service_info import gather
from support.application import DOCKERFILE, Application

WEB = {"build": ".", "ports": ["80:8000"]}
SCHEMA = 'datasource db {\n  provider = "mysql"\n}\n'
HTTP = "[http_service]\ninternal_port = 8000\n"


def compose(**services):
    return {"compose.yaml": {"services": {"web": WEB} | services}}


def init(folder, files, *options):
    return Application.of(folder, {"Dockerfile": DOCKERFILE} | files).init(*options)


def scores(app):
    assert app.status == 0, app.said
    return [app.score(item["source"][5:]) for item in app.items()]


def public(app):
    return [score["containers"]["web"] for score in scores(app) if "dns" in score.get("resources", {})]


def topics(app):
    return [question.topic.value for score in scores(app) for question in questions.read(score["metadata"])]


def web(app):
    return app.score()["containers"]["web"]


@pytest.mark.parametrize("seed", range(8))
def test_a_further_command_of_the_image_gets_no_route_unasked(tmp_path, seed):
    dice = random.Random(seed)
    name, reached = [("web", {}), ("web", {"expose": [8000]}), ("qx", {"expose": [8000]}), ("qx", WEB)][seed % 4]
    tool = {"build": ".", "command": "tool", "ports": [f"5555:{dice.choice([5555, 8000])}"]}
    services = [(name, {"build": "."} | reached), (dice.choice(["flower", "zz"]), tool)]
    app = init(tmp_path, {"compose.yaml": {"services": dict(services[::-1] if seed < 4 else services)}})
    assert [container.get("args") for container in public(app)] == ([None] if "ports" in reached else [])
    assert "args" not in web(app)
    assert topics(app) == ["exposure"] * (1 if "ports" in reached else 2)


@pytest.mark.parametrize("proxy", ["{host: admin.example.org}", "true"])
def test_kamals_primary_role_is_the_front(tmp_path, proxy):
    roles = f"  web: {{cmd: admin, proxy: {proxy}}}\n  qx: {{cmd: shop, options: {{volume: '/srv/a:/files'}}}}\n"
    app = init(tmp_path, {"config/deploy.yml": f"service: a\nprimary_role: qx\nservers:\n{roles}"})
    assert [(container["args"], list(container["volumes"])) for container in public(app)] == [(["shop"], ["/files"])]
    assert topics(app) == ["exposure"]


@pytest.mark.parametrize(
    ("rule", "is_asked"),
    [
        ("Host(`a.org`) || (Host(`b.org`) && PathPrefix(`/`))", False),
        ("Host(`a.org`) && !PathPrefix(`/admin`)", True),
        ("Host(`a.org`) && OfANewVersion(`a`)", True),
    ],
)
@pytest.mark.parametrize("as_map", [False, True])
def test_a_rule_beyond_the_host_is_a_question(tmp_path, rule, is_asked, as_map):
    key = "traefik.http.routers.a.rule"
    app = init(tmp_path, compose(web=WEB | {"labels": {key: rule} if as_map else [f"{key}={rule}"]}))
    assert topics(app) == ["exposure"] * is_asked


@pytest.mark.parametrize(
    ("ports", "port", "is_asked"),
    [
        (["127.0.0.1:9464:9464", "80:3000"], 3000, False),
        (["9464:9464", "80:8000"], 8000, False),
        (["2222:22", "127.0.0.1:80:8000"], 8000, True),
    ],
)
def test_a_port_on_loopback_gets_no_route_unasked(tmp_path, ports, port, is_asked):
    app = init(tmp_path, compose(web=WEB | {"ports": ports}))
    assert app.score()["service"]["ports"]["http"]["targetPort"] == port
    assert topics(app) == ["exposure"] * is_asked


@pytest.mark.parametrize(
    "mount",
    ["kept:/tmp/uploads", "kept:/tmp", "./uploads:/var/cache/a", "/path/to/db:/database", "~/qx:/qx", "${DIR}:/qx"],
)
def test_a_mount_that_keeps_data_is_a_volume_and_a_guess(tmp_path, mount):
    app = init(tmp_path, compose(web=WEB | {"volumes": [mount]}))
    assert list(web(app)["volumes"]) == [mount.split(":")[1]]
    assert "the volume at" in app.said


@pytest.mark.parametrize(
    ("mount", "said"),
    [
        ("./src/.env:/app/.env", "src/.env is missing"),
        ("/etc/shop/key.json:/key.json:ro", "type: secret"),
        ("/var/run/docker.sock:/var/run/docker.sock", "shares nothing"),
        ("/home/me/shop:/app", "shares nothing"),
        ("./a.db:/app/a.db", "the image has this file"),
    ],
)
def test_other_mounts_are_no_volumes(tmp_path, mount, said):
    app = init(tmp_path, compose(web=WEB | {"volumes": [mount]}) | {"a.db": ""})
    assert "volumes" not in web(app)
    assert said in app.said


@pytest.mark.parametrize("of_web", [[], ["own:/own"], ["own:/own", "data:/data"]])
def test_a_process_keeps_its_volume(tmp_path, of_web):
    jobs = {"build": ".", "command": "work", "volumes": ["data:/data"]}
    app = init(tmp_path, compose(web=WEB | {"volumes": of_web}, jobs=jobs))
    assert "/data" in web(app)["volumes"]
    assert app.score()["metadata"]["slipway"]["processes"]["jobs"] == {"args": ["work"]}


def answered(folder, typed):
    with mock.patch("os.isatty", return_value=True), mock.patch("builtins.input", side_effect=typed):
        return init(folder, {"requirements.txt": "rq==2.0", "a.py": "import sqlite3"})


def test_a_worker_and_sqlite_combine(tmp_path):
    app = answered(tmp_path, ["1", "1"])
    assert "/data" in web(app)["volumes"]
    assert app.score()["metadata"]["slipway"]["processes"] == {"worker": {"command": ["rq", "worker"]}}


def test_an_answer_that_does_not_fit_costs_no_other(tmp_path):
    mounts = "ansible_collections.slipway.platform.plugins.module_utils._addons.init.mounts"
    with mock.patch(f"{mounts}._may_have_several_pods", return_value=False):
        app = answered(tmp_path, ["1", "1"])
    assert "worker" in app.score()["metadata"]["slipway"]["processes"]
    assert (topics(app), "stays open" in app.said) == (["data"], True)


def test_a_variable_under_a_condition_is_a_question(tmp_path):
    text = 'service: a\nenv:\n  BEFORE: 1\n<% if ENV["DEMO"] %>\n  BANNER: a\n<% end %>\n  AFTER: 1\n'
    app = init(tmp_path, {"config/deploy.yml": text})
    assert topics(app) == ["debug"]
    assert "values of BANNER?" in app.said


STAGES = f"{DOCKERFILE.replace('slim', 'slim AS base')}FROM base AS production\nFROM base AS dev\nCMD a --reload\n"
ENV_FILES = {".env.dev": "A=1", ".env.prod": "A=2"}


@pytest.mark.parametrize(
    ("files", "line"),
    [
        ({"Dockerfile": STAGES}, "build: {target: production}"),
        (compose(web=WEB | {"env_file": ".env.dev"}) | ENV_FILES, 'envFile: [".env.prod"]'),
        ({"fly.toml": HTTP, "fly.production.toml": f'{HTTP}[env]\nA = "real"'}, "A: real"),
    ],
)
def test_production_comes_first(tmp_path, files, line):
    assert topics(init(tmp_path, files)) == []
    assert line in (tmp_path / "shop/score.yaml").read_text()


def test_prismas_settings_name_its_schema(tmp_path):
    config = 'defineConfig({schema: "db/schema", datasource: {url: env("STORE")}})'
    app = init(tmp_path, {"db/schema/base.prisma": SCHEMA, "prisma.config.ts": config})
    assert web(app)["variables"]["STORE"] == "${resources.db.uri}"


def test_fly_runs_a_ready_made_image(tmp_path):
    text = '[build]\nimage = "getmeili/meilisearch:v1.10"\n[[services]]\ninternal_port = 7700\n'
    app = Application.of(tmp_path, {"fly.toml": text}).init()
    assert (web(app)["image"], public(app)) == ("getmeili/meilisearch:v1.10", [])


def test_private_hosts_are_gone(tmp_path):
    values = 'A = "http://a.internal:81"\nB = "http://host.docker.internal"\nC = "postgres://a:hunter22@b.flycast/c"'
    app = init(tmp_path, {"fly.toml": f"{HTTP}[env]\n{values}"})
    assert (app.said.count("which is left out"), "egress" in app.said) == (2, False)
    assert re.fullmatch(r"\$\{resources\.[\w-]+\.uri}", web(app)["variables"]["C"])


def test_springs_probe_lies_below_its_context_path(tmp_path):
    files = {"pom.xml": "spring-boot-starter-actuator", "application.properties": "server.servlet.context-path=/shop"}
    assert web(init(tmp_path, files))["readinessProbe"]["httpGet"]["path"] == "/shop/actuator/health"


def test_an_add_on_replaces_a_database_in_a_file(tmp_path):
    files = compose(web=WEB | {"environment": {"DATABASE_URL": "sqlite:////data/a"}})
    app = init(tmp_path, files | {"app.json": '{"addons": ["heroku-postgresql"]}'})
    assert web(app)["variables"]["DATABASE_URL"] == "${resources.db.uri}"


DATABASE = {"image": "postgres"}
RAILS = {"Gemfile": 'gem "rails"', "config/deploy.yml": "service: a\nenv: {secret: [RAILS_MASTER_KEY]}"}
TWO_PODS = {"app.json": '{"addons": ["heroku-postgresql"], "formation": {"web": {"quantity": 2}}}'}


@pytest.mark.parametrize(
    ("files", "said", "unsaid"),
    [
        (RAILS, "SECRET_KEY_BASE: is generated", "container_name"),
        (TWO_PODS, "its 2 pods", "one pod"),
        (TWO_PODS, "because app.json:1 asks", "the source asks"),
        (compose(db=DATABASE | {"volumes": ["./a.sql:/docker-entrypoint-initdb.d/a.sql"]}), "once by hand", "them in"),
        (compose(db=DATABASE, web=WEB | {"environment": {"DATABASE_URL": "sqlite://"}}), "is unused", "let the program"),
        (compose(db=DATABASE) | {"a.py": '"DB_ENGINE", "DATABASE_URL"'}, "the URL names", "seems to choose"),
        (compose(db=DATABASE) | {"a.py": "dj_database_url.config(default=a)"}, "resource of", "no variable is known"),
        (compose(qx={"image": "mongo"}, web=WEB | {"environment": {"A": "mongodb://qx/a"}}), '{A: "${', "QX_URL"),
    ],
)
def test_the_advice_fits(tmp_path, files, said, unsaid):
    output = init(tmp_path, files).said
    assert said in output
    assert unsaid not in output


def test_the_lines_for_a_server_that_the_platform_lacks_work(tmp_path):
    app = init(tmp_path, {"package.json": '{"dependencies": {"mongoose": "8"}}', "a.js": "process.env.MONGODB_URI"})
    (advice,) = [line for line in app.said.splitlines() if "slipway_resources" in line]
    parts = re.findall(r"`([^`]*)`", advice.replace("HOST", "db.example.org").replace("PORT", "27017"))
    resources, variables, provided, _ = map(yaml.safe_load, parts)
    assert list(variables["variables"]) == ["MONGODB_URI"]
    score = questions.merged(app.score(), resources | {"containers": {"web": variables}})
    (tmp_path / "shop/score.yaml").write_text(yaml.safe_dump(score))
    gather(app.items(), "shop", "localhost", tmp_path, provided["slipway_resources"], "")


@pytest.mark.parametrize(
    ("file", "text", "error"),
    [
        ("prisma/schema.prisma", f"<<<<<<< HEAD\n{SCHEMA}=======\n>>>>>>> a\n", "merge conflict"),
        ("prisma/schema.prisma", SCHEMA * 2, "schema.prisma:4:"),
        ("config/deploy.yml", "service: a\n<% if a %>\n", "deploy.yml:2:"),
    ],
)
def test_broken_input_writes_nothing(tmp_path, file, text, error):
    app = Application.of(tmp_path, {"Dockerfile": DOCKERFILE, file: text})
    before = app.files()
    assert (app.init().status, error in app.said, app.files()) == (2, True, before)


@pytest.mark.parametrize("options", [(), ("--keep", "qx")])
def test_an_unknown_image_beside_an_unbuilt_program_gets_no_route_unasked(tmp_path, options):
    files = {"compose.yaml": {"services": {"qx": {"image": "a/dashboards:1", "ports": ["3000:3000"]}}}}
    app = init(tmp_path / "beside", files, *options)
    assert (public(app), topics(app), "--skip qx" in app.said) == ([], ["exposure"], True)
    assert [container["image"] for container in public(init(tmp_path / "skipped", files, "--skip", "qx"))] == ["."]
    assert len(public(Application.of(tmp_path / "alone", files).init(*options))) == 1


@pytest.mark.parametrize("seed", range(6))
def test_a_kept_helper_adds_to_the_program_and_keeps_its_data(tmp_path, seed):
    dice = random.Random(seed)
    kept = dice.sample(["mongo", "elasticsearch", "adminer", "mailpit"], dice.randint(1, 2))
    volumes = ["kept:/data"] if seed % 2 else []
    services = {name: {"image": name, "ports": ["9000:9000"], "volumes": volumes} for name in kept}
    app = init(tmp_path, {"compose.yaml": {"services": services | {"db": DATABASE}}}, "--keep", ",".join(kept))
    assert [item["name"] for item in app.items()] == ["shop", *kept]
    assert [container["image"] for container in public(app)] == ["."]
    assert app.score()["resources"].keys() >= {"db", *kept}
    assert topics(app) == ["data"] * (0 if volumes else len({"mongo", "elasticsearch"} & set(kept)))


def test_one_error_names_all_unknown_images(tmp_path):
    app = init(tmp_path, compose(one={"image": "a/one"}, two={"image": "a/two"}))
    assert (app.status, re.findall(r"--skip (\w+)", app.said)) == (2, ["one", "two"])


@pytest.mark.parametrize("seed", range(12))
def test_a_program_in_a_private_network_is_a_question(tmp_path, seed):
    dice = random.Random(seed)
    is_private, number = seed % 3 > 0, dice.randint(1, 254)
    if seed % 2:
        addresses = [f"10.0.0.{number}", f"100.64.0.{number}", "[::1]"] if is_private else ["0.0.0.0", "[::]"]
        files = compose(web=WEB | {"ports": [f"{dice.choice(addresses)}:80:8000"]})
    else:
        hosts = dice.sample(["attic", "shop.lan", "a.b.ts.net", f"192.168.0.{number}"], 2)
        hosts += [] if is_private else ["shop.example.org"]
        proxy = dice.choice([{"hosts": hosts}, {"host": ",".join(hosts)}])
        files = {"config/deploy.yml": {"service": "a", "proxy": proxy}}
    assert topics(init(tmp_path, files)) == ["exposure"] * is_private


@pytest.mark.parametrize(
    ("name", "value", "files", "other"),
    [
        ("DJANGO_SETTINGS_MODULE", "a.dev", {"a/prod.py": "DEBUG = False", "a/base.py": "DEBUG = True"}, "a.prod"),
        ("SPRING_PROFILES_ACTIVE", "dev", {"Dockerfile": f"{DOCKERFILE}ENV SPRING_PROFILES_ACTIVE=live"}, "live"),
        ("AUTH_DISABLED", "true", {"Dockerfile": f"{DOCKERFILE}ENV AUTH_DISABLED=false"}, "false"),
        ("AUTH_DISABLED", "true", {"Dockerfile": f"{DOCKERFILE}ENV AUTH_DISABLED=1"}, ""),
        ("A_SETTINGS", "a' ~ b ~ '.dev", {"Dockerfile": f"{DOCKERFILE}ENV A_SETTINGS=live"}, ""),
    ],
)
def test_production_keeps_the_guard_that_its_image_has(tmp_path, name, value, files, other):
    app = init(tmp_path, compose(web=WEB | {"environment": {name: value}}) | files)
    assert web(app)["variables"][name] == (other or value)
    assert topics(app) == ([] if other else ["debug"])
    assert (value in app.items()[0].get("variables", {}).get(name, "")) == bool(other)


@pytest.mark.parametrize("seed", range(12))
def test_an_sqlite_file_beside_the_volumes_is_a_question(tmp_path, seed):
    dice = random.Random(seed)
    folder = ["/data", "/data/sub", "/database", "/tmp"][seed % 4]
    start, end = dice.choice(["", "file:", "sqlite:///", "jdbc:sqlite:"]), dice.choice(["db", "sqlite3", "db?a=b"])
    main = WEB | {"volumes": ["data:/data"], "environment": {"STORE": f"{start}{folder}/a.{end}"}}
    app = init(tmp_path, compose(web=main))
    assert topics(app) == ["data"] * (seed % 4 > 1)
    for question in questions.read(app.score()["metadata"]):
        answered = questions.merged(app.score(), question.answers[0].lines)
        (tmp_path / "shop/score.yaml").write_text(yaml.safe_dump(answered))
        assert (folder in web(app)["volumes"]) == (folder != "/tmp")


@pytest.mark.parametrize(
    ("setting", "volume", "is_named"),
    [
        ('BASE / "media"', "/app/media", False),
        ('os.environ["FILES"]', "/srv", False),
        ('BASE / "media"', "/app/media/images", True),
        ('BASE / "media"', "/data", True),
    ],
)
def test_only_their_own_volume_settles_the_uploads(tmp_path, setting, volume, is_named):
    main = WEB | {"volumes": [f"kept:{volume}"], "environment": {"FILES": "/srv/files"}}
    app = init(tmp_path, compose(web=main) | {"settings.py": f"MEDIA_ROOT = {setting}"})
    assert ("the folder for uploads" in app.said) == is_named


@pytest.mark.parametrize("seed", range(16))
def test_a_host_keeps_its_port_wherever_its_value_stands(tmp_path, seed):
    dice = random.Random(seed)
    image, name = dice.choice([("redis", "REDIS_HOST"), ("mysql", "DB_HOST"), ("rabbitmq", "AMQP_SERVER")])
    port = f":{dice.randint(1024, 65535)}" if seed < 8 else ""
    default = dice.choice(['getenv("{}", "{}")', "process.env.{} || '{}'"]).format(name, f"localhost{port}")
    example = {dice.choice([".env.example", "env_to_copy"]): f"{name}=127.0.0.1{port}\n"}
    choices = [({name: f"it{port}"}, {}), ({}, {"a.py": default}), ({}, example), ({name: None}, example)]
    given, files = choices[seed % 4]
    services = compose(web=WEB | {"environment": given}, it={"image": image})
    app = init(tmp_path, services | {"a.py": f'getenv("{name}")'} | files)
    assert web(app)["variables"][name] == "${resources.it.host}" + (":${resources.it.port}" if port else "")


def test_scripts_and_migrations_give_the_same_extensions(tmp_path):
    script = 'CREATE  EXTENSION\n IF NOT EXISTS "CiText";\n-- create extension hstore;\ncreate extension plpgsql;'
    database = DATABASE | {"volumes": ["./a.sql:/docker-entrypoint-initdb.d/a.sql"]}
    of_prisma = {"prisma/schema.prisma": SCHEMA.replace("mysql", "postgresql"), "prisma/a/migration.sql": script}
    for folder, files in (("compose", compose(db=database) | {"a.sql": script}), ("prisma", of_prisma)):
        assert init(tmp_path / folder, files).score()["resources"]["db"]["params"] == {"extensions": ["citext"]}


def test_flys_paths_may_begin_with_a_slash(tmp_path):
    text = f'{HTTP}[build]\ndockerfile = "/in/Dockerfile"\nignorefile = "/in/Dockerfile.dockerignore"'
    app = init(tmp_path, {"fly.toml": text, "in/Dockerfile": f"{DOCKERFILE}CMD litefs mount"})
    assert app.score()["metadata"]["slipway"]["build"] == {"containerfile": "in/Dockerfile"}
    assert ("ignorefile" in app.said, "has `litefs mount`" in app.said) == (False, True)


@pytest.mark.parametrize("file", ["app/api/health/route.ts", "src/pages/api/health.js"])
def test_a_file_of_next_is_a_probe(tmp_path, file):
    app = init(tmp_path, {"package.json": '{"dependencies": {"next": "15"}}', file: ""})
    assert web(app)["readinessProbe"]["httpGet"]["path"] == "/api/health"
