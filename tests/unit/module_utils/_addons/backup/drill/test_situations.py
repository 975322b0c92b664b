# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The list of the ways in which backups fail names tests that exist."""

from __future__ import annotations

import yaml
from support.tree import CHECKOUT


def test_each_situation_has_a_test_that_exists() -> None:
    listed = yaml.safe_load((CHECKOUT / "tests/backups/situations.yml").read_text())
    sources = {name: (CHECKOUT / path).read_text() for name, path in listed["files"].items()}
    assert [each["what"] for each in listed["situations"] if not (each.get("defence") and each.get("tests"))] == []
    tests = [test.split("::") for each in listed["situations"] for test in each["tests"]]
    assert [f"{file}::{name}" for file, name in tests if f"\ndef {name}(" not in sources[file]] == []
