# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results and settings that an environment gets by sharing an embedded cluster (``_environment/model/guests.py``)."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

GUESTS = "guests_result"
BORROWED = ("kind_result", "registry_result", GUESTS)
"""The results that a guest reads from its host, and never stores."""
_OF_THE_HOST = ("certificates", "data_dir")  # it renews these, and saves the images


def borrowed(name: str, of_host: Mapping[str, Any]) -> dict[str, Any]:
    """Return the host's results for a guest; none unless the host has taken it in."""
    if name not in [each["name"] for each in of_host.get(GUESTS, {}).get("environments", ())]:
        return {}
    return {result: {key: value for key, value in of_host[result].items() if key not in _OF_THE_HOST} for result in BORROWED if result in of_host}


def settings_of_host(results: Mapping[str, Any]) -> dict[str, Any]:
    """Return the settings with which a host is the dev of its guests. Without their keys, it works as it did alone."""
    if GUESTS not in results:
        return {}
    signers = {variable: (name, Path(results[GUESTS]["keys"], f"{name}.key")) for variable, name in (("promotion_signer", "dev"), ("promotion_builder", "ci"))}
    if not all(path.expanduser().is_file() for _, path in signers.values()):
        return {}
    return {"slipway_scan_sample": True, **{variable: {"name": name, "key_file": str(path)} for variable, (name, path) in signers.items()}}
