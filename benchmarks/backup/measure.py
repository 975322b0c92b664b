# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure backups and restores in the embedded environment, which must be running. This destroys and restores its data: use a clone of its own.

python benchmarks/backup/measure.py --destroy [--gigabytes 1] [--checkout FOLDER] [MEASUREMENT ...]
"""

from __future__ import annotations

import argparse
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(1, str(HERE.parent))

import environment  # noqa: E402  the path is set above
import postgres  # noqa: E402
import service  # noqa: E402
from bench import Bench  # noqa: E402
from machine import described  # noqa: E402

MEASUREMENTS: dict[str, Callable[[Bench], None]] = {
    "loss": postgres.loss,
    "loss-after-restart": postgres.loss_after_restart,
    "service": service.away,
    "volume": environment.volume,
    "environment": environment.whole,
}
"""Each begins with the data written and saved, and leaves the environment running."""


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--destroy", action="store_true", required=True, help="agree to the loss of the environment's data")
    parser.add_argument("--gigabytes", type=float, default=1)
    parser.add_argument("--checkout", type=Path, default=HERE.parents[1])
    parser.add_argument("measurements", nargs="*", metavar="MEASUREMENT", help=f"default: {' '.join(MEASUREMENTS)}")
    given = parser.parse_args()
    if unknown := set(given.measurements) - set(MEASUREMENTS):
        parser.error(f"there is no measurement {min(unknown)}; choose from {', '.join(MEASUREMENTS)}")
    bench = Bench(given.checkout.resolve(), given.gigabytes)
    print(f"{described()}; {bench.gigabytes:g} GB\n\n| Measurement | Result | Bound |\n| --- | --- | --- |", flush=True)
    try:
        bench.fill()
        postgres.save(bench)
        for name in given.measurements or MEASUREMENTS:
            MEASUREMENTS[name](bench)
    except subprocess.CalledProcessError as error:
        sys.exit(f"{error}\n{error.stdout[-3000:]}{error.stderr[-3000:]}")
    return bool(bench.missed)


if __name__ == "__main__":
    sys.exit(main())
