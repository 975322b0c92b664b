# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the line of score.yaml that helps a service's pod which may not write somewhere, or has written too much. Pure functions."""

from __future__ import annotations

import json
import posixpath
import re
from collections.abc import Iterator, Mapping, Sequence

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object

TEMPORARY_VOLUME, TEMPORARY_SIZE, VOLUME_PREFIX = "tmp", "64Mi", "writable-"
OF_THE_SYSTEM = ("/proc", "/sys")
_SIZE = "100Mi"
_OF_SERVICES = ("service", "next", "migration", "process", "cron")
_REFUSED = re.compile(r"read-?only file ?system|permission denied|\bEROFS\b|\bEACCES\b|AccessDeniedException|access to the path .* is denied", re.IGNORECASE)
_UNNAMED = re.compile(r"unable to open database file|readonly database|no usable temporary directory", re.IGNORECASE)
_OTHER_RIGHTS = re.compile(
    r"permission denied (?:for|to) |publickey|\b(?:exec|bind|listen|connect|dial)\b|\A(?:\S*sh): (?:line )?\d+: [^ :]+: Perm", re.IGNORECASE
)
_NEEDS_ROOT = re.compile(
    r"(?=.*(?:not permitted|\bEPERM\b))(?=.*(?:ch(?:own|mod)|set(?:[ug]id|groups)|su-exec|switching to))|must be run as root", re.IGNORECASE
)
_ABSOLUTE = re.compile(r"""(?<![\w./:\\-])/[^\s'"`\u2018\u2019:,;()\[\]<>\\]*""")
_RELATIVE = re.compile(r"""(?:denied: ['"]|system: ['"]|(?:open|mkdir|create|directory|touch) ['"\u2018]?)(?!directory|file)([\w.][\w./-]*)['"\u2019:]""")
_MAKES_FOLDER = re.compile(r"mkdir|makedirs|createDirector|director(?:y|ies)\b", re.IGNORECASE)
_MAKES_FILE = re.compile(r"\b(?:f?open|touch|cannot create|can't create|FileNotFoundException|rb_sysopen|FileHandler)\b", re.IGNORECASE)
_FULL = re.compile(r'EmptyDir volume "([^"]+)" exceeds the limit')
_RULE = "containers run without root, on a read-only file system"
_WHERE = "under metadata.slipway in score.yaml"


def next_step(pod: Object, container: str, message: str, log: Sequence[str]) -> str:
    """Return the advice for a failed pod of a service, or "" if its message and its log tell of no such cause."""
    if labels.of(pod).get(labels.MANAGED) != "slipway" or labels.of(pod).get(labels.COMPONENT) not in _OF_SERVICES:
        return ""
    folders = _folders(pod)
    present = {path: size for name, (path, size) in folders.items() if (name, size) != (TEMPORARY_VOLUME, TEMPORARY_SIZE)}
    if (full := _FULL.search(message)) and full[1] in folders:
        path, size = folders[full[1]]
        larger = re.sub(r"\d+", lambda number: str(int(number[0]) * 4), size, count=1)
        return f"{path} is full; write {_line(present | {path: larger})} {_WHERE}"
    mounts = [mount["mountPath"] for each in _containers(pod) if each["name"] == container for mount in each.get("volumeMounts") or ()]
    lines = [line[:1000] for line in log]
    if wanted := [path for path in _refused(lines) if not any(f"{path}/".startswith(f"{each}/") for each in (*mounts, *OF_THE_SYSTEM, "/dev"))]:
        return _advice(present, wanted)
    general = f"for each folder that the program writes to, write {_line(present | {'<folder>': _SIZE})} {_WHERE}"
    if any(map(_NEEDS_ROOT.search, lines)):
        return f"{_RULE}: set `command` so that the program starts without chown or su; {general}"
    return f"{_RULE}; {general}" if any(map(_UNNAMED.search, lines)) else ""


def _advice(present: Mapping[str, str], wanted: Sequence[str]) -> str:
    if wanted[-1] == "/":
        return f"{_RULE}, and / can't be made writable; let the program write to /tmp, or to /data with {_line({**present, '/data': _SIZE})} {_WHERE}"
    line = _line({**present, **{path: _SIZE for path in wanted if path != "/"}})
    relative = ", with the image's WORKDIR filled in" if "<WORKDIR>" in line else ""
    return f"{_RULE}; write {line} {_WHERE}{relative}. It starts empty and hides the image's files there; if the program needs those, let it write elsewhere"


def _refused(lines: Sequence[str]) -> Iterator[str]:
    """Yield the folder of each path that a program could not write. A traceback names the call some lines before the error."""
    for number, line in enumerate(lines):
        if not _REFUSED.search(line) or _OTHER_RIGHTS.search(line):
            continue
        # Shells and PHP also name the script: the former first, the latter last.
        absolute = [path for path in _ABSOLUTE.findall(re.sub(r"\A/\S+: (?=line |\d|can)| in /\S+ on line \d+", "", line)) if path.isprintable()]
        relative = _RELATIVE.search(line)
        if not absolute and not relative:
            continue
        path = posixpath.normpath(f"/{absolute[-1].lstrip('/')}" if absolute else f"<WORKDIR>/{relative[1] if relative else ''}")
        before = " ".join(lines[max(0, number - 3) : number]) if "Errno" in line else ""
        is_file = _MAKES_FILE.search(f"{before} {line}") or posixpath.splitext(path)[1]
        yield posixpath.dirname(path) if is_file and not _MAKES_FOLDER.search(f"{before} {line}") else path


def _containers(pod: Object) -> list[Object]:
    return [*(pod["spec"].get("initContainers") or ()), *pod["spec"]["containers"]]


def _folders(pod: Object) -> dict[str, tuple[str, str]]:
    """Return path and size of the writable folders, by the names of their volumes."""
    sizes = {each["name"]: each["emptyDir"].get("sizeLimit", _SIZE) for each in pod["spec"].get("volumes") or () if "emptyDir" in each}
    mounts = [mount for each in _containers(pod) for mount in each.get("volumeMounts") or () if mount["name"] in sizes]
    return {m["name"]: (m["mountPath"], sizes[m["name"]]) for m in mounts if m["name"] == TEMPORARY_VOLUME or m["name"].startswith(VOLUME_PREFIX)}


def _line(folders: Mapping[str, str]) -> str:
    keys = [path if re.fullmatch(r"[\w/.<>+@-]+", path) else json.dumps(path) for path in folders]
    return "`writable: {" + ", ".join(f"{key}: {size}" for key, size in zip(keys, folders.values(), strict=True)) + "}`"
