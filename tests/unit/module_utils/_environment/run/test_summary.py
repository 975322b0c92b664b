# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import json
import time
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._environment.run.summary import (
    Answer,
    Service,
    Stage,
    Summary,
    first_url,
    lines,
    services_of,
    stages_of,
    write,
)
from support import stored
from support.playbooks import HERE, ansible_playbook

DIGEST = "sha256:" + "a" * 64
SUMMARY = Summary(
    environment="local",
    url="https://hello.localhost:8443/",
    ca_file="/state/tls/ca.crt",
    kubeconfig="/state/kubeconfig",
    namespace="hello",
    services=(Service("hello", "https://hello.localhost:8443/", f"localhost:5001/hello@{DIGEST}", DIGEST),),
    versions={"Kubernetes": "v1.35.4"},
    stages=(Stage("build", 1.5), Stage("deploy", 2.0)),
    notes=("network policies are not enforced",),
    next_steps=("make verify",),
)


def test_a_stage_ends_where_the_next_begins() -> None:
    marks = [{"name": "build", "started": 100.0}, {"name": "deploy", "started": 101.26}]
    assert stages_of(marks, finished=103.0) == (Stage("build", 1.3), Stage("deploy", 1.7))


@pytest.mark.slow
def test_the_time_before_the_first_stage_counts(tmp_path: Path) -> None:
    options = {"environment": "local", "path": str(tmp_path / "summary.json")}
    options |= {"kubeconfig": "kubeconfig", "namespace": "shop", "services": {}}
    options |= {"stages": [{"name": "build", "started": "{{ now().timestamp() }}"}]}
    tasks = [{"wait_for": {"timeout": 2}}, {"slipway.platform.summary": options}]
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}]))
    started = time.monotonic()
    done = ansible_playbook(*HERE, tmp_path / "play.yml")
    assert done.returncode == 0, done.stdout
    [stage] = json.loads((tmp_path / "summary.json").read_text())["stages"]
    assert 2 < stage["seconds"] < time.monotonic() - started


def test_no_marks_are_no_stages() -> None:
    assert stages_of([], finished=1.0) == ()


def test_the_lines_name_what_a_person_needs_next() -> None:
    text = "\n".join(lines(SUMMARY))
    for expected in (
        SUMMARY.url,
        DIGEST,
        SUMMARY.ca_file,
        SUMMARY.kubeconfig,
        "Kubernetes v1.35.4",
        "took                   3.5 s",
        "not enforced",
        "try: make verify",
    ):
        assert expected in text


def test_check_mode_does_not_claim_that_anything_runs() -> None:
    text = "\n".join(lines(SUMMARY, check_mode=True))
    assert text.strip() == "nothing was changed: a run without --check would create or update local; its address is https://hello.localhost:8443/"


def test_the_document_is_what_was_given_and_nothing_else_is_left(tmp_path: Path) -> None:
    write(SUMMARY, tmp_path / "summary.json")
    document = json.loads((tmp_path / "summary.json").read_text())
    assert [path.name for path in tmp_path.iterdir()] == ["summary.json"]
    assert document["services"][0]["digest"] == DIGEST
    assert document["stages"] == [{"name": "build", "seconds": 1.5}, {"name": "deploy", "seconds": 2.0}]
    assert {"url", "ca_file", "kubeconfig", "namespace"} <= document.keys()


def test_services_without_an_address_come_last() -> None:
    released = {"worker": {"url": None, "image": f"r/worker@{DIGEST}"}, "hello": {"url": "https://hello.localhost/", "image": f"r/hello@{DIGEST}"}}
    services = services_of(released)
    assert [service.name for service in services] == ["hello", "worker"]
    assert services[0].digest == DIGEST
    assert first_url(services) == "https://hello.localhost/"
    assert first_url(services[1:]) == ""


@pytest.mark.parametrize(
    ("statuses", "said"),
    [
        ({}, "is available at https://news/"),
        ({"todos": 200}, "is available at https://todos/"),
        ({"todos": 404}, "is available at https://todos/"),
        ({"news": 400, "todos": 302}, "is available at https://todos/"),
        ({"news": 404, "todos": 200}, "is available at https://todos/"),
        ({"news": 400, "todos": 401}, "is available at https://todos/"),
        ({"news": 200, "todos": 200}, "is available at https://news/"),
        ({"news": 400}, "is released, but https://news/ answers 400"),
    ],
)
def test_the_headline_chooses_by_the_answers(statuses: dict[str, int], said: str) -> None:
    services = tuple(Service(name, f"https://{name}/", "image", "") for name in ("news", "todos"))
    answers = tuple(Answer(name, f"https://{name}/", status, "good", "") for name, status in statuses.items())
    assert lines(replace(SUMMARY, services=services, answers=answers))[1] == f"local {said}"


def test_programs_find_what_they_found_in_version_1(tmp_path: Path) -> None:
    service = Service("hello", "https://hello.example.com/", "x.io/hello@sha256:1", "sha256:1")
    versions, stages = {"kubernetes": "v1.35.0"}, (Stage("build", 1.5),)
    write(Summary("local", service.url, "tls/ca.crt", "kubeconfig", "hello", (service,), versions, stages, ("a note",), ("make verify",)), tmp_path / "s.json")
    assert json.loads((tmp_path / "s.json").read_text()) == {**stored.read("summary-1.json"), "format": 1}


def test_the_answers_of_an_earlier_result_open() -> None:
    answers = tuple(Answer(**answer) for answer in stored.read("summary-answers-1.json"))
    assert [(answer.cut_off, answer.fails) for answer in answers] == [(False, False), (True, True), (False, True)]
    assert lines(replace(SUMMARY, answers=answers))[1] == "local is released, but not available: blog fails"
