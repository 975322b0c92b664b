# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record each replacement of data in the cluster, so that any machine can finish it, or find the old data that it keeps."""

from __future__ import annotations

import json
import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import asdict, dataclass, field
from datetime import UTC, datetime, timedelta

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupTarget
from ansible_collections.slipway.platform.plugins.module_utils._base import stored
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_json
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store

GROUP = "restores"
FORMAT = stored.Format("record of a restore")
PREPARING, READY, SWAPPING, DONE = "preparing", "ready", "swapping", "done"
LABEL = re.compile(r"(?:old|new)[0-9]{12}")
_DIGITS = "%y%m%d%H%M%S"
_TARGETS = "parts"  # the stored key of ``Swap.targets``


@dataclass(frozen=True)
class Swap:
    """The copy ``label`` of some targets takes the place of their live data, which stays as the copy ``name``.

    ``action``: a phrase for people. ``asked``: the variables of the playbook, by which a repeated command is known. ``stopped``: the pods of each
    workload before it was stopped, by ``<kind>/<name>``.
    """

    name: str
    label: str
    targets: Sequence[BackupTarget]
    action: str
    playbook: str
    asked: Mapping[str, str]
    state: str = PREPARING
    stopped: Mapping[str, int] = field(default_factory=dict)

    @property
    def returns(self) -> bool:
        """Whether the copy is the old data of an earlier swap. It exists nowhere else, so only a person may delete it."""
        return self.label.startswith("old")

    @property
    def services(self) -> list[str]:
        return sorted({name for target in self.targets for name in target.services})

    @property
    def names(self) -> str:
        return ", ".join(target.name for target in self.targets)

    def touches(self, targets: Collection[BackupTarget]) -> bool:
        return bool({target.name for target in self.targets} & {target.name for target in targets})


@dataclass(frozen=True)
class Journal:
    store: Store

    def read(self) -> list[Swap]:
        """Return the swaps, oldest first."""
        return [_parsed(each.content, f"the record {GROUP}/{each.name}") for each in self.store.read(GROUP)]

    def write(self, swap: Swap) -> Swap:
        stored_targets = [{"role": target.role, "declared": {**target.declared, "services": target.services}} for target in swap.targets]
        record = {_TARGETS if key == "targets" else key: value for key, value in asdict(swap).items()}
        content = json.dumps({**record, _TARGETS: stored_targets, "format": FORMAT.version}).encode()
        self.store.write(GROUP, swap.name, content, self.store.get(GROUP, swap.name))
        return swap

    def remove(self, swap: Swap) -> None:
        if found := self.store.get(GROUP, swap.name):
            self.store.delete(found)


def labels(now: datetime, swaps: Sequence[Swap]) -> tuple[str, str]:
    """Return free labels for the old and the new data."""
    taken = {label[3:] for swap in swaps for label in (swap.name, swap.label)}
    while (digits := now.strftime(_DIGITS)) in taken:
        now += timedelta(seconds=1)
    return f"old{digits}", f"new{digits}"


def time_of(label: str) -> datetime:
    """Return when the run began that made a copy."""
    return datetime.strptime(label[3:], _DIGITS).replace(tzinfo=UTC)


def label_of_new(old: str) -> str:
    """Return the label of the data that has taken the place of the copy ``old``."""
    return f"new{old.removeprefix('old')}"


def _parsed(content: bytes, where: str) -> Swap:
    value = read_json(content, where, KEPT)
    value = FORMAT.open(value, value.pop("format"), where)
    targets = [BackupTarget.of(each["declared"], each["role"]) for each in value.pop(_TARGETS)]
    return Swap(**value, targets=targets)
