# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Match an SBOM against the database. grype gets one file, which also lists the control packages."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.scan import controls, coverage, database
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import anchore
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.findings import ended_distribution
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.saved_scan import Finding
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import survey

_CONTROL = "slipway-control-"


@dataclass(frozen=True)
class Matched:
    """``reasons``: why the findings may be incomplete."""

    findings: list[Finding]
    coverage: Coverage
    reasons: list[str]


def scan(sbom: bytes, known: database.Database, scratch: Path) -> Matched:
    """Match an SPDX document."""
    document = read_json(sbom, "the SBOM")
    packages, files = _packages(document), survey.read(document)
    purls = [purl for purl, _ in packages]
    if not packages:
        return Matched([], *coverage.of(purls, files, ()))
    wanted = controls.of(purls)
    added = sorted({purl for control in wanted for purl in control.purls})
    file = scratch / "sbom.spdx.json"
    file.write_text(json.dumps({**document, "packages": [*document["packages"], *(_package(purl, at) for at, purl in enumerate(added))]}))
    answer = anchore.run(known.grype, database.settings(known.folder), [f"sbom:{file}", "--output=json"], scratch)
    report, within = read_json(answer, "the result of grype"), _within(packages, files.programs if files else {})
    findings, of_controls = [], []
    for match in report["matches"]:
        number, finding = match["artifact"]["id"].removeprefix(_CONTROL), _finding(match)
        if match["artifact"]["id"].startswith(_CONTROL):
            of_controls.append((added[int(number)], finding))
        else:
            findings.append(replace(finding, within=tuple(sorted(within.get(finding.purl, ())))))
    covered, reasons = coverage.of(purls, files, [control for control in wanted if not _passes(control, of_controls)])
    if ended := ended_distribution(report):
        covered += Coverage.of(without=[f"vulnerabilities since the end of life of {ended}"])
    return Matched(findings, covered, reasons)


def _packages(document: Any) -> list[tuple[str, str]]:
    """Return the URL of each package, and the file in which syft found it. The image's own entry is no package."""
    try:
        references = [(each, package) for package in document["packages"] for each in package.get("externalRefs") or ()]
        found = [(each["referenceLocator"], package) for each, package in references if each["referenceType"] == "purl"]
        places = [(purl, one.get("sourceInfo", "").partition(": ")[2]) for purl, one in found]
        return [(purl, path) for purl, path in places if controls.kind(purl) != "oci"]
    except (AttributeError, KeyError, TypeError):
        raise InvalidInput("the attached SBOM is no SPDX document: remove it from the registry") from None


def _within(packages: Sequence[tuple[str, str]], programs: Mapping[str, str]) -> dict[str, set[str]]:
    """Return the programs that have each Go module. The path stands for a program without a main module."""
    found: dict[str, set[str]] = {}
    for purl, path in packages:
        if path and controls.kind(purl) == "golang":
            found.setdefault(purl, set()).add(programs.get(path, path))
    return found


def _package(purl: str, number: int) -> dict[str, Any]:
    path, _, version = purl.partition("?")[0].partition("@")
    name = path.partition("/")[2] if controls.kind(purl) in ("composer", "golang") else path.rpartition("/")[2]
    references = [{"referenceCategory": "PACKAGE-MANAGER", "referenceType": "purl", "referenceLocator": purl}]
    if purl in controls.CPES:
        references.append({"referenceCategory": "SECURITY", "referenceType": "cpe23Type", "referenceLocator": controls.CPES[purl]})
    return {"SPDXID": f"SPDXRef-{_CONTROL}{number}", "name": name, "versionInfo": version, "downloadLocation": "NOASSERTION", "externalRefs": references}


def _passes(control: controls.Control, found: Sequence[tuple[str, Finding]]) -> bool:
    return any(purl in control.purls and (finding.exploited or not control.exploited) for purl, finding in found)


def _finding(match: Mapping[str, Any]) -> Finding:
    """Name a flaw by its CVE. grype's own --by-cve would also take the severity from the CVE's record, which often has none."""
    record, package = match["vulnerability"], match["artifact"]
    records = [record, *(match.get("relatedVulnerabilities") or ())]
    names = {each["id"] for each in records}
    cves = [name for name in names if name.startswith("CVE-")]
    name = cves[0] if len(cves) == 1 else record["id"]
    # An advisory may name a fix for each branch; grype suggests that of the installed one.
    suggested = [(each.get("fix") or {}).get("suggestedVersion") for each in match.get("matchDetails") or ()]
    fixed = next(filter(None, [*suggested, *((record.get("fix") or {}).get("versions") or ())]), "")
    exploited = any(each.get("knownExploited") for each in records)
    epss = max((score["epss"] for each in records for score in each.get("epss") or ()), default=None)
    severity = (record.get("severity") or "unknown").lower()
    return Finding(name, severity, package["name"], fixed, package["version"], package.get("purl") or "", tuple(sorted(names - {name})), exploited, epss)
