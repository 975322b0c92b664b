# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import random
from collections.abc import Iterator
from dataclasses import asdict, replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.connect import connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations, health, ledger, plan, report, spec_store
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.environments import Source
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Change, Plan, Saved, State
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.status import Result, Told, findings, lines, status
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import dsse
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.keys import KeyFile
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.statement import PAYLOAD_TYPE, Statement, Subject, encode
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store
from ansible_collections.slipway.platform.plugins.module_utils._ui.report import page
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.board import board
from cryptography.hazmat.primitives.asymmetric import ec
from support.actions import run
from support.kube_api import KubeApi, running

NOON = datetime(2026, 11, 21, 12, tzinfo=UTC)
CI = KeyFile("ci", ec.generate_private_key(ec.SECP256R1()))
TRUST = dsse.Trust({"ci": CI.public_key})
GOOD, OTHER = (str(Digest.of(text)) for text in (b"good", b"other"))
CHANGE = Change("hello", "x.io/stage/hello:v2.0.0-rc.1", OTHER, "x.io/prod/hello", "v2.0.0", {"v2.0.0": ""})
PLAN = Plan("prod", "stage", "mia", GOOD, (CHANGE,), State())


@pytest.fixture
def api() -> Iterator[KubeApi]:
    with running() as found:
        found.put("/api/v1/namespaces/hello", {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "hello"}})
        deploy(found, GOOD)
        start(found, "hello-1", GOOD)
        yield found


def deploy(api: KubeApi, digest: str) -> None:
    labels = {"app.kubernetes.io/name": "hello", "applyset.kubernetes.io/part-of": "x"}
    template = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "web", "image": f"x.io/prod/hello@{digest}"}]}}
    api.put(
        "/apis/apps/v1/namespaces/hello/deployments/hello",
        {
            "apiVersion": "apps/v1",
            "kind": "Deployment",
            "metadata": {"name": "hello", "namespace": "hello", "labels": {**labels, "applyset.kubernetes.io/part-of": part_of()}},
            "spec": {"replicas": 1, "selector": {"matchLabels": {"app.kubernetes.io/name": "hello"}}, "template": template},
            "status": {"readyReplicas": 1},
        },
    )


def part_of() -> str:
    from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.applyset import ApplySet

    return ApplySet("hello", "hello").selector.partition("=")[2]


def start(api: KubeApi, name: str, digest: str, service: str = "hello") -> None:
    api.put(
        f"/api/v1/namespaces/hello/pods/{name}",
        {
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": {"name": name, "namespace": "hello", "labels": {"app.kubernetes.io/name": service}},
            "spec": {"containers": [{"name": "web"}]},
            "status": {"phase": "Running", "containerStatuses": [{"name": "web", "imageID": f"x.io/prod/hello@{digest}"}]},
        },
    )


def record(path: Path, plan_hash: str = "sha256:1", digest: str = GOOD, version: str = "v1.4.0") -> None:
    after = {"service": "hello", "version": version, "digest": digest, "contents": [], "containers": {"web": digest}}
    fields = {"environment": "prod", "plan": plan_hash, "gates": [], "approvals": [], "before": {}, "after": after}
    said = Statement(attestations.predicate_type("promoted"), (Subject("hello", Digest.parse(digest)),), attestations.predicate("promoted", fields, "ci", NOON))
    ledger.append(path, [dsse.envelope(PAYLOAD_TYPE, encode(said), CI)], TRUST, "prod")


def show(api: KubeApi | None, folder: Path, *plans: Path, **told: Any) -> Result:
    kubeconfig = api.kubeconfig(folder) if api else None
    return status([Source("prod", folder / "ledger.jsonl", kubeconfig, "hello")], {"prod": plans}, lambda _: TRUST, NOON, {"prod": Told(**told)})


def test_what_runs_is_what_was_promoted(api: KubeApi, tmp_path: Path) -> None:
    record(tmp_path / "ledger.jsonl")
    result = show(api, tmp_path)
    (service,) = result.environments[0].services
    assert (service.service, service.version, service.digest, service.since, service.signer) == ("hello", "v1.4.0", GOOD, "2026-11-21T12:00:00Z", "ci")
    assert (result.as_intended, service.as_intended, [pod.verdict for pod in service.pods]) == ("yes", "yes", ["yes"])
    assert "2026-11-21T12:00:00Z  ci  yes          1 yes" in lines(result)[1]


