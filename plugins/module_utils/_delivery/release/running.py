# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the release that serves, and for each service the wanted image and the images that run."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, parts, primaries
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.applyset import ApplySet
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import DEPLOYMENT, FLUX_OWNER, POD, STATEFUL_SET, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.objects import plain
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.served import version_of
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history


@dataclass(frozen=True)
class Running:
    """``revision`` is 0 before the first release. ``revisions``: ``{revision, status, created, restores, author}``, oldest first.

    ``services``, by name: ``{image, digest, replicas, ready_replicas, pods: [{name, digest, ready}], as_wanted}``, and ``processes`` with the same for each
    further one; ``images``, by name: ``{reference, tag}`` of the images that were given to the release, in the format of the role ``release``.

    Under Flagger, a service describes the pods that serve, and has ``flagger``: ``{state, reason, image}`` of the committed version.

    ``synced``: the services with a pod that runs files from ``watch``, also one that is just ending.
    """

    revision: int
    revisions: list[dict[str, Any]]
    services: dict[str, dict[str, Any]]
    images: dict[str, dict[str, str]]
    changed: bool = False
    synced: list[str] = field(default_factory=list)


def read(params: Mapping[str, Any]) -> Running:
    """Run ``release_info``; ``params`` are its options. A cluster that does not exist runs nothing."""
    params = plain(dict(params), "options")
    try:
        client = Client.open(params["kubeconfig"])
    except InvalidInput:
        if Path(params["kubeconfig"]).exists():
            raise
        return Running(0, [], {}, {})
    namespace, name = params["namespace"], params["name"]
    revisions = history.read(client, namespace, name)
    now = history.current(revisions)
    deployments = client.find(DEPLOYMENT, namespace, labels=ApplySet(name, namespace).selector)
    if now:  # without the new versions of a rollout, which run beside those of the release; Flux adds services that no revision has
        released = {m["metadata"]["name"] for m in now.manifests if m["kind"] == "Deployment"}
        deployments = [d for d in deployments if d["metadata"]["name"] in released or FLUX_OWNER in d["metadata"]["labels"]]
    pods = client.find(POD, namespace) if deployments else []
    listed = [{"revision": r.number, "status": r.status, "created": r.created, "restores": r.restores, "author": r.author} for r in revisions]
    serving = primaries.serving(deployments, primaries.lookup(client, namespace))
    found = services([*serving, *_stateful_sets(client, namespace, name)], pods)
    for target in filter(primaries.is_target, deployments):
        service = target["metadata"]["name"]
        primary = next((d for d in serving if d["metadata"]["name"] == service + parts.PRIMARY), None)
        progress = primaries.progress(target, primary, client.get(primaries.CANARY, namespace, service))
        found[service]["flagger"] = progress | {"image": _container(target)["image"]}
        found[service]["as_wanted"] &= progress["state"] == primaries.SERVING
    synced = sorted({parts.service_of(pod) for pod in pods if labels.is_synced(pod)})
    for service in found.keys() & synced:
        found[service]["as_wanted"] = False
    return Running(now.number if now else 0, listed, found, images(deployments), synced=synced)


def without_history(client: Client, namespace: str, pods: Iterable[Mapping[str, Any]]) -> Running:
    """Read the services from their Deployments alone, for a caller who may read no Secrets."""
    listed = client.find(DEPLOYMENT, namespace, labels=ApplySet(namespace, namespace).selector)
    released = [each for each in listed if labels.of(labels.template(each)).get(labels.COMPONENT) != labels.NEXT]
    serving = primaries.serving(released, primaries.lookup(client, namespace))
    versions = images(each | {"metadata": each["metadata"] | {"name": primaries.name_of(each)}} for each in released)
    serving += _stateful_sets(client, namespace, namespace)
    return Running(0, [], services(serving, map(dict, pods)), versions)


def _stateful_sets(client: Client, namespace: str, name: str) -> list[Object]:
    return client.find(STATEFUL_SET, namespace, labels=f"{ApplySet(name, namespace).selector},{labels.PROCESS}")


def services(deployments: Iterable[Object], pods: Iterable[Object]) -> dict[str, dict[str, Any]]:
    """Return the wanted image of each service and the images of its pods. The first container is the service, the others are sidecars."""
    pods = list(pods)
    seen = [(d, _service(d, [p for p in pods if _selected(p, d)])) for d in deployments]
    found = {primaries.name_of(d): one for d, one in seen if not parts.process_of(d)}
    for deployment, one in seen:
        if parts.process_of(deployment) and (service := found.get(parts.service_of(deployment))):
            service.setdefault("processes", {})[parts.process_of(deployment)] = one
            one |= {"companion": True} if parts.is_companion(deployment) else {}
            service["as_wanted"] &= one["as_wanted"] and ("companion" in one or one["digest"] == service["digest"])
    return found


def images(deployments: Iterable[Object]) -> dict[str, dict[str, str]]:
    """Return the images for a release that keeps these versions. A Deployment without a version is left out, because its score.yaml names the image."""
    versions = {d["metadata"]["name"]: version_of(d) for d in deployments}
    return {name: {"reference": each.image, "tag": each.tag} for name, each in versions.items() if each.tag}


def _container(deployment: Object) -> Object:
    found: Object = deployment["spec"]["template"]["spec"]["containers"][0]
    return found


def _service(deployment: Object, pods: list[Object]) -> dict[str, Any]:
    container = _container(deployment)
    status, replicas = deployment.get("status") or {}, deployment["spec"].get("replicas", 1)
    wanted, ready = _digest(container["image"]), status.get("readyReplicas", 0)
    found = [_pod(p, container["name"]) for p in pods if not p["metadata"].get("deletionTimestamp")]
    return {
        "image": container["image"],
        "digest": wanted,
        "replicas": replicas,
        "ready_replicas": ready,
        "pods": found,
        "as_wanted": ready >= replicas and all(p["digest"] == wanted for p in found),
    }


def _pod(pod: Object, container: str) -> dict[str, Any]:
    statuses = (pod.get("status") or {}).get("containerStatuses") or []
    status: Object = next((s for s in statuses if s["name"] == container), {})
    return {"name": pod["metadata"]["name"], "digest": _digest(status.get("imageID", "")), "ready": bool(status.get("ready"))}


def _digest(reference: str) -> str:
    """Return ``sha256:<hex>`` from a reference by digest or from an image ID; empty for a reference by tag."""
    _, found, digest = reference.rpartition("sha256:")
    return f"sha256:{digest}" if found else ""


def _selected(pod: Object, deployment: Object) -> bool:
    wanted = (deployment["spec"]["selector"].get("matchLabels") or {}).items()
    return wanted <= labels.of(pod).items()
