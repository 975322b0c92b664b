# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let the nodes halt cleanly when a machine with systemd shuts down.

systemd would send SIGTERM, which a node's own systemd does not take as a request to halt, and kill it after 90 seconds.
So each running node gets a transient unit that stops before the node's scope, and asks it properly.
The unit ends with its node, so nothing has to remove it.
"""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import command

_UNITS = Path("/run/systemd/transient")
_HALT = 37
"""SIGRTMIN+3, in systemd(1)."""
_SECONDS = 45
"""A node gives its pods 15 seconds: see ``repairs``."""


def unprepared(processes: Mapping[str, int]) -> dict[str, int]:
    """Return the nodes that need a unit. ``processes``: the first process of each running node."""
    if not _UNITS.parent.joinpath("system").is_dir():  # sd_booted(3)
        return {}
    return {node: process for node, process in processes.items() if not (_UNITS / _unit(process)).exists()}


def prepare(node: str, process: int, container: str) -> None:
    """Start the unit of a node. ``container``: its full id, after which podman names its scopes."""
    # The first wait ends at the signal, and the second with the node.
    script = f"trap 'kill -{_HALT} {process}' TERM; tail --pid={process} --follow /dev/null & wait; wait"
    properties = {
        "Description": f"Halt Slipway's node {node} at shutdown",
        "After": f"libpod-{container}.scope libpod-conmon-{container}.scope",
        "KillMode": "mixed",
        "TimeoutStopSec": _SECONDS,
    }
    options = [f"--property={name}={value}" for name, value in properties.items()]
    argv = ["systemd-run", "--quiet", "--collect", f"--unit={_unit(process)}", *options]
    command.run([*argv, "/bin/sh", "-c", script], deadline=60)


def _unit(process: int) -> str:
    return f"slipway-node-{process}.service"
