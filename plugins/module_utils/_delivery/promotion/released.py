# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read from the history of a release which version of a service was released when and by whom, and decide which one should run. Pure functions."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import parts
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import LONG_AGO, short
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import running, way_back
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.ledger import Record
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.running import Intended
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.served import Entry, Served, described, versions
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.history import Revision


@dataclass(frozen=True)
class Release:
    """A revision. ``versions``: those of the services that it gave another version. ``change``: the same for people."""

    revision: int
    status: str
    created: str
    author: str
    versions: dict[str, str]
    change: str


@dataclass(frozen=True)
class Released:
    """A service as the revision ``number`` began it. ``restored``: a rollback returned to it."""

    intended: Intended
    number: int
    served: Served
    restored: bool = False


class History:
    """The services of each revision. ``entries``: the kept descriptions, oldest first."""

    def __init__(self, revisions: Sequence[Revision] = (), entries: Sequence[Entry] = ()) -> None:
        self._revisions, self._entries, self._current = revisions, entries, history.current(revisions)
        self._services = {each.number: _services(each, entries) for each in revisions}

    def releases(self) -> tuple[Release, ...]:
        """Return all revisions, newest first."""
        return tuple(map(self._release, reversed(self._revisions)))

    def serving(self) -> dict[str, Released]:
        """Return the services of the current revision, each with time and author of the one since which it has this version."""
        revision, found = self._current, dict(self._of(self._current))
        unbroken = set(found)
        while revision and unbroken:
            services = self._of(revision)
            unbroken = {name for name in unbroken & services.keys() if services[name].served.is_same(found[name].served)}
            for name in unbroken:
                first, now = services[name], found[name]
                begun = replace(now.intended, since=first.intended.since, author=first.intended.author)
                found[name] = replace(first, intended=begun, served=now.served)
            revision = self._before(revision)
        return found

    def coming(self) -> dict[str, Released]:
        """Return the services that get new pods in a rollout that has not ended."""
        found: dict[str, Released] = {}
        for each in history.rollouts(self._revisions):
            before, after = _templates(self._current), _templates(each)
            renewed = {name for name in each.changes & after.keys() if before.get(name) != after[name]}
            found |= {name: one for name, one in self._of(each).items() if name in renewed}
        return found

    def is_due(self, service: str, tag: str) -> bool:
        """Tell whether the current revision or a rollout has this version of a service."""
        due = (self._of(each).get(service) for each in (self._current, *history.rollouts(self._revisions)))
        return any(one.served.tag == tag for one in due if one)

    def bypass(self, service: str) -> Mapping[str, str]:
        """Return ``{by, reason, expires}`` if the version that serves came from a checkout."""
        one = self._of(self._current).get(service)
        entry = one and (one.served.entry or described(service, one.served, self._entries).entry)
        return entry.bypass if entry else {}

    def named(self, service: str, records: Sequence[Record]) -> Intended | None:
        """Return the version that serves, as its record has it if there is one."""
        one = self._of(self._current).get(service)
        return (self._record(one.intended, records) or one.intended) if one else None

    def intended(self, records: Sequence[Record]) -> tuple[dict[str, Intended], set[str]]:
        """Return the release that each service should run, and the services whose released version has neither a record nor a bypass.

        The history decides, if there is one. In an environment that has received a promotion, the version also needs the newest record, or an earlier
        one and a rollback.
        """
        newest, serving = running.intended(records), self.serving()
        if not serving:
            gone = way_back.removed(records)
            return {name: each for name, each in newest.items() if name not in gone}, set()
        found, uncovered = {}, set()
        for name, one in serving.items():
            record = self._record(one.intended, records)
            if not records or not one.served.tag or self.bypass(name):
                found[name] = one.intended
            elif record and (record == newest[name] or one.restored or one.intended.since >= newest[name].since):
                returned = one.restored or record != newest[name]
                promoted_it = one.intended.since <= record.since  # otherwise the history no longer has the revision of the promotion
                author = one.intended.author if returned or promoted_it else ""
                found[name] = replace(record, since=one.intended.since if returned else record.since, author=author, containers=one.intended.containers)
            else:
                found[name] = one.intended
                uncovered.add(name)
        return found, uncovered

    def _record(self, released: Intended, records: Sequence[Record]) -> Intended | None:
        """Return the newest record of a version.

        The label may differ from the record's version: it holds 63 characters, and a team's playbook may set any.
        So another record of the digest counts, too, unless a revision has that record's version.
        """
        name = released.service
        own = [each for each in records if (each.service, each.digest) == (name, released.digest)]
        same = [each for each in own if each.release["version"] == released.version]
        taken = {services[name].served.tag for services in self._services.values() if name in services}
        return running.intended(same or [each for each in own if each.release["version"] not in taken]).get(name)

    def _release(self, revision: Revision) -> Release:
        sides = self._of(self._before(revision)), self._of(revision)
        before, after = ({name: one.served for name, one in side.items()} for side in sides)
        new = {name: one for name, one in after.items() if name not in before or not one.is_same(before[name])}
        named = {name: one.tag or short(running.digest_of(one.image)) for name, one in new.items()}
        words = [f"back to revision {revision.restores}"] if revision.restores else []
        for name, one in new.items():
            redescribed = name in before and replace(one, entry=None).is_same(before[name])
            words.append(f"{name} {named[name]}{' with another service spec' if redescribed else ''}")
        words += [f"{name} removed" for name in before if name not in after]
        status = "rolls out" if revision.status == history.PENDING and revision.rollout else revision.status
        change = ", ".join(words) or "settings"
        return Release(revision.number, status, revision.created, revision.author, named, change)

    def _of(self, revision: Revision | None) -> Mapping[str, Released]:
        return self._services[revision.number] if revision else {}

    def _before(self, revision: Revision) -> Revision | None:
        served = (each for each in reversed(self._revisions) if each.status in (history.DEPLOYED, history.SUPERSEDED))
        return next((each for each in served if each.number < revision.number), None)


def _templates(revision: Revision | None) -> dict[str, Object]:
    found = parts.deployments(revision.manifests if revision else ())
    return {name: one["spec"]["template"] for name, one in found.items()}


def _services(revision: Revision, entries: Sequence[Entry]) -> dict[str, Released]:
    since = timestamps.parse(revision.created) if revision.created else LONG_AGO
    by_service, found = running.containers_in(revision.manifests), {}
    for name, served in versions(revision.manifests, entries).items():
        digest, containers = running.digest_of(served.image), by_service[name]
        wanted = Intended(name, served.tag, digest, since, "", frozenset([digest]), containers, revision.author)
        found[name] = Released(wanted, revision.number, served, bool(revision.restores))
    return found
