# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module ``image_scan``."""

from __future__ import annotations

import json
import os
import shutil
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import asdict, dataclass, field, replace
from datetime import datetime
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.scan import database, grype, model, report, running, sboms, signing
from ansible_collections.slipway.platform.plugins.module_utils._addons.scan.model import Image
from ansible_collections.slipway.platform.plugins.module_utils._addons.scan.running import Target
from ansible_collections.slipway.platform.plugins.module_utils._addons.scan.source_lines import Checkout
from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache, files, lock
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp, utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, SlipwayError, Unreachable, wrong_at
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import CheckModeMessage, Passing, Progress
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import fetch
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Connect, Registries, access
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest, Reference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.findings import BEYOND_THE_SAMPLE
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.saved_scan import JSON_FILE
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import packed
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Signer
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.options import signer

_NO_KEY = "nothing was signed, so no gate counts this scan: set promotion_signer, or add -e signer=NAME -e key=FILE"
_NO_REGISTRY = "nothing was signed, because the environment has no registry yet (option registries)"


@dataclass(frozen=True)
class Result:
    """``time`` and ``database``: when the scan ran and when its database was built (RFC 3339), or "" without one. ``sample``: that is the sample."""

    changed: bool
    time: str
    database: str
    images: list[Image]
    warnings: list[str]
    sample: bool = False


@dataclass
class _Run:
    """The scan of all images, and what has happened in it. ``unsigned``: the errors of signing; ``silent``: registries that did not answer, with the error."""

    params: Mapping[str, Any]
    check_mode: bool
    signer: Signer | None
    connect: Connect
    database: database.Database
    scratch: Path
    ticker: Ticker
    changed: bool = False
    unsigned: list[SlipwayError] = field(default_factory=list)
    silent: dict[str, str] = field(default_factory=dict)


