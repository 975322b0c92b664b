# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Facts from the evidence that verify.yml, promotions and the audit's own probes have saved."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import HOLDS, Fact, State, failed, proven
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.records.sources import Records, Service
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import NAMESPACE
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import SKEW
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import evidence
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.evidence import FAIL, PASS, Evidence

FRESH = timedelta(days=30)


def find(records: Records, subject: str, check: str) -> Evidence | None:
    """Return the record of a check if it is about this cluster. A pass expires; a failure stands until the check is repeated."""
    found = evidence.read(records.folder / "evidence", subject, check)
    if found is None:
        return None
    uid = records.context.once("uid", lambda: (records.client.get(NAMESPACE, None, "kube-system") or {"metadata": {}})["metadata"].get("uid"))
    fresh = -SKEW <= records.now - datetime.fromisoformat(found.at) <= FRESH
    return found if found.cluster == uid and (fresh or found.verdict != PASS) else None


def of(records: Records, service: Service, check: str) -> Evidence | None:
    """Return the record of a check if it is about the image that the service runs now."""
    found = find(records, f"{records.namespace}/{service.name}", check)
    digests = {service.digest, *(pod["digest"] for pod in service.live["pods"])} - {""}
    return found if found and any(image.endswith(digest) for image in found.images for digest in digests) else None


def tried(read: Fact, found: Evidence | None, check: str) -> Fact:
    """Add the result of a check to a fact that was read just now. No earlier pass makes up for a fault of today."""
    if read.state not in HOLDS:
        return read
    if found is None:
        return replace(read, state=State.CONFIGURED, text=f"{read.text}; to prove it, add -e probes={check}")
    at = datetime.fromisoformat(found.at)
    if found.verdict == FAIL:
        return failed(read.subject, found.reason, f"fix that, then repeat the audit with -e probes={check}", at)
    if found.verdict == PASS:
        return proven(read.subject, found.reason, Coverage.of(f"the probe {check} of {found.subject}"), at)
    return replace(read, state=State.CONFIGURED, text=f"{read.text}; not proven: {found.reason}")
