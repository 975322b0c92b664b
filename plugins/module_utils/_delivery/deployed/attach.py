# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Attach to each running image the description that it runs with, so that a verification can sign it."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.release_state import ReleaseState
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import bundle


@dataclass(frozen=True)
class Attached:
    """``releases``: ``{image, versions, description}`` of every service that runs. ``description`` is the hash of the attached one, or empty."""

    releases: dict[str, dict[str, Any]]
    changed: bool
    warnings: list[str]


def attach(state: ReleaseState, names: Collection[str], images: Collection[str], check_mode: bool) -> Attached:
    releases: dict[str, dict[str, Any]] = {}
    changed, unknown = False, []
    with state.anybody.connect() as connect:
        for name, each in state.served(names).items():
            versions = list(dict.fromkeys(filter(None, (each.tag, each.entry.alias if each.entry and each.tag else ""))))
            releases[name] = {"image": each.image, "versions": versions, "description": ""}
            if each.image not in images or not each.tag:
                continue
            found, place = state.bundle(each), Reference.parse(each.image)
            if found is None:
                unknown.append(name)
                continue
            changed |= bundle.attach(connect(place.registry), place.repository, str(place.digest), found, check_mode)
            releases[name]["description"] = found.hash
    lost = f"no score.yaml of {', '.join(unknown)} was kept in {state.environment}, so none is signed: run `site.yml` from the running commit, and verify again"
    return Attached(releases, changed, [lost] if unknown else [])
