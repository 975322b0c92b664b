# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Match an SBOM against the database. grype gets one file, which also lists the control packages."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import anchore
from ansible_collections.slipway.platform.plugins.module_utils._delivery.scan import controls, database
from ansible_collections.slipway.platform.plugins.module_utils._delivery.scan.model import Finding

_CONTROL = "slipway-control-"


def scan(sbom: bytes, known: database.Database, scratch: Path) -> tuple[list[Finding], list[str]]:
    """Return the findings of an SPDX document, and the reasons why they may be incomplete."""
    document = read_json(sbom, "the SBOM")
    packages = _purls(document)
    if not packages:
        return [], ["the SBOM lists no package: keep the package manager's records, such as /var/lib/dpkg or *.dist-info, in the image"]
    wanted = controls.of(packages)
    added = sorted({purl for control in wanted for purl in control.purls})
    file = scratch / "sbom.spdx.json"
    file.write_text(json.dumps({**document, "packages": [*document["packages"], *(_package(purl, at) for at, purl in enumerate(added))]}))
    answer = anchore.run(known.grype, database.settings(known.folder), [f"sbom:{file}", "--output=json"], scratch)
    findings, of_controls = [], []
    for match in read_json(answer, "the result of grype")["matches"]:
        number = match["artifact"]["id"].removeprefix(_CONTROL)
        if match["artifact"]["id"].startswith(_CONTROL):
            of_controls.append((added[int(number)], _finding(match)))
        else:
            findings.append(_finding(match))
    return findings, [control.reason for control in wanted if not _passes(control, of_controls)]


def _purls(document: Any) -> list[str]:
    """Return the URLs of the packages. The entry for the image itself is no package."""
    try:
        references = [each for package in document["packages"] for each in package.get("externalRefs") or ()]
        purls = [each["referenceLocator"] for each in references if each["referenceType"] == "purl"]
        return [purl for purl in purls if controls.kind(purl) != "oci"]
    except (AttributeError, KeyError, TypeError):
        raise InvalidInput("the attached SBOM is no SPDX document: remove it from the registry") from None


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
