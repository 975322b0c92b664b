# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The script that pipelines call, in a new project: which playbooks it runs for a commit and its tags, when it waits, and how it reaches AWS."""

from __future__ import annotations

import json
import os
import random
import re
import threading
import time
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import ClassVar

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.steps import as_shell
from support.pipeline import Pipeline
from support.tree import CHECKOUT

DELIVER = "scripts/deliver"
IN_TURN = "-e slipway_lease_wait=86400"
RESUME = "-e resume=true -e promotion_policy=shop/inventories/prod/policy.yml"


def promotion(environment: str, version: str, candidate: str, requester: str = "ada", commit: str = "HEAD", more: str = IN_TURN) -> str:
    options = f"-e version={version} -e candidate={candidate} -e requester={requester} -e commit={commit} -e provision=true {more}"
    return f"ansible-playbook promote.yml -i {environment} -e slipway_state_dir=kept/{environment} {options}"


def playbooks(pipeline: Pipeline) -> list[str]:
    return [call.split()[1].removeprefix("slipway.platform.").removesuffix(".yml") for call in pipeline.calls("ansible-playbook")]


@pytest.fixture
def pipeline(tmp_path: Path) -> Pipeline:
    return Pipeline(tmp_path, environ={"GITLAB_USER_LOGIN": "ada"})


def test_the_script_has_the_steps_that_ship_takes() -> None:
    """With UPDATE_GOLDEN in the environment, the script gets them."""
    script = CHECKOUT / "examples/project" / DELIVER
    before, found, after = re.split(r"(?ms)(?<=follows, too\.\n\n)(.*?)(?=\n\n)", script.read_text())
    if os.environ.get("UPDATE_GOLDEN"):
        found = "\n".join(as_shell())
        script.write_text(before + found + after)
    assert found.splitlines() == list(as_shell()), "change _addons/ship/steps.py, and run this with UPDATE_GOLDEN=1"


def test_a_merge_is_built_released_scanned_and_verified_in_dev(pipeline: Pipeline) -> None:
    done = pipeline.run(DELIVER, "dev")
    assert (done.returncode, done.stderr) == (0, "")
    building = "-e tag=COMMIT -e requester=ada -e provision_if_needed=true"
    assert pipeline.calls("ansible-playbook") == [
        f"ansible-playbook site.yml -i dev -e slipway_state_dir=kept/dev {building} {IN_TURN}",
        "ansible-playbook slipway.platform.scan -i dev -e slipway_state_dir=kept/dev -e services_only=true",
        f"ansible-playbook slipway.platform.verify -i dev -e slipway_state_dir=kept/dev {IN_TURN}",
    ]


def test_packages_are_installed_once_for_each_change_of_the_requirements(pipeline: Pipeline) -> None:
    pipeline.run(DELIVER, "dev")
    installed = [call.split()[0] for call in pipeline.calls() if "ansible-playbook" not in call]
    assert installed == ["python3", "pip", "ansible-galaxy"]
    pipeline.run(DELIVER, "dev")
    assert len(pipeline.calls()) == 3
    with (pipeline.repository / "requirements.yml").open("a") as file:
        file.write("# changed\n")
    pipeline.run(DELIVER, "dev")
    assert len(pipeline.calls()) == 6


def test_a_failed_build_ends_the_job(pipeline: Pipeline) -> None:
    assert pipeline.run(DELIVER, "dev", ends=(2,)).returncode == 2
    assert len(pipeline.calls("ansible-playbook")) == 1


@pytest.mark.parametrize(("end", "after"), [(0, ["scan", "verify"]), (2, [])], ids=["done", "rolled back"])
def test_dev_is_verified_when_its_rollout_has_ended(pipeline: Pipeline, end: int, after: list[str]) -> None:
    assert pipeline.run(DELIVER, "dev", ends=(75, 75, end)).returncode == end
    assert playbooks(pipeline) == ["site", "rollout", "rollout", *after]


def test_a_failed_scan_fails_the_job_after_the_verification(pipeline: Pipeline) -> None:
    assert pipeline.run(DELIVER, "dev", ends=(0, 2, 0)).returncode == 2
    assert playbooks(pipeline) == ["site", "scan", "verify"]


