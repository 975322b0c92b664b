# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan of a promotion: the changes, the state of the destination, and the policy. Its hash identifies exactly these.

The hash covers the content of an approval: environments, requester, policy, digests, tags (and the digests that they have now), the change of the
manifests and of the infrastructure, the running digests, and the head of the ledger. The head makes a plan valid for one promotion only, so an approval
can't be used twice.

The hash excludes values that can change although the promotion stays the same: times, verdicts (they are evaluated again), and the number of blobs and
referrers to copy, because each approval adds a referrer to its digest. It holds nothing that an API server adds to manifests (``sent.py``).
It covers the names of the tables and columns that lose data, but not the number of their values.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import files, stored
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import PLAN, read_json_file
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import canonical
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._data.schema.forecast import Forecast

FORMAT = stored.Format("plan", (lambda value: value, lambda value: value))
"""Version 1 lacks ``sent``, and version 2 lacks ``losses``. A plan keeps its hash, since it has the lowest one."""
RESULT_SIGN = "~"
"""The first character of a line of ``Provisions.change`` that tells the result of a patch. Settings have + and -."""
_JUDGED = ("verdicts", "approvals", "effects")


@dataclass(frozen=True)
class Change:
    """Change of a service: the digest of ``source``, and for each tag at ``destination`` the digest that it has now ("" if it does not exist).

    ``digest`` is empty while the source is not built. ``rollback``: the version may be older, but must have been recorded in this environment before.
    ``description``: the signed hash of the description that is released with the image; empty if that of the checkout is.
    """

    service: str
    source: str
    digest: str
    destination: str
    version: str
    tags: Mapping[str, str]
    rollback: bool = False
    description: str = ""


@dataclass(frozen=True)
class State:
    """The destination before the promotion: head of its ledger, revision of its release, and by service the digest that the cluster wants."""

    ledger: str = ""
    revision: int = 0
    running: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Provisions:
    """Provisioning before the release. ``change``: the lines in which the settings differ from those last applied,
    and then those with the results of patches.

    Provisioning itself alters that change and the one of the manifests. Two digests stay the same and so identify its goal: that of all wanted
    ``settings``, and that of the ``services``, rendered with stand-ins for everything that roles create.
    """

    change: str
    settings: str
    services: str

    @property
    def changed_settings(self) -> set[str]:
        """The lines of ``change`` without the results of patches, which follow the objects that roles create."""
        return {line for line in self.change.splitlines() if not line.startswith(RESULT_SIGN)}


@dataclass(frozen=True)
class Plan:
    """``upstream``: the previous environment. ``policy``: the digest of its content. ``manifests``: their change.

    ``sent``: the digest of all manifests after the change. Without it, ``manifests`` is any text of the caller,
    such as the diff of a dry run.
    ``way_back``: the ``version`` and ``service`` ("" for all) that a rollback asks for, and the services that it ``removes``.
    ``losses``: the tables and columns whose data its migrations lose, such as ``news-db/articles.body``.
    """

    environment: str
    upstream: str
    requester: str
    policy: str
    changes: tuple[Change, ...]
    state: State
    manifests: str = ""
    provisions: Provisions | None = None
    sent: str | None = None
    way_back: Mapping[str, Any] | None = None
    losses: tuple[str, ...] = ()

    @property
    def content(self) -> dict[str, Any]:
        # Without the field, a plan that provisions nothing has the same hash as a stored plan that lacks it.
        given = {name: value for name, value in asdict(self).items() if value is not None and name != "losses"}
        given |= {"losses": list(self.losses)} if self.losses else {}
        changes = [{name: value for name, value in asdict(change).items() if value or name != "description"} for change in self.changes]
        return {"format": 3 if self.losses else 2 if self.sent else 1, **given, "changes": changes}

    @property
    def is_built(self) -> bool:
        return all(change.digest for change in self.changes)

    @property
    def hash(self) -> str:
        """``sha256:<hex>`` of the canonical JSON of the content."""
        return str(Digest.of(canonical(self.content)))


