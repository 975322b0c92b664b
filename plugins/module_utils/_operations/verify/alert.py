# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that an alert arrives: give Alertmanager one, and wait until each of its receivers has accepted a notification.

Sources: Alertmanager's API v2 (api/v2/openapi.yaml), and notify/notify.go, which counts a notification at its begin, and a request after its answer.
"""

from __future__ import annotations

import json
import re
import secrets
from collections.abc import Callable
from datetime import timedelta
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp, utc_now
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.service import Cluster
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.server import Address, Server
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import evidence
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.evidence import FAIL, PASS, UNKNOWN, Evidence, Judgement

NAME = "alertmanager"
CLAIM = "an alert reaches its receivers"
_SECONDS = 90
_GROUPED = 32  # a new group of alerts waits for 30 s
_COUNTERS = ("notifications", "notification_requests", "notification_requests_failed")
_NOBODY = "nobody"


def run(client: Client, namespace: str, settings: str, folder: Path, say: Callable[[str], None]) -> None:
    """Check the Alertmanager of the role observability, and save the evidence. ``settings``: the digest of its configuration."""
    cluster, at = Cluster(client, lambda *_: "", client.clock, client.sleep), utc_now()
    say(f"sent a test alert; its receivers must accept it within {_SECONDS} s")
    found, seen = check(cluster, Server(Address(f"http://{NAME}.{namespace}.svc:9093"), client))
    seconds = round((utc_now() - at).total_seconds(), 2)
    evidence.write(
        folder, Evidence("alert", namespace, CLAIM, found.verdict, found.reason, stamp(at), seconds, cluster.uid, seen=seen | {"settings": settings})
    )


def check(cluster: Cluster, server: Server) -> tuple[Judgement, dict[str, Any]]:
    """The alert ends by itself, also if this program is killed."""
    word = f"audit-{secrets.token_hex(4)}"
    alert = {
        "labels": {"alertname": "AuditTest", "severity": "page", "service": word},
        "annotations": {"summary": "This is a test by Slipway's audit. Nothing is wrong."},
        "endsAt": stamp(utc_now() + timedelta(seconds=_SECONDS + 30)),
    }
    before = _counts(server)

    def risen() -> list[int]:
        return [now - then for now, then in zip(_counts(server), before, strict=True)]

    server.send("/api/v2/alerts", json.dumps([alert]).encode())
    taken, state = server.read("/api/v2/alerts", {"filter": f'service="{word}"'}, _routed)
    if not taken or state == "suppressed":
        return Judgement(FAIL, "a silence holds the test alert back" if taken else "no receiver takes an alert of the severity page"), {"receivers": taken}
    cluster.sleep(_GROUPED)
    # The counters include other alerts. So each notification that has begun must have its answer, too.
    cluster.wait(lambda: (now := risen())[1] >= max(now[0], len(taken)), _SECONDS - _GROUPED, 1.0)
    begun, sent, refused = risen()
    seen, names = {"receivers": taken, "requests": sent, "failed": refused}, ", ".join(taken)
    if refused > 0:
        return Judgement(FAIL, f"{refused} of {sent} notifications failed; the log of Alertmanager says which of {names} did not accept it"), seen
    if sent < 0:
        return Judgement(UNKNOWN, "Alertmanager was restarted meanwhile"), seen
    if sent < max(begun, len(taken)):
        return Judgement(FAIL, f"not all of the receivers {names} answered within {_SECONDS} s"), seen
    return Judgement(PASS, f"a test alert was accepted by {names}"), seen


def _routed(alerts: Any) -> tuple[list[str], str]:
    return sorted({each["name"] for each in alerts[0]["receivers"]} - {_NOBODY}), str(alerts[0]["status"]["state"])


def _counts(server: Server) -> list[int]:
    """Return the notifications that have begun, the requests to receivers that have ended, and those that have failed."""
    page = server.send("/metrics").decode(errors="replace")
    return [sum(int(float(value)) for value in re.findall(rf"^alertmanager_{name}_total\{{.*\}} (\S+)$", page, re.MULTILINE)) for name in _COUNTERS]
