# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make the plan of a promotion and evaluate it: the changes, the state of the destination, and the verdict of every gate."""

from __future__ import annotations

import difflib
import json
import re
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import platforms, timestamps, waivers
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, NotFound, wrong_at
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._base.versions import tags as tag_names
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import platforms as image_platforms
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import canonical
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference, check_tag
from ansible_collections.slipway.platform.plugins.module_utils._data.schema.forecast import Forecast as SchemaForecast
from ansible_collections.slipway.platform.plugins.module_utils._data.schema.forecast import losses
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import soak, tried
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.evaluate import Forecast, evaluate, forecast, outcome
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import Candidate, Facts, Outcome, Verdict, deny, moment, past
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.policy import Policy, load
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.verified import Verified
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import (
    data_facts,
    environments,
    forecasts,
    sent,
    signed_specs,
    soak_probe,
    unapproved_losses,
    waiting,
)
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.environments import Environment, Source
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.gate_facts import Gathered, ImageRepository, gather, version_of
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Change, Plan, Provisions, Saved, State, document, parse, verify
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.record import check_signer
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.way_back import is_recent
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Signer, Trust
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store

Carry = Callable[[Sequence[Change]], Sequence[Mapping[str, Any]]]
Verdicts = list[tuple[str, Verdict]]  # each with its service
_COMMIT = re.compile(r"[0-9a-f]{7,64}")
_LONGEST_NAME = 256
_WAIT_FOR_BUILD = timedelta(days=7)
_HASH_OF_DRY_RUN = "the plan's hash includes values that the cluster chose: it needs a new plan and new approvals"


@dataclass(frozen=True)
class Service:
    """A requested promotion: ``source`` by tag or digest, the ``destination`` (registry/repository), and the tags there."""

    name: str
    source: str
    destination: str
    tags: tuple[str, ...]
    rollback: bool = False


@dataclass(frozen=True)
class Request:
    """``carry``: previews the registry's work (``image_promote`` in check mode). ``saved``: the plan that must still apply. ``signer``: the record's signer.

    ``begun``: the plan of an earlier run. If it matches this request and still applies, it is continued, so that its approvals count.
    ``rolling_out``: the rollout of the requested release has begun, so ``manifests`` is only the rest of their change.
    ``kept``: the environment's entry of an earlier request for the same. It counts instead of ``begun``, and its requester stays.
    ``commit``: a pipeline asks, so a denial that another job or a person can still end is a "not yet". ``resume``: the kept plan must still apply.
    ``sent``: the manifests of the last release and of this one. With them, ``manifests`` is the diff of a dry run, and no part of a new plan.
    ``descriptions``: by service, the ``description`` that the caller releases, and the ``digest`` for which it chose that; None if it does not tell.
    ``store``: returns the environment's documents, which have its drills; None without a cluster.
    ``has_backups``: a migration can be tried on a copy. ``gitops``: the environment has no revisions to return to.
    """

    environment: str
    policy: Path
    services: tuple[Service, ...]
    requester: str
    sources: tuple[Source, ...]
    manifests: Any = ""
    saved: Saved | None = None
    begun: Saved | None = None
    carry: Carry | None = None
    signer: Signer | None = None
    rolling_out: bool = False
    provisions: Provisions | None = None
    kept: waiting.Entry | None = None
    commit: str = ""
    resume: bool = False
    store: Callable[[], Store | None] = lambda: None
    sent: Sequence[Mapping[str, Any]] | None = None
    descriptions: Mapping[str, Mapping[str, str]] | None = None
    way_back: Mapping[str, Any] | None = None
    asks_gates: bool = True
    architectures: Sequence[str] = ()
    psql: Mapping[str, Any] = field(default_factory=dict)
    has_backups: bool = False
    gitops: bool = False


