# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An object that exists but does not apply lets no item hold. Each test also offers its twin that does apply."""

from __future__ import annotations

import copy
import json
import random
import re
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit import page, result
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import HOLDS, Answer, Fact, State
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.table import JUDGES, OF_TOOLS
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from support.audit import DIGEST, ZONE, audited, careful, judged, listed, sample_audit, thing, workload
from support.kube_api import Object
from support.score import GOLDEN

Scenes = Iterator[list[Object]]
NET, RBAC, GATEWAY = "networking.k8s.io/v1", "rbac.authorization.k8s.io/v1", "gateway.networking.k8s.io/v1"
PROMETHEUS, ALB, NGINX = "monitoring.coreos.com/v1", "alb.ingress.kubernetes.io/", "nginx.ingress.kubernetes.io/"
WEB, READY = {"matchLabels": {"app": "web"}}, {"conditions": [{"type": "Ready", "status": "True"}]}
NODES = [thing("v1", "Node", zone, {"labels": {ZONE: zone}}, status=READY) for zone in "ab"]
CLASS = thing("storage.k8s.io/v1", "StorageClass", "standard")
CLAIM = thing("v1", "PersistentVolumeClaim", "data", {"uid": "claim"}, status={"phase": "Bound"})
CLAIMED = [{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}]
DATABASES = re.findall(
    r"\S+",
    """
    postgres:17.2 pgvector/pgvector:pg17 postgis/postgis:17-3.5 timescale/timescaledb-ha:pg17 mysql:8.4.3
    clickhouse/clickhouse-server:24.8 mcr.microsoft.com/mssql/server:2022-latest percona/percona-server:8.0 mongo:8
    """,
)
SCENES: dict[str, Callable[[str], Scenes]] = {}
"""By item: the first scene holds, and no other does. The argument is a generated name of something else."""


def scenes(key: str) -> Callable[[Callable[[str], Scenes]], object]:
    return lambda function: SCENES.setdefault(key, function)


def changed(one: Object, path: str, **fields: Any) -> Object:
    inner = made = copy.deepcopy(one)
    for key in path.split():
        inner = inner[int(key)] if key.isdigit() else inner.setdefault(key, {})
    inner.update(fields)
    return made


def with_pod(one: Object, **fields: Any) -> Object:
    return changed(one, "spec template spec", **fields)


def moved(one: Object, namespace: str) -> Object:
    return changed(one, "metadata", namespace=namespace)


def service(name: str = "web", **spec: Any) -> Object:
    ports = [{"name": "http", "port": 80, "targetPort": 8080}]
    own = {"app": name}
    return thing("v1", "Service", name, {"labels": own}, spec={"selector": own, "ports": ports} | spec)


def tool(name: str, kind: str = "Deployment", **status: int) -> Object:
    volumes = [{"name": "logs", "hostPath": {"path": "/var/log"}}]
    return moved(workload(name, kind, volumes=volumes), "tools") | {"status": status or {"readyReplicas": 1}}


def pod(of: Object, **spec: Any) -> Object:
    name, template = of["metadata"]["name"], of["spec"]["template"]
    owned = {"ownerReferences": [{"kind": of["kind"], "name": name, "controller": True}]}
    metadata = of["metadata"] | template["metadata"] | owned | {"name": f"{name}-{spec.get('nodeName')}"}
    return thing("v1", "Pod", name, metadata, spec=template["spec"] | spec, status=READY)


def ingress(notes: Object, name: str = "web", port: Object | None = None, **spec: Any) -> Object:
    paths = [{"backend": {"service": {"name": "web", "port": port or {"number": 80}}}}]
    spec = {"rules": [{"host": "web.example.org", "http": {"paths": paths}}]} | spec
    return thing(NET, "Ingress", name, {"annotations": notes}, spec=spec, status={"loadBalancer": {"ingress": [{}]}})


def budget(selector: Object = WEB, **spec: Any) -> Object:
    return thing("policy/v1", "PodDisruptionBudget", "b", spec={"selector": selector} | (spec or {"maxUnavailable": 1}))


def scaler(name: str = "web", kind: str = "Deployment", **spec: Any) -> Object:
    target = {"scaleTargetRef": {"kind": kind, "name": name}, "minReplicas": 2}
    return thing("autoscaling/v2", "HorizontalPodAutoscaler", name, spec=target | spec)


