# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe the CronJobs and Jobs that run the program in ``pod``, and the objects that they need."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import timedelta
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.claims import PART, User
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.access import DNS, Access
from ansible_collections.slipway.platform.plugins.module_utils._base.collection import CORE, PACKAGE
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import CONFIG_MAP, CRON_JOB, JOB, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import COMPONENT, HOSTNAME, INSTANCE, NAME
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pod_spec import ISOLATED, RESTRICTED_CONTAINER, RESTRICTED_POD
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.temporary import TemporaryPod

SET = "backup-jobs"
CONTAINER = "backup"
SECONDS = 12 * 3600
"""The longest time of a Job. restic continues with what an interrupted one has sent."""
SHIPPED = (
    *(f"_base/{name}.py" for name in ("clock", "command", "errors", "limits", "terminal")),
    "_addons/backup/files/pod/*.py",
    "_addons/backup/may_change.py",
    "_addons/backup/store/health.py",
)
SCRATCH = {"name": "scratch", "mountPath": "/scratch"}
_SAVES = "slipway.platform/saves"
_OF_ROOT = {"capabilities": {"drop": ["ALL"], "add": ["CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID"]}}
_MINUTES = (1440, 720, 480, 360, 240, 180, 120, 60, 30, 20, 15, 10, 5, 3, 2, 1)


@dataclass(frozen=True)
class Source:
    """The data of a target, as a pod sees it.

    ``task``: fields of ``pod.steps.Task``. ``identity``: user and groups; empty on OpenShift. ``before``: containers that start before ours, and share
    ``SCRATCH``; if one fails, the Job fails. ``mounts``: of our container. ``beside``: workloads on whose node the pod must run.
    ``server``: labels and port of pods in this namespace that must admit the pod.
    """

    task: Mapping[str, Any]
    identity: Mapping[str, Any]
    volumes: Sequence[Object] = ()
    mounts: Sequence[Object] = ()
    before: Sequence[Object] = ()
    egress: Sequence[Object] = ()
    beside: Sequence[User] = ()
    server: tuple[Mapping[str, str], int] | None = None


@dataclass(frozen=True)
class Work:
    """A CronJob or a Job. ``access``: to the repository, from ``store.access.grant``. ``pull_secret``: the content of a .dockerconfigjson."""

    name: str
    namespace: str
    target: str
    source: Source
    task: Mapping[str, Any]
    image: str
    pull_secret: bytes = field(default=b"", repr=False)
    access: Access | None = None
    placement: Mapping[str, Any] = field(default_factory=dict)

    @property
    def labels(self) -> dict[str, str]:
        own = {NAME: "backup", COMPONENT: "backup", INSTANCE: self.name, PART: short(self.target, 63)}
        return own | ({_SAVES: own[PART]} if self.task["step"] == "save" else {})

    @property
    def pod(self) -> TemporaryPod:
        return TemporaryPod(self.name, self.namespace, self.labels, self.pull_secret, self.placement)


def short(name: str, most: int) -> str:
    """Return a name of small letters, digits and hyphens. If it must change, a hash keeps it unique."""
    if len(name) <= most and "." not in name:
        return name
    return f"{name.replace('.', '-')[: most - 9].rstrip('-')}-{hashlib.sha256(name.encode()).hexdigest()[:8]}"


def environment(values: Mapping[str, str]) -> list[Object]:
    """Return ``env`` of a container. Kubernetes would read $(NAME) as a variable."""
    return [{"name": name, "value": value.replace("$", "$$")} for name, value in values.items()]


def saving(target_name: str) -> dict[str, str]:
    """Return the labels of the pods that write to the repository of a target."""
    return {_SAVES: short(target_name, 63)}


def schedule(objective: timedelta, name: str) -> str:
    """Return a schedule that leaves a quarter of the objective for the job itself. The name spreads the jobs over the period."""
    every = next((minutes for minutes in _MINUTES if timedelta(minutes=minutes) <= objective * 0.75), 1)
    hour, minute = divmod(int(hashlib.sha256(name.encode()).hexdigest(), 16) % every, 60)
    return f"{minute}-59/{every} * * * *" if every < 60 else f"{minute} {hour}-23/{every // 60} * * *"


def cron_job(work: Work, objective: timedelta) -> Object:
    spec = {
        "schedule": schedule(objective, work.name),
        "timeZone": "UTC",  # the only zone that an API server without a database of zones knows
        "concurrencyPolicy": "Forbid",
        "successfulJobsHistoryLimit": 1,
        "failedJobsHistoryLimit": 1,
        "jobTemplate": {"metadata": {"labels": work.labels}, "spec": _job(work) | {"backoffLimit": 1}},
    }
    return work.pod.manifest(CRON_JOB, spec=spec)


