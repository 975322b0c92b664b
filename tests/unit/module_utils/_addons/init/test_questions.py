# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``init`` is safe when unsure: it asks or marks its guess, and a policy takes no open question."""

import random
import re
from unittest import mock

import jinja2
import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import questions
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.validate import check_text
from support.actions import run
from support.application import DOCKERFILE, Application
from support.runs import PlaybookRun

WEB = {"build": ".", "ports": ["80:8000"]}
ENTRY = f'{DOCKERFILE}ENTRYPOINT ["/app/begin.sh"]\n'
NGINX = {"image": "nginx", "ports": ["80:80"], "volumes": ["./nginx.conf:/etc/nginx/conf.d/default.conf"]}
PASSING = "server {\n listen 80;\n %s\n location / { proxy_pass http://web:8000; proxy_set_header A $b; }\n}\n"


def compose(**services):
    return {"compose.yaml": {"services": {"web": WEB} | services}}


def behind(settings):
    return compose(web={"build": "."}, proxy=NGINX) | {"nginx.conf": settings}


def init(folder, files, *options):
    return Application.of(folder, {"Dockerfile": DOCKERFILE} | files).init(*options)


def scores(app):
    return {item["name"]: app.score(item["source"][5:]) for item in app.items()}


def asked(app):
    return [question for score in scores(app).values() for question in questions.read(score["metadata"])]


def without_questions(score):
    score["metadata"].get("slipway", {}).pop("questions", None)
    return score


