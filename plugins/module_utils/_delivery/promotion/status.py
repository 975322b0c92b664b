# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Report the running version of each service in each environment, its author and time, whether the pods match it and work, and what still waits."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import table
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage, Finding, Verdict
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, parts
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import DEPLOYMENT, POD
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import short
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.asking import Gateway
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import (
    environments,
    health,
    jobs,
    plan,
    released,
    running,
    spec_store,
    status_probe,
)
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.environments import Environment, Source
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.released import Release, Released
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.running import NO, UNKNOWN, YES, Intended, PodVerdict
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import running as deployed
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.served import Entry
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history, sleep_record
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import NAMESPACE, Store

_NEVER = "-"
_DIGEST = re.compile(r"(?<!@)(sha256:[0-9a-f]{12})[0-9a-f]{52}")  # that of an image's reference stays whole
ASLEEP = sleep_record.ASLEEP
UNJUDGED = "the policy has a mistake, so no signed record can be verified"
ONLY_PROMOTED = "without its cluster, this is only the last promotion: the ledger does not hold a plain rollback"
_MEANING = {YES: Verdict.GOOD, NO: Verdict.BAD, UNKNOWN: Verdict.UNKNOWN}


@dataclass(frozen=True)
class Service:
    """``as_intended`` and ``healthy``: yes, no or unknown, and ``healthy`` may be asleep; ``reason`` and ``health`` say why.

    ``pods``: the verdict of each. ``signer``: that of the record.
    ``bypass``: ``{by, reason, expires}``. ``rollout``: ``{version, digest, since, author, state}`` of a new version. Both are empty if there is none.

    ``processes``: ``{ready, replicas}`` of each further process, by name. ``cron``: its scheduled jobs.
    """

    service: str
    version: str
    digest: str
    since: str
    signer: str
    as_intended: str
    reason: str
    pods: tuple[PodVerdict, ...]
    author: str = ""
    healthy: str = UNKNOWN
    health: str = ""
    bypass: dict[str, str] = field(default_factory=dict)
    rollout: dict[str, Any] = field(default_factory=dict)
    processes: dict[str, dict[str, int]] = field(default_factory=dict)
    cron: tuple[jobs.Job, ...] = ()


@dataclass(frozen=True)
class Waiting:
    """A plan that was not carried out yet, and a gate that does not allow it. ``judged``: the time of that verdict."""

    service: str
    version: str
    digest: str
    gate: str
    outcome: str
    reason: str
    next_time: str
    plan: str
    judged: str


@dataclass(frozen=True)
class Status:
    """Status of an environment. ``unknown``: the error if something could not be read; otherwise empty. ``asleep``: since when it sleeps.

    ``note``: says that the versions are only those of the ledger, if the cluster told nothing.
    """

    environment: str
    unknown: str
    services: tuple[Service, ...]
    pods_of_nobody: tuple[PodVerdict, ...]
    waiting: tuple[Waiting, ...]
    releases: tuple[Release, ...] = ()
    asleep: str = ""
    note: str = ""


@dataclass(frozen=True)
class Result:
    """``as_intended``: no if any pod runs something else, otherwise unknown if any verdict is unknown, otherwise yes. ``healthy``: the same for health.

    ``missing_policy``: the path of a policy that does not exist. ``policy_mistake``: the mistakes of one that can't be read.
    """

    environments: tuple[Status, ...]
    as_intended: str
    healthy: str = UNKNOWN
    missing_policy: str = ""
    changed: bool = False
    findings: list[dict[str, Any]] = field(default_factory=list)
    policy_mistake: str = ""


@dataclass(frozen=True)
class Told:
    """Facts about an environment from earlier tasks. ``rollouts``: the ``services`` of the module ``rollout``. ``problem``: what they could not read.

    ``committed``: from the module ``gitops_info``. ``gateway``: the way to the addresses of its services.
    """

    pulls: bool = False
    rollouts: Sequence[Mapping[str, Any]] = ()
    problem: str = ""
    store_namespace: str = NAMESPACE
    committed: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    gateway: Gateway = field(default_factory=Gateway)


