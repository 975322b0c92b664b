# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Type docs/start/tutorial.md in an empty home, section by section, and expect the output that the page shows.

The collection comes from this checkout's archive, and the base image is a stand-in. After a failure, `-k` continues
with a later section.
"""

from __future__ import annotations

import os
import re
import shutil
import socket
import sys
import tempfile
from pathlib import Path

import pytest
from support import stand_ins
from support.documents import sections, transcript
from support.installed import built_file
from support.registry import serve
from support.shell import Shell, shows, with_own_home

pytestmark = pytest.mark.in_order

SECTIONS = sections("docs/start/tutorial.md")
PLACE = Path(tempfile.gettempdir(), "slipway-tutorial")
PROJECT = PLACE / "shop"
MIRROR = PLACE / "registries.conf"
ENVIRON = {"PATH": f"{Path(sys.prefix, 'bin')}:{os.environ['PATH']}", "CONTAINERS_REGISTRIES_CONF": str(MIRROR)}
SHELL = Shell(PLACE / "shell", ("SLIPWAY_SCAN_DATABASE",), with_own_home(PLACE / "home") | ENVIRON)
INSTALLED_ALREADY = ("apt-get ", "python3 -m venv", "pip install")


@pytest.fixture(scope="module")
def registry():
    with serve() as fake:
        yield fake


@pytest.fixture
def base_image(registry):
    if ("library/python", "3.13-slim") not in registry.tagged:
        stand_ins.python("3.13").publish(registry, "library/python:3.13-slim")
    MIRROR.write_text(f'[[registry]]\nprefix = "docker.io"\nlocation = "{registry.host}"\ninsecure = true\n')


def types(line, output=()):
    status = int(found[1]) if (found := re.search(r"# exits with status (\d+)", line)) else 0
    done = SHELL.types(line)
    print(f"# {line}\n{done.stdout}", end="", flush=True)
    assert shows(done, output, status), f"`{line}` exited with {done.returncode}; the page has {status} and {output}"


def follow(steps):
    assert steps
    for line, output in steps:
        if not line.startswith(INSTALLED_ALREADY):
            types(line, output)


def test_installation():
    assert not (PROJECT / ".slipway/local/kubeconfig").exists(), "an earlier cluster stands; remove it: -k removal"
    shutil.rmtree(PLACE, ignore_errors=True)
    PLACE.mkdir(mode=0o700)
    (PLACE / "home").mkdir()
    MIRROR.touch()
    with socket.create_server(("127.0.0.1", 0)) as soon_closed:  # without grype's server, scans use the sample database
        SHELL.state.write_text(f"export SLIPWAY_SCAN_DATABASE=http://127.0.0.1:{soon_closed.getsockname()[1]}\n")
    archive = f"--offline {built_file(PLACE)}"
    follow([(re.sub(r"git\+\S+", archive, line), shown) for line, shown in transcript(SECTIONS["Install Slipway"])])


def test_project():
    text = SECTIONS["Create a project"]
    follow(transcript(text))
    rows = re.search(r"```text\n(.*?)```", text, re.DOTALL)[1].splitlines()
    listed = [name for row in rows for name in row.partition("  ")[0].split(", ")]
    assert [name for name in listed if not (PROJECT / name).exists()] == []
    written = {path.name for path in PROJECT.iterdir() if not path.name.startswith(".git") and not path.is_symlink()}
    assert written == {name.partition("/")[0] for name in listed}


def test_application():
    text = SECTIONS["Bring your application"]
    removal, *others = transcript(text)
    follow([removal])
    for name, content in re.findall(r"(?ms)^`(\S+)`:\n```\w+\n(.*?)^```$", text):
        (PROJECT / name).write_text(content)
    follow(others)
    added = re.search(r"```yaml\n(.*?)```", text, re.DOTALL)[1]
    score = PROJECT / "services/shop/score.yaml"
    score.write_text(score.read_text().replace("  name: shop\n", f"  name: shop\n{added}"))


@pytest.mark.usefixtures("base_image")
@pytest.mark.parametrize("title", ["Deploy it", "Add staging and production", "Ship a version"])
def test_on_the_cluster(title):
    follow(transcript(SECTIONS[title]))


def test_removal():
    if (PROJECT / ".slipway/local/kubeconfig").exists():
        follow(transcript(SECTIONS["Remove the cluster"]))
    assert not (PROJECT / ".slipway/local/kubeconfig").exists()
    shutil.rmtree(PLACE, ignore_errors=True)
