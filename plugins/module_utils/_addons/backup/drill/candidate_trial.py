# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Try the candidates of a plan on a drill's copies: migrate under the running versions, and then ask both versions."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill import breaking_changes, databases, planned, sandbox_pods, services
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill.downtime import Downtime, about
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill.sandbox import Sandbox
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill.sandbox_pages import ProbeResult, SandboxProber
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill.sandbox_pods import Original
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupContext, BackupTarget, Copy, listed
from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotReady
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import exact
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import POD, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ready import is_ready
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.tried import BreakingChange, ServiceTrial
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import asking, comparison

Answers = Mapping[str, ProbeResult]
"""By service."""

_LOG_LINES = 20
_POLL_SECONDS = 0.3
_LOOK_SECONDS = 30.0


@dataclass
class Findings:
    """The results of a service's trial so far. ``targets``: the data that its migration reaches."""

    service: str
    targets: Sequence[BackupTarget]
    is_migrated: bool = False
    migration_seconds: float | None = None
    failure: str = ""
    harms: list[BreakingChange] = field(default_factory=list)
    gaps: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    downtime: Downtime = field(default_factory=Downtime)

    def fail(self, cause: str, lacking: Sequence[str]) -> None:
        """``lacking``: see ``Planned.lacks``."""
        if lacking:
            text = f"{cause}, perhaps because only the promotion brings {listed(lacking)}"
            self.harms.append(breaking_changes.breaking_change(breaking_changes.UNTRIED, self.service, text))
        else:
            self.failure = cause

    def signed(self, digest: str) -> ServiceTrial:
        by_name: dict[str, list[str]] = {}
        for harm in self.harms:
            by_name.setdefault(harm.name, []).append(harm.text)
        merged = tuple(BreakingChange(name, "; ".join(dict.fromkeys(texts))) for name, texts in by_name.items())
        gaps = tuple(dict.fromkeys(self.gaps))
        return ServiceTrial(self.service, digest, self.migration_seconds, self.failure, merged, gaps, tuple(self.notes))


