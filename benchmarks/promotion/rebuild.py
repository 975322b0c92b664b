# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure the processor time to rebuild a ledger of 1,000 records: python benchmarks/promotion/rebuild.py. It includes that of the registry."""

from __future__ import annotations

import json
import sys
import tempfile
import time
from dataclasses import replace
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
sys.path[:1] = [str(CHECKOUT / "collections"), str(CHECKOUT / "tests")]

from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import copies, ledger  # noqa: E402
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import dsse  # noqa: E402
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.statement import PAYLOAD_TYPE, encode  # noqa: E402
from support import ledgers  # noqa: E402

RECORDS = 1000
GATES = [{"gate": f"gate {number}", "outcome": "allow", "code": "ok", "reason": "a sentence about this gate " * 4} for number in range(8)]


def main() -> None:
    with tempfile.TemporaryDirectory() as folder, ledgers.team(Path(folder)) as team:
        records: list[ledger.Record] = []
        for number in range(RECORDS):
            place = ledger.place_after(records, [])
            said = team.statement(team.plan(f"v1.{number}.0"), records[-1].release if records else {}, place)
            envelope = dsse.envelope(PAYLOAD_TYPE, encode(replace(said, predicate={**said.predicate, "gates": GATES})), ledgers.CI)
            line = ledger.Line(place["sequence"], ledger.place_after(records, [envelope])["previous"], json.loads(envelope))
            records.append(ledger.opened(line, ledgers.TRUST, "prod"))
        data = ledger.encode(records)
        copies.to_cluster(team.store, data)
        copies.to_registry(team.registry, "hello", "prod", data)
        for name, machine, cluster in (("cluster and registry", "a", True), ("the file is current", "a", True), ("registry alone", "b", False)):
            began = time.process_time()
            found = team.shared(machine, cluster).update(write=False)
            print(f"{name}: {time.process_time() - began:.2f} ps for {len(found.records)} records, {len(data)} bytes")


if __name__ == "__main__":
    main()
