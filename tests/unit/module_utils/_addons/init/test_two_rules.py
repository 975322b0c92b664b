# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Public only if it surely was, and unasked only if known to be safe. Advice is held to the same rules."""

import json
import random
import re
import shlex
import string

import jinja2
import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._addons.init import shell, steps
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.dockerfile import Image
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Draft, Project
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Folder
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.source import Source
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import questions
from support.application import DOCKERFILE, Application
from support.own_manifests import put

WEB = {"build": ".", "ports": ["80:8000"]}
PASS = "location / { proxy_pass http://web:8000; }"


def init(folder, files, *options):
    return Application.of(folder, {"Dockerfile": DOCKERFILE} | files).init(*options)


def asked(app):
    return questions.read(app.score()["metadata"])


def topics(app):
    return [question.topic.value for question in asked(app)]


def compose(**services):
    return {"compose.yaml": {"services": {"web": WEB} | services}}


def nginx(settings=PASS, files=None, **more):
    proxy = {"image": "nginx", "ports": ["80:80"], "depends_on": ["web"], "volumes": ["./proxy:/etc/nginx/conf.d"]}
    own = {"proxy/default.conf": f"server {{\n  listen 80;\n  {settings}\n}}\n"}
    return compose(web={"build": "."}, proxy=proxy | more) | own | (files or {})


def caddy(text):
    proxy = {"image": "caddy", "ports": ["443:443"], "volumes": ["./Caddyfile:/etc/caddy/Caddyfile"]}
    return compose(web={"build": "."}, proxy=proxy) | {"Caddyfile": text}


def traefik(*labels, host="shop.org", command=()):
    rule = f"traefik.http.routers.a.rule=Host(`{host}`)"
    words = ["--providers.docker", "--entrypoints.web.address=:80", *command]
    proxy = {"image": "traefik", "ports": ["80:80"], "command": words}
    return compose(web={"build": ".", "labels": ["traefik.enable=true", rule, *labels]}, proxy=proxy)


def kamal(**proxy):
    return {"config/deploy.yml": {"service": "a", "proxy": {"host": "shop.org", **proxy}}}


REDIRECTS = "traefik.http.routers.a.middlewares=s", "traefik.http.middlewares.s.redirectscheme.scheme=https"
UPSTREAM = {"proxy/up.conf": "upstream app {\n server web:8000;\n}\nmap $a $b {\n default c;\n '' close;\n}\n"}
HOOK = "location /hook { proxy_pass http://web:8000; }"
INNER = {"proxy/inner.conf": f"server {{ listen 8081; {PASS} }}"}
OPEN = [
    nginx(),
    nginx("server_name localhost; location /static/ { alias /s/; } location / { proxy_pass http://app; }", UPSTREAM),
    nginx(f'include /etc/nginx/mime.types; add_header A "b; deny {{";\n{PASS}'),
    nginx(PASS, {"proxy/plain.conf": "server { listen [::]:80; return 301 https://$host$request_uri; }"}),
    caddy("shop.org {\n encode gzip\n reverse_proxy web:8000 {\n  header_up A {host}\n }\n}\n"),
    caddy("shop.org {\n reverse_proxy web:8000\n @page not path /api\n push @page /a.css\n}\n"),
    traefik(*REDIRECTS),
    kamal(ssl=True),
    {"Dockerfile": f"{DOCKERFILE}COPY nginx.conf /etc/\n", "nginx.conf": f"deny all; {PASS}"},
]
DOUBTFUL = [
    nginx(ports=["127.0.0.1:80:80"]),
    nginx(ports=["${ADDRESS}:80:80"]),
    nginx(ports=[]),
    nginx(HOOK, INNER),
    nginx(HOOK, INNER, ports=["80:80", "127.0.0.1:8081:8081"]),
    caddy("shop.org {\n reverse_proxy /hook web:8000\n}\n:8081 {\n reverse_proxy web:8000\n}\n"),
    caddy("shop.org {\n @out not remote_ip 10.0.0.0/8\n reverse_proxy @out a:80\n reverse_proxy web:8000\n}\n"),
    traefik(command=["--entrypoints.websecure.address=:8443"]),
    nginx(image="haproxy"),
    nginx(command="nginx -c /other.conf"),
    nginx(volumes=["./proxy:/etc/nginx/conf.d", "rules:/etc/nginx/templates"]),
    nginx(f"include office.inc; {PASS}", {"proxy/office.inc": "deny all;"}),
    nginx(f"listen 10.0.0.1:81; {PASS}"),
    nginx(f"server_name shop.internal; {PASS}"),
    nginx(f"${{MORE}}\n{PASS}"),
    nginx(f"location /admin {{ return 302 /; }} {PASS}"),
    nginx("location / { proxy_pass http://login:4180; }"),
    nginx("location / { root /a; } location /api { proxy_pass http://web:8000; }"),
    caddy("shop.lan {\n reverse_proxy web:8000\n}\n"),
    caddy("shop.org {\n @out not remote_ip 10.0.0.0/8\n abort @out\n reverse_proxy web:8000\n}\n"),
    caddy("shop.org {\n reverse_proxy /api/* web:8000\n}\n"),
    traefik(host="shop.internal"),
    traefik(host="${HOST}"),
    traefik("traefik.http.routers.a.entrypoints=vpn"),
    traefik("traefik.http.routers.a.tls.options=clients@file"),
    traefik(command=["--entrypoints.web.http.middlewares=office@file"]),
    kamal(run={"bind_ips": ["127.0.0.1"]}),
    kamal(host="shop.lan", path_prefix="/api"),
    compose(web=WEB | {"ports": ["127.0.0.1:8000-8001:8000-8001"]}),
    compose(web=WEB | {"ports": ["${ADDRESS}:80:8000"]}),
    {"nginx.conf.sigil": f"server {{ auth_basic a; {PASS} }}"},
    {"k8s/in.yaml": "kind: Ingress\n"},
]


