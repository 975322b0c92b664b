# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A project from `new`, whose owner has installed the collection's tarball and brought a service of their own."""

from __future__ import annotations

import json
import os
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import yaml
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.endpoint import HttpEndpoint
from support import go
from support.installed import built_file
from support.shell import Shell, with_own_home

HERE = Path(__file__).parent
PLACE = Path(tempfile.gettempdir(), "slipway-strangers")
PROJECT, OUTPUT, HOME = PLACE / "shop", PLACE / "output", PLACE / "home"
SHELL, SCAN_DATABASE = PLACE / "shell", "SLIPWAY_SCAN_DATABASE"
SERVICE = PROJECT / "services/shop"
INVENTORY = PROJECT / "inventories/local/group_vars/all.yml"
PROD = PROJECT / "inventories/local-prod"
HOSTS = {"local": "shop.localhost", "local-stage": "shop.stage.localhost", "local-prod": "shop.prod.localhost"}


def types(line, ends=0):
    """Run a command in the project, and return its output."""
    path = f"{Path(sys.prefix, 'bin')}:{os.environ['PATH']}"
    began = time.monotonic()
    done = Shell(SHELL, (SCAN_DATABASE,), with_own_home(HOME) | {"PATH": path}).types(line)
    words = re.sub(r"[^\w.]+", "-", line).strip("-.")[:50]
    (OUTPUT / f"{len(list(OUTPUT.iterdir())):03}-{words}").write_text(done.stdout)
    print(f"\n {line[:80]}: {time.monotonic() - began:.0f} s", end=" ", flush=True)
    assert done.returncode == ends, f"`{line}` ended with {done.returncode}:\n{done.stdout}"
    return done.stdout


def exists():
    return (PROJECT / ".slipway/local/kubeconfig").exists()


def create():
    assert not exists(), f'the cluster of an earlier run stands in {PROJECT}; remove it with ARGS="-k removal"'
    shutil.rmtree(PLACE, ignore_errors=True)
    PLACE.mkdir(mode=0o700)
    for folder in (OUTPUT, HOME):
        folder.mkdir()
    with socket.create_server(("127.0.0.1", 0)) as soon_closed:  # without grype's server, scans use the sample database
        SHELL.write_text(f"export {SCAN_DATABASE}=http://127.0.0.1:{soon_closed.getsockname()[1]}\n")
    types(f"ansible-galaxy collection install --offline {built_file(PLACE)}")
    types("ansible-playbook slipway.platform.new -i localhost, -e path=shop -e environments=local && cd shop")
    shutil.rmtree(SERVICE)
    shutil.copytree(HERE / "service", SERVICE)
    shutil.copy(go.program(HERE / "shop", "shop"), SERVICE / "shop")
    configure(INVENTORY, slipway_services=[{"name": "shop", "source": "services/shop"}])
    types("git init --quiet")


def configure(path, **settings):
    """Set variables of an inventory or a policy."""
    path.write_text(yaml.safe_dump(yaml.safe_load(path.read_text()) | settings, sort_keys=False))


def commit(behavior):
    """Commit the next version of the service, and return its name."""
    taken = subprocess.run(["git", "rev-list", "--all"], cwd=PROJECT, capture_output=True, text=True, check=True)
    version = f"v1.{len(taken.stdout.split())}.0"
    (SERVICE / "behavior").write_text(behavior)
    (SERVICE / "version").write_text(version)
    types(f"git add --all && git commit --quiet --message={behavior}")
    return version


def serving(environment):
    """Return the version that users get, in each of several requests."""
    port = yaml.safe_load(INVENTORY.read_text())["ingress_https_port"]
    site = HttpEndpoint(f"https://{HOSTS[environment]}:{port}/", PROJECT / f".slipway/{environment}/tls/ca.crt")
    answers = [site.get("/orders") for _ in range(6)]
    assert {status for status, _ in answers} == {200}, answers
    (version,) = {body.split()[1].decode() for _, body in answers}
    return version


def verdicts(environment):
    """Return the verdict of each check in the last verification."""
    records = [json.loads(path.read_text()) for path in (PROJECT / f".slipway/{environment}/evidence").glob("*.shop.*")]
    return {record["check"]: record["verdict"] for record in records}


def remove():
    if exists():
        types("./slipway local teardown --no-save --purge")
    shutil.rmtree(PLACE / "shop", ignore_errors=True)
