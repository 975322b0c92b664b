# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the services, images and descriptions of a rollback by version. They come from the ledger; the inventory only adds its settings."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.checkout import Listed
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.promotion import Promotion, Taken, fetch
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.release_state import ReleaseState
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import way_back
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.ledger import Record
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.served import Entry, Served, shape
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.history import FAILED


@dataclass
class Back:
    """``kept``: the services whose description the environment has kept. ``items``: the settings of those that ``slipway_services`` lacks.

    ``asked``: the field ``way_back`` of the plan.
    """

    kept: dict[str, Served]
    items: dict[str, dict[str, Any]] = field(default_factory=dict)
    asked: dict[str, Any] = field(default_factory=dict)


def back(state: ReleaseState, listed: Sequence[Listed], served: Mapping[str, Served], promotion: Promotion, taken: Taken) -> Back:
    if state.records.problem:
        raise Conflict(f"{state.scope['ledger']}, line {state.records.line}: {state.records.problem}; so the recorded releases are unknown")
    earlier = _earlier_names(state, listed)
    wanted, staying, line = _wanted(state.records.records, served, promotion, earlier, taken.warnings)
    found = Back({name: each for name, each in served.items() if name in staying})
    for name in sorted(staying - served.keys()):  # it ran without a record, and was removed since
        entry = next((each for each in reversed(state.kept.entries) if each.service == name and each.records < line and not each.tag), None)
        if entry:
            found.kept[name] = Served(entry.image, "", entry)
        else:
            taken.warnings.append(f"{name} does not return, because it was never promoted here")
    for name, record in wanted.items():
        _returning(state, name, record, listed, found, taken)
    removes = sorted(served.keys() - staying - wanted.keys())
    heirs = {old: name for name in removes for old in earlier.get(name, ()) if old in wanted}
    for name in wanted.keys() - {each.name for each in listed}:
        found.items[name] = _item(state, name, heirs.get(name, ""), listed, found.kept.get(name), bool(earlier.get(name)))
    if "" in promotion.version:
        found.asked = {"version": promotion.version[""], "service": promotion.service, "removes": removes}
        taken.warnings += _consequences(promotion, removes, heirs)
    return found


def _consequences(promotion: Promotion, removes: Sequence[str], heirs: Mapping[str, str]) -> Iterator[str]:
    """Warn of the effects of a rollback by version that its requester may not expect."""
    version = promotion.version[""]
    yield from (f"{heir} gets its earlier name {name} back, with its data" for name, heir in heirs.items())
    if gone := [name for name in removes if name not in heirs.values()]:
        advice = "To return a single service, name it"
        yield f"the rollback removes {', '.join(gone)}, which {version} did not have; the data stays. {advice}"
    if not promotion.sources and promotion.candidate != version:
        why = f"a rollback takes its images from the record of {version}"
        yield f"the candidate {promotion.candidate} has no effect, because {why}"


def without_records(state: ReleaseState, listed: Sequence[Listed], served: Mapping[str, Served], promotion: Promotion) -> dict[str, Served]:
    """Return the services of a rollback whose caller names no registry, so that no record can be verified: those that the environment has kept."""
    unbuilt = {name for name, each in served.items() if not each.tag}
    asked = set(filter(promotion.covers, {*served, *(each.name for each in listed)} - unbuilt))
    found = {name: each for name, each in served.items() if name not in asked}
    for name in sorted(asked):
        if entries := _entries(state, name, promotion.version.get(name, promotion.version.get("", ""))):
            found[name] = Served(entries[0].image, entries[0].tag, entries[0])
    return found


