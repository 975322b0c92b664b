# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge what a start has shown, and write the faults for a terminal. Pure functions."""

from __future__ import annotations

import textwrap
from collections.abc import Iterator, Sequence
from dataclasses import replace

from ansible_collections.slipway.platform.plugins.module_utils._base import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable, shortened
from ansible_collections.slipway.platform.plugins.module_utils._delivery.diagnosis import (
    calls,
    database,
    env_file,
    in_manifests,
    memory,
    messages,
    refusals,
    serving,
    writes,
)
from ansible_collections.slipway.platform.plugins.module_utils._delivery.diagnosis.sight import Fault, Fix, Lines, Sight

_QUOTED, _MOST_QUOTED = 300, 3


def faults(sight: Sight, cause: str = "") -> list[Fault]:
    """``cause``: that of the failed wait, if any."""
    sure = _sure(sight, cause)
    doubtful = [*_of_other_text(sight, cause, sure), *refusals.doubtful(sight.messages)]
    quoted = [shortened(line.strip(), _QUOTED) for line in dict.fromkeys(doubtful)][-_MOST_QUOTED:]
    return [*sure, Fault("log lines that may name a cause, but leave a doubt", [], quoted)] if quoted else sure


def _of_other_text(sight: Sight, cause: str, sure: Sequence[Fault]) -> Iterator[str]:
    """Yield the lines whose own messages show nothing, but whose other text would."""

    def causes(log: Sequence[str], trusts_log: bool = False) -> set[str]:
        return {fault.cause for fault in _sure(replace(sight, log=log, trusts_log=trusts_log), cause)}

    known, without_log = {fault.cause for fault in sure}, causes([])
    for line in dict.fromkeys(sight.log):
        own = messages.own(line)
        if own == [line] or refusals.doubtful(own) or any(map(refusals.is_of_write, own)):
            continue
        shows_more = bool(causes([line], trusts_log=True) - known) and causes([line]) == without_log
        if shows_more or refusals.is_of_write(line):
            yield line


def _sure(sight: Sight, cause: str) -> list[Fault]:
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
    last_words = f"Its last log line is: {shortened(sight.log[-1], _QUOTED)}" if sight.log else "Its log is empty"
    return Fault(f"the container {sight.container} of {sight.pod['metadata']['name']} has ended, too", [Fix(last_words)])


def lines(service: str, own_faults: Sequence[Fault], unseen: Sequence[str] = (), own_file: str = "") -> list[str]:
    """``unseen``: the facts that could not be observed, each with its reason. Pods may share a fault.

    ``own_file``: that of the main Deployment, if the team's own manifests describe the pods.
    """
    by_cause: dict[str, Fault] = {}
    for fault in own_faults:
        first = by_cause.get(fault.cause, fault)
        by_cause[fault.cause] = replace(first, quoted=list(dict.fromkeys([*first.quoted, *fault.quoted])))
    said = []
    for fault in by_cause.values():
        said.append(f"  found in {service}: {fault.cause}.")
        said += [line for fix in fault.fixes for line in _of_fix(fix, own_file)]
        said += [f"    | {line}" for line in fault.quoted]
    said += [f"  not observed in {service}: {gap}" for gap in dict.fromkeys(unseen)]
    return list(map(printable, said))


def _of_fix(fix: Fix, own_file: str) -> Iterator[str]:
    if not fix.lines:
        yield f"    {fix.lead}."
        return
    opening = f"{fix.lead}, set" if fix.lead else "Set"
    for place, changed in _places(fix.lines, own_file):
        yield f"    {opening} in {place}:"
        yield from textwrap.indent(yaml.text_of(changed), " " * 6).splitlines()
        opening = "Also set"


def _places(changed: Lines, own_file: str) -> Iterator[tuple[str, Lines]]:
    divided = in_manifests.divide(changed) if own_file else in_manifests.Divided(changed, {}, ())
    if divided.in_score:
        yield "score.yaml", divided.in_score
    if divided.of_container:
        claims = "".join(f", with a PersistentVolumeClaim as the volume {name}" for name in divided.claims)
        yield f"that container of your manifests (the service's is in {own_file}){claims}", divided.of_container
