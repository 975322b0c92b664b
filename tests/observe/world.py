# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The environment that `make observe-test` created."""

from __future__ import annotations

import json
import re
import sys
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path

from support.standing import Standing
from support.tree import CHECKOUT

sys.path.append(str(CHECKOUT / "molecule/observability"))

from pages import Environment

HERE = Path(__file__).parent


@dataclass(frozen=True)
class Notice:
    """An alert in a notification. ``arrived``: seconds since 1970; ``status``: ``firing`` or ``resolved``."""

    arrived: float
    path: str
    status: str
    labels: dict[str, str]
    annotations: dict[str, str]


class World(Standing, Environment):
    command_seconds = 90

    def __init__(self, state: Path) -> None:
        Standing.__init__(self, HERE / "hosts.yml", state)
        Environment.__init__(self, state)
        self.namespace = "hello"
        self.image = next(service["image"] for service in self.summary()["services"] if service["name"] == "faulty")
        self.nodes = sorted(node.removeprefix("node/") for node in self.kubectl("get", "nodes", "--output=name").split())

    def apply_file(self, path: Path) -> None:
        self._manage("apply", path)

    def delete_file(self, path: Path) -> None:
        self._manage("delete", path, "--wait=false", "--ignore-not-found")

    def _manage(self, verb: str, path: Path, *options: str) -> None:
        text = path.read_text().replace("IMAGE", self.image).replace("REGISTRY", self.image.partition("/")[0]).replace("NODE", self.nodes[-1])
        self.kubectl(verb, f"--namespace={self.namespace}", "--filename=-", *options, stdin=text)

    def on_node(self, node: str, *argv: str) -> str:
        return self.podman("exec", node, *argv)

    def notices(self) -> list[Notice]:
        """Return all alerts that the receiver got, the first one first."""
        found = []
        text = self.kubectl("logs", f"--namespace={self.namespace}", "--timestamps", "--tail=-1", "deployment/receiver")
        for when, path, body in re.findall(r"^(\S+) (/\S*) (\{.+\})$", text, re.MULTILINE):
            arrived = datetime.fromisoformat(when[:26] + "+00:00").timestamp()
            found += [Notice(arrived, path, item["status"], item["labels"], item["annotations"]) for item in json.loads(body)["alerts"]]
        return found
