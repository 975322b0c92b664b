# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The way of a commit through the environments, and what their registries have recorded of it.

Nothing is noted on this machine. Tags, records and waiting plans tell how far a commit has come, so any checkout can
go on. They only choose the steps: each promotion asks its gates itself.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, Protocol

from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.commit import Commit
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.policy import Policy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import candidates
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.last_verdict import failure
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Saved


class Environment(Protocol):
    @property
    def name(self) -> str: ...
    @property
    def images(self) -> candidates.Folder: ...
    def waiting(self) -> Sequence[Saved]: ...
    def versions(self) -> Mapping[str, str]: ...
    def serves(self, services: Collection[str], build: str) -> bool: ...
    def add_tag(self, services: Collection[str], build: str, tag: str) -> None: ...


@dataclass(frozen=True)
class Hop:
    """A promotion from ``source`` to ``target``. It copies the images of ``source_tag``, and tags them ``tag``."""

    source: Environment
    target: Environment
    policy: Policy
    source_tag: str = ""
    tag: str = ""


@dataclass(frozen=True)
class Route:
    """``hops``: from the environment that builds to the named one.

    ``ends``: no environment follows the last, which so gets the version itself, and not a candidate.
    """

    version: str
    commit: Commit
    services: Collection[str]
    hops: Sequence[Hop]
    ends: bool = True

    @property
    def first(self) -> Environment:
        return self.hops[0].source

    @property
    def last(self) -> Environment:
        return self.hops[-1].target

    @property
    def environments(self) -> list[Environment]:
        return [self.first, *(hop.target for hop in self.hops)]

    def built_digests(self) -> dict[str, str]:
        with suppress(SlipwayError):  # the build names the access that it lacks
            return self.first.images.digests(self.services, self.commit.build)
        return {}

    def has_all(self, digests: Mapping[str, str]) -> bool:
        return len(digests) == len(self.services)

    def recorded_commits(self, environment: Environment, tag: str) -> dict[str, set[str]]:
        """Return, by service, the commits from which an environment has received a version."""
        recorded = self._recorded_releases(environment, tag)
        return {service: {release["commit"] for release in releases} for service, releases in recorded.items()}

    def real_commits(self, environment: Environment, tag: str) -> dict[str, set[str]]:
        """Return the same, with the commit of each repository in the place of a name for several."""
        commits: dict[str, set[str]] = {}
        for service, releases in self._recorded_releases(environment, tag).items():
            commits[service] = {commit for each in releases for commit in each.get("commits") or [each["commit"]]}
        return commits

    def _recorded_releases(self, environment: Environment, tag: str) -> dict[str, list[Mapping[str, Any]]]:
        recorded = {}
        for service, digest in environment.images.digests(self.services, tag).items():
            records = environment.images.facts(service, digest, environment.name, "promoted", None)
            releases = [record.predicate["after"] for record in records]
            recorded[service] = [each for each in releases if each["version"] == tag and each.get("commit")]
        return recorded

    def arrived_services(self, hop: Hop) -> set[str]:
        """Return the services that the target has received from this commit."""
        commits = self.recorded_commits(hop.target, hop.tag)
        return {service for service, hashes in commits.items() if any(map(self.commit.is_named_by, hashes))}

    def has_arrived(self, hop: Hop) -> bool:
        return self.arrived_services(hop) >= set(self.services)

    def is_released(self, hop: Hop) -> bool | None:
        """Tell whether a promotion has released its images, and so has tagged them. Return None if that is unknown."""
        with suppress(SlipwayError):  # the promotion names the access that it lacks
            return self.has_all(hop.target.images.digests(self.services, hop.tag))
        return None

    def has_failed_verification(self, hop: Hop) -> bool:
        images = hop.target.images
        digests = images.digests(self.services, hop.tag)
        verdicts = (images.facts(name, digest, hop.target.name, "verified", None) for name, digest in digests.items())
        return any(map(failure, verdicts))
