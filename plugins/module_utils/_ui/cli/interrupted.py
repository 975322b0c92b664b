# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Say what Ctrl-C has left of a release: the versions that serve, and the commands to go on or back."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, parts, ready
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import POD, Object
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import served
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.session import EnvironmentSession

_SECONDS = 10


def lines(place: EnvironmentSession, playbook: str) -> Iterator[str]:
    try:
        client, namespace = Client.open(place.kubeconfig), place.note.state_backend["services_namespace"]
        client.until = client.clock() + _SECONDS
        revisions, pods = history.read(client, namespace, namespace), client.find(POD, namespace)
    except SlipwayError as error:
        yield f"It is unknown which versions serve: {error.message}"
        return
    yield from _serving(revisions, pods)
    # Without a pending release, a rollback would remove the version that served before this run.
    for each in history.pending(revisions)[-1:]:
        yield f"Release {each.number} has not ended."
        if history.current(revisions) and playbook != "rollback":
            yield f"To go back: ./slipway {place.inventory.name} rollback"


def _serving(revisions: Sequence[history.Revision], pods: Sequence[Object]) -> list[str]:
    """Count the ready pods of each version. Pods have no label with their version, so the releases name the images."""
    ordered = [*revisions, *filter(None, [history.current(revisions)])]
    tags = {(name, one.image): one.tag for each in ordered for name, one in served.versions(each.manifests).items()}
    live = [pod for pod in pods if ready.is_ready(pod) and not pod["metadata"].get("deletionTimestamp")]
    web = [pod for pod in live if labels.of(pod).get(labels.COMPONENT) == "service"]
    counted = Counter((parts.service_of(pod), pod["spec"]["containers"][0]["image"]) for pod in web)
    found = [
        f"{name} serves {tags.get((name, image)) or image} with {count} pod{'' if count == 1 else 's'}." for (name, image), count in sorted(counted.items())
    ]
    return found or ["No pod of a service is ready."]
