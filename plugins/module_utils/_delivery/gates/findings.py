# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a scan: our statement ``scanned``, in-toto's, or a result of grype or Trivy in that of cosign (``--type vuln``).

A report that shows a gap is unknown. If it is only silent on something, it counts, and its coverage names that.
"""

from __future__ import annotations

import re
import unicodedata
from bisect import bisect
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from functools import lru_cache
from itertools import product
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage, Covered
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import purl
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import LONG_AGO, Fact
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.purl import Purl

COSIGN = "https://cosign.sigstore.dev/attestation/vuln/v1"
FOREIGN = (COSIGN, "https://in-toto.io/attestation/vulns/v0.1", "https://in-toto.io/attestation/vulns/v0.2")
TYPES = ("scanned", *FOREIGN)
# Lowest first. Any other severity ranks above the highest, because unknown is not harmless.
SEVERITIES = ("none", "low", "medium", "high", "critical")
_OTHER_NAMES = {"negligible": "none", "informational": "none", "moderate": "medium", "important": "high"}
_CVSS = (0.1, 4.0, 7.0, 9.0)  # the lowest score of each severity from low on
# For a result that does not say whether there is a fix. It may hide one.
_MAY_BE_FIXED = "an unknown version"
DATABASE_AGE = timedelta(days=5)
"""The oldest database that a scan may use. It is grype's own limit; a new database appears every day."""
BEYOND_THE_SAMPLE = "all vulnerabilities outside the sample"
_NO_SEARCH = "it has no result of a search for vulnerabilities: run `trivy image --scanners vuln`"
_NO_PACKAGE = "it read no package: keep their records in the image, and run `trivy image --scanners vuln`"
_EXPLOITED = ("whether a vulnerability is known to be exploited",)
_OTHER_SEARCHES = ("MisconfSummary", "Misconfigurations", "Secrets", "Licenses", "CustomResources")


@dataclass(frozen=True)
class Finding:
    """A vulnerability in a package. ``fixed``: the version with the fix, or "". ``exploited``: it is listed in KEV.

    ``within``: the main modules of the Go programs that have the package, as package URLs, if the scan names them.
    """

    id: str
    severity: str
    package: str
    fixed: str = ""
    version: str = ""
    purl: str = ""
    aliases: tuple[str, ...] = ()
    exploited: bool = False
    within: tuple[str, ...] = field(default=(), kw_only=True)

    @property
    def identifiers(self) -> frozenset[str]:
        return _identifiers(self.id, *self.aliases)

    @property
    def vulnerabilities(self) -> tuple[Finding, ...]:
        """An advisory of a distribution, such as Amazon's or Oracle's, may list several CVEs. Each is a flaw."""
        cves = sorted(name for name in self.identifiers if name.startswith("CVE-"))
        if len(cves) < 2 or not self.url or self.url.kind not in purl.SYSTEMS:
            return (self,)
        advisories = tuple(self.identifiers.difference(cves))
        return tuple(replace(self, id=name, aliases=advisories) for name in cves)

    @property
    def url(self) -> Purl | None:
        """Some releases of syft move the end of a long Go module's path out of the URL's name."""
        found = purl.parse(self.purl)
        is_cut = found and found.kind == "golang" and self.package.lower().startswith(f"{found.name}/")
        return found._replace(name=self.package.lower()) if found and is_cut else found

    @property
    def keys(self) -> frozenset[tuple[str, str]]:
        """Two findings are the same if they share a key. The version is no part of it: an upgrade that keeps a flaw does not make it new."""
        return frozenset(product(self.identifiers, [self.package.lower()]))

    @property
    def needs_fix(self) -> bool:
        """Whether a team must act: it is exploited, or it has a fix and a severity of high or above."""
        return self.exploited or (bool(self.fixed) and rank(self.severity) >= rank("high"))


class Ignored(Finding):
    """A finding that the scanner was told to ignore. Such a rule has neither owner nor end, so the finding counts."""


@dataclass(frozen=True)
class Scan(Covered):
    """``unknown``: why the findings may be incomplete; empty if the scan counts."""

    findings: tuple[Finding, ...]
    unknown: str = ""

    @property
    def good(self) -> bool:
        return not self.unknown


