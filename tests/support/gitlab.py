# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A stand-in for GitLab's server: it creates, refuses and cancels the pipelines of one repository.

gitlab-ci-local runs jobs, but knows none of this. Each rule names its file in https://github.com/gitlabhq/gitlabhq.
"""

from __future__ import annotations

import json
import os
import re
import secrets
import subprocess
import tempfile
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from email import message_from_bytes
from enum import IntEnum
from pathlib import Path
from typing import Any

from support.serving import Handler, serving
from support.tree import parse_yaml

PROJECT_ID, PROJECT_PATH, DEFAULT_BRANCH = "7", "acme/shop", "main"
_NO_JOBS = ("stages", "variables", "workflow", "default")
_COMPARISON = re.compile(r'\$(\w+) (?:(==|!=) (?:"([^"]*)"|\$(\w+))|=~ /(.*)/)')


class Role(IntEnum):
    DEVELOPER = 30
    MAINTAINER = 40
    OWNER = 50
    NO_ONE = 99


@dataclass(frozen=True)
class User:
    login: str
    role: Role


MAINTAINER = User("ada", Role.MAINTAINER)


class Refused(Exception):
    """``status``: that of the API's answer."""

    def __init__(self, message: str, status: int = 400) -> None:
        super().__init__(message)
        self.status = status


@dataclass
class PipelineRun:
    """``variables``: GitLab's own and the given ones. ``jobs``: those that the rules select, with all they extend."""

    ref: str
    commit: str
    user: User
    variables: dict[str, str]
    jobs: dict[str, dict[str, Any]]
    on_new_commit: str
    begun: set[str] = field(default_factory=set)
    cancelled: set[str] = field(default_factory=set)

    @property
    def source(self) -> str:
        return self.variables["CI_PIPELINE_SOURCE"]

    def options(self) -> list[str]:
        """Return the options with which gitlab-ci-local runs this pipeline."""
        unset = [] if "CI_COMMIT_BRANCH" in self.variables else ["--unset-variable=CI_COMMIT_BRANCH"]
        return [*(f"--variable={name}={value}" for name, value in self.variables.items()), *unset]