@pytest.mark.parametrize("end", [0, 2])
def test_the_daily_scan_is_strict_and_leaves_its_report(pipeline: Pipeline, end: int) -> None:
    (pipeline.folder / "meanwhile").write_text('cd "$SLIPWAY_HOME/prod" && mkdir -p reports && echo found >reports/scan.sarif')
    assert pipeline.run(DELIVER, "prod", "scan", ends=(end,)).returncode == end
    assert pipeline.calls("ansible-playbook") == ["ansible-playbook slipway.platform.scan -i prod -e slipway_state_dir=kept/prod -e strict=true"]
    assert (pipeline.repository / "scan.sarif").read_text() == "found\n"


def test_a_release_candidate_is_promoted_to_stage_and_scanned_there(pipeline: Pipeline) -> None:
    scan = "ansible-playbook slipway.platform.scan -i stage -e slipway_state_dir=kept/stage -e services_only=true"
    assert pipeline.run(DELIVER, "stage", "v1.4.0-rc.1").returncode == 0
    assert pipeline.calls("ansible-playbook") == [promotion("stage", "v1.4.0-rc.1", "COMMIT"), scan]


@pytest.mark.parametrize(("version", "status"), [("main", 1), ("HEAD", 0), ("v0.2.0", 0)])
def test_only_a_promotion_needs_a_chosen_version_of_slipway(pipeline: Pipeline, version: str, status: int) -> None:
    template = (CHECKOUT / "examples/project/requirements.yml").read_text()
    (pipeline.repository / "requirements.yml").write_text(template.replace("version: main", f"version: {version}"))
    done = pipeline.run(DELIVER, "stage", "v1.4.0-rc.1")
    assert (done.returncode, "pin it with" in done.stderr) == (status, bool(status))
    assert pipeline.run(DELIVER, "prod", "rollback").returncode == 0


def test_a_tag_of_another_commit_is_refused(pipeline: Pipeline) -> None:
    pipeline.git("tag", "v1.4.0-rc.1")
    pipeline.commit("second")
    assert pipeline.run(DELIVER, "stage", "v1.4.0-rc.1").returncode == 1
    assert pipeline.calls("ansible-playbook") == []


def test_a_version_is_the_newest_candidate_of_its_commit(pipeline: Pipeline) -> None:
    pipeline.git("tag", "v1.4.0-rc.11")
    pipeline.commit("second")
    for tag in ("v1.4.0-rc.2", "v1.4.0-rc.10", "v1.5.0-rc.12", "v1.4.0"):
        pipeline.git("tag", tag)
    assert pipeline.run(DELIVER, "prod", "v1.4.0").returncode == 0
    assert pipeline.calls("ansible-playbook") == [promotion("prod", "v1.4.0", "v1.4.0-rc.10")]


@pytest.mark.parametrize(("environ", "status"), [({}, 75), ({"GITHUB_ACTIONS": "true"}, 0)], ids=["GitLab", "GitHub"])
def test_a_promotion_that_waits_ends_its_job(pipeline: Pipeline, environ: dict[str, str], status: int) -> None:
    pipeline.environ |= environ
    done = pipeline.run(DELIVER, "stage", "v1.4.0-rc.1", ends=(75,))
    assert done.returncode == status
    assert "v1.4.0-rc.1 waits" in done.stdout + done.stderr
    assert (playbooks(pipeline), pipeline.calls("sleep")) == (["promote"], [])


@pytest.mark.parametrize(
    ("version", "code", "ends", "status", "steps"),
    [
        ("v1.4.0", "not_tried", (75, 0, 0), 0, ["promote", "drill", "promote"]),
        ("v1.4.0", "not_tried", (75, 0, 75), 75, ["promote", "drill", "promote"]),
        ("v1.4.0", "not_tried", (75, 2), 2, ["promote", "drill"]),
        ("v1.4.0", "no_consent", (75,), 75, ["promote"]),
        ("v1.3.0", "not_tried", (75,), 75, ["promote"]),
    ],
)
def test_a_version_is_tried_on_a_copy_when_its_gate_asks(
    pipeline: Pipeline,
    version: str,
    code: str,
    ends: tuple[int, ...],
    status: int,
    steps: list[str],
) -> None:
    plan = json.dumps({"changes": [{"version": version}], "verdicts": [{"code": "quorum"}, {"code": code}]})
    (pipeline.folder / "meanwhile").write_text(f"echo '{plan}' >\"$SLIPWAY_HOME/prod/plan.json\"")
    pipeline.git("tag", "v1.4.0-rc.1")
    assert pipeline.run(DELIVER, "prod", "v1.4.0", ends=ends).returncode == status
    assert playbooks(pipeline) == steps
    assert all("-e version=v1.4.0" in call for call in pipeline.calls("ansible-playbook"))


