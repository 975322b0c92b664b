# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the folders that a program could not write to, or has filled. Pure functions.

Only the team knows whether files must last, so no fix makes a folder temporary without the other choice.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Sequence

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import parts
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.writable import OF_THE_SYSTEM, TEMPORARY_VOLUME, VOLUME_PREFIX
from ansible_collections.slipway.platform.plugins.module_utils._delivery.diagnosis import refusals
from ansible_collections.slipway.platform.plugins.module_utils._delivery.diagnosis.sight import Fault, Fix, Folder, Lines, Sight, of_slipway

_SIZE = "100Mi"
_OF_SQLITE = re.compile(r"(?i)unable to open (?:the )?database file|readonly database|SQLITE_(?:CANTOPEN|READONLY)")
_NEEDS_ROOT = re.compile(
    r"\A(?=.*(?:not permitted|\bEPERM\b))(?=.*(?:ch(?:own|mod)|set(?:[ug]id|groups)|su-exec|switching to))"
    r"|must be run as root",
    re.IGNORECASE,
)
_FULL = re.compile(r'EmptyDir volume "([^"]+)" exceeds the limit')
_IN_HOME = re.compile(r"/\.\w|/(?:root|nonexistent)(?:/|\Z)")


def faults(sight: Sight) -> Iterator[Fault]:
    yield from _full(sight)
    mounted = [mount["mountPath"] for mount in sight.spec.get("volumeMounts") or ()]
    for logged in refusals.folders(sight.messages):
        folder = sight.folders.get(logged)
        path = folder.path if folder else posixpath.normpath(posixpath.join("<WORKDIR>", logged))
        if not _lies_in(path, (*mounted, *OF_THE_SYSTEM, "/dev")):
            yield Fault(f"the program may not write to {path}", _fixes(sight, path, folder))
    if any(map(_OF_SQLITE.search, sight.messages)):
        lead = "Let the program keep that file in /data, by its variable or in its source. Then"
        fix = _migrating_at_start() if sight.component == "migration" else Fix(lead, _volume(sight, "/data"))
        yield Fault("SQLite may not write its file", [fix])
    if any(map(_NEEDS_ROOT.search, sight.messages)):
        fix = Fix("To start the program itself, without chown or su", sight.in_container(command=["PROGRAM", "ARGUMENT"]))
        yield Fault("the image's start needs root, which no container has", [fix])


def _lies_in(path: str, folders: Sequence[str]) -> bool:
    return any(f"{path}/".startswith(f"{folder}/") for folder in folders)


def _full(sight: Sight) -> Iterator[Fault]:
    full = _FULL.search((sight.pod.get("status") or {}).get("message", ""))
    if not full or not full[1].startswith((TEMPORARY_VOLUME, VOLUME_PREFIX)):
        return
    sizes = [volume["emptyDir"]["sizeLimit"] for volume in sight.pod["spec"]["volumes"] if volume["name"] == full[1]]
    paths = [mount["mountPath"] for mount in sight.spec.get("volumeMounts") or () if mount["name"] == full[1]]
    for path, size in zip(paths, sizes, strict=False):
        larger = re.sub(r"\d+", lambda number: str(int(number[0]) * 4), size, count=1)
        yield Fault(f"{path} has more than its {size}", [Fix("", of_slipway(writable={path: larger}))])


def _fixes(sight: Sight, path: str, folder: Folder | None) -> list[Fix]:
    if _IN_HOME.match(path) and "HOME" not in sight.variables:
        home = Fix("If that is a cache in its home folder", sight.in_container(variables={"HOME": "/tmp"}))
        return [home, Fix("If these files must last", _volume(sight, path))]
    if sight.component == "migration" and _lies_in(path, _claimed_paths(sight)):
        return [_migrating_at_start()]
    if path == "/" or (folder and folder.has_files):
        return _beside_the_image(sight, path, folder)
    hides = "" if folder else ". Both hide the image's files there"
    return [
        Fix("If these files must last", _volume(sight, path)),
        Fix(f"If each release may lose them{hides}", of_slipway(writable={path: _SIZE})),
    ]


def _beside_the_image(sight: Sight, path: str, folder: Folder | None) -> list[Fix]:
    """A mount would hide the files that the image has in this folder."""
    lasting = Fix("If it writes data, let it write to /data instead", _volume(sight, "/data"))
    if path == "/" or folder is None:
        return [lasting, Fix("If each release may lose the files, let it write to /tmp")]
    user = (sight.pod["spec"].get("securityContext") or {}).get("runAsUser", 65532)
    lead = "If each release may lose what it writes there"
    if folder.owner == user or folder.mode & 0o002:
        return [lasting, Fix(lead, of_slipway(readOnlyRootFilesystem=False))]
    if folder.owner:
        return [lasting, Fix(lead, of_slipway(readOnlyRootFilesystem=False, user=folder.owner))]
    handover = f"add `RUN chown -R {user} {path}` to the image, as root. Then"
    return [lasting, Fix(f"{lead}, {handover}", of_slipway(readOnlyRootFilesystem=False))]


def _migrating_at_start() -> Fix:
    return Fix("A migration has no volumes. Remove metadata.slipway.migrate, and let the start command migrate")


def _claimed_paths(sight: Sight) -> list[str]:
    """Return the places of the service's own volumes."""
    deployment: Object | None = parts.deployments(sight.manifests).get(parts.service_of(sight.pod))
    if deployment is None:
        return []
    spec = deployment["spec"]["template"]["spec"]
    claims = {volume["name"] for volume in spec["volumes"] if "persistentVolumeClaim" in volume}
    return [mount["mountPath"] for mount in spec["containers"][0]["volumeMounts"] if mount["name"] in claims]


def _volume(sight: Sight, path: str) -> Lines:
    name = "-".join(re.findall(r"[a-z0-9]+", posixpath.basename(path).lower()))[:40].strip("-")
    if len(name) < 2 or name in (*sight.resources, "dns", "route"):
        name = f"{name}-files".lstrip("-")
    mount = sight.in_container(volumes={path: {"source": f"${{resources.{name}}}"}})
    return {**mount, "resources": {name: {"type": "volume"}}}
