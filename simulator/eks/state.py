# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""EKS's state for an account and region. Resources are kept as the API shows them; times are datetimes until they are written."""

from __future__ import annotations

import copy
import uuid
from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any

from simulator.eks.control_plane import ControlPlane, generated
from simulator.eks.errors import invalid_request, not_found
from simulator.eks.faults import Faults
from simulator.eks.other_services import OtherServices
from simulator.eks.timeline import Timeline

Json = dict[str, Any]


@dataclass(frozen=True)
class Timing:
    """How long things take, in seconds of the simulator's clock; AWS needs minutes.

    ``effect``: until access entries and Pod Identity associations count. Both are "eventually consistent, and may take several seconds to be effective
    after the initial API call returns successfully" (EKS User Guide, "Grant IAM users access to Kubernetes with EKS access entries"; API reference,
    CreatePodIdentityAssociation).
    """

    cluster: float = 600
    deletion: float = 300
    update: float = 120
    version: float = 600
    addon: float = 60
    nodegroup: float = 180
    refresh: float = 60
    effect: float = 5


@dataclass
class Update:
    """An asynchronous change. ``shown``: DescribeUpdate's answer; ``of``: the kind and name of the updated resource (name "" for the cluster)."""

    shown: Json
    of: tuple[str, str] = ("cluster", "")


@dataclass(frozen=True)
class Granted:
    """Access entries and their policies by the principal's ARN, and Pod Identity associations by their ids."""

    entries: dict[str, Json] = field(default_factory=dict)
    policies: dict[str, dict[str, Json]] = field(default_factory=dict)
    associations: dict[str, Json] = field(default_factory=dict)


@dataclass
class Cluster:
    """A cluster. ``shown``: DescribeCluster's answer. Its resources are keyed by name, and the policies of an access entry by ARN.

    ``findings``: the target Kubernetes version and the insights' checks, as of the last refresh (``refreshes``). ``granted``: the access after each change,
    with the time at which it takes effect.
    """

    shown: Json
    creator: str = ""
    bootstrap_admin: bool = True
    updates: dict[str, Update] = field(default_factory=dict)
    entries: dict[str, Json] = field(default_factory=dict)
    policies: dict[str, dict[str, Json]] = field(default_factory=dict)
    addons: dict[str, Json] = field(default_factory=dict)
    associations: dict[str, Json] = field(default_factory=dict)
    nodegroups: dict[str, Json] = field(default_factory=dict)
    providers: dict[str, Json] = field(default_factory=dict)
    refreshes: Json = field(default_factory=dict)
    findings: tuple[str, list[Any]] = ("", [])
    granted: list[tuple[datetime, Granted]] = field(default_factory=list)

    @property
    def name(self) -> str:
        return str(self.shown["name"])

    @property
    def version(self) -> str:
        return str(self.shown["version"])

    @property
    def mode(self) -> str:
        return str(self.shown["accessConfig"]["authenticationMode"])

    @property
    def auto(self) -> bool:
        """Whether EKS Auto Mode makes the nodes."""
        return bool((self.shown.get("computeConfig") or {}).get("enabled"))

    def counting(self, now: datetime) -> Granted:
        """Return the access entries and associations that are in effect."""
        return next((granted for begins, granted in reversed(self.granted) if begins <= now), Granted())

    def remember(self, now: datetime, seconds: float) -> None:
        """Let changes of entries and associations take effect after ``seconds``. A new cluster's initial ones take effect at once."""
        current = Granted(self.entries, self.policies, self.associations)
        if self.shown["status"] == "CREATING" or (self.granted and self.granted[-1][1] == current):
            return
        self.granted.append((now + timedelta(seconds=seconds if self.granted else 0), copy.deepcopy(current)))

    def arn_of(self, kind: str, rest: str) -> str:
        """The ARN of a resource of this cluster."""
        return f"{str(self.shown['arn']).replace(':cluster/', f':{kind}/')}/{rest}"


class EksState:
    """``control_plane`` returns the endpoint, CA and issuer of a new cluster. Set it to attach a real cluster."""

    def __init__(self) -> None:
        self.clusters: dict[str, Cluster] = {}
        self.timeline = Timeline()
        self.faults = Faults()
        self.timing = Timing()
        self.control_plane: Callable[[str, str, datetime], ControlPlane] = generated
        self.answers: dict[tuple[str, str], tuple[Json, Json]] = {}


@dataclass(frozen=True)
class Scene:
    """The target, caller and time of a call. ``caller`` is an IAM ARN, or the STS ARN of an assumed role."""

    state: EksState
    other_services: OtherServices
    now: datetime
    account: str
    partition: str
    region: str
    caller: str

    def cluster(self, name: str) -> Cluster:
        if name not in self.state.clusters:
            raise not_found(f"No cluster found for name: {name}.", clusterName=name)
        return self.state.clusters[name]

    def standing(self, name: str, **about: Any) -> Cluster:
        """Return a cluster that accepts changes: it is not being created, failed or being deleted."""
        cluster = self.cluster(name)
        if cluster.shown["status"] not in ("ACTIVE", "UPDATING"):
            raise invalid_request(f"Cluster '{name}' is not in ACTIVE status", clusterName=name, **about)
        return cluster

    def remember(self) -> None:
        """Record changes of access, which take effect later."""
        for cluster in self.state.clusters.values():
            cluster.remember(self.now, self.state.timing.effect)

    def later(self, seconds: float, what: Callable[[datetime], None], *, held: str = "") -> None:
        """Call ``what`` after ``seconds``. If the cluster named ``held`` is on hold by then, wait for its release."""

        def due(when: datetime) -> None:
            if held in self.state.faults.held:
                self.state.faults.waiting.append((held, what))
            else:
                what(when)

        self.state.timeline.at(self.now + timedelta(seconds=seconds), due)


def new_id() -> str:
    return str(uuid.uuid4())
