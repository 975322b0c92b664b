# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""List the world's general parts for the registry of parts. Instances, add-ons and operators report their own."""

from __future__ import annotations

from collections.abc import Iterator

from moto.elbv2.models import elbv2_backends

from simulator.application import Simulator
from simulator.world.parts import NOT_RUN, REAL, STAND_IN, Component
from simulator.world.settings import Settings

_ALWAYS = (
    Component("AWS's APIs", STAND_IN, "served by this machine; requests and responses are checked against botocore's service models"),
    Component("Route 53", REAL, "a name server that answers from the records; registrars and delegation are not simulated"),
    Component("ACM", STAND_IN, "issues a certificate once its validation records are in Route 53; the served certificate comes from a local CA"),
    Component("IAM policies", NOT_RUN, "stored, but evaluated only for pods, buckets, the tags of load balancers, and other accounts at ECR"),
    Component("KMS", STAND_IN, "keys exist and have policies; nothing is encrypted with them"),
    Component("CloudWatch Logs", NOT_RUN, "log groups exist; they store no logs"),
    Component("VPC", NOT_RUN, "subnets, NAT gateways and security groups exist; traffic uses this machine's networks"),
)


def parts(simulator: Simulator, settings: Settings) -> Iterator[Component]:
    yield from _ALWAYS
    if settings.registry:
        yield Component("ECR", REAL, "images are in a registry on this machine, behind ECR's tokens and rules; nothing is scanned, nothing expires")
    for name in settings.images:
        yield Component(name, STAND_IN, "an image that only answers its probes; the simulator does the program's work")
    if settings.pod_identity:
        yield Component("EKS Pod Identity", STAND_IN, "a webhook and an agent on this machine; pods reach S3 and other APIs with the policies of their role")
    if settings.volumes:
        yield Component("volumes of EBS and EFS", STAND_IN, "folders of this machine")
    if settings.kubeconfig:
        yield Component("EKS cluster", REAL, "the embedded cluster, on this machine's containers; access entries control its permissions")
        yield Component(
            "EKS Auto Mode", STAND_IN, "nodes of the embedded cluster: one at first, and another when pods wait for it; network policies are not enforced"
        )
    with simulator.lock:
        balancers = [each for backend in elbv2_backends[simulator.world.account_id].values() for each in backend.load_balancers.values()]
    for each in balancers:
        yield Component(f"load balancer {each.name}", STAND_IN, "Traefik, with the routes and rule order of an ALB; it reaches pods through NodePorts")