@pytest.mark.parametrize("files", OPEN)
def test_what_was_surely_open_gets_its_route_unasked(tmp_path, files):
    app = init(tmp_path, files)
    assert ("dns" in app.score()["resources"], asked(app)) == (True, [])


@pytest.mark.parametrize("files", DOUBTFUL)
def test_any_other_front_is_asked_about_once(tmp_path, files):
    assert [question.text for question in asked(init(tmp_path, files))] == ["May anyone on the internet reach shop?"]


def word(dice):
    return "q" + "".join(dice.choices(string.ascii_lowercase, k=6))


@pytest.mark.parametrize("seed", range(5))
def test_a_setting_of_tomorrow_is_a_doubt(tmp_path, seed):
    name = word(random.Random(seed))
    files = [
        nginx(f"{name} on; {PASS}"),
        caddy(f"shop.org {{\n {name}\n reverse_proxy web:8000\n}}\n"),
        traefik(f"traefik.http.routers.a.{name}=on"),
        traefik(command=[f"--{name}"]),
        kamal(**{name: "on"}),
    ][seed]
    (question,) = asked(init(tmp_path, files))
    assert name in question.evidence


def doubts(folder, line, files=None, serves=True):
    put(folder, files or {})
    project = Project(Folder(folder))
    draft = Draft(project, "shop", ".", Source(project.folder, "."), Image("node:24", workdir="/app"))
    return [step.shown for step in steps.doubts(steps.of(draft, ["sh", "-c", line]), serves)]


MIGRATIONS = [
    "python manage.py migrate --noinput",
    "uv run --no-sync alembic -c a.ini upgrade head",
    "flask --app shop db upgrade",
    "RUBYOPT=--jit bundle exec rake db:migrate",
    "RAILS_ENV=production bundle exec rails db:migrate",
    "./bin/rails db:prepare",
    "php artisan migrate --force",
    "php bin/console doctrine:migrations:migrate -n",
    "npx prisma@6 migrate deploy --schema=db/schema.prisma",
    "node_modules/.bin/knex migrate:latest",
    "yarn sequelize db:migrate",
    "flyway -url=$URL migrate",
    'migrate -path db -database "$URL" up',
    "goose -dir db postgres $URL up",
    "/app/bin/shop eval Shop.Release.migrate",
]
SERVERS = [
    "gunicorn -b :$PORT shop.wsgi",
    "python -m uvicorn shop:app",
    "poetry run celery -A shop worker -l info",
    "bundle exec puma -C config/puma.rb",
    "./bin/thrust ./bin/rails server",
    "php artisan queue:work",
    "node --enable-source-maps dist/main.js",
    "java $JAVA_OPTS -Xmx1g -jar app.jar",
    "dotnet Shop.dll",
    "./shop --config shop.toml",
    "tini -- docker-entrypoint.sh next start",
    "./wait-for-it.sh db:5432 -- python app.py",
]


