# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ship a service that knows nothing of Slipway, and then its broken versions, on a real cluster.

    make strangers-test                       all steps
    make strangers-test ARGS="-k hangs"       a single step, on the cluster that a failure has left
    make strangers-test ARGS="-k removal"     remove that cluster

The project is in slipway-strangers in the folder for temporary files, with each command's output.
"""

from __future__ import annotations

import re
import shutil

import pytest
import yaml
from sample_apps.project import HERE, Project, configure
from support import go
from support.waiting import until

pytestmark = pytest.mark.in_order

FIRST = "v1.0.0"

project = Project("shop", "slipway-strangers")
types, approved = project.types, project.approved
OWN_RUNS = project.folder.parent / "own-runs"


def commit(behavior):
    """Commit the next version of the service, and return its name."""
    (project.service / "behavior").write_text(behavior)
    return project.commit(behavior, "version")


def add_own_role():
    """Call a role before and after Slipway's, as docs/start/project.md says."""
    note = {"ansible.builtin.shell": f"echo {{{{ slipway_environment }}}} {{{{ moment }}}} >>{OWN_RUNS}", "changed_when": False}
    tasks = project.folder / "roles/note/tasks/main.yml"
    tasks.parent.mkdir(parents=True)
    tasks.write_text(yaml.safe_dump([note]))
    before, after = ({"hosts": "localhost", "gather_facts": False, "roles": [{"role": "note", "moment": moment}]} for moment in ("before", "after"))
    for playbook in (project.folder / "site.yml", project.folder / "promote.yml"):
        playbook.write_text(yaml.safe_dump([before, *yaml.safe_load(playbook.read_text()), after]))


def own_runs():
    return OWN_RUNS.read_text().splitlines()


def serving(environment):
    """Return the version that users get, in each of several requests."""
    site = project.site(environment)
    answers = [site.get("/orders") for _ in range(6)]
    assert {status for status, _ in answers} == {200}, answers
    (version,) = {body.split()[1].decode() for _, body in answers}
    return version


def reported():
    """Return the details of all shipments. They have the plans about which nobody had to decide."""
    return "".join(path.read_text() for path in project.folder.glob(".slipway/local-prod/reports/*-ship.log"))


def stops_in_local(behavior, *causes):
    """Ship a fault after a good version. Return the version that local had before, and the fault's."""
    good, version = serving("local"), commit(behavior)
    said = types(f"./slipway local-prod ship {version}", ends=2)
    assert "Stopped at local:" in said, said
    assert [cause for cause in causes if cause not in said] == [], said
    assert (serving("local-stage"), serving("local-prod")) == (FIRST, FIRST)
    return good, version


def is_rolled_back(behavior, *causes):
    good, _ = stops_in_local(behavior, *causes, "was restored and is ready")
    until(lambda: serving("local") == good, 20, despite=(AssertionError, ValueError))


def test_first_version():
    project.create(HERE / "service")
    shutil.copy(go.program(HERE / "shop", "shop"), project.service / "shop")
    add_own_role()
    commit("good")
    assert "local is available at" in types("./slipway local deploy")
    assert own_runs() == ["local before", "local after"]
    project.add_prod()

    approved(FIRST)
    assert "not examined: readiness, observability" in reported(), "stage's plan names the checks that could not run"
    passed = dict.fromkeys(("answer", "uptime", "network", "secrets", "admission"), "PASS")
    assert project.verdicts("local") == passed | {"readiness": "UNKNOWN", "observability": "UNKNOWN"}

    types(f"./slipway local-prod ship {FIRST}")
    assert "it still answers" in reported(), "the soak ends with a request"
    assert serving("local-prod") == FIRST
    assert own_runs().count("local after") == 2, "deploy and ship have run site.yml"
    for environment in ("local-stage", "local-prod"):
        assert own_runs().count(f"{environment} after") == 2, "after add-prod and the promotion, but no try that waited"
    assert own_runs()[-2:] == ["local-prod before", "local-prod after"]
    assert "They are healthy." in types("./slipway local-prod status --strict")


def test_first_fault():
    is_rolled_back("errors", "answered before this release, but now", "answers 500", "the template is missing")


@pytest.mark.parametrize(
    ("behavior", "cause"),
    [
        ("hangs", "gives no answer: no response within 10 s"),
        ("loopback", "listens only on 127.0.0.1"),
        ("wrong-port", "listens on port 3000, not on 8000"),
    ],
)
def test_a_version_that_gives_no_answer_is_rolled_back(behavior, cause):
    is_rolled_back(behavior, cause)


@pytest.mark.parametrize(
    ("behavior", "causes"),
    [
        ("ends", ("it crashes", "20 s after its start", "the licence has expired")),
        ("worker-crashes", ("the process worker crashes", "the queue has no consumer group")),
    ],
)
def test_a_version_that_crashes_later_fails_its_verification(behavior, causes):
    good, version = stops_in_local(behavior, *causes)
    again = types(f"./slipway local-prod ship {version}", ends=2)
    assert "the last verification in local" in again, again
    assert serving("local-stage") == FIRST
    types("./slipway local rollback")
    until(lambda: serving("local") == good, 20, despite=(AssertionError, ValueError))


def test_a_variable_that_only_prod_lacks():
    plain = [{"name": "shop", "source": "services/shop"}]
    configure(project.inventory, slipway_services=[plain[0] | {"variables": {"CURRENCY": "EUR"}}])
    configure(project.prod / "host_vars/localhost.yml", slipway_services=plain)
    version = commit("needs-currency")
    approved(version)
    said = types(f"./slipway local-prod ship {version}", ends=2)
    assert "Stopped at local-prod:" in said, said
    assert "CURRENCY is not set" in said, said
    until(lambda: serving("local-prod") == FIRST, 20, despite=(AssertionError, ValueError))
    assert serving("local-stage") == version


def declare_the_removed_page(behavior):
    """Let the release fail, and write the line that it prints. Return the version with that line."""
    said = types("./slipway local deploy", ends=2)
    (line,) = set(re.findall(r"removed: \[.*\]", said))
    score = project.service / "score.yaml"
    score.write_text(score.read_text().replace("  slipway:\n", f"  slipway:\n    {line}\n"))
    return commit(behavior)


@pytest.mark.parametrize(("behavior", "status"), [("no-start-page", 404), ("login", 302), ("slow-start", 200)])
def test_a_good_version_passes(behavior, status):
    version = commit(behavior)
    if status == 404:
        version = declare_the_removed_page(behavior)
    said = types("./slipway local deploy")
    assert "local is available at" in said, said
    assert f"/  {status}  " in said, said
    said = types("./slipway local verify --no-rollout")
    assert f"answers {status}" in said, said
    assert "signed the verdicts" in said, said
    assert serving("local") == version


def test_removal():
    project.remove()
    assert not project.exists()
