# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the evidence by which migrated.py decides: the Jobs, and a ConfigMap with each service's record.

Both speak of the data as it is. So whatever replaces a service's data calls ``forget`` first.
"""

from __future__ import annotations

from collections.abc import Container, Iterable, Mapping, Sequence

from ansible_collections.slipway.platform.plugins.module_utils._base import stored
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.applyset import PART_OF
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import CONFIG_MAP, JOB, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.migrated import STATES, Known, Record
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import service_of

FORMAT = stored.Format("record of migrations")
_RELEASED = f"{labels.COMPONENT}=migration,{PART_OF}"
_RECORD_OF = "slipway.platform/migrations-of"
_KEY = "migrations"


def read(client: Client, namespace: str) -> list[Object]:
    """Return the Jobs of migrations that releases have left in the cluster."""
    return client.find(JOB, namespace, _RELEASED, optional=True)


def records(client: Client, namespace: str) -> dict[str, Record]:
    return {service: _parse(each) for service, each in _stored(client, namespace).items()}


def look(client: Client, namespace: str, again: Iterable[str] = ()) -> Known:
    return Known(read(client, namespace), records(client, namespace), frozenset(again))


def note(client: Client, namespace: str, known: Known, starting: Iterable[Object] = ()) -> None:
    """Store what the Jobs show, before one of them is deleted, and that the ``starting`` ones start."""
    for service, record in known.starting(starting).items():
        if record != known.stored.get(service):
            client.apply(CONFIG_MAP, _manifest(namespace, service, record), force=True)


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


def _manifest(namespace: str, service: str, record: Record) -> Object:
    metadata = {
        "name": _name(service),
        "namespace": namespace,
        "labels": {labels.MANAGED: "slipway", _RECORD_OF: service},
        "annotations": {stored.ANNOTATION: str(FORMAT.version)},
    }
    text = "".join(f"{key} {state}\n" for key, state in record)
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": {_KEY: text}}


def _parse(found: Object) -> Record:
    """A record with a line that can't be read says nothing, so each migration runs."""
    metadata = found["metadata"]
    version = (metadata.get("annotations") or {}).get(stored.ANNOTATION)
    where = f"ConfigMap {metadata['namespace']}/{metadata['name']}"
    data: Mapping[str, str] = FORMAT.open(found.get("data") or {}, version, where)
    lines = [line.partition(" ") for line in data.get(_KEY, "").splitlines()]
    record = {key: state for key, _, state in lines}
    return tuple(record.items()) if len(record) == len(lines) and set(record.values()) <= set(STATES) else ()
