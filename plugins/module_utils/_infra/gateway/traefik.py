# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the Traefik of the gateway, which faces the internet and can read the services' Secrets.

The copy of upstream's image in the environment's registry is its pin. So only the first run contacts upstream, and no
run writes into the project, where an uncommitted lock file would stop ``ship``.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import command, platforms
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import (
    CommandFailed,
    Denied,
    InvalidInput,
    LeaseLost,
    NotFound,
    SlipwayError,
    Unreachable,
)
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing, Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import pins
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads.task import pinned_program
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import platforms as image_platforms
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Access, Registries
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest, Reference
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Manifest
from ansible_collections.slipway.platform.plugins.module_utils._images.copy import importing, model
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.promote import promote

OLDEST_SAFE = "3.7.13"
"""docs/design/services.md lists the holes of earlier versions."""
_REPOSITORY = "slipway/gateway"
_PATIENCE = 5.0
"""Seconds for which a machine that may fall back waits for upstream's registry."""
_VERSION = re.compile(r"v?([0-9]+\.[0-9]+\.[0-9]+)")
_TAG = re.compile(r"v?([0-9]+\.[0-9]+(?:\.[0-9]+)?)")


@dataclass(frozen=True)
class Request:
    """``image`` and ``program``: the user's own, or "". ``registry``: "" if the run only prepares for the build."""

    image: str
    program: str
    registry: str
    architecture: str
    embedded: bool
    access: Access
    registries_conf: str
    check_mode: bool
    progress: Progress


@dataclass(frozen=True)
class Result:
    """Either an image by digest, or a program to build one from. ``outdated``: it has known holes."""

    reference: str = ""
    program: str = ""
    outdated: bool = False
    changed: bool = False


def choose(request: Request) -> Result:
    """Raise an error rather than give an outdated Traefik to any cluster but the embedded one."""
    if request.image:
        _check_own_image(request.image)
        return Result(reference=request.image)
    if request.program:
        return _of_program(request, request.program, version_of(request.program), "ingress_program names")
    if copied := _earlier_copy(request):
        return Result(reference=copied)
    try:
        source, access = _upstream(request)
    except (Denied, NotFound, Unreachable) as error:
        return _without_upstream(request, error)
    return _imported(request, source, access)


def choose_or_keep(request: Request, running: Result) -> Result:
    """Choose for a renewal, which must go on: an expired certificate does more harm than the Traefik that runs."""
    try:
        return choose(request)
    except LeaseLost:
        raise
    except SlipwayError as error:
        request.progress(f"the gateway keeps its image, and the next provisioning will stop: {error.message}")
        return running


def is_outdated(version: str) -> bool:
    """A version of two numbers is outdated if all its releases are."""
    numbers = _numbers(version)
    return numbers < _numbers(OLDEST_SAFE)[: len(numbers)]


def _numbers(version: str) -> list[int]:
    return [int(number) for number in version.split(".")]


def _check_own_image(image: str) -> None:
    """Without a version in the tag, Traefik itself refuses the configuration if it is much older."""
    name, _, digest = image.partition("@")
    if not re.fullmatch("sha256:[0-9a-f]{64}", digest):
        raise InvalidInput(f"ingress_image: name the image by its digest, such as {pins.TRAEFIK_IMAGE}@sha256:<64 digits>")
    tagged = _TAG.match(str(Reference.familiar(name).tag))
    if tagged and is_outdated(tagged[1]):
        cause = f"ingress_image names Traefik {tagged[1]}, which lacks security fixes"
        raise InvalidInput(f"{cause}: remove it to get upstream's image, or name {OLDEST_SAFE} or later")


def version_of(program: str) -> str:
    """Return "" if the program is for other nodes than this machine, or does not tell."""
    if not Path(program).is_file():
        raise InvalidInput(f"ingress_program names {program}, which does not exist: correct it, or remove it")
    with suppress(CommandFailed, OSError):
        printed = command.run([program, "version"], deadline=60).stdout
        if found := re.search(rf"Version:\s+{_VERSION.pattern}", printed):
            return found[1]
    return ""


def _of_program(request: Request, program: str, version: str, origin: str) -> Result:
    outdated = bool(version) and is_outdated(version)
    if outdated and not request.embedded:
        raise InvalidInput(f"{origin} Traefik {version}, which lacks security fixes: {_ways_out()}")
    if outdated and request.registry:
        request.progress(f"{origin} Traefik {version}, which lacks security fixes: don't forward the gateway's ports")
    return Result(program=program, outdated=outdated)


