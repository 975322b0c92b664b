# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the answers of a service's versions in its cluster, as the standard for the next one.

Each service has a ConfigMap, which Kubernetes deletes with its Deployment.
"""

from __future__ import annotations

import json
from collections.abc import Collection
from dataclasses import dataclass, field, replace

from ansible_collections.slipway.platform.plugins.module_utils._base import stored
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import CONFIG_MAP, DEPLOYMENT, Object
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import comparison
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.pages import Rank, Survey, Visit

FORMAT = stored.Format("record of answers")
_RECORD_OF = "slipway.platform/answers-of"
_KEY = "answers"
_KEPT_IMAGES = 5


@dataclass(frozen=True)
class Record:
    """``replaced``: the answers just before the last release, whatever they were. That release is compared with them.

    ``accepted``: the last images with their answers, oldest first. A page that has broken keeps its good answer here.
    """

    replaced: Survey = field(default_factory=Survey)
    accepted: tuple[tuple[str, Survey], ...] = ()

    def standard(self, image: str) -> Survey:
        """An image that has run before is its own standard, so a rollback may lack the pages of later versions."""
        newest = self.accepted[-1][1] if self.accepted else Survey()
        return dict(self.accepted).get(image, newest)

    def accepting(self, image: str, survey: Survey) -> Record:
        others = [entry for entry in self.accepted if entry[0] != image]
        return replace(self, accepted=(*others, (image, survey))[-_KEPT_IMAGES:])

    def before_release(self, image: str, survey: Survey, removed: Collection[str]) -> Record:
        """Note the answers of the running version. Another release must not make its broken page the standard."""
        standard = self.standard(image)
        visits = [_better(standard.find(visit.host, visit.entry.path), visit, removed) for visit in survey.visits]
        accepted = self.accepting(image, Survey(tuple(visits))) if visits else self
        return replace(accepted, replaced=survey)


def image_of(deployment: Object) -> str:
    return str(deployment["spec"]["template"]["spec"]["containers"][0]["image"])


def read(client: Client, namespace: str, service: str) -> Record:
    config_map = client.get(CONFIG_MAP, namespace, _name(service))
    return _parse(config_map) if config_map else Record()


def read_all(client: Client, namespace: str) -> dict[str, Record]:
    config_maps = client.find(CONFIG_MAP, namespace, _RECORD_OF, optional=True)
    return {labels.of(config_map)[_RECORD_OF]: _parse(config_map) for config_map in config_maps}


def write(client: Client, namespace: str, service: str, record: Record) -> None:
    deployment = client.get(DEPLOYMENT, namespace, service)
    uid = deployment and deployment["metadata"].get("uid")
    if not uid:  # without an owner, nothing would ever delete the record
        return
    owner = {"apiVersion": "apps/v1", "kind": "Deployment", "name": service, "uid": uid}
    metadata = {
        "name": _name(service),
        "namespace": namespace,
        "labels": {labels.MANAGED: "slipway", _RECORD_OF: service},
        "annotations": {stored.ANNOTATION: str(FORMAT.version)},
        "ownerReferences": [owner],
    }
    accepted = [{"image": image, "visits": survey.to_json()} for image, survey in record.accepted]
    text = json.dumps({"replaced": record.replaced.to_json(), "accepted": accepted}, separators=(",", ":"))
    manifest = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": {_KEY: text}}
    client.apply(CONFIG_MAP, manifest, force=True)


def _better(standard: Visit | None, visit: Visit, removed: Collection[str]) -> Visit:
    if standard is None or visit.entry.rank is Rank.WORKS:
        return visit
    return standard if comparison.of_visit(standard, visit, removed).failures else visit


def _name(service: str) -> str:
    return f"slipway.answers.{service}"  # no object of a service has a dot in its name


def _parse(config_map: Object) -> Record:
    metadata = config_map["metadata"]
    where = f"ConfigMap {metadata['namespace']}/{metadata['name']}"
    version = (metadata.get("annotations") or {}).get(stored.ANNOTATION)
    data = FORMAT.open(config_map.get("data") or {}, version, where)
    try:
        value = read_json(data[_KEY], where)
        accepted = [(str(entry["image"]), Survey.from_json(entry["visits"])) for entry in value["accepted"]]
        return Record(Survey.from_json(value["replaced"]), tuple(accepted))
    except (InvalidInput, KeyError, TypeError):
        raise InvalidInput(f"{where} is damaged: delete it, and the running version becomes the standard") from None
