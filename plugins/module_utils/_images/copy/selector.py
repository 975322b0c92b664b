# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Select tags of a repository: by patterns, by a range of versions, and the newest of those."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.versions import ranges
from ansible_collections.slipway.platform.plugins.module_utils._base.versions.semver import Version

_PATTERN = re.compile(r"(?:[A-Za-z0-9_*?]|\[!?[A-Za-z0-9_.-]+\])(?:[A-Za-z0-9_.*?-]|\[!?[A-Za-z0-9_.-]+\]){0,127}")
_ATTACHMENT = re.compile(r"sha(?:256|512)-[0-9a-f]{64}")  # how the tags of signatures and lists of referrers begin
_EXAMPLES = 5


@dataclass(frozen=True)
class Selector:
    """The option ``select``. A tag must pass all parts that are set."""

    patterns: tuple[str, ...] = ()
    exclude: tuple[str, ...] = ()
    versions: tuple[ranges.Bound, ...] = ()
    newest: int | None = None
    prereleases: bool = False

    @classmethod
    def read(cls, value: Mapping[str, Any]) -> Selector:
        patterns, exclude = tuple(value.get("tags") or ()), tuple(value.get("exclude_tags") or ())
        for pattern in (*patterns, *exclude):
            if not _PATTERN.fullmatch(pattern):
                advice = 'write the characters of a tag, *, ? and [0-9], as in "v1.*"; it is no regular expression'
                raise InvalidInput(f"{pattern!r} is not a pattern of tags: {advice}")
        versions = () if value.get("versions") is None else ranges.parse(value["versions"])
        newest = value.get("newest")
        if newest is not None and newest < 1:
            raise InvalidInput(f"select.newest is {newest}; it must be at least 1")
        by_version = bool(versions or newest)
        if value.get("tags") == [] or not (patterns or by_version):
            raise InvalidInput('select needs tags, versions or newest; for all tags, write tags: ["*"]')
        if value.get("prereleases") is not None and not by_version:
            advice = 'to leave out tags with a suffix, write exclude_tags: ["*-*"]'
            raise InvalidInput(f"select.prereleases has no effect without versions or newest; {advice}")
        prereleases = value.get("prereleases")
        if prereleases is None:
            prereleases = any(bound.version.prerelease for bound in versions)
        return cls(patterns, exclude, versions, newest, prereleases)

    def choose(self, listed: Collection[str]) -> list[str]:
        """Return the selected tags: versions from the oldest on, others by name. ``NotFound`` says what left none."""
        tags = sorted(tag for tag in listed if not _ATTACHMENT.match(tag))
        if not tags:
            raise NotFound("the repository has no tags of images")
        matching = _some([tag for tag in tags if _matches(tag, self.patterns or ("*",))], tags, "matches select.tags")
        kept = [tag for tag in matching if not _matches(tag, self.exclude)]
        _some(kept, matching, "is left after exclude_tags")
        return self._by_version(kept, _versions(tags)) if self.versions or self.newest else kept

    def _by_version(self, tags: Sequence[str], versions: Mapping[str, Version]) -> list[str]:
        numbered = _some([tag for tag in tags if tag in versions], tags, "is a whole version, such as 1.4.0 or v16.4")
        inside = [tag for tag in numbered if all(bound.admits(versions[tag]) for bound in self.versions)]
        _some(inside, numbered, "is in the range of versions")
        released = [tag for tag in inside if self.prereleases or not versions[tag].prerelease]
        _some(released, inside, "is without a suffix (to take such tags, set prereleases: true)")
        keys = {tag: ranges.sort_key(versions[tag]) for tag in released}
        distinct = sorted(set(keys.values()))
        newest = set(distinct[-self.newest :] if self.newest else distinct)
        return sorted((tag for tag in released if keys[tag] in newest), key=keys.__getitem__)


def _versions(tags: Sequence[str]) -> dict[str, Version]:
    """Return the version of each tag that has one. Beside 1.4.2, the tag 1.4 is none, but an alias that moves."""
    found = {tag: version for tag in tags if (version := ranges.version_in(tag))}
    aliases = {(version.core[:2], version.prerelease) for version in found.values() if len(version.core) > 2}
    return {tag: version for tag, version in found.items() if (version.core, version.prerelease) not in aliases}


def _matches(tag: str, patterns: Sequence[str]) -> bool:
    return any(fnmatchcase(tag, pattern) for pattern in patterns)


def _some(passed: list[str], candidates: Sequence[str], condition: str) -> list[str]:
    if passed:
        return passed
    shown = ", ".join(repr(tag[:128]) for tag in candidates[-_EXAMPLES:])
    more = f" and {len(candidates) - _EXAMPLES} more" if len(candidates) > _EXAMPLES else ""
    raise NotFound(f"none of {shown}{more} {condition}")