UNREADABLE = Scan((), "an unreadable result: attach the attestation `scanned`, or the JSON of grype or Trivy with cosign")


@lru_cache
def rank(severity: str) -> int:
    known = _OTHER_NAMES.get(severity.lower(), severity.lower())
    return SEVERITIES.index(known) if known in SEVERITIES else len(SEVERITIES)


def identifier(text: str) -> str:
    """Return the ID of a flaw in the form to compare, without the dashes and blanks that come with copied text."""
    if not text.isascii():
        text = unicodedata.normalize("NFKC", text).replace("\u2212", "-")
        kinds = ((each, unicodedata.category(each)) for each in text)
        text = "".join("-" if kind == "Pd" else each for each, kind in kinds if kind != "Cf")
    return text.strip().upper()


@lru_cache(maxsize=1 << 16)
def _identifiers(*names: str) -> frozenset[str]:
    return frozenset(map(identifier, names))


def scanner(fact: Fact) -> str:
    """Return the name of a scanner. Other tools have a URI, such as ``pkg:github/aquasecurity/trivy@0.70.0``."""
    named = fact.predicate.get("scanner", "")
    return re.split("[@?]", str(named.get("uri")))[0].rstrip("/").rpartition("/")[2] if isinstance(named, Mapping) else str(named)


def by_sample(fact: Fact) -> bool:
    """Tell whether the sample database made a scan. It knows a few flaws only, so its result stands beside real ones, and never for them."""
    return fact.type == "scanned" and bool(fact.predicate.get("sample"))


def searched_nothing(fact: Fact) -> bool:
    return fact.type == COSIGN and read(fact).unknown == _NO_SEARCH


def read(fact: Fact) -> Scan:
    """Return the result of a statement of ``TYPES``."""
    try:
        if fact.type not in FOREIGN:
            return _own(fact)
        result = fact.predicate["scanner"]["result"]
        if fact.type != COSIGN:
            silent = [_packages_of(fact), *_EXPLOITED]
            return _scan(fact, map(_in_toto, _list(result)), silent, _at(fact.predicate, "scanner", "db", "lastUpdate"))
        if "matches" in result:
            return _grype(fact, result)
        if _list(result.get("Results") or ()):
            return _trivy(fact, result)
        # Trivy leaves out Results if it recognises no package.
        return Scan((), _NO_PACKAGE) if "ArtifactName" in result else UNREADABLE
    except (KeyError, TypeError, AttributeError):
        return UNREADABLE


def _scan(
    fact: Fact,
    found: Iterable[Finding],
    silent: Iterable[str],
    built: Any,
    made: Any = None,
    gap: str = "",
) -> Scan:
    """``built``: the time of the database; ``made``: that of the report, which no database can be newer than."""
    database, report = _time(built), _time(made)
    newest, scanned = database or report, max(fact.time, report or LONG_AGO)
    if newest and scanned - newest > DATABASE_AGE and not by_sample(fact):
        age = f"dates from {newest:%Y-%m-%d}, more than {DATABASE_AGE.days} days before the scan"
        gap = gap or f"its {'database' if database else 'report'} {age}: update the database, and scan again"
    unexamined = [*silent, "" if database or by_sample(fact) else f"the age of {scanner(fact)}'s database"]
    return Scan(tuple(found), gap, coverage=Coverage.of(f"the packages that {scanner(fact)} found", without=unexamined))


def _own(fact: Fact) -> Scan:
    said, within = fact.predicate, dict[str, tuple[str, ...]]()
    for program, packages in sorted((said.get("programs") or {}).items()):
        within |= {package: (*within.get(package, ()), program) for package in _list(packages)}
    found = [_stated(one, within) for one in _list(said["findings"])]
    silent = [BEYOND_THE_SAMPLE] if by_sample(fact) else []
    silent += said.get("unexamined") or ([] if said.get("examined") else [_packages_of(fact)])
    return _scan(fact, found, silent, said.get("database"), gap=_text(said.get("unknown")))


