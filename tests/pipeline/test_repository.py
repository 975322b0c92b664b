# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The workflows of this repository, as GitHub reads them."""

from __future__ import annotations

import re
import subprocess

from support.pipeline import actionlint
from support.tree import CHECKOUT, load_yaml

WORKFLOW = CHECKOUT / ".github/workflows/test.yml"
RELEASE = WORKFLOW.with_name("release.yml")
STEPS = [step for job in load_yaml(WORKFLOW)["jobs"].values() for step in job["steps"]]
RELEASE_STEPS = [step for job in load_yaml(RELEASE)["jobs"].values() for step in job.get("steps", ())]


def test_github_reads_the_workflow() -> None:
    command = [actionlint(), WORKFLOW, RELEASE]
    done = subprocess.run(command, cwd=CHECKOUT, capture_output=True, text=True, check=False)
    assert (done.returncode, done.stdout) == (0, "")


def test_it_runs_the_three_checks_by_targets_that_exist() -> None:
    commands = "\n".join(step.get("run", "") for step in STEPS)
    assert [check for check in ("make lint", "make unit", "molecule test") if check not in commands] == []
    targets = re.findall(r"^([a-z-]+):", (CHECKOUT / "Makefile").read_text(), re.MULTILINE)
    assert set(re.findall(r"\bmake (\S+)", commands)) <= set(targets)


def test_its_actions_have_the_pins_of_a_new_project() -> None:
    pipeline = (CHECKOUT / "examples/project/.github/workflows/deliver.yml").read_text()
    pinned = set(re.findall(r"uses: (\S+@[0-9a-f]{40})", pipeline))
    assert {step["uses"] for step in STEPS + RELEASE_STEPS if "uses" in step} <= pinned