@pytest.mark.parametrize("line", MIGRATIONS)
def test_only_the_whole_known_migration_is_taken(tmp_path, line):
    unknown = word(random.Random(line))
    assert doubts(tmp_path, line, serves=False) == []
    for other in (f"{line} --{unknown}", f"{line} {unknown} zero", f"VERSION=0 {line}", f"{line}; {unknown}"):
        assert doubts(tmp_path, other, serves=False), other


@pytest.mark.parametrize("line", SERVERS)
def test_a_known_server_or_a_single_own_program_needs_no_question(tmp_path, line):
    assert doubts(tmp_path, line) == doubts(tmp_path, f"{MIGRATIONS[0]} && exec {line}") == []
    assert doubts(tmp_path, line, serves=False)


@pytest.mark.parametrize(
    "line",
    [
        "flyway clean migrate",
        "pg_restore --clean a.dump",
        "python manage.py flush",
        "python -m alembic downgrade base",
        "python -c 'import a'",
        "bin/rails db:schema:load",
        "celery -A shop purge",
        "npx prisma migrate reset",
        "redis-cli flushall",
        "rm -rf /data/a /data/a.pid",
        "find /data -delete",
        ": > /data/a.db",
        "echo [] > /data/users.json",
        "echo a >> /data/users.csv",
        "echo a >& /tmp/../data/a",
        "sed -i d /data/users.json",
        "sed -Ei d /data/a.csv",
        "ln -sf /dev/null /data/a.db",
        "python entry.py gunicorn a",
        "./entry.js npm run start",
        "node seed.js; node server.js",
        "./missing.sh",
        "npm run missing",
        "npm --workspace a start",
        "make missing",
        'eval "$A"',
        "$A b",
        "curl a | sh",
        "echo 'open",
    ],
)
def test_any_other_step_is_a_doubt(tmp_path, line):
    assert doubts(tmp_path, line, {"alembic/env.py": "", "prisma/schema.prisma": ""})


FORMS = [
    "{}; true",
    'if [ -n "$A" ] && [[ $B == c || -z $D ]]; then\n  {}\nfi',
    "until nc -z db 5432; do {}; done",
    "for a in b c; do\n{}\ndone",
    'case "$1" in\n  a|b) true ;;\n  (c) echo d;;\n  *) {} ;;\nesac',
    "prepare() {{\n  {}\n}}\nprepare",
    'echo "a $({}) b"',
    "A=`{}`",
    "true || ( {} )",
    "echo a | {} 2>&1 >/dev/null",
    "cat <<EOF\nit's text\nEOF\n{}",
    "A_URL=$((B + 1)) \\\n  {} # it's a comment",
]


@pytest.mark.parametrize("seed", range(36))
def test_no_script_hides_a_step(tmp_path, seed):
    dice = random.Random(seed)
    unknown = f"{word(dice)} all"
    for step, expected in ((unknown, [unknown]), (MIGRATIONS[0], [])):
        line, files, scripts = FORMS[seed % len(FORMS)].format(step), {}, {}
        for name in dice.sample(["a", "b", "c"], dice.randint(0, 3)):
            files[f"{name}.sh"], scripts[name] = f"#!/bin/sh\nset -e\n{line}\n", line
            ways = [f"./{name}.sh", f"bash -e /app/{name}.sh", f". ./{name}.sh", f"sh -c {shlex.quote(line)}"]
            line = dice.choice([*ways, f"npm run --silent {name}", f"yarn {name}"])
        files["package.json"] = json.dumps({"scripts": scripts})
        assert doubts(tmp_path, f"{line}\nexec gunicorn a", files) == expected


def test_any_text_is_read_or_refused():
    dice = random.Random(1)
    pieces = [*"\"'`$(){}<>|&;\\\n #a", "case ", "esac", " in ", "<<A", "$(", "[[ "]
    for _ in range(3000):
        try:
            shell.read("".join(dice.choices(pieces, k=dice.randint(1, 14))))
        except shell.Unreadable:
            continue