@dataclass
class GitLab:
    """The settings are those of the manual. A new namespace on GitLab.com has ``may_use_variables=Role.NO_ONE``."""

    repository: Path
    may_merge: Role = Role.MAINTAINER
    may_use_variables: Role = Role.MAINTAINER
    pipelines: list[PipelineRun] = field(default_factory=list)
    _job_tokens: dict[str, PipelineRun] = field(default_factory=dict)
    _ended_tokens: set[str] = field(default_factory=set)

    def create(
        self,
        ref: str = DEFAULT_BRANCH,
        source: str = "push",
        user: User = MAINTAINER,
        variables: Mapping[str, str] | None = None,
    ) -> PipelineRun:
        """Follows the steps in lib/gitlab/ci/pipeline/chain/. Raises ``Refused``."""
        # build/associations.rb. The trigger API always adds a variable, so its callers always need this right.
        if variables and user.role < self.may_use_variables:
            raise Refused("Insufficient permissions to set pipeline variables")
        is_tag = self._is_tag(ref)
        # validate/abilities.rb
        if ref == DEFAULT_BRANCH and user.role < self.may_merge:
            raise Refused(f"You do not have sufficient permission to run a pipeline on '{ref}'")
        known = {
            "CI_PIPELINE_SOURCE": source,
            "CI_COMMIT_TAG" if is_tag else "CI_COMMIT_BRANCH": ref,
            "CI_DEFAULT_BRANCH": DEFAULT_BRANCH,
            "CI_PROJECT_ID": PROJECT_ID,
            "CI_PROJECT_PATH": PROJECT_PATH,
            "GITLAB_USER_LOGIN": user.login,
            **(variables or {}),
        }
        config = parse_yaml(self._git("show", f"{ref}:.gitlab-ci.yml"))
        jobs = _selected_jobs(config, known)
        # populate.rb
        if not jobs:
            raise Refused("The resulting pipeline would have been empty")
        commit = self._git("rev-parse", f"{ref}^{{commit}}").strip()
        pipeline = PipelineRun(ref, commit, user, known, jobs, _on_new_commit(config))
        self._cancel_redundant(pipeline)
        self.pipelines.append(pipeline)
        return pipeline

    def push_tag(self, tag: str, user: User = MAINTAINER) -> PipelineRun:
        """Run the pipeline of a tag that the repository has, and return the one pipeline that it starts."""
        of_tag = self.create(tag, user=user)
        known = len(self.pipelines)
        for name in of_tag.jobs:
            done = self.run(of_tag, name)
            assert done.returncode == 0, done.stderr
        [started] = self.pipelines[known:]
        return started

    def run(self, pipeline: PipelineRun, name: str, **environ: str) -> subprocess.CompletedProcess[str]:
        """Run a job that needs no artifacts, in a clone of its own. Raises ``Refused``."""
        job = pipeline.jobs[name]
        if "trigger" in job:
            raise _refusal_of_trigger(job["trigger"], pipeline.variables)
        with tempfile.TemporaryDirectory() as clone, self.running(pipeline, name) as of_job:
            self._git("clone", "--quiet", "--branch", pipeline.ref, ".", clone)
            whole = {"PATH": os.environ["PATH"], **pipeline.variables, **of_job, **environ}
            argv = ["bash", "-e", "-c", job["script"]]
            return subprocess.run(argv, cwd=clone, env=whole, capture_output=True, text=True, timeout=60, check=False)

    @contextmanager
    def running(self, pipeline: PipelineRun, name: str) -> Iterator[dict[str, str]]:
        """Serve the API while a job runs. Gives the variables with which the job reaches it."""
        assert name not in pipeline.cancelled, f"a newer commit has cancelled the job {name}"
        pipeline.begun.add(name)
        token = f"glcbt-{secrets.token_hex(8)}"
        self._job_tokens[token] = pipeline
        with serving(type("Api", (_Api,), {"gitlab": self})) as url:
            yield {"CI_API_V4_URL": f"{url}/api/v4", "CI_JOB_TOKEN": token}
        self._ended_tokens.add(token)

    def trigger(self, project: str, form: Mapping[str, str]) -> PipelineRun:
        """Follows lib/api/ci/triggers.rb and app/services/ci/pipeline_trigger_service.rb. Raises ``Refused``.

        The service lets a job start a pipeline of its own project.
        """
        for name in ("ref", "token"):
            if not form.get(name):
                raise Refused(f"{name} is missing")
        if project != PROJECT_ID or form["token"] not in self._job_tokens:
            raise Refused("404 Not Found", 404)
        # app/finders/ci/auth_job_finder.rb
        if form["token"] in self._ended_tokens:
            raise Refused("Job is not running", 401)
        public = {name: value for name, value in form.items() if name != "token"}
        variables = {"TRIGGER_PAYLOAD": json.dumps(public)}
        for name, value in public.items():
            if variable := re.fullmatch(r"variables\[(\w+)]", name):
                variables[variable[1]] = value
        return self.create(form["ref"], "pipeline", self._job_tokens[form["token"]].user, variables)

    def _is_tag(self, ref: str) -> bool:
        """Follows lib/gitlab/ci/pipeline/chain/validate/repository.rb."""
        refs = self._git("for-each-ref", "--format=%(refname)").split()
        is_tag, is_branch = f"refs/tags/{ref}" in refs, f"refs/heads/{ref}" in refs
        if is_tag == is_branch:
            raise Refused("Ref is ambiguous" if is_tag else "Reference not found")
        return is_tag

    def _cancel_redundant(self, newest: PipelineRun) -> None:
        """Follows app/services/ci/pipeline_creation/cancel_redundant_pipelines_service.rb.

        The setting of the older pipeline counts, whatever its source.
        """
        for older in self.pipelines:
            if older.ref != newest.ref or older.commit == newest.commit:
                continue
            interruptible = {name for name, job in older.jobs.items() if job.get("interruptible")}
            if older.on_new_commit == "interruptible":
                older.cancelled |= interruptible
            elif older.on_new_commit == "conservative" and older.begun <= interruptible:
                older.cancelled |= set(older.jobs)

    def _git(self, *arguments: str) -> str:
        done = subprocess.run(["git", *arguments], cwd=self.repository, capture_output=True, text=True, check=True)
        return done.stdout


