# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find what would stop a shipment later, and is known before its first step.

The subject of a problem is the environment whose steps it stops. Its remedy may have several lines.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.route import Hop, Route
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.tasks import Remaining, Task
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem, Severity
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.attestations import Attestations
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.signatures import Signatures
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import summary
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Saved

EVERY_ENVIRONMENT = ""


@dataclass(frozen=True)
class Needs:
    """The services, secrets, images and key of an environment. By default, nothing is missing.

    ``mistakes``: those of score.yaml. ``secrets``: the report on those without a value. ``missing_key``: its file.
    """

    services: Collection[str] | None = None
    mistakes: str = ""
    secrets: str = ""
    lock: str = ""
    unlocked_images: Sequence[str] = ()
    has_signer: bool = True
    missing_key: str = ""
    missing_public_keys: Sequence[str] = ()
    outputs: Sequence[str] = ()
    is_known: bool = True


def of_checkout(changes: Sequence[str]) -> Iterator[Problem]:
    if changes:
        cause = f"A version must be a commit, but these files differ from it: {summary.some(changes)}"
        remedy = "Commit these changes, or stash them. For a submodule: git submodule update"
        yield Problem(EVERY_ENVIRONMENT, cause, remedy)


def of_locks(route: Route, needs: Iterable[Needs]) -> Iterator[Problem]:
    """Environments may share a lock file."""
    for lock, images in dict.fromkeys((own.lock, tuple(own.unlocked_images)) for own in needs if own.unlocked_images):
        cause = f"{lock} has no digest for {summary.some(images)}."
        yield Problem(EVERY_ENVIRONMENT, cause, f"Run ./slipway {route.first.name} deploy, and commit that file.")


def of_needs(route: Route, environment: str, needs: Needs) -> Iterator[Problem]:
    if not needs.is_known:
        cause = f"{environment} can't be read from here, so it was not checked."
        yield Problem(environment, cause, severity=Severity.WARNING)
    if needs.missing_public_keys and environment != route.first.name:
        cause = f"The policy of {environment} names public keys that do not exist: {summary.some(needs.missing_public_keys)}."
        yield Problem(environment, cause, f"Get them from their owners, or create one: ./slipway {environment} key NAME")
    unlisted = [name for name in route.services if needs.services is not None and name not in needs.services]
    if unlisted:
        cause = f"{environment} lacks {summary.some(unlisted)}, which {route.last.name} gets only through it."
        yield Problem(environment, cause, f"Add it to slipway_services of {environment}, or use --service.")
    for report in filter(None, (needs.mistakes, needs.secrets)):
        first_line, _, more_lines = report.partition("\n")
        yield Problem(environment, f"{environment}: {first_line}", more_lines)


def of_policies(hops: Sequence[Hop]) -> Iterator[Problem]:
    for hop in (each for each in hops if each.policy.vague):
        cause = f"The policy of {hop.target.name} has keys of people, and does not name the keys that count."
        yield Problem(hop.target.name, cause, f"Write `by: [NAME]` in {', '.join(hop.policy.vague)}.")


def of_tests(route: Route, hops: Sequence[Hop], untested: Collection[str]) -> Iterator[Problem]:
    """Name the first policy that asks for tests which no build will sign, and nobody else has signed."""
    for hop in hops:
        part = hop.policy.part(Attestations)
        if not (part and any(required.type == "tested" for required in part.required)):
            continue
        if lacking := [name for name in untested if not _has_test_result(route, hop, name)]:
            name = hop.target.name
            cause = f"{name} asks for a test result, but the score.yaml of {', '.join(lacking)} names no tests."
            in_build = "Run them in the Containerfile, and write under metadata.slipway: build: {tests: unit}"
            in_pod = "Tests that need a database can be a smoke.command there."
            its_key = f"The key of {hop.source.name} signs their result, so add it to `by` in the policy."
            without = f"Or remove `type: tested` from {name}'s policy.yml."
            yield Problem(name, cause, f"{in_build}\n{in_pod} {its_key}\n{without}")
            return


