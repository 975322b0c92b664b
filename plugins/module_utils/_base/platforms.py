# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Name systems and architectures as Go, images and Kubernetes do: linux/amd64, darwin/arm64."""

from __future__ import annotations

import platform
from collections.abc import Sequence

LINUX, AMD64, ARM64 = "linux", "amd64", "arm64"
TARGETS = (AMD64, ARM64)
_KERNEL_NAMES = {AMD64: "x86_64", ARM64: "aarch64"}
_ALSO_RUNS = {AMD64: ("x86_64", "x86-64", "386", "i386"), ARM64: ("aarch64", "arm", "armhf", "armel")}
"""Other spellings, and 32 bits, which containerd takes for a node: ``normalizeArch`` and ``platformVector``."""


def system() -> str:
    return platform.system().lower()


def architecture() -> str:
    """Return this machine's architecture. Linux and macOS have different names for arm64."""
    reported = platform.machine()
    return next((name for name, of_kernel in _KERNEL_NAMES.items() if reported == of_kernel), reported)


def kernel_name(architecture: str) -> str:
    """Return Linux's name for an architecture, as ``uname -m`` prints it."""
    return _KERNEL_NAMES.get(architecture, architecture)


def is_foreign(target: str) -> bool:
    """Tell whether a build for Linux on ``target`` is one for another machine. "" stands for this machine."""
    return bool(target) and f"{LINUX}/{target}" != of_this_machine()


def runs_on(image: str, node: str) -> bool:
    """Compare the platform of an image, such as linux/arm64, with the architecture of a node."""
    accepted = (node, *_ALSO_RUNS.get(node, ()))
    return any(image.lower() == f"{LINUX}/{name}" for name in accepted)


def is_misfit(offered: Sequence[str], nodes: Sequence[str]) -> bool:
    """Tell whether an image with these platforms runs on none of these nodes. An empty list stands for unknown."""
    if not offered or not nodes:
        return False
    has_a_node = any(runs_on(image, node) for image in offered for node in nodes)
    return not has_a_node


def of_this_machine() -> str:
    return f"{system()}/{architecture()}"
