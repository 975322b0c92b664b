# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Show a plan on a screen, to its requester and to its approvers, and save it as a file."""

from __future__ import annotations

import difflib
import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import datetime
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import table, timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage, Finding, Verdict
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import names
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import past, short
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import plan, sent, summary, waiting
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import RESULT_SIGN, Change, Plan, Saved
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.prepare import Prepared
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import NOT_TRUSTED

Commits = Mapping[str, str]
"""The commit of each image, by its digest."""
_FEW = 4
_MEANING = {"allow": Verdict.GOOD, "deny": Verdict.BAD, "defer": Verdict.NOT_YET}
_WRITTEN = re.compile(r"(\w+) (?:\S+/)?(\S+) \((created|updated|deleted)\)")
_BY_STATEMENTS = ("verified", "attestations", "signatures", "restored")
_FILES = re.compile(r" \(/[^()]*\)")  # the examples of what a scan has not examined


def keep(prepared: Prepared, path: Path) -> Prepared:
    """Save the plan, unless the file differs only in its time or there is nothing to carry out."""
    if prepared.stands:
        return prepared
    if path.exists():
        try:
            before = plan.document(plan.read(path))
        except InvalidInput as error:
            raise InvalidInput(f"the plan is not saved: {error.message}; remove that file, or choose another path") from None
        if {**before, "created": ""} == {**prepared.plan, "created": ""} or (prepared.recorded and before["hash"] == prepared.hash):
            return prepared
    plan.save(prepared.plan, path)
    return replace(prepared, changed=True)


def commits(planned: Plan, connect: Connect) -> Commits:
    """Read the commits from the images' annotations, which their digests cover. Leave out those that can't be read: an approver may lack access."""
    found: dict[str, str] = {}
    for change in planned.changes:
        old = planned.state.running.get(change.service, "")
        for place, digest in ((change.source, change.digest), (change.source, old), (change.destination, old)):
            if digest and digest not in found:
                image = Reference.parse(place)
                with suppress(SlipwayError):
                    found[digest] = str(connect(image.registry).manifest(image.repository, digest).annotations.get(names.REVISION, ""))
    return found


def planned(saved: Saved, known: Commits, whole: bool = False) -> list[str]:
    """Return the plan for an approver. ``whole``: with all details."""
    asked = f"The gates at {past(timestamps.parse(saved.created))}; the promotion asks them again:"
    details = [*_effects(saved), *difference(saved.plan)] if whole else []
    return [*details, *_summary(saved, known, whole), asked, *_gates(saved, whole), *_uncommitted(saved), _hash(saved.plan)]


def lines(
    prepared: Prepared,
    saved: Saved,
    known: Commits,
    previewed: Any = (),
    whole: bool = False,
    check_mode: bool = False,
) -> list[str]:
    """Return the plan for its requester. ``previewed``: the diff of the release's dry run."""
    settled = "already carried out" if prepared.recorded else "already in place" if prepared.stands else ""
    replaces, count = ("would replace", "would no longer count") if check_mode else ("replaces", "no longer count")
    replaced = f"This plan {replaces} the one that waited, whose approvals {count}: {'; '.join(prepared.replaces)}"
    return [
        *(_summary(saved, known, whole, _repairs(saved.plan, previewed)) if prepared.built and not settled else _services(saved, {}, known)),
        *(_effects(saved) if whole else ()),
        *([] if settled else [*_gates(saved, whole), *_uncommitted(saved)]),
        *(f"not counted: {text}" for text in _ignored(prepared.ignored, saved, whole)),
        *([replaced] if prepared.replaces else []),
        f"plan {prepared.hash}: {settled}" if settled else _hash(saved.plan),
    ]


def is_dry_run(previewed: Any) -> bool:
    """Tell whether the option ``manifests`` is the diff of a task."""
    return isinstance(previewed, list) and any(isinstance(each, Mapping) and "after_header" in each for each in previewed)


def difference(planned: Plan) -> list[str]:
    """Return the change of the manifests, with a few lines around each changed one."""
    if not planned.sent:
        return planned.manifests.splitlines()
    found = [(pair.before.split("\n")[:-1], pair.after.split("\n")[:-1], pair.title, pair.title) for pair in sent.pairs(planned.manifests)]
    return [line for each in found for line in difflib.unified_diff(*each, lineterm="")]


