# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give each accepted object its part in the service: main Deployment, process, migration, or an object of one."""

from __future__ import annotations

import copy
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import chain
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, schedule, values
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import omissions, pods, secret_keys, shapes
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Finding, Found, below, items
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.selection import Selection, main_candidates
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.setting import Setting

Port = tuple[int, int, str]
"""The number for clients, that of the container, and the protocol."""
ALONE = "a StatefulSet that gets the service's requests can have only one pod"
_RESERVED = {*labels.COMPONENTS, labels.NEXT, "primary"}
_LONGEST = {"Deployment": 63, "StatefulSet": 63, "CronJob": 52}
_LONGEST_SET = 52  # its controller adds a hash, and uses the result as a label


@dataclass(frozen=True)
class Declared:
    """The parts of score.yaml that the objects must agree with. ``called``: the services that it calls.

    ``routed``: the paths of the service to which its routes lead, after any rewrite.
    ``files``: the texts of its files by their targets, without their placeholders; empty for a binary file.
    """

    variables: Collection[str]
    ports: Collection[Port]
    resources: Collection[str]
    called: Collection[str]
    migrates: bool
    routed: Collection[str] = ()
    helm_tests: bool = False
    files: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Parts:
    """``workloads`` and ``budgets``: by the name of the process; "" is the main Deployment. ``claims``: by resource.

    ``tests``: the Helm tests that are to run. ``service_names``: those by which the files call the main Deployment.
    ``services``: those that stay under their names, if the pods call each other.
    """

    setting: Setting
    workloads: Mapping[str, Found]
    migration: Found | None
    config_maps: Mapping[str, Found]
    claims: Mapping[str, Found]
    autoscaler: Found | None
    budgets: Mapping[str, Found]
    tests: Sequence[Found] = ()
    service_names: Sequence[str] = ()
    services: Sequence[Found] = ()
    keys: secret_keys.Keys = field(default_factory=dict)
    reserved: secret_keys.Reserved = field(default_factory=secret_keys.Reserved)

    @property
    def main(self) -> Found:
        return self.workloads[""]

    @property
    def with_pods(self) -> list[Found]:
        return [*self.workloads.values(), *filter(None, [self.migration]), *self.tests]

    def companion(self, workload: Found) -> str:
        """Return the value of the label ``COMPANION``; "" for a workload with the service's image."""
        if pods.program(workload, self.setting):
            return ""
        has_claims = pods.claim_names(pods.spec(workload)) or pods.claim_templates(workload)
        return labels.WITH_DATA if has_claims and workload.kind in pods.LASTING else "plain"

    def exclusive_claims(self, workload: Found) -> list[Found]:
        """Return the claims of a workload that only one pod can use."""
        return [each for each in self.claims.values() if pods.belongs(each, workload) and not is_shared(each)]


def assign(selection: Selection, setting: Setting, declared: Declared) -> tuple[Parts | None, list[Finding]]:
    """Return the parts, which count only if nothing is refused, and the findings about them."""
    main = _main(selection, setting)
    if isinstance(main, Finding):
        return None, [main]
    further = [each for each in selection.kept if each.kind in _LONGEST and each is not main]
    sound = {each.title: each for each in selection.sound}
    named = _process_names(further, main, setting)
    workloads = {name: sound.get(each.title, each) for name, each in {"": main, **named}.items()}
    workloads[""], of_templates = _with_plain_claims(workloads[""]) if main.title in sound else (main, [])
    jobs = selection.of_kind("Job")
    users = (*selection.kept, *selection.tests)
    used = [each for each in selection.sound if any(pods.belongs(each, workload) for workload in users)]
    claims = [*(each for each in used if each.kind == "PersistentVolumeClaim"), *of_templates]
    autoscalers = [each for each in selection.of_kind("HorizontalPodAutoscaler") if pods.belongs(each, main)]
    parts = Parts(
        setting=setting,
        workloads=workloads,
        migration=next(iter(jobs), None),
        config_maps={each.name: each for each in used if each.kind == "ConfigMap"},
        claims={_short(each.name, main, setting, ()): each for each in claims},
        autoscaler=next(iter(autoscalers), None),
        budgets=_budgets(selection, workloads),
        tests=selection.tests,
        service_names=_service_names(selection, main),
        services=kept_services(selection, setting),
        keys=selection.keys,
    )
    findings = [*_same_names(further, named.values()), *_same_names(claims, parts.claims.values())]
    findings += [*_workloads(parts, sound), *_jobs(jobs, declared), *_claims(parts, declared, sound)]
    findings += chain.from_iterable(map(_storage, selection.sound))
    findings += [fault for each in selection.of_kind("Service") for fault in _service(each, parts, declared)]
    return parts, [*findings, *_unplaced(selection, parts)]


