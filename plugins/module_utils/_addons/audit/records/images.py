# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge the images that run: scans, signatures, tests, origin and registry."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from functools import partial
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import Fact, configured, failed, guarded, passed_over, proven, unknown
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.records.sources import KEYS, Records, Service
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.workloads import Workload
from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_json_file
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import duration
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.transport import Pool
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import tls
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Registry
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import attestations, findings, signatures
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import SKEW, Candidate, Facts, short
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.saved_scan import saved_json
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.attestations import Fact as Attestation
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import admission

_FRESH = timedelta(days=7)
_SCAN = "run `playbooks/scan.yml`, and let the pipeline repeat it each day"


@dataclass(frozen=True)
class _Scan:
    time: datetime
    problem: str
    exploited: Sequence[bool]  # of each finding
    sample: bool
    coverage: Coverage


def _signed_scan(fact: Attestation) -> _Scan:
    scan = findings.read(fact)
    exploited = [each.exploited for each in scan.findings]
    return _Scan(fact.time, scan.unknown, exploited, findings.by_sample(fact), scan.coverage)


def _saved_scan(report: Mapping[str, Any], image: Mapping[str, Any]) -> _Scan:
    problem = "" if image["verdict"] in ("clean", "vulnerable") else str(image["reason"] or "no reason is given")
    exploited = [bool(each.get("exploited")) for each in image["findings"]]
    said = image.get("coverage") or {"examined": [], "unexamined": ["the list of packages that grype read"]}
    coverage = Coverage.of(*said["examined"], without=said["unexamined"])
    return _Scan(timestamps.parse(report["time"]), problem, exploited, bool(report.get("sample")), coverage)


def scanned(records: Records) -> Iterator[Fact]:
    """The item asks for the scan, not for its result: the gate judges the findings."""
    cluster, saved = records.context.cluster, _saved_scans(records)
    workloads = []
    for namespace in records.context.namespaces:
        cluster.of("Pod", namespace)  # unread is not absent
        workloads += cluster.workloads(namespace)
    images = sorted({image for one in workloads for pod in one.pods for image in Workload(pod).images})
    for image in images:
        yield from guarded(f"image {image}", partial(_scan_of, records, image, saved.get(image)))
    idle = {image for one in workloads if not one.pods for image in one.images} - {*images}
    yield from (passed_over(f"image {image}", "no pod runs it now") for image in sorted(idle))


def _scan_of(records: Records, image: str, saved: _Scan | None) -> Iterator[Fact]:
    signed = records.stored(image).facts if records.trust.keys and image in records.images else ()
    scans = [_signed_scan(fact) for fact in signed if fact.type in findings.TYPES]
    known = [each for each in (*scans, saved) if each and each.time <= records.now + SKEW]
    last, subject = max(known, key=lambda each: (not each.sample, each.time, bool(each.problem)), default=None), f"image {image}"
    if last is None:
        yield failed(subject, "no scan of it is signed, or saved on this machine", _SCAN)
    elif last.sample:
        yield failed(subject, "was scanned with the sample database only", "run `playbooks/scan.yml` where grype's database can be reached", last.time)
    elif records.now - last.time > _FRESH:
        yield failed(subject, f"its last scan is older than {duration(_FRESH)}", _SCAN, last.time)
    elif last.problem:
        yield unknown(subject, f"its scan has no result: {last.problem}", "fix that, and run `playbooks/scan.yml`", last.time)
    else:
        text = f"was scanned; findings: {len(last.exploited)}, known to be exploited: {sum(last.exploited)}"
        gaps = (f"{gap} in the scan of {image}" for gap in last.coverage.unexamined)
        coverage = Coverage.of("the record of its last scan", *last.coverage.examined, without=gaps)
        yield proven(subject, text, coverage, last.time)


def _saved_scans(records: Records) -> dict[str, _Scan]:
    """Read the report of the last scan on this machine, which needs no key."""
    path = saved_json(records.folder)
    try:
        report = read_json_file(path, KEPT)
        return {one["image"]: _saved_scan(report, one) for one in report["images"]}
    except FileNotFoundError:
        return {}
    except (OSError, AttributeError, KeyError, TypeError):
        raise InvalidInput(f"{path} can't be read as the report of a scan", fix=_SCAN) from None


