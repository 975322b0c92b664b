# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The sample service gets more pods under load, and loses them afterwards."""

from __future__ import annotations

import subprocess
import sys
import time

from observe.clock import limit
from observe.world import World
from support.tree import CHECKOUT
from support.waiting import until

LEAST = 2
DOWN = limit(8)
"""Seconds until the pods are gone. Kubernetes waits for five minutes before it removes any."""


def pods(world: World) -> int:
    return int(world.kubectl("get", "deployment", "hello", f"--namespace={world.namespace}", "--output=jsonpath={.status.readyReplicas}") or 0)


def test_pods_follow_the_load(world: World) -> None:
    until(lambda: pods(world) == LEAST, DOWN, "the service has its usual number of pods")
    url = f"https://hello.localhost:{world.gateway['https_port']}/api/greeting"
    began = time.monotonic()
    argv = [sys.executable, str(CHECKOUT / "benchmarks/load/load.py"), url, "--rate=200", "--seconds=600", f"--ca={world.gateway['ca_file']}"]
    load = subprocess.Popen(argv, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    try:
        until(lambda: pods(world) > LEAST, 240, "more pods are ready")
        print(f"{pods(world)} pods after {time.monotonic() - began:.0f} s of load")
    finally:
        load.terminate()
        load.wait(timeout=30)
    ended = time.monotonic()
    until(lambda: pods(world) == LEAST, DOWN, "the pods are gone")
    print(f"{LEAST} pods {time.monotonic() - ended:.0f} s after the load")