def image_scan(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
    origin = database.source(params["database"] or os.environ.get(database.VARIABLE, ""), Path(params["project_dir"]))
    key, ticker, now = signer(params["signer"]) if params["signer"] else None, Ticker(progress), utc_now()
    allowed, targets = access(params), _targets(params)
    program = fetch.pinned_or_installed("grype", build_cache.cache_dir(), ticker)
    with _folders(origin, ticker) as (home, scratch), Registries(allowed) as registries:
        try:
            known = database.ensure(origin, program, home, scratch, ticker, now, params["sample"])
        except Unreachable as error:
            # Nothing is signed, so earlier scans count until they are too old.
            return _told(params, Result(False, stamp(now), "", [_unknown(params, each, error.message) for each in targets], []), check_mode, progress)
        run, images = _Run(params, check_mode, key, registries, known, scratch, ticker), []
        for number, target in enumerate(targets, 1):
            progress(Passing(f"scanning {target.name.partition('@')[0]} ({number} of {len(targets)})"))
            images.append(_scan(run, target, utc_now()))
    warnings = list(filter(None, [known.warning, _NO_KEY if key is None else "" if any(params["registries"]) else _NO_REGISTRY]))
    result = _told(params, Result(run.changed, stamp(now), stamp(known.built), images, warnings, known.sample), check_mode, progress)
    if run.unsigned:
        raise run.unsigned[0]
    return result


def _targets(params: Mapping[str, Any]) -> list[Target]:
    if not params["kubeconfig"] and not params["images"]:
        raise InvalidInput("nothing to scan: set kubeconfig or images")
    with wrong_at("images"):
        named = [Target(name, (), Reference.parse(name)) for name in dict.fromkeys(params["images"])]
    if bare := [each.name for each in named if each.reference and not (each.reference.digest or each.reference.tag)]:
        raise InvalidInput(f"images: {bare[0]} names no image; add its tag, or its digest as @sha256:...")
    return [*named, *(running.read(Client.open(params["kubeconfig"]), params["namespaces"]) if params["kubeconfig"] else ())]


@contextmanager
def _folders(origin: Path | str, ticker: Ticker) -> Iterator[tuple[Path, Path]]:
    """Hold the folder that keeps this source's database, and an empty one in it. Each source has its own, so a test's never stands in for the real one."""
    home = packed.keep(build_cache.cache_dir(), {"advisories": str(origin), "grype": fetch.version("grype")}, lambda _: None).absolute()
    scratch = home / "scratch"
    with ExitStack() as notice, lock.held(home / "lock", ticker.waiting("another scan is running", notice)):
        notice.close()
        shutil.rmtree(scratch, ignore_errors=True)  # that of a killed run
        scratch.mkdir()
        try:
            yield home, scratch
        finally:
            shutil.rmtree(scratch, ignore_errors=True)


def _unknown(params: Mapping[str, Any], target: Target, reason: str) -> Image:
    service = not target.used_by or any(user.partition("/")[0] in (params["services_namespace"], "") for user in target.used_by)
    digest = target.reference and target.reference.digest
    return Image(target.name, target.used_by, service, str(digest or ""), reason=target.problem or reason)


def _scan(run: _Run, target: Target, now: datetime) -> Image:
    """Scan an image, and sign the result. An image that can't be read is unknown, and gets no statement."""
    place = target.reference
    if place is None or place.registry in run.silent:
        return _unknown(run.params, target, run.silent[place.registry] if place else "")
    manifest = None
    try:
        source = sboms.Source(run.connect(place.registry), place.repository, build_cache.cache_dir(), run.scratch, run.ticker)
        manifest = source.registry.manifest(place.repository, str(place.digest or place.tag))
        documents = list(sboms.of(source, manifest))
        image = _judged(run, replace(_unknown(run.params, target, ""), digest=str(manifest.digest)), place, documents, now)
    except (AttributeError, LookupError, TypeError) as error:
        return _unknown(run.params, target, f"its manifests describe no image that Slipway can read ({type(error).__name__}: {error})")
    except SlipwayError as error:
        reason = error.message.splitlines()[-1]
        if isinstance(error, Unreachable) and manifest is None and "status" not in error.facts:
            run.silent[place.registry] = reason  # each further image would wait as long
        return _unknown(run.params, target, reason)
    if run.signer is None or not any(str(place).startswith(f"{own}/") for own in run.params["registries"] if own):
        return image
    try:
        for each in [each for each in documents if not each.attached and not run.check_mode]:
            sboms.attach(source, each)
            run.changed = True
        run.changed |= signing.ensure(image, place, run.database, run.signer, run.connect, now, run.check_mode)
    except SlipwayError as error:
        run.unsigned.append(error)
        return image
    return replace(image, signed=not run.check_mode)


def _judged(run: _Run, image: Image, place: Reference, documents: Sequence[sboms.Sbom], now: datetime) -> Image:
    scans = [grype.scan(each.content, run.database, run.scratch) for each in documents]
    reasons = [run.database.doubt(now), *(why for each in scans for why in each.reasons)]
    reason = "; ".join(dict.fromkeys(filter(None, reasons)))
    findings = model.merged(finding for each in scans for finding in each.findings)
    coverage = sum((each.coverage for each in scans), Coverage.of(without=[BEYOND_THE_SAMPLE] * run.database.sample))
    if build := next((each for each in run.params["builds"] if image.service and each["name"] == place.repository.rpartition("/")[2]), None):
        findings = tuple(map(Checkout.of(build, Path(run.params["project_dir"])).placed, findings))
    verdict = model.UNKNOWN if reason else model.VULNERABLE if findings else model.CLEAN
    sbom = str(Digest.of(b"".join(each.content for each in documents)))
    return replace(image, verdict=verdict, reason=reason, findings=findings, sbom=sbom, coverage=coverage)


def _told(params: Mapping[str, Any], result: Result, check_mode: bool, progress: Progress) -> Result:
    for line in report.lines(result.images, result.sample):
        progress(line)
    if check_mode:
        signs = "sign the new results, and " if result.changed else ""
        progress(CheckModeMessage(f"would {signs}write scan.json and scan.sarif"))
    elif params["path"]:
        folder = Path(params["path"])
        files.make_private_folder(folder)
        saved = {"time": result.time, "database": result.database, "sample": result.sample, "images": list(map(asdict, result.images))}
        files.write(folder / JSON_FILE, json.dumps(saved), 0o644)
        files.write(folder / "scan.sarif", json.dumps(report.sarif(result.images, fetch.version("grype"), result.sample)), 0o644)
        progress(f"reports: {folder}/scan.json and scan.sarif")
    return result
