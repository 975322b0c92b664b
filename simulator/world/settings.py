# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a world's settings from settings.json in its folder. Without that file, only names and certificates are real."""

from __future__ import annotations

import ipaddress
import json
from collections.abc import Mapping
from dataclasses import dataclass, field, fields
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from simulator.world import places
from simulator.world.places import Place

_TEXTS = ("registry", "registry_ca_file", "registry_auth_file", "kubeconfig", "traefik", "gateway_api", "snapshots", "outside", "volumes")
PORTS = ("simulator", "proxy", "gate", "dns", "pull", "webhook", "door", "identity")


class SettingsError(Exception):
    """settings.json is invalid. The message says how to correct it."""


@dataclass(frozen=True)
class Settings:
    """``address``: this machine's address in the network of pods and nodes; all but the simulator, the proxy and the public endpoint listen there.

    ``ports``: by name (PORTS); 0 or no entry means the previous port if it is free, else any. ``registry``: the URL of an OCI registry;
    ``registry_auth_file``: in the format of Docker's config.json. ``kubeconfig``: an administrator's, for the real cluster. ``places``: by name or pattern.
    ``certificates``: by file name, the host names that another server serves with these files. ``traefik``: the program for load balancers, by default
    the one beside the interpreter. ``gateway_api`` and ``snapshots``: folders with the CustomResourceDefinitions of the Gateway API, which EKS Auto Mode
    installs, and of snapshots, which an add-on installs.
    ``volumes``: the local folder that the real cluster's nodes use for volumes; without one, volumes of EBS and EFS stay pending.
    ``databases``: run RDS instances as local PostgreSQL servers. ``images``: images in the registry that nodes get in place of another registry's image,
    whatever its tag: {"ghcr.io/team/tool": "tool@sha256:..."}. ``outside``: this machine's address as the API of the EKS cluster sees it;
    without one, the machine is in the VPC. ``growing``: an Auto Mode cluster starts with one node, and gets more when pods wait. Deleting the cluster
    does not reset its nodes, so nothing else may use them. ``pod_identity``: pods get credentials; the cluster then starts no pod without the simulator.
    """

    address: str = "127.0.0.1"
    ports: Mapping[str, int] = field(default_factory=dict)
    registry: str = ""
    registry_ca_file: str = ""
    registry_auth_file: str = ""
    kubeconfig: str = ""
    traefik: str = ""
    gateway_api: str = ""
    snapshots: str = ""
    outside: str = ""
    volumes: str = ""
    databases: bool = False
    growing: bool = False
    pod_identity: bool = False
    images: Mapping[str, str] = field(default_factory=dict)
    places: Mapping[str, Place] = field(default_factory=dict)
    certificates: Mapping[str, tuple[str, ...]] = field(default_factory=dict)


def read(file: Path) -> Settings:
    """Read and validate the settings; return the defaults if the file is missing. Raises SettingsError."""
    if not file.exists():
        return Settings()
    try:
        return _checked(json.loads(file.read_text()))
    except (OSError, ValueError, TypeError, AttributeError) as error:
        raise SettingsError(f"{file}: {error}") from None


def _checked(document: Any) -> Settings:
    known = [each.name for each in fields(Settings)]
    if not isinstance(document, dict) or document.keys() - set(known):
        wrong = ", ".join(sorted(document.keys() - set(known))) if isinstance(document, dict) else "no JSON object"
        raise ValueError(f"it has {wrong}; the valid keys are {', '.join(known)}")
    ports = {str(name): int(port) for name, port in document.get("ports", {}).items()}
    if ports.keys() - set(PORTS):
        raise ValueError(f"ports has {', '.join(sorted(ports.keys() - set(PORTS)))}; the valid names are {', '.join(PORTS)}")
    if any(not 0 <= port < 65536 for port in ports.values()):
        raise ValueError("a port must be between 1 and 65535, or 0 for any free port")
    if document.get("registry") and urlsplit(document["registry"]).scheme not in ("http", "https"):
        raise ValueError(f"registry is {document['registry']!r}; write a URL, such as https://localhost:5001")
    if document.get("outside"):
        ipaddress.ip_address(document["outside"])
    images = {str(name): str(stands) for name, stands in document.get("images", {}).items()}
    if not all("@sha256:" in stands for stands in images.values()):
        raise ValueError('images has a value that is not repository@sha256:...; write {"ghcr.io/team/tool": "tool@sha256:..."}')
    for name in ("databases", "growing", "pod_identity"):
        if not isinstance(document.get(name, False), bool):
            raise ValueError(f"{name} must be true or false")
    return Settings(
        **{name: str(document[name]) for name in _TEXTS if document.get(name)},
        address=str(ipaddress.IPv4Address(document.get("address") or "127.0.0.1")),
        ports=ports,
        databases=document.get("databases", False),
        growing=document.get("growing", False),
        pod_identity=document.get("pod_identity", False),
        images=images,
        places={str(name): places.read(each) for name, each in document.get("places", {}).items()},
        certificates={str(name): tuple(map(str, each)) for name, each in document.get("certificates", {}).items()},
    )
