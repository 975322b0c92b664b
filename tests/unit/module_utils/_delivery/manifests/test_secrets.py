# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A container gets no secret that the team's files give only to others, and all advice can be followed."""

from __future__ import annotations

import json
import random
import re
from collections.abc import Iterator
from contextlib import nullcontext
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed import checkout
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import bundle
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.spec_store import Kept
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import dangers
from support import stored
from support.own_manifests import IMAGE, check, database, deployment, pod, put, render, service, thing
from support.secret_readers import assert_kept_apart, generated, projected, reachable, taking, variables_of

VALUE = "xK3vQ9mZ2rT7wB5n"
OMIT = {"omit": ["Secret"]}
ROOT = {"secrets": ["ROOT"]}
WHOLE = {"envFrom": [{"secretRef": {"name": "db"}}]}


def followed(item: dict[str, Any]) -> dict[str, Any]:
    """Change score.yaml as the refusals say, until none is left."""
    file = Path(item["source"]) / "score.yaml"
    for _ in range(4):
        try:
            dangers.settle(check(item).warnings, restoring=False)
            return item
        except InvalidInput as error:
            said, data = error.message, yaml.safe_load(file.read_text())
        ours = data["metadata"]["slipway"]
        listed = re.findall(r"list (\S+) under `metadata.slipway.secrets`", said)
        ours["secrets"] = list(dict.fromkeys([*ours.get("secrets", ()), *listed]))
        for variable, resource in re.findall(r"write `([^`]+)` under the container's .*? and `([^`]+)`", said):
            data["containers"]["app"].setdefault("variables", {}).update(yaml.safe_load(variable))
            data.setdefault("resources", {}).update(yaml.safe_load(resource))
        put(file.parent, {file.name: [data]})
    raise AssertionError(said)


def as_stored(item: dict[str, Any], folder: Path) -> dict[str, Any]:
    return {"source": str(Kept(None, folder).unpack(checkout.listed([item], folder)[0].description()))}


def containers_of(rendered: Any) -> Iterator[tuple[dict[str, Any], dict[str, Any]]]:
    for each in (each for each in rendered.definitions if each["kind"] in ("Deployment", "StatefulSet", "Job")):
        spec = labels.template(each)["spec"]
        yield from ((container, spec) for container in spec["containers"])


@pytest.mark.parametrize("seed", [*range(3), *(pytest.param(each, marks=pytest.mark.slow) for each in range(3, 40))])
def test_by_the_printed_advice_each_container_gets_its_secrets_and_no_others(tmp_path: Path, seed: int) -> None:
    objects = generated(random.Random(seed))
    containers = {"app": {"image": ".", "variables": {"DATABASE_URL": "${resources.pg.uri}"}}}
    more = {"containers": containers, "resources": {"pg": {"type": "postgres"}}}
    ours = {"migrate": {"command": ["migrate"]}}
    item = followed(service(tmp_path / "shop", objects, OMIT | {"main": "shop"}, ours, **more))
    rendered = render(item)
    assert_kept_apart(objects, rendered.definitions, complete=False)
    assert variables_of(pod(rendered)["containers"][0])["DATABASE_URL"] == {"shop-pg"}
    assert render(as_stored(item, tmp_path / "kept")).definitions == rendered.definitions


def with_root(folder: Path, key: Any = None, **more: Any) -> dict[str, Any]:
    objects = [deployment(), *database({"env": [taking("ROOT", "db", "root")]})]
    return service(folder, objects, OMIT | (key or {}), **more)


def of_application(item: dict[str, Any]) -> set[str]:
    spec = pod(render(item))
    return reachable(spec["containers"][0], spec)


@pytest.mark.parametrize(
    ("key", "more", "of_database"),
    [({"sharedSecrets": ["ROOT"]}, [], "shop-root"), ({}, ["ROOT_OF_DB"], "shop-root-of-db")],
)
def test_one_name_from_two_keys_has_two_ways_out(tmp_path: Path, key: Any, more: Any, of_database: str) -> None:
    web = deployment(container={"env": [taking("ROOT", "app", "root")]})
    objects = [web, *database({"env": [taking("ROOT", "db", "root")]})]
    warnings = check(service(tmp_path, objects, OMIT, ROOT)).warnings
    with pytest.raises(InvalidInput, match=r"list ROOT_OF_DB .* add ROOT to `sharedSecrets`"):
        dangers.settle(warnings, restoring=False)
    rendered = render(service(tmp_path, objects, OMIT | key, {"secrets": ["ROOT", *more]}))
    assert [reachable(*each) for each in containers_of(rendered)] == [{"shop-root"}, {of_database}]


