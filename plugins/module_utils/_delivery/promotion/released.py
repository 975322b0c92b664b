# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read from the history of a release which version of a service was released when and by whom, and decide which one should run. Pure functions."""

from __future__ import annotations

from collections.abc import Container, Mapping, Sequence
from dataclasses import dataclass, replace

from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, parts
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import LONG_AGO, short
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import running, way_back
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.ledger import Record
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.running import Intended
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.history import Revision


@dataclass(frozen=True)
class Release:
    """A revision. ``versions``: those of the services whose image it changed. ``change``: the same for people."""

    revision: int
    status: str
    created: str
    author: str
    versions: dict[str, str]
    change: str


@dataclass(frozen=True)
class Released:
    """A service as the revision ``number`` began it. ``built``: its image is not one that its score.yaml names. ``restored``: a rollback returned to it."""

    intended: Intended
    number: int
    image: str
    built: bool
    restored: bool = False


def releases(revisions: Sequence[Revision]) -> tuple[Release, ...]:
    """Return all revisions, newest first."""
    found = []
    for each in reversed(revisions):
        before, after = {name: one.image for name, one in _services(_before(each, revisions)).items()}, _services(each)
        versions = {name: one.intended.version or short(one.intended.digest) for name, one in after.items() if one.image != before.get(name)}
        words = [f"back to revision {each.restores}"] if each.restores else []
        words += [f"{name} {version}" for name, version in versions.items()] + [f"{name} removed" for name in before if name not in after]
        status = "rolls out" if each.status == history.PENDING and each.rollout else each.status
        found.append(Release(each.number, status, each.created, each.author, versions, ", ".join(words) or "settings"))
    return tuple(found)


def serving(revisions: Sequence[Revision]) -> dict[str, Released]:
    """Return the services of the current revision, each with time and author of the revision from which its image has run without interruption."""
    revision = history.current(revisions)
    found = _services(revision)
    unbroken = set(found)
    while revision and unbroken:
        services = _services(revision)
        unbroken = {name for name in unbroken if name in services and services[name].image == found[name].image}
        for name in unbroken:
            first = services[name]
            found[name] = replace(first, intended=replace(found[name].intended, since=first.intended.since, author=first.intended.author))
        revision = _before(revision, revisions)
    return found


def coming(revisions: Sequence[Revision]) -> dict[str, Released]:
    """Return the services that get new pods in a rollout that has not ended."""
    found: dict[str, Released] = {}
    for each in history.rollouts(revisions):
        before, after = ({name: one["spec"]["template"] for name, one in _deployments(side).items()} for side in (history.current(revisions), each))
        found |= {name: one for name, one in _services(each).items() if name in each.changes and before.get(name) != after[name]}
    return found


def intended(records: Sequence[Record], released: Mapping[str, Released], bypassed: Container[str]) -> tuple[dict[str, Intended], set[str]]:
    """Return the release that each service should run, and the services whose released image has neither a record nor a bypass.

    The history decides, if there is one. In an environment that has received a promotion, the image also needs the newest record, or an earlier one
    and a rollback.
    """
    newest = running.intended(records)
    if not released:
        gone = way_back.removed(records)
        return {name: each for name, each in newest.items() if name not in gone}, set()
    found, uncovered = {}, set()
    for name, one in released.items():
        record = running.intended(each for each in records if (each.service, each.digest) == (name, one.intended.digest)).get(name)
        if not records or not one.built or one.image in bypassed:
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


def _before(revision: Revision, revisions: Sequence[Revision]) -> Revision | None:
    return next((each for each in reversed(revisions) if each.number < revision.number and each.status in (history.DEPLOYED, history.SUPERSEDED)), None)


def _deployments(revision: Revision | None) -> dict[str, Object]:
    return parts.deployments(revision.manifests if revision else ())


def _services(revision: Revision | None) -> dict[str, Released]:
    return {name: _service(name, deployment, revision) for name, deployment in _deployments(revision).items()} if revision else {}


def _service(name: str, deployment: Object, revision: Revision) -> Released:
    pod, version = deployment["spec"]["template"]["spec"], labels.of(deployment).get(labels.VERSION, "")
    image = str(pod["containers"][0]["image"])
    digest, since = running.digest_of(image), timestamps.parse(revision.created) if revision.created else LONG_AGO
    wanted = Intended(name, version, digest, since, "", frozenset([digest]), running.containers_of(pod), revision.author)
    return Released(wanted, revision.number, image, bool(version), bool(revision.restores))
