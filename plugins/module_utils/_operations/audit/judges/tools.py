# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognise the tools of others, such as Velero, Prometheus and Flux. A tool that is not seen may run outside the cluster, so its item stays unknown."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime, timedelta
from fnmatch import fnmatchcase

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._operations.audit.answer import Fact, configured, failed, unknown
from ansible_collections.slipway.platform.plugins.module_utils._operations.audit.judges.common import condition, each_namespace, name_of, program
from ansible_collections.slipway.platform.plugins.module_utils._operations.audit.snapshot import AuditContext, Unread
from ansible_collections.slipway.platform.plugins.module_utils._operations.audit.workloads import Workload, dig, named, owner

# Programs, by the last part of their images' names.
_LOGS = ("fluent-bit", "aws-for-fluent-bit", "fluentd", "fluentd-kubernetes-daemonset", "promtail", "vector", "filebeat", "alloy")
_METRICS = ("prometheus", "victoria-metrics", "vmagent", "cloudwatch-agent", "metricbeat")
_ALERTS = ("alertmanager",)
_GATEWAYS = ("kong", "kong-gateway", "emissary", "apisix", "tyk-gateway", "gloo", "krakend")
_LOGINS = ("pinniped-server", "kube-oidc-proxy")
_GUARDS = ("auth-url", "auth-type", "limit-rps", "limit-rpm", "konghq.com/plugins")
_FLUX = {"kustomize.toolkit.fluxcd.io": "Kustomization", "helm.toolkit.fluxcd.io": "HelmRelease"}
_STORES = ("ExternalSecret.external-secrets.io", "SealedSecret.bitnami.com", "VaultStaticSecret.secrets.hashicorp.com", "Certificate.cert-manager.io")
_CATALOGUES = ("CompositeResourceDefinition.apiextensions.crossplane.io", "ResourceGraphDefinition.kro.run", "ClusterServiceClass.servicecatalog.k8s.io")
_OLDEST = timedelta(days=8)  # a weekly schedule, and a day to run


def _running(context: AuditContext, programs: Sequence[str], what: str, kinds: Sequence[str] = ("Deployment", "StatefulSet", "DaemonSet")) -> list[Fact]:
    """Judge the workloads that run one of these programs. A single ready one is enough."""
    found, gaps = [], []
    for kind in kinds:
        try:
            found += context.cluster.everywhere(kind)
        except Unread as gap:
            found += context.cluster.visible(kind, context.namespaces)
            gaps.append(unknown("cluster", f"{what} can't be looked for: {gap.message} of all namespaces", gap.facts["fix"]))
    tools = [(one, name) for one in found for each in Workload(one).spec["containers"] if (name := program(each.get("image", ""))) in programs]
    ready = [configured(named(one), f"runs {name}") for one, name in tools if dig(one, "status").get("readyReplicas") or dig(one, "status").get("numberReady")]
    down = [
        failed(named(one), f"has no ready pod of {name}", f"kubectl describe -n {one['metadata']['namespace']} {one['kind']} {name_of(one)}")
        for one, name in tools
    ]
    return ready or down or gaps[:1] or [unknown("cluster", f"{what} was not seen")]


def logs(context: AuditContext) -> list[Fact]:
    return _running(context, _LOGS, "a log agent on the nodes", ["DaemonSet"])


def metrics(context: AuditContext) -> list[Fact]:
    return _running(context, _METRICS, "a collector of metrics")


def dashboards(context: AuditContext) -> Iterator[Fact]:
    found = context.cluster.everywhere("GrafanaDashboard.grafana.integreatly.org")
    homes = [one["metadata"]["namespace"] for one in context.cluster.everywhere("Deployment") if "grafana" in name_of(one)]
    maps = [] if found else context.cluster.visible("ConfigMap", [*homes, *context.namespaces])
    found = found or [one for one in maps if "grafana_dashboard" in dig(one, "metadata", "labels")]
    yield from _running(context, ["grafana"], "Grafana")
    yield configured(named(found[0]), "is a dashboard") if found else unknown("cluster", "no dashboard was seen")


def alerts(context: AuditContext) -> Iterator[Fact]:
    yield from _running(context, _ALERTS, "an Alertmanager")
    files = [one for kind in ("PrometheusRule.monitoring.coreos.com", "VMRule.operator.victoriametrics.com") for one in context.cluster.everywhere(kind)]
    count = sum("alert" in rule for one in files for group in dig(one, "spec").get("groups") or [] for rule in group.get("rules") or [])
    yield configured("cluster", f"has {count} alert rules; their receivers were not read") if count else unknown("cluster", "no alert rule was seen")


