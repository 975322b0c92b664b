# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``init`` copies no password, overwrites nothing, and writes nothing after bad input."""

import os
import random

import pytest
import yaml
from support.application import DOCKERFILE, INVENTORY, Application

WEB = {"build": ".", "ports": ["80:8000"]}
PLAIN = {"Dockerfile": DOCKERFILE, "compose.yaml": {"services": {"web": WEB}}}
IN_A_SERVICE = [
    {"environment": {"MAIL_PASSWORD": "@"}},
    {"environment": ["apiKey=@", "OTHER=x-@"]},
    {"environment": {"MAIL": "smtp://me:@%@mail.example.com"}},
    {"environment": {"MAIL": "smtp://me:${PW:-@}%@mail.example.com"}},
    {"environment": {"MAIL": "smtp://me:${X:-@}%@mail.example.com"}},
    {"environment": {"HOOK": "https://example.com/a?token=@"}},
    {"environment": {"OPTS": "-Xmx1g -Ddb.password=@"}},
    {"environment": {"DATABASE_URL": "postgres://u:@%@db/x?password=@"}},
    {"environment": {"ADMIN_TOKEN": "${X:-@}"}, "command": "serve ${X:-@}"},
    {"environment": ["FROM_FILE_SECRET", "OTHER=${FROM_FILE_SECRET}"]},
    {"env_file": ".env"},
    {"env_file": "missing.env"},
    {"command": "serve --password @"},
    {"command": ["serve", "--api-key=@"]},
    {"command": "serve ${FROM_FILE_SECRET}"},
    {"command": "sh -c 'PGPASSWORD=@ psql -h db && mysql -u me -p@ && serve'"},
    {"entrypoint": ["serve", "--db", "postgres://u:@%@db/x", "amqp://u:@%@example.com"]},
    {"healthcheck": {"test": "curl -u me:@ http://localhost/"}},
    {"healthcheck": {"test": ["CMD", "curl", "-H", "Authorization: Bearer @", "http://localhost/"]}},
    {"healthcheck": {"test": ["CMD", "redis-cli", "-a", "@", "ping"]}},
    {"healthcheck": {"test": "curl http://localhost/up?token=@"}},
    {"build": {"context": ".", "args": {"NPM_TOKEN": "@"}}},
    {"annotations": {"password": "@"}},
    {"volumes": ["./shop.conf:/etc/shop.conf"]},
    {"configs": ["inline"]},
]


def with_password(value, password):
    if isinstance(value, dict):
        return {key: with_password(each, password) for key, each in value.items()}
    if isinstance(value, list):
        return [with_password(each, password) for each in value]
    return "@".join(part.replace("@", password) for part in value.split("%@"))


def leaks(app, password):
    before = app.files()
    assert app.init().score()
    written = [text.decode() for path, text in app.files().items() if text != before.get(path)]
    return password in app.said + "".join(written)


@pytest.mark.parametrize("service", IN_A_SERVICE, ids=str)
def test_no_password_is_copied_or_printed(tmp_path, service):
    dice = random.Random(str(service))
    password, other = ("".join(dice.choices("qxzQXZ789_", k=dice.randint(4, 20))) for _ in range(2))
    uses_files = "FROM_FILE" in str(service) or service.keys() & {"env_file", "volumes", "configs"}
    files = {
        "Dockerfile": DOCKERFILE,
        ".env": "FROM_FILE_SECRET=@\nURL=redis://:@%@example.com\nCOPY=${FROM_FILE_SECRET}\n",
        "missing.env.example": "A_TOKEN=@\n",
        "shop.conf": "password = @\n",
    }
    services = {"web": WEB | service, "job": {"build": ".", "command": "work", **service}, "db": {"image": "postgres"}}
    files = with_password(files, password if uses_files else other)  # or else it would be known by its value
    configs = {"inline": {"content": f"token: {password}"}}
    files["compose.yaml"] = {"services": with_password(services, password), "configs": configs}
    assert not leaks(Application.of(tmp_path, files), password)


