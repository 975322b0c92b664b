# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Containerfile that ``init`` writes for each language."""

import json
import re

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._images.builder.containerfile import translate
from support import score
from support.application import Application

FLASK = {"app.py": "app = Flask(__name__)\n"}
NODE = {"package.json": '{"scripts": {"start": "node server.js"}}', "server.js": "app.listen(3000)"}
MAIN = "package main\n"


def node(scripts, *packages):
    text = json.dumps({"scripts": {"build": "make", **scripts}, "dependencies": dict.fromkeys(packages, "1")})
    return {"package.json": text, "package-lock.json": "{}"}


CASES = [
    (node({}, "vite", "@sveltejs/kit", "@sveltejs/adapter-node"), ["node:24", 'CMD ["node", "build"]']),
    (node({}, "vite", "@sveltejs/kit", "@sveltejs/adapter-static"), ["nginx", "/app/build"]),
    (node({"start": "astro dev"}, "astro", "@astrojs/node"), ["node:24", "dist/server/entry.mjs"]),
    (node({}, "nuxt", "vite"), ["node:24", ".output/server/index.mjs"]),
    (node({}, "vite", "express") | {"server.mjs": ""}, ["node:24", 'CMD ["node", "server.mjs"]']),
    (node({"start": "gatsby develop"}, "gatsby"), ["nginx", "/app/public"]),
    (node({"start": "npm run build && node show.js"}, "browser-sync"), ["nginx", "COPY --from=build /app/dist"]),
    (node({"start": "npm run build && node out.js"}), ["RUN npm run build", 'CMD ["node", "out.js"]']),
    ({"requirements.txt": "streamlit==1.50.0", "a.py": "import streamlit"}, ["python:3.14", '"run", "a.py"']),
    (
        FLASK | {"requirements.txt": "flask==3.1.0\ngunicorn==23.0.0\n"},
        ["python:3.14", "-r requirements.txt", '"app:app"]'],
    ),
    (
        FLASK | {"pyproject.toml": "gunicorn", "uv.lock": "", ".python-version": "3.12.4"},
        ["python:3.12", "export --frozen"],
    ),
    (
        {"pyproject.toml": "", "poetry.lock": "", "src/a/m.py": "api = FastAPI()"},
        ["poetry export", '"uvicorn", "a.m:api"'],
    ),
    (
        FLASK | {"pyproject.toml": "gunicorn", "pylock.toml": 'requires-python = ">=3.12"\n[[packages]]\n'},
        ["python:3.12", "pipenv requirements --hash"],
    ),
    (
        FLASK | {"pylock.toml": '[[packages]]\nname = "gunicorn"\nrequires-python = ">=3.12"\n'},
        ["python:3.14", 'CMD ["gunicorn"', "pipenv requirements --hash"],
    ),
    (NODE | {"package-lock.json": "{}"}, ["node:24", "npm ci", "EXPOSE 3000", 'CMD ["node", "server.js"]']),
    (NODE | {"pnpm-lock.yaml": "", ".nvmrc": "v18"}, ["node:22", "pnpm install --frozen-lockfile"]),
    (NODE | {"yarn.lock": "__metadata:\n"}, ["--immutable", "YARN_NODE_LINKER=node-modules"]),
    ({"go.mod": "module a.io/b/v2\ngo 1.22\n", "main.go": MAIN}, ["golang:1.26", 'CMD ["b"]']),
    ({"go.mod": "module a\n", "cmd/job/a.go": MAIN, "cmd/server/a.go": MAIN}, ["./cmd/job", 'CMD ["server"]']),
    ({"pom.xml": "<java.version>17</java.version>"}, ["temurin:21-jre", "mvn"]),
    ({"build.gradle.kts": "", "gradlew": ""}, ["temurin:25-jre", "gradlew"]),
    ({"index.html": ""}, ["nginx", "score.yaml"]),
    ({"package.json": '{"scripts": {"build": "vite build"}}', "yarn.lock": ""}, ["yarn run build", "/app/dist"]),
]


@pytest.mark.parametrize(("files", "wanted"), CASES, ids=[each[1][1] for each in CASES])
def test_a_recipe(tmp_path, files, wanted):
    app = Application.of(tmp_path, files).init()
    port, text = app.score()["service"]["ports"]["http"]["targetPort"], (tmp_path / "shop/Containerfile").read_text()
    assert [each for each in (*wanted, f"EXPOSE {port}\n") if each not in text] == []
    assert re.search(r"(?m)^USER [1-9]", text.rpartition("FROM ")[2])
    assert len(text.splitlines()) < 20
    assert translate(text, "Containerfile").instructions
    assert "**/.env\n" in (tmp_path / "shop/.containerignore").read_text()
    assert "Check before" not in app.said


@pytest.mark.parametrize(
    ("files", "advice"),
    [
        (NODE, "npm install"),
        (FLASK | {"requirements.txt": "flask\n"}, "pip freeze"),
        (FLASK | {"pyproject.toml": ""}, "uv lock"),
        ({"go.mod": "module a\nrequire b v1.0.0\n"}, "go mod tidy"),
        ({"go.mod": "module a", "a.go": MAIN + 'import _ "github.com/mattn/go-sqlite3"'}, "CGO_ENABLED=1"),
        (node({}, "vite", "@sveltejs/kit", "@sveltejs/adapter-auto"), "@sveltejs/adapter-node"),
        (node({}, "mongoose"), "MongoDB"),
        ({"Gemfile": "", "package.json": "{}"}, "no recipe for Ruby"),
    ],
)
def test_it_says_what_is_missing(tmp_path, files, advice):
    assert advice in Application.of(tmp_path, files).init().said.partition("Check before you deploy")[2]


@pytest.mark.parametrize(("packages", "kind"), [("", "tcpSocket"), ("spring-boot-starter-actuator", "httpGet")])
def test_java_gets_time_to_start(tmp_path, packages, kind):
    app = Application.of(tmp_path, {"pom.xml": f"spring-boot {packages}"}).init()
    rendered = score.render(app.items(), project_dir=str(tmp_path), images=score.images("shop"), bindings=[])
    probe = score.only(rendered, "Deployment")["spec"]["template"]["spec"]["containers"][0]["startupProbe"]
    assert (probe[kind]["port"], probe["periodSeconds"] * probe["failureThreshold"]) == (8080, 240)


@pytest.mark.parametrize(("more", "replicas"), [({}, 1), ({"Procfile": "web: a\nrelease: a -migrate\n"}, None)])
def test_only_one_pod_migrates_at_its_start(tmp_path, more, replicas):
    files = {"go.mod": "module a\nrequire github.com/lib/pq v1.0.0\n", "main.go": '"DATABASE_URL" "RUN_MIGRATIONS"'}
    assert Application.of(tmp_path, files | more).init().items()[0].get("replicas") == replicas