def test_a_synced_pod_is_not_released_although_it_has_the_image(api: KubeApi, tmp_path: Path) -> None:
    record(tmp_path / "ledger.jsonl")
    api.objects["/api/v1/namespaces/hello/pods/hello-1"]["metadata"]["labels"]["slipway.platform/synced"] = "true"
    result = show(api, tmp_path)
    assert (result.as_intended, result.healthy) == ("no", "unknown")
    assert any(line.startswith("prod/hello: not as intended: hello-1: not released") for line in lines(result))


def test_one_pod_of_two_runs_something_else(api: KubeApi, tmp_path: Path) -> None:
    record(tmp_path / "ledger.jsonl")
    start(api, "hello-2", OTHER)
    result = show(api, tmp_path)
    assert (result.as_intended, "1 yes, 1 no" in lines(result)[1]) == ("no", True)
    [told] = [line for line in lines(result) if "it runs" in line]
    assert ("not as intended: hello-2: web: it runs" in told, max(map(len, told.split())) < 30) == (True, True)


def test_every_wrong_pod_is_named_and_their_reason_once(api, tmp_path):
    record(tmp_path / "ledger.jsonl")
    for name in ("hello-2", "hello-3", "hello-4"):
        start(api, name, OTHER)
    shown = "\n".join(lines(show(api, tmp_path)))
    assert [shown.count(words) for words in ("hello-1", "hello-2", "hello-3", "hello-4", "it runs")] == [0, 1, 1, 1, 1]


CASES: dict[str, tuple[Any, str, str]] = {
    "the cluster wants something else": (lambda api, folder: deploy(api, OTHER), "no", "the cluster wants"),
    "the service is gone": (lambda api, folder: (api.objects.pop("/apis/apps/v1/namespaces/hello/deployments/hello"), None), "no", "missing in the cluster"),
    "no pod": (lambda api, folder: (api.objects.pop("/api/v1/namespaces/hello/pods/hello-1"), None), "unknown", "it has no pod"),
    "the ledger was changed": (lambda api, folder: forge(folder), "unknown", "its content was changed"),
    "the ledger is empty": (lambda api, folder: (folder / "ledger.jsonl").write_text(""), "unknown", "there is no record"),
}


def forge(folder: Path) -> None:
    path = folder / "ledger.jsonl"
    record(path)
    path.write_text(path.read_text().replace('"sequence":2', '"sequence":3'))


@pytest.mark.parametrize(("change", "verdict", "reason"), CASES.values(), ids=CASES)
def test_no_and_unknown_have_their_reason(api: KubeApi, tmp_path: Path, change: Any, verdict: str, reason: str) -> None:
    record(tmp_path / "ledger.jsonl")
    change(api, tmp_path)
    result = show(api, tmp_path)
    assert result.as_intended == verdict
    assert reason in result.environments[0].services[0].reason


def test_a_cluster_that_does_not_answer_is_unknown_and_hides_no_other(tmp_path: Path) -> None:
    record(tmp_path / "ledger.jsonl")
    with running() as gone:
        kubeconfig = gone.kubeconfig(tmp_path)
    sources = [Source("prod", tmp_path / "ledger.jsonl", kubeconfig, "hello"), Source("stage", tmp_path / "none.jsonl")]
    result = status(sources, {}, lambda _: TRUST, NOON)
    assert (result.as_intended, [one.environment for one in result.environments]) == ("unknown", ["prod", "stage"])
    assert "no answer" in result.environments[0].unknown
    assert result.environments[0].services[0].version == "v1.4.0"
    assert ["only the last promotion" in text for text in both(result)] == [True, True]