@pytest.mark.parametrize(
    "files",
    [
        {"Dockerfile": DOCKERFILE + "ENV ADMIN_PASSWORD=qx7Zq\nCMD npm install && serve --token qx7Zq"},
        {"Procfile": "web: API_KEY=qx7Zq serve\nworker: work --secret='qx7Zq'", "go.mod": "module shop"},
        {"package.json": '{"scripts": {"start": "node . --password=qx7Zq"}}'},
    ],
    ids=lambda files: next(iter(files)),
)
def test_nor_from_other_files(tmp_path, files):
    assert not leaks(Application.of(tmp_path, files), "qx7Zq")


def compose(**web):
    return {"compose.yaml": {"services": {"web": WEB | web}}}


BAD = {
    "compose.yaml:3:": {"compose.yaml": "services:\n  web:\n\tbuild: ."},
    "undefined alias": {"compose.yaml": "services: {web: {environment: {PASSWORD: *hunter22}}}"},
    "has the tag": {"compose.yaml": "services:\n  web:\n    environment:\n      PASSWORD: !hunter22\n"},
    "did you mean `environment`": compose(enviroment={"PASSWORD": "hunter22"}),
    "write a map of keys or a list": compose(environment="PASSWORD=hunter22"),
    "`${` that names no variable": compose(environment=["PASSWORD=hunter22${"]),
    "quote in the command": compose(command="a --password 'hunter22"),
    "has no services": {"compose.yaml": "# nothing\n"},
    "unknown image acme/x:1": {"compose.yaml": {"services": {"web": WEB, "x": {"image": "acme/x:1"}}}},
    "is no valid name": {"compose.yaml": {"services": {"web": {"image": "No Such", "ports": [80]}}}},
    "larger than the limit of 1 MiB": {"Dockerfile": "#" * 2**20 + "\nFROM a"},
    "has no FROM": {"Dockerfile": "RUN a"},
    "no stage `x`": compose(build={"target": "x"}),
    "Procfile:2:": {"Procfile": "web: a\nPASSWORD=hunter22"},
    ".env:1:": {".env": "PASSWORD='hunter22"},
    "control character": {"Procfile": "web: a\x01"},
    "not UTF-8": {"Procfile": b"web: \xe4"},
    "is outside": compose(build=".."),
    "extends itself": compose(extends="web"),
    "includes or extends itself": {"compose.yaml": "include: [compose.yaml]"},
    "the first check would refuse": compose(volumes=["a:/bindings"]),
}


@pytest.mark.parametrize("message", BAD)
def test_bad_input_writes_nothing(tmp_path, message):
    app = Application.of(tmp_path, PLAIN | BAD[message])
    before = app.files()
    assert (app.init().status, app.files()) == (2, before)
    assert message in app.said
    assert "hunter22" not in app.said


@pytest.mark.parametrize("name", ["compose.yaml", "Dockerfile", "Procfile", ".env", "score.yaml", "conf"])
@pytest.mark.parametrize("exists", [True, False])
def test_a_link_that_leaves_the_folder(tmp_path, name, exists):
    app = Application.of(tmp_path, PLAIN | compose(volumes=["./conf:/etc/conf"]))
    (tmp_path / ("outside" if exists else "other")).write_text("A=b")
    (tmp_path / "shop" / name).unlink(missing_ok=True)
    (tmp_path / "shop" / name).symlink_to("../outside")
    before = app.files()
    assert (app.init().status, app.files()) == (2, before)
    assert f"{name} is a link that leaves" in app.said


def test_a_pipe_is_not_read(tmp_path):
    app = Application.of(tmp_path, PLAIN)
    os.mkfifo(tmp_path / "shop/Procfile")
    assert "Procfile is not a regular file" in app.init().said


