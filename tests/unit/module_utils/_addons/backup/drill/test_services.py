# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The drill's namespace and the twins of released services, against an API server."""

from __future__ import annotations

import base64
import json
import os
from datetime import UTC, datetime, timedelta
from pathlib import Path
from types import SimpleNamespace

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill import planned, sandbox, sandbox_pods, services
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill.outcome import Outcome
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill.task import Drill, searched
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill.trial_outcome import TrialOutcome
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock, stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Busy, Conflict, NotReady
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, parts
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.connect import connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import BUILT_IN, DEPLOYMENT, split_api_version
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kubectl import Kubectl
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.tried import BreakingChange, ServiceTrial
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import needs
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.backend import StateBackend
from support import kube_api
from support.pod_security import violations
from support.score import GOLDEN

NOW = datetime(2026, 12, 1, tzinfo=UTC)
FENCE = {"spec": {"containers": [{"image": "tools"}]}, "status": {"podIP": "10.0.0.9"}}
OF_KUBERNETES = ("default", "kube-node-lease", "kube-public", "kube-system")
BINDING = {"host": b"db.live", "port": b"5432", "password": b"today", "uri": b"postgresql://u:today@db.live:5432/d", "ca.crt": b"live"}


@pytest.fixture
def api():
    with kube_api.running() as running:
        yield running


@pytest.fixture
def client(api, tmp_path):
    return Client(connect(api.kubeconfig(tmp_path)), sleep=lambda _: None)


def namespace(api, name, **metadata):
    api.put(f"/api/v1/namespaces/{name}", {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name, **metadata}})


def secret(name, values, kind="servicebinding.io/postgresql"):
    data = {key: base64.b64encode(value).decode() for key, value in values.items()}
    metadata = {"name": name, "namespace": "hello", "labels": {"slipway.platform/secret-name": name}}
    return {"apiVersion": "v1", "kind": "Secret", "type": kind, "metadata": metadata, "data": data}


def release(api, golden):
    """Put the manifests of a release into the cluster, with its Secrets, and return them."""
    manifests = list(yaml.load_all((GOLDEN / golden / "manifests.yaml").read_text(), yaml.CSafeLoader))
    manifests += [secret(name, BINDING) for name in needs.Needs(tuple(manifests)).secrets]
    for each in manifests:
        if (kind := BUILT_IN.get((*split_api_version(each["apiVersion"]), each["kind"]))) and kind.namespaced:
            live = each | {"metadata": each["metadata"] | {"namespace": "hello", "creationTimestamp": stamp(NOW)}, "status": {"succeeded": 1}}
            api.put(kind.path("hello", each["metadata"]["name"]), live)
    return manifests


@pytest.mark.parametrize("golden", ["default", "rich"])
def test_a_twin_refers_to_nothing_live(api, client, golden):
    manifests = release(api, golden)
    names = {each["metadata"]["name"] for each in manifests if each["kind"] == "Deployment"}
    released = services.read(client, "hello", names, ())
    assert released.services
    copied = {sandbox_pods.settings(each, {})["metadata"]["name"] for each in released.settings.values()}
    for each in released.services:
        before = json.dumps(each.spec)
        spec = sandbox_pods.pod(each, dict.fromkeys(sorted(each.claims)[:1], "copy"), {"db.live": "10.0.0.1"}, FENCE, 60)["spec"]
        twin = sandbox_pods.Original("drill", each.name, spec)
        assert ({name for _, name in twin.reads} - copied, twin.claims - {"copy"}, violations(spec)) == (set(), set(), [])
        assert spec["initContainers"][0]["name"] == "slipway-closed"
        assert "serviceAccountName" not in spec
        mounts = {mount["name"] for container in (*spec["initContainers"], *spec["containers"]) for mount in container.get("volumeMounts", ())}
        assert mounts == {volume["name"] for volume in spec["volumes"]}
        assert json.dumps(each.spec) == before
    migrating = [first for each in released.services for first in each.spec["initContainers"] if first["name"] == "slipway-migrate"]
    assert len(migrating) == sum(each["kind"] == "Job" for each in manifests)


