# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The profiles in this machine's configuration of AWS."""

from __future__ import annotations

import importlib

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Missing


def known_profile(profile: str) -> str:
    """Return the profile if this machine has it, else "". A pipeline has none, and uses its own identity."""
    if not profile:
        return ""
    try:
        session = importlib.import_module("botocore.session").Session()
    except ImportError:
        raise Missing("AWS needs the Python package boto3 on the controller: pip install boto3") from None
    return profile if profile in session.available_profiles else ""
