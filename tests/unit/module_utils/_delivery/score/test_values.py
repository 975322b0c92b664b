# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The values that a pod gets: URIs of databases, probes, own secrets, files of variables and writable folders."""

from __future__ import annotations

import random
import re
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.document import dotenv
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.checkout import listed
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import env_file
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.service_info import Info, gather
from support.score import POSTGRES, render, write
from support.tree import CHECKOUT

ROUTED = {"dns": {"type": "dns"}, "web": {"type": "route", "params": {"host": "${resources.dns.host}", "port": "http"}}}
HTTPS = {"X-Forwarded-Proto": "https"}
DATABASES = {"db": {"type": "postgres"}, "other": {"type": "postgres"}}
STORED = "postgresql://u:p@db/{}?sslmode=verify-full"
PLANTED = "planted-pa55word"


def service(folder: Path, ours: Any = None, resources: Any = None, helper: Any = None, **container: Any) -> dict[str, Any]:
    data = {
        "apiVersion": "score.dev/v1b1",
        "metadata": {"name": "hello", "slipway": {"migrate": {"args": ["up"]}, "processes": {"work": {"args": ["work"]}}, **(ours or {})}},
        "containers": {"web": {"image": ".", **container}, **({"helper": {"image": f"a@sha256:{'b' * 64}", **helper}} if helper is not None else {})},
        "service": {"ports": {"http": {"port": 80, "targetPort": 8080}}},
        "resources": resources or {},
    }
    return write(folder, yaml.safe_dump(data, sort_keys=False))


def info(*items: dict[str, Any]) -> Info:
    return gather(items, "hello", "localhost", Path(), [])


def containers(item: dict[str, Any]) -> list[dict[str, Any]]:
    """Return the containers of all pods, each with ``seen``: its variables as the kubelet makes them, and ``folders``: its volumes by path."""
    wanted = info(item).resources
    bindings = [{**each, "secret": f"hello-{each['resource']}", "version": "1"} for each in wanted["postgres"]]
    bindings = [{**each, "database": f"hello_{each['resource']}"} for each in bindings]
    secrets = [{"secret": each["name"], **each["deliver"], "version": "1"} for each in wanted["secret"]]
    manifests = render([item], bindings=[{**POSTGRES, "bindings": bindings}], secrets=secrets).definitions
    maps = {each["metadata"]["name"]: each.get("data", {}) for each in manifests if each["kind"] == "ConfigMap"}
    found = []
    for spec in (each["spec"]["template"]["spec"] for each in manifests if each["kind"] in ("Job", "Deployment")):
        volumes = {each["name"]: each for each in spec["volumes"]}
        for one in spec["containers"]:
            seen = {name: text for source in one.get("envFrom", ()) for name, text in maps[source["configMapRef"]["name"]].items()}
            for variable in one.get("env", ()):
                seen[variable["name"]] = value(variable, seen)
            found.append({**one, "seen": seen, "folders": {mount["mountPath"]: volumes[mount["name"]] for mount in one["volumeMounts"]}})
    return found


def value(variable: dict[str, Any], earlier: dict[str, str]) -> str:
    if "value" in variable:
        return re.sub(r"\$\$|\$\((\w+)\)", lambda found: earlier[found[1]] if found[1] else "$", variable["value"])
    if secret := variable["valueFrom"].get("secretKeyRef"):
        return STORED.format(secret["name"]) if secret["key"] == "uri" else f"<{secret['name']}>"
    return f"<{variable['valueFrom']['fieldRef']['fieldPath']}>"


def refusal(item: dict[str, Any]) -> str:
    with pytest.raises(InvalidInput) as caught:
        info(item)
    return caught.value.message


