# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb ``add-prod``. Each environment has an inventory of its own, so it needs a run of its own."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold import commits
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.files import GUESTS
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.session import EnvironmentSession, inventories, show
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import programs
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli.words import Line

_READY = "local-stage and local-prod are ready. A commit goes through local and local-stage into local-prod."
_NEXT = "Next: ./slipway local-prod ship v1.0.0"


def run(host: EnvironmentSession, _line: Line) -> int:
    """Return the status of the first run that fails. The scan shows at once which database of vulnerabilities this machine can have."""
    if status := _run(host, "guests"):
        return status
    for name in GUESTS:
        if status := _provision(replace(host, inventory=inventories(host.project)[name])):
            return status
    if status := _run(host, "scan", services_only="true"):
        return status
    show("\n".join(["", _READY, *_to_commit(host.project), _NEXT]))
    return 0


def _to_commit(project: Path) -> list[str]:
    written = [*(f"inventories/{name}" for name in GUESTS), *GUESTS]
    commands = commits.of(project, written, "Add local-stage and local-prod")
    if not commands:
        return []
    where = "" if project.samefile(".") else f", in {project}"
    return [f"Commit their files first{where}:", *(f"  {command}" for command in commands)]


def _provision(guest: EnvironmentSession) -> int:
    """A guest gets its first release by a promotion. From then on, site.yml keeps what was promoted."""
    released = (guest.project / ".slipway" / guest.inventory.name / "results/release_result.json").exists()
    return _run(guest, "site", *(() if released else ("--skip-tags", "image,release")))


def _run(place: EnvironmentSession, playbook: str, *options: str, **variables: str) -> int:
    return programs.playbook([*place.playbook(playbook, variables), *options], place.project)
