# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out which releases run in an environment, from its ledger, its cluster or, without these, signed statements."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.refusals import is_forbidden
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import Release, short
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import ledger, released
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.attestations import Fact
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.ledger import Verified
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import running
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history

RUNS = ("deployed", "promoted")


@dataclass(frozen=True)
class Source:
    """Sources for the state of an environment: its ledger, and its cluster with the namespace of the release. Those that are None are not used.

    ``elsewhere``: the run is about another environment, so a missing kubeconfig does not mean that there is no cluster.
    """

    name: str
    ledger: Path | None = None
    kubeconfig: Path | None = None
    namespace: str = ""
    elsewhere: bool = False

    @classmethod
    def from_params(cls, value: Mapping[str, Any], here: str) -> Source:
        """Convert an entry of the option ``environments``. The release has the namespace's name."""
        ledger_file, kubeconfig = (Path(value[name]) if value.get(name) else None for name in ("ledger", "kubeconfig"))
        return cls(value["name"], ledger_file, kubeconfig, value.get("namespace") or "", value["name"] != here)


@dataclass(frozen=True)
class Environment:
    """State of an environment. ``unknown``: why the running releases are unknown; empty if they are known.

    ``wanted``: by service, the digest that the cluster should run; None if the cluster was not queried.
    ``tags``: the names of those versions. ``revisions``: the history of its release.
    ``forbidden``: the caller may not read that.
    """

    name: str
    records: Verified
    revision: int = 0
    wanted: Mapping[str, str] | None = None
    created: str = ""
    unknown: str = ""
    services: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    tags: Mapping[str, str] = field(default_factory=dict)
    revisions: Sequence[history.Revision] = ()
    forbidden: bool = False


def look(source: Source, trust: Trust) -> Environment:
    """Read ledger and cluster. If a configured cluster does not answer or the ledger is broken, the running releases are unknown."""
    unknown, records = "", Verified(())
    try:
        if source.ledger:
            records = ledger.verify(source.ledger, trust, source.name)
            unknown = f"line {records.line} of {source.ledger}: {records.problem}" if records.problem else ""
        if source.kubeconfig is None:
            return Environment(source.name, records, unknown=unknown)
        if source.elsewhere and not source.kubeconfig.exists():
            remedy = f"write it with slipway.platform.access for {source.name}, or name no kubeconfig for {source.name}"
            raise NotFound(f"{source.kubeconfig} does not exist: {remedy}")
        found = running.read({"kubeconfig": str(source.kubeconfig), "name": source.namespace, "namespace": source.namespace})
        name = source.namespace
        revisions = history.read(Client.open(source.kubeconfig), name, name) if found.revisions else []
    except SlipwayError as error:
        return Environment(source.name, records, unknown=unknown or error.message, forbidden=is_forbidden(error))
    created = next((str(one["created"]) for one in found.revisions if one["revision"] == found.revision), "")
    wanted = {name: str(service["digest"]) for name, service in found.services.items()}
    tags = {service: image["tag"] for service, image in found.images.items()}
    return Environment(source.name, records, found.revision, wanted, created, unknown, found.services, tags, revisions)


def release_of(environment: Environment, service: str, facts: Iterable[Fact]) -> Release | None:
    """Return the running release of a service and the time from which it has run without interruption; None if no release is known.

    The digest comes from the cluster, else from the ledger, else from the newest statement. The time comes from ledger and statements together: the first
    of the latest uninterrupted entries for this digest. Without any entry it is the creation time of the cluster's release.
    The name of the version comes from that release, because a plain rollback leaves no entry.
    """
    recorded = _recorded(environment.records, service)
    stated = sorted({*_stated(facts, environment.name)}.difference(recorded))
    said = sorted([*stated, *recorded], key=lambda entry: entry[0])  # entries of the same second keep the ledger's order
    wanted = (environment.wanted or {}).get(service, "")
    if environment.wanted is not None and not wanted:
        return None
    digest = wanted or (recorded or said or [("", "", "")])[-1][1]
    if not digest:
        return None
    row = []
    for entry in reversed(said):
        if entry[1] != digest:
            break
        row.append(entry)
    since = row[-1][0] if row else environment.created
    if not since:
        return None
    version = _serving(environment, service, digest) or next((entry[2] for entry in row if entry[2]), "")
    return Release(version or short(digest), digest, timestamps.parse(since))


def stands(environment: Environment, service: str, version: str, digest: str) -> bool:
    """Return whether the newest record of a service has this version and digest and the cluster, if it was queried, serves both."""
    recorded = _recorded(environment.records, service)
    wanted = digest if environment.wanted is None else environment.wanted.get(service, "")
    serves = wanted == digest and _serving(environment, service, digest) in ("", version)
    return not environment.unknown and bool(recorded) and recorded[-1][1:] == (digest, version) and serves


def _serving(environment: Environment, service: str, digest: str) -> str:
    """Return the version that the current revision has with this digest; empty if the history does not tell."""
    found = released.History(environment.revisions).named(service, environment.records.records)
    return found.version if found and found.digest == digest else ""


def of_service(records: Verified, service: str) -> tuple[Fact, ...]:
    """Return the records of a service as facts, so that gates know them even if the registry lost them."""
    return tuple(
        Fact("promoted", one.digest, str(said["environment"]), one.time, one.signer, said, f"ledger line {one.sequence}")
        for one in records.records
        if (said := one.statement.predicate) and one.service == service
    )


def _recorded(records: Verified, service: str) -> list[tuple[str, str, str]]:
    """Return (time, digest, version), oldest first."""
    return [(stamp(fact.time), fact.digest, str(fact.predicate["after"].get("version", ""))) for fact in of_service(records, service)]


def _stated(facts: Iterable[Fact], environment: str) -> list[tuple[str, str, str]]:
    found = (fact for fact in facts if fact.type in RUNS and fact.environment == environment)
    return [(stamp(fact.time), fact.digest, str((fact.predicate.get("after") or {}).get("version", ""))) for fact in found]
