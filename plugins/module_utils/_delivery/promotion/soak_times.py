# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell from an image's attachments since when and until when it ran in an environment.

The signed statement ``running`` says that an image runs, and promises that its end will be told. A notice tells that end. It has no signature, so that a
rollback without a key can write it; therefore it can only stop the time. Both have an ``order``, so that no two clocks are compared.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime

from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotFound, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import names, overflow, referrers
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Registry
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import LONG_AGO, Stay
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.attestations import Fact

CLAIM = "running"
_TYPE = "application/vnd.slipway.notice.v1+json"
_LISTED_AS = (_TYPE, None, "", names.EMPTY, names.CONFIG)
_PREFIX = names.NOTICE
_LEAVING, _LEFT = "leaving", "left"


@dataclass(frozen=True)
class Notice:
    """The image is not known to have run in ``environment`` after ``at``. ``gone``: it has left; otherwise a release has begun to replace it."""

    environment: str
    order: int
    at: datetime
    gone: bool


def notices(registry: Registry, repository: str, digest: str, environment: str) -> list[Notice]:
    """Return the notices of an environment. Raise if one can't be fetched."""
    listed = referrers.referrers(registry, repository, Digest.parse(digest))
    try:  # some registries list neither the type nor the annotations of a referrer
        said = [one.annotations or registry.manifest(repository, str(one.digest)).annotations for one in listed if one.artifact_type in _LISTED_AS]
    except (NotFound, ValueError, AttributeError) as error:
        raise Unreachable(f"an attachment of {registry.host}/{repository}@{digest} cannot be read, and may tell that it has left: {error}") from None
    return [_parse(each, environment) for each in said if each.get(f"{_PREFIX}environment") == environment]


def give(registry: Registry, repository: str, digest: str, notice: Notice) -> None:
    fields = {"environment": notice.environment, "order": str(notice.order), "at": stamp(notice.at), "state": _LEFT if notice.gone else _LEAVING}
    artifact = referrers.Artifact(_TYPE, b"{}", {_PREFIX + name: value for name, value in fields.items()})
    overflow.attach(registry, repository, registry.manifest(repository, digest).descriptor, artifact)


def order_of(mark: Fact | Notice) -> int:
    return mark.order if isinstance(mark, Notice) else int(mark.predicate["order"])


def in_order(claims: Iterable[Fact], told: Iterable[Notice]) -> list[Fact | Notice]:
    """Sort statements and notices. If two runs took the same number, the notice counts."""
    marks: list[Fact | Notice] = [*sorted(claims, key=lambda fact: fact.time), *told]
    return sorted(marks, key=order_of)


def last(marks: Sequence[Fact | Notice]) -> Stay:
    """Return the last stay that the marks tell. A statement without ``since`` goes on with the stay before it, unless that has ended."""
    stay = Stay()
    for mark in marks:
        if isinstance(mark, Notice):
            stay = replace(stay, until=min(mark.at, stay.until or mark.at), gone=stay.gone or mark.gone)
        elif since := mark.predicate.get("since"):
            stay = Stay(timestamps.parse(since), seen=mark.time)
        else:
            stay = Stay(stay.since if stay.since and not stay.gone else mark.time, seen=mark.time)
    return stay


def _parse(annotations: Mapping[str, str], environment: str) -> Notice:
    """Read a notice. A damaged one has ended some stay, so it counts as the earliest end of the first."""
    try:
        order, at = int(annotations[f"{_PREFIX}order"]), timestamps.parse(annotations[f"{_PREFIX}at"])
    except (KeyError, ValueError, OverflowError, InvalidInput):
        return Notice(environment, 1, LONG_AGO, False)
    return Notice(environment, order, at, annotations.get(f"{_PREFIX}state") == _LEFT)