@scenes("network-policies")
def _policies(other: str) -> Scenes:
    policy = thing(NET, "NetworkPolicy", "p", spec={"podSelector": WEB, "policyTypes": ["Ingress", "Egress"]})
    halves = [{"to": [{"ipBlock": {"cidr": cidr}}]} for cidr in ("0.0.0.0/1", "128.0.0.0/1")]
    all_but = {"matchExpressions": [{"key": "team", "operator": "NotIn", "values": [other]}]}
    wide = [
        [{"ports": [{"protocol": "TCP"}, {"protocol": "UDP"}]}],
        [{"ports": [{"port": 1, "endPort": 65535}]}],
        [{"to": [{"ipBlock": {"cidr": "0.0.0.0/0", "except": ["169.254.169.254/32"]}}]}],
        [{"to": [{"ipBlock": {"cidr": "0.0.0.0/0", "except": ["10.0.0.0/8"]}}]}],
        [{"to": [{"ipBlock": {"cidr": "::/0"}}]}],
        [{"to": [{"namespaceSelector": all_but, "podSelector": {"matchLabels": {}}}]}],
        halves,
    ]
    narrow = [{"to": [{"podSelector": {}}]}, {"ports": [{"port": 443}], "to": [{"ipBlock": {"cidr": "0.0.0.0/0"}}]}]
    for one in (*(changed(policy, "spec", egress=rules) for rules in (narrow, *wide)), moved(policy, other)):
        yield [workload(), one]
    yield [workload(), changed(policy, "spec podSelector matchLabels", app=other)]


@scenes("rbac")
def _rights(other: str) -> Scenes:
    subjects = [{"kind": "ServiceAccount", "name": "web", "namespace": "shop"}]
    role = {"kind": "ClusterRole", "name": "r"}
    binding = moved(thing(RBAC, "ClusterRoleBinding", "b", roleRef=role, subjects=subjects), "")
    for group, resource, verb, names in (
        ("", "secrets", "get", [other]),
        ("admissionregistration.k8s.io", "mutatingwebhookconfigurations", "patch", []),
        ("", "pods/ephemeralcontainers", "patch", []),
        ("", "persistentvolumes", "create", []),
        ("", "groups", "impersonate", ["system:masters"]),
        ("", "pods/exec", "create", [other]),
        ("apps", "deployments", "patch", [other]),
        ("rbac.authorization.k8s.io", "clusterroles", "bind", ["cluster-admin"]),
        ("", "serviceaccounts/token", "create", [other]),
    ):
        rule = {"apiGroups": [group], "resources": [resource], "verbs": [verb], "resourceNames": names}
        yield [workload(), binding, thing(RBAC, "ClusterRole", "r", rules=[rule])]


@scenes("secrets-outside")
def _credentials(other: str) -> Scenes:
    yield [workload(), moved(thing("v1", "ConfigMap", "c", data={"DB_PASSWORD": other}), other)]
    yield [workload(env=[{"name": "STRIPE_KEY", "value": other}])]
    yield [workload(lifecycle={"preStop": {"exec": {"command": ["redis-cli", "-a", other, "save"]}}})]
    yield [workload(), thing("v1", "ConfigMap", "c", binaryData={"a.conf": "cGFzc3dvcmQ9aHVudGVyMg=="})]
    yield [changed(workload(), "metadata", annotations={"check": f"postgres://a:{other}@db"})]


@scenes("resources")
def _amounts(other: str) -> Scenes:
    limit = {"type": "Container", "default": {"cpu": "1", "memory": "1Gi"}}
    ranges, bare = thing("v1", "LimitRange", "l", spec={"limits": [limit]}), workload(resources={})
    yield [bare, ranges]
    yield [bare, moved(ranges, other)]
    yield [bare, changed(ranges, "spec limits 0", type="Pod")]
    yield [bare, ranges, pod(bare)]


@scenes("health-checks")
def _probes(other: str) -> Scenes:
    [probed] = workload()["spec"]["template"]["spec"]["containers"]
    bare, proxy = {"name": other, "image": other}, probed | {"name": "proxy", "image": "oauth2-proxy"}
    own = {"name": other, "ports": [{"containerPort": 3000}]}
    native = bare | {"restartPolicy": "Always", "ports": [{"containerPort": 9000}]}
    yield [with_pod(workload(), containers=[{"name": "cloud-sql-proxy"}, probed]), service()]
    for containers in ([bare, proxy], [proxy, bare], [probed, bare | {"name": "web"}], [probed | own, proxy]):
        yield [with_pod(workload(), containers=containers), service()]
    yield [with_pod(workload(), initContainers=[native]), service(ports=[{"port": 9000}])]
    for command in (["/bin/true"], ["sh", "-c", "exit 0"], ["cat", "/proc/1/status"]):
        yield [workload(livenessProbe={"exec": {"command": command}})]


