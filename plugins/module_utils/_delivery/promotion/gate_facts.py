# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collect the facts about a service for the gates, from registries, ledgers and clusters. Unreadable facts are unknown, never absent."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotFound, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.versions import tags as tag_names
from ansible_collections.slipway.platform.plugins.module_utils._base.versions.tags import Scheme
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Registry
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import findings, model
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.attestations import Attestations
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.evaluate import digests_needed
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import FACTS, RELEASES, SIGNATURES, TAGS, Candidate, Facts, Release, Stay
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.policy import Policy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations, environments, repeats, soak_times
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.attestations import Fact
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.environments import Environment
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.soak_times import Notice
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import attached, cosign
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.cosign import Signature
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust

_PARALLEL = 8
UNREADABLE = "unreadable"
_ALWAYS_READ = attestations.FIELDS.keys() - {"built", "tested", "scanned"}


@dataclass(frozen=True)
class ImageRepository:
    """A repository with the service's image, or the one that will receive it."""

    registry: Registry
    repository: str


@dataclass(frozen=True)
class Gathered:
    """``ignored``: the reasons why some statements and signatures do not count."""

    facts: Facts
    ignored: tuple[str, ...]


def gather(
    candidate: Candidate,
    places: Sequence[ImageRepository],
    looked: Sequence[Environment],
    trust: Trust,
    policy: Policy,
) -> Gathered:
    """Collect all facts. ``places``: source and destination of the candidate."""
    tags, unknown = _tags(candidate, places, policy.versions.scheme)
    of_candidate, of_others = _needed(candidate, policy)
    read = {candidate.digest: _read(candidate.digest, places, trust, of_candidate, candidate.upstream)}
    rivals = digests_needed(policy, candidate.version, candidate.digest, tags)[1:]
    with ThreadPoolExecutor(_PARALLEL) as pool:
        others = pool.map(lambda each: _read(each, places, trust, of_others, candidate.upstream), rivals)
        read |= zip(rivals, others, strict=True)
    facts, ignored = _trusted([fact for one in read.values() for fact in one.facts], policy)
    facts = _with_records(repeats.with_earlier_deployments(facts), looked, candidate.service, policy)
    for one in read.values():
        unknown |= one.unknown
        ignored += one.ignored
    releases: dict[str, Release] = {}
    for environment in looked:
        if environment.unknown:
            unknown[f"{RELEASES}:{environment.name}"] = environment.unknown
        elif release := environments.release_of(environment, candidate.service, facts):
            releases[environment.name] = release
    if compared := _compared(candidate, policy, releases, rivals):
        running = _read(compared, places, trust, of_others)
        facts += [fact for fact in running.facts if fact.type in findings.TYPES and fact.digest == compared]
        unknown |= running.unknown
    signatures, why = _signatures(candidate.digest, places, trust)
    unknown |= {f"{SIGNATURES}:{candidate.digest}": why} if why else {}
    ignored += [f"{one.reference}: {one.problem}" for one in signatures if one.problem]
    ordered = tuple(sorted(facts, key=lambda fact: (fact.time, fact.reference)))
    found = Facts(ordered, signatures, releases, tags, unknown, stays=_stays(candidate, read, ordered, looked))
    return Gathered(found, tuple(dict.fromkeys(ignored)))


def _needed(candidate: Candidate, policy: Policy) -> tuple[Callable[[str], bool], Callable[[str], bool]]:
    """Return the tests whether a gate needs a predicate type: at the candidate's digest, and at other digests."""
    part = policy.part(Attestations) or Attestations(())
    compared = findings.TYPES if policy.needs(model.RUNNING_SCANS) else ()
    return (
        lambda uri: (kind := attestations.type_of(uri)) in _ALWAYS_READ or part.reads(kind, candidate),
        lambda uri: attestations.type_of(uri) in (*_ALWAYS_READ, *compared),
    )


def _trusted(said: Sequence[Fact], policy: Policy) -> tuple[list[Fact], list[str]]:
    """Return the facts that count, and why others do not: only an environment's recorders may say what it runs."""
    facts, ignored = [], []
    for fact in said:
        if fact.type in (*environments.RUNS, soak_times.CLAIM) and fact.by not in policy.recorders(fact.environment):
            ignored.append(f"{fact.reference}: {fact.by} may not state {fact.type!r} for {fact.environment}")
        else:
            facts.append(fact)
    return facts, ignored


def _with_records(facts: Sequence[Fact], looked: Sequence[Environment], service: str, policy: Policy) -> list[Fact]:
    """Add the records of the ledgers. They replace their copies at the images, whose times are less reliable."""
    lines = [fact for each in looked for fact in environments.of_service(each.records, service)]
    recorded, _ = _trusted(lines, policy)
    known = [(fact.digest, fact.predicate) for fact in recorded]
    return [fact for fact in facts if (fact.digest, fact.predicate) not in known] + recorded


def _stays(
    candidate: Candidate,
    read: Mapping[str, _Read],
    facts: Sequence[Fact],
    looked: Sequence[Environment],
) -> dict[str, Stay]:
    upstream = next((each for each in looked if each.name == candidate.upstream), None)
    if upstream is None:
        return {}
    found = {digest: _stay(digest, one.notices, facts, upstream, candidate.service) for digest, one in read.items()}
    return {digest: stay for digest, stay in found.items() if stay}


