# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create the pods of the smoke tests that run apart from their service. ``_delivery/rollout/smoke_pod.py`` runs them.

They are no objects of a release. Its Deployment names their images, so that these are admitted, kept and saved.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from copy import deepcopy
from dataclasses import replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_file
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import patches
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import SMOKE_IMAGES, deployments, smoke_images
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Found
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import adopted_pod, configuration, disk, network, pod
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.configuration import Configuration
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import Context, Manifest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.inputs import Image
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import PINNED, Container, Workload

NOTE = ".slipway-smoke"
"""A file that a release adds to a service's description: the digests of its image and its ``smoke.stage``."""
_COMPONENT = "smoke"
_URL = "SMOKE_URL"
_LIMITS = {"memory": "1Gi"}
"""A browser does not start within the default of a service."""
_NOTHING = Configuration([], [], [], [], [])


def describe(context: Context) -> dict[str, Any]:
    """Return the pods, and their way to the service, as fields of ``Smoke``. Empty if there are none."""
    pods = _pods(context)
    if not pods:
        return {}
    gateway, address = context.gateway, _address(context)
    is_routed = address.startswith("https:")
    adopted = context.workload.adopted
    way = {
        "url": address,
        "gateway": gateway.internal_address if gateway and is_routed else "",
        "hosts": sorted({entry.host for entry in context.entries if "*" not in entry.host}),
        "names": sorted({context.name, *(adopted.service_names if adopted else ())}),
        "egress": network.of_smoke_tests(context),
    }
    return {"pods": pods, "way": way, **({"command": []} if context.workload.smoke_container else {})}


def with_images(context: Context, manifests: Sequence[Manifest]) -> list[Manifest]:
    """Return a service's manifests, with the images of its tests in an annotation of its Deployment."""
    specs = [each["template"]["spec"] for each in _pods(context)]
    images = {each["image"] for spec in specs for each in (*spec.get("initContainers", ()), *spec["containers"])} - {""}
    if not images:
        return list(manifests)
    deployment = deployments(manifests)[context.name]
    annotations = deployment["metadata"].get("annotations", {}) | {SMOKE_IMAGES: ",".join(sorted(images))}
    annotated = deployment | {"metadata": deployment["metadata"] | {"annotations": annotations}}
    return [annotated if each is deployment else each for each in manifests]


def with_own_address(context: Context, manifests: Sequence[Manifest]) -> list[Manifest]:
    """Return a service's manifests, with SMOKE_URL for a command that runs inside the service's pod.

    From there, the address of users would lead to the old version. The variable is the container's, because a command
    can't be given one, and the image may have no shell.
    """
    workload, address = context.workload, _loopback_address(context)
    if not (workload.smoke.get("command") and address) or workload.smoke_container or _URL in workload.main.variables:
        return list(manifests)
    deployment = deployments(manifests)[context.name]
    informed = deepcopy(deployment)
    container = informed["spec"]["template"]["spec"]["containers"][0]
    own = container.get("env") or []
    if all(each["name"] != _URL for each in own):
        container["env"] = [*own, {"name": _URL, "value": address}]
    return [informed if each is deployment else each for each in manifests]


def _loopback_address(context: Context) -> str:
    page = next((route for route in context.routes if not route.grpc), None)
    if page:
        return f"http://127.0.0.1:{page.port.target}{page.rewrite or page.path}".removesuffix("/")
    ports = [*(route.port for route in context.routes), *context.workload.ports]
    return f"http://127.0.0.1:{ports[0].target}" if ports else ""


def _address(context: Context) -> str:
    """Return the address of users. Tests have no session for the company's login, so they then call the Service."""
    pages = [route for route in context.routes if not route.grpc]
    if pages and context.workload.login is None:
        return context.url(pages[0]).removesuffix("/")
    ports = [*(route.port for route in (*pages, *context.routes)), *context.workload.ports]
    return f"http://{context.name}:{ports[0].number}" if ports else ""


def _pods(context: Context) -> list[dict[str, Any]]:
    workload = context.workload
    specs = {}
    if workload.smoke_container:
        specs["smoke test"] = _of_command(context, workload.smoke_container)
    for test in workload.adopted.tests if workload.adopted else ():
        specs[f"Helm test {test.name}"] = _of_helm_test(context, test)
    return [{"title": title, "template": _template(context, spec)} for title, spec in specs.items()]


