# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variables of scans."""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._base.feature import Feature, Variables

_VARIABLES: Variables = {
    "slipway_scan_database": (
        "URL of a mirror of grype's database, or its file, for C(scan.yml). Defaults to E(SLIPWAY_SCAN_DATABASE), or else Anchore's.",
        {},
    ),
    "slipway_scan_sample": (
        "Whether C(scan.yml) uses a small sample if it can't get grype's database. For trials; a policy must name the sample to accept it.",
        {"type": "bool", "default": False},
    ),
}
FEATURE = Feature(_VARIABLES)