def test_without_a_policy_it_shows_what_runs_and_that_no_gate_is_set(api: KubeApi, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    here = {"name": "prod", "ledger": str(tmp_path / "ledger.jsonl"), "kubeconfig": str(api.kubeconfig(tmp_path)), "namespace": "hello"}
    shown = run("promotion_status", environments=[here], policy=str(tmp_path / "policy.yml"))
    assert [(one["service"], one["digest"]) for one in shown["environments"][0]["services"]] == [("hello", GOOD)]
    assert f"there are no gates: {tmp_path}/policy.yml does not exist" in capsys.readouterr().out


def test_a_saved_plan_waits_until_it_is_recorded(tmp_path: Path) -> None:
    verdicts = [
        {"service": "hello", "gate": "soak", "outcome": "defer", "code": "soaking", "reason": "not yet", "next_time": "2026-11-22T00:00:00Z"},
        {"service": "hello", "gate": "stop", "outcome": "allow", "code": "ok", "reason": "", "next_time": ""},
    ]
    path = tmp_path / "plan.json"
    plan.save(plan.document(Saved(PLAN, "2026-11-21T12:00:00Z", "defer", verdicts)), path)
    (waiting,) = show(None, tmp_path, path).environments[0].waiting
    assert (waiting.gate, waiting.version, waiting.next_time, waiting.judged) == ("soak", "v2.0.0", "2026-11-22T00:00:00Z", "2026-11-21T12:00:00Z")
    assert any("not yet" in line for line in lines(show(None, tmp_path, path)))
    record(tmp_path / "ledger.jsonl", PLAN.hash)
    assert show(None, tmp_path, path).environments[0].waiting == ()
    plan.save(plan.document(Saved(replace(PLAN, environment="dev"), "2026-11-21T12:00:00Z", "defer", verdicts)), path)
    assert show(None, tmp_path, path).environments[0].waiting == ()


def found(result: Result) -> dict[str, str]:
    return {finding.subject: str(finding.verdict) for finding in findings(result, NOON)}


def test_the_findings_name_each_service_and_each_pod_of_nobody(api: KubeApi, tmp_path: Path) -> None:
    record(tmp_path / "ledger.jsonl")
    assert found(show(api, tmp_path)) == {"prod/hello": "good"}
    start(api, "stranger", OTHER, service="other")
    start(api, "hello-2", OTHER)
    assert found(show(api, tmp_path)) == {"prod/hello": "bad", "prod/stranger": "unknown"}


def test_an_environment_of_which_nothing_is_known_is_an_unknown_finding(tmp_path: Path) -> None:
    assert found(show(None, tmp_path)) == {"prod": "unknown"}


def test_the_findings_of_a_plan_are_those_of_its_gates() -> None:
    says = {"allow": "ok", "deny": "rejected", "defer": "soaking"}
    verdicts = [{"service": "hello", "gate": code, "outcome": outcome, "code": code, "reason": "why", "next_time": ""} for outcome, code in says.items()]
    verdicts += [{**verdicts[1], "gate": code, "code": code} for code in ("unknown", "unreachable")]
    judged = report.findings(plan.document(Saved(PLAN, "2026-11-21T12:00:00Z", "deny", verdicts)))
    assert [(finding.check, str(finding.verdict)) for finding in judged] == [
        ("gate ok", "good"),
        ("gate rejected", "bad"),
        ("gate soaking", "not yet"),
        ("gate unknown", "unknown"),
        ("gate unreachable", "unknown"),
    ]
    assert {(finding.subject, finding.time) for finding in judged} == {("prod/hello", NOON)}


def release(api: KubeApi, folder: Path, digest: str, author: str, restores: int = 0, rollout: str = "", fails: bool = False) -> str:
    """Store a revision, and run its image unless it fails or only begins. Return its time."""
    client = Client(connect(api.kubeconfig(folder)))
    before = history.read(client, "hello", "hello")
    labels = {"app.kubernetes.io/name": "hello", "app.kubernetes.io/version": f"sha-{digest[7:14]}"}
    template = {"spec": {"containers": [{"name": "web", "image": f"x.io/prod/hello@{digest}"}]}}
    manifest = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "hello", "labels": labels}, "spec": {"template": template}}
    begun = history.begin(client, "hello", "hello", before, [manifest], restores, rollout, author)
    created = stamp(NOON - timedelta(minutes=60 - begun.number))
    api.objects[f"/api/v1/namespaces/hello/secrets/release-hello-v{begun.number}"]["metadata"]["creationTimestamp"] = created
    if fails:
        history.fail(client, "hello", "hello", begun, "it crashed")
    elif not rollout:
        history.finish(client, "hello", "hello", begun)
        deploy(api, digest)
        start(api, "hello-1", digest)
    return created


def both(result: Result) -> list[str]:
    """Return the status as the terminal and the board show it."""
    return ["\n".join(lines(result)), page.of_board(board(asdict(result), NOON, "status"))]


@pytest.mark.parametrize("seed", range(2))
def test_every_release_and_rollback_is_known_without_a_ledger(api: KubeApi, tmp_path: Path, seed: int) -> None:
    dice, wanted = random.Random(seed), (GOOD, release(api, tmp_path, GOOD, "first"), "first")
    for number in range(6):
        digest, author, fails = dice.choice((GOOD, OTHER)), f"person-{number}", dice.random() < 0.3
        created = release(api, tmp_path, digest, author, restores=dice.choice((0, 1)), fails=fails)
        wanted = wanted if fails or digest == wanted[0] else (digest, created, author)
        result = show(api, tmp_path)
        (service,) = result.environments[0].services
        assert (service.digest, service.since, service.author, result.as_intended, result.healthy) == (*wanted, "yes", "yes")
    assert all(author in text and service.version in text for text in both(result))
    deploy(api, GOOD if wanted[0] == OTHER else OTHER)
    assert show(api, tmp_path).as_intended == "no"