@dataclass(frozen=True)
class Prepared:
    """The current plan. ``changed_since``: why the saved plan no longer applies. ``recorded``: the plan was already carried out.

    ``stands``: the destination already has this state, recorded and not rejected since, so there is nothing to do and no gate to pass.
    ``images``: the images to copy. ``references`` and ``releases`` (with the version): the images to release, by service. ``changed``: the plan was saved
    to a file. ``built``: every source exists. ``replaces``: why this plan takes the place of the one that waited, whose approvals no longer count.
    ``waits``: only time, people or other jobs keep the promotion from going on. ``denials``: the other reasons.
    ``lines``: the plan for people, with all details but the manifests. ``brief``: the same for one screen.
    ``upstream_answers``: by service, the pages in the candidate's last verification in the previous environment.
    """

    plan: dict[str, Any]
    hash: str
    outcome: Outcome
    next_time: str
    forecast: str
    changed_since: tuple[str, ...]
    recorded: bool
    ignored: tuple[str, ...]
    images: tuple[dict[str, Any], ...]
    references: dict[str, str]
    releases: dict[str, dict[str, str]]
    stands: bool = False
    built: bool = True
    changed: bool = False
    findings: list[dict[str, Any]] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    replaces: tuple[str, ...] = ()
    waits: bool = False
    denials: tuple[str, ...] = ()
    lines: tuple[str, ...] = ()
    brief: tuple[str, ...] = ()
    upstream_answers: dict[str, list[Mapping[str, Any]]] = field(default_factory=dict)


@dataclass(frozen=True)
class _Judged:
    """Verdicts and approvals of a service."""

    service: str
    verdicts: tuple[Verdict, ...]
    forecast: Forecast
    approvals: tuple[dict[str, Any], ...]
    ignored: tuple[str, ...]
    upstream_answers: Sequence[Mapping[str, Any]] = ()


def prepare(request: Request, connect: Connect, now: datetime) -> Prepared:
    """Read everything, make the plan and evaluate it, without writing. Invalid input is rejected before a registry is contacted."""
    policy = load(request.policy)
    if request.has_backups:
        policy = policy.with_backups()
    return replace(_prepare(request, policy, connect, now), warnings=list(policy.warnings))


def _prepare(request: Request, policy: Policy, connect: Connect, now: datetime) -> Prepared:
    _check(request, policy)
    trust = Trust.from_files(policy.keys)
    if request.signer:
        check_signer(request.signer, trust.only(policy.recorders(request.environment)), request.environment)
    looked = _look(request, policy, trust)
    here = looked[request.environment]
    recorded = {str(one.statement.predicate.get("plan")) for one in here.records.records}
    request = _continued(request, recorded)
    if request.saved and request.saved.plan.hash in recorded:
        return _recorded(request.saved)
    today = _plan(request, policy, here, connect)
    if not today.is_built:
        return _unbuilt(request, today, now)
    foretold = _forecasts(request, today, policy, here, trust, connect)
    today = replace(today, losses=losses(foretold))
    held = request.saved or request.begun
    differs = _differences(request, held.plan, today, here) if held else ()
    since = differs if request.saved else ()
    plan = held.plan if held and not differs else today  # the approvals are for its hash
    if not request.asks_gates:
        return _resolved(plan, _commit_of(plan, request, held), now)
    drilled = _drilled(request, plan, policy, here, trust) if data_facts.are_needed(policy) else Facts()
    drilled = data_facts.with_forecasts(drilled, foretold)
    judged = [_judge(request, change, plan, policy, list(looked.values()), drilled, trust, connect, now) for change in plan.changes]
    effects = _effects(request, plan)
    refused = [*_refused(plan, since, effects), *_unrunnable(plan, request.architectures, connect)]
    refused += unapproved_losses.verdicts(foretold, policy, request.has_backups, waivers.of_task())
    verdicts = _verdicts(judged, refused, bool(request.commit))
    stands = _may_stand(request, verdicts) and _stands(today, here)
    if stands and request.begun and _was_carried_out(request.begun.plan, today, recorded):
        return _recorded(request.begun)
    made = _prepared(plan, verdicts, judged, effects, _commit_of(plan, request, held), now)
    made = _with_forecasts(made, foretold, held)
    replaces = differs if not since and _has_waited(request, held, recorded) else ()
    return replace(made, changed_since=since, stands=stands, replaces=replaces)


