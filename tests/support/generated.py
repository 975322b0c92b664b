# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Seeded services and inventories, mostly valid, with odd values here and there. Whatever the first check accepts of them, the API server must accept."""

from __future__ import annotations

import random
from collections.abc import Sequence
from pathlib import Path
from typing import Any, TypeVar

import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store import ensure, store
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import to_object
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.service_info import gather
from support import score

T = TypeVar("T")
NAMESPACE = "generated"
NAMES = ["no", "on", "null", "123", "1e3", "a--b", "tmp", "login", "migrate", "flags", "default-deny", "slipway-login", "n" * 16, "l" * 40, "m" * 63]
PATHS = ["/tmp", "/tmp/", "/etc/app", "/etc/app/", "/etc/a b.conf", "/etc/größe", "/etc/..data", "/etc/a:b", "//etc/x", "/etc/" + "x" * 255, "/etc/a+b@c"]
HOSTS = [
    *("${resources.dns.url}", "${resources.dns.host}+", "*.${resources.dns.host}", "${metadata.name}.example.org", "${metadata.name}_a.org"),
    *("${resources.dns.host}.", "API.${resources.dns.host}", "${metadata.name}${metadata.name}.org", "10.0.0.1", "a$b.org", "a." * 127 + "org"),
]
ROUTES = ["/${resources.dns.url}", "/${metadata.name}/", "/a%20b", "/a b", "/a/..", "/a/.", "/a#b", "/$$", "/$${a}", "/a%2f", "/*", "/" + "p" * 1024]
ANNOTATIONS = [
    ("controller.kubernetes.io/pod-deletion-cost", ["5", "-5", "+5", "05", "high", "9999999999"]),
    ("container.apparmor.security.beta.kubernetes.io/web", ["runtime/default", "localhost/a", "localhost/", "unconfined", "x", ""]),
    ("container.apparmor.security.beta.kubernetes.io/other", ["runtime/default"]),
    ("seccomp.security.alpha.kubernetes.io/pod", ["runtime/default", "docker/default", "unconfined", "localhost/a", "x"]),
    ("container.seccomp.security.alpha.kubernetes.io/web", ["runtime/default", "unconfined", "localhost/a", "localhost/../a", "x"]),
    ("scheduler.alpha.kubernetes.io/tolerations", ["[]", "none"]),
    ("kubernetes.io/config.mirror", ["a"]),
    ("service.kubernetes.io/topology-mode", ["x"]),
    ("a" * 60 + ".bb" * 70 + "/cc", ["a"]),
    ("Team_Name", ["no", "größe"]),
]
VARIABLES = ["a.b", "1st", "A B", "a-b", "..x", "a:b", "POD_NAME", "V" * 300, "$(X)", "OTEL_SERVICE_NAME"]
ADDRESSES = ["10.0.0.0/8", "::1", "::ffff:10.0.0.1", "2001:DB8::/32", "010.0.0.1", "0.0.0.0/0", "10.0.0.0/255.0.0.0", "10.0.0.1/8", "API.example.com"]
AMOUNTS = {
    "memory": ["512", "1.5Gi", "0.5G", "100K", "134217728", "9E", "9Ei", "1.0001Ki"],
    "cpu": ["0", "0.0001", "500", "1.5", "007", "9" * 20],
}


class Dice(random.Random):
    def odd(self, usual: T, others: Sequence[Any], rate: float = 0.1) -> T:
        return self.choice(others) if self.random() < rate else usual

    def some(self, entries: dict[str, Any], rate: float = 0.5) -> dict[str, Any]:
        return {key: value for key, value in entries.items() if self.random() < rate}


def _amounts(dice: Dice) -> dict[str, Any]:
    usual = {"memory": "128Mi", "cpu": "100m"}
    return dice.some({kind: dice.some({name: dice.odd(text, AMOUNTS[name], 0.2) for name, text in usual.items()}) for kind in ("requests", "limits")})


def _probe(dice: Dice) -> dict[str, Any]:
    headers = [{"name": dice.odd("Accept", ["X_Probe", "-", "host"]), "value": dice.odd("a", ["ä", "a\nb"])}]
    request = {"path": dice.odd("/", ["", "ready", "/a b?c"]), "port": dice.odd(8080, [1, 65535, 8080.0])}
    return dice.odd({"httpGet": request | dice.some({"host": "a.org", "scheme": "HTTPS", "httpHeaders": headers})}, [{"exec": {"command": [""]}}])


def _container(dice: Dice, volume: str, outputs: Sequence[str]) -> dict[str, Any]:
    files = [{"target": dice.odd(f"/etc/app/{name}", PATHS, 0.2), "content": dice.odd("a", ["", *outputs], 0.3)} for name in "ab"]
    files.append({"target": dice.odd("/etc/c", PATHS), "binaryContent": dice.odd("AAEC", [""]), "mode": dice.odd("0644", ["0777", "000"])})
    inside = dice.some({"path": dice.odd("a", ["a/../b", ".", "", "a/", "a..b"], 0.3), "readOnly": True})
    return {"image": dice.odd(".", ["nginx:1.27", "a/b@" + score.DIGEST])} | dice.some(
        {
            "variables": {dice.odd(name, VARIABLES, 0.3): dice.choice(["a", "", "$(A)", *outputs]) + dice.odd("", ["-$"]) for name in "AB"},
            "files": files,
            "volumes": [{"target": dice.odd("/data", PATHS, 0.2), "source": f"${{resources.{volume}}}", **inside}],
            "resources": _amounts(dice),
            "readinessProbe": _probe(dice),
            "livenessProbe": _probe(dice),
            "args": dice.odd(["serve"], [[""], []]),
        }
    )


