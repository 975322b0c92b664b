# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognise the tools of others, such as Flux. A tool that is not seen may run elsewhere, so its item stays unknown."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from datetime import timedelta

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import Fact, configured, failed, passed_over, unknown
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.common import (
    by_name,
    condition,
    each_namespace,
    labels_of,
    name_of,
    notes_of,
    program,
)
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.stores import command_of
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.snapshot import AuditContext, Unread
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.workloads import Workload, dig, named, owner
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object

OLDEST = timedelta(days=8)  # a weekly schedule, and a day to run
_LASTING = ("Deployment", "StatefulSet", "DaemonSet")
_FLUX = {"helm.toolkit.fluxcd.io": "HelmRelease", "kustomize.toolkit.fluxcd.io": "Kustomization"}
_PROVIDER = "SecretProviderClass.secrets-store.csi.x-k8s.io"
_STORES = (
    "ExternalSecret.external-secrets.io",
    "SealedSecret.bitnami.com",
    "VaultStaticSecret.secrets.hashicorp.com",
    "Certificate.cert-manager.io",
)


def installed(context: AuditContext, programs: Sequence[str], kinds: Sequence[str] = _LASTING) -> list[Workload]:
    """Return the workloads that run one of these programs, by the last part of their images' names."""
    found = []
    for kind in kinds:
        try:
            found += context.cluster.everywhere(kind)
        except Unread:
            found += context.cluster.visible(kind, context.namespaces)
    return [one for one in map(Workload, found) if program_of(one, programs)]


def program_of(workload: Workload, programs: Sequence[str]) -> str:
    names = (program(each.get("image", "")) for each in workload.spec["containers"])
    return next((name for name in names if name in programs), "")


def running(context: AuditContext, programs: Sequence[str], what: str, kinds: Sequence[str] = _LASTING) -> list[Fact]:
    """Judge the workloads that run one of these programs. A single ready one is enough."""
    ready, down = [], []
    for one in installed(context, programs, kinds):
        status, name = dig(one.object, "status"), program_of(one, programs)
        if status.get("readyReplicas") or status.get("numberReady"):
            ready.append(configured(one, f"runs {name}", Coverage.of(f"the status of {one}")))
        else:
            look = f"kubectl describe -n {one.namespace} {one.kind} {one.name}"
            down.append(failed(one, f"has no ready pod of {name}", look))
    gaps = context.cluster.gaps("", kinds)
    hidden = f"{what} can't be looked for"
    unread = [unknown("cluster", f"{hidden}: {gap.message} of all namespaces", gap.facts["fix"]) for gap in gaps]
    return ready or down or unread[:1] or [unknown("cluster", f"{what} was not seen")]


def _flux(context: AuditContext, workload: Workload) -> Object:
    """Return the object by which Flux delivers a workload, or an empty one. Its labels stay when Flux drops it."""
    labels = labels_of(workload.object)
    for group, kind in _FLUX.items():
        if home := labels.get(f"{group}/namespace"):
            source = by_name(context, f"{kind}.{group}", home).get(labels.get(f"{group}/name", ""), {})
            entries = dig(source, "status", "inventory").get("entries")
            start, end = f"{workload.namespace}_{workload.name}_", f"_{workload.kind}"
            listed = entries is None or any(one["id"].startswith(start) and one["id"].endswith(end) for one in entries)
            return source if listed else {}
    return {}


def _applications(context: AuditContext) -> dict[tuple[str, ...], Object]:
    """Return the applications of Argo CD by the objects that they have in Git and in this cluster."""

    def read() -> dict[tuple[str, ...], Object]:
        found: dict[tuple[str, ...], Object] = {}
        for one in context.cluster.everywhere("Application.argoproj.io"):
            place = dig(one, "spec", "destination")
            if "kubernetes.default.svc" in place.get("server", "") or place.get("name") == "in-cluster":
                kept = [each for each in dig(one, "status").get("resources") or [] if not each.get("requiresPruning")]
                found |= {(each.get("namespace"), each["kind"], each["name"]): one for each in kept}
        return found

    return context.once("applications", read)


