# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell which files of an image belong to an installed package of a language, by the package's record.

syft links files only to the packages of the system. A name proves nothing: python-dotenv installs the folder dotenv.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from itertools import accumulate
from typing import Any

Package = Mapping[str, Any]
"""An artifact of a report in syft's own JSON."""

_NPM_RECORD = re.compile(r"(?P<folder>.*/node_modules/(@[^/]+/)?[^/]+)/package\.json")
_GEM_RECORD = re.compile(r"(?P<home>.*)/specifications/(default/)?(?P<gem>[^/]+)\.gemspec")
_GEM_EXTENSIONS = re.compile(r"/extensions/[^/]+/[^/]+/")
"""A gem's compiled parts are in extensions/PLATFORM/RUBY/GEM."""
_COMPOSER_RECORD = re.compile(r"(?P<vendor>.*)/composer/installed\.json")


@dataclass(frozen=True)
class Installed:
    """``places``: the absolute paths of the files and whole folders that records account for."""

    places: frozenset[str]

    def owns(self, path: str) -> bool:
        for place in _from_inside_out(path):
            if place in self.places or _GEM_EXTENSIONS.sub("/gems/", place) in self.places:
                return True
            if place.endswith("/node_modules"):  # the packages inside another one need their own records
                return False
        return False


def installed(packages: Iterable[Package]) -> Installed:
    return Installed(frozenset(place for package in packages for place in _places(package)))


def _from_inside_out(path: str) -> list[str]:
    """Return /a/b/c, /a/b and /a for /a/b/c."""
    steps = [f"/{name}" for name in path.split("/") if name]
    return list(accumulate(steps))[::-1]


def _places(package: Package) -> Iterator[str]:
    kind = package.get("purl", "").partition("/")[0]
    if kind == "pkg:pypi":
        yield from _of_python(package.get("metadata") or {})
    for record in (location["path"] for location in package.get("locations") or ()):
        if kind == "pkg:npm" and (npm := _NPM_RECORD.fullmatch(record)):
            yield npm["folder"]
        elif kind == "pkg:gem" and (gem := _GEM_RECORD.fullmatch(record)):
            yield f"{gem['home']}/gems/{gem['gem']}"
            yield f"{gem['home']}/cache/{gem['gem']}.gem"
        elif kind == "pkg:composer" and (composer := _COMPOSER_RECORD.fullmatch(record)):
            yield f"{composer['vendor']}/{package['name']}"


def _of_python(metadata: Mapping[str, Any]) -> list[str]:
    """Packages may share a folder, such as google. So whole folders count only if the record lists no files."""
    root = metadata.get("sitePackagesRootPath")
    if not root:
        return []
    files = [file["path"] for file in metadata.get("files") or ()]
    names = files or filter(None, metadata.get("topLevelPackages") or ())
    return [posixpath.normpath(posixpath.join("/", root, name)) for name in names]
