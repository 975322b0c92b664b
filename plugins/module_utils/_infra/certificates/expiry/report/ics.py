# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A calendar (RFC 5545) with an event for the expiry of each certificate, and an alarm at the time to renew it. Pure.

A certificate on a hundred addresses has a single event. The event and its UID depend on the certificate alone, not on the time of the run, so a
calendar that imports the file again updates its events.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import UTC, datetime
from hashlib import sha256

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.certificate import Certificate
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import Row
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.report import title

_LINE = 75  # octets, without the line break (§3.1)
_SHOWN = 20


def text(rows: Sequence[Row]) -> str:
    """Return the file's content, with the line breaks of the format (CRLF)."""
    lines = ["BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//slipway.platform//certificates//EN", "CALSCALE:GREGORIAN", "X-WR-CALNAME:Certificates"]
    for identity, of_one in sorted(_by_certificate(rows).items()):
        lines += _event(identity, of_one)
    return "".join(f"{folded}\r\n" for line in [*lines, "END:VCALENDAR"] for folded in fold(line))


def fold(line: str) -> Iterator[str]:
    """Split a line into parts of at most 75 octets. Those after the first begin with a space, and no character is split."""
    if len(line) <= _LINE and line.isascii():
        yield line
        return
    part, size = "", 0
    for character in line:
        width = len(character.encode("utf-8", "replace"))
        if size + width > _LINE:
            yield part
            part, size = " ", 1
        part, size = part + character, size + width
    yield part


def escape(value: str) -> str:
    """Escape a value of the type TEXT (§3.3.11). Remove control characters, which it must not contain."""
    escaped = value.replace("\\", "\\\\").replace(";", r"\;").replace(",", r"\,").replace("\r\n", "\n").replace("\n", r"\n")
    return "".join(character for character in escaped if character >= " " and character != "\x7f")


def _by_certificate(rows: Sequence[Row]) -> dict[str, list[Row]]:
    found: dict[str, list[Row]] = {}
    for row in rows:
        if row.not_after:
            ends = _ending(row)
            identity = (
                ends.fingerprint
                if ends and ends.fingerprint
                else sha256("\0".join([row.source, title(row), _time(row.not_after)]).encode("utf-8", "replace")).hexdigest()
            )
            found.setdefault(identity, []).append(row)
    return found


def _ending(row: Row) -> Certificate | None:
    """Return the certificate that expires first on the path; None if it is a root that was not sent."""
    return next((certificate for certificate in row.certificates if certificate.not_after == row.not_after), None)


def _event(identity: str, rows: Sequence[Row]) -> Iterator[str]:
    row, ends = rows[0], _ending(rows[0])
    titles = sorted({title(each) for each in rows})
    where = titles[0] if len(titles) == 1 else f"{titles[0]} and {len(titles) - 1} more"
    more = [f"... and {len(titles) - _SHOWN} more"] if len(titles) > _SHOWN else []
    about = [printable(f"Subject: {ends.subject}"), printable(f"Issuer: {ends.issuer}"), f"Serial: {ends.serial}"] if ends else []
    renew_at = min((each.renew_at for each in rows if each.renew_at), default=None)
    yield from ("BEGIN:VEVENT", f"UID:{identity}@certificates.slipway.platform")
    # The time of the last revision (§3.8.7.2). Certificates are never revised, so it is the time of issue.
    yield f"DTSTAMP:{_time(ends.not_before if ends and ends.not_before else datetime(1970, 1, 1, tzinfo=UTC))}"
    yield f"DTSTART:{_time(row.not_after)}"
    yield f"SUMMARY:{escape(f'Certificate expires: {where}')}"
    yield f"DESCRIPTION:{escape(chr(10).join([*titles[:_SHOWN], *more, *about]))}"
    yield from ("CATEGORIES:Certificates", "TRANSP:TRANSPARENT", "STATUS:CONFIRMED")
    if renew_at:
        yield from ("BEGIN:VALARM", "ACTION:DISPLAY", f"TRIGGER;VALUE=DATE-TIME:{_time(renew_at)}")
        yield from (f"DESCRIPTION:{escape(f'Renew the certificate of {where}')}", "END:VALARM")
    yield "END:VEVENT"


def _time(moment: datetime | None) -> str:
    return moment.astimezone(UTC).strftime("%Y%m%dT%H%M%SZ").zfill(16) if moment else ""
