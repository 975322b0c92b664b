# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep waiting promotions in their environment, so that any machine can approve them or go on with them: a document for each version."""

from __future__ import annotations

import json
from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import files as _files
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import PLAN, read_json
from ansible_collections.slipway.platform.plugins.module_utils._base.versions import release
from ansible_collections.slipway.platform.plugins.module_utils._base.versions import tags as tag_names
from ansible_collections.slipway.platform.plugins.module_utils._base.versions.tags import Scheme
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import refusals
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.table import GATES
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import plan
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Plan, Saved
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Document, Store

GROUP = "plans"
AWAITED = ("not_built", *(code for gate in GATES for code in gate.awaited))
"""Codes of denials that end when another job or a person has done their part."""
RETRIED = tuple(code for gate in GATES for code in gate.retried)
"""Codes of denials that a person may end with the same plan."""
NO_ANSWER = ("unknown", refusals.UNREACHABLE, refusals.RATE_LIMITED)
"""Codes of denials because something could not be read."""
_KEPT = (*AWAITED, *RETRIED, *NO_ANSWER)


@dataclass(frozen=True)
class Entry:
    """A kept plan. ``begun``: the number of the newest revision when its gates opened; None before that.

    ``stopped``: its release has failed, or was aborted or rolled back. No schedule may repeat it, but a person can, with the same approvals.
    So it is after a denial with a code of ``RETRIED``.
    ``doubt``: why it is unknown whether it has stopped.
    """

    saved: Saved
    begun: int | None
    stopped: bool
    document: Document
    doubt: str = ""


@dataclass(frozen=True)
class Result:
    """``promotions``: as ``listed`` returns them. ``plans``: the files of the plans. ``unknown``: why the environment could not be asked.

    ``is_known``: the plan to keep was there before, and at most its verdicts have changed.
    """

    promotions: list[dict[str, Any]]
    plans: list[str]
    removed: list[str]
    changed: bool
    unknown: str = ""
    is_known: bool = False


@dataclass(frozen=True)
class Waiting:
    """The plans of an environment. ``namespace``: that of its release."""

    store: Store
    namespace: str
    check_mode: bool = False

    def read(self) -> list[Entry]:
        """Return the entries, oldest first."""
        opened = [(read_json(one.content, f"the plan of {one.name}", PLAN), one) for one in self.store.read(GROUP)]
        try:
            revisions, doubt = self._revisions() if any(value["begun"] is not None for value, _ in opened) else [], ""
        except Denied as error:
            if not self.store.copies.refusal:  # whoever may resume a plan must know that
                raise
            revisions, doubt = [], error.message
        parsed = [(plan.parse(value, f"the plan of {one.name}"), value["begun"], one) for value, one in opened]
        entries = [Entry(saved, begun, _stopped(saved, begun, revisions), one) for saved, begun, one in parsed]
        entries = [entry if entry.begun is None else replace(entry, doubt=doubt) for entry in entries]
        return sorted(entries, key=lambda entry: entry.saved.created)

    def keep(self, saved: Saved) -> bool:
        """Store a plan that can still pass, and remove one that can't. Return whether anything changed."""
        name = name_of(saved.plan)
        before = next((entry for entry in self.read() if entry.document.name == name), None)
        if any(one["outcome"] == "deny" and one["code"] not in _KEPT for one in saved.verdicts):
            # A refused request for another candidate leaves the waiting one alone.
            return bool(self.remove(lambda other: name_of(other) == name and _sources(other) == _sources(saved.plan)))
        begun = None
        if before and before.saved.plan.hash == saved.plan.hash:
            begun, saved = before.begun, replace(saved, commit=_commit(before.saved, saved))
            saved = replace(saved, shipment=saved.shipment or before.saved.shipment)
        if saved.outcome == "allow" and (begun is None or (before and before.stopped)):
            begun = max((revision.number for revision in self._revisions()), default=0)
        if before and (begun, plan.document(replace(saved, created=before.saved.created))) == (before.begun, plan.document(before.saved)):
            return False
        if not self.check_mode:
            self.store.write(GROUP, name, _content(saved, begun), before.document if before else None)
        return True

    def amend(self, entry: Entry, saved: Saved) -> None:
        """Give an entry newer verdicts. A promotion that has written it meanwhile has asked the gates itself."""
        if not self.check_mode:
            with suppress(Conflict):
                self.store.write(GROUP, entry.document.name, _content(saved, entry.begun), entry.document)

    def remove(self, ended: Callable[[Plan], bool]) -> list[str]:
        """Remove the plans that have ended, and return their names."""
        documents = [entry.document for entry in self.read() if ended(entry.saved.plan)]
        for document in () if self.check_mode else documents:
            self.store.delete(document)
        return [document.name for document in documents]

    def _revisions(self) -> list[history.Revision]:
        return history.read(self.store.client, self.namespace, self.namespace)


