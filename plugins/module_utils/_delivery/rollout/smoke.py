# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Test the new version of a service: send requests to it through the gateway, and run a command in one of its pods."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import LOG_BYTES, TEST_LINES
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable, shortened, uncoloured
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.endpoint import FAILURES, HttpEndpoint
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.response import Refused
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.execute import Target
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ready import is_ready
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.service import Cluster
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import markup
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.judge import unsearched
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.compose import HEADER, NEXT
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.strategy import Request, Smoke

_ROUTED_SECONDS = 60.0
"""Least time in which the gateway or a load balancer may learn the addresses of the new pods. Until then, nobody answers."""
_SWITCHED_SECONDS = 15.0
"""Time in which it learns that testers get them. Until then, the old version answers."""
_NOBODY = (404, 502, 503, 504)
_WIDTH = 240
_FOR_ADDRESS = "only a command in a pod of its own gets the address of users and the CA; write `image: .` under smoke"


@dataclass(frozen=True)
class Fault:
    """A failed test. ``blames``: the version is its cause, and not the cluster or this machine's way to it.

    ``late``: it may be the gateway's delay. ``unknown``: the response shows nothing of the service, good or bad.
    """

    text: str
    blames: bool = True
    late: bool = False
    unknown: bool = False


def fault(cluster: Cluster, smoke: Smoke, pods: Sequence[Object], url: str, ca_file: Path | None) -> Fault | None:
    """Return the reason why the new version failed its smoke test, or None if it passed."""
    if smoke.command:
        pod = next((pod for pod in pods if is_ready(pod)), None)
        if pod is None:
            return Fault("no pod of the new version is ready", blames=False)
        target = Target(pod["metadata"]["namespace"], pod["metadata"]["name"], pod["spec"]["containers"][0]["name"])
        started, output = cluster.clock(), bytearray()
        try:
            cluster.execute(target, smoke.command, smoke.timeout, heard=output.extend)
        except (CommandFailed, Unreachable) as error:
            if isinstance(error, Unreachable) and cluster.clock() - started < smoke.timeout:
                raise  # a lost connection says nothing about the version, so the next run repeats the test
            cause = error.message.partition("\n")[0] if isinstance(error, CommandFailed) else overdue(smoke)
            lines = output[-LOG_BYTES.most :].decode(errors="replace").splitlines()
            step = _FOR_ADDRESS if any("SMOKE_" in line for line in lines) else ""
            return Fault(failure("smoke test", cause, lines, step))
    return _fault_of_requests(cluster, smoke.requests, url, ca_file, {HEADER: NEXT}, (_SWITCHED_SECONDS, max(_ROUTED_SECONDS, smoke.timeout)))


def failure(title: str, cause: str, output: Sequence[str], step: str = "") -> str:
    """Return the text of a failed program: its cause in the first line, then the end of its output."""
    left_out = ["[earlier lines are left out]"] if len(output) > TEST_LINES.most else []
    last = [shortened(uncoloured(line), _WIDTH).expandtabs().rstrip() for line in output[-TEST_LINES.most :]]
    shown = [f"  | {printable(line)}" for line in (*left_out, *last)]
    return "\n".join([f"its {title} failed: {printable(cause)}", *shown, *([f"  next:  {step}"] if step else [])])


def overdue(smoke: Smoke) -> str:
    return f"it did not end within {smoke.timeout} s (smoke.timeoutSeconds)"


def answered(smoke: Smoke, url: str, ca_file: Path | None) -> tuple[int, ...]:
    """Return the numbers of the requests that the old version answers as the new one must."""
    endpoint = HttpEndpoint(url, ca_file)
    return tuple(number for number, request in enumerate(smoke.requests) if _wrong(endpoint, request, {}) is None)


def lockout(cluster: Cluster, smoke: Smoke, before: Sequence[int], url: str, ca_file: Path | None) -> Fault | None:
    """Return the reason why the old version no longer works, although it answered the requests ``before``; None if it does."""
    return _fault_of_requests(cluster, [smoke.requests[number] for number in before], url, ca_file, {}, (_SWITCHED_SECONDS, _SWITCHED_SECONDS))


def _fault_of_requests(
    cluster: Cluster, requests: Sequence[Request], url: str, ca_file: Path | None, headers: Mapping[str, str], patience: tuple[float, float]
) -> Fault | None:
    """Repeat the requests until all responses are right, or for this time: after wrong responses, and after none."""
    if not requests:  # an HttpEndpoint takes long to load its certificates
        return None
    endpoint, started = HttpEndpoint(url, ca_file), cluster.clock()
    while wrong := _first_wrong(endpoint, requests, headers):
        if cluster.clock() - started >= patience[1 if wrong.late else 0]:
            return wrong
        cluster.sleep(1.0)
    return None


def _first_wrong(endpoint: HttpEndpoint, requests: Sequence[Request], headers: Mapping[str, str]) -> Fault | None:
    """A request with an unknown result must not hide a later one that fails."""
    unknown = None
    for request in requests:
        wrong = _wrong(endpoint, request, headers)
        if wrong and not wrong.unknown:
            return wrong
        unknown = unknown or wrong
    return unknown


def _wrong(endpoint: HttpEndpoint, request: Request, headers: Mapping[str, str]) -> Fault | None:
    try:
        response = endpoint.fetch(request.path, headers)
    except Refused as error:
        return Fault(f"{request.path} could not be asked: {error}", blames=False, unknown=True)
    except FAILURES as error:
        return Fault(f"{request.path} gave no response: {error}", blames=False, late=True)
    if response.status != request.status:
        lacks_route = response.is_of_balancer and response.status == 404
        text = f"{request.path} answered {response.status} instead of {request.status}"
        return Fault(text, blames=not lacks_route, late=response.status in _NOBODY)
    has_text = markup.has_text(response, request.contains)
    if has_text is None:
        return Fault(f"{request.path} answered, but {unsearched(request.contains)}", blames=False, unknown=True)
    return None if has_text else Fault(f"the response to {request.path} does not contain {request.contains!r}")
