# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The items that need an inventory: all hold in a sound environment, and each turns red when that is broken.

Cluster and registry are the small servers of the tests; signatures, ledger, drills and evidence are written by the code that writes them in a real run.
"""

from __future__ import annotations

import json
import subprocess
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import Answer, State, answer, guarded
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.items import BY_KEY
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.records.table import JUDGES, PROBES
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.snapshot import AuditContext, Snapshot
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.status import task
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import mesh
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.connect import connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.server import Server
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import canonical
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Registry
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations, drills, ledger, settings
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import admission
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import attached, cosign, discovery, dsse
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.keys import KeyFile
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.public import pem
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.statement import PAYLOAD_TYPE, Statement, Subject, encode
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import evidence, judge, request
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.cloudwatch import CloudWatch
from cryptography.hazmat.primitives.asymmetric import ec
from support import kube_api, signing, tls
from support.registry import serve
from support.tree import CHECKOUT, load_yaml

pytestmark = pytest.mark.slow

NOW = datetime.now(UTC).replace(microsecond=0)
EARLIER = NOW - timedelta(hours=2)
CI, STRANGER = (KeyFile("ci", ec.generate_private_key(ec.SECP256R1())) for _ in range(2))
FAILED, UNKNOWN, CONFIGURED, PROVEN = State.FAILED, State.UNKNOWN, State.CONFIGURED, State.PROVEN
GATES = {"attestations": [{"type": "tested", "by": ["ci"]}, {"type": "scanned", "by": ["ci"]}], "approvals": {"quorum": 1, "from": ["ci"]}}
PASSED = {"attestations": "has tested, scanned", "approvals": "1 of 1 approvals", "upstream": "runs in stage as v1"}
SAID = {
    "built": {"revision": "a" * 40, "source": "shop", "builder": "b"},
    "tested": {"suite": "unit", "passed": True},
    "scanned": {"scanner": "grype", "findings": []},
}
SEEN = {"counted_after_seconds": 1, "logged_after_seconds": 1}
OURS = {
    **{"profile": "minimal", "namespace": "observability", "url": "https://observe.localhost/"},
    **{"login": {"namespace": "n", "secret": "s", "username": "u"}, "targets": [{"job": "shop", "query": "up", "least": 1}]},
}
ON_AWS = {
    **{"profile": "minimal", "alarms": "prod/", "log_groups": ["application"], "topics": {"prod-page": "arn:aws:sns:eu-west-1:1:prod-page"}},
    "cloudwatch": {"alarms": ["Down"], "dashboards": "prod_", "target_groups": {"shop": ""}},
}


class World:
    """A sound environment. A test changes its fields, and ``answer`` then builds it."""

    def __init__(self, folder: Path, servers: SimpleNamespace, patch: pytest.MonkeyPatch) -> None:
        self.folder, self.servers, self.patch = folder, servers, patch
        self.policy: dict[str, Any] = {"environment": "prod", "from": "stage", "keys": {"ci": "ci.pub"}, "gates": dict(GATES)}
        self.said, self.said_at, self.signer, self.code = dict(SAID), EARLIER, CI, "ok"
        self.checks = {name: {} for name in ("network", "mesh", "readiness", "secrets", "observability")}
        self.drill: dict[str, Any] = {"passed": True, "finished": stamp(EARLIER), "rpo_seconds": 5, "rto_seconds": 60}
        self.backups: dict[str, Any] = {"store": {"bucket": "shop-backups", "region": "eu-west-1"}, "recipients": ["ci.pub"]}
        self.results: dict[str, Any] = {"observability": OURS, "kind": {"name": "kind"}}
        self.given: dict[str, Any] = {"receivers": ["on-call"], "login": {"issuer_url": "https://login", "access": [{"group": "ops"}]}}
        self.given["mesh"], self.closed = "strict", True
        self.aws = {
            **{"MetricAlarms": [{"AlarmName": "prod/Down"}], "logGroups": [{"logGroupName": "application", "retentionInDays": 7}]},
            **{"DashboardEntries": [{"DashboardName": "prod_shop", "DashboardArn": "arn"}], "Subscriptions": [{"SubscriptionArn": "arn:1"}]},
            "addon": {"status": "ACTIVE"},
        }
        self.backup, self.auth, self.refuses, self.promoted, self.stored, self.authority = "good", "basic", True, True, 1, servers.ca_file
        self.missing: list[str] = []
        self.then: Callable[[World], object] = lambda _world: None

    def answer(self, key: str) -> Answer:
        with kube_api.running() as self.api:
            self.client = Client(connect(self.api.kubeconfig(self.folder)))
            self._registry()
            self._cluster()
            self._records()
            self._stand_ins()
            self.then(self)
            written, asked = len(self.api.writes()), len(self.servers.fake.requests)
            scene = AuditContext(Snapshot(self.client), ("shop",), NOW, self._environment())
            found = answer(BY_KEY[key], [list(guarded("cluster", lambda: JUDGES[key](scene)))], NOW)
            assert len(self.api.writes()) == written
            assert {method for method, _ in self.servers.fake.requests[asked:]} <= {"GET", "HEAD"}
            return found

    def _statement(self, kind: str, fields: dict[str, Any]) -> Statement:
        return Statement(attestations.predicate_type(kind), (Subject("shop", self.pushed.digest),), attestations.predicate(kind, fields, "ci", self.said_at))

    def _registry(self) -> None:
        fake = self.servers.fake
        fake.auth = ""
        with Registry.connect(self.servers.host, self.servers.ca_file) as registry:
            self.pushed = signing.push(registry, "shop", self.folder.name)
            cosign.sign(registry, "shop", self.pushed, self.signer)
            for kind, fields in self.said.items():
                attached.attach(registry, "shop", self.pushed, self._statement(kind, fields), self.signer)
        fake.auth, self.image = self.auth, f"{self.servers.host}/shop@{self.pushed.digest}"

    def put(self, kind: str, namespace: str, name: str, **fields: Any) -> dict[str, Any]:
        group = {"Deployment": "apps/v1", "StatefulSet": "apps/v1", "ClusterRoleBinding": "rbac.authorization.k8s.io/v1"}.get(kind, "v1")
        metadata = {"name": name, "labels": {"app": name}} | ({"namespace": namespace} if namespace else {})
        live = {"apiVersion": group, "kind": kind, "metadata": metadata, **fields}
        path = f"/{'api' if group == 'v1' else 'apis'}/{group}{f'/namespaces/{namespace}' if namespace else ''}/{kind.lower()}s/{name}"
        return live if f"{kind} {name}" in self.missing else self.api.put(path, live)

    def deployment(self, image: str) -> dict[str, Any]:
        spec = {"containers": [{"name": "web", "image": image}]}
        self.put("Pod", "shop", "shop", spec=spec, status={"containerStatuses": [{"name": "web", "imageID": image}]})
        return self.put("Deployment", "shop", "shop", spec={"selector": {"matchLabels": {"app": "shop"}}, "template": {"spec": spec}})

    def _cluster(self) -> None:
        self.uid = self.put("Namespace", "", "kube-system")["metadata"].get("uid", "")
        self.put("Namespace", "", "shop")
        for kind, made in zip((mesh.AUTHENTICATION, mesh.AUTHORIZATION), mesh.gate("shop", self.closed)[1:], strict=True):
            self.api.define(kind.group, kind.kind, kind.plural, namespaced=True)
            self.api.put(kind.path("shop", mesh.GATE), made)
        self.manifests = [self.deployment(self.image)]
        history.finish(self.client, "shop", "shop", history.begin(self.client, "shop", "shop", [], self.manifests, 0))
        self.put("Secret", "shop", "shop-db")
        self.put("ConfigMap", "ingress", "gateway", data={"entrypoints.yml": "rateLimit: {average: 100}"})
        self.put("ConfigMap", "observability", "dashboards", data={"shop.json": json.dumps({"rows": [{"panels": [{"expr": ["up"]}]}]})})
        template = {"metadata": {"annotations": {"slipway.platform/configuration": "1"}}}
        self.put("StatefulSet", "observability", "alertmanager", spec={"template": template}, status={"readyReplicas": 1})
        self.put("ClusterRoleBinding", "", "admins", roleRef={"kind": "ClusterRole", "name": "cluster-admin"}, subjects=[{"kind": "Group", "name": "sso:ops"}])

    def _records(self) -> None:
        (self.folder / "ci.pub").write_text(pem(CI.public_key))
        if self.policy:
            (self.folder / "policy.yml").write_text(json.dumps(self.policy))
        gates = [{"gate": gate, "outcome": "allow", "code": self.code, "reason": reason} for gate, reason in PASSED.items()]
        fields = {"environment": "prod", "plan": "p", "gates": gates, "approvals": [], "before": {}, "after": {"service": "shop", "reference": self.image}}
        if self.promoted:
            envelope = dsse.envelope(PAYLOAD_TYPE, encode(self._statement("promoted", fields)), CI)
            ledger.append(self.folder / "ledger.jsonl", [envelope], dsse.Trust({"ci": CI.public_key}), "prod")
        store = Store(self.client, "kube-system", "prod")
        settings.record(store, {"eks": {"eks_version": "1.35"}}, "ada", NOW, False)
        if self.drill:
            outcome = {"environment": "prod", "parts": [{"name": "db"}], **self.drill}
            drills.record(store, outcome, lambda: CI, None, False)
        for check, differs in self.checks.items():
            subject, seen = ("observability", {"settings": "1"}) if check == "alert" else ("shop/shop", SEEN)
            passed = evidence.Evidence(check, subject, "", "PASS", "it was seen", str(stamp(EARLIER)), 1, self.uid, (self.image,), seen=seen)
            evidence.write(self.folder / "evidence", replace(passed, **differs))

    def _stand_ins(self) -> None:
        drill = "unknown" if not self.drill else "good" if self.drill["passed"] else "bad"
        checks = [
            {"subject": "db", "check": check, "verdict": verdict, "reason": "r"} for check, verdict in (("last backup", self.backup), (task.DRILL, drill))
        ]
        self.patch.setattr(task, "backup_status", lambda *_: task.Result(checks, []))
        self.patch.setattr(admission, "refused", lambda _client, _namespace, images: images[0] if self.refuses else "")
        stored = {"lines": self.stored, "data": {"result": [{"value": [0, "1"]}] * self.stored}}
        self.patch.setattr(Server, "send", lambda *_: canonical(stored))
        aws = SimpleNamespace(listed=lambda _service, _operation, key, **_: self.aws[key], find=lambda *_, **__: self.aws)
        self.patch.setattr(CloudWatch, "of", lambda made, _profile: CloudWatch(aws, made))

    def _environment(self) -> dict[str, Any]:
        results = {
            "ingress": {"provider": "local", "namespace": "ingress", "ca_file": str(self.authority or "")},
            "release": {"services": {"shop": {"url": f"https://{self.servers.host}/"}}},
            "secrets": {"provider": "aws", "delivered": [{"service": "shop", "secret": "shop-db"}]},
        }
        site = {
            **{"services_namespace": "shop", "store_namespace": "store", "state": {"environment": "prod", "namespace": "kube-system"}, "aws": {"profile": ""}},
            "registry": {"host": self.servers.host, "ca_file": str(self.servers.ca_file), "auth_file": str(self.servers.auth_file)},
            "backups": self.backups and {"settings": self.backups, "environment": "prod", "project_dir": str(self.folder)},
            "results": {f"{role}_result": result for role, result in (results | self.results).items()},
        }
        score = {"build": {"tests": None}, "resources": {"db": {"type": "postgres"}}, "routes": [{}], "login": None}
        files = {
            "state_dir": self.folder,
            "policy": self.folder / "policy.yml",
            "ledger": self.folder / "ledger.jsonl",
            "inventory_dir": self.servers.inventory,
        }
        known = {"backup_environment": site, "services": {"shop": score}, "settings": {"eks": {"eks_version": "1.35"}}, "pulls": False, "ledger_problem": ""}
        fact = load_yaml(CHECKOUT / "playbooks/tasks/operations/audit_environment.yml")[-1]["ansible.builtin.set_fact"]
        assert {*files, *known} <= fact["__audited"].keys(), "the playbook gives the module other keys than this test"
        return {name: str(path) for name, path in files.items()} | known | self.given


@pytest.fixture(scope="module")
def servers(tmp_path_factory: pytest.TempPathFactory) -> Iterator[SimpleNamespace]:
    folder, inventory = tmp_path_factory.mktemp("servers"), tmp_path_factory.mktemp("inventory")
    (inventory / "hosts.yml").write_text("all: {}\n")
    for command in (["init"], ["add", "."], ["-c", "user.name=ada", "-c", "user.email=ada@example.org", "commit", "-m", "one"]):
        subprocess.run(["git", "-C", inventory, *command], check=True, capture_output=True, timeout=30)
    with ExitStack() as stack:
        fake = stack.enter_context(serve())
        host, ca_file = stack.enter_context(tls.front(fake.port, folder))
        fake.users = {"ada": "secret"}
        (folder / "auth.json").write_text(json.dumps({"auths": {host: {"username": "ada", "password": "secret"}}}))
        (folder / "auth.json").chmod(0o600)
        yield SimpleNamespace(fake=fake, host=host, ca_file=ca_file, auth_file=folder / "auth.json", inventory=inventory)


@pytest.fixture
def world(tmp_path: Path, servers: SimpleNamespace, monkeypatch: pytest.MonkeyPatch) -> World:
    return World(tmp_path, servers, monkeypatch)


def _check(name: str, **differs: Any) -> dict[str, Any]:
    return {"checks": {name: differs}}


def _interrupt(world: World) -> None:
    history.begin(world.client, "shop", "shop", history.read(world.client, "shop", "shop"), [], 0)


def _write(name: str, text: str) -> dict[str, Any]:
    def write(world: World) -> None:
        (world.folder / name).parent.mkdir(exist_ok=True)
        (world.folder / name).write_text(text.replace("IMAGE", world.image))

    return {"then": write}


def _report(verdict: str, coverage: dict[str, Any] | None = None, **more: Any) -> dict[str, Any]:
    image = {"image": "IMAGE", "verdict": verdict, "reason": "the database is old", "findings": []}
    report = {"time": stamp(NOW), "images": [image | ({"coverage": coverage} if coverage else {})], **more}
    return _write("reports/scan.json", json.dumps(report))


def _pod_writes(text: str) -> Callable[[World], None]:
    return lambda world: world.api.logs.update({"/api/v1/namespaces/shop/pods/shop/log": text})


def _stranger(world: World) -> None:
    spec = {"containers": [{"name": "db", "image": "postgres:17.2"}]}
    world.put("StatefulSet", "shop", "legacy", spec={"template": {"spec": spec}})


def _backup_job(world: World) -> None:
    template = {"metadata": {"labels": {"slipway.platform/part": "files"}}}
    job = {"apiVersion": "batch/v1", "kind": "CronJob", "spec": {"jobTemplate": {"spec": {"template": template}}}}
    world.api.put("/apis/batch/v1/namespaces/shop/cronjobs/backup", job)


def _asks_for_a_login(world: World) -> None:
    """The release with the proxy is still to come."""
    world.given["services"] = {"shop": {"routes": [{}], "login": []}}


STRANGE = {"then": _stranger}
AWS = {"results": {"observability": ON_AWS, "eks": {"name": "prod"}, "ingress": {"provider": "aws"}}}
OFF = {"results": {"observability": {"profile": "off"}}}
NO_GATES = {"policy": {"environment": "prod", "keys": {"ci": "ci.pub"}, "gates": {}}}
BY_HAND = {"then": lambda world: world.deployment(world.image[:-8] + "0" * 8)}
OLD = stamp(NOW - timedelta(days=40))
DRILL = {"passed": True, "finished": stamp(EARLIER), "rto_seconds": 60}
OF_DRILLS = ("backups", "recovery-plan", "recovery-goals")
ONLY_READ = ("alerts", "rollback", "as-code", "recovery-plan", "api-gateway", "single-sign-on")

# The item, the fields of the world that differ, the state, and words of the first fact.
CASES: list[tuple[str, dict[str, Any], State, str]] = [
    ("network-policies", _check("network", verdict="FAIL", at=OLD), FAILED, "it was seen"),
    ("network-policies", _check("network", verdict="UNKNOWN", reason=judge.UNENFORCED), FAILED, "does not enforce"),
    ("network-policies", _check("network", verdict="UNKNOWN"), CONFIGURED, "not proven"),
    ("network-policies", _check("network", at=OLD), CONFIGURED, "probes=network"),
    ("network-policies", _check("network", cluster="another"), CONFIGURED, "probes=network"),
    ("network-policies", _check("network", images=("shop@sha256:0",)), CONFIGURED, "probes=network"),
    ("network-policies", _write("evidence/shop.shop.network.json", "[]"), UNKNOWN, "can't be read as evidence"),
    ("health-checks", _check("readiness", verdict="FAIL"), FAILED, "it was seen"),
    ("health-checks", {"missing": ["Deployment shop"]}, UNKNOWN, "the cluster does not"),
    ("images-scanned", {"said": {}}, FAILED, "no scan"),
    ("images-scanned", {"signer": STRANGER}, FAILED, "no scan"),
    ("images-scanned", {"said_at": NOW - timedelta(days=8)}, FAILED, "older than 7 d"),
    ("images-scanned", {"said": {"scanned": {**SAID["scanned"], "unknown": "the SBOM is empty"}}}, UNKNOWN, "the SBOM is empty"),
    ("images-scanned", {"said": {"scanned": {**SAID["scanned"], "sample": True}}}, FAILED, "sample database only"),
    ("images-scanned", {"policy": {}, **_report("clean", sample=True)}, FAILED, "sample database only"),
    ("images-scanned", {"said_at": NOW - timedelta(days=8), **_report("clean", sample=True)}, FAILED, "older than 7 d"),
    ("images-scanned", _report("unknown"), UNKNOWN, "the database is old"),
    ("images-scanned", {"policy": {}, **_report("clean")}, PROVEN, "findings: 0"),
    ("images-scanned", {"then": lambda world: world.api.forbidden.update({("pods", ""), ("pods", "shop")})}, UNKNOWN, "may not list pods"),
    ("images-signed", {"signer": STRANGER}, FAILED, "0 of 1 signatures"),
    ("images-signed", {"refuses": False}, FAILED, "admits images"),
    ("images-signed", {"then": lambda world: (world.folder / "ci.pub").unlink()}, FAILED, "trusts no key"),
    ("backups", {"backup": "bad"}, FAILED, ""),
    ("backups", {"backup": "not yet"}, UNKNOWN, ""),
    ("backups", {"drill": {**DRILL, "passed": False, "problems": ["rows differ"]}}, FAILED, "rows differ"),
    ("backups", {"drill": {}}, CONFIGURED, ""),
    ("backups", {"drill": {**DRILL, "parts": [{"name": "another"}]}}, CONFIGURED, ""),
    ("approval", {"then": _backup_job}, PROVEN, "passed the gate"),
    ("backups", STRANGE, UNKNOWN, "no part of Slipway's backups"),
    ("api-gateway", {**AWS, "then": _asks_for_a_login}, UNKNOWN, "shop ask for no login"),
    ("metrics", {"results": {"observability": OURS | {"targets": []}}}, UNKNOWN, "names no target"),
    ("backups", {"backups": {}}, UNKNOWN, "saves nothing"),
    ("logs", {"stored": 0, "then": _pod_writes("listening\n")}, FAILED, "no line"),
    ("logs", {"stored": 0, "then": _pod_writes("")}, UNKNOWN, "its pods have logged nothing"),
    ("logs", OFF, FAILED, "is off"),
    ("logs", {**AWS, "checks": {}}, CONFIGURED, "probes=observability"),
    ("logs", AWS, PROVEN, "it was seen"),
    ("logs", {**AWS, **_check("observability", verdict="FAIL", seen={**SEEN, "logged_after_seconds": None})}, FAILED, "it was seen"),
    ("logs", {**AWS, "then": lambda world: world.aws.update(logGroups=[])}, FAILED, "lacks the retention"),
    ("metrics", {"stored": 0}, FAILED, "0 of 1"),
    ("metrics", _check("observability", verdict="FAIL", seen={**SEEN, "counted_after_seconds": None}), FAILED, "it was seen"),
    ("metrics", _check("observability", verdict="FAIL", seen={**SEEN, "logged_after_seconds": None}), PROVEN, "fresh samples"),
    ("metrics", {**AWS, "then": lambda world: world.aws.update(addon={"status": "DEGRADED"})}, FAILED, "is DEGRADED"),
    ("dashboards", {"missing": ["ConfigMap dashboards"]}, FAILED, "no dashboard"),
    ("dashboards", {"stored": 0}, CONFIGURED, "none of its queries"),
    ("dashboards", {**AWS, "then": lambda world: world.aws.update(DashboardEntries=[])}, FAILED, "prod_shop"),
    ("alerts", {"then": lambda world: world.given.update(receivers=[])}, FAILED, "reach nobody"),
    ("alerts", {"missing": ["StatefulSet alertmanager"]}, FAILED, "does not run"),
    ("alerts", _check("alert"), PROVEN, "it was seen"),
    ("alerts", _check("alert", seen={"settings": "earlier"}), CONFIGURED, "probes=alert"),
    ("alerts", _check("alert", verdict="FAIL"), FAILED, "it was seen"),
    ("alerts", AWS, CONFIGURED, "has confirmed"),
    ("alerts", {**AWS, "then": lambda world: world.aws.update(Subscriptions=[{"SubscriptionArn": "PendingConfirmation"}])}, FAILED, "no receiver has"),
    ("alerts", {**AWS, "then": lambda world: world.aws.update(MetricAlarms=[])}, FAILED, "prod/Down"),
    ("tests", {"said": {"tested": {"suite": "unit", "passed": False}}}, FAILED, "unit failed"),
    ("tests", {"said": {}}, FAILED, "runs no tests"),
    ("pipeline-scan", NO_GATES, FAILED, "no gate asks"),
    ("pipeline-scan", {"code": "sample"}, FAILED, "without passing"),
    ("pipeline-scan", {"code": "bypassed"}, FAILED, "without passing"),
    ("rollback", {"then": _interrupt}, FAILED, "was interrupted"),
    ("approval", NO_GATES, FAILED, "no gate asks"),
    ("approval", {"code": "bypassed"}, FAILED, "without passing"),
    ("approval", {"promoted": False}, FAILED, "no trusted record"),
    ("approval", BY_HAND, FAILED, "no trusted record"),
    ("approval", _write("ledger.jsonl", "{}\n"), UNKNOWN, "can't be trusted"),
    ("as-code", {"given": {"settings": {"eks": {"eks_version": "1.36"}}}}, FAILED, "applied: eks_version"),
    ("as-code", {"then": lambda world: world.given.update(inventory_dir=str(world.folder))}, FAILED, "in no commit"),
    ("environments", NO_GATES, FAILED, "no environment comes before"),
    ("environments", {"code": "bypassed"}, FAILED, "without passing"),
    ("recovery-plan", {"backups": {"keep": "7d"}}, FAILED, "a folder of this machine"),
    ("recovery-plan", {"then": lambda world: world.backups.update(recipients=[])}, FAILED, "no person has a key"),
    ("recovery-plan", {"drill": {}}, FAILED, "no drill"),
    ("recovery-goals", {"drill": {**DRILL, "rto_seconds": 901}}, FAILED, "RTO of the last drill was 15 min 1 s"),
    ("recovery-goals", {"drill": {**DRILL, "rpo_seconds": 61}}, FAILED, "RPO of the last drill"),
    ("recovery-goals", {"drill": {**DRILL, "finished": OLD}}, FAILED, "overdue"),
    ("build-pipeline", {"said": {}}, FAILED, "which commit"),
    ("build-pipeline", {"said": {"built": {**SAID["built"], "revision": "a-dirty"}}}, FAILED, "in no commit"),
    ("deploy-pipeline", BY_HAND, FAILED, "no release names"),
    ("deploy-pipeline", {"promoted": False}, CONFIGURED, "no promotion"),
    ("registry", {"auth": ""}, FAILED, "anybody"),
    ("registry", BY_HAND, FAILED, "has lost"),
    ("secret-store", {"missing": ["Secret shop-db"]}, FAILED, "shop-db is gone"),
    ("secret-store", _check("secrets", verdict="FAIL"), FAILED, "it was seen"),
    ("ingress", {"authority": None}, FAILED, "not trusted"),
    ("api-gateway", {"missing": ["ConfigMap gateway"]}, FAILED, "limits no rate"),
    ("api-gateway", AWS, UNKNOWN, "AWS WAF"),
    ("catalogue", {"missing": ["Secret shop-db"]}, FAILED, "shop-db is gone"),
    ("service-mesh", {"closed": False}, FAILED, "accept plain text"),
    ("service-mesh", _check("mesh", verdict="FAIL"), FAILED, "it was seen"),
    ("service-mesh", {"checks": {}}, CONFIGURED, "probes=mesh"),
    ("single-sign-on", {"given": {"login": {}}}, FAILED, "only its kubeconfig"),
    ("single-sign-on", {"missing": ["ClusterRoleBinding admins"]}, FAILED, "has no rights"),
]


@pytest.mark.parametrize("key", JUDGES)
def test_it_holds_in_a_sound_environment(world: World, key: str) -> None:
    found = world.answer(key)
    assert found.state is (CONFIGURED if key in ONLY_READ else PROVEN), found.facts


@pytest.mark.parametrize(("key", "differs", "state", "words"), CASES, ids=[f"{number}-{case[0]}" for number, case in enumerate(CASES)])
def test_a_change_shows(world: World, key: str, differs: dict[str, Any], state: State, words: str) -> None:
    vars(world).update(differs)
    found = world.answer(key)
    assert (found.state, words in found.facts[0].text) == (state, True), found.facts


@pytest.mark.parametrize("key", JUDGES)
def test_no_record_speaks_for_a_workload_that_it_does_not_know(world: World, key: str) -> None:
    vars(world).update(STRANGE)
    found = world.answer(key)
    named = [found.facts[0].subject] if found.state is UNKNOWN else found.coverage.unexamined
    assert any(name.startswith("StatefulSet shop/legacy") for name in named), found
    assert found.state is UNKNOWN or key not in ("images-signed", "tests", "approval", "backups", "rollback")


@pytest.mark.parametrize(
    ("key", "differs", "gap"),
    [
        ("images-scanned", {"said": {"scanned": {**SAID["scanned"], "unexamined": ["Perl"]}}}, "Perl in the scan of"),
        ("images-scanned", {"policy": {}, **_report("clean", {"examined": ["Go"], "unexamined": ["Perl"]})}, "Perl"),
        ("images-scanned", {"policy": {}, **_report("clean")}, "the list of packages"),
        *((key, {"drill": {**DRILL, "not_examined": ["old moments"]}}, "old moments") for key in OF_DRILLS),
        ("backups", {"drill": {**DRILL, "parts": [], "not_examined": ["old moments"]}}, "old moments"),
    ],
)
def test_an_item_names_the_gaps_of_its_record(world: World, key: str, differs: dict[str, Any], gap: str) -> None:
    vars(world).update(differs)
    found = world.answer(key)
    assert (found.state in (PROVEN, CONFIGURED), gap in found.coverage.gaps) == (True, True), found


@pytest.mark.parametrize(
    ("kind", "state"),
    [("https://spdx.dev/Document", PROVEN), (attestations.predicate_type("scanned"), UNKNOWN)],
)
def test_only_a_huge_statement_that_is_judged_leaves_a_gap(world: World, kind: str, state: State) -> None:
    def attach(_world: World) -> None:
        world.servers.fake.auth = ""
        huge = Statement(kind, (Subject("shop", world.pushed.digest),), {"packages": "x" * 20_000})
        with Registry.connect(world.servers.host, world.servers.ca_file) as registry:
            attached.attach(registry, "shop", world.pushed, huge, CI)
        world.patch.setattr(discovery, "_LARGEST", 10_000)

    world.then = attach
    assert world.answer("images-scanned").state is state


def test_a_record_has_its_own_age(world: World) -> None:
    assert world.answer("approval").at == EARLIER


def test_each_judge_turns_red() -> None:
    assert {key for key, _, state, _ in CASES if state is FAILED} == JUDGES.keys()


def test_without_an_inventory_no_judge_answers() -> None:
    assert [fact for each in JUDGES.values() for fact in each(SimpleNamespace(environment={}))] == []


def test_the_probes_are_checks_of_verify() -> None:
    assert PROBES.keys() - set(request.CHECKS) == {"alert"}


@pytest.mark.parametrize("made", [OURS, ON_AWS])
def test_the_alerts_that_are_off_are_named_and_fail_nothing(world: World, made: dict[str, Any]) -> None:
    world.results["observability"] = {**made, "alerts_off": ["NodeSaturated", "PodPending"]}
    found = world.answer("alerts")
    assert found.state is CONFIGURED
    assert "NodeSaturated, PodPending (switched off by observability_alerts)" in found.coverage.unexamined
