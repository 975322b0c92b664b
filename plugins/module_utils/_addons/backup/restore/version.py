# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Return the services of a restore to the version that served with that data.

A later version may fail on it, or migrate it again at its next start, and so erase what the restore has brought back.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupTarget
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, LeaseLost, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress, printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import plan
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import release, served
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.served import Served
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.history import Revision

KEEP = "to restore only the data, add -e keep_version=true"
_BEFORE_MIGRATION = re.compile(r"migration-after-([0-9]+)-[0-9]{8}-[0-9]{6}")
_DATABASES = ("postgres", "rds", "mysql")
_SECONDS = 300.0


@dataclass(frozen=True)
class Return:
    """``revision``: for ``history.chosen``; empty if every version stays. ``action``: the end of the swap's phrase."""

    revision: str = ""
    action: str = ""
    lines: Sequence[str] = ()


@dataclass(frozen=True)
class Restored:
    """``targets``: those that return, of ``all_targets``. ``point``: the name of the restore point, or any other text."""

    targets: Sequence[BackupTarget]
    all_targets: Sequence[BackupTarget]
    moment: datetime
    point: str

    @property
    def services(self) -> list[str]:
        return sorted({name for target in self.targets for name in target.services})

    def decides_version(self, service: str) -> bool:
        """A version must fit its databases, or without one, all its data."""
        own = [target for target in self.all_targets if service in target.services and not target.dispensable]
        deciding = [target for target in own if target.kind in _DATABASES] or own
        return all(target in self.targets for target in deciding)


def choose(revisions: Sequence[Revision], restored: Restored, keeps: bool) -> Return:
    """Plan the return. ``keeps``: a person wants only the data. Raise ``InvalidInput`` if the version is forgotten."""
    earlier = _deployed_then(revisions, restored, keeps)
    then = served.versions(earlier.manifests) if earlier else {}
    running = _other_versions(revisions, then)
    changed = [name for name in restored.services if name in running]
    if earlier is None or not changed:
        return Return()
    returning = [] if keeps else [name for name in changed if restored.decides_version(name)]
    lines = []
    for name in changed:
        now, before = printable(running[name].label), printable(then[name].label)
        if name in returning:
            lines.append(f"{name} returns from {now} to {before}, which served then")
        else:
            why = "as asked" if keeps else "because only a part of its data returns"
            lines.append(f"{name} keeps {now}, {why}; {before} served then. It may fail on that data, or migrate it")
    if not returning:
        return Return(lines=lines)
    lines += [f"release {each.number} has not ended, and is given up" for each in history.pending(revisions)]
    lines.append(KEEP[0].upper() + KEEP[1:])
    action = "".join(f", and {name} to {printable(then[name].tag or then[name].image)}" for name in returning)
    return Return(history.only(earlier.number, returning), action, lines)


def _other_versions(revisions: Sequence[Revision], then: Mapping[str, Served]) -> dict[str, Served]:
    """Return the services that may run another image than then. A release that has not ended may have left either."""
    found = {}
    for begun in ((), history.pending(revisions)):
        for name, now in served.versions(history.standing(revisions, begun)).items():
            if name in then and now.image != then[name].image:
                found[name] = now
    return found


def _deployed_then(revisions: Sequence[Revision], restored: Restored, keeps: bool) -> Revision | None:
    good = [each for each in revisions if each.status in (history.DEPLOYED, history.SUPERSEDED)]
    # The next release begins within a second of such a point, so only its name is sure to tell.
    if named := _BEFORE_MIGRATION.fullmatch(restored.point):
        earlier = [each for each in good if each.number <= int(named[1])]
    else:
        earlier = [each for each in good if each.created < stamp(restored.moment)]
    if not earlier and len(good) >= history.KEEP and not keeps:
        raise InvalidInput(
            f"nothing was changed, because the version that served then is not among the last {history.KEEP} releases; "
            f"release a version that fits that data first, and then, {KEEP}"
        )
    return earlier[-1] if earlier else None


def go_back(client: Client, namespace: str, revision: str, author: str, progress: Progress) -> bool:
    """Release the earlier version, and return whether anything changed.

    It may not become ready before it has its data, so the swap waits for it.
    """
    wanted = plan.Request(namespace, namespace, (), prune=True, wait=False, timeout=_SECONDS)
    try:
        return release.release(client, release.Request(wanted, revision=revision, author=author), progress).changed
    except LeaseLost:
        raise
    except SlipwayError as error:
        step = f"The live data is unchanged; {KEEP}"
        raise type(error)(f"the earlier version did not return: {error.message}\n{step}", **error.facts) from None
