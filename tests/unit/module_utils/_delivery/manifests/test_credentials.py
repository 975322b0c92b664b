# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A credential is refused only in an object that is stored, with its file, object and key, and is never quoted."""

from __future__ import annotations

import base64
import random
import re

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed import checkout
from support.own_manifests import check, deployment, pod, refusal, render, service, thing

VALUE = "xK3vQ9mZ2rT7wB5n"
FROM_SETTINGS = {"envFrom": [{"configMapRef": {"name": "settings"}}]}
MOUNTED = {"volumes": [{"name": "settings", "configMap": {"name": "settings"}}]}


def with_variable(name, value):
    return [deployment(container={"env": [{"name": name, "value": value}]})]


def with_entry(name, value):
    return [deployment(container=FROM_SETTINGS), thing("ConfigMap", "settings", data={name: value})]


def with_file(name, text):
    return [deployment(pod=MOUNTED), thing("ConfigMap", "settings", data={name: text})]


def stored(item, tmp_path):
    return b"".join(checkout.listed([item], tmp_path)[0].description().files.values()).decode()


ENCODED = thing("ConfigMap", "settings", binaryData={"a.env": base64.b64encode(f"TOKEN={VALUE}".encode()).decode()})
PROBE = {"httpGet": {"port": 80, "httpHeaders": [{"name": "X-Api-Key", "value": VALUE}]}}


@pytest.mark.parametrize(
    ("objects", "place"),
    [
        (with_variable("DB_PASSWORD", VALUE), "Deployment/shop spec.template.spec.containers[0].env[0].value (DB_PASS"),
        (with_variable("URL", f"postgres://shop:{VALUE}@db/shop"), "env[0].value (URL)"),
        ([deployment(container={"args": ["--api-token", VALUE]})], "containers[0].args"),
        ([deployment(container={"readinessProbe": PROBE})], "(X-Api-Key)"),
        (with_entry("SECRET_KEY", VALUE), "ConfigMap/settings data.SECRET_KEY"),
        (with_file("app.ini", f"password = {VALUE}\n"), "app.ini"),
        (with_file("settings.py", f"SECRET_KEY = '{VALUE}'\n"), "settings.py"),
        ([deployment(pod=MOUNTED), ENCODED], "binaryData"),
    ],
)
def test_a_real_one_is_refused_and_never_stored(tmp_path, objects, place):
    item = service(tmp_path, objects)
    said = refusal(item)
    assert ("k8s/all.yaml" in said, place in said, "credential" in said, VALUE in said) == (True, True, True, False)
    with pytest.raises(InvalidInput, match="credential"):
        stored(item, tmp_path)


@pytest.mark.parametrize(
    "objects",
    [
        with_variable("DB_PASSWORD", "$(POSTGRES_PASSWORD)"),
        with_variable("PASSWORD_FILE", "/run/secrets/db"),
        with_variable("EXISTING_SECRET", "shop-db"),
        with_file("settings.py", "SECRET_KEY = _SECRET_KEY\nconnect(password=_password)\n"),
        with_file("app.yaml", 'password: "%env(DB_PASSWORD)%"\ntoken: !ENV API_TOKEN\n'),
        with_file("start.sh", 'export PGPASSWORD="$DB_PASSWORD"\n'),
        with_file("app.yaml", "auth:\n  existingSecret: db\n  userPasswordKey: postgres-password\n"),
        [deployment(), thing("Secret", "db", stringData={"anything": VALUE})],
        [deployment(), deployment("db", {"image": "mongo:8", "env": [{"name": "PASSWORD", "value": VALUE}]})],
    ],
)
def test_a_name_an_expression_or_an_omitted_object_is_none(tmp_path, objects):
    item = service(tmp_path, objects, {"omit": ["Secret", "Deployment/db"]})
    check(item)
    assert VALUE not in stored(item, tmp_path)


@pytest.mark.parametrize("seed", range(16))
def test_score_yaml_replaces_one_in_any_image_unless_a_pod_reads_it_as_a_file(tmp_path, seed):
    dice = random.Random(seed)
    name = dice.choice(["DB_PASSWORD", "API_TOKEN", "SECRET_KEY"])
    reader, *config_maps = dice.choice([with_variable, with_entry])(name, VALUE)
    is_mounted = config_maps and dice.random() < 0.3
    reader["spec"]["template"]["spec"] |= MOUNTED if is_mounted else {}
    (container,) = reader["spec"]["template"]["spec"]["containers"]
    database = deployment("db", container | {"image": "mongo:8"})
    item = service(tmp_path, [reader, database, *config_maps], ours={"secrets": [name]})
    if is_mounted:
        assert "credential" in refusal(item)
        return
    rendered = render(item)
    assert VALUE not in stored(item, tmp_path) + str(rendered.definitions)
    variables = [pod(rendered, each)["containers"][0]["env"] for each in ("shop", "shop-db")]
    own, other = ([each["valueFrom"] for each in listed if each["name"] == name] for listed in variables)
    assert (len(own), own) == (1, other)


@pytest.mark.parametrize("key", ["db", "db-password"])
def test_an_entry_is_judged_and_replaced_by_the_variable_that_reads_it(tmp_path, key):
    variable = {"name": "DB_PASSWORD", "valueFrom": {"configMapKeyRef": {"name": "settings", "key": key}}}
    other = {"name": "A", "valueFrom": {"configMapKeyRef": {"name": "settings", "key": "a"}}}
    settings = thing("ConfigMap", "settings", data={key: VALUE, "a": "1"})
    objects = [deployment(container={"env": [variable, other]}), settings]
    assert "(DB_PASSWORD)" in refusal(service(tmp_path, objects))
    item = service(tmp_path, objects, ours={"secrets": ["DB_PASSWORD"]})
    assert VALUE not in stored(item, tmp_path) + str(render(item).definitions)


def test_a_file_that_moves_to_score_yaml_must_become_a_secret(tmp_path):
    def moved(content, **more):
        containers = {"app": {"image": ".", "files": {"/etc/app.yml": {"content": content}}}}
        objects = with_file("app.yml", f"password: {VALUE}\n")
        return service(tmp_path, objects, {"omit": ["ConfigMap/settings"]}, containers=containers, **more)

    assert "/etc/app.yml looks like a credential" in refusal(moved(f"password: {VALUE}\n"))
    item = moved("${resources.db.value}", resources={"db": {"type": "secret", "class": "own"}})
    check(item)
    assert VALUE not in stored(item, tmp_path)


def test_the_printed_omission_removes_a_header(tmp_path):
    objects = [deployment(container={"readinessProbe": PROBE})]
    entry = re.search(r'add "([^"]+)" to `omit`', refusal(service(tmp_path, objects)))[1]
    assert VALUE not in stored(service(tmp_path, objects, {"omit": [entry]}), tmp_path)
