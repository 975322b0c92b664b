# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the policy of an environment, ``inventories/<environment>/policy.yml``: the requirements for a promotion to it."""

from __future__ import annotations

import os
from collections.abc import Mapping
from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from types import MappingProxyType
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import limits
from ansible_collections.slipway.platform.plugins.module_utils._base.document import structure
from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import Document, parse, text_in
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import Problem, refuse
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.schedule.zones import zone
from ansible_collections.slipway.platform.plugins.module_utils._base.versions.tags import KINDS
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import canonical
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import findings, meaning, scans, vex
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.approvals import Approvals
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.attestations import Attestations, Required
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.bypass import Bypass
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.rejected import Entry, Rejected
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.restored import MAX_AGE, MEASURES, Restored
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.schema import POLICY
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.signatures import Signatures
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.soak import Soak
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.stop import Stop
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.upstream import Upstream
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.verified import Verified
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.versions import Versions
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.windows import Windows
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.public import fingerprint
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.public import load as load_key

FILE_NAME = "policy.yml"
_HOW = "save the public key there; `./slipway ENVIRONMENT key NAME` or `cosign generate-key-pair` creates a pair"
_VALID = timedelta(days=7)
_LONGEST = timedelta(hours=24)


@dataclass(frozen=True)
class Policy:
    """``keys``: absolute paths of PEM files by name. ``digest``: ``sha256:<hex>`` of the content, the keys and the OpenVEX files.

    ``records``: the keys that are trusted to record deployments and promotions in this environment. Gates that are None do not apply.
    """

    environment: str
    upstream_name: str
    keys: Mapping[str, str]
    digest: str
    records: frozenset[str]
    versions: Versions
    rejected: Rejected
    upstream: Upstream
    stop: Stop | None
    bypass: Bypass
    rollback_skips: frozenset[str]
    verified: Verified | None
    soak: Soak | None
    windows: Windows | None
    approvals: Approvals | None
    signatures: Signatures | None
    attestations: Attestations | None
    restored: Restored | None = None
    warnings: tuple[str, ...] = ()

    def recorders(self, environment: str) -> frozenset[str]:
        """Return the keys that are trusted to record deployments and promotions in an environment, in its ledger and in statements."""
        known = {self.environment: self.records, self.upstream_name: self.upstream.by}
        return known.get(environment, frozenset(self.keys))


def load(path: Path, keys: bool = True) -> Policy:
    """Read a policy and, if asked, its keys and OpenVEX files. Raise ``InvalidInput`` with all problems at once, each with line and column."""
    text = text_in(path, limits.POLICY, f"every environment that receives promotions needs a {FILE_NAME}")
    document, problems = (None, [text]) if isinstance(text, Problem) else check_text(text, str(path))
    if document is None or problems:
        raise refuse(problems)
    policy = _policy(document.data, *_keys(document, path.parent), _vex(document, path.parent)) if keys else _policy(document.data, {}, {})
    return replace(policy, warnings=tuple(str(each) for each in document.warnings))


def check_text(text: str, file: str) -> tuple[Document | None, list[Problem]]:
    """Return the document and its problems without reading the keys. Values are checked only if the document matches the schema."""
    document, problems = parse(text, file, "environment: prod", limits.POLICY)
    if document is None:
        return None, problems
    document = structure.settled(document, POLICY)
    problems += structure.check(document, POLICY)
    if not problems:
        problems += meaning.problems(document)
    return document, sorted(set(problems))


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
            problems.append(document.at_value(("keys", name), f"is the same key as that of {other}", "give each person one name, so that nobody counts twice"))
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
                found[file] = limits.read_json_file(path, limits.STATEMENT)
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