@scenes("autoscaling")
def _autoscalers(other: str) -> Scenes:
    share = [{"resource": {"name": "cpu", "target": {"type": "Utilization"}}}]
    yield [workload(), scaler(metrics=share)]
    yield from ([workload(), one] for one in (moved(scaler(), other), scaler(kind="Rollout"), scaler(other)))
    yield [workload(resources={}), scaler(metrics=share)]
    yield [workload(), scaler(), changed(scaler(), "metadata", name=other)]
    yield [workload(image="postgres:17.2"), scaler()]


@scenes("disruption-budgets")
def _budgets(other: str) -> Scenes:
    owned = {"labels": {"app": "db"}, "ownerReferences": [{"kind": "Cluster", "name": "db", "controller": True}]}
    yield [workload(), workload(other), budget({}, minAvailable=3)]
    yield [workload(), budget(), scaler(minReplicas=1)]
    yield [workload(), workload(other, replicas=9), budget({}, minAvailable=1)]
    yield from ([workload(), one] for one in (moved(budget(), other), budget({"matchLabels": {"app": other}})))
    of_the_database = changed(budget({"matchLabels": {"app": "db"}}, minAvailable=1), "metadata", name="db")
    yield [workload(), budget(), thing("v1", "Pod", "db-1", owned), of_the_database]


@scenes("zones")
def _zones(other: str) -> Scenes:
    rule, term = "spec template spec topologySpreadConstraints 0", {"topologyKey": ZONE, "labelSelector": WEB}
    apart = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term | {"namespaces": [other]}]}}
    yield [workload(), *NODES]
    for fields in ({"labelSelector": {"matchLabels": {"app": other}}}, {"labelSelector": None}, {"maxSkew": 2}):
        yield [changed(workload(), rule, **fields), *NODES]
    yield [with_pod(workload(), topologySpreadConstraints=[], affinity=apart), *NODES]
    yield [with_pod(workload(), nodeSelector={ZONE: "a"}), *NODES]
    yield [workload(), NODES[0], changed(NODES[1], "spec", taints=[{"key": "node-role.kubernetes.io/control-plane"}])]
    yield [workload(kind="DaemonSet"), *NODES]


@scenes("immutable-images")
def _tags(other: str) -> Scenes:
    fixed = ("RELEASE.2025-04-22T22-12-26Z", "v1.4.0-alpine", "main-3f2a1bc", "distroless-v1.31.2", "2025.04.22")
    yield [workload(f"w{at}", image=f"postgres:{tag}") for at, tag in enumerate((*fixed, "17.2"))]
    for tag in ("latest-cuda11.8.0", "3.12-alpine3.19.1", "1.4.0-SNAPSHOT", "16-3.4.2", "latest-1.2.3", "defaced"):
        yield [workload(image=f"{other}:{tag}")]


@scenes("storage")
def _storage(other: str) -> Scenes:
    data, empty = [{"name": "data", "mountPath": "/var/lib/postgresql/data"}], [{"name": "data", "emptyDir": {}}]
    database = workload(image=other, replicas=1, volumeMounts=data, volumes=CLAIMED)
    yield [database, workload("cache", image="redis:7.4.1"), workload("pool", image="postgres-exporter:1"), CLAIM]
    yield from ([workload(image=image), CLAIM, CLASS] for image in DATABASES)
    yield [with_pod(database, volumes=empty), CLAIM]
    yield [changed(database, "spec template spec containers 0", env=[{"name": "PGDATA", "value": f"/{other}"}]), CLAIM]
    beside = [data[0] | {"mountPath": "/backup"}]
    yield [workload(image="mysql", replicas=1, volumeMounts=beside, volumes=CLAIMED), CLAIM]
    yield [workload(image="mongo", command=["sh", "-c", "sleep 5; mongod"]), CLASS]
    yield [changed(database, "spec", replicas=2), changed(CLAIM, "spec", accessModes=["ReadWriteMany"])]
    yield [workload(image=other, ports=[{"containerPort": 27017}]), CLASS]
    yield [workload(image=other, volumeMounts=[data[0] | {"mountPath": "/uploads"}], volumes=empty), CLASS]
    yield [workload(image="redis", args=["--appendonly", "yes"]), CLASS]