def test_a_candidate_has_the_plans_objects_and_refers_to_nothing_live(api, client):
    manifests = release(api, "rich")
    job = next(each for each in manifests if each["kind"] == "Job")
    name = parts.service_of(job)
    definitions = json.loads(json.dumps([each for each in manifests if each["kind"] in ("Deployment", "Job")]))
    new_key = {"name": "KEY", "valueFrom": {"secretKeyRef": {"name": "new", "key": "value"}}}
    for each in definitions:
        program = labels.template(each)["spec"]["containers"][0]
        program |= {"image": "candidate", "env": [*program.get("env", ()), new_key]}
    candidates = planned.Candidates("plan", {name: "digest"}, definitions, ())
    coming = planned.read(client, "hello", candidates, ())
    pods = [*coming.released.services, coming.migrations[name].pod]
    copied = {sandbox_pods.settings(each, {})["metadata"]["name"] for each in coming.released.settings.values()}
    assert name in [each.name for each in pods]
    for each in pods:
        spec = sandbox_pods.pod(each, {}, {}, FENCE, 60)["spec"]
        twin = sandbox_pods.Original("drill", each.name, spec)
        assert ({name for _, name in twin.reads} - copied, twin.claims, violations(spec)) == (set(), set(), [])
        assert (spec["containers"][0]["image"], spec["dnsPolicy"]) == ("candidate", "None")
        assert "slipway-migrate" not in [first["name"] for first in spec["initContainers"]]
    assert coming.lacks(pods) == ["the secret new"]
    assert coming.released.settings["hello", "Secret", "new"]["data"].keys() == {"value"}
    assert planned.read(client, "hello", candidates, [name]).released.services == []


@pytest.mark.parametrize(("environ", "is_shown"), [({}, True), ({"CI": "true"}, False)])
def test_a_pipeline_gets_no_log_of_a_candidate(environ, is_shown):
    tried = TrialOutcome("plan", [ServiceTrial("shop", "digest")], details=["ada@example.org"])
    assert ("ada@" in json.dumps(tried.to_json(NOW, environ))) == is_shown
    assert ("ada@" in "".join(tried.lines(environ))) == is_shown


def test_a_failed_trial_also_tells_its_losses_and_locks():
    lost = BreakingChange("loses:shop-db/post", "the migration deletes 3 of the 9 rows of post")
    result = ServiceTrial("shop", "digest", 2.0, "the candidate is slower", (lost,), (), ("it locks post",))
    details = TrialOutcome("plan", [result]).to_json(NOW, {"CI": "true"})["details"]
    assert [line.strip() for line in details[1:]] == [lost.text, "it locks post"]


def deploy(api, name, process="", **probes):
    """Put the web process of a service into the cluster, or a further process."""
    own = {labels.MANAGED: "slipway", labels.NAME: name, labels.COMPONENT: "process" if process else "service"}
    own |= {labels.PROCESS: process} if process else {}
    pod = {"metadata": {"labels": own}, "spec": {"containers": [{"name": "main", "image": name, **probes}]}}
    spec = {"selector": {"matchLabels": own}, "template": pod}
    manifest = DEPLOYMENT.manifest(name + process, labels=own, spec=spec)
    api.put(DEPLOYMENT.path("hello", name + process), manifest)


def test_a_start_names_only_the_gaps_of_its_own_service(api, client):
    asks, connects = {"httpGet": {"path": "/", "port": 80}}, {"tcpSocket": {"port": 80}}
    probes = {
        "asked": {"readinessProbe": asks},
        "asked-first": {"readinessProbe": connects, "startupProbe": {"exec": {"command": ["check"]}}},
        "busy": {"readinessProbe": asks},
        "listening": {"readinessProbe": connects, "startupProbe": connects},
        "portless": {},
    }
    for name, own in probes.items():
        deploy(api, name, **own)
    deploy(api, "busy", "mailer")
    outcome = Outcome("dev", "environment", Clock(), NOW)
    box = SimpleNamespace(client=client, put=None, run=lambda *_: [])
    Drill(None, box, outcome, {})._start(services.read(client, "hello", probes, ()), {}, FENCE, 60)
    assert outcome.passed
    assert outcome.gaps() == [
        "the start of workers [service busy]",
        "whether a program without a readinessProbe works [service listening, service portless]",
    ]


def test_called_services_start_too_unless_they_are_left_out():
    def calls(caller, callee, **peer):
        pods = [{"podSelector": {"matchLabels": {"app.kubernetes.io/name": name}}} for name in (caller, callee)]
        return {"spec": pods[0] | {"egress": [{"to": [pods[1] | peer]}]}}

    policies = [calls("a", "b"), calls("b", "c"), calls("c", "a"), calls("d", "a"), calls("a", "e", namespaceSelector={})]
    assert services.with_callees(["a", "gone"], policies, set("abcde")) == ["a", "b", "c"]
    assert services.with_callees(["a"], policies, set("acde")) == ["a"]


@pytest.mark.parametrize(
    ("access", "differs"),
    [
        ({"host": "10.0.0.1", "ca.crt": "copy"}, {"ca.crt": b"copy"}),
        ({"host": "db.copy", "port": "6432"}, {"host": b"db.copy", "port": b"6432", "uri": b"postgresql://u:today@db.copy:6432/d"}),
    ],
)
def test_a_binding_has_the_saved_values_and_leads_to_the_copy(access, differs):
    saved = BINDING | {"password": b"saved"}
    data = services.data_of(secret("db", BINDING), {("hello", "db"): saved}, {"db": access})
    assert {key: base64.b64decode(value) for key, value in data.items()} == saved | differs


