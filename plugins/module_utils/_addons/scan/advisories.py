# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write a small database of advisories in grype's format (its schema 6), and read who wrote one."""

from __future__ import annotations

import json
import sqlite3
from collections.abc import Iterable
from contextlib import closing
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput


@dataclass(frozen=True)
class Advisory:
    """It affects the versions from ``since`` on and below ``fixed``; an empty one is no limit.

    ``ecosystem``: a key of ``_LANGUAGES``, ``debian:12``, or ``cpe`` with vendor:product.
    """

    id: str
    ecosystem: str
    package: str
    fixed: str = ""
    severity: str = "high"
    exploited: bool = False
    epss: float | None = None
    aliases: tuple[str, ...] = ()
    since: str = ""


# grype's names of the ecosystem and of its way to compare versions.
_LANGUAGES = {
    "python": ("python", "python"),
    "npm": ("npm", "npm"),
    "go": ("go-module", "go"),
    "java": ("java-archive", "maven"),
    "ruby": ("gem", "gem"),
    "rust": ("rust-crate", "semver"),
    "dotnet": ("dotnet", "semver"),
    "cpe": ("", "unknown"),
    "php": ("php-composer", "semver"),
}
_SYSTEMS = {"debian": ("deb", "dpkg"), "ubuntu": ("deb", "dpkg"), "alpine": ("apk", "apk"), "redhat": ("rpm", "rpm")}
_ID = "id integer primary key"
# `grype db import` adds the other tables and columns.
_TABLES = {
    "db_metadata": "build_timestamp datetime not null, model integer not null, revision integer not null, addition integer not null",
    "epss_metadata": "date datetime not null",
    "providers": "id text primary key, version text, processor text, date_captured datetime, input_digest text",
    "blobs": f"{_ID}, value text not null",
    "packages": f"{_ID}, ecosystem text, name text",
    "operating_systems": f"{_ID}, name text, release_id text, major_version text, minor_version text, label_version text, codename text, channel text",
    "vulnerability_handles": f"{_ID}, name text not null, status text not null, provider_id text not null, blob_id integer",
    "affected_package_handles": f"{_ID}, vulnerability_id integer not null, operating_system_id integer, package_id integer, blob_id integer",
    "cpes": f"{_ID}, part text, vendor text, product text, edition text, language text, software_edition text,"
    " target_hardware text, target_software text, other text",
    "affected_cpe_handles": f"{_ID}, vulnerability_id integer not null, cpe_id integer, blob_id integer",
    "known_exploited_vulnerability_handles": f"{_ID}, cve text not null, blob_id integer",
    "epss_handles": f"{_ID}, cve text not null, epss real not null, percentile real not null",
}


def write(path: Path, advisories: Iterable[Advisory], built: datetime, writer: str) -> Path:
    """Write or replace a database. The name of its ``writer`` stays in it when it is copied, packed or imported."""
    date = built.isoformat(" ", "seconds")
    path.unlink(missing_ok=True)
    with closing(sqlite3.connect(path)) as database, database:
        database.executescript("pragma synchronous = off;" + "".join(f"create table {name} ({columns});" for name, columns in _TABLES.items()))
        database.execute("insert into db_metadata values (?, 6, 1, 4)", [date])
        database.execute("insert into epss_metadata values (?)", [date])
        database.executemany("insert into providers values (?, '1', ?, ?, '')", [(name, writer, date) for name in ("github", "nvd", *_SYSTEMS)])
        for each in advisories:
            _add(database, each)
    return path


def writers(path: Path) -> set[str]:
    """Return the programs that wrote a database. Raise ``InvalidInput`` if the file is none."""
    try:
        with closing(sqlite3.connect(f"{path.absolute().as_uri()}?immutable=1", uri=True)) as database:
            return {name for (name,) in database.execute("select processor from providers")}
    except sqlite3.Error as error:
        raise InvalidInput(f"its list of providers can't be read: {error}") from error


def _add(database: sqlite3.Connection, advisory: Advisory) -> None:
    def row(table: str, *values: object) -> int | None:
        """Return the id of the row with these values, and add it if it is new."""
        known = next((found[0] for found in database.execute(f"select * from {table}") if found[1:] == values), None)
        return known or database.execute(f"insert into {table} values (null{', ?' * len(values)})", values).lastrowid

    def blob(**value: object) -> int | None:
        return row("blobs", json.dumps(value))

    name, _, release = advisory.ecosystem.partition(":")
    ecosystem, versions = _SYSTEMS[name] if release else _LANGUAGES[name]
    major, _, minor = release.partition(".")
    system = row("operating_systems", name, "rhel" if name == "redhat" else name, major, minor, "", "", "") if release else None
    cves = [each for each in (advisory.id, *advisory.aliases) if each.startswith("CVE-")]
    about = blob(id=advisory.id, aliases=advisory.aliases, severities=[{"scheme": "CHMLN", "value": advisory.severity, "rank": 1}])
    fix = {"state": "fixed", "version": advisory.fixed} if advisory.fixed else {"state": "wont-fix"}
    limits = ",".join(f"{sign}{version}" for sign, version in ((">=", advisory.since), ("<", advisory.fixed)) if version)
    affected = blob(cves=cves, ranges=[{"version": {"type": versions, "constraint": limits}, "fix": fix}])
    handle = row("vulnerability_handles", advisory.id, "active", name if release else "nvd" if name == "cpe" else "github", about)
    if name == "cpe":
        row("affected_cpe_handles", handle, row("cpes", "a", *advisory.package.split(":"), *[""] * 6), affected)
    else:
        row("affected_package_handles", handle, system, row("packages", ecosystem, advisory.package), affected)
    for cve in cves:
        if advisory.exploited:
            row("known_exploited_vulnerability_handles", cve, blob(cve=cve))
        if advisory.epss is not None:
            row("epss_handles", cve, advisory.epss, 0.5)
