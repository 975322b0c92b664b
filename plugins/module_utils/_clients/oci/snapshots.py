# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Name the snapshots of a list of attachments, and tell which of them a later one includes. Pure functions.

A tag has no conditional write, so a late writer replaces what another has just added (sigstore/cosign, issue 2432).
Each writer therefore first stores its list under a tag that nobody else takes: a snapshot. Its number is one above
that of the lists which it includes, so two writers who missed each other have the same number.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._base import stored
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest

FORMAT = stored.Format("list of attachments", (lambda annotations: annotations,))  # version 1 has no snapshots
_VERSION, _NUMBER, _MERGED = (f"dev.slipway.list.{name}" for name in (stored.FIELD, "number", "merged"))
_MARK_DIGITS = 16
_A_NUMBER = "[1-9][0-9]{0,8}"
# It has no dot, because ECR's rule for calendar versions counts such tags.
_TAG = re.compile(rf"([a-z0-9]+-[0-9a-f]{{64}}(?:-more)?)-({_A_NUMBER})-([0-9a-f]{{{_MARK_DIGITS}}})")


@dataclass(frozen=True, order=True)
class Snapshot:
    """``list_tag``: the tag that all writers share. ``mark``: the beginning of the snapshot's digest."""

    list_tag: str
    number: int
    mark: str

    @property
    def tag(self) -> str:
        return f"{self.list_tag.replace('.', '-')}-{self.number}-{self.mark}"


@dataclass(frozen=True)
class Lineage:
    """The annotations of a list. ``merged``: the marks of the included snapshots that its number does not imply."""

    number: int = 0
    merged: frozenset[str] = frozenset()

    @classmethod
    def of(cls, annotations: object, where: str) -> Lineage:
        """The list of another tool, or of version 1, has the number 0."""
        given = annotations if isinstance(annotations, Mapping) else {}
        current = FORMAT.open(given, given.get(_VERSION), where)
        number = str(current.get(_NUMBER))
        if not re.fullmatch(_A_NUMBER, number):
            return cls()
        return cls(int(number), frozenset(str(current.get(_MERGED, "")).split()))

    @property
    def annotations(self) -> dict[str, str]:
        merged = {_MERGED: " ".join(sorted(self.merged))} if self.merged else {}
        return {_VERSION: str(FORMAT.version), _NUMBER: str(self.number), **merged}


def mark_of(digest: Digest) -> str:
    return digest.hex[:_MARK_DIGITS]


def parse(tag: str) -> Snapshot | None:
    match = _TAG.fullmatch(tag)
    return Snapshot(match[1].replace("-more", ".more"), int(match[2]), match[3]) if match else None


def among(tags: Iterable[str], list_tag: str) -> list[Snapshot]:
    """Return the snapshots of a list, oldest first."""
    prefix = list_tag.replace(".", "-")
    parsed = (parse(tag) for tag in tags if tag.startswith(prefix))
    return sorted(snapshot for snapshot in parsed if snapshot and snapshot.list_tag == list_tag)


def loose_ends(snapshots: Collection[Snapshot]) -> list[Snapshot]:
    """Return the snapshots that count unless a list names them as merged, newest first.

    The next number includes a snapshot only for certain if no other has the same number.
    """
    counts = Counter(snapshot.number for snapshot in snapshots)
    loose = (snapshot for snapshot in snapshots if counts[snapshot.number] > 1 or snapshot.number + 1 not in counts)
    return sorted(loose, reverse=True)


def following(included: Collection[Snapshot], highest: int) -> Lineage:
    """Return the lineage of a list that includes these snapshots, and lists with numbers up to ``highest``."""
    successor = Snapshot("", highest + 1, "")
    merged = {snapshot.mark for snapshot in loose_ends([*included, successor]) if snapshot != successor}
    return Lineage(successor.number, frozenset(merged))
