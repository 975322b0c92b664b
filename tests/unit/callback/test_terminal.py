# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The output of runs with the callback terminal. A copy of the collection has a playbook that does a bit of everything."""

from __future__ import annotations

import json
import os
import pty
import re
import shutil
import subprocess
import sys
from contextlib import suppress
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.verbs import AS_VERB, HANDOVER
from support.playbooks import HERE, ansible_playbook
from support.tree import CHECKOUT

ACTION = """
from dataclasses import make_dataclass
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotReady
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Failing, CheckModeMessage, Passing
from ansible_collections.slipway.platform.plugins.plugin_utils._action import CoreAction

def work(params, check_mode, progress):
    if params["plans"] == "judged":
        progress("PASS uptime")
        progress(Failing("FAIL jobs"))
    if params["plans"]:
        progress(CheckModeMessage("a run saves the data") if params["plans"] == "marked" else "a log says that it would retry")
        return make_dataclass("Result", ["changed"])(False)
    for step in range(50):
        progress(Passing(f"step {step}"))
    progress("a line that stays")
    if params["broken"]:
        raise NotReady("shop crashes\\n  last log lines:\\n    KeyError: 1\\n  next:  read the log", log=["KeyError: 1"], next_step="read the log")
    objects = [{"kind": "Deployment", "name": "old", "action": "deleted"}, {"kind": "Service", "name": "shop", "action": "created"}]
    values = {"changed": True, "objects": objects, "warnings": ["mind the gap"], "diff": {"before": "a\\n", "after": "b\\n"}}
    return make_dataclass("Result", values)(**values)

class ActionModule(CoreAction):
    argument_spec = {"broken": {"type": "bool"}, "plans": {"type": "str"}}
    work = staticmethod(work)
"""
OURS = """
- name: Deploy the shop
  hosts: all
  gather_facts: false
  tasks:
    - {name: Look around, ansible.builtin.assert: {that: true}}
    - {name: Try, slipway.platform.release: {broken: false}, check_mode: true, when: trial is defined}
    - {name: Release, tags: release, slipway.platform.release: {broken: "{{ broken | default(false) }}"}}
    - name: Show the address
      ansible.builtin.debug: {msg: ["curl 'a: b'", "\\e[2J"]}
      vars: {__slipway_heading: The address}
    - {name: Ask, ansible.builtin.pause: {prompt: Type the name}, when: ask is defined}
    - {name: Keep a secret, ansible.builtin.command: "sh -c 'echo hunter$((1+1)); exit 1'", no_log: true, when: secret is defined}
    - {name: Show a variable, ansible.builtin.debug: {var: use}, when: use is defined}
    - {name: Use a setting, ansible.builtin.debug: {msg: "{{ setting }}"}, when: use is defined}
"""
CHECKED = """
- name: Check the shop
  hosts: all
  gather_facts: false
  tasks:
    - {name: Plan, tags: marked, slipway.platform.release: {plans: marked}}
    - {name: Quote a log, tags: quoted, slipway.platform.release: {plans: quoted}}
    - {name: Tell, tags: told, ansible.builtin.debug: {msg: a run renews it}, vars: {__slipway_check_mode_message: true}}
    - {name: Drop it, tags: drop, ansible.builtin.debug: {}, changed_when: true, vars: {__slipway_deletes: true}}
    - {name: Judge, tags: [never, judged], slipway.platform.release: {plans: judged}}
    - {name: Conclude, tags: [never, judged], ansible.builtin.fail: {msg: see the verdicts above}}
"""
CLONE = """
- name: Clone the shop
  hosts: all
  gather_facts: false
  tasks:
    - {name: Refuse, ansible.builtin.fail: {msg: "run `backup.yml` in the source, or add -e from=stage"}}
"""
THEIRS = """
- ansible.builtin.import_playbook: slipway.platform.site
- name: My own play
  hosts: all
  gather_facts: false
  tasks:
    - {name: My own task, ansible.builtin.debug: {var: inventory_hostname}}
"""


