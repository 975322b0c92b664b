# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Say what the removal of an environment on the embedded cluster takes, and what it leaves."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.slipway.platform.plugins.module_utils._environment.model import guests
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment


def ending(environment: Environment, purge: bool, check_mode: bool) -> list[str]:
    gone, stays = ("would be gone", "would stay") if check_mode else ("gone", "stays")
    return [f"{gone}: {_gone(environment)}", *(f"{stays}: {part}" for part in _staying(environment, purge))]


def _gone(environment: Environment) -> str:
    names = ", ".join([environment.name, *guests.view(environment)["names"]])
    parts = f"the services, databases and volumes of {names}"
    return parts if environment.settings.slipway_guest_of else f"the cluster, with {parts}"


def _staying(environment: Environment, purge: bool) -> Iterator[str]:
    settings = environment.settings
    if host := settings.slipway_guest_of:
        yield f"{host}, with the cluster and all images"
    if not purge:
        has_images = settings.registry_provider == "local" and not host
        parts = "the images and the CA" if has_images else "the CA"
        yield f"{parts}, in {settings.slipway_state_dir}"
    if settings.slipway_backups:
        yield "the backups, with their key"
    if not host and (keys := environment.results.of("guests").get("keys")):
        yield f"the signing keys, in {keys}"