def test_each_uri_names_the_authority_of_its_own_binding(tmp_path: Path) -> None:
    variables = {"A": "${resources.db.uri}", "B": "${resources.other.uri}&application_name=x"}
    found = containers(service(tmp_path, resources=DATABASES, variables=variables, helper={"variables": {"A": variables["A"]}}))
    assert len(found) == 4
    for each in found:
        assert each["seen"]["A"] == STORED.format("hello-db") + "&sslrootcert=/bindings/db/ca.crt"
        assert each["folders"]["/bindings/db"]["secret"]["secretName"] == "hello-db"
        assert ("/bindings/other" in each["folders"]) == (each["name"] != "helper")
    assert found[0]["seen"]["B"] == STORED.format("hello-other") + "&sslrootcert=/bindings/other/ca.crt&application_name=x"


@pytest.mark.parametrize(("end", "more"), [("&sslrootcert=/a", {}), ("", {"PGSSLROOTCERT": "/bindings/db/ca.crt"})])
def test_a_service_that_names_the_authority_keeps_its_uri(tmp_path: Path, end: str, more: dict[str, str]) -> None:
    [first, *_] = containers(service(tmp_path, resources=DATABASES, variables={"A": "${resources.db.uri}" + end, **more}))
    assert first["seen"]["A"] == STORED.format("hello-db") + end


def test_a_uri_in_a_file_gets_its_authority_by_a_variable(tmp_path: Path) -> None:
    [first, *_] = containers(service(tmp_path, resources=DATABASES, files={"/etc/uri": {"content": "${resources.db.uri}"}}))
    assert first["seen"]["PGSSLROOTCERT"] == "/bindings/db/ca.crt"


def test_the_lines_that_a_new_project_suggests_work_as_they_are(tmp_path: Path) -> None:
    text, count = re.subn(r"(?m)^( +)# (?=\w+: [{\[])", r"\1", (CHECKOUT / "examples/project/services/hello/score.yaml").read_text())
    item = write(tmp_path, text)
    [found] = containers(item)
    assert (count, info(item).warnings) == (4, [])
    assert found["seen"]["DATABASE_URL"].endswith("&sslrootcert=/bindings/db/ca.crt")
    assert "API_KEY" in found["seen"]


@pytest.mark.parametrize(
    ("given", "resources", "sent"),
    [
        ({}, ROUTED, {"Host": "hello.localhost", **HTTPS}),
        ({"port": 9090}, ROUTED, {"Host": "hello.localhost", **HTTPS}),
        (
            {"httpHeaders": [{"name": "x-forwarded-proto", "value": "http"}]},
            ROUTED,
            {"Host": "hello.localhost", "x-forwarded-proto": "http"},
        ),
        ({}, {}, {}),
        ({"host": "a.${resources.dns.host}"}, ROUTED, {"Host": "a.hello.localhost", **HTTPS}),
        ({"httpHeaders": [{"name": "host", "value": "${metadata.name}"}, {"name": "A", "value": "$$${x"}]}, ROUTED, {"host": "hello", "A": "$$${x", **HTTPS}),
    ],
)
def test_the_headers_of_a_probe(tmp_path: Path, given: dict[str, Any], resources: dict[str, Any], sent: dict[str, str]) -> None:
    probe = {"httpGet": {"path": "/", "port": 8080, **given}}
    web = containers(service(tmp_path, {"startupProbe": probe}, resources, readinessProbe=probe, livenessProbe=probe))[1]
    for kind in ("startupProbe", "readinessProbe", "livenessProbe"):
        assert {each["name"]: each["value"] for each in web[kind]["httpGet"].get("httpHeaders", ())} == sent


def test_a_probe_takes_the_name_of_a_port(tmp_path: Path) -> None:
    probe = {"httpGet": {"path": "/", "port": "http"}}
    web = containers(service(tmp_path, {"startupProbe": probe}, ROUTED, readinessProbe=probe, livenessProbe=probe))[1]
    assert [web[f"{kind}Probe"]["httpGet"]["port"] for kind in ("startup", "readiness", "liveness")] == [8080] * 3


@pytest.mark.parametrize(("port", "said"), [("htp", "mean `http`"), ("8080", "without quotes"), (0, "1 to 65535")])
def test_a_probe_with_an_unknown_port_is_refused(tmp_path: Path, port: Any, said: str) -> None:
    with pytest.raises(InvalidInput, match=said):
        info(service(tmp_path, readinessProbe={"httpGet": {"path": "/", "port": port}}))


