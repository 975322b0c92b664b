# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run ``promotion_trial``: admit a waiting plan's candidates to a drill's copy of the data, and record the result."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Access, Connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import canonical
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest, Reference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import rejected, restored, tried
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.approvals import Approvals
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.evaluate import evaluate
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import Verdict
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.policy import Policy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import data_facts, next_steps, prepare, sent, signed_specs, waiting
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Change, Saved
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.series import Key
from ansible_collections.slipway.platform.plugins.module_utils._images.copy import model as copying
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.options import holding_tag
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.promote import promote
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import statement as in_toto
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust

DENIES = "the gate tried denies"
"""The first words of the report on a trial that has failed."""
_OF_THE_DRILL = (restored.GATE, tried.GATE)


@dataclass(frozen=True)
class Result:
    """``candidates``: the option of ``backup_drill``. ``report``: why the gate does not count or denies the trial."""

    candidates: dict[str, Any] = field(default_factory=dict)
    report: str = ""
    lines: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    changed: bool = False


@dataclass(frozen=True)
class Trials:
    """The trials of the plans that an environment keeps."""

    kept: waiting.Waiting
    policy: Policy
    connect: Connect
    now: datetime

    def admit(self, version: str, service: str, access: Access) -> Result:
        """Choose the services to try, and give the environment's registry the images, without a version's tag."""
        part = self.policy.part(tried.Tried)
        if part is None:
            lacks = f"the policy of {self.policy.environment} has no gate `tried`, which admits candidates to its data"
            raise InvalidInput(f"{lacks}: add `tried: {{}}` to its gates, or leave out the version")
        if part.lacks:
            rule = "only signed and verified images get near the data"
            raise InvalidInput(f"{rule}: add the gates {', '.join(part.lacks)} to the policy, or leave out the version")
        saved = self._waiting_plan(version, service)
        plan, verdicts = saved.plan, self._verdicts(saved)
        _refuse_distrusted(verdicts)
        exempt = {name for name, verdict in verdicts if verdict.gate == tried.GATE and verdict.code in tried.EXEMPT}
        changes = [change for change in plan.changes if change.service not in exempt]
        if not changes:
            return Result(lines=[f"{waiting.name_of(plan)} needs no trial, so this is a plain drill"])
        copied = promote(copying.Request(tuple(map(_copy_of, plan.changes)), access, check_mode=self.kept.check_mode))
        # A new service may get its repository only with the promotion.
        at_source = {f"{prepare.bare(image.destination)}@{image.digest}": image.source for image in copied.failed}
        lines = [f"the trial pulls {image.source}, which was not copied: {image.msg}" for image in copied.failed]
        pairs = sent.pairs(plan.manifests)
        candidates = {
            "plan": plan.hash,
            "digests": {change.service: change.digest for change in changes},
            "definitions": [_replaced(pair.new, at_source) for pair in pairs if pair.new],
            "removed": [pair.old for pair in pairs if pair.old and not pair.new],
        }
        return Result(candidates, lines=lines, changed=copied.changed)

    def record(self, outcome: Mapping[str, Any], key: Key | None, copy: Path | None, started: Started | None) -> Result:
        """Sign the outcome, and let the waiting plan show it to approvers.

        ``copy``: a file for the envelope. ``started``: for the next commands.
        """
        store, details = self.kept.store, outcome["details"]
        if outcome["unknown"]:
            head = f"the outcome of the trial is unknown, and nothing was signed for it: {outcome['unknown']}"
            return Result(report="\n".join([head, *details, "Remove that cause, and repeat this drill."]))
        results = [tried.ServiceTrial.from_json(each) for each in outcome["services"]]
        fields = {
            "environment": store.environment,
            "plan": outcome["plan"],
            "passed": not any(each.failure for each in results),
            "services": [each.to_json() for each in results],
        }
        digest = Digest.of(canonical([outcome["finished"], fields]))
        subject = in_toto.Subject(f"trial in {store.environment}", digest)
        finished = timestamps.parse(outcome["finished"], "finished")
        added = data_facts.TRIAL_SERIES.add(store, subject, fields, finished, key, self.kept.check_mode)
        added.copy_to(None if self.kept.check_mode else copy)
        result = Result(warnings=added.warnings, changed=added.envelope is not None)
        entry = next((each for each in self.kept.read() if each.saved.plan.hash == outcome["plan"]), None)
        if entry is None:
            return replace(result, report="the plan was replaced or withdrawn during its trial: promote it again")
        saved = self._judged_again(entry.saved)
        self.kept.amend(entry, saved)
        report = _report(saved, details)
        return replace(result, report=report, lines=self._next_steps(saved, started) if started and not report else [])

    def _waiting_plan(self, version: str, service: str) -> Saved:
        if not version:
            raise InvalidInput("version is empty: name the one whose promotion waits, such as v1.4.0")
        entries = self.kept.read()
        plans = [entry.saved.plan for entry in entries]
        waiting.check_spelling(plans, version, self.policy.versions.scheme)
        if not any(waiting.is_of(each, version, service) for each in plans):
            raise NotFound(f"no promotion of {version} waits, and a trial needs its plan: promote it first")
        saved = entries[waiting.choose(plans, version, service)].saved
        if not (saved.plan.is_built and saved.plan.sent):
            raise InvalidInput(f"the plan of {version} has no images or no manifests yet: promote it again first")
        return saved

    def _verdicts(self, saved: Saved) -> list[tuple[str, Verdict]]:
        """Ask the gates anew: the kept verdicts may be days old."""
        plan, trust = saved.plan, Trust.from_files(self.policy.keys)
        data = data_facts.read(lambda: self.kept.store, self.kept.namespace, plan, self.policy, trust)
        data = data_facts.with_forecasts(data, saved.forecasts)
        verdicts = []
        for change in plan.changes:
            candidate, gathered = prepare.gathered(change, plan, self.policy, (), trust, self.connect)
            facts = data_facts.added_to(gathered.facts, data)
            if change.description:
                facts = signed_specs.about(self.policy, facts, change.digest, change.description)
            verdicts += [(change.service, verdict) for verdict in evaluate(self.policy, candidate, facts, self.now)]
        return verdicts

    def _judged_again(self, saved: Saved) -> Saved:
        asked = [(service, verdict) for service, verdict in self._verdicts(saved) if verdict.gate in _OF_THE_DRILL]
        fresh = {(service, verdict.gate): prepare.verdict_of(service, verdict) for service, verdict in asked}
        judged = replace(saved, verdicts=[fresh.get((each["service"], each["gate"]), each) for each in saved.verdicts])
        return replace(judged, outcome="deny") if next_steps.denials(judged) else judged

    def _next_steps(self, saved: Saved, started: Started) -> list[str]:
        version = saved.plan.changes[0].version
        is_ambiguous = sum(waiting.is_of(entry.saved.plan, version, "") for entry in self.kept.read()) > 1
        run = next_steps.Run(started, self.policy.part(Approvals), ambiguous=is_ambiguous)
        closed = [verdict for verdict in saved.verdicts if verdict["outcome"] != "allow"]
        commands = next_steps.commands(saved, closed, run)
        if not commands:
            return [f"Next, repeat the promotion of {version}."]
        return [f"The promotion of {version} still waits for:", *commands, "Then repeat it."]