def findings(document: Mapping[str, Any]) -> tuple[Finding, ...]:
    """Return the verdict of each gate as a finding, from a plan in the format of ``Prepared.plan`` and ``plan.document``."""
    at = timestamps.parse(document["created"])
    return tuple(_finding(f"{document['environment']}/{one['service']}", one, at) for one in document["verdicts"])


def _finding(subject: str, one: Mapping[str, Any], at: datetime) -> Finding:
    examined = Coverage.of(f"the facts about {subject}")
    return Finding(subject, f"gate {one['gate']}", _meaning(one), one["reason"], at, one, coverage=examined)


def _meaning(verdict: Mapping[str, Any]) -> Verdict:
    return Verdict.UNKNOWN if verdict["code"] in waiting.NO_ANSWER else _MEANING[verdict["outcome"]]


def _uncommitted(saved: Saved) -> list[str]:
    return [f"No commit has these files as they are: {summary.some(saved.uncommitted)}"] if saved.uncommitted else []


def _hash(planned: Plan) -> str:
    return f"plan {planned.hash}"


def _summary(saved: Saved, known: Commits, whole: bool, repairs: Sequence[str] = ()) -> list[str]:
    planned = saved.plan
    pairs = sent.pairs(planned.manifests) if planned.sent else []
    if planned.sent:
        count = f"{len(pairs)} object{'' if len(pairs) == 1 else 's'}"
        in_all = f"{count} of the release; --diff shows every line, and the values of variables"
        rows = [*summary.rows(planned, pairs, saved.forecasts), ("in all", in_all)]
    else:
        rows = [("manifests", f"{len(planned.manifests.splitlines())} lines, without a summary in a plan of this kind; --diff shows them")]
    rows += [("besides", f"{summary.some(repairs)}: the cluster differs from the last release; approvals don't cover that")] if repairs else []
    return [*_services(saved, summary.versions_before(pairs), known), *_indented([*_way_back(planned), *rows, *_provisioning(planned, whole)])]


def _indented(rows: Sequence[Sequence[str]]) -> list[str]:
    return [f"  {line}" for line in table.lines((), rows)]


def heading(saved: Saved) -> str:
    planned = saved.plan
    # An image names the last commit that changed it. The settings may come from a later one.
    shipped = ""
    if saved.commit:
        real_commits = saved.commits or [saved.commit]
        shipped = " for commit " + " and ".join(commit[:12] for commit in real_commits)
    origin = f" from {planned.upstream}" if planned.upstream else ""
    kind = "Rollback in" if all(change.rollback for change in planned.changes) else f"Promotion{origin} to"
    return f"{kind} {planned.environment}, requested by {planned.requester}{shipped}:"


def _services(saved: Saved, versions: Mapping[str, str], known: Commits) -> list[str]:
    planned = saved.plan
    rows = [_service(change, versions.get(change.service, ""), planned.state.running.get(change.service, ""), known) for change in planned.changes]
    return [heading(saved), *_indented(rows)]


def _service(change: Change, version: str, running: str, known: Commits) -> tuple[str, ...]:
    def step(old: str, new: str) -> str:
        return f"{old} -> {new}" if running and old and old != new else new

    old, new = (re.sub(r"\A([0-9a-f]{7})[0-9a-f]+", r"\1", known.get(digest) or "unknown") for digest in (running, change.digest))
    source, tags = Reference.parse(change.source), [tag for tag in change.tags if tag != change.version]
    more = [f"from {source.tag}"] if source.tag and source.tag != change.version else []
    more += [f"also tagged {', '.join(tags)}"] if tags else []
    more += [f"service spec {short(change.description)}"] if change.description else []
    image = f"image {short(change.digest)}" if change.digest else "not built"
    return change.service, step(version, change.version) + ("" if running else " (new)"), f"commit {step(old, new)}", ", ".join([image, *more])


def _way_back(planned: Plan) -> list[tuple[str, str]]:
    removed = (planned.way_back or {}).get("removes")
    return [("removes", f"{', '.join(removed)}; the data stays")] if removed else []


def _repairs(planned: Plan, previewed: Any) -> list[str]:
    """Return what the dry run writes although the release does not change it. The Secret with the registry's login is in no release."""
    if not (planned.sent and is_dry_run(previewed)):
        return []
    own = {(each["kind"], each["metadata"]["name"]) for pair in sent.pairs(planned.manifests) if (each := pair.new or pair.old)}
    written = [found.groups() for each in previewed if isinstance(each, Mapping) and (found := _WRITTEN.fullmatch(str(each.get("after_header"))))]
    return [f"{action[:-1]}s {kind} {name}" for kind, name, action in written if (kind, name) not in own and (kind, action) != ("Secret", "created")]


