# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create the manifests for a one-off command from those of the release: a pod that only waits, and its NetworkPolicies.

The command then runs by ``kubectl exec``, which loses no output, and keeps standard output and errors apart. The service's image may have no program that
waits, and no shell, so an init container copies BusyBox into the pod.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import disruption, labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.selectors import selects
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.temporary import TemporaryPod, owned
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.tools import TOOLS, copied_into

SHELL = (f"{TOOLS}/bin/sh", "-c", 'exec "$(command -v bash || command -v sh)"')
"""The command for the image's own shell, or else that of BusyBox."""
_OWN = "slipway.platform/run"
_ONLY_SERVERS = ("args", "lifecycle", "livenessProbe", "ports", "readinessProbe", "startupProbe")

# Only the first process of a container gets SIGTERM. It passes that on, and gives the command the pod's time to end.
_WAIT = f"""PATH={TOOLS}/bin
trap 'kill -TERM -1; while sleep 0.1; kill -0 -1; do :; done 2>/dev/null; exit' TERM
while :; do sleep 3600 & wait; done
"""


def pod(name: str, template: Object, tools: str, seconds: int) -> Object:
    """Return a pod with the program's container of a template. Its component is in no selector of a Service, so it gets no requests."""
    spec = {key: value for key, value in template["spec"].items() if key != "topologySpreadConstraints"}
    spec = copied_into(spec, tools)
    waiting = {key: value for key, value in spec["containers"][0].items() if key not in _ONLY_SERVERS}
    waiting["command"] = [f"{TOOLS}/bin/sh", "-c", _WAIT]
    spec |= {"activeDeadlineSeconds": seconds, "containers": [waiting], "restartPolicy": "Never"}
    if any("persistentVolumeClaim" in volume for volume in spec["volumes"]):
        # A disk is attached to one node.
        beside = {"labelSelector": {"matchLabels": labels.of(template)}, "topologyKey": labels.HOSTNAME}
        spec["affinity"] = spec.get("affinity", {}) | {
            "podAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 100, "podAffinityTerm": beside}]}
        }
    own = {key: value for key, value in labels.of(template).items() if key not in (labels.PROCESS, labels.SYNCED)}
    own |= {labels.COMPONENT: labels.RUN, _OWN: name}
    metadata = {"name": name, "labels": own, "annotations": template["metadata"].get("annotations") or {}}
    return disruption.spared({"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec})


def command(words: Sequence[str]) -> list[str]:
    """Return the arguments of ``kubectl exec``. The image's own programs go first, and a missing one gives status 127, as in a shell."""
    return [f"{TOOLS}/bin/sh", "-c", f'export PATH="$PATH:{TOOLS}/bin"; exec {TOOLS}/bin/env -- "$@"', "run", *words]


def policies(created: Object, template: Object, existing: Sequence[Object]) -> list[Object]:
    """Let the pod connect to everything that the template's pods may reach, and let nothing connect to it. The policies are deleted with the pod."""
    name, theirs = created["metadata"]["name"], labels.of(template)
    own = {"matchLabels": {_OWN: name}}
    limiting = [each["spec"] for each in existing if "Egress" in each["spec"]["policyTypes"] and selects(each["spec"]["podSelector"], theirs)]
    egress = [rule for spec in limiting for rule in spec.get("egress") or ()]
    temporary = TemporaryPod(name)
    found = [temporary.policy(own, "-0", ingress=[], egress=egress if limiting else None)]
    for number, (callee, rules) in enumerate(_callees(own, theirs, existing), 1):
        found.append(temporary.policy(callee, f"-{number}", ingress=rules))
    return [owned(each, created) for each in found]


def _callees(own: Object, theirs: dict[str, str], existing: Sequence[Object]) -> Iterator[tuple[Object, list[Object]]]:
    """Open the ports of other services that are open to the template's pods. Servers in other namespaces admit all pods of a service."""
    for policy in existing:
        rules = [
            rule | {"from": [{"podSelector": own}]}
            for rule in policy["spec"].get("ingress") or ()
            if any(set(peer) == {"podSelector"} and selects(peer["podSelector"], theirs) for peer in rule.get("from") or ())
        ]
        if rules:
            yield policy["spec"]["podSelector"], rules
