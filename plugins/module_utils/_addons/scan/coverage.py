# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide what a scan has examined, from the SBOM's packages, its survey of the files, and the controls.

A result is unknown if the image has packages that could not be read or matched. Files that may be the service's
own code are only named.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._addons.scan import controls
from ansible_collections.slipway.platform.plugins.module_utils._addons.scan.controls import Control
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import purl
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.purl import Purl
from ansible_collections.slipway.platform.plugins.module_utils._images.builder.survey import Survey

_KEEP = "keep the package manager's records, such as /var/lib/dpkg or *.dist-info, in the image"
_NO_PACKAGE = f"the SBOM lists no package: {_KEEP}"
_OF_THE_SYSTEM = "keep /var/lib/dpkg, /lib/apk/db or /var/lib/rpm in the image"
_RECORDS = {"composer": "installed.json", "gem": "specifications", "npm": "package.json", "pypi": "*.dist-info"}
# These distributions keep no records of their own: syft finds BusyBox as a program, and reads the stores of the others.
_OTHER_RECORDS = {"busybox": "generic", "gentoo": "ebuild", "nixos": "nix"}


@dataclass(frozen=True)
class Gap:
    """``what`` was not examined. With a ``reason``, which has the remedy, the result is unknown."""

    what: str
    reason: str = ""


def of(purls: Sequence[str], survey: Survey | None, failed: Collection[Control]) -> tuple[Coverage, list[str]]:
    """Return the coverage of a scan, and why its result is unknown. ``failed``: the controls without a finding."""
    packages = [(found, controls.of_package(each)) for each in purls if (found := purl.parse(each))]
    matched = Counter(controls.title(one) for one, control in packages if one.version and control not in failed)
    gaps = [Gap(control.what, control.reason) for control in failed]
    gaps += _of_packages([package for package, _ in packages], survey or Survey())
    gaps += _of_files(survey, {package.kind for package, _ in packages}) if survey else [Gap("the files of the image")]
    if not matched and not any(gap.reason for gap in gaps):
        gaps.append(Gap("all packages", "no package of the SBOM has a version" if packages else _NO_PACKAGE))
    examined = (f"{title} ({count})" for title, count in sorted(matched.items()))
    return Coverage.of(*examined, without=(gap.what for gap in gaps)), [gap.reason for gap in gaps if gap.reason]


def _of_packages(packages: Sequence[Purl], survey: Survey) -> Iterator[Gap]:
    for kind in sorted({each.kind for each in packages} & controls.BY_NAME - {"generic"}):
        yield Gap(f"vulnerabilities of {kind} packages that the NVD does not list")
    # The main module of a Go program has a version only if its build was told one.
    own = {purl.parse(each) for each in survey.programs.values()}
    if names := sorted({each.name for each in packages if not each.version and each not in own}):
        yield Gap(f"packages without a version ({_some(len(names), names[:3])})")


def _of_files(survey: Survey, kinds: Collection[str]) -> Iterator[Gap]:
    readable = (*purl.SYSTEMS, _OTHER_RECORDS.get(survey.distribution.partition(" ")[0]))
    if survey.distribution and not any(kind in kinds for kind in readable):
        reason = f"the image is {survey.distribution}, but has no record of the system's packages: {_OF_THE_SYSTEM}"
        yield Gap(f"the packages of {survey.distribution}", reason)
    elif survey.c_library:
        reason = f"the C library {survey.c_library} has no record: {_OF_THE_SYSTEM}, or use a distroless base"
        yield Gap(f"the C library {survey.c_library}", reason)
    for kind, folder in sorted(survey.stripped.items()):
        remedy = f"keep their {_RECORDS.get(kind, 'records')} in the image"
        reason = f"the {kind} packages in {folder} have no records: {remedy}"
        yield Gap(f"the {kind} packages in {folder}", reason)
    for kind, (count, paths) in sorted(survey.loose.items()):
        yield Gap(f"{kind} without a record ({_some(count, paths)})")
    for language, folders in sorted(survey.code.items()):
        yield Gap(f"{language} code without a record ({_some(len(folders), folders[:3])})")


def _some(count: int, names: Sequence[str]) -> str:
    return ", ".join(names) + (f" and {count - len(names)} more" if count > len(names) else "")