def _forecasts(
    request: Request,
    plan: Plan,
    policy: Policy,
    here: Environment,
    trust: Trust,
    connect: Connect,
) -> tuple[SchemaForecast, ...]:
    if not request.asks_gates:
        return ()
    source = next(source for source in request.sources if source.name == request.environment)
    # Only the ledger tells the versions of a cluster that pulls its state.
    recorded = {record.service: record.digest for record in here.records.records}
    running = recorded if here.wanted is None else plan.state.running
    verified = policy.part(Verified)
    verifiers = trust.only(verified.by if verified else policy.recorders(plan.upstream))
    return forecasts.Forecaster(plan, source, running, request.psql, verifiers, connect).all()


def _with_forecasts(prepared: Prepared, foretold: Sequence[SchemaForecast], held: Saved | None) -> Prepared:
    """A plan whose release has begun no longer lists its migration, so the earlier forecast stays."""
    earlier = held.forecasts if held and held.plan.hash == prepared.hash else ()
    by_service = {each.service: each for each in (*earlier, *foretold)}
    saved = replace(parse(prepared.plan, "the plan"), forecasts=tuple(by_service.values()))
    return replace(prepared, plan=document(saved))


def _commit_of(plan: Plan, request: Request, held: Saved | None) -> str:
    """A person who carries out the plan of a pipeline or of ``ship`` names no commit, but its record needs one."""
    held_commit = held.commit if held and plan is held.plan else ""
    return request.commit or held_commit or ""


def _look(request: Request, policy: Policy, trust: Trust) -> dict[str, Environment]:
    """Read the environments. The previous one is known by statements if it has no source."""
    sources = list(request.sources)
    if policy.upstream_name and all(source.name != policy.upstream_name for source in sources):
        sources.append(Source(policy.upstream_name))
    return {source.name: environments.look(source, trust.only(policy.ledger_signers(source.name))) for source in sources}


def _verdicts(judged: Sequence[_Judged], refused: Verdicts, in_pipeline: bool) -> Verdicts:
    verdicts = [*((one.service, verdict) for one in judged for verdict in one.verdicts), *refused]
    of_the_plan = [verdict for _, verdict in verdicts]
    verdicts = [(service, tried.held_back(verdict, of_the_plan)) for service, verdict in verdicts]
    return [(service, _awaited(verdict)) for service, verdict in verdicts] if in_pipeline else verdicts


def _may_stand(request: Request, verdicts: Verdicts) -> bool:
    """Tell whether a request can be met already: it names no plan, changes no manifest, and has no rejected image."""
    rejected = any(verdict.gate == "rejected" and verdict.outcome == "deny" for _, verdict in verdicts)
    return not request.saved and not rejected and not _text(request.manifests)


def _was_carried_out(begun: Plan, today: Plan, recorded: Collection[str]) -> bool:
    return begun.hash in recorded and _images(begun) == _images(today)


def _has_waited(request: Request, held: Saved | None, recorded: Collection[str]) -> bool:
    kept = request.kept.saved if request.kept else None
    return kept is not None and held is kept and kept.plan.is_built and kept.plan.hash not in recorded


def _prepared(
    plan: Plan,
    verdicts: Verdicts,
    judged: Sequence[_Judged],
    effects: Sequence[Mapping[str, Any]],
    commit: str,
    now: datetime,
) -> Prepared:
    worst = outcome([verdict for _, verdict in verdicts])
    told = [verdict_of(service, verdict) for service, verdict in verdicts]
    approvals = [approval for one in judged for approval in one.approvals]
    saved = document(Saved(plan, stamp(now), worst, told, approvals, effects, commit))
    ignored = tuple(text for one in judged for text in one.ignored)
    next_time, said = _forecast(judged, worst)
    images = _images(plan), _references(plan), _releases(plan)
    answers = {one.service: list(one.upstream_answers) for one in judged if one.upstream_answers}
    return Prepared(saved, plan.hash, worst, next_time, said, (), False, ignored, *images, upstream_answers=answers)


