# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Translate the options of ``RUN --mount`` for buildah 1.28.

A mount that buildah reads as Docker does stays as it is written.
Source: https://docs.docker.com/reference/dockerfile/ ("RUN --mount").
"""

from __future__ import annotations

import posixpath
import shlex
from collections.abc import Collection, Iterator

from ansible_collections.slipway.platform.plugins.module_utils._images.builder import parsing
from ansible_collections.slipway.platform.plugins.module_utils._images.builder.parsing import Instruction

WORKDIR = "\0workdir"
"""Stands for a working directory that only the built stage can tell."""


def translated(each: Instruction, secrets: Collection[str]) -> Iterator[str]:
    """Return the flags of a RUN. ``secrets``: the names of those that the build has."""
    caches = [at for at, flag in enumerate(each.flags) if parsing.mount_options(flag).get("type") == "cache"]
    locks = any(mount.get("sharing") in ("locked", "private") for mount in each.mounts)
    previous = "bind"
    for at, flag in enumerate(each.flags):
        if not flag.startswith("--mount="):
            yield flag
            continue
        written = parsing.mount_options(flag)
        options = _placed(_renamed(written, each), each)
        # buildah 1.28 gives a mount without a type that of the mount before.
        if "type" not in options and previous != "bind":
            options = {"type": "bind", **options}
        previous = options.get("type", "bind")
        # It frees only the lock of a step's last cache, and the next step would wait for ever. So that one locks for
        # all.
        if locks and at in caches:
            options = options | {"sharing": "locked" if at == caches[-1] else "shared"}
        for result in _of_secret(options, each, secrets) if previous == "secret" else [options]:
            yield flag if result == written else as_flag(result)


def _renamed(options: dict[str, str], each: Instruction) -> dict[str, str]:
    if options.get("type") == "tmpfs":
        return {"tmpfs-size" if key == "size" else key: value for key, value in options.items()}
    return options | {"from": writable_context(each)} if _writes_context(options) else options


def writable_context(each: Instruction) -> str:
    """Return the name of the step's own copy of the context; "" if it needs none.

    buildah 1.28 would show its writes to later steps.
    """
    return f"slipway-writable-{each.line}" if any(map(_writes_context, each.mounts)) else ""


def _writes_context(options: dict[str, str]) -> bool:
    return options.get("type", "bind") == "bind" and "from" not in options and ("rw" in options or "readwrite" in options)


def secret_id(options: dict[str, str], each: Instruction) -> str:
    name = options.get("source") or options.get("id") or posixpath.basename(options.get("target", ""))
    return parsing.expand(name, each.variables) or name


def of_secrets(each: Instruction, secrets: Collection[str]) -> list[dict[str, str]]:
    """Return the mounts of these secrets."""
    return [mount for mount in each.mounts if mount.get("type") == "secret" and secret_id(mount, each) in secrets]


def is_required(options: dict[str, str]) -> bool:
    return options.get("required", "false").lower() in ("", "1", "t", "true")


def exports(each: Instruction, secrets: Collection[str]) -> str:
    """Return the commands of a shell that set the variables of ``env=``, which buildah lacks."""
    found = [mount for mount in of_secrets(each, secrets) if "env" in mount]
    return "".join(f'export {shlex.quote(mount["env"])}="$(cat {shlex.quote(_file_of(mount))})"; ' for mount in found)


def _file_of(options: dict[str, str]) -> str:
    return f"/run/secrets/variable-{options['env']}"


def _of_secret(options: dict[str, str], each: Instruction, secrets: Collection[str]) -> Iterator[dict[str, str]]:
    """Return a mount for the variable, and one for the file.

    buildah knows a secret only by ``id``, and needs a value for ``required``.
    """
    name = secret_id(options, each)
    if "env" in options and name in secrets:
        yield {"type": "secret", "id": name, "target": _file_of(options), "mode": "0444"}  # every user may read a variable
    if "env" not in options or "target" in options:
        kept = {key: value or "true" for key, value in options.items() if key not in ("source", "env")}
        yield kept if "id" in kept and "source" not in options else kept | {"id": name}


def as_flag(options: dict[str, str]) -> str:
    text = ",".join(f"{key}={value}" if value else key for key, value in options.items())
    return f'--mount="{text}"' if " " in text or WORKDIR in text else f"--mount={text}"


def _placed(options: dict[str, str], each: Instruction) -> dict[str, str]:
    """Join a relative target with the working directory."""
    target = options.get("target", "/")
    value = parsing.expand(target, each.variables)
    # A variable of the base, such as $HOME, is taken for an absolute path.
    if target.startswith(("/", "$")) if value is None else value.startswith("/"):
        return options
    path = f"{WORKDIR}/{target}" if each.workdir is None else posixpath.join(each.workdir, target)
    return options | {"target": path if each.workdir is None or "$" in path else posixpath.normpath(path)}
