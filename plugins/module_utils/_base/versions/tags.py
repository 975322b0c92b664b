# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Image tags: ``sha-<commit>``, ``vX.Y.Z-rc.N`` and ``vX.Y.Z``, or the same with a calendar version.

A tag can't contain ``+`` (OCI distribution specification, "pulling manifests"), so ``_``, which no version contains, separates the build.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Literal

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.versions import semver
from ansible_collections.slipway.platform.plugins.module_utils._base.versions.calver import Format
from ansible_collections.slipway.platform.plugins.module_utils._base.versions.semver import Version

Kind = Literal["commit", "rc", "release"]
KINDS: tuple[Kind, ...] = ("commit", "rc", "release")
_COMMIT = "sha-"
_HEX = frozenset("0123456789abcdef")


@dataclass(frozen=True)
class Tag:
    """A tag in Slipway's format. ``version`` is None for a commit, which has no order."""

    text: str
    kind: Kind
    version: Version | None


@dataclass(frozen=True)
class Scheme:
    """The numbering of versions: ``calendar`` is the format of calendar versions, or None for Semantic Versioning."""

    calendar: Format | None = None

    def version(self, text: str) -> Version:
        return self.calendar.parse(text) if self.calendar else semver.parse(text)


def to_tag(version: str) -> str:
    return version.replace("+", "_")


def to_version(tag: str) -> str:
    return tag.replace("_", "+")


def read(text: str, scheme: Scheme) -> Tag:
    """Parse a tag. ``InvalidInput`` says why it is neither a commit, a release candidate nor a release."""
    if text.startswith(_COMMIT):
        commit = text.removeprefix(_COMMIT)
        if not (7 <= len(commit) <= 64 and _HEX.issuperset(commit)):
            raise InvalidInput(f"`{text}` is not a commit: write sha- and 7 to 64 of 0-9 and a-f")
        return Tag(text, "commit", None)
    if "+" in text:
        raise InvalidInput(f"`{text}` can't be a tag: write {to_tag(text)}")
    version = scheme.version(to_version(text))
    if scheme.calendar is None and not text.startswith("v"):
        raise InvalidInput(f"`{text}` is a version, but tags of versions begin with v: write v{text}")
    if version.prerelease and version.rc is None:
        raise InvalidInput(f"`{text}` is a pre-release, but not a release candidate: write {to_tag(text).partition('-')[0]}-rc.1")
    return Tag(text, "rc" if version.prerelease else "release", version)


def check_spelling(text: str, known: Iterable[str]) -> None:
    """Raise ``InvalidInput`` if a text is none of the known versions, but another spelling of one."""

    def plain(version: str) -> str:
        return to_tag(version).strip().lower().removeprefix("v")

    same = {each for each in known if plain(each) == plain(text)}
    if same and text not in same:
        raise InvalidInput(f"`{text}` is not the spelling of that version: write {min(same)}")


def versions(tags: Mapping[str, str], scheme: Scheme) -> list[Tag]:
    """Return the tags that contain versions, oldest first. Others (``latest``, signatures) are left out."""
    found = []
    for text in tags:
        try:
            version = scheme.version(to_version(text))
        except InvalidInput:
            continue
        # A tag without v, or with another pre-release, is not in Slipway's format, but it still occupies its version.
        found.append(Tag(text, "rc" if version.prerelease else "release", version))
    return sorted(found, key=lambda tag: (tag.version.key if tag.version else (), tag.text))
