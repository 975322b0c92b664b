# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The records of an environment, each read once and only when a judge asks for it. playbooks/tasks/operations/audit_environment.yml says where they are."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from functools import cached_property, partial
from pathlib import Path
from threading import Lock
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import Fact, guarded, passed_over, unknown
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.snapshot import AuditContext
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.workloads import Workload
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, NotFound, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.files import in_full
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import primaries
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import access
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest, Reference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import findings, policy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations, ledger
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.gate_facts import UNREADABLE
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import running
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import attached, cosign
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store

KEYS = "create the keys that policy.yml names, and set promotion_signer and promotion_builder (docs/deliver/pipelines.md)"
_SECONDS, _SECONDS_FOR_EACH = 10, 1  # for a registry that does not answer
_JUDGED = ("built", "tested", *findings.TYPES)
"""The types of the statements that the judges read. Another attachment, such as an SBOM, may be unreadable."""


@dataclass(frozen=True)
class Service:
    """``score``: as ``score_info`` returns it. ``live``: as ``release_info`` does."""

    name: str
    score: Mapping[str, Any]
    live: Mapping[str, Any]

    def __str__(self) -> str:
        return f"service {self.name}"

    @property
    def image(self) -> str:
        return str(self.live["image"])

    @property
    def digest(self) -> str:
        return str(self.live["digest"])


@dataclass(frozen=True)
class Stored:
    """The signatures and statements that the keys of the policy have attached to an image in the environment's registry."""

    signatures: tuple[cosign.Signature, ...] = ()
    facts: tuple[attestations.Fact, ...] = ()


class Records:
    def __init__(self, context: AuditContext) -> None:
        self.context, self.given = context, context.environment
        self.environment = self.given["backup_environment"]
        self.client, self.now = context.cluster.client, context.now
        self.namespace: str = self.environment["services_namespace"]
        self.name: str = self.environment["state"]["environment"]
        self.folder = Path(self.given["state_dir"])
        self.store = Store(self.client, self.environment["state"]["namespace"], self.name)
        self._reading = Lock()

    def __str__(self) -> str:
        return f"environment {self.name}"

    def result(self, role: str) -> Mapping[str, Any]:
        """Return the result of a role's last run; empty if it has never run."""
        return self.environment["results"].get(f"{role}_result") or {}

    @property
    def ca_file(self) -> Path | None:
        """The authority of the gateway's certificate, unless that is a public one."""
        return Path(in_full(file)) if (file := self.result("ingress").get("ca_file")) else None

    @cached_property
    def policy(self) -> policy.Policy | None:
        """Until the files of its keys exist, the policy has gates but no keys."""
        path = Path(self.given["policy"])
        if not path.exists():
            return None
        try:
            return policy.load(path)
        except InvalidInput:
            return policy.load(path, keys=False)

    @cached_property
    def trust(self) -> Trust:
        return Trust.from_files(self.policy.keys if self.policy else {})

    @cached_property
    def promotions(self) -> tuple[ledger.Record, ...]:
        found = ledger.verify(Path(self.given["ledger"]), self.trust.only(self.policy.ledger_keys if self.policy else ()), self.name)
        if problem := self.given["ledger_problem"] or found.problem:
            raise Conflict(f"the ledger can't be trusted: {problem}", fix="see docs/deliver/promotion.md")
        return found.records

    @cached_property
    def revisions(self) -> list[history.Revision]:
        return history.read(self.client, self.namespace, self.namespace)

    @cached_property
    def services(self) -> list[Service]:
        """The services of the inventory that the cluster has."""
        cluster, scores = self.context.cluster, self.given["services"]
        named = {one["metadata"]["name"]: one for one in cluster.of("Deployment", self.namespace)}
        wanted = primaries.serving((one for name, one in named.items() if name in scores), named.get)
        return [Service(name, scores[name], live) for name, live in sorted(running.services(wanted, cluster.of("Pod", self.namespace)).items())]

    @cached_property
    def workloads(self) -> dict[str, Workload]:
        """The Deployments of the services' namespace, by their names in the manifests."""
        found = self.context.cluster.workloads(self.namespace)
        return {primaries.name_of(one.object): one for one in found if one.kind == "Deployment"}

    @cached_property
    def other_workloads(self) -> list[Workload]:
        """The workloads of the audited namespaces that Slipway does not manage, so that it has no record of them."""
        found = (one for name in self.context.namespaces for one in self.context.cluster.workloads(name))
        lasting = (one for one in found if one.lasting or one.kind == "CronJob")
        return [one for one in lasting if not one.ours and not self._serves(one)]

    def _serves(self, workload: Workload) -> bool:
        return workload.namespace == self.namespace and primaries.name_of(workload.object) in self.given["services"]

    def covered(self, service: Service, examined: str) -> Coverage:
        """Return the coverage of a record about a service's own image, which says nothing about its other images."""
        others = self.workloads[service.name].images if service.name in self.workloads else []
        gaps = (f"the image {image} of {service}" for image in others if image != service.image)
        return Coverage.of(examined, without=gaps)

    def each(self, judge: Callable[[Service], Iterable[Fact]], together: bool = False) -> Iterator[Fact]:
        """Judge all services. An error leaves only its own service unknown. ``together``: several at a time, for a judge that waits for a server."""
        absent = sorted(self.given["services"].keys() - {service.name for service in self.services})
        yield from (unknown(f"service {name}", "the inventory has it, but the cluster does not", "release it") for name in absent)
        for facts in (self.client.map if together else map)(lambda service: list(guarded(service, partial(judge, service))), self.services):
            yield from facts

    @cached_property
    def access(self) -> access.Access:
        given = {name: self.environment["registry"].get(name) or "" for name in ("ca_file", "auth_file", "aws_profile")}
        found = access.access(access.defaults() | given)
        return replace(found, request_timeout=_SECONDS, deadline=_SECONDS + _SECONDS_FOR_EACH * len(self.given["services"]))

    def is_ours(self, image: str) -> bool:
        """Tell whether an image is named by digest in a registry of the environment. The audit asks no other registry."""
        places = (self.environment["registry"].get(name) for name in ("host", "promoted"))
        return "@" in image and any(place and image.startswith(f"{place}/") for place in places)

    def stored(self, image: str) -> Stored:
        with self._reading:
            found = self._stored.get(image) or NotFound(f"{image} is not in the environment's registry, so Slipway has no record of it")
        if isinstance(found, SlipwayError):
            raise found
        return found

    @cached_property
    def images(self) -> list[str]:
        """The images of the services and of the audited pods that are in a registry of the environment."""
        cluster = self.context.cluster
        pods = [*cluster.of("Pod", self.namespace), *cluster.visible("Pod", self.context.namespaces)]
        started = {image for pod in pods for image in Workload(pod).images}
        return sorted(filter(self.is_ours, {service.image for service in self.services} | started))

    @cached_property
    def _stored(self) -> dict[str, Stored | SlipwayError]:
        ours = self.images
        with access.Registries(self.access) as connect:
            return dict(zip(ours, self.client.map(partial(_read, connect, self.trust), ours), strict=True))


