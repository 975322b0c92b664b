# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the steps that a commit still needs."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.route import Environment, Hop, Route
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.steps import STEPS
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.versions import release, tags

NAME = "name"
"""The step that gives built images the tag of a candidate, where no environment takes candidates."""


@dataclass(frozen=True)
class Task:
    """A step in an environment. ``hop``: that of a promotion."""

    step: str
    environment: str
    variables: Mapping[str, str] = field(default_factory=dict)
    hop: Hop | None = None

    @property
    def title(self) -> str:
        title = "name the candidate {tag}" if self.step == NAME else STEPS[self.step].title
        return f"{self.environment}: {title.format_map(self.variables)}"

    def can_run_beside(self, earlier: Task) -> bool:
        if NAME in (self.step, earlier.step) or self.environment != earlier.environment:
            return False
        return STEPS[self.step].aside and STEPS[earlier.step].verifies


@dataclass(frozen=True)
class Remaining:
    """``reached``: the last hop before the final one that the commit has passed."""

    tasks: Sequence[Task]
    reached: Hop | None
    is_built: bool

    @property
    def hops(self) -> list[Hop]:
        return [task.hop for task in self.tasks if task.hop]


def remaining(route: Route) -> Remaining:
    """Raise ``InvalidInput`` if the version is taken, or older than one that runs."""
    reached = next((hop for hop in reversed(route.hops[:-1]) if route.has_arrived(hop)), None)
    open_hops = list(route.hops[route.hops.index(reached) + 1 :] if reached else route.hops)
    is_built = reached is not None or route.has_all(route.built_digests())
    _refuse_taken_version(route)
    for hop in open_hops:
        _refuse_older_version(route, hop)

    tasks = [] if is_built else build_tasks(route)
    if not reached and _lacks_candidate_tag(route):
        tasks.append(Task(NAME, route.first.name, {"tag": route.hops[0].source_tag}))
    # A repeated promotion names a failed verification, also where no later gate asks for one.
    if reached and route.has_failed_verification(reached):
        open_hops.insert(0, reached)
    for hop in open_hops:
        tasks += _promotion_tasks(route, hop)
    return Remaining(tasks, reached, is_built)


def in_turns(tasks: Sequence[Task]) -> Iterator[tuple[Task, Task | None]]:
    """Yield each task with the following one, if that can run beside it."""
    queue = list(tasks)
    while queue:
        task = queue.pop(0)
        if queue and queue[0].can_run_beside(task):
            yield task, queue.pop(0)
        else:
            yield task, None


def build_tasks(route: Route) -> list[Task]:
    build = Task("build", route.first.name, {"tag": route.commit.build})
    return [build, *_evidence_tasks(route, "build", route.first)]


def _promotion_tasks(route: Route, hop: Hop) -> list[Task]:
    variables = {"version": hop.tag, "candidate": hop.source_tag, "commit": route.commit.hash}
    promotion = Task("promote", hop.target.name, variables, hop)
    return [promotion, *_evidence_tasks(route, "promote", hop.target)]


def _evidence_tasks(route: Route, step: str, environment: Environment) -> list[Task]:
    """Return the steps after this one whose evidence the next environment's gates ask for."""
    next_hop = next((hop for hop in route.hops if hop.source is environment), None)
    if next_hop is None:
        return []
    asked = {name for gate, part in next_hop.policy.parts.items() for name in gate.evidence(part)}
    asides_last = sorted(STEPS[step].then, key=lambda name: STEPS[name].aside)
    return [Task(name, environment.name) for name in asides_last if name in asked]


def _lacks_candidate_tag(route: Route) -> bool:
    tag = route.hops[0].source_tag
    return tag != route.commit.build and not route.has_all(route.first.images.digests(route.services, tag))


def _refuse_older_version(route: Route, hop: Hop) -> None:
    """The gate versions would deny it, but only after the environments before have released it."""
    scheme = hop.policy.versions.scheme
    shipped = tags.read(hop.tag, scheme)
    for service, running in hop.target.versions().items():
        if service in route.services and release.order(shipped, "", scheme, running, ""):
            cause = f"{hop.tag} is older than {running}, which {service} runs in {hop.target.name}"
            raise InvalidInput(f"{cause}. Choose a higher version, or roll {hop.target.name} back first")


def _refuse_taken_version(route: Route) -> None:
    """Judge each service by itself: an earlier run may have shipped some of them."""
    final = route.hops[-1]
    received = final.target.images.digests(route.services, final.tag)
    if received and not received.items() <= _offered_digests(route).items():
        cause = f"{final.target.name} has received {final.tag} already, and not from this commit"
        raise InvalidInput(f"{cause}. A version can't be reused: choose the next one")


def _offered_digests(route: Route) -> dict[str, str]:
    """Return the images of this commit that the environment before the last has."""
    if len(route.hops) == 1:
        return route.built_digests()
    previous = route.hops[-2]
    return previous.target.images.digests(route.arrived_services(previous), previous.tag)
