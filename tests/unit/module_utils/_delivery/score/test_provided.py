# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Resources that the inventory provides: which one a service gets, and how it reaches the pods."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.service_info import Info, gather
from support.score import only, render, write

SHOP = """
apiVersion: score.dev/v1b1
metadata: {name: shop}
containers:
  web:
    image: "."
    variables:
      HOST: "${resources.db.host}:${resources.db.port}"
      PASSWORD: ${resources.db.password}
    files: {/etc/password: {content: "${resources.db.password}"}}
service: {ports: {http: {port: 80}}}
resources:
  db: {type: mysql}
"""
MYSQL: dict[str, Any] = {"type": "mysql", "outputs": {"host": "db.example.com", "port": 3306}, "secrets": {"password": "shop-mysql"}}
DELIVERED = [{"service": "shop", "resource": "db.password", "secret": "shop-db-password", "version": "7"}]


def look(folder: Path, text: str, *items: Any) -> Info:
    return gather([write(folder, text)], "shop", "localhost", Path(), items)


def test_a_service_gets_the_outputs_and_the_secret(tmp_path: Path) -> None:
    assert look(tmp_path, SHOP, MYSQL).resources["secret"] == [
        {"name": "shop-mysql", "existing": True, "deliver": {"service": "shop", "resource": "db.password", "namespace": "shop", "secret": "shop-db-password"}}
    ]
    found = render([write(tmp_path, SHOP)], images={"shop": f"r/shop@sha256:{'a' * 64}"}, resources=[MYSQL], secrets=DELIVERED)
    pod = only(found, "Deployment")["spec"]["template"]["spec"]
    password = {"secretKeyRef": {"name": "shop-db-password", "key": "value"}}
    assert {"name": "PASSWORD", "valueFrom": password} in pod["containers"][0]["env"]
    plain, secret = next(volume for volume in pod["volumes"] if volume["name"] == "binding-db")["projected"]["sources"]
    assert secret == {"secret": {"name": "shop-db-password", "items": [{"key": "value", "path": "password"}]}}
    maps = {item["metadata"]["name"]: item["data"] for item in found.definitions if item["kind"] == "ConfigMap"}
    assert maps[plain["configMap"]["name"]] == {"type": "mysql", "host": "db.example.com", "port": "3306"}
    assert {"HOST": "db.example.com:3306"} in maps.values()
    assert {"name": "binding-db", "mountPath": "/etc/password", "subPath": "password", "readOnly": True} in pod["containers"][0]["volumeMounts"]
    assert found.services["shop"]["secret_versions"] == {"shop-db-password": "7"}
    assert only(found, "NetworkPolicy")["spec"]["egress"][-1] == {
        "ports": [{"port": 3306, "protocol": "TCP"}],
        "to": [{"ipBlock": {"cidr": "0.0.0.0/0", "except": ["169.254.0.0/16"]}}],
    }


def test_before_the_secret_is_delivered_there_is_no_release(tmp_path: Path) -> None:
    with pytest.raises(InvalidInput, match=r"service shop needs `password` of `db`.*run the secrets role first"):
        render([write(tmp_path, SHOP)], images={"shop": f"r/shop@sha256:{'a' * 64}"}, resources=[MYSQL])


@pytest.mark.parametrize(
    ("resource", "host"),
    [
        ("{type: mysql}", "any"),
        ("{type: mysql, class: big}", "big"),
        ("{type: mysql, id: orders}", "orders"),
        ("{type: mysql, class: big, id: orders}", "orders"),
        ("{type: mysql, class: default}", "any"),
    ],
)
def test_the_closest_item_is_taken(tmp_path: Path, resource: str, host: str) -> None:
    text = SHOP.replace("{type: mysql}", resource)
    items = [
        MYSQL | {"outputs": {"host": "any", "port": 1}},
        MYSQL | {"outputs": {"host": "big", "port": 1}, "class": "big"},
        MYSQL | {"outputs": {"host": "orders", "port": 1}, "id": "orders"},
    ]
    found = render([write(tmp_path, text)], images={"shop": f"r/shop@sha256:{'a' * 64}"}, resources=items, secrets=DELIVERED)
    assert {"HOST": f"{host}:1"} in [item["data"] for item in found.definitions if item["kind"] == "ConfigMap"]


@pytest.mark.parametrize("kind", ["mysql", "mongodb"])
def test_the_inventory_names_the_outputs_of_what_it_provides(tmp_path: Path, kind: str) -> None:
    text = (
        SHOP.replace("type: mysql", f"type: {kind}, params: {{size: 3}}")
        .replace("db.host}:", "db.dsn}:")
        .replace('"${resources.db.password}"', '"u=${resources.db.username}"')
    )
    item = MYSQL | {"type": kind, "outputs": {"dsn": "x", "port": 1, "username": "shop"}}
    assert look(tmp_path, text, item).resources["secret"][0]["name"] == "shop-mysql"


def test_an_existing_database_replaces_that_of_the_platform(tmp_path: Path) -> None:
    text = SHOP.replace("mysql", "postgres")
    assert len(look(tmp_path, text).resources["postgres"]) == 1
    assert look(tmp_path, text, MYSQL | {"type": "postgres"}).resources["postgres"] == []


