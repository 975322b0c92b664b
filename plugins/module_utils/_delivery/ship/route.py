# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Name the version in each environment, and find the steps that a commit still needs.

Nothing is noted on this machine. Tags, records and waiting plans tell how far a commit has come, so any checkout can
go on. They only choose the steps: each promotion asks its gates itself.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Protocol

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.versions import release
from ansible_collections.slipway.platform.plugins.module_utils._base.versions import tags as tag_names
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.attestations import Attestations
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.policy import Policy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import candidates
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.last_verdict import failure
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Saved
from ansible_collections.slipway.platform.plugins.module_utils._delivery.ship.commit import Commit
from ansible_collections.slipway.platform.plugins.module_utils._delivery.ship.steps import STEPS

NAME = "name"
"""The task that gives built images the tag of a candidate, where no environment takes candidates."""


class Stop(Protocol):
    """An environment on the way."""

    @property
    def name(self) -> str: ...
    @property
    def images(self) -> candidates.Folder: ...
    def waiting(self) -> Sequence[Saved]: ...
    def versions(self) -> Mapping[str, str]: ...


@dataclass(frozen=True)
class Task:
    step: str
    environment: str
    variables: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Route:
    """``stops``: from the environment that builds to the named one. ``policies``: those of all but the first.

    ``ends``: no environment follows the last, which so gets the version itself, and not a candidate.
    ``untested``: the services whose score.yaml names no tests.
    """

    version: str
    commit: Commit
    services: Collection[str]
    stops: Sequence[Stop]
    policies: Sequence[Policy]
    ends: bool = True
    untested: Sequence[str] = ()

    @property
    def _scheme(self) -> tag_names.Scheme:
        return self.policies[-1].versions.scheme

    def tasks(self) -> tuple[list[Task], list[str]]:
        """Return the tasks, and notes for the person. Raise ``InvalidInput`` if the version can't be this commit's."""
        takers = self._takers()
        # A release is made from a candidate. Without an environment for those, the built images get that tag.
        names_build = takers is not None and 1 not in takers
        candidate, notes = ("", []) if takers is None else self._candidate(takers)
        names = [candidate if at in (takers or ()) else self.version for at in range(len(self.stops))]
        names[0] = candidate if names_build else self.commit.build
        self._check(names)
        last = len(self.stops) - 1
        reached = next((at for at in range(last - 1, 0, -1) if self._has_received(at, names[at])), 0)
        is_built = bool(reached) or self._all(self._built())
        self._refuse_taken(names, reached == last - 1 and is_built)
        for at in range(reached + 1, last + 1):
            self._refuse_older(at, names[at])
        found = [] if is_built else self.build()
        if names_build and not reached and not self._all(self.stops[0].images.digests(self.services, candidate)):
            found.append(Task(NAME, self.stops[0].name, {"tag": candidate}))
        for at in range(self._first_to_promote(reached, names[reached]), last + 1):
            variables = {"version": names[at], "candidate": names[at - 1], "commit": self.commit.hash}
            found += [Task("promote", self.stops[at].name, variables), *self._evidence("promote", at)]
        if self._has_received(last, names[last]):
            notes.append(f"{self.stops[last].name} has received {names[last]} already; the last step only confirms it")
        elif is_built:
            notes.append(f"{self.stops[reached].name} has {names[reached] if reached else self.commit.build} already")
        return found, [*notes, *self.missing_tests(reached + 1)]

    def missing_tests(self, first: int) -> list[str]:
        """Name the first policy from this stop on that asks for tests which no build will sign."""
        for policy in self.policies[first - 1 :] if self.untested else ():
            if (part := policy.part(Attestations)) and any(each.type == "tested" for each in part.required):
                names = ", ".join(self.untested)
                return [
                    f"{policy.environment} asks for a test result, but the score.yaml of {names} names no tests.",
                    "Run them in the Containerfile, and write under metadata.slipway: build: {tests: unit}",
                    f"Or remove `type: tested` from {policy.environment}'s policy.yml.",
                ]
        return []

    def _all(self, digests: Mapping[str, str]) -> bool:
        return len(digests) == len(self.services)

    def build(self) -> list[Task]:
        return [Task("build", self.stops[0].name, {"tag": self.commit.build}), *self._evidence("build", 0)]

    def _evidence(self, step: str, at: int) -> Iterator[Task]:
        parts = self.policies[at].parts if at < len(self.policies) else {}
        asked = {name for gate, part in parts.items() for name in gate.evidence(part)}
        return (Task(name, self.stops[at].name) for name in STEPS[step].then if name in asked)

    def _takers(self) -> list[int] | None:
        """Return the stops that get a candidate of the version; None if that is no release."""
        if self.commit.tags.get(self.version) is False:
            raise InvalidInput(f"the tag {self.version} is on another commit: git switch --detach {self.version}")
        if tag_names.read(self.version, self._scheme).kind != "release":
            return None
        takers = [at for at, each in enumerate(self.policies, 1) if "rc" in each.versions.accept]
        return [at for at in takers if not (self.ends and at == len(self.policies))]

    def _check(self, names: Sequence[str]) -> None:
        for name, policy in zip(names[1:], self.policies, strict=True):
            refusal = release.form(name, policy.versions.scheme, policy.versions.accept)
            if isinstance(refusal, release.Refusal):
                raise InvalidInput(f"{policy.environment}: {refusal.reason}")

    def _built(self) -> dict[str, str]:
        with suppress(SlipwayError):  # the build names the access that it lacks
            return self.stops[0].images.digests(self.services, self.commit.build)
        return {}

    def _commits(self, at: int, tag: str) -> dict[str, set[str]]:
        """Return, by service, the commits from which an environment has recorded a version; "" if it is unknown."""
        stop, found = self.stops[at], {}
        for name, digest in stop.images.digests(self.services, tag).items():
            records = (each.predicate["after"] for each in stop.images.facts(name, digest, stop.name, "promoted", None))
            found[name] = {each.get("commit", "") for each in records if each["version"] == tag}
        return found

    def _is_own(self, commit: str | None) -> bool:
        return bool(commit) and self.commit.hash.startswith(commit or "")

    def _has_received(self, at: int, tag: str) -> bool:
        found = self._commits(at, tag)
        return all(any(map(self._is_own, found.get(name, ()))) for name in self.services)

    def _first_to_promote(self, reached: int, tag: str) -> int:
        """A repeated promotion names a failed verification, also where no later gate asks for one."""
        return reached if reached and self._has_failed(reached, tag) else reached + 1

    def _has_failed(self, at: int, tag: str) -> bool:
        stop = self.stops[at]
        digests = stop.images.digests(self.services, tag).items()
        return any(failure(stop.images.facts(name, digest, stop.name, "verified", None)) for name, digest in digests)

    def _candidate(self, takers: Sequence[int]) -> tuple[str, list[str]]:
        """Return the candidate that this commit has, or else the next one. The last stops are asked first."""
        others: set[str] = set()
        for at in reversed(takers or [0]):
            for tag, is_own in self._candidates(at):
                if is_own:
                    return tag, []
                others |= {tag} if is_own is False else set()
        tagged = candidates.of_release(self.version, self.commit.tags, self._scheme)
        if own := next((tag for tag in tagged if self.commit.tags[tag] and tag not in others), ""):
            return own, []
        known = {*tagged, *(tag for at in takers or [0] for tag, _ in self._candidates(at, judged=False))}
        earlier = candidates.of_release(self.version, known, self._scheme)[:1]
        number = max((self._scheme.version(tag_names.to_version(tag)).rc or 0 for tag in earlier), default=0) + 1
        core, mark, build = self.version.partition("_")
        new = f"{core}-rc.{number}{mark}{build}"
        return new, [f"{tag} is not of this commit, so it becomes the next candidate, {new}" for tag in earlier]

    def _candidates(self, at: int, judged: bool = True) -> Iterator[tuple[str, bool | None]]:
        """Yield the candidates at a stop, each with whether it is of this commit; None if that is unknown."""
        stop = self.stops[at]
        tags = {tag for name in self.services for tag in stop.images.tags(name)}
        for tag in candidates.of_release(self.version, tags, self._scheme):
            if not judged:
                yield tag, None
            elif at == 0:
                yield tag, stop.images.digests(self.services, tag).items() <= self._built().items()
            else:
                commits = {commit for each in self._commits(at, tag).values() for commit in each if commit}
                yield tag, any(map(self._is_own, commits)) if commits else None
        for saved in stop.waiting() if at else ():
            for tag in candidates.of_release(self.version, [saved.plan.changes[0].version], self._scheme):
                yield tag, self._is_own(saved.commit) if saved.commit else None

    def _refuse_older(self, at: int, name: str) -> None:
        """The gate versions would deny it, but only after the environments before have released it."""
        scheme = self.policies[at - 1].versions.scheme
        for service, running in self.stops[at].versions().items():
            if service in self.services and release.order(tag_names.read(name, scheme), "", scheme, running, ""):
                cause = f"{name} is older than {running}, which {service} runs in {self.stops[at].name}"
                raise InvalidInput(f"{cause}. Choose a higher version, or roll {self.stops[at].name} back first")

    def _refuse_taken(self, names: Sequence[str], has_arrived: bool) -> None:
        """``has_arrived``: the environment before the last has this commit."""
        there = self.stops[-1].images.digests(self.services, names[-1])
        tag = names[-2] if len(names) > 2 else self.commit.build
        if there and not (has_arrived and there.items() <= self.stops[-2].images.digests(there, tag).items()):
            cause = f"{self.stops[-1].name} has received {names[-1]} already, and not from this commit"
            raise InvalidInput(f"{cause}. A version can't be reused: choose the next one")
