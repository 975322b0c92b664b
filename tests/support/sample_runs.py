# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs and boards for the tests of their pages."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import UTC, datetime
from hashlib import sha256
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Verdict
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.board import Board, board
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.record import Recorder
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.run import Ended, Judged, Outcome, Run, Service, Told

AT = datetime(2026, 12, 24, 10, 15, tzinfo=UTC)
DIFF = """--- before: ConfigMap shop/hello
+++ after: ConfigMap shop/hello
@@ -1,3 +1,3 @@
 data:
-  greeting: Hello
+  greeting: Good morning
   port: '8080'
"""
TASKS = (
    ("build", "", "Check inventory and machine, and lock the environment", 1.2, Outcome.OK),
    ("build", "", "Ensure the certificates of the local services", 0.2, Outcome.OK),
    ("build", "registry", "Check that registry_path is set", 0.1, Outcome.OK),
    ("build", "registry", "Ensure the registry container is present", 0.6, Outcome.OK),
    ("build", "image", "Ensure the base images", 0.4, Outcome.OK),
    ("build", "image", "Build an image of every service", 9.8, Outcome.CHANGED),
    ("provision", "kind", "Ensure the kind cluster is present", 2.1, Outcome.OK),
    ("provision", "ingress", "Apply the gateway", 1.4, Outcome.OK),
    ("provision", "postgres", "Ensure the server runs", 1.1, Outcome.OK),
    ("provision", "postgres", "Ensure databases, roles and bindings", 0.7, Outcome.CHANGED),
    ("provision", "observability", "Ensure the programs run", 2.3, Outcome.OK),
    ("deploy", "release", "Render the manifests", 0.5, Outcome.OK),
    ("deploy", "release", "Release the services", 11.4, Outcome.CHANGED),
    ("deploy", "", "Save the results of the roles", 0.3, Outcome.CHANGED),
)
CAUSE = """hello did not become ready within 60 s: pod hello-7d9f8b6c5-x2x4m: its readiness probe gets status 500 from /readyz
last lines of its log:
    2026-12-24T10:15:31Z could not connect to hello-db:5432: password authentication failed for user "hello"
the previous release runs again. Compare the password in the secret store with that of the database: ansible-playbook playbooks/verify.yml -i local"""
SERVICES = (
    Service("hello", "https://hello.localhost:8443/", "localhost:5001/hello@sha256:" + "b5a88d031f4e" + "0" * 52),
    Service("herald", "https://herald.localhost:8443/", "localhost:5001/herald@sha256:" + "87e695484ef3" + "0" * 52),
    Service("worker", "", "localhost:5001/worker@sha256:" + "1c0ffee1c0ff" + "0" * 52),
)


def run(tasks: Sequence[tuple[str, str, str, float, Outcome]] = TASKS, failed: str = "", **more: Any) -> Run:
    """Return a run with these tasks: stage, role, name, seconds, outcome. ``failed``: the cause of the failure of the last one."""
    now = [0.0]
    recorder = Recorder(lambda: now[0])
    for number, (stage, role, name, seconds, outcome) in enumerate(tasks):
        recorder.stage(stage)
        recorder.task(str(number), name, role, f"roles/{role}/tasks/main.yml:12")
        now[0] += seconds
        if outcome is Outcome.CHANGED:
            recorder.diff(str(number), [DIFF])
        recorder.result(str(number), Ended("localhost", outcome, message=failed if outcome is Outcome.FAILED else ""))
        now[0] += 0.1
    command = "ansible-playbook site.yml -i local --diff"
    stages = recorder.stages({"localhost": 1 if failed else 0})
    return replace(Run("local", "site.yml", AT, now[0], stages, diff=True, command=command, real_command=command, skipped=12), **more)


def outcomes(outcome: Outcome) -> list[tuple[str, str, str, float, Outcome]]:
    """Return the tasks with another outcome for those that changed something."""
    return [(*task[:4], outcome if task[4] is Outcome.CHANGED else task[4]) for task in TASKS]


def runs() -> dict[str, Run]:
    """Return a run of each kind by its name."""
    note = "network policies are not enforced, so any pod can reach any other; to enforce them, set kind_network_policy: enforced"
    steps = ("curl --cacert .slipway/local/tls/ca.crt https://hello.localhost:8443/", "ansible-playbook playbooks/verify.yml -i local")
    told = Told(SERVICES, {"Kubernetes": "v1.35.4", "Gateway API": "v1.6.3"}, ".slipway/local/tls/ca.crt", (note,), steps)
    judged = (
        Judged("shop/hello", "network", Verdict.BAD, "the pod reached 192.0.2.7, an address outside the cluster, although a policy denies it"),
        Judged("shop/herald", "readiness", Verdict.UNKNOWN, "score.yaml names no command that makes a pod unready"),
        *(Judged("shop/hello", name, Verdict.GOOD, f"the {name} of the service works as claimed") for name in ("readiness", "secrets", "admission")),
    )
    return {
        "quiet": run(outcomes(Outcome.OK), told=told),
        "changed": run(told=told),
        "check": run(outcomes(Outcome.PLANNED), told=told, check_mode=True),
        "failed": run([*TASKS[:-2], ("deploy", "release", "Release the services", 63.0, Outcome.FAILED)], CAUSE),
        "verified": run(TASKS[:1], playbook="verify.yml", told=Told(judged=judged)),
    }


def service(name: str, version: str, verdict: str = "yes", reason: str = "") -> dict[str, Any]:
    """Return a service as ``promotion_status`` reports it."""
    digest = f"sha256:{sha256(version.encode()).hexdigest()}"
    told: dict[str, Any] = {
        "service": name,
        "version": version,
        "digest": digest,
        "since": "2026-12-21T14:02:00Z",
        "signer": "ci",
        "as_intended": verdict,
        "reason": reason,
    }
    told |= {"author": "mia", "healthy": "unknown" if verdict == "unknown" else "yes", "health": "", "bypass": {}, "rollout": {}}
    return told | {"pods": [{"pod": f"{name}-1"}, {"pod": f"{name}-2"}]}


def status() -> dict[str, Any]:
    """Return a status of three environments: a promotion that waits, a service that differs, and a cluster that does not answer."""
    waiting = {"service": "hello", "version": "v1.5.0", "outcome": "defer", "next_time": "2026-12-25T08:00:00Z"}
    gates = [waiting | {"gate": "approvals", "reason": "1 of 2 approvals (ada)"}, waiting | {"gate": "window", "reason": "opens on workdays at 08:00"}]
    empty: dict[str, Any] = {"unknown": "", "pods_of_nobody": [], "waiting": [], "releases": []}
    prod = {"environment": "prod", "services": [service("hello", "v1.4.0"), service("herald", "v2.0.1", "no", "herald-1: runs v2.0.0")], "waiting": gates}
    prod["releases"] = [{"revision": 7, "status": "deployed", "created": "2026-12-21T14:02:00Z", "author": "mia", "change": "hello v1.4.0"}]  # type: ignore[list-item]
    stage = {"environment": "stage", "services": [service("hello", "v1.5.0-rc.2"), service("herald", "v2.0.1")]}
    dev = {"environment": "dev", "unknown": "https://dev.example.com:6443 does not answer (timeout)"}
    dev["services"] = [service("hello", "v1.5.0-rc.3", "unknown", dev["unknown"]), service("worker", "v0.1.0", "unknown", dev["unknown"])]  # type: ignore[assignment]
    return {"environments": [empty | prod, empty | dev, empty | stage], "missing_policy": ""}


def sample_board() -> Board:
    return board(status(), AT, "ansible-playbook playbooks/status.yml -i prod")
