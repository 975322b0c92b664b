# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Print the processor time of a playbook with certificate_expiry_info or image_promote, for two sizes of input.

.venv/bin/python benchmarks/modules.py
"""

from __future__ import annotations

import statistics
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "collections"))

import machine
from certificates import servers, tools
from promotion import images
from promotion.servers import registry
from promotion.store import Store
from promotion.tools import Pair, arguments

ENDPOINTS, IMAGES, ROUNDS = (100, 1000), (10, 100), 3


def tasks(running: servers.Servers, host: str, round_number: int) -> Iterator[tuple[str, dict[str, Any]]]:
    yield "an empty task", {"set_fact": {"a": 1}}
    for count in ENDPOINTS:
        options = tools.arguments(running.targets(count), running.root)
        complete = {"register": "checked", "failed_when": "checked.verdict != 'ok'"}  # a timeout would cost less
        yield f"{count} endpoints", {"slipway.platform.certificate_expiry_info": options, **complete}
    for count in IMAGES:
        destination = f"{host}/prod-{round_number}-{count}"
        pairs = [Pair(f"{host}/dev/{number}:v1", f"{destination}/{number}:v1") for number in range(count)]
        for case in ("cold", "nothing to do"):
            yield f"{count} images, {case}", {"slipway.platform.image_promote": arguments(pairs, "carry")}


def measure(folder: Path) -> dict[str, list[float]]:
    """Run the cases in turn, so that other work on the machine affects all of them."""
    seconds: dict[str, list[float]] = {}
    with servers.running(folder, tools.build(), max(ENDPOINTS)) as running, registry(folder / "registry") as url:
        for number in range(max(IMAGES)):
            Store(url).put(f"dev/{number}", "v1", images.make(f"service {number}"))
        for round_number in range(ROUNDS):
            for name, task in tasks(running, url.replace("http://127.0.0.1", "localhost"), round_number):
                before = tools.processor_time()
                tools.playbook(task, folder, str(tools.CHECKOUT / "collections"))
                seconds.setdefault(name, []).append(tools.processor_time() - before)
                print(f"{name}: {seconds[name][-1]:.1f} ps", file=sys.stderr, flush=True)
    return seconds


def main() -> None:
    with tempfile.TemporaryDirectory(prefix="slipway-modules-") as scratch:
        measured = measure(Path(scratch))
    print(f"{machine.described()}\n\n| playbook with | processor time |\n| --- | --- |")
    for name, seconds in measured.items():
        print(f"| {name} | {statistics.median(seconds):.1f} ps |")


if __name__ == "__main__":
    main()
