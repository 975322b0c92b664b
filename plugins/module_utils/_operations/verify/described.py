# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe a check for the reader of its record: its claim, its steps, and the commands that repeat it."""

from __future__ import annotations

import shlex
from collections.abc import Iterator

from ansible_collections.slipway.platform.plugins.module_utils._clients.http.endpoint import curl_arguments
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import NAME, SERVICE_NAME
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.server import Address
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import (
    admission,
    cloudwatch,
    health_check,
    mesh,
    network,
    observed,
    readiness,
    rollout,
    scheduled,
    secret,
    uptime,
)
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.request import Request

_CLAIMS = {
    "answer": health_check.CLAIM,
    "uptime": uptime.CLAIM,
    "jobs": scheduled.CLAIM,
    "readiness": readiness.CLAIM,
    "network": network.CLAIM,
    "mesh": mesh.CLAIM,
    "secrets": secret.CLAIM,
    "admission": admission.CLAIM,
    "observability": observed.CLAIM,
    "rollout": rollout.CLAIM,
}


def claim(name: str, request: Request) -> str:
    if request.asks_cloudwatch(name):
        return cloudwatch.CLAIM
    if name == "observability" and observed.is_balanced(request.observability):
        return observed.BALANCED_CLAIM
    return _CLAIMS[name]


def asked(name: str, request: Request) -> tuple[str, ...]:
    sent = f"requested {request.url} {observed.REQUESTS} times with the same random X-Request-Id"
    if request.asks_cloudwatch(name):
        return (sent, *cloudwatch.ASKED)
    namespaces = f"in namespace {request.namespace} and in namespace {request.store_namespace}"
    dry_run = f"server-side dry run of pods in namespace {request.namespace}"
    return {
        "answer": health_check.ASKED,
        "uptime": uptime.ASKED,
        "jobs": scheduled.ASKED,
        "readiness": (
            f"ran {shlex.join(request.break_command)} in a ready pod",
            "read the EndpointSlices ten times a second",
            f"requested {request.url} continuously",
        ),
        "network": (
            "from the service's pod: its bindings, and a listener in another namespace",
            "from a pod without policies: the same listener",
            "from that pod under a policy that denies everything: the same listener",
        ),
        "mesh": mesh.ASKED,
        "secrets": (f"hashed in the pod, {namespaces}, with a key that was thrown away",),
        "admission": (f"{dry_run}: a violating pod for each rule, and a compliant pod",),
        "observability": (sent, *_searches(request)),
        "rollout": (
            "restarted the Deployment with its own strategy",
            f"requested {request.url} until the last old pod was gone",
        ),
    }[name]


def _searches(request: Request) -> Iterator[str]:
    is_balanced = observed.is_balanced(request.observability)
    if is_balanced:
        yield "read the memory of its pods from the metrics"
    else:
        yield "read the gateway's counter of this service, before and after"
    if Address.of(request.observability, "loki"):
        yield "searched the logs for this id, and for another one that nobody sent"
    if Address.of(request.observability, "jaeger") and not is_balanced:
        yield "searched the traces for that of the last request"


def replay(name: str, request: Request, tools: str) -> tuple[str, ...]:
    kubectl = shlex.join(["kubectl", "--kubeconfig", str(request.kubeconfig), "-n", request.namespace])
    inside = f"{kubectl} exec {shlex.quote(f'deploy/{request.service}')} --"
    selector = shlex.quote(f"{SERVICE_NAME}={request.service}")
    beside = f"{kubectl} debug POD --profile=restricted --stdin --image={shlex.quote(tools or 'BUSYBOX')}"
    trusting = shlex.join(["curl", *(["--cacert", str(request.ca_file)] if request.ca_file else [])])
    asking = shlex.join(curl_arguments(request.url))
    return {
        "answer": (f"{trusting} --include {asking}",),
        "uptime": (f"{kubectl} get pods --watch -l {shlex.quote(f'{NAME}={request.service}')}",),
        "jobs": (f"{kubectl} get cronjobs,jobs -l {shlex.quote(f'{NAME}={request.service}')}",),
        "readiness": (
            f"{kubectl} get endpointslices -l {selector} -w &",
            f"{inside} {shlex.join(request.break_command)}",
            f"{inside} {shlex.join(request.restore_command)}",
        ),
        "network": (f"{beside} -- busybox nc -w 5 HOST PORT",),
        "mesh": (f"{kubectl} get peerauthentications,authorizationpolicies --output yaml",),
        "secrets": (f"{beside} --target=CONTAINER -- busybox sha256sum /proc/1/root/FILE",),
        "admission": (f"{kubectl} run probe --image=registry.invalid/probe:none --dry-run=server",),
        "observability": (f"curl --header 'X-Request-Id: ID' {asking}  # then search the logs for ID",),
        "rollout": (
            f"while {trusting} --fail --silent --output /dev/null {asking}; do :; done; echo lost a request &",
            f"{kubectl} rollout restart {shlex.quote(f'deploy/{request.service}')}",
        ),
    }[name]