def _continued(request: Request, recorded: Collection[str]) -> Request:
    """Return the request with the plan and the requester of the kept entry."""
    kept = request.kept.saved if request.kept else None
    if kept is None or request.saved or not kept.fits(request.commit):
        return request
    saved = kept if request.resume and kept.plan.is_built else None
    return replace(request, begun=kept, saved=saved, requester=request.requester if kept.plan.hash in recorded else kept.plan.requester)


def _differences(request: Request, held: Plan, today: Plan, here: Environment) -> tuple[str, ...]:
    begun = request.kept is not None and request.kept.begun is not None and request.kept.saved.plan == held
    heads = ["", *(one.hash for one in here.records.records)]
    later = here.records.records[heads.index(held.state.ledger) :] if held.state.ledger in heads else ()
    beside = begun and bool(later) and not {one.service for one in later} & {change.service for change in held.changes}
    if held.sent or not today.sent:
        return tuple(verify(held, today, request.rolling_out, begun, beside))
    # A plan without `sent` hashes the diff of a dry run, and keeps its approvals while that diff is the same.
    then = replace(today, manifests=_text(request.manifests), sent=None)
    found, others = (verify(held, each, request.rolling_out, begun, beside) for each in (then, replace(then, manifests=held.manifests)))
    return (*others, _HASH_OF_DRY_RUN) if set(found) - set(others) else tuple(found)


def _awaited(verdict: Verdict) -> Verdict:
    return replace(verdict, outcome="defer") if verdict.outcome == "deny" and verdict.code in waiting.AWAITED else verdict


def _effects(request: Request, plan: Plan) -> Sequence[Mapping[str, Any]]:
    return request.carry(plan.changes) if request.carry else ()


def _resolved(plan: Plan, commit: str, now: datetime) -> Prepared:
    """Return the images of a plan that no gate has judged."""
    unjudged = _prepared(plan, [], [], (), commit, now)
    return replace(unjudged, plan={**unjudged.plan, "outcome": "defer"}, outcome="defer")


def _unbuilt(request: Request, plan: Plan, now: datetime) -> Prepared:
    """Wait for missing sources. No gate can be asked without their digests."""
    kept = request.kept.saved if request.kept and not request.kept.saved.plan.is_built else None
    created = timestamps.parse(kept.created) if kept else now
    late = now - created > _WAIT_FOR_BUILD
    found: Outcome = "deny" if late else "defer"
    code, more = ("never_built", f"; the promotion has waited since {past(created)}, and ends") if late else ("not_built", "")
    told = [verdict_of(one.service, Verdict("build", found, code, _not_built(one.source, plan.upstream) + more)) for one in plan.changes if not one.digest]
    saved = Saved(plan, stamp(created), found, told, commit=request.commit)
    return Prepared(document(saved), plan.hash, found, "", "" if late else "try again after the build", (), False, (), (), {}, {}, built=False)


def _not_built(source: str, upstream: str) -> str:
    return f"{source} does not exist: {upstream or 'the environment before this one, such as dev,'} has not built or received it yet"


def _plan(request: Request, policy: Policy, here: Environment, connect: Connect) -> Plan:
    changes = tuple(_change(service, policy, connect, bool(request.commit) and not request.saved) for service in request.services)
    changes = tuple(_described(change, (request.descriptions or {}).get(change.service)) for change in changes)
    state = _state(here, changes)
    manifests, digest = (_text(request.manifests), None) if request.sent is None else sent.identify(request.sent)
    return Plan(
        request.environment, policy.upstream_name, request.requester, policy.digest, changes, state, manifests, request.provisions, digest, request.way_back
    )


def _described(change: Change, chosen: Mapping[str, str] | None) -> Change:
    if chosen and chosen["digest"] != change.digest:
        raise Conflict(f"{change.source} has moved to another image during this run, and nothing was changed: run the same command again")
    return replace(change, description=chosen["description"]) if chosen else change


