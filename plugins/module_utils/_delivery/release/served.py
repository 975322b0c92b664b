# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell which version of a service a release has, for status, history, plans, rollbacks and deployments. Pure functions.

A version is an image and its description, and several versions may share either. So a digest can't tell which one
serves, and the ledger lacks plain rollbacks. The manifests of the release do tell: the Deployment has the image and the
name of the version, and the shape of the service's objects leads to the kept description.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import changed, deployments, flags_of, service_of

_WITH_PODS = ("Deployment", "StatefulSet", "Job")


@dataclass(frozen=True)
class Entry:
    """A service as a run released it. ``description``: ``<hash>/<name of its score.yaml>``. ``item``: its settings in ``slipway_services``.

    ``shape``: a hash of its manifests, since an image may be released with several descriptions. ``imported``: the images that it names by tag.
    ``promoted``: the environment had received a promotion, or this is one. ``bypass``: ``{by, reason, expires}`` if it came from a checkout.
    ``records``: the length of the ledger at that time. Newer entries have a higher ``order``. ``alias``: the tag that the run added to the image.
    """

    service: str
    image: str
    tag: str
    description: str
    shape: str
    item: Mapping[str, Any] = field(default_factory=dict)
    imported: Mapping[str, str] = field(default_factory=dict)
    promoted: bool = field(default=False, compare=False)
    bypass: Mapping[str, str] = field(default_factory=dict)
    records: int = field(default=0, compare=False)
    order: float = field(default=0.0, compare=False)
    alias: str = ""


@dataclass(frozen=True)
class Served:
    """A version of a service. ``tag`` is empty if its score.yaml names the image. ``entry``: None if no description of it was kept."""

    image: str
    tag: str
    entry: Entry | None = None

    @property
    def label(self) -> str:
        return f"{self.tag} ({self.image.partition('@')[2][:19]})" if self.tag else self.image

    def is_same(self, other: Served) -> bool:
        """Tell whether both are one version, whatever their settings. An unknown description makes no difference."""
        descriptions = {each.entry.description for each in (self, other) if each.entry}
        return (self.image, self.tag) == (other.image, other.tag) and len(descriptions) < 2


def version_of(deployment: Object) -> Served:
    """The first container is the service."""
    image = deployment["spec"]["template"]["spec"]["containers"][0]["image"]
    return Served(image, labels.of(deployment).get(labels.VERSION, ""))


def versions(manifests: Iterable[Object], entries: Sequence[Entry] = ()) -> dict[str, Served]:
    """Return the version of each service in a release. ``entries``: the kept descriptions, oldest first."""
    manifests = list(manifests)
    found = {name: version_of(each) for name, each in deployments(manifests).items()}
    if not entries:
        return found
    return {name: described(name, each, entries, shape(manifests, name)) for name, each in found.items()}


def described(service: str, version: Served, entries: Sequence[Entry], shaped: str = "") -> Served:
    """Add the newest entry of the image, among those with this shape. Two versions may differ only in files that give no manifests."""
    own = (each for each in reversed(entries) if (each.service, each.image) == (service, version.image))
    fitting = (each for each in own if shaped in ("", each.shape))
    return Served(version.image, version.tag, min(fitting, key=lambda each: each.tag != version.tag, default=None))


def lines(before: Iterable[Object], after: Iterable[Object], check: bool) -> list[str]:
    """Name the versions after a change, and the services that it removes. ``check``: the change is not made."""
    new, (serves, goes) = versions(after), (" would serve", "would be removed") if check else ("", "was removed")
    kept = [f"{name}{serves} {each.tag}".rstrip() + f": {each.image}" for name, each in new.items()]
    return [*kept, *(f"{name} {goes}; its data stays" for name in versions(before) if name not in new)]


def moves(before: Sequence[Object], after: Sequence[Object], check: bool) -> list[str]:
    """Name each service that a rollback changes. ``check``: it only would."""
    old, new, moved = versions(before), versions(after), changed(before, after)
    names = [name for name in sorted({*old, *new}) if moved & {name, flags_of(name)}]
    start = "The rollback would move" if check else "The rollback moves"
    return [f"{start} {name} {_move(old.get(name), new.get(name))}" for name in names]


def _move(old: Served | None, new: Served | None) -> str:
    if new is None:
        return "out of the release; its data stays"
    if old is None:
        return f"into the release again, at {new.label}"
    return f"to earlier settings of {new.label}" if old == new else f"from {old.label} to {new.label}"


def shape(manifests: Iterable[Object], service: str) -> str:
    """Hash the objects of a service, without what replicas, flags, callers and versions of secrets change. A ConfigMap's name has a hash of its content."""
    found = []
    for each in (one for one in manifests if service_of(one) == service and one["kind"] != "PodDisruptionBudget"):
        kind, spec = each["kind"], each.get("spec", {})
        content = spec["template"]["spec"] if kind in _WITH_PODS else {**spec, "minReplicas": 0, "ingress": []}
        found.append(json.dumps([kind, "" if kind == "Job" else each["metadata"]["name"], content], sort_keys=True))
    return hashlib.sha256("\n".join(sorted(found)).encode()).hexdigest()[:32]
