# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each key of the Compose specification is carried over or listed, and the manual says the same."""

import hashlib
import re

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.init import compose_file, keys, recipes
from support.application import DOCKERFILE, Application
from support.tree import CHECKOUT

GUIDE = (CHECKOUT / "docs/services/own-application.md").read_text()
PAGE = (CHECKOUT / "docs/reference/init.md").read_text()
CARRYING, LISTING = PAGE.split("## Compose file")[1].split("## Kubernetes")[0].split("## Keys that are only listed")

CARRIED = frozenset(
    (
        "/name /include /services /volumes /secrets /configs /secrets.*.file /secrets.*.environment "
        "/configs.*.file /configs.*.content annotations build command configs cpus cpu_count cpu_percent cpu_period "
        "cpu_quota cpu_shares depends_on depends_on.*.condition deploy entrypoint env_file env_file.path "
        "env_file.required environment expose extends healthcheck image links mem_limit mem_reservation ports profiles "
        "scale secrets stop_grace_period tmpfs user volumes "
        + keys.below("build", "context dockerfile target args secrets secrets.source secrets.target")
        + keys.below("configs", "source target mode")
        + keys.below("secrets", "source target mode")
        + keys.below("deploy", "replicas resources resources.limits resources.reservations")
        + keys.below("deploy.resources", "limits.cpus limits.memory reservations.cpus reservations.memory")
        + keys.below("healthcheck", "test disable start_period start_interval")
        + keys.below("ports", "target published protocol")
        + keys.below("volumes", "type source target read_only volume volume.subpath tmpfs tmpfs.size")
    ).split(),
)


def children(schema):
    if "$ref" in schema:
        return children(compose_file.schema()["definitions"][schema["$ref"].split("/")[-1]])
    named = schema.get("patternProperties", {}).values()
    found = schema.get("properties", {}) | dict(zip("*", filter(None, named), strict=False))
    for each in (*schema.get("oneOf", []), *([schema["items"]] if "items" in schema else [])):
        found |= children(each)
    return found


def paths(schema, above=""):
    """Yield each key, but none below one that is listed or resolved as a whole."""
    for name, inner in children(schema).items():
        path = f"{above}{name}"
        yield from [path] if name != "*" else []
        if path not in (*keys.LEFT, "/services", "/include", "extends"):
            yield from paths(inner, f"{path}.")


ALL = {*paths(compose_file.schema(), "/"), *paths(compose_file.schema()["definitions"]["service"])}


def test_the_schema_is_the_pinned_one():
    digest = hashlib.sha256(compose_file.SCHEMA.read_bytes()).hexdigest()
    assert digest in compose_file.SCHEMA.with_name("NOTICE").read_text()


def test_each_key_is_carried_over_or_has_a_reason():
    assert len(ALL) > 190
    assert CARRIED ^ keys.LEFT.keys() == ALL


def test_the_manual_agrees():
    named = set(re.findall(r"\w+", " ".join(re.findall(r"`([^`]+)`", CARRYING))))
    assert {key for key in CARRIED if re.findall(r"\w+", key)[-1] not in named} == set()
    rows = re.findall(r"(?m)^\| (`.*?) \| (.*?) \|(.*)\|", LISTING)
    listed = {key: (why, instead.replace("`", "").strip()) for cell, why, instead in rows for key in cell.split(", ")}
    assert listed == {f"`{key}`": (each.why, each.instead.replace("`", "")) for key, each in keys.LEFT.items()}
    assert all(f"{language} {versions[-1]}" in GUIDE for language, versions in recipes.VERSIONS.items())


def example(schema):
    """Return a value that a schema accepts."""
    if "$ref" in schema:
        return example(compose_file.schema()["definitions"][schema["$ref"].split("/")[-1]])
    if "oneOf" in schema or "enum" in schema:
        return example(schema["oneOf"][0]) if "oneOf" in schema else schema["enum"][0]
    if "object" in schema["type"]:
        return {name: example(schema["properties"][name]) for name in schema.get("required", [])}
    return [] if "array" in schema["type"] else "always"


@pytest.mark.parametrize("parent", ["", "build", "deploy", "healthcheck"])
def test_each_listed_key_is_told_with_its_line(tmp_path, parent):
    service = children(compose_file.schema()["definitions"]["service"])
    known = children(service[parent]) if parent else service
    left = {name: example(each) for name, each in known.items() if f"{parent}.{name}".strip(".") in keys.LEFT}
    web = {"build": ".", **({parent: left} if parent else left)}
    web.pop("provider", None)  # that makes it another kind of service
    app = Application.of(tmp_path, {"Dockerfile": DOCKERFILE, "compose.yaml": {"services": {"web": web}}}).init()
    lines = (tmp_path / "shop/compose.yaml").read_text().splitlines()
    told = re.findall(r"compose\.yaml:(\d+): (?:\w+\.)?(\w+)", app.said)
    assert {name for line, name in told if f"{name}:" in lines[int(line) - 1]} == left.keys() - {"provider"}, app.said
