# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Statements about artifacts: in-toto Attestation Framework, Statement v1.

{"_type": ..., "subject": [{"name": ..., "digest": {"sha256": <hex>}}], "predicateType": <URI>, "predicate": {...}}
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import STATEMENT, read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest

PAYLOAD_TYPE = "application/vnd.in-toto+json"
TYPE = "https://in-toto.io/Statement/v1"
# The predicate type of image signatures by cosign 3. It says "signed" and nothing more.
IMAGE_SIGNATURE = "https://sigstore.dev/cosign/sign/v1"
# cosign attest still writes version 0.1, which has the same fields.
_TYPES = (TYPE, "https://in-toto.io/Statement/v0.1")


@dataclass(frozen=True)
class Subject:
    """An artifact that a statement is about. The digest identifies it; the name (a repository) is for readers."""

    name: str
    digest: Digest


@dataclass(frozen=True)
class Statement:
    """A predicate about some subjects. ``predicate_type`` is a URI."""

    predicate_type: str
    subjects: tuple[Subject, ...]
    predicate: Mapping[str, Any]

    def is_about(self, digest: Digest) -> bool:
        return any(subject.digest == digest for subject in self.subjects)


def encode(statement: Statement) -> bytes:
    """Return canonical JSON: equal statements give equal bytes."""
    value = {
        "_type": TYPE,
        "subject": [_subject(subject) for subject in statement.subjects],
        "predicateType": statement.predicate_type,
        "predicate": dict(statement.predicate),
    }
    return json.dumps(value, sort_keys=True, separators=(",", ":"), ensure_ascii=False, allow_nan=False).encode()


def decode(payload: bytes, payload_type: str = PAYLOAD_TYPE) -> Statement:
    """Parse the payload of an envelope. Raise ``InvalidInput``."""
    if payload_type != PAYLOAD_TYPE:
        raise InvalidInput(f"the payload has the type {payload_type!r} and is not a statement ({PAYLOAD_TYPE})")
    value = read_json(payload, "the statement", STATEMENT)
    if not isinstance(value, dict) or value.get("_type") not in _TYPES:
        raise InvalidInput(f"this is not an in-toto statement: its _type is not {TYPE}")
    kind, predicate, listed = value.get("predicateType"), value.get("predicate") or {}, value.get("subject")
    if not isinstance(kind, str) or not kind or not isinstance(predicate, dict) or not isinstance(listed, list):
        raise InvalidInput("the statement needs a predicateType, an object as predicate and a list as subject")
    subjects = tuple(subject for entry in listed for subject in _subjects(entry))
    if not subjects:
        raise InvalidInput("the statement has no subject with a sha256 or sha512 digest")
    return Statement(kind, subjects, predicate)


def claimed_type(payload: bytes) -> str:
    """Return the predicate type that an unverified payload claims, or "" if it is no statement. Use it for sorting only."""
    try:
        value = read_json(payload, "the statement", STATEMENT)
    except InvalidInput:
        return ""
    return str(value.get("predicateType") or "") if isinstance(value, dict) else ""


def _subject(subject: Subject) -> dict[str, Any]:
    digest = {"digest": {subject.digest.algorithm: subject.digest.hex}}
    return {"name": subject.name, **digest} if subject.name else digest


def _subjects(entry: Any) -> Iterator[Subject]:
    """Return a subject for each digest that can identify an image. A subject may have others as well (gitCommit)."""
    if not isinstance(entry, dict) or not isinstance(entry.get("digest"), dict):
        raise InvalidInput("a subject of the statement has no digest")
    for algorithm in ("sha256", "sha512"):
        if algorithm in entry["digest"]:
            yield Subject(str(entry.get("name") or ""), Digest.parse(f"{algorithm}:{entry['digest'][algorithm]}"))