@dataclass(frozen=True)
class _Seen:
    pods: Sequence[Mapping[str, Any]] = ()
    past: released.History = field(default_factory=released.History)
    cron: Sequence[jobs.Job] = ()
    sleep: sleep_record.Night = field(default_factory=sleep_record.Night)
    probed: status_probe.ProbeResults = field(default_factory=status_probe.ProbeResults)


def status(
    sources: Sequence[Source],
    plans: Mapping[str, Sequence[Path]],
    trust: Callable[[str], Trust],
    now: datetime,
    told: Mapping[str, Told] | None = None,
    policy_mistake: str = "",
) -> Result:
    """Read the status of all environments; an unreadable one does not hide the others. ``plans``: saved plans by environment. ``trust``: returns the
    trusted signers of an environment. With a ``policy_mistake``, no ledger is read, and the clusters alone tell what runs.
    """
    if policy_mistake:
        sources = [replace(source, ledger=None) for source in sources]
    found = tuple(_environment(source, plans.get(source.name, ()), trust(source.name), (told or {}).get(source.name, Told()), now) for source in sources)
    found = tuple(map(_unjudged, found)) if policy_mistake else found
    services, unread = [one for each in found for one in each.services], [UNKNOWN for each in found if each.unknown]
    return Result(found, _worst([*unread, *(one.as_intended for one in services)]), _worst(one.healthy for one in services), policy_mistake=policy_mistake)


def _unjudged(found: Status) -> Status:
    """Without records, pods that match their release may still run an image that nobody has promoted."""
    services = tuple(replace(one, as_intended=UNKNOWN, reason=UNJUDGED) if one.as_intended == YES else one for one in found.services)
    return replace(found, unknown=found.unknown or UNJUDGED, services=services)


def lines(result: Result) -> list[str]:
    """Format the status for a terminal."""
    listed = [(each.environment, one) for each in result.environments for one in each.services]
    told = {each.unknown for each in result.environments}
    head = ("environment", "service", "version", "digest", "since", "by", "as intended", "pods", "healthy")
    shown = [
        *table.lines(head, [(name, *_row(one, told)) for name, one in listed]),
        *(f"{each.environment}: {each.note}" for each in result.environments if each.note),
        *(f"{each.environment} is {each.asleep}" for each in result.environments if each.asleep),
        *(f"{name}/{one.service}: {text}" for name, one in listed for text in _remarks(one)),
        *_further_tables(result.environments),
        *_doubts(result),
    ]
    return [_DIGEST.sub(r"\1", line) for line in shown]


def _row(one: Service, told: Collection[str]) -> tuple[str, ...]:
    """``told``: the reasons that have a line below the table."""
    release = one.version or _NEVER, short(one.digest), one.since or _NEVER, one.author or _NEVER
    pods = _counted(one) or (_NEVER if one.as_intended == NO or one.reason in told else one.reason)
    return one.service, *release, one.as_intended, pods, one.healthy


def _further_tables(found: Sequence[Status]) -> Iterator[str]:
    processes, revisions, waiting = [], [], []
    for each in found:
        name = each.environment
        processes += [(name, one.service, *row) for one in each.services for row in _further(one)]
        for release in each.releases:
            author = release.author or _NEVER
            revisions.append((name, str(release.revision), release.status, release.created, author, release.change))
        for one in each.waiting:
            waiting.append((name, one.service, one.version, one.gate, one.outcome, one.next_time or _NEVER, one.reason))
    for head, rows in (
        (("processes of", "service", "name", "runs", "last run", "next run"), processes),
        (("releases of", "revision", "status", "time", "by", "change"), revisions),
        (("waits for", "service", "version", "gate", "says", "next time", "why"), waiting),
    ):
        yield from ["", *table.lines(head, rows)] if rows else []


def _is_empty(found: Status) -> bool:
    return not (found.services or found.unknown)


