# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""scripts/surface.py tells what breaks the programs of users from what does not."""

from __future__ import annotations

import importlib.util
import json
from pathlib import Path
from typing import Any

import pytest


@pytest.fixture(scope="module")
def tool(checkout: Path) -> Any:
    found = importlib.util.spec_from_file_location("surface", checkout / "scripts/surface.py")
    assert found is not None
    assert found.loader is not None
    module = importlib.util.module_from_spec(found)
    found.loader.exec_module(module)
    return module


NAME = "modules/tide/options/place"
PLACE = {"type": "str", "choices": ["north", "south"], "default": "north"}
BREAKS: dict[str, tuple[dict[str, Any], str]] = {
    "an option is gone": ({"modules/tide": {}}, f"{NAME} is gone"),
    "a module is gone": ({}, "modules/tide is gone"),
    "another type": ({NAME: {**PLACE, "type": "int"}}, f"{NAME}: the type was str and is int"),
    "another default": ({NAME: {**PLACE, "default": "south"}}, f"{NAME}: the default was 'north' and is 'south'"),
    "a choice less": ({NAME: {**PLACE, "choices": ["north"]}}, f"{NAME}: it does not take south any more"),
    "required": ({NAME: {**PLACE, "required": True}}, f"{NAME}: it is required now"),
    "another one is required": ({NAME: PLACE, "modules/tide/options/day": {"type": "str", "required": True}}, "modules/tide/options/day is new and required"),
}


@pytest.mark.parametrize(("now", "said"), BREAKS.values(), ids=BREAKS)
def test_a_break_is_told_in_one_line(tool: Any, now: dict[str, Any], said: str) -> None:
    modules = {} if said.startswith("modules/tide is") else {"modules/tide": {}}
    (line,) = tool.breaks({"modules/tide": {}, NAME: PLACE}, modules | now)
    assert line.startswith(said)


def test_additions_and_newer_versions_are_no_break(tool: Any) -> None:
    before = {"modules/tide": {}, NAME: PLACE, "roles/sea/main/options/sea_version": {"type": "str", "default": "1"}}
    wider = {**PLACE, "type": "raw", "choices": ["north", "south", "west"]}
    more = {"modules/tide/options/day": {"type": "str"}, "modules/wind": {}, "modules/wind/options/from": {"type": "str", "required": True}}
    now = {**before, **more, NAME: wider, "roles/sea/main/options/sea_version": {"type": "str", "default": "2"}}
    assert list(tool.breaks(before, now)) == []


def test_only_modules_for_users_are_promised(tool: Any) -> None:
    guarded = json.loads(tool.BASELINE.read_text())
    modules = {name.split("/")[1] for name in guarded if name.startswith("modules/")}
    assert modules == set(tool.module_names())
    assert "image_promote" in modules


def test_a_changed_default_passes_once_it_is_written_to_the_baseline(tool, tmp_path, monkeypatch, capsys):
    monkeypatch.setattr(tool, "BASELINE", tmp_path / "surface.json")
    tool.BASELINE.write_text(json.dumps({NAME: PLACE}))
    monkeypatch.setattr(tool, "surface", lambda: {NAME: {**PLACE, "default": "south"}})
    assert tool.main(["--check"]) == 1
    assert "Breaking changes" in capsys.readouterr().out
    assert tool.main([]) == 0
    assert tool.main(["--check"]) == 0


def test_what_people_type_is_guarded(tool: Any) -> None:
    now = tool.commands() | tool.json_output() | tool.extra_variables() | tool.environment_variables() | tool.callbacks()
    guarded = json.loads(tool.BASELINE.read_text())
    typed = ("verbs/logs/options/-f", "-e candidate", "environment variable SLIPWAY_OUTPUT", "callbacks/report")
    for name in (*typed, "json/exit_status", "json/result/status/environments/services/version"):
        without = {other: taken for other, taken in now.items() if other != name}
        assert f"{name} is gone" in tool.breaks(guarded, without)
        assert f"{name} is gone" not in tool.breaks(guarded, now)