def test_the_entry_script_of_a_framework_needs_no_question(tmp_path):
    script = """#!/bin/bash -e
if [ -z "${PRELOAD+x}" ]; then
  PRELOAD=$(find /usr/lib -name liba.so -print -quit)
  export PRELOAD
fi
rm -f tmp/pids/server.pid
sed -i "s/80/$PORT/" /etc/proxy.conf
ln -s /data/storage storage
if [ "${@: -1:1}" == "server" ]; then ./bin/rails db:prepare; fi
exec "${@}"
"""
    assert doubts(tmp_path, "bin/entry ./bin/rails server", {"bin/entry": script}) == []
    assert doubts(tmp_path, "bin/entry ./bin/rails db:reset") == ["./bin/rails db:reset"]


def test_the_server_of_a_package_runs_without_the_unknown_step(tmp_path):
    package = json.dumps({"scripts": {"boot": "prisma migrate reset --force && next start"}})
    app = init(tmp_path, {"Dockerfile": f'{DOCKERFILE}CMD ["npm", "run", "--silent", "boot"]', "package.json": package})
    assert (app.score()["containers"]["web"]["command"], topics(app)) == (["npx", "next", "start"], ["data"])


@pytest.mark.parametrize(("more", "is_asked"), [({}, True), ({"restart": "always"}, False)])
def test_an_own_script_is_a_process_only_if_it_is_meant_to_last(tmp_path, more, is_asked):
    app = init(tmp_path, compose(qx={"build": ".", "command": "python qx.py", **more}))
    assert topics(app) == ["data"] * is_asked


def test_each_thing_is_asked_once(tmp_path):
    others = {"migrate": {"build": ".", "command": MIGRATIONS[0]}, "jobs": {"build": ".", "command": "rq worker"}}
    files = {"Dockerfile": f'{DOCKERFILE}ENTRYPOINT ["/app/a.sh"]', "a.sh": 'qx all\nexec "$@"\n'}
    app = init(tmp_path / "entry", compose(**others) | files)
    assert topics(app) == ["data"]
    assert app.score()["metadata"]["slipway"]["migrate"] == {"command": MIGRATIONS[0].split()}
    worker = {"requirements.txt": "rq==2", "Procfile": "web: serve\njobs: python manage.py qx\n"}
    assert topics(init(tmp_path / "worker", worker)) == ["data"]


def test_an_entry_script_in_another_language_is_left_out(tmp_path):
    app = init(tmp_path, {"Dockerfile": f'{DOCKERFILE}ENTRYPOINT ["python", "entry.py"]\nCMD ["gunicorn", "a"]'})
    assert (app.score()["containers"]["web"]["command"], topics(app)) == (["gunicorn", "a"], ["data"])


@pytest.mark.parametrize("line", ["python manage.py migrate shop zero", "VERSION=0 bundle exec rake db:migrate"])
def test_the_evidence_has_the_whole_command(tmp_path, line):
    assert doubts(tmp_path, line) == [line]


@pytest.mark.parametrize("line", ["qx a -p hunter", "qx --token=hunter", "qx a://b:hunter@c", "qx add_user a hunter"])
def test_the_evidence_has_no_password(tmp_path, line):
    (shown,) = doubts(tmp_path, line, serves=False)
    assert "hunter" not in shown


@pytest.mark.parametrize(("folder", "expected"), [("/app", []), ("/data", ["data"])])
def test_even_settings_are_data_on_a_volume(tmp_path, folder, expected):
    files = {"Dockerfile": f"{DOCKERFILE}VOLUME /data\nCMD echo a > {folder}/a.conf && gunicorn a"}
    assert topics(init(tmp_path, files)) == expected


@pytest.mark.parametrize(
    ("script", "is_skipped"),
    [
        ('if [ "$1" = psql ]; then qx all; fi', True),
        ('if [ "$1" = gunicorn ]; then qx all; fi', False),
        ('if [ "$1" = psql ]; then true; else qx all; fi', False),
        ('if [ "$1" = psql ] || true; then qx all; fi', False),
        ('shift; if [ "$1" = psql ]; then qx all; fi', False),
    ],
)
def test_only_a_branch_for_another_argument_is_skipped(tmp_path, script, is_skipped):
    assert (doubts(tmp_path, "./a.sh gunicorn psql", {"a.sh": f'{script}\nexec "$@"'}) == []) == is_skipped


