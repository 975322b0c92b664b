# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""promote.yml and approve.yml as people read them: two services with migrations, on an API server that invents values for each new Job."""

import json
import re
import shlex
from datetime import UTC, datetime, timedelta

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import names
from support import prod as stand_in
from support import score
from support.playbooks import ansible_playbook

pytestmark = pytest.mark.slow

NAMES = ("shop", "stock")
SCREEN = 40
FIRST, SECOND = ({"version": f"v{number}.0.0-rc.1", "candidate": f"build-{number}"} for number in (1, 2))
APPROVALS = {"approvals": {"quorum": 1, "from": ["ada", "bob"], "valid": "24h"}}


def finished(api, path, live):
    stand_in.ready(api, path, live)
    if live["kind"] == "Job":
        live["status"] = {"conditions": [{"type": "Complete", "status": "True"}]}


@pytest.fixture
def prod(tmp_path):
    with stand_in.running_prod(tmp_path) as running:
        running.kube.on_write = finished
        running.kube.put("/api/v1/namespaces/shop", {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "shop"}})
        running.created()
        yield running


def build(prod, number, routed=False, **container):
    """Describe and push both services, and return their digests."""
    for name in NAMES:
        web = {"image": ".", "variables": {"MODE": f"value-{number}"}, "readinessProbe": {"exec": {"command": ["true"]}}, **container}
        text = {"apiVersion": "score.dev/v1b1", "metadata": {"name": name, "slipway": {"migrate": {"args": ["migrate"]}}}, "containers": {"web": web}}
        resources = {"dns": {"type": "dns"}, "web": {"type": "route", "params": {"host": "${resources.dns.host}", "port": "http"}}}
        text |= {"service": {"ports": {"http": {"port": 80, "targetPort": 8080}}}, "resources": resources} if routed else {}
        score.write(prod.folder / name, yaml.safe_dump(text))
        (prod.folder / name / "Containerfile").write_text("FROM scratch\n")
    index = {"schemaVersion": 2, "mediaType": names.INDEX, "manifests": []}
    return [prod.registry.add_manifest(name, index | {"annotations": {"of": name, names.REVISION: str(number) * 40}}, f"build-{number}") for name in NAMES]


def run(prod, playbook, *arguments, ends, **extra):
    """Run it in a new checkout, with the output that people get."""
    root = prod.checkout(slipway_services=[{"name": name, "source": str(prod.folder / name)} for name in NAMES])
    environ = {"SLIPWAY_OUTPUT": "short", "USER": "mia"}
    done = ansible_playbook("-i", root / "hosts.yml", f"playbooks/{playbook}.yml", *arguments, extra=extra, environ=environ)
    assert done.returncode == ends, done.stdout
    return done.stdout


def summary_in(shown):
    return re.search(r"Promotion .*?in all[^\n]*", shown, re.DOTALL)[0]


def test_a_first_plan_with_every_gate_fits_on_a_screen_and_its_page_has_the_rest(prod):
    build(prod, 1, routed=True)
    start = (datetime.now(UTC) - timedelta(days=1)).strftime("%Y-%m-%dT%H:%M")
    gates = {"verified": {"by": ["ci"]}, "soak": "1h", "signatures": {"by": ["ci"]}, "restored": {"by": ["ci"], "max_age": "7d"}}
    gates |= {"attestations": [{"type": "tested", "by": ["ci"]}, {"type": "scanned", "by": ["ci"]}], "approvals": {**APPROVALS["approvals"], "quorum": 2}}
    prod.gates(gates | {"windows": {"zone": "UTC", "deny": [{"name": "freeze", "rrule": "FREQ=YEARLY", "start": start, "duration": "5d"}]}})
    with (prod.folder / "policy.yml").open("a") as policy:
        policy.write("from: stage\n")
    shown = run(prod, "promote", ends=2, report=str(prod.folder / "page.html"), **FIRST)
    assert len(shown.splitlines()) <= SCREEN
    assert not re.search(r"(?i)fail|error|remove the cause", shown)
    assert re.search(r"waits for: .*approvals.*, until \d{4}-.* keeps the plan", shown)
    for said in ("new shop.localhost, stock.localhost", "shop runs `migrate`", "./slipway stage verify --no-rollout", "signer=ada", "signer=bob"):
        assert said in shown
    page = (prod.folder / "page.html").read_text()
    assert ("value-1" in shown, "value-1" in page, "Waits for a gate" in page) == (False, True, True)
    denied = run(prod, "promote", ends=2, **FIRST | {"version": "v1.0.0"})
    assert ("Denied by: versions." in denied, "Failed:" in denied, len(denied.splitlines()) <= SCREEN) == (True, True, True), denied


def test_the_printed_command_approves_what_the_requester_saw(prod):
    build(prod, 1)
    run(prod, "promote", ends=0, **FIRST)
    prod.gates(APPROVALS)
    digests = build(prod, 2, args=["serve"])
    shown = run(prod, "promote", ends=2, **SECOND)
    assert len(shown.splitlines()) <= SCREEN
    for said in ("v1.0.0-rc.1 -> v2.0.0-rc.1  commit 1111111 -> 2222222", "shop: changed MODE; stock: changed MODE", "Deployment shop (args)"):
        assert said in summary_in(shown)
    _, *command = shlex.split(re.search(r"approvals +(ansible-playbook .*)", shown)[1])
    approved = ansible_playbook(*command, "--diff", extra={"promotion_ca_file": prod.ca_file}, environ={"SLIPWAY_OUTPUT": "short"})
    assert approved.returncode == 0, approved.stdout
    assert summary_in(approved.stdout) == summary_in(shown)
    assert "+  MODE: value-2" in approved.stdout
    done = run(prod, "promote", ends=0, **SECOND)
    assert digests[0] in json.dumps(prod.kube.objects["/apis/apps/v1/namespaces/shop/deployments/shop"])
    assert re.findall(r"v2.0.0-rc.1 in \w+: .*@(sha256:\w+)", done) == digests
    assert not re.search(r"deleted.*v2.0.0|nowhere", done)
