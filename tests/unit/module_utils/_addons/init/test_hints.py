# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The conclusions of ``init`` from a Dockerfile and from the source."""

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.watch import rules
from support.application import DOCKERFILE, Application

PYTHON = {"requirements.txt": "", "src/app.py": "", "lib/a.py": ""}
BUILDS = '{"scripts": {"build": "tsc"}}'


def to_check(app):
    return app.said.partition("Check before you deploy")[2].partition("Not carried over")[0]


@pytest.mark.parametrize(
    ("steps", "more", "wanted"),
    [
        ("WORKDIR /app\nCOPY . .", {}, "/app/src/app.py"),
        ("ARG D=/srv/shop\nWORKDIR $D\nCOPY --chown=1 ./src/ code/\nCOPY lib lib", {}, "/srv/shop/code/app.py"),
        ('ADD ["src", "/opt/shop"]\nRUN apt-get install build-essential', {}, "/opt/shop/app.py"),
        ("COPY . /app\nRUN pip install -r ./requirements.txt\nFROM first", {}, "/app/src/app.py"),
        ("COPY . /app\nRUN pip install --no-cache-dir .", {}, ""),
        ("COPY . /app\nRUN SECRET_KEY=build ./manage.py collectstatic", {}, "/app/src/app.py"),
        ("COPY . /app\nRUN <<END\nmake\nEND", {}, ""),
        ("COPY . /app\nFROM python:3.13\nCOPY --from=first /app /app", {}, ""),
        ("COPY . .", {}, ""),
        ("COPY . /", {}, ""),
        ("COPY src /usr/local/bin", {}, ""),
        ("COPY src $HOME/app", {}, ""),
        ("COPY src/*.py /app/", {}, ""),
        ("COPY . /app\nVOLUME /app", {}, ""),
        ("COPY . /app", {"go.mod": ""}, ""),
        ("COPY . /app", {"package.json": BUILDS}, ""),
        ("COPY . /app", {"front/package.json": BUILDS}, ""),
    ],
)
def test_watch_syncs_only_files_that_the_program_reads_as_they_are(tmp_path, steps, more, wanted):
    files = PYTHON | more | {"Dockerfile": f"FROM python:3.13 AS first\n{steps}\nEXPOSE 8000\n"}
    assert Application.of(tmp_path, files).init().score()
    assert rules.read(tmp_path / "shop/score.yaml", True).target(tmp_path / "shop/src/app.py") == wanted


@pytest.mark.parametrize("host", ["mailpit", "smtp://mailpit:1025", "mongodb://store/a", "http://later", "other:9"])
def test_a_variable_that_leads_to_a_service_that_is_left_out(tmp_path, host):
    services = {
        "web": {"build": ".", "environment": {"PEER_HOST": host}},
        "mailpit": {"image": "axllent/mailpit"},
        "mongo": {"image": "mongo", "container_name": "store"},
        "later": {"image": "a/b", "profiles": ["x"]},
        "other": {"image": "a/c"},
    }
    app = Application.of(tmp_path, {"Dockerfile": DOCKERFILE, "compose.yaml": {"services": services}})
    assert "PEER_HOST: leads to" in to_check(app.init("--skip", "other"))


@pytest.mark.parametrize(("other", "names"), [("maildev", ["shop"]), ("docs", ["shop", "docs"])])
def test_the_usual_dockerfile_is_the_application(tmp_path, other, names):
    services = {
        other: {"build": {"context": ".", "dockerfile": "other.Dockerfile"}, "ports": ["1080:1080"]},
        "api": {"build": ".", "ports": ["${PORT}:${PORT}"]},
    }
    files = {"Dockerfile": DOCKERFILE, "other.Dockerfile": "FROM node\nRUN npm i -g a\n"}
    files["Procfile"] = "release: dbmate up\n"
    app = Application.of(tmp_path, files | {"compose.yaml": {"services": services}}).init()
    assert [each["name"] for each in app.items()] == names
    assert app.score()["metadata"]["slipway"] == {"migrate": {"command": ["dbmate", "up"]}}
    assert app.score()["service"]["ports"] == {"http": {"port": 80, "targetPort": 8000}}