@pytest.mark.parametrize(("line", "expected"), [("release: aerich upgrade", []), ("jobs: rq worker", ["exposure"])])
def test_no_procfile_takes_the_route_away_in_silence(tmp_path, line, expected):
    app = init(tmp_path, {"Procfile": line})
    assert (topics(app), "dns" in app.score().get("resources", {})) == (expected, not expected)


def test_secrets_without_a_default_share_a_question(tmp_path):
    (question,) = asked(init(tmp_path, {"a.js": "a(process.env.ONE_SECRET, '1.0', process.env.TWO_SECRET)"}))
    assert question.answers[0].lines["metadata"]["slipway"]["secrets"] == ["ONE_SECRET", "TWO_SECRET"]


def test_a_fixed_key_in_imported_settings_is_a_question(tmp_path):
    files = {"a/base.py": 'JWT_KEY = "k3Jd8sLq0Z"', "a/prod.py": "from .base import *\nif a:\n  JWT_KEY = read()\n"}
    files["Dockerfile"] = f"{DOCKERFILE}ENV DJANGO_SETTINGS_MODULE=a.prod\n"
    assert topics(init(tmp_path, files)) == ["keys"]


@pytest.mark.parametrize(("value", "expected"), [("true", []), ("false", ["processes"])])
def test_a_queue_that_the_server_works_needs_no_worker(tmp_path, value, expected):
    files = {"Gemfile": 'gem "solid_queue"', "config/puma.rb": 'plugin :solid_queue if ENV["A_SOLID_QUEUE_IN_PUMA"]'}
    web = WEB | {"environment": {"A_SOLID_QUEUE_IN_PUMA": value}}
    assert topics(init(tmp_path, compose(web=web) | files)) == expected


def advice(app):
    return "\n".join(line for line in app.said.splitlines() if line.startswith("    -> "))


def test_no_advice_opens_a_route_or_reads_a_file_for_development(tmp_path):
    web = WEB | {"ports": ["80:8000", "127.0.0.1:9000:9000"]}
    files = compose(web=web, tool={"image": "adminer", "ports": ["81:80"]}) | {".env": "DEBUG=1"}
    app = init(tmp_path, files, "--keep", "tool")
    assert not re.search("route|envFile", advice(app))


def test_the_advice_for_a_value_gives_it_to_local_alone(tmp_path):
    app = init(tmp_path, compose(web=WEB | {"environment": {"AUTH_DISABLED": "true"}}))
    (template,) = yaml.safe_load(asked(app)[0].answers[0].do.partition("can have ")[2])["variables"].values()
    values = [jinja2.Template(template).render(slipway_environment=name) for name in ("local", "local-prod")]
    assert values == ["YOURS", "PRODUCTION"]


def test_the_advice_for_a_key_leaves_later_steps_a_value(tmp_path):
    files = {"manage.py": 'os.environ["SECRET_KEY"]'}
    files["Dockerfile"] = f"{DOCKERFILE}ENV SECRET_KEY=k3Jd8sLq0ZpX7vBn\nRUN a\n"
    app = init(tmp_path / "before", files)
    start = re.search(r"RUN \w+=\w+", advice(app))[0]
    followed = init(tmp_path / "after", files | {"Dockerfile": f"{DOCKERFILE}{start} a\n"})
    assert (asked(followed), "ENV SECRET_KEY" in followed.said) == ([], False)
    assert f"{start} YOUR-TESTS" in followed.said


@pytest.mark.parametrize("folder", ["data model", "a$(b)", "it's"])
def test_a_path_in_a_generated_command_is_one_word(tmp_path, folder):
    package = json.dumps({"scripts": {"start": "node a.js"}, "dependencies": {"prisma": "6"}})
    schema = 'datasource db {\n  provider = "postgresql"\n  url = env("DATABASE_URL")\n}\n'
    Application.of(tmp_path, {"package.json": package, f"{folder}/schema.prisma": schema}).init()
    (line,) = re.findall(r"RUN (.*prisma generate.*)", (tmp_path / "shop/Containerfile").read_text())
    assert [command.words[-1] for command in shell.read(line).commands] == [f"--schema={folder}/schema.prisma"]