def _doubts(result: Result) -> list[str]:
    """Return the lines about what is missing, unknown or not as intended."""
    shown = [f"{each.environment}: no service is recorded" for each in result.environments if _is_empty(each)]
    shown += [f"{each.environment}: unknown: {each.unknown}" for each in result.environments if each.unknown]
    shown += [f"there are no gates: {result.missing_policy} does not exist"] if result.missing_policy else []
    services = [one for each in result.environments for one in each.services]
    pods = [pod for one in services for pod in one.pods if one.as_intended != NO or not one.reason.endswith(pod.reason)]
    alike: dict[str, list[str]] = {}
    for pod in (*pods, *(pod for each in result.environments for pod in each.pods_of_nobody)):
        if pod.verdict != YES:
            alike.setdefault(f"{pod.verdict}: {pod.reason}", []).append(f"{pod.namespace}/{pod.pod}")
    shown += [f"{', '.join(names)}: {text}" for text, names in alike.items()]
    if result.policy_mistake:
        shown += [*result.policy_mistake.splitlines(), "Not judged until the policy is corrected: whether these versions were promoted, and who signed that."]
    return shown


def _further(service: Service) -> Iterator[tuple[str, str, str, str]]:
    yield from ((name, f"{one['ready']} of {one['replicas']} pods", _NEVER, _NEVER) for name, one in service.processes.items())
    yield from ((job.name, job.schedule, job.last, job.next_run or (ASLEEP if service.healthy == ASLEEP else "suspended")) for job in service.cron)


def _remarks(service: Service) -> Iterator[str]:
    if service.as_intended == NO:
        yield f"not as intended: {service.reason}"
        same = [pod.pod for pod in service.pods if pod.verdict == NO and service.reason.endswith(pod.reason)]
        if others := [name for name in same if not service.reason.startswith(f"{name}: ")]:
            yield f"the same holds for {', '.join(others)}"
    if service.healthy == NO:
        yield f"not healthy: {service.health}"
    if service.healthy == UNKNOWN and service.health:
        yield f"its health is unknown: {service.health}"
    if service.bypass:
        yield f"bypass by {service.bypass['by']}: {service.bypass['reason']}"
    if new := service.rollout:
        yield f"{new['state']} ({new['version']} rolls out, begun at {new['since']} by {new['author'] or _NEVER})"


def findings(result: Result, at: datetime) -> tuple[Finding, ...]:
    """Return a finding for each service: whether it runs as intended, and one if it is not healthy. ``report.findings`` has the gates for which plans wait."""
    return tuple(finding for each in result.environments for finding in _findings(each, at))


def _findings(status: Status, at: datetime) -> Iterator[Finding]:
    """Yield the findings of an environment. Without readable data or services it is unknown itself, and so is a pod that belongs to no service."""
    name, check = status.environment, "runs as intended"
    for service in status.services:
        subject, pods = f"{name}/{service.service}", Coverage.of(f"the pods of {service.service}")
        yield Finding(subject, check, _MEANING[service.as_intended], service.reason, at, asdict(service), coverage=pods)
        if service.healthy == NO:
            yield Finding(subject, "is healthy", Verdict.BAD, service.health, at, asdict(service))
    if status.asleep:
        yield Finding(name, "is awake", Verdict.NOT_YET, status.asleep, at, {})
    for pod in status.pods_of_nobody:
        its = Coverage.of(f"the pod {pod.pod}")
        yield Finding(f"{name}/{pod.pod}", check, _MEANING[pod.verdict], pod.reason, at, asdict(pod), coverage=its)
    if status.unknown or not status.services:
        yield Finding(name, check, Verdict.UNKNOWN, status.unknown or "no service is recorded", at, {})


def _environment(source: Source, plans: Iterable[Path], trust: Trust, told: Told, now: datetime) -> Status:
    looked = environments.look(source, trust)
    done = {str(record.statement.predicate.get("plan")) for record in looked.records.records}
    partly = _without_history(source, told, looked, now) if looked.forbidden else None
    found = partly or _judged(source, told, looked, now)
    return replace(found, waiting=tuple(one for path in plans for one in _waiting(path, source.name, done)))


