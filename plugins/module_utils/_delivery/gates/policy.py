# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the policy of an environment, ``inventories/<environment>/policy.yml``: the requirements for a promotion to it."""

from __future__ import annotations

import os
from collections import Counter
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import timedelta
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import limits
from ansible_collections.slipway.platform.plugins.module_utils._base.document import structure
from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import Document, parse, text_in
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import Problem, refuse
from ansible_collections.slipway.platform.plugins.module_utils._base.document.schema import Schema, mapping, named, text
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import canonical
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import approvals, rejected, signatures, tried, upstream, versions, vex
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.bypass import SHUT, Bypass
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.interface import Gate, Part, Setting
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.schema import DURATION, ENVIRONMENT, NAMES, choices
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.table import GATES
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.public import fingerprint
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.public import load as load_key

FILE_NAME = "policy.yml"
_HOW = "save the public key there; `./slipway ENVIRONMENT key NAME` or `cosign generate-key-pair` creates a pair"
_ONE_NAME = "give each person one name, so that nobody counts twice"
_LONGEST = timedelta(hours=24)

_KEY_NAME = r"^[A-Za-z0-9]([A-Za-z0-9._@+-]{0,98}[A-Za-z0-9])?$", "a name: letters, digits and . _ @ + -"
_KEY_FILE = text("the path of a public key (PEM), from the folder of the policy or from ~", minLength=1)
_HINTS = {
    "freeze": "write it as a window that denies: windows: {deny: [...]}",
    **dict.fromkeys(("stop", "bypass", "versions", "records"), "write it at the top, beside gates"),
}
# The schema and its messages list the keys in this order, and those of further gates after them.
_ORDER = "verified soak upstream windows approvals signatures attestations restored tried rejected"
_BELOW = dict.fromkeys(_ORDER.split()) | {gate.name: gate.schema for gate in GATES if not gate.top}
_TOP = {
    "environment": ENVIRONMENT,
    "from": ENVIRONMENT,
    "keys": {**named(_KEY_FILE, *_KEY_NAME, minProperties=1), "x-expected": "a map of names and paths of public keys"},
    "versions": None,  # holds the place for the gate's schema
    "gates": {**mapping(_BELOW), "x-unknown": _HINTS},
    "records": mapping({"by": NAMES}, ("by",)),
    "stop": None,
    "bypass": mapping({"from": NAMES, "longest": DURATION, "also": choices(SHUT)}, ("from",)),
    "rollback": mapping({"skip": choices([gate.name for gate in reversed(GATES) if gate.skippable])}, ("skip",)),
    **{gate.name: gate.schema for gate in GATES if gate.top},
}
POLICY: Schema = {
    "$schema": "https://json-schema.org/draft/2020-12/schema",
    "title": "policy.yml for Slipway: what a promotion to an environment needs",
    **mapping(_TOP, ("environment", "keys", "gates")),
}
"""The source of ``docs/policy.schema.json``."""


@dataclass(frozen=True)
class Policy:
    """``keys``: absolute paths of PEM files by name. ``digest``: ``sha256:<hex>`` of the content, the keys and the OpenVEX files.

    ``records``: the keys that are trusted to record deployments and promotions in this environment.
    ``parts``: the gates that apply, in order, with their settings.
    ``ledger_keys``: those whose lines in its ledger can be read. ``people``: those who approve or bypass.
    ``vague``: the places that need ``by``, and lack it.
    ``default_trial``: the setting of the gate ``tried`` if the policy has approvers and does not list that gate.
    """

    environment: str
    upstream_name: str
    keys: Mapping[str, str]
    digest: str
    records: frozenset[str]
    versions: versions.Versions
    rejected: rejected.Rejected
    upstream: upstream.Upstream
    bypass: Bypass
    rollback_skips: frozenset[str]
    parts: Mapping[Gate[Any], Any]
    warnings: tuple[str, ...] = ()
    ledger_keys: frozenset[str] = frozenset()
    people: frozenset[str] = frozenset()
    vague: tuple[str, ...] = ()
    default_trial: tried.Tried | None = None

    def with_backups(self) -> Policy:
        """Return the policy of an environment that has backups. Its approvers then see a trial of each migration."""
        if self.default_trial is None:
            return self
        parts = {**self.parts, tried.DEFINITION: self.default_trial}
        return replace(self, parts={gate: parts[gate] for gate in GATES if gate in parts})

    def part(self, kind: type[Part]) -> Part | None:
        """Return the setting of a gate, by its class; None if the policy has none."""
        return next((part for part in self.parts.values() if isinstance(part, kind)), None)

    @property
    def asks_for_promotions(self) -> bool:
        """Whether it has a condition that only a promotion checks. Each release checks rejections and signatures."""
        gates = [gate for gate in self.parts if not (gate.always or gate.top or gate is signatures.DEFINITION)]
        return bool(self.upstream_name or gates)

    def needs(self, facts: str) -> bool:
        """Tell whether a gate needs these facts, which are read only on demand."""
        return any(facts in gate.needs(part) for gate, part in self.parts.items())

    def recorders(self, environment: str) -> frozenset[str]:
        """Return the keys that are trusted to record deployments and promotions in an environment, in its ledger and in statements."""
        known = {self.environment: self.records, self.upstream_name: self.upstream.by}
        return known.get(environment, frozenset(self.keys))

    def ledger_signers(self, environment: str) -> frozenset[str]:
        """Return the keys with which a ledger opens. Without ``records``, people may have signed lines of this one."""
        own = self.ledger_keys if environment == self.environment else frozenset()
        return own | self.recorders(environment)