@pytest.fixture(scope="module")
def project(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("terminal")
    collection = folder / "ansible_collections/slipway/platform"
    shutil.copytree(CHECKOUT / "plugins/callback", collection / "plugins/callback")
    for plugins in (CHECKOUT / "plugins").iterdir():
        if plugins.name not in ("action", "callback"):
            (collection / "plugins" / plugins.name).symlink_to(plugins)
    texts = {"plugins/action/release.py": ACTION, "playbooks/site.yml": OURS, "playbooks/checked.yml": CHECKED}
    texts["playbooks/clone.yml"] = CLONE
    for name, text in texts.items():
        (collection / name).parent.mkdir(exist_ok=True)
        (collection / name).write_text(text)
    (folder / "play.yml").write_text(THEIRS)
    (folder / "vars.yml").write_text('setting: "{{ nothing }}"\n')
    return folder


def settings(project: Path) -> dict[str, str]:
    return {"SLIPWAY_OUTPUT": "short", "ANSIBLE_COLLECTIONS_PATH": str(project)}


def run(project: Path, *options: str, status: int = 0, **extra: Any) -> str:
    ended = ansible_playbook(*HERE, project / "play.yml", *options, extra=extra, environ=settings(project))
    assert ended.returncode == status, ended.stdout
    return re.sub(r"(?m)^    [0-9ms]+  .*\n", "", ended.stdout)  # a slow machine adds lines of progress


def test_our_plays_are_short_and_those_of_the_user_are_as_usual(project: Path) -> None:
    ours, _, theirs = run(project).partition("PLAY [My own play]")
    assert list(filter(None, ours.splitlines())) == [
        "Deploy the shop",
        "    a line that stays",
        "[WARNING]: mind the gap",
        "  deleted old (Deployment) · added shop (Service)",
        "  The address:",
        "    curl 'a: b'",
        "    \\x1b[2J",
    ]
    assert re.search(r"TASK \[My own task\].*inventory_hostname: localhost.*PLAY RECAP.*ok=4 +changed=1 ", theirs, re.DOTALL)


@pytest.mark.parametrize(("environ", "recap"), [({}, False), ({"SLIPWAY_OUTPUT": "ansible"}, True)])
def test_a_verb_ends_with_its_result_instead_of_the_recap(project: Path, environ: dict[str, str], recap: bool) -> None:
    shown = ansible_playbook(*HERE, "slipway.platform.site", environ=settings(project) | {"_SLIPWAY_VERB": "last"} | environ).stdout
    assert ("PLAY RECAP" in shown, "Show the address" in shown, shown.endswith("\nDone, with 2 changes.\n")) == (recap, recap, not recap)


def test_verbose_is_the_usual_output(project: Path) -> None:
    shown = run(project, "-v")
    assert "TASK [Look around]" in shown
    assert shown.count("    step ") == 50


def test_a_failure_gives_cause_log_and_next_step_once(project: Path) -> None:
    shown = run(project, status=2, broken=True)
    assert "Failed: Release\n[ERROR]: shop crashes\n  last log lines:\n    KeyError: 1\n  next:  read the log\n\nPLAY RECAP" in shown
    assert [shown.count(text) for text in ("shop crashes", "KeyError", "next")] == [1, 1, 1]


def test_a_clone_names_its_own_options_but_no_verb_for_its_source(project: Path) -> None:
    shown = ansible_playbook("-i", "local", "slipway.platform.clone", environ=settings(project)).stdout
    assert "run `backup.yml` in the source, or add --from stage" in shown


def test_ship_gets_the_failing_lines_of_earlier_tasks(project: Path, tmp_path: Path) -> None:
    handover = tmp_path / "handover.json"
    environ = settings(project) | {AS_VERB: "last", HANDOVER: str(handover)}
    ansible_playbook(*HERE, "slipway.platform.checked", "--tags", "judged", environ=environ)
    assert json.loads(handover.read_text())["failure"] == ["FAIL jobs", "see the verdicts above"]


def test_an_error_in_a_file_of_the_user_has_its_place(project: Path) -> None:
    shown = run(project, "-e", f"@{project}/vars.yml", status=2, use=True)
    assert shown.count("'nothing' is undefined") == 1
    assert f"{project}/vars.yml:1" in shown
    assert "use: true" in shown


def test_hidden_output_stays_hidden(project: Path) -> None:
    shown = run(project, status=2, secret=True)
    assert "Keep a secret" in shown
    assert "hunter2" not in shown


@pytest.mark.parametrize(("skipped", "said"), [("none", "would have deleted old"), ("release", "would change nothing")])
def test_a_check_says_what_the_run_would_do(project: Path, skipped: str, said: str) -> None:
    options = ("slipway.platform.site", "--check", "--skip-tags", skipped)
    ended = ansible_playbook(*HERE, *options, environ=settings(project))
    assert (said in ended.stdout, ended.stdout.count("would")) == (True, 1)


@pytest.mark.parametrize(("tag", "is_idle"), [("marked", False), ("told", False), ("quoted", True)])
def test_marks_and_not_words_tell_that_a_check_found_work(project: Path, tag: str, is_idle: bool) -> None:
    ended = ansible_playbook(*HERE, "slipway.platform.checked", "--check", "--tags", tag, environ=settings(project))
    assert (ended.returncode, "would change nothing" in ended.stdout) == (0, is_idle)


def test_a_plan_counts_our_marked_tasks_and_the_removals_of_a_user_as_deletions(project: Path) -> None:
    task = "{name: Remove the cache, ansible.builtin.debug: {}, changed_when: true, tags: drop}"
    plays = f"- import_playbook: slipway.platform.checked\n- {{hosts: all, gather_facts: false, tasks: [{task}]}}\n"
    (project / "drop.yml").write_text(plays)
    options = ("--check", "--diff", "--tags", "drop")
    ended = ansible_playbook(*HERE, project / "drop.yml", *options, environ=settings(project))
    assert ended.stdout.startswith("Plan: 0 to add, 0 to change, 2 to DELETE")


@pytest.mark.parametrize("broken", [False, True])
def test_the_plan_comes_before_its_details(project: Path, broken: bool) -> None:
    shown = run(project, "--check", "--diff", status=2 * broken, broken=broken)
    assert shown.startswith(
        "The plan is incomplete" if broken else "Plan: 1 to add, 0 to change, 1 to DELETE. Nothing was changed.\n  DELETE  old (Deployment)\n"
    )
    assert all(text in shown for text in (["shop crashes"] if broken else ["-a\n+b\n", "mind the gap", "My own task"]))


@pytest.mark.slow
def test_a_terminal_gets_progress_in_one_line_and_prompts_at_once(project: Path) -> None:
    ours, theirs = pty.openpty()
    argv = ["setsid", "--ctty", Path(sys.prefix) / "bin/ansible-playbook", *HERE, project / "play.yml", "--check", "--diff", "-e", "ask=true"]
    environ = {"PATH": os.environ["PATH"], "HOME": str(project), "LANG": "C.UTF-8", "TERM": "xterm", **settings(project)}
    shown = b""
    with subprocess.Popen(["timeout", "120", *argv], cwd=CHECKOUT, env=environ, stdin=theirs, stdout=theirs, stderr=theirs) as started:
        os.close(theirs)
        with suppress(OSError):  # the run has closed the terminal
            while True:
                shown += os.read(ours, 4096)
                while b"Type the name" in shown and started.poll() is None:  # Ansible discards what is typed too early
                    os.write(ours, b"\r")
                    with suppress(subprocess.TimeoutExpired):
                        started.wait(0.2)
    os.close(ours)
    assert started.returncode == 0, shown
    assert b"step 49" in shown
    staying = [line.rpartition(b"\r\x1b[K")[2] for line in shown.split(b"\r\n")]
    assert b"    a line that stays" in staying
    assert not [line for line in staying if b"step" in line]


def test_a_run_finishes_after_its_output_pipe_is_closed(project: Path) -> None:
    """A run that hung would keep its Lease for ever."""
    head = ["bash", "-c", 'timeout --signal=KILL 60 "$@" 2>&1 | head -1; exit "${PIPESTATUS[0]}"', "bash"]
    ended = ansible_playbook(*HERE, project / "play.yml", environ=settings(project), through=head)
    assert (ended.returncode, ended.stdout) == (0, "Deploy the shop\n")


def test_a_trial_in_check_mode_is_no_change_before_a_failure(project: Path) -> None:
    options, environ = {"trial": True, "broken": True}, settings(project) | {AS_VERB: "last"}
    ended = ansible_playbook(*HERE, project / "play.yml", extra=options, environ=environ)
    assert "Stopped; the steps before changed nothing." in ended.stdout