def test_the_address_for_jdbc_names_an_authority_that_the_container_has(tmp_path: Path) -> None:
    variables = {"variables": {"URL": "${resources.other.jdbc}"}}
    for each in containers(service(tmp_path, None, DATABASES, helper=variables, **variables)):
        address, _, options = each["seen"]["URL"].partition("?")
        assert re.fullmatch(r"jdbc:postgresql://[\w.-]+:5432/hello_other", address)
        assert options == "sslmode=verify-full&sslrootcert=/bindings/other/ca.crt"
        assert "/bindings/other" in each["folders"]


def test_variables_take_values_of_the_pod(tmp_path: Path) -> None:
    [first, *_] = containers(service(tmp_path, variables={"A": "${pod.metadata.name}", "B": "$$${pod.status.podIP}:80"}))
    assert (first["seen"]["A"], first["seen"]["B"]) == ("<metadata.name>", "$<status.podIP>:80")


def test_an_own_secret_reaches_every_pod_but_no_helper(tmp_path: Path) -> None:
    item = service(tmp_path, {"secrets": ["JWT_SECRET"]}, helper={})
    assert [each["seen"].get("JWT_SECRET") for each in containers(item)] == ["<hello-jwt-secret>", "<hello-jwt-secret>", None, "<hello-jwt-secret>"]
    [wanted] = info(item).resources["secret"]
    assert (wanted["name"], wanted["own"], wanted["alias"]) == ("hello-jwt-secret.own", True, "JWT_SECRET")


def test_own_secrets_with_an_id_are_one(tmp_path: Path) -> None:
    shared = {"type": "secret", "class": "own", "id": "mail"}
    found = info(service(tmp_path, resources={"aa": shared, "bb": shared})).resources["secret"]
    assert [(each["name"], "existing" in each) for each in found] == [("mail.own", False), ("mail.own", True)]


def test_writable_folders_are_in_every_container(tmp_path: Path) -> None:
    for each in containers(service(tmp_path, {"writable": {"/app/logs/": "100K", "/tmp": "1Gi"}}, helper={})):
        assert {path: volume["emptyDir"]["sizeLimit"] for path, volume in each["folders"].items()} == {"/app/logs": "100k", "/tmp": "1Gi"}


@pytest.mark.parametrize(
    ("ours", "container", "expected"),
    [
        ({}, {"livenessProbe": {"httpGet": {"path": "/${resources.db.password}", "port": 1}}}, "cannot be a part of a probe"),
        ({}, {"livenessProbe": {"httpGet": {"path": "/", "port": 1, "host": "${resources.dbs.host}"}}}, "did you mean `db`?"),
        ({}, {"variables": {"A": "${pod.name}"}}, "write one of metadata.name, "),
        ({}, {"files": {"/a": {"content": "${pod.metadata.name}"}}}, "use it in `variables`; the service's program also has the variables POD_NAME"),
        ({"secrets": ["DB"]}, {}, "that is the name of a resource"),
        ({"secrets": ["A_B", "a_b"]}, {}, "an earlier secret"),
        ({"secrets": ["A"]}, {"variables": {"A": "1"}}, "`A` is also set on line"),
        ({"envFile": "../.env"}, {}, "is outside the folder"),
        ({"envFile": [".env"]}, {}, "there is no file .env"),
        ({"env_file": ".env"}, {}, "did you mean `envFile`?"),
        ({"writable": ["/a"]}, {}, "{/app/logs: 100Mi}"),
        ({"writable": {"/a": "100"}}, {}, "a size with its unit"),
        ({"writable": {"logs": "1Mi"}}, {}, "is not an absolute path"),
        ({"writable": {"/": "1Mi"}}, {}, "can't be made writable"),
        ({"writable": {"/bindings/db": "1Mi"}}, {}, "is reserved"),
        ({"writable": {"/a/b": "1Mi"}}, {"files": {"/a": {"content": "x"}}}, "/a is a file"),
    ],
)
def test_mistakes_are_named_with_their_line(tmp_path: Path, ours: dict[str, Any], container: dict[str, Any], expected: str) -> None:
    assert re.search(rf"score\.yaml:\d+:\d+: .*{re.escape(expected)}", refusal(service(tmp_path, ours, DATABASES, **container)))


