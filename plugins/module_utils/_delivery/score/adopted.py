# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Put the team's own manifests into the objects that Slipway creates for a service.

Selectors, the Service, the account and the policies stay Slipway's: all later steps find a service by them.
StatefulSets and further Services keep their names, because these are addresses.
"""

from __future__ import annotations

import json
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import SECRET_VERSIONS, process_of
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import pods
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Found, below
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import adopted_pause, adopted_pod, claims, configuration, network, pod, processes
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import ANNOTATION, Context, Manifest, selector

_OF_DEPLOYMENTS = ("minReadySeconds", "progressDeadlineSeconds", "revisionHistoryLimit")
_OF_CRON_JOBS = ("concurrencyPolicy", "startingDeadlineSeconds", "successfulJobsHistoryLimit", "failedJobsHistoryLimit")
"""The other fields come through the workload, where the inventory can change them."""
_OUR_LABELS = (labels.NAME, labels.INSTANCE, labels.COMPONENT, labels.VERSION, labels.PART_OF, labels.MANAGED)
_OF_STATEFUL_SETS = ("minReadySeconds", "podManagementPolicy", "revisionHistoryLimit", "serviceName", "updateStrategy")
_OF_SERVICES = ("clusterIP", "publishNotReadyAddresses", "sessionAffinity")
_WITH_DATA = {labels.COMPANION: labels.WITH_DATA}
_BUDGET = "PodDisruptionBudget"


def joined(service: Context, ours: Sequence[Manifest]) -> list[Manifest]:
    """Return the service's objects with the team's pods and settings, and with its ConfigMaps before them."""
    parts = adopted_pod.parts_of(service)
    contexts = {"": service, **{process.name: context for context, process in processes.each(service)}}
    found = [each for each in adopted_pod.config_maps(service).values() if each not in ours]
    found += [network.inside(service), *_services(service)] if parts.services else []
    early = _claims_of_companions(service)
    for each in ours:
        name = process_of(each)
        if each["kind"] in ("Deployment", "CronJob"):
            found.append(_workload(service, contexts[name], each, parts.workloads[name]))
        elif each["kind"] == "HorizontalPodAutoscaler":
            found.append(_autoscaler(service, each))
        elif each["kind"] == claims.KIND and each["metadata"]["name"] in early:
            found.append(each | {"metadata": each["metadata"] | {"labels": labels.of(each) | _WITH_DATA}})
        elif each["kind"] != _BUDGET or name not in parts.budgets:
            found.append(each)
    return [*found, *(_budget(contexts[name], budget) for name, budget in parts.budgets.items())]


def _chosen(written: Mapping[str, Any], keys: Collection[str]) -> Manifest:
    return {key: written[key] for key in keys if written.get(key) not in (None, "", [], {})}


def _claims_of_companions(service: Context) -> set[str]:
    """Return the names of the claims that must exist before a migration."""
    parts = adopted_pod.parts_of(service)
    owners = [each for each in parts.workloads.values() if parts.companion(each) == labels.WITH_DATA]
    starts = tuple(f"{each}-{owner.name}-" for owner in owners for each in pods.claim_templates(owner))
    used = [name for name, claim in parts.claims.items() if any(pods.belongs(claim, owner) for owner in owners)]
    chosen = [claim for name, claim in service.claims.items() if name in used or name.startswith(starts)]
    return {claim["metadata"]["name"] for claim in chosen}


def _services(service: Context) -> Iterator[Manifest]:
    """Create the team's Services, with selectors that can take no pod of another service."""
    parts = adopted_pod.parts_of(service)
    for found in (each for each in parts.services if each.name != service.name):
        written = found.body["spec"]
        further = selector(service.name, "process") | _membership(found)
        further |= _chosen(written["selector"], [labels.POD_NAME])
        chosen = service.selector() if pods.belongs(found, parts.main) else further
        spec = _chosen(written, _OF_SERVICES) | {"selector": chosen}
        ports = [{"protocol": "TCP", "targetPort": port["port"], **port} for port in written.get("ports", ())]
        spec |= {"type": "ClusterIP", **({"ports": ports} if ports else {})}
        metadata = service.metadata(found.name, labels.INSIDE)
        yield {"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": spec}


