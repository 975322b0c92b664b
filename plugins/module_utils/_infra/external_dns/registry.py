# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The TXT records with which external-dns marks a record as its own. Pure.

Source: external-dns, docs/registry/txt.md and registry/mapper.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

_TYPE = "%{record_type}"
PREFIX = f"_external-dns-{_TYPE}."
"""Puts a mark below its name. Beside it, where external-dns puts it by default, the mark of a zone's own name would be outside of the zone."""
TYPES = ("A", "AAAA", "CNAME")
"""The types of records that external-dns manages by default."""

_OWNER = re.compile(r"heritage=external-dns.*external-dns/owner=([^,\"]+)")


@dataclass(frozen=True)
class Registry:
    """The options txt-owner-id, txt-prefix and txt-suffix of an instance."""

    owner: str
    prefix: str = PREFIX
    suffix: str = ""

    @property
    def text(self) -> str:
        """The content of a mark. external-dns can only delete one that it would write in the same way."""
        return f'"heritage=external-dns,external-dns/owner={self.owner}"'

    def mark(self, name: str, kind: str) -> str:
        """Return the name of the mark for a record of this name and type."""
        first, dot, rest = name.partition(".")
        first = first if _TYPE in self.prefix + self.suffix else f"{kind.lower()}-{first}"
        return f"{self.prefix}{first}{self.suffix}{dot}{rest}".lower().replace(_TYPE, kind.lower())

    def mark_of_alias(self, name: str, kind: str) -> str:
        """Version 0.21 marks an alias of type A like a CNAME. Later versions still read that."""
        return self.mark(name, "CNAME" if kind == "A" else kind)


def owner(record: Mapping[str, Any]) -> str:
    """Return the owner that a ResourceRecordSet of Route 53 names; "" if it is no mark."""
    texts = [each["Value"] for each in record.get("ResourceRecords") or ()] if record["Type"] == "TXT" else []
    return next((match[1] for match in map(_OWNER.search, texts) if match), "")
