# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Feature flags: which definitions are refused, and how the others reach the pods."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import flags
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.service_info import gather
from support.score import DIGEST, only, render, write

SHOP = """
apiVersion: score.dev/v1b1
metadata: {name: shop, slipway: {migrate: {args: [migrate]}}}
containers:
  web: {image: ".", variables: {FLAGS: "${resources.flags.path}"}}
  proxy: {image: "r/proxy@sha256:DIGEST"}
service: {ports: {http: {port: 80}}}
resources:
  flags: {type: flags, params: {file: flags.yaml}}
""".replace("sha256:DIGEST", DIGEST)
FILE = """\
flags:
  fast:
    variants: {on: true, off: false}
    defaultVariant: "off"
    targeting: {fractional: [["on", 25], ["off", 75]]}
  colour:
    state: DISABLED
    variants: {red: "#f00", blue: "#00f"}
    defaultVariant: red
    targeting: {if: [{ends_with: [{var: email}, "@example.com"]}, blue, null]}
"""
ONLY_BLUE = {"variants": {"blue": "#00f"}, "defaultVariant": "blue"}


def shop(folder: Path, own: dict[str, Any] | None = None, score: str = SHOP, file: str = FILE) -> list[dict[str, Any]]:
    item = write(folder, score)
    (folder / "flags.yaml").write_text(file)
    return [item | ({"flags": own} if own else {})]


def released(folder: Path, own: dict[str, Any] | None = None, **more: str) -> Any:
    return render(shop(folder, own, **more), images={"shop": f"r/shop@{DIGEST}"}, gateway=None)


def content(found: Any) -> dict[str, Any]:
    values: dict[str, Any] = json.loads(only(found, "ConfigMap", "shop-flags")["data"]["flags.json"])["flags"]
    return values


def test_a_provider_finds_the_file(tmp_path: Path) -> None:
    found = released(tmp_path)
    pod = only(found, "Deployment")["spec"]["template"]["spec"]
    web, proxy = pod["containers"]
    values = {each["name"]: each.get("value") for each in web["env"]}
    assert values["FLAGD_RESOLVER"] == "in-process"
    assert values["FLAGD_OFFLINE_FLAG_SOURCE_PATH"] == "/bindings/flags/flags.json"
    assert "/bindings/flags/flags.json" in [value for item in found.definitions if item["kind"] == "ConfigMap" for value in item["data"].values()]
    assert {"name": "binding-flags", "mountPath": "/bindings/flags", "readOnly": True} in web["volumeMounts"], "a subPath would never be updated"
    assert {"name": "binding-flags", "configMap": {"name": "shop-flags", "defaultMode": 0o444}} in pod["volumes"]
    assert "FLAGD" not in json.dumps(proxy)
    assert content(found)["fast"] == {
        "state": "ENABLED",
        "variants": {"on": True, "off": False},
        "defaultVariant": "off",
        "targeting": {"fractional": [["on", 25], ["off", 75]]},
    }


def test_a_change_is_a_change_of_the_map_alone(tmp_path: Path) -> None:
    before, after = released(tmp_path).definitions, released(tmp_path, {"fast": True}).definitions
    assert [new["metadata"]["name"] for old, new in zip(before, after, strict=True) if old != new] == ["shop-flags"]
    assert "immutable" not in next(item for item in after if item["metadata"]["name"] == "shop-flags")


@pytest.mark.parametrize(
    ("own", "name", "expected"),
    [
        ({"fast": True}, "fast", {"state": "ENABLED", "variants": {"on": True, "off": False}, "defaultVariant": "on"}),
        ({"colour": "blue"}, "colour", {"state": "DISABLED", "variants": {"red": "#f00", "blue": "#00f"}, "defaultVariant": "blue"}),
        ({"colour": ONLY_BLUE}, "colour", {"state": "ENABLED", **ONLY_BLUE}),
        ({"new": ONLY_BLUE}, "new", {"state": "ENABLED", **ONLY_BLUE}),
    ],
)
def test_the_inventory_overrides_single_flags(tmp_path: Path, own: dict[str, Any], name: str, expected: dict[str, Any]) -> None:
    found = content(released(tmp_path, own))
    assert found[name] == expected
    assert {"fast", "colour"} <= set(found)


def test_the_inventory_alone_is_enough(tmp_path: Path) -> None:
    score = SHOP.replace(", params: {file: flags.yaml}", "")
    assert content(released(tmp_path, {"new": ONLY_BLUE}, score=score)) == {"new": {"state": "ENABLED", **ONLY_BLUE}}
    assert content(released(tmp_path, score=score)) == {}


@pytest.mark.parametrize(
    ("own", "expected"),
    [
        ({"fats": True}, "flags.fats: the service's own file has no such flag; did you mean `fast`?; or write its whole definition here"),
        ({"colour": "bleu"}, "flags.colour: `bleu` is not a variant; did you mean `blue`?"),
        ({"colour": True}, "flags.colour: `True` is not a variant; known here: blue, red"),
        ({"new": {"variants": {True: True, False: False}}}, "flags.new: YAML reads the name of a variant as true; write names such as on, off, yes and no in"),
        (
            {"new": {"variants": {"on": True}, "defaultVariant": True}},
            "flags.new.defaultVariant: is true or false, not a text; it takes the name of a",
        ),
        ({"new": {"variant": {}}}, "flags.new.variant: unknown key; did you mean `variants`?"),
        ({"new": {"variants": {"a": 1}, "targeting": {"$ref": "x"}}}, 'flags.new.targeting["$ref"]: `x` is not below `$evaluators`'),
    ],
)
def test_mistakes_in_the_inventory_are_found_before_a_run(tmp_path: Path, own: dict[str, Any], expected: str) -> None:
    with pytest.raises(InvalidInput) as caught:
        gather(shop(tmp_path, own), "shop", "localhost", Path(), ())
    assert "the flags of service shop in slipway_services: " in caught.value.message
    assert expected in caught.value.message


