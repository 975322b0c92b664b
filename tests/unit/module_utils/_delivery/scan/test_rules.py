# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules of a scan that need no scanner: which images run, where a package is named, and how findings are told."""

import random

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.scan import model, report, running, source_lines
from ansible_collections.slipway.platform.plugins.module_utils._delivery.scan.model import Finding, Image

A, B = "sha256:" + "a" * 64, "sha256:" + "b" * 64


def pod(image, running_id="", key="containers", phase="Running"):
    statuses = key.replace("ontainers", "ontainerStatuses")
    metadata = {"namespace": "shop", "name": "web-77-x", "labels": {"pod-template-hash": "77"}, "ownerReferences": [{"kind": "ReplicaSet", "name": "web-77"}]}
    return "Pod", {
        "metadata": metadata,
        "spec": {key: [{"name": "c", "image": image}]},
        "status": {"phase": phase, statuses: [{"name": "c", "imageID": running_id}]},
    }


def workload(kind, image):
    spec = {"template": {"spec": {"containers": [{"name": "c", "image": image}]}}}
    return kind, {"metadata": {"namespace": "shop", "name": "web"}, "spec": {"jobTemplate": {"spec": spec}} if kind == "CronJob" else spec}


@pytest.mark.parametrize(
    ("objects", "read"),
    [
        ([pod(f"r.test/web@{A}", f"r.test/web@{B}")], [f"r.test/web@{A}"]),
        ([pod("r.test/web:1", f"docker-pullable://mirror.test/web@{A}"), workload("Deployment", "r.test/web:1")], [f"r.test/web@{A}"]),
        ([pod("r.test/web:1", f"r.test/web@{A}"), pod("r.test/web:1", f"r.test/web@{B}")], [f"r.test/web@{A}", f"r.test/web@{B}"]),
        ([pod("r.test/web:1", A), workload("Deployment", "r.test/web:1")], ["None"]),
        ([pod("nginx:1", key="initContainers"), pod("r.test/debug:1", key="ephemeralContainers")], ["docker.io/library/nginx:1", "r.test/debug:1"]),
        ([workload("CronJob", f"r.test/job@{A}"), workload("Deployment", f"r.test/asleep@{B}")], [f"r.test/asleep@{B}", f"r.test/job@{A}"]),
        ([pod("r.test/web:1", phase="Succeeded")], []),
        ([pod("No Image")], ["None"]),
    ],
    ids=["digest", "tag", "moved tag", "only in nodes", "other containers", "no pod", "ended", "no name"],
)
def test_each_image_is_read_where_it_runs_from_or_has_a_problem(objects, read):
    found = running.targets(objects)
    assert sorted(str(each.reference) for each in found) == read
    assert all((each.reference is None) == bool(each.problem) for each in found)
    assert {user for each in found for user in each.used_by} <= {"shop/Deployment/web", "shop/CronJob/web"}


FORMATS = {
    "requirements": "{0}=={1} \\\n    --hash=sha256:1\n    # via {0}",
    "toml": '[[package]]\nname = "{0}"\nversion = "{1}"\n',
    "npm": '    "node_modules/{0}": {{\n      "version": "{1}",\n      "resolved": "https://r.test/{0}/-/{0}-{1}.tgz"\n    }},',
    "go": "\t{0} v{1}",
    "gem": "    {0} ({1})",
}


@pytest.mark.parametrize("form", FORMATS.values(), ids=FORMATS)
def test_the_line_of_a_lock_file_has_the_package_in_its_version(form):
    chance = random.Random(38)
    for _ in range(20):
        names = chance.sample(["pad", "left-pad", "pad.js", "pad2", "ad", "@types/pad"], 6)
        versions = {name: chance.choice(["1.2", "1.2.3", "11.2", "1.22"]) for name in names}
        lines = "\n".join(form.format(*pair) for pair in versions.items()).split("\n")
        for at, (name, version) in enumerate(versions.items()):
            assert (source_lines.pinned(lines, name, version) - 1) // (form.count("\n") + 1) == at
            assert not any(source_lines.pinned(lines, name, other) for other in set(versions.values()) - {version})


@pytest.mark.parametrize(("package", "stage", "line"), [("curl", "", 5), ("gcc", "", 3), ("gcc", "build", 2), ("libc6", "", 3), ("python3", "", 3)])
def test_a_package_of_the_system_comes_from_its_instruction_or_the_base(package, stage, line):
    text = "FROM big AS build\nRUN apt-get install gcc\nFROM --platform=x small AS base\nRUN apt-get install \\\n curl\nFROM base\nCMD python3"
    assert source_lines.in_containerfile(text.split("\n"), package, stage) == line


def generated(chance, count):
    severities, chances = ["low", "high", "critical", "unknown"], [None, 0.01, 0.5]
    return [
        Finding(f"CVE-{at}", chance.choice(severities), "p", chance.choice(["", "2"]), "1", exploited=chance.random() < 0.1, epss=chance.choice(chances))
        for at in range(count)
    ]


def test_the_table_has_exploited_findings_first_then_likely_ones_and_counts_the_rest():
    chance = random.Random(38)
    for count in (1, 30, 200):
        findings = {each.id: each for each in generated(chance, count)}
        told = report.lines([Image("r.test/web:1", (), True, A, model.VULNERABLE, findings=tuple(findings.values()))])
        shown = [findings[line.split()[0]] for line in told if line.startswith("CVE-")]
        order = [(each.exploited, each.epss or 0) for each in shown]
        assert order == sorted(order, reverse=True)
        assert {each for each in findings.values() if each.mendable} <= set(shown)
        assert len(shown) == count or f"{count - len(shown)} less urgent findings are only in the reports" in told


def test_the_order_of_records_changes_no_result():
    chance = random.Random(38)
    records = [each for _ in range(5) for each in generated(chance, 10)]
    assert model.merged(records) == model.merged(chance.sample(records, len(records)))
    assert {each.id for each in model.merged(records) if each.exploited} == {each.id for each in records if each.exploited}


def test_sarif_has_a_result_for_an_unknown_image_and_no_markup_from_names():
    finding = Finding("CVE-1", "high", "[a](https://r.test)", "2", "1", file="my shop/go.mod", line=7)
    images = [Image("r.test/web:1", (), True, A, model.VULNERABLE, findings=(finding,)), Image("r.test/etcd:3", (), False, reason="in the nodes")]
    [run] = report.sarif(images, "1")["runs"]
    found, unknown = run["results"]
    assert [rule["id"] for rule in run["tool"]["driver"]["rules"]] == [found["ruleId"], unknown["ruleId"]] == ["CVE-1", "unknown"]
    assert found["locations"] == [{"physicalLocation": {"artifactLocation": {"uri": "my%20shop/go.mod"}, "region": {"startLine": 7}}}]
    assert found["message"]["text"].startswith(r"\[a\](")
