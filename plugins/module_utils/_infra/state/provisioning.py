# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remember the inputs of the last complete provisioning.

The digest covers secrets, so its document is never published.
"""

from __future__ import annotations

import json
from dataclasses import dataclass
from datetime import datetime, timedelta

from ansible_collections.slipway.platform.plugins.module_utils._base import stored
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_json
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Document, Store

FORMAT = stored.Format("complete provisioning")
GROUP, _NAME = "provisioning", "complete"
VALID = timedelta(days=7)
"""Provisioning also renews certificates, and repairs what others have changed."""
_RENEWED_AFTER = timedelta(days=1)


@dataclass(frozen=True)
class Result:
    """``left_out``: this run need not provision. The record only saves time, so writing it counts as no change."""

    left_out: bool = False
    changed: bool = False


def begin(store: Store, inputs: str, now: datetime) -> bool:
    """Tell whether a recent provisioning has applied these inputs.

    Forget one with other inputs: if this run fails halfway, the environment has neither those nor these.
    """
    document = store.get(GROUP, _NAME)
    age = _age(document, inputs, now)
    if document and age is None:
        store.delete(document)
    return age is not None and age < VALID


def complete(store: Store, inputs: str, now: datetime) -> None:
    document = store.get(GROUP, _NAME)
    age = _age(document, inputs, now)
    if inputs and (age is None or age > _RENEWED_AFTER):
        record = {stored.FIELD: FORMAT.version, "inputs": inputs, "time": stamp(now)}
        store.write(GROUP, _NAME, json.dumps(record).encode(), document)


def _age(document: Document | None, inputs: str, now: datetime) -> timedelta | None:
    """Return the time since a provisioning with these inputs; None if the last one had others."""
    if document is None:
        return None
    where = f"the document {GROUP}/{_NAME}"
    value = read_json(document.content, where, KEPT)
    record = FORMAT.open(value, value.get(stored.FIELD), where)
    return now - datetime.fromisoformat(record["time"]) if record["inputs"] == inputs else None
