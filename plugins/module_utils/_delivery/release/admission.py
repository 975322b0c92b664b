# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the ValidatingAdmissionPolicy by which a namespace admits only listed images. ``_delivery/deployed/listing.py`` decides which these are.

https://kubernetes.io/docs/reference/access-authn-authz/validating-admission-policy/
"""

from __future__ import annotations

import json
from collections.abc import Callable, Container, Iterable, Sequence
from contextlib import suppress

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput, NotFound, NotReady
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import ADMITTED, read_json
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing, Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import apply as engine
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import kinds, labels, parts, ready
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.applyset import ApplySet
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import MANAGER, Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object, pod_of
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.plan import Request

POLICY, BINDING = kinds.BY_NAME["ValidatingAdmissionPolicy"], kinds.BY_NAME["ValidatingAdmissionPolicyBinding"]
NOTHING = f"none.invalid/none@sha256:{'0' * 64}"
"""For a workload that never has a pod. Each policy admits it, and no image has this digest."""
UNLISTED = f"none.invalid/unlisted@sha256:{'f' * 64}"
_SET = "admission"
_IMAGES = "slipway.platform/images"
_REFUSED = " is not released in the namespace "
_LONGEST = 100_000  # characters of an expression; with a longer one, the API server refuses every pod
_RELOAD = 1.1  # seconds; each API server compiles changed policies once a second
_PATIENCE = 30.0

# Pods decide. With the other kinds, a person gets the refusal at once, and not in an event of their controller.
_KINDS = {"": ["pods", "pods/ephemeralcontainers"], "apps": ["daemonsets", "deployments", "statefulsets"], "batch": ["cronjobs", "jobs"]}
# A dry run stores nothing. Check mode asks about images that are not listed yet, and verify.yml about one that does not exist.
_IN_EARNEST = f"!(request.dryRun && request.?options.?fieldManager.orValue('') == '{MANAGER}')"
_OF_OBJECTS = (
    "(oldObject == null ? [object] : [object, oldObject])"
    ".map(o, has(o.spec.jobTemplate) ? o.spec.jobTemplate.spec.template.spec : has(o.spec.template) ? o.spec.template.spec : o.spec)"
    ".map(s, (s.containers + s.?initContainers.orValue([]) + s.?ephemeralContainers.orValue([])).map(c, c.?image.orValue(''))"
    " + s.?volumes.orValue([]).filter(v, has(v.image)).map(v, v.image.?reference.orValue('')))"
)
# An object keeps the images that it has, so that its labels and finalizers can still change.
_NOT_LISTED = (
    "variables.images[0].filter(i, !((i.contains('@') ? i.substring(i.indexOf('@')) : i) in variables.listed)"
    " && !(size(variables.images) > 1 && i in variables.images[1]))"
)


def name(namespace: str) -> str:
    return f"slipway-images-{namespace}"


def key(image: str) -> str:
    """Return the part of a reference that the policy compares: ``@sha256:...``, since that decides what runs, or all of one without a digest."""
    return "".join(image.partition("@")[1:]) or image


def images_in(objects: Iterable[Object]) -> list[str]:
    """Return the images of the pods that these objects start, each once."""
    found = []
    for each in objects:
        spec = (pod_of(each) or {}).get("spec") or {}
        found += [one["image"] for part in ("initContainers", "containers") for one in spec.get(part) or ()]
        found += [one["image"]["reference"] for one in spec.get("volumes") or () if "image" in one]
        found += parts.smoke_images(each)
    return list(dict.fromkeys(found))


def in_use(client: Client, namespace: str) -> list[str]:
    """Return the images with which controllers may start pods."""
    return images_in(_at_work(_controllers(client, namespace)))


def of_others(client: Client, namespace: str) -> list[str]:
    """Return the images of workloads that Slipway does not manage, and those that a webhook adds to pods."""
    controllers = _controllers(client, namespace)
    foreign = [each for each in _at_work(controllers) if not _is_ours(each)]
    pods = [each for each in client.find(kinds.POD, namespace) if _is_replaced_if_lost(each)]
    declared = set(images_in(controllers))
    injected = [image for image in images_in(pods) if image not in declared]
    return list(dict.fromkeys([*images_in(foreign), *injected]))


def _controllers(client: Client, namespace: str) -> list[Object]:
    asked = [kinds.DAEMON_SET, kinds.DEPLOYMENT, kinds.REPLICA_SET, kinds.STATEFUL_SET, kinds.CRON_JOB, kinds.JOB]
    return [each for objects in client.map(lambda kind: client.find(kind, namespace), asked) for each in objects]


def _at_work(controllers: Sequence[Object]) -> list[Object]:
    owners = {each["metadata"]["uid"] for each in controllers}
    return [each for each in controllers if not _has_ended(each, owners)]


def _is_ours(controller: Object) -> bool:
    """A ReplicaSet or a Job that a controller has made has only the labels of its template."""
    return any(labels.of(each).get(labels.MANAGED) == "slipway" for each in (controller, pod_of(controller) or {}))


def _is_replaced_if_lost(pod: Object) -> bool:
    has_ended = (pod.get("status") or {}).get("phase") in ("Succeeded", "Failed")
    return bool(pod["metadata"].get("ownerReferences")) and not (has_ended or pod["metadata"].get("deletionTimestamp"))


def _has_ended(live: Object, owners: Container[str]) -> bool:
    """The cluster deletes the ReplicaSets of a Deployment a moment after it."""
    if any(each["kind"] == "Deployment" and each["uid"] not in owners for each in live["metadata"].get("ownerReferences") or ()):
        return True
    if live["kind"] == "Job":
        return ready.has_ended(live)
    return bool(live["kind"] == "ReplicaSet" and not live["spec"].get("replicas"))


def manifests(namespace: str, environment: str, images: Sequence[str]) -> tuple[Object, Object]:
    """Return the policy and its binding. They spell out the server's defaults, so that an unchanged list needs no write."""
    keys = json.dumps(sorted(set(map(key, (NOTHING, *images)))))
    if len(images) > ADMITTED.most or len(keys) > _LONGEST:
        raise InvalidInput(
            f"nothing was released: {namespace} would admit {len(images)} images, but a policy holds {ADMITTED.most}, in {_LONGEST} characters; "
            "shorten slipway_admission.images, divide the services among environments, or set slipway_admission.enabled: false"
        )
    advice = (
        f"{_REFUSED}{namespace}. Name it in a service, and release that to {environment} with site.yml or promote.yml. "
        "For a tool, add its digest to slipway_admission.images in the inventory, and run `site.yml`"
    )
    rule = {"apiVersions": ["v1"], "operations": ["CREATE", "UPDATE"], "scope": "Namespaced"}
    everything = {"matchPolicy": "Equivalent", "namespaceSelector": {}, "objectSelector": {}}
    policy = {
        "failurePolicy": "Fail",
        "matchConstraints": everything | {"resourceRules": [rule | {"apiGroups": [group], "resources": names} for group, names in _KINDS.items()]},
        "matchConditions": [{"name": "in-earnest", "expression": _IN_EARNEST}],
        "variables": [{"name": word, "expression": text} for word, text in (("listed", keys), ("images", _OF_OBJECTS), ("refused", _NOT_LISTED))],
        "validations": [
            {"expression": "size(variables.refused) == 0", "messageExpression": f"string(variables.refused[0]) + {json.dumps(advice)}", "reason": "Forbidden"}
        ],
    }
    here = everything | {"namespaceSelector": {"matchLabels": {labels.NAMESPACE_NAME: namespace}}}
    binding = {"policyName": name(namespace), "validationActions": ["Deny"], "matchResources": here}
    named = {"name": name(namespace)}
    return (
        {"apiVersion": POLICY.api_version, "kind": POLICY.kind, "metadata": named | {"annotations": {_IMAGES: json.dumps(list(images))}}, "spec": policy},
        {"apiVersion": BINDING.api_version, "kind": BINDING.kind, "metadata": named, "spec": binding},
    )


