# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell whether an approval, a rejection or a bypass will count, before it is signed.

Each becomes the fact that a gate would read from the registry, and that gate judges it. This file adds only advice.
"""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import exact
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest, Reference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import approvals, bypass, policy, rejected, tried, verified
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import Candidate, Facts, names
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.policy import Policy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.table import GATES
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.attest import AttestationSpec
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.attestations import Fact
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Plan
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import attached
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.attached import Signed
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Signer, Trust
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.public import fingerprint
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.statement import Statement, Subject

NOUNS = {"approved": "approval", "rejected": "rejection", "bypassed": "bypass"}
_IMAGE = Digest.of(b"")  # stands for any image, so that no registry is asked before a refusal


@dataclass(frozen=True)
class Quorum:
    """``others``: the people who can still approve."""

    needed: int
    given: list[str]
    others: list[str]


@dataclass(frozen=True)
class Judge:
    """``rules``: None without a policy, or if it is ``unreadable``. ``folders``: where the gates read statements."""

    environment: str
    folders: tuple[str, ...] = ()
    rules: Policy | None = None
    unreadable: str = ""

    @classmethod
    def of(cls, option: Mapping[str, Any]) -> Judge:
        """Convert the option ``rejections``."""
        folders = dict.fromkeys(filter(None, (option.get("source"), *(option.get("registries") or ()))))
        judge, path = cls(option["environment"], tuple(folders)), option.get("policy") or ""
        if not os.path.lexists(path):
            return judge
        try:
            rules = policy.load(Path(path))
        except InvalidInput as error:
            return replace(judge, unreadable=error.message)
        if rules.environment != judge.environment:
            return replace(judge, unreadable=f"{path} is the policy of {rules.environment}")
        return replace(judge, rules=rules)

    @property
    def doubts(self) -> list[str]:
        """The warning for a signature that nothing has judged."""
        start = f"the signature may not count, because the policy of {self.environment} can't be read"
        return [f"{start}: {self.unreadable}"] if self.unreadable else []

    def check(
        self,
        wanted: Sequence[AttestationSpec],
        key: Signer,
        now: datetime,
        plan: Plan | None = None,
    ) -> list[str]:
        """Return warnings. Raise ``InvalidInput`` for a statement that can never count here.

        ``plan``: the one that approvals are for.
        """
        if self.rules is None:
            return self.doubts
        warnings: list[str] = []
        for one in (each for each in wanted if each.type in NOUNS):
            predicate = attestations.predicate(one.type, one.fields, key.name, now)
            try:
                fact = _fact(self.rules, one.type, predicate, key, plan.requester if plan else "")
                warnings += _judged(self.rules, fact, plan, now)
            except InvalidInput as error:
                start = f"nothing was signed: the {NOUNS[one.type]} by {key.name} would not count in {self.environment}"
                raise InvalidInput(f"{start}: {error.message}") from None
            warnings += self._elsewhere(one)
        return list(dict.fromkeys(warnings))

    def end(self, one: AttestationSpec, now: datetime) -> datetime:
        """Return the time at which a new approval or bypass stops counting."""
        expires = timestamps.parse(one.fields["expires"])
        part = self.rules.part(approvals.Approvals) if self.rules and one.type == "approved" else None
        return now + part.valid if part and part.valid < expires - now else expires

    def renewing(self, one: AttestationSpec, now: datetime) -> AttestationSpec:
        """Return a statement that an earlier one replaces only if that counts as long: it may be too old or long."""
        rules = self.rules
        if rules is None or one.type not in ("approved", "bypassed"):
            return one
        last = self.end(one, now) - timedelta(seconds=1)

        def counts(earlier: Fact) -> bool:
            with suppress(InvalidInput):
                list(_judged(rules, earlier, None, last))
                return True
            return False

        return replace(one, counts=counts)

    def approvers(
        self,
        wanted: Sequence[AttestationSpec],
        plan: Plan,
        connect: Connect,
        now: datetime,
    ) -> Quorum | None:
        """Read who has approved all images of a plan; None without such a gate in a readable policy."""
        part = self.rules.part(approvals.Approvals) if self.rules else None
        if not (self.rules and part):
            return None
        people = part.approvers_for(plan.requester)
        given, trust = set(people), Trust.from_files(self.rules.keys)
        harms = {one.image.partition("@")[2]: one.fields.get("accepts", ()) for one in wanted}
        for image in (Reference.parse(one.image) for one in wanted if one.type == "approved"):
            digest = str(image.digest)
            found = attached.read(connect(image.registry), image.repository, Digest.parse(digest), trust)
            candidate = Candidate("", "", digest, plan.environment, plan.upstream, "", plan.requester, plan.hash)
            facts = Facts(tuple(attestations.facts(found.statements))).of("approved", digest)
            consenting = [fact for fact in facts if tried.accepts(fact.predicate, harms[digest])]
            given &= {fact.by for fact in consenting if not approvals.why_invalid(part, candidate, fact, now)}
        return Quorum(part.quorum, sorted(given), sorted(people - given))

    def _elsewhere(self, one: AttestationSpec) -> Iterator[str]:
        """A statement at another copy of an image still counts if a later promotion brings it along."""
        image = Reference.parse(one.image)
        above = f"{image.registry}/{image.repository}".rpartition("/")[0]
        below = [above.removeprefix(f"{each}/") for each in self.folders if above.startswith(f"{each}/")]
        imported = any("." in each.partition("/")[0] for each in below)  # see Reference.folder
        if self.folders and one.type != "approved" and above not in self.folders and not imported:
            yield (
                f"{self.environment} reads attestations only in {' and '.join(self.folders)}, so the {NOUNS[one.type]} of"
                f" {one.image} does not count there until a promotion copies it: name the image there, too"
            )


def _fact(rules: Policy, kind: str, predicate: Mapping[str, Any], key: Signer, requester: str) -> Fact:
    """Read a statement as if the key had signed it."""
    keys = Trust.from_files(rules.keys).keys
    owner = next((name for name, each in keys.items() if fingerprint(each) == key.key_id), "")
    if not owner and key.name in keys:
        known = rules.keys[key.name]
        raise InvalidInput(f"the policy has another key under that name: sign with the private key of {known}")
    if not owner:
        raise InvalidInput(f"the policy has no key of {key.name}: {_without_key(rules, kind, key.name, requester)}")
    signed = [Signed(Statement(attestations.predicate_type(kind), (Subject("image", _IMAGE),), predicate), owner, "")]
    if not (found := attestations.facts(signed)):
        raise InvalidInput(f"the policy has this key under the name {owner}: sign as {owner}")
    return found[0]


def _without_key(rules: Policy, kind: str, signer: str, requester: str) -> str:
    """Return the advice for a signer whom the policy does not know. An approval or a bypass needs more than a key."""
    gate = rules.part(approvals.Approvals)
    if kind == "approved" and gate:
        setting, people = "approvals.from", gate.approvers_for(requester)
    elif kind == "bypassed" and rules.bypass.people:
        setting, people = "bypass.from", set(rules.bypass.people)
    else:
        return f"add the public key to `keys` of the policy, or let one of {names(rules.keys)} sign"
    return f"add the public key to `keys` of the policy and {signer} to {setting}, or let one of {names(people)} sign"


def _judged(rules: Policy, fact: Fact, plan: Plan | None, now: datetime) -> Iterator[str]:
    requester, planned = (plan.requester, plan.hash) if plan else ("", str(fact.predicate.get("plan")))
    candidate = Candidate("", "", fact.digest, rules.environment, rules.upstream_name, "", requester, planned)
    if fact.type == "approved":
        _approval(rules, candidate, fact, now)
        if plan and plan.policy != rules.digest:
            yield (
                "the plan was made with another policy than that of this checkout, and the approval does not count once"
                " that policy has changed: update the checkout, or promote again and approve the new plan"
            )
    elif fact.type == "bypassed":
        yield from _bypass(rules, candidate, fact, now)
    elif rejected.gate(rejected.Rejected(), candidate, Facts((fact,)), now).outcome == "allow":
        raise InvalidInput(f"it is for {fact.environment}")
    elif fact.by != fact.predicate["by"]:
        yield f"the policy has the key of {fact.predicate['by']} under the name {fact.by}, which the plans will show"


def _approval(rules: Policy, candidate: Candidate, fact: Fact, now: datetime) -> None:
    part = rules.part(approvals.Approvals)
    if part is None:
        raise InvalidInput("the policy has no gate `approvals`, so the promotion needs no approval")
    if flaw := approvals.why_invalid(part, candidate, fact, now):
        others = part.approvers_for(candidate.requester)
        raise InvalidInput(f"{fact.by} {flaw}; by approvals.from of the policy, {names(others)} can approve it")


def _bypass(rules: Policy, candidate: Candidate, fact: Fact, now: datetime) -> Iterator[str]:
    part, listed = rules.bypass, list(fact.predicate["gates"])
    known = [bypass.PROMOTION, *(gate.name for gate in GATES)]
    for name in (each for each in listed if each not in known):
        raise InvalidInput(f"there is no gate `{name}`; {did_you_mean(name, known)}")
    opened = bypass.read(part, candidate, Facts((fact,)), now)
    if opened.ignored:
        also = f", and of {', '.join(bypass.SHUT)} only those in bypass.also"
        allowed = f"lets {names(part.people)} open gates for {exact(part.longest)} at most{also}"
        advice = f"the policy {allowed if part.people else 'has no `bypass` that names people'}"
        raise InvalidInput(f"{'; '.join(opened.ignored)}; {advice}")
    # A failed verification also denies in a policy that does not list its gate.
    unlisted = [verified.GATE] if rules.upstream_name and not rules.part(verified.Verified) else []
    applying = [bypass.PROMOTION, *(gate.name for gate in rules.with_backups().parts), *unlisted]
    if idle := [name for name in opened.gates if name not in applying]:
        absent = f"the policy has no gate {', '.join(idle)}; it has {', '.join(applying)}"
        if len(idle) == len(opened.gates):
            raise InvalidInput(absent)
        yield absent
