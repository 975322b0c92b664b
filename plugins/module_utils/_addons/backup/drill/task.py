# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module ``backup_drill``."""

from __future__ import annotations

import os
from collections.abc import Collection, Mapping, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import ExitStack
from dataclasses import dataclass, field, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import availability
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.context import context_of
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill import images, sandbox, services
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill.candidate_trial import CandidateTrial
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill.data import Data
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill.outcome import ENVIRONMENT, Measured, Outcome, shared_fate
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill.planned import Candidates
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill.sandbox import Sandbox
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill.trial_outcome import TrialOutcome
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files import claims
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore import tell
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import NAME, Given
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state import saved
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.store import Store, opened
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupContext, BackupTarget, Copy, by_kind, declared, listed
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NOT_YET, Busy, Denied, InvalidInput, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage, Verdict
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import CheckModeMessage, Progress
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import execute, labels, migrated
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import NAMESPACE, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kubectl import Kubectl
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.objects import plain
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.tried import ServiceTrial
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.backend import StateBackend
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.task import changing


@dataclass(frozen=True)
class Result:
    """``outcome``: empty in check mode. ``report``: the failed checks with their causes.

    ``trial``: the outcome for the candidates, if there are any.
    """

    outcome: dict[str, Any]
    lines: list[str]
    report: str
    warnings: list[str]
    trial: dict[str, Any] = field(default_factory=dict)
    changed: bool = False