@scenes("storage folders")
def _folders(other: str) -> Scenes:
    def claimed(image: str, path: str, **more: Any) -> list[Object]:
        mounts = [{"name": "data", "mountPath": path}]
        return [workload(f"db{len(image)}", image=image, replicas=1, volumeMounts=mounts, volumes=CLAIMED, **more)]

    home, named = "/var/lib/postgresql", {"args": ["-D", "/srv/data"]}
    sound = [*claimed("postgres:18.1", home), *claimed("postgres:17", f"{home}/data")]
    sound += claimed("registry.invalid/slipway/postgres:18", f"{home}/data")
    yield [*sound, *claimed("bitnami/postgresql:17", "/bitnami/postgresql"), *claimed("citus", "/srv", **named), CLAIM]
    yield from ([*claimed(image, f"{home}/data"), CLAIM] for image in ("postgres:18.1", "pgvector/pgvector:pg18"))
    yield from ([*claimed("postgres:17", path), CLAIM] for path in (home, "/var/lib/postgres/data", "/data"))
    yield from ([*claimed(image, f"/{other}/data"), CLAIM] for image in DATABASES)


@scenes("ingress certificates")
def _certificates(other: str) -> Scenes:
    wanted = {"secretName": "tls", "dnsNames": ["*.example.org"]}
    issued = thing("cert-manager.io/v1", "Certificate", "c", spec=wanted, status=READY)
    listener = {"name": "https", "port": 443, "protocol": "HTTPS", "tls": {"certificateRefs": [{"name": "tls"}]}}
    rules = [{"backendRefs": [{"name": "web"}]}]
    spec = {"parentRefs": [{"name": "door"}], "hostnames": ["a.example.org"], "rules": rules}
    gateway = thing(GATEWAY, "Gateway", "door", spec={"listeners": [listener]})
    routed = [gateway, thing(GATEWAY, "HTTPRoute", "r", spec=spec)]
    served = [ingress({}, tls=[{"hosts": ["web.example.org"], "secretName": "tls"}])]
    yield [workload(), service(), *routed, *served, issued]
    yield from ([workload(), service(selector={"app": "web", "tier": other}), *way] for way in (routed, served))
    wrong = [changed(issued, "spec", dnsNames=[name]) for name in (f"{other}.example.org", "*.org")]
    wrong.append(changed(issued, "status conditions 0", status="False"))
    yield from ([workload(), service(), *way, one] for way in (routed, served) for one in wrong)


@scenes("ingress")
def _routes(other: str) -> Scenes:
    tls, arn = {"tls": [{"hosts": ["web.example.org"]}]}, {f"{ALB}certificate-arn": "arn"}
    listener = {"name": "https", "port": 443, "protocol": "HTTPS", "hostname": "*.example.org"}
    gateway = thing(GATEWAY, "Gateway", "door", spec={"listeners": [listener]})
    rules = [{"backendRefs": [{"name": "web"}]}]
    wanted = {"parentRefs": [{"name": "door"}], "hostnames": ["a.example.org"], "rules": rules}
    route = thing(GATEWAY, "HTTPRoute", "web", spec=wanted)
    action = ingress(arn | {f"{ALB}actions.web": "{}"}, "closed", {"name": "use-annotation"})
    sound = [workload(), service(), ingress({}, "first", **tls), action]
    yield [*sound, gateway, route, workload("edge", image="traefik:v3.1.0"), service("edge", type="LoadBalancer")]
    for more in (
        [ingress({"traefik.ingress.kubernetes.io/router.tls": "false"})],
        [ingress(arn | {f"{ALB}listen-ports": '[{"HTTP": 80}]'})],
        [ingress(arn | {f"{ALB}listen-ports": '[{"HTTP": 80}, {"HTTPS": 443}]'})],
        [ingress(arn, ingressClassName="nginx")],
        [ingress(arn, port={"name": "use-annotation"})],
        [ingress({}, port={"name": other}, **tls)],
        [ingress({f"{NGINX}ssl-redirect": "false"}, **tls)],
        [ingress({}, tls=[{"hosts": [f"{other}.example.org"]}])],
        [changed(gateway, "spec listeners 0", hostname=f"{other}.example.org"), route],
        [moved(gateway, other), changed(route, "spec parentRefs 0", namespace=other)],
        [gateway, changed(route, "spec rules 0 backendRefs 0", name=other)],
        [thing("traefik.io/v1alpha1", "IngressRoute", other, spec={"routes": []})],
        [service(other, externalIPs=["192.0.2.1"])],
        *([workload(other, image=f"{other}-{word}"), service(other, type="NodePort")] for word in ("gateway", "envoy")),
    ):
        yield [*sound, *more]


