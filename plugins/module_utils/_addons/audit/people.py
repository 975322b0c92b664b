# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Answers of people, in a folder: ``answers.yml`` has the trusted keys and the waivers, and ``<item>.json`` is a signed statement."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, datetime, timedelta
from fnmatch import fnmatchcase
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import HOLDS, WORST_FIRST, Answer, Fact, State, unknown
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.items import BY_KEY, ITEMS
from ansible_collections.slipway.platform.plugins.module_utils._base import limits
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.document import structure
from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import Document, parse, text_in
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import Problem, refuse
from ansible_collections.slipway.platform.plugins.module_utils._base.document.schema import mapping, text
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.schema import DATE, ENVIRONMENT, NAME, REASON
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import dsse, public, statement

FILE = "answers.yml"
MOST_DAYS = 366
TYPE = "https://slipway.platform/audit/attested/v1"
_SKEW = timedelta(minutes=5)
_OBJECTS = {"type": "array", "items": text(minLength=1), "minItems": 1, "x-expected": "a list of objects, such as [Deployment shop/legacy]"}
_KEY = text("the path of a public key (PEM)", minLength=1)
_WAIVER = mapping(
    {"item": {"enum": [item.key for item in ITEMS]}, "objects": _OBJECTS, "owner": NAME, "reason": REASON, "expires": DATE},
    ("item", "owner", "reason", "expires"),
)
_SCHEMA = mapping(
    {
        "environment": ENVIRONMENT,
        # A section is null once its last entry has been removed.
        "keys": {"type": ["object", "null"], "additionalProperties": _KEY, "x-expected": "a map of names and paths"},
        "waivers": {"type": ["array", "null"], "items": _WAIVER, "x-expected": "a list of waivers"},
    },
    ("environment",),
)


@dataclass(frozen=True)
class Waiver:
    """``objects``: shell patterns for the subjects of facts. ``expires``: its last day, in UTC."""

    item: str
    objects: tuple[str, ...]
    owner: str
    reason: str
    expires: date

    def covers(self, fact: Fact) -> bool:
        return fact.state in (State.FAILED, State.UNKNOWN) and any(fnmatchcase(fact.subject, pattern) for pattern in self.objects)


@dataclass(frozen=True)
class People:
    """``environment``: the name that statements must be about, so that one about stage does not count for prod."""

    folder: Path | None = None
    environment: str = ""
    trust: dsse.Trust = field(default_factory=lambda: dsse.Trust({}))
    waivers: tuple[Waiver, ...] = ()


def main_key(key: str) -> str:
    """Return the key under which an item of both lists is answered."""
    return BY_KEY[key].same_as or key


def read(folder: Path, environment: str, today: date) -> People:
    """Read ``answers.yml``. ``environment``: the name that it must have, if any. Raise ``InvalidInput`` with all problems."""
    path = folder / FILE
    found = text_in(path, limits.ANSWERS, "create it with the lines `environment: NAME` and `keys: {YOUR-NAME: PATH OF YOUR PUBLIC KEY}`")
    document, problems = (None, [found]) if isinstance(found, Problem) else parse(found, str(path), "environment: prod", limits.ANSWERS)
    if document is not None:
        document = structure.settled(document, _SCHEMA)
        problems += structure.check(document, _SCHEMA)
    if document is None or problems:
        raise refuse(problems)
    if environment not in ("", document.data["environment"]):
        problems.append(document.at_value(("environment",), f"is not {environment}, the environment of this run", "give each environment its own folder"))
    keys, waivers = dict(_keys(document, folder, problems)), tuple(_waivers(document, today, problems))
    if problems:
        raise refuse(problems)
    return People(folder, document.data["environment"], dsse.Trust(keys), waivers)


def _keys(document: Document, folder: Path, problems: list[Problem]) -> Iterator[tuple[str, public.PublicKey]]:
    for name, file in (document.data.get("keys") or {}).items():
        try:
            yield name, public.load(folder / Path(file).expanduser())
        except InvalidInput as error:
            problems.append(document.at_value(("keys", name), error.message))