def _main(selection: Selection, setting: Setting) -> Found | Finding:
    found = (*selection.kept, *selection.others)
    chosen = main_candidates(selection.kept, found, setting)
    if len(chosen) == 1:
        return chosen[0]
    own = [each for each in selection.kept if each.kind in pods.LASTING and pods.program(each, setting)]
    if not own:
        containers = (each for workload in found for each in pods.containers(pods.spec(workload)))
        images = sorted({pods.repository(str(each.get("image"))) for each in containers} - {""})
        hint = f"write the repository that the files name for it; they have: {', '.join(images) or 'none'}"
        return Finding("", "image", f"no Deployment runs {setting.image}", hint)
    names = ", ".join(each.name for each in own)
    hint = f"write the one that gets the requests under `main`: {names}"
    if setting.main:
        return Finding("", "main", f"no single Deployment {setting.main} runs {setting.image}", hint)
    return Finding("", "image", f"several Deployments run {setting.image}", hint)


def _with_plain_claims(main: Found) -> tuple[Found, list[Found]]:
    """A main StatefulSet has a single pod, which a Deployment runs. So each of its templates is a single claim."""
    templates = pods.claim_templates(main)
    if not templates:
        return main, []
    body = copy.deepcopy(main.body)
    del body["spec"]["volumeClaimTemplates"]
    pod = body["spec"]["template"]["spec"]
    pod["volumes"] = [each for each in pod.get("volumes", ()) if each["name"] not in templates]
    pod["volumes"] += [{"name": name, "persistentVolumeClaim": {"claimName": name}} for name in templates]
    claims = [replace(main, body={**each, "kind": "PersistentVolumeClaim"}) for each in templates.values()]
    return replace(main, body=body), claims


def _service_names(selection: Selection, main: Found) -> list[str]:
    services = [each for each in (*selection.kept, *selection.others) if each.kind == "Service"]
    return [each.name for each in services if pods.belongs(each, main)]


def kept_services(selection: Selection, setting: Setting) -> list[Found]:
    """Slipway's Service suffices, unless there is one for another workload, or one that finds single pods."""
    main, services = _main(selection, setting), selection.of_kind("Service")
    further = [each for each in services if isinstance(main, Found) and not pods.belongs(each, main)]
    return services if further or any(map(_finds_pods, services)) else []


def _finds_pods(service: Found) -> bool:
    spec = service.body["spec"]
    return spec.get("clusterIP") == "None" or bool(spec.get("publishNotReadyAddresses"))


def _short(name: str, main: Found, setting: Setting, reserved: Collection[str]) -> str:
    """Return a name without the beginning that it shares with the service, which Slipway puts before it again."""
    shortened = (name.removeprefix(f"{start}-") for start in (main.name, setting.service, setting.release))
    return next((each for each in shortened if each not in (name, "", *reserved)), name)


def _process_names(further: Sequence[Found], main: Found, setting: Setting) -> dict[str, Found]:
    """Add the kind to a name that is taken. The order of the files must not decide which workload keeps it."""
    names: dict[str, str] = {}
    for each in sorted(further, key=lambda each: (list(_LONGEST).index(each.kind), each.name)):
        short = _short(each.name, main, setting, _RESERVED)
        is_taken = short in _RESERVED or short in names.values()
        names.setdefault(each.title, f"{short}-{each.kind.lower()}" if is_taken else short)
    return {names[each.title]: each for each in further}


