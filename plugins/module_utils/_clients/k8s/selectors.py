# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Evaluate a LabelSelector."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any


def selects(wanted: Mapping[str, Any], labels: Mapping[str, str]) -> bool:
    """Tell whether a LabelSelector selects these labels."""

    def holds(rule: Mapping[str, Any]) -> bool:
        has = labels.get(rule["key"]) in rule["values"] if rule["operator"] in ("In", "NotIn") else rule["key"] in labels
        return has == (rule["operator"] in ("In", "Exists"))

    return (wanted.get("matchLabels") or {}).items() <= labels.items() and all(map(holds, wanted.get("matchExpressions") or ()))
