# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell the results as tables and as SARIF 2.1.0 (https://docs.oasis-open.org/sarif/sarif/v2.1.0/)."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from typing import Any
from urllib.parse import quote

from ansible_collections.slipway.platform.plugins.module_utils._addons.scan.model import CLEAN, UNKNOWN, VULNERABLE, Image
from ansible_collections.slipway.platform.plugins.module_utils._addons.scan.sample import NOTICE
from ansible_collections.slipway.platform.plugins.module_utils._base import table
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.findings import BEYOND_THE_SAMPLE
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.saved_scan import Finding

_SHOWN = 30
"""Rows besides the urgent findings of services. A base image alone has hundreds of findings."""
# GitHub takes the severity from a score of CVSS.
_SCORES = {"critical": "9.5", "high": "8.0", "medium": "5.5", "low": "2.0", "negligible": "0.1"}
_FINGERPRINTS = ("slipway/v1", "primaryLocationLineHash")
"""GitHub reads only the second. Its own would be the same for all packages that a single line brings."""
_HIDDEN = "The image may have vulnerabilities that this scan could not find."
_UPGRADE = "Upgrade the package, or the base image that brings it, and build again."
_AGAIN = "Remove the cause that the result names, and scan again."
_OTHERWISE = "Check these parts in another way."


def lines(images: Sequence[Image], sample: bool = False) -> list[str]:
    """Return the table of findings, the table of images, and the reasons for unknown results. ``sample``: the sample database made the results."""
    told = _findings(images)
    rows = [(_name(image), image.digest[7:19], _verdict(image), "yes" if image.signed else "no", _users(image)) for image in images]
    told += [*([""] if told else []), *table.lines(("IMAGE", "DIGEST", "RESULT", "SIGNED", "USED BY"), rows), ""]
    for reason in dict.fromkeys(image.reason for image in images if image.reason):
        told.append(f"UNKNOWN for {', '.join(dict.fromkeys(_name(image) for image in images if image.reason == reason))}: {reason}")
    told += _gaps(images)
    counts = Counter(image.verdict for image in images)
    return [
        *told,
        f"images: {', '.join(f'{counts[verdict]} {verdict}' for verdict in (VULNERABLE, CLEAN, UNKNOWN))}",
        *([f"SAMPLE: {NOTICE}"] if sample else []),
    ]


def _gaps(images: Sequence[Image]) -> list[str]:
    """Return what was not examined in images with a result. The sample has a line of its own."""
    known = [image for image in images if image.verdict != UNKNOWN]
    gaps = ((image, [each for each in image.coverage.unexamined if each != BEYOND_THE_SAMPLE]) for image in known)
    return list(dict.fromkeys(f"not examined in {_name(image)}: {', '.join(left)}" for image, left in gaps if left))


def _findings(images: Sequence[Image]) -> list[str]:
    found = sorted(((finding, image) for image in images for finding in image.findings), key=lambda pair: (pair[0].urgency, pair[1].image))
    shown = [(finding, image) for at, (finding, image) in enumerate(found) if at < _SHOWN or finding.exploited or (image.service and finding.needs_fix)]
    head = ("VULNERABILITY", "EXPLOITED", "CHANCE", "SEVERITY", "IMAGE", "PACKAGE", "FIXED IN", "WHERE")
    told = table.lines(head, [_row(finding, image) for finding, image in shown], right=[2])
    told += [f"{len(found) - len(shown)} less urgent findings are only in the reports"] if len(shown) < len(found) else []
    return told


def _row(finding: Finding, image: Image) -> tuple[str, ...]:
    chance = "" if finding.epss is None else f"{finding.epss:.1%}"
    package = f"{finding.package} {finding.version}"
    return finding.id, "yes" if finding.exploited else "", chance, finding.severity, _name(image), package, finding.fixed or "no fix", finding.place


def _name(image: Image) -> str:
    """Return the image's name without registry and digest."""
    name = image.image.partition("@")[0]
    host, _, path = name.partition("/")
    return path if path and ("." in host or ":" in host) else name


def _verdict(image: Image) -> str:
    count = f"{len(image.findings)} finding{'' if len(image.findings) == 1 else 's'}"
    return {CLEAN: "clean", VULNERABLE: count, UNKNOWN: f"UNKNOWN, {count}" if image.findings else "UNKNOWN"}[image.verdict]


def _users(image: Image) -> str:
    return "".join(image.used_by[:1]) + (f" and {len(image.used_by) - 1} more" if image.used_by[1:] else "")


def sarif(images: Sequence[Image], version: str, sample: bool = False) -> dict[str, Any]:
    """Return one run. An unknown image is a result, too, and so is the ``sample``, since viewers would show a run without results as clean."""
    rules: dict[str, dict[str, Any]] = {}
    results = []
    for image in images:
        for each in image.findings:
            score = {"security-severity": _SCORES[each.severity]} if each.severity in _SCORES else {}
            rule = _rule(each.id, each.id, f"A package of an image has the vulnerability {each.id}.", _UPGRADE)
            rules.setdefault(each.id, rule | {"properties": {"tags": ["security"], **score}})
            remedy = f"It is fixed in {each.fixed}." if each.fixed else "It has no fix."
            text = f"{each.package} {each.version} in {image.image} has {each.id} ({each.severity}{', known exploited' if each.exploited else ''}). {remedy}"
            results.append(_result(each.id, "error" if each.needs_fix else "warning", text, image, each))
        if image.verdict == UNKNOWN:
            rules[UNKNOWN] = _rule(UNKNOWN, "The scan of an image is incomplete", _HIDDEN, _AGAIN)
            results.append(_result(UNKNOWN, "warning", f"{image.image}: {image.reason}", image, None))
        elif gaps := _gaps([image]):
            rules["unexamined"] = _rule("unexamined", "Parts of an image were left out", _HIDDEN, _OTHERWISE)
            results.append(_result("unexamined", "note", gaps[0], image, None))
        if sample:
            rules["sample"] = _rule("sample", "The scan used the sample database", _HIDDEN, _AGAIN)
            results.append(_result("sample", "warning", f"The scan of {image.image} was {NOTICE}.", image, None))
    driver = {"name": "grype", "version": version, "informationUri": "https://github.com/anchore/grype", "rules": list(rules.values())}
    return {"$schema": "https://json.schemastore.org/sarif-2.1.0.json", "version": "2.1.0", "runs": [{"tool": {"driver": driver}, "results": results}]}


def _rule(name: str, title: str, description: str, advice: str) -> dict[str, Any]:
    """GitHub requires all three texts ("SARIF support for code scanning", the object reportingDescriptor)."""
    texts = {"shortDescription": title, "fullDescription": description, "help": advice}
    return {"id": name, **{key: {"text": text} for key, text in texts.items()}}


def _result(rule: str, level: str, text: str, image: Image, finding: Finding | None) -> dict[str, Any]:
    """GitHub needs a location, so the image stands in for an unknown file. The fingerprint lasts from one build to the next."""
    file, line = (finding.file, finding.line) if finding and finding.file else (_name(image), 1)
    identity = f"{rule} {_name(image).partition(':')[0]} {finding.package if finding else ''}"
    return {
        "ruleId": rule,
        "level": level,
        "message": {"text": "".join({"[": "\\[", "]": "\\]", "{": "{{", "}": "}}"}.get(each, each) for each in text)},  # no links, no placeholders
        "locations": [{"physicalLocation": {"artifactLocation": {"uri": quote(file)}, "region": {"startLine": line}}}],
        "partialFingerprints": dict.fromkeys(_FINGERPRINTS, Digest.of(identity.encode()).hex),
    }
