# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record a completed promotion: a signed statement for each digest, in the ledger and attached to the digest.

The ledger comes first: all services are written at once, a line for each (``share`` has the order of its copies). Then the same statements are attached.
To complete a run that was interrupted between the two, run it again with the same plan: it attaches the statements from the ledger, and signs no new ones.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest, Reference
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Registry
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations, ledger
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.ledger import Record
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Change, Saved
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.share import Shared
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import attached, dsse
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Signer, Trust
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.public import fingerprint
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.statement import PAYLOAD_TYPE, Statement, Subject, encode


@dataclass(frozen=True)
class Request:
    """``trust``: the signers that the ledger accepts. ``containers``: by service, the digest of each container in the pod template.

    ``releases``: all services after the promotion, as ``deployed_attach`` returns them; None if they are unknown.
    """

    saved: Saved
    ledger: Path
    trust: Trust
    signer: Signer
    containers: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    check_mode: bool = False
    releases: Mapping[str, Mapping[str, Any]] | None = None


@dataclass(frozen=True)
class Recorded:
    """A record. ``reference``: the address of the attached statement."""

    service: str
    version: str
    digest: str
    reference: str
    changed: bool


@dataclass(frozen=True)
class Result:
    """``head``: the hash of the ledger's last line."""

    plan: str
    head: str
    records: tuple[Recorded, ...]
    warnings: list[str] = field(default_factory=list)

    @property
    def changed(self) -> bool:
        return any(one.changed for one in self.records)


def record(request: Request, connect: Connect, now: datetime, shared: Shared | None = None) -> Result:
    """Write the missing records. Raise ``Conflict`` if the ledger is broken, or if the destination does not have the planned digest."""
    plan = request.saved.plan
    check_signer(request.signer, request.trust, plan.environment)
    known = shared.update(not request.check_mode) if shared else ledger.verify(request.ledger, request.trust, plan.environment)
    # An interrupted run leaves an incomplete line, which ``append`` moves to another file. Any other problem stops here.
    if known.problem and not known.torn:
        raise Conflict(f"{request.ledger}, line {known.line}: {known.problem}; nothing was recorded. Restore it from a backup", line=known.line)
    written = {one.service: one for one in known.records if one.statement.predicate.get("plan") == plan.hash}
    missing = [change for change in plan.changes if change.service not in written]
    envelopes: list[bytes] = []
    for change in missing:
        statement = _attestation(request, change, known.records, ledger.place_after(known.records, envelopes), connect, now)
        envelopes += [] if request.check_mode else [dsse.envelope(PAYLOAD_TYPE, encode(statement), request.signer)]
    head = known.head
    if envelopes:
        added = ledger.append(request.ledger, envelopes, request.trust, plan.environment, publish=shared.publish if shared else None)
        written, head = written | {one.service: one for one in added}, added[-1].hash
    done = [_attach(request, change, written.get(change.service), change in missing, connect) for change in plan.changes]
    return Result(plan.hash, head, tuple(done), shared.warnings if shared else [])


def check_signer(signer: Signer, trust: Trust, environment: str) -> None:
    """Raise ``InvalidInput`` if the signer's records would not be trusted, because such a line would make the ledger invalid."""
    keys = {name: fingerprint(key) for name, key in trust.keys.items()}
    if keys.get(signer.name) != signer.key_id:
        why = "another key has that name" if signer.name in keys else f"the trusted signers are {', '.join(sorted(keys)) or 'not set'}"
        where = f"records of {environment}"
        raise InvalidInput(f"signer {signer.name!r} ({signer.key_id}) may not write {where}: {why}; see keys and records.by in the policy")


def _attach(request: Request, change: Change, written: Record | None, fresh: bool, connect: Connect) -> Recorded:
    """Attach the envelope of the ledger. ``written`` is None in check mode if there is none yet."""
    place, where, new = Reference.parse(change.destination), "", True
    registry = connect(place.registry)
    if written and request.check_mode:
        there = attached.read(registry, place.repository, Digest.parse(change.digest), request.trust).statements
        where = next((one.reference for one in there if one.statement == written.statement), "")
        new = not where
    elif written:
        attachment, new = attached.attach_envelope(registry, place.repository, change.digest, written.envelope, request.trust)
        where = f"{change.destination}@{attachment.digest}"
    return Recorded(change.service, change.version, change.digest, where, new or fresh)


def _attestation(request: Request, change: Change, before: Sequence[Record], line: Mapping[str, Any], connect: Connect, now: datetime) -> Statement:
    place, saved = Reference.parse(change.destination), request.saved
    verdicts = [verdict for verdict in saved.verdicts if verdict.get("service") == change.service]
    after = {
        "service": change.service,
        "version": change.version,
        "digest": change.digest,
        "reference": f"{change.destination}@{change.digest}",
        "tags": sorted(change.tags),
        "rollback": change.rollback,
        "contents": contents(connect(place.registry), place.repository, change.digest),
        "containers": dict(request.containers.get(change.service, {})),
        **_described(request, change),
        **({"commit": saved.commit} if saved.commit else {}),
        **({"commits": list(saved.commits)} if saved.commits else {}),
        **({"uncommitted": list(saved.uncommitted)} if saved.uncommitted else {}),
    }
    fields = {
        "environment": saved.plan.environment,
        "from": saved.plan.upstream or None,
        "plan": saved.plan.hash,
        "gates": [{name: verdict[name] for name in ("gate", "outcome", "code", "reason", "fixes") if name in verdict} for verdict in verdicts],
        "approvals": [dict(one) for one in saved.approvals if one.get("service") == change.service],
        "before": _before(change, before, saved),
        "after": after,
        "place": line,
    }
    predicate = attestations.predicate("promoted", fields, request.signer.name, now)
    return Statement(attestations.predicate_type("promoted"), (Subject(place.repository, Digest.parse(change.digest)),), predicate)


def _described(request: Request, change: Change) -> dict[str, Any]:
    """Return what a rollback needs besides the image: the hash of its description, and the version of each service beside the plan ("" without a build)."""
    releases, planned = request.releases or {}, {one.service for one in request.saved.plan.changes}
    description = releases.get(change.service, {}).get("description") or change.description
    beside = {name: next(iter(one["versions"]), "") for name, one in releases.items() if name not in planned}
    # A variable of the inventory can name another image by tag, so the description that runs may differ from the planned one.
    hashes = {"description": description, "planned": change.description if change.description != description else ""}
    return {**{name: value for name, value in hashes.items() if value}, **({"beside": beside} if releases else {})}


def _before(change: Change, records: Sequence[Record], saved: Saved) -> dict[str, Any]:
    """Return the previous release from the ledger, or the digest that the cluster wanted when the plan was made."""
    last = next((one for one in reversed(records) if one.service == change.service), None)
    if last:
        return last.release
    running = saved.plan.state.running.get(change.service)
    return {"digest": running} if running else {}


def contents(registry: Registry, repository: str, digest: str) -> list[str]:
    """Return the digests that a node may report for an image besides its own: manifests for its platforms, and their configurations."""
    manifest = registry.manifest(repository, digest).json
    found = [manifest["config"]["digest"]] if manifest.get("config") else []
    for child in manifest.get("manifests") or []:
        found += [child["digest"], *contents(registry, repository, child["digest"])]
    return list(dict.fromkeys(found))