def _template(context: Context, spec: Manifest) -> Manifest:
    """The inventory's patches for Jobs apply, since they may be all that lets a pod onto a node."""
    template = {"metadata": {"labels": context.labels(_COMPONENT)}, "spec": spec}
    job = {"kind": "Job", "metadata": context.metadata("", _COMPONENT), "spec": {"template": template}}
    patched: Manifest = patches.applied(context.settings.patches, job)["spec"]["template"]
    return patched


def _of_command(context: Context, test: Container) -> Manifest:
    """The service's own images get its variables, files and bindings. Another one gets only ``smoke.variables``."""
    test = replace(test, limits={**_LIMITS, **test.limits})
    spec = _with_own_image(context, test) if test.built else _with_other_image(context, test)
    (container,) = spec["containers"]
    variables = [*container.get("env", ()), *configuration.inline_variables(context, test.variables)]
    container = container | {
        "env": list({each["name"]: each for each in variables}.values()),
        "resources": pod.amounts(context, replace(test, image="")),  # the inventory's amounts are for the service
        "securityContext": container["securityContext"] | {"readOnlyRootFilesystem": False},
    }
    if "stage" in context.workload.smoke:
        container["image"] = _image_of_stage(context.image)
    return disk.limited(spec | {"containers": [container]}, context.settings.log_storage)


def _with_own_image(context: Context, test: Container) -> Manifest:
    main = context.workload.main
    config = configuration.of(context, main)
    if context.workload.adopted:
        return adopted_pod.of_command(context, test.name, test.command, (), config)
    source = replace(main.running(test.command, ()), name=test.name, mounts=())
    volumes = pod.volumes(context, {main.name: config})
    return {**pod.common(context), "containers": [pod.container(context, source, config)], "volumes": volumes}


def _with_other_image(context: Context, test: Container) -> Manifest:
    # The pod's user has no home in that image, and test runners keep their caches there.
    container = pod.container(context, test, _NOTHING) | {"env": [{"name": "HOME", "value": "/tmp"}]}
    mounted = {mount["name"] for mount in container["volumeMounts"]}
    volumes = [volume for volume in pod.volumes(context, {}) if volume["name"] in mounted]
    return {**pod.common(context), "containers": [container], "volumes": volumes}


def _of_helm_test(context: Context, test: Found) -> Manifest:
    spec = adopted_pod.spec(context, test, configuration.of(context, context.workload.main))
    return spec | {"containers": [_able_to_save(each) for each in spec["containers"]]}


def _able_to_save(container: Manifest) -> Manifest:
    """The test of ``helm create`` saves a page in its working folder, which only root may write."""
    return {"workingDir": "/tmp", **container} if container.get("command", [""])[0] == "wget" else container


def _image_of_stage(image: Image | None) -> str:
    """Return "" if it is unknown. A way back runs no tests, so only a rollout that needs the image refuses."""
    return f"{image.reference.partition('@')[0]}@{image.smoke}" if image and image.smoke else ""


def with_notes(images: Mapping[str, Image], workloads: Sequence[Workload]) -> dict[str, Image]:
    """Complete the images by the notes in their descriptions, so that a promotion needs no source."""
    found = dict(images)
    for workload in workloads:
        image, path = found.get(workload.name), workload.folder / NOTE
        if image is None or image.smoke or not path.is_file():
            continue
        about, _, digest = read_file(path, KEPT).decode(errors="replace").strip().partition(" ")
        if about == image.reference.partition("@")[2] and PINNED.fullmatch(f"image@{digest}"):
            found[workload.name] = replace(image, smoke=digest)
    return found


def note(manifests: Iterable[Manifest], service: str) -> dict[str, bytes]:
    """Return the note for the description of a service, by its file's name; nothing without an image of a stage."""
    deployment = deployments(manifests).get(service)
    if deployment is None:
        return {}
    repository, _, own = deployment["spec"]["template"]["spec"]["containers"][0]["image"].partition("@")
    for image in smoke_images(deployment):
        place, _, digest = image.partition("@")
        if place == repository and digest != own:
            return {NOTE: f"{own} {digest}\n".encode()}
    return {}
