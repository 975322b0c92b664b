# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell whether an image is rejected, for every path that gives it users besides a promotion. The rule is that of the gate ``rejected``."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotFound, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import smoke_images
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Connect, Registries, access, defaults
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest, Reference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import bypass, policy, rejected
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import FACTS, Candidate, Facts, Verdict
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.policy import Policy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.attestations import Fact
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import attached
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.public import load_pem

UNCHECKED = "to go on without that answer, add -e unchecked=true"
_LIMITS = {"request_timeout": 10, "deadline": 120}  # an emergency waits for this


@dataclass(frozen=True)
class Rejections:
    """``rules``: None without a policy. ``trust``: None if no policy names keys that exist; then every rejection counts, whoever signed it.

    ``registries``: those of the environment, with a folder or without. ``source``: the one that promotions copy from.
    ``unchecked``: a person accepts that the registry or the policy gives no answer.
    """

    environment: str
    rules: Policy | None
    trust: Trust | None
    registries: tuple[str, ...]
    source: str
    unchecked: bool
    reached: Mapping[str, Any]

    @classmethod
    def of(cls, option: Mapping[str, Any]) -> Rejections:
        """Convert the option ``rejections``. Raise ``InvalidInput`` if the policy has mistakes, since its list is unknown then."""
        rules, trust = _rules(Path(option["policy"]), bool(option.get("unchecked"))) if option.get("policy") else (None, None)
        reached = {name: option.get(name) or _LIMITS.get(name) or default for name, default in defaults().items()}
        registries = tuple(filter(None, option.get("registries") or ()))
        return cls(option["environment"], rules, trust, registries, option.get("source") or "", bool(option.get("unchecked")), reached)

    def connect(self) -> Registries:
        return Registries(access(self.reached))

    def verdicts(self, images: Iterable[str], now: datetime) -> dict[str, Verdict]:
        """Return the verdict on each image that is rejected, or of which that is unknown (code ``unknown``)."""
        with self.connect() as connect:
            found = {image: self._verdict(image, connect, now) for image in sorted(images)}
        return {image: verdict for image, verdict in found.items() if verdict.outcome != "allow"}

    def candidate(self, image: str) -> Candidate:
        named = Reference.parse(image)
        upstream = self.rules.upstream_name if self.rules else ""
        return Candidate(named.repository.rpartition("/")[2], named.repository, str(named.digest), self.environment, upstream, "", "", "")

    def facts(self, image: str, types: Collection[str], connect: Connect) -> Facts:
        """Return the statements of these types about an image, from its repository and from the one that it was promoted from."""
        own = max((name for name in self.registries if image.startswith(f"{name}/")), key=len, default="")
        if not own:  # nobody attaches statements in the registry of a stranger
            return Facts()
        said: list[Fact] = []
        unknown: dict[str, str] = {}
        for place in dict.fromkeys([image, (self.source or own) + image.removeprefix(own)]):
            try:
                said += self.read(Reference.parse(place), types, connect)
            except NotFound:
                continue
            except SlipwayError as error:
                unknown.setdefault(FACTS, error.message)
        return Facts(tuple(said), unknown=unknown)

    def read(self, place: Reference, types: Collection[str], connect: Connect) -> tuple[Fact, ...]:
        """Return the statements of these types in one repository."""
        found = self._read(place, types, self.trust, connect)
        if self.trust:
            return found
        return tuple(fact for fact in found if fact.type != "lifted" or self._is_by_its_signer(fact, place, connect))

    def _is_by_its_signer(self, lift: Fact, place: Reference, connect: Connect) -> bool:
        """A lift permits something, so it is verified even without a policy: the key that it names must have signed it and its rejections."""
        try:
            key = load_pem(str(lift.predicate.get("key")).encode(), "the key of a lift")
        except InvalidInput:
            return False
        signed = self._read(place, ("rejected", "lifted"), Trust({lift.by: key}), connect)
        return lift in signed and set(lift.predicate["rejections"]) <= {rejected.name_of(fact) for fact in signed}

    def _read(self, place: Reference, types: Collection[str], trust: Trust | None, connect: Connect) -> tuple[Fact, ...]:
        starts = tuple(attestations.predicate_type(name).rpartition("/")[0] + "/" for name in types)
        at = connect(place.registry), place.repository, Digest.parse(str(place.digest))
        found = attached.read_types(*at, lambda kind: kind.startswith(starts), trust).statements
        if lost := next((one for one in found if one.code == "unreadable"), None):
            raise Unreachable(f"{lost.reference}: {lost.problem}")
        return attestations.facts(found)

    def _verdict(self, image: str, connect: Connect, now: datetime) -> Verdict:
        candidate, facts = self.candidate(image), self.facts(image, ("rejected", "lifted", "bypassed"), connect)
        verdict = rejected.gate(self.rules.rejected if self.rules else rejected.Rejected(), candidate, facts, now)
        if self.rules is None or self.trust is None:  # a bypass permits something, so its signature must be verified
            return verdict
        return bypass.apply([verdict], bypass.read(self.rules.bypass, candidate, facts, now))[0]


@dataclass(frozen=True)
class Refusals:
    """The reasons why images may gain no users; each is empty if there is none."""

    rejected: str = ""
    unknown: str = ""

    @classmethod
    def among(cls, verdicts: Iterable[Verdict]) -> Refusals:
        found = list(verdicts)
        return cls(*("; ".join(each.reason for each in found if (each.code == "unknown") is unknown) for unknown in (False, True)))


def refusals(option: Mapping[str, Any], images: Iterable[str]) -> Refusals:
    """Answer a rollout, which asks again and again. A missing answer holds it only where a policy is in force."""
    if not option:
        return Refusals()
    try:
        asked = Rejections.of(option)
        found = Refusals.among(asked.verdicts(images, utc_now()).values())
    except InvalidInput as error:
        return Refusals(unknown=error.message)
    return Refusals(found.rejected, f"{found.unknown}; {UNCHECKED}" if found.unknown and asked.rules and not asked.unchecked else "")


def _rules(path: Path, unchecked: bool) -> tuple[Policy | None, Trust | None]:
    if not path.exists():
        return None, None
    with suppress(InvalidInput):
        rules = policy.load(path)
        return rules, Trust.from_files(rules.keys)
    try:
        return policy.load(path, keys=False), None  # on the first day, the policy names keys that nobody has made yet
    except InvalidInput as error:
        if unchecked:
            return None, None
        raise InvalidInput(f"{error.message}\nSo the policy's list of rejected images is unknown; {UNCHECKED}") from None


def images_of(manifests: Iterable[Object]) -> set[str]:
    """Return the images, by digest, of all containers in the Deployments and StatefulSets, and of their smoke tests."""
    deployments = [each for each in manifests if each["kind"] in ("Deployment", "StatefulSet")]
    pods = [each["spec"]["template"]["spec"] for each in deployments]
    images = {one["image"] for pod in pods for one in (*pod.get("initContainers", ()), *pod["containers"])}
    images.update(*map(smoke_images, deployments))
    return {image for image in images if "@" in image}


def gaining(new: Iterable[Object], old: Iterable[Object]) -> set[str]:
    """Return the images of the manifests ``new`` whose digests the manifests ``old`` do not run."""
    running = {image.partition("@")[2] for image in images_of(old)}
    return {image for image in images_of(new) if image.partition("@")[2] not in running}