def _refused(plan: Plan, since: Sequence[str], effects: Sequence[Mapping[str, Any]]) -> Verdicts:
    """Return verdicts that come from no gate: changes since the plan, and refusals of the registry, such as a tag that may not move. They are known before
    anything is changed, not half-way.
    """
    changed = [(change.service, deny("plan", "changed", f"changed since it was planned: {text}")) for text in since for change in plan.changes[:1]]
    return changed + [(str(one["service"]), deny("registry", str(one["reason"]), str(one["msg"]))) for one in effects if one["state"] == "failed"]


def _unrunnable(plan: Plan, nodes: Sequence[str], connect: Connect) -> Verdicts:
    """Deny each image that tells its platforms, and has none for the architectures of these nodes."""
    verdicts = []
    for change in plan.changes if nodes else ():
        source = Reference.parse(change.source)
        registry = connect(source.registry)
        manifest = registry.find(source.repository, change.digest)
        told = image_platforms.of_image(registry, source.repository, manifest) if manifest else []
        if platforms.is_misfit(told, nodes):
            reason = (
                f"the image is for {printable(', '.join(told))}, but the nodes are {' and '.join(nodes)}: "
                f"build it again, with slipway_architecture: {nodes[0]} in the environment that builds"
            )
            verdicts.append((change.service, deny("nodes", "architecture", reason)))
    return verdicts


def _check(request: Request, policy: Policy) -> None:
    if policy.environment != request.environment:
        raise InvalidInput(f"{request.policy} is the policy of {policy.environment!r}, but the promotion is to {request.environment!r}")
    if len(request.requester) > _LONGEST_NAME or printable(request.requester) != request.requester or not request.requester.strip():
        raise InvalidInput(f"requester is {request.requester[:_LONGEST_NAME]!r}: write a name of 1 to {_LONGEST_NAME} visible characters")
    if request.commit and not _COMMIT.fullmatch(request.commit):
        raise InvalidInput(f"commit is {request.commit!r}: write 7 to 64 of 0-9 and a-f, as `git rev-parse HEAD` prints them")
    if not request.services:
        raise InvalidInput("services is empty: list at least one service to promote")
    for name in {service.name for service in request.services}:
        if sum(service.name == name for service in request.services) > 1:
            raise InvalidInput(f"{name} is listed twice: a plan promotes each service once")
    here = next((source for source in request.sources if source.name == request.environment), None)
    if here is None or here.ledger is None:
        raise InvalidInput(f"environments has no ledger for {request.environment}: set ledger to its path, even if the file does not exist yet")
    for source in request.sources:
        if source.kubeconfig and not source.namespace:
            raise InvalidInput(f"environments, {source.name}: kubeconfig also needs namespace, the namespace of the release")
    for service in request.services:
        _check_service(service, policy)


def _check_service(service: Service, policy: Policy) -> None:
    _check_version(service, policy.versions.scheme)  # first: without a candidate, the source has this tag, too
    with wrong_at(f"services, {service.name}, source {service.source!r}"):
        Reference.parse(service.source)
    with wrong_at(f"services, {service.name}, destination {service.destination!r}"):
        place = Reference.parse(service.destination)
    if place.tag or place.digest:
        raise InvalidInput(f"{service.name}: write the destination as registry/repository, and its tags in tags: {service.destination}")


def _check_version(service: Service, scheme: tag_names.Scheme) -> None:
    for tag in service.tags:
        check_tag(tag)
    if version_of(service.tags, scheme):
        return
    none = f"{service.name}: none of its tags ({', '.join(service.tags) or 'there are none'}) is a version"
    for tag in service.tags[:1]:  # the others may move
        is_misspelt = bool(tag_names.versions({tag: ""}, scheme))
        with wrong_at(service.name if is_misspelt else none):
            tag_names.read(tag, scheme)
    raise InvalidInput(f"{none}: add one, such as v1.4.0")