def _ways_out() -> str:
    mirror = "name a mirror of docker.io in /etc/containers/registries.conf"
    own = f"set ingress_image or ingress_program to Traefik {OLDEST_SAFE} or later"
    return f"let this machine reach docker.io, {mirror}, or {own}"


def _without_upstream(request: Request, error: SlipwayError) -> Result:
    """Fall back to a Traefik in Ansible's Python environment, or else to the pinned package."""
    wanted = {"name": "traefik", "architecture": request.architecture}
    package = pinned_program(wanted, True, request.progress)
    if not package.path:
        raise Unreachable(f"{pins.TRAEFIK_IMAGE} can't be read ({error.message}): {_ways_out()}")
    cause = "" if request.embedded else f" ({error.message})"
    origin = f"{pins.TRAEFIK_IMAGE} can't be read{cause}, and this machine has only"
    chosen = _of_program(request, package.path, package.version or version_of(package.path), origin)
    downloaded = pinned_program(wanted, request.check_mode, request.progress)
    return replace(chosen, changed=downloaded.changed)


def _copy_of(request: Request) -> Reference:
    tag = f"{Reference.parse(pins.TRAEFIK_IMAGE).tag}-{request.architecture}"
    return Reference.parse(f"{request.registry}/{_REPOSITORY}:{tag}")


def _earlier_copy(request: Request) -> str:
    if not request.registry:
        return ""
    copy = _copy_of(request)
    try:
        with Registries(_impatient(request.access) if request.check_mode else request.access) as connect:
            found = connect(copy.registry).find(copy.repository, str(copy.tag))
    except (Denied, Unreachable):
        if request.check_mode:  # the registry may not exist yet
            return ""
        raise
    return _by_digest(copy, found.digest) if found else ""


def _by_digest(copy: Reference, digest: Digest) -> str:
    return f"{copy.registry}/{copy.repository}@{digest}"


def _impatient(access: Access) -> Access:
    return replace(access, request_timeout=_PATIENCE, deadline=_PATIENCE)


def _upstream(request: Request) -> tuple[Reference, Access]:
    """Return the image for the nodes at the first place that has it, and the access to that place."""
    places = importing.sources(Reference.parse(pins.TRAEFIK_IMAGE), "", "", request.registries_conf)
    insecure = {place.image.registry for place in places if place.insecure}
    access = replace(request.access, plain_http=request.access.plain_http | insecure)
    errors: list[SlipwayError] = []
    with Registries(_impatient(access) if request.embedded else access) as connect:
        for image in (place.image for place in places):
            try:
                manifest = connect(image.registry).manifest(image.repository, str(image.tag))
            except (Denied, NotFound, Unreachable) as error:
                errors.append(error)
            else:
                return image.with_digest(_for_nodes(manifest, request.architecture)), access
    raise errors[-1]


def _for_nodes(manifest: Manifest, architecture: str) -> Digest:
    """Upstream's index has half a dozen platforms, and each would take as long to copy as the one that runs."""
    entries: Sequence[Mapping[str, Any]] = manifest.json.get("manifests", ())
    if not entries:
        return manifest.digest
    platform = f"{platforms.LINUX}/{architecture}"
    for entry in entries:
        if image_platforms.named_in(entry.get("platform") or {}) == platform:
            return Digest.parse(entry["digest"])
    raise InvalidInput(f"{pins.TRAEFIK_IMAGE} has no image for {platform}: set ingress_image or ingress_program")


def _imported(request: Request, source: Reference, access: Access) -> Result:
    if not request.registry:
        return Result(reference=str(source))
    copy = _copy_of(request)
    if not request.check_mode:
        request.progress(Passing(f"copying {pins.TRAEFIK_IMAGE}"))
        wanted = model.Image(source, copy, (str(copy.tag),))
        (copied,) = promote(model.Request((wanted,), access)).images
        if copied.state == model.FAILED:
            raise SlipwayError(f"{pins.TRAEFIK_IMAGE} was not copied to {copy}: {copied.msg}", reason=copied.reason)
    assert source.digest
    return Result(reference=_by_digest(copy, source.digest), changed=True)