def _has_test_result(route: Route, hop: Hop, service: str) -> bool:
    """Another tool may have signed one for an image that is built already."""
    for environment, tag in ((hop.source, hop.source_tag), (route.first, route.commit.build)):
        with suppress(SlipwayError):
            for digest in environment.images.digests([service], tag).values():
                if environment.images.facts(service, digest, None, "tested", None):
                    return True
    return False


def of_lost_commits(route: Route, hops: Sequence[Hop], again: str) -> Iterator[Problem]:
    """Name the environments that run a commit which this one does not contain."""
    for hop in hops:
        for tag, commit in sorted(_running_commits(route, hop)):
            contains = route.commit.contains(commit)
            runs = f"{hop.target.name} runs {tag} from commit {commit[:12]}"
            if contains is None:
                cause = f"{runs}, and this shallow clone can't tell whether it contains that."
                remedy = f"Fetch the history: git fetch --unshallow\nTo go on without it: {again} --replace"
                yield Problem(hop.target.name, cause, remedy)
            elif not contains:
                remedy = f"Pull or merge it first.\nTo take its changes out: {again} --replace"
                yield Problem(hop.target.name, f"{runs}, which this checkout does not contain.", remedy)


def _running_commits(route: Route, hop: Hop) -> Iterator[tuple[str, str]]:
    running = {service: tag for service, tag in hop.target.versions().items() if service in route.services and tag}
    for tag in set(running.values()):
        with suppress(SlipwayError):  # the promotion names the access that it lacks
            recorded = route.real_commits(hop.target, tag)
            commits = {commit for name in running if running[name] == tag for commit in recorded.get(name, ())}
            yield from ((tag, commit) for commit in commits)


def of_approved_plans(route: Route, hops: Sequence[Hop], again: str) -> Iterator[Problem]:
    """Name the approved plans of this version that another commit has made."""
    for hop in hops:
        plans = hop.target.waiting()
        if any(is_own_plan(route, hop, saved) for saved in plans):  # an earlier run has asked again on request
            continue
        rivals = [saved for saved in plans if _is_rival(route, hop, saved)]
        counted = [((saved.commit or "")[:12], count_approvals(hop, saved)) for saved in rivals]
        for commit, approvals in dict.fromkeys(counted):  # each service may have a plan of its own
            if approvals:
                has = f"{approvals} approval{'' if approvals == 1 else 's'}"
                cause = f"{hop.tag} waits in {hop.target.name} with {has}, but from commit {commit}."
                keep = f"To carry that plan out: git switch --detach {commit} && {again}"
                yield Problem(hop.target.name, cause, f"{keep}\nTo ask again for this commit: {again} --replace")


def is_own_plan(route: Route, hop: Hop, saved: Saved) -> bool:
    planned = {change.service for change in saved.plan.changes if change.version == hop.tag}
    return route.commit.is_named_by(saved.commit) and planned == set(route.services)


def _is_rival(route: Route, hop: Hop, saved: Saved) -> bool:
    is_of_another_commit = bool(saved.commit) and not route.commit.is_named_by(saved.commit)
    replaced = [change for change in saved.plan.changes if change.service in route.services and change.digest]
    return is_of_another_commit and any(change.version == hop.tag for change in replaced)


def count_approvals(hop: Hop, saved: Saved) -> int:
    """Count those of any signer; the gate judges them. An unreadable registry has none."""
    change = saved.plan.changes[0]
    with suppress(SlipwayError):
        approvals = hop.source.images.facts(change.service, change.digest, hop.target.name, "approved", None)
        return [approval.predicate.get("plan") for approval in approvals].count(saved.plan.hash)
    return 0


def first_task_without_key(route: Route, left: Remaining, needs: Mapping[str, Needs]) -> Task | None:
    """Return the step at which this run hands over to somebody else."""
    first_policy = route.hops[0].policy
    asks_for_evidence = any(gate.evidence(part) for gate, part in first_policy.parts.items())
    build_must_sign = asks_for_evidence or first_policy.part(Signatures) is not None
    for task in left.tasks:
        known = needs.get(task.environment, Needs())
        must_sign = task.step == "promote" or (task.step == "build" and build_must_sign)
        if must_sign and (known.missing_key or not known.has_signer):
            return task
    return None
