# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""python -m simulator.proof: see scripts/prove-on-aws."""

from __future__ import annotations

import argparse
import sys
from pathlib import Path

from simulator.proof import exchanges
from simulator.proof.exchanges import ProofError

CHECKOUT = Path(__file__).resolve().parents[2]


def arguments(given: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="scripts/prove-on-aws", description="Create an environment on a real AWS account, verify it and remove it: docs/environments/rehearsal.md."
    )
    parser.add_argument("-i", "--inventory", help="the inventory of an environment that does not exist yet")
    parser.add_argument("--budget", type=float, default=10.0, help="US dollars that the proof may cost (default: 10)")
    parser.add_argument("--promote", nargs="+", default=[], metavar="NAME=VALUE", help="also promote, such as version=v1.0.0 candidate=v1.0.0-rc.1")
    parser.add_argument("--yes", action="store_true", help="do not ask before anything is created")
    parser.add_argument("--file", type=Path, default=Path("proof.json"), help="file for the calls and differences (default: proof.json)")
    parser.add_argument("--replay", type=Path, metavar="FILE", help="only compare the calls of a file with the simulator of this checkout")
    return parser.parse_args(given)


def main(given: list[str]) -> int:
    options = arguments(given)
    # These take seconds to load, which --help and a mistyped option need not wait for.
    from simulator.proof import replay
    from simulator.proof.run import Proof, Wanted

    try:
        if options.replay:
            differences = replay.differences(exchanges.read(options.replay))
            print("\n".join(map(str, differences)) or "The simulator answers as AWS did.")
            return int(bool(differences))
        if not options.inventory:
            raise ProofError("name the environment: scripts/prove-on-aws -i inventories/prod")
        promotion = tuple(word for each in options.promote for word in ("--extra-vars", each))
        proof = Proof(CHECKOUT, CHECKOUT / ".slipway/proof", lambda line: print(line, flush=True), lambda question: options.yes or _agreed(question))
        return proof.run(Wanted(options.inventory, options.budget, options.file, promotion))
    except ProofError as error:
        sys.stderr.write(f"prove-on-aws: {error}\n")
        return 2


def _agreed(question: str) -> bool:
    if not sys.stdin.isatty():
        raise ProofError("there is no terminal to ask for confirmation; to confirm in advance, add --yes")
    return input(f"{question} [y/N] ").strip().lower() in ("y", "yes")


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