def test_a_service_outside(tmp_path: Path) -> None:
    text = SHOP.replace("db: {type: mysql}", "stock: {type: service}").replace("resources.db.", "resources.stock.").replace("password}", "url}")
    item = {"type": "service", "id": "stock", "outputs": {"host": "10.1.2.3", "port": 8080, "url": "x"}}
    found = render([write(tmp_path, text)], images={"shop": f"r/shop@sha256:{'a' * 64}"}, resources=[item])
    assert only(found, "NetworkPolicy")["spec"]["egress"][-1]["to"] == [{"ipBlock": {"cidr": "10.1.2.3/32"}}]
    with pytest.raises(InvalidInput, match="there is no other service `stock`"):
        look(tmp_path, text, item | {"id": "other"})


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        (
            "type: mysql",
            "type: kafka",
            r"13:14: resources.db.type: `kafka` is not a type of resource that this environment provides; provide it in slipway_resources",
        ),
        ("type: mysql", "type: postgers", "did you mean `postgres`"),
        ("db.host}", "db.hots}", "13:3: resources.db: the mysql that the inventory provides has no output `hots`; did you mean `host`"),
        (
            '"${resources.db.password}"',
            '"x=${resources.db.password}"',
            "the secret `password` of `db` cannot be a part of /etc/password; read it from /bindings/db/password",
        ),
    ],
)
def test_a_mistake_in_score_yaml_has_a_place(tmp_path: Path, old: str, new: str, message: str) -> None:
    with pytest.raises(InvalidInput, match=message):
        look(tmp_path, SHOP.replace(old, new), MYSQL)


@pytest.mark.parametrize(
    ("item", "message"),
    [
        ({"type": "mysql"}, "has neither `outputs` nor `secrets`"),
        ({"type": "route", "outputs": {"a": 1}}, "the platform itself provides resources of type route"),
        (MYSQL | {"outputs": {"password": "x"}}, "`password` is in outputs and in secrets"),
        (MYSQL | {"outputs": {"host": None}}, "outputs.host: is not a text"),
        (MYSQL | {"outputs": {"../x": "y"}}, "is not a name of letters"),
        (MYSQL | {"addresses": ["10.8.0.1/16"]}, "is not the first address of its network; write 10.8.0.0/16"),
    ],
)
def test_a_mistake_in_the_inventory_is_named(tmp_path: Path, item: Any, message: str) -> None:
    with pytest.raises(InvalidInput, match=r"slipway_resources\[1\]: .*" + message):
        look(tmp_path, SHOP, MYSQL | {"id": "first"}, item)


def test_two_items_for_the_same_resources(tmp_path: Path) -> None:
    with pytest.raises(InvalidInput, match=r"slipway_resources\[1\]: an earlier item has the same type, class and id"):
        look(tmp_path, SHOP, MYSQL, MYSQL)


def test_without_the_inventory_its_part_stays_open(tmp_path: Path) -> None:
    text = SHOP + "  stock: {type: service}\n  env: {type: environment}\n"
    found = gather([write(tmp_path, text.replace('HOST: "', 'HOST: "${resources.env.PREFIX}'))], "shop", "localhost", Path())
    assert list(found.services) == ["shop"]


@pytest.mark.parametrize(
    ("change", "hint"),
    [({"type": "mysqll"}, "did you mean `mysql`?"), ({"class": "legacy"}, "compare its `class` and `id`"), ({"id": "db"}, "compare its `class` and `id`")],
)
def test_an_item_that_no_service_gets_is_named(tmp_path: Path, change: dict[str, str], hint: str) -> None:
    [warning] = [each for each in look(tmp_path, SHOP, MYSQL | change).warnings if "slipway_resources" in each]
    assert f"has no effect, because no service gets it; {hint}" in warning
    assert not [each for each in look(tmp_path, SHOP, MYSQL).warnings if "slipway_resources" in each]


@pytest.mark.parametrize(
    ("resource", "given", "expected"),
    [
        ("  dns: {type: dns}", {"hosts": {"dsn": "shop.example.com"}}, ["hosts.dsn has no effect"]),
        ("  dns: {type: dns}", {"hosts": {"db": "shop.example.com"}}, ["hosts.db has no effect"]),
        ("", {"host": "shop.example.com"}, ["host has no effect"]),
        ("  dns: {type: dns}", {"hosts": {"dns": "shop.example.com"}}, []),
        ("  dns: {type: dns}", {"host": "shop.example.com"}, []),
    ],
)
def test_a_host_name_that_no_resource_takes_is_named(tmp_path: Path, resource: str, given: dict[str, Any], expected: list[str]) -> None:
    warnings = gather([write(tmp_path, SHOP + resource) | given], "shop", "localhost", Path()).warnings
    assert [each.split(": ")[1].partition(",")[0] for each in warnings if each.startswith("slipway_services")] == expected


def test_a_volume_may_be_a_fraction_of_its_unit(tmp_path: Path) -> None:
    text = SHOP.replace("    files:", '    volumes: {/data: {source: "${resources.data}"}}\n    files:') + "  data: {type: volume, params: {size: 0.5Gi}}"
    assert look(tmp_path, text).services["shop"]["resources"]["data"]["params"] == {"size": "0.5Gi"}
    with pytest.raises(InvalidInput, match="is not an amount of storage"):
        look(tmp_path, text.replace("0.5Gi", "0.0Gi"))
