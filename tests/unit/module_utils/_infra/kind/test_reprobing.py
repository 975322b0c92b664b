# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pods for which a renewal waits after the restart of their kubelet."""

from __future__ import annotations

import random

from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import reprobing

WAITS = ("unready", "not probed", "probe failed", "only alive", "counted zero")
GOES_ON = ("back", "unready before", "deleted", "finished", "static")


def pod_with_counts(chance, uid, state):
    """Return a pod and its lines in the kubelet's metrics. The state shows in one of its probed containers, which may be a sidecar."""
    spec, lines = {"containers": [{"name": "plain"}]}, []
    for number in range(chance.randint(1, 3)):
        spec.setdefault(chance.choice(["containers", "initContainers"]), []).append({"name": f"c{number}", "readinessProbe": {}})
        shown = state if number == 0 else "back"
        labels = f'container="c{number}",namespace="shop",pod="{uid}",pod_uid="{uid}",probe_type="{"Liveness" if shown == "only alive" else "Readiness"}"'
        result, count = "failed" if shown == "probe failed" else "successful", 0 if shown == "counted zero" else chance.choice([1, 10, 205])
        if shown in ("back", "unready", "probe failed", "only alive", "counted zero"):
            lines.append(f'prober_probe_total{{{labels},result="{result}"}} {count}')
    marks = {"deleted": {"deletionTimestamp": "2026-01-01T00:00:00Z"}, "static": {"annotations": {"kubernetes.io/config.mirror": "1"}}}
    conditions = [{"type": "Initialized", "status": "True"}, {"type": "Ready", "status": str("unready" not in state)}]
    status = {"phase": "Succeeded" if state == "finished" else "Running", "conditions": conditions}
    return {"metadata": {"namespace": "shop", "name": uid, "uid": uid, **marks.get(state, {})}, "spec": spec, "status": status}, lines


def test_a_pod_that_served_is_awaited_until_the_new_kubelet_has_found_it_ready():
    for chance in map(random.Random, range(100)):
        states = {f"p{number}": chance.choice(WAITS + GOES_ON) for number in range(chance.randint(1, 8))}
        pods, counts = zip(*(pod_with_counts(chance, uid, state) for uid, state in states.items()), strict=True)
        served = {"gone", *(uid for uid, state in states.items() if state != "unready before")}
        found = reprobing.behind(pods, served, "\n".join(line for lines in counts for line in lines))
        assert found == [f"pod shop/{uid} is not ready again" for uid, state in states.items() if state in WAITS]
