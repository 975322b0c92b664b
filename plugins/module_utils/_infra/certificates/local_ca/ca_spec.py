# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The requested state of a local CA: the names that it may sign for, and its certificates."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.certificate import USAGES, permits

BACKDATED = timedelta(minutes=5)  # so that a client whose clock is slow does not reject a new certificate

# Names that no public authority may certify: RFC 6761, RFC 9476 (internal), cluster names, private networks.
# A stolen key of an authority that browsers trust is useless against the rest of the web.
PRIVATE = ("localhost", "test", "internal", "svc", "cluster.local", "127.0.0.0/8", "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "::1/128", "fc00::/7")
_FILE_NAME = re.compile(r"[a-z0-9]([a-z0-9._-]{0,61}[a-z0-9])?")
_HOST_NAME = re.compile(r"(\*\.)?([a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9])?)(\.[a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9])?)*")


@dataclass(frozen=True)
class Leaf:
    """A requested certificate: DNS names, addresses, lifetime in days, usages (server, client)."""

    name: str
    dns: tuple[str, ...] = ()
    ip: tuple[str, ...] = ()
    days: float = 90
    usages: tuple[str, ...] = ("server",)


@dataclass(frozen=True)
class Request:
    """A requested authority with its certificates. If ``permitted`` is empty, it may sign for any name.

    ``renew_all``: renew certificates before they are due. ``rotation``: a step of ``_infra/certificates/local_ca/rotation``, or empty.
    """

    folder: Path
    certificates: tuple[Leaf, ...] = ()
    common_name: str = "Slipway local CA"
    days: int = 3650
    permitted: tuple[str, ...] = PRIVATE
    renew_all: bool = False
    rotation: str = ""

    @classmethod
    def from_params(cls, params: Mapping[str, Any]) -> Request:
        """Convert module arguments. Raise ``InvalidInput`` for certificates that can't be issued."""
        leaves = tuple(leaf_from(entry) for entry in params["certificates"])
        names = [leaf.name for leaf in leaves]
        for name in names:
            if name == "ca" or name.startswith("ca-") or names.count(name) > 1:
                raise InvalidInput(f"certificate name {name!r} is taken: use each name once; ca and names that begin with ca- are reserved", name=name)
        further = {tree for tree in map(_tree, params["permitted"]) if "/" in tree or not permits(PRIVATE, tree)}
        return cls(
            Path(params["path"]),
            leaves,
            params["common_name"],
            params["days"],
            tuple(sorted({*PRIVATE, *further})),
            params["renew"] == "all",
            params["rotation"],
        )


def leaf_from(entry: Mapping[str, Any]) -> Leaf:
    """Convert an entry of a module's arguments. Raise ``InvalidInput``."""
    name = entry["name"]
    if not _FILE_NAME.fullmatch(name):
        raise InvalidInput(f"certificate name {name!r} can't be a file name: use lower-case letters, digits, dot, dash, underscore (63 at most)", name=name)
    dns = tuple(sorted({host.lower().rstrip(".") for host in entry["dns"]}))
    for host in dns:
        if not _HOST_NAME.fullmatch(host) or len(host) > 253:
            raise InvalidInput(f"certificate {name!r}: {host!r} is not a host name (a wildcard replaces the first label only: *.example.test)", name=name)
    try:
        addresses = tuple(sorted({str(ipaddress.ip_address(address)) for address in entry["ip"]}))
    except ValueError as error:
        raise InvalidInput(f"certificate {name!r}: {error}", name=name) from None
    usages = tuple(sorted(set(entry["usages"])))
    if not usages or set(usages) - set(USAGES):
        raise InvalidInput(f"certificate {name!r}: usages must be one or both of {', '.join(sorted(USAGES))}", name=name)
    if "server" in usages and not dns and not addresses:
        raise InvalidInput(f"certificate {name!r}: a server needs a name or an address in dns or ip", name=name)
    if timedelta(days=entry["days"]) <= BACKDATED:
        raise InvalidInput(f"certificate {name!r}: days must be more than 0.0035, because a certificate is backdated by five minutes", name=name)
    return Leaf(name, dns, addresses, entry["days"], usages)


def _tree(tree: str) -> str:
    if "/" not in tree:
        return tree.lower().strip(".")
    try:
        return str(ipaddress.ip_network(tree))
    except ValueError as error:
        raise InvalidInput(f"permitted: {error}", tree=tree) from None