def load(path: Path, keys: bool = True) -> Policy:
    """Read a policy and, if asked, its keys and OpenVEX files. Raise ``InvalidInput`` with all problems at once, each with line and column."""
    document = _checked(path)
    paths, prints = _keys(document, path.parent) if keys else ({}, {})
    policy = _policy(document, paths, prints, _vex(document, path.parent) if keys else {})
    return replace(policy, warnings=tuple(str(each) for each in document.warnings))


def with_readable_keys(path: Path) -> Policy:
    """Read a policy with only the keys that can be read and have one owner. The others vouch for nothing."""
    document = _checked(path)
    paths = {name: _place(path.parent, file) for name, file in document.data["keys"].items()}
    prints: dict[str, str] = {}
    for name, place in paths.items():
        with suppress(InvalidInput):
            prints[name] = fingerprint(load_key(place))
    owners = Counter(prints.values())
    usable = {name: found for name, found in prints.items() if owners[found] == 1}
    return _policy(document, {name: str(paths[name]) for name in usable}, usable, {})


def missing_keys(path: Path) -> list[str]:
    """Return the names of the keys whose files do not exist. Raise ``InvalidInput`` if the policy can't be read."""
    files = _checked(path).data["keys"]
    return [name for name, file in files.items() if not _place(path.parent, file).exists()]


def _checked(path: Path) -> Document:
    text = text_in(path, limits.POLICY, f"every environment that receives promotions needs a {FILE_NAME}")
    document, problems = (None, [text]) if isinstance(text, Problem) else check_text(text, str(path))
    if document is None or problems:
        raise refuse(problems)
    return document


def check_text(text: str, file: str) -> tuple[Document | None, list[Problem]]:
    """Return the document and its problems without reading the keys. Values are checked only if the document matches the schema."""
    document, problems = parse(text, file, "environment: prod", limits.POLICY)
    if document is None:
        return None, problems
    document = structure.settled(document, POLICY)
    problems += structure.check(document, POLICY)
    if not problems:
        problems += _problems(Setting(document, frozenset(document.data["keys"])))
    return document, sorted(set(problems))


def _problems(root: Setting) -> Iterator[Problem]:
    """Yield the mistakes that the schema can't describe."""
    yield from _unknown_names(root, POLICY)
    owners: dict[str, str] = {}
    for name, file in root.get("keys").items():
        if owners.setdefault(file, name) != name:
            yield root.at("keys", name).wrong_value(f"is already the key of {owners[file]}", _ONE_NAME)
    if root.get("from") == root.get("environment"):
        yield root.at("from").wrong_value("is the environment itself")
    for gate in GATES:
        if gate.setting(root).given:
            yield from gate.check(gate.setting(root))


def _unknown_names(setting: Setting, schema: Schema) -> Iterator[Problem]:
    """Verify that every name has a key, wherever the schema takes names of keys."""
    for key, inner in schema.get("properties", {}).items():
        yield from _unknown_names(setting.at(key), inner)
    for entry in setting.entries() if "items" in schema else ():
        yield from _unknown_names(entry, schema["items"])
        if schema == NAMES and entry.value not in setting.keys:
            yield entry.wrong_value(f"`{entry.value}` has no key", did_you_mean(entry.value, setting.keys))