def test_only_secrets_in_use_must_be_saved(api, client):
    used = sorted(needs.Needs(tuple(release(api, "default"))).secrets)
    api.put("/api/v1/namespaces/hello/secrets/idle", secret("idle", BINDING))
    saved = {("hello", name): BINDING for name in used}
    assert services.unsaved(client, "hello", saved) == []
    assert services.unsaved(client, "hello", saved | {("hello", used[0]): BINDING | {"password": b"old"}}) == used[:1]
    assert services.unsaved(client, "hello", {}) == used


@pytest.mark.parametrize(
    ("provider", "lease", "found"),
    [("eks", "dev", {*OF_KUBERNETES, "foreign"}), ("eks", "host", set()), ("existing", "dev", set())],
    ids=["own", "guest", "existing"],
)
def test_claims_of_other_environments_do_not_count(api, client, provider, lease, found):
    namespace(api, "foreign")
    namespace(api, "shop-b", labels={"slipway.platform/environment": "stage"})
    namespace(api, "postgres-stage")
    home = StateBackend("dev", provider, Path(), Path(), "kube-system", "shop", lease=lease)
    assert set(searched(home, ["postgres"], client)) == {"shop", "postgres"} | found


def test_a_host_and_its_guest_leave_each_other_s_claims_alone(api, client):
    for name in ("postgres", "postgres-local-prod"):
        namespace(api, name)
    host = StateBackend("local", "kind", Path(), Path(), "kube-system", "shop", lease="local")
    guest = StateBackend("local-prod", "kind", Path(), Path(), "kube-system", "shop-local-prod", host="local", lease="local-prod")
    assert searched(host, [], client, ["local-prod"]) == [*OF_KUBERNETES, "postgres", "shop"]
    assert searched(guest, ["postgres-local-prod"], client) == ["postgres-local-prod", "shop-local-prod"]


@pytest.mark.parametrize(("labels", "silent", "error"), [({}, 999, Conflict), ({sandbox.DRILL: "other"}, 119, Busy), ({sandbox.DRILL: "other"}, 121, None)])
def test_only_the_namespace_of_a_lost_drill_is_deleted(api, client, labels, silent, error):
    namespace(api, "drill", labels=labels, annotations={sandbox.ALIVE: stamp(NOW - timedelta(seconds=silent))})
    opening = sandbox.opened(client, Kubectl("true", Path(os.devnull), "drill"), Clock(sleep=lambda _: None, now=lambda: NOW), lambda _: None)
    if error:
        with pytest.raises(error), opening:
            pass
        assert api.writes() == []
        return
    with opening as box:
        assert box.put({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "a", "namespace": "hello"}})["metadata"]["namespace"] == "drill"
        assert api.objects["/api/v1/namespaces/drill"]["metadata"]["labels"][sandbox.DRILL] != "other"
        assert "/apis/networking.k8s.io/v1/namespaces/drill/networkpolicies/closed" in api.objects


@pytest.mark.parametrize("restart_policy", ["Always", "Never"])
@pytest.mark.parametrize(
    ("container", "message", "advised"),
    [
        (sandbox_pods.CLOSED, "the cluster ignores network policies", "slipway_backups.drill.skip_start"),
        (sandbox_pods.CLOSED, "the pods of the drill can't reach each other", "network plugin"),
        ("prepare", "no such table", "run the image alone"),
    ],
)
def test_only_a_program_of_the_service_is_blamed_on_its_image(api, client, restart_policy, container, message, advised):
    def fail(_, path, live):
        if "/pods/" in path:
            ended = {"terminated": {"exitCode": 1, "reason": "Error", "message": f"{message}\n"}}
            status = {"name": container, "ready": False, "restartCount": 3, "state": ended}
            live["status"] = {"phase": "Pending", "initContainerStatuses": [status]}

    namespace(api, "drill")
    api.on_write = fail
    spec = {"containers": [{"name": "shop", "image": "shop"}], "initContainers": [{"name": "prepare", "image": "shop"}]}
    twin = sandbox_pods.pod(sandbox_pods.Original("hello", "shop", spec | {"restartPolicy": restart_policy}), {}, {}, FENCE, 60)
    with pytest.raises(NotReady) as raised:
        sandbox.Sandbox(client, "drill", lambda _: None).run([twin], 0.3)
    cause, _, advice = raised.value.message.partition("next:")
    assert message in cause
    assert advised in advice
    assert ("image" in advice) == (container != sandbox_pods.CLOSED)
