# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An address for each instance, since all may have the same port. The first has the world's address, and others get one from the end of its network."""

from __future__ import annotations

import json
import subprocess
from collections.abc import Collection
from ipaddress import IPv4Address


def free(first: str, taken: Collection[str]) -> str:
    """A podman network has 256 addresses, and gives its containers the lowest."""
    stem = first.rpartition(".")[0]
    return next(each for each in (first, *(f"{stem}.{number}" for number in range(254, 127, -1))) if each not in taken)


def ensure(first: str, address: str) -> None:
    """Add the address to the interface that has ``first``. It disappears with that interface. Loopback has all of its addresses already."""
    if address != first and not IPv4Address(address).is_loopback:
        interface = next(each["ifname"] for each in json.loads(_ip("-json", "address", "show", "to", first)) if "ifname" in each)
        _ip("address", "replace", f"{address}/32", "dev", interface)


def _ip(*words: str) -> str:
    return subprocess.run(["ip", *words], capture_output=True, text=True, timeout=30, check=True).stdout
