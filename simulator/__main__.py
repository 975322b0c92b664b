# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""python -m simulator: serve a simulated AWS on a local port until interrupted."""

from __future__ import annotations

import argparse
import gc
import json
import signal
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from simulator import faults
from simulator.application import ACCOUNT_ID, Simulator
from simulator.clock import ScaledClock
from simulator.server import serving


def arguments(given: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python -m simulator", description="Simulate AWS's APIs. See simulator/README.md.")
    parser.add_argument("--port", type=int, default=0, help="the port on 127.0.0.1 (default: any free port)")
    parser.add_argument("--log", type=Path, help="log every call to this file as a line of JSON")
    parser.add_argument("--faults", type=Path, help="a file with a JSON list of faults")
    parser.add_argument("--account", default=ACCOUNT_ID, help="the id of the account")
    parser.add_argument("--region", action="append", default=[], help="a region to simulate; repeat the option for more (default: all)")
    parser.add_argument("--speed", type=float, default=1.0, help="run AWS's slow operations this many times faster than real time")
    parser.add_argument(
        "--world", type=Path, help="run real services behind AWS in this folder, whose settings.json sets the port; see simulator/world/README.md"
    )
    return parser.parse_args(given)


@contextmanager
def started(simulator: Simulator, options: argparse.Namespace) -> Iterator[str]:
    """Start the server and yield its URL. Raises ValueError if the world's settings are invalid."""
    if not options.world:
        with serving(simulator, options.port) as url:
            yield url
        return
    from simulator.world import run, settings  # only a world needs the collection

    try:
        with run.running(simulator, options.world.absolute(), settings.read(options.world / "settings.json")) as state:
            yield state.url
    except settings.SettingsError as error:
        raise ValueError(str(error)) from None


def main(given: list[str]) -> int:
    """Print the URL as the first line, and serve until SIGINT or SIGTERM. Return 1 if a message violated the service models."""
    options = arguments(given)
    gc.set_threshold(50_000)  # each garbage collection traverses AWS's models
    simulator = Simulator(clock=ScaledClock(options.speed), account_id=options.account, regions=options.region, log=options.log)
    if options.faults:
        try:
            simulator.faults += faults.read(json.loads(options.faults.read_text()))
        except (OSError, ValueError, TypeError) as error:
            sys.stderr.write(f"simulator: {options.faults}: {error}\n")
            return 2
    ended = threading.Event()
    for number in (signal.SIGINT, signal.SIGTERM):
        # Use a thread: the code that the signal interrupts may hold the event's lock.
        signal.signal(number, lambda *_: threading.Thread(target=ended.set).start())
    try:
        with started(simulator, options) as url:
            sys.stdout.write(f"{url}\n")
            sys.stdout.flush()
            ended.wait()
    except ValueError as error:
        sys.stderr.write(f"simulator: {error}\n")
        return 2
    for violation in simulator.violations:
        sys.stderr.write(f"simulator: {violation}\n")
    return 1 if simulator.violations else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
