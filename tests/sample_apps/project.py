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
from support import default_backups
from support.installed import built_file
from support.shell import Shell, with_own_home

HERE = Path(__file__).parent
SCAN_DATABASE = "SLIPWAY_SCAN_DATABASE"
DOMAINS = {"local": "localhost", "local-stage": "stage.localhost", "local-prod": "prod.localhost"}


def configure(path, **settings):
    """Set variables of an inventory or a policy."""
    path.write_text(yaml.safe_dump(yaml.safe_load(path.read_text()) | settings, sort_keys=False))


class Project:
    """``name``: that of the project and of its only service. ``place``: its folder among the temporary files."""

    def __init__(self, name, place):
        self.name = name
        self.place = Path(tempfile.gettempdir(), place)
        self.folder = self.place / name
        self.service = self.folder / "services" / name
        self.inventory = self.folder / "inventories/local/group_vars/all.yml"
        self.prod = self.folder / "inventories/local-prod"

    def tries(self, line):
        """Run a command in the project, and return the ended process."""
        environ = with_own_home(self.place / "home") | {"PATH": f"{Path(sys.prefix, 'bin')}:{os.environ['PATH']}"}
        began = time.monotonic()
        done = Shell(self.place / "shell", (SCAN_DATABASE,), environ).types(line)
        words = re.sub(r"[^\w.]+", "-", line).strip("-.")[:50]
        output = self.place / "output"
        (output / f"{len(list(output.iterdir())):03}-{words}").write_text(done.stdout)
        print(f"\n {line[:80]}: {time.monotonic() - began:.0f} s", end=" ", flush=True)
        return done

    def types(self, line, ends=0):
        """Run a command in the project, and return its output."""
        done = self.tries(line)
        assert done.returncode == ends, f"`{line}` ended with {done.returncode}:\n{done.stdout}"
        return done.stdout

    def exists(self):
        return (self.folder / ".slipway/local/kubeconfig").exists()

    def create(self, source, **settings):
        """Write the project. ``source``: the service's folder. ``settings``: of its item in the inventory."""
        assert not self.exists(), f'the cluster of an earlier run stands in {self.folder}; remove it with "-k removal"'
        shutil.rmtree(self.place, ignore_errors=True)
        default_backups.remove(self.folder)
        self.place.mkdir(mode=0o700)
        for folder in ("output", "home"):
            (self.place / folder).mkdir()
        # Without grype's server, scans use the sample database.
        with socket.create_server(("127.0.0.1", 0)) as soon_closed:
            port = soon_closed.getsockname()[1]
        (self.place / "shell").write_text(f"export {SCAN_DATABASE}=http://127.0.0.1:{port}\n")
        self.types(f"ansible-galaxy collection install --offline {built_file(self.place)}")
        options = f"-i localhost, -e path={self.name} -e environments=local"
        self.types(f"ansible-playbook slipway.platform.new {options} && cd {self.name}")
        shutil.rmtree(self.service)
        shutil.copytree(source, self.service)
        configure(self.inventory, slipway_services=[{"name": self.name, "source": f"services/{self.name}"} | settings])
        self.types("git init --quiet")

    def add_prod(self):
        """Add stage and prod, with a short soak, to the last commit."""
        self.types("./slipway local add-prod")
        policy = self.prod / "policy.yml"
        configure(policy, gates=yaml.safe_load(policy.read_text())["gates"] | {"soak": "10s"})
        self.types("git add --all && git commit --quiet --amend --no-edit")

    def commit(self, message, version_file):
        """Commit the next version of the service, and return its name. The service shows its ``version_file``."""
        taken = subprocess.run(["git", "rev-list", "--all"], cwd=self.folder, capture_output=True, check=True)
        version = f"v1.{len(taken.stdout.split())}.0"
        (self.service / version_file).write_text(version)
        self.types(f"git add --all && git commit --quiet --message={message}")
        return version

    def approved(self, version):
        """Ship up to the approvals, and give them. Return the output of `ship`."""
        waiting = self.types(f"./slipway local-prod ship {version}", ends=2)
        assert f"{version} waits in local-prod for: approvals" in waiting, waiting
        for name in ("alice", "bob"):
            self.types(f"./slipway local-prod approve {version} --signer {name}")
        return waiting

    def site(self, environment, name=None):
        """Return the service as its users reach it. ``name``: the beginning of another host's name."""
        port = yaml.safe_load(self.inventory.read_text())["ingress_https_port"]
        authority = self.folder / f".slipway/{environment}/tls/ca.crt"
        return HttpEndpoint(f"https://{name or self.name}.{DOMAINS[environment]}:{port}/", authority)

    def verdicts(self, environment):
        """Return the verdict of each check in the last verification."""
        paths = (self.folder / f".slipway/{environment}/evidence").glob(f"*.{self.name}.*")
        records = [json.loads(path.read_text()) for path in paths]
        return {record["check"]: record["verdict"] for record in records}

    def remove(self):
        if self.exists():
            self.types("./slipway local teardown --no-save --purge")
        shutil.rmtree(self.folder, ignore_errors=True)
        default_backups.remove(self.folder)
