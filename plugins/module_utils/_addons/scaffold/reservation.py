# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The place of a project on this machine: a block of ports, and a name for its embedded cluster.

A project that has not run yet listens on nothing. So a link in the user's data folder reserves its block for as long as the project's folder exists.
"""

from __future__ import annotations

import re
import socket
import zlib
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.files import File
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._clients import podman

BLOCKS = range(20000, 30000, 10)
"""The first port of each block. They end below the NodePorts, and below the ports that the kernel gives to clients."""
_PORTS = {"ingress_http_port": 0, "registry_port": 1, "registry_pull_port": 2, "ingress_https_port": 3, "kind_api_port": 4}
INVENTORY = "inventories/local/group_vars/all.yml"
_SCENARIO = "molecule/default/settings.yml"
_PORT = re.compile(rf"^({'|'.join(_PORTS)}): (\d+)", re.MULTILINE)


def choose(folder: Path, reserve: bool) -> int:
    """Return the first port of a block that no program and no other project uses."""
    links = podman.data_dir().parent / "ports"
    for block in _candidates(folder):
        link = links / str(block)
        if (link.exists() and link.resolve() != folder) or not all(_free(block + offset) for offset in _PORTS.values()):
            continue
        if not reserve or _reserved(link, folder):
            return block
    raise Conflict(f"programs or other projects use all ports from {BLOCKS.start} to {BLOCKS.stop - 1}: remove links in {links} that you no longer need")


def filled(files: Sequence[File], name: str, block: int) -> list[File]:
    """Return the files with the project's ports and name. The name contains the block, since two projects may have the same first service."""
    values = {"slipway_project": f"{name[:16].rstrip('-')}-{block}", **{variable: block + offset for variable, offset in _PORTS.items()}}
    line = re.compile(rf"^({'|'.join(values)}): .*", re.MULTILINE)

    def text(file: File) -> str:
        if file.path == INVENTORY:
            return line.sub(lambda found: f"{found[1]}: {values[found[1]]}", file.text)
        return file.text.replace(".localhost:8443", f".localhost:{values['ingress_https_port']}")

    written = [replace(file, text=text(file)) for file in files]
    inventory = next((file.text for file in written if file.path == INVENTORY), "")
    return [_beside_local(file, inventory) for file in written]


def _beside_local(file: File, inventory: str) -> File:
    """Give the settings of molecule's scenario the upper half of local's block. ``inventory``: local's settings."""
    if file.path != _SCENARIO:
        return file
    ports = {name: int(port) + len(_PORTS) for name, port in _PORT.findall(inventory)}
    text = _PORT.sub(lambda line: f"{line[1]}: {ports.get(line[1], line[2])}", file.text)
    return replace(file, text=text)


def _candidates(folder: Path) -> Iterator[int]:
    """Begin at a block that depends on the folder, so that projects of other users and machines, which no link here knows, rarely meet."""
    first = zlib.crc32(bytes(folder)) % len(BLOCKS)
    yield from (*BLOCKS[first:], *BLOCKS[:first])


def _free(port: int) -> bool:
    with socket.socket() as probe:
        try:
            probe.bind(("127.0.0.1", port))
        except OSError:
            return False
    return True


def _reserved(link: Path, folder: Path) -> bool:
    """Return False if another run was quicker. A home that can't be written is no reason to refuse a project."""
    with suppress(OSError):
        folder.mkdir(parents=True, exist_ok=True)
        link.parent.mkdir(parents=True, exist_ok=True)
        if not link.exists():
            if link.is_symlink():
                link.unlink()
            link.symlink_to(folder)
    return not link.exists() or link.resolve() == folder