@dataclass(frozen=True)
class Shipment:
    """The words of the ``ship`` that has asked for a promotion. ``environment``: the last one of its route."""

    environment: str
    version: str
    service: str = ""


@dataclass(frozen=True)
class Saved:
    """A saved plan with its verdicts at that time. ``created``: RFC 3339. Each list contains dictionaries with a ``service``.

    ``commit``: the one that a pipeline promotes, "" for other requests; None in plans of releases that kept none in the environment.
    ``commits``: the real commits, if services lie in several repositories; ``commit`` is then a name for them all.
    ``uncommitted``: the files of the settings that differed from the last commit.
    ``forecasts``: what each migration will change in the schemas, with the counts at that time.
    """

    plan: Plan
    created: str
    outcome: str
    verdicts: Sequence[Mapping[str, Any]]
    approvals: Sequence[Mapping[str, Any]] = ()
    effects: Sequence[Mapping[str, Any]] = ()
    commit: str | None = None
    shipment: Shipment | None = None
    uncommitted: Sequence[str] = ()
    commits: Sequence[str] = ()
    forecasts: Sequence[Forecast] = ()

    def fits(self, commit: str) -> bool:
        """Tell whether the plan may be that of a commit. Either hash may be shortened, or unknown."""
        own = self.commit or ""
        return own.startswith(commit) or commit.startswith(own)


def document(saved: Saved) -> dict[str, Any]:
    """Return the plan as a JSON value: its content, and the values that the hash does not cover."""
    beside = {name: list(getattr(saved, name)) for name in _JUDGED}
    commit: dict[str, Any] = {} if saved.commit is None else {"commit": saved.commit}
    beside |= {"uncommitted": list(saved.uncommitted)} if saved.uncommitted else {}
    beside |= {"commits": list(saved.commits)} if saved.commits else {}
    beside |= {"forecasts": [forecast.to_json() for forecast in saved.forecasts]} if saved.forecasts else {}
    commit |= {"shipment": asdict(saved.shipment)} if saved.shipment else {}
    return {**saved.plan.content, "hash": saved.plan.hash, "created": saved.created, "outcome": saved.outcome, **commit, **beside}


def save(value: Mapping[str, Any], path: Path) -> None:
    if not path.parent.is_dir():
        raise InvalidInput(f"the plan cannot be saved as {path}: the folder {path.parent} does not exist")
    files.write(path, json.dumps(value, indent=2, ensure_ascii=False) + "\n", 0o644)


def read(path: Path) -> Saved:
    """Read a saved plan. Raise ``InvalidInput`` if it is invalid or was changed after it was saved, ``Conflict`` if a newer release saved it."""
    try:
        value = read_json_file(path, PLAN)
    except OSError as error:
        raise InvalidInput(f"the plan {path} cannot be read: {error.strerror}", plan=str(path)) from error
    return parse(value, str(path))


def parse(value: Any, path: str) -> Saved:
    """Convert the result of ``document``, with the errors of ``read``. ``path``: its place, for messages."""
    try:
        value = FORMAT.open(value, value[stored.FIELD], path)
        names = ("environment", "upstream", "requester", "policy", "manifests")
        plan = Plan(**{name: value[name] for name in names}, changes=tuple(Change(**c) for c in value["changes"]), state=State(**value["state"]))
        plan = replace(plan, provisions=Provisions(**value["provisions"]) if "provisions" in value else None, sent=value.get("sent"))
        plan = replace(plan, way_back=value.get("way_back"), losses=tuple(value.get("losses", ())))
        saved = Saved(plan, value["created"], value["outcome"], **{name: value[name] for name in _JUDGED}, commit=value.get("commit"))
        shipment = Shipment(**value["shipment"]) if "shipment" in value else None
        saved = replace(saved, shipment=shipment, uncommitted=tuple(value.get("uncommitted", ())))
        saved = replace(saved, commits=tuple(value.get("commits", ())))
        saved = replace(saved, forecasts=tuple(map(Forecast.from_json, value.get("forecasts", ()))))
        held = value["hash"]
    except (KeyError, TypeError) as error:
        raise InvalidInput(f"{path} is not a plan: {type(error).__name__}: {error}", plan=path) from None
    found = str(Digest.of(canonical({**plan.content, stored.FIELD: value[stored.FIELD]})))
    if not held == found == plan.hash:
        raise InvalidInput(f"{path} was changed after it was saved: its content has the hash {found}, but it names {held}", plan=path)
    return saved


