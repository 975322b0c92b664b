# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the image that each service of an environment should run, from the environment's records. The cluster is not asked."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import ledger, way_back
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust

Images = Mapping[str, Mapping[str, Any]]


@dataclass(frozen=True)
class Request:
    """``built``: the images of the last build, by service. ``released``: the last release that a run applied itself, with ``image`` of each service."""

    environment: str
    ledger: Path
    trust: Trust
    services: Sequence[str] = ()
    built: Images = field(default_factory=dict)
    released: Images = field(default_factory=dict)


@dataclass(frozen=True)
class DesiredImages:
    """``images``: ``{reference, tag}`` by service, in the format of the role ``release``."""

    images: dict[str, dict[str, str]]
    changed: ClassVar[bool] = False


def find(request: Request) -> DesiredImages:
    """Return the images, except removed ones. Raise ``NotFound`` if a requested service was never released, and ``Conflict`` if the ledger is broken."""
    records = ledger.verify(request.ledger, request.trust, request.environment)
    if records.problem:
        raise Conflict(f"{request.ledger}, line {records.line}: {records.problem}; so the current release is unknown", line=records.line)
    after = {record.service: record.statement.predicate["after"] for record in records.records}
    promoted = {name: {"reference": str(said["reference"]), "tag": str(said["version"])} for name, said in after.items()}
    built = {name: {"reference": str(image["reference"]), "tag": str(image.get("tag") or "")} for name, image in request.built.items()}
    again = {name: image for name, image in built.items() if image["reference"] == request.released.get(name, {}).get("image")}
    gone = way_back.removed(records.records)
    # A promotion replaces a build, unless a later run released the build again.
    images = {name: image for name, image in (built | promoted).items() if name not in gone} | again
    if missing := sorted(set(request.services) - set(images) - gone):
        raise NotFound(
            f"{', '.join(missing)} {'was' if len(missing) == 1 else 'were'} never released in {request.environment}: build or promote it first, or remove it "
            "from slipway_services",
            services=missing,
        )
    return DesiredImages(images)