def _stay(digest: str, notices: Sequence[Notice], facts: Sequence[Fact], upstream: Environment, service: str) -> Stay | None:
    """Return the last stay of a digest. A successor or the cluster ends it, too, because a run may not have reached the registry."""
    there = [fact for fact in facts if fact.environment == upstream.name]
    stay = soak_times.last(soak_times.in_order((fact for fact in there if (fact.type, fact.digest) == (soak_times.CLAIM, digest)), notices))
    if upstream.wanted is not None and stay.since is None:
        return None
    if upstream.wanted is not None and upstream.wanted.get(service) == digest:
        return stay
    ends = [fact.time for fact in there if fact.type in environments.RUNS and fact.digest != digest and fact.time > stay.seen]
    if ends:
        return replace(stay, until=min(*ends, stay.until or ends[0]), gone=True)
    return replace(stay, until=stay.seen) if upstream.wanted is not None and stay.until is None else stay


def _compared(candidate: Candidate, policy: Policy, releases: Mapping[str, Release], read: Collection[str]) -> str:
    """Return the running digest if a gate needs its scans, and they were not read yet."""
    running = releases.get(candidate.environment)
    wanted = policy.needs(model.RUNNING_SCANS) and not candidate.rollback
    return running.digest if wanted and running and running.digest not in (candidate.digest, *read) else ""


@dataclass(frozen=True)
class _Read:
    facts: tuple[Fact, ...]
    unknown: Mapping[str, str]
    ignored: tuple[str, ...]
    notices: tuple[Notice, ...] = ()


def _read(
    digest: str,
    places: Sequence[ImageRepository],
    trust: Trust,
    needed: Callable[[str], bool],
    upstream: str = "",
) -> _Read:
    """Read the statements on a digest in all places, and the notices of ``upstream``.

    If a ``needed`` one can't be fetched, all are unknown: it could be a rejection.
    """
    facts: dict[tuple[object, ...], Fact] = {}
    ignored: list[str] = []
    notices: list[Notice] = []
    for place in places:
        try:
            found = attached.read(place.registry, place.repository, Digest.parse(digest), trust, needed).statements
            said = attestations.facts(found)
            notices += soak_times.notices(place.registry, place.repository, digest, upstream) if upstream else ()
        except NotFound:
            continue
        except SlipwayError as error:
            return _Read((), {f"{FACTS}:{digest}": error.message}, ())
        lost = next((one for one in found if one.code == UNREADABLE), None)
        if lost:
            return _Read((), {f"{FACTS}:{digest}": f"{lost.reference}: {lost.problem}"}, ())
        # The same statement in two repositories is one fact.
        facts |= {(fact.type, fact.digest, fact.reference.partition("@")[2]): fact for fact in reversed(said)}
        ignored += attestations.problems(found)
    return _Read(tuple(facts.values()), {}, tuple(ignored), tuple(notices))


def _signatures(digest: str, places: Sequence[ImageRepository], trust: Trust) -> tuple[tuple[Signature, ...], str]:
    """Return the signatures at the source. A promotion copies them all, and fails rather than leave one behind."""
    try:
        found = cosign.verify(places[0].registry, places[0].repository, Digest.parse(digest), trust)
    except SlipwayError as error:
        return (), error.message
    lost = next((one for one in found if one.code == UNREADABLE and not any(not other.problem for other in found)), None)
    return found, f"{lost.reference}: {lost.problem}" if lost else ""


def _tags(candidate: Candidate, places: Sequence[ImageRepository], scheme: Scheme) -> tuple[dict[str, str], dict[str, str]]:
    """Return the digests of the tags that matter for the candidate's version. The destination takes precedence over the source."""
    found: dict[str, str] = {}
    for place in places:
        try:
            names = place.registry.tags(place.repository)
        except NotFound:
            names = []
        except SlipwayError as error:
            return {}, {TAGS: error.message}
        # Request the version by its name, too: a pull-through cache lists only tags that were pulled through it.
        rivals = {name for name in (candidate.version, *names) if name and _matters(name, candidate.version, scheme)}
        try:
            with ThreadPoolExecutor(_PARALLEL) as pool:
                found |= dict(zip(rivals, pool.map(lambda name, at=place: _resolve(at, name), rivals), strict=True))
        except SlipwayError as error:
            return {}, {TAGS: error.message}
    return {name: digest for name, digest in found.items() if digest}, {}


def _matters(name: str, version: str, scheme: Scheme) -> bool:
    """Return whether a tag matters. The rules compare digests only within one X.Y.Z: its candidates, and the release in any spelling."""
    if name == version:
        return True
    known = {tag.text: tag.version.core for tag in tag_names.versions({name: "", version: ""}, scheme) if tag.version}
    return name in known and known[name] == known.get(version)


def _resolve(place: ImageRepository, tag: str) -> str:
    manifest = place.registry.find(place.repository, tag)
    return str(manifest.digest) if manifest else ""


def version_of(tags: Collection[str], scheme: Scheme) -> str:
    """Return the tag that is the version. Releases come before candidates, and candidates before commits."""
    kinds: dict[str, list[str]] = {"release": [], "rc": [], "commit": []}
    for tag in tags:
        try:
            kinds[tag_names.read(tag, scheme).kind].append(tag)
        except InvalidInput:
            continue  # a tag that may move, such as 1.4
    named = next((found for found in kinds.values() if found), [])
    if len(named) > 1:
        raise InvalidInput(f"{', '.join(named)} are {len(named)} versions of one image: keep one of them, and otherwise only tags that may move")
    return named[0] if named else ""