def test_a_refused_promotion_leaves_its_plan(pipeline: Pipeline) -> None:
    (pipeline.folder / "meanwhile").write_text('echo "the plan" >"$SLIPWAY_HOME/stage/plan.json"')
    assert pipeline.run(DELIVER, "stage", "v1.4.0-rc.1", ends=(2,)).returncode == 2
    assert (pipeline.repository / "plan.json").read_text() == "the plan\n"


@pytest.mark.parametrize(("given", "revision"), [("", "previous"), ("3", "3")])
def test_a_rollback_takes_the_lease_over(pipeline: Pipeline, given: str, revision: str) -> None:
    assert pipeline.run(DELIVER, "prod", "rollback", given).returncode == 0
    [call] = pipeline.calls("ansible-playbook")
    assert call.endswith(f"rollback -i prod -e slipway_state_dir=kept/prod -e revision={revision} -e take_over=true -e requester=ada")


@pytest.mark.parametrize(("environment", "end"), [("prod", 0), ("prod", 2), ("dev", 0)])
def test_a_drill_ends_its_job_with_its_own_status(pipeline: Pipeline, environment: str, end: int) -> None:
    assert pipeline.run(DELIVER, environment, "drill", ends=(end,)).returncode == end
    assert pipeline.calls("ansible-playbook") == [f"ansible-playbook slipway.platform.drill -i {environment} -e slipway_state_dir=kept/{environment}"]


# --- The schedule


def waits(pipeline: Pipeline, version: str, **other: str) -> dict[str, str]:
    """Tag a commit as one whose promotion waits, and go on with main."""
    pipeline.git("tag", "--annotate", "--message", "{{ 40 + 2 }} $(id)", version)
    entry = {"version": version, "candidate": f"{version}-rc.1", "requester": "bob", "commit": pipeline.head} | other
    pipeline.commit("later")
    return entry


def schedule(pipeline: Pipeline, *entries: dict[str, str], ends: tuple[int, ...] = ()) -> tuple[int, str]:
    (pipeline.folder / "waiting.json").write_text(json.dumps(entries))
    done = pipeline.run(DELIVER, "prod", "schedule", ends=ends)
    return done.returncode, done.stderr


def test_the_schedule_begins_nothing(pipeline: Pipeline) -> None:
    pipeline.git("tag", "v1.4.0-rc.1")
    pipeline.git("tag", "v1.4.0")
    assert pipeline.run(DELIVER, "dev", "schedule").returncode == 0
    assert playbooks(pipeline) == ["sleep", "waiting", "rollout", "certificates"]
    assert schedule(pipeline, waits(pipeline, "v1.5.0", commit="")) == (0, "")  # somebody's own command
    assert playbooks(pipeline) == ["sleep", "waiting", "rollout", "certificates"]


def test_the_schedule_resumes_each_promotion_at_its_commit_for_its_requester(pipeline: Pipeline) -> None:
    first, second = waits(pipeline, "v1.3.1"), waits(pipeline, "v1.4.0", requester="renovate[bot]")
    (pipeline.folder / "meanwhile").write_text('git rev-parse HEAD >>"$HOME/commits"')
    assert schedule(pipeline, first, second, ends=(75, 0, 75, 0, 75)) == (0, "")
    assert pipeline.calls("promote") == [promotion("prod", **each, more=RESUME) for each in (first, second)]
    assert (pipeline.folder / "commits").read_text().split() == [pipeline.head, pipeline.head, first["commit"], second["commit"], pipeline.head, pipeline.head]
    assert len(pipeline.git("worktree", "list").splitlines()) == 1


@pytest.mark.slow
@pytest.mark.parametrize("failing", range(5))
def test_a_failed_step_fails_the_schedule_after_the_others(pipeline: Pipeline, failing: int) -> None:
    assert schedule(pipeline, waits(pipeline, "v1.4.0"), ends=(0,) * failing + (2,))[0] == 1
    assert playbooks(pipeline)[-2:] == ["rollout", "certificates"]