DOUBTS = [
    ("exposure", behind(PASSING % "auth_basic Staff;")),
    ("exposure", behind(PASSING % "location /admin { return 403; }")),
    ("exposure", behind(PASSING % "of_a_new_module on;")),
    ("exposure", behind("location /api { proxy_pass http://web:8000; }")),
    ("exposure", compose(web={"build": "."}, proxy=NGINX)),
    ("exposure", compose(web=WEB | {"labels": ["traefik.http.routers.a.middlewares=a"]}, t={"image": "traefik"})),
    ("exposure", compose(web=WEB | {"ports": [{"host_ip": "127.0.0.1", "target": 8000}]})),
    ("exposure", compose(api=WEB | {"command": "api"})),
    ("data", {"a.prisma": 'provider = "sqlite"'}),
    ("data", {"Dockerfile": f"{DOCKERFILE}ENV FILE=/a/sqlite.db"}),
    ("data", {"Procfile": "web: serve\nrelease: rake db:migrate db:seed\n"}),
    ("data", {"Procfile": "web: serve\nrelease: rake db:reset\n"}),
    ("data", {"Dockerfile": ENTRY, "begin.sh": '#!/bin/sh\n./manage.py flush\nexec "$@"\n'}),
    ("data", {"Dockerfile": f"{DOCKERFILE}CMD ./go.sh", "go.sh": "dropdb shop\nserve\n"}),
    ("data", {"a.js": "db.sync({ force: true })"}),
    ("debug", {"Dockerfile": f"{DOCKERFILE}CMD uv run fastapi dev"}),
    ("debug", {"Dockerfile": f'{DOCKERFILE}CMD ["uvicorn", "a:a", "--reload"]'}),
    ("debug", {"Dockerfile": f'{DOCKERFILE}ENTRYPOINT ["/start.dev.sh"]', "start.dev.sh": "serve"}),
    ("data", {"Dockerfile": f'{DOCKERFILE}ENTRYPOINT ["/missing.sh"]'}),
    ("debug", {"Dockerfile": f"{DOCKERFILE}CMD npm start", "package.json": '{"scripts": {"start": "nodemon a"}}'}),
    ("debug", {"Dockerfile": f"{DOCKERFILE}CMD python a.py", "a.py": "app.run(debug=True)"}),
    ("debug", {"settings.py": "import os\nDEBUG = True\n"}),
    ("debug", {"settings.py": 'DEBUG = os.environ.get("A_DEBUG", "") != "False"'}),
    ("debug", {"settings/dev.py": "DEBUG = True", "wsgi.py": '"shop.settings.dev"'}),
    ("keys", {"settings.py": 'SECRET_KEY = "hunter22"'}),
    ("keys", {"a.js": 'const a = process.env.SHOP_SECRET || "hunter22"'}),
    ("keys", {"application.properties": "jwt.secret=hunter22"}),
    ("data", {"Procfile": "web: serve\nrelease: make setup\n", "Makefile": "setup: clean\n\tx\nclean:\n\t@dropdb a\n"}),
    ("data", {"Procfile": "web: serve\nrelease: psql -f a.sql\n", "a.sql": "DROP TABLE orders;"}),
    ("data", {"app.json": '{"cron": [{"command": "rails db:reset", "schedule": "0 3 * * *"}]}'}),
    ("data", {"application.properties": "spring.jpa.hibernate.ddl-auto=create-drop"}),
    ("debug", {"Dockerfile": f"{DOCKERFILE}CMD python a.py", "a.py": "app.run(\n  port=int(p),\n  debug=True,\n)"}),
    ("debug", {"Dockerfile": f"{DOCKERFILE}CMD java -agentlib:jdwp=a -jar a.jar"}),
    ("debug", {"pom.xml": "", "resources/application.yml": "spring:\n  profiles:\n    active: dev\n"}),
    ("debug", {"a.py": 'MODE = config("ENVIRONMENT", default=Mode.LOCAL)'}),
    ("debug", compose(web=WEB | {"environment": {"AUTH_DISABLED": "true", "COOKIE_SECURE": "false"}})),
    ("keys", {"a.go": 'const OurSecretPassword = "hunter22 and more"'}),
    ("keys", {"a.go": 'key := os.Getenv("ACCESS_SECRET")'}),
    ("keys", {"a.js": 'const a = "mongodb://shop:hunter22@db.shop.net/a";'}),
    ("keys", {"A.java": 'admin.setPassword("hunter22");'}),
    ("keys", {"README.md": "- Username: `admin`\n- Password: `admin`\n"}),
    ("keys", {"db/V3.sql": f"insert into users values\n('admin', '$2a$10${'hunter22' * 7}');"}),
    ("keys", {".npmrc": "//npm.shop.net/:_authToken=hunter22"}),
    ("processes", {"requirements.txt": "celery==5.5.0"}),
    ("processes", {"package.json": '{"scripts": {"worker": "node w.js"}}'}),
    ("processes", compose(tick={"build": ".", "command": "crond -f"})),
    ("processes", compose(css={"build": {"dockerfile": "other"}, "volumes": [".:/app"]}) | {"other": DOCKERFILE}),
]
PLAIN = [
    {},
    {"prisma/seed.ts": 'bcrypt.hash("hunter22", 10)', "build.env": f"API_SECRET={'X' * 30}\n"},
    {"config/deploy.yml": "service: shop\nimage: a/shop\nservers: [192.0.2.1]\nenv:\n  secret: [A_KEY]\n"},
    {"config/a.yml": "secret-key: ${JWT_SECRET:abcdefg}\n", "a.js": "process.env.GITHUB_CLIENT_SECRET"},
    compose(db={"image": "postgres", "ports": ["5432:5432"]}, jobs={"build": ".", "command": "celery worker"}),
    behind(PASSING % "gzip on; # auth_basic off;"),
    {"settings.py": 'DEBUG = os.environ.get("DEBUG", "False") == "True"\nSECRET_KEY = os.getenv("SECRET_KEY", "a")'},
    {"settings/dev.py": 'DEBUG = True\nSECRET_KEY = "hunter22"', "a.py": "app.run(debug=True)"},
    {"Dockerfile": ENTRY, "begin.sh": '#!/bin/sh\n# drop rights\necho "reset"\nexec setpriv --reset-env "$@"\n'},
    {"requirements.txt": "celery==5.5.0", "Procfile": "web: serve\njobs: celery worker\n"},
]


