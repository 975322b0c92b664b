# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the pods and workloads of a service, and of one of its processes, by their labels."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence

from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import primaries
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kubectl import Kubectl, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import INSTANCE

NAME, COMPONENT, PROCESS = "app.kubernetes.io/name", "app.kubernetes.io/component", "slipway.platform/process"
MANAGED = "app.kubernetes.io/managed-by"
ASLEEP = "slipway.platform/asleep"
"""The label of the Deployment that marks a sleeping environment."""
WEB, RUN, NEXT = "web", "run", "next"
COMPONENTS = {WEB: ("service", NEXT), "migrate": ("migration",), RUN: (RUN,)}
"""The processes that score.yaml does not name, with the components of their pods."""


def selector(service: str) -> str:
    """Select the objects of a service; with "", of all. Flagger changes the name in the labels of its pods, but not the instance."""
    return f"{MANAGED}=slipway," + (f"{INSTANCE}={service}" if service else NAME)


def of(found: Object) -> dict[str, str]:
    return dict(found["metadata"].get("labels") or {})


def process(labels: Mapping[str, str]) -> str:
    component = labels.get(COMPONENT, "")
    return labels.get(PROCESS) or next((name for name, components in COMPONENTS.items() if component in components), component)


def choose(kind: str, word: str, known: Collection[str]) -> str:
    """Return the word if it is known; for "", the only known one."""
    if word in known:
        return word
    if word:
        raise InvalidInput(f"there is no {kind} `{word}`; {did_you_mean(word, known) or 'there is none at all'}")
    if len(known) != 1:
        raise InvalidInput(f"name the {kind}: {', '.join(sorted(known)) or 'there is none yet'}")
    return next(iter(known))


def workloads(kubectl: Kubectl, service: str, plurals: Sequence[str] = ("deployments", "cronjobs")) -> dict[str, Object]:
    """Return the workload of each process in the release. A new version that a rollout still judges is left out."""

    def named(name: str) -> Object | None:
        return next(iter(kubectl.items("deployments", f"{NAME}={name}")), None)

    serving = primaries.serving((each for plural in plurals for each in kubectl.items(plural, selector(service))), named)
    found = {process(of(each)): each for each in serving if _template_component(each) != NEXT}
    if not found:
        raise NotFound(f"{service} has no release in the namespace {kubectl.namespace}: release it first")
    return found


def template(workload: Object) -> Object:
    """Return the template of the pods of a Deployment or a CronJob."""
    found: Object = workload["spec"].get("jobTemplate", workload)["spec"]["template"]
    return found


def _template_component(workload: Object) -> str:
    return of(template(workload)).get(COMPONENT, "")
