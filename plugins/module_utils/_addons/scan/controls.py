# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell "no findings" from "the database knows nothing about these packages". grype reports both in the same way.

Each scan gets control packages: old versions with well-known flaws, for each ecosystem and distribution in the image. They must have findings.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from urllib.parse import quote

from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.purl import Purl, parse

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
BY_NAME = frozenset(("bitnami", "brew", "conan", "conda", "ebuild", "generic", "github", "nix", "pear", "pecl"))
_PROGRAM = "pkg:generic/openssl@1.0.1"
CPES = {_PROGRAM: "cpe:2.3:a:openssl:openssl:1.0.1:*:*:*:*:*:*:*"}


@dataclass(frozen=True)
class Control:
    """At least one of the ``purls`` must have a finding, and with ``exploited`` a known exploited one.

    Otherwise ``what`` is not examined, and the result is unknown for this ``reason``.
    """

    purls: tuple[str, ...]
    what: str
    reason: str
    exploited: bool = False


def kind(purl: str) -> str:
    return purl.removeprefix("pkg:").partition("/")[0]


def is_of_system(purl: str) -> bool:
    return kind(purl) in _SYSTEMS


def of(purls: Iterable[str]) -> list[Control]:
    """Return the controls for the packages of an image."""
    reason = "the database lacks the list of exploited vulnerabilities: update it"
    what = "whether a vulnerability is known to be exploited"
    exploited = Control((f"pkg:maven/{_LANGUAGES['maven']}",), what, reason, exploited=True)
    return [*sorted({of_package(purl) for purl in purls}, key=lambda each: (each.reason, each.what)), exploited]


def title(package: Purl) -> str:
    """Return the name of a package's ecosystem, for people."""
    if package.kind == "generic" or (package.kind, package.name) == ("golang", "stdlib"):
        return "programs" if package.kind == "generic" else "Go's standard library"
    distribution = package.qualifier("distro") if package.kind in _SYSTEMS else ""
    return f"the packages of {distribution}" if distribution else f"{package.kind} packages"


def of_package(purl: str) -> Control:
    """Return the control for a package. Without ``purls`` it fails: no database can prove to know that ecosystem."""
    package = parse(purl) or Purl(kind(purl), "")
    name, what = package.kind, title(package)
    if name in BY_NAME or (name, package.name) == ("golang", "stdlib"):
        covered = "programs and Go's standard library"
        reason = f"the database lacks the advisories of the NVD, which cover {covered}: update it"
        return Control((_PROGRAM,), what, reason)
    if name in _LANGUAGES:
        reason = f"the database lacks the advisories for {name} packages: update it"
        return Control((f"pkg:{name}/{_LANGUAGES[name]}",), what, reason)
    if name not in _SYSTEMS:
        reason = f"the scan can't tell whether the database knows {what}: use another scanner for this image"
        return Control((), what, reason)
    distribution, vendor = package.qualifier("distro"), purl.partition("?")[0].rpartition("/")[0]
    if not distribution:
        reason = f"the distribution of the {name} packages is unknown: keep /etc/os-release in the image"
        return Control((), what, reason)
    controls = tuple(f"{vendor}/{each}@{_SYSTEMS[name]}?distro={quote(distribution)}" for each in _OF_A_SYSTEM)
    remedy = "update it, or use a base image that grype supports"
    return Control(controls, what, f"the database has no advisories for the distribution {distribution}: {remedy}")