def backups(context: AuditContext) -> Iterator[Fact]:
    return each_namespace(context, _velero)


def _velero(context: AuditContext, namespace: str) -> Iterator[Fact]:
    subject, schedules = f"Namespace {namespace}", context.cluster.everywhere("Schedule.velero.io")
    claims = context.cluster.of("PersistentVolumeClaim", namespace)
    if not claims and not context.cluster.workloads(namespace):
        return
    if "velero.io" not in context.cluster.groups:
        yield from (unknown(one, "no backup was seen: Velero is not installed") for one in [*map(named, claims)] or [subject])
        return
    covering = [name_of(one) for one in schedules if _covers(dig(one, "spec", "template"), namespace) and not one["spec"].get("paused")]
    made = [one for one in context.cluster.everywhere("Backup.velero.io") if _covers(one["spec"], namespace) and dig(one, "status").get("completionTimestamp")]
    last = max(made, key=lambda one: str(one["status"]["completionTimestamp"]), default=None)
    if not covering:
        yield failed(
            subject, "no active Schedule of Velero includes it", f"velero schedule create {namespace} --schedule=@daily --include-namespaces={namespace}"
        )
    elif last is None:
        yield unknown(subject, f"the Schedule {covering[0]} has made no backup yet", f"velero backup create --from-schedule {covering[0]}")
    else:
        at, phase = datetime.fromisoformat(last["status"]["completionTimestamp"]), last["status"].get("phase")
        text = f"its last backup, {name_of(last)}, is {phase}"
        if phase == "Completed" and context.now - at <= _OLDEST:
            yield configured(subject, f"{text}; no restore was tried", at)
        else:
            yield failed(subject, f"{text}, and {(context.now - at).days} days old", f"velero backup describe {name_of(last)}", at)


def _covers(backup: Object, namespace: str) -> bool:
    included, excluded = backup.get("includedNamespaces") or ["*"], backup.get("excludedNamespaces") or []
    return any(fnmatchcase(namespace, each) for each in included) and not any(fnmatchcase(namespace, each) for each in excluded)


