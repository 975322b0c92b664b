# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Events in the real cluster, through which the simulated controllers report their work."""

from __future__ import annotations

from datetime import UTC, datetime
from uuid import uuid4

from simulator.world.cluster import Object
from simulator.world.eso.status import stamp

_LONGEST = 1024  # characters of a message


def event(about: Object, component: str, reason: str, message: str, *, warning: bool = False, moment: datetime | None = None) -> Object:
    """Return an event about an object. ``component``: the controller. ``moment``: now, unless it is a time of the simulated clock."""
    metadata = about["metadata"]
    time = stamp(moment or datetime.now(UTC))
    named = {key: metadata[key] for key in ("name", "namespace", "uid") if metadata.get(key)}
    return {
        "apiVersion": "v1",
        "kind": "Event",
        "metadata": {"name": f"{metadata['name']}.{uuid4().hex[:16]}", "namespace": metadata.get("namespace") or "default"},
        "involvedObject": {"apiVersion": about["apiVersion"], "kind": about["kind"], **named},
        "type": "Warning" if warning else "Normal",
        "reason": reason,
        "message": message[:_LONGEST],
        "source": {"component": component},
        "firstTimestamp": time,
        "lastTimestamp": time,
        "count": 1,
    }
