# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write the verdicts as tables, JUnit, calendars and metrics."""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import Row


def title(row: Row) -> str:
    """Return a unique name of a row for users. It includes address and key, because an endpoint has a row for each. Safe for a terminal."""
    address = row.labels.get("address", "")
    asked = row.labels.get("server_name", "")
    told = [each for each in (address, f"as {asked}" if asked else "") if each and each.removeprefix("as ") not in row.name]
    told += [f"{row.labels['key_type']}, {row.labels['protocol']}"] if "key_type" in row.labels else []
    return printable(f"{row.name} ({', '.join(told)})" if told else row.name)
