# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Complete a workload by the team's own manifests, so that imports, claims, policies and costs treat it like any other.

``adopted.py`` then creates its objects.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import Problem, refuse
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.values import Fault
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import load, parts, pods, setting
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Finding, Found, below
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.parts import Declared, Parts
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import acceptance, pod, reading
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.inputs import Service
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.placeholders import Template
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.resource_types import CALLS, is_redirect
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.semantics import TEMPORARY
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import (
    Autoscaling,
    Container,
    Migration,
    Probe,
    Process,
    Resource,
    Workload,
)


def complete(
    workloads: Sequence[Workload],
    services: Sequence[Service],
    namespace: str,
) -> list[tuple[Workload, Service]]:
    """Return each workload with its settings. Raise ``InvalidInput`` with the refusals of all services."""
    completed, problems = [], []
    for workload, service in zip(workloads, services, strict=True):
        written = setting.read(workload.metadata)
        if written is None:
            completed.append((workload, service))
            continue
        loaded = load.load(written, workload.folder, namespace, _declared(workload))
        findings = [*loaded.findings, *_of_inventory(written, service), *_of_scaling(loaded, service)]
        if refusing := [each for each in findings if each.refuses]:
            problems += _placed(workload, refusing)
            continue
        found = loaded.variants[service.variant]
        warnings = (*workload.warnings, *_placed(workload, findings), *_other_name(workload, found))
        warned = replace(workload, warnings=warnings)
        completed.append((_workload(warned, found), _service(service, found)))
    if problems:
        raise refuse(problems)
    return completed


def refusals(workload: Workload, namespace: str) -> list[Problem]:
    """Return the refusals of the team's files alone, for a run that stops anyway."""
    written = setting.read(workload.metadata)
    findings = load.load(written, workload.folder, namespace, _declared(workload)).findings if written else ()
    return _placed(workload, [each for each in findings if each.refuses])


def described(workload: Workload) -> dict[str, bytes]:
    """Return the files that the service spec has for the team's own manifests, if there are any."""
    written = setting.read(workload.metadata)
    return load.described(written, workload.folder, _declared(workload)) if written else {}


def _declared(workload: Workload) -> Declared:
    """The inventory's variables do not count, since the verdict must hold in every environment."""
    return Declared(
        variables=set(workload.main.variables),
        ports={(port.number, port.target, port.protocol) for port in workload.ports},
        resources=set(workload.resources),
        called={workload.dependency(each) for each in workload.of_type(*CALLS)},
        migrates=workload.migration is not None,
        routed=_routed(workload),
        helm_tests=bool(workload.smoke.get("helmTests")),
        files={file.target: _text(file.content) if file.content else "" for file in workload.main.files},
    )


def _text(content: Template) -> str:
    return "".join(content.resolve(str, lambda _reference: "${PLACEHOLDER}"))


def _routed(workload: Workload) -> set[str]:
    routes = [each.params for each in workload.of_type("route") if not is_redirect(each.type, each.params)]
    return {route.get("rewrite") or route.get("path", "/") for route in routes}


def _of_inventory(written: setting.Setting, service: Service) -> Iterator[Finding]:
    if service.variant not in written.sources:
        hint = did_you_mean(service.variant, set(written.sources) - {""}) or "add it under `variants`"
        yield Finding("", "", f"has no variant `{service.variant}`, which slipway_services names", hint)
    if (strategy := service.rollout.get("strategy", "rolling")) != "rolling":
        message = f"a service with its own manifests can't have the strategy {strategy}, which slipway_services names"
        yield Finding("", "", message, "write strategy: rolling there")


def _of_scaling(loaded: load.Loaded, service: Service) -> Iterator[Finding]:
    found = loaded.variants.get(service.variant)
    if found and found.main.kind == "StatefulSet" and (service.autoscaling or (service.replicas or 1) > 1):
        yield Finding("", "", parts.ALONE, "remove `replicas` and `autoscaling` from its item of slipway_services")


def _other_name(workload: Workload, found: Parts) -> list[Problem]:
    name = _program(workload, found, found.main).name
    fault = Fault("this name has no effect, because the manifests name the container", f"write `{name}`")
    faults = [] if name == workload.main.name else [(("containers", workload.main.name), fault)]
    return acceptance.placed(workload, faults)


def _placed(workload: Workload, findings: Sequence[Finding]) -> list[Problem]:
    """The findings quote the team's names, which must not steer a terminal."""
    in_score, in_files = [], []
    for each in findings:
        message, hint = printable(each.message), printable(each.hint)
        if each.file:
            problem = Problem(printable(each.file), each.line, 1, printable(each.subject), message, hint)
            in_files.append(replace(problem, danger=each.danger, waivable=each.waivable))
        else:
            in_score.append(((*setting.PATH, *filter(None, [each.subject])), Fault(message, hint)))
    return [*acceptance.placed(workload, in_score), *in_files]