def deploy_pipeline(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    marks, by = notes_of(workload.object) | labels_of(workload.object), owner(workload.object)
    top = by if by[0] else (workload.kind, workload.name)
    if source := _flux(context, workload):
        off = marks.get("kustomize.toolkit.fluxcd.io/reconcile") == "disabled"
        if off or source["spec"].get("suspend") or condition(source, "Ready").get("status") == "False":
            look = f"flux get all -n {source['metadata']['namespace']}"
            text = "is suspended or not ready, so Flux delivers nothing"
            yield failed(workload if off else named(source), text, look)
        else:
            yield configured(workload, f"Flux delivers it by {named(source)}", Coverage.of(named(source)))
    elif source := _applications(context).get((workload.namespace, *top), {}):
        errors = [each["type"] for each in dig(source, "status").get("conditions") or [] if "Error" in each["type"]]
        if errors:
            text = f"has a {errors[0]}, so Argo CD delivers nothing"
            yield failed(named(source), text, f"argocd app get {name_of(source)}")
        else:
            yield configured(workload, f"Argo CD delivers it by {named(source)}", Coverage.of(named(source)))
    elif by[0]:
        yield passed_over(workload, f"the {by[0]} {by[1]} makes it")
    elif {"argocd.argoproj.io/tracking-id", "argocd.argoproj.io/instance"} & {*marks}:
        yield unknown(workload, "has the mark of Argo CD, but no application in this cluster lists it")
    else:
        yield unknown(workload, "neither Flux nor Argo CD delivers it")


def rollback(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    if workload.kind not in (*_LASTING, "ReplicaSet"):
        return
    kind, name = owner(workload.object)
    canaries = by_name(context, "Canary.flagger.app", workload.namespace)
    key = f"canaries in {workload.namespace}"
    targets = context.once(key, lambda: {_target_of(one): one for one in canaries.values()})
    canary = canaries.get(name) if kind == "Canary" else targets.get((workload.kind, workload.name))
    source, gaps = _flux(context, workload), ["whether a failed release is noticed"]
    settings = dig(canary, "spec") | dig(canary, "spec", "analysis")
    if canary and not settings.get("skipAnalysis") and not settings.get("suspend"):
        coverage = Coverage.of(named(canary), without=gaps)
        yield configured(workload, f"Flagger rolls it back by {named(canary)}", coverage)
    elif _remediates(dig(source, "spec")):
        yield configured(workload, f"Flux rolls it back by {named(source)}", Coverage.of(named(source), without=gaps))
    elif kind:
        yield unknown(workload, f"the {kind} {name} makes it, and was not seen to roll it back")
    else:
        yield unknown(workload, f"nothing in the cluster rolls it back: a {workload.kind} only stops a failed rollout")


def _target_of(canary: Object) -> tuple[str, str]:
    target = dig(canary, "spec", "targetRef")
    return target.get("kind", "Deployment"), target.get("name", "")


def _remediates(release: Object) -> bool:
    """Helm must wait for the pods, and the last failure must end with a rollback."""
    remedy = dig(release, "upgrade", "remediation")
    last = remedy.get("remediateLastFailure", remedy.get("retries"))
    blind = release.get("suspend") or dig(release, "upgrade").get("disableWait")
    return bool(last and remedy.get("strategy", "rollback") == "rollback" and not blind)


def secret_store(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    def read() -> dict[str, Object]:
        found = (one for kind in _STORES for one in context.cluster.of(kind, workload.namespace))
        # With these policies, it fills no Secret, or only some keys.
        partly = ("None", "Merge")
        return {_target(one): one for one in found if dig(one, "spec", "target").get("creationPolicy") not in partly}

    gaps, mirrored = ["the secret store itself", "the Secrets that pull images"], dict[str, Object]()
    for volume in (dig(one, "csi") for one in workload.volumes):
        if volume.get("driver") == "secrets-store.csi.k8s.io":
            name = dig(volume, "volumeAttributes").get("secretProviderClass", "")
            if source := by_name(context, _PROVIDER, workload.namespace).get(name):
                mirrored |= {each["secretName"]: source for each in dig(source, "spec").get("secretObjects") or []}
                yield configured(workload, "mounts secrets from a secret store", Coverage.of(named(source), without=gaps))
            else:
                yield failed(workload, f"names the SecretProviderClass {name}, which does not exist", "create it")
    for name in _secrets(workload):
        subject = f"Secret {workload.namespace}/{name}"
        source = mirrored.get(name) or context.once(f"stores in {workload.namespace}", read).get(name)
        if source is None:
            yield unknown(subject, "no secret store was seen to fill it")
        elif any(condition(source, kind).get("status") == "False" for kind in ("Ready", "Synced")):
            look = f"kubectl describe -n {workload.namespace} {source['kind']} {name_of(source)}"
            yield failed(named(source), "can't fill its Secret", look)
        else:
            yield configured(subject, f"is filled by {named(source)}", Coverage.of(named(source), without=gaps))


def _secrets(workload: Workload) -> list[str]:
    containers, volumes = workload.containers, workload.volumes
    used = [dig(each, "valueFrom", "secretKeyRef").get("name") for one in containers for each in one.get("env") or []]
    used += [dig(each, "secretRef").get("name") for one in containers for each in one.get("envFrom") or []]
    used += [dig(one, "secret").get("secretName") for one in volumes]
    used += [dig(each, "secret").get("name") for one in volumes for each in dig(one, "projected").get("sources") or []]
    return [name for name in dict.fromkeys(used) if name]


def _target(source: Object) -> str:
    spec = dig(source, "spec")
    target = dig(spec, "target") or dig(spec, "destination")
    return str(spec.get("secretName") or target.get("name") or name_of(source))


def catalogue(context: AuditContext) -> Iterator[Fact]:
    """An offer counts where a namespace uses it."""
    offers = ["ServiceInstance.servicecatalog.k8s.io"]
    for one in context.cluster.everywhere("CompositeResourceDefinition.apiextensions.crossplane.io"):
        names = dig(one, "spec", "claimNames") or dig(one, "spec", "names")
        offers.append(f"{names.get('kind')}.{dig(one, 'spec').get('group')}")
    for one in context.cluster.everywhere("ResourceGraphDefinition.kro.run"):
        schema = dig(one, "spec", "schema")
        offers.append(f"{schema.get('kind')}.{schema.get('group', 'kro.run')}")

    def used(context: AuditContext, namespace: str) -> Iterator[Fact]:
        found = (one for kind in offers for one in context.cluster.of(kind, namespace))
        asked = [named(one) for one in found if one["metadata"].get("namespace") == namespace]
        subject, gaps = f"Namespace {namespace}", ["dependencies that were made by hand"]
        if asked:
            yield configured(subject, f"asks a catalogue for {asked[0]}", Coverage.of(*asked, without=gaps))
        elif context.cluster.workloads(namespace) or context.cluster.gaps(namespace):
            yield unknown(subject, "uses no catalogue of Crossplane, kro or a service broker")

    return each_namespace(context, used)


def single_sign_on(context: AuditContext) -> list[Fact]:
    """A hosted control plane hides its settings."""
    pods = context.cluster.visible("Pod", ["kube-system"])
    servers = [one for one in pods if labels_of(one).get("component") == "kube-apiserver"]
    gaps = ["other ways to log in"]
    if servers and all(map(_has_issuer, servers)):
        coverage = Coverage.of(*map(named, servers), without=gaps)
        return [configured(named(servers[0]), "accepts the tokens of an identity provider", coverage)]
    facts = running(context, ("pinniped-server", "kube-oidc-proxy"), "an identity provider of the API server")
    if not facts[0].good:
        return facts
    kinds = (f"{kind}Authenticator.authentication.concierge.pinniped.dev" for kind in ("JWT", "Webhook"))
    issuers = [named(one) for kind in kinds for one in context.cluster.everywhere(kind)]
    issuers += [str(one) for one in installed(context, ["kube-oidc-proxy"]) if _has_issuer(one.template)]
    if not issuers:
        return [unknown(facts[0].subject, f"{facts[0].text}, but was not seen to trust an identity provider")]
    return [*facts, configured(issuers[0], "names an identity provider", Coverage.of(*issuers, without=gaps))]


def _has_issuer(pod: Object) -> bool:
    return any(re.search(r"--oidc-issuer-url[= ][^\s-]", command_of(each)) for each in pod["spec"]["containers"])
