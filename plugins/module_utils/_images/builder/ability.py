# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell why this machine can't run the steps of a build, and what to do about it."""

from __future__ import annotations

import os
import pwd
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import command, elf, platforms
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied
from ansible_collections.slipway.platform.plugins.module_utils._clients import podman

_IDS_NEEDED = 65535  # images have files of the user nobody, 65534
_SETTINGS = ("user.max_user_namespaces", "kernel.unprivileged_userns_clone")
"""With the value 0, each forbids user namespaces."""
_CONTAINER = "start its container with --privileged"


@dataclass(frozen=True)
class Attempt:
    """An attempt to enter buildah's user namespace.

    ``error``: buildah's last line if it failed. ``ids``: the number of users, or of groups if that is smaller, inside.
    ``settings``: those of the kernel. ``confined``: seccomp filters this process, or it may gain no privileges.
    """

    user: str
    error: str = ""
    ids: int = 0
    settings: Mapping[str, str] = field(default_factory=dict)
    confined: bool = False


def obstacle(cache: Path, architecture: str = "") -> str:
    """Return the cause and the remedy; "" if builds can run. ``architecture``: that of the programs in their steps."""
    is_privileged = os.geteuid() == 0 and podman.has_capability(podman.CAP_SYS_ADMIN)
    of_namespaces = "" if is_privileged else explain(_attempt(cache))
    return of_namespaces or without_emulator(architecture)


def without_emulator(architecture: str) -> str:
    if not (platforms.is_foreign(architecture) and elf.is_refused(architecture)):
        return ""
    return (
        f"this machine is {platforms.architecture()}, and has no emulator for the steps of builds for {architecture}: "
        "as root, and outside of any container, run: apt-get install qemu-user-static binfmt-support"
    )


def require(cache: Path) -> None:
    if found := obstacle(cache):
        raise Denied(found)


def explain(attempt: Attempt) -> str:
    if not attempt.error and attempt.ids >= _IDS_NEEDED:
        return ""
    cause, remedy = _cause(attempt)
    return f"this machine can't build images, because {cause}: {remedy}"


def _cause(attempt: Attempt) -> tuple[str, str]:
    user, error = attempt.user, attempt.error
    if "overlay" in error:
        cause = f"buildah can't keep layers in {podman.data_dir()} ({error})"
        return cause, "set XDG_DATA_HOME to a folder on a local disk"
    for name in _SETTINGS if error else ():
        if attempt.settings.get(name) == "0":
            return f"{name} is 0", f"ask root to run: sysctl {name}={'1' if name.endswith('clone') else '15000'}"
    if user == "root":
        return "root lacks the capability SYS_ADMIN here", f"{_CONTAINER} or --cap-add SYS_ADMIN"
    if attempt.confined:
        return "this process is confined, and gets no user namespace", f"{_CONTAINER}, or run it outside"
    if not error:
        ranges = "--add-subuids 100000-165535 --add-subgids 100000-165535"
        cause = f"the user {user} has fewer than {_IDS_NEEDED - 1} subordinate IDs in /etc/subuid or /etc/subgid"
        return cause, f"ask root to give it an unused range, such as: usermod {ranges} {user}"
    return f"buildah gets no user namespace ({error})", "let `buildah unshare true` work, or run it as root"


def _attempt(cache: Path) -> Attempt:
    read_maps = ["sh", "-c", "cat /proc/self/uid_map; echo; cat /proc/self/gid_map"]
    argv = [command.find("buildah", "buildah"), "unshare", "--", *read_maps]
    done = command.run(argv, deadline=60, env=podman.build_environment(cache), check=False)
    last_line = done.stderr.strip().rpartition("\n")[2] or f"status {done.status}"
    status = _text(Path("/proc/self/status")).split("\n")
    return Attempt(
        user=_user(),
        error=last_line if done.status else "",
        ids=min(map(_count, done.stdout.split("\n\n"))),
        settings={name: _text(Path("/proc/sys", *name.split("."))).strip() for name in _SETTINGS},
        confined="Seccomp:\t2" in status or "NoNewPrivs:\t1" in status,
    )


def _count(id_map: str) -> int:
    """Each line has the first ID inside, the first one outside, and their number (user_namespaces(7))."""
    return sum(int(line.split()[2]) for line in id_map.splitlines())


def _user() -> str:
    try:
        return pwd.getpwuid(os.geteuid()).pw_name
    except KeyError:
        return str(os.geteuid())


def _text(file: Path) -> str:
    try:
        return file.read_text()
    except OSError:
        return ""