def listed(client: Client, namespace: str) -> list[str] | None:
    """Return the references in the policy, in the order in which they came; None if there is no policy."""
    live = client.get(POLICY, None, name(namespace))
    if live is None:
        return None
    return list(read_json((live["metadata"].get("annotations") or {}).get(_IMAGES, "[]"), f"{POLICY.kind} {name(namespace)}"))


def refused(client: Client, namespace: str, images: Sequence[str]) -> str:
    """Return the first of these images that the policy refuses now, or "". This is a dry run, which needs rights only in the namespace."""
    marks = {"slipway.platform/probe": "admission"}
    pod = {"metadata": {"labels": marks}, "spec": {"containers": [{"name": f"c{number}", "image": image} for number, image in enumerate(images)]}}
    spec = {"replicas": 0, "selector": {"matchLabels": marks}, "template": pod}
    probe = kinds.DEPLOYMENT.manifest("slipway-admission-probe", namespace, spec=spec)
    try:
        client.apply(kinds.DEPLOYMENT, probe, dry_run=True, manager="slipway-probe")
    except (Denied, InvalidInput, NotFound) as error:  # the rules of others may refuse it, too
        return next((image for image in images if f" {image}{_REFUSED}" in error.message), "")
    return ""


def check_served(client: Client) -> None:
    """Raise an error if the cluster is too old for a policy."""
    with suppress(NotFound):
        served = client.request("GET", f"/apis/{POLICY.api_version}", what=f"API {POLICY.api_version}")["resources"]
        if all(each["name"] != POLICY.plural for each in served):
            raise InvalidInput(
                f"nothing was released: {client.host} has no {POLICY.kind}, which needs Kubernetes 1.30; upgrade it, or set slipway_admission.enabled: false"
            )


def write(client: Client, namespace: str, objects: Sequence[Object], gained: Sequence[str], check: bool, progress: Progress) -> bool:
    """Apply the ``manifests``, wait until the ``gained`` images are admitted, and return whether anything changed.

    They are a set whose parent is in the namespace, so a teardown finds them.
    """
    done = engine.apply(client, Request(_SET, namespace, tuple(objects), wait=False, force=True, check=check), progress)
    if gained and not check:
        _await(client, lambda: not refused(client, namespace, gained[-1:]), progress)
    return done.changed


def remove(client: Client, namespace: str, check: bool, progress: Progress) -> bool:
    """Remove the policy, and return whether there was one. A user who may not read policies needs no such right if there never was one."""
    parent = (kinds.SECRET, namespace, ApplySet(_SET, namespace).parent_name)
    try:
        found = [kind for kind in (BINDING, POLICY) if client.get(kind, None, name(namespace))]
    except Denied:
        if client.get(*parent):
            raise
        return False
    if found and not check:
        for kind in found:
            client.delete(kind, None, name(namespace))
        client.delete(*parent)
        _await(client, lambda: not refused(client, namespace, [UNLISTED]), progress)
    return bool(found)


def _await(client: Client, counts: Callable[[], bool], progress: Progress) -> None:
    """A dry run reaches only one API server of several, so all get their time first."""
    progress(Passing("waiting for the cluster to read the list of admitted images"))
    client.until = None
    client.sleep(_RELOAD)
    if not any(counts() for _ in client.poll(_PATIENCE - _RELOAD, 0.2)):
        raise NotReady(f"nothing was released: after {_PATIENCE:.0f} s, {client.host} still uses the earlier list of admitted images; run this again")
