# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep grype's database of advisories current. Slipway downloads it, so that grype needs neither the network nor the password of a mirror or proxy."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, replace
from datetime import datetime
from functools import partial
from pathlib import Path, PurePosixPath
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.scan import sample
from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, InvalidInput, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MANIFEST, read_json, read_json_file
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import anchore, download
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import digest_of_file
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.findings import DATABASE_AGE

VARIABLE = "SLIPWAY_SCAN_DATABASE"
SETTING = f"slipway_scan_database or {VARIABLE}"
_ANCHORE = "https://grype.anchore.io/databases"
_LISTING = "v6/latest.json"
_IMPORTED = "6/vulnerability.db"


@dataclass(frozen=True)
class Database:
    """An imported database. ``warning``: why it may not be the newest. ``sample``: it is the sample, whose age does not matter."""

    grype: Path
    folder: Path
    built: datetime
    warning: str = ""
    sample: bool = False

    def doubt(self, now: datetime) -> str:
        """Return why its findings may be incomplete, or ""."""
        if self.sample or now - self.built <= DATABASE_AGE:
            return ""
        age = f"dates from {self.built:%Y-%m-%d}, more than {DATABASE_AGE.days} days ago"
        return f"the database of advisories {age}: update its source, or change {SETTING}"


def source(given: str, project: Path) -> Path | str:
    """Return the file of a database, or the URL of a listing. Raise ``InvalidInput`` if ``given`` is neither."""
    if not given or "://" in given:
        base = download.base_url(given or _ANCHORE, SETTING)
        return base if base.endswith(".json") else f"{base}/{_LISTING}"
    path = (project / Path(given).expanduser()).absolute()
    if not path.is_file():
        raise InvalidInput(f"{SETTING}: {path} is not a file; name a database of grype (.db or .tar.zst), or the URL of a mirror of {_ANCHORE}")
    return path


def settings(folder: Path, validate: bool = False) -> dict[str, Any]:
    """Return grype's settings. Hashing the database takes seconds, so it is done once a run. An old one still shows findings, so ``doubt`` judges its age."""
    return {"db": {"cache-dir": str(folder), "auto-update": False, "validate-age": False, "validate-by-hash-on-start": validate}}


def ensure(origin: Path | str, grype: Path, home: Path, scratch: Path, ticker: Ticker, now: datetime, or_sample: bool = False) -> Database:
    """Return the newest database, or the one kept in ``home`` if a download fails. Raise the download's error if none is kept.

    ``or_sample``: return the sample instead of that error, or of a kept database that is too old. The sample stays in ``scratch``, so no later run finds it.
    """
    folder = home / "database"
    built = _built(grype, folder, scratch)
    kept = Database(grype, folder, built) if built else None
    try:
        version, fetch = _offered(origin, scratch, quick=or_sample)
        if kept and (folder / "version").read_text() == version:
            return kept
        with ticker.during("updating the database of advisories"):
            new = _import(grype, fetch(), scratch / "database", scratch)
        if new.sample and not (or_sample and isinstance(origin, Path)):
            raise InvalidInput("it is Slipway's sample, which only an environment with slipway_scan_sample: true uses")
    except SlipwayError as error:
        if isinstance(origin, Path):
            raise InvalidInput(f"{SETTING}: {origin} is no database for this scan: {error.message.splitlines()[-1]}") from error
        problem = f"the database of advisories could not be downloaded ({error.message.splitlines()[-1]}); to use a mirror, set {SETTING}"
        if or_sample and (kept is None or kept.doubt(now)):
            return replace(_import(grype, sample.write(scratch), scratch / "sample", scratch), warning=f"{problem}. The scan uses the sample database")
        if kept is None:
            raise Unreachable(problem) from error
        return replace(kept, warning=f"{problem}. The scan uses the database of {kept.built:%Y-%m-%d}")
    if new.sample:
        return new
    (new.folder / "version").write_text(version)
    if folder.exists():
        folder.rename(scratch / "replaced")
    return replace(new, folder=new.folder.rename(folder))


def _offered(origin: Path | str, scratch: Path, quick: bool) -> tuple[str, Callable[[], Path]]:
    """Return a text that changes with the database, and the function that gets its file."""
    if isinstance(origin, Path):
        return str(digest_of_file(origin)), lambda: origin
    download.save(origin, scratch / "listing.json", quick)
    listing = read_json_file(scratch / "listing.json", MANIFEST)
    if not isinstance(listing, dict) or not all(isinstance(listing.get(name), str) for name in ("path", "checksum")):
        raise Unreachable("its listing lacks path and checksum")
    return listing["checksum"], partial(_download, f"{origin.rpartition('/')[0]}/{listing['path']}", listing["checksum"], scratch)


def _download(url: str, checksum: str, scratch: Path) -> Path:
    file = scratch / f"download.{'db' if url.endswith('.db') else f'tar{PurePosixPath(url).suffix}'}"  # grype tells the format by the name
    download.save(url, file)
    download.check(url, str(digest_of_file(file)), checksum)
    return file


def _import(grype: Path, file: Path, folder: Path, scratch: Path) -> Database:
    anchore.run(grype, settings(folder), ["db", "import", str(file)], scratch)
    built = _built(grype, folder, scratch)
    if built is None:
        raise InvalidInput("it is damaged, or has no date")
    return Database(grype, folder, built, sample=sample.is_sample(folder / _IMPORTED))


def _built(grype: Path, folder: Path, scratch: Path) -> datetime | None:
    """Return when the database in this folder was built; None if it is missing or damaged."""
    if not folder.is_dir():
        return None
    try:
        status = read_json(anchore.run(grype, settings(folder, validate=True), ["db", "status", "--output=json"], scratch), "the status of grype's database")
        return timestamps.parse(status.get("built")) if status.get("valid") else None
    except (CommandFailed, InvalidInput):
        return None
