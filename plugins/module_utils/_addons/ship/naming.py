# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give each hop of a route its tags: the build's, a candidate of the version, or the version."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.route import Environment, Hop, Route
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.versions import release, tags
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import candidates


@dataclass(frozen=True)
class Named:
    """``superseded``: the newest candidate of another commit, if this one becomes the next."""

    route: Route
    candidate: str = ""
    superseded: str = ""


@dataclass(frozen=True)
class _Candidate:
    """``is_own``: whether it is of the shipped commit; None if that is unknown."""

    tag: str
    is_own: bool | None


def name_hops(route: Route) -> Named:
    """Raise ``InvalidInput`` if the version can't be this commit's, or a policy refuses its form."""
    if route.commit.tags.get(route.version) is False:
        raise InvalidInput(f"the tag {route.version} is on another commit: git switch --detach {route.version}")
    is_release = tags.read(route.version, _scheme(route)).kind == "release"
    candidate_hops = [hop for hop in route.hops if is_release and _takes_candidates(route, hop)]
    candidate, superseded = _choose_candidate(route, candidate_hops) if is_release else ("", "")
    # A release is made from a candidate. Without an environment for those, the built images get that tag.
    tags_the_build = is_release and route.hops[0] not in candidate_hops
    source_tag = candidate if tags_the_build else route.commit.build
    hops = []
    for hop in route.hops:
        tag = candidate if hop in candidate_hops else route.version
        _check_form(hop, tag)
        hops.append(replace(hop, source_tag=source_tag, tag=tag))
        source_tag = tag
    return Named(replace(route, hops=hops), candidate, superseded)


def _scheme(route: Route) -> tags.Scheme:
    return route.hops[-1].policy.versions.scheme


def _takes_candidates(route: Route, hop: Hop) -> bool:
    is_final = route.ends and hop is route.hops[-1]
    return "rc" in hop.policy.versions.accept and not is_final


def _check_form(hop: Hop, tag: str) -> None:
    refusal = release.form(tag, hop.policy.versions.scheme, hop.policy.versions.accept)
    if isinstance(refusal, release.Refusal):
        raise InvalidInput(f"{hop.policy.environment}: {refusal.reason}")


def _choose_candidate(route: Route, candidate_hops: Sequence[Hop]) -> tuple[str, str]:
    """Return the candidate that this commit has. Or else return the next one, and the one before it."""
    seen: list[_Candidate] = []
    for candidate in _existing_candidates(route, candidate_hops):
        if candidate.is_own:
            return candidate.tag, ""
        seen.append(candidate)
    foreign_tags = {candidate.tag for candidate in seen if candidate.is_own is False}
    git_tags = candidates.of_release(route.version, route.commit.tags, _scheme(route))
    for tag in git_tags:
        if route.commit.tags[tag] and tag not in foreign_tags:
            return tag, ""
    used_tags = {*git_tags, *(candidate.tag for candidate in seen)}
    newest = next(iter(candidates.of_release(route.version, used_tags, _scheme(route))), "")
    return _candidate_after(route, newest), newest


def _candidate_after(route: Route, newest: str) -> str:
    number = _scheme(route).version(tags.to_version(newest)).rc if newest else 0
    core, separator, build = route.version.partition("_")
    return f"{core}-rc.{(number or 0) + 1}{separator}{build}"


def _existing_candidates(route: Route, candidate_hops: Sequence[Hop]) -> Iterator[_Candidate]:
    """The last environments come first, so that their people need no access to the earlier ones."""
    if not candidate_hops:
        yield from _tagged_builds(route)
    for hop in reversed(candidate_hops):
        yield from _promoted_candidates(route, hop.target)
        yield from _waiting_candidates(route, hop.target)


def _candidate_tags(route: Route, environment: Environment) -> list[str]:
    every_tag = {tag for service in route.services for tag in environment.images.tags(service)}
    return candidates.of_release(route.version, every_tag, _scheme(route))


def _tagged_builds(route: Route) -> Iterator[_Candidate]:
    for tag in _candidate_tags(route, route.first):
        digests = route.first.images.digests(route.services, tag)
        yield _Candidate(tag, digests.items() <= route.built_digests().items())


def _promoted_candidates(route: Route, environment: Environment) -> Iterator[_Candidate]:
    for tag in _candidate_tags(route, environment):
        commits = {commit for hashes in route.recorded_commits(environment, tag).values() for commit in hashes}
        yield _Candidate(tag, any(map(route.commit.is_named_by, commits)) if commits else None)


def _waiting_candidates(route: Route, environment: Environment) -> Iterator[_Candidate]:
    for saved in environment.waiting():
        for tag in candidates.of_release(route.version, [saved.plan.changes[0].version], _scheme(route)):
            yield _Candidate(tag, route.commit.is_named_by(saved.commit) if saved.commit else None)