def verify(planned: Plan, now: Plan, rolling_out: bool = False, begun: bool = False, beside: bool = False) -> list[str]:
    """Return the changes since a plan was made as texts; empty if the current plan is the same.

    Results of an interrupted run of the plan are no changes: a tag that already has the planned digest, or the release of the whole plan.
    ``rolling_out``: the release has begun and waits between two steps, so each service may have either digest.
    ``begun``: the gates have allowed the plan before, so its provisioning may be done. ``beside``: promotions were recorded since, but only of other services.
    """
    now = replace(now, changes=tuple(_resumed(change, planned.changes) for change in now.changes), way_back=_resumed_removal(planned, now))
    if set(now.losses) <= set(planned.losses):  # an interrupted migration may have dropped some already
        now = replace(now, losses=planned.losses)
    released = _released(planned, now)
    if not released and planned.sent and (now.sent, now.manifests) == (planned.sent, planned.manifests) and _between(planned, now):
        # The same way from the same start. A run may have stopped on it, or a revision may have brought nothing but rotated passwords.
        now = replace(now, state=replace(now.state, revision=planned.state.revision, running=planned.state.running))
    if released or (rolling_out and _between(planned, now)):
        state = replace(now.state, revision=planned.state.revision if released else now.state.revision, running=planned.state.running)
        provisioned = planned.provisions and now.provisions and not now.provisions.change
        provisions = planned.provisions if provisioned else now.provisions
        now = replace(now, manifests=planned.manifests, sent=planned.sent, state=planned.state if beside else state, provisions=provisions)
    if begun and _same_goal(planned.provisions, now.provisions):
        now = replace(now, manifests=planned.manifests, sent=planned.sent, provisions=planned.provisions)
    found = [
        *_of_the_whole(planned, now),
        *_of_provisioning(planned.provisions, now.provisions),
        *_of_the_changes(planned, now),
        *_of_the_state(planned.state, now.state),
    ]
    if not found and planned.hash != now.hash:
        found.append("the plan")  # a field that no check above covers, so this is not the approved plan
    return found


def _resumed(now: Change, planned: Sequence[Change]) -> Change:
    before = next((change for change in planned if change.service == now.service and change.digest == now.digest), None)
    if before is None:
        return now
    return replace(now, tags={tag: before.tags.get(tag, digest) if digest == now.digest else digest for tag, digest in now.tags.items()})


def _resumed_removal(planned: Plan, now: Plan) -> Mapping[str, Any] | None:
    """An interrupted rollback may have removed its services already."""
    if planned.way_back and now.way_back and set(now.way_back["removes"]) <= set(planned.way_back["removes"]):
        return {**now.way_back, "removes": planned.way_back["removes"]}
    return now.way_back


def _released(planned: Plan, now: Plan) -> bool:
    """Return whether the cluster already runs all planned digests, one or more revisions later, with no change of the manifests left."""
    wanted = {change.service: change.digest for change in planned.changes}
    return not now.manifests and now.state.revision > planned.state.revision and now.state.running == wanted


def _between(planned: Plan, now: Plan) -> bool:
    """Return whether each service has its planned digest, or still the one from before the plan."""
    return all(now.state.running.get(one.service) in (one.digest, planned.state.running.get(one.service)) for one in planned.changes)


