# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Divide the waits of rules, Alertmanager and autoscaler by one factor. TEST_CLOCK=1 keeps the shipped ones.

``tests/unit/module_utils/_operations/observability/test_firing.py`` checks the shipped waits of all rules, with a simulated clock.
"""

from __future__ import annotations

import json
import os
import re

from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.scaling import DOWN_SECONDS
from support.standing import Standing

FACTOR = int(os.environ.get("TEST_CLOCK", "5"))
LAG = 180
"""Seconds that no factor shortens: a pod starts, is found and scraped, and vmalert looks 30 s back."""
_WAIT = re.compile(r"(\b(?:for|keep_firing_for|group_wait|group_interval|repeat_interval): |\[)(\d+)([sm])\b")
_SHORTEST_RANGE = 60  # it must hold several scrapes


def limit(minutes: int) -> float:
    """Return the seconds for what may take so many minutes with the shipped waits."""
    return LAG + (60 * minutes - LAG) / FACTOR


def _shorter(wait: re.Match[str]) -> str:
    seconds = int(wait[2]) * (60 if wait[3] == "m" else 1)
    return f"{wait[1]}{max(seconds // FACTOR, min(seconds, _SHORTEST_RANGE) if wait[1] == '[' else 0)}s"


def hurry(world: Standing) -> None:
    """Shorten the waits that a run has applied, unless that is done."""

    def patch(namespace: str, name: str, kind: str, change: object) -> None:
        world.kubectl("patch", f"--namespace={namespace}", name, f"--type={kind}", "--patch-file=/dev/stdin", stdin=json.dumps(change))

    interval = f"-evaluationInterval={60 // FACTOR}s"
    if FACTOR == 1 or interval in world.kubectl("get", "--namespace=observability", "deployment/alerts", "--output=json"):
        return
    for name in ("configmap/rules", "configmap/alertmanager"):
        files = json.loads(world.kubectl("get", "--namespace=observability", name, "--output=jsonpath={.data}"))
        patch("observability", name, "merge", {"data": {file: _WAIT.sub(_shorter, text) for file, text in files.items()}})
    patch("hello", "hpa/hello", "merge", {"spec": {"behavior": {"scaleDown": {"stabilizationWindowSeconds": DOWN_SECONDS // FACTOR}}}})
    patch("observability", "deployment/alerts", "json", [{"op": "add", "path": "/spec/template/spec/containers/0/args/-", "value": interval}])
    world.kubectl("rollout", "restart", "--namespace=observability", "statefulset/alertmanager")
    world.kubectl("rollout", "status", "--namespace=observability", "deployment/alerts", "statefulset/alertmanager", "--timeout=80s")
