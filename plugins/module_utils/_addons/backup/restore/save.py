# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Save targets now, as a point with a name; also before a release migrates them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import point_in_time
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore import journal
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import POINT_NAME, BackupContext, BackupTarget, Point, by_kind
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, LeaseLost, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.migrated import Known
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import id_of, service_of
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.needs import Needs


def point_name(given: str, now: datetime) -> str:
    if given and (not POINT_NAME.fullmatch(given) or given == point_in_time.LATEST or journal.LABEL.fullmatch(given)):
        rule = "write at most 63 small letters, digits and hyphens, with a letter first, such as before-import; latest and the names of kept copies are taken"
        raise InvalidInput(f"{given!r} can't name a restore point: {rule}")
    return given or f"manual-{now:%Y%m%d-%H%M%S}"


def save(context: BackupContext, targets: Sequence[BackupTarget], name: str, quick: bool = False, early: bool = False, last: bool = False) -> list[Point]:
    """Save each kind, also if another one fails. Then raise all failures as one error. ``early``: leave out the kinds whose backups are not set up yet.

    ``last``: the environment is about to go, so each point must be in the store itself.
    """
    points: list[Point] = []
    failures: list[tuple[str, SlipwayError]] = []
    for kind, same in by_kind(targets, context):
        names = ", ".join(target.name for target in same)
        try:
            with Ticker(context.progress).during(f"Saving {names}"):
                saving = getattr(kind, "save_last", None) if last else None
                points += saving(same, name) if saving else kind.save(same, name, quick=quick)
        except LeaseLost:
            raise
        except SlipwayError as error:
            if early and error.facts.get("early"):  # the run that turns backups on sets them up after its release
                context.progress(f"{names}: no restore point, because backups begin after this release")
            else:
                failures.append((names, error))
    if failures:
        saved = [f"{', '.join(point.target for point in points)}: saved as {name}"] if points else []
        raise type(failures[0][1])("\n".join([*(f"{names}: not saved: {error.message}" for names, error in failures), *saved]))
    return points


def migrating(
    revisions: Sequence[history.Revision], manifests: Sequence[Object], targets: Sequence[BackupTarget], known: Known | None = None
) -> Mapping[str, list[BackupTarget]]:
    """Return each service whose migration a release would run, with the targets that it can reach and that a released version has used.

    Without the ``known`` migrations of the cluster, the history alone decides.
    """
    old = history.standing(revisions)
    used, found = Needs(tuple(old)).secrets, dict[str, list[BackupTarget]]()
    done = set(map(id_of, old if known is None else known.baseline(old, manifests)))
    for job in sorted((m for m in manifests if m["kind"] == "Job" and id_of(m) not in done), key=service_of):
        reached = Needs((job,)).secrets & used
        found.setdefault(service_of(job), [target for target in targets if target.name in reached and not target.dispensable])
    return {service: same for service, same in found.items() if same}