def _keys(document: Document, folder: Path) -> tuple[dict[str, str], dict[str, str]]:
    """Return path and fingerprint of each key. Two names must not share a key, because one person would count as two."""
    paths: dict[str, str] = {}
    prints: dict[str, str] = {}
    problems = []
    for name, file in document.data["keys"].items():
        path = _place(folder, file)
        try:
            found = fingerprint(load_key(path))
        except InvalidInput as error:
            problems.append(document.at_value(("keys", name), error.message, "" if path.exists() else _HOW))
            continue
        if found in prints.values():
            other = next(key for key, value in prints.items() if value == found)
            problems.append(document.at_value(("keys", name), f"is the same key as that of {other}", _ONE_NAME))
        paths[name], prints[name] = str(path), found
    if problems:
        raise refuse(problems)
    return paths, prints


def _vex(document: Document, folder: Path) -> dict[str, Any]:
    """Return the content of each OpenVEX file, by its path in the policy."""
    found, problems = {}, []
    for index, entry in enumerate(document.data["gates"].get("attestations", [])):
        for number, file in enumerate(entry.get("vex", [])):
            path, at = _place(folder, file), ("gates", "attestations", index, "vex", number)
            try:
                found[file] = limits.read_json_file(path, limits.VEX)
                vex.read(found[file])
            except OSError as error:
                problems.append(document.at_value(at, f"{path} cannot be read: {error.strerror}"))
            except InvalidInput as error:
                problems.append(document.at_value(at, f"{path}: {error.message.removeprefix(f'{path} ')}"))
    if problems:
        raise refuse(problems)
    return found


def _place(folder: Path, file: str) -> Path:
    """Return the absolute path of a file. If its folder is a link, ``..`` is the folder with the link, or else the one that the link leads to."""
    path = folder / os.path.expanduser(file)  # noqa: PTH111 (that of Path raises an error for an unknown user)
    beside = Path(os.path.normpath(path.absolute()))
    return beside if beside.exists() else Path(os.path.realpath(path))


def _digest(data: Any, prints: Mapping[str, str]) -> str:
    """Return the digest of a policy. Comments, order and spelling of the YAML do not change it; the content of keys does, and their path does not."""
    return str(Digest.of(canonical({**data, "keys": prints})))


def _policy(document: Document, keys: dict[str, str], prints: dict[str, str], files: Mapping[str, Any]) -> Policy:
    data, root = document.data, Setting(document, frozenset(keys), files)
    parts = {gate: gate.read(gate.setting(root)) for gate in GATES if gate.always or gate.setting(root).given}
    bypass = root.at("bypass")
    people, also = frozenset(bypass.get("from", ())), frozenset(bypass.get("also", ()))
    lacks_trial = approvals.DEFINITION in parts and tried.DEFINITION not in parts
    return Policy(
        environment=data["environment"],
        upstream_name=data.get("from", ""),
        keys=keys,
        digest=_digest({**data, "vex": files} if files else data, prints),
        records=root.at("records").signers(),
        versions=parts[versions.DEFINITION],
        rejected=parts[rejected.DEFINITION],
        upstream=parts[upstream.DEFINITION],
        bypass=Bypass(people, bypass.period("longest", _LONGEST), also),
        rollback_skips=frozenset(root.at("rollback").get("skip", ())),
        parts=parts,
        ledger_keys=frozenset(root.at("records").get("by", keys)),
        people=root.people,
        vague=tuple(_vague(root)),
        default_trial=tried.DEFINITION.read(tried.DEFINITION.setting(root)) if lacks_trial else None,
    )


def _vague(root: Setting) -> Iterator[str]:
    """Yield the settings whose signers must be named, because any further key could be that of a person, too."""
    if not root.people or len(root.get("keys").keys() - root.people) == 1:
        return
    gates = root.at("gates")
    listed = [gates.at(name) for name in ("verified", "signatures") if gates.at(name).given]
    listed += [*gates.entries("attestations"), root.at("records")]
    if root.get("from") and not gates.at("verified").given:
        listed.append(gates.at("upstream"))
    for setting in listed:
        if not setting.at("by").given:
            yield "".join(f"[{step}]" if isinstance(step, int) else f".{step}" for step in setting.path).lstrip(".")
