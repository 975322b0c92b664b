# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes ``ansible_collections.slipway.platform``, ``support`` and ``simulator`` resolve to this checkout, marks slow tests, and shuffles the tests."""

from __future__ import annotations

import gc
import hashlib
import importlib
import os
import secrets
import sys
import urllib.request
from contextlib import nullcontext
from pathlib import Path

import pytest
from ansible.plugins.loader import init_plugin_loader

CHECKOUT = Path(__file__).resolve().parent.parent

for folder in (CHECKOUT / "tests", CHECKOUT / "collections"):
    sys.path.insert(0, str(folder))
# For the packages simulator and tiers; last, since the folders and files beside them are no packages.
sys.path += [str(CHECKOUT), str(CHECKOUT / "scripts")]

# Ansible's loader can't find plugins in a collection that Python imported without it. So it is here before any test is, and imports the collection for
# every test, as it does in a run.
init_plugin_loader([str(CHECKOUT / "collections")])
importlib.import_module("ansible_collections.slipway.platform.plugins.plugin_utils._bytecode").keep()

# The first urlopen() of a process keeps the proxies that it finds then: those of one test, for all tests after it.
urllib.request.install_opener(urllib.request.build_opener(urllib.request.ProxyHandler({})))

# Each look for garbage walks through all tests and AWS's models.
gc.set_threshold(50_000)

# No test outlives a power failure, and waiting for the disk doubles the cost of writing a project.
os.fsync = os.fstat

# Tests look for tasks and their results in the output of a run. Those of the short output choose it.
os.environ["SLIPWAY_OUTPUT"] = "ansible"

ORDER = os.environ.setdefault("TEST_ORDER", secrets.token_hex(4))  # the workers of pytest-xdist inherit it


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """File after file, since tests of a file share fixtures. Of two tests the same one is first, however many run and on however many workers."""
    from support.slow import is_slow  # found by the path that is set above

    for item in items:
        if is_slow(item):
            item.add_marker("slow")

    def place(name: object) -> bytes:
        return hashlib.sha256(f"{ORDER} {name}".encode()).digest()

    items.sort(key=lambda item: (place(item.path.relative_to(config.rootpath)), b"" if item.get_closest_marker("in_order") else place(item.nodeid)))


def pytest_sessionstart() -> None:
    """Print the seed at once: a suite that is stopped has no summary."""
    if "PYTEST_XDIST_WORKER" not in os.environ:
        print(f"TEST_ORDER={ORDER} chooses the order of the tests, and the rows of big tables")


def pytest_collection_finish() -> None:
    gc.freeze()


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, exitstatus: int) -> None:
    if exitstatus != pytest.ExitCode.OK:
        terminalreporter.write_line(f"These tests ran in random order; to repeat it: TEST_ORDER={ORDER} pytest --numprocesses=0")


@pytest.fixture(scope="session")
def checkout() -> Path:
    """The root of the checkout under test."""
    return CHECKOUT


@pytest.fixture
def on_separate_machines(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let writers of a tag overtake each other. On one machine they take turns, so the inner one would hang."""
    turns = "ansible_collections.slipway.platform.plugins.module_utils._clients.oci.turns"
    monkeypatch.setattr(f"{turns}.taken", nullcontext)