def _membership(service: Found) -> dict[str, str]:
    """Return the label of the pods behind a Service, which may lead to several workloads."""
    return {f"service.{ANNOTATION}/{service.name}": "true"}


def _template(service: Context, context: Context, before: Manifest, owner: Found) -> Manifest:
    parts = adopted_pod.parts_of(context)
    is_companion = context.process and context.process.companion
    configured = service if is_companion else context
    spec = adopted_pod.spec(context, owner, configuration.of(configured, configured.workload.main))
    spec = _chosen(before["spec"], ("restartPolicy", "topologySpreadConstraints")) | spec
    spec = spec if context.process else _serving(context, spec, before["spec"])
    ours = _of_companion(context, before["metadata"], spec) if is_companion else before["metadata"]
    metadata = _metadata(ours, below(pods.template(owner), "metadata"))
    for each in parts.services if owner.kind in pods.LASTING else ():
        if pods.belongs(each, owner) and not pods.belongs(each, parts.main):
            metadata["labels"] |= _membership(each)
    return {"metadata": metadata, "spec": spec}


def _of_companion(context: Context, ours: Manifest, spec: Manifest) -> Manifest:
    """Let only the Secrets that a pod reads replace it, and no other setting of the service."""
    text, versions = json.dumps(spec), configuration.secret_versions(context)
    read = ",".join(f"{name}={version}" for name, version in sorted(versions.items()) if f'"{name}"' in text)
    annotations = {key: each for key, each in ours["annotations"].items() if not key.startswith(f"{ANNOTATION}/")}
    if read and SECRET_VERSIONS in ours["annotations"]:
        annotations[SECRET_VERSIONS] = read
    return {"labels": ours["labels"], **({"annotations": annotations} if annotations else {})}


def _workload(service: Context, context: Context, ours: Manifest, owner: Found) -> Manifest:
    written = owner.body["spec"]
    template = _template(service, context, labels.template(ours), owner)
    metadata = _metadata(ours["metadata"], owner.body["metadata"])
    metadata["annotations"] = metadata.get("annotations", {}) | {labels.WRITTEN_IN: owner.file}
    is_alone = _is_alone(context, owner)
    if owner.kind == "StatefulSet" and context.process:
        spec = _stateful(context, ours["spec"], owner) | {"template": template}
        return ours | {"kind": owner.kind, "metadata": metadata | {"name": owner.name}, "spec": spec}
    if owner.kind == "StatefulSet":  # the main one: its single pod keeps its address, and never runs twice
        template["spec"] |= {"hostname": f"{owner.name}-0"}
        template["spec"] |= {"subdomain": written["serviceName"]} if written.get("serviceName") else {}
        is_alone = True
    if owner.kind in pods.LASTING:
        wanted = {"type": "Recreate"} if is_alone else written.get("strategy", {})
        strategy = _strategy(ours["spec"]["strategy"], wanted)
        changed = _chosen(written, _OF_DEPLOYMENTS) | {"strategy": strategy, "template": template}
        return ours | {"metadata": metadata, "spec": ours["spec"] | changed}
    job = ours["spec"]["jobTemplate"]
    lifetime = _chosen(written["jobTemplate"]["spec"], ["ttlSecondsAfterFinished"])
    job = job | {"spec": job["spec"] | lifetime | {"template": template}}
    return ours | {"metadata": metadata, "spec": ours["spec"] | _chosen(written, _OF_CRON_JOBS) | {"jobTemplate": job}}


def _is_alone(context: Context, owner: Found) -> bool:
    """Tell whether a further process has a claim that only one pod can use."""
    exclusive = adopted_pod.parts_of(context).exclusive_claims(owner)
    if exclusive and context.process and context.process.replicas > 1:
        cause = f"slipway_services ({context.name}) gives {context.process.name} {context.process.replicas} replicas"
        raise InvalidInput(f"{cause}, but only one pod can use the claim {exclusive[0].name}; write 1")
    return bool(exclusive and context.process)


