# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the steps ``deployed_*``."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.objects import flatten, plain
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed import checkout
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.admit import Admitted, ReleaseChecks
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.attach import Attached, attach
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.choose import Chosen, choose
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.listing import Listing
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.publish import Published, publish
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.release_state import ReleaseState


def deployed_info(params: dict[str, Any], check_mode: bool, progress: Progress) -> Chosen:
    scope = params["scope"]
    if scope["purpose"] == "checkout" and scope.get("only"):
        raise InvalidInput("a bypass releases the whole checkout: leave out the service")
    if scope["purpose"] == "checkout":
        return Chosen()
    listed = checkout.listed(params["services"], Path(scope["project_dir"]))
    chosen = choose(ReleaseState.read(params["store"], scope), listed, utc_now())
    for note in chosen.notes if scope["purpose"] == "promote" else ():
        progress(note)
    if tags := sorted(set(chosen.candidates.values())):
        progress(f"no candidate is named, so {scope['promotion']['version']} is made from {' and '.join(tags)}")
    return chosen


def deployed_attach(params: dict[str, Any], check_mode: bool, progress: Progress) -> Attached:
    scope = params["scope"]
    names = [each.name for each in checkout.listed(params["services"], Path(scope["project_dir"]))]
    return attach(ReleaseState.read(params["store"], scope), names, params["images"], check_mode)


def deployed_admit(params: dict[str, Any], check_mode: bool, progress: Progress, started: Started) -> Admitted:
    params = plain(params, "options")
    state, now = ReleaseState.read(params["store"], params["scope"]), utc_now()
    listing = Listing(state, params.get("admission"), now, check_mode, progress)
    if params.get("settle"):
        return Admitted(listing.settle(), listing.warnings)
    admission = ReleaseChecks(state, now, started, check_mode, listing)
    if params["revision"] or (params["revision"] == "" and not (params["definitions"] or params["images"])):
        return admission.rollback(params["revision"])
    if not params["definitions"]:
        return admission.built(params["images"])
    return admission.release(flatten(params["definitions"]), checkout.listed(params["services"], Path(params["scope"]["project_dir"])), params["imported"])


def deployed_publish(params: dict[str, Any], check_mode: bool, progress: Progress, started: Started) -> Published:
    return Published() if check_mode else publish(plain(params, "options"), started, utc_now())