def backup_drill(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
    params = plain(params, "options")
    given, context = Given.of(params["environment"]["backups"]), context_of(params["environment"], progress, with_store=False)
    backend = StateBackend.of(params["state_backend"])
    _check(params)
    outcome = Outcome(given.environment, "person" if given.key else "environment", context.clock, context.clock.now())
    outcome.targets = [Measured(target) for _, same in by_kind(declared(context.results), context) for target in same]
    client = Client.open(context.kubeconfig)
    context = replace(context, store=_store(given, outcome, progress))
    secrets = _look(client, context, backend, params, outcome)
    candidates = Candidates.of(params["candidates"]) if params["candidates"] else None
    if check_mode:
        names = ", ".join(each.target.name for each in outcome.targets) or "nothing"
        progress(CheckModeMessage(f"Would restore {names} into the namespace {params['namespace']}"))
        if candidates:
            progress(CheckModeMessage(f"Would try the migration of {', '.join(candidates.digests)} there"))
        outcome.check_known()
        return Result({}, [], outcome.report(), outcome.warnings())
    if context.store:
        with outcome.checking("images", ENVIRONMENT), Ticker(progress).during("Reading the saved records and images"):
            outcome.note(ENVIRONMENT, "images", *images.read(context, params["environment"]))
    tried = None
    if context.store and outcome.targets:
        with sandbox.opened(client, Kubectl.find(context.kubeconfig, params["namespace"], progress), context.clock, progress) as box:
            tried = Drill(context, box, outcome, secrets).run(given.settings.skip_start, params["timeout"], candidates)
    outcome.judge(given.settings.objectives)
    for line in (lines := outcome.table()):
        progress(line)
    outcome.check_known()
    result = Result(outcome.to_json(), lines, outcome.report(), outcome.warnings())
    return _with_trial(result, tried or _untried(candidates, outcome), context) if candidates else result


def _untried(candidates: Candidates, outcome: Outcome) -> TrialOutcome:
    if outcome.targets:
        return TrialOutcome(candidates.plan, unknown="the drill has not restored all data")
    gaps = ("the migration, because no backup has its data",)
    results = [ServiceTrial(name, digest, not_examined=gaps) for name, digest in candidates.digests.items()]
    return TrialOutcome(candidates.plan, results)


def _with_trial(result: Result, tried: TrialOutcome, context: BackupContext) -> Result:
    for line in tried.lines(os.environ):
        context.progress(line)
    return replace(result, trial=tried.to_json(context.clock.now(), os.environ))


def _check(params: Mapping[str, Any]) -> None:
    if params["environment"]["history"]:
        raise InvalidInput("a drill compares the backups with the live data, so it reads only the current backup chain: leave out `history`")
    if params["timeout"] < 1:
        raise InvalidInput(f"timeout is {params['timeout']}: write the seconds in which the services must start, such as 600")


def _store(given: Given, outcome: Outcome, progress: Progress) -> Store | None:
    """Return the store, or None if it can't be used. A person's wrong key is only bad input, and must not close the gate."""
    try:
        with outcome.recovering():
            store = opened(given, progress)
    except SlipwayError as error:
        if given.key and isinstance(error, InvalidInput | Denied):
            raise
        outcome.mark(ENVIRONMENT, "store", Verdict.UNKNOWN if availability.is_missing(error) else Verdict.BAD, [error.message])
        return None
    outcome.history = store.history
    outcome.note(ENVIRONMENT, "store", Coverage.of(f"the password of the backup storage, with the key of the {outcome.key}"))
    outcome.mark(ENVIRONMENT, "store", Verdict.NOT_YET, shared_fate(given.settings.store, given.aws if given.eks else {}))
    return store


def _look(client: Client, context: BackupContext, backend: StateBackend, params: Mapping[str, Any], outcome: Outcome) -> services.Saved:
    """Check that the backups leave out no claim and no secret, and return the saved secrets."""
    secrets: services.Saved = {}
    targets = declared(context.results)
    before = changing(backend, backend.store())
    guests = [each["name"] for each in context.results.get("guests", {}).get("environments", ())]
    namespaces = searched(backend, [*params["own_namespaces"], *(target.namespace for target in targets)], client, guests)
    unknown = claims.undeclared(client, targets, namespaces)
    step = f"list it in {NAME}.claims, as saved or as dispensable, and run `site.yml`"
    unsaved = [f"nobody saves the claim {listed(unknown)}: {step}"] if unknown else []
    outcome.note(ENVIRONMENT, "claims", Coverage.of(f"the claims in {listed(namespaces)}"), unsaved)
    if context.params.get("rds_name") and "backups" not in context.results.get("postgres", {}):  # RDS has no claim that would show this
        undeclared = "the role postgres has not declared the databases of RDS yet, so none was restored: run `site.yml`"
        outcome.mark(ENVIRONMENT, "databases", Verdict.BAD, [undeclared])
    missing: list[str] = []
    if context.store:
        with outcome.checking("secrets", ENVIRONMENT):
            with outcome.recovering():
                secrets = saved.newest(context.store).mounted()
            missing = services.unsaved(client, context.params["services_namespace"], secrets)
            stale = [f"the backup storage lacks today's value of the secret {listed(missing)}: run `backup.yml`"] if missing else []
            outcome.note(ENVIRONMENT, "secrets", Coverage.of("the secrets that services mount"), stale)
    # A run declares its claims and saves its secrets at its end.
    if (unknown or missing) and (run := before or changing(backend, backend.store())):
        raise Busy(f"another run is changing the environment, and has not saved it yet: {run}\n  Repeat the drill when that run has ended", **NOT_YET)
    return secrets


def searched(backend: StateBackend, own: Sequence[str], client: Client, known: Collection[str] = ()) -> list[str]:
    """Return the namespaces whose claims must be declared. In a cluster that the environment has made, those are all except the ones of its guests.

    ``known``: guests that may have no release yet, which would label their namespace.
    """
    found = {backend.services_namespace, *own}
    if backend.provider != "existing" and backend.lease in ("", backend.environment) and not backend.host:
        every = {each["metadata"]["name"]: labels.of(each).get(labels.ENVIRONMENT, "") for each in client.find(NAMESPACE)}
        guests = {*every.values(), *known} - {"", backend.environment}
        found |= {name for name, owner in every.items() if owner not in guests and not name.endswith(tuple(f"-{guest}" for guest in guests))}
    return sorted(found - {""})


@dataclass(frozen=True)
class Drill:
    """The steps inside the namespace."""

    context: BackupContext
    box: Sandbox
    outcome: Outcome
    secrets: services.Saved

    def run(self, skips: Sequence[str], seconds: int, candidates: Candidates | None = None) -> TrialOutcome | None:
        """Return the outcome for the candidates, if their trial has begun."""
        outcome, tools = self.outcome, self.context.results.get("postgres", {}).get("psql", {})
        users = {name for each in outcome.targets for name in each.target.services}
        skips = sorted(users) if "*" in skips else skips
        with outcome.checking("drill", ENVIRONMENT), ExitStack() as made:
            released = services.read(self.box.client, self.context.params["services_namespace"], users, skips)
            fence = services.fence(self.box, tools.get("namespace", ""), tools.get("pod", ""))
            data = Data(outcome, self.box.namespace, Ticker(self.context.progress), made)
            for kind, same in by_kind([each.target for each in outcome.targets], self.context):
                data.prove(kind, [each for each in outcome.targets if each.target in same])
            is_whole = len(data.copies) == len(outcome.targets)
            if not (candidates and is_whole):
                data.read_older_backups()
            made.callback(self.box.stop)
            (fence,) = self.box.run([fence], seconds)
            self._log_in(data.copies)
            idle = users.intersection(self.context.results.get("release", {}).get("services", ())) - {each.name for each in released.services}
            for name in sorted(idle):
                why = f"{NAME}.drill.skip_start names it" if name in skips else "it has no web process"
                said = [f"it was not started on the copies, because {why}"]
                outcome.mark(_subject(name), "start", Verdict.NOT_YET, said, "the start on the copies")
            # Services write, so they come after the comparison. Without all its data, a service could only fail for a cause that is known by now.
            if released.services and is_whole:
                self._name_left_out(released)
                self._start(released, data.copies, fence, seconds)
            if candidates and is_whole:
                trial = CandidateTrial(self.context, self.box, data.copies, self.secrets, fence, seconds, released)
                tried = self._try(trial, candidates, skips, data)
                data.read_older_backups()
                return tried
        return None

    def _try(self, trial: CandidateTrial, candidates: Candidates, skips: Sequence[str], data: Data) -> TrialOutcome:
        """A candidate says nothing about the backups, so its trial adds nothing to the drill's own outcome."""
        if self.outcome.has_failed("start"):
            return TrialOutcome(candidates.plan, unknown="the running services have not started on the copies")
        # The older backups are read while the pods start, but not while a migration's duration is measured.
        reading: list[Future[None]] = []
        with ThreadPoolExecutor(1) as pool:
            try:
                results = trial.run(candidates, skips, lambda: reading.append(pool.submit(data.read_older_backups)))
                tried = TrialOutcome(candidates.plan, results, details=trial.details)
            except SlipwayError as error:
                cause, *more = error.message.splitlines()  # the further lines may quote a log
                tried = TrialOutcome(candidates.plan, unknown=cause, details=[*trial.details, *more])
        for future in reading:
            future.result()
        return tried

    def _name_left_out(self, released: services.Released) -> None:
        forcing = tell.command(self.context.params.get("commands") or {}, "site", migrate_again="SERVICE")
        for line in (line for name in released.left_out for line in migrated.left_out(name, forcing)):
            self.context.progress(line)

    def _log_in(self, copies: Mapping[BackupTarget, Copy]) -> None:
        run = execute.connect(self.context.kubeconfig)
        for target, copy in copies.items():
            binding = self.secrets.get((self.context.params["services_namespace"], target.name), {})
            if binding.get("type") == b"postgresql":
                with self.outcome.checking("login", target.name):
                    services.log_in(run, self.box.namespace, copy.access, binding)
                    self.outcome.note(target.name, "login", Coverage.of("a login with the saved password"))

    def _start(self, released: services.Released, copies: Mapping[BackupTarget, Copy], fence: Object, seconds: int) -> None:
        self.outcome.images = {each.name: each.spec["containers"][0]["image"] for each in released.services}
        subjects = list(map(_subject, self.outcome.images))
        with self.outcome.checking("start", *subjects), self.outcome.recovering():
            services.start(self.box, released, copies, self.secrets, fence, seconds)
            for service in released.services:
                coverage = Coverage.of("the start of its web process on the copies", without=released.gaps(service))
                self.outcome.note(_subject(service.name), "start", coverage)


def _subject(service: str) -> str:
    return f"service {service}"
