# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pipeline of a new project on a stand-in for GitLab: a tag gets its promotion, and a merge cancels nothing."""

from __future__ import annotations

import os
import random
import shutil
from pathlib import Path

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.jobs import JOBS
from support.gitlab import MAINTAINER, PROJECT_ID, GitLab, Refused, Role, User
from support.pipeline import Pipeline
from support.serving import Handler, serving, silent_port
from support.tree import load_yaml

CANDIDATE = "v1.4.0-rc.1"
DEVELOPER = User("bob", Role.DEVELOPER)


@pytest.fixture
def project(tmp_path: Path) -> Pipeline:
    made = Pipeline(tmp_path)
    made.git("tag", CANDIDATE)
    return made


@pytest.fixture
def gitlab(project: Pipeline) -> GitLab:
    return GitLab(project.repository)


def replace_in_pipeline(project: Pipeline, **keys: object) -> None:
    file = project.repository / ".gitlab-ci.yml"
    file.write_text(yaml.safe_dump(load_yaml(file) | keys))
    project.git("commit", "--quiet", "--all", "--message", "change the pipeline")
    project.git("tag", "--force", CANDIDATE)


@pytest.mark.parametrize("seed", [0, *(pytest.param(seed, marks=pytest.mark.slow) for seed in (1, 2, 3))])
def test_each_merge_and_each_tag_keeps_its_jobs_while_no_runner_is_free(
    project: Pipeline,
    gitlab: GitLab,
    seed: int,
) -> None:
    chance = random.Random(seed)
    for number, event in enumerate([*chance.sample(["merge", "stage", "prod"] * 2, 6), "merge"]):
        if event == "merge":
            project.commit(f"merge {number}")
            assert list(gitlab.create().jobs) == ["order", "build", "dev"]
            continue
        tag = f"v{chance.randrange(200)}.{number}.0" + (f"-rc.{chance.randrange(20)}" if event == "stage" else "")
        author = User(f"author-{number}", Role.MAINTAINER)
        project.git("tag", tag)
        started = gitlab.push_tag(tag, author)
        assert (list(started.jobs), started.variables["VERSION"]) == ([event], tag)
        assert (started.ref, started.source, started.user) == ("main", JOBS[event].source, author)
    assert [pipeline for pipeline in gitlab.pipelines if pipeline.cancelled] == []


def test_the_pipeline_of_a_tag_has_no_job_with_a_token(gitlab: GitLab) -> None:
    jobs = gitlab.create(CANDIDATE).jobs
    assert list(jobs) == ["tag"]
    assert "id_tokens" not in jobs["tag"]


@pytest.mark.parametrize(
    ("may_use_variables", "author", "reason"),
    [
        (Role.NO_ONE, MAINTAINER, "Insufficient permissions to set pipeline variables"),
        (Role.DEVELOPER, DEVELOPER, "permission to run a pipeline on 'main'"),
    ],
    ids=["a new namespace", "may not merge"],
)
def test_a_refused_tag_fails_with_the_reason_and_the_remedy(
    gitlab: GitLab,
    may_use_variables: Role,
    author: User,
    reason: str,
) -> None:
    gitlab.may_use_variables = may_use_variables
    of_tag = gitlab.create(CANDIDATE, user=author)
    done = gitlab.run(of_tag, "tag")
    assert (done.returncode, gitlab.pipelines) == (1, [of_tag])
    assert reason in done.stderr
    assert "pipelines.md#set-up-gitlab" in done.stderr
    gitlab.may_merge = gitlab.may_use_variables = author.role
    assert gitlab.run(of_tag, "tag").returncode == 0
    assert list(gitlab.pipelines[-1].jobs) == ["stage"]


@pytest.mark.slow
def test_only_a_created_pipeline_lets_the_job_pass(gitlab: GitLab) -> None:
    class LoginPage(Handler):
        def body(self) -> bytes:
            self.rfile.read(int(self.headers["Content-Length"]))
            return b"Sign in"

    of_tag = gitlab.create(CANDIDATE)
    with serving(LoginPage) as proxy, silent_port() as port:
        for url, said in ((proxy, "status 200: Sign in"), (f"http://127.0.0.1:{port}", "did not answer")):
            done = gitlab.run(of_tag, "tag", CI_API_V4_URL=url)
            assert (done.returncode, said in done.stderr) == (1, True), done.stderr


@pytest.mark.slow
def test_the_token_reaches_no_argument_and_no_log(gitlab: GitLab, tmp_path: Path) -> None:
    spy = tmp_path / "spy/curl"
    spy.parent.mkdir()
    spy.write_text(f'#!/bin/sh\necho "curl $*" >&2\nexec {shutil.which("curl")} "$@"\n')
    spy.chmod(0o755)
    environ = {"PATH": f"{spy.parent}:{os.environ['PATH']}", "CI_SERVER_TLS_CA_FILE": str(spy)}
    done = gitlab.run(gitlab.create(CANDIDATE), "tag", **environ)
    assert done.returncode == 0
    assert f"--cacert {spy}" in done.stderr
    assert "glcbt-" not in done.stdout + done.stderr


# --- The stand-in refuses what GitLab refuses


@pytest.mark.parametrize("trigger", ["acme/shop", {"project": "$CI_PROJECT_PATH", "branch": "$CI_DEFAULT_BRANCH"}])
def test_no_job_triggers_its_own_project(project: Pipeline, gitlab: GitLab, trigger: object) -> None:
    replace_in_pipeline(project, tag={"rules": [{"if": "$CI_COMMIT_TAG =~ /^v/"}], "trigger": trigger})
    with pytest.raises(Refused, match="invalid_bridge_trigger"):
        gitlab.push_tag(CANDIDATE)


@pytest.mark.slow
def test_by_default_a_merge_cancels_the_pipelines_that_have_not_begun(project: Pipeline, gitlab: GitLab) -> None:
    replace_in_pipeline(project, workflow={})
    begun, waiting, promotion = gitlab.create(), gitlab.create(), gitlab.push_tag(CANDIDATE)
    with gitlab.running(begun, "order"):
        project.commit("next")
        gitlab.create()
    assert (begun.cancelled, waiting.cancelled, promotion.cancelled) == (set(), {"order", "build", "dev"}, {"stage"})


@pytest.mark.slow
def test_the_api_refuses_wrong_tokens_and_refs_and_an_empty_pipeline(project: Pipeline, gitlab: GitLab) -> None:
    project.git("branch", "twice")
    project.git("tag", "twice")
    with gitlab.running(gitlab.create(CANDIDATE), "tag") as of_job:
        form = {"token": of_job["CI_JOB_TOKEN"], "ref": "main", "variables[VERSION]": CANDIDATE}
        for mistake, reason in (
            ({"token": "other"}, "Not Found"),
            ({"ref": ""}, "ref is missing"),
            ({"ref": "trunk"}, "Reference not found"),
            ({"ref": "twice"}, "ambiguous"),
            ({"variables[VERSION]": "wip"}, "empty"),
        ):
            with pytest.raises(Refused, match=reason):
                gitlab.trigger(PROJECT_ID, form | mistake)
    with pytest.raises(Refused, match="not running"):
        gitlab.trigger(PROJECT_ID, form)
