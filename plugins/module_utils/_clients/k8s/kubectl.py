# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reach the cluster with kubectl. It starts faster than Python imports a client, and it passes terminals and streams to a pod."""

from __future__ import annotations

import json
import shutil
import subprocess
from collections.abc import Generator, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import IO, TYPE_CHECKING
from urllib.parse import urlencode

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, Missing, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MIB, read_json
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, primaries, refusals
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object

if TYPE_CHECKING:  # the daily commands start without the client
    from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client

_GROUPS = {
    "deployments": "apis/apps/v1",
    "statefulsets": "apis/apps/v1",
    "cronjobs": "apis/batch/v1",
    "networkpolicies": "apis/networking.k8s.io/v1",
}
_KINDS = {"deployments": "Deployment", "statefulsets": "StatefulSet", "cronjobs": "CronJob"}
_DEADLINE = "--request-timeout=30s"


@dataclass(frozen=True)
class Kubectl:
    """``namespace`` is that of the services."""

    program: str
    kubeconfig: Path
    namespace: str

    @classmethod
    def find(cls, kubeconfig: Path, namespace: str, progress: Progress) -> Kubectl:
        """Take the embedded cluster's kubectl, or else the user's, or else download the pinned one."""
        found = shutil.which("kubectl", path=kubeconfig.parent / "bin") or shutil.which("kubectl") or _pinned(progress)
        return cls(str(found), kubeconfig, namespace)

    def client(self) -> Client:
        """Return the full client for the same cluster. Its import takes about a second."""
        from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client

        return Client.open(self.kubeconfig)

    def argv(self, *words: str) -> list[str]:
        return [self.program, f"--kubeconfig={self.kubeconfig}", f"--namespace={self.namespace}", *words]

    def path(self, plural: str, name: str = "", namespace: str = "", **query: str) -> str:
        """Return the path of a request. Raw requests need no discovery, which would double the time."""
        path = f"/{_GROUPS.get(plural, 'api/v1')}/namespaces/{namespace or self.namespace}/{plural}/{name}".rstrip("/")
        return f"{path}?{urlencode(query)}" if query else path

    def get(self, plural: str, name: str = "", namespace: str = "", **query: str) -> Object:
        answer: Object = read_json(self.call("get", "--raw", self.path(plural, name, namespace, **query)), f"the answer for {plural}")
        return answer

    def items(self, plural: str, selector: str = "", namespace: str = "") -> list[Object]:
        return list(self.get(plural, namespace=namespace, labelSelector=selector)["items"] or ())

    def workloads(self, service: str, plurals: Sequence[str] = ("deployments", "cronjobs")) -> dict[str, Object]:
        """Return the workload of each process in the release. A new version that a rollout still judges is left out."""

        def named(name: str) -> Object | None:
            return next(iter(self.items("deployments", f"{labels.NAME}={name}")), None)

        own = labels.selector(service)
        listed = ({"kind": _KINDS[plural], **each} for plural in plurals for each in self.items(plural, own))
        found = {
            labels.process(labels.of(each)): each
            for each in primaries.serving(listed, named)
            if labels.of(labels.template(each)).get(labels.COMPONENT) != labels.NEXT
        }
        if not found:
            raise NotFound(f"{service} has no release in the namespace {self.namespace}: release it first")
        return found

    def create(self, plural: str, manifest: Object, keep: Sequence[int] = ()) -> Object:
        """``keep``: descriptors that stay open until kubectl has ended."""
        answer: Object = read_json(self.call("create", "--raw", self.path(plural), "--filename=-", stdin=json.dumps(manifest).encode(), keep=keep), plural)
        return answer

    def call(self, *words: str, stdin: bytes = b"", keep: Sequence[int] = ()) -> bytes:
        done = subprocess.run(self.argv(_DEADLINE, *words), input=stdin, capture_output=True, check=False, pass_fds=keep)
        if done.returncode:
            raise failure(done.stderr)
        return done.stdout

    def refusal(self, verb: str, plural: str, group: str) -> str:
        """Name a right in the namespace and its role, if the server says that the caller lacks it; otherwise ""."""
        argv = self.argv(_DEADLINE, "auth", "can-i", verb, f"{plural}.{group}")
        said = subprocess.run(argv, stdin=subprocess.DEVNULL, capture_output=True, check=False).stdout
        return refusals.lacking(verb, plural, group, self.namespace) if said.split()[:1] == [b"no"] else ""

    def start(self, path: str) -> subprocess.Popen[bytes]:
        """Begin a request whose answer is a stream. Read it with ``answer``."""
        return subprocess.Popen(self.argv("get", "--raw", path), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE)


def answer(process: subprocess.Popen[bytes]) -> Generator[str, None, None]:
    """Yield the lines of a request, and raise ``CommandFailed`` at their end if it failed. The process ends with the iterator."""
    with process:
        assert process.stdout
        assert process.stderr
        try:
            yield from lines(process.stdout)
            if process.wait() > 0:
                raise failure(process.stderr.read())
        finally:
            process.kill()


def lines(stream: IO[bytes]) -> Iterator[str]:
    """Yield the lines of a stream without their ends, and a very long one in pieces."""
    while line := stream.readline(MIB):
        yield line.decode(errors="backslashreplace").removesuffix("\n").removesuffix("\r")


def failure(stderr: bytes) -> CommandFailed:
    said = stderr.decode(errors="replace").strip().splitlines()
    reason = said[-1] if said else "it gave no reason"
    if advice := refusals.advice(reason):
        return CommandFailed(f"kubectl failed: {reason}{advice}", status=refusals.FORBIDDEN)
    return CommandFailed(f"kubectl failed: {reason}")


def _pinned(progress: Progress) -> Path:
    from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
    from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
    from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import fetch

    if not fetch.available("kubernetes-client"):
        raise Missing("kubectl is missing; install it: https://kubernetes.io/docs/tasks/tools/", program="kubectl")
    return fetch.ensure("kubernetes-client", build_cache.cache_dir(), Ticker(progress)).path / "kubectl"