@scenes("service-mesh")
def _mesh(other: str) -> Scenes:
    istio = thing("security.istio.io/v1", "PeerAuthentication", "strict")
    namespace = thing("v1", "Namespace", "shop", {"labels": {"istio-injection": "enabled"}})
    yield [workload(), namespace, istio]
    yield [workload(), namespace]
    yield [workload(), changed(namespace, "metadata", name=other), istio]
    yield [workload(), pod(workload()), namespace, istio]
    declined = {"sidecar.istio.io/inject": "false"}
    yield [changed(workload(), "spec template metadata labels", **declined), namespace, istio]


@scenes("images-scanned")
def _scans(other: str) -> Scenes:
    said = {"registry": {"server": "r.example"}, "artifact": {"repository": "shop/api", "tag": "1"}}
    said["updateTimestamp"] = "2026-12-24T09:00:00Z"
    report = thing("aquasecurity.github.io/v1alpha1", "VulnerabilityReport", "r", report=said)
    images = ("r.example/shop/api:1", f"r.example/{other}/api:1", f"{other}.example/shop/api:1", "r.example/shop/api:2")
    yield from ([workload(image=image), report] for image in (*images, f"r.example/shop/api:1@{DIGEST}"))
    yield [workload(image=images[0]), changed(report, "report os", eosl=True)]


@scenes("images-signed")
def _signatures(other: str) -> Scenes:
    check = {"imageReferences": ["registry.invalid/*"], "attestors": [{"count": 1}]}
    pods = {"any": [{"resources": {"kinds": ["Pod"]}}]}
    spec = {"validationFailureAction": "Enforce", "rules": [{"match": pods, "verifyImages": [check]}]}
    policy = thing("kyverno.io/v1", "ClusterPolicy", "signed", spec=spec)
    checks, matched = "spec rules 0 verifyImages 0", "spec rules 0 match any 0 resources"
    for one in (
        changed(policy, "spec rules 0", exclude={"resources": {}}),
        changed(policy, checks, imageReferences=[f"ghcr.io/{other}*"]),
        changed(policy, checks, skipImageReferences=["*/web*"]),
        changed(policy, checks, required=False),
        changed(policy, checks, attestors=[]),
        changed(policy, matched, namespaces=[other]),
        changed(policy, matched, kinds=["Task"]),
        changed(policy, matched, selector={"matchLabels": {"app": other}}),
        changed(policy, matched, namespaceSelector={"matchLabels": {other: "true"}}),
        changed(policy, "spec rules 0", exclude={"any": [{"resources": {"namespaces": ["sh*"]}}]}),
        changed(policy, "spec rules 0", preconditions={"all": [{"key": other}]}),
        changed(policy, "spec", validationFailureActionOverrides=[{"action": "Audit", "namespaces": ["shop"]}]),
        moved(policy, other) | {"kind": "Policy"},
    ):
        yield [workload(), one]
    exception = {"exceptions": [{"policyName": "signed"}], "match": pods}
    yield [workload(), policy, thing("kyverno.io/v2", "PolicyException", "e", spec=exception)]
    yield [with_pod(workload(), initContainers=[{"image": other}]), policy]


@scenes("images-signed by Sigstore")
def _sigstore(other: str) -> Scenes:
    spec = {"images": [{"glob": "registry.invalid/**"}], "authorities": [{"key": {}}]}
    policy = thing("policy.sigstore.dev/v1beta1", "ClusterImagePolicy", "p", spec=spec)
    namespace = thing("v1", "Namespace", "shop", {"labels": {"policy.sigstore.dev/include": "true"}})
    passes = {"authorities": [{"static": {"action": "pass"}}]}
    for fields in ({}, {"images": [{"glob": f"{other}/**"}]}, {"images": [{"glob": "*"}]}, passes, {"mode": "warn"}):
        yield [workload(), namespace, changed(policy, "spec", **fields)]
    yield [workload(), policy]


@scenes("backups")
def _backups(other: str) -> Scenes:
    def saved(scheduled: Object, made: Object, snapshots: int = 1, claim: Object = CLAIM) -> list[Object]:
        status = {"phase": "Completed", "completionTimestamp": "2026-12-24T09:00:00Z"}
        backup = thing("velero.io/v1", "Backup", "b", spec=made, status={"volumeSnapshotsCompleted": snapshots})
        schedule = thing("velero.io/v1", "Schedule", "s", spec={"template": scheduled})
        return [workload(volumes=CLAIMED), claim, schedule, changed(backup, "status", **status)]

    yield saved({"labelSelector": WEB}, {"labelSelector": WEB})
    for narrow in (
        {"labelSelector": {"matchLabels": {"app": other}}},
        {"orLabelSelectors": [{"matchLabels": {"app": other}}]},
        {"includedNamespaces": [other]},
        {"includedResources": ["deployments.apps"]},
        {"excludedResources": ["pvc"]},
        {"snapshotVolumes": False, "defaultVolumesToFsBackup": False},
    ):
        yield from (saved(narrow, {}), saved({}, narrow))
    yield saved({}, {}, snapshots=0)
    yield saved({}, {}, claim=changed(CLAIM, "metadata", labels={"velero.io/exclude-from-backup": "true"}))
    yield [*saved({}, {}), workload("db", image="postgres:17.2")]