def _judged(source: Source, told: Told, looked: Environment, now: datetime) -> Status:
    unknown, seen = told.problem or looked.unknown, None
    if source.kubeconfig and source.kubeconfig.exists():
        try:
            seen = _see(Client.open(source.kubeconfig), source, told, looked, now)
        except SlipwayError as error:
            unknown = unknown or error.message
    found = _compare(looked, seen or _Seen(), told, unknown, now)
    return replace(found, note=ONLY_PROMOTED) if looked.records.records and seen is None else found


def _without_history(source: Source, told: Told, looked: Environment, now: datetime) -> Status | None:
    """Show the versions that the Deployments have, and their health; None if these can't be read either.

    The ledger knows no rollback and no rollout, so it can't tell alone which version is intended.
    """
    try:
        client = Client.open(source.kubeconfig or "")
        seen = _see(client, source, replace(told, pulls=True), looked, now)
        live = deployed.without_history(client, source.namespace, seen.pods)
    except SlipwayError:
        return None
    unknown = f"the history of releases can't be read: {looked.unknown}"
    recorded, services = running.intended(looked.records.records), []
    for name, each in sorted(live.services.items()):
        service = Service(name, live.images.get(name, {}).get("tag", ""), each["digest"], "", "", UNKNOWN, unknown, ())
        if (record := recorded.get(name)) and record.digest == service.digest:
            service = replace(service, since=stamp(record.since), signer=record.signer, author=record.signer)
        cron = [job for job in seen.cron if job.service == name]
        services.append(_with_processes(_with_health(service, each, seen, now), each, cron))
    return Status(looked.name, unknown, tuple(services), (), (), asleep=seen.sleep.told)


def _compare(looked: Environment, seen: _Seen, told: Told, unknown: str, now: datetime) -> Status:
    """Compare what runs with what the records, the revisions and the commits intend."""
    serving, coming = seen.past.serving(), seen.past.coming()
    intended, uncovered = seen.past.intended(looked.records.records)
    intended = {name: _committed(name, each) for name, each in told.committed.items()} | intended
    verdicts = running.judge(seen.pods, intended, {name: one.intended for name, one in coming.items()})
    services = []
    for name in sorted(intended.keys() | coming.keys() | (looked.wanted or {}).keys()):
        pods = [pod for pod in verdicts if pod.service == name]
        service = _service(name, intended.get(name), coming.get(name), looked, pods, unknown)
        if name in uncovered and not unknown:
            what = f"revision {serving[name].number} released {service.version} with {service.digest}"
            service = replace(service, as_intended=NO, reason=f"{what}, which no record or bypass covers")
        if service.as_intended != NO and (other := _other_version(service, looked, seen.past, name in serving)):
            why = f"the cluster wants {other}, which has the image of {service.version}"
            service = replace(service, as_intended=NO, reason=why)
        if (flagger := looked.services.get(name, {}).get("flagger", {})).get("reason") and not unknown:
            service = replace(service, as_intended=NO, reason=flagger["reason"])
        service = _with_health(service, looked.services.get(name), seen, now)
        bypass = seen.past.bypass(name) if looked.records.records else {}
        service = replace(service, bypass=dict(bypass), rollout=_rollout(name, coming.get(name), told))
        services.append(_with_processes(service, looked.services.get(name, {}), [job for job in seen.cron if job.service == name]))
    of_nobody = tuple(pod for pod in verdicts if all(pod.service != one.service for one in services))
    return Status(looked.name, unknown, tuple(services), of_nobody, (), seen.past.releases(), seen.sleep.told)


def _other_version(service: Service, looked: Environment, past: released.History, is_released: bool) -> str:
    """Return the version of the same image that an interrupted release or a reverted commit has left instead."""
    name, tag = service.service, looked.tags.get(service.service, "")
    if tag in ("", service.version) or (looked.wanted or {}).get(name) != service.digest:
        return ""
    if is_released:
        return "" if past.is_due(name, tag) else tag
    return tag if any((each.service, each.release["version"]) == (name, tag) for each in looked.records.records) else ""


