# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check network policies with real connections from the services' pods, and from a pod without policies as a control.

The outside address is a pod in a namespace of its own, so no pod has to reach the machine that runs the check.
"""

from __future__ import annotations

import base64
import secrets
import threading
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from dataclasses import asdict, dataclass, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, NotReady, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import mesh, patches, pods
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.execute import Target
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import CONFIG_MAP, EVENT, NAMESPACE, NETWORK_POLICY, POD, SECRET, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import NAME
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pod_spec import RESTRICTED_CONTAINER
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ready import condition, is_ready
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.service import Cluster, Subject
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.temporary import TemporaryPod
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.tools import START_SECONDS, Tools
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import judge, programs
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.evidence import Judgement
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.secret import uses

CLAIM = "the pod reaches what it needs, and nothing else"
CONNECT_SECONDS = 5
_IDLE_SECONDS = 600
DENY_SECONDS = 10.0
# A resource of another type, or that the inventory provides, may speak any protocol, so a connection is enough. These get a message that they answer:
# an SSLRequest (PostgreSQL protocol §55.2.10) with S or N, PING with PONG or NOAUTH.
GREETING = {"postgresql": bytes.fromhex("0000000804d2162f"), "redis": b"PING\r\n", "outside": b"slipway\n", "tcp": b"\r\n", "provided": b""}
# In a mesh, the node accepts every connection. Most servers answer this, if only with an error.
_HTTP = b"GET /.well-known/slipway-verify HTTP/1.0\r\n\r\n"
IDLE = "free"
"""The container of a pod that only makes connections."""
_CALLER = {NAME: "free"}
Tried = list[dict[str, Any]]
"""For each connection: ``name``, ``answer``, ``error`` and ``seconds``."""

ENTRIES = ("type", "host", "port")  # of a binding; only these are read, and they are not secret


@dataclass(frozen=True)
class Peer:
    """A server to connect to. ``type`` selects the message that it answers."""

    name: str
    host: str
    port: int
    type: str


@dataclass(frozen=True)
class Outside:
    """The listener: its address and its answer. ``control``: what a pod without policies got from it."""

    peer: Peer
    word: str
    control: Tried


class Control:
    """The listener and the pod without policies, which all services of a verification share. Safe for threads."""

    def __init__(self, cluster: Cluster, tools: Tools) -> None:
        self._cluster, self._tools = cluster, tools
        self._free = Target(f"slipway-verify-{secrets.token_hex(4)}", "free", IDLE)
        self._pool, self._lock = ThreadPoolExecutor(1), threading.Lock()
        self._work: tuple[Future[Outside], Future[Tried]] | None = None

    def begin(self, subject: Subject) -> tuple[Future[Outside], Future[Tried]]:
        """Return the listener, and what the pod gets from it under a policy that denies everything.

        The first service lends the pods its user and its login to the registry.
        """
        template = subject.deployment["spec"]["template"]["spec"]
        names = [entry["name"] for entry in template.get("imagePullSecrets", [])]
        return self.begin_like(template, lambda: [self._cluster.need(SECRET, subject.namespace, name) for name in names])

    def begin_like(self, template: Object, pull_secrets: Callable[[], list[Object]]) -> tuple[Future[Outside], Future[Tried]]:
        """Begin with pods that have the user and the nodes of a pod's spec."""
        with self._lock:
            if self._work is None:
                outside = self._pool.submit(self._start, template, pull_secrets)
                self._work = outside, self._pool.submit(lambda: self._deny(outside.result()))
            return self._work

    def close(self) -> None:
        self._pool.shutdown()
        if self._work:
            with suppress(SlipwayError):  # the checks have named the error, and the pods end by themselves
                self._cluster.client.delete(NAMESPACE, None, self._free.namespace)

    def _start(self, template: Object, pull_secrets: Callable[[], list[Object]]) -> Outside:
        cluster, namespace, image = self._cluster, self._free.namespace, self._tools.image
        word, port = f"slipway-{secrets.token_hex(8)}", 20000 + secrets.randbelow(10000)  # no policy names the port
        cluster.client.create(NAMESPACE, NAMESPACE.manifest(namespace))
        for secret in pull_secrets():
            copied = SECRET.manifest(secret["metadata"]["name"], namespace, type=secret["type"], data=secret["data"])
            cluster.client.create(SECRET, copied)
        both = [TemporaryPod("free", namespace, _CALLER), TemporaryPod("outside", namespace)]
        start_idle(cluster, template, image, both, busy={"outside": programs.listen(port, word)})
        address = cluster.need(POD, namespace, "outside")["status"]["podIP"]
        listener = Outside(Peer("outside", address, port, "outside"), word, [])
        # A pod is ready before its program listens.
        cluster.wait(lambda: answered(connect(cluster, self._free, [listener.peer], 1), listener), DENY_SECONDS, 0.5)
        return Outside(listener.peer, word, connect(cluster, self._free, [listener.peer]))

    def _deny(self, outside: Outside) -> Tried:
        cluster, free = self._cluster, self._free
        if not answered(outside.control, outside):
            return outside.control
        deny_all = TemporaryPod("deny-all", free.namespace).policy({"matchLabels": _CALLER}, ingress=[], egress=[])
        cluster.client.create(NETWORK_POLICY, deny_all)
        # A policy needs a moment to reach the node. Where none is enforced, this waits until the deadline.
        cluster.wait(lambda: not answered(connect(cluster, free, [outside.peer], 1), outside), DENY_SECONDS, 0.5)
        return connect(cluster, free, [outside.peer], 2)


