# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The facts that one start of a service shows, and the faults that follow from them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._delivery.diagnosis import messages
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.listeners import Sockets

Lines = Mapping[str, Any]
"""A part of score.yaml, from its top."""


@dataclass(frozen=True)
class Folder:
    """A folder as the image has it. If it is missing, ``owner`` and ``mode`` are those of the nearest one above it."""

    path: str
    owner: int
    mode: int
    has_files: bool


@dataclass(frozen=True)
class HostReplies:
    """The statuses that a program gives to its ``host`` name, and to localhost; 0 for no answer."""

    host: str
    own: int
    local: int


@dataclass(frozen=True)
class Sight:
    """A container of a failing pod. None stands for a fact that was not observed.

    ``container``: its name in the pod. ``written_as``: its name in score.yaml. ``manifests``: those of the release.
    ``variables``: those with a plain value. ``resources``: the type of each bound resource, by its name.
    ``ports``: those that routes or probes ask. ``is_blamed``: the release has failed for this pod.
    ``sent_plain_text``: PostgreSQL has refused a connection of the pod without TLS.
    ``folders``: by the path that the log names. ``services``: their names, by their addresses in the cluster.
    ``trusts_log``: all text of the log counts as the program's own.
    """

    pod: Object
    container: str
    written_as: str
    manifests: Sequence[Object] = ()
    log: Sequence[str] = ()
    variables: Mapping[str, str] = field(default_factory=dict, repr=False)
    resources: Mapping[str, str] = field(default_factory=dict)
    ports: Sequence[int] = ()
    is_blamed: bool = True
    sockets: Sockets | None = None
    sent_plain_text: bool | None = None
    folders: Mapping[str, Folder] = field(default_factory=dict)
    services: Mapping[str, str] = field(default_factory=dict)
    replies: HostReplies | None = None
    trusts_log: bool = False

    @cached_property
    def messages(self) -> list[str]:
        """The program's own messages in the log. Advice follows only from these."""
        if self.trusts_log:
            return list(self.log)
        return [message for line in self.log for message in messages.own(line)]

    @property
    def spec(self) -> Object:
        containers = [*self.pod["spec"]["containers"], *(self.pod["spec"].get("initContainers") or ())]
        spec: Object = next(container for container in containers if container["name"] == self.container)
        return spec

    @property
    def component(self) -> str:
        return labels.of(self.pod).get(labels.COMPONENT, "")

    def resource_of(self, kind: str) -> str:
        """Return the name of the first resource of a type, or ""."""
        return next((name for name, own_kind in self.resources.items() if own_kind == kind), "")

    def in_container(self, **keys: Any) -> Lines:
        return {"containers": {self.written_as: keys}}


@dataclass(frozen=True)
class Fix:
    """``lead``: when the ``lines`` apply, or what to do if there are none."""

    lead: str
    lines: Lines = field(default_factory=dict)


@dataclass(frozen=True)
class Fault:
    """``cause``: a sentence. ``fixes``: the ways out, of which one is enough. ``quoted``: lines of the log."""

    cause: str
    fixes: Sequence[Fix]
    quoted: Sequence[str] = ()


def of_slipway(**keys: Any) -> Lines:
    return {"metadata": {"slipway": keys}}