def job(work: Work) -> Object:
    """Return a Job that waits until ``needed`` exists. The cluster deletes it, if its caller was killed."""
    waiting = {"backoffLimit": 0, "suspend": True, "ttlSecondsAfterFinished": 86400}
    return work.pod.manifest(JOB, spec=_job(work) | waiting)


def needed(work: Work) -> list[Object]:
    """Return the program, the rules of the network, and the login at the registry."""
    own, egress = {"matchLabels": {INSTANCE: work.name, PART: work.labels[PART]}}, [*(work.access.egress if work.access else ()), *work.source.egress]
    found = [work.pod.manifest(CONFIG_MAP, data={key: file.read_text() for key, file in _program().items()})]
    if work.source.server:
        server, ports = {"matchLabels": dict(work.source.server[0])}, [{"port": work.source.server[1], "protocol": "TCP"}]
        egress += [DNS, {"ports": ports, "to": [{"podSelector": server}]}]
        found.append(work.pod.policy(server, "-server", ingress=[{"ports": ports, "from": [{"podSelector": own}]}]))
    return [*found, work.pod.policy(own, ingress=[], egress=egress), *work.pod.pull_secrets()]


def _program() -> dict[str, Path]:
    return {file.name: file for pattern in SHIPPED for file in sorted(CORE.glob(pattern))}


def _job(work: Work) -> Object:
    source = work.source
    labels, affinity = _placed(work)
    items = [{"key": key, "path": f"{PACKAGE.replace('.', '/')}/{file.relative_to(CORE)}"} for key, file in _program().items()]
    pod = {
        "restartPolicy": "Never",
        **ISOLATED,
        **({"hostname": short(f"backup-{work.target}", 63)} if _SAVES in labels else {}),  # see pod.repository.unlock
        "imagePullSecrets": work.pod.image_pull_secrets,
        "securityContext": {**source.identity, **RESTRICTED_POD, "runAsNonRoot": source.identity.get("runAsUser") != 0},
        "affinity": affinity,
        "tolerations": [each for user in source.beside for each in user.pod.get("tolerations") or ()],
        "initContainers": [{"securityContext": RESTRICTED_CONTAINER} | each for each in source.before],
        "containers": [_container(work)],
        "volumes": [{"name": "program", "configMap": {"name": work.name, "items": items}}, {"name": SCRATCH["name"], "emptyDir": {}}, *source.volumes],
    }
    pod = work.access.attach(pod, [CONTAINER]) if work.access else pod
    filled = {key: value for key, value in pod.items() if value not in ([], {})}
    return {"activeDeadlineSeconds": SECONDS, "template": {"metadata": {"labels": labels}, "spec": filled}}


def _container(work: Work) -> Object:
    folder = SCRATCH["mountPath"]
    env = {"TASK": json.dumps({**work.source.task, **work.task}, sort_keys=True), "PYTHONPATH": "/program", "TMPDIR": folder, "GOMEMLIMIT": "768MiB"}
    return {
        "name": CONTAINER,
        "image": work.image,
        "command": ["python3", "-B", "-m", f"{__package__}.pod.main"],
        "env": environment(env | {"RESTIC_CACHE_DIR": f"{folder}/cache"}),
        "resources": {"requests": {"cpu": "10m", "memory": "64Mi"}, "limits": {"memory": "1Gi"}},
        "securityContext": RESTRICTED_CONTAINER | (_OF_ROOT if work.source.identity.get("runAsUser") == 0 else {}),
        "volumeMounts": [{"name": "program", "mountPath": "/program", "readOnly": True}, SCRATCH, *work.source.mounts],
    }


def _placed(work: Work) -> tuple[dict[str, str], Object]:
    """Return the labels and the affinity of the pod.

    A disk is attached to one node, so the pod must run beside the disk's users, but also if none of them runs. The scheduler ignores a term that no pod
    fits if the new pod fits it itself. So each label of the users may also have our value, which none of their Services or policies selects.
    """
    labels, affinity, users = work.labels, {}, work.source.beside
    required = "requiredDuringSchedulingIgnoredDuringExecution"
    if users and (keys := sorted(set.intersection(*(set(user.labels) for user in users))) or sorted(users[0].labels)):
        labels = dict.fromkeys(keys, work.name) | labels
        terms = [{"key": key, "operator": "In", "values": sorted({labels[key], *(user.labels[key] for user in users if key in user.labels)})} for key in keys]
        affinity["podAffinity"] = {required: [{"labelSelector": {"matchExpressions": terms}, "topologyKey": HOSTNAME}]}
    if _SAVES in labels:
        # All nodes have the same system, so this allows one such pod in the cluster.
        affinity["podAntiAffinity"] = {required: [{"labelSelector": {"matchLabels": saving(work.target)}, "topologyKey": "kubernetes.io/os"}]}
    return labels, affinity