def test_a_check_writes_nothing_and_further_runs_complete_the_first(tmp_path):
    app = Application.of(tmp_path, {"Procfile": "web: shop", "go.mod": "module shop\n"})
    before = app.files()
    assert "Would write" in app.init("--check").said
    assert app.files() == before
    whole = app.init().files()
    assert "Nothing changed" in app.init().said
    assert app.files() == whole
    (tmp_path / "shop/score.yaml").unlink()  # as after an interruption
    (tmp_path / INVENTORY).write_bytes(before[tmp_path / INVENTORY])
    assert app.init().files() == whole


def test_the_teams_own_file_stays(tmp_path):
    own = "apiVersion: score.dev/v1b1\nmetadata: {name: store}\ncontainers: {app: {image: .}}\n"
    app = Application.of(tmp_path, PLAIN | {"score.yaml": own}).init()
    assert (app.score(), app.items()) == (yaml.safe_load(own), [{"name": "store", "source": "shop"}])


ITEM = "- name: shop\n  source: shop\n"


@pytest.mark.parametrize(
    "text",  # @ is the place of the new lines, after their indentation
    [
        "---\n# top\nslipway_services:\n  - name: a # why\n    source: a\n    # b: 2\n  @\n# next\nb: !vault |\n  1\n",
        "slipway_services:\n- {name: a, source: a}\n\n# b\n- name: b\n  source: '{{ b }}'\n@c: 1",
        "\ufeffall:\r\n  vars:\r\n    slipway_services:\r\n      - name: a\r\n        source: a\r\n      @    b: 1\r\n",
        "slipway_services: # none\n  @",
    ],
)
def test_the_inventory_keeps_its_layout(tmp_path, text):
    app = Application.of(tmp_path, PLAIN)
    before, after = text.split("@")
    indent = before.rpartition("\n")[2]
    before = before.removesuffix(indent)
    (tmp_path / INVENTORY).write_bytes((before + after).encode())
    app.init()
    added = "".join(indent + line for line in ITEM.splitlines(keepends=True)).replace(
        "\n",
        "\r\n" if "\r" in text else "\n",
    )
    assert (tmp_path / INVENTORY).read_bytes().decode() == before + added + after


@pytest.mark.parametrize(
    "text",
    [
        "slipway_services: [{name: a}]",
        "slipway_services: '{{ a }}'",
        "slipway_services: &a\n- {}\nb: *a",
        "a: [",
        "a: 1",
    ],
)
def test_an_inventory_that_cannot_be_edited_gets_its_lines_printed(tmp_path, text):
    app = Application.of(tmp_path, PLAIN)
    (tmp_path / INVENTORY).write_text(text)
    assert "  - name: shop\n    source: shop\n" in app.init().said
    assert "Add these lines" in app.said
    assert (tmp_path / INVENTORY).read_text() == text


def test_a_check_shows_each_file_as_it_is_then_written(tmp_path):
    app = Application.of(tmp_path, PLAIN)
    shown = app.init("--check").said
    written = app.init().files()[tmp_path / "shop/score.yaml"].decode()
    assert "".join(f"  {line}".rstrip() + "\n" for line in written.splitlines()) in shown


def test_only_environments_that_lack_the_service_are_named(tmp_path):
    app = Application.of(tmp_path, PLAIN)
    for name in ("guest", "dev"):
        (tmp_path / "inventories" / name).mkdir()
        (tmp_path / "inventories" / name / "hosts.yml").write_text("all: {}\n")
    (tmp_path / "inventories/guest/group_vars").symlink_to("../local/group_vars")
    assert "These environments need the same lines: dev\n" in app.init("--check").said
    (tmp_path / "inventories/dev/hosts.yml").write_text("all: {vars: {slipway_services: [{name: shop, source: shop}]}}")
    assert "same lines" not in app.init().said


def test_a_name_that_is_taken(tmp_path):
    app = Application.of(tmp_path, PLAIN)
    (tmp_path / INVENTORY).write_text("slipway_services:\n- {name: shop, source: other}\n")
    assert "add --name" in app.init().said
    assert app.init("--name", "store").items()[1]["name"] == "store"
