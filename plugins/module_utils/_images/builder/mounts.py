# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Translate the options of ``RUN --mount`` for buildah 1.28. A mount that buildah reads as Docker does stays as it is written.

Source: https://docs.docker.com/reference/dockerfile/ ("RUN --mount").
"""

from __future__ import annotations

import posixpath
from collections.abc import Iterator

from ansible_collections.slipway.platform.plugins.module_utils._images.builder import parsing
from ansible_collections.slipway.platform.plugins.module_utils._images.builder.parsing import Instruction

WORKDIR = "\0workdir"
"""Stands for a working directory that only the built stage can tell."""


def translated(each: Instruction) -> Iterator[str]:
    """Return the flags of a RUN."""
    earlier: list[dict[str, str]] = []
    caches = sum(mount.get("type") == "cache" for mount in each.mounts)
    locks = any(mount.get("sharing") in ("locked", "private") for mount in each.mounts)
    for flag in each.flags:
        if not flag.startswith("--mount="):
            yield flag
            continue
        written = parsing.mount_options(flag)
        options = _placed(written, each)
        # buildah 1.28 gives a mount without a type that of the mount before.
        if "type" not in options and any(other.get("type", "bind") != "bind" for other in earlier):
            options = {"type": "bind", **options}
        earlier.append(options)
        # It frees only the lock of a step's last cache, and the next step would wait for ever. So that one locks for all.
        if locks and options.get("type") == "cache":
            is_last = sum(other.get("type") == "cache" for other in earlier) == caches
            options = options | {"sharing": "locked" if is_last else "shared"}
        yield flag if options == written else as_flag(options)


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
