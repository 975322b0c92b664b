# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sort the rendered objects: those to leave out, those to refuse, and those that become parts of the service."""

from __future__ import annotations

import json
import re
from collections import Counter
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field, replace

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import BY_NAME
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import advice, ingress_rules, omissions, pods, secret_keys, shapes
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Finding, Found, below, items
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.rendering import Rendering
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.setting import Setting

_HOOK = "helm.sh/hook"
_MIGRATION = "pre-upgrade"
_ONCE = {"pre-install", "post-install"}
_WITH_A_RELEASE = {*_ONCE, _MIGRATION, "post-upgrade"}
_RETIRED = (
    ("CronJob", "batch/v1beta1"),
    ("HorizontalPodAutoscaler", "autoscaling/v2beta2"),
    ("PodDisruptionBudget", "policy/v1beta1"),
)
"""Without a cluster, Helm tells a chart that these still exist. Their fields are those of today's versions."""
_INNER_PORT = ("name", "port", "targetPort", "protocol", "appProtocol")
_TESTS = ("Pod", "Job")


@dataclass(frozen=True)
class Selection:
    """``kept``: the objects of known kinds. ``sound``: those among them with the right shape, without empty fields.

    ``others``: those that are omitted or refused. ``tests``: the sound pods of Helm tests, as Jobs, in Helm's order.
    """

    kept: Sequence[Found]
    sound: Sequence[Found]
    others: Sequence[Found]
    findings: Sequence[Finding]
    tests: Sequence[Found] = ()
    keys: secret_keys.Keys = field(default_factory=dict)

    def of_kind(self, *kinds: str) -> list[Found]:
        return [each for each in self.sound if each.kind in kinds]


def select(
    rendering: Rendering,
    setting: Setting,
    variables: Collection[str],
    routed: Collection[str] = (),
    with_tests: bool = False,
) -> Selection:
    """``variables``: the names of those that score.yaml sets. ``routed``: the paths to which it has routes.

    ``with_tests``: the chart's Helm tests are to run.
    """
    found = [_in_todays_version(each) for each in rendering.objects if _is_of_release(each, with_tests)]
    wanted = _wanted(found, setting)
    kept = [each for each in wanted if _is_known(each, setting)]
    others = [each for each in found if each not in kept]
    again = [_in_todays_version(each) for each in rendering.again]
    findings = [*_of_templates(rendering, kept), *_unstable(wanted, again), *_doubles(wanted)]
    traffic = _traffic(found, kept, setting, routed)
    findings += [_refusal(each, traffic) for each in wanted if each not in kept]
    findings += _of_omitted(others, wanted, traffic)
    kept, warnings = _kept_inside(kept, others, traffic)
    findings += warnings
    kept = secret_keys.spelled_out(kept, found, setting)
    sound, faults = _with_right_shape(kept)
    findings += faults
    findings += [finding for each in kept for finding in pods.unfilled(each, setting)]
    supply = _supply(found, kept, setting, variables)
    for workload in (each for each in kept if each.kind in pods.WORKLOADS):
        findings += pods.check(workload, setting, supply)
    tests, faults = _tests(rendering.objects, setting, supply) if with_tests else ([], [])
    return Selection(kept, sound, others, [*findings, *faults], tests, secret_keys.supplied(kept, setting, variables))


def with_pods(objects: Sequence[Found], setting: Setting, with_tests: bool) -> list[Found]:
    """Return the workloads and Helm tests that are neither omitted nor refused for their kind."""
    named = [each for each in objects if not setting.omits(each.kind, each.name)]
    tests = [each for each in named if with_tests and each.kind in _TESTS and _is_test(each)]
    return [*(each for each in named if each.kind in pods.WORKLOADS and _is_known(each, setting)), *tests]


def main_candidates(kept: Sequence[Found], found: Sequence[Found], setting: Setting) -> list[Found]:
    """Return the Deployments that may get the service's requests; without any, the StatefulSets."""
    own = [each for each in kept if each.kind in pods.LASTING and not _has_other_image(each, setting)]
    named = [each for each in own if setting.main in ("", each.name)]
    chosen = [each for each in named if each.kind == "Deployment"] or named
    services = [each for each in found if each.kind == "Service"]
    served = [each for each in chosen if any(pods.belongs(service, each) for service in services)]
    return served or chosen


def _of_templates(rendering: Rendering, kept: Sequence[Found]) -> list[Finding]:
    """Leave out the findings about a template none of whose objects is released."""
    idle = {each.file for each in rendering.objects} - {each.file for each in kept}
    return [finding for finding in rendering.warnings if finding.danger or finding.file not in idle]


def _with_right_shape(kept: Sequence[Found]) -> tuple[list[Found], list[Finding]]:
    sound, findings = [], []
    for each in kept:
        faults = [_of_shape(each, fault) for fault in shapes.faults(each.body, shapes.KINDS[each.kind])]
        findings += faults
        sound += [] if faults else [replace(each, body=shapes.without_empty(each.body, shapes.KINDS[each.kind]))]
    return sound, findings