def test_a_team_shares_a_secret_on_purpose(tmp_path: Path) -> None:
    assert of_application(with_root(tmp_path, ours=ROOT)) == set()
    assert of_application(with_root(tmp_path, {"sharedSecrets": ["ROOT"]}, ours=ROOT)) == {"shop-root"}


@pytest.mark.parametrize(("own", "expected"), [({}, set()), ({"ADMIN": "${resources.root.value}"}, {"shop-root"})])
def test_a_secret_within_a_longer_value_is_withheld_too(tmp_path: Path, own: Any, expected: set[str]) -> None:
    containers = {"app": {"image": ".", "variables": {"ROOT": "root:${resources.root.value}@db", **own}}}
    item = with_root(tmp_path, containers=containers, resources={"root": {"type": "secret"}})
    assert of_application(item) == expected


@pytest.mark.parametrize(("shared", "expected"), [([], set()), (["/login/root"], {"shop-root"})])
def test_a_file_for_another_containers_mount_is_withheld(tmp_path: Path, shared: Any, expected: set[str]) -> None:
    stateful, address = database({"volumeMounts": [{"name": "login", "mountPath": "/login"}]})
    stateful["spec"]["template"]["spec"]["volumes"] = [{"name": "login", "secret": {"secretName": "db"}}]
    containers = {"app": {"image": ".", "files": {"/login/root": {"content": "${resources.root.value}"}}}}
    more = {"containers": containers, "resources": {"root": {"type": "secret"}}}
    item = service(tmp_path, [deployment(), stateful, address], OMIT | {"sharedSecrets": shared}, **more)
    assert of_application(item) == expected


def test_a_variant_without_the_database_gives_its_secret_to_nobody(tmp_path: Path) -> None:
    put(tmp_path, {"prod/all.yaml": [deployment()]})
    item = with_root(tmp_path, {"variants": {"prod": {"files": "prod"}}}, ours=ROOT)
    assert of_application(item | {"variant": "prod"}) == set()


def test_a_command_of_another_image_gets_the_secret_that_it_names(tmp_path: Path) -> None:
    item = service(tmp_path, [deployment(), *database({"args": ["--password", "$(ROOT)"]})], ours=ROOT)
    given = [reachable(*each) for each in containers_of(render(item))]
    assert given == [set(), {"shop-root"}]


def test_a_shared_secret_without_keys_does_not_stand_for_that_of_a_third_container(tmp_path: Path) -> None:
    search = deployment("search", {"name": "search", "image": "search:1", "env": [taking("ROOT", "search", "root")]})
    objects = [deployment(container=WHOLE), search, *database(WHOLE)]
    item = service(tmp_path, objects, OMIT, {"secrets": ["ROOT", "KEY"]})
    given = {container["name"]: reachable(container, spec) for container, spec in containers_of(render(item))}
    assert given == {"app": {"shop-key"}, "mongo": {"shop-key"}, "search": {"shop-root"}}
    assert "does not get ROOT, which other containers ask for" in str(check(item).warnings)


def test_a_whole_secret_with_unknown_keys_is_refused_until_they_are_named(tmp_path: Path) -> None:
    objects = [deployment(), *database(WHOLE)]
    item = service(tmp_path, objects, OMIT)
    with pytest.raises(InvalidInput, match="would get nothing of the Secret db"):
        checkout.listed([item], tmp_path)[0].description()
    warnings = check(item).warnings  # a rollback reads the checkout, too
    with pytest.raises(InvalidInput) as refused:
        dangers.settle(warnings, restoring=False)
    (line,) = re.findall(r"write `(secretKeys: [^`]+)`", refused.value.message)
    named = followed(service(tmp_path, objects, OMIT | yaml.safe_load(line.replace("KEY, ...", "ROOT"))))
    assert [reachable(*each) for each in containers_of(render(named))] == [set(), {"shop-root"}]
    assert "Secret" not in str(check(named).warnings)
    needless = service(tmp_path, objects, OMIT | yaml.safe_load(line.replace("KEY, ...", "")))
    assert "Secret" not in str(check(needless).warnings)
    optional = {"envFrom": [{"secretRef": {"name": "db", "optional": True}}]}
    assert "Secret" not in str(check(service(tmp_path, [deployment(), *database(optional)], OMIT)).warnings)


LONG = "spring.security.oauth2.client.registration.google.client-secret"