@scenes("logs")
def _logs(other: str) -> Scenes:
    agent = tool("fluent-bit", "DaemonSet", numberReady=2, desiredNumberScheduled=2)
    yield [workload(), agent, *NODES]
    yield [workload(), changed(agent, "status", numberReady=1, desiredNumberScheduled=12), *NODES]
    yield [workload(), changed(agent, "status", numberReady=1, desiredNumberScheduled=1), *NODES]
    yield [workload(), pod(workload(), nodeName=other), agent, pod(agent, nodeName="a"), *NODES]
    yield [workload(), with_pod(agent, volumes=[]), *NODES]
    yield [changed(workload(), "spec template metadata", annotations={"fluentbit.io/exclude": "true"}), agent, *NODES]


@scenes("metrics")
def _metrics(other: str) -> Scenes:
    monitor = thing(PROMETHEUS, "ServiceMonitor", "m", spec={"selector": WEB, "endpoints": [{"port": "http"}]})
    server = thing(PROMETHEUS, "Prometheus", "p", spec={"serviceMonitorSelector": {}})
    for more in (
        [monitor, server],
        [server],
        [changed(monitor, "spec selector matchLabels", app=other), server],
        [changed(monitor, "spec endpoints 0", port=other), server],
        [moved(monitor, other)],
        [monitor, moved(server, other)],
        [monitor, changed(server, "spec serviceMonitorSelector", matchLabels={"release": other})],
    ):
        yield [workload(), service(), tool("prometheus"), *more]


def queries(other: str) -> list[str]:
    elsewhere = [f'up{{job="{other}"}}', f'kube_pod_info{{namespace="{other}"}}', 'up{namespace!~"shop|a"}']
    return ['rate(requests_total{job=~"web.*"}[5m])', "vector(1)", "etcd_server_has_leader == 0", *elsewhere]


@scenes("dashboards")
def _dashboards(other: str) -> Scenes:
    for query in queries(other):
        data = {"a.json": json.dumps({"panels": [{"targets": [{"expr": query}]}]})}
        board = thing("v1", "ConfigMap", "b", {"labels": {"grafana_dashboard": "1"}}, data=data)
        yield [workload(), tool("grafana"), board]


@scenes("alerts")
def _alerts(other: str) -> Scenes:
    sound = [workload(), tool("alertmanager")]
    groups = [[{"rules": [{"alert": "A", "expr": query}]}] for query in queries(other)]
    files = [thing(PROMETHEUS, "PrometheusRule", "r", spec={"groups": each}) for each in groups]
    yield from ([*sound, one] for one in files)
    yield [*sound, files[0], thing(PROMETHEUS, "Prometheus", "p", spec={"ruleSelector": {"matchLabels": {other: "1"}}})]


@scenes("rollback")
def _rollbacks(other: str) -> Scenes:
    canary = thing("flagger.app/v1beta1", "Canary", "c", spec={"targetRef": {"kind": "Deployment", "name": "web"}})
    yield [workload(), canary]
    for fields in ({"name": other}, {"kind": "Service"}):
        yield [workload(), changed(canary, "spec targetRef", **fields)]
    yield [workload(), changed(canary, "spec", skipAnalysis=True)]
    yield [workload(), canary, workload(other, "StatefulSet")]
    flux = {"helm.toolkit.fluxcd.io/name": "r", "helm.toolkit.fluxcd.io/namespace": "shop"}
    release = thing("helm.toolkit.fluxcd.io/v2", "HelmRelease", "r", spec={"upgrade": {"remediation": {"retries": 1}}})
    for fields in ({"strategy": "uninstall"}, {"remediateLastFailure": False}):
        yield [changed(workload(), "metadata", labels=flux), changed(release, "spec upgrade remediation", **fields)]


