# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep a failed verification a failure: until a later one passes, the promotion of its image does not end well."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound, Rejected
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import verified
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import past
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.attestations import Fact
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.ledger import Record

Verifications = Callable[[str, str], Sequence[Fact]]
"""Returns those in the environment, for a service and a digest."""
_EARLIER_RECORDS = 10


@dataclass(frozen=True)
class Result:
    unverified: list[str]
    changed: bool = False


def failure(verifications: Sequence[Fact]) -> Fact | None:
    """Return the newest verification if it has failed. Within one second, a failure counts as the newer one."""
    newest = max(verifications, key=lambda fact: (fact.time, not verified.passed(fact)), default=None)
    return newest if newest and not verified.passed(newest) else None


def check(digests: Mapping[str, str], records: Sequence[Record], read: Verifications, started: Started) -> Result:
    """Raise ``Rejected`` for a failure. ``digests``: by service; only one that the ledger has last counts."""
    newest = {record.service: record for record in records}
    received = [newest[name] for name, digest in digests.items() if name in newest and newest[name].digest == digest]
    verifications = {record.service: read(record.service, record.digest) for record in received}
    failed = [(record, fact) for record in received if (fact := failure(verifications[record.service]))]
    if not failed:
        return Result([name for name, facts in verifications.items() if not facts])
    lines = [
        f"{record.service} {record.release['version']} is released and recorded, but its verification in "
        f"{fact.environment} failed at {past(fact.time)}. Do not promote this version further."
        for record, fact in failed
    ]
    ways_back = {record.service: _earlier_version(record, records, read) for record, _ in failed}
    lines.append(f"  next:  {_advice(ways_back, len(newest), started)}")
    lines.append(f"  or, once its cause is fixed: {started.command('verify', rollout=False)}")
    raise Rejected("\n".join(lines), earlier_versions=ways_back)


def _earlier_version(failed: Record, records: Sequence[Record], read: Verifications) -> str:
    """Return the last version before it whose verification here has not failed; "" if there is none."""
    own = [record for record in records if record.service == failed.service]
    others = [record for record in own if record.release["version"] != failed.release["version"]]
    for record in reversed(others[-_EARLIER_RECORDS:]):
        version = str(record.release["version"])
        try:
            facts = read(record.service, record.digest)
        except NotFound:  # the registry has dropped its image
            continue
        # Versions that differ only in their settings share an image.
        if not failure([fact for fact in facts if version in fact.predicate.get("versions", [version])]):
            return version
    return ""


def _advice(ways_back: Mapping[str, str], services: int, started: Started) -> str:
    """Roll only the failed services back, unless they are all."""
    versions = set(ways_back.values())
    if versions == {""}:
        return "release a version that works; there is no earlier one to return to"
    if len(versions) == 1 and len(ways_back) == services:
        return f"to roll back, run: {started.command('promote', rollback=True, version=versions.pop())}"
    possible = {service: version for service, version in ways_back.items() if version}
    commands = [started.command("promote", rollback=True, version=possible[name], service=name) for name in possible]
    return f"to roll back, run: {' && '.join(commands)}"