def _same_goal(planned: Provisions | None, now: Provisions | None) -> bool:
    """Return whether provisioning leads to the planned state, and changes nothing that the plan does not show."""
    if planned is None or now is None:
        return False
    return replace(now, change=planned.change) == planned and now.changed_settings <= planned.changed_settings


def _of_provisioning(planned: Provisions | None, now: Provisions | None) -> Iterator[str]:
    if planned is None or now is None:
        if planned != now:
            yield "the plan includes provisioning: add -e provision=true" if planned else "the plan includes no provisioning: leave out -e provision=true"
        return
    if (planned.changed_settings, planned.settings) != (now.changed_settings, now.settings):
        yield "the infrastructure would change differently, because its settings were changed or applied"
    elif planned.change != now.change:
        yield "the patches would have another result, because the objects of their roles were changed or can't be read"
    if planned.services != now.services:
        yield "the services are described differently"


def _of_the_whole(planned: Plan, now: Plan) -> Iterator[str]:
    for name, what in (("environment", "the environment"), ("upstream", "the source environment"), ("requester", "the requester")):
        before, after = getattr(planned, name), getattr(now, name)
        if before != after:
            yield f"{what} was {before or 'none'} and is now {after or 'none'}"
    before, after = (", ".join((each.way_back or {}).get("removes", ())) or "nothing" for each in (planned, now))
    if before != after:
        yield f"the rollback would remove {after} instead of {before}"
    if more := sorted(set(now.losses) - set(planned.losses)):
        yield f"the migrations would lose data that the plan does not name: {', '.join(more)}"
    if planned.policy != now.policy:
        yield f"the policy was {planned.policy} and is now {now.policy}"
    if (planned.manifests, planned.sent) != (now.manifests, now.sent):
        cause = "a service spec, a setting or the last release has changed" if planned.sent else "they or the cluster's objects were changed"
        yield f"the manifests would change differently, because {cause}"


def _of_the_changes(planned: Plan, now: Plan) -> Iterator[str]:
    before, after = ({change.service: change for change in plan.changes} for plan in (planned, now))
    for service in sorted(before.keys() - after.keys()):
        yield f"{service} is no longer requested"
    for service in sorted(after.keys() - before.keys()):
        yield f"{service} was not planned"
    for service in sorted(before.keys() & after.keys()):
        yield from _of_one(before[service], after[service])


def _of_one(planned: Change, now: Change) -> Iterator[str]:
    if planned.digest != now.digest:
        yield f"{planned.service}: {now.source} had the digest {planned.digest} and now has {now.digest}"
    if planned.description != now.description:
        before, after = (each.description or "that of the checkout" for each in (planned, now))
        yield f"{planned.service}: the service spec was {before} and is now {after}"
    for name in ("source", "destination", "version", "rollback"):
        if getattr(planned, name) != getattr(now, name):
            yield f"{planned.service}: the {name} was {getattr(planned, name)} and is now {getattr(now, name)}"
    for tag in sorted(planned.tags.keys() | now.tags.keys()):
        before, after = (_pointed(change.tags, tag) for change in (planned, now))
        if before != after:
            yield f"{planned.service}: the tag {tag} at {now.destination} was {before} and is now {after}"


def _of_the_state(planned: State, now: State) -> Iterator[str]:
    if planned.ledger != now.ledger:
        yield f"the ledger ended with {planned.ledger or 'no line'} and now ends with {now.ledger or 'no line'}: another promotion was recorded"
    if planned.revision != now.revision:
        yield f"the cluster served revision {planned.revision} and now serves {now.revision}"
    for service in sorted(planned.running.keys() | now.running.keys()):
        before, after = (state.running.get(service, "nothing") for state in (planned, now))
        if before != after:
            yield f"the cluster's digest for {service} was {before} and is now {after}"


def _pointed(tags: Mapping[str, str], tag: str) -> str:
    if tag not in tags:
        return "not requested"
    return tags[tag] or "missing"