def find(entries: Sequence[Entry], sources: Mapping[str, str], tags: Collection[str], rollback: bool) -> Entry | None:
    """Return the entry of an earlier request for the same candidates (``sources``, by service) under one of these tags."""
    for entry in entries:
        planned = entry.saved.plan
        if _sources(planned) == sources and all(one.version in tags and one.rollback == rollback for one in planned.changes):
            return entry
    return None


def is_of(planned: Plan, version: str, service: str) -> bool:
    return any(one.version == version and service in ("", one.service) for one in planned.changes)


def check_spelling(plans: Sequence[Plan], version: str, scheme: Scheme | None) -> None:
    """Raise ``InvalidInput`` for a misspelt version. ``scheme``: that of the policy, if it is known."""
    known = {change.version for planned in plans for change in planned.changes}
    tag_names.check_spelling(version, known)
    if scheme and version not in known:
        tag_names.read(version, scheme)


def choose(plans: Sequence[Plan], version: str, service: str) -> int:
    """Return the index of a version's plan. Among several, a service means its own, and none the joint one."""
    found = [index for index, planned in enumerate(plans) if is_of(planned, version, service)]
    fitting = [index for index in found if (len(plans[index].changes) == 1) == bool(service)]
    found = fitting or found
    if not found:
        others = "; ".join(map(name_of, plans))
        advice = f"name one that waits ({others}), promote this one first" if plans else "name the environment in which it waits, promote it first"
        raise NotFound(f"no promotion of {version} waits in this environment: {advice}, or name a saved plan with -e plan=FILE")
    if len(found) > 1:
        names = "; ".join(name_of(plans[index]) for index in found)
        raise InvalidInput(f"several promotions of {version} wait ({names}): name the service, or withdraw them and promote again")
    return found[0]


def is_overtaken(planned: Plan, done: Plan, scheme: Scheme) -> bool:
    """Return whether a recorded promotion ends a plan: it is the same one, or the plan would now lead back to an older version."""
    running = {change.service: change for change in done.changes}
    for change in planned.changes:
        tag, now = release.form(change.version, scheme, ("release", "rc", "commit")), running.get(change.service)
        if now and not change.rollback and not isinstance(tag, release.Refusal) and release.order(tag, change.digest, scheme, now.version, now.digest):
            return True
    return name_of(planned) == name_of(done)


def listed(plans: Sequence[Saved]) -> list[dict[str, Any]]:
    """Return the options with which promote.yml goes on. Rollbacks are left out: only a person may repeat one."""
    return [
        {
            "version": saved.plan.changes[0].version,
            "candidate": candidate_of(saved.plan.changes[0].source),
            "services": [change.service for change in saved.plan.changes],
            "requester": saved.plan.requester,
            "commit": saved.commit or "",
        }
        for saved in plans
        if not any(change.rollback for change in saved.plan.changes)
    ]


def cache(plans: Sequence[Saved], folder: Path) -> list[str]:
    """Make a folder hold exactly these plans, and return their files in the same order."""
    files = {folder / f"{saved.plan.hash.partition(':')[2]}.json": saved for saved in plans}
    for stale in set(folder.glob(f"{'[0-9a-f]' * 64}.json")) - files.keys():
        stale.unlink(missing_ok=True)
    for path, saved in files.items():
        _files.make_private_folder(folder)
        plan.save(plan.document(saved), path)
    return [str(path) for path in files]


def name_of(planned: Plan) -> str:
    return ", ".join(sorted(f"{one.service} {'back to ' if one.rollback else ''}{one.version}" for one in planned.changes))


def _commit(before: Saved, now: Saved) -> str | None:
    """Keep the earlier commit if a request names none, or shortens it: a schedule needs the full hash."""
    return before.commit if (before.commit or "").startswith(now.commit or "") else now.commit


def _sources(planned: Plan) -> dict[str, str]:
    return {change.service: change.source for change in planned.changes}


def candidate_of(source: str) -> str:
    reference = Reference.parse(source)
    return "@".join(str(part) for part in (reference.tag, reference.digest) if part)


def _content(saved: Saved, begun: int | None) -> bytes:
    return json.dumps({**plan.document(saved), "begun": begun}).encode()


def _stopped(saved: Saved, begun: int | None, revisions: Sequence[history.Revision]) -> bool:
    if any(verdict["code"] in RETRIED for verdict in saved.verdicts):
        return True
    planned = saved.plan
    later = [(one.status, json.dumps(one.manifests)) for one in revisions if begun is not None and one.number > begun]
    tried = {status for status, text in later if all(change.digest in text for change in planned.changes)}
    return bool(tried) and not tried & {history.PENDING, history.DEPLOYED}