def _stated(one: Mapping[str, Any], within: Mapping[str, tuple[str, ...]]) -> Finding:
    texts = [str(one.get(key) or "") for key in ("id", "severity", "package", "fixed", "version", "purl")]
    name, severity, package, fixed, version, url = texts
    aliases, exploited = tuple(map(str, one.get("aliases", ()))), bool(one.get("exploited"))
    return Finding(name, severity, package, fixed, version, url, aliases, exploited, within=within.get(url, ()))


def _grype(fact: Fact, report: Mapping[str, Any]) -> Scan:
    found = [_match(each, Finding) for each in _list(report["matches"])]
    found += [_match(each, Ignored) for each in _list(report.get("ignoredMatches") or ()) if not _is_of_headers(each)]
    # Before schema 6 of its database, grype had no key `status`.
    database = _at(report, "descriptor", "db", "status") or _at(report, "descriptor", "db")
    gap = _ended(ended_distribution(report))
    if _at(database, "error") or _at(database, "valid") is False:
        gap = "its database was not valid: update it, and scan again"
    source, left_out = _at(report, "source", "type"), _at(report, "descriptor", "configuration", "exclude")
    silent = [
        "" if _at(report, "distro", "name") else "the packages of a distribution (grype names none)",
        "" if source == "image" else _other_source("grype", source),
        "the paths that grype was told to exclude" if left_out else "",
        *_beyond_the_database(fact, report),
        _packages_of(fact),
    ]
    return _scan(fact, found, silent, _at(database, "built"), _at(report, "descriptor", "timestamp"), gap)


def _beyond_the_database(fact: Fact, report: Mapping[str, Any]) -> Iterator[str]:
    """Yield what grype's database did not tell. Before schema 6, it had neither KEV nor the time of each source."""
    database = _at(report, "descriptor", "db")
    if not _at(database, "status"):
        yield from _EXPLOITED
    warns = _at(report, "descriptor", "configuration", "alerts", "enable-eol-distro-warnings")
    if _at(report, "distro", "name") and not warns:
        yield "whether the distribution has reached its end of life"
    sources = _at(database, "providers")
    for name, source in sorted(sources.items()) if isinstance(sources, Mapping) else ():
        if (captured := _time(_at(source, "captured"))) and fact.time - captured > DATABASE_AGE:
            yield f"the advisories of {name} since {captured:%Y-%m-%d}"


def ended_distribution(report: Mapping[str, Any]) -> str:
    """Return the distribution whose end of life a report of grype warns of, or ""."""
    alerts = (alert for each in report.get("alertsByPackage") or () for alert in each.get("alerts") or ())
    if not any(alert.get("type") == "distro-eol" for alert in alerts):
        return ""
    return _joined(_at(report, "distro", "name"), _at(report, "distro", "version")) or "its distribution"


def _is_of_headers(match: Mapping[str, Any]) -> bool:
    """By itself, grype ignores the kernel's flaws in the packages with its headers, since no image runs a kernel."""
    rules = (each for each in match.get("appliedIgnoreRules") or () if each.get("match-type") == "exact-indirect-match")
    is_kernel = any(re.match("kernel|linux", _text(_at(each, "package", "upstream-name"))) for each in rules)
    package = _text(_at(match, "artifact", "name"))
    return is_kernel and bool(re.match("(kernel|linux).*-(headers|libc-dev|kbuild)", package))


def _match(match: Mapping[str, Any], kind: type[Finding]) -> Finding:
    vulnerability, package = match["vulnerability"], match.get("artifact", {})
    fixed = next(iter(vulnerability["fix"].get("versions") or ()), "") if "fix" in vulnerability else _MAY_BE_FIXED
    name, version, url = (_text(package.get(key)) for key in ("name", "version", "purl"))
    related, main = match.get("relatedVulnerabilities") or (), _at(package, "metadata", "mainModule")
    aliases = tuple(str(other["id"]) for other in related)
    exploited = any(each.get("knownExploited") for each in (vulnerability, *related))
    about = (str(vulnerability["id"]), _text(vulnerability.get("severity")), name, str(fixed), version, url)
    return kind(*about, aliases, exploited, within=(f"pkg:golang/{main}",) if main else ())


