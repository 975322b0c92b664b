# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb ``watch``."""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._addons.watch import loop
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.session import EnvironmentSession
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import logs
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli.words import Line


def run(place: EnvironmentSession, line: Line) -> int:
    syncs = "no-sync" not in line.options
    if line.rest and (syncs or not line.rest[0].startswith("-")):
        raise InvalidInput("watch takes one service. Options of ansible-playbook need: watch --no-sync -- OPTION...")
    tools, migrates = line.options.get("tools", ""), "migrate" in line.options
    return loop.Watch(place, line.service, syncs, tools, line.rest, logs.printer(), migrates=migrates).run()
