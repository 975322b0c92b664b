# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Attestations about images: the predicates of our own types, and the facts that follow from them.

A statement is an in-toto Statement v1 whose predicate type is ``https://slipway.platform/attestations/<type>/v1``. Only signed content counts: a fact
applies to the digests in the signed subjects, wherever the statement was found, and comes from the owner of the key, whatever the statement claims.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime
from typing import TYPE_CHECKING, Any

from ansible_collections.slipway.platform.plugins.module_utils._base import stored, timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.names import STATEMENT
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import nights, vex
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import LONG_AGO

if TYPE_CHECKING:
    from ansible_collections.slipway.platform.plugins.module_utils._images.signing.attached import Signed

_PREFIX = STATEMENT
FORMAT = stored.Format("signed statement")

# Fields of each type besides ``time`` and ``by``, with the kind of their value. A question mark means optional.
FIELDS: Mapping[str, Mapping[str, str]] = {
    "built": {"revision": "text", "source": "text", "builder": "text"},
    "tested": {"suite": "text", "passed": "flag"},
    "deployed": {"environment": "text", "release": "text", "after_gap": "flag?", "earlier": "moments?"},
    "verified": {
        "environment": "text",
        "passed": "flag",
        "evidence": "text?",
        "description": "text?",
        "versions": "texts?",
        "examined": "texts?",
        "unexamined": "texts?",
        "requests": "objects?",
        "ca": "text?",
        "answers": "objects?",
        "schema": "object?",
    },
    "running": {"environment": "text", "order": "number", "release": "text", "since": "moment?", "description": "text?"},
    "slept": {"environment": "text", "since": "moment", "until": "moment?", "earlier": "nights?"},
    "approved": {"environment": "text", "plan": "text", "expires": "moment", "accepts": "texts?"},
    "rejected": {"reason": "text", "environment": "text?"},
    "lifted": {"reason": "text", "rejections": "texts", "key": "text?"},
    "bypassed": {"environment": "text", "gates": "texts", "reason": "text", "expires": "moment"},
    "scanned": {
        "scanner": "text",
        "findings": "findings",
        "database": "moment?",
        "sbom": "text?",
        "unknown": "text?",
        "sample": "flag?",
        "examined": "texts?",
        "unexamined": "texts?",
        "programs": "object?",
        "earlier": "sightings?",
    },
    "promoted": {
        "environment": "text",
        "from": "text?",
        "plan": "text",
        "gates": "objects",
        "approvals": "objects",
        "before": "object",
        "after": "object",
        "place": "object?",
    },
    "restored": {
        "environment": "text",
        "passed": "flag",
        "order": "number",
        "history": "text?",
        "key": "text?",
        "rpo_seconds": "number?",
        "files_rpo_seconds": "number?",
        "rto_seconds": "number?",
        "parts": "objects",
        "images": "object?",
        "problems": "texts?",
        "not_examined": "texts?",
    },
    "tried": {"environment": "text", "plan": "text", "passed": "flag", "order": "number", "services": "objects"},
}
RECORDS = ("promoted", "restored", "tried", "running", "lifted")
"""Types that only the run which did the work can state."""
_FINDING = ("id", "severity", "package", "fixed")
_MORE_OF_A_FINDING: Mapping[str, tuple[type, ...]] = {"version": (str,), "purl": (str,), "aliases": (list, tuple), "exploited": (bool,), "epss": (int, float)}
# Attestations of other tools that a policy can require, by the beginning of their predicate type.
_FOREIGN = {
    "https://spdx.dev/Document": "sbom",
    "https://cyclonedx.org/bom": "sbom",
    "https://slsa.dev/provenance/": "provenance",
}
# Where those have their time: SLSA 1 and 0.2, scans by cosign and in-toto, cosign's custom predicate, OpenVEX.
_FOREIGN_TIMES = ("runDetails.metadata.finishedOn", "metadata.buildFinishedOn", "metadata.scanFinishedOn", "Timestamp", "timestamp")


@dataclass(frozen=True)
class Fact:
    """Signed statement of a trusted key about a digest. ``by``: the name that the policy gives to the key; ``reference``: the statement's address."""

    type: str
    digest: str
    environment: str
    time: datetime
    by: str
    predicate: Mapping[str, Any]
    reference: str


def predicate_type(name: str) -> str:
    return f"{_PREFIX}{name}/v{FORMAT.version}"


def predicate(name: str, fields: Mapping[str, Any], by: str, time: datetime) -> dict[str, Any]:
    """Create the predicate of a statement. Raise ``InvalidInput`` that names a missing, unknown or invalid field."""
    known = FIELDS.get(name)
    if known is None:
        raise InvalidInput(f"{name!r} is not a type of attestation: choose one of {', '.join(FIELDS)}")
    unknown = sorted(set(fields) - set(known))
    if unknown:
        raise InvalidInput(f"an attestation {name!r} has no field {unknown[0]!r}; it has {', '.join(known)}")
    value = {field: content for field, content in fields.items() if content is not None}
    check(name, value)
    for field, kind in known.items():
        if kind == "text" and not value[field].strip():
            raise InvalidInput(f"{field!r} of an attestation {name!r} is blank, so it would not count")
        if kind == "moment":
            value[field] = stamp(timestamps.parse(value[field]))
    return {**value, "by": by, "time": stamp(time)}


def facts(signed: Iterable[Signed]) -> tuple[Fact, ...]:
    """Return the facts from signed statements, oldest first. Statements with a problem are left out (see ``problems``).

    Raise ``Conflict`` if a newer release made one of them, because it could be a rejection.
    """
    found = [fact for one in signed for fact in _read(one) if isinstance(fact, Fact)]
    return tuple(sorted(found, key=lambda fact: (fact.time, fact.reference)))


