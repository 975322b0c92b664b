# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A certificate as a value, from any source. All times have the time zone UTC."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import datetime, timedelta


@dataclass(frozen=True)
class Certificate:
    """The content of a certificate (RFC 5280). ``read.certificate`` creates it from DER; sources without DER (ACM, IAM) set the fields that they know.

    ``serial``: upper-case hex, with a minus sign if negative. ``names``: ``dns:…``, ``ip:…``, ``uri:…``, ``email:…``. ``fingerprint``: SHA-256
    of the DER, hex. ``key``: ``EC P-256``, ``RSA 2048``, ``Ed25519``, ``unknown``. ``not_before`` is None if only the expiry is known.
    """

    subject: str
    issuer: str
    serial: str
    not_before: datetime | None
    not_after: datetime
    names: tuple[str, ...] = ()
    fingerprint: str = ""
    key: str = "unknown"
    is_ca: bool = False
    der: bytes = field(default=b"", repr=False)

    def __hash__(self) -> int:
        return hash(self.fingerprint or self.serial)  # unique and fast, because certificates are hashed often

    @property
    def title(self) -> str:
        """The name for users. Many certificates have no subject (RFC 5280 §4.1.2.6), so then it is the first alternative name."""
        return self.subject or (self.names[0].partition(":")[2] if self.names else "") or f"serial number {self.serial}"

    @property
    def lifetime(self) -> timedelta | None:
        """The duration of its validity; None if only the expiry is known."""
        return None if self.not_before is None else self.not_after - self.not_before