def check(
    cluster: Cluster,
    subject: Subject,
    needed: Sequence[Peer],
    tools: Tools,
    shared: Control,
) -> tuple[Judgement, dict[str, Any]]:
    """Try the needed peers and the outside address from the service's pod, and compare that with the control."""
    pod = subject.pod
    listener, under_denial = shared.begin(subject)
    source = tools.beside(pod).target
    outside, meshed = listener.result(), mesh.captured(pod)
    inside = connect(cluster, source, [*needed, outside.peer], answers=meshed)
    control, denied = outside.control, under_denial.result()
    seen = {"outside": asdict(outside.peer), "from_service": inside, "from_free_pod": control, "from_denied_pod": denied}
    tried = list(zip(needed, inside, strict=False))
    unsure = [peer for peer, result in tried if meshed and peer.type == "provided" and peer.name not in GREETING and not result["answer"]]
    allowed = {peer.name: bool(result["answer"]) for peer, result in tried if peer not in unsure}
    failures = [result["error"] for peer, result in tried if not result["answer"] and peer not in unsure]
    answers = (answered(inside, outside), answered(control, outside), answered(denied, outside))
    return judge.network(judge.Network(allowed, *answers, failures, [peer.name for peer in unsure])), seen


def bound(cluster: Cluster, subject: Subject) -> list[Peer]:
    """Return host and port of each binding that the service uses (Service Binding specification 1.0, well-known entries)."""
    names = sorted({use.secret for use in uses(subject.deployment["spec"]["template"]["spec"], subject.container) if not use.optional})
    bindings = [cluster.need(SECRET, subject.namespace, name) for name in names]
    entries = [{key: base64.b64decode(value).decode() for key, value in (secret.get("data") or {}).items() if key in ENTRIES} for secret in bindings]
    found = [Peer(entry["type"], entry["host"], int(entry["port"]), entry["type"]) for entry in entries if len(entry) == len(ENTRIES)]
    return [*found, *_provided(cluster, subject)]


def _provided(cluster: Cluster, subject: Subject) -> list[Peer]:
    """Return host and port of each resource that the inventory provides. A ConfigMap of its binding has them."""
    volumes = subject.deployment["spec"]["template"]["spec"].get("volumes", [])
    names = [source["configMap"]["name"] for volume in volumes for source in volume.get("projected", {}).get("sources", []) if "configMap" in source]
    data = [cluster.need(CONFIG_MAP, subject.namespace, name).get("data") or {} for name in names]
    return [Peer(entry["type"], entry["host"], int(entry["port"]), "provided") for entry in data if all(entry.get(key) for key in ENTRIES)]