def _wanted(
    records: Sequence[Record], served: Mapping[str, Served], promotion: Promotion, earlier: Mapping[str, Sequence[str]], warnings: list[str]
) -> tuple[dict[str, Record], set[str], int]:
    """Return the records to release, the other services of the result, and the line of the ledger that has their state."""
    version = promotion.version.get("", "")
    if not version:  # the plan names a version for each service, and none for the whole
        wanted = {name: _record(records, [name], each) for name, each in promotion.version.items()}
    elif promotion.service:
        record = _record(records, [promotion.service, *earlier.get(promotion.service, ())], version)
        wanted = {record.service: record}
    else:
        then = way_back.then(records, version, served)
        for name, record in then.doubtful.items():
            alone = f"if it did, roll back to {record.release['version']} with the service {name}, too"
            warnings.append(f"{name} does not return, because the record of {version} does not tell whether it still ran then; {alone}")
        newest = {each.service: each.release for each in records}  # an interrupted rollback has released what it has not recorded yet
        others = {name: each for name, each in then.records.items() if each.release["version"] != version}
        same = {name for name, each in others.items() if newest[name] == each.release and _runs(served.get(name), each)}
        return {name: each for name, each in then.records.items() if name not in same}, {*then.others, *same}, then.line
    return wanted, {name for name in served if not wanted.keys() & {name, *earlier.get(name, ())}}, 0


def _record(records: Sequence[Record], names: Sequence[str], version: str) -> Record:
    found = [each for each in records if each.service in names and each.release["version"] == version]
    if not found:
        raise way_back.never_recorded(records, version, names[0])
    return found[-1]


def _runs(served: Served | None, record: Record) -> bool:
    return served is not None and (served.tag, served.image.partition("@")[2]) == (record.release["version"], record.digest)


def _returning(state: ReleaseState, name: str, record: Record, listed: Sequence[Listed], found: Back, taken: Taken) -> None:
    """Find the description of a record: in the environment, at the image, or at last in the checkout."""
    version, signed = record.release["version"], str(way_back.after(record).get("description") or "")
    taken.requested[name] = {"digest": record.digest, "description": signed, "version": version}
    entries = [each for each in _entries(state, name, version) if each.image.partition("@")[2] == record.digest]
    if entry := next((each for each in entries if _has(state, each, signed)), None):
        found.kept[name] = Served(entry.image, entry.tag, entry)
    elif signed:
        with state.anybody.connect() as connect:
            taken.take(state, name, fetch(connect, str(record.image), signed, "return to a revision instead, with `playbooks/rollback.yml`"))
    elif any(each.name == name for each in listed):
        taken.warnings.append(f"no score.yaml of {name} {version} was kept, so that of the checkout is used: check the plan")
    else:
        raise NotFound(f"no score.yaml of {name} {version} was kept, and slipway_services lacks {name}: run this from the commit of {version}")


def _entries(state: ReleaseState, name: str, version: str) -> list[Entry]:
    """Return the kept releases of a version, the newest first. Those that never served come last, because a later attempt may have failed."""
    served = {shape(each.manifests, name) for each in state.revisions if each.status != FAILED}
    entries = [each for each in reversed(state.kept.entries) if (each.service, each.tag) == (name, version)]
    return sorted(entries, key=lambda each: each.shape not in served)


def _has(state: ReleaseState, entry: Entry, signed: str) -> bool:
    found = state.bundle(Served(entry.image, entry.tag, entry))
    return found is not None and signed in ("", found.hash)


def _earlier_names(state: ReleaseState, listed: Sequence[Listed]) -> dict[str, list[str]]:
    """Return the earlier names of each renamed service. The entries still have a line ``renamed_from`` that the inventory has lost."""
    items = [*((each.service, each.item) for each in state.kept.entries), *((each.name, each.item) for each in listed)]
    before = {name: str(item["renamed_from"]) for name, item in items if item.get("renamed_from")}
    found: dict[str, list[str]] = {name: [] for name in before}
    for name, chain in found.items():
        while (old := before.get(chain[-1] if chain else name)) and old not in (name, *chain):
            chain.append(old)
    return found


def _item(state: ReleaseState, name: str, heir: str, listed: Sequence[Listed], kept: Served | None, renamed: bool) -> dict[str, Any]:
    """Return the settings of a service that the inventory lacks: those of its later name, or else its last ones."""
    last = (kept.entry if kept else None) or next((each for each in reversed(state.kept.entries) if each.service == name), None)
    item = dict(next((each.item for each in listed if heir and each.name == heir), last.item if last else {}))
    if heir:
        item.pop("renamed_from", None)
    # The data is named after the first name of all, which only the running service still knows.
    return {**item, "renamed_from": heir} if heir and renamed else item
