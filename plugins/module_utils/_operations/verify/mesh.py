# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check the mesh with real connections to a pod of the service, from a pod inside the mesh and from a pod outside.

In the mesh, every ``connect()`` succeeds, so only an answer counts. Policies first admit both pods: a refusal then comes from the mesh, and from nothing else.
"""

from __future__ import annotations

import re
import secrets
import socket
import ssl
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import asdict, dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import mesh, tools
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.execute import Target
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import BY_NAME, CONFIG_MAP, NETWORK_POLICY, POD, kind_of
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ready import is_ready
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.service import Cluster, Subject
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.temporary import TemporaryPod
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import network
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.evidence import FAIL, PASS, UNKNOWN, Judgement

CLAIM = "the pod proves its identity, and refuses plain text and callers that no policy names"
ASKED = (
    "from a pod in the mesh that a policy admits: each port of a pod of the service",
    f"from a pod outside the mesh that a policy admits: the same ports in plain text, and port {mesh.TUNNEL} with TLS",
    "from the first pod, after its AuthorizationPolicy was removed: the same ports",
)
POLICY_SECONDS = 30.0
"""Time for a policy to reach the nodes."""
_MARK = "slipway.platform/verifies-mesh"
_ACCOUNT = BY_NAME["ServiceAccount"]


@dataclass(frozen=True)
class Seen:
    """``identity``: the name in the pod's certificate, if the mesh's CA has signed it; otherwise ``error`` says why not. ``exempt``: ports for plain text.

    The ports that answered: an ``admitted`` pod in the mesh, a ``plain`` request, and a ``forbidden`` pod in the mesh.
    """

    account: str
    identity: str
    error: str
    ports: Sequence[int]
    exempt: Sequence[int]
    admitted: Sequence[int]
    plain: Sequence[int]
    forbidden: Sequence[int]


def judge(seen: Seen) -> Judgement:
    if loose := [port for port in seen.plain if port not in seen.exempt]:
        return Judgement(FAIL, f"a plain request from outside the mesh was answered at {_ports(loose)}; run `site.yml`, and read its warnings")
    if seen.forbidden:
        return Judgement(FAIL, f"a pod in the mesh that no policy names was answered at {_ports(seen.forbidden)}")
    if not seen.identity:
        return Judgement(FAIL if seen.error.startswith("SSLCertVerificationError") else UNKNOWN, f"the pod showed no certificate of the mesh: {seen.error}")
    if not re.fullmatch(f"spiffe://[^/]+/{re.escape(seen.account)}", seen.identity):
        return Judgement(FAIL, f"the pod's identity is {seen.identity}, but it should end with {seen.account}")
    named = f"the pod is {seen.identity}"
    if not seen.ports:
        return Judgement(PASS, f"{named}; it has no TCP port to call")
    if not seen.admitted:
        return Judgement(UNKNOWN, f"{named}; no port answered an admitted pod's HTTP request, so a refusal proves nothing")
    strict = [port for port in seen.admitted if port not in seen.exempt]
    plain = [f"a plain request was refused at {_ports(strict)}"] if strict else []
    plain += [f"plain text is allowed at {_ports(seen.exempt)}, for a caller outside the mesh"] if seen.exempt else []
    return Judgement(PASS, "; ".join([named, *plain, f"a forbidden call failed at {_ports(seen.admitted)}, where an admitted one was answered"]))


def _ports(numbers: Sequence[int]) -> str:
    return f"port{'s' if len(numbers) > 1 else ''} {' and '.join(map(str, numbers))}"


def check(cluster: Cluster, subject: Subject, image: str) -> tuple[Judgement, dict[str, Any]]:
    """``image``: one with BusyBox, for the two pods."""
    if outside := [pod["metadata"]["name"] for pod in subject.pods if is_ready(pod) and not mesh.captured(pod)]:
        return Judgement(FAIL, f"the pod {outside[0]} is outside the mesh; run `site.yml`, and read its warnings"), {"outside": outside}
    if cluster.client.get(mesh.AUTHORIZATION, subject.namespace, mesh.GATE) is None:  # the check's own policy would then shut out all other callers
        return Judgement(FAIL, f"the namespace lacks the AuthorizationPolicy {mesh.GATE}; run `site.yml`"), {}
    pod = cluster.need(POD, subject.namespace, subject.target.pod)
    address, root = pod["status"]["podIP"], cluster.need(CONFIG_MAP, subject.namespace, "istio-ca-root-cert")["data"]["root-cert.pem"]
    ports = sorted({port["containerPort"] for each in pod["spec"]["containers"] for port in each.get("ports", ()) if port.get("protocol", "TCP") == "TCP"})
    exceptions = cluster.client.get(mesh.AUTHENTICATION, subject.namespace, mesh.plain_ports_name(subject.service))
    exempt = sorted(map(int, exceptions["spec"].get("portLevelMtls") or ())) if exceptions else []

    def answered(source: Target, tried: Sequence[int]) -> list[int]:
        peers = [network.Peer(str(port), address, port, "http") for port in tried]
        found = network.connect(cluster, source, peers, answers=True)
        return [int(each["name"]) for each in found if each["answer"]]

    with _probes(cluster, subject, image) as (name, inside, plain_pod):

        def shown() -> tuple[str, str]:
            return identity(tools.connect(cluster, plain_pod, address, mesh.TUNNEL), root)

        def policies_have_arrived() -> bool:
            shown_name, _ = shown()
            if not shown_name:
                return False
            return not ports or bool(answered(inside, ports))

        cluster.wait(policies_have_arrived, POLICY_SECONDS, 1.0)
        name_in_certificate, error = shown()
        admitted, plain = answered(inside, ports), answered(plain_pod, ports)
        cluster.client.delete(mesh.AUTHORIZATION, subject.namespace, name)
        cluster.wait(lambda: not answered(inside, admitted), POLICY_SECONDS, 1.0)
        account = f"ns/{subject.namespace}/sa/{subject.service}"
        without_policy = answered(inside, admitted)
        seen = Seen(account, name_in_certificate, error, ports, exempt, admitted, plain, without_policy)
    return judge(seen), asdict(seen)


def identity(connection: socket.socket, root: str) -> tuple[str, str]:
    """Return the name in a server's certificate if the CA ``root`` has signed it; otherwise nothing, and the error.

    In TLS 1.3, a server shows its certificate before it refuses a client.
    """
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.set_alpn_protocols(["h2"])
    connection.settimeout(network.CONNECT_SECONDS)
    try:
        context.load_verify_locations(cadata=root)
        with context.wrap_socket(connection) as secured:
            certificate: dict[str, Any] = secured.getpeercert() or {}
    except OSError as error:
        return "", f"{type(error).__name__}: {error}"
    finally:
        connection.close()
    return " ".join(value for kind, value in certificate.get("subjectAltName", ()) if kind == "URI"), ""


@contextmanager
def _probes(cluster: Cluster, subject: Subject, image: str) -> Iterator[tuple[str, Target, Target]]:
    """Start a pod in the mesh and another outside, and admit both to the service. Yield the name of their account and policies, and the two pods."""
    namespace, name, mark = subject.namespace, f"slipway-verify-{secrets.token_hex(4)}", {_MARK: subject.service}
    theirs, ours = subject.deployment["spec"]["selector"], {"matchLabels": mark}
    pods = {f"{name}-inside": mesh.AMBIENT, f"{name}-outside": "none"}
    shared = TemporaryPod(name, namespace, mark)

    def remove() -> None:
        for kind in (mesh.AUTHORIZATION, NETWORK_POLICY, POD, _ACCOUNT):
            for each in cluster.client.find(kind, namespace, f"{_MARK}={subject.service}"):
                cluster.client.delete(kind, namespace, each["metadata"]["name"])

    remove()  # a killed check may have left some
    try:
        for each in (
            shared.manifest(_ACCOUNT),
            shared.policy(ours, "-from", egress=[{"to": [{"podSelector": theirs}]}]),
            shared.policy(theirs, "-to", ingress=[{"from": [{"podSelector": ours}]}]),
        ):
            cluster.client.create(kind_of(each), each)
        probes = [TemporaryPod(own, namespace, mark | {mesh.LABEL: side}) for own, side in pods.items()]
        network.start_idle(cluster, subject.deployment["spec"]["template"]["spec"], image, probes, account=name)
        address = cluster.need(POD, namespace, f"{name}-outside")["status"]["podIP"]
        sources = [{"source": {"serviceAccounts": [f"{namespace}/{name}"]}}, {"source": {"ipBlocks": [address]}}]
        allow = {"action": "ALLOW", "selector": theirs, "rules": [{"from": sources}]}
        cluster.client.create(mesh.AUTHORIZATION, shared.manifest(mesh.AUTHORIZATION, spec=allow))
        yield name, Target(namespace, f"{name}-inside", network.IDLE), Target(namespace, f"{name}-outside", network.IDLE)
    finally:
        remove()