def _change(service: Service, policy: Policy, connect: Connect, waits: bool) -> Change:
    source, place = Reference.parse(service.source), Reference.parse(service.destination)
    target = str(source.digest or source.tag or "")
    if not target:
        raise InvalidInput(f"{service.name}: {service.source} names a repository, not an image: add :<tag> or @<digest>")
    try:
        digest = str(connect(source.registry).manifest(source.repository, target).digest)
    except NotFound as error:
        if service.rollback:
            raise
        if not waits:
            raise NotFound(f"{_not_built(service.source, policy.upstream_name)} ({error.message})", **error.facts) from None
        digest = ""
    there = {tag: connect(place.registry).find(place.repository, tag) for tag in dict.fromkeys(service.tags)}
    tags = {tag: str(found.digest) if found else "" for tag, found in there.items()}
    return Change(service.name, service.source, digest, service.destination, version_of(service.tags, policy.versions.scheme), tags, service.rollback)


def _state(here: Environment, changes: Sequence[Change]) -> State:
    wanted = here.wanted or {}
    return State(here.records.head, here.revision, {change.service: wanted[change.service] for change in changes if wanted.get(change.service)})


def _stands(plan: Plan, here: Environment) -> bool:
    # If the cluster pulls its state, the moving tags follow only when it runs the version.
    tagged = all({*([one.tags[one.version]] if here.wanted is None else one.tags.values())} == {one.digest} for one in plan.changes)
    last = {one.service: one.statement.predicate["after"] for one in here.records.records}
    recorded = {service: after.get("planned") or after.get("description") for service, after in last.items()}
    redescribed = any(one.description and recorded.get(one.service) not in (None, one.description) for one in plan.changes)
    removes = plan.way_back and plan.way_back["removes"]
    pending = plan.manifests or redescribed or removes or (plan.provisions and plan.provisions.change)
    return tagged and not pending and all(environments.stands(here, one.service, one.version, one.digest) for one in plan.changes)


def _drilled(request: Request, plan: Plan, policy: Policy, here: Environment, trust: Trust) -> Facts:
    """Return the facts about the data. The state in the plan counts, so that a first promotion can go on after its own release has begun."""
    if not here.unknown and not (plan.state.ledger if here.wanted is None else plan.state.revision):
        return Facts(empty=True)
    namespace = next(source.namespace for source in request.sources if source.name == request.environment)
    return data_facts.read(request.store, namespace, plan, policy, trust)


def gathered(
    change: Change,
    plan: Plan,
    policy: Policy,
    looked: Sequence[Environment],
    trust: Trust,
    connect: Connect,
) -> tuple[Candidate, Gathered]:
    """Return a change as the gates know it, and the facts from its registries and from these environments."""
    source, place = Reference.parse(change.source), Reference.parse(change.destination)
    about = (change.service, place.repository, change.digest, plan.environment, plan.upstream, change.version)
    way = (f"{bare(change.source)}@{change.digest}", bare(change.destination))
    candidate = Candidate(*about, plan.requester, plan.hash, change.rollback, *way)
    places = list(dict.fromkeys((one.registry, one.repository) for one in (source, place)))
    repositories = [ImageRepository(connect(host), name) for host, name in places]
    return candidate, gather(candidate, repositories, looked, trust, policy)


def _judge(
    request: Request, change: Change, plan: Plan, policy: Policy, looked: Sequence[Environment], drilled: Facts, trust: Trust, connect: Connect, now: datetime
) -> _Judged:
    candidate, found = gathered(change, plan, policy, looked, trust, connect)
    approvals = tuple(
        {"service": change.service, "by": fact.by, "time": stamp(fact.time), "expires": fact.predicate.get("expires"), "reference": fact.reference}
        | {name: fact.predicate[name] for name in ("accepts",) if name in fact.predicate}
        for fact in sorted(found.facts.of("approved", change.digest, {plan.environment}), key=lambda fact: (fact.time, fact.by))
        if fact.predicate.get("plan") == plan.hash
    )
    facts = data_facts.added_to(found.facts, drilled)
    if request.descriptions is not None and not change.rollback:
        facts = signed_specs.about(policy, facts, change.digest, change.description)
    if request.gitops and change.rollback:
        records = next(each for each in looked if each.name == plan.environment).records.records
        facts = replace(facts, undoes_last=is_recent(records, change.service, change.version, change.digest))
    facts = _with_soak_probe(request, policy, candidate, facts, now)
    verdicts = evaluate(policy, candidate, facts, now)
    opens = forecast(policy, candidate, facts, now, verdicts)
    answers = soak_probe.signed_answers(facts.of("verified", change.digest, {plan.upstream}))
    return _Judged(change.service, verdicts, opens, approvals, found.ignored, answers)


