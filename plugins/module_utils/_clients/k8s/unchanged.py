# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Warn about objects that are not ready, but that a release does not change. They never make it fail."""

from __future__ import annotations

from collections.abc import Container

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotReady
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import parts, ready
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Key
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.plan import Plan, Request, group_of
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.wait import Target, until_ready

PATIENCE_SECONDS = 30.0
"""A run that changes nothing waits this long: after a restart of the cluster, all pods are still starting."""


def look(client: Client, request: Request, planned: Plan, awaited: Container[Key], progress: Progress) -> tuple[list[Target], list[str]]:
    """Return the objects that became ready meanwhile, and a warning for each that is not."""
    change = request.change
    if change is None:
        return [], []
    others = [Target(i.key, i.kind, i.live) for i in planned.items if i.kind and i.live and i.key not in awaited]
    seen = {target.key: target.live for target in others} | {key: live for key, live in planned.left.items() if parts.part_of(live) not in change.held}
    reasons = {str(key): verdict.reason for key, live in seen.items() if (verdict := ready.verdict(live)).state != "ready"}
    if not reasons or change.parts or request.check:
        return [], [_warning(name, reason) for name, reason in reasons.items()]
    return _wait(client, request, others, reasons, progress)


def _wait(
    client: Client,
    request: Request,
    others: list[Target],
    reasons: dict[str, str],
    progress: Progress,
) -> tuple[list[Target], list[str]]:
    """Wait for the unchanged objects, without using up the time of the apply. ``reasons``: why each is not ready so far."""
    deadline, client.until = client.until, client.clock() + min(PATIENCE_SECONDS, request.timeout)
    try:
        return until_ready(client, others, group_of(request).selector, progress), []
    except NotReady as error:
        reasons = {each["object"]: each["reason"] for each in error.facts.get("waiting", ())} or reasons
        return [], [*(_warning(name, reason) for name, reason in reasons.items()), *([error.message] if "cause" in error.facts else [])]
    finally:
        client.until = deadline and deadline + PATIENCE_SECONDS


def _warning(name: str, reason: str) -> str:
    return f"{name} is not ready ({reason}). This run does not change it, so it goes on; repair it with a release of its own"
