# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the versions in the tags of other people's images, and ranges such as ``>=1.4, <2``.

Such tags rarely keep to Semantic Versioning: ``16.4``, ``v1.4.0`` and ``2026.01.15`` are all versions here.
"""

from __future__ import annotations

import operator
import re
from collections.abc import Callable
from dataclasses import dataclass, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.versions.semver import MAX_LENGTH, Key, Version

_BEFORE_SUFFIX = r"(?:-|(?=(?:a|b|rc|alpha|beta)[0-9]))"  # Python and Go write 3.13.0rc2 and 1.24rc1
_BUILD = r"[_+](?P<build>[0-9A-Za-z.-]+)"
_VERSION = rf"v?(?P<core>[0-9]+(?:\.[0-9]+)*)(?:{_BEFORE_SUFFIX}(?P<suffix>[0-9A-Za-z.-]+))?(?:{_BUILD})?"
_OPERATORS: dict[str, Callable[[Any, Any], bool]] = {
    ">=": operator.ge,
    "<=": operator.le,
    "==": operator.eq,
    "!=": operator.ne,
    ">": operator.gt,
    "<": operator.lt,
    "=": operator.eq,
}
_BOUND = re.compile(rf"[\s,]*(?P<operator>{'|'.join(_OPERATORS)})\s*{_VERSION}(?:[\s,]+|\Z)")
_FIELD = re.compile(r"[0-9]+|[A-Za-z]+|\A[.-]+\Z")
_USUAL_NUMBERS = 3


@dataclass(frozen=True)
class Bound:
    operator: str
    version: Version

    def admits(self, version: Version) -> bool:
        """Compare only the parts that the bound has: ``<=1.4`` admits 1.4.9, and ``<2`` does not admit 2.0.0-rc.1."""
        compare = _OPERATORS[self.operator]
        if self.version.prerelease:
            return compare(padded(version).key, padded(self.version).key)
        numbers = len(self.version.core)
        return compare(padded(version, numbers).core[:numbers], self.version.core)


def version_in(tag: str) -> Version | None:
    """Return the version of a tag, or None. A single number is none: it may be a date, a build or a commit."""
    found = re.fullmatch(_VERSION, tag) if len(tag) <= MAX_LENGTH else None
    return _version(found) if found and "." in found["core"] else None


def padded(version: Version, numbers: int = _USUAL_NUMBERS) -> Version:
    """Return 1.4 as 1.4.0."""
    return replace(version, core=version.core + (0,) * (numbers - len(version.core)))


def sort_key(version: Version) -> tuple[Key, tuple[int, ...]]:
    """Return a sort key that puts _9 before _11. Builds without a number of their own, such as _arm64, are equal."""
    numbers = tuple(int(field) for field in version.build if field.isdecimal())
    return padded(version).key, numbers


def parse(text: str) -> tuple[Bound, ...]:
    """Parse a range: comparisons that must all hold, separated by commas or spaces."""
    if len(text) > MAX_LENGTH:
        raise InvalidInput(f"a range of versions has at most {MAX_LENGTH} characters, but this has {len(text)}")
    bounds: list[Bound] = []
    position = 0
    while position < len(text) or not bounds:
        found = _BOUND.match(text, position)
        if found is None:
            advice = 'write comparisons with >=, >, <=, <, = or !=, as in ">=1.4, <2"'
            raise InvalidInput(f"{text!r} is not a range of versions: {advice}")
        bounds.append(Bound(found["operator"], _version(found)))
        position = found.end()
    return tuple(bounds)


def _version(found: re.Match[str]) -> Version:
    """Give each number of a suffix its own field. By Semantic Versioning, rc11 is one word, which comes before rc9."""
    written = found["suffix"] or ""
    suffix = tuple(_FIELD.findall(written.lower()))
    build = tuple(re.findall("[^.-]+", found["build"] or ""))
    return Version(tuple(map(int, found["core"].split("."))), suffix, build)