def test_a_promotion_whose_tag_is_gone_is_not_resumed(pipeline: Pipeline) -> None:
    gone, moved = waits(pipeline, "v1.4.0"), waits(pipeline, "v1.5.0")
    pipeline.git("tag", "--delete", "v1.4.0")
    pipeline.git("tag", "--force", "v1.5.0")
    status, said = schedule(pipeline, gone, moved)
    assert (status, said.count("is not resumed"), pipeline.calls("promote")) == (0, 2, [])


# --- Jobs with few rights


def test_a_merge_is_built_between_two_jobs_that_build_nothing(pipeline: Pipeline) -> None:
    for task, words in (("order", "build .* image_order_dir"), ("build", "build_order .* path")):
        assert pipeline.run(DELIVER, "dev", task).returncode == 0
        [call] = pipeline.calls("ansible-playbook")
        assert re.search(f"platform.{words}=slipway-images", call)
    assert pipeline.run(DELIVER, "dev", "release").returncode == 0
    assert playbooks(pipeline) == ["site", "scan", "verify"]
    assert pipeline.calls("site")[0].endswith(" -e image_built_dir=slipway-images")
    assert pipeline.git("status", "--porcelain") == ""


@pytest.mark.parametrize("token", ["ID_TOKEN", "VAULT_ID_TOKEN", "ACTIONS_ID_TOKEN_REQUEST_URL"])
def test_no_build_step_runs_beside_a_token(pipeline: Pipeline, token: str) -> None:
    done = pipeline.run("env", f"{token}=planted", DELIVER, "dev", "build")
    assert (done.returncode, playbooks(pipeline), "could read this job's token" in done.stderr) == (1, [], True)


def test_a_tag_is_promoted_at_its_commit_by_the_policy_of_the_branch(pipeline: Pipeline) -> None:
    pipeline.git("tag", "v1.4.0-rc.1")
    entry = waits(pipeline, "v1.4.0", requester="ada")
    (pipeline.folder / "meanwhile").write_text('git rev-parse HEAD >"$SLIPWAY_HOME/prod/plan.json"')
    assert pipeline.run(DELIVER, "prod", "tag", "v1.4.0", ends=(75,)).returncode == 75
    more = f"{IN_TURN} -e promotion_policy=shop/inventories/prod/policy.yml"
    assert pipeline.calls("ansible-playbook") == [promotion("prod", **entry, more=more)]
    assert (pipeline.repository / "plan.json").read_text().strip() == entry["commit"]


def test_a_commit_that_never_was_the_head_of_the_branch_does_not_run(pipeline: Pipeline) -> None:
    pipeline.git("switch", "--create", "feature")
    pipeline.commit("not reviewed")
    pipeline.git("tag", "v1.4.0-rc.1")
    entry = waits(pipeline, "v1.4.0")
    pipeline.git("switch", "main")
    pipeline.git("merge", "--no-ff", "--no-edit", "feature")
    for name, said in (("v1.4.0", "not on a commit of this"), ("v9.9.9", "no tag v9.9.9"), ("{{1}}", "of the form")):
        done = pipeline.run(DELIVER, "prod", "tag", name)
        assert (done.returncode, pipeline.calls(), said in done.stderr) == (1, [], True)
    assert (schedule(pipeline, entry)[0], pipeline.calls("promote")) == (1, [])


# --- Names are data

CODE = (
    "{{40+2}}",
    "{%raw%}",
    "$(id)",
    "`id`",
    ";id",
    "&id",
    "|id",
    "'",
    '"',
    " rollback=true",
    "\nv1.4.0",
    "\n",
    "\x1b[2J",
    "\\x7b",
    "*",
    "/../x",
    "=",
    "\u0663",
    "%41",
)


def hostile(good: str, seed: int) -> list[str]:
    """A good name with each piece of code at its end, and somewhere in it."""
    chance = random.Random(f"{good} {seed}")
    return [f"{good[:at]}{code}{good[at:]}" for code in CODE for at in (len(good), chance.randrange(len(good)))]