def test_in_a_promoted_environment_a_rollback_is_intended_and_an_image_without_a_record_is_not(api: KubeApi, tmp_path: Path) -> None:
    for number, digest in enumerate((GOOD, OTHER)):
        release(api, tmp_path, digest, "mia")
        record(tmp_path / "ledger.jsonl", f"sha256:{number}", digest, f"v1.{number}.0")
    created = release(api, tmp_path, GOOD, "ada", restores=1)
    (service,) = show(api, tmp_path).environments[0].services
    assert (service.version, service.since, service.author, service.signer, service.as_intended) == ("v1.0.0", created, "ada", "ci", "yes")
    assert show(api, tmp_path, pulls=True).as_intended == "no"
    release(api, tmp_path, str(Digest.of(b"checkout")), "eve")
    result = show(api, tmp_path)
    assert (result.as_intended, ["which no record or bypass covers" in text for text in both(result)]) == ("no", [True, True])
    assert show(api, tmp_path, problem="the ledger is damaged").as_intended == "unknown"
    bypass = {"by": "ada", "reason": "the registry is down", "expires": "2026-11-22T00:00:00Z"}
    entry = spec_store.Entry("hello", f"x.io/prod/hello@{Digest.of(b'checkout')}", "", "0/score.yaml", "", bypass=bypass)
    spec_store.Kept(Store(Client(connect(api.kubeconfig(tmp_path))), "kube-system", "prod"), tmp_path).add([entry], [])
    result = show(api, tmp_path)
    assert result.as_intended == "yes"
    assert all(words in text for text in both(result) for words in ("bypass by ada", "the registry is down"))


def test_a_cluster_that_pulls_an_earlier_version_of_the_same_image_is_not_as_intended(api: KubeApi, tmp_path: Path) -> None:
    for number in (1, 2):
        record(tmp_path / "ledger.jsonl", f"sha256:{number}", GOOD, f"v{number}.0.0")
    for tag, verdict in (("v2.0.0", "yes"), ("v1.0.0", "no")):
        api.objects["/apis/apps/v1/namespaces/hello/deployments/hello"]["metadata"]["labels"]["app.kubernetes.io/version"] = tag
        assert show(api, tmp_path, pulls=True).as_intended == verdict


def test_a_paused_rollout_is_shown_and_its_pods_are_intended(api: KubeApi, tmp_path: Path) -> None:
    release(api, tmp_path, GOOD, "mia")
    record(tmp_path / "ledger.jsonl")
    release(api, tmp_path, OTHER, "bob", rollout="{}")
    start(api, "hello-next-1", OTHER)
    result = show(api, tmp_path, rollouts=[{"service": "hello", "weight": 50, "since": "2026-11-21T12:00:00Z", "reason": "paused by ada"}])
    assert result.as_intended == "yes"
    assert all(words in text for text in both(result) for words in ("50 % of its users", "paused by ada", "bob", "v1.4.0"))
    start(api, "hello-next-1", str(Digest.of(b"third")))
    assert show(api, tmp_path).as_intended == "no"


def ended(seconds: int, restarts: int, reason: str = "Error") -> dict[str, Any]:
    last = {"exitCode": 1, "reason": reason, "finishedAt": stamp(NOON - timedelta(seconds=seconds))}
    return {"state": {"running": {}}, "restartCount": restarts, "lastState": {"terminated": last}}


@pytest.mark.parametrize(
    ("container", "ready", "said"),
    [
        ({"state": {"running": {}}}, 1, ""),
        ({"state": {"waiting": {"reason": "ContainerCreating"}}}, 0, "0 of 1 pods are ready"),
        ({"state": {"waiting": {"reason": "CrashLoopBackOff"}}}, 0, "waits: CrashLoopBackOff"),
        ({"state": {"terminated": {"exitCode": 0}}}, 1, "has ended with status 0"),
        (ended(5, 1), 1, "restarts: 1"),
        (ended(300, 1), 1, ""),
        (ended(300, 4), 1, "restarts: 4"),
        (ended(3600, 4), 1, ""),
        (ended(5, 1, "Unknown"), 1, ""),
    ],
)
def test_health(container: dict[str, Any], ready: int, said: str) -> None:
    found = health.problem(ready, 1, [{"metadata": {"name": "a"}, "status": {"containerStatuses": [{"name": "web", **container}]}}], NOON)
    assert (found.endswith(said), bool(found)) == (True, bool(said))


