# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The environment of `make interruption-test`: its runs, its cluster, and the load of its users."""

from __future__ import annotations

import json
import subprocess
from collections.abc import Mapping
from contextlib import AbstractContextManager
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.http.endpoint import FAILURES, HttpEndpoint
from support.load import load as sending
from support.standing import Standing
from support.tree import CHECKOUT

INVENTORY = Path(__file__).parent / "hosts.yml"
STATE = CHECKOUT / ".slipway/interruptions"
NAME = "slipway-interruptions"
REGISTRIES = (f"{NAME}-registry", f"{NAME}-registry-push")
"""The containers that nodes pull from, and that runs push to."""
NODES = (f"{NAME}-control-plane", f"{NAME}-worker", f"{NAME}-worker2")
RATE = 20  # requests a second
CALL = "import os, urllib.request; urllib.request.urlopen(os.environ['HELLO_URL'] + '/readyz', timeout=5)"


def run(playbook: str = "site.yml", **options: Any) -> subprocess.CompletedProcess[str]:
    """Run a playbook, also before the environment exists."""
    return Standing(INVENTORY, STATE).run(playbook, within=World.run_seconds, **options)


class World(Standing):
    """The running environment. It only asks and breaks, and never repairs."""

    run_seconds, command_seconds = 900, 180

    def __init__(self) -> None:
        super().__init__(INVENTORY, STATE)
        summary = self.summary()
        self.url, self.authority = summary["url"], Path(summary["ca_file"])
        self.images = {service["name"]: service["image"] for service in summary["services"]}

    def gateway(self) -> str:
        """Return the address at which the cluster reaches this machine."""
        return self.podman("network", "inspect", NAME, "--format={{(index .Subnets 0).Gateway}}")

    def visits(self) -> int | None:
        """Return the visits that the database counted, as a new client learns them; None if the service does not answer.

        It reads the total every 5 seconds.
        """
        try:
            status, body = HttpEndpoint(self.url, self.authority).get("/api/greeting")
        except FAILURES:
            return None
        return int(json.loads(body)["visits"]["total"]) if status == 200 else None

    def is_whole(self) -> bool:
        """Check that all nodes are ready, and every pod that should run is."""
        items = json.loads(self._asked("get", "nodes,pods", "--all-namespaces", "--output=json") or "{}").get("items", [])
        return bool(items) and all(_ready(item) for item in items if item["status"].get("phase") != "Succeeded")

    def talks(self) -> bool:
        """Call the service hello by its name from every pod of herald, which are on both workers."""
        own = ("--namespace=hello", "--field-selector=status.phase=Running", "--selector=app.kubernetes.io/name=herald")
        pods = (self._asked("get", "pods", *own, "--output=name") or "").split()
        call = ("--", "/usr/bin/python3.11", "-c", CALL)
        return len(pods) > 1 and all(self._asked("exec", "--namespace=hello", pod, *call) is not None for pod in pods)

    def _asked(self, *argv: str) -> str | None:
        """Return the output of kubectl; None if the API does not answer."""
        try:
            return self.kubectl("--request-timeout=20s", *argv)
        except subprocess.SubprocessError:
            return None


def _ready(item: Mapping[str, Any]) -> bool:
    return any(condition["type"] == "Ready" and condition["status"] == "True" for condition in item["status"].get("conditions", []))


def load(world: World) -> AbstractContextManager[dict[str, Any]]:
    """Send requests during a block. Afterwards, its result has what benchmarks/load/load.py reports."""
    return sending(f"{world.url}api/greeting", world.authority, "--rate", str(RATE), "--clients", "64", "--timeout", "6")
