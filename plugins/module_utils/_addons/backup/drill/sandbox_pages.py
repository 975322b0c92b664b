# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask sandbox pods for their pages, and follow their links: a copy is the one place where that is harmless."""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, field, replace

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill.sandbox import Sandbox
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill.sandbox_pods import Original
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill.services import Released
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import POD, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.service import Cluster, Subject
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import asking, requests, visiting
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.comparison import Difference, compare
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.judge import Answer
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.pages import Survey


@dataclass(frozen=True)
class ProbeResult:
    """The answers of a service at its routes, and its pages."""

    answers: Sequence[Answer] = ()
    survey: Survey = field(default_factory=Survey)

    def __add__(self, other: ProbeResult) -> ProbeResult:
        return ProbeResult([*self.answers, *other.answers], Survey((*self.survey.visits, *other.survey.visits)))

    @property
    def removed(self) -> set[str]:
        return {path for answer in self.answers for path in answer.request.removed}

    @property
    def slower(self) -> set[str]:
        return {path for answer in self.answers for path in answer.request.slower}

    def worse_than(self, before: ProbeResult, removed: Collection[str] = ()) -> tuple[Sequence[Difference], list[str]]:
        """Return the worse pages, and the paths of further requests that have lost their good answer.

        These cover gRPC, and the texts that smoke requests expect.
        """
        pages = compare(before.survey, self.survey, removed).failures
        lost = {answer.request.path for answer in self.answers if answer.bad and before._was_good(answer)}
        return pages, sorted(lost - {page.path for page in pages})

    def gaps(self, version: str, before: ProbeResult) -> list[str]:
        """A request that has failed in the closed namespace before proves nothing."""
        if not self.answers:
            return [f"the answers of {version}, which has no route"]
        unproven = [answer for answer in self.answers if not (answer.good or answer.request.off)]
        unknown = [answer for answer in unproven if not (answer.bad and before._was_good(answer))]
        gaps = [f"the answer of {version} at {answer.request.path}" for answer in unknown]
        compared = compare(before.survey, self.survey)
        undecided = dict.fromkeys(difference.subject for difference in (*compared.faults, *compared.doubts))
        gaps += [f"the answer of {version} to {subject}" for subject in undecided]
        return gaps + [gap for visit in self.survey.visits for gap in visit.gaps]

    def _was_good(self, later: Answer) -> bool:
        asked = (later.request.host, later.request.path)
        return any(answer.good and (answer.request.host, answer.request.path) == asked for answer in self.answers)


@dataclass(frozen=True)
class SandboxProber:
    """A sandbox pod is a bare pod without routes, so the objects of its original stand in."""

    box: Sandbox
    released: Released
    routes: Sequence[Object]
    progress: Progress

    def probe(self, name: str, earlier: ProbeResult | None = None) -> ProbeResult:
        """Wait until a sandbox pod answers, and visit its pages, also those that it had ``earlier``."""
        asker, own = self._asking(name)
        answers = asker.ask({name: own}, asking.THOROUGH)[name]
        # A link that works only once, such as one that marks a message as read, must not count against the migration.
        known = earlier.survey if earlier else visiting.visit(asker, name, own, follow_links=True, samples=False)
        return ProbeResult(answers, visiting.visit(asker, name, own, follow_links=True, earlier=known))

    def watcher(self, name: str, earlier: ProbeResult) -> Callable[[], bool]:
        """Return a function that asks for the pages that a sandbox pod had ``earlier``, and tells whether one is worse.

        It is a user who has signed in before, and stays.
        """
        asker, own = self._asking(name)
        depth = visiting.Depth(samples=False, links=True, stays_signed_in=True)
        visitors = [(visiting.Visitor(asker, name, request), request) for request in own if request.has_page]

        def fails() -> bool:
            visits = [visitor.visit(depth, earlier.survey.find(one.host, one.target)) for visitor, one in visitors]
            return bool(compare(earlier.survey, Survey(tuple(visits))).failures)

        fails()
        return fails

    def _asking(self, name: str) -> tuple[asking.Asker, list[requests.Request]]:
        cluster = asking.cluster_of(self.box.client)
        asker = asking.Asker(cluster, self.box.namespace, None, subject_of=self._subject, routes=self.routes)
        asker = replace(asker, secrets_in=self._original(name).namespace, progress=self.progress)
        own = requests.of(self.released.deployments[name], self.routes)
        return asker, [request for request in own if not request.redirect]  # no gateway serves the closed namespace

    def log(self, name: str, lines: int) -> list[str]:
        original = self._original(name)
        container = original.spec["containers"][0]["name"]
        return self.box.client.log(self.box.namespace, original.pod_name, container, lines=lines)

    def _original(self, name: str) -> Original:
        return next(service for service in self.released.services if service.name == name)

    def _subject(self, cluster: Cluster, namespace: str, name: str) -> Subject:
        pod = cluster.need(POD, namespace, self._original(name).pod_name)
        original = self.released.deployments[name]
        single = original | {"spec": original["spec"] | {"replicas": 1}, "status": {}}
        return Subject(namespace, name, single, (pod,))
