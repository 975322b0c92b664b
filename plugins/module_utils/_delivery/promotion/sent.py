# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manifests in a plan: those that Slipway sent last, and those that it will send. Pure functions.

No answer of a server enters them, so neither its uids, addresses and defaults nor the work of its controllers can change a plan.
The change is a unified diff with the whole of each changed object. So the text that approvers sign is all that its summary needs.
"""

from __future__ import annotations

import difflib
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MANIFESTS, PLAN, read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import objects
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import MANIFESTS_HASH
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import MIGRATION_EFFECT, SECRET_VERSIONS
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import canonical
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest


@dataclass(frozen=True)
class Pair:
    """An object as YAML before and after the change; "" where it does not exist. ``title``: its kind and name, or a file that holds no manifest."""

    title: str
    before: str
    after: str

    @cached_property
    def old(self) -> Object:
        """The manifest before the change; empty if there is none."""
        return _manifest(self.before, self.title)

    @cached_property
    def new(self) -> Object:
        return _manifest(self.after, self.title)


def identify(entries: Sequence[Mapping[str, Any]]) -> tuple[str, str]:
    """Return the change as a text, and the digest of all that will be sent. ``entries``: like the diff of a task, with manifests as YAML or JSON."""
    if not all({"before", "after"} <= entry.keys() for entry in entries):
        raise InvalidInput("sent: give each entry before and after, as in the diff of a task")
    old, new = (dict(found for entry in entries for found in _documents(entry, side)) for side in ("before", "after"))
    changed = sorted(title for title in {*old, *new} if old.get(title) != new.get(title))
    lines = [line for title in changed for line in _difference(title, old.get(title), new.get(title))]
    return "\n".join(lines), str(Digest.of(canonical(new)))


def pairs(change: str) -> list[Pair]:
    """Return the objects in a change from ``identify``."""
    lines = change.split("\n")
    starts = [at for at, line in enumerate(lines) if line.startswith("@@")]  # the lines of objects begin with a space, + or -
    found = []
    for start, following in zip(starts, [*starts[1:], len(lines) + 2], strict=False):
        before, after = ("".join(f"{line[1:]}\n" for line in lines[start + 1 : following - 2] if line[:1] != other) for other in "+-")
        found.append(Pair(lines[start - 1].removeprefix("+++ "), before, after))
    return found


def title_of(manifest: Object) -> str:
    namespace, name = manifest["metadata"].get("namespace"), manifest["metadata"]["name"]
    return f"{manifest['kind']} {namespace}/{name}" if namespace else f"{manifest['kind']} {name}"


def _documents(entry: Mapping[str, Any], side: str) -> Iterator[tuple[str, Any]]:
    where, given = str(entry.get(f"{side}_header") or "manifests"), entry[side]
    documents: list[Any]
    try:
        read = _read(given, where) if isinstance(given, str) else [given]
        documents = [objects.plain(each, where) for one in read for each in (one if isinstance(one, list) else [one]) if each is not None]
    except InvalidInput:  # a file of a tree may be any text, also a damaged one that the release replaces
        documents = [str(given)]
    yield from ((title_of(each), _timeless(without_derived(each))) for each in documents if _is_manifest(each))
    if others := [each for each in documents if not _is_manifest(each)]:
        yield where, others


def _read(text: str, where: str) -> list[Any]:
    return [read_json(text, where, PLAN)] if text.startswith("[") else _yaml.read_all(text, where, MANIFESTS)


def _is_manifest(value: Any) -> bool:
    return isinstance(value, dict) and "kind" in value and isinstance(value.get("metadata"), dict) and "name" in value["metadata"]


def without_derived(value: Any) -> Any:
    """Leave out the hashes that follow from the rest. A stored plan may lack them."""
    if isinstance(value, list):
        return [without_derived(item) for item in value]
    if not isinstance(value, dict):
        return value
    return {key: without_derived(item) for key, item in value.items() if key not in (MIGRATION_EFFECT, MANIFESTS_HASH)}


def _timeless(value: Any) -> Any:
    """Keep the names of the Secrets that pods read, without their versions. These count the rotations, and a release always sends the newest."""
    if isinstance(value, list):
        return [_timeless(item) for item in value]
    if not isinstance(value, dict):
        return value
    return {key: _names(item) if key == SECRET_VERSIONS else _timeless(item) for key, item in sorted(value.items())}


def _names(versions: Any) -> str:
    return ",".join(each.partition("=")[0] for each in str(versions).split(","))


def _difference(title: str, old: Any, new: Any) -> Iterator[str]:
    if all(side is None or _is_manifest(side) for side in (old, new)):
        shown = objects.diff(title, old, new)  # without the values of Secrets
        texts = [shown["before"], shown["after"]]
    else:
        texts = ["" if side is None else _yaml.text_of(side) for side in (old, new)]
    before, after = (text.split("\n")[:-1] for text in texts)
    return difflib.unified_diff(before, after, title, title, n=len(before) + len(after), lineterm="")


def _manifest(text: str, title: str) -> Object:
    value = _yaml.read_one(text, title, MANIFESTS) if text else None
    return dict(value or {}) if _is_manifest(value) else {}