def _policy(data: Any, keys: dict[str, str], prints: dict[str, str], files: Mapping[str, Any] = MappingProxyType({})) -> Policy:
    gates, upstream, everybody = data["gates"], data.get("from", ""), frozenset(keys)
    lifters = frozenset(data.get("bypass", {}).get("from", ()))
    rejected = Rejected(tuple(Entry(entry["digest"], entry["reason"], entry["by"]) for entry in gates.get("rejected", [])), lifters)
    verified = Verified(upstream, _by(gates.get("verified", {}), everybody), _age(gates.get("verified", {})))
    asked = verified if "verified" in gates else None
    soak = Soak(meaning.duration(gates["soak"]), verified) if "soak" in gates else None
    accept = tuple(kind for kind in KINDS if kind in data.get("versions", {}).get("accept", KINDS))
    bypass = data.get("bypass", {})
    return Policy(
        environment=data["environment"],
        upstream_name=upstream,
        keys=keys,
        digest=_digest({**data, "vex": files} if files else data, prints),
        records=_by(data.get("records", {}), everybody),
        versions=Versions(meaning.scheme(data.get("versions", {})), accept, rejected, asked, soak),
        rejected=rejected,
        upstream=Upstream(upstream, _by(gates.get("upstream", {}), everybody)),
        stop=_stop(data.get("stop")),
        bypass=Bypass(lifters, _length(bypass, "longest", _LONGEST), frozenset(bypass.get("also", ()))),
        rollback_skips=frozenset(data.get("rollback", {}).get("skip", ())),
        verified=asked,
        soak=soak,
        windows=_windows(gates.get("windows")),
        approvals=_approvals(gates.get("approvals")),
        signatures=Signatures(_by(gates["signatures"], everybody), gates["signatures"].get("quorum", 1)) if "signatures" in gates else None,
        attestations=Attestations(tuple(_required(entry, everybody, files) for entry in gates["attestations"])) if "attestations" in gates else None,
        restored=_restored(gates["restored"], _by(data.get("records", {}), everybody)) if "restored" in gates else None,
    )


def _by(data: Mapping[str, Any], everybody: frozenset[str]) -> frozenset[str]:
    return frozenset(data.get("by", everybody))


def _age(data: Mapping[str, Any]) -> timedelta | None:
    return meaning.duration(data["max_age"]) if "max_age" in data else None


def _length(data: Mapping[str, Any], key: str, default: timedelta) -> timedelta:
    return meaning.duration(data[key]) if key in data else default


def _stop(data: Mapping[str, Any] | None) -> Stop | None:
    return Stop(data["reason"], data["by"], datetime.fromisoformat(data["since"]).astimezone(UTC)) if data else None


def _windows(data: Mapping[str, Any] | None) -> Windows | None:
    if data is None:
        return None
    name = data.get("zone", meaning.UTC_NAME)
    allow, deny = (tuple(meaning.window(entry, name) for entry in data.get(kind, [])) for kind in ("allow", "deny"))
    return Windows(zone(name), allow, deny)


def _approvals(data: Mapping[str, Any] | None) -> Approvals | None:
    return Approvals(data["quorum"], frozenset(data["from"]), _length(data, "valid", _VALID)) if data else None


def _restored(data: Mapping[str, Any], recorders: frozenset[str]) -> Restored:
    return Restored(_by(data, recorders), _length(data, "max_age", MAX_AGE), {key: meaning.duration(data[key]) for key in MEASURES if key in data})


def _required(data: Mapping[str, Any], everybody: frozenset[str], files: Mapping[str, Any]) -> Required:
    series = data.get("suite") or data.get("scanner") or ""
    rule = _rule(data, files) if data["type"] in findings.TYPES else None
    return Required(data["type"], _by(data, everybody), _age(data), series, rule, data.get("sample", False))


def _rule(data: Mapping[str, Any], files: Mapping[str, Any]) -> scans.Rule:
    listed = data.get("exceptions", [])
    exceptions = tuple(scans.Exemption(one["id"], one["owner"], one["reason"], meaning.end_of(one["expires"]), one.get("package", "")) for one in listed)
    claims = tuple(claim for file in data.get("vex", []) if file in files for claim in vex.read(files[file]))
    return scans.Rule(data.get("severity", ""), _length(data, "grace", scans.GRACE), exceptions, claims)
