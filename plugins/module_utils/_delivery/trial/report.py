# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge what a start has shown, and write the faults for a terminal. Pure functions."""

from __future__ import annotations

import textwrap
from collections.abc import Iterator, Sequence

from ansible_collections.slipway.platform.plugins.module_utils._base import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._delivery.trial import calls, database, env_file, memory, serving, writes
from ansible_collections.slipway.platform.plugins.module_utils._delivery.trial.sight import Fault, Fix, Sight

_QUOTED = 300


def faults(sight: Sight, cause: str = "") -> list[Fault]:
    """``cause``: that of the failed wait, if any."""
    return [
        *memory.too_little(sight, cause),
        *serving.unreached(sight),
        *serving.refused_host(sight),
        *database.faults(sight),
        *calls.faults(sight),
        *writes.faults(sight),
        *env_file.faults(sight),
    ]


def unexplained(sight: Sight) -> Fault:
    """Name a container that has ended beside the blamed one, for no known cause."""
    last_words = f"Its last log line is: {sight.log[-1][:_QUOTED]}" if sight.log else "Its log is empty"
    return Fault(f"the container {sight.container} of {sight.pod['metadata']['name']} has ended, too", [Fix(last_words)])


def lines(service: str, own_faults: Sequence[Fault], unseen: Sequence[str] = ()) -> list[str]:
    """``unseen``: the facts that could not be observed, each with its reason. Pods may share a fault."""
    by_cause: dict[str, Fault] = {}
    for fault in own_faults:
        by_cause.setdefault(fault.cause, fault)
    said = []
    for fault in by_cause.values():
        said.append(f"  found in {service}: {fault.cause}.")
        said += [line for fix in fault.fixes for line in _of_fix(fix)]
    said += [f"  not observed in {service}: {gap}" for gap in dict.fromkeys(unseen)]
    return list(map(printable, said))


def _of_fix(fix: Fix) -> Iterator[str]:
    if not fix.lines:
        yield f"    {fix.lead}."
        return
    yield f"    {fix.lead}, set in score.yaml:" if fix.lead else "    Set in score.yaml:"
    yield from textwrap.indent(yaml.text_of(fix.lines), " " * 6).splitlines()