def _copy_of(change: Change) -> copying.Image:
    """The nodes may have no access to the registry of the previous environment."""
    digest = Digest.parse(change.digest)
    source = Reference.parse(change.source).with_digest(digest)
    return copying.Image(source, Reference.parse(change.destination), (holding_tag(digest),))


def _replaced(value: Any, texts: Mapping[str, str]) -> Any:
    if isinstance(value, dict):
        return {key: _replaced(item, texts) for key, item in value.items()}
    if isinstance(value, list):
        return [_replaced(item, texts) for item in value]
    return texts.get(value, value) if isinstance(value, str) else value


def _refuse_distrusted(verdicts: Sequence[tuple[str, Verdict]]) -> None:
    for service, verdict in verdicts:
        is_rejected = verdict.gate == rejected.GATE and verdict.outcome != "allow"
        if is_rejected or tried.distrusted([verdict]):
            cause = f"{service}, gate {verdict.gate}: {verdict.reason}"
            raise Denied(f"nothing was restored, because only signed and verified images get near the data: {cause}")


def _report(saved: Saved, details: Sequence[str]) -> str:
    plan = saved.plan
    own = [verdict for verdict in saved.verdicts if verdict["gate"] == tried.GATE and verdict["outcome"] != "allow"]
    failed = [f"{verdict['service']}: {verdict['reason']}" for verdict in own if verdict["code"] == tried.FAILED]
    if failed:
        head = f"{DENIES} {waiting.name_of(plan)}, and {plan.environment} is untouched:"
        step = "Ship a corrected version. If the data is the cause, correct it, and repeat this drill."
        return "\n".join([head, *failed, *details, step])
    uncounted = [verdict["reason"] for verdict in own if verdict["code"] == tried.NOT_TRIED]
    return f"the gate tried does not count this trial: {uncounted[0]}; see promotion_signer" if uncounted else ""
