# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask the environments of a shipment what they lack, side by side."""

from __future__ import annotations

from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import replace
from functools import partial
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.cli import environments
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.cli.runner import Runner
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.obstacles import Needs
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import policy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import inputs
from ansible_collections.slipway.platform.plugins.module_utils._images.copy import lockfile


def read(runner: Runner, services: Mapping[str, str]) -> dict[str, Needs]:
    """``services``: by environment, the only service that it gets; "" for all."""
    with ThreadPoolExecutor() as pool:
        return dict(zip(services, pool.map(partial(_of, runner), services, services.values()), strict=True))


def _of(runner: Runner, environment: str, service: str) -> Needs:
    session = runner.sessions[environment]
    needs = Needs()
    with suppress(SlipwayError):
        needs = Needs(services=session.note.services)
    with suppress(SlipwayError, OSError):  # an environment may have no policy
        needs = replace(needs, missing_public_keys=policy.missing_keys(environments.policy_file(session)))
    handover = runner.ask(environment, "ship_needs", {"deploy_service": service} if service else {}).handover
    if handover.failed_module == "score_info":
        return replace(needs, mistakes="\n".join(handover.failure))
    if not (answer := handover.statistics.get("slipway_needs")):
        return replace(needs, is_known=False)
    lock = session.project / answer["lock"]
    locked = lockfile.read(lock)
    key_file = session.project / Path(answer["key_file"]).expanduser()
    return replace(
        needs,
        secrets=answer["secrets"],
        lock=inputs.shown(lock.resolve(), session.project),
        unlocked_images=[image for image in answer["images"] if image not in locked],
        has_signer=answer["has_signer"],
        missing_key="" if key_file.exists() else answer["key_file"],
        outputs=answer["outputs"],
    )