@pytest.mark.parametrize("example", [".env.dev-sample", ".env.dev_example", "env.dev.template"])
def test_an_example_stands_in_for_a_missing_file(tmp_path, example):
    compose = {"services": {"web": {"build": ".", "env_file": ".env.dev"}}}
    app = Application.of(tmp_path, {"Dockerfile": DOCKERFILE, "compose.yaml": compose, example: "LEVEL=3\n"}).init()
    assert app.score()["containers"]["web"]["variables"] == {"LEVEL": "3"}


@pytest.mark.parametrize(
    ("files", "said"),
    [
        ({"a.py": "grpc.aio.server()"}, "protocol: grpc"),
        ({"A.cs": "app.MapGrpcService<A>();"}, "protocol: grpc"),
        ({"Dockerfile": f"{DOCKERFILE}RUN --mount=type=secret,id=npmrc,required a"}, "build.secrets: [npmrc]"),
        ({"Dockerfile": f"{DOCKERFILE}CMD yarn build && yarn start"}, "RUN it in the Containerfile"),
    ],
)
def test_it_asks_for_a_line_that_the_service_needs(tmp_path, files, said):
    assert to_check(Application.of(tmp_path / "plain", {"Dockerfile": DOCKERFILE}).init()) == ""
    assert said in to_check(Application.of(tmp_path, {"Dockerfile": DOCKERFILE} | files).init())


def test_it_lists_the_secrets_that_no_file_sets(tmp_path):
    code = '#!/usr/bin/env node\nprocess.env.SHOP_SECRET || "hunter2"; process.env.PWD; process.env.JWT_SECRET; "A_KEY"'
    app = Application.of(tmp_path, {"Dockerfile": DOCKERFILE, "bin/www": code}).init()
    assert ("shop: SHOP_SECRET: the source reads" in app.said, "hunter2" in app.said) == (True, False)


def test_a_folder_for_data_outlives_the_pod(tmp_path):
    script = "#!/bin/sh\nmkdir -p data/icons data\nmkdir -p logs /tmp/data storage/framework/views\n"
    score = Application.of(tmp_path, {"Dockerfile": f'{DOCKERFILE}CMD ["./go.sh"]', "go.sh": script}).init().score()
    assert list(score["containers"]["web"]["volumes"]) == ["/app/data", "/app/storage/framework/views"]
    assert list(score["metadata"]["slipway"]["writable"]) == ["/tmp/data"]


@pytest.mark.parametrize(("command", "port"), [("fastapi run", 8000), ("streamlit run a.py", 8501)])
def test_a_known_server_has_its_port(tmp_path, command, port):
    score = Application.of(tmp_path, {"Dockerfile": f"FROM python\nCMD {command}\n"}).init().score()
    assert score["service"]["ports"]["http"]["targetPort"] == port


@pytest.mark.parametrize(
    ("files", "options", "said"),
    [
        ({"package.json": '{\n"a": 1,\n}'}, (), "package.json: the file is not JSON"),
        ({"Dockerfile": DOCKERFILE}, ("--profile", "a"), "has no compose file"),
    ],
)
def test_bad_input_writes_nothing(tmp_path, files, options, said):
    app = Application.of(tmp_path, files)
    before = app.files()
    assert (app.init(*options).status, said in app.said, app.files()) == (2, True, before)


@pytest.mark.parametrize(
    ("steps", "mount", "is_advised"),
    [
        ("WORKDIR /home/node/app\nCOPY --chown=node . .", ".:/home/node/app", False),
        ("COPY . /app/\nRUN make", "./src:/app/src", False),
        ("COPY src /code", "./src:/code", False),
        ("COPY src /code", ".:/code", True),
        ("COPY src /code", "./lib:/code", True),
        ("COPY . /app", "./src:/code", True),
        ("COPY . /app\nFROM python:3.13", ".:/app", True),
    ],
)
def test_a_copy_is_advised_only_if_the_image_lacks_the_mounted_folder(tmp_path, steps, mount, is_advised):
    compose = {"services": {"web": {"build": ".", "volumes": [mount]}}}
    files = PYTHON | {"Dockerfile": f"FROM python:3.13\n{steps}\nEXPOSE 8000\n", "compose.yaml": compose}
    app = Application.of(tmp_path, files).init()
    assert app.score()
    assert ("-> COPY" in app.said) == is_advised, app.said