def _with_health(service: Service, live: Mapping[str, Any] | None, seen: _Seen, now: datetime) -> Service:
    if live is None:
        return service
    ready, replicas = live["ready_replicas"], live["replicas"]
    pods = [pod for pod in seen.pods if parts.service_of(pod) == service.service]
    if problem := health.problem(ready, replicas, pods, now):
        return replace(service, healthy=NO, health=problem)
    if any(map(labels.is_synced, pods)):
        return replace(service, healthy=UNKNOWN, health="the probes of a synced pod are off")
    if seen.sleep.told and not service.pods:
        return replace(service, healthy=ASLEEP, health=seen.sleep.told)
    healthy, reason = _by_answers(service.service, pods, seen.probed, now) if replicas else (YES, "")
    reasons = filter(None, [f"{ready} of {replicas} pods are ready", reason])
    return replace(service, healthy=healthy, health="; ".join(reasons))


def _by_answers(
    name: str,
    pods: Sequence[Mapping[str, Any]],
    probed: status_probe.ProbeResults,
    now: datetime,
) -> tuple[str, str]:
    """Ready pods prove little: a service must answer, and one without a request must have stayed up."""
    verdict, reason = probed.of(name)
    if verdict is not None:
        return {meaning: word for word, meaning in _MEANING.items()}[verdict], reason
    ages = [age for pod in pods if (age := health.seconds_up(pod, now)) is not None]
    if ages and max(ages) < probed.settle.get(name, 0):
        return UNKNOWN, f"they have run for only {max(ages):.0f} s"
    return YES, ""


def _committed(service: str, commit: Mapping[str, Any]) -> Intended:
    """In a cluster that pulls its state, a commit stands for the release of a service that was never promoted."""
    digest, since = running.digest_of(commit["image"]), datetime.fromisoformat(commit["since"]).astimezone(UTC)
    return Intended(service, commit["version"], digest, since, "", frozenset([digest]), running.containers_of(commit["template"]), commit["author"])


def _see(client: Client, source: Source, told: Told, looked: Environment, now: datetime) -> _Seen:
    """A cluster that pulls its state has no history, or one that ended when it began to pull."""
    revisions = [] if told.pulls else looked.revisions or history.read(client, source.namespace, source.namespace)
    store = Store(client, told.store_namespace, source.name, source.namespace)
    past = released.History(revisions, _described(store, bool(looked.records.records)) if revisions else ())
    # A run of a job or of a one-off command ends with the version that it began with, and its failure is no crash of the service.
    pods = [pod for pod in running.living(client.find(POD, source.namespace)) if not _is_run(pod)]
    # Those who may only read the services' namespace can still see an environment that is awake.
    sleeps = client.get(DEPLOYMENT, source.namespace, sleep_record.MARKER)
    probed = status_probe.look(client, source.namespace, told.gateway)
    night = sleep_record.read(store if sleeps else None)
    return _Seen(pods, past, jobs.read(client, source.namespace, now), night, probed)


def _described(store: Store, promoted: bool) -> list[Entry]:
    """Without promotions, no verdict depends on the descriptions, so they may be unreadable."""
    try:
        return spec_store.entries(store)
    except (Conflict, Denied):
        if promoted:
            raise
        return []


def _is_run(pod: Mapping[str, Any]) -> bool:
    return labels.of(pod).get(labels.COMPONENT) in ("cron", "run") and health.is_job(pod)


def _with_processes(service: Service, live: Mapping[str, Any], cron: Sequence[jobs.Job]) -> Service:
    """Add the further processes and the scheduled jobs."""
    wanted = (service.digest, live.get("digest"), service.rollout.get("digest"))
    processes = {name: {"ready": one["ready_replicas"], "replicas": one["replicas"]} for name, one in sorted(live.get("processes", {}).items())}
    ill = [service.health] if service.healthy == NO else []
    ill += [f"{one['ready']} of {one['replicas']} pods of {name} are ready" for name, one in processes.items() if one["ready"] < one["replicas"]]
    ill += [f"the job {job.name} {job.problem}" for job in cron if job.problem]
    digests = {name: one["digest"] for name, one in live.get("processes", {}).items() if not one.get("companion")}
    digests |= {job.name: job.digest for job in cron if not job.is_companion}
    if service.as_intended == YES and (other := next((name for name, digest in digests.items() if digest not in wanted), "")):
        service = replace(service, as_intended=NO, reason=f"{other} has another image than the service: {digests[other] or 'one without a digest'}")
    service = replace(service, healthy=NO, health="; ".join(ill)) if ill else service
    return replace(service, processes=processes, cron=tuple(cron))