@pytest.mark.slow
def test_only_tags_of_the_documented_form_are_candidates(pipeline: Pipeline) -> None:
    names = [*hostile("v1.4.0-rc.9", 1), "v1.4.0-rc.09", "v1.4.0-rc.9.1", "v1.4.0-rc.x"]
    assert sum(pipeline.run("git", "tag", "--", name).returncode == 0 for name in names) > len(names) / 2
    assert pipeline.run(DELIVER, "prod", "v1.4.0").returncode == 1
    pipeline.git("tag", "v1.4.0-rc.1")
    pipeline.git("branch", "v1.4.0-rc.99")
    pipeline.git("switch", "--create", "{{40+2}}$(id)")
    assert pipeline.run(DELIVER, "prod", "v1.4.0").returncode == 0
    assert pipeline.calls("ansible-playbook") == [promotion("prod", "v1.4.0", "v1.4.0-rc.1")]


@pytest.mark.slow
def test_names_of_another_form_reach_no_program(pipeline: Pipeline) -> None:
    pipeline.git("tag", "v1.4.0-rc.1")
    for command in (
        *((DELIVER, "stage", name) for name in hostile("v1.4.0-rc.1", 2)),
        *((DELIVER, "prod", name) for name in hostile("v1.4.0", 2)),
        *((DELIVER, "prod", "rollback", name) for name in hostile("12", 2)),
        *((DELIVER, name, "schedule") for name in hostile("prod", 2)),
        *(("env", f"GITLAB_USER_LOGIN={name}", DELIVER, "dev") for name in hostile("ada", 2)),
    ):
        done = pipeline.run(*command)
        assert (done.returncode, (pipeline.folder / "calls").read_text()) == (1, ""), command
        assert done.stderr.removesuffix("\n").isprintable(), command


@pytest.mark.slow
def test_waiting_promotions_of_another_form_are_not_resumed(pipeline: Pipeline) -> None:
    good = waits(pipeline, "v1.4.0")
    bad = [good | {key: name} for key, value in good.items() for name in hostile(value, 3)] + [good | {"requester": ""}]
    status, said = schedule(pipeline, *bad, good)
    assert (status, said.count("no pipeline began")) == (1, len(bad))
    assert said.replace("\n", "").isprintable()
    assert pipeline.calls("promote") == [promotion("prod", **good, more=RESUME)]


@pytest.mark.parametrize(
    ("arguments", "sentence"),
    [
        ((), "name the environment"),
        (("prd", "v1.4.0"), "there is no environment 'prd'; there are: dev local prod stage"),
        (("stage",), "name the release candidate in this form"),
        (("dev", "v1.4.0"), "takes no version"),
        (("prod",), "name the version in this form"),
        (("prod", "v1.4.0"), "tag it v1.4.0-rc.1 first"),
    ],
)
def test_mistakes_are_told_before_anything_is_installed(pipeline: Pipeline, arguments: tuple[str, ...], sentence: str) -> None:
    done = pipeline.run(DELIVER, *arguments)
    assert done.returncode == 1
    assert sentence in done.stderr
    assert pipeline.calls() == []
    assert not (pipeline.folder / "kept").exists()


# --- AWS accepts the pipeline's token

ROLE = "arn:aws:iam::111122223333:role/slipway-deliver-dev"


class GitHub(BaseHTTPRequestHandler):
    """The endpoint that gives a job its tokens. It refuses the second request."""

    seen: ClassVar[list[tuple[str, str | None]]] = []

    def do_GET(self) -> None:
        self.seen.append((self.path, self.headers["Authorization"]))
        self.send_response(403 if "wrong" in self.headers["Authorization"] or len(self.seen) == 2 else 200)
        self.end_headers()
        self.wfile.write(json.dumps({"value": f"token-{len(self.seen)}"}).encode())

    def log_message(self, *_: object) -> None:
        pass


@pytest.fixture
def github() -> Iterator[str]:
    GitHub.seen.clear()
    with HTTPServer(("127.0.0.1", 0), GitHub) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}/token?api-version=2.0"
        server.shutdown()


def test_gitlabs_token_signs_in_to_the_account_of_the_inventory(tmp_path: Path) -> None:
    pipeline = Pipeline(tmp_path, "111122223333", {"ID_TOKEN": "planted"})
    (tmp_path / "meanwhile").write_text('dirname "$AWS_WEB_IDENTITY_TOKEN_FILE" | xargs stat --format="%a %n" >"$HOME/seen"')
    assert pipeline.run(DELIVER, "dev").returncode == 0
    assert [call.partition(": ")[0] for call in pipeline.calls("ansible-playbook")] == [f"planted for {ROLE}"] * 3
    mode, folder = (tmp_path / "seen").read_text().split()
    assert (mode, Path(folder).exists()) == ("700", False)