def _same_names(found: Sequence[Found], placed: Collection[Found]) -> Iterator[Finding]:
    for each in found:
        if each not in placed:
            yield each.refusal("", "would get the same name as another object of the service", "rename it")


def _budgets(selection: Selection, workloads: Mapping[str, Found]) -> dict[str, Found]:
    found: dict[str, Found] = {}
    for budget in selection.of_kind("PodDisruptionBudget"):
        names = [name for name, each in workloads.items() if pods.belongs(budget, each) and each.kind != "CronJob"]
        if names:
            found.setdefault(names[0], budget)
    return found


def _workloads(parts: Parts, sound: Collection[str]) -> Iterator[Finding]:
    for name, each in parts.workloads.items():
        spec = below(each.body, "spec")
        if name and (fault := values.label_name(f"{parts.setting.service}-{name}", _LONGEST[each.kind])):
            yield each.refusal("", f"its name in the release {fault.message}", "rename it, or the service")
        elif each.kind == "StatefulSet" and (fault := values.label_name(each.name, _LONGEST_SET)):
            yield each.refusal("", f"its name {fault.message}", "rename it")
        if not name and spec.get("replicas") == 0:
            yield each.refusal("spec.replicas", "a service can't be scaled to zero", "write 1 or more")
        elif not name and each.kind == "StatefulSet" and spec.get("replicas", 1) != 1:
            yield each.refusal("spec.replicas", ALONE, "write 1" + omissions.offer(each, ("spec", "replicas")))
        for key, rule in schedule.RULES.items() if each.title in sound else ():
            if key in spec and (fault := rule(spec[key])):
                yield each.refusal(f"spec.{key}", *fault)
    scaling = below(parts.autoscaler.body, "spec") if parts.autoscaler else {}
    if parts.autoscaler and scaling.get("minReplicas", 1) > scaling["maxReplicas"]:
        yield parts.autoscaler.refusal("spec.minReplicas", "is more than maxReplicas", "lower it")


def _jobs(jobs: Sequence[Found], declared: Declared) -> Iterator[Finding]:
    for number, job in enumerate(jobs):
        if number or declared.migrates:
            other = jobs[0].title if number else "`metadata.slipway.migrate`"
            yield job.refusal(
                "",
                f"a service has a single migration, and {other} is one",
                f"join them, and {job.omission}",
            )
        elif len(pods.spec(job)["containers"]) > 1:
            yield job.refusal("", "a migration has a single container", "make the others init containers")


def is_shared(claim: Found) -> bool:
    return "ReadWriteMany" in claim.body["spec"].get("accessModes", ())


def _claims(parts: Parts, declared: Declared, sound: Collection[str]) -> Iterator[Finding]:
    for name, claim in parts.claims.items():
        if name in declared.resources or values.label_name(name):
            yield claim.refusal("", f"would become the resource `{name}`, which is taken or invalid", "rename one")
        if is_shared(claim):
            continue
        hint = "write accessModes: [ReadWriteMany], or use it in a single Deployment or StatefulSet, with one replica"
        users = [each for each in parts.with_pods if each.title in sound and pods.belongs(claim, each)]
        for user in users:
            autoscaler = parts.autoscaler if user is parts.main else None
            most = autoscaler.body["spec"]["maxReplicas"] if autoscaler else user.body["spec"].get("replicas", 1)
            if user is not users[0] or user.kind not in pods.LASTING or most > 1:
                fewer = omissions.offer(user, ("spec", "replicas")) if most > 1 and not autoscaler else ""
                yield user.refusal("", f"only one pod can use the claim {claim.name}", hint + fewer)