def test_flags_that_no_service_reads_are_refused(tmp_path: Path) -> None:
    score = SHOP.replace("flags: {type: flags, params: {file: flags.yaml}}", "").replace(', variables: {FLAGS: "${resources.flags.path}"}', "").rstrip()
    with pytest.raises(InvalidInput, match=r"score.yaml asks for none; add a resource there, `flags: \{type: flags\}`"):
        released(tmp_path, {"fast": True}, score=score.removesuffix("resources:"))


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ('defaultVariant: "off"', "defaultVariant: false", '4:21: flags.fast.defaultVariant: is true or false, not a text; write it in quotes: "false"'),
        ('defaultVariant: "off"', "defaultVariant: of", "4:21: flags.fast.defaultVariant: `of` is not a variant of this flag; did you mean `off`?"),
        ("defaultVariant: red", "default: red", "9:5: flags.colour.default: unknown key"),
        ("variants: {on: true, off: false}", "variants: {on: true, off: 0}", "3:5: flags.fast.variants: the values differ in type; use only true and false"),
        ("variants: {on: true, off: false}", "variants: {}", "3:5: flags.fast.variants: is empty"),
        ("state: DISABLED", "state: disabled", "7:12: flags.colour.state: `disabled` is not one of ENABLED, DISABLED; did you mean `DISABLED`?"),
        ('["on", 25]', '["one", 25]', "5:31: flags.fast.targeting.fractional[0][0]: `one` is not a variant of this flag; did you mean `on`?"),
        ('["on", 25]', '["on", 2.5]', '5:30: flags.fast.targeting.fractional[0]: is not a variant with its share, a whole number; for example ["on", 25]'),
        ('[["on", 25], ["off", 75]]', "25", "5:29: flags.fast.targeting.fractional: takes variants with their shares; for example"),
        ("blue, null]", "{resolve: [green, STAFF]}, null]", "10:78: flags.colour.targeting.if[1].resolve[0]: `green` is not a variant of this flag"),
        ("fractional:", "fraction:", "5:17: flags.fast.targeting.fraction: `fraction` is not an operation of flagd; did you mean `fractional`?"),
        ("blue, null]", "green, null]", "10:67: flags.colour.targeting.if[1]: `green` is not a variant of this flag; known here: blue, red"),
        ('[{var: email}, "@example.com"]', "{var: email}", "10:34: flags.colour.targeting.if[0].ends_with: takes a list of 2 operands"),
        ("{var: email}", "{var: email, or: []}", "10:35: flags.colour.targeting.if[0].ends_with[0]: has 2 operations, but a rule has a single one"),
        ("flags:", "flag:", "1:1: flag: unknown key; did you mean `flags`?"),
    ],
)
def test_a_mistake_in_the_file_has_its_place(tmp_path: Path, old: str, new: str, expected: str) -> None:
    assert old in FILE
    with pytest.raises(InvalidInput) as caught:
        gather(shop(tmp_path, file=FILE.replace(old, new)), "shop", "localhost", Path())
    assert f"{tmp_path}/flags.yaml:{expected}" in caught.value.message


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("file: flags.yaml", "file: flags.yml", "there is no file flags.yml in"),
        ("file: flags.yaml", "file: ../flags.yaml", "`../flags.yaml` is outside the folder of score.yaml"),
        ("file: flags.yaml", "fiel: flags.yaml", "unknown key; did you mean `file`?"),
        ("resources:\n", "resources:\n  more: {type: flags}\n", "a service has a single set of flags, and `more` is one"),
        ("flags.path", "flags.url", "a resource of type flags has no output `url`"),
    ],
)
def test_a_mistake_in_the_resource(tmp_path: Path, old: str, new: str, expected: str) -> None:
    with pytest.raises(InvalidInput) as caught:
        gather(shop(tmp_path, score=SHOP.replace(old, new)), "shop", "localhost", Path())
    assert expected in caught.value.message


def test_definitions_in_json_with_shared_rules() -> None:
    """The forms of flagd's documentation: rules by reference, a user's own attribute, and shares that a rule computes."""
    held_back = {"resolve": ["off", "HOLDBACK", [["details", "a tenth"]]]}
    shares = [{"cat": [{"var": "$flagd.flagKey"}, {"var": "email"}]}, ["on", {"-": [{"var": "$flagd.timestamp"}, 1]}], [held_back]]
    rule = {"if": [{"$ref": "staff"}, "on", {"sem_ver": [{"var": "version"}, ">=", "1.2.0"]}, {"fractional": shares}, "off"]}
    flag = {"state": "ENABLED", "variants": {"on": True, "off": False}, "defaultVariant": "off", "targeting": rule, "metadata": {"owner": "shop", "ticket": 7}}
    file = {
        "$schema": "https://flagd.dev/schema/v0/flags.json",
        "flags": {"fast": flag, "none": {**flag, "targeting": {}, "defaultVariant": None}},
        "$evaluators": {"staff": {"in": ["@example.com", {"lower": [{"var": ["email"]}]}]}},
    }
    assert list(flags.check_text(json.dumps(file, indent=2), "flags.json")) == []