@pytest.mark.parametrize(("topic", "files"), DOUBTS)
def test_a_doubt_is_a_question_whose_answers_give_valid_files(tmp_path, topic, files):
    app = init(tmp_path, files)
    (question,) = asked(app)
    assert question.topic.value == topic
    assert question.text in app.said
    assert "hunter22" not in app.said + repr(question)
    (item,) = [item for item in app.items() if questions.read(scores(app)[item["name"]]["metadata"])]
    for answer in filter(lambda answer: answer.lines, question.answers):
        answered = questions.merged(without_questions(app.score(item["source"][5:])), answer.lines)
        assert check_text(yaml.safe_dump(answered), "score.yaml", tmp_path / item["source"])[1] == []


@pytest.mark.parametrize("files", PLAIN)
def test_a_plain_application_has_no_question(tmp_path, files):
    app = init(tmp_path, files)
    assert asked(app) == []
    assert "may have missed something" in app.said


@pytest.mark.parametrize("seed", range(12))
def test_only_one_service_gets_a_route_and_the_output_names_it(tmp_path, seed):
    dice = random.Random(seed)
    services, kept = {}, []
    for name in dice.sample(["web", "api", "flower", "search", "frontend", "runner", "qx"], dice.randint(2, 4)):
        is_built = not services or dice.random() < 0.6
        ports = [f"{dice.choice(['', '', '127.0.0.1:'])}{dice.randint(1024, 2000)}:8000"]
        services[name] = {"ports": ports} | ({"build": ".", "command": name} if is_built else {"image": f"a/{name}:1"})
        kept += [] if is_built else [name]
    shuffled = dict(dice.sample(list(services.items()), len(services)))
    app = init(tmp_path, {"compose.yaml": {"services": shuffled}}, *(["--keep", ",".join(kept)] if kept else []))
    ((name, front),) = [pair for pair in scores(app).items() if "dns" in pair[1].get("resources", {})]
    assert front["containers"]["web"]["image"] == "."
    assert re.findall(r"(\S+)\.<slipway_domain>", app.said) == [name]
    if "127." in services[front["containers"]["web"]["args"][0]]["ports"][0]:
        assert questions.read(front["metadata"])[0].topic.value == "exposure"


@pytest.mark.parametrize(
    ("script", "command"),
    [("dropdb a\nexec serve it\n", ["serve", "it"]), ("if x; then\ndropdb a\nserve\nfi\n", ["COMMAND-WITHOUT-THAT-STEP"])],
)
def test_the_only_start_script_does_not_run_if_it_may_destroy_data(tmp_path, script, command):
    app = init(tmp_path, {"Dockerfile": f"{DOCKERFILE}CMD ./go.sh", "go.sh": script})
    assert app.score()["containers"]["web"]["command"] == command


@pytest.mark.parametrize("seed", range(15))
def test_no_command_that_may_destroy_data_runs_unasked(tmp_path, seed):
    dice = random.Random(seed)
    step = dice.choice(["manage.py flush", "rake db:drop", "artisan migrate:fresh", "prisma db push --force-reset"])
    words = dice.choice([step, "./inner.sh", "npm run prepare-all"])
    files = {"inner.sh": f"#!/bin/sh\n{step}\n", "package.json": f'{{"scripts": {{"prepare-all": "{step}"}}}}'}
    files |= [
        compose(web=WEB | {"command": ["sh", "-c", f"{words} && serve"]}),
        compose(jobs={"build": ".", "command": words}),
        {"Dockerfile": f"{DOCKERFILE}CMD {words}; serve"},
        {"Procfile": f"web: serve\nrelease: {words}\n"},
        compose(jobs={"build": ".", "command": "work"}) | {"Dockerfile": ENTRY, "begin.sh": f'{words}\nexec "$@"'},
    ][seed % 5]
    app = init(tmp_path, files)
    assert [question.topic.value for question in asked(app)] == ["data"]
    score = without_questions(app.score())
    assert words not in repr(score).replace("', '", " ")
    started = [score["containers"]["web"], *score["metadata"].get("slipway", {}).get("processes", {}).values()]
    assert seed % 5 not in (2, 4) or all("command" in part for part in started)  # or else the image's own would run


