# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manifests in a plan, and what people read of them."""

from __future__ import annotations

import copy
import json
import random
import re
import runpy
from dataclasses import replace
from pathlib import Path

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import mesh
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Kind
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.approvals import Approvals
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import next_steps, plan, report, sent, summary
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Change, Plan, Saved, State
from support import score
from support.tree import CHECKOUT

OLD, NEW = (f"sha256:{digit * 64}" for digit in "12")
NOW, LATER = "2026-11-22T12:00:00Z", "2026-11-22T13:00:00Z"
ROUTE = {"type": "route", "params": {"host": "${resources.dns.host}", "port": "http"}}
SHOP = {
    "apiVersion": "score.dev/v1b1",
    "metadata": {"name": "shop", "slipway": {"migrate": {"args": ["migrate"]}, "processes": {"worker": {"args": ["work"]}}}},
    "service": {"ports": {"http": {"port": 80, "targetPort": 8080}}},
    "containers": {"web": {"image": ".", "variables": {"MODE": "secret-one", "OLD": "x"}, "files": {"/etc/a": {"content": "a"}}}},
    "resources": {"db": {"type": "postgres"}, "dns": {"type": "dns"}, "web": ROUTE},
}


def rendered(folder, digest, edit=lambda _: None, password="1"):
    described = copy.deepcopy(SHOP)
    edit(described)
    bindings = [{**score.POSTGRES, "bindings": [{"service": "shop", "resource": "db", "secret": "shop-db", "version": password}]}]
    images = {"shop": {"reference": f"r.test/shop@{digest}", "tag": f"v{digest[-1]}.0.0"}}
    return score.render([score.write(folder, yaml.safe_dump(described))], images=images, bindings=bindings, secrets=[]).definitions


def planned(before, after):
    manifests, digest = sent.identify([{"before": json.dumps(before), "after": json.dumps(after)}])
    change = Change("shop", "r.test/stage/shop:v2.0.0-rc.1", NEW, "r.test/shop", "v2.0.0", {"v2.0.0": ""})
    return Plan("prod", "stage", "mia", OLD, (change,), State("", 1, {"shop": OLD}), manifests, sent=digest)


def told(made):
    return dict(summary.rows(made, sent.pairs(made.manifests)))


def test_neither_the_checkout_nor_a_rotation_changes_a_plan(tmp_path):
    first = planned(rendered(tmp_path / "a", OLD), rendered(tmp_path / "a", NEW))
    assert planned(rendered(tmp_path / "b", OLD)[::-1], rendered(tmp_path / "b", NEW, password="2")).hash == first.hash
    assert plan.parse(plan.document(Saved(first, NOW, "deny", ())), "here").plan == first


@pytest.mark.parametrize(
    ("state", "holds"),
    [(State("", 2, {"shop": OLD}), True), (State("", 1, {"shop": NEW}), True), (State("", 1, {"shop": "sha256:3"}), False), (State("f", 1), False)],
    ids=["a revision with rotated passwords", "an interrupted release", "another image", "another promotion"],
)
def test_a_plan_holds_while_it_sends_the_same(tmp_path, state, holds):
    first = planned(rendered(tmp_path, OLD), rendered(tmp_path, NEW))
    assert (plan.verify(first, replace(first, state=state)) == []) is holds


def test_any_text_of_a_manifest_changes_the_plan_and_comes_back_from_it():
    chance, seen = random.Random(48), {}
    pieces = ["@@ -1 +1 @@", "--- a", "-- a", "++ b", "\n", "\n\n", " ", "\r", "\x1b[2J", "\u2028", "\x85", "\U0001f600", "1e-05", "no", "..."]
    for _ in range(60):
        texts = [["".join(chance.choices(pieces, k=chance.randrange(4))) for _ in "ab"] for _ in "ab"]
        old, new = ([{"kind": "ConfigMap", "metadata": {"name": name}, "data": {"k": text}} for name, text in zip("ab", side, strict=True)] for side in texts)
        made = planned(old, new)
        assert [(pair.old, pair.new) for pair in sent.pairs(made.manifests)] == [(a, b) for a, b in zip(old, new, strict=True) if a != b]
        assert seen.setdefault(made.sent, new) == new


def test_the_files_of_a_tree_count_by_their_content():
    secret = {"kind": "Secret", "metadata": {"name": "a"}, "stringData": {"key": "hunter2"}}
    files = [("a.yaml", "", yaml.safe_dump(secret)), ("kustomization.yaml", "resources: [", "# sum\nresources: [a.yaml]\n")]
    manifests, _ = sent.identify([{"before_header": name, "after_header": name, "before": old, "after": new} for name, old, new in files])
    assert "hunter2" not in manifests
    found = told(replace(planned([], []), manifests=manifests))
    assert (found["adds"], found["changes"]) == ("Secret a", "kustomization.yaml (content)")


