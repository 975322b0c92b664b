# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The artifacts of a new project's workflow, on a stand-in for GitHub's API: images don't stay in its storage."""

from __future__ import annotations

import json
import os
import random
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import parse_qs, urlsplit

import pytest
from support.serving import Handler, serving
from support.tree import CHECKOUT, load_yaml

PROJECT = CHECKOUT / "examples/project"
JOBS = load_yaml(PROJECT / ".github/workflows/deliver.yml")["jobs"]
CLEANUP = JOBS["delete-artifacts"]
TOKEN = "planted"


def inputs_of(action: str) -> list[dict[str, Any]]:
    steps = [step for job in JOBS.values() for step in job["steps"]]
    return [step["with"] for step in steps if step.get("uses", "").startswith(f"actions/{action}@")]


IMAGES = [upload["name"] for upload in inputs_of("upload-artifact") if upload["path"].startswith("slipway-images")]


@dataclass
class GitHub:
    """``artifacts``: by ID. ``statuses``: the answer to the deletion of an ID, instead of deleting it."""

    url: str = ""
    artifacts: dict[int, dict[str, Any]] = field(default_factory=dict)
    statuses: dict[int, int] = field(default_factory=dict)

    def upload(self, name: str, run: int, expired: bool = False) -> int:
        number = max(self.artifacts, default=0) + 1
        self.artifacts[number] = {"id": number, "name": name, "expired": expired, "workflow_run": {"id": run}}
        return number

    def stored(self) -> set[tuple[str, int]]:
        return {(artifact["name"], artifact["workflow_run"]["id"]) for artifact in self.artifacts.values()}

    def end_merge(self, run: int, result_of_dev: str, token: str = TOKEN) -> subprocess.CompletedProcess[str]:
        step = CLEANUP["steps"][-1]
        expressions = {"${{ github.token }}": token, "${{ needs.dev.result }}": result_of_dev}
        environ = {name: expressions[value] for name, value in step["env"].items()}
        environ |= {"GITHUB_API_URL": self.url, "GITHUB_REPOSITORY": "acme/shop", "GITHUB_RUN_ID": str(run)}
        environ |= {"PATH": os.environ["PATH"]}
        argv = ["bash", "-e", "-c", step["run"]]
        return subprocess.run(argv, cwd=PROJECT, env=environ, capture_output=True, text=True, timeout=60, check=False)


class Api(Handler):
    """Follows https://docs.github.com/en/rest/actions/artifacts."""

    github: GitHub

    def do_GET(self) -> None:  # noqa: N802 - the name of http.server
        [name] = parse_qs(urlsplit(self.path).query)["name"]
        named = [artifact for artifact in self.github.artifacts.values() if artifact["name"] == name]
        self.send_response(self._refusal() or 200)
        self.end_headers()
        self.wfile.write(json.dumps({"artifacts": named}).encode())

    def do_DELETE(self) -> None:  # noqa: N802 - the name of http.server
        number = int(self.path.rpartition("/")[2])
        status = self._refusal() or self.github.statuses.get(number, 204)
        if status == 204:
            del self.github.artifacts[number]
        self.send_response(status)
        self.end_headers()

    def _refusal(self) -> int | None:
        if self.headers["Authorization"] != f"Bearer {TOKEN}":
            return 401
        return None if self.path.startswith("/repos/acme/shop/actions/artifacts") else 404


@pytest.fixture
def github() -> Iterator[GitHub]:
    made = GitHub()
    with serving(type("Api", (Api,), {"github": made})) as made.url:
        yield made


def test_only_the_images_of_the_last_merge_stay_and_only_if_it_failed(github: GitHub) -> None:
    chance = random.Random(7)
    others = {(name, 1) for name in ("plan", "scan", "waits-dev", "order", "built")}
    for name, run in others:
        github.upload(name, run)
    for run, result in enumerate(chance.sample(["success", "success", "failure", "cancelled", "skipped"], 5), 1):
        uploaded = IMAGES if result != "skipped" else IMAGES[: chance.randrange(2)]
        for name in uploaded:
            github.upload(name, run)
        done = github.end_merge(run, result)
        assert done.returncode == 0, done.stderr
        for_a_rerun = set() if result == "success" else {(name, run) for name in uploaded}
        assert github.stored() == others | for_a_rerun


def test_an_artifact_that_is_gone_or_expired_is_no_failure(github: GitHub) -> None:
    github.statuses = {github.upload(IMAGES[0], 1): 404, github.upload(IMAGES[1], 1, expired=True): 500}
    assert github.end_merge(2, "success").returncode == 0


@pytest.mark.slow
def test_a_refused_deletion_fails_after_the_others_and_the_next_merge_repeats_it(github: GitHub) -> None:
    refused, *_ = (github.upload(name, run) for name in IMAGES for run in (1, 2))
    github.statuses = {refused: 403}
    done = github.end_merge(2, "success")
    assert (done.returncode, list(github.artifacts)) == (1, [refused])
    assert "status 403" in done.stderr
    assert "actions: write" in done.stderr
    github.statuses = {}
    assert (github.end_merge(3, "success").returncode, github.artifacts) == (0, {})


def test_a_refused_list_is_not_an_empty_one(github: GitHub) -> None:
    done = github.end_merge(1, "success", token="wrong")
    assert (done.returncode, "401" in done.stderr) == (1, True)
    assert "wrong" not in done.stdout + done.stderr


def test_the_deletion_follows_each_merge_and_its_last_download() -> None:
    assert [download["name"] for download in inputs_of("download-artifact")] == IMAGES
    assert (CLEANUP["needs"], CLEANUP["if"]) == ("dev", f"always() && {JOBS['order']['if']}")


def test_only_the_job_that_deletes_may_write_and_it_has_no_role() -> None:
    writers = [name for name, job in JOBS.items() if job.get("permissions", {}).get("actions") == "write"]
    assert writers == ["delete-artifacts"]
    assert "id-token" not in CLEANUP["permissions"]


def test_each_artifact_expires_soon_but_the_plan_that_waits_for_approvals() -> None:
    lasting = [upload["name"] for upload in inputs_of("upload-artifact") if upload.get("retention-days", 90) > 14]
    assert lasting == ["plan"]
