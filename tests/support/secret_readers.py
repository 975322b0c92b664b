# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generate manifests whose containers read secrets in all ways, and compare a release with them."""

from __future__ import annotations

import random
import re
from collections.abc import Iterator
from typing import Any

from support.own_manifests import IMAGE, deployment, thing

_NAMES = ("PASSWORD", "ROOT_PASSWORD", "API_TOKEN", "seed.password")
_SECRETS = ("one", "two", "three")
_VALUES = ("xK3vQ9mZ2rT7wB5n", "pL8dW2cH6yN4fJ9s")


def taking(name: str, secret: str, key: str) -> dict[str, Any]:
    return {"name": name, "valueFrom": {"secretKeyRef": {"name": secret, "key": key}}}


def _container(dice: random.Random, name: str, image: str) -> dict[str, Any]:
    def variable(name: str) -> dict[str, Any]:
        from_secret = taking(name, dice.choice(_SECRETS), dice.choice(_NAMES))
        return from_secret if dice.random() < 0.8 else {"name": name, "value": dice.choice(_VALUES)}

    whole = {"prefix": dice.choice(["", "", "APP_"]), "secretRef": {"name": dice.choice(_SECRETS[:2])}}
    variables = [variable(each) for each in dice.sample(_NAMES, dice.randrange(3))]
    return {"name": name, "image": image, "env": variables, "envFrom": [whole] if dice.random() < 0.3 else []}


def generated(dice: random.Random) -> list[dict[str, Any]]:
    """Each container has a name of its own; the main one is `app`. The files lack the Secret `three`."""
    own, images = f"{IMAGE}:1", [f"{IMAGE}:1", "docker.io/library/mongo:8"]
    web = deployment(container=_container(dice, "app", own), pod={"initContainers": [_container(dice, "first", own)]})
    web["spec"]["template"]["spec"]["containers"].append(_container(dice, "sidecar", dice.choice(images)))
    worker = deployment("worker", _container(dice, "worker", own))
    store = deployment("store", _container(dice, "store", images[1]))
    job = deployment("nightly", _container(dice, "nightly", dice.choice(images)), {"restartPolicy": "Never"})
    schedule = {"schedule": "0 3 * * *", "jobTemplate": {"spec": {"template": job["spec"]["template"]}}}
    secrets = [thing("Secret", name, stringData=dict.fromkeys(_NAMES, "")) for name in _SECRETS[:2]]
    address = thing("Service", "shop", spec={"selector": {"app": "shop"}, "ports": [{"port": 80, "targetPort": 8080}]})
    return [web, address, worker, store, thing("CronJob", "nightly", "batch/v1", spec=schedule), *secrets]


def _containers(objects: list[Any]) -> Iterator[tuple[dict[str, Any], dict[str, Any]]]:
    for each in objects:
        spec = each.get("spec", {})
        pod = spec.get("jobTemplate", each).get("spec", {}).get("template", {}).get("spec", {})
        yield from ((one, pod) for one in (*pod.get("containers", ()), *pod.get("initContainers", ())))


def _written(container: dict[str, Any]) -> dict[str, Any]:
    """Return what each variable stands for in the team's files."""
    sources = [(each["prefix"], each["secretRef"]["name"]) for each in container["envFrom"]]
    found = {prefix + key: (secret, key) for prefix, secret in sources for key in _NAMES}
    for each in container["env"]:
        entry = each.get("valueFrom", {}).get("secretKeyRef")
        found[each["name"]] = (entry["name"], entry["key"]) if entry else each["value"]
    return found


def variables_of(container: dict[str, Any]) -> dict[str, set[str]]:
    """Return the Secrets from which the kubelet fills in each variable of a released container."""
    found: dict[str, set[str]] = {}
    for each in container.get("env", ()):
        entry = each.get("valueFrom", {}).get("secretKeyRef")
        parts = [found.get(name, set()) for name in re.findall(r"\$\((.*?)\)", each.get("value", ""))]
        found[each["name"]] = {entry["name"]} if entry else set().union(*parts)
    return found


def projected(container: dict[str, Any], pod: dict[str, Any]) -> list[tuple[str, str]]:
    """Return the path and the Secret of each file that a container has from a projected volume."""
    sources = {each["name"]: each.get("projected", {}).get("sources", ()) for each in pod["volumes"]}
    mounts = container.get("volumeMounts", ())
    mounted = [(each["mountPath"], source) for each in mounts for source in sources.get(each["name"], ())]
    secrets = [(folder, source["secret"]) for folder, source in mounted if "secret" in source]
    return [(f"{folder}/{item['path']}", secret["name"]) for folder, secret in secrets for item in secret["items"]]


def reachable(container: dict[str, Any], pod: dict[str, Any]) -> set[str]:
    """Return the Secrets that a released container can read in any way."""
    mounted = {each["name"] for each in container.get("volumeMounts", ())}
    found = {each["secret"]["secretName"] for each in pod["volumes"] if each["name"] in mounted and "secret" in each}
    found |= {each["secretRef"]["name"] for each in container.get("envFrom", ()) if "secretRef" in each}
    found |= {name for _, name in projected(container, pod)}
    return found.union(*variables_of(container).values())


def assert_kept_apart(objects: list[Any], released: list[Any], complete: bool) -> None:
    """``complete``: the containers must also get each key of a Secret that they take as a whole."""
    written = {container["name"]: container for container, _ in _containers(objects)}
    written["migrate"] = written["app"]
    meanings: dict[str, set[Any]] = {}
    for container, _ in _containers(released):
        asked, given = _written(written[container["name"]]), variables_of(container)
        needed = asked if complete else [each["name"] for each in written[container["name"]]["env"]]
        assert all(given.get(name) for name in needed), container["name"]
        for name in asked.keys() & given.keys():
            for secret in given[name]:
                meanings.setdefault(secret, set()).add(asked[name])
    assert written.keys() - {"migrate"} <= {container["name"] for container, _ in _containers(released)}
    for container, pod in _containers(released):
        allowed = set(_written(written[container["name"]]).values())
        for secret in reachable(container, pod) - {"shop-pg"}:
            assert meanings.get(secret, {"nothing"}) <= allowed, (container["name"], secret)
