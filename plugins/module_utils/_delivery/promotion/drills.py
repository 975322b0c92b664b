# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the drills of an environment beside its ledger, each as a ``restored`` statement."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import canonical
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.restored import MEASURES
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.attestations import Fact
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.series import Key, Series
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import dsse
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import statement as in_toto
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store

GROUP = "drills"
SERIES = Series(GROUP, "restored", "drill", kept=100)
_PROBLEMS, _WIDTH = 20, 500  # lines and characters: a drill that finds thousands of differences must still fit into a Secret
_COPIED = ("environment", "passed", "history", "key", "parts", "images", *(f"{key}_seconds" for key in MEASURES))


@dataclass(frozen=True)
class Result:
    """``signer``: empty without a signature. ``metrics``: the figures of the last drill for the alerts, in the text format of Prometheus."""

    signer: str
    metrics: str
    changed: bool
    warnings: list[str] = field(default_factory=list)


def read(store: Store, trust: dsse.Trust) -> tuple[Fact, ...]:
    return SERIES.read(store, trust)


def record(store: Store, outcome: Mapping[str, Any], key: Key | None, copy: Path | None, check_mode: bool) -> Result:
    """Add the outcome of a drill, unless it is there. ``copy``: a file for the envelope."""
    if outcome.get("environment") != store.environment:
        raise InvalidInput(f"outcome is that of a drill in {outcome.get('environment')!r}, but store names {store.environment!r}")
    subject = in_toto.Subject(f"drill of {store.environment}", Digest.of(canonical(outcome)))
    finished = timestamps.parse(outcome.get("finished"), "finished")
    lists = {name: _shortened(outcome.get(name) or ()) for name in ("problems", "not_examined")}
    fields = {name: outcome[name] for name in _COPIED if outcome.get(name, "") != ""}
    added = SERIES.add(store, subject, fields | lists, finished, key, check_mode)
    added.copy_to(None if check_mode else copy)
    return Result(added.signer, _metrics(added.last), added.envelope is not None, added.warnings)


def _shortened(lines: Sequence[object]) -> list[str] | None:
    return list(filter(None, (printable(str(line))[:_WIDTH] for line in lines[:_PROBLEMS]))) or None


def _metrics(said: Mapping[str, Any]) -> str:
    figures = {"timestamp_seconds": int(timestamps.parse(said["time"]).timestamp()), "passed": int(said["passed"])}
    figures |= {name: said[name] for key in MEASURES if (name := f"{key}_seconds") in said}
    return "".join(f"slipway_drill_{name} {value}\n" for name, value in figures.items())
