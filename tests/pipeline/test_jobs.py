# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pipelines of a new project, as GitLab and GitHub read them. Programs that record their calls take the place of Ansible."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest
import yaml
from support.gitlab import GitLab, Refused
from support.pipeline import Pipeline, actionlint, gitlab_ci_local


@pytest.fixture
def pipeline(tmp_path: Path) -> Pipeline:
    return Pipeline(tmp_path)


def push(pipeline: Pipeline, *options: str, tag: str = "", source: str = "push", ends: tuple[int, ...] = ()) -> subprocess.CompletedProcess[str]:
    """Run the jobs that GitLab starts for the main branch, or those that the job ``tag`` starts there."""
    given = ["--variable", f"CI_PIPELINE_SOURCE={source}"]
    if tag:
        pipeline.git("tag", "--force", tag)
        given = GitLab(pipeline.repository).push_tag(tag).options()
    return pipeline.run(gitlab_ci_local(), "--concurrency=1", *given, *options, ends=ends)


def listed_jobs(done: subprocess.CompletedProcess[str]) -> list[str]:
    """Read the names from the output of --list-csv."""
    return [line.split(";")[0] for line in done.stdout.splitlines() if ";" in line][1:]


def environments(pipeline: Pipeline) -> list[str]:
    return [" ".join(call.split()[1:4]).removeprefix("slipway.platform.") for call in pipeline.calls("ansible-playbook")]


def test_github_reads_the_workflow(pipeline: Pipeline) -> None:
    done = pipeline.run(actionlint(), "-ignore", 'unexpected key "queue"')  # newer than this release of actionlint
    assert (done.returncode, done.stdout) == (0, "")


def test_a_merge_goes_to_dev(pipeline: Pipeline) -> None:
    assert push(pipeline).returncode == 0
    assert environments(pipeline) == [f"{name} -i dev" for name in ("build", "build_order", "site", "scan", "verify")]


@pytest.mark.parametrize(("end", "shown"), [(75, "WARN 75"), (2, "FAIL 2")], ids=["waits", "denied"])
def test_a_release_candidate_goes_to_stage(pipeline: Pipeline, end: int, shown: str) -> None:
    done = push(pipeline, tag="v1.4.0-rc.1", ends=(end,))
    assert shown in done.stdout + done.stderr
    assert environments(pipeline) == ["promote -i stage"]


def test_a_version_goes_to_prod_once_somebody_starts_the_job(pipeline: Pipeline) -> None:
    pipeline.git("tag", "v1.4.0-rc.1")
    push(pipeline, tag="v1.4.0")
    assert environments(pipeline) == []
    assert push(pipeline, "--manual", "prod", tag="v1.4.0").returncode == 0
    assert environments(pipeline) == ["promote -i prod"]


def test_other_tags_deploy_nothing(pipeline: Pipeline) -> None:
    for tag in ("v1.4", "v1.4.0-beta.1", "wip"):
        with pytest.raises(Refused, match="empty"):
            push(pipeline, tag=tag)
        push(pipeline, "--manual", "prod", "--variable", f"VERSION={tag}", source="pipeline")
        assert environments(pipeline) == []


def test_the_job_of_a_tag_starts_the_pipeline_of_the_main_branch(pipeline: Pipeline) -> None:
    pipeline.git("tag", "v1.4.0-rc.1")
    gitlab = GitLab(pipeline.repository)
    of_tag = gitlab.create("v1.4.0-rc.1")
    with gitlab.running(of_tag, "tag") as of_job:
        api = [f"--variable={name}={value}" for name, value in of_job.items()]
        assert pipeline.run(gitlab_ci_local(), *of_tag.options(), *api).returncode == 0
    [_, started] = gitlab.pipelines
    assert (started.ref, list(started.jobs), environments(pipeline)) == ("main", ["stage"], [])


@pytest.mark.parametrize(
    ("source", "variables"),
    [
        ("push", {}),
        ("web", {}),
        ("schedule", {}),
        ("schedule", {"TASK": "drill"}),
        ("pipeline", {"VERSION": "v1.4.0-rc.1"}),
        ("pipeline", {"VERSION": "v1.4.0"}),
    ],
)
def test_the_stand_in_selects_the_same_jobs(pipeline: Pipeline, source: str, variables: dict[str, str]) -> None:
    created = GitLab(pipeline.repository).create(source=source, variables=variables)
    listed = listed_jobs(pipeline.run(gitlab_ci_local(), *created.options(), "--list-csv"))
    assert {name.partition(":")[0] for name in listed} == set(created.jobs)


def test_a_schedule_looks_after_every_environment_and_builds_nothing(pipeline: Pipeline) -> None:
    assert push(pipeline, source="schedule").returncode == 0
    assert set(environments(pipeline)) == {f"{name} -i {each}" for name in ("sleep", "waiting", "rollout", "certificates") for each in ("dev", "stage", "prod")}


@pytest.mark.parametrize("source", ["push", "schedule", "pipeline", "web"])
def test_the_pipeline_of_a_tag_has_no_other_job(pipeline: Pipeline, source: str) -> None:
    of_tag = ("--variable", "CI_COMMIT_TAG=v1.4.0-rc.1", "--unset-variable", "CI_COMMIT_BRANCH")
    listed = push(pipeline, *of_tag, "--variable", "VERSION=v1.4.0-rc.1", "--list-csv", source=source)
    assert listed_jobs(listed) == ([] if source == "schedule" else ["tag"])


def test_the_daily_schedule_drills_and_scans(pipeline: Pipeline) -> None:
    assert push(pipeline, "--variable", "TASK=drill", source="schedule").returncode == 0
    assert sorted(environments(pipeline)) == ["drill -i prod", "scan -i dev", "scan -i prod", "scan -i stage"]


def test_each_schedule_of_github_starts_its_own_jobs(pipeline: Pipeline) -> None:
    workflow = yaml.safe_load((pipeline.repository / ".github/workflows/deliver.yml").read_text())
    _, nightly = (each["cron"] for each in workflow[True]["schedule"])  # YAML reads the key `on` as true
    assert all(workflow["jobs"][name]["if"].endswith(f"github.event.schedule == '{nightly}'") for name in ("drill", "scan"))
    assert f"github.event.schedule == '{nightly}' && 'all'" in workflow["jobs"]["due"]["steps"][-1]["env"]["WHICH"]


def test_a_rollback_waits_until_somebody_starts_it(pipeline: Pipeline) -> None:
    push(pipeline, source="web")
    assert environments(pipeline) == []
    assert push(pipeline, "rollback: [prod]", source="web").returncode == 0
    assert environments(pipeline) == ["rollback -i prod"]
