# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""python -m simulator.rehearsal: see scripts/rehearse."""

from __future__ import annotations

import argparse
import sys
from pathlib import Path


def arguments(given: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/rehearse", description="Rehearse an AWS environment on this machine. See docs/environments/rehearsal.md.")
    parser.add_argument("environment", nargs="?", default="", help="the name of the environment's inventory, such as prod")
    parser.add_argument("--playbook", default="site.yml", help="the playbook to run (default: site.yml)")
    parser.add_argument("--faults", type=Path, help="a file with a JSON list of faults to inject into AWS; see simulator/README.md")
    parser.add_argument("--outside", default="", metavar="ADDRESS", help="place this machine outside the VPC, at this public address (default: inside)")
    parser.add_argument("--missing", choices=("refuse", "list"), default="refuse", help="refuse calls that the pipeline's role may not make, or only list them")
    parser.add_argument("--lose", choices=("region",), help="first destroy the environment's region; from then on, refuse and count each call to it")
    parser.add_argument("--down", action="store_true", help="remove the simulated AWS and all resources in it")
    return parser.parse_args(given)


def main(given: list[str]) -> int:
    """Pass everything after "--" to ansible-playbook."""
    own, more = (given[: given.index("--")], given[given.index("--") + 1 :]) if "--" in given else (given, [])
    options = arguments(own)
    # These take seconds to load, which --help and a mistyped option need not wait for.
    from simulator.rehearsal.facts import RehearsalError
    from simulator.rehearsal.process import CHECKOUT, ProcessError
    from simulator.rehearsal.run import Rehearsal, Wanted
    from simulator.world.errors import WorldError

    try:
        rehearsal = Rehearsal(CHECKOUT, options.environment, outside=options.outside)
        if options.down:
            rehearsal.down()
            return 0
        if options.lose:
            rehearsal.lose_region()
        return rehearsal.run(Wanted(options.playbook, tuple(more), options.faults, refuses=options.missing == "refuse"))
    except (RehearsalError, ProcessError, WorldError) as error:
        sys.stderr.write(f"rehearse: {error}\n")
    except KeyboardInterrupt:
        sys.stderr.write("rehearse: interrupted; run it again to resume, or remove everything with: make rehearse-down\n")
        return 130
    return 2


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
