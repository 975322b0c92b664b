# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the findings of a scan: from our statement ``scanned``, from in-toto's, or from a result of grype or Trivy in that of cosign (``--type vuln``)."""

from __future__ import annotations

import re
from bisect import bisect
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import Fact

COSIGN = "https://cosign.sigstore.dev/attestation/vuln/v1"
FOREIGN = (COSIGN, "https://in-toto.io/attestation/vulns/v0.1", "https://in-toto.io/attestation/vulns/v0.2")
TYPES = ("scanned", *FOREIGN)
# Lowest first. Any other severity ranks above the highest, because unknown is not harmless.
SEVERITIES = ("none", "low", "medium", "high", "critical")
_OTHER_NAMES = {"negligible": "none", "informational": "none", "moderate": "medium", "important": "high"}
_CVSS = (0.1, 4.0, 7.0, 9.0)  # the lowest score of each severity from low on
# For a result that does not say whether there is a fix. It may hide one.
_MAY_BE_FIXED = "an unknown version"


@dataclass(frozen=True)
class Finding:
    """A vulnerability in a package. ``fixed``: the version with the fix, or "". ``exploited``: attacks on it are known (KEV)."""

    id: str
    severity: str
    package: str
    fixed: str = ""
    version: str = ""
    purl: str = ""
    aliases: tuple[str, ...] = ()
    exploited: bool = False

    @property
    def names(self) -> frozenset[str]:
        return frozenset((self.id, *self.aliases))

    @property
    def keys(self) -> frozenset[tuple[str, str]]:
        """Two findings are the same if they share a key. The version is no part of it: an upgrade that keeps a flaw does not make it new."""
        return frozenset((name.upper(), self.package.lower()) for name in self.names)

    @property
    def mendable(self) -> bool:
        """Whether a team must act: it is exploited, or it has a fix and a severity of high or above."""
        return self.exploited or (bool(self.fixed) and rank(self.severity) >= rank("high"))


@dataclass(frozen=True)
class Scan:
    """``unknown``: why the findings may be incomplete; empty if they are complete."""

    findings: tuple[Finding, ...]
    unknown: str = ""


UNREADABLE = Scan((), "an unreadable result: attach the statement `scanned`, or the JSON of grype or Trivy with cosign")


def rank(severity: str) -> int:
    known = _OTHER_NAMES.get(severity.lower(), severity.lower())
    return SEVERITIES.index(known) if known in SEVERITIES else len(SEVERITIES)


def spelled(name: str, purl: str) -> str:
    """Return a package's name in the form to compare. Case never counts, and in PyPI `-`, `_` and `.` are the same (PEP 503)."""
    return re.sub(r"[-_.]+", "-", name.lower()) if purl.lower().startswith("pkg:pypi/") else name.lower()


def scanner(fact: Fact) -> str:
    """Return the name of a scanner. Other tools have a URI, such as ``pkg:github/aquasecurity/trivy@0.70.0``."""
    named = fact.predicate.get("scanner", "")
    return re.split("[@?]", str(named.get("uri")))[0].rstrip("/").rpartition("/")[2] if isinstance(named, Mapping) else str(named)


def by_sample(fact: Fact) -> bool:
    """Tell whether the sample database made a scan. It knows a few flaws only, so its result stands beside real ones, and never for them."""
    return fact.type == "scanned" and bool(fact.predicate.get("sample"))


def read(fact: Fact) -> Scan:
    """Return the result of a statement of ``TYPES``."""
    said = fact.predicate
    try:
        if fact.type not in FOREIGN:
            return Scan(tuple(map(_own, _list(said["findings"]))), _text(said.get("unknown")))
        result = said["scanner"]["result"]
        if fact.type != COSIGN:
            return Scan(tuple(map(_in_toto, _list(result))))
        if "matches" in result:
            return Scan(tuple(map(_grype, _list(result["matches"]))))
        # Trivy leaves out Results if it recognises no package.
        return Scan(tuple(_trivy(result["Results"]))) if _list(result["Results"]) else UNREADABLE
    except (KeyError, TypeError, AttributeError):
        return UNREADABLE


def _own(one: Mapping[str, Any]) -> Finding:
    texts = (_text(one.get(field)) for field in ("id", "severity", "package", "fixed", "version", "purl"))
    name, severity, package, fixed, version, purl = texts
    return Finding(name, severity, package, fixed, version, purl, tuple(map(str, one.get("aliases", ()))), bool(one.get("exploited")))


def _grype(match: Mapping[str, Any]) -> Finding:
    flaw, package = match["vulnerability"], match.get("artifact", {})
    fixed = next(iter(flaw["fix"].get("versions") or ()), "") if "fix" in flaw else _MAY_BE_FIXED
    name, version, purl = (_text(package.get(field)) for field in ("name", "version", "purl"))
    aliases = tuple(str(other["id"]) for other in match.get("relatedVulnerabilities") or ())
    return Finding(str(flaw["id"]), _text(flaw.get("severity")), name, str(fixed), version, purl, aliases, bool(flaw.get("knownExploited")))


def _trivy(results: Any) -> Iterator[Finding]:
    for one in (flaw for result in results for flaw in _list(result.get("Vulnerabilities") or ())):
        severity, package, fixed, version = (_text(one.get(field)) for field in ("Severity", "PkgName", "FixedVersion", "InstalledVersion"))
        purl = _text(one.get("PkgIdentifier", {}).get("PURL"))
        yield Finding(str(one["VulnerabilityID"]), severity, package, fixed, version, purl, tuple(map(str, one.get("VendorIDs") or ())))


def _in_toto(entry: Mapping[str, Any]) -> Finding:
    """This format names neither package nor fix. A score is a word or a number of CVSS."""
    flaw = entry.get("vulnerability", entry)
    scores = [str(one["score"]) for one in _list(flaw.get("severity") or ())]
    words = [SEVERITIES[bisect(_CVSS, float(score))] if re.fullmatch(r"[0-9]+(\.[0-9]+)?", score) else score for score in scores]
    return Finding(str(flaw["id"]), max(words, key=rank, default=""), "unknown", _MAY_BE_FIXED)


def _list(value: Any) -> list[Any]:
    if not isinstance(value, list | tuple):
        raise TypeError("not a list")
    return list(value)


def _text(value: Any) -> str:
    return str(value) if value else ""
