# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The environments of `make rollout-test`, their releases, and the load of their users.

Two lanes share the cluster, its gateway and its metrics, so each rollout has a noisy neighbour. A third would starve the users on two slow cores.
"""

from __future__ import annotations

import json
import re
import shutil
import subprocess
import time
from collections import Counter
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from datetime import UTC, datetime
from pathlib import Path

from rollouts.versions import USERS
from support.load import load
from support.standing import Standing
from support.tree import CHECKOUT

INVENTORY = Path(__file__).parent / "hosts.yml"
SOURCE = Path(__file__).parent / "suspect"
STATE = CHECKOUT / ".slipway/rollouts"
HOST = Standing(INVENTORY, STATE)
HOST.run_seconds, HOST.command_seconds = 1200, 60
AUTHORITY = STATE / "tls/ca.crt"


@dataclass(frozen=True)
class Ran:
    """``outcome``: ``done``, ``rolled back``, ``waits``, ``killed`` or ``failed``. ``reason``: why the version was rolled back."""

    version: str
    outcome: str
    reason: str
    seconds: float
    shown: str


@dataclass
class Users:
    """The reports of the load generators, when they have ended."""

    reports: list = field(default_factory=list)

    @property
    def requests(self):
        return sum(each["requests"] for each in self.reports)

    @property
    def failed(self):
        return sum(each["failed"] for each in self.reports)

    def seen(self, version):
        return [each["tally"]["values"][version] for each in self.reports if version in each["tally"]["values"]]

    def share(self, version):
        """Return the share of all requests that this version answered."""
        return sum(each["requests"] for each in self.seen(version)) / self.requests


def service(version, variables=None, source=SOURCE, **rollout):
    """Return an item of slipway_services."""
    return {"name": "suspect", "source": str(source), "variables": {"VERSION": version, **(variables or {})}, "rollout": rollout}


def changed(folder, *replacements):
    """Copy the source of the service into a folder, with replacements in its files."""
    for path in SOURCE.glob("[!_]*"):
        text = path.read_text()
        for old, new in replacements:
            text = text.replace(old, new)
        (folder / path.name).write_text(text)
    return folder


def _faults(variables):
    """Return the variables that make the responses of a version worse for good."""
    lasting = {"FAILS", "SLOW"} & set(variables) and "UNTIL" not in variables
    return variables | {"VERSION": ""} if lasting else {}


class Lane:
    """An environment with its own namespace, host names and releases. ``settings``: further variables of its inventory."""

    def __init__(self, number, **settings):
        self.name = f"lane{number}"
        self.folder = STATE / self.name
        shutil.rmtree(self.folder, ignore_errors=True)
        shutil.copytree(STATE / "results", self.folder / "results")
        self.registry = HOST.result("registry")
        self._port = HOST.summary()["url"].rpartition(":")[2]
        self._running = None
        self._settings = {
            "slipway_environment": self.name,
            "slipway_namespace": self.name,
            "slipway_domain": f"{self.name}.localhost",
            "slipway_state_dir": str(self.folder),
            "cluster_provider": "existing",
            "ingress_embedded": True,
            "cluster_kubeconfig": str(STATE / "kubeconfig"),
            "registry_provider": "existing",
            **{f"registry_{key}": self.registry[key] for key in ("host", "ca_file", "auth_file", "pull_secret_file")},
            **settings,
        }

    def url(self, name="suspect"):
        return f"https://{name}.{self.name}.localhost:{self._port}"

    def run(self, *arguments, services=(), killed_after=None, **extra):
        """Run a playbook as a user does, or kill it after some seconds."""
        started = time.monotonic()
        late = None if killed_after is None else lambda: time.monotonic() - started > killed_after
        extra = self._settings | extra | ({"slipway_services": services} if services else {})
        done = HOST.run(*arguments, meanwhile=late, **extra)
        reason = re.search(r"was rolled back[^:]*: (.*)", done.stdout)
        outcome = "rolled back" if reason else {0: "done", 75: "waits", -9: "killed"}.get(done.returncode, "failed")
        if outcome != "rolled back":
            self._running = None
        return Ran(services[0]["variables"]["VERSION"] if services else "", outcome, reason[1] if reason else "", time.monotonic() - started, done.stdout)

    def release(self, *services, **options):
        done = self.run("playbooks/deploy.yml", services=services, **options)
        if done.outcome == "done":
            self._running = [_faults(each["variables"]) for each in services]
        return done

    def begin_with(self, variables=None):
        """Let a version with these faults serve, and return its name."""
        if self._running != [_faults(variables or {})]:
            done = self.release(service("before", variables, strategy="rolling"))
            assert done.outcome == "done", done.shown
        return self.serving()

    def serving(self, *options, name="suspect"):
        """Return the version that answers 30 requests, as the service itself names it; several, if they differ."""
        argv = ["curl", "--silent", "--show-error", "--cacert", AUTHORITY, "--write-out", "%{stderr}%header{x-version}\n", *options, f"{self.url(name)}?[1-30]"]
        return ", ".join(sorted(set(subprocess.run(argv, check=True, capture_output=True, text=True, timeout=60).stderr.splitlines()) - {""}))

    def objects(self):
        """Return the objects of the namespace that the next release depends on: their numbers, the rules of routes, and unfinished releases."""
        kinds = "deployments,services,networkpolicies,httproutes,configmaps,jobs,poddisruptionbudgets,secrets"
        found = json.loads(HOST.kubectl("get", kinds, f"--namespace={self.name}", "--output=json"))["items"]
        found = [each for each in found if not each["metadata"]["name"].startswith("slipway.")]  # records outlive their test
        statuses = Counter(each["metadata"].get("labels", {}).get("slipway.platform/status") for each in found)
        return {
            "kinds": Counter(each["kind"] for each in found if each["kind"] != "Secret"),
            "routes": [each["spec"] for each in found if each["kind"] == "HTTPRoute"],
            "releases": (statuses["deployed"], statuses["pending"]),
        }

    def next_decision(self):
        """Wait until the state of the rollout changes, and return the time."""
        argv = HOST.argv("get", "secrets", f"--namespace={self.name}", "--watch-only", "--output=name", "--request-timeout=60s")
        with subprocess.Popen(argv, stdout=subprocess.PIPE) as watch:
            assert watch.stdout.readline()
            watch.kill()
            return datetime.now(UTC)

    @contextmanager
    def load(self, names=("suspect",)):
        """Send requests during this block.

        Each client costs a TLS handshake every 10 s, when the gateway ends its connection. So there are just enough for the slowest version.
        """
        groups = [(f"{self.url(name)}{path}", ("--rate", str(rate), "--clients", str(rate // 3), *more)) for name in names for path, rate, more in USERS]
        with ExitStack() as stack:
            yield Users([stack.enter_context(load(url, AUTHORITY, "--tally-header", "X-Version", *options)) for url, options in groups])
