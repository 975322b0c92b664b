# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell who uses a claim, so that a pod of ours can read it too, and find the claims that nobody declares."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store import access
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupTarget
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import (
    CLAIM,
    CRON_JOB,
    DAEMON_SET,
    DEPLOYMENT,
    POD,
    STATEFUL_SET,
    Object,
    pod_of,
)
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import needs

PART = "slipway.platform/part"
"""Label of all that is made to save or restore a target."""
COPY = "slipway.platform/copy"
"""Label of a claim that holds a restored copy, or the old data."""

_WORKLOADS = (DEPLOYMENT, STATEFUL_SET, DAEMON_SET, CRON_JOB)
_OF_THE_CLUSTER = re.compile(r"(pv|volume|volume\.beta|kubectl)\.kubernetes\.io/.*|slipway\.platform/swapped")
_PASSING = re.compile(r".*(hash|uid|job-name|version|generation)|helm\.sh/chart")


@dataclass(frozen=True)
class User:
    """A workload that names a claim. ``labels`` find its pods, also after an update."""

    workload: Object
    labels: Mapping[str, str]
    pod: Object
    volume: str

    @property
    def identity(self) -> Object:
        """The user and the groups with which it writes."""
        mounting = (each for each in self.pod["containers"] if any(mount["name"] == self.volume for mount in each.get("volumeMounts") or ()))
        given = {**(self.pod.get("securityContext") or {}), **(next(mounting, Object()).get("securityContext") or {})}
        return {key: given[key] for key in ("runAsUser", "runAsGroup", "fsGroup", "supplementalGroups") if key in given}


def workloads(client: Client, namespace: str) -> list[Object]:
    """Return the workloads of a namespace and then its pods, without ours."""
    return [each for each in needs.live(client, namespace, (*_WORKLOADS, POD)) if PART not in labels.of(each)]


def users(found: Sequence[Object], claim: str) -> list[User]:
    """Return the workloads that name a claim, even if none of their pods runs. If there are none, return the pods, such as those of an operator."""
    every = [user for each in found for user in _user(each, claim)]
    return [user for user in every if user.workload["kind"] != "Pod"] or every


def _user(workload: Object, claim: str) -> Iterator[User]:
    template, name = pod_of(workload) or {}, workload["metadata"]["name"]
    selector = (workload["spec"].get("selector") or {}).get("matchLabels") or {
        key: text for key, text in labels.of(template).items() if not _PASSING.fullmatch(key)
    }
    for volume in template["spec"].get("volumes") or ():
        if (volume.get("persistentVolumeClaim") or {}).get("claimName") == claim:
            yield User(workload, selector, template["spec"], volume["name"])
    for volume in (each["metadata"]["name"] for each in workload["spec"].get("volumeClaimTemplates") or ()):
        if re.fullmatch(rf"{re.escape(volume)}-{re.escape(name)}-[0-9]+", claim):
            yield User(workload, {labels.POD_NAME: claim.removeprefix(f"{volume}-")}, template["spec"], volume)


def shape(claim: Object) -> Object:
    """Return a claim without its name, its volume, and the notes of the cluster."""
    notes = {key: text for key, text in (claim["metadata"].get("annotations") or {}).items() if not _OF_THE_CLUSTER.fullmatch(key)}
    spec = {key: claim["spec"][key] for key in ("accessModes", "resources", "storageClassName") if key in claim["spec"]}
    return {"apiVersion": "v1", "kind": CLAIM.kind, "metadata": {"labels": labels.of(claim), "annotations": notes}, "spec": spec}


def check_readable(claim: Object) -> None:
    where = "{namespace}/{name}".format_map(claim["metadata"])
    step = "let its program write a dump to another volume, and declare this one as dispensable in slipway_backups.claims"
    if claim["spec"].get("volumeMode") == "Block":
        raise InvalidInput(f"the claim {where} is a block device, and restic saves files: {step}")
    if "ReadWriteOncePod" in claim["spec"]["accessModes"]:
        raise InvalidInput(f"the claim {where} is ReadWriteOncePod, so no second pod can read it: make it ReadWriteOnce, or {step}")


def lasting(client: Client, namespace: str | None) -> list[Object]:
    """Return the claims with data of their own: not copies, those of the store, or those that are deleted with their pod."""
    return [
        each
        for each in client.find(CLAIM, namespace)
        if not {COPY, access.LABEL} & labels.of(each).keys() and not any(owner["kind"] == "Pod" for owner in each["metadata"].get("ownerReferences") or ())
    ]


def undeclared(client: Client, targets: Sequence[BackupTarget], namespaces: Sequence[str] | None = None) -> list[str]:
    """Return each claim that no target saves or calls dispensable, as namespace/name. Without ``namespaces``, look in the whole cluster."""
    found = [each["metadata"] for namespace in ([None] if namespaces is None else set(namespaces)) for each in lasting(client, namespace)]
    return sorted(
        f"{each['namespace']}/{each['name']}"
        for each in found
        if not any(target.namespace == each["namespace"] and fnmatchcase(each["name"], target.claim) for target in targets)
    )