def test_a_worker_that_is_ready_between_two_crashes_is_not_healthy(api: KubeApi, tmp_path: Path) -> None:
    release(api, tmp_path, GOOD, "mia")
    api.objects["/api/v1/namespaces/hello/pods/hello-1"]["status"]["containerStatuses"][0] |= ended(3, 2)
    result = show(api, tmp_path)
    assert (result.as_intended, result.healthy, ["not healthy" in text for text in both(result)]) == ("yes", "no", [True, True])


def test_another_environment_without_its_kubeconfig_is_unknown(tmp_path: Path) -> None:
    result = status([Source("stage", None, tmp_path / "none", "hello", elsewhere=True)], {}, lambda _: TRUST, NOON)
    assert "slipway.platform.access" in result.environments[0].unknown


def further(api: KubeApi, kind: str, name: str, body: dict[str, Any], minutes: int = 0) -> None:
    """Create an object of the process worker or of the job tidy, so many minutes before noon."""
    worker = kind == "Deployment"
    labels = {"app.kubernetes.io/name": "hello", "applyset.kubernetes.io/part-of": part_of(), "app.kubernetes.io/component": "process" if worker else "cron"}
    labels["slipway.platform/process"] = "worker" if worker else "tidy"
    metadata = {"name": name, "namespace": "hello", "labels": labels, "creationTimestamp": stamp(NOON - timedelta(minutes=minutes))}
    version = {"Deployment": "apps/v1", "Pod": "v1"}.get(kind, "batch/v1")
    path = f"/{'api' if kind == 'Pod' else 'apis'}/{version}/namespaces/hello/{kind.lower()}s/{name}"
    api.put(path, {"apiVersion": version, "kind": kind, "metadata": metadata, **body})
    for change in api.objects[path]["metadata"]["managedFields"]:
        change["time"] = metadata["creationTimestamp"]


def runs_image(digest: str) -> dict[str, Any]:
    return {"template": {"spec": {"containers": [{"name": "web", "image": f"x.io/prod/hello@{digest}"}]}}}


@pytest.mark.parametrize(
    ("results", "last", "more", "expected"),
    [
        (["Failed", "Complete"], "11:00", {}, ""),
        (["Complete", "Failed", ""], "11:00", {}, "the job tidy failed in its run hello-tidy-1: it took longer than timeoutSeconds"),
        (["Complete"], "10:00", {}, "the job tidy missed its run of Sat 2026-11-21 12:00 CET"),
        (["Failed"], "10:00", {"suspend": True}, ""),
        ([], "11:00", {"schedule": "@every 1h"}, "can't be checked"),
    ],
)
def test_a_failed_or_missed_run_is_shown(api: KubeApi, tmp_path: Path, results: list[str], last: str, more: dict[str, Any], expected: str) -> None:
    record(tmp_path / "ledger.jsonl")
    spec = {"schedule": "@hourly", "timeZone": "Europe/Berlin", "jobTemplate": {"spec": runs_image(GOOD)}, **more}
    further(api, "CronJob", "hello-tidy", {"spec": spec, "status": {"lastScheduleTime": f"2026-11-21T{last}:00Z"}}, 600)
    for number, result in enumerate(results):
        conditions = [{"type": result, "status": "True", "reason": "DeadlineExceeded"}] if result else []
        further(api, "Job", f"hello-tidy-{number}", {"spec": {}, "status": {"conditions": conditions}}, 300 - number)
    further(api, "Pod", "hello-tidy-begun-before", {"spec": {**runs_image(OTHER)["template"]["spec"], "restartPolicy": "Never"}})
    shown = show(api, tmp_path)
    assert (shown.as_intended, shown.healthy) == ("yes", "no" if expected else "yes")
    assert expected in "\n".join(lines(shown))
    assert any("tidy" in line and "Europe/Berlin" in line for line in lines(shown))


def test_a_further_process_counts_for_its_service(api: KubeApi, tmp_path: Path) -> None:
    record(tmp_path / "ledger.jsonl")
    for digest, ready, expected in ((GOOD, 2, ("yes", "yes")), (GOOD, 1, ("yes", "no")), (OTHER, 2, ("no", "yes"))):
        spec = {"replicas": 2, "selector": {"matchLabels": {"slipway.platform/process": "worker"}}, **runs_image(digest)}
        further(api, "Deployment", "hello-worker", {"spec": spec, "status": {"readyReplicas": ready}})
        shown = show(api, tmp_path)
        assert ((shown.as_intended, shown.healthy), [one.service for one in shown.environments[0].services]) == (expected, ["hello"])
        assert any(f"worker  {ready} of 2 pods" in line for line in lines(shown))
