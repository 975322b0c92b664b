# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdicts of the check alert, by the counters of Alertmanager."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import alert
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.evidence import FAIL, PASS, UNKNOWN

PAGE = """alertmanager_notifications_total{{integration="webhook"}} {}
alertmanager_notification_requests_total{{integration="webhook"}} {}
alertmanager_notification_requests_failed_total{{integration="webhook"}} {}
"""


@pytest.mark.parametrize(
    ("receivers", "state", "after", "verdict", "reason"),
    [
        (["ada", "bob"], "active", (7, 7, 1), PASS, "accepted by ada, bob"),
        (["ada", "bob"], "active", (7, 9, 4), FAIL, "3 of 4 notifications failed"),
        (["ada", "bob"], "active", (6, 6, 1), FAIL, "not all"),
        (["ada"], "active", (7, 6, 1), FAIL, "not all"),  # a heartbeat arrived, and ada hangs
        (["ada"], "active", (0, 0, 0), UNKNOWN, "restarted"),
        (["ada"], "suppressed", (5, 5, 1), FAIL, "a silence"),
        (["nobody"], "active", (5, 5, 1), FAIL, "no receiver"),
    ],
)
def test_each_receiver_must_accept(receivers: list[str], state: str, after: tuple[int, ...], verdict: str, reason: str) -> None:
    sent: list[bytes] = []

    def send(_path: str, body: bytes | None = None) -> bytes:
        sent.extend(filter(None, [body]))
        return PAGE.format(*(after if sent else (5, 5, 1))).encode()

    routed = [{"receivers": [{"name": name} for name in receivers], "status": {"state": state}}]
    server = SimpleNamespace(send=send, read=lambda _path, _query, convert: convert(routed))
    found, _ = alert.check(SimpleNamespace(sleep=lambda _: None, wait=lambda condition, *_: condition()), server)
    assert (found.verdict, reason in found.reason) == (verdict, True), found.reason