def _workload(workload: Workload, found: Parts) -> Workload:
    program = _with_amounts(_program(workload, found, found.main), workload.main)
    spec = pods.spec(found.main)
    beside = [container(workload, found, each) for each in spec["containers"] if each["name"] != program.name]
    first = [_first(container(workload, found, each), each, program) for each in spec.get("initContainers", ())]
    every = [container(workload, found, one) for each in found.with_pods for one in pods.containers(pods.spec(each))]
    return replace(
        workload,
        adopted=found,
        writable={TEMPORARY: pod.VOLUME_SIZE, **workload.writable},
        containers=(program, *beside, *first),
        further_containers=tuple(every),
        processes=tuple(_process(workload, found, name) for name in found.workloads if name),
        migration=_migration(found.migration) if found.migration else workload.migration,
        autoscaling=_autoscaling(found.autoscaler) if found.autoscaler else workload.autoscaling,
        resources={**workload.resources, **{name: _volume(name, claim) for name, claim in found.claims.items()}},
    )


def container(workload: Workload, found: Parts, written: Mapping[str, Any]) -> Container:
    """Describe one of the team's containers. Its probe only says that it has one."""
    return Container(
        name=written["name"],
        image=workload.main.image if pods.is_own(written, found.setting) else written["image"],
        command=(),
        args=(),
        variables={},
        files=(),
        mounts=(),
        before={},
        requests=_amounts(written, "requests"),
        limits=_amounts(written, "limits"),
        liveness=None,
        readiness=Probe({"exec": {}}) if written.get("readinessProbe") else None,
    )


def _amounts(written: Mapping[str, Any], kind: str) -> dict[str, str]:
    return {name: str(each) for name, each in below(written, "resources", kind).items()}


def _program(workload: Workload, found: Parts, owner: Found) -> Container:
    written = pods.program(owner, found.setting)
    if written is None:
        return container(workload, found, pods.leading(owner, found.setting))
    return replace(container(workload, found, written), variables=workload.main.variables, files=workload.main.files)


def _with_amounts(program: Container, in_score: Container) -> Container:
    """Plain manifests and many charts have no value for the memory that a program needs."""
    requests = {**program.requests, **in_score.requests}
    limits = {**program.limits, **in_score.limits}
    return replace(program, requests=requests, limits=limits)


def _first(source: Container, written: Mapping[str, Any], program: Container) -> Container:
    return replace(source, before={program.name: "started" if "restartPolicy" in written else "complete"})


def _process(workload: Workload, found: Parts, name: str) -> Process:
    owner = found.workloads[name]
    spec = owner.body["spec"]
    job = below(spec, "jobTemplate", "spec")
    return Process(
        name=name,
        container=replace(_program(workload, found, owner), name=_program(workload, found, found.main).name),
        overlap=spec.get("concurrencyPolicy", "Allow") == "Allow",
        drain_seconds=workload.drain_seconds,
        replicas=spec.get("replicas", 1),
        settle_seconds=None,
        schedule=spec.get("schedule", ""),
        time_zone=spec.get("timeZone", "UTC"),
        timeout=job.get("activeDeadlineSeconds", reading.RUN_SECONDS),
        retries=job.get("backoffLimit", 0),
        suspend=spec.get("suspend", False),
        companion=found.companion(owner),
        is_stateful=owner.kind == "StatefulSet",
    )


def _migration(job: Found) -> Migration:
    spec = job.body["spec"]
    return Migration(
        (),
        (),
        spec.get("activeDeadlineSeconds", reading.MIGRATION_SECONDS),
        retries=spec.get("backoffLimit"),
    )


def _autoscaling(autoscaler: Found) -> Autoscaling:
    spec = autoscaler.body["spec"]
    return Autoscaling(spec.get("minReplicas", 1), spec["maxReplicas"], 80)  # the default of Kubernetes


def _volume(name: str, claim: Found) -> Resource:
    size = str(claim.body["spec"]["resources"]["requests"]["storage"])
    return Resource(name, "volume", "shared" if parts.is_shared(claim) else None, None, {"size": size})


def _service(service: Service, found: Parts) -> Service:
    """The inventory's number of pods comes first, then that of an autoscaler, then the Deployment's."""
    if service.replicas or found.autoscaler or service.autoscaling:
        return service
    usual = 1 if found.main.kind == "StatefulSet" else None
    return replace(service, replicas=found.main.body["spec"].get("replicas", usual))