def _is_judged(predicate_type: str) -> bool:
    return attestations.type_of(predicate_type) in _JUDGED


def _read(connect: access.Connect, trust: Trust, image: str) -> Stored | SlipwayError:
    try:
        place, digest = Reference.parse(image), Digest.parse(image.rpartition("@")[2])
        registry = connect(place.registry)
        registry.manifest(place.repository, str(digest))  # raises if it is gone
        if not trust.keys:
            return Stored()
        signatures = cosign.verify(registry, place.repository, digest, trust)
        said = attached.read(registry, place.repository, digest, trust, _is_judged).statements
        both: list[cosign.Signature | attached.Signed] = [*signatures, *said]
        lost = [f"{one.reference}: {one.problem}" for one in both if one.code == UNREADABLE]
        return SlipwayError(lost[0]) if lost else Stored(signatures, attestations.facts(said))
    except SlipwayError as error:
        return error


def judge(facts: Callable[[Records], Iterable[Fact]], of_all: bool = False) -> Callable[[AuditContext], Iterable[Fact]]:
    """Return a judge that has nothing to say without an inventory, and that names the workloads without records.

    ``of_all``: only records answer the item, and it asks about each workload. So one without records leaves it unknown.
    """

    def asked(context: AuditContext) -> Iterator[Fact]:
        records, decided = context.once("records", partial(Records, context)), False
        for fact in facts(records):
            decided = decided or not fact.fallback
            yield fact
        if decided:
            yield from _without_records(records, of_all)

    return lambda context: asked(context) if context.environment else ()


def _without_records(records: Records, of_all: bool) -> Iterator[Fact]:
    why, cluster = "is no service of the inventory, so Slipway has no record of it", records.context.cluster
    fix = "describe it in a score.yaml, or sign an attestation that covers it"
    yield from (unknown(one, why, fix) if of_all else passed_over(one, why) for one in records.other_workloads)
    for namespace in records.context.namespaces:
        if gaps := cluster.gaps(namespace):
            yield passed_over(f"Namespace {namespace}", gaps[0].message)
        elif namespace != records.namespace and any(one.ours for one in cluster.workloads(namespace)):
            yield passed_over(f"Namespace {namespace}", "has parts of the platform, but no services")
