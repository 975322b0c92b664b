# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Type the commands of README.md in a copy of the checkout, and expect the output that it shows.

The copy keeps the shipped names and ports, so the environment `local` must not exist on this machine.
"""

from __future__ import annotations

import re
import shutil
import socket
import sys
import tempfile
from pathlib import Path

import pytest
from support import default_backups
from support.documents import sections, transcript
from support.shell import Shell, clone_checkout, shows, with_own_home

pytestmark = pytest.mark.in_order

PLACE = Path(tempfile.gettempdir(), "slipway-readme")
COPY = PLACE / "platform"
SECTIONS = sections("README.md")
ENVIRON = with_own_home(PLACE / "home")
SHELL = Shell(PLACE / "shell", ("SLIPWAY_SCAN_DATABASE",), ENVIRON)
# The copy stands in for the first two, and CI runs the others.
ELSEWHERE = ("apt-get ", "git clone ", "make test ", "molecule test ")


def follow(title: str) -> None:
    """Type the blocks of a section, and then the calls of ./slipway in its sentences."""
    within_sentences = [(line, []) for line in re.findall(r"`(\./slipway [^`]+)`", SECTIONS[title])]
    steps = [step for step in transcript(SECTIONS[title]) if not step[0].startswith(ELSEWHERE)]
    assert steps
    for line, output in [*steps, *within_sentences]:
        types(line, output)


def types(line: str, output: list[str]) -> None:
    status = int(found[1]) if (found := re.search(r"# exits with status (\d+)", line)) else 0
    done = SHELL.types(line)
    print(f"# {line}\n{done.stdout}", end="", flush=True)
    assert shows(done, output, status), f"`{line}` ended with {done.returncode}; README has {status} and {output}"


def copy_the_checkout() -> None:
    if (COPY / ".slipway/local/kubeconfig").exists():
        pytest.fail(f"the cluster of an earlier run stands; remove it: pytest {__file__} -k removal")
    shutil.rmtree(PLACE, ignore_errors=True)
    default_backups.remove(COPY)
    PLACE.mkdir(mode=0o700)
    (PLACE / "home").mkdir()
    clone_checkout(PLACE)
    (COPY / ".venv").symlink_to(sys.prefix)
    with socket.create_server(("127.0.0.1", 0)) as soon_closed:  # without grype's server, scans use the sample database
        address = f"http://127.0.0.1:{soon_closed.getsockname()[1]}"
    SHELL.state.write_text(f"export SLIPWAY_SCAN_DATABASE={address}\ncd platform\n")


def test_quick_start() -> None:
    copy_the_checkout()
    follow("Quick start")


def test_ansible() -> None:
    """Use the inventory local, as the text offers. The rehearsals run that of prod."""
    for line, output in transcript(SECTIONS["Run it with Ansible"]):
        if not line.startswith(ELSEWHERE):
            types(f". .venv/bin/activate && {line.replace('-i prod', '-i local')}", output)


def test_promotion() -> None:
    follow("Promote to production")


def test_no_other_section_has_commands() -> None:
    of_modules = "Use the modules in your own playbooks"  # test_modules.py types it
    typed = ["Quick start", "Run it with Ansible", of_modules, "Promote to production"]
    assert [title for title, text in SECTIONS.items() if transcript(text)] == typed


def test_removal() -> None:
    assert "`make local-down`" in SECTIONS["Promote to production"]
    if COPY.exists():
        types("make local-down", [])
    assert not (COPY / ".slipway/local/kubeconfig").exists()
    shutil.rmtree(PLACE, ignore_errors=True)
    default_backups.remove(COPY)
