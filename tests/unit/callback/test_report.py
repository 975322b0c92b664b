# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pages that runs of Ansible leave."""

from __future__ import annotations

from pathlib import Path

import pytest
from support.playbooks import HERE, ansible_playbook

PLAYBOOK = """
- hosts: all
  gather_facts: false
  vars: {slipway_environment: shop, slipway_state_dir: "{{ folder }}/{{ slipway_environment }}", slipway_stage: provision}
  tasks:
    - name: Write the settings of <b>shop</b>
      ansible.builtin.copy: {dest: "{{ folder }}/{{ item }}", content: "greeting=hello\\n"}
      loop: [settings]
    - name: Write the password
      ansible.builtin.copy: {dest: "{{ folder }}/{{ item }}", content: hunter2}
      loop: [password-of-ada]
      no_log: true
    - name: Try something
      ansible.builtin.command: "false"
      ignore_errors: true
    - name: Fail at the end
      ansible.builtin.fail: {msg: "the database refuses hello & co"}
      when: broken is defined
"""


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    (tmp_path / "play.yml").write_text(PLAYBOOK)
    (tmp_path / "shop").mkdir()
    return tmp_path


def test_a_run_leaves_a_page_with_what_the_terminal_shows(folder: Path) -> None:
    ended = ansible_playbook(*HERE, "--diff", folder / "play.yml", extra={"folder": str(folder), "broken": "sesame", "report": str(folder / "out/run.html")})
    assert ended.returncode == 2, ended.stdout
    assert f"report: {folder}/out/run.html" in ended.stdout
    [kept] = (folder / "shop/reports").iterdir()
    text = kept.read_text()
    assert text == (folder / "out/run.html").read_text()
    assert "the database refuses hello &amp; co" in text
    assert "Write the settings of &lt;b&gt;shop&lt;/b&gt;" in text
    assert "<ins>+greeting=hello</ins>" in text
    assert "failed, handled" in text
    assert not [secret for secret in ("hunter2", "password-of-ada", "sesame") if secret in text]


def test_the_state_folder_may_begin_with_a_tilde(folder: Path) -> None:
    extra = {"folder": str(folder), "slipway_state_dir": "~/shop"}
    ansible_playbook(*HERE, folder / "play.yml", extra=extra, environ={"HOME": str(folder)})
    assert len(list(folder.glob("shop/reports/*.html"))) == 1


def test_check_mode_writes_only_what_is_asked_for(folder: Path) -> None:
    ended = ansible_playbook(*HERE, "--check", folder / "play.yml", extra={"folder": str(folder), "report": str(folder / "run.html")})
    assert ended.returncode == 0, ended.stdout
    assert "planned" in (folder / "run.html").read_text()
    assert "greeting=hello" not in (folder / "run.html").read_text()
    assert not (folder / "shop/reports").exists()


def test_a_page_that_cannot_be_written_is_told_and_changes_no_exit_status(folder: Path) -> None:
    (folder / "shop").rmdir()
    ended = ansible_playbook(*HERE, folder / "play.yml", extra={"folder": str(folder), "report": str(folder)})
    assert ended.returncode == 0, ended.stdout
    assert f"the report was not written to {folder}: it is a folder" in " ".join(ended.stdout.split())
    assert not (folder / "shop").exists()