def _provisioning(planned: Plan, whole: bool) -> list[tuple[str, str]]:
    if planned.provisions is None:
        return []
    change = planned.provisions.change.splitlines() or ["with unchanged settings"]
    ordered = change if whole or len(change) <= _FEW else sorted(change, key=_weight)
    return [("" if at else "provisions", line) for at, line in enumerate(_few(ordered, _FEW, whole))]


def _weight(line: str) -> tuple[bool, bool]:
    """Put resources first, since they hold the data, and then results of patches. A first plan has all settings."""
    return not line[2:].startswith("resource "), not line.startswith(RESULT_SIGN)


def _ignored(texts: Sequence[str], saved: Saved, whole: bool) -> list[str]:
    """Each image in prod has the statements of dev. So count foreign ones only if a gate lacks one."""
    every = list(dict.fromkeys(texts))
    others = [text for text in every if whole or NOT_TRUSTED not in text]
    foreign = f"attestations by keys outside the policy ({len(every) - len(others)}); --diff shows them"
    lacks = any(one["gate"] in _BY_STATEMENTS and one["outcome"] == "deny" for one in saved.verdicts)
    return [*_few(others, 2, whole), *([foreign] if lacks and others != every else [])]


def _few(texts: Sequence[str], most: int, whole: bool) -> list[str]:
    return list(texts) if whole or len(texts) <= most else [*texts[: most - 1], f"and {len(texts) - most + 1} more, which --diff shows"]


def _gates(saved: Saved, whole: bool) -> list[str]:
    """Return a line for each answer of a gate that says something. It names services only if their reasons differ."""
    answers: dict[str, dict[str, dict[str, list[str]]]] = {}
    for one in (one for one in saved.verdicts if whole or not one.get("silent")):
        reason = _reason(saved.plan, one)
        reason = reason if whole or one["outcome"] != "allow" else _FILES.sub("", reason)
        answers.setdefault(one["gate"], {}).setdefault(_word(one), {}).setdefault(reason, []).append(one["service"])
    return _indented([(gate, word, "; ".join(_reasons(saved.plan, gate, found))) for gate, words in answers.items() for word, found in words.items()])


def _word(verdict: Mapping[str, Any]) -> str:
    meaning = Verdict.NOT_YET if verdict["outcome"] == "deny" and verdict["code"] in waiting.AWAITED else _meaning(verdict)
    return {Verdict.GOOD: "yes", Verdict.BAD: "NO"}.get(meaning, str(meaning))


def _reason(planned: Plan, verdict: Mapping[str, Any]) -> str:
    """Return the reason without the service's digest, so that equal answers are equal. The command of a scan comes with the next steps."""
    digest = next((change.digest for change in planned.changes if change.service == verdict["service"]), "")
    reason: str = verdict["reason"].replace(verdict.get("advice", ""), "")
    reason = reason.replace(f" as {short(digest)} ", " ")  # a build has no version
    return re.sub(rf"(?<!@){re.escape(short(digest))}\b", "the image", reason) if digest else reason


def _reasons(planned: Plan, gate: str, services: Mapping[str, Sequence[str]]) -> Iterator[str]:
    for reason, named in services.items():
        yield reason if gate == "plan" or len(set(named)) == len(planned.changes) else f"{', '.join(named)}: {reason}"


def _effects(saved: Saved) -> list[str]:
    """Return the tags, the registry's work and the policy."""
    tags = [
        (one.service, one.source, f"{one.destination}:{tag}", short(before) or "-", short(one.digest) or "-")
        for one in saved.plan.changes
        for tag, before in one.tags.items()
    ]
    copied = [
        f"{one['service']}: {one['manifests']} manifests, {one['blobs_mounted']} blobs mounted, {one['blobs_copied']} copied ({one['bytes']} bytes), "
        f"{len(one['referrers'])} referrers" + (f"; {one['msg']}" if one.get("msg") else "")
        for one in saved.effects
        if one["state"] == "changed"
    ]
    return [f"  {line}" for line in (*table.lines(("service", "from", "tag", "now", "then"), tags), *copied, f"policy {saved.plan.policy}")]
