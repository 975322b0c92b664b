# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""ECR: the images that a lifecycle policy expires (user guide, "Lifecycle policy evaluation rules").

The guide does not say that the referrers of an existing image are spared. So here, they expire as any untagged image.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from fnmatch import fnmatchcase
from typing import Any

Rule = Mapping[str, Any]


@dataclass(frozen=True)
class Stored:
    """A manifest. A new tag does not renew ``pushed`` (aws/containers-roadmap, issue 2746).

    ``parts``: the digests that an index lists. ``subject``: the digest that a referrer is attached to.
    """

    digest: str
    pushed: datetime
    tags: Collection[str] = ()
    parts: Collection[str] = ()
    subject: str = ""


def expired(rules: Sequence[Rule], images: Collection[Stored], now: datetime) -> set[str]:
    """Return the digests that go. A rule counts the images that an earlier one selects, but can't expire them."""
    marked, shielded = set[str](), set[str]()
    for rule in sorted(rules, key=lambda rule: int(rule["rulePriority"])):
        selected = [image for image in images if _is_selected(image, rule["selection"])]
        marked |= {image.digest for image in _beyond(selected, rule["selection"], now)} - shielded
        shielded |= {image.digest for image in selected}
    gone = marked - {part for image in images if image.digest not in marked for part in image.parts}
    return gone | {image.digest for image in images if image.subject in gone}


def _is_selected(image: Stored, selection: Rule) -> bool:
    if selection["tagStatus"] != "tagged":
        return selection["tagStatus"] == "any" or not image.tags
    patterns = selection.get("tagPatternList") or [f"{prefix}*" for prefix in selection["tagPrefixList"]]
    return all(any(fnmatchcase(tag, pattern) for tag in image.tags) for pattern in patterns)


def _beyond(selected: Sequence[Stored], selection: Rule, now: datetime) -> list[Stored]:
    number = int(selection["countNumber"])
    if selection["countType"] == "sinceImagePushed":
        return [image for image in selected if now - image.pushed > timedelta(days=number)]
    return sorted(selected, key=lambda image: image.pushed, reverse=True)[number:]
