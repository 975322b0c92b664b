# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the places from which an image is pulled, as podman and buildah do: registries.conf names mirrors and other locations.

Source: containers-registries.conf(5). The table ``registry`` with the longest matching ``prefix`` applies. Its mirrors come first, then its location.
"""

from __future__ import annotations

import re
import tomllib
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput, wrong_at
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference


@dataclass(frozen=True)
class PullSource:
    """``insecure``: the registry may be reached without TLS."""

    image: Reference
    insecure: bool = False


def places(image: Reference, settings: str) -> list[PullSource]:
    """Return the places of an image in the order in which to try them. ``settings`` is the content of registries.conf."""
    try:
        registries = tomllib.loads(settings).get("registry", [])
    except tomllib.TOMLDecodeError as error:
        raise InvalidInput(f"registries.conf is not valid TOML: {error}") from None
    name = f"{image.registry}/{image.repository}"
    fitting = [(len(prefix), registry) for registry in registries if (prefix := _matched(name, str(registry.get("prefix") or registry.get("location", ""))))]
    if not fitting:
        return [PullSource(image)]
    length, registry = max(fitting, key=lambda item: item[0])
    if registry.get("blocked"):
        raise Denied(f"registries.conf of this machine blocks {name}")
    with wrong_at("registries.conf"):
        return [*_moved(image, name[length:], registry.get("mirror", [])), *_moved(image, name[length:], [registry])]


def _matched(name: str, prefix: str) -> str:
    """Return the part of the name that a prefix covers; empty if it does not fit."""
    if prefix.startswith("*."):
        found = re.match(r"[^/]+" + re.escape(prefix[1:]) + r"(?=[/:]|\Z)", name)
        return found[0] if found else ""
    return prefix if prefix and re.match(re.escape(prefix) + r"(?=[/:]|\Z)", name) else ""


def _moved(image: Reference, rest: str, tables: list[Mapping[str, Any]]) -> Iterator[PullSource]:
    for table in tables:
        moved = Reference.parse(f"{table['location']}{rest}") if table.get("location") else image
        yield PullSource(replace(moved, tag=image.tag, digest=image.digest), bool(table.get("insecure")))
