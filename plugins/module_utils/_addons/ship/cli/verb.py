# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb ``ship``: find the route, check it, and start the shipment."""

from __future__ import annotations

import os
from collections.abc import Sequence
from contextlib import ExitStack
from dataclasses import replace

from ansible_collections.slipway.platform.plugins.module_utils._addons.ship import commit
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.cli import environments
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.cli.display import Display
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.cli.options import Options
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.cli.run import Shipment
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.cli.runner import Runner
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.route import Route
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.checkout import Listed, listed
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import plan
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.session import EnvironmentSession
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli.words import Line
from ansible_collections.slipway.platform.plugins.module_utils._ui.report import keep


def run(place: EnvironmentSession, line: Line) -> int:
    if not any(line.words):
        raise InvalidInput(f"ship needs VERSION, as in: ./slipway {line.environment} ship v1.1.0")
    display = Display(Clock())
    place = replace(place, progress=display.running)  # several inventories are read, and a log needs no line for each
    with ExitStack() as stack:
        try:
            return _shipment(place, line.words[0], Options.of(line.options), display, stack).run()
        finally:
            display.erase()


def _shipment(place: EnvironmentSession, version: str, options: Options, display: Display, stack: ExitStack) -> Shipment:
    hops, sessions = environments.hops_to(place, stack)
    services = _services(place)
    shipped = _shipped(services, options.service and place.service(options.service))
    checked_out = commit.checked_out(place.project, services)
    names = [service.name for service in shipped]
    route = Route(version, checked_out, names, hops, ends=not environments.is_followed(place))
    read_services = [service for service in services if service in shipped or not service.built]
    words = plan.Shipment(route.last.name, version, options.service)
    report = keep.path_of_shipment(place.project / place.note.state_backend["state_dir"], display.clock.now())
    is_verbose = bool(options.verbose) or os.environ.get("SLIPWAY_OUTPUT", "short") != "short"
    return Shipment(
        route,
        commit.Checkout(place.project, checked_out, read_services),
        untested=[service.name for service in shipped if not service.names_tests],
        runner=Runner(sessions, words, report, is_verbose, checked_out.parts),
        options=options,
        display=display,
    )


def _services(place: EnvironmentSession) -> list[Listed]:
    note = place.note
    items = [{"name": name, "source": score} for name, score in zip(note.services, note.scores, strict=True)]
    return listed(items, place.project)


def _shipped(services: Sequence[Listed], asked: str) -> list[Listed]:
    shipped = [service for service in services if service.built and asked in ("", service.name)]
    if not shipped:
        start = f"{asked} is not" if asked else "no service is"
        raise InvalidInput(f"{start} built from source, so it has no versions")
    return shipped
