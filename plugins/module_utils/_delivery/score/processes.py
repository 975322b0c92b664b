# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create a Deployment for each further process of a service, such as a worker, and a CronJob for each scheduled job.

They have the image and the settings of the service's main container. A *companion* is the exception: a process with
another image, such as a database. A *helper* is a container for which the main one waits, such as a proxy; the pods of
the processes get the helpers, too.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from datetime import datetime
from itertools import islice
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import disruption, schedule
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import configuration, dangers, deployment, network, pod, quantity, scaling
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.configuration import Configuration
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import Context, Manifest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import Container, Process

KEPT_RUNS = 3
_OVERRIDDEN = {"replicas": "replicas", "schedule": "schedule", "timeZone": "time_zone", "timeoutSeconds": "timeout", "suspend": "suspend"}
"""Keys of the inventory, with their fields of ``Process``."""


def each(service: Context) -> Iterator[tuple[Context, Process]]:
    """Yield each process and job as the inventory changes it, with a context in which its container is the main one."""
    workload = service.workload
    for written in workload.processes:
        given = _overrides(service)[written.key].get(written.name, {})
        process = replace(written, **{field: given[key] for key, field in _OVERRIDDEN.items() if key in given})
        requests, limits = _requests_and_limits(service, process, given.get("resources", {}))
        helpers = [_with_inventory_resources(service, one) for one in workload.helpers]
        containers = (*helpers, replace(process.container, requests=requests, limits=limits))
        annotations = {key: text for key, text in workload.annotations.items() if _applies(key, containers)}
        own = replace(workload, containers=containers, annotations=annotations, settle_seconds=process.settle_seconds, startup=None, login=None)
        # The containers include the service's requests and limits by now. ``pod.amounts`` would apply them again,
        # and so override those of the process.
        without_resources = replace(service.service, requests={}, limits={})
        yield replace(service, workload=own, service=without_resources, process=process), process


def _applies(annotation: str, containers: Iterable[Container]) -> bool:
    """Leave out the annotations about a port or a container that the pod lacks."""
    domain, _, name = annotation.partition("/")
    return domain != "prometheus.io" and (not domain.startswith("container.apparmor.") or any(one.name == name for one in containers))


def _with_inventory_resources(context: Context, container: Container) -> Container:
    """Apply the requests and limits that the inventory sets for the service, if the container runs its own program."""
    if not context.workload.runs_own(container):
        return container
    return replace(container, requests={**container.requests, **context.service.requests}, limits={**container.limits, **context.service.limits})


def _overrides(context: Context) -> dict[str, Mapping[str, Mapping[str, Any]]]:
    return {"processes": context.service.processes, "cron": context.service.cron}


def _requests_and_limits(
    context: Context,
    process: Process,
    given: Mapping[str, Mapping[str, Any]],
) -> tuple[dict[str, str], dict[str, str]]:
    """Merge three layers, of which the last wins: the main container, the process in score.yaml, and ``given``.

    ``given``: the inventory's ``resources`` for this process. A companion inherits nothing from the main container.
    A request above the limit of an earlier layer raises that limit.
    """
    main = process.container if process.companion else _with_inventory_resources(context, context.workload.main)
    requests, limits = dict(main.requests), dict(main.limits)
    for asked, most in ((process.container.requests, process.container.limits), (given.get("requests", {}), given.get("limits", {}))):
        requests |= {name: str(text) for name, text in asked.items()}
        limits |= {name: requests[name] for name in asked if name in limits and _number(name, requests) > _number(name, limits)}
        limits |= {name: str(text) for name, text in most.items()}
    return requests, limits


def _number(name: str, quantities: Mapping[str, str]) -> float:
    return float(quantity.amount(name, quantities[name]) or 0)


def manifests(service: Context) -> Iterator[Manifest]:
    """Create the objects of all processes and jobs. Their ConfigMaps may be those of the service, too."""
    for context, process in each(service):
        name = f"{context.name}-{process.name}"
        configurations = {container.name: configuration.of(context, container) for container in context.workload.containers}
        yield network.of_process(context, name)
        if not process.companion:
            config_maps = [item for one in configurations.values() for item in one.config_maps]
            yield from (item | {"metadata": service.metadata(item["metadata"]["name"])} for item in config_maps)
        yield (_cron_job if process.schedule else _deployment)(context, process, name, configurations)
        if budget := scaling.disruption_budget(context, name, process.replicas):
            yield budget


