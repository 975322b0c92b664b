# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Preflight reports all obstacles at once, before anything is changed."""

from __future__ import annotations

import subprocess
from pathlib import Path
from typing import Any

import pytest
from support import aws as simulated
from support.actions import run


def test_another_account_is_a_finding_among_others(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    with simulated.running() as simulator:
        for name, value in simulator.environ.items():
            monkeypatch.setenv(name, value)
        folder = tmp_path / "state"
        aws = {"region": "eu-central-1", "account_id": "999999999999", "cluster": "prod"}
        failed = run("preflight", environment="prod", settings={"aws_profile": ""}, aws=aws, directory=str(folder))
        assert failed["failed"] is True
        assert [finding.split(" ")[0] for finding in failed["findings"]] == ["aws_profile", "the"]
        assert "names account 999999999999" in failed["msg"]
        assert not folder.exists()
        passed = run("preflight", environment="prod", aws=aws | {"account_id": simulator.account_id}, directory=str(folder))
        assert passed["changed"] is True
    failed = run("preflight", environment="prod", aws=aws | {"region": "eu-west"})
    assert failed["msg"] == "region: 'eu-west' is not a region; write a name such as eu-central-1"


def test_git_takes_nothing_of_an_environments_folder(tmp_path: Path) -> None:
    folder = tmp_path / ".slipway/prod"
    (folder / "tls").mkdir(parents=True)  # a folder without a .gitignore
    (folder / "tls/ca.key").touch()
    (tmp_path / "site.yml").touch()
    subprocess.run(["git", "init", "--quiet", tmp_path], check=True)

    def preflight(**options: Any) -> bool:
        return bool(run("preflight", environment="prod", directory=str(folder), **options)["changed"])

    assert [preflight(check_mode=True), preflight(), preflight()] == [True, True, False]
    added = subprocess.run(["git", "add", "--verbose", "."], cwd=tmp_path, capture_output=True, text=True, check=True).stdout
    assert added == "add 'site.yml'\n"


def test_aws_is_not_asked_about_what_can_not_be(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    checks = [{"that": True, "otherwise": "never"}, {"that": False, "otherwise": "aws_account_id is 12: write 12 digits"}]
    with simulated.running() as simulator:
        for name, value in simulator.environ.items():
            monkeypatch.setenv(name, value)
        aws = {"region": "eu-central-1", "account_id": "12"}
        assert run("preflight", environment="prod", checks=checks, aws=aws)["findings"] == ["aws_account_id is 12: write 12 digits"]
        unset = run("preflight", environment="prod", settings={"aws_account_id": ""}, aws=aws | {"account_id": ""})
        assert len(unset["findings"]) == 1
        assert simulator.log == []


def test_results_behind_a_wrong_account_are_no_second_problem(monkeypatch):
    absent = {"absent": ["eks_result"], "absent_because": "the cluster gives no answer"}
    with simulated.running() as simulator:
        simulator.into(monkeypatch)

        def count(account_id, cluster):
            aws = {"region": "eu-central-1", "account_id": account_id, "cluster": cluster}
            return len(run("preflight", environment="prod", aws=aws, **absent)["findings"])

        other = "999999999999"
        assert (count(other, "prod"), count(other, ""), count(simulator.account_id, "prod")) == (1, 2, 1)
