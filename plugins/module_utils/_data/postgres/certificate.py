# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Switch a running server to a new certificate without ending connections.

The kubelet copies the Secret's new content into the pod, and ``pg_reload_conf`` makes the server read it; open connections keep the old certificate.
The kubelet checks Secrets once a minute, or immediately when the pod changes, so an annotation of the pod triggers it.
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotReady
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import POD
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import Pod, Psql

FILE = "/etc/postgresql-tls/tls.crt"
ANNOTATION = "slipway.platform/certificate"
PAUSE_SECONDS = 0.5
# PostgreSQL logs this text (src/backend/postmaster/postmaster.c) if it keeps the old certificate.
_KEPT = "SSL configuration was not reloaded"
_LOOK = f"""SELECT encode(sha256(pg_read_binary_file('{FILE}')), 'hex'),
(pg_stat_file('{FILE}')).modification <= pg_conf_load_time();
"""
_RELOAD = "SELECT pg_reload_conf();\n"


@dataclass(frozen=True)
class Request:
    """``wanted``: SHA-256 (hex) of the certificate file. The server must use it within ``seconds``."""

    pod: Pod
    wanted: str
    seconds: float = 150.0

    @classmethod
    def of(cls, pod: Pod, file: Path, seconds: float, check_mode: bool) -> Request:
        """Read the certificate from a file, which may be missing in check mode."""
        try:
            return cls(pod, hashlib.sha256(file.read_bytes()).hexdigest(), seconds)
        except OSError as error:
            if check_mode and isinstance(error, FileNotFoundError):
                return cls(pod, "", seconds)
            raise InvalidInput(f"the certificate {file} cannot be read: {error.strerror}", cert_file=str(file)) from error


@dataclass(frozen=True)
class Used:
    """``file``: SHA-256 of the file in the pod; ``loaded``: the server has read its files since this file was written."""

    file: str = ""
    loaded: bool = False


@dataclass(frozen=True)
class Result:
    """``before`` and ``after``: SHA-256 of the file that the server uses, or "" if it has not read the file in the pod."""

    before: str
    after: str
    diff: dict[str, str] = field(default_factory=dict)

    @property
    def changed(self) -> bool:
        return self.before != self.after


def use(
    request: Request,
    client: Client | None,
    psql: Psql | None,
    clock: Callable[[], float],
    sleep: Callable[[float], None],
    progress: Callable[[str], object],
    check_mode: bool = False,
) -> Result:
    """Wait until the server uses the wanted certificate. Raise ``NotReady`` if it is too late, or if the server rejects the certificate."""
    if client is None or psql is None:
        return _result(Used(), Used(request.wanted, True))
    before = _read_state(psql)
    if before == Used(request.wanted, True) or check_mode:
        return _result(before, Used(request.wanted, True))
    pod, ends = request.pod, clock() + request.seconds

    def wait_for(reached: Callable[[Used], bool], why: str) -> Used:
        for _ in Clock(clock, sleep).poll(ends - clock(), PAUSE_SECONDS):
            if reached(used := _read_state(psql)):
                return used
        raise NotReady(why)

    if before.file != request.wanted:  # a change to the pod makes the kubelet copy the file
        client.merge(POD, pod.namespace, pod.name, {"metadata": {"annotations": {ANNOTATION: request.wanted[:16]}}})
        progress(Passing(f"{pod.name}: waiting for the kubelet to copy the new certificate"))
        late = f"{FILE} in pod {pod.namespace}/{pod.name} is not the wanted certificate"
        wait_for(lambda used: used.file == request.wanted, f"{late}; check the Secret that the pod mounts")
    psql(_RELOAD)
    progress(f"{pod.name}: reloading its certificate")
    now = wait_for(lambda used: used.loaded, f"{pod.name} does not reload its files; see its log")
    if refused := [line for line in client.log(pod.namespace, pod.name, pod.container, lines=5) if _KEPT in line]:
        advice = "check whether certificate and key belong together"
        raise NotReady(f"{pod.name} keeps its old certificate: {' '.join(refused)}; {advice}")
    return _result(before, now)


def _read_state(psql: Psql) -> Used:
    file, _, loaded = psql(_LOOK).strip().partition("|")
    return Used(file, loaded == "t")


def _result(before: Used, after: Used) -> Result:
    used, then = (one.file if one.loaded else "" for one in (before, after))
    return Result(used, then, {"before": f"{used[:16]}\n" if used else "", "after": f"{then[:16]}\n" if then else ""})