@scenes("deploy-pipeline")
def _pipelines(other: str) -> Scenes:
    marked = changed(workload(), "metadata", annotations={"argocd.argoproj.io/tracking-id": "shop"})
    spec = {"destination": {"server": "https://kubernetes.default.svc"}}
    resources = [{"kind": "Deployment", "namespace": "shop", "name": "web"}]
    application = thing("argoproj.io/v1alpha1", "Application", "shop", spec=spec, status={"resources": resources})
    for fields in ({}, {"name": other}, {"namespace": other}, {"requiresPruning": True}):
        yield [marked, changed(application, "status resources 0", **fields)]
    yield [marked, changed(application, "spec destination", server=f"https://{other}")]
    flux = {"kustomize.toolkit.fluxcd.io/name": "k", "kustomize.toolkit.fluxcd.io/namespace": "shop"}
    kept = {"inventory": {"entries": [{"id": f"shop_{other}_apps_Deployment"}]}}
    source = thing("kustomize.toolkit.fluxcd.io/v1", "Kustomization", "k", spec={}, status=kept)
    yield [changed(workload(), "metadata", labels=flux), source]


@scenes("secret-store")
def _stores(other: str) -> Scenes:
    source = thing("external-secrets.io/v1", "ExternalSecret", "db", spec={"target": {}})
    for fields in ({}, {"name": other}, {"creationPolicy": "None"}):
        yield [workload(), changed(source, "spec target", **fields)]
    yield [workload(), moved(source, other)]
    csi = {"driver": "secrets-store.csi.k8s.io", "volumeAttributes": {"secretProviderClass": other}}
    yield [workload(env=[], volumes=[{"csi": csi}])]


@scenes("api-gateway")
def _guards(other: str) -> Scenes:
    limited, sound = {f"{NGINX}limit-rps": "5"}, [workload(), service(), tool("kong")]
    cors = thing("configuration.konghq.com/v1", "KongPlugin", other, plugin="cors")
    for more in (
        [ingress(limited)],
        [],
        [ingress(limited), ingress({}, other)],
        [ingress(limited, ingressClassName="traefik")],
        [ingress({f"{NGINX}limit-rps": "0"})],
        [ingress({f"{ALB}auth-type": "none"})],
        [ingress({"konghq.com/plugins": other}), cors],
    ):
        yield [*sound, *more]


@scenes("catalogue")
def _catalogue(other: str) -> Scenes:
    offer = thing("kro.run/v1alpha1", "ResourceGraphDefinition", "q", spec={"schema": {"kind": "Queue"}})
    queue = thing("kro.run/v1alpha1", "Queue", "orders")
    yield from ([workload(), offer, *more] for more in ([queue], [moved(queue, other)], []))


@scenes("single-sign-on")
def _logins(other: str) -> Scenes:
    def server(name: str, *args: str) -> Object:
        metadata = {"namespace": "kube-system", "labels": {"component": "kube-apiserver"}}
        return thing("v1", "Pod", name, metadata, spec={"containers": [{"args": list(args)}]})

    trusting = server("a", "--oidc-issuer-url=https://login")
    yield from ([trusting], [trusting, server(other)], [server("a", "--oidc-issuer-url=")], [tool("pinniped-server")])


def answered(key: str, objects: list[Object]) -> Answer:
    found = judged(listed(*objects), key.split()[0])
    assert not [fact for fact in found.facts if "does not know" in fact.text], objects
    return found


@pytest.mark.parametrize("key", SCENES)
def test_only_an_object_that_applies_lets_its_item_hold(key: str) -> None:
    chance, wrong = random.Random(key), []
    for _ in range(4):
        other = chance.choice(("web-", "shop-", "x")) + "".join(chance.choices("bcdfghjk", k=5))
        for number, objects in enumerate(SCENES[key](other)):
            found = answered(key, chance.sample(objects, len(objects)))
            if (found.state in HOLDS) != (number == 0):
                wrong.append((number, other, found.facts[0]))
    assert wrong == []


@pytest.mark.slow
def test_pod_security_counts_the_pods_that_ran_before_the_label() -> None:
    api = careful()
    api.find("Pod", "web-1-a")["spec"]["hostPID"] = True
    assert audited(api)["pod-security"].state is State.FAILED


def test_each_judge_is_offered_objects_that_do_not_apply() -> None:
    assert {key.split()[0] for key in SCENES} | {"pod-security"} == {*JUDGES, *OF_TOOLS}


@pytest.mark.parametrize("image", [*DATABASES, "redis:7.4.1", "rabbitmq:4.0.5", "memcached:1.6.34"])
def test_no_advice_gives_a_store_more_replicas(image: str) -> None:
    objects = [workload(image=image, replicas=1), service(), *NODES]
    answers = [answered(key, objects) for key in ("autoscaling", "disruption-budgets", "zones", "storage")]
    fixes = [fix for one in answers for fix in (one.fix, *(fact.fix for fact in one.facts))]
    assert [fix for fix in fixes if any(word in fix.lower() for word in ("autoscale", "replicas: 2", "donotsch"))] == []
    assert answers[0].state is not State.FAILED
    assert "Deployment shop/web" in answers[0].coverage.gaps


