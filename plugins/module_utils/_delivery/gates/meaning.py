# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Convert the texts of a policy to values, and find mistakes that a schema can't describe."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from datetime import UTC, date, datetime, time, timedelta
from typing import Any
from zoneinfo import ZoneInfo

from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import Document
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import KeyPath, Problem
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.schedule import cron, openings, recurrence
from ansible_collections.slipway.platform.plugins.module_utils._base.schedule.openings import Dates, Starts, Weekly, Window
from ansible_collections.slipway.platform.plugins.module_utils._base.schedule.zones import zone
from ansible_collections.slipway.platform.plugins.module_utils._base.versions.calver import DEFAULT, read_format
from ansible_collections.slipway.platform.plugins.module_utils._base.versions.tags import Scheme
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import findings
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.schema import WINDOW_FORMS

_UNITS = {"s": "seconds", "m": "minutes", "h": "hours", "d": "days", "w": "weeks"}
_DAYS = ("mon", "tue", "wed", "thu", "fri", "sat", "sun")
_OWN_TYPES = ("built", "tested", "scanned", "deployed", "verified", "promoted", "sbom", "provenance")
_OF_A_SCAN = ("scanner", "severity", "grace", "vex", "exceptions")
UTC_NAME = "UTC"


def duration(text: str) -> timedelta:
    text = text.strip()
    return timedelta(**{_UNITS[text[-1]]: int(text[:-1])})


def end_of(day: str) -> datetime:
    """Return the end (UTC) of a date: the day itself still counts."""
    return datetime.combine(date.fromisoformat(day), time(), UTC) + timedelta(days=1)


def scheme(data: Mapping[str, Any]) -> Scheme:
    return Scheme(read_format(data.get("format", DEFAULT)) if data.get("scheme") == "calver" else None)


def window(data: Mapping[str, Any], zone_name: str) -> Window:
    """Convert a window that passed ``problems``. Raise ``InvalidInput`` if one of its texts is invalid."""
    where = zone(data.get("zone", zone_name))
    shown = ", ".join(f"{key} {' '.join(value) if isinstance(value, list) else value}" for key, value in data.items() if key not in ("name", "zone"))
    return Window(f"{data['name']} ({shown}, {where.key})" if "name" in data else f"{shown}, {where.key}", where, _times(data, where))


def _times(data: Mapping[str, Any], where: ZoneInfo) -> Weekly | Dates | Starts:
    if "first" in data:
        first, last = date.fromisoformat(data["first"]), date.fromisoformat(data.get("last", data["first"]))
        if last < first:
            raise InvalidInput(f"ends on {last} before it begins on {first}")
        return Dates(first, last)
    if "cron" in data:
        return Starts(cron.parse(data["cron"]), duration(data["duration"]))
    if "rrule" in data:
        return Starts(recurrence.parse(data["rrule"], datetime.fromisoformat(data["start"]), where), duration(data["duration"]))
    start, end = openings.minutes(data.get("from", "00:00")), openings.minutes(data.get("to", "24:00"))
    if start == end or start == 1440:
        raise InvalidInput("begins when it ends; leave out from and to for whole days")
    return Weekly(_weekdays(data.get("days", ["mon-sun"])), start, end)


def _weekdays(days: Iterable[str]) -> frozenset[int]:
    found: set[int] = set()
    for entry in days:
        first, _, last = entry.partition("-")
        begin, end = _DAYS.index(first), _DAYS.index(last or first)
        found.update((begin + step) % 7 for step in range((end - begin) % 7 + 1))
    return frozenset(found)


def problems(document: Document) -> Iterator[Problem]:
    """Yield the problems of a document that matches the schema."""
    data = document.data
    yield from _names(document)
    gates = data["gates"]
    for needs in ("verified", "soak", "upstream"):
        if needs in gates and "from" not in data:
            yield document.at_key(("gates", needs), "needs the previous environment, and `from` is missing", "set from to its name at the top")
    if data.get("from") == data["environment"]:
        yield document.at_value(("from",), "is the environment itself")
    yield from _versions(document)
    yield from _windows(document, gates.get("windows", {}))
    for index, entry in enumerate(gates.get("attestations", [])):
        yield from _attestation(document, ("gates", "attestations", index), entry)
    for gate, of in (("approvals", "from"), ("signatures", "by")):
        people = set(gates.get(gate, {}).get(of, data["keys"]))
        if gates.get(gate, {}).get("quorum", 1) > len(people):
            yield document.at_value(("gates", gate, "quorum"), f"is more than the number of keys that count, {len(people)}")
    if "stop" in data:
        yield from _meaning(document, ("stop", "since"), lambda: datetime.fromisoformat(data["stop"]["since"]))


def _names(document: Document) -> Iterator[Problem]:
    """Verify that every name has a key, and that no key has two names."""
    data, keys = document.data, document.data["keys"]
    gates = data["gates"]
    paths: list[KeyPath] = [("gates", gate, "by") for gate in ("verified", "upstream", "signatures", "restored")]
    paths += [("gates", "approvals", "from"), ("bypass", "from"), ("records", "by")]
    paths += [("gates", "attestations", index, "by") for index in range(len(gates.get("attestations", [])))]
    for path in paths:
        for index, name in enumerate(_at(data, path) or []):
            if name not in keys:
                yield document.at_value((*path, index), f"`{name}` has no key", did_you_mean(name, keys))
    seen: dict[str, str] = {}
    for name, file in keys.items():
        if file in seen:
            yield document.at_value(("keys", name), f"is already the key of {seen[file]}", "give each person one name, so that nobody counts twice")
        seen.setdefault(file, name)


