# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The facts that machine.yml records about an environment, and the paths and ports of its rehearsal."""

from __future__ import annotations

import json
import re
import zlib
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from simulator.eks.versions import VERSIONS


class RehearsalError(Exception):
    """The rehearsal cannot run. The message gives the reason and the remedy."""


@dataclass(frozen=True)
class Folders:
    """Paths of a rehearsal. ``state``: the environment's state folder, as in a run on AWS; ``around``: the folder of the stand-ins for AWS."""

    checkout: Path
    environment: str

    @property
    def state(self) -> Path:
        return self.checkout / ".slipway" / "rehearsal" / self.environment

    @property
    def around(self) -> Path:
        return self.state.with_name(f"{self.environment}.aws")

    @property
    def world(self) -> Path:
        return self.around / "world"

    @property
    def kubeconfig(self) -> Path:
        return self.around / "kubeconfig"

    @property
    def ports(self) -> Path:
        return self.around / "ports.json"

    @property
    def facts(self) -> Path:
        return self.around / "facts.json"

    @property
    def versions(self) -> Path:
        return self.around / "versions.json"

    @property
    def record(self) -> Path:
        return self.around / "tasks.json"

    @property
    def credentials(self) -> Path:
        return self.around / "credentials"

    @property
    def lost(self) -> Path:
        """Names the region that the rehearsal has lost."""
        return self.around / "lost-region"

    @property
    def variables(self) -> Path:
        return self.around / "environment"

    @property
    def inventory(self) -> Path:
        """An example, such as that of a company, can be rehearsed by its name, too."""
        own, example = (self.checkout / folder / self.environment for folder in ("inventories", "examples"))
        return example if not own.exists() and (example / "hosts.yml").exists() else own

    @property
    def stand_ins(self) -> Path:
        """Has the variables with the ids of the stand-ins for a company's resources."""
        return self.around / "stand-ins.json"

    @property
    def name(self) -> str:
        """The name of the cluster and of the podman network, and the prefix of all container names."""
        return f"slipway-rehearsal-{self.environment}"


@dataclass(frozen=True)
class Facts:
    """``zone``: the name of the hosted zone, or "" for none; ``people``: ARNs of the principals that get access to the cluster.

    ``store_account`` and ``store_profile``: the owner of the bucket for backups, and the profile of a person there.
    """

    account: str
    region: str
    profile: str
    zone: str
    people: tuple[str, ...]
    store_account: str = ""
    store_profile: str = ""
    standby: str = ""


def read(file: Path) -> Facts:
    found = json.loads(file.read_text())
    return Facts(**{**found, "people": tuple(found["people"])})


def older_than_eks(here: str, eks: str) -> str:
    """Return a warning if the rehearsal's Kubernetes (v1.34.3) is older than the environment's (1.35); else ""."""
    eks = eks or next(iter(VERSIONS))  # a new cluster gets the newest
    ours, theirs = ([int(number) for number in re.findall(r"[0-9]+", version)[:2]] for version in (here, eks))
    if ours >= theirs:
        return ""
    return (
        f"This rehearsal runs Kubernetes {here}, which is older than eks_version {eks}, so it can't show what has changed since. "
        "For the newest, end it with make rehearse-down, and set kind_node_image: build in the environment's inventory."
    )


@dataclass(frozen=True)
class Ports:
    """Ports on 127.0.0.1: two for the registry, and one for the cluster's API."""

    registry: int
    pull: int
    api: int


_FIRST = Ports(5201, 5202, 18443)  # clear of the ports of the local environment and the scenarios
_STEP, _BLOCKS = 10, 20


def ports(file: Path, environment: str, free: Callable[[int], bool]) -> Ports:
    """Return the ports saved in ``file``, or find a free block and save it there, because a cluster keeps its port. Raises RehearsalError.

    Each environment starts its search at another block, so that two simultaneous rehearsals don't choose the same ports.
    """
    if file.exists():
        return Ports(**json.loads(file.read_text()))
    own = zlib.crc32(environment.encode())
    offsets = [_STEP * ((own + number) % _BLOCKS) for number in range(_BLOCKS)]
    blocks = [Ports(_FIRST.registry + offset, _FIRST.pull + offset, _FIRST.api + offset) for offset in offsets]
    found = next((each for each in blocks if all(map(free, (each.registry, each.pull, each.api)))), None)
    if found is None:
        raise RehearsalError(
            f"there are no free ports for a registry and a cluster starting at {_FIRST.registry} and {_FIRST.api}; end a rehearsal: make rehearse-down"
        )
    file.parent.mkdir(parents=True, exist_ok=True, mode=0o700)
    file.write_text(json.dumps(found.__dict__))
    return found
