# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask the services before and after a release, and fail it if one of them answers worse than before."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager, nullcontext, suppress
from dataclasses import dataclass, field, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import LeaseLost, NotReady, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Verdict
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import parts
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pods import START_SECONDS
from ansible_collections.slipway.platform.plugins.module_utils._delivery.diagnosis.observe import Diagnosis
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import asking, examining, requests, standards
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.asking import GLANCE, SETTLED, THOROUGH, Answers, Asker, Gateway
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.judge import Answer
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.pages import ASSET_ROLES, Outcome, Survey
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import Request
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.visiting import ENTRY_ONLY, Depth

Baseline = Mapping[str, Sequence[str]]
"""The services that answered before a release, each with its routes that failed even then."""

CAUSE = "NotAnswering"
_UNTIL_GOOD = replace(SETTLED, rounds=1)
"""For an unchanged service, which may only be reconnecting to a database that this run has restarted."""
_NEXT_STEP = (
    f"fix the service; if it needs over {START_SECONDS:.0f} s to start, give it a readinessProbe and a startupProbe; "
    "to ask another path, write `verify: /PATH` in the params of its route"
)


@dataclass(frozen=True)
class Settings:
    """``tools``: an image with BusyBox. ``undo``: False for a way back, which must stay whatever it answers.

    ``links``: follow the links of pages.
    """

    gateway: Gateway
    tools: str = ""
    undo: bool = True
    links: bool = False

    @classmethod
    def of(cls, option: Mapping[str, Any] | None) -> Settings | None:
        if not option:
            return None
        return cls(Gateway.of(option["gateway"]), option["tools"], option["undo"], option.get("links", False))

    @property
    def depth(self) -> Depth:
        return Depth(links=self.links)


@dataclass(frozen=True)
class HealthReport:
    """``answers``: for the results of modules. ``lines``: the same for people."""

    answers: list[dict[str, Any]] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    lines: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Guard:
    """Without ``settings``, it asks nobody."""

    client: Client
    namespace: str
    settings: Settings | None
    progress: Progress

    def baseline(
        self,
        before: Sequence[Object],
        changed: Collection[str],
        interrupted: Collection[str] = (),
    ) -> Baseline:
        """Ask the services that a release may break. ``interrupted``: those of an unfinished release."""
        if not (self.settings and self.settings.undo):
            return {}
        concerned = {*changed, *parts.callers(before, changed)}
        wanted = self._requests(before, concerned)
        running = {name: own for name, own in wanted.items() if name not in interrupted}
        with self._asker() as asker:
            answers = examining.examine(asker, running, GLANCE, {}, self.settings.depth)
        for name, own_answers in answers.items():
            self._note(name, parts.deployments(before)[name], examining.survey_of(own_answers))
        baseline: dict[str, Sequence[str]] = {}
        for name, own in wanted.items():
            routes = {request.route for request in own if not (request.off or request.redirect)}
            failing = {answer.request.route for answer in answers.get(name, ()) if _is_down(answer)}
            if routes - failing:
                baseline[name] = sorted(failing)
        return baseline

    def judge(self, manifests: Sequence[Object], changed: Collection[str], baseline: Baseline) -> HealthReport:
        """Ask all services. Raise ``NotReady`` if one that answered before fails now."""
        if self.settings is None:
            return HealthReport()
        wanted = self._requests(manifests, parts.deployments(manifests))
        own = {name: wanted.pop(name) for name in list(wanted) if name in changed}
        callers = {name: wanted.pop(name) for name in list(wanted) if name in baseline}
        with self._asker() as asker:
            diagnosis, depth = self._diagnosis(manifests, asker), self.settings.depth
            before = self._standards(manifests, baseline)
            answers = examining.examine(asker, own, THOROUGH, before, depth)
            _refuse_broken(answers, baseline, diagnosis)
            answers |= examining.examine(asker, callers, THOROUGH, before, depth)
            _refuse_broken(answers, baseline, diagnosis)
            answers |= examining.examine(replace(asker, tools=None), wanted, _UNTIL_GOOD, before, ENTRY_ONLY)
            return self._report(answers, changed, diagnosis)

    def judge_beside(self, manifests: Sequence[Object], service: str, workload: str, baseline: Baseline) -> None:
        """Ask the pods of a new version that has no users yet. Raise like ``judge``."""
        if self.settings is None or service not in baseline:
            return
        inside = [replace(request, https_port=0) for request in self._requests(manifests, [service]).get(service, ())]
        with self._asker() as asker:
            before = {workload: self._standards(manifests, baseline).get(service, Survey())}
            depth = replace(self.settings.depth, samples=False)  # the rollout weighs errors, with far more requests
            answers = examining.examine(replace(asker, coming=manifests), {workload: inside}, THOROUGH, before, depth)
            _refuse_broken({service: answers[workload]}, baseline, self._diagnosis(manifests, asker))

    def explained(self, error: SlipwayError, manifests: Sequence[Object]) -> SlipwayError:
        """Add to the error of a failed pod all that its start shows."""
        if not error.facts.get("pod"):
            return error
        failure = (error.facts["pod"], error.facts["container"], error.facts["cause"])
        faults: list[str] = []
        self.client.until = None
        with suppress(SlipwayError), self._asker() if self.settings else nullcontext() as asker:
            faults = self._diagnosis(manifests, asker).of_failure(*failure)
        return type(error)("\n".join([error.message, *faults]), **error.facts) if faults else error

    def _note(self, service: str, deployment: Object, survey: Survey) -> None:
        """Store the answers before the release. A rollout, or the run after a killed one, reads them later."""
        with self._despite_errors(f"the answers of {service} were not stored, so the new version may not be compared"):
            record = standards.read(self.client, self.namespace, service)
            noted = record.before_release(standards.image_of(deployment), survey, requests.removed(deployment))
            if noted != record:
                standards.write(self.client, self.namespace, service, noted)

    def _standards(self, manifests: Sequence[Object], baseline: Baseline) -> dict[str, Survey]:
        """A release is judged by the version that it has replaced, unless that could not be asked."""
        records: dict[str, standards.Record] = {}
        with self._despite_errors("the answers are not compared with those of the version before"):
            records = standards.read_all(self.client, self.namespace)
        surveys = {}
        for name, deployment in parts.deployments(manifests).items():
            record = records.get(name, standards.Record())
            is_replaced = name in baseline and record.replaced
            surveys[name] = record.replaced if is_replaced else record.standard(standards.image_of(deployment))
        return surveys

    @contextmanager
    def _despite_errors(self, consequence: str) -> Iterator[None]:
        """A record that can't be used must not hold up the release that repairs a service."""
        try:
            yield
        except LeaseLost:
            raise
        except SlipwayError as error:
            self.progress(f"{consequence}: {error.message}")

    def _diagnosis(self, manifests: Sequence[Object], asker: Asker | None) -> Diagnosis:
        """Without an asker, the diagnosis starts nothing in the cluster."""
        return Diagnosis(asking.cluster_of(self.client), asker.tools if asker else None, self.namespace, manifests)

    @contextmanager
    def _asker(self) -> Iterator[Asker]:
        """The requests have time limits of their own, so that of the release ends here."""
        assert self.settings
        self.client.until = None
        place = (self.client, self.namespace, self.settings.gateway)
        with asking.equipped(*place, self.settings.tools, self.progress) as asker:
            yield asker

    def _requests(self, manifests: Sequence[Object], services: Collection[str]) -> dict[str, list[Request]]:
        assert self.settings
        port, deployments = self.settings.gateway.https_port, parts.deployments(manifests)
        wanted = {name: requests.of(deployments[name], manifests, port) for name in deployments if name in services}
        return {name: own for name, own in wanted.items() if own}

    def _report(self, answers: Answers, changed: Collection[str], diagnosis: Diagnosis) -> HealthReport:
        assert self.settings
        health = HealthReport()
        stays = "no earlier version of it answered there" if self.settings.undo else "a rollback is never undone"
        for service, own in sorted(answers.items()):
            kept = f"The release stays, because {stays}" if service in changed else "This run has not changed it"
            health.answers.extend(answer.to_json(service) for answer in own if not answer.is_out_of_reach)
            health.lines.extend(f"{service}: {answer.line}" for answer in own)
            observer = diagnosis if service in changed else replace(diagnosis, tools=None)
            for answer in own:
                faults = observer.of_answer(service, answer) if answer.bad or service in changed else []
                if answer.bad:
                    failure = f"{service} fails: {answer.line}. {kept}; its verification will fail."
                    advice = [f"  next:  {line}"] if (line := examining.line_to_write([answer])) else []
                    health.warnings.append("\n".join([failure, *_log(answer), *faults, *advice]))
                elif faults:
                    failure = f"{service} answers badly: {answer.request.url}. Its verification will fail."
                    health.warnings.append("\n".join([failure, *faults]))
                elif service in changed:
                    health.warnings.extend(self._remarks(service, answer))
        return health

    def _remarks(self, service: str, answer: Answer) -> list[str]:
        """Return the warnings about an answer without a fault."""
        if answer.comparison.doubts:
            return [f"{service} is not proven: {answer.line}. Its verification will be unknown."]
        if answer.comparison.notes:
            return [f"{service}: {answer.line}"]
        if answer.verdict is Verdict.UNKNOWN and answer.counts:
            self.progress(f"it is unknown whether {service} answers: {answer.line}")
        return []