class _Api(Handler):
    gitlab: GitLab

    def do_POST(self) -> None:  # noqa: N802 - the name of http.server
        route = re.fullmatch(r"/api/v4/projects/([^/]+)/trigger/pipeline", self.path)
        try:
            self.gitlab.trigger(route[1] if route else "", self._form())
        except Refused as refusal:
            self._answer(refusal.status, {"message": str(refusal)})
        else:
            self._answer(201, {"id": len(self.gitlab.pipelines)})

    def _form(self) -> dict[str, str]:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        message = message_from_bytes(f"Content-Type: {self.headers['Content-Type']}\r\n\r\n".encode() + body)
        fields = message.get_payload()
        return {part.get_param("name", header="Content-Disposition"): part.get_payload() for part in fields}

    def _answer(self, status: int, document: Mapping[str, Any]) -> None:
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(document).encode())


def _refusal_of_trigger(trigger: str | Mapping[str, str], variables: Mapping[str, str]) -> Refused:
    """Follows ensure_preconditions! in app/services/ci/create_downstream_pipeline_service.rb.

    This GitLab has one project, so no ``trigger:project`` can pass. Child pipelines are not imitated.
    """
    written = trigger if isinstance(trigger, str) else trigger["project"]
    project = re.sub(r"\$\{?(\w+)}?", lambda variable: variables.get(variable[1], ""), written)
    return Refused("invalid_bridge_trigger" if project == PROJECT_PATH else "downstream_bridge_project_not_found")


def _on_new_commit(config: Mapping[str, Any]) -> str:
    """Follows lib/gitlab/ci/config/entry/auto_cancel.rb."""
    mode = config.get("workflow", {}).get("auto_cancel", {}).get("on_new_commit", "conservative")
    if mode not in ("conservative", "interruptible", "none"):
        raise Refused("on_new_commit must be one of: conservative, interruptible, none")
    return mode


def _selected_jobs(config: Mapping[str, Any], variables: Mapping[str, str]) -> dict[str, dict[str, Any]]:
    jobs = {name: _extended(config, name) for name in config if not name.startswith(".") and name not in _NO_JOBS}
    return {name: job for name, job in jobs.items() if any(_holds(rule["if"], variables) for rule in job["rules"])}


def _extended(config: Mapping[str, Any], name: str) -> dict[str, Any]:
    parents = config[name].get("extends", [])
    inherited: dict[str, Any] = {}
    for parent in [parents] if isinstance(parents, str) else parents:
        inherited |= _extended(config, parent)
    return inherited | config[name]


def _holds(condition: str, variables: Mapping[str, str]) -> bool:
    """Reads only the conditions that our pipeline has. tests/pipeline compares the result with gitlab-ci-local's."""
    return all(_compare(comparison, variables) for comparison in condition.split(" && "))


def _compare(comparison: str, variables: Mapping[str, str]) -> bool:
    parts = _COMPARISON.fullmatch(comparison)
    assert parts, f"the stand-in can't read {comparison}"
    name, operator, text, other_name, pattern = parts.groups()
    if pattern:
        return re.search(pattern, variables.get(name, "")) is not None
    other = variables.get(other_name) if other_name else text
    return (variables.get(name) == other) == (operator == "==")