def signed(records: Records) -> Iterator[Fact]:
    if not records.policy or not records.trust.keys:
        yield failed(records, "it trusts no key, so no signature is verified", KEYS)
        return
    part = records.policy.part(signatures.Signatures) or signatures.Signatures(frozenset(records.policy.keys), 1)

    def of(service: Service) -> Iterator[Fact]:
        verdict = signatures.gate(part, _candidate(records, service), Facts(signatures=records.stored(service.image).signatures), records.now)
        text = f"{short(service.digest)} has {verdict.reason}"
        if verdict.outcome == "allow":
            yield proven(service, text, records.covered(service, "the signatures of its image"))
        else:
            yield failed(service, text, "set promotion_builder where it is built, and promote that build")

    yield from records.each(of)
    yield _admission(records)


def _admission(records: Records) -> Fact:
    subject, client = f"Namespace {records.namespace}", records.client
    if admission.refused(client, records.namespace, [admission.UNLISTED]):
        coverage = Coverage.of(f"the admission of {records.namespace}")
        return proven(subject, "refused a digest that was never released, in a dry run", coverage)
    if all(client.get(kind, None, admission.name(records.namespace)) for kind in (admission.POLICY, admission.BINDING)):
        return unknown(
            subject, "has a policy for images, but a dry run did not meet it", "ask for the right to patch Deployments; if you have it, run `site.yml`"
        )
    remedy = "remove slipway_admission.enabled: false, and run `site.yml`"
    return failed(subject, "admits images that nobody has verified", remedy)


def tested(records: Records) -> Iterator[Fact]:
    part = records.policy.part(attestations.Attestations) if records.policy else None
    asked = part.required if part else ()
    required = tuple(each for each in asked if each.type == "tested") or (attestations.Required("tested", frozenset(records.trust.keys)),)

    def of(service: Service) -> Iterator[Fact]:
        facts = tuple(fact for fact in records.stored(service.image).facts if fact.type == "tested") if records.trust.keys else ()
        verdict = attestations.gate(attestations.Attestations(required), _candidate(records, service), Facts(facts), records.now)
        build = service.score["build"]
        if verdict.outcome == "allow":
            text = f"{facts[-1].by} signed that {short(service.digest)} passed its tests"
            yield proven(service, text, records.covered(service, "the attestation tested"), facts[-1].time)
        elif facts:
            yield failed(service, verdict.reason, "release a build whose tests pass")
        elif not build:
            yield unknown(service, "its image is built elsewhere, and no attestation on its tests is signed")
        elif build["tests"]:
            coverage = Coverage.of("its score.yaml", without=[f"whether that build made the image of {service}"])
            text = f"its build runs the tests {build['tests']}; no attestation on their result is signed"
            yield configured(service, text, coverage)
        else:
            yield failed(service, "its build runs no tests", "set metadata.slipway.build.tests in its score.yaml")

    return records.each(of)


def built(records: Records) -> Iterator[Fact]:
    def of(service: Service) -> Iterator[Fact]:
        facts = [fact for fact in records.stored(service.image).facts if fact.type == "built"] if records.trust.keys else []
        if not facts and not service.score["build"]:
            yield unknown(service, "its image is built elsewhere, and no attestation on its origin is signed")
        elif not facts:
            yield failed(service, f"no trusted key has signed which commit {short(service.digest)} was built from", KEYS)
        elif (commit := str(facts[-1].predicate["revision"])).endswith("-dirty"):
            yield failed(service, "it was built from changes that are in no commit", "commit them, and let the pipeline build", facts[-1].time)
        else:
            text = f"{facts[-1].by} built {short(service.digest)} from commit {commit[:12]}"
            yield proven(service, text, records.covered(service, "the attestation built"), facts[-1].time)

    return records.each(of)


def registry(records: Records) -> Iterator[Fact]:
    def of(service: Service) -> Iterator[Fact]:
        if not records.is_ours(service.image):
            yield unknown(service, f"its image {service.image} is in a registry that the inventory does not name")
            return
        try:
            records.stored(service.image)
        except NotFound:
            yield failed(service, f"the registry has lost {service.image}, so a new node can't start it", "release the service again")
            return
        if _public(records, service):
            yield failed(service, f"anybody who reaches the registry can read {service.image}", "make the registry ask for a login")
        else:
            coverage = records.covered(service, "the manifest of its image")
            yield proven(service, "the registry has its image, and refuses it without a login", coverage)

    return records.each(of, together=True)


def _public(records: Records, service: Service) -> bool:
    place, given = Reference.parse(service.image), records.access
    with Registry(place.registry, Pool(tls.find(place.registry, given.folders, given.ca_file, None).context)) as anonymous:
        try:
            return anonymous.exists(place.repository, service.digest)
        except Denied:
            return False


def _candidate(records: Records, service: Service) -> Candidate:
    return Candidate(service.name, "", service.digest, records.name, "", "", "", "")