@pytest.mark.parametrize("name", ["spring.datasource.password", "db-password", "_PASSWORD", LONG])
@pytest.mark.parametrize("image", [IMAGE, "search:1"])
@pytest.mark.parametrize("way", ["value", "ConfigMap", "Secret"])
def test_the_advice_for_any_name_can_be_followed(tmp_path: Path, name: str, image: str, way: str) -> None:
    reading = {
        "value": {"env": [{"name": name, "value": VALUE}]},
        "ConfigMap": {"envFrom": [{"configMapRef": {"name": "settings"}}]},
        "Secret": {"env": [taking(name, "db", "password")]},
    }
    settings = [thing("ConfigMap", "settings", data={name: VALUE})] if way == "ConfigMap" else []
    objects = [deployment(), deployment("other", {"image": image, **reading[way]}), *settings]
    rendered = render(followed(service(tmp_path, objects, OMIT | {"main": "shop"})))
    assert VALUE not in json.dumps(rendered.definitions)
    assert variables_of(pod(rendered, "shop-other")["containers"][0])[name]
    assert reachable(pod(rendered)["containers"][0], pod(rendered)) == set()


@pytest.mark.parametrize("version", [1, 2])
def test_a_stored_spec_gives_the_secrets_that_it_gave(tmp_path: Path, version: int) -> None:
    example = stored.read(f"own-secrets-{version}.json")
    opened = bundle.decode(example["content"].encode())
    item = {"source": str(Kept(None, tmp_path).unpack(opened.description))}
    assert checkout.listed([item], tmp_path)[0].description() == opened.description
    given = {container["name"]: sorted(reachable(container, spec)) for container, spec in containers_of(render(item))}
    assert given == example["secrets"]


def mounting(name: str, source: Any, image: str = "proxy:2", **mount: str) -> dict[str, Any]:
    container = {"name": name, "image": image, "volumeMounts": [{"name": "keys", "mountPath": "/keys", **mount}]}
    return deployment(name, container, {"volumes": [{"name": "keys", **source}]})


def secret(name: str, **paths: str) -> dict[str, Any]:
    chosen = {"items": [{"key": key, "path": path} for key, path in paths.items()]} if paths else {}
    return {"secret": {"secretName": name, **chosen}}


def with_files(folder: Path, objects: Any, files: dict[str, str], key: Any = None) -> dict[str, Any]:
    """``files``: the resource for each path."""
    contents = {path: {"content": f"${{resources.{name}.value}}"} for path, name in files.items()}
    resources = {name: {"type": "secret"} for name in files.values()}
    more = {"containers": {"app": {"image": ".", "files": contents}}, "resources": resources}
    return service(folder, objects, OMIT | {"main": "shop"} | (key or {}), **more)


def files_by_container(item: dict[str, Any]) -> dict[str, dict[str, str]]:
    dangers.settle(check(item).warnings, restoring=False)
    found = {}
    for container, spec in containers_of(render(item)):
        mounts = [each for each in container["volumeMounts"] if "subPath" in each]
        found[container["name"]] = {each["mountPath"]: each["name"].removeprefix("binding-") for each in mounts}
        found[container["name"]] |= {path: name.removeprefix("shop-") for path, name in projected(container, spec)}
        assert reachable(container, spec) == {f"shop-{name}" for name in found[container["name"]].values()}
    return found


@pytest.mark.parametrize("image", ["proxy:2", f"{IMAGE}:1"])
@pytest.mark.parametrize("source", [secret("proxy"), secret("app", other="id")])
def test_two_keys_at_one_path_stay_two_files(tmp_path: Path, image: str, source: Any) -> None:
    objects = [mounting("shop", secret("app", id="id"), f"{IMAGE}:1"), mounting("proxy", source, image)]
    with pytest.raises(InvalidInput, match="another container has its own file there") as refused:
        files_by_container(with_files(tmp_path, objects, {"/keys/id": "one"}))
    (second,) = re.findall(r"write its file as (\S+) under `files`", str(refused.value))
    item = with_files(tmp_path / "shop", objects, {"/keys/id": "one", second: "two"})
    assert files_by_container(item) == {"shop": {"/keys/id": "one"}, "proxy": {"/keys/id": "two"}}
    assert render(as_stored(item, tmp_path / "kept")).definitions == render(item).definitions
    item = with_files(tmp_path, objects, {"/keys/id": "one"}, {"sharedSecrets": ["/keys/id"]})
    assert files_by_container(item) == {"shop": {"/keys/id": "one"}, "proxy": {"/keys/id": "one"}}