@dataclass
class CandidateTrial:
    """``running``: the services whose sandbox pods are ready on the copies. ``fence``: the running pod.

    ``details``: logs and paths, which may quote rows. They are for the screen alone.
    """

    context: BackupContext
    box: Sandbox
    copies: Mapping[BackupTarget, Copy]
    saved: services.Saved
    fence: Object
    seconds: int
    running: services.Released
    details: list[str] = field(default_factory=list)

    def run(
        self,
        candidates: planned.Candidates,
        left_out: Collection[str],
        after_migrations: Callable[[], object],
    ) -> list[ServiceTrial]:
        """Raise ``SlipwayError`` if the outcome is unknown. ``left_out``: the services that must not be started."""
        coming = planned.read(self.box.client, self._namespace, candidates, left_out)
        trials = [Findings(name, self._targets_of(coming.migrations.get(name))) for name in candidates.digests]
        users = sorted({name for trial in trials for name in self._users(trial)})
        before = {name: self._probe(self._running_asker, name, None) for name in users}
        for trial in trials:
            self._migrate(trial, coming, before)
        self.box.remove([original.pod_name for original in self.running.services], patient=False)
        after_migrations()
        migrated = [trial for trial in trials if trial.is_migrated]
        if migrated and not any(trial.failure for trial in trials):
            self._try_both_versions(migrated, coming, before)
        return [trial.signed(candidates.digests[trial.service]) for trial in trials]

    @property
    def _namespace(self) -> str:
        return str(self.context.params["services_namespace"])

    def _targets_of(self, migration: planned.Migration | None) -> list[BackupTarget]:
        read = {name for _, name in migration.pod.reads} if migration else set()
        return [target for target in self.copies if target.name in read]

    def _users(self, trial: Findings) -> list[str]:
        """Return the started services that share the data. A service may have had another name."""
        using = {name for target in trial.targets for name in target.services}
        names = {target.name for target in trial.targets}
        reading = [original for original in self.running.services if names & {name for _, name in original.reads}]
        return [original.name for original in self.running.services if original.name in using or original in reading]

    @cached_property
    def _running_asker(self) -> SandboxProber:
        routes = asking.routing_objects(self.box.client, self._namespace)
        return SandboxProber(self.box, self.running, routes, self.context.progress)

    def _probe(self, asker: SandboxProber, name: str, earlier: ProbeResult | None) -> ProbeResult:
        version = "running version" if asker is self._running_asker else "candidate"
        with Ticker(self.context.progress).during(f"Asking the {version} of {name}"):
            return asker.probe(name, earlier)

    # -- the migration

    def _migrate(self, trial: Findings, coming: planned.Planned, answers: Answers) -> None:
        if not trial.targets:
            trial.gaps.append("the migration, because no backup has its data")
            return
        migration, released = coming.migrations[trial.service], coming.released
        sandbox_pod_of = services.connect(self.box, released, self.copies, self.saved, self.fence, self.seconds)
        reader = databases.Databases(self.context, self.box.namespace, self.saved, released.servers)
        with_schema = [target for target in trial.targets if target.kind in databases.KINDS]
        copies = {target: reader.opened(target, self.copies[target]) for target in with_schema}
        with Ticker(self.context.progress).during(f"Migrating the copy for {trial.service}"):
            before = {target: databases.contents_of(copies[target]) for target in with_schema}
            for target in with_schema:
                looking = reader.opened(target, self.copies[target], _LOOK_SECONDS)
                trial.downtime.watch_locks(looking, before[target].tables)
            pod = self._run_watched(trial, sandbox_pod_of(migration.pod, migration.seconds), migration, answers)
            if cause := self._failure(pod, trial, migration):
                trial.fail(cause, coming.lacks([migration.pod]))
                return
            use = trial.downtime.ask_again
            after = {target: databases.contents_of(copies[target], before[target].catalog, use) for target in with_schema}
        trial.is_migrated = True
        for target in with_schema:
            trial.harms += breaking_changes.of_database(target.name, before[target], after[target])
            trial.gaps += breaking_changes.gaps(before[target], after[target])
        others = [target.name for target in trial.targets if target not in with_schema]
        trial.gaps += [f"the changes to {listed(others)}"] if others else []

    def _run_watched(self, trial: Findings, manifest: Object, migration: planned.Migration, answers: Answers) -> Object:
        """Run a migration while the running versions serve, as in a release, and keep asking them."""
        sharing = [original.pod_name for original in self.running.services if original.claims & migration.pod.claims]
        self.box.remove(sharing)  # a volume may serve only one node
        for name in self._serving(trial):
            trial.downtime.watch_service(name, self._running_asker.watcher(name, answers[name]))
        with trial.downtime.measuring():
            pod = self._run_to_its_end(manifest, migration.seconds)
        for name in sorted(set(self._users(trial)) - set(self._serving(trial))):
            trial.downtime.failures.pop(name, None)
            trial.gaps.append(f"the answers of {name} during the migration")
        found, notes = trial.downtime.told()
        trial.harms += found
        trial.notes += notes
        trial.gaps += trial.downtime.gaps()
        return pod

    def _serving(self, trial: Findings) -> list[str]:
        """Return the users of the data whose sandbox pods run. A long migration outlasts a sandbox pod's lifetime."""
        users = [original for original in self.running.services if original.name in self._users(trial)]
        pods = {original.name: self.box.client.get(POD, self.box.namespace, original.pod_name) for original in users}
        return [name for name, pod in pods.items() if pod and pod["status"].get("phase") == "Running"]

    def _run_to_its_end(self, manifest: Object, seconds: int) -> Object:
        """Return the pod of a migration that has ended by itself or by its deadline."""
        client, name = self.box.client, manifest["metadata"]["name"]
        try:
            self.box.run([manifest], self.seconds)
        except NotReady:
            if not _has_run(client.get(POD, self.box.namespace, name)):
                raise
        for _ in client.poll(seconds + self.seconds, _POLL_SECONDS):
            pod = client.get(POD, self.box.namespace, name)
            if pod is None or pod["status"].get("reason") not in (None, "DeadlineExceeded"):
                break
            if pod["status"].get("phase") in ("Succeeded", "Failed"):
                return pod
        raise NotReady(f"the cluster has removed or lost the pod {name} before its migration ended")

    def _failure(self, pod: Object, trial: Findings, migration: planned.Migration) -> str:
        """Note the duration, and return why the migration has failed; empty if it has not."""
        container = pod["spec"]["containers"][0]["name"]
        [state] = [status["state"] for status in pod["status"]["containerStatuses"] if status["name"] == container]
        ended = state.get("terminated") or {}
        if ended.get("startedAt") and ended.get("finishedAt"):
            began, finished = timestamps.parse(ended["startedAt"]), timestamps.parse(ended["finishedAt"])
            trial.migration_seconds = max((finished - began).total_seconds(), 1.0)  # the cluster tells whole seconds
        if pod["status"]["phase"] == "Succeeded":
            return ""
        log = self.box.client.log(self.box.namespace, pod["metadata"]["name"], container, lines=_LOG_LINES)
        self._note(f"The log of the migration of {trial.service} ends with:", log)
        if pod["status"].get("reason") == "DeadlineExceeded":
            return f"the migration did not end within its timeout of {exact(migration.seconds)}"
        if ended.get("reason") == "OOMKilled":
            return "the migration exceeded its memory limit"
        return f"the migration failed with exit status {ended['exitCode']}" if ended else "the migration did not start"

    # -- the services

    def _try_both_versions(self, trials: Sequence[Findings], coming: planned.Planned, before: Answers) -> None:
        """Start the running versions anew, as a rollback does: some programs check the schema only when they start."""
        asked = self._with_startable_candidate(trials, coming)
        returning = replace(self.running, services=list(map(sandbox_pods.without_migration, self.running.services)))
        self.box.remove([original.pod_name for original in returning.services])
        in_turn = any(original.claims for original in returning.services)  # a volume may serve only one node
        began = self.box.client.clock()
        unready = self._start([*([coming.released] if asked else []), *([] if in_turn else [returning])])
        start_seconds = self.box.client.clock() - began
        self._judge_candidates(asked, coming, before, [original for original in unready if original.is_planned])
        if any(trial.failure for trial in trials):
            return
        if in_turn:
            self.box.remove([original.pod_name for original in coming.released.services])
            unready = self._start([returning])
        broken = self._judge_the_way_back(trials, before, {each.name for each in unready if not each.is_planned})
        for trial in (trial for trial in asked if trial.service in broken):
            seconds = trial.downtime.failing_seconds(trial.service) + start_seconds
            trial.notes.append(f"the running {trial.service} will fail until the new one serves, for {about(seconds)}")

    def _with_startable_candidate(self, trials: Sequence[Findings], coming: planned.Planned) -> list[Findings]:
        """Without the running version's start, nothing tells whether a service can start in a closed namespace."""
        startable = {original.name for original in coming.released.services}
        asked = [trial for trial in trials if trial.service in startable and self._users(trial)]
        for trial in (trial for trial in trials if trial not in asked):
            trial.gaps.append("the start of the candidate")
        return asked

    def _judge_candidates(
        self,
        trials: Sequence[Findings],
        coming: planned.Planned,
        before: Answers,
        unready: Sequence[Original],
    ) -> None:
        for trial in trials:
            if unready:
                names = listed([original.name for original in unready])
                trial.fail(f"the candidate of {names} does not start after the migration", coming.lacks(unready))
            else:
                self._judge_candidate(trial, coming, sum((before[name] for name in self._users(trial)), ProbeResult()))

    def _judge_candidate(self, trial: Findings, coming: planned.Planned, earlier: ProbeResult) -> None:
        asker = SandboxProber(self.box, coming.released, coming.routing, self.context.progress)
        probed = self._probe(asker, trial.service, earlier)
        worse, lost = probed.worse_than(earlier, probed.removed)
        trial.gaps += probed.gaps("the candidate", earlier)
        if not (worse or lost):
            return
        faults = "; ".join(breaking_changes.told(worse, lost))
        trial.fail(f"the candidate is worse than the running version: {faults}", coming.lacks(coming.released.services))
        self._note(f"The candidate of {trial.service} fails at:", [page.line for page in worse])
        self._note("The log of the candidate ends with:", asker.log(trial.service, _LOG_LINES))
        if line := comparison.line_to_write(worse, probed.removed):
            self._note("If these pages were removed on purpose, write below metadata.slipway in score.yaml:", [line])
        if line := comparison.line_for_slower(worse, probed.slower):
            self._note("If these pages may take that long, write below metadata.slipway in score.yaml:", [line])

    def _judge_the_way_back(self, trials: Sequence[Findings], before: Answers, unready: Collection[str]) -> set[str]:
        """Return the running versions whose pages fail on the migrated data."""
        broken = set()
        for trial in (trial for trial in trials if not self._users(trial)):
            trial.gaps.append("the running version on the migrated data")
        for name, earlier in before.items():
            found, gaps = ([breaking_changes.of_start(name)], []) if name in unready else self._way_back(name, earlier)
            if found and name not in unready:
                broken.add(name)
            for trial in (trial for trial in trials if name in self._users(trial)):
                trial.harms += found
                trial.gaps += gaps
        return broken

    def _way_back(self, name: str, earlier: ProbeResult) -> tuple[list[BreakingChange], list[str]]:
        """Return the harms to a running version, and the gaps."""
        probed = self._probe(self._running_asker, name, earlier)
        worse, lost = probed.worse_than(earlier)
        self._note(f"After the migration, the running version of {name} fails at:", [page.line for page in worse])
        if worse or lost:
            self._note("The log of the running version ends with:", self._running_asker.log(name, _LOG_LINES))
        return breaking_changes.of_pages(name, worse, lost), probed.gaps("the running version", earlier)

    def _start(self, releases: Sequence[services.Released]) -> list[Original]:
        """Return the services whose programs have run, but are not ready. Raise if the cluster is the cause."""
        waiting: dict[str, tuple[Original, Object]] = {}
        for released in releases:
            sandbox_pod_of = services.connect(self.box, released, self.copies, self.saved, self.fence, self.seconds)
            waiting |= {each.pod_name: (each, sandbox_pod_of(each, 3 * self.seconds)) for each in released.services}
        unready = []
        while waiting:
            try:
                self.box.run([manifest for _, manifest in waiting.values()], self.seconds)
                break
            except NotReady as error:
                # Pods that are only slower than the one that has failed get their time.
                blamed = [error.facts.get("pod", "")] if not error.facts.get("expired") else list(waiting)
                pods = {name: self.box.client.get(POD, self.box.namespace, name) for name in waiting if name in blamed}
                failed = [name for name, pod in pods.items() if pod and not is_ready(pod) and _has_run(pod)]
                if not failed:
                    raise
                self._note("A service did not start on the migrated copy:", error.message.splitlines())
                unready += [waiting.pop(name)[0] for name in failed]
        return unready

    def _note(self, heading: str, lines: Sequence[str]) -> None:
        self.details += [heading, *(f"    {printable(line)}" for line in lines)] if lines else []


def _has_run(pod: Object | None) -> bool:
    """Tell whether a program of the service itself has started."""
    status = (pod or {}).get("status") or {}
    statuses = [*status.get("initContainerStatuses", ()), *status.get("containerStatuses", ())]
    own = [status for status in statuses if status["name"] != sandbox_pods.CLOSED]
    states = [status.get(key) or {} for status in own for key in ("state", "lastState")]
    return any("running" in state or "terminated" in state for state in states)