def images_scanned(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    def read() -> dict[tuple[str, str], Object]:
        reports = (dig(one, "report") for one in context.cluster.of("VulnerabilityReport.aquasecurity.github.io", workload.namespace))
        return {(program(dig(one, "artifact").get("repository", "")), dig(one, "artifact").get(key, "")): one for one in reports for key in ("tag", "digest")}

    reports = context.once(f"scans in {workload.namespace}", read)
    for image in dict.fromkeys(one.get("image", "") for one in workload.containers):
        report = reports.get((program(image), image.partition("@")[2] or image.rpartition("/")[2].partition(":")[2] or "latest"))
        if report is None:
            yield unknown(workload, f"no scan of {image} was seen", "scan the images that run each day, for example with Trivy's operator")
            continue
        at, critical = datetime.fromisoformat(report["updateTimestamp"]), dig(report, "summary").get("criticalCount", 0)
        text = f"Trivy scanned {image}: {critical} critical findings"
        yield (
            configured(workload, text, at)
            if context.now - at <= _OLDEST
            else failed(workload, f"{text}, but too long ago", "check that Trivy's operator runs", at)
        )


def images_signed(context: AuditContext) -> Iterator[Fact]:
    found = [one for one in context.cluster.everywhere("ClusterImagePolicy.policy.sigstore.dev") if one["spec"].get("mode", "enforce") == "enforce"]
    labels = (dig(context.cluster.namespace(name), "metadata", "labels") for name in context.namespaces)
    if found and not all(each.get("policy.sigstore.dev/include") == "true" for each in labels):
        found = []
    for one in context.cluster.everywhere("ClusterPolicy.kyverno.io"):
        checks = [check for rule in one["spec"].get("rules") or [] for check in rule.get("verifyImages") or []]
        found += [one] * any(str(check.get("failureAction") or one["spec"].get("validationFailureAction")).lower() == "enforce" for check in checks)
    facts = [configured(named(one), "refuses images without a signature; its patterns were not compared with the images") for one in found]
    yield from facts or [unknown("cluster", "no policy of Kyverno or Sigstore that enforces signatures was seen")]


def _flux(context: AuditContext, workload: Workload) -> Object:
    """Return the object by which Flux delivers a workload, or an empty one."""
    labels = dig(workload.object, "metadata", "labels")
    for group, kind in _FLUX.items():
        if home := labels.get(f"{group}/namespace"):
            return next((one for one in context.cluster.of(f"{kind}.{group}", home) if name_of(one) == labels.get(f"{group}/name")), {})
    return {}


def deploy_pipeline(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    marks = {*dig(workload.object, "metadata", "annotations"), *dig(workload.object, "metadata", "labels")}
    if source := _flux(context, workload):
        if source["spec"].get("suspend") or condition(source, "Ready").get("status") == "False":
            yield failed(named(source), "is suspended or not ready, so Flux delivers nothing", f"flux get all -n {source['metadata']['namespace']}")
        else:
            yield configured(workload, f"Flux delivers it by {named(source)}")
    elif marks & {"argocd.argoproj.io/tracking-id", "argocd.argoproj.io/instance"}:
        yield configured(workload, "has the mark of an application of Argo CD")
    elif not owner(workload.object)[0]:
        yield unknown(workload, "neither Flux nor Argo CD delivers it")


def rollback(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    if workload.kind != "Deployment":
        return
    canaries = context.once(
        f"canaries in {workload.namespace}",
        lambda: {dig(one, "spec", "targetRef").get("name"): one for one in context.cluster.of("Canary.flagger.app", workload.namespace)},
    )
    source = _flux(context, workload)
    remedy = dig(source, "spec", "upgrade", "remediation")
    if canary := canaries.get(workload.name) or canaries.get(workload.name.removesuffix("-primary")):
        yield configured(workload, f"Flagger rolls it back by {named(canary)}")
    elif remedy.get("retries") or remedy.get("remediateLastFailure"):
        yield configured(workload, f"Flux rolls it back by {named(source)}")
    else:
        yield unknown(workload, "nothing in the cluster rolls it back: a Deployment only stops a failed rollout")


def secret_store(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    def read() -> dict[str, Object]:
        return {_target(one): one for kind in _STORES for one in context.cluster.of(kind, workload.namespace)}

    volumes = workload.spec.get("volumes") or []
    if any(dig(one, "csi").get("driver") == "secrets-store.csi.k8s.io" for one in volumes):
        yield configured(workload, "mounts secrets from a store")
    used = [dig(each, "valueFrom", "secretKeyRef").get("name") for one in workload.containers for each in one.get("env") or []]
    used += [dig(each, "secretRef").get("name") for one in workload.containers for each in one.get("envFrom") or []]
    used += [dig(one, "secret").get("secretName") for one in volumes]
    used += [dig(each, "secret").get("name") for one in volumes for each in dig(one, "projected").get("sources") or []]
    for name in filter(None, dict.fromkeys(used)):
        subject, source = f"Secret {workload.namespace}/{name}", context.once(f"stores in {workload.namespace}", read).get(name)
        if source is None:
            yield unknown(subject, "no store was seen to fill it")
        elif any(condition(source, kind).get("status") == "False" for kind in ("Ready", "Synced")):
            yield failed(named(source), "can't fill its Secret", f"kubectl describe -n {workload.namespace} {source['kind']} {name_of(source)}")
        else:
            yield configured(subject, f"is filled by {named(source)}")


def _target(source: Object) -> str:
    spec = dig(source, "spec")
    return str(spec.get("secretName") or dig(spec, "target").get("name") or dig(spec, "destination").get("name") or name_of(source))


def api_gateway(context: AuditContext) -> list[Fact]:
    ingresses = context.cluster.visible("Ingress", context.namespaces)
    routes = [one for one in ingresses if any(key.endswith(_GUARDS) for key in dig(one, "metadata", "annotations"))]
    return [configured(named(one), "has a login, a rate limit or a plugin") for one in routes] or _running(context, _GATEWAYS, "an API gateway")


def catalogue(context: AuditContext) -> list[Fact]:
    offers = [configured(named(one), "offers a type of resource") for kind in _CATALOGUES for one in context.cluster.everywhere(kind)]
    return offers or [unknown("cluster", "no catalogue of Crossplane, kro or a service broker was seen")]


def single_sign_on(context: AuditContext) -> list[Fact]:
    """A hosted control plane hides its settings."""
    servers = [one for one in context.cluster.visible("Pod", ["kube-system"]) if dig(one, "metadata", "labels").get("component") == "kube-apiserver"]
    flags = {word.partition("=")[0] for one in servers for each in one["spec"]["containers"] for word in [*each.get("command", []), *each.get("args", [])]}
    if "--oidc-issuer-url" in flags:
        return [configured(named(servers[0]), "accepts the tokens of an identity provider")]
    return _running(context, _LOGINS, "an identity provider of the API server")