def web(described):
    return described["containers"]["web"]


EDITS = {
    "only the image": (lambda d: None, {}),
    "variables": (
        lambda d: web(d).update(variables={"MODE": "secret-two", "URL": "${resources.db.uri}"}),
        {"variables": "shop: removed OLD; changed MODE; new "},
    ),
    "arguments": (lambda d: web(d).update(args=["serve"]), {"changes": "Deployment shop (args)"}),
    "a file": (lambda d: web(d)["files"]["/etc/a"].update(content="b"), {"changes": "ConfigMap shop-web-files"}),
    "a process less": (lambda d: d["metadata"]["slipway"].pop("processes"), {"deletes": "Deployment shop-worker", "changes": ""}),
    "no migration": (lambda d: d["metadata"]["slipway"].pop("migrate"), {"migration": "shop has none any more", "deletes": "", "changes": ""}),
    "a script as migration": (
        lambda d: d["metadata"]["slipway"].update(migrate={"command": ["sh", "-c", "python manage.py flush && python manage.py migrate"]}),
        {"migration": "shop runs `sh -c python manage.py flush && python …` (changed)"},
    ),
    "a variable of one process": (
        lambda d: d["metadata"]["slipway"]["processes"]["worker"].update(variables={"QUEUE": "secret-three"}),
        {"variables": "shop-worker: may differ in MODE, OLD, QUEUE"},
    ),
    "a new process": (lambda d: d["metadata"]["slipway"]["processes"].update(mailer={"args": ["mail"]}), {"adds": "Deployment shop-mailer", "changes": ""}),
    "a new process with a variable": (
        lambda d: d["metadata"]["slipway"]["processes"].update(mailer={"args": ["mail"], "variables": {"QUEUE": "secret-three"}}),
        {"variables": "shop-mailer: sets MODE, OLD, QUEUE", "adds": "Deployment shop-mailer", "changes": ""},
    ),
    "no database": (lambda d: d["resources"].pop("db"), {"secrets": "shop no longer reads shop-db", "variables": "shop: removed", "changes": ""}),
    "a path": (
        lambda d: d["resources"]["web"]["params"].update(path="/api"),
        {"hosts": "REMOVED shop.localhost; new shop.localhost/api", "changes": "HTTPRoute shop-web (rules)"},
    ),
}


@pytest.mark.parametrize(("edit", "said"), EDITS.values(), ids=EDITS)
def test_the_summary_names_what_changes_and_no_value(tmp_path, edit, said):
    made = planned(rendered(tmp_path, OLD), rendered(tmp_path, NEW, edit))
    found = told(made)
    expected = {"variables": "no change", "migration": "shop runs `migrate`", "hosts": "no change", **said}
    if expected["migration"].startswith("shop runs"):
        expected["schema"] = "shop: not examined: its migration"
    assert found.keys() <= expected.keys()
    assert all(found.get(label, "").startswith(text) for label, text in expected.items()), found
    assert "secret-" not in "".join(report.planned(Saved(made, NOW, "deny", ()), {}))


@pytest.mark.parametrize(("renamed_from", "said"), [("shop", "store takes over shop-db, shop-files from shop"), (None, None)])
def test_a_rename_tells_whether_the_data_follows(tmp_path, renamed_from, said):
    def named(name, origin, **item):
        resources = {"db": {"type": "postgres"}, "files": {"type": "volume"}}
        described = SHOP | {"metadata": SHOP["metadata"] | {"name": name}, "resources": resources}
        described["containers"] = {"web": {"image": ".", "volumes": {"/data": {"source": "${resources.files}"}}}}
        described["metadata"]["slipway"] = {"migrate": {"args": ["migrate"]}}
        bindings = [{**score.POSTGRES, "bindings": [{"service": name, "resource": "db", "secret": f"{origin}-db", "version": "1"}]}]
        service = score.write(tmp_path / name, yaml.safe_dump(described)) | item
        return score.render([service], images=score.images(name), bindings=bindings, secrets=[]).definitions

    found = told(planned(named("shop", "shop"), named("store", renamed_from or "store", renamed_from=renamed_from)))
    assert (found.get("data"), found["migration"]) == (said, "store runs `migrate`")


def test_long_lists_count_what_they_leave_out():
    volumes = [{"kind": kind, "metadata": {"name": f"{kind.lower()}-{number}"}} for number in range(40) for kind in ("ConfigMap", "PersistentVolumeClaim")]
    *named, more = told(planned(volumes, []))["deletes"].split(", ")
    assert all(each.endswith("(its data stays)") for each in named)
    assert more == f"and {80 - len(named)} more"