def _trivy(fact: Fact, report: Mapping[str, Any]) -> Scan:
    results, system = _list(report["Results"]), _at(report, "Metadata", "OS")
    found = [finding for result in results for finding in _of_target(result)]
    classes = {each.get("Class") or ("other" if each.keys() & _OTHER_SEARCHES else "unnamed") for each in results}
    gap = _ended(_joined(system.get("Family"), system.get("Name")) or "its distribution") if _at(system, "EOSL") else ""
    if not found and not classes & {"os-pkgs", "lang-pkgs", "unnamed"}:
        gap = _NO_SEARCH
    source = report.get("ArtifactType")
    silent = [
        "" if "os-pkgs" in classes else "the packages of a distribution (trivy lists none)",
        "" if "lang-pkgs" in classes else "the packages of languages (trivy lists none)",
        "" if source == "container_image" else _other_source("trivy", source),
        "" if found else "whether trivy searched for vulnerabilities",
        "findings that trivy left out",
        *_EXPLOITED,
    ]
    built = _at(report, "Trivy", "Server", "VulnerabilityDB", "UpdatedAt")
    return _scan(fact, found, silent, built, report.get("CreatedAt"), gap)


def _of_target(result: Mapping[str, Any]) -> Iterator[Finding]:
    """Yield the findings of a result of Trivy. It lists the ignored ones only with --show-suppressed."""
    packages = result.get("Packages") or () if result.get("Type") == "gobinary" else ()
    mains = (_text(_at(each, "Identifier", "PURL")) for each in packages if each.get("Relationship") == "root")
    within = tuple(filter(None, mains))
    modified = result.get("ExperimentalModifiedFindings") or ()
    ignored = [each["Finding"] for each in modified if each["Type"] == "vulnerability"]
    for kind, listed in ((Finding, _list(result.get("Vulnerabilities") or ())), (Ignored, ignored)):
        for one in listed:
            severity, package, fixed = (_text(one.get(key)) for key in ("Severity", "PkgName", "FixedVersion"))
            version, url = _text(one.get("InstalledVersion")), _text(_at(one, "PkgIdentifier", "PURL"))
            aliases = tuple(map(str, one.get("VendorIDs") or ()))
            yield kind(str(one["VulnerabilityID"]), severity, package, fixed, version, url, aliases, within=within)


def _packages_of(fact: Fact) -> str:
    return f"the list of packages that {scanner(fact)} read"


def _other_source(tool: str, source: Any) -> str:
    return f"the image itself ({tool} read {f'a source of the type {source}' if source else 'an unnamed source'})"


def _ended(distribution: str) -> str:
    return distribution and f"{distribution} has reached its end of life and gets no advisories: use a newer base image"


def _in_toto(entry: Mapping[str, Any]) -> Finding:
    """This format names neither package nor fix. A score is a word or a number of CVSS."""
    vulnerability = entry.get("vulnerability", entry)
    scores = [str(one["score"]) for one in _list(vulnerability.get("severity") or ())]
    words = [SEVERITIES[bisect(_CVSS, float(score))] if re.fullmatch(r"[0-9]+(\.[0-9]+)?", score) else score for score in scores]
    return Finding(str(vulnerability["id"]), max(words, key=rank, default=""), "unknown", _MAY_BE_FIXED)


def _at(value: Any, *path: str) -> Any:
    """Return the value at a path of keys, or None."""
    for key in path:
        value = value.get(key) if isinstance(value, Mapping) else None
    return value


def _time(value: Any) -> datetime | None:
    """Go writes the year 1 for a time that is not set."""
    with suppress(InvalidInput, OverflowError):
        return time if (time := timestamps.parse(value)) > LONG_AGO else None
    return None


def _joined(*words: Any) -> str:
    return " ".join(str(each) for each in words if each)


def _list(value: Any) -> list[Any]:
    if not isinstance(value, list | tuple):
        raise TypeError("not a list")
    return list(value)


def _text(value: Any) -> str:
    return str(value) if value else ""
