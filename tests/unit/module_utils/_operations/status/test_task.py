# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The status asks the right modules, and passes on what it can't read as unknown."""

from __future__ import annotations

from itertools import product
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing
from ansible_collections.slipway.platform.plugins.module_utils._operations.status import restart
from ansible_collections.slipway.platform.plugins.module_utils._operations.status.task import Result, environment_status, faults
from support.tree import CHECKOUT

ANSWERS: dict[str, dict[str, Any]] = {
    "promotion_ledger": {"problem": "", "warnings": ["of the ledger"]},
    "promotion_waiting": {"plans": []},
    "rollout": {"services": [{"service": "shop"}], "warnings": ["of the rollout"]},
    "gitops_info": {"committed": {"shop": {}}, "findings": [{"verdict": "not yet"}]},
    "promotion_status": {"as_intended": "yes", "healthy": "yes"},
    "backup_status": {"findings": []},
    "lease": {},
    "unused_data": {"unused": []},
    "backup_copy": {},
}


def look(backups: bool = False, failing: str = "", **given: Any) -> tuple[Result, dict[str, Any], list[str]]:
    """Return the result, the options of each module that was asked, and the lines that stay."""
    asked: dict[str, Any] = {}
    lines: list[str] = []

    def run(name: str, options: dict[str, Any], progress: Any) -> dict[str, Any]:
        asked[name] = options
        if name == failing:
            raise Unreachable("no answer")
        progress(f"{name}: run `drill.yml`")
        return ANSWERS[name]

    site = {
        **{
            "state": {"kubeconfig": "k", "environment": "prod"},
            "services_namespace": "shop",
            "store_namespace": "store",
            "backups": {"a": 1} if backups else {},
        },
        **{"results": {"release_result": {"services": {"shop": {}}}}, "aws": {"region": "r", "profile": "p"}, "commands": {"cli_prefix": "./slipway prod"}},
    }
    params = dict.fromkeys(("directory", "ledger", "policy", "ca_file", "auth_file", "source", "destination", "asleep", "gitops", "state_backend"), "")
    params |= {"environment": site, "services": [{"name": "shop"}, {"source": "x"}], "environments": [], "server_namespaces": []}
    result = environment_status(params | given, False, lines.append, run, Started(CHECKOUT, CHECKOUT, ["prod"]))
    return result, asked, [line for line in lines if not isinstance(line, Passing)]


def test_each_setting_selects_its_modules() -> None:
    for tree, home, asleep, backups in product((False, True), repeat=4):
        result, asked, _ = look(backups, gitops=tree, state_backend={"host": ""} if home else None, asleep=asleep)
        wanted = {"gitops_info": tree, "rollout": not tree, "lease": home, "unused_data": not asleep, "backup_copy": not asleep}
        wanted["backup_status"] = backups
        assert set(asked) == {name for name in ANSWERS if wanted.get(name, True)}
        here = asked["promotion_status"]["environments"][0]
        assert (here["pulls"], bool(here["committed"]), bool(here["rollouts"]), bool(result.faults["committed"])) == (tree, tree, not tree, tree)


def test_warnings_repositories_and_hints_arrive() -> None:
    result, asked, lines = look(True, destination="registry/prod", environments=[{"name": "stage"}])
    assert result.warnings == ["of the ledger", "of the rollout"]
    assert (asked["promotion_ledger"]["repositories"], asked["promotion_ledger"]["upstream_repositories"]) == (["registry/prod/shop"], [])
    assert [each["name"] for each in asked["promotion_status"]["environments"]] == ["prod", "stage"]
    assert [line for line in lines if "./slipway" in line] == ["backup_status: run ./slipway prod drill"], "other lines may be foreign text"


def test_stopped_nodes_come_before_the_errors_that_they_cause(monkeypatch) -> None:
    monkeypatch.setattr(restart, "look", lambda *_: "these nodes are stopped")
    assert look(failing="unused_data")[2][0] == "these nodes are stopped"
    assert "these nodes are stopped" not in look()[2]


def test_a_part_that_cannot_be_read_is_unknown_and_hides_no_other() -> None:
    assert look(failing="rollout")[1]["promotion_status"]["environments"][0]["problem"] == "no answer"
    result, asked, _ = look(backups=True, failing="unused_data")
    assert (result.unused_unknown, "backup_copy" in asked) == ("no answer", False)
    with pytest.raises(Exception, match="no answer") as failure:
        look(failing="promotion_status")
    assert vars(failure.value)["facts"]["warnings"] == ["of the ledger", "of the rollout"]


def test_a_strict_look_takes_no_unknown_service_or_backup() -> None:
    for intended, healthy, verdict in product(("yes", "no", "unknown"), ("yes", "no", "unknown", "asleep"), ("bad", "unknown", "not yet")):
        found = faults({"as_intended": intended, "healthy": healthy}, [{"verdict": verdict}], [{"verdict": verdict}])
        assert [not each for each in found.values()] == [(intended, healthy) == ("yes", "yes"), verdict == "unknown", verdict == "not yet"]
