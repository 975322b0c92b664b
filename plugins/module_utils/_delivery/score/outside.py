# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Addresses outside the cluster that a service calls, such as a payment API or a mail server (``metadata.slipway.egress``)."""

from __future__ import annotations

import re
from ipaddress import IPv6Network, ip_network
from typing import Any

_NAME = re.compile(r"(?=.{1,253}\Z)(?:[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?\.)+[a-z](?:[a-z0-9-]{0,61}[a-z0-9])?", re.IGNORECASE)
_NUMERIC = re.compile(r"[0-9a-f:.]+(/.*)?", re.IGNORECASE)
# Kubernetes can't permit a name. So a name stands for all public addresses, and for none of the machine's, the cluster's or the company's own networks.
_PUBLIC = {"cidr": "0.0.0.0/0", "except": ["10.0.0.0/8", "100.64.0.0/10", "127.0.0.0/8", "169.254.0.0/16", "172.16.0.0/12", "192.168.0.0/16"]}
_ANYWHERE = {"cidr": "0.0.0.0/0", "except": ["169.254.0.0/16"]}


def problem(address: str) -> tuple[str, str] | None:
    """Return what is wrong with an address and what to write instead, or None."""
    if _NAME.fullmatch(address):
        return None
    if not _NUMERIC.fullmatch(address) or not re.search(r"[.:]", address):
        return f"`{address}` is no host name and no network", "write only the name, such as api.example.com, or a network, such as 10.8.0.0/16"
    try:
        ip_network(address)
    except ValueError:
        try:
            return f"`{address}` is not the first address of its network", f"write {ip_network(address, strict=False)}"
        except ValueError:
            return f"`{address}` is no address", "write an address such as 10.8.0.7, or a network such as 10.8.0.0/16"
    return None


def cidr(address: str) -> str:
    """Return the network as a NetworkPolicy takes it. Kubernetes refuses IPv4 in the form of IPv6 (::ffff:10.0.0.1), whose packets are IPv4."""
    network = ip_network(address)
    if isinstance(network, IPv6Network) and (plain := network.network_address.ipv4_mapped) is not None:
        return f"{plain}/{network.prefixlen - 96}"
    return str(network)


def private_block(address: str) -> dict[str, Any]:
    """Return the ``ipBlock`` for an address that the inventory names: unlike one in ``score.yaml``, its name may belong to a private network."""
    try:
        return {"cidr": cidr(address)}
    except ValueError:
        return dict(_ANYWHERE)


def block(address: str) -> dict[str, Any]:
    """Return the ``ipBlock`` of a NetworkPolicy that permits the address."""
    return dict(_PUBLIC) if _NAME.fullmatch(address) else {"cidr": cidr(address)}