def answered(results: Sequence[dict[str, Any]], outside: Outside) -> bool:
    return any(result["name"] == "outside" and result["answer"] == outside.word for result in results)


def _greeting(peer: Peer, answers: bool) -> bytes:
    """Return the message for a server. The name of a provided one is its type."""
    known = GREETING.get(peer.type, b"")
    return known or GREETING.get(peer.name) or _HTTP if answers else known


def connect(
    cluster: Cluster,
    source: Target,
    peers: Sequence[Peer],
    timeout: int = CONNECT_SECONDS,
    answers: bool = False,
) -> Tried:
    """Try the peers at once, from a container with BusyBox. With ``answers``, a bare connection counts for none."""
    arguments: list[str] = []
    for number, peer in enumerate(peers):
        arguments += [str(number), peer.host, str(peer.port), programs.escaped(_greeting(peer, answers)), str(timeout)]
    printed = cluster.execute(source, programs.shell(programs.CONNECT, *arguments), 2 * timeout + 15)
    lines = {number: rest for number, _, rest in (line.partition(" ") for line in printed.splitlines())}
    if len(lines) != len(peers):
        raise CommandFailed(f"{source} has told the result of {len(lines)} of {len(peers)} connections")
    return [_tried(peer, lines[str(number)], timeout) for number, peer in enumerate(peers)]


def _tried(peer: Peer, line: str, timeout: int) -> dict[str, Any]:
    began, ended, said = line.split(" ", 2)
    seconds = round(float(ended) - float(began), 2)
    if said.startswith("answer "):
        return {"name": peer.name, "answer": said.removeprefix("answer ") or "?", "error": "", "seconds": seconds}
    error = "TimeoutError: timed out" if seconds > timeout - 0.1 else said
    return {"name": peer.name, "answer": "", "error": error, "seconds": seconds}


def start_idle(
    cluster: Cluster,
    template: Object,
    image: str,
    idle: Sequence[TemporaryPod],
    account: str = "",
    busy: Mapping[str, Sequence[str]] | None = None,
) -> None:
    """Start pods with BusyBox that only wait. Raise ``NotReady`` as soon as it is certain that one will not start.

    ``template``: the spec of a pod, which lends its user, its nodes and its login to the registry.
    ``busy``: by the name of a pod, the command that it runs instead.
    """
    container = {
        "name": IDLE,
        "image": image,
        "workingDir": "/",
        "securityContext": RESTRICTED_CONTAINER,
        "resources": {"requests": {"cpu": "10m", "memory": "32Mi"}, "limits": {"memory": "64Mi"}},
    }
    spec = {
        "imagePullSecrets": template.get("imagePullSecrets", []),
        "securityContext": template.get("securityContext", {}),
        **({"serviceAccountName": account} if account else {}),
    }
    for pod in idle:
        command = list((busy or {}).get(pod.name, programs.IDLE))
        placed = replace(pod, placement=patches.placement(template))
        containers = [container | {"command": command}]
        cluster.client.create(POD, placed.pod(_IDLE_SECONDS, spec | {"containers": containers}))
    # Each pod gets its look, so that the second one's failure does not wait for the first.
    if cluster.wait(lambda: min(_has_started(cluster, pod) for pod in idle), START_SECONDS, 0.3) is None:
        names = " and ".join(pod.name for pod in idle)
        raise NotReady(f"the pods {names} in {idle[0].namespace} were not ready within {START_SECONDS:.0f} s")


def _has_started(cluster: Cluster, pod: TemporaryPod) -> bool:
    live = cluster.need(POD, pod.namespace, pod.name)
    cause = pods.stuck(live)
    if cause:
        events = cluster.client.find(EVENT, pod.namespace, fields=f"involvedObject.uid={live['metadata']['uid']}")
        if pods.awaits_pull_secret(live, events):
            return False
    if pods.unschedulable(live) and cluster.client.kind("karpenter.sh/v1", "NodePool") is None:
        cause = f"no node can run it: {condition(live, 'PodScheduled').get('message', '')}"
    if cause:
        raise NotReady(f"the pod {pod.namespace}/{pod.name} of the check can't start: {cause}")
    return is_ready(live)
