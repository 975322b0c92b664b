# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check before a release whether a migration would lock out the version that is running.

A Job like that of the migration runs the service's own command, which prints the pending SQL and changes nothing.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MIGRATION, check_size
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing, Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import apply as engine
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import disruption, migrated, migrations, plan
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import POD, Object, kind_of
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.migration_work import identify
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import service_of
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout import sql
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.strategy import Strategy

_NEEDED = ("ConfigMap", "NetworkPolicy")


def pending(old: Sequence[Object], new: Sequence[Object], service: str) -> Object | None:
    """Return the Job of a service's migration, unless the old version has the same one, or one that stands for it."""
    earlier_jobs = [m for m in old if m["kind"] == "Job" and service_of(m) == service]
    for job in (m for m in _added(old, new, service) if m["kind"] == "Job"):
        if not any(migrated.stands_for(earlier, job, identify(earlier)) for earlier in earlier_jobs):
            return job
    return None


def coming(
    client: Client,
    request: plan.Request,
    old: Sequence[Object],
    new: Sequence[Object],
    service: str,
) -> Object | None:
    """Return the ``pending`` Job, unless the release leaves it out: an old tool can't even plan on a newer schema."""
    job = pending(old, new, service)
    if job is None:
        return None
    known = migrations.look(client, request.namespace, request.again, request.released)
    return None if known.leaves_out(job) else job


def check(client: Client, request: plan.Request, old: Sequence[Object], strategy: Strategy, progress: Progress) -> None:
    """Raise ``InvalidInput`` if the migration in ``request`` changes something that the old version may use."""
    job = coming(client, request, old, request.manifests, strategy.service) if strategy.migration.plan else None
    if job is None:
        return
    progress(Passing(f"{strategy.service}: checking whether the running version survives the migration"))
    needed = [m for m in _added(old, request.manifests, strategy.service) if m["kind"] in _NEEDED]
    output = _output(client, request, _planning(job, strategy.migration.plan), needed, progress)
    check_size(output, f"the output of metadata.slipway.migrate.plan of {strategy.service}", MIGRATION)
    compatible = {name.lower() for name in strategy.migration.compatible}
    changes = [each for each in sql.breaking(output.decode(errors="replace")) if each.name not in compatible]
    if changes:
        names = ", ".join(dict.fromkeys(each.name for each in changes))
        raise InvalidInput(
            f"the migration of {strategy.service} may lock out the running version, so nothing was released:\n"
            + "".join(f"- {each.name} {each.text}\n" for each in changes)
            + f"Release a version that survives this first. If the running one does, add to metadata.slipway.migrate: compatible: [{names}]"
        )


def _added(old: Sequence[Object], new: Sequence[Object], service: str) -> list[Object]:
    known = {(m["kind"], m["metadata"]["name"]) for m in old}
    return [m for m in new if service_of(m) == service and (m["kind"], m["metadata"]["name"]) not in known]


def _planning(job: Object, command: Sequence[str]) -> Object:
    """Return the Job with another name and command. It lacks the migration's inputs, so that neither can stand for the other."""
    template = job["spec"]["template"]
    if migrated.inputs_of(job):
        template = template | {"metadata": template["metadata"] | {"annotations": {}}}
    container = {key: value for key, value in template["spec"]["containers"][0].items() if key != "args"} | {"command": list(command)}
    spec = job["spec"] | {"template": template | {"spec": template["spec"] | {"containers": [container]}}}
    name = "-plan-".join(job["metadata"]["name"].rsplit("-migrate-", 1))
    return disruption.spared(job | {"metadata": job["metadata"] | {"name": name}, "spec": spec})


def _output(client: Client, request: plan.Request, job: Object, needed: Sequence[Object], progress: Progress) -> bytes:
    """Run the Job, and remove all that it added. They are members of the release's set, so the next release prunes those of a killed run."""
    name, namespace = job["metadata"]["name"], request.namespace
    kinds = {m["kind"]: kind_of(m) for m in (job, *needed)}
    missing = [m for m in needed if client.get(kinds[m["kind"]], namespace, m["metadata"]["name"]) is None]
    try:
        engine.apply(client, replace(request, manifests=(*missing, job), prune=False), progress)
        pods = client.find(POD, namespace, f"batch.kubernetes.io/job-name={name}", "status.phase=Succeeded")
        if not pods:
            raise NotFound(f"the pod of Job {namespace}/{name} was removed before its output was read: run this again")
        pod = max(pods, key=lambda pod: pod["metadata"]["creationTimestamp"])
        return client.output(namespace, pod["metadata"]["name"], pod["spec"]["containers"][0]["name"], MIGRATION.size + 1)
    finally:
        client.until = None
        for each in (job, *missing):
            client.delete(kinds[each["kind"]], namespace, each["metadata"]["name"])
