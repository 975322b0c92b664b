# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pass a command line to the CLI."""

from ansible_collections.slipway.platform.plugins.module_utils._ui.cli.main import main

__all__ = ["main"]