def _of_shape(found: Found, fault: shapes.Fault) -> Finding:
    path = fault.removable
    hint = fault.hint + (omissions.offer(found, path) if path else "")
    if "initContainers" in path and "securityContext" in path:
        container = path[: path.index("initContainers") + 2]
        hint += f"{omissions.offer(found, container)} if it only makes a volume writable, which Slipway does"
    return found.refusal(fault.field, fault.message, hint)


def _kept_inside(
    kept: Sequence[Found],
    others: Sequence[Found],
    traffic: advice.Traffic,
) -> tuple[list[Found], list[Finding]]:
    """Close the Services of further workloads to the outside, and name the ways that led to them."""
    inner = {each.name for each in kept if each.kind == "Service"}.difference(traffic.services)
    exposed = [each for each in kept if each.name in inner and _is_exposed(each)]
    findings = [warning for each in others for warning in advice.unrouted(each, inner)]
    return [_unexposed(each) if each in exposed else each for each in kept], [*findings, *map(_not_exposed, exposed)]


def _is_exposed(found: Found) -> bool:
    return found.kind == "Service" and below(found.body, "spec").get("type") in ("NodePort", "LoadBalancer")


def _not_exposed(service: Found) -> Finding:
    return service.warning("becomes a ClusterIP, since only the service's own pods may call it", "write that type")


def _unexposed(service: Found) -> Found:
    written = below(service.body, "spec")
    spec = {key: written[key] for key in ("selector", "publishNotReadyAddresses", "sessionAffinity") if key in written}
    ports = [{key: port[key] for key in _INNER_PORT if key in port} for port in items(written, "ports")]
    return replace(service, body=service.body | {"spec": spec | {"ports": ports}})


def _tests(objects: Sequence[Found], setting: Setting, supply: pods.Supply) -> tuple[list[Found], list[Finding]]:
    """Hold the pods of tests to the rules of all others."""
    hooks = filter(_is_test, objects)
    wanted = [each for each in hooks if each.kind in _TESTS and not setting.omits(each.kind, each.name)]
    if not wanted:
        return [], [Finding("", "chart", "has no Helm test", "add one, or remove `smoke.helmTests`")]
    sound, findings, shape = [], [], shapes.KINDS["Job"]
    for test in sorted(wanted, key=lambda each: (_weight(each), each.name)):
        job = _as_job(test)
        faults = [job.refusal(fault.field, fault.message, fault.hint) for fault in shapes.faults(job.body, shape)]
        faults += pods.check(job, setting, supply)
        if "test-failure" in _hooks(test):
            faults.append(job.refusal("", "Helm 3 has no hook test-failure", test.omission))
        findings += [replace(each, subject=_as_written(each.subject, job, test)) for each in faults]
        sound += [] if faults else [replace(job, body=shapes.without_empty(job.body, shape))]
    return sound, findings


def _weight(hook: Found) -> int:
    """Helm takes a weight that is no number for 0."""
    written = str(hook.annotations.get("helm.sh/hook-weight", ""))
    return int(written) if re.fullmatch(r"[-+]?[0-9]{1,18}", written) else 0


def _as_job(test: Found) -> Found:
    if test.kind == "Job":
        return test
    spec = {"template": {"spec": test.body.get("spec", {})}}
    return replace(test, body={"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": test.name}, "spec": spec})


def _as_written(subject: str, job: Found, test: Found) -> str:
    return subject if job is test else test.title + subject.removeprefix(job.title).replace(" spec.template.", " ", 1)


def _traffic(found: Sequence[Found], kept: Sequence[Found], setting: Setting, routed: Collection[str]) -> advice.Traffic:
    workloads = [each for each in found if pods.template(each)]
    services = [each for each in found if each.kind == "Service"]
    mains = main_candidates(kept, found, setting)
    own = {setting.service} | {each.name for each in services if any(pods.belongs(each, main) for main in mains)}
    with_pods = {each.name for each in services if any(pods.belongs(each, workload) for workload in workloads)}
    own_services = [each for each in services if each.name in own]
    return advice.Traffic(own, ingress_rules.all_rules(found), with_pods, own_services, routed)


def _of_omitted(others: Sequence[Found], wanted: Sequence[Found], traffic: advice.Traffic) -> Iterator[Finding]:
    for each in others:
        if each not in wanted:
            yield from advice.about_omitted(each, traffic)


