# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Print the CLI's own messages: within the terminal's width, and with commands that run in the person's folder."""

from __future__ import annotations

import shutil
import sys
from collections.abc import Iterable
from typing import TextIO

from ansible_collections.slipway.platform.plugins.module_utils._base.hints import as_typed
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.session import show
from ansible_collections.slipway.platform.plugins.module_utils._ui.report import fit


def tell(lines: Iterable[str], stream: TextIO | None = None) -> None:
    """Print to standard output or ``stream``."""
    width = shutil.get_terminal_size().columns if (stream or sys.stdout).isatty() else 0
    shown = [line for text in lines for line in as_typed(printable(text, lines=True)).split("\n")]
    show("\n".join(fit.lines(shown, width)), stream)


def say(text: str) -> None:
    """Write to standard error, because standard output belongs to logs, dumps and programs."""
    tell([f"slipway: {text}"], sys.stderr)
