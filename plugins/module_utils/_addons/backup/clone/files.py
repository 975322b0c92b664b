# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carry a target whose data is on a claim into a new claim of another environment."""

from __future__ import annotations

from collections.abc import Iterable
from functools import partial

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.clone.plan import Step
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files import claims, exchange
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.kinds import Volume
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.pod import carry as program
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupContext, BackupTarget, kind_of
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MIB
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import CLAIM, Object
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.programs import Programs

_CARRY = ("python3", "-B", "-m", program.__name__)


def carry(origin: BackupContext, context: BackupContext, step: Step, label: str) -> None:
    (theirs, _), (ours, live) = _opened(origin, step.source), _opened(context, step.target)
    exchange.begin_copy(ours.jobs.client, step.target, label, step.target.namespace, claims.shape(live)["spec"])
    with ours.jobs.holding(step.target, ours.on_copy(step.target, label, step.target.namespace, {}), label) as receiver:
        with (
            theirs.jobs.holding(step.source, theirs.source(step.source), f"for{label}") as source,
            source.output(f"reading {step.target.name} in {origin.environment}", [*_CARRY, "send"], []) as stream,
        ):
            _feed(receiver, f"writing the copy of {step.target.name}", "receive", iter(partial(stream.read, MIB), b""))
        if step.mask:
            _feed(receiver, f"the mask of {step.target.name}", "mask", [step.mask.encode()])
    exchange.end_copy(ours.jobs.client, step.target, label, step.target.namespace, {})


def _opened(context: BackupContext, target: BackupTarget) -> tuple[Volume, Object]:
    kind = kind_of(target.kind, context)
    assert isinstance(kind, Volume)
    if not (claim := kind.jobs.client.get(CLAIM, target.namespace, target.claim)):
        raise NotFound(
            f"{context.environment} has no claim {target.namespace}/{target.claim}: run site.yml there, or name {target.name} in slipway_clone.leave"
        )
    return kind, claim


def _feed(programs: Programs, name: str, step: str, pieces: Iterable[bytes]) -> None:
    with programs.output(name, [*_CARRY, step], pieces) as output:
        while output.read(MIB):
            pass