@pytest.mark.parametrize(
    "container",
    [
        {"image": "prom/prometheus:v3.1.0"},
        {"image": "grafana/grafana:11.4.0"},
        {"env": [{"name": "PGDATA", "value": "/pg"}]},
        {"command": ["mongod", "--bind_ip_all"]},
        {"env": [{"name": "DATABASE_URL", "value": "sqlite:////tmp/shop.db"}]},
        {"command": ["celery", "-A", "shop", "beat"]},
        {"command": ["sh", "-c", "php artisan schedule:work"]},
    ],
)
def test_no_advice_doubles_a_scheduler_or_a_program_with_its_own_data(container: Object) -> None:
    def fixes(**fields: Any) -> list[str]:
        objects = [workload(replicas=1, **fields), service(), *NODES]
        every = (fact.fix for key in ("autoscaling", "disruption-budgets") for fact in answered(key, objects).facts)
        return [fix for fix in every if "kubectl autoscale" in fix or "replicas: 2" in fix]

    assert (fixes(**container), len(fixes(command=["heartbeat"]))) == ([], 2)


def test_an_autoscaler_is_not_advised_below_the_replicas() -> None:
    assert "--min=12 " in answered("autoscaling", [workload(replicas=12)]).fix


def test_a_service_for_metrics_brings_no_requests() -> None:
    controller = [workload("operator"), service("operator-metrics", selector={"app": "operator"})]
    assert answered("autoscaling", [workload(), scaler(), *controller]).state is State.CONFIGURED


@pytest.mark.parametrize("key", ["disruption-budgets", "zones", "autoscaling"])
def test_the_versions_of_a_rollout_count_together(key: str) -> None:
    owners = [{"kind": "Rollout", "name": "web", "controller": True}]
    versions = [workload("web", "ReplicaSet", replicas) for replicas in (4, 1)]
    versions = [changed(one, "metadata", name=f"web-{at}", ownerReferences=owners) for at, one in enumerate(versions)]
    assert answered(key, [*versions, budget(minAvailable=4), scaler(kind="Rollout"), *NODES]).state in HOLDS


@pytest.mark.parametrize("path", sorted(GOLDEN.glob("*/manifests.yaml")), ids=lambda path: path.parent.name)
def test_the_manifests_of_slipway_hold(path: Path) -> None:
    made = [one for one in yaml.safe_load_all(path.read_text()) if one["kind"] != "Namespace"]
    only_ours = {"matchExpressions": [{"key": "kubernetes.io/metadata.name", "operator": "In", "values": ["shop"]}]}
    allowed = {"namespaces": {"from": "Selector", "selector": only_ours}, "kinds": [{"kind": "HTTPRoute"}]}
    listeners = [{"name": "https", "port": 443, "protocol": "HTTPS", "allowedRoutes": allowed}]
    gateway = moved(thing(GATEWAY, "Gateway", "gateway", spec={"listeners": listeners}), "ingress")
    made = [changed(one, "spec", replicas=2) if one["kind"] == "Deployment" else one for one in made]  # autoscaled
    objects = [*(moved(one, "shop") for one in made), gateway, CLASS, *NODES]
    keys = ["network-policies", "rbac", "secrets-outside", "resources", "disruption-budgets", "zones", "storage"]
    keys += ["immutable-images", *["ingress"] * any(one["kind"] == "HTTPRoute" for one in made)]
    assert [found.facts[0] for key in keys if (found := answered(key, objects)).state not in HOLDS] == []


def test_a_fact_that_holds_must_name_its_coverage() -> None:
    for state in HOLDS:
        with pytest.raises(ValueError, match="must name what was examined"):
            Fact(state, "cluster", "is fine", coverage=Coverage.of(without=["everything"]))


@pytest.mark.slow
def test_each_output_names_what_was_not_examined() -> None:
    found, gap = sample_audit(), "whether the attestation is true"
    terminal = " ".join(" ".join(result.lines(found)).split())
    texts = (terminal, result.as_json(found), result.as_junit(found), page.of_audit(result.document(found)))
    assert [gap in text for text in texts] == [True] * 4
    assert all(each["examined"] for one in found.answers for each in one["evidence"] if each["state"] in HOLDS)
