# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the newest pages of an environment in its folder ``reports``, readable by their owner only."""

from __future__ import annotations

from datetime import datetime
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import files
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.html.page import write

KEPT = 30
BOARD, COSTS = "status.html", "costs.html"
_FOLDER = "reports"
_RUNS = "[0-9]*Z-*.html"


def path_of(state: Path, playbook: str, began: datetime) -> Path:
    """Return the place for the page of a run, such as ``reports/2026-12-24T101500Z-site.html``. ``state``: the environment's folder."""
    return state / _FOLDER / f"{began:%Y-%m-%dT%H%M%SZ}-{playbook}.html"


def path_of_shipment(state: Path, began: datetime) -> Path:
    return path_of(state, "ship", began).with_suffix(".log")


def make_room(path: Path) -> None:
    """Create the folder of a shipment's report, and remove the oldest such reports."""
    files.make_state_folder(path.parent.parent)
    path.parent.mkdir(mode=0o700, exist_ok=True)
    for old in sorted(path.parent.glob("[0-9]*Z-ship.log"))[: 1 - KEPT]:
        old.unlink(missing_ok=True)


def path_of_board(state: Path) -> Path:
    return state / _FOLDER / BOARD


def path_of_costs(state: Path) -> Path:
    return state / _FOLDER / COSTS


def keep(path: Path, page: str) -> None:
    """Write a page into the folder ``reports``, and remove the oldest runs there."""
    path.parent.mkdir(mode=0o700, exist_ok=True)
    files.write(path, page)
    for old in sorted(path.parent.glob(_RUNS))[:-KEPT]:
        old.unlink(missing_ok=True)


def save(page: str, kept: Path | None, wanted: Path | None) -> tuple[list[Path], list[str]]:
    """Write a page to both places. Return the written files, and a text for each failure, which must not stop the run."""
    written, problems = [], []
    for path, writing in ((kept, keep), (wanted, write)):
        if path:
            try:
                writing(path, page)
                written.append(path)
            except SlipwayError as error:
                problems.append(f"the report was not written to {path}: {error.message}")
            except OSError as error:
                problems.append(f"the report was not written to {path}: {error.strerror}")
    return written, problems