def _waivers(document: Document, today: date, problems: list[Problem]) -> Iterator[Waiver]:
    latest = today + timedelta(days=MOST_DAYS)
    for index, one in enumerate(document.data.get("waivers") or []):
        try:
            expires = date.fromisoformat(one["expires"])
        except ValueError:
            problems.append(document.at_value(("waivers", index, "expires"), "is no day of the calendar"))
            continue
        if expires > latest:
            problems.append(document.at_value(("waivers", index, "expires"), "is more than a year away", f"write {latest} or an earlier day"))
        yield Waiver(main_key(one["item"]), tuple(one.get("objects", ["*"])), one["owner"], one["reason"], expires)


def signed(people: People, key: str, said: str, signer: dsse.Signer, now: datetime, days: int) -> bytes:
    """Return the envelope of a statement."""
    predicate = {"item": key, "text": said, "time": stamp(now), "expires": stamp(now + timedelta(days=days))}
    payload = statement.encode(statement.Statement(TYPE, (statement.Subject(people.environment, Digest.of(people.environment.encode())),), predicate))
    return dsse.envelope(statement.PAYLOAD_TYPE, payload, signer) + b"\n"


def stated(people: People, key: str, now: datetime) -> Fact | None:
    """Return the statement about an item as a fact, which is unknown if it does not count. Return None if there is none."""
    path = people.folder / f"{key}.json" if people.folder else None
    if path is None or not path.exists():
        return None
    try:
        return opened(people, key, limits.read_file(path, limits.STATEMENT), now)
    except (OSError, InvalidInput):
        return opened(people, key, b"", now)


def opened(people: People, key: str, envelope: bytes, now: datetime) -> Fact:
    subject = f"attestation {key}.json"
    fix = f"sign it again: ansible-playbook slipway.platform.attest -i ENVIRONMENT -e about={key}"
    try:
        verified = dsse.open_envelope(envelope, people.trust)
        found = statement.decode(verified.payload, verified.payload_type)
        if found.predicate_type != TYPE or found.predicate["item"] != key or not found.is_about(Digest.of(people.environment.encode())):
            return unknown(subject, f"is not about {key} in {people.environment}", fix)
        at, expires = (datetime.fromisoformat(found.predicate[name]) for name in ("time", "expires"))
        if at > now + _SKEW or expires - at > timedelta(days=MOST_DAYS):
            return unknown(subject, "is dated in the future, or is valid for more than a year", fix)
        if now >= expires:
            return unknown(subject, f"was signed by {verified.signer}, and expired on {expires:%Y-%m-%d}", fix, at)
        said = f"{verified.signer} states, until {expires:%Y-%m-%d}: {found.predicate['text']}"
        coverage = Coverage.of(f"the signature and the dates of {key}.json", without=["whether the attestation is true"])
        return Fact(State.ATTESTED, subject, said, at=at, coverage=coverage)
    except SlipwayError as error:
        return unknown(subject, f"does not count: {error.message}", fix)
    except (KeyError, TypeError, ValueError):
        return unknown(subject, "lacks its item, its text or its times", fix)


def attested(answer: Answer, fact: Fact | None) -> Answer:
    """A statement answers what the cluster can't. It never outweighs a fault."""
    if fact is None:
        return answer
    if answer.state is State.UNKNOWN:
        return replace(answer, state=fact.state, facts=(fact, *answer.facts), at=fact.at or answer.at)
    return replace(answer, facts=(*answer.facts, fact)) if fact.state is State.ATTESTED else answer


def waived(answer: Answer, waivers: Sequence[Waiver], today: date) -> tuple[Answer, list[str]]:
    """Return the answer with its waivers applied, and a warning for each waiver that has ended or covers nothing."""
    own = [one for one in waivers if one.item == answer.item.key]
    open_facts = () if answer.state in HOLDS else answer.facts
    warnings = [f"the waiver of {one.owner} for {one.item} ended on {one.expires}: fix the item, or renew the waiver" for one in own if one.expires < today]
    valid = [one for one in own if one.expires >= today]
    warnings += [
        f"the waiver of {one.owner} for {one.item} covers nothing: remove it, or correct its objects" for one in valid if not any(map(one.covers, open_facts))
    ]
    if not valid or not open_facts:
        return answer, warnings

    def judged(fact: Fact) -> Fact:
        one = next((one for one in valid if one.covers(fact)), None)
        return replace(fact, state=State.WAIVED, text=f"{fact.text}; waived by {one.owner} until {one.expires}: {one.reason}") if one else fact

    facts = sorted(map(judged, open_facts), key=lambda fact: WORST_FIRST.index(fact.state))
    return replace(answer, state=facts[0].state, facts=tuple(facts)), warnings
