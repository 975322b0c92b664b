# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell "no findings" from "the database knows nothing about these packages". grype reports both in the same way.

Each scan gets control packages: old versions with well-known flaws, for each ecosystem and distribution in the image. They must have findings.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from urllib.parse import parse_qs, quote

# By the type of a package URL (https://github.com/package-url/purl-spec).
_LANGUAGES = {
    "cargo": "smallvec@1.6.0",
    "composer": "guzzlehttp/guzzle@6.5.0",
    "gem": "rack@2.0.0",
    "golang": "golang.org/x/text@v0.3.0",
    "maven": "org.apache.logging.log4j/log4j-core@2.14.1",
    "npm": "lodash@4.17.4",
    "nuget": "Newtonsoft.Json@12.0.1",
    "pypi": "jinja2@2.10",
}
_SYSTEMS = {"alpm": "0.1-1", "apk": "0.1-r0", "deb": "0.1-1", "rpm": "0.1-1"}
# A young release has advisories for only some of these, so one finding is enough.
_OF_A_SYSTEM = ("glibc", "openssl", "curl", "busybox", "expat", "libxml2")
# Programs without a package manager, and Go's standard library, are found by their name in the NVD, a CPE.
_PROGRAM = "pkg:generic/openssl@1.0.1"
CPES = {_PROGRAM: "cpe:2.3:a:openssl:openssl:1.0.1:*:*:*:*:*:*:*"}


@dataclass(frozen=True)
class Control:
    """At least one of the ``purls`` must have a finding, and with ``exploited`` a known exploited one. Otherwise the result is unknown for this ``reason``."""

    purls: tuple[str, ...]
    reason: str
    exploited: bool = False


def kind(purl: str) -> str:
    return purl.removeprefix("pkg:").partition("/")[0]


def is_of_system(purl: str) -> bool:
    return kind(purl) in _SYSTEMS


def of(purls: Iterable[str]) -> list[Control]:
    """Return the controls for the packages of an image."""
    exploited = Control((f"pkg:maven/{_LANGUAGES['maven']}",), "the database lacks the list of exploited flaws: update it", exploited=True)
    return [*sorted({control for purl in purls if (control := _control(purl))}, key=lambda each: each.reason), exploited]


def _control(purl: str) -> Control | None:
    name = kind(purl)
    if name == "generic" or purl.startswith("pkg:golang/stdlib@"):
        return Control((_PROGRAM,), "the database lacks the advisories of the NVD, which cover programs and Go's standard library: update it")
    if name in _LANGUAGES:
        return Control((f"pkg:{name}/{_LANGUAGES[name]}",), f"the database lacks the advisories for {name} packages: update it")
    if name not in _SYSTEMS:
        return None
    path, _, qualifiers = purl.partition("?")
    distribution = parse_qs(qualifiers).get("distro", [""])[0]
    if not distribution:
        return Control((), f"the distribution of the {name} packages is unknown: keep /etc/os-release in the image")
    controls = tuple(f"{path.rpartition('/')[0]}/{each}@{_SYSTEMS[name]}?distro={quote(distribution)}" for each in _OF_A_SYSTEM)
    return Control(controls, f"the database has no advisories for the distribution {distribution}: update it, or use a base image that grype supports")