def _stateful(context: Context, ours: Manifest, owner: Found) -> Manifest:
    """Without a policy of retention, Kubernetes keeps the claims."""
    spec = _chosen(ours, ("minReadySeconds", "replicas", "revisionHistoryLimit", "selector"))
    spec |= _chosen(owner.body["spec"], _OF_STATEFUL_SETS)
    for name, each in pods.claim_templates(owner).items():
        template = {"metadata": {"name": name}, "spec": claims.template(context, each)}
        spec.setdefault("volumeClaimTemplates", []).append(template)
    return spec


def _strategy(ours: Manifest, written: Mapping[str, Any]) -> Manifest:
    """Spell out the defaults of Kubernetes: fields without an owner would block a later change to Recreate."""
    if written.get("type") == "Recreate":
        return {"type": "Recreate"}
    if not written.get("rollingUpdate") and written.get("type", ours["type"]) == ours["type"]:
        return ours
    steps = {"maxSurge": "25%", "maxUnavailable": "25%", **written.get("rollingUpdate", {})}
    return {"type": "RollingUpdate", "rollingUpdate": steps}


def _metadata(ours: Manifest, written: Mapping[str, Any]) -> Manifest:
    own_labels = {key: value for key, value in written.get("labels", {}).items() if key not in _OUR_LABELS}
    annotations = {key: value for key, value in written.get("annotations", {}).items() if "helm.sh/" not in key}
    annotations |= ours.get("annotations", {})
    return ours | {"labels": own_labels | ours["labels"]} | ({"annotations": annotations} if annotations else {})


def _serving(context: Context, spec: Manifest, ours: Manifest) -> Manifest:
    """Add what a release without lost requests needs: the ports, a readiness probe, and the pause before SIGTERM."""
    program, *others = spec["containers"]
    model = ours["containers"][0]
    program = program | _ports(spec, model.get("ports", ()))
    if context.workload.assumed_readiness:
        program["readinessProbe"] = model["readinessProbe"]
    grace = (ours | spec)["terminationGracePeriodSeconds"]
    containers = [program, *others]
    if context.balanced:
        grace += context.leave_seconds if "terminationGracePeriodSeconds" in spec else 0
        containers = [adopted_pause.lengthened(each, context.leave_seconds) for each in containers]
    if context.balanced or grace > context.leave_seconds + pod.MARGIN_SECONDS:  # or no time would be left to stop
        containers = [each | {"lifecycle": model["lifecycle"] | each.get("lifecycle", {})} for each in containers]
    return spec | {"containers": containers, "terminationGracePeriodSeconds": grace}


def _ports(spec: Manifest, wanted: Sequence[Manifest]) -> Manifest:
    listed = [port for each in pods.containers(spec) for port in each.get("ports", ())]
    numbers = {(port["containerPort"], port.get("protocol", "TCP")) for port in listed}
    names = {port.get("name") for port in listed}
    missing = [port for port in wanted if (port["containerPort"], port["protocol"]) not in numbers]
    added = [_chosen(port, ("containerPort", "protocol")) if port.get("name") in names else port for port in missing]
    ports = [{"protocol": "TCP", **port} for port in (*spec["containers"][0].get("ports", ()), *added)]
    return {"ports": ports} if ports else {}


def _autoscaler(context: Context, ours: Manifest) -> Manifest:
    written = adopted_pod.parts_of(context).autoscaler
    if written is None or context.autoscaling is not context.workload.autoscaling:  # the inventory has its own
        return ours
    return ours | {"spec": ours["spec"] | _chosen(written.body["spec"], ("metrics", "behavior"))}


def _budget(context: Context, written: Found) -> Manifest:
    name = f"{context.name}-{context.process.name}" if context.process else context.name
    spec = {"unhealthyPodEvictionPolicy": "AlwaysAllow", **written.body["spec"]}
    spec["selector"] = {"matchLabels": context.selector()}
    return {"apiVersion": "policy/v1", "kind": _BUDGET, "metadata": context.metadata(name), "spec": spec}
