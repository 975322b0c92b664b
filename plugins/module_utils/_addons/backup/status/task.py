# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module backup_status. It reports what it can't read as unknown, and still shows the rest."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import Future, wait
from dataclasses import dataclass
from datetime import datetime
from threading import Thread
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.context import context_of
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import NAME, Folder, Given, Objectives
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.status import judge
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupContext, BackupTarget, Kept, Kind, by_kind, declared
from ansible_collections.slipway.platform.plugins.module_utils._base import table
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Span, utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage, Finding, Verdict, attention
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress, printable
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import drills
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import sleep_record
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store

_BACKUP, DRILL = "last backup", "last drill"
SECONDS = 60


@dataclass(frozen=True)
class Result:
    """``checks``: ``{subject, check, verdict, reason}`` of each target and of the drill.

    ``folder``: the backup storage, if it is a folder of this machine.
    """

    checks: list[dict[str, str]]
    findings: list[dict[str, Any]]
    folder: str = ""
    changed: bool = False


def backup_status(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
    option = params["environment"]
    if not option["backups"]:
        progress(f"This environment has no backups; {NAME} in its inventory turns them on")
        return Result([], [])
    settings = Given.of(option["backups"]).settings
    objectives, environment = settings.objectives, option["state"]["environment"]
    began = None
    try:
        context = context_of(option, progress)
        began = _began(context)
        sleep = sleep_record.read(Store.of(option["state"]))
        resting = (Verdict.NOT_YET, f"no data changes and none is saved: {sleep.told}")
        found = [_finding(environment, _BACKUP, resting)] if sleep.told else list(_targets(context, objectives, began, sleep.spans(utc_now())))
    except SlipwayError as error:
        found = [_finding(environment, _BACKUP, (Verdict.UNKNOWN, error.message))]
    found.append(_finding(environment, DRILL, _drill(option["state"], objectives, began)))
    for line in _lines(found):
        progress(line)
    checks = [{key: str(getattr(one, key)) for key in ("subject", "check", "verdict", "reason")} for one in found]
    return Result(checks, attention(found), settings.store.location if isinstance(settings.store, Folder) else "")


def _began(context: BackupContext) -> datetime:
    for history in context.store.chains():
        if history.name == context.store.history:
            began: datetime = history.began
            return began
    raise NotFound(f"the cluster saves nothing to {context.store.location} yet; run `site.yml`")


def _targets(context: BackupContext, objectives: Objectives, began: datetime, nights: Sequence[Span] = ()) -> Iterator[Finding]:
    for kind, targets in by_kind(declared(context.results), context):
        try:
            judged = [
                judge.proven(judge.backup(kept, objectives, began, utc_now(), nights), target, kept)
                for target, kept in zip(targets, _in_time(kind, targets), strict=True)
            ]
        except SlipwayError as error:
            judged = [(Verdict.UNKNOWN, error.message)] * len(targets)
        yield from (_finding(target.name, _BACKUP, each) for target, each in zip(targets, judged, strict=True))


def _in_time(kind: Kind, targets: Sequence[BackupTarget]) -> list[Kept]:
    """Ask a kind, but not as patiently as a restore does: people look at the status just when a server or the store hangs."""
    answer: Future[list[Kept]] = Future()

    def ask() -> None:
        try:
            answer.set_result(kind.kept(targets, flush=False))
        except Exception as error:  # the caller raises it
            answer.set_exception(error)

    Thread(target=ask, daemon=True).start()
    if not wait([answer], SECONDS).done:
        raise Unreachable(f"its restore points were not listed within {SECONDS} s; to wait longer, run `backup.yml -e list=true`")
    return answer.result()


def _drill(state: Mapping[str, Any], objectives: Objectives, began: datetime | None) -> judge.Judged:
    try:
        store = Store.of(state)
        if store is None:
            return Verdict.UNKNOWN, "its cluster keeps the drills, and this run has no kubeconfig for it"
        found = drills.read(store, Trust({}))
    except SlipwayError as error:
        return Verdict.UNKNOWN, error.message
    return judge.drill(found[-1] if found else None, objectives, began, utc_now())


def _finding(subject: str, check: str, judged: judge.Judged) -> Finding:
    reason, examined = printable(" ".join(judged[1].split())), Coverage.of(f"the record of the {check}")
    return Finding(subject, check, judged[0], reason, utc_now(), {}, coverage=examined)


def _lines(found: Sequence[Finding]) -> list[str]:
    return list(table.lines(("backups", "of", "verdict", "age"), [(one.check, one.subject, str(one.verdict), one.reason) for one in found]))
