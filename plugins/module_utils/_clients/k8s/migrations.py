# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the evidence by which migrated.py decides: the Jobs, and a ConfigMap with each service's record.

Both speak of the data as it is. So whatever replaces a service's data calls ``forget`` first.
"""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Protocol

from ansible_collections.slipway.platform.plugins.module_utils._base import stored
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.applyset import PART_OF
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import CONFIG_MAP, JOB, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.migrated import STATES, Identities, Known, Record, identified
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.migration_work import Identity
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import service_of

FORMAT = stored.Format("record of migrations")
_RELEASED = f"{labels.COMPONENT}=migration,{PART_OF}"
_RECORD_OF = "slipway.platform/migrations-of"
_KEY = "migrations"
_IDENTITIES = "identities"
"""A key of its own, so that the format of the key ``migrations`` stays unchanged."""


class Observer(Protocol):
    """Looks on while a release migrates. A release with several steps calls it in each."""

    def before(self, running: Sequence[Object], earlier: Sequence[Object]) -> None:
        """``running``: the migrations that are about to start, or still run. ``earlier``: the release that serves."""

    def after(self, applied: Sequence[Object], proven: Sequence[Object]) -> None:
        """``proven``: the migrations whose work an earlier one has done. It is not called after a failure."""


def read(client: Client, namespace: str) -> list[Object]:
    """Return the Jobs of migrations that releases have left in the cluster."""
    return client.find(JOB, namespace, _RELEASED, optional=True)


def records(client: Client, namespace: str) -> dict[str, Record]:
    return {service: _parse(each) for service, each in _stored(client, namespace).items()}


def look(client: Client, namespace: str, again: Iterable[str] = (), released: Iterable[Object] = ()) -> Known:
    """``released``: the manifests of stored revisions. They identify migrations without a stored identity."""
    return with_records(client, namespace, Known(read(client, namespace), again=frozenset(again)), released)


def with_records(client: Client, namespace: str, known: Known, released: Iterable[Object]) -> Known:
    config_maps = _stored(client, namespace)
    by_service = {service: _parse(config_map) for service, config_map in config_maps.items()}
    noted = {key: identity for config_map in config_maps.values() for key, identity in _identities(config_map)}
    return replace(known, stored=by_service, identities=identified(noted, released), noted=noted)


def note(client: Client, namespace: str, known: Known, starting: Iterable[Object] = ()) -> None:
    """Store what the Jobs show, before one of them is deleted, and that the ``starting`` ones start."""
    jobs = list(starting)
    identities = identified(known.identities, jobs)
    for service, record in known.starting(jobs).items():
        own = {key: identities[key] for key, _ in record if identities.get(key, Identity()).work}
        if record != known.stored.get(service) or not own.items() <= known.noted.items():
            client.apply(CONFIG_MAP, _manifest(namespace, service, record, own), force=True)


def clear_the_way(client: Client, namespace: str, known: Known) -> None:
    """Delete the Jobs of the services whose migration must run again: a finished Job never does."""
    note(client, namespace, known)
    _delete(client, namespace, [each for each in known.jobs if service_of(each) in known.again])


def forget(client: Client, namespace: str, services: Container[str] | None = None) -> list[str]:
    """Let the next release migrate these services, or all. Return those of which something was known."""
    jobs = [each for each in read(client, namespace) if services is None or service_of(each) in services]
    recorded = [name for name in _stored(client, namespace) if services is None or name in services]
    _delete(client, namespace, jobs)
    drop_records(client, namespace, recorded)
    return sorted({*map(service_of, jobs), *recorded})


def drop_records(client: Client, namespace: str, services: Iterable[str]) -> None:
    for service in services:
        client.delete(CONFIG_MAP, namespace, _name(service))


def next_release(services: Sequence[str]) -> list[str]:
    """Return a line for people about the result of ``forget``."""
    return [f"The next release runs the migration of {', '.join(services)} again"] if services else []


def _stored(client: Client, namespace: str) -> dict[str, Object]:
    return {labels.of(each)[_RECORD_OF]: each for each in client.find(CONFIG_MAP, namespace, _RECORD_OF, optional=True)}


def _delete(client: Client, namespace: str, jobs: Iterable[Object]) -> None:
    for each in jobs:
        client.delete(JOB, namespace, each["metadata"]["name"])


def _name(service: str) -> str:
    return f"slipway.migrations.{service}"  # no object of a service has a dot in its name


def _manifest(namespace: str, service: str, record: Record, identities: Identities) -> Object:
    metadata = {
        "name": _name(service),
        "namespace": namespace,
        "labels": {labels.MANAGED: "slipway", _RECORD_OF: service},
        "annotations": {stored.ANNOTATION: str(FORMAT.version)},
    }
    text = "".join(f"{key} {state}\n" for key, state in record)
    lines = [f"{key} {identity.work} {identity.effect}".rstrip() for key, identity in identities.items()]
    data = {_KEY: text, _IDENTITIES: "".join(f"{line}\n" for line in lines)}
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data}


def _identities(config_map: Object) -> Iterator[tuple[str, Identity]]:
    """A line that can't be read identifies nothing."""
    for line in (config_map.get("data") or {}).get(_IDENTITIES, "").splitlines():
        key, *digests = line.split(" ")
        if len(digests) in (1, 2):
            yield key, Identity(*digests)


def _parse(found: Object) -> Record:
    """A record with a line that can't be read says nothing, so each migration runs."""
    metadata = found["metadata"]
    version = (metadata.get("annotations") or {}).get(stored.ANNOTATION)
    where = f"ConfigMap {metadata['namespace']}/{metadata['name']}"
    data: Mapping[str, str] = FORMAT.open(found.get("data") or {}, version, where)
    lines = [line.partition(" ") for line in data.get(_KEY, "").splitlines()]
    record = {key: state for key, _, state in lines}
    return tuple(record.items()) if len(record) == len(lines) and set(record.values()) <= set(STATES) else ()