def test_githubs_token_is_renewed_while_a_playbook_runs(tmp_path: Path, github: str) -> None:
    pipeline = Pipeline(tmp_path, "111122223333", {"ACTIONS_ID_TOKEN_REQUEST_URL": github, "ACTIONS_ID_TOKEN_REQUEST_TOKEN": "planted"})
    watch = 'until token=$(<"$AWS_WEB_IDENTITY_TOKEN_FILE"); echo "$token" >>"$HOME/seen"; [ "$token" != token-1 ]; do /bin/sleep 0.02; done'
    (tmp_path / "meanwhile").write_text(watch)
    assert pipeline.run(DELIVER, "prod", "rollback").returncode == 0
    assert int((tmp_path / "seen").read_text().splitlines()[-1].removeprefix("token-")) > 2, "a refusal neither empties the file nor ends the renewal"
    assert set(GitHub.seen) == {("/token?api-version=2.0&audience=sts.amazonaws.com", "Bearer planted")}


def test_without_a_token_nothing_is_deployed(tmp_path: Path, github: str) -> None:
    pipeline = Pipeline(tmp_path, "111122223333", {"ACTIONS_ID_TOKEN_REQUEST_URL": github, "ACTIONS_ID_TOKEN_REQUEST_TOKEN": "wrong"})
    done = pipeline.run(DELIVER, "stage", "v1.4.0-rc.1")
    assert done.returncode not in (0, 75)
    assert "403" in done.stderr
    assert pipeline.calls("ansible-playbook") == []
    assert "wrong" not in done.stdout + done.stderr


def test_the_pipeline_names_the_roles(tmp_path: Path) -> None:
    pipeline = Pipeline(tmp_path, "111122223333", {"ID_TOKEN": "planted", "SLIPWAY_ROLES": "shop"})
    assert pipeline.run(DELIVER, "stage", "drill").returncode == 0
    assert pipeline.calls("ansible-playbook")[0].startswith("planted for arn:aws:iam::111122223333:role/shop-stage: ")


# --- GitHub's schedule starts only the jobs that have work


def test_a_job_leaves_a_mark_unless_nothing_is_left(pipeline: Pipeline) -> None:
    pipeline.environ |= {"GITHUB_ACTIONS": "true", "RUNNER_TEMP": str(pipeline.folder)}
    for task, ends in (("v1.4.0-rc.1", (75,)), ("v1.4.0-rc.1", (0,)), ("schedule", (0, 0, 75)), ("schedule", (2,))):
        pipeline.run(DELIVER, "stage", task, ends=ends)
        assert (pipeline.folder / "waits").exists() == any(ends), (task, ends)
    pipeline.run(DELIVER, "stage", "schedule")
    assert not (pipeline.folder / "waits").exists()


def test_environments_are_due_if_they_exist_and_may_have_work(pipeline: Pipeline, monkeypatch, github: str) -> None:
    hours = {"dev": [], "stage": [4], "prod": [30, 2]}

    def artifacts(self: GitHub) -> None:
        ages = hours.get(self.path.partition("name=waits-")[2].partition("&")[0])
        made = [time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 3600 * age)) for age in ages or ()]
        self.send_response(500 if ages is None else 200)
        self.end_headers()
        self.wfile.write(json.dumps({"artifacts": [{"created_at": each} for each in made]}).encode())

    def due(*which: str) -> list[str]:
        return json.loads(pipeline.run("scripts/due", *which).stdout)

    monkeypatch.setattr(GitHub, "do_GET", artifacts)
    pipeline.environ |= {"GITHUB_API_URL": github.rpartition("/")[0], "GITHUB_REPOSITORY": "a/b", "GITHUB_TOKEN": "t"}
    assert due() == due("all") == []
    for name in ("nonprod.yml", "prod/group_vars/all.yml"):
        file = pipeline.repository / "inventories" / name
        file.write_text(re.sub(r"(?m)^aws_account_id: .*", 'aws_account_id: "123456789012"', file.read_text()))
    assert (due(), due("all")) == (["prod"], ["dev", "stage", "prod"])
    del hours["stage"]
    (pipeline.repository / "inventories/dev/group_vars/own.yml").write_text("slipway_sleep: {awake: {days: [mon]}}\n")
    assert due() == ["dev", "stage", "prod"]