def _at(data: Any, path: KeyPath) -> Any:
    for step in path:
        if isinstance(data, dict) and step not in data:
            return None
        data = data[step]
    return data


def _versions(document: Document) -> Iterator[Problem]:
    data = document.data.get("versions", {})
    if "format" in data and data.get("scheme") != "calver":
        yield document.at_key(("versions", "format"), "is for calendar versions", "write scheme: calver")
    elif "format" in data:
        yield from _meaning(document, ("versions", "format"), lambda: read_format(data["format"]))


def _windows(document: Document, data: Mapping[str, Any]) -> Iterator[Problem]:
    base: KeyPath = ("gates", "windows")
    if "windows" in document.data["gates"] and not {"allow", "deny"} & set(data):
        yield document.at_key(base, "needs `allow` or `deny`")
    faulty = list(_zone(document, (*base, "zone"), data))
    yield from faulty
    for kind in ("allow", "deny"):
        for index, entry in enumerate(data.get(kind, [])):
            path = (*base, kind, index)
            found = [*_zone(document, (*path, "zone"), entry), *_form(document, path, entry), *_days(document, path, entry)]
            yield from found
            if not found and not faulty:
                yield from _meaning(document, _culprit(path, entry), lambda entry=entry: window(entry, data.get("zone", UTC_NAME)))  # type: ignore[misc]


def _zone(document: Document, path: KeyPath, data: Mapping[str, Any]) -> Iterator[Problem]:
    if "zone" in data:
        yield from _meaning(document, path, lambda: zone(data["zone"]))


def _days(document: Document, path: KeyPath, entry: Mapping[str, Any]) -> Iterator[Problem]:
    for key in ("first", "last", "start"):
        if key in entry:
            yield from _meaning(document, (*path, key), lambda key=key: datetime.fromisoformat(entry[key]))  # type: ignore[misc]


def _form(document: Document, path: KeyPath, entry: Mapping[str, Any]) -> Iterator[Problem]:
    """Verify that a window has exactly one form and all of its fields."""
    given = [form for form, keys in WINDOW_FORMS.items() if set(keys[: 3 if form == "weekly" else 2 if form == "dates" else 1]) & set(entry)]
    if len(given) != 1:
        told = f"fields of several forms ({', '.join(key for key in entry if key not in ('name', 'zone'))})" if given else "no time"
        yield document.at_key(path, f"has {told}", "write days, from and to; or first and last; or cron and duration; or rrule, start and duration")
        return
    keys = WINDOW_FORMS[given[0]]
    for key in entry:
        if key not in (*keys, "name", "zone"):
            yield document.at_key((*path, key), f"can't be combined with {given[0] if given[0] in keys else keys[0]}", f"allowed there: {', '.join(keys)}")
    needed = {"weekly": (), "dates": ("first",)}.get(given[0], keys)
    for key in needed:
        if key not in entry:
            yield document.at_key(path, f"`{key}` is missing")


def _culprit(path: KeyPath, entry: Mapping[str, Any]) -> KeyPath:
    return (*path, next((key for key in ("cron", "rrule", "last", "to") if key in entry), "from"))


def _attestation(document: Document, path: KeyPath, entry: Mapping[str, Any]) -> Iterator[Problem]:
    kind = entry["type"]
    if kind not in _OWN_TYPES and "://" not in kind:
        yield document.at_value((*path, "type"), f"`{kind}` is not a type of attestation", did_you_mean(kind, _OWN_TYPES))
    for key, wanted in (("suite", ("tested",)), ("sample", ("scanned",)), *((key, findings.TYPES) for key in _OF_A_SCAN)):
        if key in entry and kind not in wanted:
            yield document.at_key((*path, key), f"does not apply to {kind}, only to {wanted[0]}")
        elif key in entry and key in ("grace", "vex") and "severity" in entry:
            yield document.at_key((*path, key), "can't be combined with `severity`, which blocks all findings above it", "remove one of them")
    if kind == "sbom" and "max_age" in entry:
        yield document.at_key((*path, "max_age"), "does not apply to an SBOM, which has no date")
    for index, exception in enumerate(entry.get("exceptions", [])):
        if kind in findings.TYPES and "severity" not in entry and "package" not in exception:
            yield document.at_key((*path, "exceptions", index), "`package` is missing", "name the package that has the finding, as the scan prints it")
        yield from _meaning(document, (*path, "exceptions", index, "expires"), lambda day=exception["expires"]: end_of(day))  # type: ignore[misc]


def _meaning(document: Document, path: KeyPath, read: Callable[[], object]) -> Iterator[Problem]:
    try:
        read()
    except InvalidInput as error:
        yield document.at_value(path, error.message)
    except (ValueError, OverflowError):
        yield document.at_value(path, f"`{document.place(path).raw}` is not an existing date or time")
