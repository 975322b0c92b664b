# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The versions that a project installs: Slipway's commit, other collections, and Python packages."""

from __future__ import annotations

import re
from collections.abc import Container, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import yaml
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.files import File
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.merging import Lost, mark
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import INVENTORY
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._base.yaml import read_one
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import source

COLLECTIONS, PACKAGES = "requirements.yml", "requirements.txt"
_FIXED = re.compile(r"[0-9a-f]{40}|[0-9a-f]{64}|v\d+\.\d+\.\d+")
_EXACT = re.compile(r"\d[\w.+-]*")
_COMMENT = re.compile(r"(?<!\S)#.*")
_OUR_COMMENT = "# Ansible collections of this project."
_REMEDY = (
    "  ansible-galaxy does not record it: next time, install from ADDRESS,HASH, and give new -e commit=HASH",
    "  to pin the commit that you have installed: ./slipway local upgrade --commit HASH",
)
UNPINNED = ("warning: Slipway's commit is unknown, so pipelines promote nothing until you pin it", *_REMEDY)
UNKNOWN = (f"warning: the installed Slipway's commit is unknown, so {COLLECTIONS} keeps the version it has", *_REMEDY)


@dataclass(frozen=True)
class Differing:
    """A requirement of the team that stays, and the version with which Slipway is tested."""

    requirement: str
    tested: str


@dataclass(frozen=True)
class Pinned:
    text: str
    lost: Sequence[Lost]
    differing: Sequence[Differing]


def commit(collection: Path, given: str) -> str:
    """Return the given commit, or that of a checkout; "" if it is unknown, as after ansible-galaxy's installation."""
    if given and not _FIXED.fullmatch(given):
        raise InvalidInput(
            f"commit is {printable(given)}, which can move or become ambiguous: "
            "write Slipway's commit with all 40 digits, or the tag of a release, such as v0.1.0"
        )
    checkout = collection.resolve()
    return given or (source.head(checkout) if (checkout / ".git").exists() else "")


def with_commit(file: File, pin: str) -> File:
    """Return a file of the template, with Slipway's commit if it is requirements.yml."""
    is_pinned = pin and file.path == COLLECTIONS
    return replace(file, text=file.text.replace("version: main", f'version: "{pin}"')) if is_pinned else file


def is_fixed(version: str) -> bool:
    return bool(_FIXED.fullmatch(version))


def is_release(version: str) -> bool:
    return is_fixed(version) and version.startswith("v")


def is_higher(version: str, other: str) -> bool:
    return _numbers(version) > _numbers(other)


def of_slipway(text: str) -> str:
    """Return Slipway's version in a requirements.yml; "" if it has none."""
    return next((str(item.get("version", "")) for item in _parsed(text)["collections"] if _is_slipway(item)), "")


def collections(own: str, new: str, pin: str, written: Container[str], lowers: bool) -> Pinned:
    """Return a project's requirements.yml with the new versions. It keeps its other items, and Slipway's address.

    ``written``: the marks of Slipway's earlier lines. ``lowers``: not even a higher version of the team stays.
    """
    before, after = _parsed(own), _parsed(own)
    items, lost, differing = after["collections"], list[Lost](), list[Differing]()
    for item in filter(_is_slipway, items):
        item |= {"version": pin} if pin else {}
    for wanted in (item for item in _parsed(new)["collections"] if not _is_slipway(item)):
        same = [item for item in items if item["name"] == wanted["name"]]
        items += [] if same else [wanted]
        for item in same:
            version, tested = str(item.get("version", "")), wanted["version"]
            requirement = f"{item['name']} {version}"
            if version not in ("", tested) and _stays(version, tested, lowers):
                differing.append(Differing(requirement, tested))
                continue
            if version not in ("", tested) and mark(f"    version: {version}") not in written:
                lost.append(Lost(own.partition(item["name"])[0].count("\n") + 1, requirement))
            item["version"] = tested
    text = own if after == before else _rewritten(own, new, after)
    return Pinned(text, [*lost, *_lost_comments(own, text)], differing)


def _lost_comments(own: str, text: str) -> Iterator[Lost]:
    for number, line in enumerate(own.splitlines(), 1):
        comment = _COMMENT.search(line)
        if comment and comment[0] not in text and not comment[0].startswith(_OUR_COMMENT):
            yield Lost(number, comment[0])


def _rewritten(own: str, new: str, wanted: dict[str, Any]) -> str:
    """Replace only the versions if that is enough, so that comments and layout stay."""
    text = own
    for node, version in reversed(list(_version_nodes(own, wanted["collections"]))):
        if node.value != version:
            written = f'"{version}"' if is_fixed(version) else version
            text = text[: node.start_mark.index] + written + text[node.end_mark.index :]
    for candidate in (text, new):
        with suppress(InvalidInput):
            if _parsed(candidate) == wanted:
                return candidate
    return yaml.safe_dump(wanted, sort_keys=False, explicit_start=True)