def problems(signed: Iterable[Signed]) -> tuple[str, ...]:
    """Return the reasons why some statements do not count."""
    return tuple(text for one in signed for text in _read(one) if isinstance(text, str))


def type_of(uri: str) -> str:
    """Return our name of a predicate type, or the type itself if there is none. Raise ``Conflict`` for one of our types that only a newer release knows."""
    name, _, version = uri.removeprefix(_PREFIX).partition("/v")
    if uri.startswith(_PREFIX) and version:
        FORMAT.open(name, version, uri)
        return name
    return next((name for start, name in _FOREIGN.items() if uri.startswith(start)), uri)


def _read(signed: Signed) -> Iterator[Fact | str]:
    where = str(signed.reference)
    if signed.problem or signed.statement is None:
        yield f"{where}: {signed.problem or 'no statement'}"
        return
    statement, name = signed.statement, type_of(signed.statement.predicate_type)
    try:
        time = _moment(name, statement.predicate, signed.signer)
    except InvalidInput as error:
        yield f"{where}: {error.message}"
        return
    if name.startswith(vex.TYPE):
        try:
            vex.read(statement.predicate, where)
        except InvalidInput as error:
            yield f"{where} excuses no finding: {error.message}"
    environment = str(statement.predicate.get("environment") or "") if name in FIELDS else ""
    for subject in statement.subjects:
        yield Fact(name, str(subject.digest), environment, time, signed.signer, statement.predicate, where)


def _moment(name: str, value: Mapping[str, Any], signer: str) -> datetime:
    if name not in FIELDS:
        return _foreign_moment(value)
    if value.get("by") != signer and name != "rejected":  # a new name for a key must not let an image in again
        raise InvalidInput(f"it claims to be by {value.get('by')!r}, but is signed by {signer!r}, so it does not count")
    check(name, {field: content for field, content in value.items() if field not in ("by", "time")})
    return timestamps.parse(value.get("time"))


def _foreign_moment(value: Mapping[str, Any]) -> datetime:
    for path in _FOREIGN_TIMES:
        found: Any = value
        for step in path.split("."):
            found = found.get(step) if isinstance(found, Mapping) else None
        with suppress(InvalidInput, OverflowError):
            return max(timestamps.parse(found), LONG_AGO)  # Go writes the year 1 for a time that is not set
    return LONG_AGO


def check(name: str, value: Mapping[str, Any]) -> None:
    """Raise ``InvalidInput`` for fields of a wrong kind. Unknown fields are allowed, because a later version may have more."""
    for field, kind in FIELDS[name].items():
        content = value.get(field)
        if content is None:
            if not kind.endswith("?"):
                raise InvalidInput(f"an attestation {name!r} needs {field!r}")
            continue
        _check_kind(f"{field!r} of an attestation {name!r}", kind.rstrip("?"), content)


def _check_kind(what: str, kind: str, value: Any) -> None:
    right = {
        "text": lambda: isinstance(value, str) and bool(value),
        "flag": lambda: isinstance(value, bool),
        "number": lambda: isinstance(value, int | float) and not isinstance(value, bool) and 0 <= value < 1e12,
        "texts": lambda: _is_list(value) and bool(value) and all(isinstance(one, str) and one for one in value),
        "object": lambda: isinstance(value, Mapping),
        "objects": lambda: _is_list(value) and all(isinstance(one, Mapping) for one in value),
        "moments": lambda: _is_list(value) and all(timestamps.parse(one, what) for one in value),
        "nights": lambda: _is_list(value) and all(map(_is_night, value)),
        "sightings": lambda: _is_list(value) and all(map(_is_sighting, value)),
        "findings": lambda: _is_list(value) and all(map(_is_finding, value)),
    }
    shapes = {
        "text": "a non-empty text",
        "flag": "true or false",
        "number": "a number from 0",
        "texts": "a non-empty list of texts",
        "object": "a dictionary",
        "objects": "a list of dictionaries",
        "moments": "a list of times",
        "nights": "a list of dictionaries with since, and optionally until",
        "sightings": "a list of dictionaries with id and package, and optionally fix_seen",
        "findings": f"a list of dictionaries with {', '.join(_FINDING)}, and optionally {', '.join(_MORE_OF_A_FINDING)}",
    }
    if kind == "moment":
        timestamps.parse(value, what)
    elif not right[kind]():
        raise InvalidInput(f"{what} must be {shapes[kind]}, but is {value!r}")


def _is_night(value: Any) -> bool:
    """Raise ``InvalidInput`` for a time that can't be read."""
    return isinstance(value, Mapping) and "since" in value and bool(nights.told([{**value, "earlier": ()}]))


def _is_sighting(value: Any) -> bool:
    """Raise ``InvalidInput`` for a time that can't be read."""
    if not isinstance(value, Mapping) or not all(isinstance(value.get(name), str) for name in ("id", "package")):
        return False
    return not value.get("fix_seen") or bool(timestamps.parse(value["fix_seen"], "'fix_seen'"))


def _is_finding(value: Any) -> bool:
    if not isinstance(value, Mapping) or not set(_FINDING) <= set(value):
        return False
    return all(isinstance(content, _MORE_OF_A_FINDING.get(field, ())) for field, content in value.items() if field not in _FINDING)


def _is_list(value: Any) -> bool:
    return isinstance(value, Sequence) and not isinstance(value, str)
