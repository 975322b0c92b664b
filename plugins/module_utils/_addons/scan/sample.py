# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The sample database: a few advisories, with which a scan and its gate can be tried without a network. It proves nothing about an image.

The advisories are real. Their IDs, versions and severities are those of the CVE Program's records, of the GitHub Advisory Database (CC BY 4.0), of Debian's
security tracker and of CISA's list of known exploited vulnerabilities. Of several affected ranges, the sample has one. See
https://github.com/github/advisory-database.
"""

from __future__ import annotations

from datetime import UTC, datetime
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._addons.scan import advisories
from ansible_collections.slipway.platform.plugins.module_utils._addons.scan.advisories import Advisory

# Each control package needs a finding. No image that Slipway ships has such old versions.
ADVISORIES = (
    Advisory("CVE-2019-10906", "python", "jinja2", "2.10.1"),
    Advisory("CVE-2021-23337", "npm", "lodash", "4.17.21"),
    Advisory("CVE-2020-14040", "go", "golang.org/x/text", "0.3.3"),
    Advisory("CVE-2021-44228", "java", "org.apache.logging.log4j:log4j-core", "2.15.0", "critical", exploited=True, since="2.13.0"),
    Advisory("CVE-2020-8184", "ruby", "rack", "2.1.4"),
    Advisory("CVE-2021-25900", "rust", "smallvec", "1.6.1", "critical", since="1.0.0"),
    Advisory("CVE-2024-21907", "dotnet", "Newtonsoft.Json", "13.0.1"),
    Advisory("CVE-2022-29248", "php", "guzzlehttp/guzzle", "6.5.6"),
    Advisory("CVE-2014-0160", "cpe", "openssl:openssl", "1.0.1g", exploited=True, since="1.0.1"),
    Advisory("CVE-2015-0235", "debian:12", "glibc", "2.18-1"),
    Advisory("CVE-2015-0235", "debian:13", "glibc", "2.18-1"),
)
NOTICE = f"made with the sample database, which knows only {len({each.id for each in ADVISORIES})} vulnerabilities: this does not show that an image is safe"
_BUILT = datetime(2026, 12, 27, tzinfo=UTC)
"""The last change of the list. A statement names this date, so the time of writing would make every result a new one."""
_WRITER = "slipway-sample"


def write(folder: Path) -> Path:
    return advisories.write(folder / "sample.db", ADVISORIES, _BUILT, _WRITER)


def is_sample(database: Path) -> bool:
    return _WRITER in advisories.writers(database)
