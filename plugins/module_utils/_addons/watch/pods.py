# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create the Deployment whose pods take saved files, and the message that carries them. Pure functions.

The pod keeps its image, user and read-only root. An init container copies the image's synced folders to a volume that
is mounted in their place. A script of BusyBox starts the program, and starts it again after each message.
"""

from __future__ import annotations

import io
import math
import stat
import tarfile
from collections.abc import Collection, Mapping, Sequence
from pathlib import Path, PurePosixPath

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MIB
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, values
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.tools import TOOLS, copied_into

_VOLUME, _FOLDER = "slipway-sync", "/.slipway-sync"
_ROOM = 4096 * MIB
_STORAGE = "ephemeral-storage"

# A file that the first tar can't read is no reason to stop: the program can't either. cp would warn of each owner.
_SEED = f"""PATH={TOOLS}/bin number=0
for folder; do
  [ -d "$folder" ] || {{ echo "the image has no folder $folder; correct metadata.slipway.sync" >&2; exit 1; }}
  mkdir -p {_FOLDER}/$number
  tar -c -C "$folder" . | tar -x -C {_FOLDER}/$number || exit
  chmod -R u+w {_FOLDER}/$number
  number=$((number + 1))
done
"""
# The program gets a process group, so that its workers end with it. It is killed, since many drain for seconds.
SUPERVISE = f"""trap '_again=1' USR1
trap 'kill -TERM -$_program; wait; exit' TERM INT QUIT WINCH
while :; do
  _again=
  {TOOLS}/bin/setsid {TOOLS}/bin/env -- "$@" & _program=$!
  wait $_program
  _status=$?
  [ "$_again" ] || echo "slipway: the program ended with status $_status; save a file to start it again" >&2
  kill -KILL $_program -$_program 2>/dev/null
  while kill -0 -$_program; do {TOOLS}/bin/sleep 0.01; done 2>/dev/null
  until [ "$_again" ]; do {TOOLS}/bin/sleep 1 & wait $!; done
done
"""
# Python may take the image's bytecode for current.
RECEIVE = f"""set -e
PATH={TOOLS}/bin
while IFS= read -r path && [ "$path" ]; do
  rm -rf "$path"
  name=${{path##*/}}
  case $name in *.py) rm -f "${{path%/*}}/__pycache__/${{name%.py}}".*.pyc;; esac
done
if read -r _; then tar -x -C /; fi
kill -USR1 1
"""
ANY_FILE = 'for path; do [ ! -e "$path" ] || { echo found; break; }; done'


def script(text: str, *arguments: str) -> list[str]:
    return [f"{TOOLS}/bin/sh", "-c", text, "watch", *arguments]


def synced(deployment: Object, folders: Collection[str], image: Mapping[str, Sequence[str]], tools: str) -> Object:
    """Return a Deployment of the release, changed for syncing. ``image``: the settings of the service's image."""
    template = deployment["spec"]["template"]
    spec = copied_into(template["spec"], tools)
    (program, *others), (copy, *helpers) = spec["containers"], spec["initContainers"]
    outer = sorted(each for each in set(folders) if not any(str(up) in folders for up in PurePosixPath(each).parents))
    seed = copy | {"name": _VOLUME, "image": program["image"], "command": _literal(script(_SEED, *outer))}
    seed["volumeMounts"] = [*copy["volumeMounts"], {"name": _VOLUME, "mountPath": _FOLDER}]
    mounts = [{"name": _VOLUME, "mountPath": each, "subPath": str(number)} for number, each in enumerate(outer)]
    supervised = _without_probes(program) | _with_room(program)
    supervised |= {"command": [*_literal(script(SUPERVISE)), *_words(program, image)]}
    supervised |= {"volumeMounts": [*mounts, *program["volumeMounts"]]}
    spec |= {
        "containers": [supervised, *others],
        "initContainers": [copy, seed, *helpers],
        "volumes": [*spec["volumes"], {"name": _VOLUME, "emptyDir": {"sizeLimit": str(_ROOM)}}],
    }
    metadata = template["metadata"] | {"labels": labels.of(template) | {labels.SYNCED: "true"}}
    return deployment | {"spec": deployment["spec"] | {"template": {"metadata": metadata, "spec": spec}}}


def _words(program: Object, image: Mapping[str, Sequence[str]]) -> list[str]:
    """Return the words that the container would run. Its own command replaces the image's arguments, too."""
    if "command" in program:
        return [*program["command"], *program.get("args", ())]
    return [*_literal(image.get("Entrypoint") or ()), *(program.get("args") or _literal(image.get("Cmd") or ()))]


def _literal(words: Sequence[str]) -> list[str]:
    """Kubernetes would replace $(NAME) and $$."""
    return [each.replace("$", "$$") for each in words]


def _without_probes(program: Object) -> Object:
    """A pod that was ready stays so: a restart or a typo must neither remove it from the gateway nor replace it."""
    kept = {key: value for key, value in program.items() if key not in ("args", "livenessProbe", "startupProbe")}
    if "readinessProbe" in kept:
        kept["readinessProbe"] = kept["readinessProbe"] | {"periodSeconds": 1, "failureThreshold": 1_000_000}
    return kept


def _with_room(program: Object) -> Object:
    """The copy counts as the pod's storage."""
    amounts = program["resources"]
    if _STORAGE not in amounts["limits"]:
        return {}
    limit = math.ceil(values.number(amounts["limits"][_STORAGE]) or 0) + _ROOM
    return {"resources": amounts | {"limits": amounts["limits"] | {_STORAGE: str(limit)}}}


def message(files: Mapping[str, Path | None]) -> bytes:
    """Return the input of ``RECEIVE``. ``files``: the local file for each path in the container; None removes it."""
    archive = io.BytesIO()
    with tarfile.open(fileobj=archive, mode="w", format=tarfile.GNU_FORMAT) as tar:
        for target, path in files.items():
            if path and path.is_symlink():
                entry = _entry(target, tarfile.SYMTYPE)
                entry.linkname = str(path.readlink())
                tar.addfile(entry)
            elif path and path.is_file():
                entry, file, content = _entry(target, tarfile.REGTYPE), path.stat(), path.read_bytes()
                entry.size, entry.mtime = len(content), file.st_mtime
                entry.mode = 0o755 if file.st_mode & stat.S_IXUSR else 0o644
                tar.addfile(entry, io.BytesIO(content))
        filled = bool(tar.getmembers())  # the tar of BusyBox takes an empty archive for a damaged one
    names = "".join(f"{each}\n" for each in (*sorted(files), "")).encode(errors="surrogateescape")
    return names + (b"files\n" + archive.getvalue() if filled else b"")


def _entry(target: str, kind: bytes) -> tarfile.TarInfo:
    entry = tarfile.TarInfo(target.lstrip("/"))
    entry.type = kind
    return entry