def _with_soak_probe(request: Request, policy: Policy, candidate: Candidate, facts: Facts, now: datetime) -> Facts:
    part = None if candidate.rollback else policy.part(soak.Soak)
    verification = soak.to_ask_again(part, candidate, facts, now) if part else None
    if verification is None:
        return facts
    source = next((source for source in request.sources if source.name == candidate.upstream), None)
    return replace(facts, probe_result=soak_probe.probe(candidate.service, verification, source))


def _forecast(judged: Sequence[_Judged], worst: Outcome) -> tuple[str, str]:
    """Return when the last service may be promoted; empty if waiting alone does not open every gate."""
    if worst != "defer":
        return "", ""
    never = [f"{one.service}: {one.forecast.reason}" for one in judged if one.forecast.time is None]
    times = [one.forecast.time for one in judged if one.forecast.time is not None]
    if never:
        return "", f"waiting does not open every gate: {'; '.join(never)}"
    return stamp(max(times)), f"try again at {moment(max(times))}"


def _recorded(saved: Saved) -> Prepared:
    return Prepared(document(saved), saved.plan.hash, "allow", "", "", (), True, (), _images(saved.plan), _references(saved.plan), _releases(saved.plan))


def verdict_of(service: str, verdict: Verdict) -> dict[str, Any]:
    next_time = stamp(verdict.next_time) if verdict.next_time else ""
    told = {"service": service, "gate": verdict.gate, "outcome": verdict.outcome, "code": verdict.code, "reason": verdict.reason, "next_time": next_time}
    optional = {
        "fixes": list(verdict.fixes),
        "remedy": verdict.remedy and asdict(verdict.remedy),
        "lacks": list(verdict.lacks),
        "advice": verdict.advice,
        "silent": verdict.silent,
        "unexamined": list(verdict.unexamined),
        "harms": list(verdict.harms),
    }
    return told | {name: value for name, value in optional.items() if value}


def _images(plan: Plan) -> tuple[dict[str, Any], ...]:
    """Return the input of ``image_promote``: the evaluated digest, not the tag, which may have moved."""
    return tuple({"source": f"{bare(one.source)}@{one.digest}", "destination": one.destination, "tags": list(one.tags)} for one in plan.changes)


def _references(plan: Plan) -> dict[str, str]:
    return {change.service: f"{change.destination}@{change.digest}" for change in plan.changes}


def _releases(plan: Plan) -> dict[str, dict[str, str]]:
    """Return the input of the role ``release``. It includes the version as a tag for display."""
    return {change.service: {"reference": f"{change.destination}@{change.digest}", "tag": change.version} for change in plan.changes}


def bare(source: str) -> str:
    """Return a reference without its tag and digest."""
    return str(replace(Reference.parse(source), tag=None, digest=None))


def _text(manifests: Any) -> str:
    """Return the change of the manifests as one text. The diff of a task (``before`` and ``after``, or a list of them) becomes lines with + and -."""
    if isinstance(manifests, str):
        return manifests
    entries = manifests if isinstance(manifests, list) else [manifests]
    if not all(isinstance(one, dict) and {"before", "after"} <= one.keys() for one in entries):
        return canonical(manifests).decode()
    lines: list[str] = []
    for one in entries:
        sides = [side if isinstance(side, str) else json.dumps(side, indent=1, sort_keys=True) for side in (one["before"], one["after"])]
        before, after = (str(one.get(f"{side}_header", side)) for side in ("before", "after"))
        lines += difflib.unified_diff(sides[0].splitlines(), sides[1].splitlines(), before, after, lineterm="")
    return "\n".join(lines)
