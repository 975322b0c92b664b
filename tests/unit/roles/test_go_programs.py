# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Go programs of the embedded cluster pass their own tests, and refuse the same packets as upstream's engine for network policies."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache, command
from ansible_collections.slipway.platform.plugins.module_utils._images.go import go
from support.tree import CHECKOUT

FILES = CHECKOUT / "roles/kind/files"


@pytest.mark.parametrize(
    ("module", "packages"),
    [
        (FILES / "agents", ["./folder", "./kube", "./podnetwork", "./volumes", "./wait-for-policies"]),
        (FILES / "hyperkube", ["./snapshots"]),
        (CHECKOUT / "roles/observability/files/kubestate", ["."]),
        (CHECKOUT / "tests/network_policies", ["."]),
    ],
    ids=["agents", "snapshots", "kubestate", "upstream"],
)
def test_go_tests_pass(module: Path, packages: list[str]) -> None:
    toolchain = go.find(build_cache.cache_dir())
    argv = [toolchain.go, "test", "-vet=off", *go.FLAGS, *packages]
    printed = command.run(argv, deadline=1200, env=toolchain.env, cwd=module).stdout
    assert printed.count("ok  ") == len(packages), printed