def _extensions(dice: Dice) -> dict[str, Any]:
    return dice.some(
        {
            "migrate": {"args": ["migrate"], "timeoutSeconds": dice.odd(60, [1, 3600, 60.0])},
            "startupProbe": _probe(dice),
            "egress": [{"address": dice.odd("api.example.com", ADDRESSES, 0.5), "port": 443}],
            "login": ["team"],
            "drainSeconds": dice.choice([0, 600]),
            "settleSeconds": dice.choice([1, 240]),
            "user": dice.choice([1, 2**31 - 1]),
            "autoscaling": {"max": dice.choice([1, 3]), **dice.some({"min": 1, "cpu": 100})},
        },
        0.25,
    )


def _service(dice: Dice, name: str) -> dict[str, Any]:
    key, database, volume, mongo, port = (dice.odd(each, NAMES) for each in ("key", "db", "data", "mongo", "http"))
    route = {"host": dice.odd("${resources.dns.host}", HOSTS, 0.15), "path": dice.odd(f"/{name}", ROUTES, 0.15), "port": port}
    route |= dice.some({"timeoutSeconds": dice.odd(30, [3600, 30.0], 0.5)}, 0.2)
    size = dice.some({"params": {"size": dice.odd("1Gi", ["10", "1.5G", "100K", "1.0001Ki"], 0.4)}})
    resources = {
        "dns": {"type": "dns", **dice.some({"id": "front"})},
        dice.odd("public", NAMES): {"type": "route", "params": route},
        key: {"type": "secret", **dice.some({"id": dice.odd("key", ["k" * 63, "a.b"]), "class": dice.odd("default", ["C" * 63])})},
        database: {"type": dice.choice(["postgres", "redis", "mysql"])},
        volume: {"type": "volume", **dice.odd({"class": "shared", "id": "files"}, [{}, {"class": "ephemeral"}, {"id": "i" * 63}], 0.4), **size},
        mongo: {"type": "mongodb"},
        **dice.some({dice.odd("switches", NAMES): {"type": "flags"}}, 0.2),
    }
    outputs = [f"${{resources.{each}}}" for each in (f"{key}.value", f"{database}.uri", f"{database}.host", f"{mongo}.host", "dns.url")]
    containers = {dice.odd("web", NAMES): _container(dice, volume, outputs)}
    first = {"before": {next(iter(containers)): {"ready": dice.choice(["started", "complete"])}}}
    containers |= dice.some({dice.odd("helper", NAMES): _container(dice, volume, outputs) | dice.some(first)}, 0.3)
    other = {"port": dice.odd(9090, [80, 4180]), **dice.some({"targetPort": 8080, "protocol": "UDP"})}
    ports = {port: {"port": dice.odd(80, [80.0, 65535]), "targetPort": 8080}, **dice.some({dice.odd("metrics", NAMES, 0.4): other})}
    annotations = {key: dice.choice(texts) for key, texts in dice.odd([], [[each] for each in ANNOTATIONS], 0.3)}
    metadata = {"name": name, "annotations": annotations, "slipway": _extensions(dice)}
    return {"apiVersion": "score.dev/v1b1", "metadata": metadata, "containers": containers, "service": {"ports": ports}, "resources": resources}


def inventory(seed: int, folder: Path) -> dict[str, Any]:
    """Write one or two services. Return their items, the resources of the inventory, and the domain."""
    dice = Dice(seed)
    services = []
    for number, usual in enumerate(["shop", "stock"][: dice.odd(1, [2], 0.3)]):
        name = dice.odd(usual, [*NAMES, "shop-migrate", "shop-web"], 0.2)
        own = {
            "replicas": 1,
            "resources": _amounts(dice),
            "variables": {dice.odd("C", VARIABLES, 0.5): dice.choice([1, True])},
            "host": "a" * 63 + ".org",
        }
        services.append(score.write(folder / f"{seed}-{number}", yaml.safe_dump(_service(dice, name), sort_keys=False)) | dice.some(own, 0.2))
    outputs = {"host": dice.odd("db.example.com", ADDRESSES), "port": dice.odd(27017, [0, 70000, "٨٠"]), dice.odd("name", ["type", "a.b"]): "a"}
    secrets = {
        dice.odd("password", ["Pass_Word", "a_", "a..b", "a.-b", "type", "p" * 63]): dice.odd("mongo", ["a/b", "s" * 64, "a.b"]),
        "pass-word": "b",
    }
    domain = dice.odd("example.org", ["https://example.org/", "Example.org", "example.org.", "localhost:8443", "127.0.0.1.nip.io"], 0.05)
    return {"services": services, "resources": [{"type": "mongodb", "outputs": outputs, "secrets": secrets}], "domain": domain}


def manifests(seed: int, folder: Path) -> list[dict[str, Any]]:
    """Return the objects that an inventory leads to, with its Secrets; none if the first check refuses it."""
    given = inventory(seed, folder)
    try:
        info = gather(given["services"], NAMESPACE, given["domain"], folder, given["resources"], "client")
    except InvalidInput:
        return []
    images, imported = score.images(*info.services), {each["image"]: f"a/b@{score.DIGEST}" for each in info.images}
    options = {"settings": {"domain": given["domain"]}, "bindings": [], "secrets": [], "stand_ins": True, "namespace_objects": True}
    rendered = score.render(given["services"], resources=given["resources"], namespace=NAMESPACE, images=images, imported=imported, **options)
    items = info.resources["secret"]
    wanted = [ensure.wanted({"name": name}) for name in sorted({item["name"] for item in items})]
    copies = [ensure.delivery({"name": item["name"], "secret": item["name"], **item["deliver"]}) for item in items]
    planned = store.plan(wanted, copies, "services", store.State(namespace=NAMESPACE))
    return [*rendered.definitions, *(to_object(change.after) for change in planned.changes if change.after)]
