# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Machines that record promotions in one environment, with a registry and an API server."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._clients.http.transport import Pool, trust
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import names
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Registry
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations, ledger, record
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Change, Plan, Saved, State
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.share import Shared
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import attached, dsse
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.keys import KeyFile
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.statement import PAYLOAD_TYPE, Statement, Subject, encode
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store
from cryptography.hazmat.primitives.asymmetric import ec
from support.kube_api import KubeApi, running
from support.registry import FakeRegistry, serve

CI = KeyFile("ci", ec.generate_private_key(ec.SECP256R1()))
TRUST = dsse.Trust({"ci": CI.public_key})
SERVICES = ("hello", "herald")


@dataclass
class Team:
    fake: FakeRegistry
    registry: Registry
    api: KubeApi
    store: Store
    folder: Path
    now: datetime = datetime(2026, 11, 21, 12, tzinfo=UTC)

    def file(self, machine: str) -> Path:
        return self.folder / machine / "ledger.jsonl"

    def shared(self, machine: str, cluster: bool = True, services: tuple[str, ...] = SERVICES) -> Shared:
        repositories = [f"{self.fake.host}/{name}" for name in services]
        return Shared("prod", self.file(machine), TRUST, repositories, lambda: self.store if cluster else None, lambda _: self.registry)

    def plan(self, version: str, *services: str) -> Saved:
        """Push the images of a version, and return its plan."""
        changes = []
        for name in services or SERVICES[:1]:
            digest = self.fake.add_manifest(name, {"schemaVersion": 2, "mediaType": names.MANIFEST, "layers": [], "annotations": {name: version}}, version)
            changes.append(Change(name, f"{self.fake.host}/{name}@{digest}", digest, f"{self.fake.host}/{name}", version, {version: ""}))
        self.now += timedelta(minutes=1)
        return Saved(Plan("prod", "", "mia", "sha256:0", tuple(changes), State()), "", "allow", [])

    def record(self, machine: str, saved: Saved, cluster: bool = True) -> record.Result:
        return record.record(record.Request(saved, self.file(machine), TRUST, CI), lambda _: self.registry, self.now, self.shared(machine, cluster))

    def statement(self, saved: Saved, before: dict[str, str], place: dict[str, object] | None = None) -> Statement:
        (change,) = saved.plan.changes
        after = {"service": change.service, "version": change.version, "reference": change.source, "tags": [change.version]}
        fields = {"environment": "prod", "plan": saved.plan.hash, "gates": [], "approvals": [], "before": before, "after": after, "place": place}
        subject = Subject(change.service, Digest.parse(change.digest))
        return Statement(attestations.predicate_type("promoted"), (subject,), attestations.predicate("promoted", fields, "ci", self.now))

    def record_as_before(self, machine: str, version: str, service: str = "hello") -> None:
        """Record without a place, only in the file, and with another signature at the image."""
        known = [one.release for one in ledger.verify(self.file(machine), TRUST).records if one.service == service]
        said = self.statement(self.plan(version, service), known[-1] if known else {})
        ledger.append(self.file(machine), [dsse.envelope(PAYLOAD_TYPE, encode(said), CI)], TRUST, "prod")
        attached.attach(self.registry, service, self.registry.manifest(service, version).descriptor, said, CI)

    def lose_cluster(self) -> None:
        for piece in self.store.read("ledger"):
            self.store.delete(piece)

    def lose_tags(self, beginning: str = "ledger-") -> None:
        self.fake.tagged = {key: digest for key, digest in self.fake.tagged.items() if not key[1].startswith(beginning)}


def chained(lines: list[bytes]) -> bytes:
    """Return these lines with new numbers and hashes, as anybody can make them without a key."""
    return ledger._following([], [json.loads(line)["envelope"] for line in lines])


@contextmanager
def team(folder: Path) -> Iterator[Team]:
    with serve(FakeRegistry(referrers_api=True)) as fake, running() as api:
        store = Store.of({"kubeconfig": api.kubeconfig(folder), "namespace": "kube-system", "environment": "prod"})
        assert store
        with Registry(fake.host, Pool(lambda: trust(None)), scheme="http", sleep=lambda _: None) as registry:
            yield Team(fake, registry, api, store, folder)