def _in_todays_version(found: Found) -> Found:
    """Convert an autoscaler of autoscaling/v1 as the API server does. Its annotations could hold further metrics."""
    if (found.kind, found.body.get("apiVersion")) in _RETIRED:
        return replace(found, body=found.body | {"apiVersion": BY_NAME[found.kind].api_version})
    has_more = any(key.startswith("autoscaling.alpha.") for key in found.annotations)
    if found.kind != "HorizontalPodAutoscaler" or found.body.get("apiVersion") != "autoscaling/v1" or has_more:
        return found
    spec = dict(below(found.body, "spec"))
    if (percentage := spec.pop("targetCPUUtilizationPercentage", None)) is not None:
        target = {"type": "Utilization", "averageUtilization": percentage}
        spec["metrics"] = [{"type": "Resource", "resource": {"name": "cpu", "target": target}}]
    return replace(found, body=found.body | {"apiVersion": "autoscaling/v2", "spec": spec})


def _hooks(found: Found) -> set[str]:
    return {word.strip() for word in str(found.annotations.get(_HOOK, "")).split(",")} - {""}


def _is_test(found: Found) -> bool:
    return bool(_hooks(found)) and all(hook.startswith("test") for hook in _hooks(found))


def _is_of_release(found: Found, with_tests: bool) -> bool:
    """The pods of tests are no objects of a release, but their ConfigMaps are."""
    return not _is_test(found) or (with_tests and found.kind not in _TESTS)


def _wanted(found: Sequence[Found], setting: Setting) -> list[Found]:
    """The Service, ConfigMaps, claims, autoscaler and budget of a workload that stays out go with it."""
    named = [each for each in found if not setting.omits(each.kind, each.name)]
    workloads = [each for each in found if pods.template(each)]
    ours = [each for each in workloads if each in named and _is_known(each, setting)]
    served = ((each, [workload for workload in workloads if pods.belongs(each, workload)]) for each in named)
    return [each for each, users in served if not users or any(user in ours for user in users)]


def _is_known(found: Found, setting: Setting) -> bool:
    hooks = _hooks(found)
    if found.kind == "ConfigMap" and _is_test(found):  # the scripts of tests that are to run
        return True
    if found.kind not in shapes.KINDS or (hooks and hooks.isdisjoint(_WITH_A_RELEASE)):
        return False
    return found.kind != "Job" or (_MIGRATION in hooks and not _has_other_image(found, setting))


def runs_once(found: Found) -> bool:
    hooks = _hooks(found)
    return found.kind == "Job" and bool(hooks) and hooks <= _ONCE


def _has_other_image(found: Found, setting: Setting) -> bool:
    return bool(pods.containers(pods.spec(found))) and pods.program(found, setting) is None


def _refusal(found: Found, traffic: advice.Traffic) -> Finding:
    hooks = _hooks(found)
    if found.kind not in shapes.KINDS:
        return advice.refusal(found, traffic)
    if runs_once(found):
        message = f"Helm runs a hook {', '.join(sorted(hooks))} only once, but a migration runs with each release"
        hint = f"if it may run again, write its command under `metadata.slipway.migrate`. In any case, {found.omission}"
        return found.refusal("", message, hint)
    if found.kind == "Job":
        message = "the only Job of a service is its migration: a hook `pre-upgrade` with the service's image"
        hint = f"if it migrates, write its command under `metadata.slipway.migrate`. In any case, {found.omission}"
        return found.refusal("", message, hint)
    return found.refusal("", f"Slipway has no step for the hook {', '.join(sorted(hooks))}", found.omission)


def _unstable(wanted: Sequence[Found], again: Sequence[Found]) -> Iterator[Finding]:
    """An approved plan must be the one that is applied."""
    second = {json.dumps(each.body, default=str) for each in again}
    for each in wanted:
        if each.kind in shapes.KINDS and json.dumps(each.body, default=str) not in second:
            hint = "set values in place of random ones and dates, write `namespace` in score.yaml, or omit the object"
            yield each.refusal("", "differs between two renderings of the same files", hint)


def _doubles(wanted: Sequence[Found]) -> Iterator[Finding]:
    counts = Counter(each.title for each in wanted)
    yield from (each.refusal("", "is defined twice", "keep one") for each in wanted if counts[each.title] > 1)
    placed = [(each, name) for each in wanted if (name := below(each.body, "metadata").get("namespace"))]
    for each, name in placed:
        if name != placed[0][1]:
            hint = "all objects go into the environment's namespace: name the same one, or none"
            yield each.refusal("metadata.namespace", f"differs from that of {placed[0][0].title}", hint)


def _supply(found: Sequence[Found], kept: Sequence[Found], setting: Setting, variables: Collection[str]) -> pods.Supply:
    accounts = {each.name for each in found if each.kind == "ServiceAccount"}
    accounts |= {each.partition("/")[2] for each in setting.omit if each.startswith("ServiceAccount/")}
    return pods.Supply(
        config_maps={each.name for each in kept if each.kind == "ConfigMap"},
        claims={each.name for each in kept if each.kind == "PersistentVolumeClaim"},
        accounts={*accounts, "default", setting.service},
        variables=variables,
    )