@pytest.mark.parametrize(
    ("own", "mount", "other"),
    [
        (secret("app"), {}, secret("proxy")),
        (secret("pair", public="public"), {}, secret("pair", private="private")),
        (secret("pair"), {"mountPath": "/keys/public", "subPath": "public"}, secret("proxy")),
        ({"configMap": {"name": "settings"}}, {}, secret("proxy")),
        (secret("app"), {}, {"projected": {"sources": [{"secret": {"name": "proxy"}}, {"downwardAPI": {}}]}}),
    ],
)
def test_a_container_gets_only_the_files_of_its_own_mount(tmp_path: Path, own: Any, mount: Any, other: Any) -> None:
    objects = [mounting("shop", own, f"{IMAGE}:1", **mount), mounting("proxy", other)]
    objects += [thing("Secret", "app", stringData={"public": ""}), thing("ConfigMap", "settings", data={"public": ""})]
    key = {"secretKeys": {"proxy": ["private"]}, "omit": ["Secret", "ConfigMap/settings"]}
    item = with_files(tmp_path, objects, {"/keys/public": "one", "/keys/private": "two"}, key)
    assert files_by_container(item) == {"shop": {"/keys/public": "one"}, "proxy": {"/keys/private": "two"}}


@pytest.mark.parametrize("is_in_config_map", [False, True])
def test_the_advice_for_a_credential_keeps_a_plain_variable_of_its_name(tmp_path: Path, is_in_config_map: bool) -> None:
    plain, written = {"name": "PASSWORD", "value": ""}, {"env": [{"name": "PASSWORD", "value": VALUE}]}
    of_database = {"envFrom": [{"configMapRef": {"name": "db"}}]} if is_in_config_map else written
    settings = [thing("ConfigMap", "db", data={"PASSWORD": VALUE})] if is_in_config_map else []
    item = followed(service(tmp_path, [deployment(container={"env": [plain]}), *database(of_database), *settings]))
    rendered = render(item)
    (application, spec), (bundled, _) = containers_of(rendered)
    assert (reachable(application, spec), variables_of(application)["PASSWORD"]) == (set(), set())
    assert variables_of(bundled)["PASSWORD"]
    assert VALUE not in json.dumps(rendered.definitions)


SETTINGS = {"name": "settings", "items": [{"key": "a", "path": "a"}, {"key": "b", "path": "db/id"}]}


@pytest.mark.parametrize(
    "source",
    [
        {"projected": {"sources": [{"configMap": SETTINGS}, {"secret": {"name": "app"}}]}},
        {"configMap": SETTINGS | {"defaultMode": 0o444}},
    ],
)
def test_a_file_below_a_mounted_config_map_joins_its_volume(tmp_path: Path, source: Any) -> None:
    """The kubelet can't mount a file there: kubernetes/kubernetes#61545."""
    main = mounting("shop", source, f"{IMAGE}:1")
    sidecar = {"name": "proxy", "image": "proxy:2", "volumeMounts": [{"name": "keys", "mountPath": "/other"}]}
    main["spec"]["template"]["spec"]["containers"].append(sidecar)
    settings = thing("ConfigMap", "settings", data={"a": "1", "b": "2"})
    spec = pod(render(with_files(tmp_path, [main, settings], {"/keys/db/id": "one"})))
    volumes = {each["name"]: each for each in spec["volumes"]}
    mounts = [container["volumeMounts"] for container in spec["containers"]]
    own, other = ({each["mountPath"]: volumes[each["name"]] for each in one} for one in mounts)
    assert [path for path in own if path.startswith("/keys")] == ["/keys"]
    kept, added = own["/keys"]["projected"]["sources"]
    assert kept["configMap"]["items"] == SETTINGS["items"][:1]
    assert added == {"secret": {"name": "shop-one", "items": [{"key": "value", "path": "db/id", "mode": 0o440}]}}
    assert "shop-one" not in str(other)


@pytest.mark.parametrize(
    ("source", "files", "lost"),
    [
        (secret("app", a="a", b="b"), ["/keys/a"], ["/keys/b"]),
        (secret("app", a="a"), ["/keys/a"], []),
        ({"secret": {"secretName": "app"}}, [], ["/keys"]),
        ({"secret": {"secretName": "app"}}, ["/keys/a"], []),
        ({"secret": {"secretName": "app", "optional": True}}, [], []),
    ],
)
def test_a_lost_file_of_a_secret_stops_a_release(tmp_path, source, files, lost):
    objects = [mounting("shop", source, f"{IMAGE}:1")]
    warnings = check(with_files(tmp_path, objects, dict.fromkeys(files or ["/other"], "one"))).warnings
    stops = pytest.raises(InvalidInput, match=rf"missing_file: \[\W?{lost[0]}\W?\]") if lost else nullcontext()
    with stops:
        dangers.settle(warnings, restoring=False)