def _version_nodes(text: str, items: Sequence[dict[str, Any]]) -> Iterator[tuple[yaml.Node, str]]:
    """Yield each version in the text, with that of the item at its place."""
    top = yaml.compose(text, yaml.SafeLoader)
    sections = top.value if top else []
    listed = [node for key, value in sections if key.value == "collections" for node in value.value]
    for node, item in zip(listed, items, strict=False):
        if isinstance(node, yaml.MappingNode):
            yield from ((value, str(item["version"])) for key, value in node.value if key.value == "version")


def packages(own: str, new: str, written: Container[str], lowers: bool) -> Pinned:
    """Return the new requirements.txt, followed by the lines that only the project's has.

    ``written``: the marks of Slipway's earlier lines. A line of the team for one of Slipway's packages takes the place
    of Slipway's, unless it pins a lower version.
    """
    new_lines, own_lines = new.splitlines(), _requirements(own)
    tested = {_name(line): _version(line) for line in new_lines}
    differing_lines = {number: line for number, line in own_lines.items() if line not in new_lines}
    by_team = {number: line for number, line in differing_lines.items() if mark(line) not in written}
    instead: dict[str, list[str]] = {}
    lost, differing = list[Lost](), list[Differing]()
    for number, line in by_team.items():
        name = _name(line)
        if name in tested and not _stays(_version(line), tested[name], lowers):
            lost.append(Lost(number, line))
        elif name in tested:
            instead.setdefault(name, []).append(line)
            differing += [Differing(line, tested[name])] if _version(line) != tested[name] else []
    still_pinned = {_name(line) for number, line in own_lines.items() if number not in by_team}
    replaced = instead.keys() - still_pinned
    lines: list[str] = []
    for line in new_lines:
        lines += [] if _name(line) in replaced else [line]
        lines += instead.pop(_name(line), [])
    lines += [line for line in own_lines.values() if _name(line) not in tested]
    is_same = sorted(lines) == sorted(own_lines.values())
    return Pinned(own if is_same else "".join(f"{line}\n" for line in lines), lost, differing)


def lowered(own: str, new: str, written: Container[str]) -> list[str]:
    """Return the lines of a requirements.txt that Slipway wrote, and that are above the new pins."""
    new_lines = new.splitlines()
    tested = {_name(line): _version(line) for line in new_lines}
    by_slipway = [line for line in _requirements(own).values() if mark(line) in written and line not in new_lines]
    return [line for line in by_slipway if _name(line) in tested and is_higher(_version(line), tested[_name(line)])]


def _stays(own: str, tested: str, lowers: bool) -> bool:
    """Tell whether the team's version of a dependency stays. A range does."""
    if own == tested or not _EXACT.fullmatch(own):
        return True
    return is_higher(own, tested) and not lowers


def _requirements(text: str) -> dict[int, str]:
    """Return the lines that are not empty, by their numbers. A backslash continues a line."""
    lines = re.finditer(r"^(?:.*\\\n)*.*\S.*$", text, re.MULTILINE)
    return {text.count("\n", 0, line.start()) + 1: line[0] for line in lines}


def _version(line: str) -> str:
    """Return the version that a requirement pins; "" for a range."""
    pinned = re.match(r"[\w.-]+\s*(?:\[[^]]*\])?\s*==\s*([^\s;#\\]+)", line)
    return pinned[1] if pinned else ""


def _numbers(version: str) -> list[int]:
    release = re.match(r"v?([\d.]*)", version)
    return [int(number) for number in re.findall(r"\d+", release[1])] if release else []


def _name(line: str) -> str:
    found = re.match(r"\w[\w.-]*", line)
    return re.sub(r"[_.]", "-", found[0].lower()) if found else line


def _is_slipway(item: dict[str, Any]) -> bool:
    name = str(item["name"])
    return "slipway" in name.lower() and (item.get("type") == "git" or name.startswith(("git+", "git@")))


def _parsed(text: str) -> dict[str, Any]:
    try:
        found = read_one(text, COLLECTIONS, INVENTORY)
        listed = [{"name": each} if isinstance(each, str) else each for each in found["collections"]]
        items = [{"name": each["name"], **each} for each in listed]
    except (InvalidInput, TypeError, KeyError) as error:
        raise InvalidInput(f"{COLLECTIONS} is no list of collections, each with its name: correct it") from error
    return {**found, "collections": items}
