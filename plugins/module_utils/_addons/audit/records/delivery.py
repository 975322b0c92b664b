# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge how releases and settings reach the environment: by its policy, its ledger and the history of its releases."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import Fact, configured, failed, proven
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.records.sources import Records, Service
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import approvals, attestations, upstream
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import short
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import ledger, settings
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import running
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import source
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history

_PROMOTE = "release it with a promotion"
_SHOWN = 5


def _promotions(records: Records, service: Service) -> list[ledger.Record]:
    """Return the records of the digest that a service runs, the newest first."""
    every = records.promotions if records.trust.keys else ()
    return [record for record in reversed(every) if (record.service, record.digest) == (service.name, service.digest)]


def _passed(records: Records, service: Service, gate: str, word: str = "") -> Fact:
    """A bypass or a rollback opens a gate, too, but with another code."""
    found = _promotions(records, service)
    for record in found:
        verdict: Mapping[str, Any] = next((each for each in record.statement.predicate["gates"] if each.get("gate") == gate), {})
        if (verdict.get("outcome"), verdict.get("code")) == ("allow", "ok") and word in verdict.get("reason", ""):
            line = f"line {record.sequence} of the ledger"
            text = f"passed the gate {gate} ({line}): {verdict['reason']}"
            return proven(service, text, records.covered(service, line), record.time)
    if found:
        return failed(
            service, f"was promoted without passing the gate {gate}" + (word and f" ({word})"), "promote its next version through all gates", found[0].time
        )
    return failed(service, f"{short(service.digest)} runs, but no trusted record shows that it passed the gates", _PROMOTE)


def pipeline_scan(records: Records) -> Iterator[Fact]:
    part = records.policy.part(attestations.Attestations) if records.policy else None
    asked = part.required if part else ()
    scans = [each for each in asked if each.type == "scanned"]
    if scans and all(each.sample for each in scans):
        yield failed(records, "its gate accepts scans with the sample database", "remove sample: true from gates.attestations in its policy.yml")
    elif scans:
        yield from records.each(lambda service: [_passed(records, service, attestations.GATE, "scanned")])
    else:
        yield failed(records, "no gate asks for a scan", "add {type: scanned, by: [ci]} to gates.attestations in its policy.yml")


def approval(records: Records) -> Iterator[Fact]:
    if records.policy and records.policy.part(approvals.Approvals):
        yield from records.each(lambda service: [_passed(records, service, approvals.GATE)])
    else:
        yield failed(records, "no gate asks for an approval", "add approvals: {quorum: 1, from: [<a key>]} to gates in its policy.yml")


def environments(records: Records) -> Iterator[Fact]:
    if before := records.policy and records.policy.upstream_name:
        yield from records.each(lambda service: [_passed(records, service, upstream.GATE, f"in {before}")])
    else:
        yield failed(records, "no environment comes before it", "write from: <the environment before> into its policy.yml")


def rollback(records: Records) -> Iterator[Fact]:
    """The history does not say whether a restore succeeded, so this is never proven. In a cluster that pulls, its controller decides."""
    if records.given["pulls"]:
        return
    if unfinished := history.unfinished(records.revisions):
        yield from (failed(records, f"{text}, and nothing has rolled it back", "repeat its command, or run `playbooks/rollback.yml`") for text in unfinished)
    elif now := history.current(records.revisions):
        coverage = Coverage.of("the history of releases", without=["a rollback itself"])
        text = f"if a release is not ready in time, its run restores revision {now.number}"
        yield configured(records, text, coverage)
    else:
        yield failed(records, "the cluster keeps no release that could be restored", "run `site.yml`")


def deployed(records: Records) -> Iterator[Fact]:
    if records.given["pulls"]:
        return
    now = history.current(records.revisions)
    released = running.services([one for one in now.manifests if one["kind"] == "Deployment"], []) if now else {}

    def of(service: Service) -> Iterator[Fact]:
        coverage = records.covered(service, "the image of its Deployment")
        if not now or released.get(service.name, {}).get("image") != service.image:
            yield failed(service, f"no release names its image {service.image}", "release it again, which undoes changes by hand")
        elif found := _promotions(records, service):
            text = f"it has the image of release {now.number}, whose promotion {found[0].signer} has signed"
            yield proven(service, text, coverage, found[0].time)
        else:
            text = f"it has the image of release {now.number} by {now.author or 'somebody'}; no promotion is signed"
            yield configured(service, text, coverage)

    yield from records.each(of)


def as_code(records: Records) -> Iterator[Fact]:
    """Compare the inventory with Git, and with the settings that were last applied. Only ``site.yml --check`` finds changes that were made by hand."""
    inventory = source.identify(Path(records.given["inventory_dir"]).resolve(), "")
    lines = settings.pending(records.store, records.given["settings"])
    names = list(dict.fromkeys(line.lstrip("+- ").partition(":")[0] for line in lines))
    if inventory.dirty:
        yield failed(records, "its inventory has changes that are in no commit", "commit them with Git")
    if names:
        more = f" and {len(names) - _SHOWN} more" if len(names) > _SHOWN else ""
        yield failed(records, f"the inventory differs from the settings that were applied: {', '.join(names[:_SHOWN])}{more}", "run `site.yml`")
    if not inventory.dirty and not names:
        before = "; the hosted zone, the keys that sign and the roles of people and pipeline were there before" if records.result("eks") else ""
        coverage = Coverage.of("the inventory", "the applied settings", without=["changes that were made by hand"])
        yield configured(records, f"the settings of commit {inventory.revision[:12]} were applied{before}", coverage)