def read(folder: Path, content: bytes) -> dotenv.Read:
    (folder / ".env").write_bytes(content)
    return env_file.read({"metadata": {"slipway": {"envFile": ".env"}}, "containers": {"web": {"image": "."}}}, folder)


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("export A = b c  # note", "b c"),
        ("A: b#c", "b#c"),
        ("A=", ""),
        ('A="b # c" # note', "b # c"),
        (r'A="{\"b\": 1}\t\$B"', '{"b": 1}\t$B'),
        (r"A=b\tc", r"b\tc"),
        (r"A='$B\t Let\'s'", r"$B\t Let's"),
        ("A='b\r\n#c'", "b\n#c"),
        ("A=$B-${B}-$$B-$1-$", "1-1-$B-$1-$"),
        ("A=${E:-x}${E-y}${N-z}${B:-$N}${N:-${B}}", "xz11"),
        ("A=${B:+x}${E:+y}${E+z}${N+$N}${B:?no}", "xz1"),
    ],
)
def test_a_file_is_read_as_compose_reads_it(tmp_path: Path, line: str, expected: str) -> None:
    found = read(tmp_path, f"\ufeff# first\r\nB=1\n\nE=\nA=old\n{line}".encode())
    assert (found.variables, found.problems) == ({"A": expected, "B": "1", "E": ""}, [])


@pytest.mark.parametrize(
    "line",
    [
        *(f"{name}={PLANTED}" for name in ("DB_PASSWORD", "SECRET_KEY", "STRIPE_KEY", "api_token")),
        f"A=postgres://u:{PLANTED}@db",
        f'A="{PLANTED}',
        f"A=${{{PLANTED}",
        f"A=${PLANTED}",
        f"{PLANTED} a",
    ],
)
def test_a_line_is_refused_without_its_value(tmp_path: Path, line: str) -> None:
    (tmp_path / ".env").write_text(f"KEY_FILE=/a\n{line}\n")
    message = refusal(service(tmp_path, {"envFile": ".env"}))
    assert "1 problem" in message
    assert ".env:2:1" in message
    assert "planted" not in message


def test_lines_that_score_yaml_replaces_go_nowhere(tmp_path: Path) -> None:
    (tmp_path / ".env").write_text(f"A=1\nB=1\nTOKEN={PLANTED}\nURL=x://u:{PLANTED}@db\nHOME\n")
    (tmp_path / "more.env").write_text("B=${A}2")
    item = service(tmp_path, {"envFile": [".env", "more.env"], "secrets": ["TOKEN"]}, variables={"URL": "public"})
    for each in containers(item):
        assert [each["seen"][name] for name in ("A", "B", "TOKEN", "URL")] == ["1", "12", "<hello-token>", "public"]
    assert any(".env:5:1: has no effect" in text for text in info(item).warnings)
    kept = listed([item], tmp_path)[0].description().files
    assert (kept[".env"], kept["more.env"]) == (b'A="1"\nB="1"\n', b'B="12"\n')


def test_any_value_survives_being_kept_and_any_text_is_read_or_refused(tmp_path: Path) -> None:
    chance = random.Random(35)
    pieces = [*"\"'\\$#={}:-+? \t\n\rnA\u00e9", "${", "A=", "${A"]
    for _ in range(300):
        text = "".join(chance.choices(pieces, k=chance.randrange(12)))
        assert read(tmp_path, dotenv.written({"A": text})).variables == {"A": text}
        found = read(tmp_path, f"A={text}".encode())
        assert found.problems or "A" in found.variables