def _deployment(context: Context, process: Process, name: str, configurations: Mapping[str, Configuration]) -> Manifest:
    rolling = {"type": "RollingUpdate", "rollingUpdate": {"maxSurge": max(2, -(-process.replicas // 4)), "maxUnavailable": 0}}
    return {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": context.metadata(name, annotations=context.workload.annotations),
        "spec": {
            "minReadySeconds": deployment.settle_seconds(context),
            "progressDeadlineSeconds": deployment.PROGRESS_SECONDS + (0 if process.overlap else process.drain_seconds),
            "replicas": process.replicas,
            "revisionHistoryLimit": deployment.REVISIONS,
            "selector": {"matchLabels": context.selector()},
            "strategy": rolling if process.overlap else {"type": "Recreate"},
            "template": {
                "metadata": {"annotations": deployment.pod_annotations(context, configurations), "labels": context.labels()},
                "spec": pod.of_process(context, process, configurations),
            },
        },
    }


def _cron_job(context: Context, process: Process, name: str, configurations: Mapping[str, Configuration]) -> Manifest:
    """Create a CronJob. Each run reads the current Secrets, so it names no versions of them. The pods of the last runs stay for their logs."""
    annotations = dict(context.workload.annotations)
    template = {"metadata": {"annotations": annotations, "labels": context.labels()}, "spec": pod.of_process(context, process, configurations)}
    cron_job = {
        "apiVersion": "batch/v1",
        "kind": "CronJob",
        "metadata": context.metadata(name, annotations=context.workload.annotations),
        "spec": {
            "concurrencyPolicy": "Allow" if process.overlap else "Forbid",
            "failedJobsHistoryLimit": KEPT_RUNS,
            "jobTemplate": {
                "metadata": {"labels": context.labels()},
                "spec": {"activeDeadlineSeconds": process.timeout, "backoffLimit": process.retries, "template": template},
            },
            "schedule": process.schedule,
            "startingDeadlineSeconds": schedule.LATE_SECONDS,
            "successfulJobsHistoryLimit": KEPT_RUNS,
            "suspend": process.suspend,
            "timeZone": process.time_zone,
        },
    }
    return disruption.spared(cron_job)


def describe(service: Context) -> dict[str, dict[str, Any]]:
    """Return ``processes`` and ``cron`` for the result of ``score_info``."""
    found: dict[str, dict[str, Any]] = {"processes": {}, "cron": {}}
    for context, one in each(service):
        own = {"schedule": one.schedule, "time_zone": one.time_zone, "suspend": one.suspend} if one.schedule else {"replicas": one.replicas}
        stateful = {"stateful": True} if one.is_stateful else {}
        found[one.key][one.name] = {**own, **stateful, "requests": pod.requests(context)}
    return found


def warnings(context: Context) -> Iterator[str]:
    """Name the inventory's settings for processes and jobs that do not exist. It is no error: the inventory also serves earlier and later versions."""
    for key, listed in _overrides(context).items():
        known = [one.name for one in context.workload.processes if one.key == key]
        for name in sorted(set(listed).difference(known)):
            hint = did_you_mean(name, known) or "remove it"
            text = f"slipway_services ({context.name}): {key}.{name} has no effect, because {context.workload.file} does not have it; {hint}"
            yield dangers.if_misspelt(text, f"{context.name}/{key}", name, set(known) - set(listed))


def next_runs(services: Mapping[str, Mapping[str, Any]], now: datetime) -> Iterator[str]:
    """Yield a line with the next three times of each job in the result of ``score_info``."""
    for service, details in services.items():
        for name, job in details["cron"].items():
            times = ", ".join(map(schedule.shown, islice(schedule.runs(job["schedule"], job["time_zone"], now), 3)))
            yield f"{service}: the job {name} {'is suspended; it would run' if job['suspend'] else 'runs next'} on {times}"