@pytest.mark.parametrize("seed", range(10))
def test_no_folder_becomes_temporary_by_its_name(tmp_path, seed):
    dice = random.Random(seed)
    path = f"{dice.choice(['/app', '/srv', '/var/lib'])}/{dice.choice(['logs', 'cache', 'tmp', 'attachments', 'qx'])}"
    files = [
        {"Dockerfile": ENTRY, "begin.sh": f"#!/bin/sh\nmkdir -p {path}\n"},
        {"Dockerfile": f"{DOCKERFILE}VOLUME {path}"},
        compose(web=WEB | {"volumes": [f"kept:{path}"]}),
    ][seed % 3]
    app = init(tmp_path, files)
    assert "writable" not in app.score()["metadata"].get("slipway", {})
    assert path in app.score()["containers"]["web"].get("volumes", {}) or f"{path}: is made" in app.said


@pytest.mark.parametrize(
    ("name", "value", "other"),
    [("DEBUG", "1", "0"), ("APP_DEBUG", "True", "False"), ("NODE_ENV", "dev", "production"), ("A_DEBUG", "1", "")],
)
def test_a_value_for_development_reaches_local_alone(tmp_path, name, value, other):
    code = {"a.py": 'bool(os.environ.get("A_DEBUG"))'}
    app = init(tmp_path, compose(web=WEB | {"environment": {name: value}}) | code)
    assert app.score()["containers"]["web"]["variables"][name] == other
    template = jinja2.Template(app.items()[0]["variables"][name])
    assert [template.render(slipway_environment=place) for place in ("local", "local-prod")] == [value, other]


@pytest.mark.parametrize(
    ("files", "command"),
    [
        ({"compose.prod.yaml": {"services": {"web": {"command": "real"}}}}, "real"),
        ({"compose.prod.yaml": {"services": {"web": WEB | {"command": "real"}}}}, "real"),
        ({"docker-compose.prod.yml": {"services": {"app": WEB, "db": {"image": "postgres"}}}}, None),
        ({"compose.override.yaml": {"services": {"web": {"command": "yarn dev"}}}}, "usual"),
    ],
)
def test_files_for_production_come_first(tmp_path, files, command):
    app = init(tmp_path, compose(web=WEB | {"command": "usual"}, db={"image": "postgres"}) | files)
    assert app.score()["containers"]["web"].get("args", [None]) == [command]
    assert "db" in app.score()["resources"]
    assert "files for production come first" in app.said


@pytest.mark.parametrize(
    ("files", "line"),
    [
        ({"Dockerfile": "FROM python\nCMD serve\n", "a.py": '{"PORT": 5432}'}, "http: {port: 80, targetPort: 8080}"),
        ({"Dockerfile": "FROM python\nCMD ./go\n", "go": "#!/bin/sh\nserve --port 5000\n"}, "targetPort: 5000"),
        ({"Dockerfile": ENTRY, "begin.sh": "mkdir /app/attachments"}, "/app/attachments:"),
        (compose(db={"image": "postgres"}) | {"manage.py": ""}, "migrate:"),
        (compose(db={"image": "postgres"}) | {"Dockerfile": ENTRY, "begin.sh": "[ $A_ENV ]\ngoose up"}, "[goose, up]"),
    ],
)
def test_a_guess_is_marked_in_the_file_and_in_the_output(tmp_path, files, line):
    app = init(tmp_path, files)
    ((why, marked),) = re.findall(r"# guess: (.*)\n(.*)", (tmp_path / "shop/score.yaml").read_text())
    assert line in marked
    assert why in app.said


@pytest.mark.parametrize(
    ("files", "name", "value"),
    [
        ({"Dockerfile": f"{DOCKERFILE}CMD gunicorn a:a"}, "FORWARDED_ALLOW_IPS", "*"),
        ({"package.json": "{}"}, "NODE_ENV", "production"),
        ({"package.json": "{}", "Dockerfile": ENTRY, "begin.sh": "[ $NODE_ENV ] || nodemon"}, "NODE_ENV", "production"),
        ({"package.json": "{}", "Dockerfile": f"{DOCKERFILE}ENV NODE_ENV=staging"}, "NODE_ENV", None),
        ({"go.mod": "require github.com/gin-gonic/gin v1.10.0"}, "GIN_MODE", "release"),
    ],
)
def test_a_program_runs_as_in_production(tmp_path, files, name, value):
    assert init(tmp_path, files).score()["containers"]["web"].get("variables", {}).get(name) == value