@pytest.mark.parametrize("kind", ["PersistentVolumeClaim", "HTTPRoute"])
def test_a_date_in_a_name_hides_no_deletion(kind):
    found = told(planned(*([{"kind": kind, "metadata": {"name": f"shop-{date}"}}] for date in (20260101, 20261201))))
    assert (found["deletes"].split(" (")[0], found["adds"]) == (f"{kind} shop-20260101", f"{kind} shop-20261201")


def ending(*closed, approved=(), **run):
    verdicts = [
        {"service": "shop", "gate": gate, "code": code, "outcome": "defer" if time else "deny", "next_time": time, "reason": "a cause"}
        for gate, code, time in closed
    ]
    scan = {"remedy": {"playbook": "scan", "before": True, "routine": True}}
    verdicts = [verdict | scan if verdict["gate"] == "attestations" else verdict for verdict in verdicts]
    approvals = [{"service": "shop", "by": by, "time": NOW, "expires": expires} for by, expires in approved]
    gate = Approvals(2, frozenset({"ada", "bob", "eve", "Mia"}), timestamps.parse(LATER) - timestamps.parse(NOW))
    started = Started(CHECKOUT, CHECKOUT, [str(Path("inventories/prod"))])
    return "\n".join(next_steps.lines(Saved(planned([], []), NOW, "deny", verdicts, approvals), "", "", next_steps.Run(started, gate, **run)))


@pytest.mark.parametrize(
    ("gate", "code", "command"),
    [
        ("verified", "not_verified", "./slipway stage verify --no-rollout"),
        ("soak", "not_verified", "./slipway stage verify --no-rollout"),
        ("attestations", "missing", "./slipway stage scan --services-only"),
        ("restored", "drill_too_old", "./slipway prod drill"),
        ("upstream", "skipped", "./slipway stage status"),
        ("approvals", "quorum", "./slipway prod approve v2.0.0 --signer ada"),
    ],
)
def test_each_open_gate_has_its_command(gate, code, command):
    said = ending((gate, code, ""), ("windows", "closed", LATER))
    assert f"waits for: {gate}, windows, until 2026-11-22 13:00 UTC at the earliest" in said
    assert f"{gate}  {command}\n" in said


def test_a_plan_of_a_release_that_knew_no_effect_of_migrations_keeps_its_hash():
    def identified(annotations):
        job = {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "migrate", "annotations": annotations}}
        return sent.identify([{"before": [], "after": json.dumps([job])}])

    earlier = {"slipway.platform/migration-files": "a"}
    assert identified(earlier | {"slipway.platform/migration-effect": "b"}) == identified(earlier)
    assert identified({"slipway.platform/migration-files": "b"}) != identified(earlier)


def test_a_soak_that_has_ended_leads_to_the_version_that_runs():
    assert ending(("soak", "replaced", "")).endswith("soak  ./slipway stage status")


def test_only_missing_approvals_are_asked_for():
    said = ending(("approvals", "quorum", ""), approved=[("ada", LATER), ("bob", NOW)])
    assert [line.split()[-1] for line in said.splitlines() if "--signer" in line] == ["bob"]


def test_a_plan_that_is_not_kept_is_approved_as_a_file():
    assert "approve --plan p.json --signer ada" in ending(("approvals", "quorum", ""), kept=False, file="p.json")
    assert "is not kept" in ending(("approvals", "quorum", ""), kept=False, check_mode=True)


def test_a_denial_does_not_wait():
    assert ending(("rejected", "rejected", ""), ("windows", "closed", LATER), ("approvals", "quorum", "")) == "Denied by: rejected."


def test_the_check_on_a_real_api_server_has_every_kind_that_is_rendered():
    sources = "".join(path.read_text() for path in (CHECKOUT / "plugins/module_utils/_delivery/score").glob("*.py"))
    golden = "".join(path.read_text() for path in score.GOLDEN.rglob("*.y*ml"))
    kinds = {*re.findall(r'(?:"kind":|KIND =) "(\w+)"', sources), *re.findall(r"^kind: (\w+)$", golden, re.MULTILINE)}
    kinds |= {each.kind for each in vars(mesh).values() if isinstance(each, Kind)}
    covered = runpy.run_path(str(CHECKOUT / "molecule/promotion/same_plan.py"))["every_kind"]("probe", 1)
    assert kinds == {each["kind"] for each in covered}


def test_an_approver_sees_the_description_the_removed_services_and_a_lifted_rejection():
    made = planned([], [])
    made = replace(made, changes=(replace(made.changes[0], description=OLD),), way_back={"version": "v2.0.0", "service": "", "removes": ["stock"]})
    lifted = {"service": "shop", "gate": "rejected", "outcome": "allow", "code": "lifted", "reason": "rejected by ada; lifted by bob"}
    said = " ".join(" ".join(report.planned(Saved(made, NOW, "deny", [lifted]), {})).split())
    for text in ("service spec sha256:111111111111", "removes stock; the data stays", "rejected yes rejected by ada; lifted by bob"):
        assert text in said
