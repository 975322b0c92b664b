# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run keeps the bytecode of the core. tests/ansible_releases runs this file with other releases."""

from __future__ import annotations

import json
import socket
from pathlib import Path

from support.playbooks import ansible_playbook

WATCH = """
import os, sys

def note(event, arguments):
    if event == "compile":
        with open(os.environ["COMPILED"], "a") as log:
            print(arguments[1], file=log)

sys.addaudithook(note)
"""


def compiled_for_status(folder: Path) -> list[str]:
    """Return the files that Python compiles for a run."""
    (folder / "sitecustomize.py").write_text(WATCH)
    (log := folder / "compiled").write_text("")
    with socket.create_server(("127.0.0.1", 0)) as free:  # at the usual port, a run would find this machine's cluster
        given = {"slipway_state_dir": str(folder / "state"), "kind_api_port": free.getsockname()[1]}
    environ = {"PYTHONPATH": str(folder), "COMPILED": str(log), "PYTHONDONTWRITEBYTECODE": ""}
    environ["XDG_CACHE_HOME"] = str(folder)
    shown = ansible_playbook("playbooks/status.yml", "-i", "local", "-e", json.dumps(given), environ=environ).stdout
    assert "environment local does not exist yet" in shown
    assert "DEPRECATION" not in shown
    return log.read_text().splitlines()


def test_a_second_run_does_not_compile_the_core_again(tmp_path: Path) -> None:
    compiled_for_status(tmp_path)
    again = compiled_for_status(tmp_path)
    assert again, "Python compiles templates in each run"
    assert not [each for each in again if "/module_utils/_environment/inventory/" in each]
