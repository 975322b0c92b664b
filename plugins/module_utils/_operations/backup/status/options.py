# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of the module backup_status."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._operations.backup import context

OPTIONS: dict[str, Any] = context.OPTION