def test_a_folder_for_uploads_is_named(tmp_path):
    assert "settings.py:2: the folder for uploads" in init(tmp_path, {"settings.py": "a = 1\nMEDIA_ROOT = 'b'"}).said


def test_django_without_default_settings_gets_those_for_production(tmp_path):
    files = {"manage.py": "", "requirements.txt": "django==5.2", "Procfile": "web: serve"}
    app = Application.of(tmp_path, files | {"a/settings/base.py": "", "a/settings/production.py": ""}).init()
    assert "ENV DJANGO_SETTINGS_MODULE=a.settings.production" in (tmp_path / "shop/Containerfile").read_text()
    assert "has no default" in app.said


def test_a_password_in_a_file_gets_no_variable_beside_it(tmp_path):
    web = WEB | {"environment": {"DB_HOST": "db", "DB_PASSWORD_FILE": "/run/secrets/pw"}, "secrets": ["pw"]}
    files = compose(web=web, db={"image": "postgres"}) | {"a.py": 'os.getenv("DB_PASSWORD"), os.getenv("DB_USER")'}
    files["compose.yaml"]["secrets"] = {"pw": {"file": "pw"}}
    variables = init(tmp_path, files).score()["containers"]["web"]["variables"]
    assert ("DB_USER" in variables, "DB_PASSWORD" in variables) == (True, False)


def test_a_terminal_asks_and_writes_the_answers(tmp_path):
    files = compose(api=WEB | {"command": "api"}) | {"a.js": 'process.env.A_SECRET || "b"', "s.py": "DEBUG = True"}
    app = Application.of(tmp_path, {"Dockerfile": DOCKERFILE} | files)
    typed = ["1", "x", "1", "2", "", "2"]  # three for each service
    with mock.patch("os.isatty", return_value=True), mock.patch("builtins.input", side_effect=typed):
        assert len(asked(Application.of(tmp_path / "b", {"Dockerfile": DOCKERFILE} | files).init("--check"))) == 0
        app.init()
    shop, api = scores(app).values()
    assert [len(question.answers) for question in asked(app)] == [1, 2]  # work is left; it was left open
    assert (shop["metadata"]["slipway"]["secrets"], "dns" in api["resources"]) == (["A_SECRET"], True)
    assert "secret set shop A_SECRET" in app.said
    assert "api.<slipway_domain>" in app.said


def test_a_policy_refuses_open_questions_and_other_runs_name_them_once(tmp_path):
    app = init(tmp_path, {"settings.py": "DEBUG = True"})
    (question,) = asked(app)
    options = {"services": app.items(), "project_dir": str(tmp_path), "namespace": "shop"}
    refused = run("score_info", policy={"kept": []}, **options)
    assert refused["failed"]
    assert f"{question.text} ({question.evidence})" in refused["msg"]
    for policy in (None, {"kept": ["shop"]}):
        assert repr(run("score_info", policy=policy, **options)["warnings"]).count(question.text) == 1


@pytest.mark.parametrize(
    ("playbook", "given", "refuses"),
    [
        *((playbook, {}, True) for playbook in ("build", "deploy", "promote", "render", "ship_needs")),
        *((playbook, {}, False) for playbook in ("rollback", "backup", "secret", "rebuild")),
        ("promote", {"rollback": True}, False),
        ("site", {"ansible_skip_tags": ["image", "release"]}, False),
    ],
)
def test_only_a_release_under_a_policy_refuses(tmp_path, playbook, given, refuses):
    this_run = PlaybookRun(playbook, promotion_policy=str(tmp_path / "policy.yml"), **given)
    assert this_run.option("score_info", "policy") is None
    (tmp_path / "policy.yml").touch()
    assert this_run.option("score_info", "policy") == ({"kept": []} if refuses else None)