def _service(name: str, record: Intended | None, coming: Released | None, looked: Environment, pods: Sequence[PodVerdict], unknown: str) -> Service:
    wanted = (looked.wanted or {}).get(name, "")
    if record is None:
        return Service(name, "", wanted, "", "", UNKNOWN, "its first version rolls out" if coming else "there is no record of it", tuple(pods))
    # In its last step, a rollout replaces the old version's Deployment.
    verdict, reason = _judge(record, looked, record.digest if coming and wanted == coming.intended.digest else wanted, pods, unknown)
    return Service(name, record.version, record.digest, stamp(record.since), record.signer, verdict, reason, tuple(pods), record.author or record.signer)


def _rollout(name: str, coming: Released | None, told: Told) -> dict[str, Any]:
    if coming is None:
        return {}
    new, step = coming.intended, next((one for one in told.rollouts if one.get("service") == name), None)
    state = f"{step['weight']} % of its users get the new version, since {step['since']}: {step['reason']}" if step else "the rollout has not ended"
    return {"version": new.version or short(new.digest), "digest": new.digest, "since": stamp(new.since), "author": new.author, "state": state}


def _judge(record: Intended, looked: Environment, wanted: str, pods: Sequence[PodVerdict], unknown: str) -> tuple[str, str]:
    if any(pod.verdict == NO for pod in pods):
        return NO, next(f"{pod.pod}: {pod.reason}" for pod in pods if pod.verdict == NO)
    if wanted and wanted not in record.contents:
        return NO, f"the cluster wants {wanted}, but {running.source_of(record)} says {record.digest}"
    if unknown:
        return UNKNOWN, unknown
    if looked.wanted is None:
        return UNKNOWN, "its cluster was not queried"
    if record.service not in looked.wanted:
        return NO, f"it is {'recorded' if record.signer else 'released'}, but missing in the cluster"
    if record.digest and not wanted:
        return NO, f"the cluster wants an image without a digest, but {running.source_of(record)} says {record.digest}"
    if not pods and looked.services[record.service]["replicas"]:
        return UNKNOWN, "it has no pod"
    return next(((UNKNOWN, f"{pod.pod}: {pod.reason}") for pod in pods if pod.verdict == UNKNOWN), (YES, ""))


def _waiting(path: Path, environment: str, done: set[str]) -> list[Waiting]:
    """Return the gates of a saved plan that do not allow it; none if the plan was carried out or is for another environment."""
    saved = plan.read(path)
    if saved.plan.environment != environment or saved.plan.hash in done:
        return []
    changes = {change.service: change for change in saved.plan.changes}
    return [
        Waiting(
            str(one["service"]),
            changes[one["service"]].version,
            changes[one["service"]].digest,
            str(one["gate"]),
            str(one["outcome"]),
            str(one["reason"]),
            str(one.get("next_time") or ""),
            saved.plan.hash,
            saved.created,
        )
        for one in saved.verdicts
        if one["outcome"] != "allow" and one["service"] in changes
    ]


def _counted(service: Service) -> str:
    counts = {verdict: sum(1 for pod in service.pods if pod.verdict == verdict) for verdict in (YES, NO, UNKNOWN)}
    return ", ".join(f"{count} {verdict}" for verdict, count in counts.items() if count)


def _worst(verdicts: Iterable[str]) -> str:
    found = set(verdicts)
    return NO if NO in found else UNKNOWN if UNKNOWN in found or not found else ASLEEP if ASLEEP in found else YES
