# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run ``./slipway init`` on files that a test writes."""

from __future__ import annotations

import contextlib
import io
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from unittest import mock

import yaml
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.service_info import gather
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli.main import main

INVENTORY = "inventories/local/group_vars/all.yml"
DOCKERFILE = 'FROM python:3.13-slim\nWORKDIR /app\nCOPY . .\nEXPOSE 8000\nCMD ["serve"]\n'


@dataclass
class Application:
    """The folder `shop` in a project. ``status`` and ``said`` are those of the last run."""

    project: Path
    status: int = 0
    said: str = ""

    @classmethod
    def of(cls, project: Path, files: Mapping[str, Any]) -> Application:
        """A dictionary is written as YAML."""
        own = {"inventories/local/hosts.yml": "all: {}\n", INVENTORY: "slipway_services: []\n"}
        for name, content in (own | {f"shop/{name}": each for name, each in files.items()}).items():
            text = yaml.safe_dump(content, sort_keys=False) if isinstance(content, dict) else content
            (project / name).parent.mkdir(parents=True, exist_ok=True)
            (project / name).write_bytes(text.encode() if isinstance(text, str) else text)
        return cls(project)

    def init(self, *options: str, folder: str = "shop") -> Application:
        out = io.StringIO()
        with contextlib.redirect_stdout(out), contextlib.redirect_stderr(out), mock.patch("signal.signal"):
            self.status = main(self.project, "ansible-playbook", ["init", str(self.project / folder), *options])
        self.said = out.getvalue()
        return self

    def files(self) -> dict[Path, bytes]:
        return {path: path.read_bytes() for path in self.project.rglob("*") if path.is_file()}

    def items(self) -> Any:
        return yaml.safe_load((self.project / INVENTORY).read_text())["slipway_services"]

    def score(self, below: str = ".") -> Any:
        """Return the file, after the first check has accepted it with the inventory."""
        assert self.status == 0, self.said
        warnings = gather(self.items(), "shop", "localhost", self.project, [], "").warnings
        assert not [warning for warning in warnings if "check its indentation" in warning]
        return yaml.safe_load((self.project / "shop" / below / "score.yaml").read_text())