def _is_down(answer: Answer) -> bool:
    """A page that fails only now and then, or only behind the login, still has something to lose."""
    is_flaky = answer.visit is not None and answer.visit.entry.is_flaky
    return answer.bad and not (is_flaky or answer.has_only_old_faults)


def _refuse_broken(answers: Answers, baseline: Baseline, diagnosis: Diagnosis) -> None:
    for service in sorted(answers.keys() & baseline.keys()):
        for answer in answers[service]:
            if answer.bad and not answer.has_only_old_faults and answer.request.route not in baseline[service]:
                head = f"{service} answered before this release, but now {answer.line}"
                faults = [] if _lacks_only_files(answer) else diagnosis.of_answer(service, answer)
                next_step = _next_step(answer, answers[service])
                lines = [head, f"  cause: {CAUSE}", *_log(answer), *faults, f"  next:  {next_step}"]
                facts = {"service": service, "url": answer.request.url, "log": list(answer.log)}
                raise NotReady("\n".join(lines), cause=CAUSE, next_step=next_step, **facts)


def _lacks_only_files(answer: Answer) -> bool:
    """The errors in the log then have another cause, and a diagnosis would mislead."""
    pages = [failure.page for failure in answer.comparison.failures]
    return bool(pages) and all(page.role in ASSET_ROLES and page.outcome is Outcome.REFUSED for page in pages)


def _next_step(failed: Answer, answers: Sequence[Answer]) -> str:
    """A program that has answered needs no more time to start."""
    if not failed.comparison.failures:
        return _NEXT_STEP
    return "; ".join(filter(None, ["fix the service", examining.line_to_write(answers)]))


def _log(answer: Answer) -> list[str]:
    return ["  last log lines:", *(f"    {line}" for line in answer.log)] if answer.log else []