def _storage(found: Found) -> Iterator[Finding]:
    claims = [found.body] if found.kind == "PersistentVolumeClaim" else list(pods.claim_templates(found).values())
    for name in filter(None, (claim["spec"].get("storageClassName") for claim in claims)):
        yield found.warning(f"gets the environment's storage class, and not {name}", shapes.STORAGE)
    if "Delete" in below(found.body, "spec", "persistentVolumeClaimRetentionPolicy").values():
        yield found.warning("keeps its claims, since no release deletes data", "write Retain as their policy")


def _service(found: Found, parts: Parts, declared: Declared) -> Iterator[Finding]:
    is_of_main = pods.belongs(found, parts.main)
    if not any(pods.belongs(found, each) for each in parts.workloads.values() if each.kind in pods.LASTING):
        if any(pods.belongs(found, each) for each in parts.with_pods):
            yield found.refusal("", "only a Deployment or a StatefulSet gets requests", found.omission)
    elif found.name == parts.setting.service and (_finds_pods(found) or not is_of_main):
        hint = f"give the service another name in score.yaml, or {found.omission}"
        yield found.refusal("", "has the name of Slipway's own Service, which leads to the main Deployment", hint)
    elif fault := values.label_name(found.name):
        yield found.refusal("", f"its name {fault.message}", "rename it")
    elif is_of_main and not _finds_pods(found):
        yield from _replaced_service(found, parts, declared)
    elif not items(found.body, "spec", "ports") and found.body["spec"].get("clusterIP") != "None":
        yield found.refusal("spec.ports", "is missing", "add it")


def _replaced_service(found: Found, parts: Parts, declared: Declared) -> Iterator[Finding]:
    """Slipway's own Service takes the place of the team's, so it must have all its ports."""
    lacks, remove = "Slipway's own Service does not have this", f"remove it, or {found.omission}"
    if found.body["spec"].get("sessionAffinity") == "ClientIP":
        yield found.refusal("spec.sessionAffinity", lacks, remove)
    named = {each.get("name"): each.get("containerPort") for each in _container_ports(parts.main)}
    for port in items(found.body, "spec", "ports"):
        target, protocol = port.get("targetPort", port["port"]), port.get("protocol", "TCP")
        number = named.get(target) if isinstance(target, str) else target
        if port.get("appProtocol", "http") != "http":
            yield found.refusal("spec.ports.appProtocol", lacks, remove)
        if not isinstance(number, int):
            yield found.refusal("spec.ports", f"no container has the port `{target}`", "write its number")
        elif (port["port"], number, protocol) not in declared.ports:
            fields = f"port: {port['port']}, targetPort: {number}" + (", protocol: UDP" if protocol == "UDP" else "")
            hint = f"write under `service.ports` in score.yaml: {port.get('name') or 'http'}: {{{fields}}}"
            yield found.refusal("spec.ports", f"score.yaml lacks the port {port['port']}", hint)


def _container_ports(workload: Found) -> list[Mapping[str, Any]]:
    ports = [port for container in pods.containers(pods.spec(workload)) for port in items(container, "ports")]
    return [port for port in ports if isinstance(port.get("name"), str)]


def _unplaced(selection: Selection, parts: Parts) -> Iterator[Finding]:
    """Refuse the objects that have no part."""
    placed = [*parts.config_maps.values(), *parts.claims.values(), *parts.budgets.values(), parts.autoscaler]
    for each in selection.sound:
        if each.kind in (*pods.WORKLOADS, "ServiceAccount") or each in placed:
            continue
        is_ours = any(pods.belongs(each, workload) for workload in parts.with_pods)
        if is_ours and each.kind == "HorizontalPodAutoscaler":
            yield each.refusal("", "a service has a single autoscaler, for its main Deployment", each.omission)
        elif is_ours and each.kind == "PodDisruptionBudget":
            yield each.refusal("", "only a Deployment or a StatefulSet has a budget, and only one", each.omission)
        elif not is_ours:
            yield each.refusal("", "belongs to no pod of the service", each.omission)
