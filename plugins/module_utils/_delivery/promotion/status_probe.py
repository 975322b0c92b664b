# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Probe the services of an environment for its status, without adding anything to their pods."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Verdict
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, parts
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import DEPLOYMENT
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import asking, examining, judge, requests, standards
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.judge import Answer
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.visiting import ENTRY_ONLY


@dataclass(frozen=True)
class ProbeResults:
    """By service: the ``answers``, and the seconds for which a new pod must ``settle``.

    ``unknown``: why nobody was asked.
    """

    answers: Mapping[str, Sequence[Answer]] = field(default_factory=dict)
    settle: Mapping[str, int] = field(default_factory=dict)
    unknown: str = ""

    def of(self, service: str) -> tuple[Verdict | None, str]:
        """Return the verdict and its reason. The verdict is None for a service without a request."""
        if self.unknown:
            return Verdict.UNKNOWN, f"it could not be asked: {self.unknown}"
        answers = [answer for answer in self.answers.get(service, ()) if answer.counts]
        verdict = judge.worst(answers)
        return verdict, "; ".join(answer.line for answer in answers if answer.verdict is verdict)


def look(client: Client, namespace: str, gateway: asking.Gateway) -> ProbeResults:
    try:
        listed = client.find(DEPLOYMENT, namespace, labels.selector(""))
        deployments = {name: own for name, own in parts.deployments(listed).items() if name == parts.service_of(own)}
        routing = asking.routing_objects(client, namespace)
        wanted = {name: requests.of(own, routing, gateway.https_port) for name, own in deployments.items()}
        records = standards.read_all(client, namespace)
    except SlipwayError as error:
        return ProbeResults(unknown=error.message)
    images = {name: standards.image_of(own) for name, own in deployments.items()}
    before = {name: records[name].standard(image) for name, image in images.items() if name in records}
    asker = asking.Asker(asking.cluster_of(client), namespace, gateway.ca_file)
    answers = examining.examine(asker, wanted, asking.GLANCE, before, ENTRY_ONLY)
    return ProbeResults(answers, {name: own["spec"].get("minReadySeconds", 0) for name, own in deployments.items()})
